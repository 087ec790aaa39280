/**
 * JSON patches (RFC 6902), as `kubectl patch --type=json` sends them: a list of operations, which all succeed, or
 * nothing changes. Invariant: accepts what the server accepts, even beyond the RFC: `-1` is the last item, and
 * replacing a missing key adds it. Counterpart in Go: json-patch patch.go, apiserver's patch handler.
 */
import { getGoJsonTypeName } from "../apply/goValues.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { printJson, utf8Length } from "../fieldpath/json.ts";
import { splitJsonPointer } from "../fieldpath/jsonPointer.ts";
import { isList, isMap, mapChildren, maxNestingDepth, stringAt, type Value, valueAt } from "../fieldpath/value.ts";

/** The server's error for a rejected patch. `reason`: why the operation failed, which the server's response omits. */
export interface PatchRefusal {
  readonly code: number;
  readonly message: string;
  readonly reason?: string;
}

/** Applies a JSON patch. Returns the patched object, or the error with which the server would reject the patch. */
export function applyJsonPatch(
  object: Value,
  patch: Value,
): { readonly value: Value } | { readonly refusal: PatchRefusal } {
  const shapeProblem = findPatchDecodeError(patch);
  if (shapeProblem !== undefined)
    return { refusal: { code: 400, message: `error decoding patch: json: cannot unmarshal ${shapeProblem}` } };
  const operations = isList(patch) ? patch : [];
  if (operations.length > maxPatchOperations) {
    const message = `The allowed maximum operations in a JSON patch is ${maxPatchOperations}, got ${operations.length}`;
    return { refusal: { code: 413, message: `Request entity too large: ${message}` } };
  }
  const state: JsonPatchState = { rootWrapperMap: new Map([["", deepCopy(object)]]), copiedBytes: 0 };
  for (const [index, operation] of operations.entries()) {
    const reason = applyOperation(state, operation);
    if (reason !== undefined) return { refusal: createPatchRefusal(`operation ${index + 1}: ${reason}`) };
  }
  const value = state.rootWrapperMap.get("") ?? null;
  return exceedsMaxNestingDepth(value) ? { refusal: createPatchRefusal(tooDeepMessage) } : { value };
}

/** The API server's limits on a JSON patch: the number of operations, and the bytes that copy operations may add. */
const maxPatchOperations = 10_000;
const maxCopiedBytes = 3 * 1024 * 1024;

const tooDeepMessage = `the object would nest deeper than ${maxNestingDepth} levels`;

function createPatchRefusal(reason: string): PatchRefusal {
  return { code: 422, message: "the server rejected our request due to an error in our request", reason };
}

/** A mutable copy of a JSON value, which patch operations change in place. */
type MutableValue = Exclude<Value, object> | null | MutableContainer;
type MutableContainer = MutableValue[] | Map<string, MutableValue>;

interface JsonPatchState {
  /** Wraps the object under an empty key, so that the root has a parent like any other value. */
  readonly rootWrapperMap: Map<string, MutableValue>;
  /** The total size added by copy operations. */
  copiedBytes: number;
}

/** The target of a JSON pointer, which need not exist. */
interface JsonPointerTarget {
  readonly parent: MutableContainer;
  readonly keyOrIndex: string;
}

/** Applies one patch operation. Returns the reason if it fails, and undefined on success. */
function applyOperation(state: JsonPatchState, operation: Value): string | undefined {
  const operationName = stringAt(operation, "op") ?? "";
  const path = stringAt(operation, "path");
  const from = stringAt(operation, "from") ?? "";
  const value = deepCopy(valueAt(operation, "value") ?? null);
  if (path === undefined) return "it has no path";
  switch (operationName) {
    case "add":
      return insertAtPointerTarget(resolvePointer(state, path), value) ? undefined : describeFailedAdd(path);
    case "remove":
      return removePointerTarget(resolvePointer(state, path)) ? undefined : describeMissingPath(path);
    case "replace":
      if (path === "" && !isContainer(value)) return "only a map can replace the object";
      return replacePointerTarget(resolvePointerOrRoot(state, path), value) ? undefined : describeMissingPath(path);
    case "test": {
      const actualValue = readPointerTarget(resolvePointerOrRoot(state, path));
      return actualValue !== undefined && equalValues(actualValue, value) ? undefined : `${path} has another value`;
    }
    case "move": {
      const source = resolvePointer(state, from);
      const movedValue = readPointerTarget(source);
      if (movedValue === undefined || !removePointerTarget(source)) return describeMissingPath(from);
      return insertAtPointerTarget(resolvePointer(state, path), movedValue) ? undefined : describeFailedAdd(path);
    }
    case "copy": {
      const sourceValue = readPointerTarget(resolvePointer(state, from));
      if (sourceValue === undefined) return describeMissingPath(from);
      if (exceedsMaxNestingDepth(sourceValue)) return tooDeepMessage;
      state.copiedBytes += utf8Length(printJson(sourceValue, { html: true }));
      if (state.copiedBytes > maxCopiedBytes) return "copies may add 3 MiB";
      return insertAtPointerTarget(resolvePointer(state, path), deepCopy(sourceValue))
        ? undefined
        : describeFailedAdd(path);
    }
    default:
      return `"${operationName}" is no operation`;
  }
}

