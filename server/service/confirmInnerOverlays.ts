/** Drops the included overlays that turn out to be bases, since a base that is checked alone gives false errors. */
import { isAppliedAlone, replacesIncluders } from "../catalog/innerUnits.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import { getOrCompute } from "../common/maps.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { Rendering } from "../render/model.ts";
import { type Planner, planSelectedUnit } from "./planSelection.ts";
import type { UnitSelection } from "./selectUnits.ts";

const maxOverlaysAtOnce = 8;

export async function confirmInnerOverlays(planner: Planner, selections: readonly UnitSelection[]): Promise<readonly UnitSelection[]> {
  const renderingsById = new Map<string, Promise<Rendering>>();
  const render = (unit: ApplyUnit): Promise<Rendering> =>
    getOrCompute(renderingsById, unit.id, async () => (await planner.render(unit, { trace: "objects" })).rendering);

  async function isUnit(selection: UnitSelection): Promise<boolean> {
    const { inner } = selection;
    if (inner === undefined) return true;
    const includerRenderings = await Promise.all(inner.includers.map(render));
    // If the overlay is what breaks its includers, they report it.
    if (replacesIncluders(inner, includerRenderings)) return (await render(inner.unit)).refusal === undefined;
    if (!inner.isRenamed) return false;
    const { plan } = await planSelectedUnit(planner, selection, { snapshots: true });
    const objects = plan.objects.flatMap(({ snapshot }) => (snapshot ? { value: snapshot.object.value, live: snapshot.live } : []));
    return isAppliedAlone(inner, objects, includerRenderings);
  }

  const confirmedSelections: UnitSelection[] = [];
  // A crash while rendering must not end the run: the includers report it when they are planned.
  const keepIfUnit = async (selection: UnitSelection): Promise<readonly UnitSelection[]> =>
    (await isUnit(selection).catch(() => false)) ? [selection] : [];
  for await (const keptSelections of mapConcurrently(selections, maxOverlaysAtOnce, keepIfUnit))
    confirmedSelections.push(...keptSelections);
  return confirmedSelections;
}
