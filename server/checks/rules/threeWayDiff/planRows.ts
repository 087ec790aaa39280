/** Reduces an object's three-way diff to the rows that a plan shows, which outlive the snapshot. */

import { equalPaths, type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { isCollection, listAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { printContent } from "../../../../shared/hunks/pairItems.ts";
import { differsOnlyInNotation, findNotationDifferences } from "../../../../shared/ownership/model/compareValues.ts";
import type { Severity } from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findConflict } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { mayGoWithAdoptedEntry } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { joinRows, type RowField } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import {
  type DifferingField,
  listReorderedLists,
  splitDifference,
} from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { findFieldBase, mayHaveBeenApplied } from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import {
  type FieldConflict,
  predict,
  predictObjectAfterApply,
} from "../../../../shared/ownership/prediction/predict.ts";
import {
  dependsOnUnknownValue,
  isLeftToLaterCopy,
  touchesInvalidField,
} from "../../../../shared/ownership/prediction/threeWayDiff/doubt.ts";
import { judgeRow, readStoredBase } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import {
  type DiffRow,
  listDiffRows,
  predictStoredResult,
} from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { toStoredObject } from "../../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { getsNewValue } from "../../../../shared/ownership/prediction/unknownInputs.ts";
import { describeNestedNotation } from "../../../../shared/ownership/wording/changeText.ts";
import { containerListNames, findContainerIndex } from "../../../../shared/ownership/wording/fieldNames.ts";
import { formatOwnerNames } from "../../../../shared/ownership/wording/words.ts";
import type { SchemaType } from "../../../../shared/schema/model.ts";
import { identifyPath, listCopiesAtPath, typeAtPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { isDeclaredElsewhere, leavesOwnItems, needsWholeFile, rateRow } from "./severity.ts";

/**
 * - `conflicts`: the apply fails on this field.
 * - `undoes`: it reverts a change that was made in the cluster.
 * - `overwrites`: it replaces another manager's value, and nothing shows which side changed.
 * - `changes`: it changes the field, and takes nothing from anybody.
 * - `may-change`: that depends on something unknown.
 * - `not-arriving`: the user's edit does not reach the cluster.
 * - `stays`: it leaves a value that is not the file's.
 */
export type RowEffect = "conflicts" | "undoes" | "overwrites" | "changes" | "may-change" | "not-arriving" | "stays";

/** One field or list item, from its live value to that after the apply. The values of a Secret are masked. */
export interface PlanRow extends DifferingField {
  readonly effect: RowEffect;
  /** The other field managers that own the live value. */
  readonly managers?: readonly string[];
  /** Who set the live value, as a sentence names them. */
  readonly author?: string | undefined;
  /** For a contested row: the value that was last applied, if that is known. It tells whose each part of a list is. */
  readonly base?: Value | undefined;
  /** Set for a contested row whose two values differ only in their notation, such as 4Gi and 4096Mi. */
  readonly isSameValue?: boolean;
  /** Set if the field is in one of several containers of a pod. */
  readonly hasOtherContainers?: true | undefined;
  /** Set for an addition that has no base, so that it may as well put back what was removed in the cluster. */
  readonly lacksBase?: true;
  /** Shown instead of the values, which are then undefined. */
  readonly summary?: string;
}

/** Undefined if the result of the apply is not known. */
export function listPlanRows(snapshot: Snapshot): readonly PlanRow[] | undefined {
  const liveObject = getUpToDateLiveObject(snapshot.live);
  if (liveObject === undefined || predictObjectAfterApply(snapshot) === undefined) return undefined;
  const repeatedItems = predict(snapshot).conflicts.filter(({ hasCopies }) => hasCopies);
  const diffRows = listDiffRows(snapshot).filter(
    (row) => !repeatedItems.some(({ path }) => isAtOrBelow(row.path, path)),
  );
  const rows = [
    ...repeatedItems.flatMap((conflict) => listRowsOfCopies(snapshot, conflict)),
    ...[...groupBy(diffRows, (row) => findEffect(snapshot, row))].flatMap(([effect, group]) =>
      effect === undefined ? [] : joinRows(snapshot, group).flatMap((field) => toPlanRows(snapshot, field, effect)),
    ),
  ];
  const whole = { path: [], before: liveObject, after: predictStoredResult(snapshot) };
  const { type } = snapshot.kind;
  const orderRows = listReorderedLists(whole, type).map(({ path }) => createSummaryRow(path, "new order"));
  return [...withoutRepeatedRows(rows), ...orderRows].map((row) => ({
    ...row,
    ...markOtherContainers([whole.before, whole.after], row.path, type),
  }));
}

/** The three-way diff pairs the copies of an item by position, which would show the one that stays as the one that goes. */
function listRowsOfCopies(snapshot: Snapshot, { path, managers }: FieldConflict): readonly PlanRow[] {
  const { type } = snapshot.kind;
  const liveObject = getUpToDateLiveObject(snapshot.live) ?? null;
  const [before, after] = [toStoredObject(snapshot, liveObject, liveObject), predictStoredResult(snapshot)].map(
    (object) => listCopiesAtPath(object, path, type),
  );
  const listPath = path.slice(0, -1);
  const differences = splitDifference({ path: listPath, before, after }, typeAtPath(type, listPath), () => true);
  return Array.from(differences, (difference) => ({
    ...difference,
    effect: "conflicts",
    managers: [...new Set(managers.map(({ manager }) => manager))],
    author: formatOwnerNames(snapshot, managers),
  }));
}

/** The rows of an object that has no three-way diff, such as one of which only two renderings are known. */
export function listRowsBetween(before: Value, after: Value, type: SchemaType): readonly PlanRow[] {
  const differences = splitDifference({ path: [], before, after }, type, () => true);
  return Array.from(differences, (difference) => ({
    ...difference,
    effect: "changes",
    ...markOtherContainers([before, after], difference.path, type),
  }));
}

/** Looks for a second container, or init container, beside that of a field in any version of its object. */
export function markOtherContainers(
  objects: readonly (Value | undefined)[],
  path: FieldPath,
  type: SchemaType,
): Pick<PlanRow, "hasOtherContainers"> {
  const containerIndex = findContainerIndex(path);
  if (containerIndex < 0) return {};
  const hasSeveral = objects.some((object) => {
    const pod = valueAtPath(object, path.slice(0, containerIndex - 1), type);
    return containerListNames.flatMap((name) => listAt(pod, name)).length > 1;
  });
  return hasSeveral ? { hasOtherContainers: true } : {};
}

export function createSummaryRow(path: FieldPath, summary: string): PlanRow {
  return { path, effect: "changes", before: undefined, after: undefined, summary };
}

export function staysAsLive({ effect }: PlanRow): boolean {
  return effect === "stays" || effect === "not-arriving";
}

export function isContestedRow({ effect }: Pick<PlanRow, "effect">): boolean {
  return effect === "conflicts" || effect === "undoes" || effect === "overwrites";
}

function findEffect(snapshot: Snapshot, row: DiffRow): RowEffect | undefined {
  if (row.conflict !== undefined && findConflict(snapshot, row.path) !== undefined) return "conflicts";
  if (isLeftToLaterCopy(snapshot, row) || isDeclaredElsewhere(snapshot, row)) return undefined;
  const severity = rateRow(snapshot, row);
  const outcome = judgeRow(snapshot, row);
  if (isInventedByRefusal(snapshot, row, severity)) return undefined;
  if (!row.isChanged) {
    if (severity !== undefined && mayGoWithAdoptedEntry(snapshot, row)) return "may-change";
    const isLost = severity === "warning" || (severity === "information" && leavesOwnItems(snapshot, row));
    if (outcome === "not-arriving" && isLost) return "not-arriving";
    const isExplained = severity !== undefined || row.admission?.recurs || listOtherHolders(snapshot, row).length > 0;
    return row.isUnmet && isExplained ? "stays" : undefined;
  }
  if (dependsOnUnknownValue(snapshot, row)) return getsNewValue(snapshot, row.path) ? "changes" : "may-change";
  if (row.written === undefined && needsWholeFile(snapshot, row)) return "may-change";
  if (severity !== "warning" || outcome === "not-arriving") return "changes";
  return outcome === "undone" ? "undoes" : "overwrites";
}

/**
 * The rows of a refused manifest come from the rest of it. They say nothing of a refused field, and a field that seems
 * to be gone may only be misplaced, so a removal shows only if a finding warns of it.
 */
function isInventedByRefusal(snapshot: Snapshot, row: DiffRow, severity: Severity | undefined): boolean {
  if (predict(snapshot).verdict !== "refused") return false;
  return touchesInvalidField(snapshot, row) || (row.isChanged && row.written === undefined && severity !== "warning");
}

function toPlanRows(
  snapshot: Snapshot,
  { path, rows, managers, live }: RowField,
  effect: RowEffect,
): readonly PlanRow[] {
  const admission = rows.some((row) => row.admission?.recurs) ? "admission, probably" : undefined;
  const common = {
    path,
    effect,
    managers: [...new Set(managers.map(({ manager }) => manager))],
    author: managers.length === 0 ? admission : formatOwnerNames(snapshot, managers),
    ...(rows.some((row) => mayUndoUnseenRemoval(snapshot, row)) && { lacksBase: true as const }),
  };
  // The live value is left out too, since it may have been filled in from a Secret.
  if (rows.some((row) => dependsOnUnknownValue(snapshot, row)))
    return [{ ...createSummaryRow(path, "(known after apply)"), ...common }];
  const ownRows = rows.filter((row) => equalPaths(row.path, path));
  const planRows: PlanRow[] = ownRows.map((row) => ({
    ...common,
    before: row.theirs,
    after: effect === "may-change" && !row.isChanged ? undefined : row.result,
    ...(isContestedRow(common) && describeContest(snapshot, row)),
  }));
  if (ownRows.length < rows.length) {
    const stays = !rows[0].isChanged && effect !== "may-change";
    const after = rows[0].isChanged ? valueAtPath(predictStoredResult(snapshot), path, snapshot.kind.type) : undefined;
    planRows.unshift({ ...common, before: live, after: stays ? live : after });
  }
  return planRows;
}

/**
 * Equal copies of a list item that end alike share a row. So do the parts of an item that goes as a whole, of which
 * only some may be contested.
 */
function withoutRepeatedRows(rows: readonly PlanRow[]): readonly PlanRow[] {
  return [...groupBy(rows, ({ path }) => identifyPath(path)).values()].flatMap((atPath) => {
    if (atPath.length === 1) return atPath;
    const equalRows = groupBy(atPath, ({ before = null, after = null }) => printContent([before, after]));
    return [...equalRows.values()].map((equal) => equal.find(isContestedRow) ?? equal[0]);
  });
}

function mayUndoUnseenRemoval(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, written, theirs, isChanged } = row;
  return (
    isChanged &&
    written !== undefined &&
    theirs === undefined &&
    rateRow(snapshot, row) === undefined &&
    mayHaveBeenApplied(snapshot, path)
  );
}

/** The stored result may have the live spelling, so a row of equal values shows that of the file. */
function describeContest(snapshot: Snapshot, row: DiffRow): Partial<PlanRow> {
  const base = findLastApplied(snapshot, row);
  const { path, theirs = null, written = null } = row;
  if (!differsOnlyInNotation(snapshot, { path, live: row.theirs, sent: row.written })) return { base };
  if (!isCollection(theirs)) return { base, after: written, isSameValue: true };
  // A diff would show a default as a removal.
  const notation = describeNestedNotation(findNotationDifferences(snapshot, path, theirs, written) ?? []);
  return { before: undefined, after: undefined, isSameValue: true, summary: `${notation}; force changes no value` };
}

function findLastApplied(snapshot: Snapshot, row: DiffRow): Value | undefined {
  const base = findFieldBase(snapshot, row.path);
  return base.kind === "proven" ? readStoredBase(snapshot, row, base) : undefined;
}
