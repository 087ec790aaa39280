/** General algorithms on lists and maps that the standard library lacks. */

/** Binary search for the first index at which a monotonic predicate holds. */
export function binarySearch(from: number, to: number, predicate: (index: number) => boolean): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (predicate(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** `Map.groupBy`, with a type that says that no group is empty. */
export function groupBy<Item, Key>(items: Iterable<Item>, getKey: (item: Item) => Key): Map<Key, [Item, ...Item[]]> {
  return Map.groupBy(items, (item) => getKey(item)) as Map<Key, [Item, ...Item[]]>;
}

/** Compares two lists item by item. A list that is a strict prefix of the other sorts first. */
export function compareLists<T>(a: readonly T[], b: readonly T[], compareItems: (a: T, b: T) => number): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const order = compareItems(a[i] as T, b[i] as T);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

/**
 * Returns the items in `starts` and every item that can be reached from them through `listNext`, in the order of their
 * discovery.
 */
export function collectReachable<T>(starts: Iterable<T>, listNext: (item: T) => Iterable<T>): ReadonlySet<T> {
  const reached = new Set(starts);
  // A Set also visits the items that are added during the loop.
  for (const item of reached) for (const next of listNext(item)) reached.add(next);
  return reached;
}

/** Returns the map's value for `key`, computing and storing it first if it is missing. */
export function getOrCompute<K, V>(
  map: { get(key: K): V | undefined; set(key: K, value: NoInfer<V>): unknown },
  key: K,
  compute: () => V,
): V {
  const cached = map.get(key);
  const value = cached ?? compute();
  // Storing a cached value again would extend its time to live.
  if (value !== cached) map.set(key, value);
  return value;
}

/** Like `groupBy`, but an item may have several keys. */
export function groupByEachKey<T, Key>(
  items: Iterable<T>,
  getKeys: (item: T) => Iterable<Key>,
): ReadonlyMap<Key, readonly T[]> {
  const groups = new Map<Key, T[]>();
  for (const item of items)
    for (const key of new Set(getKeys(item))) getOrCompute(groups, key, (): T[] => []).push(item);
  return groups;
}

/** Returns a function that makes names unique by numbering repeats: `web`, then `web~2`. */
export function createNameDeduplicator(): (name: string) => string {
  const countByName = new Map<string, number>();
  return (name) => {
    const count = (countByName.get(name) ?? 0) + 1;
    countByName.set(name, count);
    return count === 1 ? name : `${name}~${count}`;
  };
}

const ownResults = Symbol("memoized results");

/**
 * Makes `memoize` store the results for `key` on that object itself, instead of in a WeakMap. This is meant for
 * short-lived objects. V8's minor garbage collection keeps all values of a WeakMap alive, so a key that its own cached
 * result refers to would survive until the next major collection.
 *
 * A copy made with spread syntax does not inherit the results.
 */
export function withOwnMemoizedResults<Key extends object>(key: Key): Key {
  return Object.defineProperty(key, ownResults, { value: new Map() });
}

/** Caches a function's result per argument. The argument must be immutable; the result is garbage-collected with it. */
export function memoize<Key extends object, Answer>(compute: (key: Key) => Answer): (key: Key) => Answer {
  type Stored = NonNullable<Answer> | null | typeof undefinedResult;
  const resultsByKey = new WeakMap<object, Stored>();
  return (key) => {
    const resultsOfKey = (key as { readonly [ownResults]?: Map<object, Stored> })[ownResults];
    const cached = resultsOfKey === undefined ? resultsByKey.get(key) : resultsOfKey.get(resultsByKey);
    if (cached !== undefined) return (cached === undefinedResult ? undefined : cached) as Answer;
    const result = compute(key);
    const stored = result === undefined ? undefinedResult : result;
    if (resultsOfKey === undefined) resultsByKey.set(key, stored);
    else resultsOfKey.set(resultsByKey, stored);
    return result;
  };
}

/** Stands for a cached `undefined`, so that one lookup tells it from a miss. */
const undefinedResult = Symbol("undefined result");
