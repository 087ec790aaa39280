/** What every format says about a loss of data: that it fails the run, and how to accept it. */

import { describeDataLoss, getRunVerdict, losesData } from "../../applyPlan/plan/public.ts";
import type { PlanFinding } from "../../applyPlan/types/public.ts";
import type { PlanRun } from "../model.ts";

/** The last line of a report, such as "Data loss: PVC shop/uploads.". Empty if nothing is lost. */
export function describeLossOfRun(run: PlanRun): readonly string[] {
  const { loss } = getRunVerdict(run);
  return loss === undefined ? [] : [`${describeDataLoss(loss)}.`];
}

/**
 * Undefined unless the finding fails the run only because it loses data. An `ignores` entry is not advised, since it
 * would stay in the repository and hide later losses too.
 */
export function adviseOnAcceptingLoss(
  finding: PlanFinding,
  { failsOnLoss }: Pick<PlanRun, "failsOnLoss">,
): string | undefined {
  return failsOnLoss && losesData(finding) && finding.severity !== "error"
    ? "If the loss is meant, pass --fail-on error"
    : undefined;
}
