/** The `test` operations that make a JSON patch fail, instead of landing on another item, once a list has changed. */

import { equalValues } from "../fieldpath/compare.ts";
import { asMap, listAt, type Value, valueAt } from "../fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath } from "./setValue.ts";

export interface ItemTest {
  readonly keys: KeyPath;
  readonly value: Value;
}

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
    const name = valueAt(item, "name");
    const isNamesake = (other: Value): boolean => equalValues(valueAt(other, "name") ?? null, name ?? null);
    if (name !== undefined && listAt(valueAtKeyPath(object, keys.slice(0, depth))).filter(isNamesake).length === 1) {
      tests.push({ keys: [...itemKeys, "name"], value: name });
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
