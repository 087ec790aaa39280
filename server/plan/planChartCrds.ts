/** Plans the CRDs in a chart's `crds/` folders. A CRD that the apply leaves unchanged in the cluster is not listed. */

import { isList, isMap, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../shared/ownership/words.ts";
import type { NotCheckedReason } from "../deployers/applyUnit.ts";
import { getGapCauseOfRead } from "../live/gapCauseOfRead.ts";
import type { PlannedObject, PlanOptions } from "../model/plan.ts";
import type { UnitBuild } from "../units/builds.ts";
import { type ChartCrd, listChartCrds } from "../units/chartCrds.ts";
import type { PlanContext } from "./fragment.ts";

export function planChartCrds(
  { sources }: PlanContext,
  build: UnitBuild,
  objects: readonly PlannedObject[],
  options: PlanOptions,
): readonly PlannedObject[] {
  const { file, unit, rendering } = build;
  // Helm 3 and Flux skip a CRD that exists, but a server-side install by Helm 4 does not.
  const appliesExistingCrds =
    unit.deployer === undefined && objects.some(({ applier }) => applier?.decided && applier.with === "server-side");

  function planCrdCreation({ key, value }: ChartCrd): PlannedObject {
    const { type } = sources.kinds.getKindInfo(file.target, key.apiVersion, key.kind);
    const stateAfter = { object: value, managedFields: [] };
    const states = { before: undefined, after: stateAfter, type, names: file.names, isUnknown: () => false, locate: () => undefined };
    return { object: key, action: "create", findings: [], ...unit.declaredAt, ...(options.states && { states }) };
  }

  return listChartCrds(sources, build).flatMap((crd): PlannedObject | readonly never[] => {
    const planAsNotChecked = (notChecked: NotCheckedReason): PlannedObject => ({
      ...{ object: crd.key, action: "notChecked", findings: [], notChecked },
      ...unit.declaredAt,
    });
    const liveAnswer = sources.live.answer(file.target, crd.key);
    if (liveAnswer.state === "absent") {
      if (rendering.objects.length > 0) return planCrdCreation(crd);
      return planAsNotChecked({
        cause: "unknown-input",
        reason: "only a first install creates it, and no object shows whether this is one",
        nextStep: applyCrdsAdvice,
      });
    }
    if ("message" in liveAnswer)
      return planAsNotChecked({
        cause: getGapCauseOfRead(liveAnswer),
        reason: liveAnswer.message,
        nextStep: "Check that kubectl can get this object",
      });
    if (!("live" in liveAnswer)) return [];
    const crdWithoutStatus = isMap(crd.value) ? new Map([...crd.value].filter(([key]) => key !== "status")) : crd.value;
    if (appliesExistingCrds && !isSubsetOfLive(crdWithoutStatus, liveAnswer.live.object)) {
      const reason = "Helm 4 applies it over the cluster's different one, which may conflict";
      return planAsNotChecked({ cause: "unsupported", reason, nextStep: "Try it with kubectl apply --server-side --dry-run=server" });
    }
    const [dependentObject] = crd.dependents;
    if (dependentObject === undefined) return [];
    return planAsNotChecked({
      cause: "no-schema",
      reason: `it exists, but does not serve ${dependentObject.apiVersion} for ${formatObjectKey(dependentObject)}`,
      nextStep: applyCrdsAdvice,
    });
  });
}

/**
 * Whether the live value contains every field of the manifest's value. Equality is too strict: the server adds defaults and drops empty and
 * false fields.
 */
function isSubsetOfLive(manifestValue: Value, live: Value | undefined): boolean {
  if (isMap(manifestValue)) return [...manifestValue].every(([key, field]) => isSubsetOfLive(field, valueAt(live, key)));
  if (!isList(manifestValue)) return manifestValue === live || manifestValue === null || (live === undefined && !manifestValue);
  const liveItems = isList(live) ? live : [];
  return liveItems.length === manifestValue.length && manifestValue.every((item, index) => isSubsetOfLive(item, liveItems[index]));
}

const applyCrdsAdvice = "Apply the chart's crds/ first";
