/**
 * Applies a strategic merge patch as the API server does, and combines two patches as kubectl does.
 * Invariant: inputs are never mutated, and untouched parts are shared with the original object.
 * Counterpart in Go: strategicpatch `mergeMap`, `mergeSlice`, `mergePatchIntoOriginal`.
 */

import { equalValues } from "../fieldpath/compare.ts";
import {
  isList,
  isMap,
  mapItems,
  mapValues,
  type Value,
  type ValueList,
  type ValueMap,
  valueAt,
  withEntry,
} from "../fieldpath/value.ts";
import type { SchemaType, StructField, TypeRef } from "../schema/model.ts";
import { groupBy } from "../util/collections.ts";
import { dedupeScalarsInPlace, getItemKey, type ListItemIdentity, orderMergedItems } from "./itemOrder.ts";
import {
  abortAsUnpredictable,
  catchPatchFailure,
  deleteDirectivePrefix,
  failPatch,
  findByMergeKey,
  formatAsGoValue,
  getFieldItemType,
  getGoTypeName,
  getPatchStrategy,
  goListTypeName,
  goMapTypeName,
  isSameMergeKey,
  orderDirectivePrefix,
  type PatchResult,
  type PatchTraversal,
  patchDirectiveKey,
  requireDeclaredField,
  requireHashableKey,
  requireMergeKey,
  requireUniformItemType,
  retainKeysDirectiveKey,
  rethrowPatchProblem,
  type ValueOrProblem,
} from "./patching.ts";

/** Applies a strategic merge patch and returns the patched object. */
export function applyStrategicPatch(current: ValueMap, patch: ValueMap, { schema, type }: SchemaType): PatchResult {
  return catchPatchFailure(() => {
    const walk: MergeTraversal = {
      schema,
      steps: [],
      isMergingPatches: false,
      bothOrdersDepth: 0,
      orderDependentLists: [],
    };
    const patchedObject = mergeMap(walk, current, patch, type);
    const [ambiguousLocation] = walk.orderDependentLists;
    return ambiguousLocation === undefined
      ? patchedObject
      : abortAsUnpredictable(ambiguousLocation, "one list with changes and with items to delete");
  });
}

/** Combines two patches into one that has the effect of applying them in sequence. */
export function mergePatches(
  { schema }: PatchTraversal,
  firstPatch: ValueMap,
  secondPatch: ValueMap,
  type: TypeRef,
): ValueMap {
  const walk: MergeTraversal = {
    schema,
    steps: [],
    isMergingPatches: true,
    bothOrdersDepth: 0,
    orderDependentLists: [],
  };
  return mergeMap(walk, firstPatch, secondPatch, type);
}

interface MergeTraversal extends PatchTraversal {
  /** Whether two patches are being combined, in which case directives are kept. */
  readonly isMergingPatches: boolean;
  /**
   * The number of enclosing lists that are currently being merged twice. Go may apply a list's changes and its
   * deletions in either order, so both orders are tried.
   */
  readonly bothOrdersDepth: number;
  /**
   * The lists whose result depends on whether Go applies their changes or their deletions first. They make the patch
   * unpredictable, unless another part of the patch is certain to fail, in which case that error is reported.
   */
  readonly orderDependentLists: PatchTraversal[];
}

function mergeMap(walk: MergeTraversal, current: ValueMap, patch: ValueMap, type: TypeRef): ValueMap {
  const directive = patch.get(patchDirectiveKey);
  if (directive !== undefined) return applyMapPatchDirective(walk, directive, patch);
  const mergedMap = new Map(current);
  const retainedKeys = patch.get(retainKeysDirectiveKey);
  if (retainedKeys !== undefined) applyRetainKeysDirective(walk, mergedMap, patch, retainedKeys);
  const orderedListNames = mergeOrderedLists(walk, mergedMap, patch, type);
  const remainingEntries = [...patch].filter(([key]) => !orderedListNames.has(key));
  for (const [key, value] of remainingEntries) {
    if (isDirectiveKey(key)) {
      if (walk.isMergingPatches && key.startsWith(deleteDirectivePrefix)) mergedMap.set(key, value);
      continue;
    }
    // A list that also has a `$deleteFromPrimitiveList` directive is merged in the next loop instead. The directive
    // never applies to a field whose name is the empty string.
    const hasNoDeletions = walk.isMergingPatches || key === "" || !patch.has(`${deleteDirectivePrefix}/${key}`);
    if (hasNoDeletions) setOrDelete(mergedMap, key, mergeField(walk, mergedMap.get(key), key, value, type));
  }
  if (walk.isMergingPatches) return mergedMap;
  for (const [key, value] of remainingEntries) {
    if (!key.startsWith(deleteDirectivePrefix)) continue;
    const name =
      (getDirectiveListName(key, deleteDirectivePrefix) ?? failPatch(walk, "invalid patch format of primitive list")) ||
      key;
    const changes = orderedListNames.has(name) || isDirectiveKey(name) ? undefined : patch.get(name);
    setOrDelete(mergedMap, name, applyDeleteFromPrimitiveList(walk, mergedMap.get(name), name, value, changes, type));
  }
  return mergedMap;
}