function describeMissingPath(path: string): string {
  return `there is no ${path === "" ? "path" : path}`;
}

function describeFailedAdd(path: string): string {
  return `nothing can be added at ${path === "" ? "an empty path" : path}`;
}

/**
 * Resolves a pointer. Undefined if the parent is missing, and for the root, which cannot be added, removed or copied.
 */
function resolvePointer({ rootWrapperMap }: JsonPatchState, path: string): JsonPointerTarget | undefined {
  const segments = splitJsonPointer(path);
  const lastSegment = segments.pop();
  let parent = rootWrapperMap.get("");
  for (const segment of segments)
    parent = isContainer(parent) ? readPointerTarget({ parent, keyOrIndex: segment }) : undefined;
  return lastSegment !== undefined && isContainer(parent) ? { parent, keyOrIndex: lastSegment } : undefined;
}

function resolvePointerOrRoot(state: JsonPatchState, path: string): JsonPointerTarget | undefined {
  return path === "" ? { parent: state.rootWrapperMap, keyOrIndex: "" } : resolvePointer(state, path);
}

/** Reads a pointer's target: null for a missing map key, undefined for a missing list item. */
function readPointerTarget(target: JsonPointerTarget | undefined): MutableValue | undefined {
  if (target === undefined) return undefined;
  const { parent, keyOrIndex } = target;
  return isList(parent) ? parent[parseListIndex(keyOrIndex, parent.length)] : (parent.get(keyOrIndex) ?? null);
}

/**
 * Adds a value at the pointer's target. Returns whether it succeeded, as do `removePointerTarget` and
 * `replacePointerTarget`.
 */
function insertAtPointerTarget(target: JsonPointerTarget | undefined, value: MutableValue): boolean {
  if (target === undefined) return false;
  const { parent, keyOrIndex } = target;
  if (!isList(parent)) parent.set(keyOrIndex, value);
  else {
    const index = keyOrIndex === "-" ? parent.length : parseListIndex(keyOrIndex, parent.length + 1);
    if (Number.isNaN(index)) return false;
    parent.splice(index, 0, value);
  }
  return true;
}

function removePointerTarget(target: JsonPointerTarget | undefined): boolean {
  if (target === undefined || readPointerTarget(target) === undefined) return false;
  const { parent, keyOrIndex } = target;
  return isList(parent)
    ? parent.splice(parseListIndex(keyOrIndex, parent.length), 1).length > 0
    : parent.delete(keyOrIndex);
}

function replacePointerTarget(target: JsonPointerTarget | undefined, value: MutableValue): boolean {
  if (target === undefined || readPointerTarget(target) === undefined) return false;
  const { parent, keyOrIndex } = target;
  if (isList(parent)) parent[parseListIndex(keyOrIndex, parent.length)] = value;
  else parent.set(keyOrIndex, value);
  return true;
}

/** Parses a list index, counting from the end if negative; NaN if it is invalid or out of range. */
function parseListIndex(segment: string, listLength: number): number {
  const signedIndex = /^[-+]?\d+$/.test(segment) ? Number(segment) : Number.NaN;
  const index = signedIndex < 0 ? signedIndex + listLength : signedIndex;
  return index >= 0 && index < listLength ? index : Number.NaN;
}

function isContainer(value: MutableValue | undefined): value is MutableContainer {
  return isMap(value) || isList(value);
}

function deepCopy(value: Value): MutableValue {
  return mapChildren(value, deepCopy) as MutableValue;
}

/** Whether a value is nested deeper than the parser's limit, which move operations can cause. */
function exceedsMaxNestingDepth(value: Value): boolean {
  let valuesAtDepth: readonly Value[] = [value];
  for (let depth = 0; depth <= maxNestingDepth; depth++) {
    valuesAtDepth = valuesAtDepth.flatMap((node) => (isMap(node) ? [...node.values()] : isList(node) ? node : []));
    if (valuesAtDepth.length === 0) return false;
  }
  return true;
}

/** Go's error message if the patch cannot be decoded as a list of operations. */
function findPatchDecodeError(patch: Value): string | undefined {
  const describeMismatch = (value: Value, type: string): string => `${getGoJsonTypeName(value)} into Go ${type}`;
  if (!isList(patch))
    return patch === null ? undefined : describeMismatch(patch, "value of type []handlers.jsonPatchOp");
  for (const operation of patch) {
    if (operation === null) continue;
    if (!isMap(operation)) return describeMismatch(operation, "value of type handlers.jsonPatchOp");
    for (const [name, value] of operation) {
      if (value === null || typeof value === "string" || !["op", "path", "from"].includes(name)) continue;
      return describeMismatch(value, `struct field jsonPatchOp.${name} of type string`);
    }
  }
  return undefined;
}
