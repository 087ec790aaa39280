/**
 * Helpers for creating and applying strategic merge patches: patch strategies, error messages and directive keys.
 * Invariant: only `failPatch`, `abortAsUnpredictable` and `rethrowPatchProblem` throw, and `catchPatchFailure` turns
 * the exception into a problem. Counterpart in Go: strategicpatch meta.go, mergepatch errors.go.
 */
import { compareUtf8Strings } from "../fieldpath/compare.ts";
import { createKeyedItemElement, type FieldPath, field, type MergeKeyField } from "../fieldpath/pathElement.ts";
import { printValueInPath, quoteAsGo } from "../fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { PatchMeta, Schema, SchemaType, StructField, TypeRef } from "../schema/model.ts";
import { resolveSchemaType, resolveTypeRef } from "../schema/resolve.ts";
import { typeAtPath } from "../typed/atPath.ts";

/** The result of creating or applying a patch: the patch or patched object, or the problem that prevented it. */
export type PatchResult = ValueOrProblem<ValueMap>;

export type ValueOrProblem<T> = { readonly value: T } | { readonly problem: PatchProblem };

export interface PatchProblem {
  /** The field or item in which the problem was found. */
  readonly path: FieldPath;
  /**
   * The error text of kubectl or the API server, which may quote field values. If there are several problems, the real
   * tool may report a different one.
   */
  readonly message: string;
  /** Set if Kubernetes' code panics or is nondeterministic here, so the result cannot be predicted. */
  readonly isUnpredictable?: true;
}

/** The key of the strategic merge directive that applies to a whole map. Its value is `replace` or `delete`. */
export const patchDirectiveKey = "$patch";
/** The key of the strategic merge directive that lists the only fields that the patched map keeps. */
export const retainKeysDirectiveKey = "$retainKeys";
/** The prefix of the directive that lists scalars to delete, followed by `/` and the list's name. */
export const deleteDirectivePrefix = "$deleteFromPrimitiveList";
/** The prefix of the directive that orders items, followed by `/` and the list's name. */
export const orderDirectivePrefix = "$setElementOrder";

/** The state of a traversal through an object. */
export interface PatchTraversal {
  readonly schema: Schema;
  /** The current path, as field names and merge keys. */
  readonly steps: (string | MergeKeyField)[];
}

/** Runs a computation and converts a thrown `PatchFailure` into a problem. */
export function catchPatchFailure<T>(compute: () => T): ValueOrProblem<T> {
  try {
    return { value: compute() };
  } catch (error) {
    if (error instanceof PatchFailure) return { problem: error.problem };
    throw error;
  }
}

class PatchFailure extends Error {
  readonly problem: PatchProblem;

  constructor(problem: PatchProblem) {
    super(problem.message);
    this.problem = problem;
  }
}

/** Aborts with an error that kubectl or the server would report. */
export function failPatch({ steps }: PatchTraversal, message: string): never {
  throw new PatchFailure({ path: toFieldPath(steps), message });
}

/** Aborts because the result cannot be predicted. */
export function abortAsUnpredictable({ steps }: PatchTraversal, message: string): never {
  throw new PatchFailure({ path: toFieldPath(steps), message, isUnpredictable: true });
}

/** Rethrows the problem of a nested computation. */
export function rethrowPatchProblem(problem: PatchProblem): never {
  throw new PatchFailure(problem);
}

function toFieldPath(steps: PatchTraversal["steps"]): FieldPath {
  return steps.map((step) => (typeof step === "string" ? field(step) : createKeyedItemElement([step])));
}

/**
 * A field's strategic merge patch strategy. A list is merged if the name is `merge`, and replaced otherwise. A map is
 * replaced if the name is `replace`, and merged field by field otherwise.
 */
export interface PatchStrategy {
  readonly name: string;
  /** Whether the patch has a `$retainKeys` directive that lists the fields to keep. */
  readonly retainKeys: boolean;
}

/** Looks up a field in the type's schema; undefined if the type does not declare it. */
export function findDeclaredField({ schema }: PatchTraversal, type: TypeRef, name: string): StructField | undefined {
  return resolveTypeRef(schema, type)?.map?.fields.get(name);
}

/** Looks up a declared field, and fails if there is none because its patch strategy is then unknown. */
export function requireDeclaredField(walk: PatchTraversal, type: TypeRef, name: string): StructField {
  return findDeclaredField(walk, type, name) ?? failOnUndeclaredField(walk, type, name);
}

export function failOnUndeclaredField(walk: PatchTraversal, { named, inlined }: TypeRef, name: string): never {
  if (named !== undefined && !named.startsWith("__")) {
    const structName = named.slice(named.lastIndexOf(".") + 1);
    return failPatch(walk, `unable to find api field in struct ${structName} for the json field ${quoteAsGo(name)}`);
  }
  if ((inlined?.map?.fields.size ?? 0) > 0) return failPatch(walk, `unable to find api field ${quoteAsGo(name)}`);
  return failPatch(walk, "merging an object in json but data type is not struct, instead is: map");
}

