/**
 * Creates the strategic merge patch that `kubectl apply` sends for a built-in kind: additions and changes relative to the live object, and
 * deletions relative to the last-applied configuration.
 * Counterpart in Go: strategicpatch `CreateThreeWayMergePatch`, `diffMaps`, `diffLists`.
 */
import { compareNames, equalValues } from "../fieldpath/compare.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { SchemaType, StructField, TypeRef } from "../schema/model.ts";
import { sortAsGo } from "./goSort.ts";
import { dedupeInPlace, sortByOrder } from "./itemOrder.ts";
import { requireNoConflicts } from "./patchConflicts.ts";
import {
  catchFailure,
  deletionPrefix,
  directiveKey,
  fail,
  failUndeclared,
  findDeclaredField,
  getPatchStrategy,
  isSameKey,
  itemType,
  mapType,
  orderPrefix,
  type Patched,
  printGo,
  requireMergeKey,
  requireUniformItemType,
  retainKeysKey,
  type Walk,
} from "./patching.ts";
import { mergePatches } from "./strategicApply.ts";

/** The inputs of a three-way diff. */
export interface ThreeWayInputs {
  /** The last-applied configuration; empty if there is none. */
  readonly original: ValueMap;
  /** The manifest. */
  readonly modified: ValueMap;
  /** The live object. */
  readonly current: ValueMap;
}

/** Creates the patch. Without `overwrite`, it fails if live changes conflict with the manifest's. */
export function createStrategicPatch(
  { original, modified, current }: ThreeWayInputs,
  { schema, type }: SchemaType,
  overwrite = true,
): Patched {
  return catchFailure(() => {
    const walk = (options: Options): Diff => ({ schema, steps: [], ...options });
    const changes = diffMaps(walk({ changes: true, deletions: false, order: true }), current, modified, type, false);
    const deletions = diffMaps(walk({ changes: false, deletions: true, order: true }), original, modified, type, false);
    const patch = mergePatches({ schema, steps: [] }, deletions, changes, type);
    if (overwrite) return patch;
    const others = diffMaps(walk({ changes: true, deletions: true, order: false }), original, current, type, false);
    return requireNoConflicts({ schema, steps: [] }, patch, others, type);
  });
}

interface Options {
  /** Whether to include additions and changes. */
  readonly changes: boolean;
  /** Whether to include deletions. */
  readonly deletions: boolean;
  /** Whether to include list order directives. */
  readonly order: boolean;
}

type Diff = Walk & Options;

/** The patch from one map to another; empty if they match. */
function diffMaps(walk: Diff, old: ValueMap, next: ValueMap, type: TypeRef, retainKeys: boolean): Map<string, Value> {
  const patch = new Map<string, Value>();
  for (const [key, value] of next) {
    const before = old.get(key);
    if (before === undefined) {
      if (walk.changes) patch.set(key, value);
    } else if (key === directiveKey) {
      if (typeof before !== "string" || typeof value !== "string") fail(walk, `invalid value for special key: ${directiveKey}`);
      if (before !== value) patch.set(key, value);
    } else if ((isMap(before) && isMap(value)) || (isList(before) && isList(value))) {
      walk.steps.push(key);
      diffField(walk, before, value, key, patch, type);
      walk.steps.pop();
    } else if (walk.changes && before !== value) patch.set(key, value);
  }
  if (walk.deletions) for (const key of old.keys()) if (!next.has(key)) patch.set(key, null);
  if (retainKeys) retainFields(patch, old, next);
  return patch;
}

/** Adds the `$retainKeys` directive if anything changes. */
function retainFields(patch: Map<string, Value>, old: ValueMap, next: ValueMap): void {
  const names = [...next].filter(([, value]) => value !== null).map(([key]) => key);
  const removesField = [...old].some(([key, value]) => value !== null && !next.has(key));
  if (names.length > 0 && (patch.size > 0 || removesField)) patch.set(retainKeysKey, names.sort(compareNames));
}

function diffField(
  walk: Diff,
  old: ValueMap | ValueList,
  next: ValueMap | ValueList,
  key: string,
  patch: Map<string, Value>,
  type: TypeRef,
): void {
  const field = findDeclaredField(walk, type, key);
  if (field === undefined) {
    if (!equalValues(old, next)) failUndeclared(walk, type, key);
    return;
  }
  const { name: strategy, retainKeys } = getPatchStrategy(walk, field.patch);
  if (isMap(old) && isMap(next)) {
    if (strategy === "replace") {
      if (walk.changes) patch.set(key, next);
      return;
    }
    const changes = diffMaps(walk, old, next, field.type, retainKeys);
    if (changes.size > 0) patch.set(key, changes);
  } else if (isList(old) && isList(next) && strategy === "merge") diffList(walk, old, next, key, patch, field, retainKeys);
  else if (walk.changes && !equalValues(old, next)) patch.set(key, next);
}

