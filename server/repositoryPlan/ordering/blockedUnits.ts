/** Finds the units that never start, because one that they wait for fails, is suspended or is deleted. */
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { isCertainFailure, isDeferred, willUnitFail } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { getObjectId, startsNothing, type UnitDecision } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { findDeletingUnit, findStrandedObject, listContainerDeletions } from "./deletedPrerequisites.ts";
import type { CommitContext } from "./model.ts";
import {
  describeUnitByKind,
  getControllerId,
  getRevisionSource,
  getUnitOrdering,
  type UnitOrder,
} from "./unitOrder.ts";

/**
 * Returns a decision for each unit that is blocked from starting. `missingDependencies` maps a unit's ID to a
 * dependency that is neither in the commit nor in the cluster. The units in `liveSpecUnitIds` were planned with their
 * live spec, so they do not wait for their parent to apply a new spec.
 */
export function findBlockedUnits(
  plans: readonly Plan[],
  order: UnitOrder,
  missingDependencies: ReadonlyMap<string, ObjectKey>,
  liveSpecUnitIds: ReadonlySet<string>,
): ReadonlyMap<Plan, UnitDecision> {
  const decisions = new Map<Plan, UnitDecision>();
  /**
   * The blocked units that will not be Ready. One that only waits for its parent keeps its live object, and stays
   * Ready.
   */
  const unreadyPlans = new Set<Plan>();
  const containerDeletions = listContainerDeletions(plans);

  function isDeleted(key: ObjectKey, user: Plan): boolean {
    const origin = findDeletingUnit(key, user, order);
    return origin !== undefined && origin !== user && !decisions.has(origin);
  }

  /**
   * Whether the unit starts after another unit has pruned a Namespace or CRD that it needs. If it is not ordered after
   * that unit, it may become Ready before the deletion.
   */
  const losesPrerequisite = (plan: Plan): boolean =>
    containerDeletions.some(
      ({ origin, deleted }) =>
        order.isAfterPruning(plan, origin) && isDeleted(deleted.object, plan) && findStrandedObject(plan, deleted),
    );

  function describeUnreadiness(dependency: Plan, dependent: Plan): string | undefined {
    if (dependency.decision?.cause === "suspended") {
      const source = getRevisionSource(dependency);
      const dependentSource = getRevisionSource(dependent);
      return source !== undefined && source === dependentSource ? "is suspended" : undefined;
    }
    if (unreadyPlans.has(dependency) || dependency.decision?.action === "blocked") return "is blocked";
    const isStarted = !decisions.has(dependency) && !startsNothing(dependency.decision);
    const fails =
      willUnitFail(dependency) || dependency.objects.some(isCertainFailure) || losesPrerequisite(dependency);
    return isStarted && fails ? "will fail" : undefined;
  }

  function decide(plan: Plan, countsDeletions: boolean): UnitDecision | undefined {
    const block = (reason: string, isReady = false): UnitDecision => {
      if (!isReady) unreadyPlans.add(plan);
      return { action: "blocked", cause: "waiting", reason };
    };
    const trigger = liveSpecUnitIds.has(plan.unit.id) ? undefined : order.findTrigger(plan);
    if (trigger && (isDeferred(trigger.object) || isCertainFailure(trigger.object) || decisions.has(trigger.parent))) {
      const reason = `${describeUnitByKind(trigger.parent)} does not apply ${describeUnitByKind(plan)} now`;
      const exists = trigger.object.live?.state !== "absent";
      // An existing HelmRelease does nothing while its parent is suspended. A Kustomization would still apply the new
      // revision of its folder.
      const rests = exists && plan.unit.source.kind === "chart" && trigger.parent.decision?.cause === "suspended";
      return rests ? { action: "nothing", cause: "suspended", reason } : block(reason, exists);
    }
    const missing = missingDependencies.get(plan.unit.id);
    const unsatisfiable = { cause: "missing-dependency", nextStep: "Correct dependsOn" } as const;
    if (missing !== undefined)
      return { ...block(`it depends on ${formatObjectKey(missing)}, which does not exist`), ...unsatisfiable };
    const deleted = getUnitOrdering(plan.unit)?.dependencies.find((key) => countsDeletions && isDeleted(key, plan));
    if (deleted)
      return { ...block(`it depends on ${formatObjectKey(deleted)}, which this change removes`), ...unsatisfiable };
    if (order.isAfterPruning(plan, plan)) return { ...block("its dependencies form a cycle"), ...unsatisfiable };
    for (const dependency of order.listDependencies(plan)) {
      const problem = describeUnreadiness(dependency, plan);
      if (problem !== undefined) return block(`it waits for ${describeUnitByKind(dependency)}, which ${problem}`);
    }
    return undefined;
  }

  // Sort topologically: a unit always has more transitive predecessors than any unit that it waits for.
  const orderedPlans = plans.toSorted((a, b) => order.countPredecessors(a) - order.countPredecessors(b));
  // Make two passes, and count deleted dependencies only in the second. The unit that deletes a dependency may come
  // anywhere in the sorted order, so the first pass determines whether that unit starts at all.
  for (const countsDeletions of [false, true])
    for (const plan of orderedPlans) {
      const decision = plan.decision?.cause === "suspended" ? undefined : decide(plan, countsDeletions);
      const uninstall = plan.decision?.uninstall;
      if (decision !== undefined) decisions.set(plan, { ...decision, ...(uninstall && { uninstall }) });
    }
  return decisions;
}

/** Finds, by unit ID, a dependency that will never exist. */
export async function findMissingDependencies(
  plans: readonly Plan[],
  isMissing: CommitContext["isMissing"],
): Promise<ReadonlyMap<string, ObjectKey>> {
  const plannedIds = new Set(plans.map(getControllerId));
  const missingByUnitId = new Map<string, ObjectKey>();
  for (const plan of plans) {
    for (const key of getUnitOrdering(plan.unit)?.dependencies ?? [])
      if (!plannedIds.has(getObjectId(key)) && (await isMissing(plan.unit.declaredAt.file, key)))
        missingByUnitId.set(plan.unit.id, key);
  }
  return missingByUnitId;
}