/** Handles a map's `$patch` directive: `replace` returns the rest of the patch, and `delete` returns an empty map. */
function applyMapPatchDirective(walk: MergeTraversal, directive: Value, patch: ValueMap): ValueMap {
  if (directive === "delete") return new Map();
  if (directive !== "replace")
    return failPatch(walk, `unknown patch type: ${formatAsGoValue(directive)} in map: ${formatAsGoValue(patch)}`);
  return withEntry(patch, patchDirectiveKey, undefined);
}

function applyRetainKeysDirective(
  walk: MergeTraversal,
  mergedMap: Map<string, Value>,
  patch: ValueMap,
  retainedKeys: Value,
): void {
  if (walk.isMergingPatches) {
    const existingRetainedKeys = mergedMap.get(retainKeysDirectiveKey);
    if (existingRetainedKeys !== undefined && !equalValues(existingRetainedKeys, retainedKeys)) {
      failPatch(
        walk,
        `${formatAsGoValue(existingRetainedKeys)} and ${formatAsGoValue(retainedKeys)} are not deep equal: this may happen when calculating the 3-way diff patch`,
      );
    }
    mergedMap.set(retainKeysDirectiveKey, retainedKeys);
    return;
  }
  const invalidFormatMessage = "invalid patch format of retainKeys";
  if (!isList(retainedKeys)) failPatch(walk, invalidFormatMessage);
  const names = new Set(retainedKeys.map((name) => requireHashableKey(walk, name)));
  for (const [key, value] of patch) {
    if (value !== null && !isDirectiveKey(key) && !names.has(key)) failPatch(walk, invalidFormatMessage);
  }
  for (const key of mergedMap.keys()) if (!names.has(key)) mergedMap.delete(key);
}

/** Merges the lists that have a `$setElementOrder` directive in the patch, and returns their field names. */
function mergeOrderedLists(
  walk: MergeTraversal,
  mergedMap: Map<string, Value>,
  patch: ValueMap,
  type: TypeRef,
): ReadonlySet<string> {
  const orderedListNames = new Set<string>();
  for (const [key, order] of patch) {
    if (!key.startsWith(orderDirectivePrefix)) continue;
    const invalidFormatMessage = "invalid patch format of setElementOrder list";
    if (walk.isMergingPatches) {
      const existingOrder = mergedMap.get(key);
      if (existingOrder !== undefined && !equalValues(existingOrder, order)) failPatch(walk, invalidFormatMessage);
      mergedMap.set(key, order);
    }
    const orderItems = requireList(walk, order);
    const name = getDirectiveListName(key, orderDirectivePrefix) ?? failPatch(walk, invalidFormatMessage);
    walk.steps.push(name);
    const list = mergeOrderedList(
      walk,
      mergedMap.get(name),
      patch.get(name),
      orderItems,
      requireDeclaredField(walk, type, name),
    );
    walk.steps.pop();
    if (list === undefined) continue;
    mergedMap.set(name, list);
    orderedListNames.add(name);
  }
  return orderedListNames;
}

