/**
 * Finds the commits whose version of an object the deployer may have applied last.
 *
 * Invariant: a version that was committed after the deployer's last write is never the only candidate, unless it is the
 * first version of the object.
 */

import type { Value } from "../../../fieldpath/value.ts";
import type { CommitHistory, HistoryCommit, HistoryRequest } from "../../model/history.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { isEntryOfApplier } from "../../owners/owners.ts";
import { findLastWrite, fitsLastWrite, type LastWrite, readEntryTime } from "./lastWrite.ts";

export interface AppliedCommits {
  /**
   * The versions of the manifest that may have been applied last. If they all agree on a field, its last applied value
   * is known.
   */
  readonly candidates: readonly Value[];
  /** Names the candidate commits for a message. Undefined if the last applied version may be none of them. */
  readonly evidence: string | undefined;
  /** Set if the candidates are those of the time of the last write, but none has the values that it still owns. */
  readonly isContradicted?: true;
  /**
   * Lists every version of the object in Git. Returns undefined unless the history is complete and this deployer is
   * known to have applied the object.
   */
  readonly listAllVersions: () => readonly Value[] | undefined;
  readonly request: HistoryRequest;
}

/** The state of a search through one object's Git history. It collects the commits that are needed but not read yet. */
interface Search {
  readonly snapshot: Snapshot;
  readonly history: CommitHistory;
  readonly unreadVersions: Set<string>;
  readonly unreadOrigins: Set<string>;
}

type Candidates = Pick<AppliedCommits, "candidates" | "evidence" | "isContradicted"> &
  Partial<Pick<AppliedCommits, "listAllVersions">>;

const nothingFound: Candidates = { candidates: [], evidence: undefined };

export function findAppliedCommits(snapshot: Snapshot, history: CommitHistory): AppliedCommits {
  const search: Search = { snapshot, history, unreadVersions: new Set(), unreadOrigins: new Set() };
  const { listAllVersions = () => undefined, ...found } = findByRevision(search) ?? findByTime(search);
  return {
    ...found,
    listAllVersions,
    request: { versions: [...search.unreadVersions], origins: [...search.unreadOrigins] },
  };
}

/** Null if the commit lacks the object, and undefined if its version is not known for certain. */
function readManifest({ history, unreadVersions }: Search, commitId: string): Value | undefined {
  const version = history.findVersion(commitId);
  if (version === undefined) unreadVersions.add(commitId);
  return version?.isExact ? version.manifest : undefined;
}

function isManifest(value: Value | undefined): value is Value {
  return value !== undefined && value !== null;
}

function findByRevision(search: Search): Candidates | undefined {
  const { appliedRevisions } = search.snapshot;
  if (appliedRevisions === undefined || search.history.isPinned) return undefined;
  const { tool, commitIds } = appliedRevisions;
  const versions = commitIds.map((id) => ({ id, manifest: readManifest(search, id) }));
  if (search.unreadVersions.size > 0) return nothingFound;
  if (versions.some(({ manifest }) => manifest === undefined)) return undefined;
  const fitting = selectFittingVersions(search.snapshot, versions);
  const [first] = fitting;
  return (
    first && {
      candidates: fitting.map(({ manifest }) => manifest),
      evidence: `${nameCommit(first.id)}, which ${tool} applied`,
    }
  );
}

/** Keeps the versions that were read and that the last write can have sent. */
function selectFittingVersions(
  snapshot: Snapshot,
  versions: readonly { readonly id: string; readonly manifest: Value | undefined }[],
): readonly { readonly id: string; readonly manifest: Value }[] {
  const fitting: { readonly id: string; readonly manifest: Value }[] = [];
  for (const { id, manifest } of versions)
    if (isManifest(manifest) && fitsLastWrite(snapshot, manifest)) fitting.push({ id, manifest });
  return fitting;
}

