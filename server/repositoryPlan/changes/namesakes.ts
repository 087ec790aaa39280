/**
 * Finds the units of the base whose deployer object is, in the cluster, the same object as that of a unit of the head.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { asMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { type ApplyUnit, getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import { formatKindAndName, toMountPath, toWorkingTreePath } from "../../io/files/public.ts";
import { areOtherEnvironments, createRootFinder, getDestinationId, looksSetAside } from "../placement/environments.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { Sides } from "./changedInputs.ts";

export interface Namesakes {
  /**
   * Returns the namesake in the unit's own cluster. Environments often use the same names, so the two units must share
   * a root folder and deploy the same content.
   */
  findInSameCluster(unit: ApplyUnit): ApplyUnit | undefined;
  /**
   * Returns the namesake whose deployer object has moved to the unit's file, if no other deployer applies either file.
   * A folder that is named after another cluster or stage is taken to hold a different object.
   */
  findMoved(unit: ApplyUnit): ApplyUnit | undefined;
  /**
   * Whether the unit's match in the base is in another folder. It is then only assumed that both deploy to the same
   * cluster.
   */
  isFromOtherFolder(unit: ApplyUnit): boolean;
}

export function indexNamesakes({ head, base, revision }: Sides): Namesakes {
  const findHeadRoots = createRootFinder(head);
  const findBaseRoots = createRootFinder(base);
  const unitsByIdentity = groupBy(
    [...base.selections.values()].flatMap(({ unit }) => (unit.deployer === undefined ? [] : unit)),
    getClusterIdentity,
  );
  const listAll = (unit: ApplyUnit): readonly ApplyUnit[] =>
    (unit.deployer && unitsByIdentity.get(getClusterIdentity(unit))) ?? [];
  const sharesRoot = (unit: ApplyUnit, former: ApplyUnit): boolean =>
    findBaseRoots(former).some((root) => findHeadRoots(unit).includes(toWorkingTreePath(revision, root)));

  /** Whether `former` may have moved to `unit`'s folder. A copy into several folders does not count as a move. */
  function mayHaveMoved(unit: ApplyUnit, former: ApplyUnit): boolean {
    const name = getRepositoryRelativeName(unit.declaredAt.file, [revision.root]);
    const formerName = getRepositoryRelativeName(former.declaredAt.file, [revision.folder]);
    const isOtherCopy = (other: ApplyUnit): boolean =>
      other.id !== unit.id && !base.selections.has(other.id) && getClusterIdentity(other) === getClusterIdentity(unit);
    const isEnabled = looksSetAside(formerName) && !looksSetAside(name);
    // A deployer object that applies itself comes from a bootstrap, such as `flux bootstrap`. Bootstrapping a second
    // cluster would not delete the first one's file, so count this as a move even if the folder names suggest two
    // environments.
    const appliesItself = base.catalog.findUnitsUsing(former.declaredAt.file).some(({ id }) => id === former.id);
    const isSameCluster = appliesItself || !areOtherEnvironments(name, formerName);
    return isSameCluster && !isEnabled && !head.catalog.findDeployedUnitsNamed(unit.name).some(isOtherCopy);
  }

  function findMoved(unit: ApplyUnit): ApplyUnit | undefined {
    const removed = listAll(unit).filter(
      (candidate) => !head.selections.has(candidate.id) && isOutermost(base, candidate),
    );
    const inSameFolder = removed.filter((candidate) => sharesRoot(unit, candidate));
    const [former, other] =
      inSameFolder.length > 0 ? inSameFolder : removed.filter((candidate) => mayHaveMoved(unit, candidate));
    return former !== undefined && other === undefined && isOutermost(head, unit) ? former : undefined;
  }

  return {
    findInSameCluster: (unit) => listAll(unit).find((former) => deploySame(unit, former) && sharesRoot(unit, former)),
    findMoved,
    isFromOtherFolder(unit) {
      const former = base.selections.has(unit.id) ? undefined : findMoved(unit);
      return former !== undefined && !sharesRoot(unit, former);
    },
  };
}

/**
 * Finds the former name of a generated unit that applies its own generator. The unit of the base syncs the edited
 * generator, which then replaces it with `unit`.
 */
export function findRenamedSelfApplier({ head, base, revision }: Sides, unit: ApplyUnit): ApplyUnit | undefined {
  const { declaration, declaredAt } = unit;
  if (unit.deployer?.generatedBy === undefined) return undefined;
  if (!head.catalog.findUnitsUsing(declaredAt.file).some(({ id }) => id === unit.id)) return undefined;
  const formerFile = toMountPath(revision, declaredAt.file);
  return base.catalog
    .findUnitsUsing(formerFile)
    .find(
      (former) =>
        former.declaredAt.file === formerFile &&
        former.declaration?.objectKey === declaration?.objectKey &&
        getDestinationId(former) === getDestinationId(unit) &&
        !head.selections.has(former.id),
    );
}

export function getClusterIdentity(unit: ApplyUnit): string {
  const { value = null, namespace } = unit.deployer ?? {};
  return JSON.stringify([formatKindAndName(value), namespace, getDestinationId(unit)]);
}

/**
 * Whether no other deployer applies the unit's deployer object. A parent may prune a child that moves away, so children
 * are paired only when their parent is compared.
 */
function isOutermost({ catalog }: UnitTree, { id, parent, declaredAt }: ApplyUnit): boolean {
  return (
    parent === undefined &&
    catalog.findUnitsUsing(declaredAt.file).every((user) => user.deployer === undefined || user.id === id)
  );
}

/** The fields of a deployer object's spec that say when and how it applies, and not what. */
export const scheduleFields: ReadonlySet<string> = new Set([
  ...["project", "syncPolicy", "ignoreDifferences", "info", "revisionHistoryLimit"],
  ...["interval", "retryInterval", "timeout", "dependsOn", "wait", "healthChecks", "prune"],
]);

export function deploySame(unit: ApplyUnit, former: ApplyUnit): boolean {
  const readContent = ({ deployer }: ApplyUnit): Value =>
    new Map([...asMap(valueAt(deployer?.value, "spec"))].filter(([field]) => !scheduleFields.has(field)));
  return equalValues(readContent(unit), readContent(former));
}
