/**
 * Converts managedFields between an object and its `/scale` subresource.
 * Invariant: a Scale has one ownable field, owned by the managers of the parent's replicas. The parent's other fields
 * never change owner. Counterpart in Go: managedfields `ScaleHandler`.
 */
import { type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { createFieldSet, difference, type FieldSet, has, isEmpty } from "../fieldpath/set.ts";
import { serializeManagerIdentity } from "./managedFields.ts";
import type { ManagedFieldsEntry } from "./model.ts";

/**
 * The path of the replicas field in each API version of the scaled resource. Null if a version has no such field; a
 * missing version is unknown.
 */
export type ReplicasPathByVersion = ReadonlyMap<string, FieldPath | null>;

const scaleApiVersion = "autoscaling/v1";
const scaleReplicasPath = fieldPath("spec", "replicas");
const scaleReplicasFieldSet: FieldSet = createFieldSet(scaleReplicasPath);

/** Derives the managedFields of the Scale subresource from those of its parent object. */
export function toScaleManagedFields(
  parentEntries: readonly ManagedFieldsEntry[],
  replicasPaths: ReplicasPathByVersion,
): readonly ManagedFieldsEntry[] {
  return parentEntries.flatMap((entry) => {
    const path = replicasPaths.get(entry.apiVersion);
    return path !== undefined && path !== null && has(entry.fields, path)
      ? [{ ...entry, apiVersion: scaleApiVersion, fields: scaleReplicasFieldSet }]
      : [];
  });
}

/**
 * Merges the managedFields of the Scale subresource back into those of its parent object, after a write at
 * `parentVersion`.
 *
 * Entries are matched by their full manager identity, which for an Update entry includes the API version. The Scale and
 * its parent have different API versions, so an Update entry never matches, and is replaced by a new entry without a
 * timestamp.
 */
export function fromScaleManagedFields(
  parentEntries: readonly ManagedFieldsEntry[],
  scaleEntries: readonly ManagedFieldsEntry[],
  replicasPaths: ReplicasPathByVersion,
  parentVersion: string,
): readonly ManagedFieldsEntry[] {
  const unmatchedScaleEntries = new Map(scaleEntries.map((entry) => [serializeManagerIdentity(entry), entry]));
  const entries: ManagedFieldsEntry[] = [];
  for (const entry of parentEntries) {
    const path = replicasPaths.get(entry.apiVersion);
    if (path === undefined) continue;
    if (path === null || !has(entry.fields, path)) entries.push(entry);
    else if (unmatchedScaleEntries.delete(serializeManagerIdentity(entry))) entries.push(entry);
    else {
      const fields = difference(entry.fields, createFieldSet(path));
      if (!isEmpty(fields)) entries.push({ ...entry, fields });
    }
  }
  const path = replicasPaths.get(parentVersion);
  for (const entry of unmatchedScaleEntries.values()) {
    if (path === undefined || path === null || !has(entry.fields, scaleReplicasPath)) continue;
    // The server takes the timestamp from the parent's entries, so a new writer gets none.
    entries.push({ ...entry, apiVersion: parentVersion, time: undefined, fields: createFieldSet(path) });
  }
  return entries;
}
