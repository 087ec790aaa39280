/** Gives each generator among a unit's objects a plan of its own, if it deletes something. */
import { stringAt } from "../../shared/fieldpath/value.ts";
import { listDeployerObjects } from "../catalog/deployerObjects.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { discoveries } from "../deployers/registry.ts";
import type { Plan, PlannedObject, PlanOptions } from "../model/plan.ts";
import type { Session } from "../model/session.ts";
import type { Planner } from "./planSelection.ts";
import type { Selection } from "./selectUnits.ts";

/** `getSession`: one session for all units, so that the cluster is listed once. */
export async function planGenerators(
  { render }: Planner,
  getSession: () => Session,
  { unit: parent, inputs }: Selection,
  plan: Plan,
  options: PlanOptions,
): Promise<readonly Plan[]> {
  const generators = plan.objects.filter(isAppliedGenerator);
  if (generators.length === 0) return [];
  const rendered = parent.source.kind === "files" ? undefined : await render(parent, { trace: "objects" });
  const plans: Plan[] = [];
  for (const generator of listDeployerObjects(rendered?.rendering, inputs)) {
    const { value, file, key, range } = generator;
    const [kind, name = ""] = [stringAt(value, "kind"), stringAt(value, "metadata", "name")];
    const namespace = stringAt(value, "metadata", "namespace");
    const planned = generators.find(
      ({ object }) => object.kind === kind && object.name === name && (namespace === undefined || object.namespace === namespace),
    );
    if (planned === undefined) continue;
    const source = { kind: "files", files: [file] } as const;
    const unit: ApplyUnit = { id: `argo:${key}@${parent.id}`, name, tool: "argo", source, declaredAt: { file, range } };
    const found = await getSession().planUngenerated({ unit, generator, planned }, options);
    if (found !== undefined) plans.push(found);
  }
  return plans;
}

function isAppliedGenerator({ object: { apiVersion, kind }, action }: PlannedObject): boolean {
  const type = new Map(Object.entries({ apiVersion, kind }));
  return action !== "delete" && discoveries.some(({ generator }) => generator?.accepts(type));
}
