/** Judges advice by the three-way diffs before and after it. A finding with rows can carry no other advice. */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { compareLiveValueWithDefault, wasSentEmpty } from "../../../../shared/ownership/model/defaults.ts";
import type { Advice } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isMetadataAddedByManager } from "../../../../shared/ownership/owners/deployers.ts";
import { findDeprecatedAlias } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { findFieldBase, isSameValue, wasInFiles } from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import { predictObjectAfterApply } from "../../../../shared/ownership/prediction/predict.ts";
import { isAddedByDeployer } from "../../../../shared/ownership/prediction/sentObject.ts";
import { judgeRow } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import {
  findRowsOf,
  listDiffRows,
  predictStoredResult,
  readRowValue,
} from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { isSameStoredValue } from "../../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { listRefusedFields } from "../../../../shared/ownership/refusals/outcome.ts";
import { memoize } from "../../../../shared/util/collections.ts";

declare const isSimulatedAdvice: unique symbol;

/** Advice that has passed its simulation. Only `acceptAdvice` makes one. */
export type SimulatedAdvice = Pick<Advice, "advice" | "command"> & { readonly [isSimulatedAdvice]: true };

/**
 * Returns the advice if `after`, the snapshot once it was followed, settles the fields and unsettles no other.
 * `coveredFields` have the same advice in findings of their own.
 */
export function acceptAdvice(
  before: Snapshot,
  after: Snapshot | undefined,
  fields: readonly { readonly path: FieldPath }[],
  advice: Pick<Advice, "advice" | "command">,
  coveredFields: typeof fields = [],
): SimulatedAdvice | undefined {
  if (after === undefined || predictObjectAfterApply(after) === undefined) return undefined;
  if (listRefusedFields(after).length > listRefusedFields(before).length) return undefined;
  const changedRows = findRowsOf(before, fields).filter(({ isChanged }) => isChanged);
  const isSettled =
    changedRows.length > 0
      ? findRowsOf(after, changedRows).every(({ isChanged }) => !isChanged)
      : findRowsOf(after, fields).every(({ isUnmet }) => !isUnmet);
  return isSettled && !unsettlesOtherRow(before, after, [...fields, ...coveredFields])
    ? (advice as SimulatedAdvice)
    : undefined;
}

/**
 * Whether settling `fields` changes the result of another field for the worse: it undoes a change that the plain apply
 * leaves, or stops an edit that the plain apply delivers.
 */
export function unsettlesOtherRow(
  before: Snapshot,
  after: Snapshot,
  fields: readonly { readonly path: FieldPath }[],
): boolean {
  const ownRows = new Set(findRowsOf(after, fields));
  return getUnsettledRowFinder(before)(after).some((row) => !ownRows.has(row));
}

/** Memoized, since the fields of a joint trial share both snapshots. */
const getUnsettledRowFinder = memoize((before: Snapshot) =>
  memoize((after: Snapshot) =>
    listDiffRows(after).filter((row) => {
      const plainValue = readRowValue(before, predictStoredResult(before), row);
      if (isSameStoredValue(before, row.path, plainValue, row.result)) return false;
      // Deleting what the user has removed from the file completes their edit.
      if (row.written === undefined && row.isChanged) return isForeignValue(before, row);
      return ["undone", "not-arriving"].includes(judgeRow(after, row));
    }),
  ),
);

/** Whether a live value was in no known version of the user's files, and was not filled in by the server or a tool. */
export function isForeignValue(snapshot: Snapshot, { path, theirs, written }: DiffRow): boolean {
  const { live } = snapshot;
  if (theirs === undefined || live.state !== "live" || wasSentEmpty(snapshot, path)) return false;
  if (compareLiveValueWithDefault(snapshot, path) === "default" && findDeprecatedAlias(snapshot, path) === undefined)
    return false;
  const isTrackingKeyOf = ({ manager, fields }: ManagedFieldsEntry): boolean =>
    has(fields, path) && isMetadataAddedByManager(manager, path);
  if (isAddedByDeployer(snapshot, path) || live.live.managedFields.some(isTrackingKeyOf)) return false;
  const base = findFieldBase(snapshot, path);
  const ownValues = [written ?? null, base.kind === "proven" ? base.value : null];
  return !ownValues.some((value) => isSameValue(snapshot, path, value, theirs)) && !wasInFiles(snapshot, path, theirs);
}