function mergeOrderedList(
  walk: MergeTraversal,
  current: Value | undefined,
  patch: Value | undefined,
  order: ValueList,
  field: StructField,
): ValueList | undefined {
  const currentItems = current === undefined ? [] : requireList(walk, current);
  const changes = patch === undefined ? [] : requireList(walk, patch);
  const { name: strategy } = getPatchStrategy(walk, field.patch);
  const mergeKey = field.patch?.mergeKey ?? "";
  validateSetElementOrder(walk, changes, order, mergeKey);
  let mergeResult = { merged: currentItems, live: currentItems };
  if (patch !== undefined && current === undefined)
    mergeResult = { merged: requireList(walk, stripDirectives(changes, false) ?? []), live: currentItems };
  else if (patch !== undefined && strategy === "merge") mergeResult = mergeList(walk, currentItems, changes, field);
  else if (patch !== undefined) mergeResult = { merged: changes, live: currentItems };
  else if (current === undefined) return undefined;
  // Without a merge key, Go's strategicpatch uses each item as a map key, so it must be hashable.
  if (mergeKey === "") for (const item of [...order, ...mergeResult.merged]) requireHashableKey(walk, item);
  const itemsAreMaps = requireUniformItemType(walk, currentItems, changes) === goMapTypeName;
  return orderMergedItems(walk, mergeResult.merged, order, mergeResult.live, { itemsAreMaps, mergeKey });
}

/** Fails unless the patch's list items all appear in the `$setElementOrder` list, in the same order. */
function validateSetElementOrder(walk: MergeTraversal, changes: ValueList, order: ValueList, mergeKey: string): void {
  if (changes.length === 0 || order.length === 0) return;
  let index = 0;
  for (const item of changes) {
    if (mergeKey !== "" && !isMap(item))
      failPatch(walk, `expected a ${goMapTypeName}, but received a ${getGoTypeName(item)}`);
    const directive = isMap(item) ? item.get(patchDirectiveKey) : undefined;
    // An item with a directive other than `$patch: delete` is skipped only until the end of the `$setElementOrder` list
    // is reached. After that, such an item counts as missing from that list.
    if ((mergeKey !== "" && directive === "delete") || (directive !== undefined && index < order.length)) continue;
    while (
      index < order.length &&
      !isSameMergeKey(walk, getItemKey(walk, item, mergeKey), getItemKey(walk, order[index] as Value, mergeKey))
    )
      index++;
    if (index++ >= order.length) {
      failPatch(
        walk,
        `The order in patch list:\n${formatAsGoValue(changes)}\n doesn't match ${orderDirectivePrefix} list:\n${formatAsGoValue(order)}\n`,
      );
    }
  }
}

function isDirectiveKey(key: string): boolean {
  return (
    key.startsWith("$") &&
    (key === retainKeysDirectiveKey || key.startsWith(deleteDirectivePrefix) || key.startsWith(orderDirectivePrefix))
  );
}

/** The name of the list that a directive key refers to. */
function getDirectiveListName(key: string, prefix: string): string | undefined {
  return key.startsWith(`${prefix}/`) ? key.slice(prefix.length + 1) : undefined;
}

function requireList(walk: MergeTraversal, value: Value): ValueList {
  return isList(value)
    ? value
    : failPatch(walk, `expected a ${goListTypeName}, but received a ${getGoTypeName(value)}`);
}

/**
 * Applies a `$deleteFromPrimitiveList` directive. If the patch also changes the list, Go may apply the deletions and
 * the changes in either order, so both are tried.
 */
function applyDeleteFromPrimitiveList(
  walk: MergeTraversal,
  list: Value | undefined,
  name: string,
  itemsToDelete: Value,
  changes: Value | undefined,
  type: TypeRef,
): Value | undefined {
  if (changes === undefined) return mergeField(walk, list, name, itemsToDelete, type, true);
  const location: PatchTraversal = { schema: walk.schema, steps: [...walk.steps, name] };
  if (walk.bothOrdersDepth === maxOrderDependentListDepth) {
    walk.orderDependentLists.push(location);
    return list;
  }
  const mergeInOrder = (deletesFirst: boolean): ValueOrProblem<Value | undefined> =>
    catchPatchFailure(() => {
      const nestedWalk = { ...walk, steps: [...walk.steps], bothOrdersDepth: walk.bothOrdersDepth + 1 };
      const intermediateList = mergeField(
        nestedWalk,
        list,
        name,
        deletesFirst ? itemsToDelete : changes,
        type,
        deletesFirst,
      );
      return mergeField(
        nestedWalk,
        intermediateList,
        name,
        deletesFirst ? changes : itemsToDelete,
        type,
        !deletesFirst,
      );
    });
  const changesFirstResult = mergeInOrder(false);
  const deletesFirstResult = mergeInOrder(true);
  if ("problem" in changesFirstResult && "problem" in deletesFirstResult)
    return rethrowPatchProblem(changesFirstResult.problem);
  const changesFirstList = "value" in changesFirstResult ? (changesFirstResult.value ?? null) : undefined;
  const deletesFirstList = "value" in deletesFirstResult ? (deletesFirstResult.value ?? null) : undefined;
  if (
    changesFirstList === undefined ||
    deletesFirstList === undefined ||
    !equalValues(changesFirstList, deletesFirstList)
  )
    walk.orderDependentLists.push(location);
  return changesFirstList ?? undefined;
}

