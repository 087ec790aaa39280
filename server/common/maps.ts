/** The entry of a map, which is computed and stored where it is missing. */
export function getOrCompute<K, V>(map: Map<K, V>, key: K, compute: () => V): V {
  const value = map.get(key) ?? compute();
  map.set(key, value);
  return value;
}

/** Like `groupBy`, but an item may have several keys. */
export function indexBy<T>(items: Iterable<T>, keysOf: (item: T) => readonly string[]): ReadonlyMap<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) for (const key of new Set(keysOf(item))) getOrCompute(groups, key, (): T[] => []).push(item);
  return groups;
}

/** Makes names unique in the order in which they are asked for: `web`, `web~2`. */
export function createUniqueNames(): (name: string) => string {
  const counts = new Map<string, number>();
  return (name) => {
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    return count === 1 ? name : `${name}~${count}`;
  };
}
