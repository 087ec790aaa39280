/**
 * Applies a strategic merge patch as the API server does, and combines two patches as kubectl does.
 * Invariant: inputs are never mutated, and untouched parts are shared with the original object.
 * Counterpart in Go: strategicpatch `mergeMap`, `mergeSlice`, `mergePatchIntoOriginal`.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { SchemaType, StructField, TypeRef } from "../schema/model.ts";
import { dedupeInPlace, type ItemKeys, orderMergedItems } from "./itemOrder.ts";
import {
  type Answer,
  abortAsUnpredictable,
  catchFailure,
  deletionPrefix,
  directiveKey,
  fail,
  findByKey,
  getGoTypeName,
  getPatchStrategy,
  isSameKey,
  itemType,
  listType,
  mapType,
  orderPrefix,
  type Patched,
  printGo,
  requireDeclaredField,
  requireHashable,
  requireMergeKey,
  requireUniformItemType,
  retainKeysKey,
  rethrowProblem,
  type Walk,
} from "./patching.ts";

/** The object after the patch. */
export function applyStrategicPatch(current: ValueMap, patch: ValueMap, { schema, type }: SchemaType): Patched {
  return catchFailure(() => {
    const walk: Merge = { schema, steps: [], isMergingPatches: false, bothOrdersDepth: 0, ambiguous: [] };
    const merged = mergeMap(walk, current, patch, type);
    const [location] = walk.ambiguous;
    return location === undefined ? merged : abortAsUnpredictable(location, "one list with changes and with items to delete");
  });
}

/** The patch that does what the two do one after the other. */
export function mergePatches({ schema }: Walk, first: ValueMap, second: ValueMap, type: TypeRef): ValueMap {
  return mergeMap({ schema, steps: [], isMergingPatches: true, bothOrdersDepth: 0, ambiguous: [] }, first, second, type);
}

interface Merge extends Walk {
  /** Whether two patches are being combined, in which case directives are kept. */
  readonly isMergingPatches: boolean;
  /** The number of enclosing lists that are being evaluated in both of Go's possible orders. */
  readonly bothOrdersDepth: number;
  /** The paths at which the two orders give different results. A definite error elsewhere takes precedence. */
  readonly ambiguous: Walk[];
}

function mergeMap(walk: Merge, current: ValueMap, patch: ValueMap, type: TypeRef): ValueMap {
  const directive = patch.get(directiveKey);
  if (directive !== undefined) return replaceMap(walk, directive, patch);
  const merged = new Map(current);
  const retained = patch.get(retainKeysKey);
  if (retained !== undefined) retainKeys(walk, merged, patch, retained);
  const done = mergeOrderedLists(walk, merged, patch, type);
  const rest = [...patch].filter(([key]) => !done.has(key));
  for (const [key, value] of rest) {
    if (isDirectiveKey(key)) {
      if (walk.isMergingPatches && key.startsWith(deletionPrefix)) merged.set(key, value);
      continue;
    }
    // If the patch also deletes items from this list, both are handled below. An empty key never names a list.
    const hasNoDeletions = walk.isMergingPatches || key === "" || !patch.has(`${deletionPrefix}/${key}`);
    if (hasNoDeletions) set(merged, key, mergeField(walk, merged.get(key), key, value, type));
  }
  if (walk.isMergingPatches) return merged;
  for (const [key, value] of rest) {
    if (!key.startsWith(deletionPrefix)) continue;
    const name = (getListName(key, deletionPrefix) ?? fail(walk, "invalid patch format of primitive list")) || key;
    const changes = done.has(name) || isDirectiveKey(name) ? undefined : patch.get(name);
    set(merged, name, deleteItems(walk, merged.get(name), name, value, changes, type));
  }
  return merged;
}

/** The whole map is replaced by the rest of the patch, or emptied. */
function replaceMap(walk: Merge, directive: Value, patch: ValueMap): ValueMap {
  if (directive === "delete") return new Map();
  if (directive !== "replace") return fail(walk, `unknown patch type: ${printGo(directive)} in map: ${printGo(patch)}`);
  const rest = new Map(patch);
  rest.delete(directiveKey);
  return rest;
}