/** The schema type of the items of a list field. */
export function getFieldItemType({ schema }: PatchTraversal, { type }: StructField): TypeRef {
  return resolveTypeRef(schema, type)?.list?.element ?? type;
}

export function getPatchStrategy(walk: PatchTraversal, patchMeta: PatchMeta | undefined): PatchStrategy {
  const strategyTag = patchMeta?.strategy ?? "";
  if (strategyTag === "retainKeys") return { name: "", retainKeys: true };
  if (!strategyTag.includes(",")) return { name: strategyTag, retainKeys: false };
  const names = strategyTag.split(",");
  if (names.length > 2 || !names.includes("retainKeys"))
    failPatch(walk, `unexpected patch strategy: ${formatAsGoValue(names)}`);
  return { name: names.find((name) => name !== "retainKeys") ?? "retainKeys", retainKeys: true };
}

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
  return isMap(value) ? goMapTypeName : goListTypeName;
}

export const goMapTypeName = "map[string]interface {}";
export const goListTypeName = "[]interface {}";

/** Formats a value like Go's `%v`. List items are also matched by this text. */
export function formatAsGoValue(value: Value): string {
  if (typeof value === "string") return value;
  if (value === null) return "<nil>";
  if (isList(value)) return `[${value.map(formatAsGoValue).join(" ")}]`;
  if (!isMap(value)) return printValueInPath(value, false);
  const entries = [...value].sort(([a], [b]) => compareUtf8Strings(a, b));
  return `map[${entries.map(([key, item]) => `${key}:${formatAsGoValue(item)}`).join(" ")}]`;
}

/** Returns the Go type name that all items of the lists share. Fails if their types differ or there are no items. */
export function requireUniformItemType(walk: PatchTraversal, ...lists: readonly ValueList[]): string {
  let commonType: string | undefined;
  for (const list of lists) {
    for (const item of list) {
      const type = getGoTypeName(item);
      if (commonType === undefined) {
        if (item === null) abortAsUnpredictable(walk, "a list that begins with null");
        if (type === goListTypeName) failPatch(walk, "lists of lists are not supported");
        commonType = type;
      } else if (type !== commonType)
        failPatch(walk, `list element types are not identical: ${formatAsGoValue(lists)}`);
    }
  }
  return commonType ?? failPatch(walk, "no elements in any of the given slices");
}

/** Returns the value of a list item's merge key. Fails if the item is not a map or lacks the key. */
export function requireMergeKey(walk: PatchTraversal, item: Value, mergeKey: string): Value {
  if (!isMap(item)) return failPatch(walk, `expected a ${goMapTypeName}, but received a ${getGoTypeName(item)}`);
  const key = item.get(mergeKey);
  return key === undefined
    ? failPatch(walk, `map: ${formatAsGoValue(item)} does not contain declared merge key: ${mergeKey}`)
    : key;
}

/**
 * Whether two merge key values identify the same list item. Aborts if both are maps or both are lists, which Go cannot
 * compare.
 */
export function isSameMergeKey(walk: PatchTraversal, a: Value | undefined, b: Value | undefined): boolean {
  if ((isMap(a) && isMap(b)) || (isList(a) && isList(b))) abortAsUnpredictable(walk, incomparableKeyMessage);
  return a === b;
}

/** Looks up a key, emulating Go's linear search, which panics on incomparable keys. */
export function findByMergeKey<T>(
  walk: PatchTraversal,
  entries: ReadonlyMap<Value | undefined, T>,
  key: Value,
): T | undefined {
  if (isMap(key) || isList(key)) for (const entryKey of entries.keys()) isSameMergeKey(walk, key, entryKey);
  return entries.get(key);
}

/** Returns the key if Go can hash it, and aborts otherwise. */
export function requireHashableKey(walk: PatchTraversal, key: Value): Value {
  return isMap(key) || isList(key) ? abortAsUnpredictable(walk, incomparableKeyMessage) : key;
}

const incomparableKeyMessage = "a map or a list as the key of an item";

/** Whether a strategic merge patch merges the items of the list at this path, rather than replacing the list. */
export function isListMergedByPatch(type: SchemaType, path: FieldPath): boolean {
  const parentType = typeAtPath(type, path.slice(0, -1));
  const lastElement = path.at(-1);
  const listField =
    parentType && lastElement?.kind === "field"
      ? resolveSchemaType(parentType)?.map?.fields.get(lastElement.name)
      : undefined;
  return listField?.patch?.strategy?.includes("merge") === true;
}
