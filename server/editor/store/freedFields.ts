/**
 * Follows the fields that a review's command takes out of the managedFields entry of an edit by hand. That command
 * changes no value, so only the owners show whether it has run.
 */

import type { ManagerIdentity } from "../../../shared/apply/model.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../shared/fieldpath/set.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findAppliersManagedFieldsEntry } from "../../../shared/ownership/owners/owners.ts";
import type { UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { findManualOwnership } from "../../checks/rules/public.ts";
import { isNameOf } from "./chosenValues.ts";

export interface FreedFields {
  readonly current: Snapshot;
  readonly paths: readonly FieldPath[];
}

export interface SharedFields extends FreedFields {
  readonly owners: readonly ManagerIdentity[];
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

/** Narrows the fields to those that an edit by hand still owns. */
export function selectSharedFields(freed: readonly FreedFields[]): readonly SharedFields[] {
  return freed.flatMap(({ current, paths }) => {
    const { entries, sharedPaths } = findManualOwnership(current, paths);
    return entries.length === 0 ? [] : { current, paths: sharedPaths, owners: entries };
  });
}
