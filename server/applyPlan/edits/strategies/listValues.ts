/** Guesses the writes to a chart value that supplies some items of a list, such as `extraArgs` or `extraEnv`. */
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { isList, isMap, stringAt, type Value, type ValueList, valueAt } from "../../../../shared/fieldpath/value.ts";
import { pairEqualItems } from "../../../../shared/hunks/pairItems.ts";
import type { Guess, ValueKeys, ValueWrite } from "./valueSlots.ts";

/** Lists the items of `list` that `other` lacks. An item that `list` has more often counts too. */
export function subtractItems(list: ValueList, other: ValueList): ValueList {
  const pairs = pairEqualItems(list, other);
  return list.filter((_, index) => !pairs.has(index));
}

/** The name of a list item, or of a flag such as `--port=80`. */
export function nameItem(item: Value): string | undefined {
  return typeof item === "string" ? /^--?([^-=\s][^=\s]*)(?:=|$)/.exec(item)?.[1] : stringAt(item, "name");
}

/**
 * Whether two lists of arguments differ only in the order of their flags, and that order has no meaning: each moved
 * argument is a flag that holds its own value and occurs once.
 */
export function haveSameFlags(list: Value | undefined, other: Value | undefined): boolean {
  if (!isList(list) || !isList(other) || list.length !== other.length || subtractItems(list, other).length > 0)
    return false;
  const start = list.findIndex((item, index) => !equalValues(item, other[index] ?? null));
  // The arguments after the moved ones count too, since a word among them may be the value of the flag before it.
  const names = list.slice(Math.max(start, 0)).map((item) => (typeof item === "string" ? nameItem(item) : undefined));
  return !names.includes(undefined) && new Set(names).size === names.length;
}

/**
 * Lists the ways to turn the rendered list `items` into `wantedItems` through the value at `keys`, which now holds
 * `current`. There is one entry for each shape that the value may have.
 */
export function listItemWrites(
  keys: ValueKeys,
  current: Value,
  items: ValueList,
  wantedItems: ValueList,
): readonly Guess[] {
  const added = subtractItems(wantedItems, items);
  const removed = subtractItems(items, wantedItems);
  const guesses: Guess[] = [];
  if (current === null || isList(current)) {
    // Helm replaces a list, so the items that the chart or another values file gives are repeated.
    const part = current ?? [];
    const isRemovable = subtractItems(removed, part).length === 0;
    const value =
      replacePart(items, part, wantedItems) ?? (isRemovable ? [...subtractItems(part, removed), ...added] : undefined);
    if (value !== undefined) guesses.push([{ keys, value }]);
  }
  if (current === null || isMap(current)) {
    const writes = added.flatMap((item) => toMapEntry(keys, item) ?? []);
    const addedNames = new Set(added.map(nameItem));
    const deletedNames = removed.map(nameItem).filter((name) => !addedNames.has(name));
    const deletions = deletedNames.map((name) => ({ keys: [...keys, name ?? ""], value: undefined }));
    const isRemovable = removed.every((item) => current?.has(nameItem(item) ?? ""));
    if (writes.length === added.length && isRemovable) guesses.push([...deletions, ...writes]);
  }
  return guesses.filter((writes) => writes.length > 0);
}

/** Writes a flag or an environment variable as an entry of a map. */
export function toMapEntry(keys: ValueKeys, item: Value): ValueWrite | undefined {
  const name = nameItem(item);
  const value =
    typeof item === "string"
      ? item.split("=").slice(1).join("=")
      : (valueAt(item, "value") ?? valueAt(item, "valueFrom"));
  return name === undefined || value === undefined ? undefined : { keys: [...keys, name], value };
}

/**
 * Returns the items that must replace `part`, a contiguous slice of `items`, to turn `items` into `wantedItems`.
 * Undefined if the two lists also differ outside that slice.
 */
export function replacePart(items: ValueList, part: ValueList, wantedItems: ValueList): ValueList | undefined {
  const hasRunAt = (list: ValueList, start: number, run: ValueList): boolean =>
    equalValues(list.slice(start, start + run.length), run);
  for (let start = items.length - part.length; start >= 0; start--) {
    const suffix = items.slice(start + part.length);
    const end = wantedItems.length - suffix.length;
    if (end < start || !hasRunAt(wantedItems, end, suffix)) break;
    if (hasRunAt(items, start, part) && hasRunAt(wantedItems, 0, items.slice(0, start)))
      return wantedItems.slice(start, end);
  }
  return undefined;
}
