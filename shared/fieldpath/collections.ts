/** General algorithms on lists, which the standard library of Node 20 lacks. */

/** Binary search for the first index at which a monotonic predicate holds. */
export function binarySearch(from: number, to: number, predicate: (index: number) => boolean): number {
  let [low, high] = [from, to];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (predicate(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** `Map.groupBy`, which Node 20 lacks. Groups and their items keep their order. */
export function groupBy<Item, Key>(items: Iterable<Item>, getKey: (item: Item) => Key): Map<Key, [Item, ...Item[]]> {
  const groups = new Map<Key, [Item, ...Item[]]>();
  for (const item of items) {
    const key = getKey(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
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

/** Collects the starts and all that can be reached from them, in the order of their discovery. */
export function collectReachable<T>(starts: Iterable<T>, listNext: (item: T) => Iterable<T>): ReadonlySet<T> {
  const reached = new Set(starts);
  // A Set also visits the items that are added during the loop.
  for (const item of reached) for (const next of listNext(item)) reached.add(next);
  return reached;
}
