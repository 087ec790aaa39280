/** Finds the deployer objects that a change removes, and whose deletion no parent unit's plan can show. */

import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import {
  type ApplyUnit,
  getRepositoryRelativeName,
  getToolProfile,
  resolvePrunedObjects,
} from "../../desiredState/deployers/public.ts";
import { formatKindAndName, isWithin, toWorkingTreePath } from "../../io/files/public.ts";
import { areOtherEnvironments, looksSetAside } from "../placement/environments.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import { listUnitPaths, type Sides } from "./changedInputs.ts";
import { listDeclarationAppliers } from "./competingDeclarations.ts";
import { deploySame, getClusterIdentity } from "./namesakes.ts";
import { readWrittenObjects } from "./objectVersions.ts";
import { isUnreadableText } from "./unreadableInputs.ts";

/**
 * Lists the units whose deployer object was applied by hand and is now removed from its file. No parent unit applied
 * such an object, so no plan shows its deletion.
 */
export function listRemovedRoots({ head, base, revision }: Sides, changes: UnitChanges): readonly ApplyUnit[] {
  const changedFiles = new Set(revision.changedFiles);
  const toName = (file: string): string =>
    getRepositoryRelativeName(toWorkingTreePath(revision, file), [revision.root]);

  function isRemoved(unit: ApplyUnit): boolean {
    const file = toWorkingTreePath(revision, unit.declaredAt.file);
    if (unit.deployer === undefined || unit.declaration?.isLive || !changedFiles.has(file)) return false;
    if (changes.findSuccessor(unit) !== undefined) return false;
    const text = head.inputTexts.get(file) ?? "";
    if (isUnreadableText(text) || readDocumentsAsKubectl(text).error !== undefined) return false;
    // Skip an object or generator that is still in the file. A generator's own plan covers what it no longer generates.
    const name = formatKindAndName(unit.deployer.generatedBy ?? unit.deployer.value);
    if (readWrittenObjects(text, file).some(({ value }) => formatKindAndName(value) === name)) return false;
    const isCopy = (other: ApplyUnit): boolean =>
      getClusterIdentity(other) === getClusterIdentity(unit) &&
      !areOtherEnvironments(toName(other.declaredAt.file), toName(file)) &&
      (deploySame(other, unit) || changes.findFormerUnit(other) === undefined);
    return !head.catalog.findDeployedUnitsNamed(unit.name).some(isCopy);
  }

  function wasAppliedByHand(unit: ApplyUnit): boolean {
    const { file } = unit.declaredAt;
    const appliers = listDeclarationAppliers(base, unit);
    const isSelf = ({ id, isBootstrap }: ApplyUnit): boolean => isBootstrap === true || id === unit.id;
    if (appliers.some((applier) => !isSelf(applier) && getToolProfile(applier).keepsInventory)) return false;
    if (appliers.some(isSelf)) return true;
    // A deployer object that lies in another unit's folder without being listed there is disabled, not applied by hand.
    const isBelow = (other: ApplyUnit): boolean =>
      other.id !== unit.id &&
      listUnitPaths(other, revision.folder).some((folder) => folder !== revision.folder && isWithin(file, folder));
    const isSwitchedOff =
      base.files.index.findDisablingKustomization(file) !== undefined || base.catalog.listDeployedUnits().some(isBelow);
    return !isSwitchedOff && !looksSetAside(toName(file));
  }

  return [...base.selections.values()]
    .map(({ unit }) => unit)
    .filter((unit) => isRemoved(unit) && wasAppliedByHand(unit));
}

/** Whether a unit applies its own deployer object, and deletes it once its files no longer have it. */
export function prunesItself(base: UnitTree, unit: ApplyUnit): boolean {
  const { deployer } = unit;
  if (deployer === undefined || deployer.generatedBy !== undefined) return false;
  const [pruned] = resolvePrunedObjects({ controller: deployer }, [deployer.value]);
  const appliesItself = listDeclarationAppliers(base, unit).some(
    ({ id, isBootstrap }) => isBootstrap || id === unit.id,
  );
  return appliesItself && pruned !== undefined && pruned.notPrunedReason === undefined;
}
