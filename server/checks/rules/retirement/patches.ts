/**
 * Builds the JSON patches that retire old managedFields entries, and the patches that undo them.
 *
 * Invariant: a patch starts with `test` operations, so it fails as a whole if the data that it edits has changed since
 * it was read. The tests still pass after a status write, although such a write changes `resourceVersion` and the order
 * of managedFields.
 */

import { normalizeAsServerStores, normalizeCustomResourceMetadata } from "../../../../shared/apply/asStored.ts";
import { lastAppliedAnnotation } from "../../../../shared/apply/lastApplied.ts";
import {
  encodeManagedFields,
  serializeManagerIdentity,
  sortManagedFieldsEntries,
} from "../../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { applyJsonPatch } from "../../../../shared/clientside/jsonPatch.ts";
import { compareValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, fieldPath, serializePathElement } from "../../../../shared/fieldpath/pathElement.ts";
import { emptySet, hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import { asMap, listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { hasSecretKind } from "../../../../shared/masking/maskSecret.ts";
import { findDefaultOfLiveField } from "../../../../shared/ownership/model/defaults.ts";
import type { KindInfo, LiveObject, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isLiveValueMarked, mayComeFromSecretInput } from "../../../../shared/ownership/prediction/valueMarks.ts";
import { findEntriesBlockingApply } from "../../../../shared/ownership/refusals/validation/oldVersionEntries.ts";
import { createMergeKeyTests, createPatchOperation } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { isBuiltInKind } from "../../../../shared/schema/bundled.ts";
import { getFieldType } from "../../../../shared/schema/resolve.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";

export interface ReversiblePatch {
  readonly operations: readonly Value[];
  /** Undefined if they would hold a hidden value. */
  readonly undoOperations: readonly Value[] | undefined;
}

/** A change of one managedFields entry. In a `replace`, both entries have the same manager identity. */
export type EntryChange =
  | { readonly kind: "add"; readonly after: ManagedFieldsEntry }
  | { readonly kind: "remove"; readonly before: ManagedFieldsEntry }
  | { readonly kind: "replace"; readonly before: ManagedFieldsEntry; readonly after: ManagedFieldsEntry };

/**
 * Builds the patch that changes managedFields entries. The patch appends entries, so it needs no index. Appending can
 * replace an entry, because the server keeps only the later of two entries with the same identity. It can also remove
 * an entry, because the server drops an entry without fields. Returns undefined if a changed entry is not found in the
 * live object. A later choice may take the `openPaths` out of these entries. The patch then fails, since it would put
 * them back.
 */
export function buildEntryPatch(
  snapshot: Snapshot,
  live: LiveObject,
  changes: readonly EntryChange[],
  openPaths: readonly FieldPath[] = [],
): ReversiblePatch | undefined {
  const storedEntries = listAt(live.object, "metadata", "managedFields");
  const changedEntries = changes.filter((change) => change.kind !== "add").map(({ before }) => before);
  const newEntries = changes.filter((change) => change.kind !== "remove").map(({ after }) => after);
  const entriesAfter = sortManagedFieldsEntries([
    ...live.managedFields.filter((entry) => !changedEntries.includes(entry)),
    ...newEntries,
  ]);
  const tests = listUnchangedTests(snapshot, live, storedEntries, changedEntries);
  const undoTests = listUnchangedTests(snapshot, live, entriesAfter.map(encodeEntry), newEntries);
  if (tests === undefined || undoTests === undefined) return undefined;
  // The server converts the object to each entry's API version even if the entry is empty. So an entry at a version
  // that it cannot convert to must be removed by its index, not emptied.
  const blockingEntries = findEntriesBlockingApply(snapshot).map(({ entry }) => entry);
  const removedIndexes: number[] = [];
  const appendedEntries: ManagedFieldsEntry[] = [];
  for (const change of changes) {
    if (change.kind !== "remove") appendedEntries.push(change.after);
    else if (blockingEntries.includes(change.before))
      removedIndexes.push(findStoredIndex(storedEntries, change.before));
    else appendedEntries.push(toEmptyEntry(change.before));
  }
  removedIndexes.sort((a, b) => b - a);
  const removals = removedIndexes.flatMap((index) => [
    createPatchOperation("test", ["metadata", "managedFields", index], storedEntries[index]),
    createPatchOperation("remove", ["metadata", "managedFields", index]),
  ]);
  const restoredEntries = changes.map((change) => (change.kind === "add" ? toEmptyEntry(change.after) : change.before));
  return {
    operations: [
      ...tests,
      ...changedEntries.flatMap((entry) => listOwnershipTests(storedEntries, entry, openPaths)),
      ...removals,
      ...appendedEntries.map(createAppendOperation),
    ],
    undoOperations: [...undoTests, ...restoredEntries.map(createAppendOperation)],
  };
}

/**
 * Tests that the entry still has those of the fields that it has now. Its manager is tested too, since the entry that
 * another patch has put at its index may have the same fields.
 */
function listOwnershipTests(
  storedEntries: readonly Value[],
  entry: ManagedFieldsEntry,
  paths: readonly FieldPath[],
): readonly Value[] {
  const index = findStoredIndex(storedEntries, entry);
  const fieldTests = paths.flatMap((path) => {
    const keys = [index, "fieldsV1", ...path.map(serializePathElement)];
    const fields = valueAtKeyPath(storedEntries, keys);
    return fields === undefined ? [] : [createPatchOperation("test", ["metadata", "managedFields", ...keys], fields)];
  });
  const managerTest = createPatchOperation("test", ["metadata", "managedFields", index, "manager"], entry.manager);
  return fieldTests.length === 0 ? [] : [managerTest, ...fieldTests];
}

function toEmptyEntry(entry: ManagedFieldsEntry): ManagedFieldsEntry {
  return { ...entry, fields: emptySet };
}

function createAppendOperation(entry: ManagedFieldsEntry): Value {
  return createPatchOperation("add", ["metadata", "managedFields", "-"], encodeEntry(entry));
}

/**
 * Builds the `test` operations that make the patch fail if one of these managedFields entries has changed. A JSON patch
 * addresses an entry by its index, and a status write can reorder the entries. For an entry that may move in this way,
 * the object's values are tested instead.
 */
function listUnchangedTests(
  snapshot: Snapshot,
  live: LiveObject,
  storedEntries: readonly Value[],
  entries: readonly ManagedFieldsEntry[],
): readonly Value[] | undefined {
  const indexes = entries.map((entry) => findStoredIndex(storedEntries, entry));
  if (indexes.includes(-1)) return undefined;
  const firstMovable = mayHaveStatus(snapshot.kind, live) ? storedEntries.findIndex(isMovedByStatusWrite) : -1;
  const fixedIndexes = indexes.filter((index) => firstMovable === -1 || index < firstMovable);
  return [
    ...fixedIndexes.map((index) =>
      createPatchOperation("test", ["metadata", "managedFields", index], storedEntries[index]),
    ),
    ...(fixedIndexes.length < indexes.length ? listContentTests(snapshot, live) : []),
  ];
}

function mayHaveStatus(kind: KindInfo, { object }: LiveObject): boolean {
  if (hasSecretKind(object)) return false;
  return valueAt(object, "status") !== undefined || getFieldType(kind.type, "status") !== undefined;
}

/**
 * Whether a write to `status` can change this managedFields entry or its index. The server sorts Apply entries before
 * Update entries, and then by time. So the first server-side apply of the status moves all Update entries.
 *
 * One case is deliberately ignored: a status apply that changes no value gets no timestamp, and so moves every entry,
 * which makes the patch fail. Allowing for it would mean testing no entry at all, and a stale patch could then leave
 * newly applied fields without an owner.
 */
function isMovedByStatusWrite(storedEntry: Value): boolean {
  const isOfStatus =
    stringAt(storedEntry, "subresource") === "status" || valueAt(storedEntry, "fieldsV1", "f:status") !== undefined;
  return isOfStatus || stringAt(storedEntry, "operation") !== "Apply";
}

/** The keys of `metadata` whose values no input of a rendering sets. */
const serverMetadataKeys: readonly string[] = ["uid", "generation", "ownerReferences"];

/**
 * Builds `test` operations on the object's values. They fail after any write that changes a value, except a status
 * write or a new annotation. A value that may hold a secret is not tested, since the patch is written to a file.
 */
function listContentTests(snapshot: Snapshot, { object }: LiveObject): readonly Value[] {
  // One test of `generation` covers everything outside `metadata`. It is usable only if `status` is a subresource,
  // since status writes increment it otherwise.
  const hasGeneration =
    valueAt(object, "metadata", "generation") !== undefined &&
    hasAtOrBelow(snapshot.kind.resetFields, fieldPath("status"));
  const contentKeys = [...asMap(object).keys()].filter(
    (key) => !["apiVersion", "kind", "metadata", "status"].includes(key),
  );
  // The last-applied annotation needs no test, since it only repeats the object's other values.
  const annotationKeys = [...asMap(valueAt(object, "metadata", "annotations")).keys()].filter(
    (key) => key !== lastAppliedAnnotation,
  );
  const keyPaths = [
    ...["uid", "labels", "finalizers", "ownerReferences"].map((key) => ["metadata", key]),
    ...annotationKeys.map((key) => ["metadata", "annotations", key]),
    ...(hasGeneration ? [["metadata", "generation"]] : contentKeys.map((key) => [key])),
  ];
  const isPublic = (keys: readonly string[]): boolean =>
    serverMetadataKeys.includes(keys[1] ?? "") || !isLiveValueMarked(snapshot, fieldPath(...keys));
  // In a `test` operation, the server treats a missing key as null.
  return keyPaths.filter(isPublic).map((keys) => createPatchOperation("test", keys, valueAt(object, ...keys) ?? null));
}

/**
 * The entry's index in `storedEntries`. Returns -1 if it is missing, or if two entries have its identity, of which the
 * server would keep only one.
 */
function findStoredIndex(storedEntries: readonly Value[], entry: ManagedFieldsEntry): number {
  const matches = (stored: Value): boolean => {
    const manager = stringAt(stored, "manager") ?? "";
    const apiVersion = stringAt(stored, "apiVersion") ?? "";
    const subresource = stringAt(stored, "subresource") ?? "";
    const operation = stringAt(stored, "operation") === "Apply" ? "Apply" : "Update";
    return (
      serializeManagerIdentity({ manager, operation, apiVersion, subresource }) === serializeManagerIdentity(entry)
    );
  };
  const index = storedEntries.findIndex(matches);
  return index === storedEntries.findLastIndex(matches) ? index : -1;
}

function encodeEntry(entry: ManagedFieldsEntry): Value {
  return listAt(encodeManagedFields([entry]))[0] ?? null;
}

/**
 * Whether a live value may be a credential, which a patch or its undo would write to a file. A Secret's values are
 * masked, so its patches never hold one.
 */
export function isUnrecordable(snapshot: Snapshot, path: FieldPath): boolean {
  return snapshot.object.kind !== "Secret" && isLiveValueMarked(snapshot, path);
}

/**
 * Builds the patch that removes live values. Undefined if one is not found. The patch tests each value first, except in
 * a Secret, whose values must not appear in a command: there it tests `resourceVersion`. A list item is tested by its
 * merge key alone, since the rest may be a password in an environment variable.
 */
export function buildRemovalPatch(
  snapshot: Snapshot,
  live: LiveObject,
  paths: readonly FieldPath[],
): ReversiblePatch | undefined {
  const { object, kind } = snapshot;
  const fields = paths.flatMap((path) => {
    const keys = toKeyPath(live.object, path, kind.type);
    return keys === undefined ? [] : { path, keys, value: valueAtKeyPath(live.object, keys) };
  });
  if (fields.length === 0 || fields.length < paths.length) return undefined;
  const markedPaths = paths.filter((path) => isUnrecordable(snapshot, path));
  if (markedPaths.some((path) => path.at(-1)?.kind !== "key" || mayComeFromSecretInput(snapshot, path)))
    return undefined;
  const tests =
    object.kind === "Secret"
      ? [
          createPatchOperation(
            "test",
            ["metadata", "resourceVersion"],
            stringAt(live.object, "metadata", "resourceVersion") ?? "",
          ),
        ]
      : fields.flatMap(({ path, keys, value }) => [
          ...createMergeKeyTests(live.object, path, keys),
          ...(path.at(-1)?.kind === "key" ? [] : [createPatchOperation("test", keys, value)]),
        ]);
  // List items are removed back to front, so that the remaining indexes stay valid.
  const lastFirst = fields.toSorted((a, b) => compareValues(b.keys, a.keys));
  const removals = lastFirst.map(({ keys }) => createPatchOperation("remove", keys));
  const patched = applyJsonPatch(live.object, removals);
  if ("refusal" in patched) return undefined;
  if (markedPaths.length > 0) return { operations: [...tests, ...removals], undoOperations: undefined };
  const normalize = isBuiltInKind(object) ? normalizeAsServerStores : normalizeCustomResourceMetadata;
  const stored = normalize(patched.value, null, kind.type);
  // The undo patch first tests that the key is still absent, since its `add` would overwrite a value that was written
  // in the meantime.
  const testAbsence = (path: FieldPath, keys: KeyPath): readonly Value[] =>
    typeof keys.at(-1) === "string" &&
    valueAtPath(stored, path, kind.type) === undefined &&
    findDefaultOfLiveField(snapshot, path) === "none"
      ? [createPatchOperation("test", keys, null)]
      : [];
  return {
    operations: [...tests, ...removals],
    undoOperations: lastFirst.toReversed().flatMap(({ path, keys, value }, index, firstFirst) => {
      const parentKeys = keys.slice(0, -1);
      const emptyParent = findEmptiedParent(live.object, keys, firstFirst.slice(0, index), fields);
      const operations: Value[] = [];
      // The server drops a list or map when its last item is removed, so the undo must recreate it first.
      if (emptyParent !== undefined)
        operations.push(
          ...testAbsence(path.slice(0, -1), parentKeys),
          createPatchOperation("add", parentKeys, emptyParent),
        );
      operations.push(
        ...createMergeKeyTests(live.object, path.slice(0, -1), keys),
        ...testAbsence(path, keys),
        createPatchOperation("add", keys, value),
      );
      return operations;
    }),
  };
}

type RemovedValue = { readonly keys: KeyPath };

/**
 * Returns the empty map or list that the undo patch must add before it can restore the value at `keys`. Returns
 * undefined if the removal did not empty the value's parent, or if an earlier undo operation has already restored the
 * parent.
 */
function findEmptiedParent(
  object: Value,
  keys: KeyPath,
  restored: readonly RemovedValue[],
  removed: readonly RemovedValue[],
): Value | undefined {
  const parentKeys = keys.slice(0, -1);
  const isSibling = (other: RemovedValue): boolean => compareValues(other.keys.slice(0, -1), parentKeys) === 0;
  const parent = valueAtKeyPath(object, parentKeys);
  const childCount = parent instanceof Map ? parent.size : listAt(parent).length;
  if (restored.some(isSibling) || removed.filter(isSibling).length < childCount) return undefined;
  return parent instanceof Map ? new Map() : [];
}
