/**
 * Words changes of a rendered object as a strategic merge patch, the way kustomize applies it. Invariant: the patch names
 * no list item that stays as it is, since that item would outlive its removal from the base or the values.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import {
  asMap,
  isCollection,
  isList,
  isMap,
  stringAt,
  type Value,
  type ValueList,
  type ValueMap,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import { pairItems } from "../../../../shared/hunks/pairItems.ts";
import { mergedApiVersions, mergeKeysByList } from "../../../../shared/manifest/kustomizeMergeKeys.ts";
import { type KeyPath, valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { FieldSource, RenderedObject } from "../../../desiredState/render/public.ts";
import type { ValueChange } from "../renderedFix.ts";

export interface PatchedObject {
  readonly object: RenderedObject;
  /** False if the kustomization brings its own schema, so that it is not known which lists kustomize merges. */
  readonly hasBuiltInSchema: boolean;
  /** Whether the value from this source is in the object when the patch runs. */
  isSetEarlier(source: FieldSource): boolean;
  /** Whether an item may move to the front of its list, which restarts the pods once. */
  readonly mayMoveItems: boolean;
}

const directiveKey = "$patch";

/** Adds the changes to a patch, which may be only a header. Undefined if a strategic merge cannot make them. */
export function extendMergePatch(
  target: PatchedObject,
  patch: Value,
  changes: readonly ValueChange[],
): Value | undefined {
  const changed = changes.reduce(applyChange, target.object.value);
  return mergeValue(target, [], patch, changed);
}

/** A removal keeps the emptied parent. A patch that removed it too would drop whatever the base adds there later. */
function applyChange(root: Value, { keys, value }: ValueChange): Value {
  if (value !== undefined) return withValueAtKeyPath(root, keys, value);
  const parent = valueAtKeyPath(root, keys.slice(0, -1));
  const rest = isList(parent)
    ? parent.toSpliced(Number(keys.at(-1)), 1)
    : new Map([...asMap(parent)].filter(([key]) => key !== keys.at(-1)));
  return withValueAtKeyPath(root, keys.slice(0, -1), rest);
}

/** Returns the part of the patch that turns the rendered value at `keys` into `wanted`. */
function mergeValue(target: PatchedObject, keys: KeyPath, patch: Value | undefined, wanted: Value): Value | undefined {
  const rendered = valueAtKeyPath(target.object.value, keys);
  if (isMap(rendered) && isMap(wanted)) return mergeMap(target, keys, asMap(patch), wanted);
  if (!isList(rendered) || !isList(wanted)) return wanted;
  const mergeKey = findMergeKey(target, keys);
  if (mergeKey !== undefined) return mergeItems(target, keys, mergeKey, isList(patch) ? patch : [], wanted);
  // A copy of a list that kustomize does not merge would hide later changes of its other items.
  const isOwnList = patch !== undefined && equalValues(patch, rendered) && !rendered.some(isCollection);
  // kustomize merges the lists in `metadata`, such as finalizers.
  return isOwnList && target.hasBuiltInSchema && !keys.includes("metadata") ? wanted : undefined;
}

function mergeMap(target: PatchedObject, keys: KeyPath, patch: ValueMap, wanted: ValueMap): Value | undefined {
  if (patch.has(directiveKey)) return undefined;
  const rendered = asMap(valueAtKeyPath(target.object.value, keys));
  const result = new Map(patch);
  for (const [key, value] of wanted) {
    if (rendered.has(key) && equalValues(rendered.get(key) ?? null, value)) continue;
    const part = mergeValue(target, [...keys, key], patch.get(key), value);
    if (part === undefined) return undefined;
    result.set(key, part);
  }
  for (const key of rendered.keys()) if (!wanted.has(key)) result.set(key, null);
  return result;
}

function findMergeKey({ object, hasBuiltInSchema }: PatchedObject, keys: KeyPath): string | undefined {
  if (!hasBuiltInSchema || !mergedApiVersions.includes(stringAt(object.value, "apiVersion") ?? "")) return undefined;
  if (keys.at(-1) !== "ports") return mergeKeysByList.get(String(keys.at(-1)));
  // kustomize pairs ports by number and protocol, and loses some if only a part of them has a protocol.
  const ports = valueAtKeyPath(object.value, keys);
  if (!isList(ports) || new Set(ports.map((port) => valueAt(port, "protocol") === undefined)).size > 1)
    return undefined;
  if (keys.length > 2)
    return ["containers", "initContainers"].includes(String(keys.at(-3))) ? "containerPort" : undefined;
  return stringAt(object.value, "kind") === "Service" ? "port" : undefined;
}

