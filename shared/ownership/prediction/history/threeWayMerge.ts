/**
 * Merges the file's version of an atomic list or map with the live one, from the version that both started with.
 * Invariant: what the file added, changed or removed since the base stays that way. Where both sides changed one value,
 * the file wins.
 */

import { equalValues, isSubsetOf } from "../../../fieldpath/compare.ts";
import { type FieldPath, field } from "../../../fieldpath/pathElement.ts";
import {
  asMap,
  hasChildren,
  isList,
  isMap,
  listAt,
  type Value,
  type ValueList,
  type ValueMap,
} from "../../../fieldpath/value.ts";
import { findNotationDifferences } from "../../model/compareValues.ts";
import type { DefaultsContext } from "../../model/defaults.ts";
import { getItemIdentity } from "../../wording/changeText.ts";
import { grantsTooMuch } from "./mergedGrants.ts";

/**
 * How reliable the base of a three-way merge is. `applied`: the base is what the deployer last applied. `likely`: the
 * base is an earlier version of the file that matches the live value. `none`: the base shows only what the file once
 * had.
 */
export type BaseProof = "applied" | "likely" | "none";

export interface MergeInputs<Side extends Value = Value> {
  readonly path: FieldPath;
  readonly base: Side | undefined;
  readonly file: Side;
  readonly live: Side;
}

export interface MergeResult {
  readonly value: Value;
  /** Whether the merge drops or may undo a change of the live value. Meaningful only for a base that was applied. */
  readonly hasConflict: boolean;
  /** Set if the value must not be written. */
  readonly hazard?: MergeHazard | undefined;
}

/**
 * `empties`: each side removed another part of a list or map, and nothing is left of it. Empty often means "all".
 * `grants`: the merged rules allow something that neither side allowed, or that one side has revoked.
 */
export type MergeHazard = { readonly kind: "empties"; readonly path: FieldPath } | { readonly kind: "grants" };

interface Merge {
  readonly context: DefaultsContext;
  readonly proof: BaseProof;
  hasConflict: boolean;
  hazard?: MergeHazard;
}

export function mergeThreeWays(context: DefaultsContext, inputs: MergeInputs, proof: BaseProof): MergeResult {
  const merge: Merge = { context, proof, hasConflict: false };
  const value = mergeValues(merge, inputs);
  if (
    !equalValues(value, inputs.file) &&
    grantsTooMuch(context.object.kind, { ...inputs, merged: value }, proof === "applied")
  )
    merge.hazard ??= { kind: "grants" };
  return { value, hasConflict: merge.hasConflict, hazard: merge.hazard };
}

/** Whether the server stores `written` as `stored`: they differ at most in defaults and notation. */
export function isStoredAs(context: DefaultsContext, path: FieldPath, written: Value, stored: Value): boolean {
  return equalValues(written, stored) || findNotationDifferences(context, path, stored, written) !== undefined;
}

function mergeValues(merge: Merge, { path, base, file, live }: MergeInputs): Value {
  const { context, proof } = merge;
  if (equalValues(file, live)) return file;
  const isFileUnchanged = base !== undefined && equalValues(base, file);
  if (proof === "applied" && base !== undefined && isStoredAs(context, path, base, live)) return file;
  if (proof === "applied" && isFileUnchanged) return live;
  const merged = mergeCollections(merge, { path, base, file, live });
  if (merged !== undefined) {
    if (!hasChildren(merged) && hasChildren(file) && hasChildren(live)) merge.hazard ??= { kind: "empties", path };
    return merged;
  }
  if (proof === "likely" && isFileUnchanged) return live;
  merge.hasConflict ||= !isStoredAs(context, path, file, live);
  return file;
}

function mergeCollections(merge: Merge, { path, base, file, live }: MergeInputs): Value | undefined {
  if (isMap(file) && isMap(live)) return mergeMaps(merge, { path, base: asMap(base), file, live });
  return isList(file) && isList(live) ? mergeLists(merge, { path, base: listAt(base), file, live }) : undefined;
}

/**
 * Whether the merge keeps a key or item that the file has and the live value lacks. It is always kept unless the base
 * is known to have been applied, since it may never have reached the cluster.
 */
function keepsMissingValue(merge: Merge, base: Value | undefined, file: Value): boolean {
  if (merge.proof !== "applied" || base === undefined) return true;
  const isEdited = !equalValues(base, file);
  merge.hasConflict ||= isEdited;
  return isEdited;
}

