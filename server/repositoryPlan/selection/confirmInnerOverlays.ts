/** Drops the included overlays that turn out to be bases, since a base that is checked alone gives false errors. */

import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { getOrCompute, groupByEachKey } from "../../../shared/util/collections.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { type InnerUnit, judgeInnerUnit } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, getObjectId } from "../../desiredState/deployers/public.ts";
import type { Rendering } from "../../desiredState/render/public.ts";
import { toEvidence } from "../placement/unitEvidence.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import { type Planner, planSelectedUnit } from "../planner/planSelection.ts";
import type { UnitSelection } from "./selectUnits.ts";
import { createCrashPlan } from "./unplannedInputs.ts";

/**
 * If `hasCluster` is false and the builds do not decide, an included overlay is kept if it looks like an environment.
 */
export async function confirmInnerOverlays(
  planner: Planner,
  selections: readonly UnitSelection[],
  hasCluster = true,
): Promise<readonly UnitSelection[]> {
  const renderingsById = new Map<string, Promise<Rendering>>();
  const render = (unit: ApplyUnit): Promise<Rendering> =>
    getOrCompute(renderingsById, unit.id, async () => (await planner.render(unit, { trace: "objects" })).rendering);

  /**
   * Whether a kustomization that includes the overlay renders all of the overlay's objects under the same names. The
   * plan of that kustomization then already covers those objects.
   */
  async function isAppliedByIncluder({ unit, includers }: InnerUnit): Promise<boolean> {
    const listIds = async (one: ApplyUnit) =>
      (await render(one)).objects.map(({ value }) => getObjectId(readObjectKey(value)));
    const ownIds = await listIds(unit);
    const idSets = await Promise.all(includers.map(async (includer) => new Set(await listIds(includer))));
    return ownIds.length > 0 && idSets.some((ids) => ownIds.every((id) => ids.has(id)));
  }

  async function confirm(selection: UnitSelection): Promise<readonly UnitSelection[]> {
    const verdict = selection.inner === undefined || (await judgeInnerUnit(selection.inner, render));
    if (typeof verdict === "boolean") return verdict ? [selection] : [];
    if (!hasCluster)
      return selection.inner?.isEnvironment && !(await isAppliedByIncluder(selection.inner)) ? [selection] : [];
    const { plan } = await planSelectedUnit(planner, selection, { snapshots: true });
    return verdict(toEvidence(plan).objects) ? [selection] : keepCrash(plan);
  }

  const confirmed = await flatMapUnits(selections, (selection) =>
    confirm(selection).catch((error: unknown) => keepCrash(createCrashPlan(selection, error))),
  );
  const innerSelectionsByIncluderId = groupByEachKey(
    confirmed,
    ({ inner }) => inner?.includers.map(({ id }) => id) ?? [],
  );

  /**
   * Removes a confirmed overlay's files from an includer that does not build. That includer's manifests are checked as
   * written, so they would be checked twice.
   */
  async function withoutInnerInputs(selection: UnitSelection): Promise<UnitSelection> {
    const innerSelections = innerSelectionsByIncluderId.get(selection.unit.id) ?? [];
    if (innerSelections.length === 0 || (await render(selection.unit)).refusal === undefined) return selection;
    const builtInputs = await flatMapUnits(innerSelections, async ({ unit, inputs }) =>
      (await render(unit)).refusal ? [] : inputs,
    );
    const builtPaths = new Set(builtInputs.map(({ path }) => path));
    return { ...selection, inputs: selection.inputs.filter(({ path }) => !builtPaths.has(path)) };
  }
  return innerSelectionsByIncluderId.size === 0
    ? confirmed
    : flatMapUnits(confirmed, async (one) => [await withoutInnerInputs(one)]);
}

/**
 * Keeps an overlay as a gap if checking it threw. Dropping it could hide a failure, and planning a base alone gives
 * false errors.
 */
function keepCrash({ unit, gaps }: Plan): readonly UnitSelection[] {
  const crash = gaps.find(({ cause }) => cause === "internal-error");
  return crash === undefined
    ? []
    : [{ unit: { ...unit, source: { ...crash, kind: "unavailable" } }, inputs: [], isWhole: true }];
}
