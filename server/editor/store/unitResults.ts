/** Lists the units of Check Workspace and of the open files. Each object appears once, in the plan chosen for it. */

import { getViewObjectId } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import type { PlanSnapshot, PlanWithOrigin, UnitWithPlans } from "./model.ts";
import { chooseUnitPlan, findCommitPlan, findCoveringPlan, isOfChanges } from "./shownPlans.ts";

export function listUnitResults(
  snapshot: PlanSnapshot,
  openFilePlans: readonly PlanWithOrigin[],
): readonly UnitWithPlans[] {
  const resultsByUnitId = new Map<string, UnitWithPlans>();
  function addCommitPlan(plan: Plan): void {
    const isOld = snapshot.check.isOld === true && !isOfChanges(snapshot, plan.unit.id);
    if (!resultsByUnitId.has(plan.unit.id))
      resultsByUnitId.set(plan.unit.id, { unit: plan.unit, sourcedPlans: [{ plan, isOld }] });
  }
  for (const plan of snapshot.check.plans) addCommitPlan(findCommitPlan(snapshot, plan.unit.id) ?? plan);
  const renderedPlans = openFilePlans.map(({ plan }) => plan).filter(({ unit }) => unit.source.kind !== "files");
  for (const openFilePlan of openFilePlans) {
    const { plan } = openFilePlan;
    if (plan.unit.source.kind === "files" && findCoveringPlan(renderedPlans, plan) !== undefined) continue;
    const shownPlan = chooseUnitPlan(snapshot, plan);
    if (shownPlan !== plan) {
      addCommitPlan(shownPlan);
      continue;
    }
    const checkedPlan = findCoveringPlan(snapshot.check.plans, plan);
    const { unit } = checkedPlan ?? plan;
    const existingPlans = resultsByUnitId.get(unit.id)?.sourcedPlans ?? [];
    if (checkedPlan === undefined && plan.objects.length === 0 && existingPlans.length > 0) continue;
    const replacesUnit = unit.id === plan.unit.id && plan.unit.source.kind !== "files" && !plan.isPartial;
    const keptPlans = replacesUnit
      ? []
      : existingPlans.map((existingPlan) => ({
          ...existingPlan,
          plan: removeSupersededPlanEntries(existingPlan.plan, plan),
        }));
    const gaps = plan.gaps.filter(
      ({ isOutsideOpenFile }) => !isOutsideOpenFile || checkedPlan === undefined || replacesUnit,
    );
    resultsByUnitId.set(unit.id, {
      unit,
      sourcedPlans: [
        ...keptPlans,
        gaps.length === plan.gaps.length ? openFilePlan : { ...openFilePlan, plan: { ...plan, gaps } },
      ],
    });
  }
  return [...resultsByUnitId.values()];
}

function removeSupersededPlanEntries(olderPlan: Plan, newerPlan: Plan): Plan {
  const file = newerPlan.unit.source.kind === "files" ? newerPlan.unit.declaredAt.file : undefined;
  const supersedingObjects =
    file === undefined ? newerPlan.objects : newerPlan.objects.filter(({ action }) => action === "delete");
  const supersededIds = new Set(supersedingObjects.map(({ object }) => getViewObjectId(object)));
  return {
    ...olderPlan,
    objects: olderPlan.objects.filter(
      (entry) => entry.file !== file && !supersededIds.has(getViewObjectId(entry.object)),
    ),
    findings: file === undefined ? [] : olderPlan.findings.filter((finding) => finding.file !== file),
    gaps: olderPlan.gaps.filter(
      (gap) => gap.file !== file && !newerPlan.gaps.some(({ reason }) => reason === gap.reason && file === undefined),
    ),
    leftOut: olderPlan.leftOut.filter((entry) => entry.file !== file),
  };
}
