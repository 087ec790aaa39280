/**
 * Plans a unit that is for another cluster. Its objects stay in the plan and count as not checked, so that it is never
 * an all-clear.
 */
import { formatNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { formatList } from "../../../shared/util/text.ts";
import { buildFails } from "../../checks/rules/public.ts";
import { adviseOnOtherCluster, type NotCheckedReason, type OtherCluster } from "../../desiredState/deployers/public.ts";
import type { Plan, PredictedUnit } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import { formatUnitCounts } from "./unitCounts.ts";

/**
 * Discards the predictions of a unit that deploys to another cluster, since they were made against the wrong cluster.
 * With `keepsValidation`, the findings that need no cluster are kept.
 */
export function setAside(plan: Plan, placement: OtherCluster, keepsValidation = false): PredictedUnit {
  const notChecked: NotCheckedReason = {
    cause: "other-target",
    reason: placement.reason,
    nextStep: adviseOnOtherCluster(placement),
  };
  const action = placement.isChosenByUser ? "outOfScope" : "notChecked";
  const objects = plan.objects.flatMap((planned): PlannedObject | readonly never[] => {
    const { object, file, range, removal, live } = planned;
    if (removal !== undefined) return [];
    const isValidated = keepsValidation && live?.state === "off";
    return isValidated && planned.action === "fail"
      ? planned
      : { object, file, range, action, notChecked, findings: isValidated ? planned.findings : [] };
  });
  const { unit, texts, warnings } = plan;
  const gaps = objects.length > 0 ? [] : [{ ...notChecked, ...unit.declaredAt }];
  // A broken build is broken in every cluster.
  const buildFailures = plan.findings.filter(({ code, verdict }) => code === buildFails.code && verdict === "fails");
  return {
    unit,
    texts,
    warnings,
    objects,
    placement,
    ...(keepsValidation ? { findings: plan.findings } : { findings: buildFailures, isSetAside: true }),
    gaps: action === "notChecked" ? gaps : [],
    outOfScope: action === "notChecked" ? [] : gaps,
    leftOut: plan.leftOut.filter(({ broken }) => broken),
    rewrites: [],
  };
}

export function isForOtherCluster({ placement }: Plan): boolean {
  return placement?.runsHere === false;
}

/** The one line about all units that were set aside; undefined if there are none. */
export function describeOtherClusters(plans: readonly Plan[]): string | undefined {
  const units = plans.flatMap(({ unit, placement }) => (placement?.runsHere === false ? { ...placement, unit } : []));
  const first = units.find(({ evidence }) => evidence !== "parent") ?? units[0];
  if (first === undefined) return undefined;
  const advice = first.isChosenByUser ? "" : `. ${formatNextStep(adviseOnOtherCluster(first))}`;
  if (units.length === 1) return `${first.reason}${advice}`;
  const names = formatList([...new Set([first, ...units].map(({ unit }) => unit.name))]);
  return `${formatUnitCounts(units.map(({ unit }) => unit))} are for other clusters (${names}): ${first.reason}${advice}`;
}
