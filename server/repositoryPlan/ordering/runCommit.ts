/** Runs the units of one commit together, for deployers whose controllers apply them in a known order. */

import { runUnit } from "../../applyPlan/plan/public.ts";
import type { Plan, PredictedUnit } from "../../applyPlan/types/public.ts";
import { createSemaphore } from "../../io/async/public.ts";
import { reportAwaitedHealth } from "./awaitedHealth.ts";
import { findBlockedUnits, findMissingDependencies } from "./blockedUnits.ts";
import { createCommitPredictor } from "./commitView.ts";
import { reportDeletedPrerequisites } from "./deletedPrerequisites.ts";
import { withoutAnsweredGaps } from "./generatorGaps.ts";
import { addLossesOfMixedStates } from "./mixedStates.ts";
import type { CommitContext, CommitUnit, PredictAgain, PredictWithLiveSpec } from "./model.ts";
import { resolveMovedObjects } from "./movedObjects.ts";
import { markUnpackagedEdits } from "./packagedCharts.ts";
import { markRenamedUnits } from "./renamedUnits.ts";
import { settleParentsOfRestingUnits } from "./restingChildren.ts";
import { markTransientFailures } from "./transientFailures.ts";
import { predictUnappliedRelease } from "./unappliedReleases.ts";
import { addUninstalledObjects } from "./uninstalledObjects.ts";
import { createUnitOrder } from "./unitOrder.ts";

/**
 * Returns the units' runs, in the order of `units`. `unorderedRuns` may apply the deployer objects of `units`.
 * `concurrency` limits how many units are predicted at once.
 */
export async function runCommit(
  units: readonly CommitUnit[],
  unorderedRuns: readonly Plan[],
  context: CommitContext,
  concurrency: number,
): Promise<readonly PredictedUnit[]> {
  const slots = createSemaphore(concurrency);
  const mapUnits = <T>(
    items: readonly T[],
    map: (item: T, index: number) => Promise<PredictedUnit>,
  ): Promise<PredictedUnit[]> => Promise.all(items.map((item, index) => slots.run(() => map(item, index))));
  const unitsById = new Map(units.map((unit) => [unit.prediction.unit.id, unit]));
  const predictAgain: PredictAgain = async (unit, view) => unitsById.get(unit.unit.id)?.predictAgain(view) ?? unit;
  const predictWithLiveSpec: PredictWithLiveSpec = async (unit, options) => {
    const spec = await context.fetchLiveSpec(unit);
    return spec === undefined ? undefined : predictAgain(unit, { ...options, spec });
  };

  // Each unit sees the CRDs, Namespaces and specs that the others leave.
  const predictInCommit = createCommitPredictor(units, unorderedRuns, context);
  const written = await mapUnits(units, async (unit, index) =>
    markUnpackagedEdits(await predictInCommit(unit, index), predictWithLiveSpec, context.getSettings),
  );

  // A unit starts only after those that it waits for, and the order of two units decides what becomes of an object that
  // moves.
  const missingDependencies = await findMissingDependencies(written, context.isMissing);
  const liveSpecUnitIds = new Set<string>();
  function runInOrder(predictions: readonly PredictedUnit[]): readonly PredictedUnit[] {
    const ownRuns = predictions.map((prediction) => runUnit(prediction));
    const holds = findBlockedUnits(ownRuns, createUnitOrder(ownRuns), missingDependencies, liveSpecUnitIds);
    const runs = ownRuns.map((run, index) => {
      const decision = holds.get(run);
      const prediction = predictions[index] ?? run;
      return decision === undefined
        ? run
        : runUnit(prediction, { decision, settings: context.getSettings(run.unit.declaredAt.file) });
    });
    return resolveMovedObjects(runs, createUnitOrder(runs));
  }
  let runs = runInOrder(written);

  // The ordered runs reveal two cases that change a prediction: a release whose parent does not apply it now, and a
  // failure that another unit's deletion may prevent.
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

  order = createUnitOrder(runs);
  runs = runs.map((run) => reportAwaitedHealth(run, order));
  runs = reportDeletedPrerequisites(runs, createUnitOrder(runs), context.getSettings);
  for (const relate of [withoutAnsweredGaps, addUninstalledObjects, markRenamedUnits, settleParentsOfRestingUnits])
    runs = relate(runs);
  return runs;
}
