/**
 * Creates a separate plan for each generator (such as an ApplicationSet) among a unit's objects, if applying the generator deletes
 * something.
 */
import { stringAt } from "../../shared/fieldpath/value.ts";
import { listDeployerObjects } from "../catalog/deployerObjects.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { findObjectGenerator } from "../deployers/registry.ts";
import type { Plan, PlannedObject, PlanOptions } from "../model/plan.ts";
import type { PlanningSession } from "../model/session.ts";
import type { Planner } from "./planSelection.ts";
import type { UnitSelection } from "./selectUnits.ts";

/**
 * Plans the deletions that a unit's generators cause. `getSession` returns a session shared by all units, so that the cluster is listed
 * only once.
 */
export async function planGeneratorDeletions(
  { render }: Planner,
  getSession: () => PlanningSession,
  { unit: parent, inputs }: UnitSelection,
  plan: Plan,
  options: PlanOptions,
): Promise<readonly Plan[]> {
  const plannedGenerators = plan.objects.filter(isAppliedGenerator);
  if (plannedGenerators.length === 0) return [];
  const renderedParent = parent.source.kind === "files" ? undefined : await render(parent, { trace: "objects" });
  const plans: Plan[] = [];
  for (const generator of listDeployerObjects(renderedParent?.rendering, inputs)) {
    const { value, file, key, range } = generator;
    const [kind, name = ""] = [stringAt(value, "kind"), stringAt(value, "metadata", "name")];
    const namespace = stringAt(value, "metadata", "namespace");
    const plannedGenerator = plannedGenerators.find(
      ({ object }) => object.kind === kind && object.name === name && (namespace === undefined || object.namespace === namespace),
    );
    const tool = findObjectGenerator(value)?.tool;
    if (plannedGenerator === undefined || tool === undefined) continue;
    const source = { kind: "files", files: [file] } as const;
    const unit: ApplyUnit = { id: `${tool}:${key}@${parent.id}`, name, tool, source, declaredAt: { file, range } };
    const deletionPlan = await getSession().planUngenerated({ unit, generator, planned: plannedGenerator }, options);
    if (deletionPlan !== undefined) plans.push(deletionPlan);
  }
  return plans;
}

function isAppliedGenerator({ object: { apiVersion, kind }, action }: PlannedObject): boolean {
  const typeMeta = new Map(Object.entries({ apiVersion, kind }));
  return action !== "delete" && findObjectGenerator(typeMeta) !== undefined;
}
