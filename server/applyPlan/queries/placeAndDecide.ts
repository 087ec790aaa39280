/** The stages of a unit that need its session's live objects: where it runs, and what its deployer decides. */

import { valueAt } from "../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { readDeployerConfig } from "../../desiredState/deployers/public.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { setAside } from "../plan/otherCluster.ts";
import { isDecidedByComparison, runComparedUnit, type UnitFacts } from "../plan/runUnit.ts";
import type { Plan, PredictedUnit } from "../types/plan.ts";
import type { QueryContext } from "./context.ts";

/**
 * Adds the unit's placement and its deployer's decision to the plan. `appliedFile` is the build or manifest whose
 * deployer applies the plan's unit.
 */
export function placeAndDecide(
  { sources }: QueryContext,
  plan: Plan,
  appliedFile: OpenFile | undefined,
  unitFacts: UnitFacts,
): PredictedUnit {
  const placement = appliedFile && sources.placements.getPlacement(appliedFile);
  if (placement?.runsHere === false) return setAside(plan, placement, true);
  const placedPlan = placement ? { ...plan, placement } : plan;
  if (appliedFile?.deployers.length !== 1) return placedPlan;
  const config = readDeployerConfig(sources.live, appliedFile, appliedFile.deployers[0]);
  const { decision, liveController } = config;
  const deployment = {
    settings: { levels: appliedFile.levels, ignores: appliedFile.ignores },
    dataKinds: appliedFile.dataKinds,
    liveSpec: valueAt(liveController, "spec"),
  };
  const unit = { ...placedPlan, deployment, ...(decision && { decision }) };
  if (!isDecidedByComparison(appliedFile)) return unit;
  return runComparedUnit(unit, {
    ...unitFacts,
    config,
    settings: appliedFile,
    now: sources.clock(),
    getLiveObject: (key) => getUpToDateLiveObject(sources.live.answer(appliedFile.target, key)),
  });
}
