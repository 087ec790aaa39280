/**
 * Decides what to read from Git, and whose revisions. History is read only for objects with a finding about another
 * manager's field, or for which it decides whether there is one.
 */

import { listVariables } from "../../../shared/manifest/placeholders.ts";
import { compareLiveValueWithDefault } from "../../../shared/ownership/model/defaults.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { HistoryRequest } from "../../../shared/ownership/model/history.ts";
import { isSimulated, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findAppliersManagedFieldsEntry } from "../../../shared/ownership/owners/owners.ts";
import { hasDeployedManifest } from "../../../shared/ownership/owners/roles.ts";
import { findRevisionKind } from "../../../shared/ownership/owners/rollouts/rollouts.ts";
import { isInPodTemplate } from "../../../shared/ownership/prediction/history/appliedRevision.ts";
import { findBase } from "../../../shared/ownership/prediction/history/base.ts";
import { readStoredValue } from "../../../shared/ownership/prediction/history/earlierVersions.ts";
import {
  findUnappliedBase,
  listUnreadSinceHotfix,
  wasInFiles,
} from "../../../shared/ownership/prediction/history/fieldBase.ts";
import { hasLookedUpPart } from "../../../shared/ownership/prediction/history/ignoredEdits.ts";
import { findLastWrite } from "../../../shared/ownership/prediction/history/lastWrite.ts";
import { listTakers } from "../../../shared/ownership/prediction/takenPlaceholders.ts";
import { isRowInDoubt } from "../../../shared/ownership/prediction/threeWayDiff/doubt.ts";
import { judgeRow } from "../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import type { DiffRow } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findRowsOf, getWrittenObject, listDiffRows } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findExistingPathPrefix } from "../../../shared/typed/atPath.ts";
import { isLeftToItsWriter, mayHaveOnlyCopied } from "../../checks/rules/public.ts";
import type { WorkloadRequest } from "./revisionFacts.ts";

export interface EvidenceRequest extends HistoryRequest {
  /** The workloads whose revisions are needed. They are read after Git, which may explain their differences. */
  readonly workloads?: readonly WorkloadRequest[];
}

/** Returns the history that an object's rows and findings need. Undefined if they need none. */
export function requestNeededHistory(snapshot: Snapshot, findings: readonly Finding[]): EvidenceRequest | undefined {
  const { live } = snapshot;
  const request = requestCommits(snapshot, findings);
  if (live.state !== "live" || live.source.from !== "cluster" || !hasUnexplainedTemplate(snapshot)) return request;
  return { versions: [], origins: [], ...request, workloads: [{ live: live.live, source: live.source }] };
}

/** Whether the apply changes a workload's pod template in a way that neither the tool's record nor Git explains. */
function hasUnexplainedTemplate(snapshot: Snapshot): boolean {
  if (findRevisionKind(snapshot.object.value) === undefined || findLastWrite(snapshot)?.by !== "own") return false;
  const hasRecord = findBase(snapshot).record !== undefined;
  return listDiffRows(snapshot).some((row) => {
    if (!isInPodTemplate(row.path) || row.written === undefined) return false;
    if (hasRecord) return row.admission?.recurs === false;
    if (listTakers(snapshot, row.path).length > 0) return true;
    return row.isChanged && !isRowInDoubt(snapshot, row) && !isPlainEdit(snapshot, row);
  });
}

/** Whether the object has a marker that only its shape and the last apply suggest, and that may be a recent edit. */
function hasTracedMarker({ object: { markers } }: Snapshot): boolean {
  return [...(markers?.filled ?? [])].some((marker) => listVariables(marker).length === 0);
}

