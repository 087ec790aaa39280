/**
 * Finds ignored fields that the file lacks and that an apply would remove. Flux fails on these: it replaces each
 * ignored field in the request with its live value, and cannot replace a missing field. Verified with Flux's library.
 */
import { withoutManagedFields } from "../../../apply/liveObject.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import { withDefaults } from "../../model/defaults.ts";
import { listIgnoredPaths } from "../../model/ignoredFields.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { findAtomicAncestor } from "../../owners/owners.ts";
import { predict } from "../predict.ts";

export interface MissingIgnoredField {
  readonly path: FieldPath;
  readonly live: Value;
  /**
   * The atomic list or map that contains the field, if any. In that case the user is not advised to add the field to
   * the manifest, because values that other managers write into an atomic value do not belong there.
   */
  readonly atomicAncestor: FieldPath | undefined;
}

export const findMissingIgnoredFields: (snapshot: Snapshot) => readonly MissingIgnoredField[] = memoize((snapshot) => {
  const { policy, live, kind, object } = snapshot;
  if (policy?.ignore?.liveValuePatchType !== "json-patch" || live.state !== "live" || kind.schemaSource === "deduced")
    return [];
  const liveObject = withoutManagedFields(live.live.object);
  const missingFields = listIgnoredPaths(snapshot).flatMap((path): MissingIgnoredField[] => {
    const value = valueAtPath(liveObject, path, kind.type);
    return value === undefined || valueAtPath(object.value, path, kind.type) !== undefined
      ? []
      : [{ path, live: value, atomicAncestor: findAtomicAncestor(kind.type, path) }];
  });
  if (missingFields.length === 0) return [];
  const snapshotWithoutIgnores = { ...snapshot, policy: { ...policy, ignore: undefined } };
  const { result } = predict(snapshotWithoutIgnores);
  if (result === undefined) return [];
  const objectAfter = withDefaults(snapshotWithoutIgnores, [], result.object, liveObject).value;
  return missingFields.filter(
    ({ path, live: value }) => !equalValues(valueAtPath(objectAfter, path, kind.type) ?? null, value),
  );
});

/**
 * Whether the next Flux apply fails because the manifest lacks an ignored field. False if nothing else changes, because
 * Flux then skips the apply.
 */
export function failsOnMissingIgnoredFields(snapshot: Snapshot): boolean {
  return findMissingIgnoredFields(snapshot).length > 0 && predict(snapshot).verdict === "changes";
}
