/**
 * Creates the strategic merge patch that `kubectl apply` sends for a built-in kind: additions and changes relative to
 * the live object, and deletions relative to the last-applied configuration.
 * Counterpart in Go: strategicpatch `CreateThreeWayMergePatch`, `diffMaps`, `diffLists`.
 */
import { compareUtf8Strings, equalValues } from "../fieldpath/compare.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { SchemaType, StructField, TypeRef } from "../schema/model.ts";
import { sortLikeGoSort } from "./goSort.ts";
import { dedupeScalarsInPlace, sortItemsByOrderList } from "./itemOrder.ts";
import {
  catchPatchFailure,
  deleteDirectivePrefix,
  failOnUndeclaredField,
  failPatch,
  findDeclaredField,
  formatAsGoValue,
  getFieldItemType,
  getPatchStrategy,
  goMapTypeName,
  isSameMergeKey,
  orderDirectivePrefix,
  type PatchResult,
  type PatchTraversal,
  patchDirectiveKey,
  requireMergeKey,
  requireUniformItemType,
  retainKeysDirectiveKey,
} from "./patching.ts";
import { mergePatches } from "./strategicApply.ts";

/** The inputs of a three-way diff. */
export interface ThreeWayDiffInputs {
  /** The last-applied configuration; empty if there is none. */
  readonly original: ValueMap;
  /** The desired object, as written in the manifest. */
  readonly modified: ValueMap;
  /** The live object. */
  readonly current: ValueMap;
}

/** Creates a three-way strategic merge patch. */
export function createStrategicPatch(
  { original, modified, current }: ThreeWayDiffInputs,
  { schema, type }: SchemaType,
): PatchResult {
  return catchPatchFailure(() => {
    const walk = { schema, steps: [], includeListOrder: true };
    const changes = diffMaps(
      { ...walk, includeChanges: true, includeDeletions: false },
      current,
      modified,
      type,
      false,
    );
    const deletions = diffMaps(
      { ...walk, includeChanges: false, includeDeletions: true },
      original,
      modified,
      type,
      false,
    );
    return mergePatches({ schema, steps: [] }, deletions, changes, type);
  });
}

export interface DiffTraversal extends PatchTraversal {
  /** Whether to include additions and changes. */
  readonly includeChanges: boolean;
  /** Whether to include deletions. */
  readonly includeDeletions: boolean;
  /** Whether to include list order directives. */
  readonly includeListOrder: boolean;
}

/** Creates the patch that turns `oldMap` into `newMap`; empty if they match. */
export function diffMaps(
  walk: DiffTraversal,
  oldMap: ValueMap,
  newMap: ValueMap,
  type: TypeRef,
  retainKeys: boolean,
): Map<string, Value> {
  const patch = new Map<string, Value>();
  for (const [key, value] of newMap) {
    const oldValue = oldMap.get(key);
    if (oldValue === undefined) {
      if (walk.includeChanges) patch.set(key, value);
    } else if (key === patchDirectiveKey) {
      if (typeof oldValue !== "string" || typeof value !== "string")
        failPatch(walk, `invalid value for special key: ${patchDirectiveKey}`);
      if (oldValue !== value) patch.set(key, value);
    } else if ((isMap(oldValue) && isMap(value)) || (isList(oldValue) && isList(value))) {
      walk.steps.push(key);
      diffField(walk, oldValue, value, key, patch, type);
      walk.steps.pop();
    } else if (walk.includeChanges && oldValue !== value) patch.set(key, value);
  }
  if (walk.includeDeletions) for (const key of oldMap.keys()) if (!newMap.has(key)) patch.set(key, null);
  if (retainKeys) addRetainKeysDirective(patch, oldMap, newMap);
  return patch;
}

