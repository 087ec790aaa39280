/**
 * Reads what each entry of a post-renderer's `patches` does to the chart's objects. Kustomize alone makes the rendering,
 * so this only explains it. Invariant: an entry whose target or patch is not understood is left out.
 */

import { createHash } from "node:crypto";
import { applyJsonPatch } from "../../../../shared/clientside/jsonPatch.ts";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { splitJsonPointer, toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import {
  asMap,
  isList,
  isMap,
  listAt,
  stringAt,
  type Value,
  valueAt,
  withEntry,
} from "../../../../shared/fieldpath/value.ts";
import { printContent } from "../../../../shared/hunks/pairItems.ts";
import { mergeKeysByList } from "../../../../shared/manifest/kustomizeMergeKeys.ts";
import { findDigest } from "../../../../shared/manifest/overrideComments.ts";
import { type KeyPath, valueAtKeyPath, withoutKeyPath } from "../../../../shared/manifest/setValue.ts";
import { matchesGoRegexp } from "../../../../shared/schema/pattern.ts";
import { type LocatedValue, locateValue } from "../../render/locatedValues.ts";
import type { OverriddenField, PatchEntry, PatchedChartObject, RenderedObject } from "../../render/model.ts";
import { readIdentity } from "../fieldHandover.ts";
import { itemsAt, parseFirstYamlValue } from "../locatedFields.ts";

/** Limits the work for a hostile file, since each operation may copy its object. */
const maxEntries = 200;
const maxOperations = 200;

/** `objects` are those that the chart sends to the post-renderer. */
export function readPatchEntries(document: LocatedValue, objects: readonly RenderedObject[]): readonly PatchEntry[] {
  const currentValues = new Map(objects.map((object) => [object, object.value]));
  return itemsAt(document, "patches")
    .slice(0, maxEntries)
    .flatMap((entry, index): PatchEntry | readonly never[] => {
      const text = stringAt(entry.value, "patch") ?? "";
      const patch = parseFirstYamlValue(text);
      const target = valueAt(entry.value, "target");
      const matches = objects.map(({ value }) => selects(target, value));
      if (!(isMap(patch) || (isList(patch) && patch.length <= maxOperations)) || matches.includes(undefined)) return [];
      const patched = objects
        .filter((_, at) => matches[at])
        .map((object): PatchedChartObject => {
          const before = currentValues.get(object) ?? null;
          const effect = readPatchEffect(before, patch);
          currentValues.set(object, effect.after);
          return { object, before, ...effect };
        });
      const recordedDigest = findDigest(text)?.digest;
      return { index, range: locateValue(entry).value, target, patch, recordedDigest, objects: patched };
    });
}

/** Undefined if only kustomize can tell, as for a label selector. An object may get its namespace later. */
function selects(target: Value | undefined, object: Value): boolean | undefined {
  if (!isMap(target) || target.has("labelSelector") || target.has("annotationSelector")) return undefined;
  const matches = Object.entries(readIdentity(object)).map(([key, text]) => {
    const pattern = stringAt(target, key) ?? "";
    if (pattern === "" || text === undefined) return true;
    return /^[\w-]+$/.test(pattern) ? pattern === text : matchesGoRegexp(`^(?:${pattern})$`, text);
  });
  return matches.includes(false) ? false : matches.includes(undefined) ? undefined : true;
}

const headerKeys: readonly KeyPath[] = [["apiVersion"], ["kind"], ["metadata", "name"], ["metadata", "namespace"]];

type PatchEffect = Pick<PatchedChartObject, "after" | "fields" | "failedOperation">;

export function readPatchEffect(before: Value, patch: Value): PatchEffect {
  if (!isList(patch)) {
    const body = headerKeys.reduce(withoutKeyPath, patch);
    return { after: mergeAsKustomize(before, body, ""), fields: listMergedFields(before, body, []) };
  }
  const fields = patch.flatMap((operation, index) => readOperation(before, operation, index) ?? []);
  const result = applyJsonPatch(before, patch);
  if ("value" in result) return { after: result.value, fields };
  const failedOperation = patch.findIndex((_, index) => "refusal" in applyJsonPatch(before, patch.slice(0, index + 1)));
  return { after: before, fields, failedOperation };
}

function readOperation(before: Value, operation: Value, index: number): OverriddenField | undefined {
  const name = stringAt(operation, "op");
  if (name === "test") return undefined;
  const keys = readPointer(before, stringAt(operation, "path") ?? "");
  const isInsertion = name === "add" && isList(valueAtKeyPath(before, keys.slice(0, -1)));
  const chartValue = isInsertion ? undefined : valueAtKeyPath(before, keys);
  return { operation: index, keys, isInsertion, chartValue, patchValue: valueAt(operation, "value") };
}

/** Splits a JSON pointer into keys, with a number for each position in a list of `object`. */
export function readPointer(object: Value, pointer: string): KeyPath {
  const keys: (string | number)[] = [];
  for (const segment of splitJsonPointer(pointer))
    keys.push(isList(valueAtKeyPath(object, keys)) && /^\d{1,9}$/.test(segment) ? Number(segment) : segment);
  return keys;
}

/** Ports are merged by their number, whose key differs between a container and a Service. */
function findMergeKey(listName: string, items: readonly Value[]): string | undefined {
  if (listName !== "ports") return mergeKeysByList.get(listName);
  return ["containerPort", "port"].find((key) => valueAt(items[0], key) !== undefined);
}

function isDeletion(item: Value): boolean {
  return stringAt(item, "$patch") === "delete";
}

function listMergedFields(before: Value | undefined, patch: Value, keys: KeyPath): readonly OverriddenField[] {
  if (isDeletion(patch)) return [{ keys, isInsertion: false, chartValue: before, patchValue: undefined }];
  if (isMap(patch) && (isMap(before) || typeof keys.at(-1) === "string"))
    return [...patch].flatMap(([key, child]) => listMergedFields(valueAt(before, key), child, [...keys, key]));
  const mergeKey = isList(patch) ? findMergeKey(String(keys.at(-1)), patch) : undefined;
  if (mergeKey === undefined) return [{ keys, isInsertion: false, chartValue: before, patchValue: patch ?? undefined }];
  return listAt(patch).flatMap((item) => {
    const index = findItem(listAt(before), item, mergeKey);
    if (index < 0) return { keys: [...keys, "-"], isInsertion: false, chartValue: undefined, patchValue: item };
    return listMergedFields(listAt(before)[index], withEntry(asMap(item), mergeKey, undefined), [...keys, index]);
  });
}

function findItem(items: readonly Value[], item: Value, mergeKey: string): number {
  return items.findIndex((other) => equalValues(valueAt(other, mergeKey) ?? null, valueAt(item, mergeKey) ?? null));
}

/** Kustomize puts the items that a patch names first, which moves those that a later JSON patch addresses. */
function mergeAsKustomize(before: Value | undefined, patch: Value, name: string): Value {
  if (isMap(patch)) {
    const merged = new Map(asMap(before));
    for (const [key, child] of patch)
      if (child === null) merged.delete(key);
      else merged.set(key, mergeAsKustomize(merged.get(key), child, key));
    return merged;
  }
  const mergeKey = findMergeKey(name, listAt(patch));
  if (!isList(patch) || mergeKey === undefined) return patch;
  const items = listAt(before);
  return [
    ...patch
      .filter((item) => !isDeletion(item))
      .map((item) => mergeAsKustomize(items[findItem(items, item, mergeKey)], item, "")),
    ...items.filter((item) => findItem(patch, item, mergeKey) < 0),
  ];
}

/** Identifies the chart's values that a patch overrides, so that a later change of them can be noticed. */
export function digestChartValues(fields: readonly OverriddenField[]): string {
  return digestHiddenValues(
    fields.filter(({ isInsertion }) => !isInsertion).map(({ chartValue }) => chartValue ?? null),
  );
}

export function digestHiddenValues(values: readonly Value[]): string {
  return createHash("sha256").update(printContent(values)).digest("hex").slice(0, 8);
}

/** Whether an operation addresses a list item by a position that no `test` of its patch confirms. */
export function hasUntestedPosition({ patch }: PatchEntry, { operation, keys, isInsertion }: OverriddenField): boolean {
  const testedPointers = listAt(patch)
    .filter((other) => stringAt(other, "op") === "test")
    .map((test) => `${stringAt(test, "path")}/`);
  const isTested = (depth: number): boolean => {
    const pointer = `${toJsonPointer(keys.slice(0, depth + 1))}/`;
    return testedPointers.some((tested) => tested.startsWith(pointer) || pointer.startsWith(tested));
  };
  const itemKeys = isInsertion ? keys.slice(0, -1) : keys;
  return operation !== undefined && itemKeys.some((key, depth) => typeof key === "number" && !isTested(depth));
}