function retainKeys(walk: Merge, merged: Map<string, Value>, patch: ValueMap, retained: Value): void {
  if (walk.isMergingPatches) {
    const other = merged.get(retainKeysKey);
    if (other !== undefined && !equalValues(other, retained)) {
      fail(walk, `${printGo(other)} and ${printGo(retained)} are not deep equal: this may happen when calculating the 3-way diff patch`);
    }
    merged.set(retainKeysKey, retained);
    return;
  }
  const malformed = "invalid patch format of retainKeys";
  if (!isList(retained)) fail(walk, malformed);
  const names = new Set(retained.map((name) => requireHashable(walk, name)));
  for (const [key, value] of patch) {
    if (value !== null && !isDirectiveKey(key) && !names.has(key)) fail(walk, malformed);
  }
  for (const key of merged.keys()) if (!names.has(key)) merged.delete(key);
}

/** Merges the lists whose order the patch gives, and returns which those were. */
function mergeOrderedLists(walk: Merge, merged: Map<string, Value>, patch: ValueMap, type: TypeRef): ReadonlySet<string> {
  const done = new Set<string>();
  for (const [key, order] of patch) {
    if (!key.startsWith(orderPrefix)) continue;
    const malformed = "invalid patch format of setElementOrder list";
    if (walk.isMergingPatches) {
      const other = merged.get(key);
      if (other !== undefined && !equalValues(other, order)) fail(walk, malformed);
      merged.set(key, order);
    }
    const items = asList(walk, order);
    const name = getListName(key, orderPrefix) ?? fail(walk, malformed);
    walk.steps.push(name);
    const list = mergeOrderedList(walk, merged.get(name), patch.get(name), items, requireDeclaredField(walk, type, name));
    walk.steps.pop();
    if (list === undefined) continue;
    merged.set(name, list);
    done.add(name);
  }
  return done;
}

function mergeOrderedList(
  walk: Merge,
  current: Value | undefined,
  patch: Value | undefined,
  order: ValueList,
  field: StructField,
): ValueList | undefined {
  const old = current === undefined ? [] : asList(walk, current);
  const changes = patch === undefined ? [] : asList(walk, patch);
  const { name: strategy } = getPatchStrategy(walk, field.patch);
  const mergeKey = field.patch?.mergeKey ?? "";
  checkOrder(walk, changes, order, mergeKey);
  let list = { merged: old, live: old };
  if (patch !== undefined && current === undefined) list = { merged: asList(walk, stripDirectives(changes, false) ?? []), live: old };
  else if (patch !== undefined && strategy === "merge") list = mergeList(walk, old, changes, itemType(walk, field), mergeKey);
  else if (patch !== undefined) list = { merged: changes, live: old };
  else if (current === undefined) return undefined;
  // Without a merge key, Go's strategicpatch uses each item as a map key, so it must be hashable.
  if (mergeKey === "") for (const item of [...order, ...list.merged]) requireHashable(walk, item);
  const maps = requireUniformItemType(walk, old, changes) === mapType;
  return orderMergedItems(walk, list.merged, order, list.live, { maps, mergeKey });
}

/** The items of the patch must be named by the order, and in the same order. */
function checkOrder(walk: Merge, changes: ValueList, order: ValueList, mergeKey: string): void {
  if (changes.length === 0 || order.length === 0) return;
  let index = 0;
  for (const item of changes) {
    if (mergeKey !== "" && !isMap(item)) fail(walk, `expected a ${mapType}, but received a ${getGoTypeName(item)}`);
    const directive = isMap(item) ? item.get(directiveKey) : undefined;
    // Directives other than delete count as missing from the order, unless order entries remain.
    if ((mergeKey !== "" && directive === "delete") || (directive !== undefined && index < order.length)) continue;
    while (index < order.length && !isSameKey(walk, getItemKey(walk, item, mergeKey), getItemKey(walk, order[index] as Value, mergeKey)))
      index++;
    if (index++ >= order.length) {
      fail(walk, `The order in patch list:\n${printGo(changes)}\n doesn't match ${orderPrefix} list:\n${printGo(order)}\n`);
    }
  }
}

function getItemKey(walk: Merge, item: Value, mergeKey: string): Value {
  return mergeKey === "" ? item : requireMergeKey(walk, item, mergeKey);
}

function isDirectiveKey(key: string): boolean {
  return key.startsWith("$") && (key === retainKeysKey || key.startsWith(deletionPrefix) || key.startsWith(orderPrefix));
}

/** The name of the list that a directive key refers to. */
function getListName(key: string, prefix: string): string | undefined {
  return key.startsWith(`${prefix}/`) ? key.slice(prefix.length + 1) : undefined;
}

function asList(walk: Merge, value: Value): ValueList {
  return isList(value) ? value : fail(walk, `expected a ${listType}, but received a ${getGoTypeName(value)}`);
}

