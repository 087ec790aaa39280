/** A Git history for a snapshot, without a repository. */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { CommitHistory, HistoryCommit } from "../../shared/ownership/model/history.ts";

export interface TestCommit extends Partial<HistoryCommit> {
  /** Null if the commit lacks the object. */
  readonly manifest: Value;
}

/** The value for `Snapshot.committed`. The commits come newest first, and are named "commit0", "commit1" and so on. */
export function historyOf(commits: readonly TestCommit[], overrides: Partial<CommitHistory> = {}): () => CommitHistory {
  const versions = commits.map(({ manifest, committedAt = 0, ...commit }, index) => ({
    manifest,
    commit: {
      id: `commit${index}`,
      authoredAt: committedAt,
      committedAt,
      isMerged: true,
      isRoot: index === commits.length - 1,
      ...commit,
    },
  }));
  const history: CommitHistory = {
    commits: versions.map(({ commit }) => commit),
    isComplete: true,
    isPinned: false,
    savedAt: undefined,
    findVersion: (id) => ({ manifest: versions.find(({ commit }) => commit.id === id)?.manifest, isExact: true }),
    removesLines: () => false,
    ...overrides,
  };
  return () => history;
}

/** Commits that show what the file once had, but not which of them was applied. */
export function shallowHistoryOf(manifests: readonly Value[]): () => CommitHistory {
  return historyOf(
    manifests.map((manifest) => ({ manifest, isMerged: false, isRoot: false })),
    { isComplete: false },
  );
}
