/** Marks the problems that were there before the user's changes: those that the base has too, against the same cluster. */

import { getOrCompute, memoize } from "../../../shared/fieldpath/collections.ts";
import type { Workspace } from "../../repository/catalog/model.ts";
import { getObjectId } from "../../repository/deployers/objectId.ts";
import { identifyAcrossRevisions, markPreexisting } from "../../unit/plan/preexisting.ts";
import { listFindings } from "../../unit/plan/summary.ts";
import type { PlanFinding } from "../../unit/types/findings.ts";
import type { OwnershipService, Plan, PlannedObject, PredictionCache } from "../../unit/types/plan.ts";

/** A plan of the base holds for as long as the predictions that were made with the same live objects. */
const getBasePlansByUnitId = memoize((_: PredictionCache) => new Map<string, Promise<Plan | undefined>>());

export async function markOldProblems(
  plans: readonly Plan[],
  service: OwnershipService,
  cache: PredictionCache,
  signal: AbortSignal,
): Promise<readonly Plan[]> {
  const markedPlans: Plan[] = [];
  for (const plan of plans) {
    signal.throwIfAborted();
    const { unit } = plan;
    const basePlans = getBasePlansByUnitId(cache);
    const basePlan = listFindings([plan]).some(mayBeOld)
      ? await getOrCompute(basePlans, unit.id, () => planBase(service, plan))
      : undefined;
    // An edit may have cut the plan of the base short.
    if (signal.aborted) basePlans.delete(unit.id);
    markedPlans.push(basePlan ? markOldErrors(markPreexisting(plan, basePlan), basePlan, await service.listEditedObjects(unit)) : plan);
  }
  return markedPlans;
}

/** Saved live objects are the cluster and not part of a revision, so the base gets those of the working tree. */
export function withSavedObjectsOf<Base extends Workspace>(base: Base, { files }: Workspace): Base {
  const { findSavedLiveObject, hasSavedLiveObjects, findSavedMentioning } = files;
  return { ...base, files: { ...base.files, findSavedLiveObject, hasSavedLiveObjects, findSavedMentioning } };
}

/** A base that cannot be planned excuses nothing. */
function planBase(service: OwnershipService, { unit }: Plan): Promise<Plan | undefined> {
  return service.planFormerUnit(unit).catch(() => undefined);
}

/** A loss of data is never put aside, whoever has caused it. */
function mayBeOld({ severity, dataLoss, verdict, isPreexisting }: PlanFinding): boolean {
  const isLoss = verdict === "losesData" || verdict === "mayLoseData";
  return !isPreexisting && !isLoss && (severity === "error" || (severity === "warning" && dataLoss !== true));
}

/** `editedIds` is undefined if it is not known which objects the changes edit. */
function markOldErrors(plan: Plan, basePlan: Plan, editedIds: ReadonlySet<string> | undefined): Plan {
  const formerIds = new Set(listFindings([basePlan]).map(identifyAcrossRevisions));
  const isEdited = ({ object }: PlannedObject): boolean => editedIds?.has(getObjectId(object)) ?? true;
  const hasChange = editedIds === undefined || plan.objects.some((planned) => planned.action !== "unchanged" && isEdited(planned));
  // A plain apply goes on with the next object after a failure. A controller or a release may stop.
  const isAppliedAsWhole = plan.unit.deployer !== undefined || plan.unit.source.kind === "chart";
  function mark<F extends PlanFinding>(finding: F, blocksChange: boolean): F {
    const isOld = finding.severity === "error" && mayBeOld(finding) && formerIds.has(identifyAcrossRevisions(finding));
    return isOld ? { ...finding, isPreexisting: true, ...(blocksChange && { blocksChange }) } : finding;
  }
  return {
    ...plan,
    findings: plan.findings.map((finding) => mark(finding, hasChange)),
    objects: plan.objects.map((planned) => ({
      ...planned,
      findings: planned.findings.map((finding) => mark(finding, isEdited(planned) || (isAppliedAsWhole && hasChange))),
    })),
  };
}
