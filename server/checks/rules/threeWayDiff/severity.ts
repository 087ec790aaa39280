/**
 * The table that says how much a row of the three-way diff matters. A rule may report a row as graver, and never as
 * milder.
 */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { isCollection, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { listLeaves } from "../../../../shared/hunks/pairItems.ts";
import { isAutoscaled } from "../../../../shared/ownership/consequences/controllers.ts";
import {
  compareLiveValueWithDefault,
  replicasPath,
  wasSentEmpty,
} from "../../../../shared/ownership/model/defaults.ts";
import type { Severity } from "../../../../shared/ownership/model/finding.ts";
import { selectGraver } from "../../../../shared/ownership/model/finding.ts";
import { findIgnoredField } from "../../../../shared/ownership/model/ignoredFields.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isSimulated } from "../../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../../shared/ownership/model/stringData.ts";
import { isEntryAdoptedByApplier, revisionAnnotation } from "../../../../shared/ownership/owners/deployers.ts";
import { isEntryOfApplier } from "../../../../shared/ownership/owners/owners.ts";
import { classifyManager, isManualEdit } from "../../../../shared/ownership/owners/roles.ts";
import { mayDifferByAdmission } from "../../../../shared/ownership/prediction/admission/changes.ts";
import {
  getManifestCompleteness,
  isPartialManifest,
  wasEverWritten,
} from "../../../../shared/ownership/prediction/completeness.ts";
import { listRemovalsInDoubt } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { lacksOnlyDroppedZeroValues } from "../../../../shared/ownership/prediction/fields/droppedZeroValues.ts";
import { isInjectedCertificate } from "../../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import { isAddition, isScaleToZero, listAddedKeys } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import {
  listKnownValues,
  wasInFilesAtLastWrite,
} from "../../../../shared/ownership/prediction/history/earlierVersions.ts";
import {
  findFieldBase,
  findRemoval,
  isRecordedInRelease,
  isSameValue,
  wasNeverCommitted,
} from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import { memoizeByHistory } from "../../../../shared/ownership/prediction/history/memoizeByHistory.ts";
import { hasOnlyOwnChanges } from "../../../../shared/ownership/prediction/history/mergeBase.ts";
import { hasSecondApply } from "../../../../shared/ownership/prediction/kubectlMigration.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import { isAddedByDeployer } from "../../../../shared/ownership/prediction/sentObject.ts";
import { isRowInDoubt } from "../../../../shared/ownership/prediction/threeWayDiff/doubt.ts";
import { mayBeLostByLastPatch } from "../../../../shared/ownership/prediction/threeWayDiff/lostByPatch.ts";
import type { RowOutcome } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { judgeRow, restoresRemovedValue } from "../../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import type { DiffRow } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findRowsOf, readRowValue } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { type FieldValueChange, listLiveOnlyFields } from "../../../../shared/ownership/wording/changeText.ts";
import { isBuiltInKind } from "../../../../shared/schema/bundled.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { isEmptySecretValue, isSecretData } from "../advice/secrets.ts";
import { categorizeField } from "../consequences/categories.ts";

interface SeverityLine {
  readonly outcomes: readonly RowOutcome[];
  readonly when?: (snapshot: Snapshot, row: DiffRow) => boolean;
  /** Undefined if nobody loses anything. */
  readonly severity: Severity | undefined;
}

