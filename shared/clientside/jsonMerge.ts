/**
 * Creates the JSON merge patch that `kubectl apply` sends for a custom resource, and applies merge patches as the
 * server does. Invariant: lists are replaced as a whole; a patch is computed in float64, as kubectl does.
 * Counterpart in Go: apimachinery's jsonmergepatch, json-patch merge.go.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { parseJson, printJsonNumber } from "../fieldpath/json.ts";
import { fieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, mapValues, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { formatAsGoValue, type PatchResult } from "./patching.ts";
import type { ThreeWayDiffInputs } from "./strategicDiff.ts";

/** Applies a JSON merge patch and returns the patched object. */
export function applyJsonMergePatch(current: ValueMap, patch: ValueMap): ValueMap {
  const result = new Map(current);
  for (const [key, patchValue] of patch) {
    const currentValue = result.get(key);
    if (patchValue === null) result.delete(key);
    // Nulls are removed from every new value, with one exception: a list that replaces a map keeps the nulls inside it.
    else if (isMap(currentValue))
      result.set(key, isMap(patchValue) ? applyJsonMergePatch(currentValue, patchValue) : patchValue);
    else result.set(key, withoutNulls(patchValue));
  }
  return result;
}

/**
 * Recursively removes map entries whose value is null, as kubectl also does when it creates an object. Null list items
 * stay.
 */
export function withoutNulls(value: Value): Value {
  if (isList(value)) return value.map(withoutNulls);
  if (!isMap(value)) return value;
  return new Map([...value].filter(([, child]) => child !== null).map(([key, child]) => [key, withoutNulls(child)]));
}

/** Creates a three-way JSON merge patch. */
export function createJsonMergePatch({ original, modified, current }: ThreeWayDiffInputs): PatchResult {
  const desiredObject = mapValues(modified, roundNumbersToFloat64);
  const patch = applyJsonMergePatch(
    filterPatch(createTwoWayPatch(mapValues(original, roundNumbersToFloat64), desiredObject), "deletions"),
    filterPatch(createTwoWayPatch(mapValues(current, roundNumbersToFloat64), desiredObject), "changes"),
  );
  const changedIdentityPath = objectIdentityPaths.find((path) => valueAt(patch, ...path) !== undefined);
  if (changedIdentityPath === undefined) return { value: patch };
  return {
    problem: { path: fieldPath(...changedIdentityPath), message: `precondition failed for: ${formatAsGoValue(patch)}` },
  };
}

/** Identity fields that an apply must not change. */
const objectIdentityPaths = [["apiVersion"], ["kind"], ["metadata", "name"]];

/** Creates the JSON merge patch that turns `from` into `to`. */
function createTwoWayPatch(from: ValueMap, to: ValueMap): ValueMap {
  const patch = new Map<string, Value>();
  for (const [key, newValue] of to) {
    const oldValue = from.get(key);
    if (isMap(oldValue) && isMap(newValue)) {
      const nestedPatch = createTwoWayPatch(oldValue, newValue);
      if (nestedPatch.size > 0) patch.set(key, nestedPatch);
    } else if (oldValue === undefined || !equalValues(oldValue, newValue)) patch.set(key, newValue);
  }
  for (const key of from.keys()) if (!to.has(key)) patch.set(key, null);
  return patch;
}

/** Extracts either the deletions (nulls) or the changes from a patch. An empty map counts as a change. */
function filterPatch(patch: ValueMap, selection: "deletions" | "changes"): ValueMap {
  return mapValues(patch, (value) => {
    if (!isMap(value) || value.size === 0) return (value === null) === (selection === "deletions") ? value : undefined;
    const nestedPatch = filterPatch(value, selection);
    return nestedPatch.size > 0 ? nestedPatch : undefined;
  });
}

/** Round-trips all numbers through float64. */
function roundNumbersToFloat64(value: Value): Value {
  if (isMap(value)) return mapValues(value, roundNumbersToFloat64);
  if (isList(value)) return value.map(roundNumbersToFloat64);
  const isLarge = typeof value === "bigint" || (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER);
  return isLarge ? parseJson(printJsonNumber(Number(value))).value : value;
}
