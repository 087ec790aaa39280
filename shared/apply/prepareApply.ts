/**
 * Prepares the merge's inputs: the live object without managedFields, owners by identity, and the field filter.
 * Invariant: the result depends only on the request. An object without managers gets `before-first-apply`.
 * Counterpart in Go: what managedfields' FieldManager, SkipNonApplied and BuildManagerInfo do on the way in.
 */
import { emptySet, isEmpty } from "../fieldpath/set.ts";
import { stringAt, type Value } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { getGoZeroValue } from "../schema/goFields.ts";
import { withoutManagedFields } from "./liveObject.ts";
import { isInSameApiGroup, serializeManagerIdentity } from "./managedFields.ts";
import type { ManagedFieldsEntry, ManagerIdentity, ServerSideApplyRequest } from "./model.ts";
import { createWritableFieldFilter } from "./resetFields.ts";
import { stripMeta } from "./stripMeta.ts";
import {
  type FieldSetFilter,
  type OwnedSetsByManager,
  type UpdaterRequest,
  update,
  type VersionedSet,
} from "./updater.ts";

export interface PreparedApply {
  readonly writeRequest: UpdaterRequest;
  readonly applierIdentity: ManagerIdentity;
  /** The managedFields entries by identity, including a new `before-first-apply` entry. */
  readonly entries: ReadonlyMap<string, ManagedFieldsEntry>;
  /** Whether the kind is built in, and so backed by a Go type. */
  readonly isBuiltIn: boolean;
}

/** Prepares a request that has passed the pre-merge checks. */
export function prepareApply(request: ServerSideApplyRequest): PreparedApply {
  const { config, type, typeAt, subresource } = request;
  const apiVersion = stringAt(config, "apiVersion") ?? "";
  const kind = stringAt(config, "kind") ?? "";
  const applierIdentity: ManagerIdentity = {
    manager: request.manager || "unknown",
    operation: "Apply",
    apiVersion,
    subresource,
  };
  const isBuiltIn = findBundledKind(apiVersion, kind) !== undefined;
  const live = request.live === undefined ? getGoZeroValue(type) : withoutManagedFields(request.live.object);
  const filter = createWritableFieldFilter(kind, subresource, request.resetFields);
  const isUntracked = request.live?.managedFields.length === 0;
  const knownEntries = isUntracked
    ? createBeforeFirstApplyEntry(request, live, apiVersion, filter)
    : listEntriesAtKnownVersions(request, apiVersion, isBuiltIn);
  const entries = new Map(knownEntries.map((entry) => [serializeManagerIdentity(entry), entry]));
  const object = withoutManagedFields(config);
  const self = serializeManagerIdentity(applierIdentity);
  const write = { live, object, type, apiVersion, typeAt, owners: toOwnedSets(entries), self, filter };
  return { writeRequest: write, applierIdentity, entries, isBuiltIn };
}

/**
 * Lists the managedFields entries that take part in the apply. Omits entries at API versions that the server no longer
 * knows (unless they already caused a refusal), and a built-in kind's entries from another API group (Events exist in
 * two groups).
 */
function listEntriesAtKnownVersions(
  { live, versions }: ServerSideApplyRequest,
  apiVersion: string,
  isBuiltIn: boolean,
): readonly ManagedFieldsEntry[] {
  return (live?.managedFields ?? []).filter(
    (entry) => versions?.includes(entry.apiVersion) !== false && (!isBuiltIn || isInSameApiGroup(entry, apiVersion)),
  );
}

/**
 * The entry that the API server creates on the first apply to an object without managedFields. It owns all existing
 * fields, except those that a built-in Go type always writes.
 */
function createBeforeFirstApplyEntry(
  { type, subresource, time }: ServerSideApplyRequest,
  live: Value,
  apiVersion: string,
  filter: FieldSetFilter,
): readonly ManagedFieldsEntry[] {
  const manager = "before-first-apply";
  const outcome = update({
    live: getGoZeroValue(type),
    object: live,
    type,
    apiVersion,
    owners: new Map(),
    self: manager,
    filter,
  });
  const ownedFields = outcome.kind === "written" ? outcome.owners.get(manager)?.set : undefined;
  const fields = stripMeta(ownedFields ?? emptySet);
  return isEmpty(fields) ? [] : [{ manager, operation: "Update", apiVersion, subresource, time, fields }];
}

export function toOwnedSets(entriesByIdentity: ReadonlyMap<string, ManagedFieldsEntry>): OwnedSetsByManager {
  const owners = new Map<string, VersionedSet>();
  for (const [key, { fields, apiVersion, operation }] of entriesByIdentity)
    owners.set(key, { set: fields, apiVersion, isApplied: operation === "Apply" });
  return owners;
}
