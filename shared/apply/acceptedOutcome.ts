/**
 * Computes the object and managedFields after an accepted apply.
 * Invariant: other managers keep their timestamps, and the applier's is updated only if the object changed. If only timestamps would
 * differ, nothing changes.
 * Counterpart in Go: what managedfields' LastAppliedUpdater, ManagedFieldsUpdater and StripMeta do on the way out, and apiserver's store.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { fieldPath } from "../fieldpath/pathElement.ts";
import { equalSets, type FieldSet, intersection, isEmpty, setOf, union } from "../fieldpath/set.ts";
import { normalizeAsStored, normalizeStoredMetadata } from "./asStored.ts";
import { serializeIdentity } from "./identity.ts";
import { kubectlManager, renewLastApplied } from "./lastApplied.ts";
import { restoreResetFields } from "./liveObject.ts";
import { sortEntries } from "./managedFields.ts";
import type { ApplyOutcome, ApplyRequest, ManagedFieldsEntry } from "./model.ts";
import type { PreparedApply } from "./prepareApply.ts";
import { withServerFields } from "./serverFields.ts";
import { stripMeta } from "./stripMeta.ts";
import type { Owners, WriteResult } from "./updater.ts";

/** Builds the result that the server stores. */
export function buildAcceptedOutcome(
  request: ApplyRequest,
  prepared: PreparedApply,
  outcome: WriteResult,
): Extract<ApplyOutcome, { verdict: "accepted" }> {
  const { live, type } = prepared.write;
  const renewed = request.manager === kubectlManager ? renewLastApplied(outcome.object, request.config) : outcome.object;
  // A new object has no status yet but keeps its other reset fields. A cluster-scoped object gets no namespace.
  const resetFields =
    request.live === undefined
      ? union(setByServer, intersection(request.resetFields, statusField))
      : union(union(setByServer, namespaceField), request.resetFields);
  const reset = restoreResetFields(renewed, live, resetFields);
  const object = prepared.builtIn
    ? withServerFields(normalizeAsStored(reset, live, type), live)
    : normalizeStoredMetadata(reset, live, type);
  const entries = buildManagedFields(request, prepared, outcome.owners, outcome.unchanged);
  if (request.live === undefined)
    return { verdict: "accepted", created: true, unchanged: false, object, managedFields: sortEntries(entries) };
  // The server skips the write if only timestamps would differ.
  const before = request.live.managedFields;
  const unchanged = equalValues(object, live) && equalManagedFields(entries, before);
  return { verdict: "accepted", created: false, unchanged, object, managedFields: sortEntries(unchanged ? before : entries) };
}

const statusField: FieldSet = setOf(fieldPath("status"));

export const namespaceField: FieldSet = setOf(fieldPath("metadata", "namespace"));

/** Server-managed metadata; values in a request are ignored. */
export const setByServer: FieldSet = setOf(
  ...["creationTimestamp", "deletionGracePeriodSeconds", "deletionTimestamp", "generation", "resourceVersion", "selfLink", "uid"].map(
    (name) => fieldPath("metadata", name),
  ),
);

/** The new managedFields. Only the applier's timestamp is updated, and only if the object changed. */
function buildManagedFields(
  request: ApplyRequest,
  { write, self, entries }: PreparedApply,
  owners: Owners,
  unchanged: boolean,
): readonly ManagedFieldsEntry[] {
  const updatedEntries: ManagedFieldsEntry[] = [];
  for (const [key, owned] of owners) {
    const before = entries.get(key);
    if (key !== write.self) {
      if (before !== undefined) updatedEntries.push(owned.set === before.fields ? before : { ...before, fields: owned.set });
      continue;
    }
    const fields = stripMeta(owned.set);
    const time = unchanged ? before?.time : request.time;
    if (!isEmpty(fields)) updatedEntries.push({ ...self, time, fields });
  }
  return updatedEntries;
}

/** Whether two managedFields lists are equal, ignoring timestamps. */
export function equalManagedFields(after: readonly ManagedFieldsEntry[], before: readonly ManagedFieldsEntry[]): boolean {
  if (after.length !== before.length) return false;
  const previousById = new Map(before.map((entry) => [serializeIdentity(entry), entry]));
  return after.every((entry) => {
    const was = previousById.get(serializeIdentity(entry));
    return was !== undefined && was.apiVersion === entry.apiVersion && equalSets(was.fields, entry.fields);
  });
}
