/**
 * The part of `findBase` that searches Git for the versions of an object that the deployer may have applied last.
 *
 * Invariant: a version counts by when it was written, and not by whether it is committed. One that is newer than the
 * deployer's last write is never the only proof, unless it is the first version of the object.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import type { Value } from "../../../fieldpath/value.ts";
import type { BranchVersions, CommitHistory, HistoryCommit, HistoryRequest } from "../../model/history.ts";
import { isSimulated, type Snapshot } from "../../model/snapshot.ts";
import { isEntryOfApplier } from "../../owners/owners.ts";
import { findLastWriteOfVersions, fitsLastWrite, type LastWrite, readEntryTime } from "./lastWrite.ts";

export interface AppliedVersions {
  /**
   * The versions of the manifest that may have been applied last, newest first. With `evidence`, a field on which they
   * all agree has a known base.
   */
  readonly candidates: readonly Value[];
  /**
   * Set if the last apply came from uncommitted changes: the next version, which has those and perhaps further edits.
   * It must agree with the candidates too.
   */
  readonly successor?: Value;
  /**
   * The newer versions that may have been applied too, each with another manager's write after it. A server-side apply
   * that changes no value, as after Take theirs, keeps the time of its managedFields entry.
   */
  readonly untimed: readonly { readonly manifest: Value; readonly laterWrite: ManagedFieldsEntry }[];
  /** For each such write, and each without a time, the newest version before it that fits the last write. */
  readonly beforeLaterWrites: readonly {
    readonly name: string;
    readonly manifest: Value;
    readonly laterWrite: ManagedFieldsEntry;
  }[];
  /** Names the candidate commits for a message. Undefined if the last applied version may be none of them. */
  readonly evidence: string | undefined;
  /**
   * Whether the candidates show the files as they were at the last write, with all their inputs. Otherwise they may
   * hold unapplied edits, so that only a difference from them means anything.
   */
  readonly isDated: boolean;
  /** Set if the candidates are those of the time of the last write, but none has the values that it still owns. */
  readonly isContradicted?: true;
  /**
   * Lists every version of the object in Git. Returns undefined unless the history is complete and this deployer is
   * known to have applied the object.
   */
  readonly listAllVersions: () => readonly Value[] | undefined;
  /** The versions down to the newest one before the last write. Empty unless Git has them all, with all inputs. */
  readonly sinceLastWrite: readonly { readonly name: string; readonly manifest: Value }[];
  /** What must still be read for `candidates`. */
  readonly request: HistoryRequest;
  /** The commits since the last write, as far as they have not been read. */
  readonly unreadSinceLastWrite: readonly string[];
  /** Whether the last few commits have been read, and reach far enough back to show a recent edit. */
  readonly showsRecentEdits: boolean;
  /** The last few commits, as far as they have not been read. */
  readonly unreadRecent: readonly string[];
  /** The last commit before an entry's write, unless it has been read. */
  readonly listUnreadBefore: (entry: ManagedFieldsEntry) => readonly string[];
  /** The version of that commit, once it has been read. */
  readonly findVersionBefore: (entry: ManagedFieldsEntry) => Value | undefined;
  /** What the checked-out branch has had since before an entry's write. Undefined if Git does not reach back so far. */
  readonly findBranchSince: (entry: ManagedFieldsEntry) => BranchVersions | undefined;
}

/** The state of a search through one object's Git history. It collects the commits that are needed but not read yet. */
interface Search {
  readonly snapshot: Snapshot;
  readonly history: CommitHistory;
  readonly write: LastWrite | undefined;
  readonly unreadVersions: Set<string>;
  readonly unreadOrigins: Set<string>;
}

type Candidates = Pick<AppliedVersions, "candidates" | "evidence"> &
  Partial<
    Pick<
      AppliedVersions,
      "successor" | "untimed" | "beforeLaterWrites" | "isDated" | "isContradicted" | "listAllVersions"
    >
  >;

