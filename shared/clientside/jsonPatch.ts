/**
 * JSON patches (RFC 6902), as `kubectl patch --type=json` sends them: a list of operations, which all succeed, or nothing changes.
 * Invariant: accepts what the server accepts, even beyond the RFC: `-1` is the last item, and replacing a missing key adds it.
 * Counterpart in Go: json-patch patch.go, apiserver's patch handler.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { printJson, utf8Length } from "../fieldpath/json.ts";
import { isList, isMap, maxDepth, stringAt, type Value, valueAt } from "../fieldpath/value.ts";

/** The server's error for a rejected patch. `reason`: why the operation failed, which the server's response omits. */
export interface PatchRefusal {
  readonly code: number;
  readonly message: string;
  readonly reason?: string;
}

/** The object after the patch, or the refusal. */
export function applyJsonPatch(object: Value, patch: Value): { readonly value: Value } | { readonly refusal: PatchRefusal } {
  const malformed = findShapeProblem(patch);
  if (malformed !== undefined) return { refusal: { code: 400, message: `error decoding patch: json: cannot unmarshal ${malformed}` } };
  const operations = isList(patch) ? patch : [];
  if (operations.length > maxOperations) {
    const message = `The allowed maximum operations in a JSON patch is ${maxOperations}, got ${operations.length}`;
    return { refusal: { code: 413, message: `Request entity too large: ${message}` } };
  }
  const state: PatchState = { top: new Map([["", deepCopy(object)]]), copiedBytes: 0 };
  for (const [index, operation] of operations.entries()) {
    const reason = perform(state, operation);
    if (reason !== undefined) return { refusal: failure(`operation ${index + 1}: ${reason}`) };
  }
  const value = state.top.get("") ?? null;
  return isTooDeep(value) ? { refusal: failure(tooDeep) } : { value };
}

/** The server's limits. */
const maxOperations = 10_000;
const maxCopiedBytes = 3 * 1024 * 1024;

const tooDeep = `the object would nest deeper than ${maxDepth} levels`;

function failure(reason: string): PatchRefusal {
  return { code: 422, message: "the server rejected our request due to an error in our request", reason };
}

/** A value that is changed in place. */
type Draft = Exclude<Value, object> | null | Parent;
type Parent = Draft[] | Map<string, Draft>;

interface PatchState {
  /** Wraps the object under an empty key, so that the root has a parent like any other value. */
  readonly top: Map<string, Draft>;
  /** The total size added by copy operations. */
  copiedBytes: number;
}

/** The target of a JSON pointer, which need not exist. */
interface PointerTarget {
  readonly parent: Parent;
  readonly step: string;
}

/** Performs an operation, or says why it can't. */
function perform(state: PatchState, operation: Value): string | undefined {
  const kind = stringAt(operation, "op") ?? "";
  const path = stringAt(operation, "path");
  const from = stringAt(operation, "from") ?? "";
  const value = deepCopy(valueAt(operation, "value") ?? null);
  if (path === undefined) return "it has no path";
  switch (kind) {
    case "add":
      return insert(resolvePointer(state, path), value) ? undefined : describeFailedAdd(path);
    case "remove":
      return remove(resolvePointer(state, path)) ? undefined : describeMissing(path);
    case "replace":
      if (path === "" && !isParent(value)) return "only a map can replace the object";
      return replace(resolvePointerOrRoot(state, path), value) ? undefined : describeMissing(path);
    case "test": {
      const found = read(resolvePointerOrRoot(state, path));
      return found !== undefined && equalValues(found, value) ? undefined : `${path} has another value`;
    }
    case "move": {
      const source = resolvePointer(state, from);
      const moved = read(source);
      if (moved === undefined || !remove(source)) return describeMissing(from);
      return insert(resolvePointer(state, path), moved) ? undefined : describeFailedAdd(path);
    }
    case "copy": {
      const original = read(resolvePointer(state, from));
      if (original === undefined) return describeMissing(from);
      if (isTooDeep(original)) return tooDeep;
      state.copiedBytes += utf8Length(printJson(original, { html: true }));
      if (state.copiedBytes > maxCopiedBytes) return "copies may add 3 MiB";
      return insert(resolvePointer(state, path), deepCopy(original)) ? undefined : describeFailedAdd(path);
    }
    default:
      return `"${kind}" is no operation`;
  }
}

