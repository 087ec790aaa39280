/** The plan of the user's changes, which the editor keeps current in the background. */
import type { ChangedFile, Plan, PlanOptions } from "../../applyPlan/types/public.ts";

/** What the changes in one Git repository do. */
export interface RepositoryComparison {
  /** The branch whose merge base with HEAD the changes start from. */
  readonly ref: string;
  /**
   * True if live objects are not available. The plans then compare with the objects that the base revision would
   * deploy.
   */
  readonly isSimulated: boolean;
  /** Why some or all live objects could not be read. `isSimulated` is then set. */
  readonly clusterProblem?: string;
  /** Set if `ref` is the branch's own copy on a remote, so that pushed commits are not covered. */
  readonly coversOnlyUnpushed?: true;
  readonly changedFiles: readonly string[];
  /** The plans of the units that the changes affect. */
  readonly plans: readonly Plan[];
  /** The changed files that may hold manifests, and that no plan has read. */
  readonly skippedFiles?: readonly { readonly file: string; readonly reason: string }[];
  /** The changed files that could affect a deployment, but whose effect no plan shows. Excludes `skippedFiles`. */
  readonly uncheckedFiles?: readonly ChangedFile[];
  /** Why there are no plans although files may have changed. */
  readonly problem?: string;
}

export interface Changes {
  /** One for each Git repository of the workspace. */
  readonly comparisons: readonly RepositoryComparison[];
  /** Set while the comparisons are those of an earlier state of the files or the cluster. */
  readonly isOutdated: boolean;
}

export interface ChangesQueries {
  /** Returns the latest plan without waiting. */
  get(): Changes;
  /**
   * Resolves once the plan is current. With `isUrgent`, a scheduled plan starts at once instead of waiting for a pause
   * in typing.
   */
  whenCurrent(isUrgent?: boolean): Promise<Changes>;
  /**
   * Plans one affected unit again to get the details that `options` ask for. The effects of the other changed units are
   * still taken into account.
   */
  planUnit(unitId: string, options: PlanOptions): Promise<Plan | undefined>;
  /** Calls the listener when the plan becomes outdated or current. */
  onChange(listener: () => void): void;
}