export const nothingFound: Omit<AppliedVersions, "request"> = {
  candidates: [],
  untimed: [],
  beforeLaterWrites: [],
  evidence: undefined,
  isDated: false,
  listAllVersions: () => undefined,
  sinceLastWrite: [],
  unreadSinceLastWrite: [],
  showsRecentEdits: false,
  unreadRecent: [],
  listUnreadBefore: () => [],
  findVersionBefore: () => undefined,
  findBranchSince: () => undefined,
};

const recentCommitCount = 4;

export function findAppliedCommits(snapshot: Snapshot, history: CommitHistory): AppliedVersions {
  const write = findLastWriteOfVersions(snapshot, (time) => {
    const commit = history.commits.find(({ committedAt }) => committedAt <= time);
    return commit && history.findVersion(commit.id)?.manifest;
  });
  const search: Search = { snapshot, history, write, unreadVersions: new Set(), unreadOrigins: new Set() };
  const found = findByRevision(search) ?? {
    ...findByTime(search),
    untimed: listUntimedVersions(search),
    beforeLaterWrites: listVersionsBeforeLaterWrites(search),
  };
  const { laterCommits, precedesLastWrite } = listCommitsSinceLastWrite(search);
  const laterVersions = laterCommits.flatMap(({ id }) => {
    const { manifest, isExact } = history.findVersion(id) ?? {};
    return isExact && isManifest(manifest) ? { name: nameCommit(id), manifest } : [];
  });
  const listUnread = (commits: readonly HistoryCommit[]): readonly string[] =>
    commits.map(({ id }) => id).filter((id) => history.findVersion(id) === undefined);
  const recentCommits = selectSinceCreation(history, history.commits.slice(0, recentCommitCount));
  const reachesBack = recentCommits.length > 1 || (history.isComplete && found.evidence !== undefined);
  return {
    ...nothingFound,
    isDated: found.evidence !== undefined,
    ...found,
    sinceLastWrite: precedesLastWrite && laterVersions.length === laterCommits.length ? laterVersions : [],
    request: { versions: [...search.unreadVersions], origins: [...search.unreadOrigins] },
    unreadSinceLastWrite: listUnread(laterCommits),
    showsRecentEdits: reachesBack && listManifests(history, recentCommits).length === recentCommits.length,
    unreadRecent: listUnread(recentCommits),
    listUnreadBefore: (entry) => listUnread(selectLastBefore(history, entry)),
    findVersionBefore: (entry) => listManifests(history, selectLastBefore(history, entry))[0],
    findBranchSince: (entry) => findBranchSince(history, entry),
  };
}

function findBranchSince(history: CommitHistory, entry: ManagedFieldsEntry): BranchVersions | undefined {
  // Both times have whole seconds.
  const earlierCommits = history.commits.filter((commit) => getCreationTime(commit) <= (readEntryTime(entry) ?? -1));
  const oldest = earlierCommits.find(({ isMerged }) => isMerged) ?? earlierCommits[0];
  if (oldest === undefined || history.isPinned) return undefined;
  const commitIds = history.commits.slice(0, history.commits.indexOf(oldest) + 1).map(({ id }) => id);
  const versions = commitIds.map((id) => history.findVersion(id));
  const manifests = versions.map((version) => (version?.isExact ? version.manifest : undefined));
  return {
    manifests: manifests.every(isManifest) ? manifests : undefined,
    evidence: oldest.isMerged ? nameCommit(oldest.id) : undefined,
    unreadCommits: commitIds.filter((_, index) => versions[index] === undefined),
  };
}

function selectLastBefore({ commits }: CommitHistory, entry: ManagedFieldsEntry): readonly HistoryCommit[] {
  return commits.filter((commit) => getCreationTime(commit) < (readEntryTime(entry) ?? 0)).slice(0, 1);
}

function listUntimedVersions(search: Search): AppliedVersions["untimed"] {
  const { snapshot, history, write } = search;
  if (write?.entry?.operation !== "Apply") return [];
  return listWrites(snapshot).flatMap((laterWrite) => {
    const time = readEntryTime(laterWrite) ?? 0;
    if (time <= write.latest || laterWrite.subresource !== "") return [];
    const [commit] = selectLastBefore(history, laterWrite);
    const wasSavedBefore = history.savedAt !== undefined && history.savedAt < time;
    const manifest = wasSavedBefore ? snapshot.object.value : commit && readManifest(search, commit.id);
    return isManifest(manifest) && fitsLastWrite(snapshot, manifest) ? { manifest, laterWrite } : [];
  });
}

