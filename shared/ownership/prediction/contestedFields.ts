/** Lists the fields of other managers that an apply conflicts on, or takes from them silently. */

import { isListMergedByPatch } from "../../clientside/patching.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import { isList, isMap, type Value, valueAt } from "../../fieldpath/value.ts";
import { findExistingPathPrefix, valueAtPath } from "../../typed/atPath.ts";
import { memoize } from "../../util/collections.ts";
import { differsOnlyInNotation, findNotationDifferences } from "../model/compareValues.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { overwritesOnlyEmptyTemplates } from "./generatorTemplates.ts";
import { findBase } from "./history/base.ts";
import { listOtherHolders } from "./otherHolders.ts";
import { maySendLiveValue } from "./placeholderValues.ts";
import { type FieldConflict, predict } from "./predict.ts";
import { listDiffRows } from "./threeWayDiff/rows.ts";

/**
 * The fields that an apply silently takes from other managers. A forced apply takes those that would otherwise
 * conflict, excluding the applier's own entries. A client-side apply takes every field it changes. Empty if the apply
 * is rejected.
 */
export const listOverwrittenFields: (snapshot: Snapshot) => readonly FieldConflict[] = memoize((snapshot) =>
  findOverwrittenFields(snapshot).filter((field) => !overwritesOnlyEmptyTemplates(snapshot, field)),
);

function findOverwrittenFields(snapshot: Snapshot): readonly FieldConflict[] {
  const { applier } = snapshot;
  if (!applier.decided || predict(snapshot).verdict === "refused") return [];
  if (applier.with !== "server-side") return findOverwrittenByPatch(snapshot);
  if (applier.force !== true) return [];
  return listDiffRows(snapshot).flatMap(({ conflict }) =>
    conflict !== undefined && listOtherHolders(snapshot, { holders: conflict.managers }).length > 0 ? conflict : [],
  );
}

/** Whether the field's managers are not this applier, and have a value that means something else than the file's. */
export function differsFromOthers(snapshot: Snapshot, conflict: FieldConflict): boolean {
  const others = listOtherHolders(snapshot, { holders: conflict.managers });
  return others.length === conflict.managers.length && !differsOnlyInNotation(snapshot, conflict);
}

/** Selects the rows that a patch overwrites. A replaced list is reported as a whole if other managers lose items. */
function findOverwrittenByPatch(snapshot: Snapshot): readonly FieldConflict[] {
  const { live, object, kind } = snapshot;
  const { result } = predict(snapshot);
  if (live.state !== "live" || result === undefined) return [];
  const overwrittenByPath = new Map<string, FieldConflict>();
  for (const row of listDiffRows(snapshot).filter(({ isChanged }) => isChanged)) {
    const managers = listOtherHolders(snapshot, row);
    const path = managers.length === 0 ? undefined : findOverwritingPath(snapshot, row.path);
    if (path === undefined) continue;
    const liveValue = valueAtPath(live.live.object, path, kind.type);
    const storedValue = valueAtPath(result.object, path, kind.type);
    // An empty string or list is not stored as such, but still overwrites the live value.
    const sentValue = storedValue ?? valueAtPath(object.value, path, kind.type) ?? storedValue;
    if (maySendLiveValue(snapshot, path, liveValue, managers)) continue;
    if (liveValue === undefined || sentValue === undefined) continue;
    const lastApplied = valueAtPath(findBase(snapshot).record, path, kind.type);
    if (onlyAddsNewKeys(liveValue, sentValue, lastApplied)) continue;
    if (findNotationDifferences(snapshot, path, liveValue, sentValue)) continue;
    const owners = [...new Set([...(overwrittenByPath.get(printPath(path))?.managers ?? []), ...managers])];
    overwrittenByPath.set(printPath(path), {
      path,
      managers: owners,
      live: liveValue,
      sent: sentValue,
      certainty: { kind: "certain" },
    });
  }
  return [...overwrittenByPath.values()];
}

/**
 * The manifest's field that overwrites a live leaf. A leaf that the manifest lacks is removed rather than overwritten,
 * unless it is inside a list that the patch replaces as a whole.
 */
function findOverwritingPath({ object, kind }: Snapshot, leaf: FieldPath): FieldPath | undefined {
  const writtenPath = findExistingPathPrefix(object.value, leaf, kind.type);
  if (writtenPath.length === leaf.length) return leaf;
  return writtenPath
    .map((_, index) => writtenPath.slice(0, index + 1))
    .findLast((path) => isList(valueAtPath(object.value, path, kind.type)) && !isListMergedByPatch(kind.type, path));
}

/**
 * Whether a change only adds keys to a map, which takes nothing from other managers. A key that the last apply had is
 * not new: another manager removed it, and adding it again reverts that.
 */
function onlyAddsNewKeys(valueBefore: Value, valueAfter: Value, lastApplied: Value | undefined): boolean {
  if (!isMap(valueBefore) || !isMap(valueAfter)) return false;
  const keepsAllEntries = [...valueBefore].every(([key, value]) => equalValues(value, valueAfter.get(key) ?? null));
  return (
    keepsAllEntries &&
    [...valueAfter.keys()].every((key) => valueBefore.has(key) || valueAt(lastApplied, key) === undefined)
  );
}

/** A field that causes a conflict or is silently taken from other managers. */
export interface ContestedField {
  readonly conflict: FieldConflict;
  /** True if the apply takes the field instead of failing. */
  readonly taken: boolean;
}

/** The conflicts, followed by the fields that the apply silently overwrites. */
export function listContestedFields(snapshot: Snapshot): readonly FieldConflict[] {
  return [...predict(snapshot).conflicts, ...listOverwrittenFields(snapshot)];
}

/** The conflict or silent overwrite at a path, if any. */
export function findContestedField(snapshot: Snapshot, path: FieldPath): ContestedField | undefined {
  return indexContestedFields(snapshot).get(printPath(path));
}

/** The conflict that fails the apply at a path, if any. */
export function findConflict(snapshot: Snapshot, path: FieldPath): FieldConflict | undefined {
  const contestedField = findContestedField(snapshot, path);
  return contestedField?.taken === false ? contestedField.conflict : undefined;
}

const indexContestedFields = memoize((snapshot: Snapshot): ReadonlyMap<string, ContestedField> => {
  const overwrittenFields = listOverwrittenFields(snapshot).map((conflict) => ({ conflict, taken: true }));
  const conflictingFields = predict(snapshot).conflicts.map((conflict) => ({ conflict, taken: false }));
  return new Map(
    [...overwrittenFields, ...conflictingFields].map((contestedField) => [
      printPath(contestedField.conflict.path),
      contestedField,
    ]),
  );
});
