/** Drops the included overlays that turn out to be bases, since a base that is checked alone gives false errors. */

import { getOrCompute } from "../../../shared/fieldpath/collections.ts";
import { judgeInnerUnit } from "../../repository/catalog/innerUnits.ts";
import type { ApplyUnit } from "../../repository/deployers/applyUnit.ts";
import type { Rendering } from "../../repository/render/model.ts";
import type { Plan } from "../../unit/types/plan.ts";
import { toEvidence } from "../placement/unitEvidence.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import { type Planner, planSelectedUnit } from "../planner/planSelection.ts";
import type { UnitSelection } from "./selectUnits.ts";
import { createCrashPlan } from "./unplannedInputs.ts";

/** Without a cluster to tell, an included overlay is kept if it looks like an environment. */
export async function confirmInnerOverlays(
  planner: Planner,
  selections: readonly UnitSelection[],
  hasCluster = true,
): Promise<readonly UnitSelection[]> {
  const renderingsById = new Map<string, Promise<Rendering>>();
  const render = (unit: ApplyUnit): Promise<Rendering> =>
    getOrCompute(renderingsById, unit.id, async () => (await planner.render(unit, { trace: "objects" })).rendering);

  async function confirm(selection: UnitSelection): Promise<readonly UnitSelection[]> {
    const verdict = selection.inner === undefined || (await judgeInnerUnit(selection.inner, render));
    if (typeof verdict === "boolean") return verdict ? [selection] : [];
    if (!hasCluster) return selection.inner?.isEnvironment ? [selection] : [];
    const { plan } = await planSelectedUnit(planner, selection, { snapshots: true });
    return verdict(toEvidence(plan).objects) ? [selection] : keepCrash(plan);
  }

  return flatMapUnits(selections, (selection) =>
    confirm(selection).catch((error: unknown) => keepCrash(createCrashPlan(selection, error))),
  );
}

/** Keeps an overlay as a gap if checking it threw. Dropping it could hide a failure, and planning a base alone gives false errors. */
function keepCrash({ unit, gaps }: Plan): readonly UnitSelection[] {
  const crash = gaps.find(({ cause }) => cause === "internal-error");
  return crash === undefined ? [] : [{ unit: { ...unit, source: { ...crash, kind: "unavailable" } }, inputs: [], isWhole: true }];
}
