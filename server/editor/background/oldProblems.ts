/**
 * Marks the problems that were there before the user's changes: those that the base has too, against the same cluster.
 */

import { findOldErrors, listFindings, losesData, markPreexisting } from "../../applyPlan/plan/public.ts";
import type { OwnershipService, Plan, PlanFinding, PlannedObject } from "../../applyPlan/types/public.ts";
import type { Workspace } from "../../desiredState/catalog/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import type { Revision } from "../../io/files/public.ts";
import { isAppliedAsWhole } from "../views/changes/ownProblems.ts";

export async function markOldProblems(
  plans: readonly Plan[],
  base: Revision,
  service: OwnershipService,
  signal: AbortSignal,
): Promise<readonly Plan[]> {
  const markedPlans: Plan[] = [];
  for (const plan of plans) {
    signal.throwIfAborted();
    const { unit } = plan;
    const basePlan = listFindings([plan]).some(mayBeOld) ? await planBase(service, plan) : undefined;
    if (basePlan === undefined) markedPlans.push(plan);
    else {
      const comparedPlan = markPreexisting(plan, basePlan);
      markedPlans.push(
        markOldErrors(comparedPlan, findOldErrors(comparedPlan, basePlan, base), await service.listEditedObjects(unit)),
      );
    }
  }
  return markedPlans;
}

/**
 * Gives the base revision the working tree's saved live objects, so that both sides are compared with the same state.
 */
export function withSavedObjectsOf<Base extends Workspace>(base: Base, { files }: Workspace): Base {
  const { findSavedLiveObject, hasSavedLiveObjects, findSavedMentioning } = files;
  return { ...base, files: { ...base.files, findSavedLiveObject, hasSavedLiveObjects, findSavedMentioning } };
}

/** Returns undefined if the base cannot be planned. No problem is then marked as preexisting. */
function planBase(service: OwnershipService, { unit }: Plan): Promise<Plan | undefined> {
  return service.planFormerUnit(unit).catch(() => undefined);
}

/**
 * Whether a finding may be marked as preexisting. A data loss is never marked, even if the base revision has it too.
 */
function mayBeOld(finding: PlanFinding): boolean {
  const { severity, dataLoss, isPreexisting } = finding;
  return (
    !isPreexisting && !losesData(finding) && (severity === "error" || (severity === "warning" && dataLoss !== true))
  );
}

/**
 * Marks the findings in `oldErrors` as preexisting, and records whether each blocks one of the user's changes.
 * `editedIds` identifies the objects that the user has edited, and is undefined if those are unknown.
 */
function markOldErrors(
  plan: Plan,
  oldErrors: ReadonlySet<PlanFinding>,
  editedIds: ReadonlySet<string> | undefined,
): Plan {
  // A deleted object has the namespace of the cluster, which its manifest may have left out.
  const isEdited = ({ object }: PlannedObject): boolean =>
    [object, { ...object, namespace: undefined }].some((key) => editedIds?.has(getObjectId(key)) ?? true);
  const hasChange =
    editedIds === undefined || plan.objects.some((planned) => planned.action !== "unchanged" && isEdited(planned));
  function mark<F extends PlanFinding>(finding: F, blocksChange: boolean): F {
    return oldErrors.has(finding)
      ? { ...finding, isPreexisting: true, ...(blocksChange && { blocksChange }) }
      : finding;
  }
  return {
    ...plan,
    findings: plan.findings.map((finding) => mark(finding, hasChange)),
    objects: plan.objects.map((planned) => ({
      ...planned,
      findings: planned.findings.map((finding) =>
        mark(finding, isEdited(planned) || (isAppliedAsWhole(plan) && hasChange)),
      ),
    })),
  };
}
