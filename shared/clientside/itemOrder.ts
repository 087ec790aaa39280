/**
 * The order of list items in patches and patched objects.
 * Invariant: the same order as Go's for every input, also where Go compares inconsistently; in nearly linear time.
 * Counterpart in Go: strategicpatch `normalizeElementOrder` and what it calls, and parts of the package `sort`.
 */
import { isMap, type Value, type ValueList } from "../fieldpath/value.ts";
import { sortStablyAsGo } from "./goSort.ts";
import { directiveKey, findByKey, mergeKeyOf, type Walk } from "./patching.ts";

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
export function arrange(walk: Walk, merged: ValueList, order: ValueList, live: ValueList, keys: ItemKeys): ValueList {
  const { mergeKey } = keys;
  const named = new Set<Value>();
  for (const item of order) {
    if (mergeKey === "") named.add(item);
    else if (isMap(item) && item.has(mergeKey)) named.add(item.get(mergeKey) ?? null);
  }
  const patched: Value[] = [];
  const others: Value[] = [];
  for (const item of merged) {
    const key = mergeKey === "" ? item : mergeKeyOf(walk, item, mergeKey);
    (named.has(key) ? patched : others).push(item);
  }
  const [left, right] = [sortBy(walk, others, live, keys), sortBy(walk, patched, order, keys)];
  if (left.length === 0) return right;
  return right.length === 0 ? left : weave(left, right, placesIn(walk, live, keys));
}

/** The items in the order in which another list has them; those to be deleted come last. */
export function sortBy(walk: Walk, items: ValueList, order: ValueList, keys: ItemKeys): ValueList {
  if (keys.maps) for (const list of [items, order]) for (const item of list) mergeKeyOf(walk, item, keys.mergeKey);
  const isDeletion = (item: Value): boolean => keys.maps && isMap(item) && item.get(directiveKey) === "delete";
  const rest = items.filter((item) => !isDeletion(item));
  if (rest.length < 2) return rest.length === items.length ? items : [...rest, ...items.filter(isDeletion)];
  const placeOf = placesIn(walk, order, keys);
  const placed = rest.map((item) => ({ item, place: placeOf(item) }));
  if (placed.every(({ place }) => place >= 0)) placed.sort((a, b) => a.place - b.place);
  // Go's comparator is true in both directions if either item has no index.
  else sortStablyAsGo(placed, (a, b) => a.place < 0 || b.place < 0 || a.place < b.place);
  const sorted = placed.map(({ item }) => item);
  return rest.length === items.length ? sorted : [...sorted, ...items.filter(isDeletion)];
}

type PlaceOf = (item: Value) => number;

/** Builds a lookup for the first index of an item's key in a list; −1 if absent. */
function placesIn(walk: Walk, list: ValueList, { maps, mergeKey }: ItemKeys): PlaceOf {
  const keyOf = (item: Value): Value => (maps ? ((isMap(item) ? item.get(mergeKey) : null) ?? null) : item);
  const places = new Map<Value, number>();
  for (const [place, item] of list.entries()) {
    const key = keyOf(item);
    if (!places.has(key)) places.set(key, place);
  }
  return (item) => findByKey(walk, places, keyOf(item)) ?? -1;
}

function weave(others: ValueList, patched: ValueList, placeOf: PlaceOf): ValueList {
  const woven: Value[] = [];
  let i = 0;
  let j = 0;
  while (i < others.length && j < patched.length) {
    const other = placeOf(others[i] as Value);
    const next = placeOf(patched[j] as Value);
    woven.push((other >= 0 && next >= 0 && other < next ? others[i++] : patched[j++]) as Value);
  }
  for (; i < others.length; i++) woven.push(others[i] as Value);
  for (; j < patched.length; j++) woven.push(patched[j] as Value);
  return woven;
}

/** Deduplicates scalars in place by moving the last item over each duplicate, and returns the new length. */
export function dropRepeated(items: Value[]): number {
  const distinct = new Set(items).size;
  let length = items.length;
  if (length === distinct) return length;
  const placesOf = new Map<Value, number[]>();
  const note = (place: number): void => {
    const places = placesOf.get(items[place] as Value);
    if (places === undefined) placesOf.set(items[place] as Value, [place]);
    else places.push(place);
  };
  for (const place of items.keys()) note(place);
  for (let i = 0; length > distinct; i++) {
    const item = items[i] as Value;
    // The old index of a moved item is beyond the new length.
    for (const place of (placesOf.get(item) ?? []).sort((a, b) => a - b)) {
      if (place <= i || place >= length) continue;
      while (place < length && items[place] === item) items[place] = items[--length] as Value;
      if (place < length) note(place);
    }
  }
  return length;
}