function requestCommits(snapshot: Snapshot, findings: readonly Finding[]): HistoryRequest | undefined {
  const reportedRows = listReportedAdditions(snapshot, findings);
  if (
    reportedRows.length > 0 ||
    hasTracedMarker(snapshot) ||
    findings.some((finding) => needsBase(snapshot, finding))
  ) {
    const request = requestHistory([snapshot]);
    if (request === undefined || request.versions.length > 0) return request;
    // If the files had the field when its holder wrote it, the user has handed it over since.
    const holders = new Set(reportedRows.flatMap((row) => row.holders));
    return { ...request, versions: [...new Set([...holders].flatMap(findBase(snapshot).files.listUnreadBefore))] };
  }
  const rows = listRowsNeedingHistory(snapshot);
  const request = rows.length === 0 ? undefined : requestHistory([snapshot]);
  const mayOnlyBeRemovals = rows.every(({ written, isChanged }) => written === undefined && !isChanged);
  return request && mayOnlyBeRemovals
    ? { ...request, fieldWords: rows.map((row) => findLongestMissingWord(snapshot, row)) }
    : request;
}

/** The live fields that a finding calls somebody's addition, because no version at hand has them. */
function listReportedAdditions(snapshot: Snapshot, findings: readonly Finding[]): readonly DiffRow[] {
  const reported = findings.filter(({ isAboutRows, severity }) => isAboutRows && severity === "information");
  return findRowsOf(
    snapshot,
    reported.flatMap((finding) => [finding, ...(finding.fields ?? []).map((path) => ({ path }))]),
  ).filter((row) => row.written === undefined && judgeRow(snapshot, row) === "differs");
}

/** Whether a finding's choices, or its words about a value of the file, depend on what the user changed. */
function needsBase(snapshot: Snapshot, finding: Finding): boolean {
  if (finding.isDisputed) return true;
  return finding.isAboutRows === true && findRowsOf(snapshot, [finding]).some(({ written }) => written !== undefined);
}

/** The rows whose outcome depends on the file's earlier versions. */
function listRowsNeedingHistory(snapshot: Snapshot): readonly DiffRow[] {
  if (isSimulated(snapshot.live)) return [];
  return listDiffRows(snapshot).filter(
    (row) =>
      (row.isChanged ? !isPlainEdit(snapshot, row) : mayBeLostEdit(snapshot, row)) && !isRowInDoubt(snapshot, row),
  );
}

/**
 * A word that any text with the row's field contains. It is taken from the first key that the file lacks, since the
 * server may have filled in those below it. Empty if there is none, as for a list item, whose keys may be defaults.
 */
function findLongestMissingWord({ object, kind }: Snapshot, { path }: DiffRow): string {
  const element = path[findExistingPathPrefix(getWrittenObject(object), path, kind.type).length];
  // A Secret's `data` may have been spelled `stringData`.
  if (element?.kind !== "field" || object.kind === "Secret") return "";
  const words = element.name.match(/\w+/g) ?? [];
  return words.reduce((longest, word) => (word.length > longest.length ? word : longest), "");
}

/** Whether the versions at hand show that the user only replaces their own value, or adds a field, and that it arrives. */
function isPlainEdit(snapshot: Snapshot, { path, theirs, holders, isUnmet }: DiffRow): boolean {
  if (isUnmet) return false;
  if (theirs !== undefined)
    return (
      holders.length === 1 &&
      holders[0] === findAppliersManagedFieldsEntry(snapshot) &&
      wasInFiles(snapshot, path, theirs)
    );
  if (findUnappliedBase(snapshot, path) !== undefined) return true;
  const { candidates } = findBase(snapshot).files;
  return candidates.length > 0 && candidates.every((manifest) => readStoredValue(snapshot, manifest, path) === null);
}

/**
 * Most objects have fields that the file lacks, and a repository that nobody has touched should not wait for Git. So it
 * is not asked about a field that would get at most a hint, or whose removal managedFields would show.
 */
