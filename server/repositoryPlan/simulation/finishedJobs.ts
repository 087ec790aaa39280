/**
 * The base cannot show whether a Job that has run still exists. If it is gone, an edit creates it again instead of
 * failing.
 */
import { rewordFinding } from "../../../shared/ownership/model/finding.ts";
import type { PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";

const unknownJob = {
  cause: "no-live-object",
  reason: "whether the Job still exists is not known",
  nextStep: "Check it against the cluster",
} as const;

export function settleFinishedJobs(plan: PredictedUnit): PredictedUnit {
  return {
    ...plan,
    objects: plan.objects.map((planned) => (failsOnlyIfJobExists(planned) ? toUnknownJob(planned) : planned)),
  };
}

function failsOnlyIfJobExists({ isFailureWaived, findings }: PlannedObject): boolean {
  const failures = findings.filter(({ verdict }) => verdict === "fails");
  return isFailureWaived === true && failures.length > 0 && failures.every(({ needsJobToExist }) => needsJobToExist);
}

function toUnknownJob({ isFailureWaived: _, ...planned }: PlannedObject): PlannedObject {
  const outcome = {
    verdict: "undecided",
    serverMessage: undefined,
    notChecked: unknownJob,
    notJudged: [unknownJob.reason],
  } as const;
  const findings = planned.findings.map((finding) =>
    finding.verdict === "fails" ? rewordFinding(finding, { verdict: "possiblyFails" }) : finding,
  );
  return { ...planned, ...outcome, action: "notChecked", findings };
}
