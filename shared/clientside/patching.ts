/**
 * Helpers for creating and applying strategic merge patches: patch strategies, error messages and directive keys.
 * Invariant: only `fail`, `abortAsUnpredictable` and `rethrowProblem` throw, and `catchFailure` turns that into a problem.
 * Counterpart in Go: strategicpatch meta.go, mergepatch errors.go.
 */
import { compareNames } from "../fieldpath/compare.ts";
import { type FieldPath, field, type KeyField, keyElement } from "../fieldpath/pathElement.ts";
import { printValue, quote } from "../fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { PatchMeta, Schema, StructField, TypeRef } from "../schema/model.ts";
import { resolveRef } from "../schema/resolve.ts";

/** A patch, or an object after a patch; or why there is none. */
export type Patched = Answer<ValueMap>;

export type Answer<T> = { readonly value: T } | { readonly problem: PatchProblem };

export interface PatchProblem {
  /** The field or item in which the problem was found. */
  readonly path: FieldPath;
  /** The error text of kubectl or the server. It may quote values, and with several problems they may report any one. */
  readonly message: string;
  /** Set if Kubernetes' code panics or is nondeterministic here, so the result cannot be predicted. */
  readonly undecided?: true;
}

/** The directive for a whole map: `replace` or `delete`. */
export const directiveKey = "$patch";
/** Lists the only fields that the patched map keeps. */
export const retainKeysKey = "$retainKeys";
/** The prefix of the directive that lists scalars to delete, followed by `/` and the list's name. */
export const deletionPrefix = "$deleteFromPrimitiveList";
/** The prefix of the directive that orders items, followed by `/` and the list's name. */
export const orderPrefix = "$setElementOrder";

/** The state of a traversal through an object. */
export interface Walk {
  readonly schema: Schema;
  /** The current path, as field names and merge keys. */
  readonly steps: (string | KeyField)[];
}

/** Runs a computation and converts a thrown Failure into a problem. */
export function catchFailure<T>(compute: () => T): Answer<T> {
  try {
    return { value: compute() };
  } catch (error) {
    if (error instanceof Failure) return { problem: error.problem };
    throw error;
  }
}

class Failure extends Error {
  readonly problem: PatchProblem;

  constructor(problem: PatchProblem) {
    super(problem.message);
    this.problem = problem;
  }
}

/** Aborts with an error that kubectl or the server would report. */
export function fail({ steps }: Walk, message: string): never {
  throw new Failure({ path: toFieldPath(steps), message });
}

/** Aborts because the result cannot be predicted. */
export function abortAsUnpredictable({ steps }: Walk, message: string): never {
  throw new Failure({ path: toFieldPath(steps), message, undecided: true });
}

/** Rethrows the problem of a nested computation. */
export function rethrowProblem(problem: PatchProblem): never {
  throw new Failure(problem);
}

function toFieldPath(steps: Walk["steps"]): FieldPath {
  return steps.map((step) => (typeof step === "string" ? field(step) : keyElement([step])));
}

/** How the value of a field is patched: lists by `merge` or as a whole, maps by their fields or, with `replace`, as a whole. */
export interface Strategy {
  readonly name: string;
  /** The patch lists the fields that stay. */
  readonly retainKeys: boolean;
}

/** A declared field; undefined where the type doesn't know the name. */
export function findDeclaredField({ schema }: Walk, type: TypeRef, name: string): StructField | undefined {
  return resolveRef(schema, type)?.map?.fields.get(name);
}

/** Looks up a declared field, and fails if there is none because its patch strategy is then unknown. */
export function requireDeclaredField(walk: Walk, type: TypeRef, name: string): StructField {
  return findDeclaredField(walk, type, name) ?? failUndeclared(walk, type, name);
}

export function failUndeclared(walk: Walk, { named, inlined }: TypeRef, name: string): never {
  if (named !== undefined && !named.startsWith("__")) {
    return fail(walk, `unable to find api field in struct ${named.slice(named.lastIndexOf(".") + 1)} for the json field ${quote(name)}`);
  }
  if ((inlined?.map?.fields.size ?? 0) > 0) return fail(walk, `unable to find api field ${quote(name)}`);
  return fail(walk, "merging an object in json but data type is not struct, instead is: map");
}

