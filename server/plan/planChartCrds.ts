/** Plans the CRDs of a chart's `crds/` folders. One that the apply leaves as it is in the cluster is not listed. */
import { isList, isMap, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../shared/ownership/words.ts";
import type { NotChecked } from "../deployers/applyUnit.ts";
import type { PlannedObject, PlanOptions } from "../model/plan.ts";
import type { Build } from "../units/builds.ts";
import { type ChartCrd, listChartCrds } from "../units/chartCrds.ts";
import type { PlanContext } from "./fragment.ts";

export function planChartCrds(
  { sources }: PlanContext,
  build: Build,
  objects: readonly PlannedObject[],
  options: PlanOptions,
): readonly PlannedObject[] {
  const { file, unit, rendering } = build;
  // Helm 3 and Flux skip a CRD that exists, but a server-side install by Helm 4 does not.
  const appliesExisting = unit.deployer === undefined && objects.some(({ applier }) => applier?.decided && applier.with === "server-side");

  function planCreation({ key, value }: ChartCrd): PlannedObject {
    const { type } = sources.kinds.info(file.target, key.apiVersion, key.kind);
    const after = { object: value, managedFields: [] };
    const states = { before: undefined, after, type, names: file.names, isUnknown: () => false, locate: () => undefined };
    return { object: key, action: "create", findings: [], ...unit.declaredAt, ...(options.states && { states }) };
  }

  return listChartCrds(sources, build).flatMap((crd): PlannedObject | readonly never[] => {
    const skip = (notChecked: NotChecked): PlannedObject => ({
      ...{ object: crd.key, action: "notChecked", findings: [], notChecked },
      ...unit.declaredAt,
    });
    const answer = sources.live.answer(file.target, crd.key);
    if (answer.state === "absent") {
      if (rendering.objects.length > 0) return planCreation(crd);
      return skip({ reason: "only a first install creates it, and no object shows whether this is one", nextStep: applyCrds });
    }
    if ("message" in answer) return skip({ reason: answer.message, nextStep: "Check that kubectl can get this object" });
    if (!("live" in answer)) return [];
    const written = isMap(crd.value) ? new Map([...crd.value].filter(([key]) => key !== "status")) : crd.value;
    if (appliesExisting && !isContained(written, answer.live.object)) {
      const reason = "Helm 4 applies it over the cluster's different one, which may conflict";
      return skip({ reason, nextStep: "Try it with kubectl apply --server-side --dry-run=server" });
    }
    const [dependent] = crd.dependents;
    if (dependent === undefined) return [];
    return skip({ reason: `it exists, but does not serve ${dependent.apiVersion} for ${formatObjectKey(dependent)}`, nextStep: applyCrds });
  });
}

/** Whether the live CRD has all that is written. The server adds defaults, and drops empty and false fields. */
function isContained(written: Value, live: Value | undefined): boolean {
  if (isMap(written)) return [...written].every(([key, field]) => isContained(field, valueAt(live, key)));
  if (!isList(written)) return written === live || written === null || (live === undefined && !written);
  const items = isList(live) ? live : [];
  return items.length === written.length && written.every((item, index) => isContained(item, items[index]));
}

const applyCrds = "Apply the chart's crds/ first";
