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

export function groupByKey<T>(items: readonly T[], getKey: (item: T) => string): ReadonlyMap<string, [T, ...T[]]> {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const group = groups.get(getKey(item));
    if (group === undefined) groups.set(getKey(item), [item]);
    else group.push(item);
  }
  return groups;
}
