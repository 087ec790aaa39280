/**
 * Whether a patch undoes what others changed since the last apply: checked only by `kubectl apply --overwrite=false`.
 * Counterpart in Go: strategicpatch `MergingMapsHaveConflicts`.
 */
import { compareNames, equalValues } from "../fieldpath/compare.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { StructField, TypeRef } from "../schema/model.ts";
import { dedupeInPlace } from "./itemOrder.ts";
import {
  abortAsUnpredictable,
  directiveKey,
  fail,
  getGoTypeName,
  getPatchStrategy,
  itemType,
  mapType,
  printGo,
  requireDeclaredField,
  requireUniformItemType,
  retainKeysKey,
  type Walk,
} from "./patching.ts";

/**
 * Returns the patch if it agrees with other writers' changes on every field that both touch. Lists of scalars that both replace come out
 * sorted, because kubectl sorts them for the comparison.
 */
export function requireNoConflicts(walk: Walk, patch: ValueMap, others: ValueMap, type: TypeRef): ValueMap {
  let result: Map<string, Value> | undefined;
  for (const [key, value] of patch) {
    const other = others.get(key);
    if (key === directiveKey || key === retainKeysKey || other === undefined) continue;
    walk.steps.push(key);
    const compared = compareField(walk, value, other, isMap(value) || isList(value) ? requireDeclaredField(walk, type, key) : undefined);
    walk.steps.pop();
    if (compared !== value) result = (result ?? new Map(patch)).set(key, compared);
  }
  return result ?? patch;
}

function compareField(walk: Walk, value: Value, other: Value, field: StructField | undefined): Value {
  const { name: strategy } = getPatchStrategy(walk, field?.patch);
  if (field !== undefined && isMap(value)) return compareMaps(walk, value, other, field.type, strategy);
  if (field === undefined || !isList(value)) return equalValues(value, other) ? value : conflict(walk);
  if (!isList(other)) return conflict(walk);
  const maps = requireUniformItemType(walk, value, other) === mapType;
  if (strategy === "merge")
    return maps ? compareMergedItems(walk, value, other, itemType(walk, field), field.patch?.mergeKey ?? "") : value;
  if (value.length !== other.length) return conflict(walk);
  if (!maps) return compareScalars(walk, value, other);
  const type = itemType(walk, field);
  return replaceItems(value, (item, index) => compareMaps(walk, item, other[index] as Value, type, ""));
}

function compareMaps(walk: Walk, value: Value, other: Value, type: TypeRef, strategy: string): Value {
  if (!isMap(value) || !isMap(other) || value.get(directiveKey) !== other.get(directiveKey)) return conflict(walk);
  return strategy === "replace" ? value : requireNoConflicts(walk, value, other, type);
}

function compareMergedItems(walk: Walk, items: ValueList, others: ValueList, type: TypeRef, mergeKey: string): Value {
  const printKey = (item: Value): string => {
    const key = isMap(item) ? item.get(mergeKey) : undefined;
    if (key === undefined) return fail(walk, `cannot find merge key \`${mergeKey}\` in merging list element:${printGo(item)}`);
    return `${getGoTypeName(key)} ${printGo(key)}`;
  };
  // If items share a key, the last one wins.
  const last = new Map(items.map((item) => [printKey(item), item]));
  const other = new Map(others.map((item) => [printKey(item), item]));
  return replaceItems(items, (item) => {
    const text = printKey(item);
    const counterpart = last.get(text) === item ? other.get(text) : undefined;
    return counterpart === undefined ? item : compareMaps(walk, item, counterpart, type, "");
  });
}

function compareScalars(walk: Walk, items: ValueList, others: ValueList): ValueList {
  const [sorted, other] = [sortScalars(items), sortScalars(others)];
  for (let index = 0; index < sorted.length; index++) {
    if (index >= other.length) abortAsUnpredictable(walk, "lists of which one repeats more than the other");
    if (sorted.items[index] !== other.items[index]) conflict(walk);
  }
  return sorted.items;
}

/** Deduplicates and sorts scalars by printed value. Items beyond `length` mirror the remains of Go's backing array. */
function sortScalars(list: ValueList): { readonly items: ValueList; readonly length: number } {
  const items = [...list];
  const length = dedupeInPlace(items);
  const sorted = items.slice(0, length).sort((a, b) => compareNames(printGo(a), printGo(b)));
  return { items: [...sorted, ...items.slice(length)], length };
}

function replaceItems(items: ValueList, replace: (item: Value, index: number) => Value): ValueList {
  const replaced = items.map(replace);
  return replaced.every((item, index) => item === items[index]) ? items : replaced;
}

function conflict(walk: Walk): never {
  return fail(walk, "the patch conflicts with changes made from original to current");
}
