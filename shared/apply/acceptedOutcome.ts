/**
 * Computes the object and managedFields after an accepted apply.
 * Invariant: other managers keep their timestamps, and the applier's is updated only if the object changed. If only
 * timestamps would differ, nothing changes.
 * Counterpart in Go: what managedfields' LastAppliedUpdater, ManagedFieldsUpdater and StripMeta do on the way out, and
 * apiserver's store.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { fieldPath } from "../fieldpath/pathElement.ts";
import { createFieldSet, equalSets, type FieldSet, intersection, isEmpty, union } from "../fieldpath/set.ts";
import { normalizeAsServerStores, normalizeCustomResourceMetadata } from "./asStored.ts";
import { kubectlManager, updateLastAppliedAnnotation } from "./lastApplied.ts";
import { restoreResetFields } from "./liveObject.ts";
import { serializeManagerIdentity, sortManagedFieldsEntries } from "./managedFields.ts";
import type { ApplyOutcome, ManagedFieldsEntry, ServerSideApplyRequest } from "./model.ts";
import type { PreparedApply } from "./prepareApply.ts";
import { withServerSetFields } from "./serverFields.ts";
import { stripMeta } from "./stripMeta.ts";
import type { OwnedSetsByManager, SuccessfulWrite } from "./updater.ts";

/** Builds the result that the server stores. */
export function buildAcceptedOutcome(
  request: ServerSideApplyRequest,
  preparedApply: PreparedApply,
  writeResult: SuccessfulWrite,
): Extract<ApplyOutcome, { verdict: "accepted" }> {
  const { live, type } = preparedApply.writeRequest;
  const annotatedObject =
    request.manager === kubectlManager
      ? updateLastAppliedAnnotation(writeResult.object, request.config)
      : writeResult.object;
  // On create, the server resets only the status and the server-set metadata, and not the rest of
  // `request.resetFields`. On update it resets all of those and the namespace too, so a cluster-scoped object never
  // gains a namespace.
  const resetFields =
    request.live === undefined
      ? union(serverSetMetadata, intersection(request.resetFields, statusFieldSet))
      : union(union(serverSetMetadata, namespaceFieldSet), request.resetFields);
  const restoredObject = restoreResetFields(annotatedObject, live, resetFields);
  const object = preparedApply.isBuiltIn
    ? withServerSetFields(normalizeAsServerStores(restoredObject, live, type), live)
    : normalizeCustomResourceMetadata(restoredObject, live, type);
  const entries = buildManagedFields(request, preparedApply, writeResult.owners, writeResult.unchanged);
  // The server skips the write if only timestamps would differ.
  const liveEntries = request.live?.managedFields;
  const unchanged = liveEntries !== undefined && equalValues(object, live) && equalManagedFields(entries, liveEntries);
  const managedFields = sortManagedFieldsEntries(unchanged ? liveEntries : entries);
  return { verdict: "accepted", created: liveEntries === undefined, unchanged, object, managedFields };
}

const statusFieldSet: FieldSet = createFieldSet(fieldPath("status"));

export const namespaceFieldSet: FieldSet = createFieldSet(fieldPath("metadata", "namespace"));

/** Server-managed metadata; values in a request are ignored. */
export const serverSetMetadata: FieldSet = createFieldSet(
  ...[
    "creationTimestamp",
    "deletionGracePeriodSeconds",
    "deletionTimestamp",
    "generation",
    "resourceVersion",
    "selfLink",
    "uid",
  ].map((name) => fieldPath("metadata", name)),
);

/** The new managedFields. Only the applier's timestamp is updated, and only if the object changed. */
function buildManagedFields(
  request: ServerSideApplyRequest,
  { writeRequest, applierIdentity, entries }: PreparedApply,
  owners: OwnedSetsByManager,
  isUnchanged: boolean,
): readonly ManagedFieldsEntry[] {
  const updatedEntries: ManagedFieldsEntry[] = [];
  for (const [key, ownedFields] of owners) {
    const liveEntry = entries.get(key);
    if (key !== writeRequest.self) {
      if (liveEntry !== undefined)
        updatedEntries.push(
          ownedFields.set === liveEntry.fields ? liveEntry : { ...liveEntry, fields: ownedFields.set },
        );
      continue;
    }
    const fields = stripMeta(ownedFields.set);
    const time = isUnchanged ? liveEntry?.time : request.time;
    if (!isEmpty(fields)) updatedEntries.push({ ...applierIdentity, time, fields });
  }
  return updatedEntries;
}

/** Whether two managedFields lists are equal, ignoring timestamps. */
export function equalManagedFields(
  newEntries: readonly ManagedFieldsEntry[],
  oldEntries: readonly ManagedFieldsEntry[],
): boolean {
  if (newEntries.length !== oldEntries.length) return false;
  const previousById = new Map(oldEntries.map((entry) => [serializeManagerIdentity(entry), entry]));
  return newEntries.every((entry) => {
    const previousEntry = previousById.get(serializeManagerIdentity(entry));
    return (
      previousEntry !== undefined &&
      previousEntry.apiVersion === entry.apiVersion &&
      equalSets(previousEntry.fields, entry.fields)
    );
  });
}