/**
 * The maximum nesting of lists that are merged in both orders (changes first, deletions first). Each level doubles the
 * running time.
 */
const maxOrderDependentListDepth = 3;

function setOrDelete(map: Map<string, Value>, key: string, value: Value | undefined): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}

/**
 * Returns a field's value after the patch, or undefined if the field is removed. With `isDeletionList`, `patch` lists
 * the items to delete.
 */
function mergeField(
  walk: MergeTraversal,
  currentValue: Value | undefined,
  name: string,
  patch: Value,
  type: TypeRef,
  isDeletionList = false,
): Value | undefined {
  if (patch === null) return walk.isMergingPatches ? null : undefined;
  const dropNulls = !walk.isMergingPatches;
  if (currentValue === undefined) return isDeletionList ? undefined : stripDirectives(patch, dropNulls);
  if (getGoTypeName(currentValue) !== getGoTypeName(patch))
    return isDeletionList ? currentValue : stripDirectives(patch, dropNulls);
  if (!isMap(patch) && !isList(patch)) return patch;
  walk.steps.push(name);
  const field = requireDeclaredField(walk, type, name);
  const { name: strategy } = getPatchStrategy(walk, field.patch);
  let mergedValue: Value = patch;
  if (isMap(currentValue) && isMap(patch)) {
    if (strategy !== "replace") mergedValue = mergeMap(walk, currentValue, patch, field.type);
  } else if (isList(currentValue) && isList(patch) && (strategy === "merge" || isDeletionList)) {
    mergedValue = isDeletionList
      ? applyDeletionList(walk, currentValue, patch, field)
      : mergeList(walk, currentValue, patch, field).merged;
  }
  walk.steps.pop();
  return mergedValue;
}

/**
 * Strips patch directives from a new value, and also nulls if `dropNulls` is set, as the server does. Undefined if
 * nothing remains.
 */
function stripDirectives(value: Value, dropNulls: boolean): Value | undefined {
  if (isList(value)) return mapItems(value, (item) => stripDirectives(item, dropNulls));
  if (!isMap(value)) return value;
  const directive = value.get(patchDirectiveKey);
  if (directive !== undefined && !(directive === null && dropNulls)) return undefined;
  return mapValues(value, (child) => (child === null && dropNulls ? undefined : stripDirectives(child, dropNulls)));
}

function applyDeletionList(
  walk: MergeTraversal,
  list: ValueList,
  itemsToDelete: ValueList,
  field: StructField,
): ValueList {
  if (list.length === 0 && itemsToDelete.length === 0) return list;
  // Go merges maps in a deletion list instead of deleting them.
  if (requireUniformItemType(walk, list, itemsToDelete) === goMapTypeName)
    return mergeList(walk, list, itemsToDelete, field).merged;
  const deletionSet = new Set(itemsToDelete);
  return list.filter((item) => !deletionSet.has(item));
}

interface MergedList {
  readonly merged: ValueList;
  /**
   * The live list as Go sees it when it orders the merged items. Go merges in the live slice's backing array, so new
   * items have overwritten the slots of deleted items.
   */
  readonly live: ValueList;
}

function mergeList(walk: MergeTraversal, currentItems: ValueList, patch: ValueList, field: StructField): MergedList {
  if (currentItems.length === 0 && patch.length === 0) return { merged: currentItems, live: currentItems };
  return requireUniformItemType(walk, currentItems, patch) === goMapTypeName
    ? mergeKeyedItems(walk, currentItems, patch as readonly ValueMap[], field)
    : mergeScalarLists(walk, currentItems, patch, { itemsAreMaps: false, mergeKey: field.patch?.mergeKey ?? "" });
}

function mergeScalarLists(
  walk: MergeTraversal,
  currentItems: ValueList,
  patch: ValueList,
  identity: ListItemIdentity,
): MergedList {
  const combinedItems = [...currentItems, ...patch];
  const distinctCount = dedupeScalarsInPlace(combinedItems);
  // If the live slice has enough capacity, Go's append shares its array and modifies it in place.
  const capacity = goSliceCapacities.find((size) => size >= currentItems.length) ?? 0;
  const live = combinedItems.length <= capacity ? combinedItems.slice(0, currentItems.length) : currentItems;
  return { merged: orderMergedItems(walk, combinedItems.slice(0, distinctCount), patch, live, identity), live };
}