/** Adds the `$retainKeys` directive if anything changes. */
function addRetainKeysDirective(patch: Map<string, Value>, oldMap: ValueMap, newMap: ValueMap): void {
  const retainedKeys = [...newMap].filter(([, value]) => value !== null).map(([key]) => key);
  const removesField = [...oldMap].some(([key, value]) => value !== null && !newMap.has(key));
  if (retainedKeys.length > 0 && (patch.size > 0 || removesField))
    patch.set(retainKeysDirectiveKey, retainedKeys.sort(compareUtf8Strings));
}

function diffField(
  walk: DiffTraversal,
  oldValue: Value,
  newValue: Value,
  key: string,
  patch: Map<string, Value>,
  type: TypeRef,
): void {
  const field = findDeclaredField(walk, type, key);
  if (field === undefined) {
    if (!equalValues(oldValue, newValue)) failOnUndeclaredField(walk, type, key);
    return;
  }
  const { name: strategy, retainKeys } = getPatchStrategy(walk, field.patch);
  if (isMap(oldValue) && isMap(newValue)) {
    if (strategy === "replace") {
      if (walk.includeChanges) patch.set(key, newValue);
      return;
    }
    const changes = diffMaps(walk, oldValue, newValue, field.type, retainKeys);
    if (changes.size > 0) patch.set(key, changes);
  } else if (isList(oldValue) && isList(newValue) && strategy === "merge") {
    const { changes, deletedScalars, elementOrder } = diffMergedList(walk, oldValue, newValue, field);
    if (changes.length > 0) patch.set(key, changes);
    if (deletedScalars.length > 0) patch.set(`${deleteDirectivePrefix}/${key}`, deletedScalars);
    if (elementOrder.length > 0) patch.set(`${orderDirectivePrefix}/${key}`, elementOrder);
  } else if (walk.includeChanges && !equalValues(oldValue, newValue)) patch.set(key, newValue);
}

/** The diff of a merged list: changes, scalars to delete, and item order. */
function diffMergedList(
  walk: DiffTraversal,
  oldItems: ValueList,
  newItems: ValueList,
  field: StructField,
): ListChanges {
  if (oldItems.length === 0)
    return { changes: walk.includeChanges ? newItems : [], deletedScalars: [], elementOrder: [] };
  return requireUniformItemType(walk, oldItems, newItems) === goMapTypeName
    ? diffKeyedItems(walk, oldItems as MapList, newItems as MapList, field)
    : diffScalarLists(walk, oldItems, newItems);
}

type MapList = readonly ValueMap[];

interface ListChanges {
  readonly changes: ValueList;
  readonly deletedScalars: ValueList;
  readonly elementOrder: ValueList;
}

function diffScalarLists(walk: DiffTraversal, oldItems: ValueList, newItems: ValueList): ListChanges {
  const sortedOldItems = sortByKeyText(oldItems, formatAsGoValue);
  const sortedNewItems = sortByKeyText(newItems, formatAsGoValue);
  const addedItems: Value[] = [];
  const deletedItems: Value[] = [];
  pairByKeyText(sortedOldItems, sortedNewItems, (oldItem, newItem) => {
    if (oldItem === undefined && newItem !== undefined && walk.includeChanges) addedItems.push(newItem);
    if (newItem === undefined && oldItem !== undefined && walk.includeDeletions) deletedItems.push(oldItem);
  });
  deletedItems.length = dedupeScalarsInPlace(deletedItems);
  // Go compares the old list after sorting it, so an unsorted list counts as changed.
  const listsDiffer =
    oldItems.length !== newItems.length || sortedOldItems.some(({ item }, index) => item !== newItems[index]);
  const needsOrderDirective =
    walk.includeListOrder &&
    ((walk.includeDeletions && deletedItems.length > 0) || (walk.includeChanges && listsDiffer));
  return {
    changes: sortItemsByOrderList(walk, addedItems, newItems, { itemsAreMaps: false, mergeKey: "" }),
    deletedScalars: deletedItems,
    elementOrder: needsOrderDirective ? newItems : [],
  };
}

