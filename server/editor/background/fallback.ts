/**
 * Completes the plans for objects that could not be read from the cluster, by comparing with the base revision instead.
 *
 * Invariant: a data loss that is predicted from the base revision is dropped only if the cluster has answered for that
 * object. Results that came from the cluster, such as a conflict, are kept.
 */

import { isForOtherCluster, losesData } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject, SourceTexts } from "../../applyPlan/types/public.ts";
import { getObjectId, type ObjectId } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { getObjectIdInPlan } from "../../repositoryPlan/planner/public.ts";

/**
 * The part of a unit's plan against the base revision that is added to its plan against the cluster. "whole" takes the
 * entire plan. A set takes the listed objects, and the data-loss findings about the unit itself.
 */
export type Supplement = "whole" | ReadonlySet<ObjectId>;

const isChecked = ({ notChecked }: PlannedObject): boolean => notChecked === undefined;

export function hasCheckedObject({ objects }: Plan): boolean {
  return objects.some(isChecked);
}

/** Whether a failed read may have hidden a change: the unit's plan has a gap or an unchecked object. */
export function mayHideChange(plan: Plan): boolean {
  return !isForOtherCluster(plan) && (hasGap(plan) || !plan.objects.every(isChecked));
}

/**
 * Whether any part of the unit was not checked. A gap that the user has accepted as out of scope counts too, since a
 * refused read can hide a loss of data even if the user accepts the refusal.
 */
function hasGap({ gaps, outOfScope }: Plan): boolean {
  return gaps.length + outOfScope.length > 0;
}

/**
 * Decides which results of each unit's plan against the base revision are added to its plan against the cluster. The
 * map is keyed by unit ID, and omits the units that need nothing added.
 */
export function findSupplements(
  livePlans: readonly Plan[],
  basePlans: readonly Plan[],
  isAbsent: (key: ObjectKey) => boolean,
): ReadonlyMap<string, Supplement> {
  const livePlansById = new Map(livePlans.map((plan) => [plan.unit.id, plan]));
  // A chart may leave out the namespace, which only the cluster's answer then has.
  const checkedIds = new Set(
    livePlans.flatMap((plan) => plan.objects.filter(isChecked).map((planned) => getObjectIdInPlan(plan, planned))),
  );

  function findSupplement(basePlan: Plan): Supplement | undefined {
    const identify = (planned: PlannedObject): ObjectId => getObjectIdInPlan(basePlan, planned);
    const isUnseen = (planned: PlannedObject): boolean =>
      !checkedIds.has(identify(planned)) && !isAbsent(planned.object);
    const livePlan = livePlansById.get(basePlan.unit.id);
    if (livePlan !== undefined && !mayHideChange(livePlan)) return undefined;
    if (livePlan !== undefined && isUnanswered(livePlan)) return "whole";
    // If the plan against the cluster has no gaps, it lists every deleted object. It can then miss a loss of data only
    // in an object that it lists as not checked.
    const listedIds =
      livePlan && !hasGap(livePlan) && hasCheckedObject(livePlan) ? new Set(livePlan.objects.map(identify)) : undefined;
    const lostIds = listLosses(basePlan)
      .filter(([lost]) => isUnseen(lost) && (listedIds?.has(identify(lost)) ?? true))
      .flatMap((objects) => objects.map(identify));
    const hasHiddenUnitLoss =
      listedIds === undefined && basePlan.findings.some(losesData) && !livePlan?.findings.some(losesData);
    if (lostIds.length === 0 && !hasHiddenUnitLoss) return undefined;
    return livePlan === undefined ? "whole" : new Set(lostIds);
  }

  const supplements = new Map<string, Supplement>();
  for (const basePlan of basePlans) {
    const supplement = findSupplement(basePlan);
    if (supplement !== undefined) supplements.set(basePlan.unit.id, supplement);
  }
  return supplements;
}

function isUnanswered(plan: Plan): boolean {
  const reasons = [...plan.gaps, ...plan.objects.flatMap(({ notChecked }) => notChecked ?? [])];
  return !hasCheckedObject(plan) && reasons.some(({ cause }) => cause === "unreachable" || cause === "not-permitted");
}

/**
 * Returns one list for each object that has a data-loss finding: `[object]`, or `[deleted object, object]` if the
 * object replaces one that is deleted.
 */
function listLosses({ objects }: Plan): readonly (readonly [PlannedObject, ...PlannedObject[]])[] {
  const predecessorsById = new Map<ObjectId, PlannedObject>();
  for (const planned of objects) {
    const successor = planned.removal?.successor;
    if (successor) predecessorsById.set(getObjectId(successor), planned);
  }
  return objects
    .filter(({ findings }) => findings.some(losesData))
    .map((planned) => {
      const predecessor = predecessorsById.get(getObjectId(planned.object));
      return predecessor === undefined ? [planned] : [predecessor, planned];
    });
}

/**
 * Merges each unit's supplement into its plan against the cluster. Both lists of plans cover the same units, which may
 * be a single unit.
 */
export function addSupplements(
  livePlans: readonly Plan[],
  basePlans: readonly Plan[],
  supplements: ReadonlyMap<string, Supplement>,
): readonly Plan[] {
  const plansById = new Map(livePlans.map((plan) => [plan.unit.id, plan]));
  for (const basePlan of basePlans) {
    const { id } = basePlan.unit;
    const livePlan = plansById.get(id);
    const supplement = supplements.get(id);
    if (supplement === undefined) continue;
    plansById.set(
      id,
      livePlan === undefined || supplement === "whole" ? basePlan : addLosses(livePlan, basePlan, supplement),
    );
  }
  return [...plansById.values()];
}

function addLosses(livePlan: Plan, basePlan: Plan, lostIds: ReadonlySet<ObjectId>): Plan {
  const isLost = (planned: PlannedObject): boolean => lostIds.has(getObjectIdInPlan(basePlan, planned));
  return {
    ...livePlan,
    objects: [...livePlan.objects.filter((planned) => !isLost(planned)), ...basePlan.objects.filter(isLost)],
    findings: [...livePlan.findings, ...(livePlan.findings.some(losesData) ? [] : basePlan.findings.filter(losesData))],
    texts: joinTexts(livePlan.texts, basePlan.texts),
  };
}

/**
 * Merges the source texts of two plans of one working tree. Each may have findings in a file that the other has not
 * read.
 */
function joinTexts(liveTexts: SourceTexts, baseTexts: SourceTexts): SourceTexts {
  const select = (file: string): SourceTexts => (baseTexts.files.includes(file) ? baseTexts : liveTexts);
  return {
    files: [...new Set([...liveTexts.files, ...baseTexts.files])],
    positionAt: (file, offset) => select(file).positionAt(file, offset),
    isCurrent: (file, text) => select(file).isCurrent(file, text),
    redactedLines: (file, redact) => select(file).redactedLines(file, redact),
  };
}