/** The commits down to the newest one before the deployer's last write. Empty if the history has no such commit. */
export function listCommitsSinceLastWrite(snapshot: Snapshot, history: CommitHistory | undefined): readonly string[] {
  const write = history && findLastWrite(snapshot);
  if (history === undefined || write === undefined || history.isPinned) return [];
  const anchorIndex = history.commits.findIndex((commit) => precedesWrite(commit, write));
  return history.commits.slice(0, anchorIndex + 1).map(({ id }) => id);
}

export function nameCommit(id: string): string {
  return `commit ${id.slice(0, 7)}`;
}

function findByTime(search: Search): Candidates {
  const { snapshot, history } = search;
  const write = findLastWrite(snapshot);
  if (write === undefined) return nothingFound;
  const anchorIndex = history.commits.findIndex((commit) => precedesWrite(commit, write));
  const commits = selectSinceCreation(
    history,
    anchorIndex < 0 ? history.commits : history.commits.slice(0, anchorIndex + 1),
  );
  const oldest = commits.at(-1);
  if (oldest === undefined) return nothingFound;

  const plausibleCommits = selectPlausibleCommits(snapshot, commits, write);
  const versions = plausibleCommits.map((commit) => ({ commit, manifest: readManifest(search, commit.id) }));
  const readVersions = versions.flatMap(({ commit, manifest }) => (isManifest(manifest) ? { commit, manifest } : []));
  const savedManifests = history.savedAt !== undefined && history.savedAt < write.latest ? [snapshot.object.value] : [];
  const candidates = [...savedManifests, ...readVersions.map(({ manifest }) => manifest)];
  if (readVersions.length < versions.length) return { candidates, evidence: undefined };
  if (!precedesWrite(oldest, write) && !isFirstAppliedVersion(search, oldest, write))
    return { candidates, evidence: undefined };

  const fits = (manifest: Value): boolean => fitsLastWrite(snapshot, manifest);
  const listAllVersions = (): readonly Value[] | undefined =>
    write.by === "own" ? listWholeHistory(history) : undefined;
  const fitting = readVersions.filter(({ manifest }) => fits(manifest));
  const proven = fitting.findLast(({ commit }) => commit === oldest || commit.committedAt <= write.latest);
  if (proven !== undefined)
    return { candidates: candidates.filter(fits), evidence: nameCommit(proven.commit.id), listAllVersions };
  // The apply came from uncommitted changes. The commit after the apply may hold further edits, so all versions stay
  // candidates. A field's applied value is then proven only if the commits before and after the apply agree on it.
  if (candidates.some(fits)) return { candidates, evidence: nameCommit(oldest.id), listAllVersions };
  // Search older commits only if this deployer made the write. If another deployer wrote a value that an older commit
  // also has, that may be an edit rather than a rollback.
  const older = write.by === "own" ? findOlderCommits(search, history.commits.indexOf(oldest) + 1) : undefined;
  return { ...(older ?? { candidates, evidence: undefined, isContradicted: true }), listAllVersions };
}

/**
 * Whether a commit was on the default branch before the write. Timestamps have whole seconds, so a commit in the same
 * second does not count.
 */
function precedesWrite({ isMerged, committedAt }: HistoryCommit, { earliest }: LastWrite): boolean {
  return isMerged && committedAt < earliest;
}

/** Leaves out the commits from before the object was added. */
function selectSinceCreation(history: CommitHistory, commits: readonly HistoryCommit[]): readonly HistoryCommit[] {
  const absentIndex = commits.findIndex(({ id }) => history.findVersion(id)?.manifest === null);
  return absentIndex < 0 ? commits : commits.slice(0, absentIndex);
}

/**
 * Selects the commits that the last write may have applied: those that existed at the time of the write. The first
 * commit after the write is included if the user may have applied its changes before committing them.
 */