function mergeMaps(merge: Merge, { path, base, file, live }: MergeInputs<ValueMap>): ValueMap {
  const merged = new Map<string, Value>();
  for (const [key, fileValue] of file) {
    const baseValue = base?.get(key);
    const liveValue = live.get(key);
    if (liveValue !== undefined)
      merged.set(
        key,
        mergeValues(merge, { path: [...path, field(key)], base: baseValue, file: fileValue, live: liveValue }),
      );
    else if (keepsMissingValue(merge, baseValue, fileValue)) merged.set(key, fileValue);
  }
  for (const [key, liveValue] of live) {
    if (file.has(key)) continue;
    const baseValue = base?.get(key);
    if (baseValue === undefined) merged.set(key, liveValue);
    else merge.hasConflict ||= !isStoredAs(merge.context, [...path, field(key)], baseValue, liveValue);
  }
  return merged;
}

/** One item's index in each version of a list; -1 where it is missing. */
interface ItemIndexes {
  readonly base: number;
  readonly file: number;
  readonly live: number;
}

/**
 * Merges three versions of a list. Undefined for `args` or `command` if the merge could change the meaning of a
 * positional argument.
 */
function mergeLists(merge: Merge, { path, base = [], file, live }: MergeInputs<ValueList>): ValueList | undefined {
  const itemPath: FieldPath = [...path, { kind: "index", index: 0 }];
  const items = alignItems(base, file, live, merge.proof);
  const valuesByItem = new Map<ItemIndexes, Value>();
  for (const item of items) {
    const value = mergeItem(merge, itemPath, base[item.base], file[item.file], live[item.live]);
    if (value !== undefined) valuesByItem.set(item, value);
  }
  const takesLiveOrder =
    merge.proof === "applied" && !haveSameOrder(items, "base", "live") && haveSameOrder(items, "base", "file");
  if (holdsArguments(path)) {
    const takenChanges = items.filter((item) => valuesByItem.has(item) !== item.file >= 0);
    // Only a self-contained flag can be inserted into or removed from an argument list: `--name=value`, or a bare flag
    // if all arguments are flags, so that none can be its value.
    const hasOnlyFlags = [...base, ...file, ...live].every((argument) => /^--?[a-z]/i.test(String(argument)));
    const isSelfContained = (item: ItemIndexes): boolean =>
      hasOnlyFlags || /^-[\w.-]+=/.test(String(live[item.live] ?? file[item.file]));
    if (takesLiveOrder || !takenChanges.every(isSelfContained)) return undefined;
  }
  const dropsLiveOrder =
    !takesLiveOrder && !haveSameOrder(items, "base", "live") && !haveSameOrder(items, "file", "live");
  merge.hasConflict ||= dropsLiveOrder || mayHaveReplacedOneItem(items, base);
  const keptItems = [...valuesByItem.keys()];
  const orderedItems = takesLiveOrder ? orderItems(keptItems, "live", "file") : orderItems(keptItems, "file", "live");
  return orderedItems.map((item) => valuesByItem.get(item) ?? null);
}

function holdsArguments(path: FieldPath): boolean {
  const lastStep = path.at(-1);
  return lastStep?.kind === "field" && (lastStep.name === "args" || lastStep.name === "command");
}

/** Merges three versions of a list item. Undefined if the item is left out of the merged list. */
function mergeItem(
  merge: Merge,
  path: FieldPath,
  base: Value | undefined,
  file: Value | undefined,
  live: Value | undefined,
): Value | undefined {
  if (file !== undefined && live !== undefined) return mergeValues(merge, { path, base, file, live });
  if (file !== undefined) return keepsMissingValue(merge, base, file) ? file : undefined;
  if (base === undefined) return live;
  merge.hasConflict ||= live !== undefined && !isStoredAs(merge.context, path, base, live);
  return undefined;
}

