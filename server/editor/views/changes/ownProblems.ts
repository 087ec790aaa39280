/** Separates what the user's changes cause from the errors that were already there. */

import { listFindings } from "../../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding, PlannedObject } from "../../../applyPlan/types/public.ts";
import type { Changes } from "../../background/model.ts";

export function isOldError({ isPreexisting, severity }: PlanFinding): boolean {
  return isPreexisting === true && severity === "error";
}

/**
 * Whether one failure may stop the whole unit, as with a controller or a Helm release. `kubectl apply` continues with
 * the next object.
 */
export function isAppliedAsWhole({ unit }: Plan): boolean {
  return unit.deployer !== undefined || unit.source.kind === "chart";
}

/**
 * Returns the plan without the preexisting errors that `isOmitted` selects, and without the objects that fail only
 * because of those errors.
 */
function omitOldErrors(plan: Plan, isOmitted: (finding: PlanFinding) => boolean): Plan {
  const isKept = (finding: PlanFinding): boolean => !isOldError(finding) || !isOmitted(finding);
  if (listFindings([plan]).every(isKept)) return plan;
  function omitFrom(planned: PlannedObject): readonly PlannedObject[] {
    const findings = planned.findings.filter(isKept);
    if (findings.length === planned.findings.length) return [planned];
    const stillFails = findings.some(({ severity, dataLoss }) => severity === "error" || dataLoss);
    return planned.action === "fail" && !stillFails ? [] : [{ ...planned, findings }];
  }
  return { ...plan, findings: plan.findings.filter(isKept), objects: plan.objects.flatMap(omitFrom) };
}

/**
 * Reduces a plan to what the user's changes cause. A preexisting error is kept if it alone blocks one of the changes.
 */
export function selectCausedByChanges(plan: Plan, isAlwaysKept: (finding: PlanFinding) => boolean = () => false): Plan {
  const blockers = new Set(listBlockers(plan));
  return omitOldErrors(plan, (finding) => !isAlwaysKept(finding) && !blockers.has(finding));
}

/**
 * Returns the plan of the apply that ships the user's changes. That is the whole unit, with its old errors. Only plain
 * manifests are applied one by one, so the old errors of the unchanged ones do not count.
 */
export function selectChangedApply(plan: Plan, { comparisons }: Changes): Plan {
  if (plan.unit.source.kind !== "files" || plan.unit.deployer !== undefined) return plan;
  return selectCausedByChanges(plan, ({ file }) => comparisons.some(({ changedFiles }) => changedFiles.includes(file)));
}

/**
 * Lists the preexisting errors that are the only reason why one of the user's changes cannot be applied. The unit is
 * judged as a whole. If its objects are applied one by one, as with kubectl, each object is also judged separately.
 */
export function listBlockers(plan: Plan): readonly PlanFinding[] {
  function selectBlockers(findings: readonly PlanFinding[]): readonly PlanFinding[] {
    const errors = findings.filter(({ severity }) => severity === "error");
    return errors.every(isOldError) ? errors.filter(({ blocksChange }) => blocksChange) : [];
  }
  const unitBlockers = selectBlockers(listFindings([plan]));
  return unitBlockers.length > 0 || isAppliedAsWhole(plan)
    ? unitBlockers
    : plan.objects.flatMap(({ findings }) => selectBlockers(findings));
}

/** Such as "3 problems were already there". */
export function describeOldProblems(count: number): string {
  return count === 1 ? "1 problem was already there" : `${count} problems were already there`;
}

/** Such as "blocked by 2 problems that were already there". */
export function describeBlockers(count: number): string {
  return `blocked by ${count === 1 ? "a problem that was" : `${count} problems that were`} already there`;
}
