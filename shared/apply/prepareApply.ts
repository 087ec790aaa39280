/**
 * Prepares the merge's inputs: the live object without managedFields, owners by identity, and the field filter.
 * Invariant: the result depends only on the request. An object without managers gets `before-first-apply`.
 * Counterpart in Go: what managedfields' FieldManager, SkipNonApplied and BuildManagerInfo do on the way in.
 */
import { emptySet, isEmpty } from "../fieldpath/set.ts";
import { stringAt, type Value } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { getZeroValue } from "../schema/goFields.ts";
import { isOfGroup, serializeIdentity } from "./identity.ts";
import { withoutManagedFields } from "./liveObject.ts";
import type { ApplyRequest, ManagedFieldsEntry, ManagerIdentity } from "./model.ts";
import { writeFilter } from "./resetFields.ts";
import { stripMeta } from "./stripMeta.ts";
import { type Filter, type OwnedSet, update, type Write } from "./updater.ts";

export interface PreparedApply {
  readonly write: Write;
  readonly self: ManagerIdentity;
  /** The managedFields entries by identity, including a new `before-first-apply` entry. */
  readonly entries: ReadonlyMap<string, ManagedFieldsEntry>;
  /** Whether the kind is built in, and so backed by a Go type. */
  readonly builtIn: boolean;
}

/** Prepares a request that has passed the pre-merge checks. */
export function prepareApply(request: ApplyRequest): PreparedApply {
  const { config, type, typeAt, subresource } = request;
  const apiVersion = stringAt(config, "apiVersion") ?? "";
  const kind = stringAt(config, "kind") ?? "";
  const self: ManagerIdentity = { manager: request.manager || "unknown", operation: "Apply", apiVersion, subresource };
  const builtIn = findBundledKind(apiVersion, kind) !== undefined;
  const live = request.live === undefined ? getZeroValue(type) : withoutManagedFields(request.live.object);
  const filter = writeFilter(kind, subresource, request.resetFields);
  const recorded = listKnownEntries(request, live, { apiVersion, builtIn, filter });
  const entries = new Map(recorded.map((entry) => [serializeIdentity(entry), entry]));
  const owners = new Map<string, OwnedSet>();
  for (const [key, { fields, apiVersion: version, operation }] of entries) {
    owners.set(key, { set: fields, apiVersion: version, applied: operation === "Apply" });
  }
  const write = { live, object: withoutManagedFields(config), type, apiVersion, typeAt, owners, self: serializeIdentity(self), filter };
  return { write, self, entries, builtIn };
}

/** The write's API version, whether its kind is built in, and its field filter. */
interface Target {
  readonly apiVersion: string;
  readonly builtIn: boolean;
  readonly filter: Filter;
}

/**
 * Drops entries of versions that the server no longer knows, if it did not reject them, and a built-in kind's entries from another API
 * group (events have two).
 */
function listKnownEntries(request: ApplyRequest, live: Value, target: Target): readonly ManagedFieldsEntry[] {
  const recorded = request.live?.managedFields ?? [];
  if (request.live === undefined) return [];
  if (recorded.length === 0) return createBeforeFirstApplyEntry(request, live, target);
  return recorded.filter(
    (entry) => request.versions?.includes(entry.apiVersion) !== false && (!target.builtIn || isOfGroup(entry, target.apiVersion)),
  );
}

/**
 * The entry that the API server creates on the first apply to an object without managedFields. It owns all existing fields, except those
 * that a built-in Go type always writes.
 */
function createBeforeFirstApplyEntry(
  { type, subresource, time }: ApplyRequest,
  live: Value,
  target: Target,
): readonly ManagedFieldsEntry[] {
  const { apiVersion, filter } = target;
  const manager = "before-first-apply";
  const outcome = update({ live: getZeroValue(type), object: live, type, apiVersion, owners: new Map(), self: manager, filter });
  const owned = outcome.kind === "written" ? outcome.owners.get(manager)?.set : undefined;
  const fields = stripMeta(owned ?? emptySet);
  return isEmpty(fields) ? [] : [{ manager, operation: "Update", apiVersion, subresource, time, fields }];
}
