/**
 * Separates the user's changes of a field from those of other managers, and merges both. All results depend on
 * `findFieldBase`.
 */

import { equalValues, isSubsetOf } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { isList, isMap, stringAt, type Value, type ValueList } from "../../../fieldpath/value.ts";
import { isTooLargeToMerge } from "../../../hunks/hunks.ts";
import { isMultiLineText } from "../../../hunks/lines.ts";
import { pairItems } from "../../../hunks/pairItems.ts";
import { memoize } from "../../../util/collections.ts";
import { findNotationDifferences } from "../../model/compareValues.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../model/snapshot.ts";
import { type CollectionChanges, compareCollections, type FieldValueChange } from "../../wording/changeText.ts";
import { getsNewValue } from "../unknownInputs.ts";
import { readStoredValue } from "./earlierVersions.ts";
import { findFieldBase, isSameValue } from "./fieldBase.ts";
import { memoizeByHistory } from "./memoizeByHistory.ts";
import { type BaseProof, type MergeResult, mergeThreeWays } from "./threeWayMerge.ts";

/**
 * Whether the user has edited the field, meaning that it differs from its base, or from each candidate for it.
 *
 * In a file that was exported from the current live object (same resourceVersion), every field counts as edited.
 */
export const isEditedByUser: (snapshot: Snapshot, path: FieldPath) => boolean = memoizeByHistory((snapshot, path) => {
  const { object, live } = snapshot;
  const version = stringAt(object.value, "metadata", "resourceVersion");
  if (version !== undefined && version === stringAt(getUpToDateLiveObject(live), "metadata", "resourceVersion"))
    return true;
  const value = readStoredValue(snapshot, object.value, path);
  // A generated value differs from its base without any edit.
  if (typeof value === "string" && getsNewValue(snapshot, path)) return false;
  const base = findFieldBase(snapshot, path);
  const bases = base.kind === "proven" ? [base.value] : base.candidates;
  return bases.length > 0 && !bases.some((candidate) => isSameValue(snapshot, path, candidate, value));
});

/**
 * Whether the user may have changed this field in the file. Without a proven base, any item or key that only the file
 * has counts as such a change.
 */
export function hasOwnChange(snapshot: Snapshot, change: FieldValueChange): boolean {
  const { path } = change;
  if (isEditedByUser(snapshot, path) || mayHaveUnappliedEdit(snapshot, path)) return true;
  return findFieldBase(snapshot, path).kind === "unproven" && (compareSides(change)?.addedNames.length ?? 0) > 0;
}

const compareSides = memoize(({ live, sent }: FieldValueChange) => compareCollections(live, sent));

/** Whether the base is not proven, and one of the commits that may be the base differs from the file here. */
export function mayHaveUnappliedEdit(snapshot: Snapshot, path: FieldPath): boolean {
  const value = readStoredValue(snapshot, snapshot.object.value, path);
  const base = findFieldBase(snapshot, path);
  return (
    base.kind === "unproven" && base.candidates.some((candidate) => !isSameValue(snapshot, path, candidate, value))
  );
}

/** Whether the file differs from an earlier base only by what may be a hotfix that was kept and applied. */
export function mayOnlyKeepHotfix(snapshot: Snapshot, path: FieldPath): boolean {
  const base = findFieldBase(snapshot, path);
  return base.kind === "unproven" && base.mayBeKept === true && !isEditedByUser(snapshot, path);
}

interface MergeBase {
  readonly base: Value;
  readonly proof: BaseProof;
}

/** The field's base as a merge may use it. Without its oldest candidate, a merge would restore what the user removed. */
const findMergeBase = memoizeByHistory((snapshot, { path, live, sent = null }: FieldValueChange): MergeBase => {
  const fieldBase = findFieldBase(snapshot, path);
  const base = fieldBase.kind === "proven" ? fieldBase.value : fieldBase.candidates.at(-1);
  if (base === undefined || [base, live, sent].some(isTooLargeToMerge)) return { base: null, proof: "none" };
  if (fieldBase.kind === "proven") return { base, proof: "applied" };
  // Any earlier version of a text would merge cleanly with some result, so only a proven one is used.
  if (typeof sent === "string") return { base: null, proof: "none" };
  // A candidate that equals the file is no evidence, since the user's edit may be older than it.
  const items = toItems(base);
  const fits = !equalValues(base, sent) && pairItems(items, toItems(live)).size === items.length;
  return { base, proof: fits ? "likely" : "none" };
});