function listVersionsBeforeLaterWrites(search: Search): AppliedVersions["beforeLaterWrites"] {
  const { snapshot, history, write } = search;
  if (write === undefined || write.entry?.operation === "Update") return [];
  return listWrites(snapshot).flatMap((laterWrite) => {
    const time = readEntryTime(laterWrite) ?? Number.POSITIVE_INFINITY;
    const { savedAt } = history;
    const saved = snapshot.object.value;
    if (savedAt !== undefined && write.earliest <= savedAt && savedAt < time && fitsLastWrite(snapshot, saved))
      return { name: "your saved files", manifest: saved, laterWrite };
    const isBetween = (commit: HistoryCommit): boolean =>
      write.earliest <= commit.committedAt && getCreationTime(commit) <= time;
    const commits = time > write.earliest ? history.commits.filter(isBetween).slice(0, recentCommitCount) : [];
    for (const { id } of commits) {
      const manifest = readManifest(search, id);
      if (!isManifest(manifest)) break;
      if (fitsLastWrite(snapshot, manifest)) return { name: nameCommit(id), manifest, laterWrite };
    }
    return [];
  });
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

/**
 * The commits down to the newest one before the deployer's last write. A complete history without such a commit counts
 * as a whole, since users often apply before their first commit.
 */
function listCommitsSinceLastWrite({ history, write }: Search): {
  readonly laterCommits: readonly HistoryCommit[];
  readonly precedesLastWrite: boolean;
} {
  if (write === undefined || history.isPinned) return { laterCommits: [], precedesLastWrite: false };
  const anchorIndex = history.commits.findIndex((commit) => precedesWrite(commit, write));
  if (anchorIndex < 0) return { laterCommits: history.isComplete ? history.commits : [], precedesLastWrite: false };
  return { laterCommits: history.commits.slice(0, anchorIndex + 1), precedesLastWrite: true };
}

function nameCommit(id: string): string {
  return `commit ${id.slice(0, 7)}`;
}

function findByTime(search: Search): Candidates {
  const { snapshot, history, write } = search;
  if (write === undefined) return findBeforeAnyWrite(search);
  const anchorIndex = history.commits.findIndex((commit) => precedesWrite(commit, write));
  const commits = selectSinceCreation(
    history,
    anchorIndex < 0 ? history.commits : history.commits.slice(0, anchorIndex + 1),
  );
  const oldest = commits.at(-1);
  if (oldest === undefined) return nothingFound;

  const plausibleCommits = selectPlausibleCommits(snapshot, commits, write);
  const isExact = plausibleCommits.map(({ id }) => readManifest(search, id)).every(isManifest);
  const savedManifests = history.savedAt !== undefined && history.savedAt < write.latest ? [snapshot.object.value] : [];
  const candidates = [...savedManifests, ...listManifests(history, plausibleCommits)];
  const fits = (manifest: Value): boolean => fitsLastWrite(snapshot, manifest);
  if (!isExact) return { candidates, evidence: undefined };
  if (!precedesWrite(oldest, write) && !isFirstAppliedVersion(search, oldest, write))
    return {
      candidates,
      evidence: undefined,
      isDated: getCreationTime(oldest) < write.earliest && candidates.some(fits),
    };

  const listAllVersions = (): readonly Value[] | undefined =>
    write.by === "own" ? listWholeHistory(history) : undefined;
  const proven = plausibleCommits.findLast(
    (commit) =>
      (commit === oldest || commit.committedAt <= write.latest) && listManifests(history, [commit]).some(fits),
  );
  if (proven !== undefined)
    return { candidates: candidates.filter(fits), evidence: nameCommit(proven.id), listAllVersions };
  // The apply may have come from uncommitted changes, so the versions before and after it must agree on a field.
  const evidence = nameCommit(oldest.id);
  if (candidates.some(fits)) return { candidates, evidence, listAllVersions };
  const nextCommit = commits.findLast((commit) => commit !== oldest && getCreationTime(commit) > write.latest);
  const next = nextCommit === undefined ? snapshot.object.value : readManifest(search, nextCommit.id);
  if (isManifest(next) && fits(next)) return { candidates, successor: next, evidence, listAllVersions };
  // Search older commits only if this deployer made the write. If another deployer wrote a value that an older commit
  // also has, that may be an edit rather than a rollback.
  const older = write.by === "own" ? findOlderCommits(search, history.commits.indexOf(oldest) + 1) : undefined;
  return { ...(older ?? { candidates, evidence: undefined, isDated: true, isContradicted: true }), listAllVersions };
}

/** If no write is known to be the deployer's, it may have been at any time between the first and the last of them. */
function findBeforeAnyWrite(search: Search): Candidates {
  const { snapshot, history } = search;
  const times = listWrites(snapshot).flatMap((entry) => readEntryTime(entry) ?? []);
  const commits = selectSinceCreation(history, history.commits);
  if (times.length === 0) return { candidates: listManifests(history, commits.slice(0, 1)), evidence: undefined };
  const beforeLast = commits.find((commit) => times.some((time) => getCreationTime(commit) < time));
  const beforeFirst = commits.find((commit) => times.every((time) => getCreationTime(commit) < time)) ?? commits.at(-1);
  const bounds = commits.filter((commit) => commit === beforeLast || commit === beforeFirst);
  const isExact = bounds.map(({ id }) => readManifest(search, id)).every(isManifest);
  return {
    candidates: listManifests(history, bounds),
    evidence: undefined,
    isDated: isExact && beforeLast !== undefined,
  };
}

function listWrites({ live }: Snapshot): readonly ManagedFieldsEntry[] {
  if (live.state !== "live" || isSimulated(live)) return [];
  return live.live.managedFields.filter(({ subresource }) => subresource !== "status");
}

/** The versions of these commits that have been read, exact or not. */
function listManifests(history: CommitHistory, commits: readonly HistoryCommit[]): readonly Value[] {
  return commits.map(({ id }) => history.findVersion(id)?.manifest).filter(isManifest);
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
  const next = commits[index - 1];
  if (index < 0) return commits.slice(-1);
  return commits.slice(next !== undefined && mayRecordWrite(snapshot, next, write) ? index - 1 : index);
}

function getCreationTime({ authoredAt, committedAt, savedAt = committedAt }: HistoryCommit): number {
  return Math.min(authoredAt, committedAt, savedAt);
}

const maxCommitDelayMs = 24 * 60 * 60 * 1000;

/** Whether a commit that is newer than the write may hold what the user applied before committing it. */
function mayHoldAppliedText({ savedAt, ...commit }: HistoryCommit, write: LastWrite): boolean {
  // The time of a write is rounded down to seconds.
  if (savedAt !== undefined) return savedAt < write.latest + 1_000;
  return getCreationTime(commit) - write.latest <= maxCommitDelayMs;
}

/**
 * Whether `next`, the first commit after a write, may contain changes that the write applied, and that another manager
 * has overwritten since. A commit that is newer than every write counts like an uncommitted edit.
 */
function mayRecordWrite(snapshot: Snapshot, next: HistoryCommit, write: LastWrite): boolean {
  const isLaterWrite = (entry: ManagedFieldsEntry): boolean =>
    !isEntryOfApplier(snapshot, entry) && getCreationTime(next) <= (readEntryTime(entry) ?? 0);
  return mayHoldAppliedText(next, write) && listWrites(snapshot).some(isLaterWrite);
}

/**
 * Whether `commit` adds the object to the repository, and this deployer cannot have applied any earlier version of it.
 * The commit may be later than the write, since users often apply before they commit.
 */
function isFirstAppliedVersion(search: Search, commit: HistoryCommit, write: LastWrite): boolean {
  const { snapshot, history, unreadOrigins } = search;
  if (write.by === "former" || !isFirstCommit(history, commit)) return false;
  // A repository that was imported or squashed long after the write may start with edits that were never applied.
  if (getCreationTime(commit) > write.latest && !mayHoldAppliedText(commit, write)) return false;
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
