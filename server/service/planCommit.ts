/** Plans the units of one commit together, for deployers whose controllers apply them in a known order. */

import type { ObjectKey } from "../cluster/ports.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import type { UnitHistory } from "../deployers/deployer.ts";
import { findDeployer } from "../deployers/registry.ts";
import type { StoredSpecs } from "../files/gitOps.ts";
import type { EarlierResults, Plan } from "../model/plan.ts";
import { findBlockedUnits } from "../plan/commit/blockedUnits.ts";
import { listAdoptedObjects, resolveMovedObjects } from "../plan/commit/movedObjects.ts";
import {
  collectEarlierResults,
  isPointedAtOtherFolder,
  listNeeds,
  type Prerequisite,
  reportLatePrerequisites,
} from "../plan/commit/prerequisites.ts";
import { quietRenamedUnits } from "../plan/commit/renamedUnits.ts";
import { settleParentsOfRestingUnits } from "../plan/commit/restingChildren.ts";
import { softenTransientFailures } from "../plan/commit/transientFailures.ts";
import { addUninstalledObjects } from "../plan/commit/uninstalledObjects.ts";
import { createUnitOrder, type UnitOrder } from "../plan/commit/unitOrder.ts";
import { type RuleSettings, withDecision } from "../plan/decision.ts";
import { maxUnitsAtOnce } from "./concurrency.ts";
import { reportUnpackagedEdits } from "./packagedCharts.ts";
import { withoutAnsweredGaps } from "./planGenerators.ts";
import type { StoredControllers } from "./storedControllers.ts";
import { type LiveSpecPlanner, planUnappliedReleases } from "./unappliedReleases.ts";

/** A unit that was planned by itself, against the cluster as it is. */
export interface CommitUnit {
  readonly plan: Plan;
  readonly prerequisites: readonly Prerequisite[];
  planAgain(earlierResults: EarlierResults | undefined, changesFolder: boolean, stored: StoredSpecs | undefined): Promise<Plan>;
}

export interface CommitContext extends Pick<StoredControllers, "findStoredSpecs">, Pick<LiveSpecPlanner, "fetchLiveController"> {
  getSettings(file: string): RuleSettings;
  getHistory(plan: Plan): Promise<UnitHistory>;
  /** Whether it is certain that neither the file's repository nor its cluster has the object. */
  isMissing(file: string, key: ObjectKey): Promise<boolean>;
}

export async function planCommit(units: readonly CommitUnit[], context: CommitContext): Promise<readonly Plan[]> {
  const liveSpecPlanner: LiveSpecPlanner = {
    fetchLiveController: context.fetchLiveController,
    planWithSpec: async (index, own) => units[index]?.planAgain(undefined, false, { own, project: undefined }),
  };
  const writtenPlans = await reportUnpackagedEdits(await judgeAgainstEarlierUnits(units, context), liveSpecPlanner, context.getSettings);
  const missingDependencies = await findMissingDependencies(writtenPlans, createUnitOrder(writtenPlans), context);
  function resolveBlocksAndMoves(unresolvedPlans: readonly Plan[], liveSpecUnitIds: ReadonlySet<string>): readonly Plan[] {
    const decisions = findBlockedUnits(unresolvedPlans, createUnitOrder(unresolvedPlans), missingDependencies, liveSpecUnitIds);
    const decidedPlans = unresolvedPlans.map((plan) =>
      decisions.has(plan) ? withDecision(plan, decisions.get(plan), context.getSettings(plan.unit.declaredAt.file)) : plan,
    );
    return resolveMovedObjects(decidedPlans, createUnitOrder(decidedPlans));
  }
  const resolvedWrittenPlans = resolveBlocksAndMoves(writtenPlans, new Set());
  const livePlans = await planUnappliedReleases(resolvedWrittenPlans, liveSpecPlanner);
  const [plans, liveSpecUnitIds] = [writtenPlans.map((plan) => livePlans.get(plan.unit.id) ?? plan), new Set(livePlans.keys())];
  const resolvedPlans = livePlans.size === 0 ? resolvedWrittenPlans : resolveBlocksAndMoves(plans, liveSpecUnitIds);
  const softenedPlans = softenTransientFailures(plans, resolvedPlans);
  const finalPlans = softenedPlans === undefined ? resolvedPlans : resolveBlocksAndMoves(softenedPlans, liveSpecUnitIds);
  return settleParentsOfRestingUnits(quietRenamedUnits(addUninstalledObjects(withoutAnsweredGaps(finalPlans))));
}

async function judgeAgainstEarlierUnits(
  units: readonly CommitUnit[],
  { getSettings, findStoredSpecs, getHistory }: CommitContext,
): Promise<readonly Plan[]> {
  const firstPlans = units.map(({ plan }) => plan);
  const order = createUnitOrder(firstPlans);
  const provided = units.flatMap(({ plan, prerequisites }) => prerequisites.map((prerequisite) => ({ ...prerequisite, provider: plan })));
  async function judge({ plan, planAgain }: CommitUnit): Promise<Plan> {
    const needs = listNeeds(plan, provided, order);
    const earlierResults = collectEarlierResults(plan, needs);
    const changesFolder = isPointedAtOtherFolder(plan, order);
    const { deployer: controller, declaredAt } = plan.unit;
    const compare = findDeployer({ controller })?.compareWithLastSync;
    const { gap, ...kept } = controller && compare ? await compare(controller, await getHistory(plan)) : {};
    const adoptedObjects = listAdoptedObjects(plan, firstPlans, order);
    const facts = { ...findStoredSpecs(plan), ...kept, ...(adoptedObjects.length > 0 && { adoptedObjects }) };
    const stored = Object.keys(facts).length === 0 ? undefined : { own: undefined, project: undefined, ...facts };
    const needsNewPlan = earlierResults !== undefined || changesFolder || stored !== undefined;
    const currentPlan = needsNewPlan ? await planAgain(earlierResults, changesFolder, stored) : plan;
    const { decision: _, ...undecidedPlan } = currentPlan;
    const checkedPlan = gap === undefined ? currentPlan : { ...undecidedPlan, gaps: [...currentPlan.gaps, { ...gap, ...declaredAt }] };
    return reportLatePrerequisites(checkedPlan, needs, getSettings);
  }
  const plans: Plan[] = [];
  for await (const plan of mapConcurrently(units, maxUnitsAtOnce, judge)) plans.push(plan);
  return plans;
}

/** Finds, by unit ID, a dependency that will never exist. */
async function findMissingDependencies(
  plans: readonly Plan[],
  order: UnitOrder,
  { isMissing }: CommitContext,
): Promise<ReadonlyMap<string, ObjectKey>> {
  const missingByUnitId = new Map<string, ObjectKey>();
  for (const plan of plans) {
    for (const key of order.listUnplannedDependencies(plan))
      if (await isMissing(plan.unit.declaredAt.file, key)) missingByUnitId.set(plan.unit.id, key);
  }
  return missingByUnitId;
}
