/**
 * Words the change of a value inside keyed lists as a strategic merge patch, which finds each item by its key wherever
 * a later chart puts it. Kustomize adds an item that it does not find, so such a patch is written only where that fails
 * the deployment, or adds no more than the item that the patch is for.
 */

import { isCollection, listAt, someString, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { mergedApiVersions, mergeKeysByList } from "../../../../shared/manifest/kustomizeMergeKeys.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { ValueChange } from "../renderedFix.ts";
import { maxPlaceholders } from "./mergePatch.ts";

/** The lists whose items the server refuses if they have only their key. */
const listsWithRequiredFields: readonly string[] = ["containers", "volumeMounts", "webhooks"];

/** Undefined if the change needs a JSON patch. */
export function composeKeyedPatch(object: Value, { keys, value }: ValueChange): Value | undefined {
  const apiVersion = stringAt(object, "apiVersion") ?? "";
  const isInList = keys.some((key) => typeof key === "number");
  if (!mergedApiVersions.includes(apiVersion) || !isInList || typeof keys.at(-1) === "number") return undefined;
  // With its image, a container that the chart has dropped would be valid, and would run.
  if (isCollection(value) || keys.at(-1) === "image") return undefined;
  const body = composeLevel(object, keys, 0, value ?? null);
  const header: readonly [string, Value][] = [
    ["apiVersion", apiVersion],
    ["kind", stringAt(object, "kind") ?? ""],
    ["metadata", new Map([["name", stringAt(object, "metadata", "name") ?? ""]])],
  ];
  return body instanceof Map && keys[0] !== "metadata" ? new Map([...header, ...body]) : undefined;
}

function composeLevel(object: Value, keys: KeyPath, depth: number, value: Value): Value | undefined {
  const key = keys[depth];
  if (key === undefined) return value;
  const child = composeLevel(object, keys, depth + 1, value);
  if (child === undefined) return undefined;
  if (typeof key === "string") return new Map([[key, child]]);
  const listName = String(keys[depth - 1]);
  const mergeKey = mergeKeysByList.get(listName);
  // Kustomize puts the items that a patch names first, and init containers run in their order.
  if (mergeKey === undefined || listName === "initContainers" || keys[depth + 1] === mergeKey) return undefined;
  const items = listAt(valueAtKeyPath(object, keys.slice(0, depth)));
  const ids = items.map((item) => valueAt(item, mergeKey) ?? null);
  if (new Set(ids).size < ids.length || !(child instanceof Map)) return undefined;
  const patchedItem = new Map([[mergeKey, ids[key] ?? null], ...child]);
  // Naming the earlier items keeps their order.
  if (listsWithRequiredFields.includes(listName))
    return key > maxPlaceholders
      ? undefined
      : [...ids.slice(0, key).map((id) => new Map([[mergeKey, id]])), patchedItem];
  // Any other item moves to the front. A variable such as $(DB_HOST) is expanded only if its item comes earlier.
  return key > 0 && someString([...items, value], (text) => text.includes("$(")) ? undefined : [patchedItem];
}
