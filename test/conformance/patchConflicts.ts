/**
 * Whether a patch undoes what others changed since the last apply: checked only by `kubectl apply --overwrite=false`.
 * The product does not model that flag. This lets Go's answers with it test the diff all the same.
 * Counterpart in Go: strategicpatch `MergingMapsHaveConflicts`.
 */

import { dedupeScalarsInPlace } from "../../shared/clientside/itemOrder.ts";
import {
  abortAsUnpredictable,
  catchPatchFailure,
  failPatch,
  formatAsGoValue,
  getFieldItemType,
  getGoTypeName,
  getPatchStrategy,
  goMapTypeName,
  type PatchResult,
  type PatchTraversal,
  patchDirectiveKey,
  requireDeclaredField,
  requireUniformItemType,
  retainKeysDirectiveKey,
} from "../../shared/clientside/patching.ts";
import { createStrategicPatch, diffMaps, type ThreeWayDiffInputs } from "../../shared/clientside/strategicDiff.ts";
import { compareUtf8Strings, equalValues } from "../../shared/fieldpath/compare.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap } from "../../shared/fieldpath/value.ts";
import type { SchemaType, StructField, TypeRef } from "../../shared/schema/model.ts";

/**
 * Returns the patch if it agrees with other writers' changes on every field that both touch. Lists of scalars that both
 * replace come out sorted, because kubectl sorts them for the comparison.
 */
function requireNoConflictsWithLive(
  walk: PatchTraversal,
  patch: ValueMap,
  liveChanges: ValueMap,
  type: TypeRef,
): ValueMap {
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

function checkFieldConflicts(
  walk: PatchTraversal,
  value: Value,
  liveChange: Value,
  field: StructField | undefined,
): Value {
  const { name: strategy } = getPatchStrategy(walk, field?.patch);
  if (field !== undefined && isMap(value)) return checkMapConflicts(walk, value, liveChange, field.type, strategy);
  if (field === undefined || !isList(value)) return equalValues(value, liveChange) ? value : failWithConflict(walk);
  if (!isList(liveChange)) return failWithConflict(walk);
  const itemsAreMaps = requireUniformItemType(walk, value, liveChange) === goMapTypeName;
  if (strategy === "merge")
    return itemsAreMaps
      ? checkMergedListConflicts(walk, value, liveChange, getFieldItemType(walk, field), field.patch?.mergeKey ?? "")
      : value;
  if (value.length !== liveChange.length) return failWithConflict(walk);
  if (!itemsAreMaps) return checkScalarListConflicts(walk, value, liveChange);
  const type = getFieldItemType(walk, field);
  return mapItemsIfChanged(value, (item, index) => checkMapConflicts(walk, item, liveChange[index] as Value, type, ""));
}

function checkMapConflicts(
  walk: PatchTraversal,
  value: Value,
  liveChange: Value,
  type: TypeRef,
  strategy: string,
): Value {
  if (!isMap(value) || !isMap(liveChange) || value.get(patchDirectiveKey) !== liveChange.get(patchDirectiveKey))
    return failWithConflict(walk);
  return strategy === "replace" ? value : requireNoConflictsWithLive(walk, value, liveChange, type);
}

function checkMergedListConflicts(
  walk: PatchTraversal,
  items: ValueList,
  liveChanges: ValueList,
  type: TypeRef,
  mergeKey: string,
): Value {
  const printKey = (item: Value): string => {
    const key = isMap(item) ? item.get(mergeKey) : undefined;
    if (key === undefined)
      return failPatch(walk, `cannot find merge key \`${mergeKey}\` in merging list element:${formatAsGoValue(item)}`);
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
  const sortedPatchList = dedupeAndSortScalars(items);
  const sortedLiveList = dedupeAndSortScalars(liveItems);
  for (let index = 0; index < sortedPatchList.length; index++) {
    if (index >= sortedLiveList.length) abortAsUnpredictable(walk, "lists of which one repeats more than the other");
    if (sortedPatchList.items[index] !== sortedLiveList.items[index]) failWithConflict(walk);
  }
  return sortedPatchList.items;
}

/**
 * Deduplicates scalars and sorts them by their printed value. `length` counts the distinct items; those after it
 * reproduce the leftovers in Go's backing array.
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

export function createPatchWithoutOverwrite(inputs: ThreeWayDiffInputs, schemaType: SchemaType): PatchResult {
  const { schema, type } = schemaType;
  const result = createStrategicPatch(inputs, schemaType);
  const patch = "value" in result ? result.value : undefined;
  if (!isMap(patch)) return result;
  return catchPatchFailure(() => {
    const walk = { schema, steps: [], includeChanges: true, includeDeletions: true, includeListOrder: false };
    return requireNoConflictsWithLive(
      { schema, steps: [] },
      patch,
      diffMaps(walk, inputs.original, inputs.current, type, false),
      type,
    );
  });
}
