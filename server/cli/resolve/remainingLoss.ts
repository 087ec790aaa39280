/** Finds the data that the apply still loses after the choices of `resolve`, and ends its report with that. */

import { type DataLoss, findDataLoss, listFindings, losesData } from "../../applyPlan/plan/public.ts";
import type { PlanFinding } from "../../applyPlan/types/public.ts";
import type { PlanRun } from "../model.ts";
import { adviseOnAcceptingLosses, describeAcceptedLossesOfRun, describeLossOfRun } from "../reports/dataLoss.ts";

export function findRemainingLoss({ plans }: PlanRun): DataLoss | undefined {
  return findDataLoss(plans, listFindings(plans).filter(isLossRemaining));
}

export function describeRemainingLoss(run: PlanRun): readonly string[] {
  const loss = findRemainingLoss(run);
  const advice = adviseOnAcceptingLosses(listFindings(run.plans).filter(isLossRemaining), run);
  return [
    ...advice.flatMap(({ sentence, lines }) => [sentence, ...lines]),
    ...(loss === undefined ? [] : describeLossOfRun(run, loss)),
    ...describeAcceptedLossesOfRun(run),
  ];
}

/** A choice prevents a field's loss if the live value then stays. */
function isLossRemaining(finding: PlanFinding): boolean {
  const { dispute } = finding;
  const chosen = dispute?.resolutions.find(({ intent }) => intent === dispute.chosen);
  return losesData(finding) && chosen?.liveOutcome.kind !== "stays";
}
