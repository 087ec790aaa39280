/** Runs the units of one commit together, for deployers whose controllers apply them in a known order. */

import { createSemaphore } from "../common/semaphore.ts";
import { compareWithLastSync, isApplication } from "../deployers/registry.ts";
import type { CommitView } from "../files/index/gitOps.ts";
import type { Plan, PredictedUnit } from "../model/plan.ts";
import { runUnit } from "../plan/runUnit.ts";
import { findBlockedUnits, findMissingDependencies } from "./blockedUnits.ts";
import { listDeletedInputs, reportDeletedPrerequisites } from "./deletedPrerequisites.ts";
import { withoutAnsweredGaps } from "./generatorGaps.ts";
import { addLossesOfMixedStates } from "./mixedStates.ts";
import type { CommitContext, CommitUnit, PredictAgain, PredictWithLiveSpec } from "./model.ts";
import { listAdoptedObjects, resolveMovedObjects } from "./movedObjects.ts";
import { markUnpackagedEdits } from "./packagedCharts.ts";
import { collectEarlierResults, isPointedAtOtherFolder, listNeeds, reportLatePrerequisites } from "./prerequisites.ts";
import { markRenamedUnits } from "./renamedUnits.ts";
import { settleParentsOfRestingUnits } from "./restingChildren.ts";
import { markTransientFailures } from "./transientFailures.ts";
import { predictUnappliedRelease } from "./unappliedReleases.ts";
import { addUninstalledObjects } from "./uninstalledObjects.ts";
import { createUnitOrder } from "./unitOrder.ts";

/** Returns the units' runs, in the order of `units`. `concurrency` limits how many are predicted at once. */
export async function runCommit(
  units: readonly CommitUnit[],
  context: CommitContext,
  concurrency: number,
): Promise<readonly PredictedUnit[]> {
  const slots = createSemaphore(concurrency);
  const mapUnits = <T>(items: readonly T[], map: (item: T, index: number) => Promise<PredictedUnit>): Promise<PredictedUnit[]> =>
    Promise.all(items.map((item, index) => slots.run(() => map(item, index))));
  const unitsById = new Map(units.map((unit) => [unit.prediction.unit.id, unit]));
  const predictAgain: PredictAgain = async (unit, view) => unitsById.get(unit.unit.id)?.predictAgain(view) ?? unit;
  const predictWithLiveSpec: PredictWithLiveSpec = async (unit, options) => {
    const spec = await context.fetchLiveSpec(unit);
    return spec === undefined ? undefined : predictAgain(unit, { ...options, spec });
  };

  // Each unit sees the CRDs, Namespaces and specs that the others leave.
  const predictInCommit = createCommitPredictor(units, context);
  const written = await mapUnits(units, async (unit, index) =>
    markUnpackagedEdits(await predictInCommit(unit, index), predictWithLiveSpec, context.getSettings),
  );

  // A unit starts only after those that it waits for, and the order of two units decides what becomes of an object that moves.
  const missingDependencies = await findMissingDependencies(written, context.isMissing);
  const liveSpecUnitIds = new Set<string>();
  function runInOrder(predictions: readonly PredictedUnit[]): readonly PredictedUnit[] {
    const ownRuns = predictions.map((prediction) => runUnit(prediction));
    const holds = findBlockedUnits(ownRuns, createUnitOrder(ownRuns), missingDependencies, liveSpecUnitIds);
    const runs = ownRuns.map((run, index) => {
      const [decision, prediction = run] = [holds.get(run), predictions[index]];
      return decision === undefined ? run : runUnit(prediction, { decision, settings: context.getSettings(run.unit.declaredAt.file) });
    });
    return resolveMovedObjects(runs, createUnitOrder(runs));
  }
  let runs = runInOrder(written);

  // Two things show only in these runs, and change the predictions that they rest on.
  let order = createUnitOrder(runs);
  const effective = await mapUnits(runs, async (run, index) => {
    const unapplied = await predictUnappliedRelease(run, order, predictWithLiveSpec);
    if (unapplied !== undefined) liveSpecUnitIds.add(run.unit.id);
    return unapplied ?? written[index] ?? run;
  });
  if (liveSpecUnitIds.size > 0) runs = runInOrder(effective);
  const softened = markTransientFailures(effective, runs);
  if (softened !== undefined) runs = runInOrder(softened);

  // A controller may see the new files before its new spec, or after it.
  order = createUnitOrder(runs);
  runs = await mapUnits(runs, (run) => addLossesOfMixedStates(run, { ...context, runs, order, predictAgain }));

  runs = reportDeletedPrerequisites(runs, createUnitOrder(runs), context.getSettings);
  for (const relate of [withoutAnsweredGaps, addUninstalledObjects, markRenamedUnits, settleParentsOfRestingUnits]) runs = relate(runs);
  return runs;
}

/** Returns a function that predicts a unit against what the others do. It renders the unit again only if that can make a difference. */
function createCommitPredictor(
  units: readonly CommitUnit[],
  { getSettings, findStoredSpecs, getHistory }: CommitContext,
): (unit: CommitUnit, index: number) => Promise<PredictedUnit> {
  const ownRuns: readonly Plan[] = units.map(({ prediction }) => runUnit(prediction));
  const order = createUnitOrder(ownRuns);
  const provided = ownRuns.flatMap((provider, index) => units[index]?.prerequisites.map((one) => ({ ...one, provider })) ?? []);
  return async ({ prediction, predictAgain }, index) => {
    const run = ownRuns[index] ?? prediction;
    const { deployer: controller, declaredAt } = run.unit;
    const needs = listNeeds(run, provided, order);
    const { gap, ...lastSync } =
      controller && isApplication(controller.value) ? await compareWithLastSync(controller, await getHistory(run)) : {};
    const adoptedObjects = listAdoptedObjects(run, order);
    const deletedInputs = listDeletedInputs(run, order);
    const view: CommitView = {
      ...collectEarlierResults(run, needs),
      ...(isPointedAtOtherFolder(run, order) && { changesFolder: true }),
      ...findStoredSpecs(run),
      ...lastSync,
      ...(adoptedObjects.length > 0 && { adoptedObjects }),
      ...(deletedInputs.length > 0 && { deletedInputs }),
    };
    const current = Object.keys(view).length > 0 ? await predictAgain(view) : prediction;
    const { decision: _, ...undecided } = current;
    const checked = gap === undefined ? current : { ...undecided, gaps: [...current.gaps, { ...gap, ...declaredAt }] };
    return reportLatePrerequisites(checked, needs, getSettings);
  };
}
