/** Compares a row of the three-way diff with its base, to tell whose change the apply carries out, undoes or loses. */

import { endsInMergeKey, type FieldPath } from "../../../fieldpath/pathElement.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { isCollection, isMap } from "../../../fieldpath/value.ts";
import type { Hunk, Versions } from "../../../hunks/hunks.ts";
import { listHunks } from "../../../hunks/hunks.ts";
import { listLeaves } from "../../../hunks/pairItems.ts";
import { compareLiveValueWithDefault } from "../../model/defaults.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import type { ProvenBase } from "../history/fieldBase.ts";
import { findFieldBase, findRemoval, listPossibleBases } from "../history/fieldBase.ts";
import { listIgnoredParts, weighIgnoredEdit } from "../history/ignoredEdits.ts";
import { memoizeByHistory } from "../history/memoizeByHistory.ts";
import { hasOnlyOwnChanges, isEditedByUser } from "../history/mergeBase.ts";
import { findMergeKeys } from "../history/threeWayMerge.ts";
import { listOtherHolders } from "../otherHolders.ts";
import { isAddedByDeployer } from "../sentObject.ts";
import { isRowInDoubt } from "./doubt.ts";
import { mayBeLostByLastPatch } from "./lostByPatch.ts";
import type { DiffRow } from "./rows.ts";
import { readRowValue } from "./rows.ts";
import { getStoredManifest, isSameStoredValue } from "./storedForm.ts";
/**
 * - `arrives`: the apply makes the user's change, and undoes nobody's.
 * - `undone`: it reverts a change that was made in the cluster.
 * - `not-arriving`: the user's edit does not reach the cluster.
 * - `unattributed`: it changes the field, and the evidence does not show whose change that is.
 * - `differs`: it leaves a value that is not the file's.
 */
export type RowOutcome = "arrives" | "undone" | "not-arriving" | "unattributed" | "differs";

export const judgeRow: (snapshot: Snapshot, row: DiffRow) => RowOutcome = memoizeByHistory((snapshot, row) => {
  const { admission } = row;
  // The live value is then the last apply's own result, so nobody's change is at stake.
  if (admission?.recurs && admission.isEdited === row.isChanged) return row.isChanged ? "arrives" : "differs";
  if (row.isUnmet && losesEdit(snapshot, row) && !isRowInDoubt(snapshot, row)) return "not-arriving";
  if (!row.isChanged) return "differs";
  if (isRowInDoubt(snapshot, row)) return "unattributed";
  const outcome = judgeChange(snapshot, row);
  return outcome === "arrives" && restoresRemovedValue(snapshot, row) ? "unattributed" : outcome;
});

/**
 * Whether the result of an atomic list or map has a value of a possible base that the live one lacks. Which list items
 * correspond is a guess, so what counts as the user's new item may be their edit of one that was removed in the cluster.
 */
export function restoresRemovedValue(snapshot: Snapshot, { path, theirs, result }: DiffRow): boolean {
  if (!isCollection(theirs) || !isCollection(result)) return false;
  const baseLeaves = new Set(listPossibleBases(snapshot, path).flatMap((value) => listLeaves(value)));
  const liveLeaves = new Set(listLeaves(theirs));
  return listLeaves(result).some((leaf) => baseLeaves.has(leaf) && !liveLeaves.has(leaf));
}

/**
 * Whether the live value of a removed field is the user's alone, or still has an applied key, item or line beside the
 * others' changes. An item's merge key does not count, since the others' parts of the item need it.
 */
export function holdsOwnPart(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, theirs } = row;
  if (theirs === undefined || endsInMergeKey(path)) return false;
  if (judgeRow(snapshot, row) === "arrives") return listOtherHolders(snapshot, row).length === 0;
  const appliedParts = new Set(listPossibleBases(snapshot, path).flatMap(listParts));
  return listParts(theirs).some((part) => appliedParts.has(part));
}

function listParts(value: Value): readonly string[] {
  return typeof value === "string" ? value.split("\n").filter((line) => line.trim() !== "") : listLeaves(value);
}

function losesEdit(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, ordinal, written, mine, result, admission } = row;
  if (admission?.isEdited && !row.isChanged && written !== undefined)
    return hasChangeBy("me", snapshot, path, { base: admission.sent, file: mine, live: result });
  const ignoredParts = listIgnoredParts(snapshot, path);
  if (ignoredParts.length > 0) return ignoredParts.some((part) => weighIgnoredEdit(snapshot, part) === "proven");
  if (written === undefined && ordinal === 0) return result !== undefined && findRemoval(snapshot, path) !== undefined;
  const base = findFieldBase(snapshot, path);
  if (base.kind === "unproven") return isEditedByUser(snapshot, path);
  // An empty map has no stored form, but still asks only for the removal of the user's own keys.
  const file = mine ?? (isMap(written) && written.size === 0 ? written : undefined);
  return hasChangeBy("me", snapshot, path, { base: readStoredBase(snapshot, row, base), file, live: result });
}

function judgeChange(snapshot: Snapshot, row: DiffRow): RowOutcome {
  const { path, written, mine, theirs, result } = row;
  if (written === undefined && isAddedByDeployer(snapshot, path)) return "unattributed";
  const base = findFieldBase(snapshot, path);
  if (base.kind === "unproven")
    return hasOnlyOwnChanges(snapshot, { path, live: theirs, sent: result }) ? "arrives" : "unattributed";
  // A field that was never applied looks the same as one that was removed in the cluster.
  if (base.mayBeUnapplied && theirs === undefined) return "unattributed";
  const storedBase = readStoredBase(snapshot, row, base);
  if (base.value === null && theirs !== undefined && !isSameStoredValue(snapshot, path, storedBase, theirs)) {
    // The server may have filled it in, as it does a node port.
    if (compareLiveValueWithDefault(snapshot, path) !== "other") return "unattributed";
  }
  // "Undone" needs another write, and a live value that is still the last applied one shows none.
  if (isSameStoredValue(snapshot, path, storedBase, theirs))
    return written !== undefined && row.isUnmet ? "not-arriving" : "arrives";
  if (mayBeLostByLastPatch(snapshot, row)) return "unattributed";
  const isUndone =
    isSameStoredValue(snapshot, path, mine, storedBase) ||
    hasChangeBy("them", snapshot, path, { base: storedBase, file: result, live: theirs });
  return isUndone ? "undone" : "arrives";
}

/** Whether one side made any of the hunks in which two values differ. An atomic list may have changes of both. */
function hasChangeBy(
  side: "me" | "them",
  snapshot: Snapshot,
  path: FieldPath,
  { base, file, live }: Versions,
): boolean {
  if (isSameStoredValue(snapshot, path, base, side === "me" ? file : live)) return false;
  const hunks = listHunks(
    { base: base ?? null, file, live },
    {
      findMergeKeys: (listPath) => findMergeKeys(snapshot, [...path, ...listPath]),
      isStoredAs: (innerPath, a, b) => isSameStoredValue(snapshot, [...path, ...innerPath], a, b),
    },
  );
  return hunks.some((hunk) => !movesOnlyAddedItem(hunk) && hunk.changedBy !== (side === "me" ? "them" : "me"));
}

/** For a hunk with a known base: whether both sides keep the order of its items, and put a new one in different places. */
export function movesOnlyAddedItem({ kind, changedBy }: Hunk): boolean {
  return kind === "order" && changedBy === "unknown";
}

export function readStoredBase(snapshot: Snapshot, row: DiffRow, { manifest }: ProvenBase): Value | undefined {
  return readRowValue(snapshot, getStoredManifest(snapshot, manifest), row);
}