/** The first line that matches decides. Each undone or not-arriving row matches one. */
const severityTable: readonly SeverityLine[] = [
  { outcomes: ["not-arriving"], when: isLeftToItsWriter, severity: "hint" },
  { outcomes: ["not-arriving"], when: isAppliedRemoval, severity: "hint" },
  { outcomes: ["not-arriving"], when: isLeftToServer, severity: "information" },
  { outcomes: ["not-arriving"], when: isPendingRevocation, severity: "warning" },
  { outcomes: ["not-arriving"], when: leavesOwnItems, severity: "information" },
  { outcomes: ["not-arriving"], when: isHandedOver, severity: "hint" },
  { outcomes: ["not-arriving"], when: mayBeAppliedRemoval, severity: "information" },
  { outcomes: ["not-arriving"], severity: "warning" },
  { outcomes: ["undone", "unattributed"], when: lacksOnlyDroppedZeroValues, severity: undefined },
  { outcomes: ["undone", "unattributed"], when: isControllersRecord, severity: "hint" },
  {
    outcomes: ["undone"],
    when: (_, { written, theirs }) => (written ?? theirs) === undefined,
    severity: "information",
  },
  { outcomes: ["undone"], when: mayUndoOwnApply, severity: "information" },
  { outcomes: ["undone"], severity: "warning" },
  { outcomes: ["unattributed"], when: mayBeLostByLastPatch, severity: "information" },
  { outcomes: ["unattributed"], when: mayEditRemovedItem, severity: "information" },
  { outcomes: ["unattributed"], when: losesOthersValue, severity: "warning" },
  { outcomes: ["unattributed"], when: losesSecretValue, severity: "warning" },
  { outcomes: ["unattributed"], when: mayHaveBeenRemoved, severity: "information" },
  { outcomes: ["unattributed"], when: restoresRemovedValue, severity: "information" },
  { outcomes: ["arrives", "unattributed"], when: isAdmissionInDoubt, severity: "information" },
  { outcomes: ["arrives", "unattributed"], when: replacesUncommittedValue, severity: "information" },
  { outcomes: ["arrives", "unattributed"], when: mayRemoveUnseenField, severity: "information" },
  { outcomes: ["differs"], when: mayKeepManualAddition, severity: "information" },
];

/** The least severity at which a row must be reported. Undefined if the plan only counts it. */
export const rateRow: (snapshot: Snapshot, row: DiffRow) => Severity | undefined = memoizeByHistory((snapshot, row) => {
  const outcome = judgeRow(snapshot, row);
  const line = severityTable.find(
    ({ outcomes, when }) => outcomes.includes(outcome) && (when?.(snapshot, row) ?? true),
  );
  if (line === undefined || isRowInDoubt(snapshot, row) || isDeclaredElsewhere(snapshot, row)) return undefined;
  return line.severity === "warning" && needsWholeFile(snapshot, row) ? "information" : line.severity;
});

/** The gravest of `severity` and those of the rows. */
export function raiseToRows(snapshot: Snapshot, severity: Severity, rows: readonly DiffRow[]): Severity {
  if (severity === "error" || severity === "warning") return severity;
  return rows.flatMap((row) => rateRow(snapshot, row) ?? []).reduce(selectGraver, severity);
}

/** Whether the apply changes this field only as the user has edited it, and so undoes nobody's change. */
export function makesOnlyOwnChange(snapshot: Snapshot, field: FieldValueChange): boolean {
  const rows = findRowsOf(snapshot, [field]).filter(({ isChanged }) => isChanged);
  const arrives = rows.length > 0 && rows.every((row) => judgeRow(snapshot, row) === "arrives");
  return arrives || hasOnlyOwnChanges(snapshot, field);
}

/** Whether the file omits a field that is known to be filled in on every cluster, as replicas are by an autoscaler. */
export function isLeftToItsWriter(snapshot: Snapshot, row: DiffRow): boolean {
  if (row.written !== undefined) return false;
  const holders = listOtherHolders(snapshot, row);
  if (equalPaths(row.path, replicasPath)) return isAutoscaled(snapshot, holders);
  const isInjected = holders.some((holder) => classifyManager(snapshot, holder).kind === "injector");
  const isAggregated =
    equalPaths(row.path, fieldPath("rules")) && valueAt(snapshot.object.value, "aggregationRule") !== undefined;
  return (
    isControllersRecord(snapshot, row) || isAggregated || (isInjected && isInjectedCertificate(snapshot, row.path))
  );
}

const recordPaths = [fieldPath("status"), fieldPath("metadata", "annotations", revisionAnnotation)];

/** Whether the file lacks a field in which the object's own controller records its progress. */
function isControllersRecord(_snapshot: Snapshot, { path, written }: DiffRow): boolean {
  return written === undefined && recordPaths.some((recordPath) => isAtOrBelow(path, recordPath));
}

function isAppliedRemoval(snapshot: Snapshot, { path, written }: DiffRow): boolean {
  return written === undefined && findRemoval(snapshot, path) === "applied";
}

