/** What is known of an object's past: its manifest in the commits of its file or unit, and a workload's revisions. */

import type { FieldPath } from "../../fieldpath/pathElement.ts";
import type { Value } from "../../fieldpath/value.ts";

/** An object's manifests in the editor's earlier texts. */
export interface EarlierVersions {
  /** Oldest first. */
  list(): readonly Value[];
  /** Prefer this to `list`: sessions with different texts can share a result that depends only on this answer. */
  some(test: (manifest: Value) => boolean): boolean;
}

export function toEarlierVersions(list: () => readonly Value[]): EarlierVersions {
  return { list, some: (test) => list().some(test) };
}

export interface HistoryCommit {
  readonly id: string;
  /**
   * Milliseconds since the epoch. A rebase or an amend keeps `authoredAt`, so the content may have been applied before
   * `committedAt`.
   */
  readonly authoredAt: number;
  readonly committedAt: number;
  /** When its files were saved, if it was made in this working tree and they have not changed since. */
  readonly savedAt?: number | undefined;
  /** Whether the default branch has the commit. Any other may never have been deployed. */
  readonly isMerged: boolean;
  readonly isRoot: boolean;
}

export interface CommittedVersion {
  /** Null if the commit lacks the object. Undefined if the commit cannot be read or rendered. */
  readonly manifest: Value | undefined;
  /**
   * False if the manifest was rendered with today's value of an input that Git does not record, such as a Git-ignored
   * file or a command-line flag.
   */
  readonly isExact: boolean;
}

export interface CommitHistory {
  /** The commits that changed the file or the unit's inputs, newest first. */
  readonly commits: readonly HistoryCommit[];
  /** False in a shallow clone, and if older commits were left out. */
  readonly isComplete: boolean;
  /**
   * Whether the apply unit's source is pinned to a tag or a commit. Flux or Argo CD then reports the pinned revision,
   * which does not show which commit of the unit's own declaration was applied.
   */
  readonly isPinned: boolean;
  /** When the uncommitted changes were saved. Undefined if there are none, or if some are unsaved. */
  readonly savedAt: number | undefined;
  /** The object as it is in a commit. Undefined until that commit has been read. */
  findVersion(commitId: string): CommittedVersion | undefined;
  /**
   * Whether a commit removes lines from any manifest, as one that moves an object does. Undefined until Git has been
   * asked.
   */
  removesLines(commitId: string): boolean | undefined;
}

/**
 * The commits that Flux or Argo CD applied most recently: the last commit that it applied successfully, and any commit
 * that it has attempted since.
 */
export interface AppliedRevisions {
  /** "Flux", "Argo CD" */
  readonly tool: string;
  /** Empty if the revisions are no Git commits. */
  readonly commitIds: readonly string[];
}

/** What must still be read from Git to find the version of an object's manifest that was last applied. */
export interface HistoryRequest {
  /** The commits whose version is needed, the most important first. */
  readonly versions: readonly string[];
  /** The commits for which `CommitHistory.removesLines` is needed. */
  readonly origins: readonly string[];
  /**
   * Set if the history is needed only to tell whether the user has removed some fields. It has one word of each, such
   * as its key. A plain file whose commits have none of these words never had the fields.
   */
  readonly fieldWords?: readonly string[];
}

/** A pod template that a workload has had. */
export interface WorkloadRevision {
  readonly revision: number;
  readonly template: Value;
  /** Undefined for a rollback, and if the revision's creation may not be the start of this rollout. */
  readonly startedAt: string | undefined;
}

/** What follows from knowing what a pipeline has filled in at the last apply. */
export interface LastFill {
  /** The tool's record or the applied revision, with the file's markers in place of what was filled in. */
  readonly manifest: Value | undefined;
  /** The fields that others have taken, and whose live value the file gives if the same is filled in again. */
  readonly keptPaths: readonly FieldPath[];
}

/** The versions of an object that the checked-out branch has had since some time. */
export interface BranchVersions {
  /** Newest first. Undefined unless all have been read, with all their inputs. */
  readonly manifests: readonly Value[] | undefined;
  /** Names the oldest version's commit if the default branch has it, so that other branches start from it too. */
  readonly evidence: string | undefined;
  readonly unreadCommits: readonly string[];
}
