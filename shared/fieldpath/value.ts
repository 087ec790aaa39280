/**
 * JSON values as Kubernetes sees them.
 *
 * Numbers: `number` stands for every float64 and for integers up to ±(2^53−1); `bigint` only for int64 integers beyond
 * that, which a float64 may round. So `1` and `1.0` are one value, and 9007199254740993 keeps its last digit.
 * Maps are `Map`s, never plain objects: a key named `__proto__` is a key like any other.
 * Counterpart in Go: structured-merge-diff `value`.
 */
export type Value = null | boolean | number | bigint | string | ValueList | ValueMap;
export type ValueList = readonly Value[];
export type ValueMap = ReadonlyMap<string, Value>;

export function isMap(value: Value | undefined): value is ValueMap {
  return value instanceof Map;
}

export function isList(value: Value | undefined): value is ValueList {
  return Array.isArray(value);
}

/** The value below `value` at the given map keys, undefined where one is absent or its parent is no map. */
export function valueAt(value: Value | undefined, ...keys: readonly string[]): Value | undefined {
  let at = value;
  for (const key of keys) {
    if (!isMap(at)) return undefined;
    at = at.get(key);
  }
  return at;
}

/** Like `valueAt`, but returns only strings. */
export function stringAt(value: Value | undefined, ...keys: readonly string[]): string | undefined {
  const found = valueAt(value, ...keys);
  return typeof found === "string" ? found : undefined;
}

/** The items of the list that `valueAt` finds; none where there is no list. */
export function listAt(value: Value | undefined, ...keys: readonly string[]): ValueList {
  const found = valueAt(value, ...keys);
  return isList(found) ? found : [];
}

/** The string items of the list that `valueAt` finds. */
export function textsAt(value: Value | undefined, ...keys: readonly string[]): readonly string[] {
  return listAt(value, ...keys).filter((item) => typeof item === "string");
}

/**
 * The nesting limit; deeper input is reported as a problem. Real manifests are shallower, and every traversal to this depth fits in a 400
 * kB stack.
 */
export const maxDepth = 256;

/** Converts plain JSON data to a Value. Only for bundled tables, whose keys and numbers are known to be safe. */
export function plainValue(plain: unknown): Value {
  if (Array.isArray(plain)) return plain.map(plainValue);
  if (typeof plain !== "object" || plain === null) return plain as Value;
  return new Map(Object.entries(plain).map(([name, value]) => [name, plainValue(value)]));
}

/** All scalars at any depth, except null. */
export function listScalars(value: Value | undefined): readonly (string | number | bigint | boolean)[] {
  if (isMap(value) || isList(value)) return [...value.values()].flatMap(listScalars);
  return value === undefined || value === null ? [] : [value];
}
