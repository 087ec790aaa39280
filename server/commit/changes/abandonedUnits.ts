/** Recognizes the units that only look new: the change has removed what applied or disabled them, and nothing applies them now. */
import { getOrCompute } from "../../../shared/fieldpath/collections.ts";
import { toMountPath } from "../../io/files/public.ts";
import { getUnitEntryFile } from "../../repository/catalog/public.ts";
import { type ApplyUnit, getToolProfile } from "../../repository/deployers/public.ts";
import type { FileClosure, Sides } from "./changedInputs.ts";

export function createAbandonmentTest(
  { head, base, revision }: Sides,
  changed: FileClosure,
  findFormerUnit: (unit: ApplyUnit) => ApplyUnit | undefined,
): (unit: ApplyUnit) => boolean {
  const answersById = new Map<string, boolean>();

  /** A kustomization that has lost its deployer, or its last overlay, looks like a new one for kubectl. */
  function isAbandonedKustomization(unit: ApplyUnit): boolean {
    if (!getToolProfile(unit).isAssumed || unit.source.kind !== "kustomization") return false;
    const entryFile = getUnitEntryFile(unit);
    const formerUsers = base.catalog.findUnitsUsing(toMountPath(revision, entryFile));
    return formerUsers.some(({ id, deployer }) => deployer !== undefined || (id !== unit.id && !changed.files.has(entryFile)));
  }

  /** A deployer object that is no longer listed looks like one that is applied by hand. */
  function isAbandonedDeployer({ parent, declaredAt: { file }, declaration }: ApplyUnit): boolean {
    if (declaration?.isLive) return false;
    const appliers = parent ? [parent] : head.catalog.findUnitsUsing(file);
    if (appliers.length > 0) return appliers.every((applier) => head.selections.has(applier.id) && isAbandoned(applier));
    const formerFile = toMountPath(revision, file);
    return (
      base.files.index.findDisablingKustomization(formerFile) !== undefined ||
      base.catalog.findUnitsUsing(formerFile).some(({ deployer }) => deployer !== undefined)
    );
  }

  function isAbandoned(unit: ApplyUnit): boolean {
    return getOrCompute(answersById, unit.id, () => {
      // Cache an answer first, to end the recursion where deployer objects apply each other.
      answersById.set(unit.id, false);
      if (findFormerUnit(unit) !== undefined) return false;
      return unit.deployer === undefined ? isAbandonedKustomization(unit) : isAbandonedDeployer(unit);
    });
  }
  return isAbandoned;
}
