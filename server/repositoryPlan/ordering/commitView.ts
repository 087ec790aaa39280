/**
 * Builds each unit's `CommitView`, which is all that its prediction learns of the other units, and predicts the unit
 * with it.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import { isDeferred, runUnit } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { projectRefuses } from "../../checks/rules/public.ts";
import {
  findDeployer,
  getObjectId,
  getSettingsObjectKeys,
  listValueSources,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { CommitView } from "../../io/files/public.ts";
import { listDeletedInputs } from "./deletedPrerequisites.ts";
import type { CommitContext, CommitUnit } from "./model.ts";
import { listAdoptedObjects } from "./movedObjects.ts";
import { collectEarlierResults, listNeeds, reportLatePrerequisites } from "./prerequisites.ts";
import { createUnitOrder, type UnitOrder } from "./unitOrder.ts";

/**
 * Returns a function that predicts one of `units`, taking the effects of the other units into account. The function
 * renders the unit again only if such an effect reaches it, so that its `CommitView` is not empty.
 */
export function createCommitPredictor(
  units: readonly CommitUnit[],
  unorderedRuns: readonly Plan[],
  { getSettings, getHistory }: CommitContext,
): (unit: CommitUnit, index: number) => Promise<PredictedUnit> {
  const ownRuns: readonly Plan[] = units.map(({ prediction }) => runUnit(prediction));
  const order = createUnitOrder(ownRuns);
  const allRuns = [...unorderedRuns, ...ownRuns];
  const provided = ownRuns.flatMap(
    (provider, index) => units[index]?.prerequisites.map((one) => ({ ...one, provider })) ?? [],
  );
  return async ({ prediction, predictAgain }, index) => {
    const run = ownRuns[index] ?? prediction;
    const { deployer: controller, declaredAt } = run.unit;
    const needs = listNeeds(run, provided, order);
    const compareWithLastSync = findDeployer({ controller })?.compareWithLastSync;
    const { gap, ...lastSync } =
      controller && compareWithLastSync ? await compareWithLastSync(controller, await getHistory(run)) : {};
    const adoptedObjects = listAdoptedObjects(run, order);
    const deletedInputs = listDeletedInputs(run, order);
    const view: CommitView = {
      ...collectEarlierResults(run, needs),
      ...(isPointedAtOtherFolder(run, order) && { changesFolder: true }),
      ...findStoredInputs(run, allRuns),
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

/**
 * Whether the commit points the unit at another folder. A live deployer object with a different path normally suggests
 * another cluster, but not if a parent that runs in this cluster updates it.
 */
function isPointedAtOtherFolder(plan: Plan, order: UnitOrder): boolean {
  const hasOtherTarget = ({ gaps }: Plan): boolean => gaps.some(({ cause }) => cause === "other-target");
  const declaration = hasOtherTarget(plan) ? order.findDeclaration(plan) : undefined;
  return (
    declaration?.object.action === "update" &&
    !hasOtherTarget(declaration.parent) &&
    plan.unit.deployer?.sameName.size === 1
  );
}

/**
 * Finds a unit's deployer object, project and ConfigMaps as they will be stored in the cluster. A stored object can
 * differ from its manifest: an overlay may patch it, and its apply may drop a null, keep a field that someone set in
 * the cluster, or not happen at all.
 */
function findStoredInputs(
  { unit: { deployer, declaredAt, parent }, findings }: Plan,
  runs: readonly Plan[],
): CommitView {
  if (deployer === undefined) return {};
  const writtenSpec = valueAt(deployer.value, "spec") ?? null;
  const listNamed = (name: string): readonly StoredObject[] => indexStoredObjects(runs).get(name) ?? [];
  /** Finds an object by kind and name, since the written one may lack its namespace. Undefined if several match. */
  function findOnly(
    { kind, name }: Pick<ObjectKey, "kind" | "name">,
    isCandidate = (_: StoredObject) => true,
  ): StoredObject | undefined {
    const candidates = listNamed(name).filter(
      (one) => one.object.kind === kind && one.spec !== undefined && isCandidate(one),
    );
    return candidates.length === 1 ? candidates[0] : undefined;
  }
  const ownSpec = findOnly(
    { kind: stringAt(deployer.value, "kind") ?? "", name: deployer.name },
    ({ file, unitId }) => file === declaredAt.file && unitId === (parent?.id ?? unitId),
  )?.spec;
  const spec = ownSpec !== undefined && !isSameSpec(ownSpec, writtenSpec) ? ownSpec : undefined;
  const projectKey = getSettingsObjectKeys(deployer).project;
  const project = projectKey && findOnly(projectKey);
  const needsProject =
    project !== undefined && (project.isChanged || findings.some(({ code }) => code === projectRefuses.code));
  const storedData = new Map<string, Value>();
  for (const key of listValueSources(deployer)) {
    const data = listNamed(key.name).findLast(({ object }) => getObjectId(object) === getObjectId(key))?.storedData;
    if (data !== undefined) storedData.set(key.name, data);
  }
  return {
    ...((spec !== undefined || needsProject) && { spec, projectSpec: project?.spec }),
    ...(storedData.size > 0 && { storedData }),
  };
}

interface StoredObject extends PlannedObject {
  readonly unitId: string;
  readonly isChanged: boolean;
  /** The `spec` that the object has once its unit has run. */
  readonly spec: Value | undefined;
}

const indexStoredObjects = memoize((runs: readonly Plan[]) => {
  const objects = runs.flatMap(({ unit, objects }) =>
    objects.flatMap((planned): StoredObject | readonly never[] => {
      const { specs, storedData, action } = planned;
      if (specs === undefined && storedData === undefined) return [];
      const isChanged = !isDeferred(planned) && action !== "fail" && action !== "unchanged";
      return { ...planned, unitId: unit.id, isChanged, spec: isChanged ? specs?.after : specs?.before };
    }),
  );
  return groupBy(objects, ({ object }) => object.name);
});

/** Compares specs without zero values, since a controller drops `false` and "" when it writes its object back. */
export function isSameSpec(a: Value, b: Value): boolean {
  return equalValues(withoutZeroValues(a), withoutZeroValues(b));
}

/** Drops `false` and "" from maps, except under `helm` and for `enabled`, where they differ from an absent value. */
function withoutZeroValues(value: Value): Value {
  if (!isMap(value)) return value;
  const fields = [...value].filter(([key, child]) => key === "enabled" || (child !== false && child !== ""));
  return new Map(fields.map(([key, child]) => [key, key === "helm" ? child : withoutZeroValues(child)]));
}
