/** Decides by the three-way diff whether a resolution may be recommended. One that fails here is still offered. */

import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Intent } from "../../../shared/intents.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { attributeCollectionChanges } from "../../../shared/ownership/prediction/history/mergeBase.ts";
import { judgeRow } from "../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import type { DiffRow } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import {
  findRowsOf,
  getWrittenObject,
  listDiffRows,
  predictStoredResult,
  readRowValue,
} from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { isSameStoredValue } from "../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { isForeignValue, unsettlesOtherRow } from "../rules/threeWayDiff/simulatedAdvice.ts";
import type { Dispute, Proposal } from "./model.ts";
import { listProposals } from "./proposals.ts";
import { planCommands, withCommands } from "./steps.ts";

/**
 * Whether a resolution undoes no change in its own rows, unsettles no other, and deletes no value that the user's files
 * never had. `applied` is the dispute's snapshot after the resolution's steps.
 */
export function passesDiffCheck(
  { snapshot, field, leftovers }: Dispute,
  proposal: Proposal,
  applied: Snapshot,
): boolean {
  const fields = [
    field,
    ...leftovers,
    ...[...(proposal.coupled ?? []), ...(proposal.displaced ?? [])].map((path) => ({ path })),
  ];
  // A removal or an ignore rule covers only its own field. Each coupled one is left, and judged, by a step of its own.
  const leavesOneField = proposal.leaving === "removal" || proposal.leaving === "ignore-rule";
  const ownRows = new Set(findRowsOf(snapshot, leavesOneField ? [field, ...leftovers] : fields));
  const result = predictStoredResult(applied);
  const deletesForeignValue = getForeignDeletionFinder(snapshot)(applied).some(
    ({ row, isAnyway }) => ownRows.has(row) || !isAnyway,
  );
  const undoesOwnRow = [...ownRows].some((row) => undoesChange(snapshot, row, readRowValue(snapshot, result, row)));
  return !deletesForeignValue && !undoesOwnRow && !unsettlesOtherRow(snapshot, applied, fields);
}

/**
 * Lists the rows whose foreign value `applied` deletes, and whether the plain apply does that anyway. Memoized, since
 * the fields of a joint trial share it.
 */
const getForeignDeletionFinder = memoize((snapshot: Snapshot) =>
  memoize((applied: Snapshot) =>
    // A command changes the live object before the apply, so only the first three-way diff has the values that it
    // deletes.
    listDiffRows(snapshot).flatMap((row) => {
      const value = readRowValue(snapshot, predictStoredResult(applied), row);
      if (isSameStoredValue(snapshot, row.path, value, row.theirs)) return [];
      if (!isDeleted(snapshot, applied, row, value) || !isForeignValue(snapshot, row)) return [];
      return { row, isAnyway: isSameStoredValue(snapshot, row.path, value, row.result) };
    }),
  ),
);

/** Whether `value` is the forced apply's result, which reverts a change that was made in the cluster. */
function undoesChange(snapshot: Snapshot, row: DiffRow, value: Value | undefined): boolean {
  return judgeRow(snapshot, row) === "undone" && isSameStoredValue(snapshot, row.path, value, row.result);
}

/** Whether the live value goes without a replacement from the file, or loses an item that the user has not removed. */
function isDeleted(snapshot: Snapshot, applied: Snapshot, row: DiffRow, value: Value | undefined): boolean {
  if (readRowValue(applied, getWrittenObject(applied.object), row) === undefined) return true;
  return (
    (attributeCollectionChanges(snapshot, { path: row.path, live: row.theirs, sent: value })?.lacks.length ?? 0) > 0
  );
}

/**
 * Runs the gate where the steps need no edit of a text, so that even the answer to a keystroke recommends no such
 * loss. An edit is judged when it is tried.
 */
export function failsDiffCheckUntried(dispute: Dispute, intent: Intent): boolean {
  const [proposal] = listProposals(dispute, intent);
  if (proposal?.resetsOnce) return true;
  if (proposal === undefined || (proposal.writes ?? proposal.leaving) !== undefined) return false;
  const { snapshot, field } = dispute;
  if (proposal.liveChange === undefined) {
    // The three-way diff already shows the result of a forced apply.
    const rows = dispute.kind === "lost-item" ? [] : findRowsOf(snapshot, [field]);
    return rows.some(
      (row) =>
        undoesChange(snapshot, row, row.result) ||
        (row.isChanged && isDeleted(snapshot, snapshot, row, row.result) && isForeignValue(snapshot, row)),
    );
  }
  const [command] = planCommands(snapshot, [proposal.liveChange]) ?? [];
  const applied = command && getSnapshotAfterCommand(snapshot)(command);
  return applied !== undefined && !passesDiffCheck(dispute, proposal, applied);
}

/** Memoized, since all conflicts with one former deployer share a command. */
const getSnapshotAfterCommand = memoize((snapshot: Snapshot) =>
  memoize((command: AdvisedCommand) => withCommands(snapshot, [command])),
);