/** The type of the items of a field's list. */
export function itemType({ schema }: Walk, { type }: StructField): TypeRef {
  return resolveRef(schema, type)?.list?.element ?? type;
}

export function getPatchStrategy(walk: Walk, patch: PatchMeta | undefined): Strategy {
  const text = patch?.strategy ?? "";
  const predefined = strategies.get(text);
  if (predefined !== undefined) return predefined;
  const names = text.split(",");
  if (names.length === 1) return { name: text, retainKeys: false };
  const other = names.findIndex((name) => name !== "retainKeys");
  if (names.length > 2 || !names.includes("retainKeys")) fail(walk, `unexpected patch strategy: ${printGo(names)}`);
  return { name: names[other] ?? "retainKeys", retainKeys: true };
}

const strategies: ReadonlyMap<string, Strategy> = new Map([
  ["", { name: "", retainKeys: false }],
  ["merge", { name: "merge", retainKeys: false }],
  ["retainKeys", { name: "", retainKeys: true }],
  ["merge,retainKeys", { name: "merge", retainKeys: true }],
]);

/** The name of a value's Go type. */
export function getGoTypeName(value: Value): string {
  switch (typeof value) {
    case "string":
      return "string";
    case "boolean":
      return "bool";
    case "bigint":
      return "int64";
    case "number":
      return Number.isSafeInteger(value) ? "int64" : "float64";
  }
  if (value === null) return "%!s(<nil>)";
  return isMap(value) ? mapType : listType;
}

export const mapType = "map[string]interface {}";
export const listType = "[]interface {}";

/** Formats a value like Go's `%v`. List items are also matched by this text. */
export function printGo(value: Value): string {
  if (typeof value === "string") return value;
  if (value === null) return "<nil>";
  if (isList(value)) return `[${value.map(printGo).join(" ")}]`;
  if (!isMap(value)) return printValue(value, false);
  const entries = [...value].sort(([a], [b]) => compareNames(a, b));
  return `map[${entries.map(([key, item]) => `${key}:${printGo(item)}`).join(" ")}]`;
}

/** The one type that all items have; fails where they differ or there are none. */
export function requireUniformItemType(walk: Walk, ...lists: readonly ValueList[]): string {
  let common: string | undefined;
  for (const list of lists) {
    for (const item of list) {
      const type = getGoTypeName(item);
      if (common === undefined) {
        if (item === null) abortAsUnpredictable(walk, "a list that begins with null");
        if (type === listType) fail(walk, "lists of lists are not supported");
        common = type;
      } else if (type !== common) fail(walk, `list element types are not identical: ${printGo(lists)}`);
    }
  }
  return common ?? fail(walk, "no elements in any of the given slices");
}

/** The list's merge key in an item. */
export function requireMergeKey(walk: Walk, item: Value, mergeKey: string): Value {
  if (!isMap(item)) return fail(walk, `expected a ${mapType}, but received a ${getGoTypeName(item)}`);
  return (
    item.get(mergeKey) ?? (item.has(mergeKey) ? null : fail(walk, `map: ${printGo(item)} does not contain declared merge key: ${mergeKey}`))
  );
}

/** Whether two keys identify the same item. Go can't compare two maps or two lists. */
export function isSameKey(walk: Walk, a: Value | undefined, b: Value | undefined): boolean {
  if ((isMap(a) && isMap(b)) || (isList(a) && isList(b))) abortAsUnpredictable(walk, incomparable);
  return a === b;
}

/** Looks up a key, emulating Go's linear search, which panics on incomparable keys. */
export function findByKey<T>(walk: Walk, entries: ReadonlyMap<Value, T>, key: Value): T | undefined {
  if (isMap(key) || isList(key)) for (const other of entries.keys()) isSameKey(walk, key, other);
  return entries.get(key);
}

/** Returns the key if Go can hash it, and aborts otherwise. */
export function requireHashable(walk: Walk, key: Value): Value {
  return isMap(key) || isList(key) ? abortAsUnpredictable(walk, incomparable) : key;
}

const incomparable = "a map or a list as the key of an item";
