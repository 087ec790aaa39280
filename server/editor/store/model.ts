/** The types of the store from which every surface of the editor reads its plans. */
import type { Range } from "../../../shared/manifest/model.ts";
import type { Plan, UnitFinding } from "../../unit/types/public.ts";
import type { Changes } from "../background/model.ts";

/**
 * The plans that cover the whole commit, at one moment. Immutable: each change makes a snapshot with a higher version.
 */
export interface PlanSnapshot {
  readonly version: number;
  readonly changes: Changes;
  readonly check: CheckResult;
}

/** The result of the last Check Workspace. */
export interface CheckResult {
  readonly plans: readonly Plan[];
  /** The files whose text in the editor is not the one that the plans have read. */
  readonly editedFiles: ReadonlySet<string>;
  /** Set from a change of the disk, the settings or the chosen cluster until the check has run again. */
  readonly isOutdated: boolean;
  /** Why units are missing from `plans`. */
  readonly problem?: string;
}

/** The plans whose results are shown for one file, and where they come from. */
export interface FileStanding {
  /**
   * `own`: the open file's own plans are right. `commit`: other units of the commit change the result. `pending`: the
   * plan of the user's changes is not ready, and only a failure in the file's own plans is shown.
   */
  readonly source: "own" | "commit" | "pending";
  /** Empty if no plan of the commit concerns the file. With the source `own`, these agree with the file's own plans. */
  readonly plans: readonly Plan[];
}

/**
 * Why an open file's apply cannot be predicted now. A syntax error has the kind `halfTyped` until the file is saved.
 */
export type Obstacle =
  | ({ readonly kind: "syntax" } & FileSyntaxError)
  | { readonly kind: "halfTyped"; readonly line: number }
  | { readonly kind: "notConnected"; readonly context: string }
  | { readonly kind: "unreachable"; readonly reason: string }
  | { readonly kind: "build"; readonly reason: string };

export interface FileSyntaxError {
  readonly finding: UnitFinding;
  /** Counts from 0. */
  readonly line: number;
  readonly documentRange: Range;
  /** Set if the document is no manifest, so that the failed build reports the error of the saved file. */
  readonly isReportedByBuild: boolean;
}

/** Chooses the plans to show for an open file, given its own plans. */
export type StandingFinder = (ownPlans: readonly Plan[]) => FileStanding;

export interface UnitWithPlans {
  readonly unit: Plan["unit"];
  readonly sourcedPlans: readonly PlanWithOrigin[];
}

export interface PlanWithOrigin {
  readonly plan: Plan;
  /** The URI of the open file that the plan was made for; absent for a plan of the commit. */
  readonly uri?: string;
}
