/** Simulates what a manifest creates on a new cluster once fields are removed from it. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import { toStoredManifest } from "../../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { listServerSetPaths } from "./candidates.ts";
import { listClaimStatusPaths } from "./claimStatuses.ts";

/**
 * Returns the object that the server stores for the manifest without `removedPaths`. It has the known defaults, and
 * lacks what the server sets or assigns anew for each object.
 */
export function simulateCreation(snapshot: Snapshot, removedPaths: readonly FieldPath[]): Value {
  const { object, kind } = snapshot;
  // The server gives each claim template its status again.
  const restoredPaths = listClaimStatusPaths(snapshot);
  const lostPaths = removedPaths.filter((path) => !restoredPaths.some((restored) => equalPaths(path, restored)));
  const manifest = withoutFields(object.value, [...listServerSetPaths(snapshot), ...lostPaths], kind.type);
  return toStoredManifest(snapshot, manifest, null);
}

/**
 * Removes the fields together, and lists those that the created object is not shown to get back. The list is empty only
 * if the whole object is the same.
 */
export function listFieldsNotRecreated(snapshot: Snapshot, removedPaths: readonly FieldPath[]): readonly FieldPath[] {
  if (removedPaths.length === 0) return [];
  const before = simulateCreation(snapshot, []);
  const after = simulateCreation(snapshot, removedPaths);
  if (equalValues(before, after)) return [];
  const readField = (object: Value, path: FieldPath): Value => valueAtPath(object, path, snapshot.kind.type) ?? null;
  const changedPaths = removedPaths.filter((path) => !equalValues(readField(before, path), readField(after, path)));
  return changedPaths.length > 0 ? changedPaths : removedPaths;
}
