/** Lists the findings of plans for views and reports. */

import { limitInformationFindings } from "../../checks/printers/public.ts";
import { namespaceMissing } from "../../checks/rules/public.ts";
import type { PlanFinding } from "../types/findings.ts";
import type { Plan } from "../types/plan.ts";
import { foldProblems } from "./foldProblems.ts";
import { listFindings } from "./summary.ts";

export interface FindingOccurrence {
  readonly plan: Plan;
  readonly finding: PlanFinding;
}

export function listOccurrences(plans: readonly Plan[]): readonly FindingOccurrence[] {
  return plans.flatMap((plan) => listFindings([plan]).map((finding) => ({ plan, finding })));
}

/** The findings of a plan that the editor lists. They match the diagnostics that its files have when they are open. */
export function listFindingsForEditor(plan: Plan): readonly PlanFinding[] {
  const { unit, objects, findings: unitFindings } = foldProblems([plan])[0] ?? plan;
  // If none of an overlay's objects exists, it probably targets another cluster, so its missing namespace is not
  // reported.
  const isForOtherCluster = unit.source.kind !== "files" && objects.every(({ live }) => live?.state === "absent");
  return [...unitFindings, ...objects.flatMap(({ findings }) => limitInformationFindings(findings))].filter(
    ({ code }) => !isForOtherCluster || code !== namespaceMissing.code,
  );
}
