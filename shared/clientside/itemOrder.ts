/**
 * The order of list items in patches and patched objects.
 * Invariant: the same order as Go's for every input, also where Go compares inconsistently; in nearly linear time.
 * Counterpart in Go: strategicpatch `normalizeElementOrder` and what it calls, and parts of the package `sort`.
 */
import { isMap, type Value, type ValueList } from "../fieldpath/value.ts";
import { sortStablyAsGo } from "./goSort.ts";
import { directiveKey, findByKey, requireMergeKey, type Walk } from "./patching.ts";

/** How the items of a list are identified. */
export interface ItemKeys {
  /** Whether the items are maps. */
  readonly maps: boolean;
  /** "" if the list has no merge key. */
  readonly mergeKey: string;
}

/**
 * Orders a merged list. Items in the patch follow the patch's order and the rest follow the live order. The two are interleaved: a
 * live-only item comes first only if it did in the live list.
 */
export function orderMergedItems(walk: Walk, merged: ValueList, order: ValueList, live: ValueList, keys: ItemKeys): ValueList {
  const { mergeKey } = keys;
  const orderedKeys = new Set<Value>();
  for (const item of order) {
    if (mergeKey === "") orderedKeys.add(item);
    else if (isMap(item) && item.has(mergeKey)) orderedKeys.add(item.get(mergeKey) ?? null);
  }
  const patched: Value[] = [];
  const others: Value[] = [];
  for (const item of merged) {
    const key = mergeKey === "" ? item : requireMergeKey(walk, item, mergeKey);
    (orderedKeys.has(key) ? patched : others).push(item);
  }
  const [left, right] = [sortByOrder(walk, others, live, keys), sortByOrder(walk, patched, order, keys)];
  if (left.length === 0) return right;
  return right.length === 0 ? left : interleave(left, right, createIndexLookup(walk, live, keys));
}

/** The items in the order in which another list has them; those to be deleted come last. */
export function sortByOrder(walk: Walk, items: ValueList, order: ValueList, keys: ItemKeys): ValueList {
  if (keys.maps) for (const list of [items, order]) for (const item of list) requireMergeKey(walk, item, keys.mergeKey);
  const isDeletion = (item: Value): boolean => keys.maps && isMap(item) && item.get(directiveKey) === "delete";
  const rest = items.filter((item) => !isDeletion(item));
  if (rest.length < 2) return rest.length === items.length ? items : [...rest, ...items.filter(isDeletion)];
  const getIndex = createIndexLookup(walk, order, keys);
  const indexed = rest.map((item) => ({ item, index: getIndex(item) }));
  if (indexed.every(({ index }) => index >= 0)) indexed.sort((a, b) => a.index - b.index);
  // Go's comparator is true in both directions if either item has no index.
  else sortStablyAsGo(indexed, (a, b) => a.index < 0 || b.index < 0 || a.index < b.index);
  const sorted = indexed.map(({ item }) => item);
  return rest.length === items.length ? sorted : [...sorted, ...items.filter(isDeletion)];
}

type IndexLookup = (item: Value) => number;

/** Builds a lookup for the first index of an item's key in a list; −1 if absent. */
function createIndexLookup(walk: Walk, list: ValueList, { maps, mergeKey }: ItemKeys): IndexLookup {
  const getKey = (item: Value): Value => (maps ? ((isMap(item) ? item.get(mergeKey) : null) ?? null) : item);
  const indexes = new Map<Value, number>();
  for (const [index, item] of list.entries()) {
    const key = getKey(item);
    if (!indexes.has(key)) indexes.set(key, index);
  }
  return (item) => findByKey(walk, indexes, getKey(item)) ?? -1;
}

function interleave(others: ValueList, patched: ValueList, getIndex: IndexLookup): ValueList {
  const result: Value[] = [];
  let i = 0;
  let j = 0;
  while (i < others.length && j < patched.length) {
    const other = getIndex(others[i] as Value);
    const next = getIndex(patched[j] as Value);
    result.push((other >= 0 && next >= 0 && other < next ? others[i++] : patched[j++]) as Value);
  }
  for (; i < others.length; i++) result.push(others[i] as Value);
  for (; j < patched.length; j++) result.push(patched[j] as Value);
  return result;
}

/** Deduplicates scalars in place by moving the last item over each duplicate, and returns the new length. */
export function dedupeInPlace(items: Value[]): number {
  const distinct = new Set(items).size;
  let length = items.length;
  if (length === distinct) return length;
  const indexesByValue = new Map<Value, number[]>();
  const recordIndex = (index: number): void => {
    const indexes = indexesByValue.get(items[index] as Value);
    if (indexes === undefined) indexesByValue.set(items[index] as Value, [index]);
    else indexes.push(index);
  };
  for (const index of items.keys()) recordIndex(index);
  for (let i = 0; length > distinct; i++) {
    const item = items[i] as Value;
    // The old index of a moved item is beyond the new length.
    for (const index of (indexesByValue.get(item) ?? []).sort((a, b) => a - b)) {
      if (index <= i || index >= length) continue;
      while (index < length && items[index] === item) items[index] = items[--length] as Value;
      if (index < length) recordIndex(index);
    }
  }
  return length;
}