function selectPlausibleCommits(
  snapshot: Snapshot,
  commits: readonly HistoryCommit[],
  write: LastWrite,
): readonly HistoryCommit[] {
  const index = commits.findIndex((commit) => getCreationTime(commit) <= write.latest);
  const previous = commits[index];
  const next = commits[index - 1];
  if (previous === undefined) return commits.slice(-1);
  return commits.slice(next !== undefined && mayRecordWrite(snapshot, next, previous, write) ? index - 1 : index);
}

function getCreationTime({ authoredAt, committedAt }: HistoryCommit): number {
  return Math.min(authoredAt, committedAt);
}

const maxCommitDelayMs = 24 * 60 * 60 * 1000;

/**
 * Whether `next`, the first commit after a write, may contain the changes that the write applied. It must have been
 * made soon after the write. It must also be closer in time to the write than the `previous` commit is, or no later
 * than some other manager's write.
 */
function mayRecordWrite(snapshot: Snapshot, next: HistoryCommit, previous: HistoryCommit, write: LastWrite): boolean {
  const createdAt = getCreationTime(next);
  const delay = createdAt - write.latest;
  if (delay > maxCommitDelayMs) return false;
  if (delay < write.latest - previous.committedAt) return true;
  const entries = snapshot.live.state === "live" ? snapshot.live.live.managedFields : [];
  return entries.some(
    (entry) =>
      entry.subresource !== "status" && !isEntryOfApplier(snapshot, entry) && createdAt <= (readEntryTime(entry) ?? 0),
  );
}

/**
 * Whether `commit` adds the object to the repository, and this deployer cannot have applied any earlier version of it.
 * The commit may be later than the write, since users often apply before they commit.
 */
function isFirstAppliedVersion(search: Search, commit: HistoryCommit, write: LastWrite): boolean {
  const { snapshot, history, unreadOrigins } = search;
  if (write.by === "former" || !isFirstCommit(history, commit)) return false;
  // A repository that was imported or squashed long after the write may start with edits that were never applied.
  if (getCreationTime(commit) - write.latest > maxCommitDelayMs) return false;
  // If this deployer has no managedFields entry, another applier may have created the object before the file was first
  // committed.
  const hasOtherApplier =
    snapshot.live.state === "live" && snapshot.live.live.managedFields.some(({ operation }) => operation === "Apply");
  if (write.by === "vanished" && hasOtherApplier && commit.committedAt > write.earliest) return false;
  if (commit.isRoot) return true;
  const removesLines = history.removesLines(commit.id);
  if (removesLines === undefined) unreadOrigins.add(commit.id);
  return removesLines === false;
}

function isFirstCommit(history: CommitHistory, commit: HistoryCommit): boolean {
  const older = history.commits[history.commits.indexOf(commit) + 1];
  return older === undefined ? history.isComplete : history.findVersion(older.id)?.manifest === null;
}

/**
 * Searches the older commits for versions that match the last write. Such a match occurs after a rollback, or after an
 * apply from an outdated checkout.
 */
function findOlderCommits(search: Search, startIndex: number): Candidates | undefined {
  const commits = selectSinceCreation(search.history, search.history.commits.slice(startIndex));
  const versions = commits.map(({ id }) => ({ id, manifest: readManifest(search, id) }));
  const fitting = selectFittingVersions(search.snapshot, versions);
  const [newest] = fitting;
  if (newest === undefined) return undefined;
  const newestIndex = versions.findIndex(({ id }) => id === newest.id);
  const hasGap = versions.slice(0, newestIndex).some(({ manifest }) => manifest === undefined);
  return { candidates: fitting.map(({ manifest }) => manifest), evidence: hasGap ? undefined : nameCommit(newest.id) };
}

function listWholeHistory(history: CommitHistory): readonly Value[] | undefined {
  const commits = selectSinceCreation(history, history.commits);
  const oldest = commits.at(-1);
  const manifests = commits
    .map(({ id }) => history.findVersion(id))
    .map((version) => (version?.isExact ? version.manifest : undefined));
  return oldest !== undefined && isFirstCommit(history, oldest) && manifests.every(isManifest) ? manifests : undefined;
}