function diffKeyedItems(walk: DiffTraversal, oldItems: MapList, newItems: MapList, field: StructField): ListChanges {
  const mergeKey = field.patch?.mergeKey ?? "";
  const type = getFieldItemType(walk, field);
  const { retainKeys } = getPatchStrategy(walk, field.patch);
  const printKey = (item: ValueMap): string => formatAsGoValue(requireMergeKey(walk, item, mergeKey));
  const keepOnlyKey = (item: ValueMap): Map<string, Value> => new Map([[mergeKey, item.get(mergeKey) ?? null]]);
  const changedItems: Value[] = [];
  const deleteDirectives: Value[] = [];
  pairByKeyText(sortByKeyText(oldItems, printKey), sortByKeyText(newItems, printKey), (oldItem, newItem) => {
    if (newItem === undefined) {
      if (oldItem !== undefined && walk.includeDeletions)
        deleteDirectives.push(keepOnlyKey(oldItem).set(patchDirectiveKey, "delete"));
    } else if (oldItem === undefined) {
      if (walk.includeChanges) changedItems.push(newItem);
    } else {
      const key = newItem.get(mergeKey) ?? null;
      walk.steps.push({ name: mergeKey, value: key });
      const patch = diffMaps(walk, oldItem, newItem, type, retainKeys);
      walk.steps.pop();
      if (patch.size > 0) changedItems.push(patch.set(mergeKey, key));
    }
  });
  const changes = [
    ...sortItemsByOrderList(walk, changedItems, newItems, { itemsAreMaps: true, mergeKey }),
    ...deleteDirectives,
  ];
  const isSameOrder =
    oldItems.length === newItems.length &&
    newItems.every((item, index) => isSameMergeKey(walk, item.get(mergeKey), oldItems[index]?.get(mergeKey)));
  const needsOrderDirective = walk.includeListOrder && (changes.length > 0 || (walk.includeChanges && !isSameOrder));
  return { changes, deletedScalars: [], elementOrder: needsOrderDirective ? newItems.map(keepOnlyKey) : [] };
}

interface ItemWithKeyText<T> {
  readonly item: T;
  readonly text: string;
}

/** Walks two sorted lists, pairing items with the same printed key. The side that lacks a key is undefined. */
function pairByKeyText<T>(
  left: readonly ItemWithKeyText<T>[],
  right: readonly ItemWithKeyText<T>[],
  visit: (a?: T, b?: T) => void,
): void {
  for (let i = 0, j = 0; i < left.length || j < right.length;) {
    const leftEntry = left[i];
    const rightEntry = right[j];
    const order =
      leftEntry === undefined ? 1 : rightEntry === undefined ? -1 : compareUtf8Strings(leftEntry.text, rightEntry.text);
    visit(order <= 0 ? leftEntry?.item : undefined, order >= 0 ? rightEntry?.item : undefined);
    if (order <= 0) i++;
    if (order >= 0) j++;
  }
}

/** Sorts items by their printed key. */
function sortByKeyText<T extends Value>(
  items: readonly T[],
  printKey: (item: T) => string,
): readonly ItemWithKeyText<T>[] {
  const keyedItems = items.map((item) => ({ item, text: printKey(item) }));
  if (areKeysStrictlyAscending(keyedItems)) return keyedItems;
  const sortedItems = [...keyedItems].sort((a, b) => compareUtf8Strings(a.text, b.text));
  if (areKeysStrictlyAscending(sortedItems)) return sortedItems;
  sortLikeGoSort(keyedItems, (a, b) => compareUtf8Strings(a.text, b.text) <= 0);
  return keyedItems;
}

/** Whether the printed keys are strictly ascending. */
function areKeysStrictlyAscending(items: readonly ItemWithKeyText<Value>[]): boolean {
  return items.every(
    ({ text }, index) => index === 0 || compareUtf8Strings((items[index - 1] as ItemWithKeyText<Value>).text, text) < 0,
  );
}
