/**
 * The order of list items in patches and patched objects.
 * Invariant: the same order as Go's for every input, also where Go compares inconsistently; in nearly linear time.
 * Counterpart in Go: strategicpatch `normalizeElementOrder` and what it calls, and parts of the package `sort`.
 */

import { isMap, type Value, type ValueList } from "../fieldpath/value.ts";
import { groupBy } from "../util/collections.ts";
import { sortLikeGoSliceStable } from "./goSort.ts";
import { findByMergeKey, type PatchTraversal, patchDirectiveKey, requireMergeKey } from "./patching.ts";

/** How the items of a list are identified. */
export interface ListItemIdentity {
  /** True if the list's items are maps, false if they are scalars. */
  readonly itemsAreMaps: boolean;
  /** The field that identifies an item, or "" if the list has no merge key. */
  readonly mergeKey: string;
}

/**
 * Orders a merged list. The items that the patch names follow the patch's order, and the other items follow the live
 * order. The two sequences are then interleaved: a live-only item goes before a patch item only if it also preceded
 * that item in the live list.
 */
export function orderMergedItems(
  walk: PatchTraversal,
  mergedItems: ValueList,
  patchOrder: ValueList,
  liveItems: ValueList,
  identity: ListItemIdentity,
): ValueList {
  const { mergeKey } = identity;
  const orderedKeys = new Set<Value>();
  for (const item of patchOrder) {
    if (mergeKey === "") orderedKeys.add(item);
    else if (isMap(item) && item.has(mergeKey)) orderedKeys.add(item.get(mergeKey) ?? null);
  }
  const patchItems: Value[] = [];
  const liveOnlyItems: Value[] = [];
  for (const item of mergedItems)
    (orderedKeys.has(getItemKey(walk, item, mergeKey)) ? patchItems : liveOnlyItems).push(item);
  const sortedLiveOnlyItems = sortItemsByOrderList(walk, liveOnlyItems, liveItems, identity);
  const sortedPatchItems = sortItemsByOrderList(walk, patchItems, patchOrder, identity);
  if (sortedLiveOnlyItems.length === 0) return sortedPatchItems;
  return sortedPatchItems.length === 0
    ? sortedLiveOnlyItems
    : interleaveLiveAndPatchItems(sortedLiveOnlyItems, sortedPatchItems, createIndexLookup(walk, liveItems, identity));
}

export function getItemKey(walk: PatchTraversal, item: Value, mergeKey: string): Value {
  return mergeKey === "" ? item : requireMergeKey(walk, item, mergeKey);
}

/** Sorts items by their position in the list `order`. Items with a `$patch: delete` directive come last. */
export function sortItemsByOrderList(
  walk: PatchTraversal,
  items: ValueList,
  order: ValueList,
  identity: ListItemIdentity,
): ValueList {
  if (identity.itemsAreMaps)
    for (const list of [items, order]) for (const item of list) requireMergeKey(walk, item, identity.mergeKey);
  const isDeletion = (item: Value): boolean =>
    identity.itemsAreMaps && isMap(item) && item.get(patchDirectiveKey) === "delete";
  const keptItems = items.filter((item) => !isDeletion(item));
  if (keptItems.length < 2)
    return keptItems.length === items.length ? items : [...keptItems, ...items.filter(isDeletion)];
  const getIndex = createIndexLookup(walk, order, identity);
  const indexedItems = keptItems.map((item) => ({ item, index: getIndex(item) }));
  if (indexedItems.every(({ index }) => index >= 0)) indexedItems.sort((a, b) => a.index - b.index);
  // Go's comparator is true in both directions if either item has no index.
  else sortLikeGoSliceStable(indexedItems, (a, b) => a.index < 0 || b.index < 0 || a.index < b.index);
  const sortedItems = indexedItems.map(({ item }) => item);
  return keptItems.length === items.length ? sortedItems : [...sortedItems, ...items.filter(isDeletion)];
}

type ItemIndexLookup = (item: Value) => number;

/** Builds a lookup for the first index of an item's key in a list; −1 if absent. */
function createIndexLookup(
  walk: PatchTraversal,
  list: ValueList,
  { itemsAreMaps, mergeKey }: ListItemIdentity,
): ItemIndexLookup {
  const getKey = (item: Value): Value => (itemsAreMaps ? ((isMap(item) ? item.get(mergeKey) : null) ?? null) : item);
  const firstIndexByKey = new Map<Value, number>();
  for (const [index, item] of list.entries()) {
    const key = getKey(item);
    if (!firstIndexByKey.has(key)) firstIndexByKey.set(key, index);
  }
  return (item) => findByMergeKey(walk, firstIndexByKey, getKey(item)) ?? -1;
}

function interleaveLiveAndPatchItems(
  liveOnlyItems: ValueList,
  patchItems: ValueList,
  getIndex: ItemIndexLookup,
): ValueList {
  const result: Value[] = [];
  let i = 0;
  let j = 0;
  while (i < liveOnlyItems.length && j < patchItems.length) {
    const liveOnlyItemIndex = getIndex(liveOnlyItems[i] as Value);
    const patchItemIndex = getIndex(patchItems[j] as Value);
    result.push(
      (liveOnlyItemIndex >= 0 && patchItemIndex >= 0 && liveOnlyItemIndex < patchItemIndex
        ? liveOnlyItems[i++]
        : patchItems[j++]) as Value,
    );
  }
  return result.concat(liveOnlyItems.slice(i), patchItems.slice(j));
}

/** Deduplicates scalars in place by moving the last item over each duplicate, and returns the new length. */
export function dedupeScalarsInPlace(items: Value[]): number {
  const distinctCount = new Set(items).size;
  let length = items.length;
  if (length === distinctCount) return length;
  const indexesByValue = groupBy(items.keys(), (index) => items[index]);
  for (let i = 0; length > distinctCount; i++) {
    const item = items[i] as Value;
    // `indexesByValue` still has the old index of each item that was moved. Such an index lies beyond the new length,
    // so it is skipped.
    for (const index of (indexesByValue.get(item) ?? []).sort((a, b) => a - b)) {
      if (index <= i || index >= length) continue;
      while (index < length && items[index] === item) items[index] = items[--length] as Value;
      if (index < length) indexesByValue.get(items[index])?.push(index);
    }
  }
  return length;
}
