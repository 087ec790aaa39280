/**
 * Predicts how a non-apply write (create, edit, PUT, patch, a controller's update) changes ownership.
 * Invariant: the writer takes the fields that it changes or adds from all other managers; an unchanged value gains no
 * ownership. An object without managedFields stays untracked until its first apply. Values of the wrong type leave
 * managedFields unchanged.
 * Counterpart in Go: the managedfields package's chain for Update, from FieldManager to StructuredMerge.
 */
import { emptySet, equalSets, isEmpty, union } from "../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { getGoZeroValue } from "../schema/goFields.ts";
import { capManagers } from "./capManagers.ts";
import { validateLiveObject, withoutManagedFields } from "./liveObject.ts";
import { decodeManagedFields, serializeManagerIdentity, sortManagedFieldsEntries } from "./managedFields.ts";
import type { ManagedFieldsEntry, ManagerIdentity, ServerSideApplyRequest } from "./model.ts";
import { toOwnedSets } from "./prepareApply.ts";
import { createWritableFieldFilter } from "./resetFields.ts";
import { stripMeta } from "./stripMeta.ts";
import { update } from "./updater.ts";

export interface UpdateRequest
  extends Pick<ServerSideApplyRequest, "live" | "type" | "manager" | "subresource" | "resetFields" | "time"> {
  /** The whole object as it is written, its managedFields included if the writer sent them. */
  readonly object: Value;
}

/** The managedFields after the write, in the server's order. */
export function predictUpdate(request: UpdateRequest): readonly ManagedFieldsEntry[] {
  const { live, object, type, subresource } = request;
  const initialEntries = chooseInitialManagedFields(request);
  if (live !== undefined && initialEntries.length === 0) return [];
  // If the server cannot compute ownership for a write, it keeps the stored managedFields.
  if ([live?.object ?? null, object].some((value) => validateLiveObject(value, type).length > 0))
    return live?.managedFields ?? [];
  const apiVersion = stringAt(object, "apiVersion") ?? "";
  const kind = stringAt(object, "kind") ?? "";
  const entries = new Map(initialEntries.map((entry) => [serializeManagerIdentity(entry), entry]));
  const owners = toOwnedSets(entries);
  const oldObject = live === undefined ? getGoZeroValue(type) : withoutManagedFields(live.object);
  const filter = createWritableFieldFilter(kind, subresource, request.resetFields);
  // Treat the writer's existing entry as a separate manager until the end, so that only actual changes update its
  // timestamp.
  const outcome = update({
    live: oldObject,
    object: withoutManagedFields(object),
    type,
    apiVersion,
    owners,
    self: temporaryWriterKey,
    filter,
  });
  if (outcome.kind !== "written") return live?.managedFields ?? [];

  const entriesById = new Map<string, ManagedFieldsEntry>();
  for (const [key, { set }] of outcome.owners) {
    const entry = entries.get(key);
    if (entry !== undefined)
      entriesById.set(key, set === entry.fields || equalSets(set, entry.fields) ? entry : { ...entry, fields: set });
  }
  const acquiredFields = stripMeta(outcome.owners.get(temporaryWriterKey)?.set ?? emptySet);
  if (!isEmpty(acquiredFields)) {
    const writerIdentity: ManagerIdentity = {
      manager: request.manager || "unknown",
      operation: "Update",
      apiVersion,
      subresource,
    };
    const key = serializeManagerIdentity(writerIdentity);
    entriesById.set(key, {
      ...writerIdentity,
      time: request.time,
      fields: union(acquiredFields, entriesById.get(key)?.fields ?? emptySet),
    });
  }
  return sortManagedFieldsEntries(capManagers([...entriesById.values()]));
}

/** A temporary key that cannot collide with a real manager identity. */
const temporaryWriterKey = "current-operation";

/**
 * The managedFields that the server starts from: the live object's for a subresource, otherwise those in the request if
 * they can be decoded. Sending an empty list clears them.
 */
function chooseInitialManagedFields({ live, object, subresource }: UpdateRequest): readonly ManagedFieldsEntry[] {
  const liveEntries = live === undefined || live.problems.length > 0 ? [] : live.managedFields;
  if (subresource !== "") return liveEntries;
  const sentManagedFields = valueAt(object, "metadata", "managedFields");
  if (
    isList(sentManagedFields) &&
    (sentManagedFields.length === 0 ||
      (sentManagedFields.length === 1 && isMap(sentManagedFields[0]) && sentManagedFields[0].size === 0))
  )
    return [];
  const { entries, problems } = decodeManagedFields(object);
  return problems.length > 0 || entries.length === 0 ? liveEntries : entries;
}