/** Finds each item in all three versions of a list. */
function alignItems(base: ValueList, file: ValueList, live: ValueList, proof: BaseProof): readonly ItemIndexes[] {
  const baseByFile = pairItems(file, base);
  const liveByBase = pairItems(base, live);
  const baseByLive = new Map([...liveByBase].map(([baseIndex, liveIndex]) => [liveIndex, baseIndex]));
  const pairsThroughBase = new Map<number, number>();
  for (const [fileIndex, baseIndex] of baseByFile) {
    const liveIndex = liveByBase.get(baseIndex);
    if (liveIndex !== undefined) pairsThroughBase.set(fileIndex, liveIndex);
  }
  // Pair an item that the file added with one that the cluster added only if their values agree or they have the same
  // name. For example, two different RBAC rules for the same resource must stay separate.
  const liveByFile = pairItems(
    file,
    live,
    pairsThroughBase,
    (item) => proof === "none" || !isMap(item) || item.has("name"),
  );
  const fileItems = file.map((_, index): ItemIndexes => {
    const liveIndex = liveByFile.get(index) ?? -1;
    return { base: baseByFile.get(index) ?? baseByLive.get(liveIndex) ?? -1, file: index, live: liveIndex };
  });
  const pairedLiveIndexes = new Set(liveByFile.values());
  const liveItems = [...live.keys()]
    .filter((index) => !pairedLiveIndexes.has(index))
    .map((index): ItemIndexes => ({ base: baseByLive.get(index) ?? -1, file: -1, live: index }));
  const pairedBaseIndexes = new Set([...fileItems, ...liveItems].map((item) => item.base));
  const baseItems = [...base.keys()]
    .filter((index) => !pairedBaseIndexes.has(index))
    .map((index): ItemIndexes => ({ base: index, file: -1, live: -1 }));
  return [...fileItems, ...liveItems, ...baseItems];
}

type Side = keyof ItemIndexes;

function haveSameOrder(items: readonly ItemIndexes[], side: Side, otherSide: Side): boolean {
  const common = items.filter((item) => item[side] >= 0 && item[otherSide] >= 0).toSorted((a, b) => a[side] - b[side]);
  return common.every((item, index) => item[otherSide] > (common[index - 1]?.[otherSide] ?? -1));
}

/**
 * Sorts the merged items in the order of the `leader` list. An item that `leader` lacks is inserted before the first
 * item that comes after it in the `follower` list.
 */
function orderItems(items: readonly ItemIndexes[], leader: Side, follower: Side): readonly ItemIndexes[] {
  const ordered = items.filter((item) => item[leader] >= 0).toSorted((a, b) => a[leader] - b[leader]);
  for (const item of items.filter((candidate) => candidate[leader] < 0)) {
    const position = ordered.findIndex((other) => other[follower] > item[follower]);
    ordered.splice(position < 0 ? ordered.length : position, 0, item);
  }
  return ordered;
}

/**
 * Whether a base item that is missing from both the file and the live list may have been edited rather than removed.
 * Changing an item's identifying field looks like a removal plus an addition.
 */
function mayHaveReplacedOneItem(items: readonly ItemIndexes[], base: ValueList): boolean {
  const lostItems = items.filter((item) => item.file < 0 && item.live < 0);
  const fileAdds = items.some((item) => item.base < 0 && item.live < 0);
  const liveAdds = items.some((item) => item.base < 0 && item.file < 0);
  return lostItems.some((item) => (isMap(base[item.base]) ? fileAdds || liveAdds : fileAdds && liveAdds));
}

/** The longest list for `pairItems`, which takes quadratic time. */
export const maxPairedItems = 500;

/**
 * Maps the indexes of `items` to those of their counterparts: equal items first, then items that only gained fields,
 * then equal names.
 */
export function pairItems(
  items: ValueList,
  others: ValueList,
  knownPairs: ReadonlyMap<number, number> = new Map(),
  mayPairByIdentity: (item: Value) => boolean = () => true,
): ReadonlyMap<number, number> {
  const pairs = new Map(knownPairs);
  const taken = new Set(pairs.values());
  const pairWhere = (matches: (item: Value, other: Value, index: number, otherIndex: number) => boolean): void => {
    for (const [index, item] of items.entries()) {
      const match = pairs.has(index)
        ? -1
        : others.findIndex((other, otherIndex) => !taken.has(otherIndex) && matches(item, other, index, otherIndex));
      if (match < 0) continue;
      pairs.set(index, match);
      taken.add(match);
    }
  };
  pairWhere((item, other) => equalValues(item, other));
  pairWhere((item, other) => isSubsetOf(item, other));
  const ids = items.map(identifyItem);
  const otherIds = others.map(identifyItem);
  pairWhere((item, _, index, otherIndex) => ids[index] === otherIds[otherIndex] && mayPairByIdentity(item));
  return pairs;
}

/**
 * The key by which list items are paired. Strings and names are used whole, because `getItemIdentity` truncates long
 * ones.
 */
function identifyItem(item: Value): Value {
  const name = isMap(item) ? item.get("name") : item;
  return typeof name === "string" && !/^[\w.-]+=/.test(name) ? name : getItemIdentity(item);
}