/** Adds the diff of a merged list to the patch: changes, scalars to delete, and item order. */
function diffList(
  walk: Diff,
  old: ValueList,
  next: ValueList,
  key: string,
  patch: Map<string, Value>,
  field: StructField,
  retainKeys: boolean,
): void {
  if (old.length === 0) {
    if (next.length > 0 && walk.changes) patch.set(key, next);
    return;
  }
  const mergeKey = field.patch?.mergeKey ?? "";
  const maps = requireUniformItemType(walk, old, next) === mapType;
  const { changes, deleted, order } = maps
    ? diffItems(walk, old as readonly ValueMap[], next as readonly ValueMap[], mergeKey, itemType(walk, field), retainKeys)
    : diffScalars(walk, old, next);
  if (changes.length > 0) patch.set(key, changes);
  if (deleted.length > 0) patch.set(`${deletionPrefix}/${key}`, deleted);
  if (order.length > 0) patch.set(`${orderPrefix}/${key}`, order);
}

interface ListChanges {
  readonly changes: ValueList;
  readonly deleted: ValueList;
  readonly order: ValueList;
}

function diffScalars(walk: Diff, old: ValueList, next: ValueList): ListChanges {
  const before = sortByText(old, printGo);
  const after = sortByText(next, printGo);
  const added: Value[] = [];
  const deleted: Value[] = [];
  matchByText(before, after, (left, right) => {
    if (left === undefined && right !== undefined && walk.changes) added.push(right.item);
    if (right === undefined && left !== undefined && walk.deletions) deleted.push(left.item);
  });
  deleted.length = dedupeInPlace(deleted);
  // Go compares the old list after sorting it, so an unsorted list counts as changed.
  const differs = old.length !== next.length || before.some(({ item }, index) => item !== next[index]);
  const ordered = walk.order && ((walk.deletions && deleted.length > 0) || (walk.changes && differs));
  return { changes: sortByOrder(walk, added, next, { maps: false, mergeKey: "" }), deleted, order: ordered ? next : [] };
}

function diffItems(
  walk: Diff,
  old: readonly ValueMap[],
  next: readonly ValueMap[],
  mergeKey: string,
  type: TypeRef,
  retainKeys: boolean,
): ListChanges {
  const printKey = (item: ValueMap): string => printGo(requireMergeKey(walk, item, mergeKey));
  const changed: Value[] = [];
  const deleted: Value[] = [];
  matchByText(sortByText(old, printKey), sortByText(next, printKey), (left, right) => {
    if (right === undefined) {
      if (left !== undefined && walk.deletions) deleted.push(deletion(mergeKey, left.item));
    } else if (left === undefined) {
      if (walk.changes) changed.push(right.item);
    } else {
      const key = right.item.get(mergeKey) ?? null;
      walk.steps.push({ name: mergeKey, value: key });
      const patch = diffMaps(walk, left.item, right.item, type, retainKeys);
      walk.steps.pop();
      if (patch.size > 0) changed.push(patch.set(mergeKey, key));
    }
  });
  const changes = [...sortByOrder(walk, changed, next, { maps: true, mergeKey }), ...deleted];
  const sameOrder =
    old.length === next.length && next.every((item, index) => isSameKey(walk, item.get(mergeKey), old[index]?.get(mergeKey)));
  const ordered = walk.order && (changes.length > 0 || (walk.changes && !sameOrder));
  return { changes, deleted: [], order: ordered ? next.map((item) => new Map([[mergeKey, item.get(mergeKey) ?? null]])) : [] };
}

function deletion(mergeKey: string, item: ValueMap): ValueMap {
  return new Map<string, Value>([
    [mergeKey, item.get(mergeKey) ?? null],
    [directiveKey, "delete"],
  ]);
}

interface Printed<T> {
  readonly item: T;
  readonly text: string;
}

/** Walks two sorted lists, pairing items with the same printed key. */
function matchByText<T>(
  left: readonly Printed<T>[],
  right: readonly Printed<T>[],
  visit: (left: Printed<T> | undefined, right: Printed<T> | undefined) => void,
): void {
  let i = 0;
  let j = 0;
  while (i < left.length || j < right.length) {
    const a = left[i];
    const b = right[j];
    const order = a === undefined ? 1 : b === undefined ? -1 : compareNames(a.text, b.text);
    visit(order <= 0 ? a : undefined, order >= 0 ? b : undefined);
    if (order <= 0) i++;
    if (order >= 0) j++;
  }
}

/** Sorts items by their printed key. */
function sortByText<T extends Value>(items: readonly T[], printKey: (item: T) => string): readonly Printed<T>[] {
  const printed = items.map((item) => ({ item, text: printKey(item) }));
  if (isAscending(printed)) return printed;
  const sorted = [...printed].sort((a, b) => compareNames(a.text, b.text));
  if (isAscending(sorted)) return sorted;
  sortAsGo(printed, (a, b) => compareNames(a.text, b.text) <= 0);
  return printed;
}

/** Whether the printed keys are strictly ascending. */
function isAscending(items: readonly Printed<Value>[]): boolean {
  return items.every(({ text }, index) => index === 0 || compareNames((items[index - 1] as Printed<Value>).text, text) < 0);
}