/** Whether the file omits a field that the server allocates or derives, such as a cluster IP. */
export function isLeftToServer(snapshot: Snapshot, row: DiffRow): boolean {
  if (row.written !== undefined || !isBuiltInKind(snapshot.object) || listOtherHolders(snapshot, row).length > 0)
    return false;
  return compareLiveValueWithDefault(snapshot, row.path) === "unknown";
}

/** Whether the user is about to apply the removal of a permission, a traffic rule or a Secret's key. */
function isPendingRevocation(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, written } = row;
  if (written !== undefined || equalPaths(path, replicasPath) || findRemoval(snapshot, path) !== "pending")
    return false;
  if (!isSecretData(snapshot, path)) return ["permissions", "traffic"].includes(categorizeField(snapshot, path));
  // The user's own credential is gone already if another manager has replaced it.
  if (isHandedOver(snapshot, row)) return false;
  // An empty key granted nothing: it only held the place for its writer.
  const base = findFieldBase(snapshot, path);
  return base.kind !== "proven" || base.value === null || !isEmptySecretValue(base.value);
}

/** Whether a list or map that the user has handed over still has items of the files', which the user may want gone. */
export function leavesOwnItems(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, theirs, isChanged } = row;
  if (!isCollection(theirs) || isChanged || !isHandedOver(snapshot, row)) return false;
  const ownLeaves = new Set(listOwnValues(snapshot, path).flatMap((value) => listLeaves(value)));
  return listLeaves(theirs).some((leaf) => ownLeaves.has(leaf));
}

/** The field's base, or else each value that the files are known to have had. */
export function listOwnValues(snapshot: Snapshot, path: FieldPath): readonly Value[] {
  const base = findFieldBase(snapshot, path);
  return base.kind === "proven" ? [base.value] : listKnownValues(snapshot, path);
}

/** Whether the user has removed a field that another manager has changed, as the choice Remove does. */
function isHandedOver(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, written, result = null } = row;
  if (written !== undefined || listOtherHolders(snapshot, row).length === 0) return false;
  const ownValues = listOwnValues(snapshot, path);
  const stays = (value: Value): boolean => isSameValue(snapshot, path, value, result);
  return ownValues.some((value) => value !== null) && !ownValues.some(stays);
}

function mayBeAppliedRemoval(snapshot: Snapshot, { path, written }: DiffRow): boolean {
  return written === undefined && findRemoval(snapshot, path) === "unknown";
}

/** Whether the row's outcome holds only if the file is all that its deployer applies, and that is in doubt. */
export function needsWholeFile(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, written, theirs, holders, isChanged } = row;
  if (!isPartialManifest(snapshot)) return false;
  const others = listOtherHolders(snapshot, row);
  if (written !== undefined)
    return (
      isChanged &&
      (theirs === undefined || (holders.length > 0 && others.length === 0)) &&
      !losesSecretValue(snapshot, row)
    );
  // What a person has added goes or stays whatever else is sent.
  if (judgeRow(snapshot, row) === "differs") return false;
  if (isManualEdit(snapshot, holders) && holders.every((holder) => isEntryAdoptedByApplier(snapshot, holder)))
    return false;
  // A field that the user has removed may have moved to an overlay, but one that stays does so either way.
  return isChanged || !wasEverWritten(snapshot, path);
}

/** Whether the file lacks a field that comes from the rest of a file marked as partial, or from an earlier copy. */
export function isDeclaredElsewhere(snapshot: Snapshot, row: DiffRow): boolean {
  if (row.written !== undefined) return false;
  if (readRowValue(snapshot, mergeStringDataIntoData(snapshot.duplicates?.before ?? null), row) !== undefined)
    return true;
  return getManifestCompleteness(snapshot) === "partial" && needsWholeFile(snapshot, row);
}

function mayRemoveUnseenField(snapshot: Snapshot, row: DiffRow): boolean {
  return row.written === undefined && getRowsOfRemovalsInDoubt(snapshot).has(row);
}

const getRowsOfRemovalsInDoubt = memoize(
  (snapshot: Snapshot) => new Set(findRowsOf(snapshot, listRemovalsInDoubt(snapshot))),
);

