/** Returns the map's value for `key`, computing and storing it first if it is missing. */
export function getOrCompute<K, V>(map: { get(key: K): V | undefined; set(key: K, value: V): unknown }, key: K, compute: () => V): V {
  const value = map.get(key) ?? compute();
  map.set(key, value);
  return value;
}

/** Like `groupBy`, but an item may have several keys. */
export function groupByEachKey<T>(items: Iterable<T>, getKeys: (item: T) => readonly string[]): ReadonlyMap<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) for (const key of new Set(getKeys(item))) getOrCompute(groups, key, (): T[] => []).push(item);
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