/** Deletes scalars from a list. If the patch also changes the list, Go may do the two in either order. */
function deleteItems(
  walk: Merge,
  list: Value | undefined,
  name: string,
  deleted: Value,
  changes: Value | undefined,
  type: TypeRef,
): Value | undefined {
  if (changes === undefined) return mergeField(walk, list, name, deleted, type, true);
  const location: Walk = { schema: walk.schema, steps: [...walk.steps, name] };
  if (walk.bothOrdersDepth === maxBothOrdersDepth) {
    walk.ambiguous.push(location);
    return list;
  }
  const inOrder = (deletesFirst: boolean): Answer<Value | undefined> =>
    catchFailure(() => {
      const nested = { ...walk, steps: [...walk.steps], bothOrdersDepth: walk.bothOrdersDepth + 1 };
      const halfway = mergeField(nested, list, name, deletesFirst ? deleted : changes, type, deletesFirst);
      return mergeField(nested, halfway, name, deletesFirst ? changes : deleted, type, !deletesFirst);
    });
  const changedFirst = inOrder(false);
  const deletedFirst = inOrder(true);
  if ("problem" in changedFirst && "problem" in deletedFirst) return rethrowProblem(changedFirst.problem);
  const [left, right] = [changedFirst, deletedFirst].map((answer) => ("value" in answer ? (answer.value ?? null) : undefined));
  if (left === undefined || right === undefined || !equalValues(left, right)) walk.ambiguous.push(location);
  return left ?? undefined;
}

/** Nesting limit, because each list evaluated in both orders doubles the time. */
const maxBothOrdersDepth = 3;

function set(map: Map<string, Value>, key: string, value: Value | undefined): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}

/** The value of a field after the patch, undefined if it is removed. `deletes`: the patch is a list of what to delete. */
function mergeField(walk: Merge, old: Value | undefined, name: string, patch: Value, type: TypeRef, deletes = false): Value | undefined {
  if (patch === null) return walk.isMergingPatches ? null : undefined;
  const dropNulls = !walk.isMergingPatches;
  if (old === undefined) return deletes ? undefined : stripDirectives(patch, dropNulls);
  if (getGoTypeName(old) !== getGoTypeName(patch)) return deletes ? old : stripDirectives(patch, dropNulls);
  if (!isMap(patch) && !isList(patch)) return patch;
  walk.steps.push(name);
  const field = requireDeclaredField(walk, type, name);
  const { name: strategy } = getPatchStrategy(walk, field.patch);
  let merged: Value = patch;
  if (isMap(old) && isMap(patch)) {
    if (strategy !== "replace") merged = mergeMap(walk, old, patch, field.type);
  } else if (isList(old) && isList(patch) && (strategy === "merge" || deletes)) {
    merged = deletes
      ? withoutItems(walk, old, patch, itemType(walk, field), field.patch?.mergeKey ?? "")
      : mergeList(walk, old, patch, itemType(walk, field), field.patch?.mergeKey ?? "").merged;
  }
  walk.steps.pop();
  return merged;
}

/** Strips directives and, on the server, nulls from a new value. Undefined if nothing remains. */
function stripDirectives(value: Value, dropNulls: boolean): Value | undefined {
  if (isList(value)) {
    const items = value.map((item) => stripDirectives(item, dropNulls));
    return items.every((item, index) => item === value[index]) ? value : items.filter((item) => item !== undefined);
  }
  if (!isMap(value)) return value;
  const directive = value.get(directiveKey);
  if (directive !== undefined && !(directive === null && dropNulls)) return undefined;
  let rest: Map<string, Value> | undefined;
  for (const [key, child] of value) {
    const kept = child === null && dropNulls ? undefined : stripDirectives(child, dropNulls);
    if (kept === child) continue;
    rest ??= new Map(value);
    set(rest, key, kept);
  }
  return rest ?? value;
}

function withoutItems(walk: Merge, list: ValueList, deleted: ValueList, type: TypeRef, mergeKey: string): ValueList {
  if (list.length === 0 && deleted.length === 0) return list;
  // Go merges maps in a deletion list instead of deleting them.
  if (requireUniformItemType(walk, list, deleted) === mapType) return mergeList(walk, list, deleted, type, mergeKey).merged;
  const removed = new Set(deleted);
  return list.filter((item) => !removed.has(item));
}

interface MergedList {
  readonly merged: ValueList;
  /** The live list as Go sees it when ordering: through slice aliasing, new items occupy the slots of deleted ones. */
  readonly live: ValueList;
}

