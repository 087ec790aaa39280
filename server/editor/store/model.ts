/** The types of the store from which every surface of the editor reads its plans. */
import type { Range } from "../../../shared/manifest/model.ts";
import type { Gap, Plan, UnitFinding } from "../../applyPlan/types/public.ts";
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
  /** Set once the cluster may have changed since it was read. Nothing watches the objects of closed files. */
  readonly isOld?: boolean;
  /** Why units are missing from `plans`. */
  readonly problem?: string;
}

/** The plans whose results are shown for one file, and where they come from. */
export interface ShownPlans {
  /**
   * Which plans the editor shows for the file.
   *
   * `own`: the plans of the open file alone, which give the right result.
   *
   * `commit`: the plans of the whole commit, because other units change the file's result.
   *
   * `pending`: none yet, because the user's changes are still being planned. Only a failure in the file's own plans is
   * shown meanwhile.
   */
  readonly source: "own" | "commit" | "pending";
  /**
   * The commit's plans that concern the file, if any. If `source` is "own", they have the same result as the open
   * file's own plans.
   */
  readonly plans: readonly Plan[];
}

/**
 * Why an open file's apply cannot be predicted now. A syntax error has the kind `halfTyped` until the file is saved.
 */
export type Obstacle =
  | ({ readonly kind: "syntax" } & FileSyntaxError)
  | { readonly kind: "halfTyped"; readonly reason: string }
  | { readonly kind: "notConnected"; readonly context: string }
  | { readonly kind: "unreachable"; readonly reason: string }
  | { readonly kind: "build"; readonly reason: string; readonly cause: Gap["cause"]; readonly unit: Plan["unit"] };

export interface FileSyntaxError {
  /** One for each refused document. The other properties describe the first. */
  readonly findings: readonly UnitFinding[];
  /** Such as "line 3 does not parse". */
  readonly reason: string;
  readonly documentRange: Range;
  /** True if the document is valid YAML, but no valid object. */
  readonly parses: boolean;
  /**
   * True if the document is a build input, such as a kustomization, instead of a manifest. Once the file is saved, the
   * failed build reports the syntax error.
   */
  readonly isReportedByBuild: boolean;
}

/** Chooses the plans to show for an open file, given its own plans. */
export type ShownPlansFinder = (
  ownPlans: readonly Plan[],
) => ShownPlans & { hasUnsavedInput(enclosingPlan: Plan | undefined): boolean };

/** The plans that an open file's verdict rests on. */
export interface VerdictPlans {
  readonly shownPlans: readonly Plan[];
  readonly ownPlans: readonly Plan[];
  /** The plan of the kustomization that lists the file, and so applies it together with its siblings. */
  readonly enclosingPlan: Plan | undefined;
}

export interface UnitWithPlans {
  readonly unit: Plan["unit"];
  readonly sourcedPlans: readonly PlanWithOrigin[];
}

export interface PlanWithOrigin {
  readonly plan: Plan;
  /** The URI of the open file that the plan was made for; absent for a plan of the commit. */
  readonly uri?: string;
  /** Set for a plan of an old Check Workspace. */
  readonly isOld?: boolean;
}
