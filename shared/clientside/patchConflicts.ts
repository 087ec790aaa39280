/**
 * Whether a patch undoes what others changed since the last apply: checked only by `kubectl apply --overwrite=false`.
 * Counterpart in Go: strategicpatch `MergingMapsHaveConflicts`.
 */
import { compareUtf8Strings, equalValues } from "../fieldpath/compare.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { StructField, TypeRef } from "../schema/model.ts";
import { dedupeScalarsInPlace } from "./itemOrder.ts";
import {
  abortAsUnpredictable,
  failPatch,
  formatAsGoValue,
  getGoTypeName,
  getListItemType,
  getPatchStrategy,
  goMapTypeName,
  type PatchTraversal,
  patchDirectiveKey,
  requireDeclaredField,
  requireUniformItemType,
  retainKeysDirectiveKey,
} from "./patching.ts";

/**
 * Returns the patch if it agrees with other writers' changes on every field that both touch. Lists of scalars that both replace come out
 * sorted, because kubectl sorts them for the comparison.
 */
export function requireNoConflictsWithLive(walk: PatchTraversal, patch: ValueMap, liveChanges: ValueMap, type: TypeRef): ValueMap {
  let result: Map<string, Value> | undefined;
  for (const [key, value] of patch) {
    const liveChange = liveChanges.get(key);
    if (key === patchDirectiveKey || key === retainKeysDirectiveKey || liveChange === undefined) continue;
    walk.steps.push(key);
    const checkedValue = checkFieldConflicts(
      walk,
      value,
      liveChange,
      isMap(value) || isList(value) ? requireDeclaredField(walk, type, key) : undefined,
    );
    walk.steps.pop();
    if (checkedValue !== value) result = (result ?? new Map(patch)).set(key, checkedValue);
  }
  return result ?? patch;
}

function checkFieldConflicts(walk: PatchTraversal, value: Value, liveChange: Value, field: StructField | undefined): Value {
  const { name: strategy } = getPatchStrategy(walk, field?.patch);
  if (field !== undefined && isMap(value)) return checkMapConflicts(walk, value, liveChange, field.type, strategy);
  if (field === undefined || !isList(value)) return equalValues(value, liveChange) ? value : failWithConflict(walk);
  if (!isList(liveChange)) return failWithConflict(walk);
  const itemsAreMaps = requireUniformItemType(walk, value, liveChange) === goMapTypeName;
  if (strategy === "merge")
    return itemsAreMaps
      ? checkMergedListConflicts(walk, value, liveChange, getListItemType(walk, field), field.patch?.mergeKey ?? "")
      : value;
  if (value.length !== liveChange.length) return failWithConflict(walk);
  if (!itemsAreMaps) return checkScalarListConflicts(walk, value, liveChange);
  const type = getListItemType(walk, field);
  return mapItemsIfChanged(value, (item, index) => checkMapConflicts(walk, item, liveChange[index] as Value, type, ""));
}

function checkMapConflicts(walk: PatchTraversal, value: Value, liveChange: Value, type: TypeRef, strategy: string): Value {
  if (!isMap(value) || !isMap(liveChange) || value.get(patchDirectiveKey) !== liveChange.get(patchDirectiveKey))
    return failWithConflict(walk);
  return strategy === "replace" ? value : requireNoConflictsWithLive(walk, value, liveChange, type);
}

function checkMergedListConflicts(walk: PatchTraversal, items: ValueList, liveChanges: ValueList, type: TypeRef, mergeKey: string): Value {
  const printKey = (item: Value): string => {
    const key = isMap(item) ? item.get(mergeKey) : undefined;
    if (key === undefined) return failPatch(walk, `cannot find merge key \`${mergeKey}\` in merging list element:${formatAsGoValue(item)}`);
    return `${getGoTypeName(key)} ${formatAsGoValue(key)}`;
  };
  // If several list items have the same merge key, only the last one is compared.
  const patchItemsByKey = new Map(items.map((item) => [printKey(item), item]));
  const liveChangesByKey = new Map(liveChanges.map((item) => [printKey(item), item]));
  return mapItemsIfChanged(items, (item) => {
    const keyText = printKey(item);
    const liveChange = patchItemsByKey.get(keyText) === item ? liveChangesByKey.get(keyText) : undefined;
    return liveChange === undefined ? item : checkMapConflicts(walk, item, liveChange, type, "");
  });
}

function checkScalarListConflicts(walk: PatchTraversal, items: ValueList, liveItems: ValueList): ValueList {
  const [sortedPatchList, sortedLiveList] = [dedupeAndSortScalars(items), dedupeAndSortScalars(liveItems)];
  for (let index = 0; index < sortedPatchList.length; index++) {
    if (index >= sortedLiveList.length) abortAsUnpredictable(walk, "lists of which one repeats more than the other");
    if (sortedPatchList.items[index] !== sortedLiveList.items[index]) failWithConflict(walk);
  }
  return sortedPatchList.items;
}

/**
 * Deduplicates scalars and sorts them by their printed value. `length` counts the distinct items; those after it reproduce the leftovers in
 * Go's backing array.
 */
function dedupeAndSortScalars(list: ValueList): { readonly items: ValueList; readonly length: number } {
  const items = [...list];
  const length = dedupeScalarsInPlace(items);
  const sortedItems = items.slice(0, length).sort((a, b) => compareUtf8Strings(formatAsGoValue(a), formatAsGoValue(b)));
  return { items: [...sortedItems, ...items.slice(length)], length };
}

function mapItemsIfChanged(items: ValueList, mapItem: (item: Value, index: number) => Value): ValueList {
  const mappedItems = items.map(mapItem);
  return mappedItems.every((item, index) => item === items[index]) ? items : mappedItems;
}

function failWithConflict(walk: PatchTraversal): never {
  return failPatch(walk, "the patch conflicts with changes made from original to current");
}