/** kustomize puts a patch's items first, in the patch's order. */
function mergeItems(
  target: PatchedObject,
  keys: KeyPath,
  mergeKey: string,
  patch: ValueList,
  wanted: ValueList,
): Value | undefined {
  const renderedList = valueAtKeyPath(target.object.value, keys);
  const rendered = isList(renderedList) ? renderedList : [];
  const getId = (item: Value): Value | undefined => valueAt(item, mergeKey);
  const hasUniqueIds = (items: ValueList): boolean =>
    new Set(items.map(getId)).size === items.length && items.every((item) => getId(item) !== undefined);
  if (![rendered, wanted, patch].every(hasUniqueIds)) return undefined;
  const pairByKey = (items: ValueList, others: ValueList) => pairItems(items, others, { mergeKeys: [mergeKey] });
  const renderedByWanted = pairByKey(wanted, rendered);
  const patchByWanted = pairByKey(wanted, patch);
  const patchByRendered = pairByKey(rendered, patch);
  const toIdentity = (item: Value): ValueMap =>
    new Map([...asMap(item)].filter(([key]) => key === mergeKey || (key === "protocol" && keys.at(-1) === "ports")));

  const keptIndexes = [...wanted.keys()].flatMap((at) => renderedByWanted.get(at) ?? []);
  if (keptIndexes.some((index, at) => index < (keptIndexes[at - 1] ?? 0))) return undefined;
  const changed = wanted
    .map((item, at) => ({ item, index: renderedByWanted.get(at) ?? -1, patchIndex: patchByWanted.get(at) ?? -1 }))
    .filter(({ item, index }) => !equalValues(rendered[index] ?? null, item));
  const removed = rendered
    .map((item, index) => ({ item, index, patchIndex: patchByRendered.get(index) ?? -1 }))
    .filter(({ index }) => !keptIndexes.includes(index));
  const areKeysCopied = [...changed, ...removed].every(
    ({ index, patchIndex }) => index < 0 || patchIndex >= 0 || canCopy(target, [...keys, index, mergeKey]),
  );
  if (!areKeysCopied) return undefined;

  const items = [...patch];
  for (const { item, index, patchIndex } of changed) {
    const identity = toIdentity(rendered[index] ?? item);
    // With another protocol, it would be another item.
    if (!equalValues(identity, toIdentity(item))) return undefined;
    const part = index < 0 ? item : mergeValue(target, [...keys, index], patch[patchIndex] ?? identity, item);
    if (part === undefined) return undefined;
    items[patchIndex < 0 ? items.length : patchIndex] = part;
  }
  for (const { item, patchIndex } of removed)
    items[patchIndex < 0 ? items.length : patchIndex] = new Map(toIdentity(item)).set(directiveKey, "delete");

  const namedIds = items.map(getId);
  const rank = (item: Value): number => [...namedIds, getId(item)].indexOf(getId(item));
  const merged = wanted.toSorted((a, b) => rank(a) - rank(b));
  const mayMove = target.mayMoveItems && !dependsOnOrder(target.object.value, String(keys.at(-1)), wanted, merged);
  return mayMove || equalValues(merged, wanted) ? items : undefined;
}

/** Whether the same items of an object's list mean something else in another order. */
export function dependsOnOrder(object: Value, listName: string, items: ValueList, reordered: ValueList): boolean {
  // Containers start in their order, and the first is the default of `kubectl logs` and `kubectl exec`.
  if (
    ["containers", "initContainers"].includes(listName) ||
    stringAt(object, "kind") === "MutatingWebhookConfiguration"
  )
    return true;
  // A variable such as $(DB_HOST) is expanded only if its item comes earlier.
  const listExpansions = (list: ValueList): readonly string[] =>
    list.flatMap((item, index) =>
      list
        .slice(0, index)
        .map((earlier) => `$(${stringAt(earlier, "name")})`)
        .filter((reference) => stringAt(item, "value")?.includes(reference))
        .map((reference) => `${stringAt(item, "name")} ${reference}`),
    );
  return !equalValues(listExpansions(items).toSorted(), listExpansions(reordered).toSorted());
}

/** Like `canCopy`, for a list or map too. */
export function canCopyAll(target: Pick<PatchedObject, "object" | "isSetEarlier">, keys: KeyPath): boolean {
  const value = valueAtKeyPath(target.object.value, keys);
  if (!isCollection(value)) return canCopy(target, keys);
  return [...value.keys()].every((key) => canCopyAll(target, [...keys, key]));
}

/** Whether a rendered scalar has the same value when the patch runs. A variable or a later transformer may change it. */
function canCopy({ object, isSetEarlier }: Pick<PatchedObject, "object" | "isSetEarlier">, keys: KeyPath): boolean {
  const tracedSource = object.sources.get(toJsonPointer(keys));
  const source = tracedSource?.remoteBaseSource ?? tracedSource;
  if (source === undefined || object.chartEntry !== undefined) return object.unsetVariables === undefined;
  return (
    source.writtenBy === undefined &&
    (source.around?.before ?? "") + (source.around?.after ?? "") === "" &&
    isSetEarlier(source)
  );
}
