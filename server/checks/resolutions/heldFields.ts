/** Finds the live fields that the file lacks, and that another managedFields entry holds. */

import { equalPaths, type FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findDroppedExceptRekeyed } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { getEntryOutcome, type Leftover } from "../../../shared/ownership/prediction/fields/leftovers.ts";
import { findAncestorGroup } from "../../../shared/ownership/wording/groupByAncestor.ts";
import { listLosers, listRemovedFieldsAt } from "../rules/removals/removesField.ts";
import { isAnonymous } from "../rules/retirement/planRetirement.ts";
import { groupSideEffectRemovals, toRemovedField } from "../rules/threeWayDiff/uncoveredRows.ts";

/**
 * The fields of the `keeps-field` finding at `path` that only anonymous entries keep, such as that of a restore. A field
 * that a running manager keeps has been left to it, so there is nothing to resolve.
 */
export function listAnonymouslyHeldFields(snapshot: Snapshot, path: FieldPath): readonly Leftover[] {
  const fields = findAncestorGroup(snapshot, findDroppedExceptRekeyed(snapshot).keptByOtherOwners, path);
  return fields.flatMap(({ remainingOwners, ...field }): Leftover | [] => {
    const [owner, ...otherHolders] = remainingOwners;
    return owner !== undefined && remainingOwners.every((entry) => isAnonymous(snapshot, entry))
      ? { ...field, role: "deployer", owner, otherHolders, outcome: "stays" }
      : [];
  });
}

/** The fields of the `removes-field` finding at `path`, if another manager's change is deleted with them. */
export function listContestedRemovals(snapshot: Snapshot, path: FieldPath): readonly Leftover[] {
  const sideEffects = groupSideEffectRemovals(snapshot).find(([first]) => equalPaths(first.path, path));
  const fields = sideEffects?.map(toRemovedField) ?? listRemovedFieldsAt(snapshot, path);
  return fields.flatMap((field): Leftover | [] => {
    const [owner, ...otherHolders] = listLosers(snapshot, field);
    if (owner === undefined) return [];
    const outcome = getEntryOutcome(snapshot, owner) === "adopted" ? "adopted" : "dropped";
    return { path: field.path, live: field.live, role: "co-owner", owner, otherHolders, outcome };
  });
}