/** The capacities of a Go slice that grows by single appends. */
const goSliceCapacities: readonly number[] = [1, 2, 4, 8, 16, 32, 71, 143, 303, 591, 1023];

function mergeKeyedItems(
  walk: MergeTraversal,
  currentItems: ValueList,
  patch: readonly ValueMap[],
  field: StructField,
): MergedList {
  const mergeKey = field.patch?.mergeKey || failPatch(walk, "cannot merge lists without merge key for struct");
  const identity = { itemsAreMaps: true, mergeKey };
  const { deletedKeys, replacesList, changes } = splitChangesFromDirectives(walk, patch, mergeKey);
  const { rest, vacated } = deleteItemsByKey(walk, currentItems, deletedKeys, mergeKey);
  if (replacesList)
    return { merged: orderMergedItems(walk, changes, [], changes, identity), live: [...rest, ...vacated] };
  const firstIndexByKey = new Map<Value, number>();
  const recordIndex = (item: Value, index: number): void => {
    const key = isMap(item) ? item.get(mergeKey) : undefined;
    if (key !== undefined && !firstIndexByKey.has(key)) firstIndexByKey.set(key, index);
  };
  rest.forEach(recordIndex);
  const keptCount = rest.length;
  for (const item of changes) {
    const key = requireMergeKey(walk, item, mergeKey);
    const index = findByMergeKey(walk, firstIndexByKey, key);
    if (index === undefined) {
      recordIndex(item, rest.length);
      rest.push(item);
      continue;
    }
    walk.steps.push({ name: mergeKey, value: key });
    rest[index] = mergeMap(walk, rest[index] as ValueMap, item, getFieldItemType(walk, field));
    walk.steps.pop();
  }
  const live = [...rest, ...vacated.slice(rest.length - keptCount)].slice(0, currentItems.length);
  return { merged: orderMergedItems(walk, rest, changes, rest.slice(0, keptCount), identity), live };
}

/** Splits a patch's list into changed or added items and directives. */
function splitChangesFromDirectives(
  walk: MergeTraversal,
  patch: readonly ValueMap[],
  mergeKey: string,
): { readonly deletedKeys: ValueList; readonly replacesList: boolean; readonly changes: readonly ValueMap[] } {
  const deletedKeys: Value[] = [];
  let replacesList = false;
  const changes = patch.filter((item) => {
    const directive = item.get(patchDirectiveKey);
    if (directive === undefined) return true;
    if (directive === "delete") deletedKeys.push(requireMergeKey(walk, item, mergeKey));
    else if (directive === "replace") replacesList = true;
    else if (directive === "merge") failPatch(walk, "merging lists cannot yet be specified in the patch");
    else failPatch(walk, `unknown patch type: ${formatAsGoValue(directive)} in map: ${formatAsGoValue(item)}`);
    return false;
  });
  return { deletedKeys, replacesList, changes };
}

/**
 * Deletes the list items with the given merge keys. `vacated` holds the stale items that Go's in-place deletion leaves
 * behind the end of the slice: each deletion leaves a copy of the list's last item in the backing array.
 */
function deleteItemsByKey(
  walk: MergeTraversal,
  list: ValueList,
  deletedKeys: ValueList,
  mergeKey: string,
): { readonly rest: Value[]; readonly vacated: ValueList } {
  if (deletedKeys.length === 0) return { rest: [...list], vacated: [] };
  const indexesByKey = groupBy(list.keys(), (index) => valueAt(list[index], mergeKey));
  const removedIndexes = new Set<number>();
  const vacatedSlots: Value[] = [];
  let lastKeptIndex = list.length - 1;
  for (const key of deletedKeys) {
    for (const index of findByMergeKey(walk, indexesByKey, key) ?? []) {
      vacatedSlots.push(list[lastKeptIndex] as Value);
      removedIndexes.add(index);
      while (removedIndexes.has(lastKeptIndex)) lastKeptIndex--;
    }
    indexesByKey.delete(key);
  }
  return { rest: list.filter((_, index) => !removedIndexes.has(index)), vacated: vacatedSlots.reverse() };
}
