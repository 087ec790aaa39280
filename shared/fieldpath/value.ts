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

/** Returns the nested value at a sequence of map keys; undefined if a key is absent or its parent is not a map. */
export function valueAt(value: Value | undefined, ...keys: readonly string[]): Value | undefined {
  let currentValue = value;
  for (const key of keys) {
    if (!isMap(currentValue)) return undefined;
    currentValue = currentValue.get(key);
  }
  return currentValue;
}

/** Like `valueAt`, but returns only strings. */
export function stringAt(value: Value | undefined, ...keys: readonly string[]): string | undefined {
  const nestedValue = valueAt(value, ...keys);
  return typeof nestedValue === "string" ? nestedValue : undefined;
}

/** Like `valueAt`, but returns an empty list if the value is missing or not a list. */
export function listAt(value: Value | undefined, ...keys: readonly string[]): ValueList {
  const nestedValue = valueAt(value, ...keys);
  return isList(nestedValue) ? nestedValue : [];
}

/** The string items of the list that `valueAt` finds. */
export function stringsAt(value: Value | undefined, ...keys: readonly string[]): readonly string[] {
  return listAt(value, ...keys).filter((item) => typeof item === "string");
}

/**
 * The nesting limit; deeper input is reported as a problem. Real manifests are shallower, and every traversal to this
 * depth fits in a 400 kB stack.
 */
export const maxNestingDepth = 256;

/**
 * Converts plain JSON data to a Value. Only for literals and bundled tables, whose keys and numbers are known to be
 * safe.
 */
export function fromPlainJson(plainJson: unknown): Value {
  if (Array.isArray(plainJson)) return plainJson.map(fromPlainJson);
  if (typeof plainJson !== "object" || plainJson === null) return plainJson as Value;
  return new Map(Object.entries(plainJson).map(([name, value]) => [name, fromPlainJson(value)]));
}

/** Lists all non-null scalars in a value, at any depth. */
export function listScalars(value: Value | undefined): readonly (string | number | bigint | boolean)[] {
  if (isMap(value) || isList(value)) return [...value.values()].flatMap(listScalars);
  return value === undefined || value === null ? [] : [value];
}

/** The value if it is a map, and otherwise an empty one. */
export function asMap(value: Value | undefined): ValueMap {
  return isMap(value) ? value : new Map();
}

/** A copy of the map in which the key has this value, or is absent if the value is undefined. */
export function withEntry(map: ValueMap, key: string, value: Value | undefined): Map<string, Value> {
  const copy = new Map(map);
  if (value === undefined) copy.delete(key);
  return value === undefined ? copy : copy.set(key, value);
}

/** Merges maps recursively. Any other value of `override` wins, even null. */
export function mergeValues(base: Value | undefined, override: Value): Value {
  if (!isMap(base) || !isMap(override)) return override;
  return new Map([...base, ...[...override].map(([key, value]) => [key, mergeValues(base.get(key), value)] as const)]);
}

export function isCollection(value: Value | undefined): value is ValueMap | ValueList {
  return isMap(value) || isList(value);
}

/** Whether the value is a list or map that is not empty. */
export function hasChildren(value: Value | undefined): boolean {
  return isCollection(value) && isTruthy(value);
}

/** Whether a Go template takes the value for true. */
export function isTruthy(value: Value | undefined): boolean {
  return isMap(value) ? value.size > 0 : isList(value) ? value.length > 0 : Boolean(value);
}

/** Transforms the items of a list or the values of a map. A scalar is returned as it is. */
export function mapChildren(value: Value, transform: (child: Value) => Value): Value {
  if (isList(value)) return value.map((item) => transform(item));
  return isMap(value) ? new Map(Array.from(value, ([key, child]) => [key, transform(child)])) : value;
}

/** Transforms the values of a map, and drops those that become undefined. Returns the same map if nothing changes. */
export function mapValues(map: ValueMap, transform: (child: Value, key: string) => Value | undefined): ValueMap {
  let changedMap: Map<string, Value> | undefined;
  // Unlike a loop over the entries, `forEach` allocates no pairs.
  map.forEach((child, key) => {
    const newChild = transform(child, key);
    if (newChild === child) return;
    changedMap ??= new Map(map);
    if (newChild === undefined) changedMap.delete(key);
    else changedMap.set(key, newChild);
  });
  return changedMap ?? map;
}

/** Like `mapValues`, for the items of a list. */
export function mapItems(list: ValueList, transform: (item: Value, index: number) => Value | undefined): ValueList {
  const items = list.map(transform);
  return items.every((item, index) => item === list[index]) ? list : items.filter((item) => item !== undefined);
}

/** Whether a string value, at any depth, passes the test. */
export function someString(value: Value, test: (text: string) => boolean): boolean {
  if (isCollection(value)) for (const child of value.values()) if (someString(child, test)) return true;
  return typeof value === "string" && test(value);
}

/** Whether a value is missing, null, or an empty string or list. */
export function isBlank(value: Value | undefined): boolean {
  return value === undefined || value === null || value === "" || (isList(value) && value.length === 0);
}

export function listScalarTexts(value: Value | undefined): readonly string[] {
  return listScalars(value).map(String);
}
