/**
 * Converts managedFields between an object and its `/scale` subresource.
 * Invariant: a Scale has one ownable field, owned by the managers of the parent's replicas. The parent's other fields never change owner.
 * Counterpart in Go: managedfields `ScaleHandler`.
 */
import { type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { difference, type FieldSet, has, isEmpty, setOf } from "../fieldpath/set.ts";
import { serializeIdentity } from "./identity.ts";
import type { ManagedFieldsEntry } from "./model.ts";

/** Where each version of the parent keeps its replicas; null: that version has none. Versions that are left out are unknown. */
export type ReplicasPaths = ReadonlyMap<string, FieldPath | null>;

const scaleVersion = "autoscaling/v1";
const scaleReplicas = fieldPath("spec", "replicas");
const scaleFields: FieldSet = setOf(scaleReplicas);

/** The managedFields of the Scale object. */
export function toScaleManagedFields(parent: readonly ManagedFieldsEntry[], paths: ReplicasPaths): readonly ManagedFieldsEntry[] {
  return parent.flatMap((entry) => {
    const path = paths.get(entry.apiVersion);
    return path !== undefined && path !== null && has(entry.fields, path)
      ? [{ ...entry, apiVersion: scaleVersion, fields: scaleFields }]
      : [];
  });
}

/**
 * Merges the Scale's managedFields back into the parent's after a write at `parentVersion`. Managers are matched by full identity, so an
 * Update entry, whose API version differs on the two sides, is always replaced by one without a timestamp.
 */
export function fromScaleManagedFields(
  parent: readonly ManagedFieldsEntry[],
  scale: readonly ManagedFieldsEntry[],
  paths: ReplicasPaths,
  parentVersion: string,
): readonly ManagedFieldsEntry[] {
  const left = new Map(scale.map((entry) => [serializeIdentity(entry), entry]));
  const entries: ManagedFieldsEntry[] = [];
  for (const entry of parent) {
    const path = paths.get(entry.apiVersion);
    if (path === undefined) continue;
    if (path === null || !has(entry.fields, path)) entries.push(entry);
    else if (left.delete(serializeIdentity(entry))) entries.push(entry);
    else {
      const fields = difference(entry.fields, setOf(path));
      if (!isEmpty(fields)) entries.push({ ...entry, fields });
    }
  }
  const path = paths.get(parentVersion);
  for (const entry of left.values()) {
    if (path === undefined || path === null || !has(entry.fields, scaleReplicas)) continue;
    // The server takes the timestamp from the parent's entries, so a new writer gets none.
    entries.push({ ...entry, apiVersion: parentVersion, time: undefined, fields: setOf(path) });
  }
  return entries;
}