function mayBeLostEdit(snapshot: Snapshot, row: DiffRow): boolean {
  const { live } = snapshot;
  const { path, written, holders } = row;
  const hasRecord = findBase(snapshot).record !== undefined;
  if (written !== undefined) return !hasRecord || hasLookedUpPart(snapshot, path);
  if (isLeftToItsWriter(snapshot, row)) return false;
  const tracksOwners = live.state === "live" && live.live.managedFields.length > 0;
  if (holders.length === 0)
    return !hasRecord && (!tracksOwners || compareLiveValueWithDefault(snapshot, path) === "other");
  const ownEntry = findAppliersManagedFieldsEntry(snapshot);
  if (holders.every((holder) => holder === ownEntry)) return false;
  if (holders.length > 1 || holders.some((holder) => mayHaveOnlyCopied(snapshot, holder, row))) return true;
  // A server-side apply after the holder's last write would own the field, had it been sent, except as stringData.
  const { time } = holders[0] ?? {};
  if (
    ownEntry?.operation === "Apply" &&
    time !== undefined &&
    time < (ownEntry.time ?? "") &&
    snapshot.object.kind !== "Secret"
  )
    return false;
  // A manager takes a field by changing its value, and an item of a set, such as a finalizer, has none to change.
  return !hasRecord && path.at(-1)?.kind !== "value";
}

/** Returns the Git history that the snapshots need. Undefined if none needs any, so that Git is not run at all. */
export function requestHistory(snapshots: readonly Snapshot[]): HistoryRequest | undefined {
  // Skip rendered objects that are compared with a simulated cluster (`--base`): no commit was ever deployed to it.
  const deployed = snapshots.filter(({ rendered, live }) => rendered === undefined || !isSimulated(live));
  return combineRequests(deployed.map(requestObjectHistory));
}

function requestObjectHistory(snapshot: Snapshot): HistoryRequest {
  const { record, files } = findBase(snapshot);
  const hasWholeRecord = record !== undefined && !hasLookedUpPart(snapshot, []) && !hasTracedMarker(snapshot);
  const request = hasWholeRecord ? { versions: [], origins: [] } : files.request;
  // The recent commits are read after the search for the base. They show what was removed before the last apply.
  if (request.versions.length > 0) return request;
  const rows = listDiffRows(snapshot).filter((row) => !isRowInDoubt(snapshot, row));
  if (rows.some((row) => needsRecentCommits(snapshot, row)) && files.unreadRecent.length > 0)
    return { ...request, versions: files.unreadRecent };
  // Each commit of a chart costs a rendering, so they are read one by one, until one explains the recorded values.
  const unreadSinceHotfix = rows.flatMap(({ path }) => listUnreadSinceHotfix(snapshot, path));
  if (unreadSinceHotfix.length > 0) return { ...request, versions: unreadSinceHotfix.slice(0, 1) };
  const hasUnexplainedRecord =
    record !== undefined &&
    rows.some(({ path, isChanged, theirs = null }) => isChanged && !wasInFiles(snapshot, path, theirs));
  return { ...request, versions: hasUnexplainedRecord ? files.unreadSinceLastWrite.slice(-1) : [] };
}

function needsRecentCommits(snapshot: Snapshot, row: DiffRow): boolean {
  if (row.written !== undefined || judgeRow(snapshot, row) !== "differs") return false;
  return row.holders.some(
    (holder) => mayHaveOnlyCopied(snapshot, holder, row) || hasDeployedManifest(snapshot, holder),
  );
}

export function combineRequests(requests: readonly (EvidenceRequest | undefined)[]): EvidenceRequest | undefined {
  const present = requests.filter((request) => request !== undefined);
  if (present.length <= 1) return present[0];
  return {
    versions: [...new Set(present.flatMap(({ versions }) => versions))],
    origins: [...new Set(present.flatMap(({ origins }) => origins))],
    workloads: present.flatMap(({ workloads = [] }) => workloads),
    ...(present.every(({ fieldWords }) => fieldWords !== undefined) && {
      fieldWords: [...new Set(present.flatMap(({ fieldWords = [] }) => fieldWords))],
    }),
  };
}
