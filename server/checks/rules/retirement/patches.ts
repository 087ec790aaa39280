/**
 * Builds the JSON patches of a retirement, and those that undo them.
 * Invariant: a patch tests all that it changes, so it fails as a whole if the object has changed since it was read. It does not test
 * `resourceVersion`, which every status write changes, except where the values are secret.
 */
import { encodeManagedFields, serializeManagerIdentity, sortManagedFieldsEntries } from "../../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { compareValues } from "../../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { listAt, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { LiveObject, Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { createMergeKeyTests, createPatchOperation } from "../../../../shared/ownership/text/kubectlCommands.ts";

export interface ReversiblePatch {
  readonly operations: readonly Value[];
  readonly undoOperations: readonly Value[];
}

/** A change of one managedFields entry. Without `before` it is added, and without `after` removed. */
export interface EntryChange {
  readonly before?: ManagedFieldsEntry | undefined;
  readonly after?: ManagedFieldsEntry | undefined;
}

/** Undefined if an entry is not found in the object as it was read. */
export function buildEntryPatch({ object, managedFields }: LiveObject, changes: readonly EntryChange[]): ReversiblePatch | undefined {
  const changedEntries = new Set(changes.map(({ before }) => before));
  const entriesAfter = sortManagedFieldsEntries([
    ...managedFields.filter((entry) => !changedEntries.has(entry)),
    ...changes.flatMap(({ after }) => after ?? []),
  ]);
  const operations = listEntryOperations(listAt(object, "metadata", "managedFields"), changes);
  const reverseChanges = changes.map(({ before, after }) => ({ before: after, after: before }));
  const undoOperations = listEntryOperations(entriesAfter.map(encodeEntry), reverseChanges);
  return operations && undoOperations && { operations, undoOperations };
}

function listEntryOperations(storedEntries: readonly Value[], changes: readonly EntryChange[]): readonly Value[] | undefined {
  const toKeys = (index: number | "-") => ["metadata", "managedFields", index];
  const located = changes.flatMap(({ before, after }) => (before ? { index: findStoredIndex(storedEntries, before), after } : []));
  if (located.some(({ index }) => index < 0)) return undefined;
  return [
    ...located.map(({ index }) => createPatchOperation("test", toKeys(index), storedEntries[index])),
    // Going from the end keeps the remaining indexes valid.
    ...located
      .toSorted((a, b) => b.index - a.index)
      .map(({ index, after }) =>
        after === undefined
          ? createPatchOperation("remove", toKeys(index))
          : createPatchOperation("replace", toKeys(index), encodeEntry(after)),
      ),
    ...changes.flatMap(({ before, after }) => (before || !after ? [] : [createPatchOperation("add", toKeys("-"), encodeEntry(after))])),
  ];
}

/** -1 unless the entry is stored exactly once: of two with the same identity, the server keeps only one. */
function findStoredIndex(storedEntries: readonly Value[], entry: ManagedFieldsEntry): number {
  const matches = (stored: Value): boolean => {
    const [manager = "", apiVersion = "", subresource = ""] = ["manager", "apiVersion", "subresource"].map((key) => stringAt(stored, key));
    const operation = stringAt(stored, "operation") === "Apply" ? "Apply" : "Update";
    return serializeManagerIdentity({ manager, operation, apiVersion, subresource }) === serializeManagerIdentity(entry);
  };
  const index = storedEntries.findIndex(matches);
  return index === storedEntries.findLastIndex(matches) ? index : -1;
}

function encodeEntry(entry: ManagedFieldsEntry): Value {
  return listAt(encodeManagedFields([entry]))[0] ?? null;
}

/** Removes live values. Undefined if one is not found. Secret values are never included: the patch then tests the whole object's version. */
export function buildRemovalPatch({ object, kind }: Snapshot, live: LiveObject, paths: readonly FieldPath[]): ReversiblePatch | undefined {
  const fields = paths.flatMap((path) => {
    const keys = toKeyPath(live.object, path, kind.type);
    return keys === undefined ? [] : { path, keys, value: valueAtKeyPath(live.object, keys) };
  });
  if (fields.length === 0 || fields.length < paths.length) return undefined;
  const tests =
    object.kind === "Secret"
      ? [createPatchOperation("test", ["metadata", "resourceVersion"], stringAt(live.object, "metadata", "resourceVersion") ?? "")]
      : fields.flatMap(({ path, keys, value }) => [
          ...createMergeKeyTests(live.object, path.slice(0, -1), keys),
          createPatchOperation("test", keys, value),
        ]);
  // List items are removed back to front, so that the remaining indexes stay valid.
  const lastFirst = fields.toSorted((a, b) => compareValues(b.keys, a.keys));
  return {
    operations: [...tests, ...lastFirst.map(({ keys }) => createPatchOperation("remove", keys))],
    undoOperations: lastFirst.toReversed().flatMap(({ path, keys, value }, index, firstFirst) => [
      // The server drops a list or map with its last item.
      ...listEmptiedParents(live.object, keys, firstFirst.slice(0, index), fields),
      ...createMergeKeyTests(live.object, path.slice(0, -1), keys),
      createPatchOperation("add", keys, value),
    ]),
  };
}

type RemovedValue = { readonly keys: readonly (string | number)[] };

/** The operation that restores the parent of `keys`, if the removal emptied it and no earlier operation has restored it. */
function listEmptiedParents(
  object: Value,
  keys: RemovedValue["keys"],
  restored: readonly RemovedValue[],
  removed: readonly RemovedValue[],
): readonly Value[] {
  const parentKeys = keys.slice(0, -1);
  const isSibling = (other: RemovedValue): boolean => compareValues(other.keys.slice(0, -1), parentKeys) === 0;
  const parent = valueAtKeyPath(object, parentKeys);
  const childCount = parent instanceof Map ? parent.size : listAt(parent).length;
  if (restored.some(isSibling) || removed.filter(isSibling).length < childCount) return [];
  return [createPatchOperation("add", parentKeys, parent instanceof Map ? new Map() : [])];
}