function describeMissing(path: string): string {
  return `there is no ${path === "" ? "path" : path}`;
}

function describeFailedAdd(path: string): string {
  return `nothing can be added at ${path === "" ? "an empty path" : path}`;
}

/** Resolves a pointer. Undefined if the parent is missing, and for the root, which cannot be added, removed or copied. */
function resolvePointer({ top }: PatchState, path: string): PointerTarget | undefined {
  const [, ...steps] = path.split("/").map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
  const last = steps.pop();
  let parent = top.get("");
  for (const step of steps) parent = isParent(parent) ? read({ parent, step }) : undefined;
  return last !== undefined && isParent(parent) ? { parent, step: last } : undefined;
}

function resolvePointerOrRoot(state: PatchState, path: string): PointerTarget | undefined {
  return path === "" ? { parent: state.top, step: "" } : resolvePointer(state, path);
}

/** Reads a pointer's target: null for a missing map key, undefined for a missing list item. */
function read(target: PointerTarget | undefined): Draft | undefined {
  if (target === undefined) return undefined;
  const { parent, step } = target;
  return isList(parent) ? parent[parseIndex(step, parent.length)] : (parent.get(step) ?? null);
}

/** Returns whether it succeeded, as do `remove` and `replace`. */
function insert(target: PointerTarget | undefined, value: Draft): boolean {
  if (target === undefined) return false;
  const { parent, step } = target;
  if (!isList(parent)) parent.set(step, value);
  else {
    const index = step === "-" ? parent.length : parseIndex(step, parent.length + 1);
    if (Number.isNaN(index)) return false;
    parent.splice(index, 0, value);
  }
  return true;
}

function remove(target: PointerTarget | undefined): boolean {
  if (target === undefined || read(target) === undefined) return false;
  const { parent, step } = target;
  return isList(parent) ? parent.splice(parseIndex(step, parent.length), 1).length > 0 : parent.delete(step);
}

function replace(target: PointerTarget | undefined, value: Draft): boolean {
  if (target === undefined || read(target) === undefined) return false;
  const { parent, step } = target;
  if (isList(parent)) parent[parseIndex(step, parent.length)] = value;
  else parent.set(step, value);
  return true;
}

/** Parses a list index, counting from the end if negative; NaN if it is invalid or out of range. */
function parseIndex(step: string, count: number): number {
  const number = /^[-+]?\d+$/.test(step) ? Number(step) : Number.NaN;
  const index = number < 0 ? number + count : number;
  return index >= 0 && index < count ? index : Number.NaN;
}

function isParent(value: Draft | undefined): value is Parent {
  return isMap(value) || isList(value);
}

function deepCopy(value: Value): Draft {
  if (isList(value)) return value.map(deepCopy);
  return isMap(value) ? new Map([...value].map(([key, part]) => [key, deepCopy(part)])) : value;
}

/** Move operations can nest an object beyond the parser's depth limit. */
function isTooDeep(value: Value): boolean {
  let level: readonly Value[] = [value];
  for (let depth = 0; depth <= maxDepth; depth++) {
    level = level.flatMap((node) => (isMap(node) ? [...node.values()] : isList(node) ? node : []));
    if (level.length === 0) return false;
  }
  return true;
}

/** Go's error message if the patch cannot be decoded as a list of operations. */
function findShapeProblem(patch: Value): string | undefined {
  const describeMismatch = (value: Value, type: string): string => `${getJsonTypeName(value)} into Go ${type}`;
  if (!isList(patch)) return patch === null ? undefined : describeMismatch(patch, "value of type []handlers.jsonPatchOp");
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

function getJsonTypeName(value: Value): string {
  if (isMap(value)) return "object";
  if (isList(value)) return "array";
  return typeof value === "boolean" ? "bool" : typeof value === "string" ? "string" : "number";
}
