/** Drops the included overlays that turn out to be bases, since a base that is checked alone gives false errors. */

import { isAppliedAlone, replacesIncluders } from "../catalog/innerUnits.ts";
import { mapConcurrently } from "../common/mapConcurrently.ts";
import { getOrCompute } from "../common/maps.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { Rendering } from "../render/model.ts";
import { describeUnexpectedError } from "../render/refusals.ts";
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
  const keepIfUnit = (selection: UnitSelection): Promise<readonly UnitSelection[]> =>
    isUnit(selection).then(
      (isConfirmed) => (isConfirmed ? [selection] : []),
      (error: unknown) => [toUndecidedSelection(selection, error)],
    );
  for await (const keptSelections of mapConcurrently(selections, maxOverlaysAtOnce, keepIfUnit))
    confirmedSelections.push(...keptSelections);
  return confirmedSelections;
}

/** Turns an overlay into a gap if checking it threw. Dropping it could hide a failure, and planning a base alone gives false errors. */
function toUndecidedSelection({ unit }: UnitSelection, error: unknown): UnitSelection {
  const { message, nextStep } = describeUnexpectedError(error, unit.declaredAt);
  const source = { kind: "unavailable", cause: "internal-error", reason: message, nextStep } as const;
  return { unit: { ...unit, source }, inputs: [], isWhole: true };
}
