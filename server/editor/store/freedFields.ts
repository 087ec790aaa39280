/**
 * Follows the fields that a review's command takes out of the managedFields entry of an edit by hand. That command
 * changes no value, so only the owners show whether it has run.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../shared/fieldpath/set.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findAppliersManagedFieldsEntry } from "../../../shared/ownership/owners/owners.ts";
import type { UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { isNameOf } from "./chosenValues.ts";

export interface FreedFields {
  readonly current: Snapshot;
  readonly paths: readonly FieldPath[];
}

/** Lists the fields that the accepted review frees, for each object as it is now. */
export function listFreedFields(accepted: UnownedFieldRemoval, now: UnownedFieldRemoval): readonly FreedFields[] {
  const snapshots = [...(now.basis?.snapshotsById.values() ?? [])];
  return (accepted.preview?.commands ?? []).flatMap(({ freedPaths: paths, patch }) => {
    if (paths === undefined || patch === undefined) return [];
    const current = snapshots.find(({ live }) => isNameOf(patch.object, getUpToDateLiveObject(live)));
    return current === undefined ? [] : { current, paths };
  });
}

/** A hotfix takes a field from the applier, and only an apply gives it back. */
export function areOwnedByApplier({ current, paths }: FreedFields): boolean {
  const entry = findAppliersManagedFieldsEntry(current);
  return entry !== undefined && paths.every((path) => hasAtOrBelow(entry.fields, path));
}
