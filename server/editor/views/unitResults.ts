/** Combines the last workspace check with the plans of open files, which are newer. Each object of a unit appears once. */

import type { ApplyUnit } from "../../repository/deployers/applyUnit.ts";
import { getObjectId } from "../../repository/deployers/objectId.ts";
import { getViewObjectId } from "../../unit/plan/viewIds.ts";
import type { Plan } from "../../unit/types/plan.ts";
import { agreeOnObjects } from "./changes/filePlans.ts";

export interface UnitWithPlans {
  readonly unit: ApplyUnit;
  readonly sourcedPlans: readonly PlanWithOrigin[];
}

export interface PlanWithOrigin {
  readonly plan: Plan;
  /** The URI of the open file that the plan was made for; absent for a plan from the workspace check. */
  readonly uri?: string;
}

/**
 * Merges the workspace check's plans with those of open files. `isCurrent` tells whether none of a plan's files has been edited since the
 * check.
 */
export function mergeWorkspaceAndOpenFilePlans(
  workspacePlans: readonly Plan[],
  openFilePlans: readonly PlanWithOrigin[],
  isCurrent: (plan: Plan) => boolean,
): readonly UnitWithPlans[] {
  const resultsByUnitId = new Map<string, UnitWithPlans>(
    workspacePlans.map((plan) => [plan.unit.id, { unit: plan.unit, sourcedPlans: [{ plan }] }]),
  );
  const arrivingIds = new Set(
    workspacePlans.flatMap(({ objects }) =>
      objects.flatMap(({ object, handover }) => (handover?.role === "arrives" ? getObjectId(object) : [])),
    ),
  );
  /** An open file's plan knows nothing of the other units, so it must not replace an answer that they decide. */
  const dependsOnCommit = ({ objects, decision }: Plan, openFilePlan: Plan): boolean =>
    decision?.cause === "waiting" ||
    decision?.cause === "missing-dependency" ||
    objects.some(({ handover, fate }) => handover !== undefined || fate?.when === "maybe" || fate?.when === "unknown") ||
    openFilePlan.objects.some(({ object, removal }) => removal !== undefined && arrivingIds.has(getObjectId(object)));
  const renderedUnitPlans = openFilePlans.filter(({ plan }) => plan.unit.source.kind !== "files");
  for (const openFilePlan of openFilePlans) {
    const { plan } = openFilePlan;
    if (renderedUnitPlans.some((renderedPlan) => planIncludesManifestFile(renderedPlan.plan, plan))) continue;
    const workspacePlan =
      workspacePlans.find(({ unit }) => unit.id === plan.unit.id) ??
      workspacePlans.find((candidate) => planIncludesManifestFile(candidate, plan));
    // The editor reads only some live objects of a large or hidden file, and does not render units that a file merely declares.
    const isIncomplete = plan.objects.length === 0 || plan.objects.some(({ live }) => live?.state === "pending");
    if (workspacePlan !== undefined && (isIncomplete || dependsOnCommit(workspacePlan, plan)) && isCurrent(workspacePlan)) continue;
    const { unit } = workspacePlan ?? plan;
    const existingPlans = resultsByUnitId.get(unit.id)?.sourcedPlans ?? [];
    if (workspacePlan === undefined && plan.objects.length === 0 && existingPlans.length > 0) continue;
    const replacesUnit = unit.id === plan.unit.id && plan.unit.source.kind !== "files" && !plan.isPartial;
    const keptPlans = replacesUnit
      ? []
      : existingPlans.map((existingPlan) => ({ ...existingPlan, plan: removeSupersededPlanEntries(existingPlan.plan, plan) }));
    const gaps = plan.gaps.filter(({ isOutsideOpenFile }) => !isOutsideOpenFile || workspacePlan === undefined || replacesUnit);
    resultsByUnitId.set(unit.id, {
      unit,
      sourcedPlans: [...keptPlans, gaps.length === plan.gaps.length ? openFilePlan : { ...openFilePlan, plan: { ...plan, gaps } }],
    });
  }
  return [...resultsByUnitId.values()];
}

/** Gives the units that the user's changes affect the answer of the whole commit, where that differs. */
export function withChangePlans(results: readonly UnitWithPlans[], changePlans: readonly Plan[]): readonly UnitWithPlans[] {
  return results.map((result) => {
    const plan = changePlans.find(({ unit }) => unit.id === result.unit.id);
    const isSame = plan === undefined || result.sourcedPlans.some((sourced) => agreeOnObjects(sourced.plan, plan));
    return isSame ? result : { ...result, sourcedPlans: [{ plan }] };
  });
}

/**
 * Whether `coveringPlan` includes the plain manifest of the second plan. The editor plans such a file by itself, whereas a workspace check
 * plans it with its folder or its deployer.
 */
export function planIncludesManifestFile(coveringPlan: Plan, { unit }: Plan): boolean {
  return unit.source.kind === "files" && coveringPlan.objects.some(({ file }) => file === unit.declaredAt.file);
}

function removeSupersededPlanEntries(olderPlan: Plan, newerPlan: Plan): Plan {
  const file = newerPlan.unit.source.kind === "files" ? newerPlan.unit.declaredAt.file : undefined;
  const supersedingObjects = file === undefined ? newerPlan.objects : newerPlan.objects.filter(({ action }) => action === "delete");
  const supersededIds = new Set(supersedingObjects.map(({ object }) => getViewObjectId(object)));
  return {
    ...olderPlan,
    objects: olderPlan.objects.filter((entry) => entry.file !== file && !supersededIds.has(getViewObjectId(entry.object))),
    findings: file === undefined ? [] : olderPlan.findings.filter((finding) => finding.file !== file),
    gaps: olderPlan.gaps.filter(
      (gap) => gap.file !== file && !newerPlan.gaps.some(({ reason }) => reason === gap.reason && file === undefined),
    ),
    leftOut: olderPlan.leftOut.filter((entry) => entry.file !== file),
  };
}