/** A list's items, or a map's entries as named items. */
function toItems(value: Value | undefined): ValueList {
  if (!isMap(value)) return isList(value) ? value : [];
  return [...value].map(
    ([name, entry]) =>
      new Map<string, Value>([
        ["name", name],
        ["value", entry],
      ]),
  );
}

/** Merges the other managers' changes into the file's list, map or text; undefined for other values. */
export const mergeChange: (snapshot: Snapshot, change: FieldValueChange) => MergeResult | undefined =
  memoizeByHistory(computeMerge);

function computeMerge(snapshot: Snapshot, change: FieldValueChange): MergeResult | undefined {
  const { path, live, sent } = change;
  if (live === undefined || sent === undefined) return undefined;
  if (![isList, isMap, isMultiLineText].some((isOfType) => isOfType(live) && isOfType(sent))) return undefined;
  if (isTooLargeToMerge(live) || isTooLargeToMerge(sent))
    return { value: sent, hasConflict: true, obstacle: { kind: "tooLarge" } };
  const { base, proof } = findMergeBase(snapshot, change);
  if (typeof sent === "string" && proof === "none") return undefined;
  const result = mergeThreeWays(snapshot, { path, base, file: sent, live }, proof);
  return { ...result, hasConflict: result.hasConflict || proof !== "applied" };
}

export function mergeWithLiveValue(snapshot: Snapshot, change: FieldValueChange): Value | undefined {
  const merge = mergeChange(snapshot, change);
  return merge?.obstacle?.kind === "tooLarge" || merge?.obstacle?.kind === "overlaps" ? undefined : merge?.value;
}

/**
 * Whether the file's list, map or text already includes every change that other managers made, as it does after a
 * merge. Applying the file then makes only the user's own changes.
 */
export function hasOnlyOwnChanges(snapshot: Snapshot, change: FieldValueChange): boolean {
  const { path, live = null, sent = null } = change;
  const merged = mergeWithLiveValue(snapshot, change);
  if (merged === undefined || findNotationDifferences(snapshot, path, live, sent) !== undefined) return false;
  if (!equalValues(merged, sent) && findNotationDifferences(snapshot, path, merged, sent) === undefined) return false;
  if (typeof sent === "string") return mergeChange(snapshot, change)?.hasConflict === false;
  const { base, proof } = findMergeBase(snapshot, change);
  // The file wins where both sides changed the same value, which would hide another manager's change. To rule that out,
  // merge again with the live value winning, and require the same items.
  const items = toItems(merged);
  const reverseItems = toItems(mergeThreeWays(snapshot, { path, base, file: live, live: merged }, "applied").value);
  const pairs = pairItems(items, reverseItems);
  const isInReverse = (item: Value, index: number): boolean => {
    const other = reverseItems[pairs.get(index) ?? -1];
    return other !== undefined && (isSubsetOf(item, other) || isSubsetOf(other, item));
  };
  return proof !== "none" && items.length === reverseItems.length && items.every(isInReverse);
}

/**
 * `CollectionChanges` in which the items that the file lacks are split by cause. `removedNames` are those that the user
 * removed, and `lacks` has the others.
 */
export interface AttributedChanges extends CollectionChanges {
  readonly removedNames: readonly string[];
  /**
   * Whether an earlier version of the list proves that other managers added the items in `lacks`. managedFields cannot
   * prove it, because owning an atomic list does not show who added an item.
   */
  readonly isProven: boolean;
}

export const attributeCollectionChanges: (
  snapshot: Snapshot,
  change: FieldValueChange,
) => AttributedChanges | undefined = memoizeByHistory(computeAttributedChanges);

function computeAttributedChanges(snapshot: Snapshot, change: FieldValueChange): AttributedChanges | undefined {
  const changes = compareSides(change);
  if (changes === undefined || changes.lacks.length === 0)
    return changes && { ...changes, removedNames: [], isProven: false };
  const { base, proof } = findMergeBase(snapshot, change);
  const removed = new Set(compareCollections(base, change.sent)?.lacks);
  // An item name can count as both removed and added, because names are not unique. For example, the user may remove
  // one RBAC rule for pods while another manager adds a different one.
  const added = new Set(compareCollections(mergeWithLiveValue(snapshot, change), change.sent)?.lacks);
  return {
    ...changes,
    lacks: changes.lacks.filter((name) => !removed.has(name) || added.has(name)),
    removedNames: changes.lacks.filter((name) => removed.has(name)),
    isProven: proof !== "none",
  };
}
