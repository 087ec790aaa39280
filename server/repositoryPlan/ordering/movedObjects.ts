/**
 * Decides the outcome of a row of the table of deletions whose object another unit applies now. That depends on the
 * order in which the two units run.
 */

import { type DeletionOutcome, deleteUnless } from "../../../shared/ownership/model/deletion.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { createUnitFinding } from "../../applyPlan/builds/public.ts";
import { isCertainFailure, isDeferred, replanRow, willUnitFail } from "../../applyPlan/plan/public.ts";
import type { Gap, Plan, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { staysOutOfSync } from "../../checks/rules/public.ts";
import { findDeployer, getObjectId, type ObjectId, startsNothing } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { describeUnitByKind, getUnitOrdering, type UnitOrder } from "./unitOrder.ts";

/**
 * Finds where an object that leaves `origin` arrives: lists its entries in the plans of other units that apply the same
 * live object.
 */
function listArrivals(key: ObjectKey, origin: Plan, order: UnitOrder): ReturnType<UnitOrder["listEntries"]> {
  return order
    .listEntries(getObjectId(key), origin)
    .filter(({ unit, planned }) => unit !== origin && planned.live?.state === "live");
}

/**
 * Lists the objects that a unit with a sync verdict no longer has and does not prune, and that another unit syncs.
 * After that sync they no longer keep the first unit OutOfSync.
 */
export function listAdoptedObjects(origin: Plan, order: UnitOrder): readonly ObjectKey[] {
  if (origin.decision?.verdict === undefined) return [];
  const isAdopted = (key: ObjectKey): boolean =>
    listArrivals(key, origin, order).some(
      ({ planned }) => planned.timing?.cause === "sync" && planned.action !== "fail",
    );
  return origin.objects.flatMap(({ object, removal, action }) =>
    removal && action !== "delete" && isAdopted(object) ? object : [],
  );
}

export function resolveMovedObjects(plans: readonly PredictedUnit[], order: UnitOrder): readonly PredictedUnit[] {
  /** Maps a planned object to the entry that replaces it, or to undefined if it is to be dropped from its plan. */
  const replacements = new Map<PlannedObject, PlannedObject | undefined>();

  for (const origin of plans) {
    const outcomesById = new Map<ObjectId, DeletionOutcome>();
    const removals = origin.objects.filter((object) => object.removal !== undefined && !isDeferred(object));
    const removalsById = new Map(removals.map((removed) => [getObjectId(removed.object), removed]));
    /**
     * Undefined if no other unit applies the object. One that would be deleted with its owner takes the owner's outcome
     * if the owner moves, or if a race decides the owner's deletion.
     */
    const findOutcome = (removed: PlannedObject): DeletionOutcome | undefined => {
      const owner = removed.removal?.owner && removalsById.get(getObjectId(removed.removal.owner));
      const ownerOutcome = owner && findOutcome(owner);
      if (ownerOutcome && (ownerOutcome.kind === "moved" || isRaced(ownerOutcome))) return ownerOutcome;
      const id = getObjectId(removed.object);
      const [arrival] = listArrivals(removed.object, origin, order);
      if (outcomesById.has(id) || arrival === undefined) return outcomesById.get(id);
      const outcome = decideOutcome(order, origin, removed, arrival.unit, arrival.planned);
      replacements.set(arrival.planned, planArrival(arrival.planned, outcome));
      outcomesById.set(id, outcome);
      return outcome;
    };
    for (const removed of removals) {
      const outcome = findOutcome(removed);
      if (outcome !== undefined) replacements.set(removed, replanRow(removed, outcome));
    }
  }
  const isRacedArrival = (object: PlannedObject): boolean =>
    !object.removal && replacements.get(object)?.timing?.when === "maybe";
  return plans.map((plan) => ({
    ...(plan.objects.some(isRacedArrival) ? doubtSettling(plan) : plan),
    objects: plan.objects.flatMap((object) => (replacements.has(object) ? (replacements.get(object) ?? []) : object)),
    gaps: [...plan.gaps, ...plan.objects.flatMap((object) => findTerminationGap(plan, replacements.get(object)) ?? [])],
  }));
}

/** Weakens the verdict "syncs", since the old unit may prune a moved object just after this unit has applied it. */
function doubtSettling(plan: PredictedUnit): PredictedUnit {
  if (plan.decision?.verdict !== "syncs") return plan;
  const reason = "an object that moves here may be pruned by what deployed it before";
  const detail = `${describeUnitByKind(plan)} may stay OutOfSync: ${reason}`;
  const finding =
    plan.deployment &&
    createUnitFinding(
      {
        rule: staysOutOfSync,
        ...plan.unit.declaredAt,
        verdict: "note",
        severity: "information",
        detail,
        advice: "If it does, sync it again",
      },
      plan.deployment.settings,
    );
  return {
    ...plan,
    decision: { ...plan.decision, verdict: "may-stay-out-of-sync", reason },
    findings: finding === undefined ? plan.findings : [...plan.findings, finding],
  };
}

/**
 * Returns a gap for a Namespace or CRD that is deleted and created again. It stays Terminating for a while, and a
 * deployer that applies it meanwhile times out waiting for it to become ready.
 */
function findTerminationGap(plan: Plan, arrival: PlannedObject | undefined): Gap | undefined {
  if (arrival?.action !== "replace" || !["Namespace", "CustomResourceDefinition"].includes(arrival.object.kind))
    return undefined;
  const { object, file, range } = arrival;
  return {
    cause: "unknown-input",
    reason: `${describeUnitByKind(plan)} fails until its next retry if ${formatObjectKey(object)} is still terminating`,
    nextStep: "Protect it from pruning first, and move it in a second commit",
    file,
    range,
  };
}

function decideOutcome(
  order: UnitOrder,
  origin: Plan,
  { action, removal }: PlannedObject,
  destination: Plan,
  arrival: PlannedObject,
): DeletionOutcome {
  if (action !== "delete" || removal?.outcome.kind !== "deleted") return { kind: "moved" };
  const { outcome } = removal;
  const unit = describeUnitByKind(destination);
  const deleteAnyway = (createsAgain: boolean): DeletionOutcome => ({
    ...outcome,
    destination: { unit, createsAgain },
  });
  if (startsNothing(destination.decision) || willUnitFail(destination) || destination.objects.some(isCertainFailure))
    return deleteAnyway(false);
  // A unit cannot take over an object that it fails to apply.
  if (order.isAfterPruning(destination, origin) || arrival.failsOnlyWhileLive) return deleteAnyway(true);
  const isSpared =
    removal.sparedBy !== undefined &&
    removal.sparedBy === findDeployer({ controller: destination.unit.deployer })?.kind;
  if (!isSpared) return deleteAnyway(order.isAfter(destination, origin));
  if (order.isCertainlyAfter(origin, destination)) return { kind: "moved" };
  const guarantee = getUnitOrdering(destination.unit)?.isIndependent ? "nothing" : "no dependsOn in the cluster";
  return deleteUnless(`It stays only if ${unit} is applied first, which ${guarantee} ensures`);
}

/** Whether the object stays if its new unit happens to run first. */
function isRaced(outcome: DeletionOutcome): boolean {
  return outcome.kind === "deleted" && outcome.destination === undefined;
}

function planArrival(object: PlannedObject, outcome: DeletionOutcome): PlannedObject {
  const arrival = { ...object, handover: { role: "arrives" } } as const;
  const staysDeleted = outcome.kind === "deleted" && outcome.destination?.createsAgain === false;
  if (staysDeleted || (object.action !== "update" && object.action !== "unchanged")) return arrival;
  // A moved object that is not deleted is still updated, because the new unit rewrites its tracking labels.
  return {
    ...arrival,
    action: outcome.kind === "moved" ? "update" : "replace",
    ...(isRaced(outcome) && !isDeferred(object) && { timing: { when: "maybe", cause: "race" } }),
  };
}