function mergeList(walk: Merge, old: ValueList, patch: ValueList, type: TypeRef, mergeKey: string): MergedList {
  if (old.length === 0 && patch.length === 0) return { merged: old, live: old };
  const keys: ItemKeys = { maps: requireUniformItemType(walk, old, patch) === mapType, mergeKey };
  if (!keys.maps) return mergeScalars(walk, old, patch, keys);
  if (mergeKey === "") fail(walk, "cannot merge lists without merge key for struct");
  return mergeItems(walk, old, patch as readonly ValueMap[], type, keys);
}

function mergeScalars(walk: Merge, old: ValueList, patch: ValueList, keys: ItemKeys): MergedList {
  const all = [...old, ...patch];
  const length = dedupeInPlace(all);
  // If the live slice has enough capacity, Go's append shares its array and modifies it in place.
  const capacity = sliceCapacities.find((size) => size >= old.length) ?? 0;
  const live = all.length <= capacity ? all.slice(0, old.length) : old;
  return { merged: orderMergedItems(walk, all.slice(0, length), patch, live, keys), live };
}

/** The capacities of a Go slice that grows by single appends. */
const sliceCapacities: readonly number[] = [1, 2, 4, 8, 16, 32, 71, 143, 303, 591, 1023];

function mergeItems(walk: Merge, old: ValueList, patch: readonly ValueMap[], type: TypeRef, keys: ItemKeys): MergedList {
  const { mergeKey } = keys;
  const { deleted, replaces, changes } = splitDirectives(walk, patch, mergeKey);
  const { rest, vacated } = deleted.length === 0 ? { rest: [...old], vacated: [] } : withoutDeleted(walk, old, deleted, mergeKey);
  if (replaces) return { merged: orderMergedItems(walk, changes, [], changes, keys), live: [...rest, ...vacated] };
  const indexes = new Map<Value, number>();
  const recordIndex = (item: Value, index: number): void => {
    const key = isMap(item) ? item.get(mergeKey) : undefined;
    if (key !== undefined && !indexes.has(key)) indexes.set(key, index);
  };
  rest.forEach(recordIndex);
  const before = rest.length;
  for (const item of changes) {
    const key = requireMergeKey(walk, item, mergeKey);
    const index = findByKey(walk, indexes, key);
    if (index === undefined) {
      recordIndex(item, rest.length);
      rest.push(item);
      continue;
    }
    walk.steps.push({ name: mergeKey, value: key });
    rest[index] = mergeMap(walk, rest[index] as ValueMap, item, type);
    walk.steps.pop();
  }
  const live = [...rest, ...vacated.slice(rest.length - before)].slice(0, old.length);
  return { merged: orderMergedItems(walk, rest, changes, rest.slice(0, before), keys), live };
}

/** Splits a patch's list into changed or added items and directives. */
function splitDirectives(
  walk: Merge,
  patch: readonly ValueMap[],
  mergeKey: string,
): { readonly deleted: ValueList; readonly replaces: boolean; readonly changes: readonly ValueMap[] } {
  const deleted: Value[] = [];
  let replaces = false;
  const changes = patch.filter((item) => {
    const directive = item.get(directiveKey);
    if (directive === undefined) return true;
    if (directive === "delete") deleted.push(requireMergeKey(walk, item, mergeKey));
    else if (directive === "replace") replaces = true;
    else if (directive === "merge") fail(walk, "merging lists cannot yet be specified in the patch");
    else fail(walk, `unknown patch type: ${printGo(directive)} in map: ${printGo(item)}`);
    return false;
  });
  return { deleted, replaces, changes };
}

/** The remaining items, and the vacated slots of Go's backing array, each holding the item that was last at that deletion. */
function withoutDeleted(
  walk: Merge,
  list: ValueList,
  deleted: ValueList,
  mergeKey: string,
): { readonly rest: Value[]; readonly vacated: ValueList } {
  const indexesByKey = new Map<Value, number[]>();
  for (const [index, item] of list.entries()) {
    const key = isMap(item) ? item.get(mergeKey) : undefined;
    if (key === undefined) continue;
    const indexes = indexesByKey.get(key);
    if (indexes === undefined) indexesByKey.set(key, [index]);
    else indexes.push(index);
  }
  const removed = new Set<number>();
  const vacated: Value[] = [];
  let last = list.length - 1;
  for (const key of deleted) {
    for (const index of findByKey(walk, indexesByKey, key) ?? []) {
      vacated.push(list[last] as Value);
      removed.add(index);
      while (removed.has(last)) last--;
    }
    indexesByKey.delete(key);
  }
  return { rest: list.filter((_, index) => !removed.has(index)), vacated: vacated.reverse() };
}
