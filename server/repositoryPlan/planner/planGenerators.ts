/**
 * Creates a separate plan for each generator (such as an ApplicationSet) among a unit's objects, if applying or
 * deleting it deletes something.
 */

import { fromPlainJson, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { isDeferred } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject, PlanningSession, PlanOptions } from "../../applyPlan/types/public.ts";
import { type DeployerObjectInFile, listDeployerObjects } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, findGeneration, isGenerator } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";
import type { Planner } from "./planSelection.ts";

/**
 * Plans the deletions that a unit's generators cause. `getSession` returns a session shared by all units, so that the
 * cluster is listed only once.
 */
export async function planGeneratorDeletions(
  { render }: Planner,
  getSession: () => PlanningSession,
  { unit: parent, inputs }: UnitSelection,
  plan: Plan,
  options: PlanOptions,
): Promise<readonly Plan[]> {
  const generators = plan.objects.filter(({ object }) => isGenerator(toStub(object)));
  const plannedGenerators = generators.filter(({ removal }) => removal === undefined);
  const deletedGenerators = generators.filter(
    (planned) => planned.action === "delete" && planned.removal?.cascades && !isDeferred(planned),
  );
  if (plannedGenerators.length + deletedGenerators.length === 0) return [];
  const renderedParent = parent.source.kind === "files" ? undefined : await render(parent, { trace: "objects" });
  const plans: Plan[] = [];
  async function addDeletions(
    generator: DeployerObjectInFile,
    planned: PlannedObject,
    listedNames?: ReadonlySet<string>,
  ): Promise<void> {
    const { value, file, key, range } = generator;
    const tool = findGeneration(value)?.tool ?? parent.tool;
    const source = { kind: "files", files: [file] } as const;
    const unit: ApplyUnit = {
      id: `${tool}:${key}@${parent.id}`,
      name: planned.object.name,
      tool,
      source,
      declaredAt: { file, range },
    };
    const deletionPlan = await getSession().planUngenerated(
      { unit, generator, planned, ...(listedNames && { listedNames }) },
      options,
    );
    if (deletionPlan !== undefined) plans.push(deletionPlan);
  }
  for (const generator of listDeployerObjects(renderedParent?.rendering, inputs)) {
    const { value } = generator;
    const kind = stringAt(value, "kind");
    const name = stringAt(value, "metadata", "name") ?? "";
    const namespace = stringAt(value, "metadata", "namespace");
    const plannedGenerator = plannedGenerators.find(
      ({ object }) =>
        object.kind === kind && object.name === name && (namespace === undefined || object.namespace === namespace),
    );
    if (plannedGenerator !== undefined) await addDeletions(generator, plannedGenerator);
  }
  // A deleted generator's status may not yet list every object that the generator owns, so look up the remaining
  // objects in the cluster.
  const listedNames = new Set(
    plan.objects.flatMap(({ object, removal }) =>
      generators.some((one) => one.object === removal?.owner) ? object.name : [],
    ),
  );
  for (const planned of deletedGenerators) {
    const { object, file, range } = planned;
    const text = renderedParent?.rendering.files.get(file) ?? "";
    await addDeletions(
      { value: toStub(object), file, range, text, key: formatObjectKey(object) },
      planned,
      listedNames,
    );
  }
  return plans;
}

function toStub({ apiVersion, kind, name }: ObjectKey): Value {
  return fromPlainJson({ apiVersion, kind, metadata: { name } });
}
