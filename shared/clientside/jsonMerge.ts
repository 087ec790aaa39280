/**
 * Creates the JSON merge patch that `kubectl apply` sends for a custom resource, and applies merge patches as the server does.
 * Invariant: lists are replaced as a whole; a patch is computed in float64, as kubectl does.
 * Counterpart in Go: apimachinery's jsonmergepatch, json-patch merge.go.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { parseJson, printJsonNumber } from "../fieldpath/json.ts";
import { fieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { type Patched, printGo } from "./patching.ts";
import type { ThreeWayInputs } from "./strategicDiff.ts";

/** The object after a patch. */
export function applyJsonMergePatch(current: ValueMap, patch: ValueMap): ValueMap {
  const result = new Map(current);
  for (const [key, part] of patch) {
    const before = result.get(key);
    if (part === null) result.delete(key);
    // A list that replaces a map keeps its nulls, unlike any other new value.
    else if (isMap(before)) result.set(key, isMap(part) ? applyJsonMergePatch(before, part) : part);
    else result.set(key, withoutNulls(part));
  }
  return result;
}

/** The value without the nulls in its maps, as kubectl creates objects too. Items that are null stay. */
export function withoutNulls(value: Value): Value {
  if (isList(value)) return value.map(withoutNulls);
  if (!isMap(value)) return value;
  return new Map([...value].filter(([, part]) => part !== null).map(([key, part]) => [key, withoutNulls(part)]));
}

/** Creates a three-way JSON merge patch. */
export function createJsonMergePatch({ original, modified, current }: ThreeWayInputs): Patched {
  const wanted = toFloatMap(modified);
  const patch = applyJsonMergePatch(
    filterPatch(diff(toFloatMap(original), wanted), "deletions"),
    filterPatch(diff(toFloatMap(current), wanted), "changes"),
  );
  const changed = identityFields.find((path) => valueAt(patch, ...path) !== undefined);
  if (changed === undefined) return { value: patch };
  return { problem: { path: fieldPath(...changed), message: `precondition failed for: ${printGo(patch)}` } };
}

/** Identity fields that an apply must not change. */
const identityFields = [["apiVersion"], ["kind"], ["metadata", "name"]];

/** The patch from one map to another. */
function diff(from: ValueMap, to: ValueMap): ValueMap {
  const patch = new Map<string, Value>();
  for (const [key, after] of to) {
    const before = from.get(key);
    if (isMap(before) && isMap(after)) {
      const below = diff(before, after);
      if (below.size > 0) patch.set(key, below);
    } else if (before === undefined || !equalValues(before, after)) patch.set(key, after);
  }
  for (const key of from.keys()) if (!to.has(key)) patch.set(key, null);
  return patch;
}

/** Extracts either the deletions (nulls) or the changes from a patch. An empty map counts as a change. */
function filterPatch(patch: ValueMap, wanted: "deletions" | "changes"): ValueMap {
  const part = new Map<string, Value>();
  for (const [key, value] of patch) {
    if (isMap(value) && value.size > 0) {
      const below = filterPatch(value, wanted);
      if (below.size > 0) part.set(key, below);
    } else if ((value === null) === (wanted === "deletions")) part.set(key, value);
  }
  return part;
}

function toFloatMap(map: ValueMap): ValueMap {
  return new Map([...map].map(([key, value]) => [key, toFloatValue(value)]));
}

/** Round-trips all numbers through float64. */
function toFloatValue(value: Value): Value {
  if (isMap(value)) return toFloatMap(value);
  if (isList(value)) return value.map(toFloatValue);
  const isLarge = typeof value === "bigint" || (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER);
  return isLarge ? parseJson(printJsonNumber(Number(value))).value : value;
}
