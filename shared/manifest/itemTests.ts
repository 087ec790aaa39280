/** The `test` operations that make a JSON patch fail, instead of landing on another item, once a list has changed. */

import { equalValues } from "../fieldpath/compare.ts";
import { asMap, listAt, type Value, valueAt } from "../fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath } from "./setValue.ts";

export interface ItemTest {
  readonly keys: KeyPath;
  readonly value: Value;
}

/** An Ingress's rule goes by its host. */
const nameKeys: readonly string[] = ["name", "host"];

/**
 * Identifies each list item on the way to `keys`: by its name, or else by its content. `isStable` says whether a value
 * is already the same when the patch runs, and only such entries of an item are tested.
 */
export function listItemTests(
  object: Value,
  keys: KeyPath,
  isStable: (keys: KeyPath) => boolean = () => true,
): readonly ItemTest[] {
  const tests: ItemTest[] = [];
  for (const [depth, key] of keys.entries()) {
    const itemKeys = keys.slice(0, depth + 1);
    const item = typeof key === "number" ? valueAtKeyPath(object, itemKeys) : undefined;
    if (item === undefined) continue;
    const items = listAt(valueAtKeyPath(object, keys.slice(0, depth)));
    const nameKey = nameKeys.find((candidate) => valueAt(item, candidate) !== undefined) ?? "";
    const name = valueAt(item, nameKey);
    if (
      name !== undefined &&
      items.filter((other) => equalValues(valueAt(other, nameKey) ?? null, name)).length === 1
    ) {
      tests.push({ keys: [...itemKeys, nameKey], value: name });
      continue;
    }
    const stableEntries = [...asMap(item)].filter(([entryKey]) => isStable([...itemKeys, entryKey]));
    // The whole item covers the lists inside it.
    if (stableEntries.length === 0 || stableEntries.length === asMap(item).size)
      return [...tests, { keys: itemKeys, value: item }];
    tests.push(...stableEntries.map(([entryKey, value]) => ({ keys: [...itemKeys, entryKey], value })));
  }
  return tests;
}
