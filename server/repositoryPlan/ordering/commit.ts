/**
 * Collects the units of a commit as they are predicted, and holds back those whose result depends on others.
 *
 * `runCommit.ts` then orders the Flux and Argo CD units, holds back those that wait for a failing one, and decides what
 * becomes of an object that moves. It predicts a unit again, with one `CommitView` of what the others have done
 * (`commitView.ts`), in three cases:
 * - Another unit changes its CRDs, Namespaces, spec or project first.
 * - It may run with the spec that it has in the cluster: its parent is late or blocked, or its chart is not packaged
 *   again.
 * - It may run with its new spec while its source still has the old files. `mixedStates.ts` keeps only the data loss of
 *   both races.
 *
 * Flux runs again whenever the commit changes what it waits for. Argo CD compares with the live objects, so it runs
 * once per prediction.
 *
 * References are resolved last, for all units (`brokenReferences.ts`). Each prediction keeps what its objects need and
 * offer as `links`, by the table in `shared/ownership/refusals/references.ts`. What the order within one unit breaks is
 * part of that unit's prediction (`applyPlan/plan/relateObjects.ts`).
 */

import { isForOtherCluster, runUnit } from "../../applyPlan/plan/public.ts";
import type { PredictedUnit } from "../../applyPlan/types/public.ts";
import { hasOpenReferences, type ReferenceContext, reportBrokenReferences, toLinkedRun } from "./brokenReferences.ts";
import type { CommitContext, CommitUnit } from "./model.ts";
import { runCommit } from "./runCommit.ts";
import { getUnitOrdering } from "./unitOrder.ts";

export interface Commit {
  /** Returns the unit's run if no other unit can change it. `deletions` are the plans of what its generators delete. */
  add(unit: CommitUnit, deletions: readonly PredictedUnit[]): PredictedUnit | undefined;
  /**
   * Returns the run of a unit that the commit does not affect, and keeps it because other units may refer to its
   * objects.
   */
  addUnaffected(prediction: PredictedUnit): PredictedUnit;
  /** Returns the runs that were held back. Call it once all units are added. */
  finish(context: CommitContext, references: ReferenceContext): Promise<readonly PredictedUnit[]>;
}

/** `concurrency` limits how many units are predicted again at once. */
export function createCommit(concurrency: number): Commit {
  const orderedUnits: CommitUnit[] = [];
  /** The runs of unordered units that are held back until references are resolved. */
  const openRuns: PredictedUnit[] = [];
  /** The runs that were already returned, kept because other units may refer to their objects. */
  const finishedRuns: PredictedUnit[] = [];

  function settle(run: PredictedUnit): PredictedUnit {
    finishedRuns.push(toLinkedRun(run));
    return run;
  }

  return {
    add(unit, deletions) {
      const run = runUnit(unit.prediction);
      const isOrdered = getUnitOrdering(unit.prediction.unit) !== undefined && !isForOtherCluster(unit.prediction);
      if (isOrdered) orderedUnits.push(unit);
      // Order a generator's deletions too, since a generated unit with a new name may take over the deleted objects.
      for (const prediction of deletions)
        orderedUnits.push({ prediction, prerequisites: [], predictAgain: async () => prediction });
      if (isOrdered) return undefined;
      if (!hasOpenReferences(run)) return settle(run);
      openRuns.push(run);
      return undefined;
    },
    addUnaffected: (prediction) => settle({ ...runUnit(prediction), isUnaffected: true }),
    async finish(context, references) {
      // An unaffected unit is planned as a first install, which says nothing of what the cluster holds.
      const unorderedRuns = [...openRuns, ...finishedRuns].filter(({ isUnaffected }) => !isUnaffected);
      const runs = await runCommit(orderedUnits, unorderedRuns, context, concurrency);
      return reportBrokenReferences([...openRuns, ...runs], finishedRuns, references);
    },
  };
}