/** Whether the file has all changes of the live list, unless its new item is one that was removed there. */
export function mayEditRemovedItem(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, theirs, result } = row;
  return restoresRemovedValue(snapshot, row) && hasOnlyOwnChanges(snapshot, { path, live: theirs, sent: result });
}

function losesOthersValue(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, theirs, written, holders } = row;
  const { live } = snapshot;
  if (isAddition(row) || live.state !== "live" || isSimulated(live)) return false;
  // An Update entry also owns what the server filled in during its write.
  const isChosen = written !== undefined || (theirs !== "" && compareLiveValueWithDefault(snapshot, path) === "other");
  // Without managedFields, the second apply removes whatever anybody has added.
  if (live.live.managedFields.length === 0) return written === undefined && isChosen && hasSecondApply(snapshot);
  // A scale to zero leaves no owner. No default is zero, and an apply of it would have had an owner.
  if (holders.length === 0) return isScaleToZero({ path, live: theirs });
  return isChosen && listOtherHolders(snapshot, row).length > 0;
}

function losesSecretValue(snapshot: Snapshot, { path, theirs, result }: DiffRow): boolean {
  return (
    isSecretData(snapshot, path) &&
    !isEmptySecretValue(theirs) &&
    isEmptySecretValue(result) &&
    !isSimulated(snapshot.live)
  );
}

/** An addition that is no recent edit of the user's was either removed in the cluster, or never applied. */
function mayHaveBeenRemoved(snapshot: Snapshot, row: DiffRow): boolean {
  const paths = row.theirs === undefined ? [row.path] : listAddedKeys(row);
  return !isSimulated(snapshot.live) && paths.some((path) => wasInFilesAtLastWrite(snapshot, path));
}

/**
 * Whether the live value may come from the user's own uncommitted apply. A Secret's value never counts, since it may
 * have no other copy.
 */
function mayUndoOwnApply(snapshot: Snapshot, row: DiffRow): boolean {
  const base = findFieldBase(snapshot, row.path);
  if (base.kind !== "proven" || !base.mayBeUnapplied || isSecretData(snapshot, row.path)) return false;
  return listOtherHolders(snapshot, row).length === 0 && replacesUncommittedValue(snapshot, row);
}

/** The user's own apply of an uncommitted edit looks the same as a colleague's apply under the same name. */
function replacesUncommittedValue(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, theirs = null, written, holders } = row;
  if (row.admission?.recurs) return false;
  if (isAddition(row) || !holders.some((holder) => isEntryOfApplier(snapshot, holder))) return false;
  if (written === undefined && isAddedByDeployer(snapshot, path)) return false;
  return (
    wasNeverCommitted(snapshot, path, theirs) &&
    !isRecordedInRelease(snapshot, path, theirs) &&
    compareLiveValueWithDefault(snapshot, path) === "other" &&
    !wasSentEmpty(snapshot, path)
  );
}

/**
 * Whether the apply leaves what a person may have added, and readers of the file do not see. A whole field that was
 * added with a known hand tool is a leftover, which `edited-by-hand` judges.
 */
function mayKeepManualAddition(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, written, mine, theirs } = row;
  const holders = listOtherHolders(snapshot, row);
  const mayBePerson = (holder: ManagedFieldsEntry): boolean => {
    const { role, kind } = classifyManager(snapshot, holder);
    if (holder.subresource !== "") return false;
    return role === "hand" ? written !== undefined : role === "unknown" && kind === "library";
  };
  if (holders.length === 0 || !holders.every(mayBePerson)) return false;
  // An Update entry also owns what the server filled in during its write.
  const isAdded =
    written === undefined
      ? compareLiveValueWithDefault(snapshot, path) === "other"
      : listLiveOnlyFields({ live: theirs, sent: mine }) !== undefined;
  return isAdded && findIgnoredField(snapshot, path) === undefined && !isInjectedCertificate(snapshot, path);
}

/** Whether the apply sends the same value as the last one, and it is not known why the cluster has another. */
export function isAdmissionInDoubt(snapshot: Snapshot, { admission, isChanged }: DiffRow): boolean {
  return isChanged && admission !== undefined && mayDifferByAdmission(snapshot, admission.path);
}
