/**
 * Merges the file's version of an atomic list, map or text with the live one, from the version that both started with.
 * Invariant: what the file added, changed or removed since the base stays that way. Where both sides changed one value,
 * the file wins.
 */

import { equalValues } from "../../../fieldpath/compare.ts";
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
import { alignItems, haveSameOrder, type ItemIndexes, type Side } from "../../../hunks/alignItems.ts";
import { isMultiLineText, mergeLines } from "../../../hunks/lines.ts";
import { resolveSchemaType } from "../../../schema/resolve.ts";
import { typeAtPath } from "../../../typed/atPath.ts";
import { findNotationDifferences } from "../../model/compareValues.ts";
import type { DefaultsContext } from "../../model/defaults.ts";
import { isFlag, joinFlagPairs, splitFlagPairs } from "./flagPairs.ts";
import { grantsTooMuch } from "./mergedGrants.ts";
import { addsSettingTwice } from "./textMerge.ts";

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
  readonly obstacle?: MergeObstacle | undefined;
}

/**
 * Why a merge must not be written. `empties`: each side removed another part of a list or map, and nothing is left of
 * it, which often means "all". `grants`: the merged rules allow something that neither side allowed, or that one side
 * has revoked. `overlaps`: both sides changed the same lines of a text. `positional`: an argument would be added or
 * removed that may be the value of another.
 */
export type MergeObstacle =
  | { readonly kind: "empties"; readonly path: FieldPath }
  | { readonly kind: "grants" | "overlaps" | "positional" | "tooLarge" };

interface Merge {
  readonly context: DefaultsContext;
  readonly proof: BaseProof;
  hasConflict: boolean;
  hasUnmergedArguments?: boolean;
  obstacle?: MergeObstacle;
}

export function mergeThreeWays(context: DefaultsContext, inputs: MergeInputs, proof: BaseProof): MergeResult {
  const merge: Merge = { context, proof, hasConflict: false };
  const value = mergeValues(merge, inputs);
  if (
    !equalValues(value, inputs.file) &&
    grantsTooMuch(context.object.kind, { ...inputs, merged: value }, proof === "applied")
  )
    merge.obstacle ??= { kind: "grants" };
  if (holdsArguments(inputs.path) && merge.hasUnmergedArguments) merge.obstacle ??= { kind: "positional" };
  return { value, hasConflict: merge.hasConflict, obstacle: merge.obstacle };
}

/** Whether the server stores `written` as `stored`: they differ at most in defaults and notation. */
export function isStoredAs(context: DefaultsContext, path: FieldPath, written: Value, stored: Value): boolean {
  return equalValues(written, stored) || findNotationDifferences(context, path, stored, written) !== undefined;
}

export function findMergeKeys({ kind }: DefaultsContext, listPath: FieldPath): readonly string[] | undefined {
  const type = typeAtPath(kind.type, listPath);
  return type && resolveSchemaType(type)?.list?.keys;
}

function mergeValues(merge: Merge, { path, base, file, live }: MergeInputs): Value {
  const { context, proof } = merge;
  if (equalValues(file, live)) return file;
  const isFileUnchanged = base !== undefined && equalValues(base, file);
  if (proof === "applied" && base !== undefined && isStoredAs(context, path, base, live)) return file;
  if (proof === "applied" && isFileUnchanged) return live;
  const merged = mergeCollections(merge, { path, base, file, live });
  if (merged !== undefined) {
    if (!hasChildren(merged) && hasChildren(file) && hasChildren(live)) merge.obstacle ??= { kind: "empties", path };
    return merged;
  }
  if (proof === "likely" && isFileUnchanged) return live;
  if (proof !== "none" && isMultiLineText(base) && typeof file === "string" && typeof live === "string")
    return mergeTexts(merge, base, file, live);
  merge.hasConflict ||= !isStoredAs(context, path, file, live);
  return file;
}

/** A text is merged whole or not at all, since a part of the other side's change may be invalid alone. */
function mergeTexts(merge: Merge, base: string, file: string, live: string): string {
  const result = mergeLines(base, file, live);
  if ("text" in result) {
    merge.hasConflict ||= addsSettingTwice(base, file, live);
    return result.text;
  }
  merge.hasConflict = true;
  merge.obstacle ??= { kind: result.obstacle };
  return file;
}

function mergeCollections(merge: Merge, { path, base, file, live }: MergeInputs): Value | undefined {
  if (isMap(file) && isMap(live)) return mergeMaps(merge, { path, base: asMap(base), file, live });
  if (!isList(file) || !isList(live)) return undefined;
  if (!holdsArguments(path)) return mergeLists(merge, { path, base: listAt(base), file, live });
  const args = { base: joinFlagPairs(listAt(base)), file: joinFlagPairs(file), live: joinFlagPairs(live) };
  const merged = mergeLists(merge, { path, ...args });
  merge.hasUnmergedArguments ||= merged === undefined;
  return merged && splitFlagPairs(merged);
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

/**
 * Merges three versions of a list. Undefined for `args` or `command` if the merge could change the meaning of a
 * positional argument.
 */
function mergeLists(merge: Merge, { path, base = [], file, live }: MergeInputs<ValueList>): ValueList | undefined {
  const itemPath: FieldPath = [...path, { kind: "index", index: 0 }];
  const items = alignItems(base, file, live, {
    knowsBase: merge.proof !== "none",
    mergeKeys: findMergeKeys(merge.context, path),
  });
  const valuesByItem = new Map<ItemIndexes, Value>();
  for (const item of items) {
    const value = mergeItem(merge, itemPath, base[item.base], file[item.file], live[item.live]);
    if (value !== undefined) valuesByItem.set(item, value);
  }
  const takesLiveOrder =
    merge.proof === "applied" && !haveSameOrder(items, "base", "live") && haveSameOrder(items, "base", "file");
  if (holdsArguments(path)) {
    const takenChanges = items.filter((item) => valuesByItem.has(item) !== item.file >= 0);
    // Only a self-contained flag can be inserted into or removed from an argument list: `--name=value`, a joined pair,
    // or a bare flag if all arguments are flags, so that none can be its value.
    const hasOnlyFlags = [...base, ...file, ...live].every(isFlag);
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

/**
 * Sorts the merged items in the order of the `leader` list. An item that `leader` lacks is inserted before the first
 * item that comes after it in the `follower` list.
 */
function orderItems(items: readonly ItemIndexes[], leader: Side, follower: Side): readonly ItemIndexes[] {
  const leaders = items.filter((item) => item[leader] >= 0).toSorted((a, b) => a[leader] - b[leader]);
  // The next item to insert is the last one of `pending`.
  const pending = items.filter((item) => item[leader] < 0).toSorted((a, b) => b[follower] - a[follower]);
  const ordered: ItemIndexes[] = [];
  for (const item of leaders) {
    for (let next = pending.at(-1); next !== undefined && next[follower] < item[follower]; next = pending.at(-1)) {
      ordered.push(next);
      pending.pop();
    }
    ordered.push(item);
  }
  return [...ordered, ...pending.reverse()];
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
