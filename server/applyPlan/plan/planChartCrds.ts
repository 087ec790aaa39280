/** Plans the CRDs in a chart's `crds/` folders. A CRD that the apply leaves unchanged in the cluster is not listed. */

import { isSatisfiedByLive } from "../../../shared/fieldpath/compare.ts";
import { isMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { listRowsBetween } from "../../checks/rules/public.ts";
import { getToolProfile, type NotCheckedReason } from "../../desiredState/deployers/public.ts";
import { summarizeOutcome } from "../analysis/objectOutcome.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { type ChartCrd, listChartCrds } from "../builds/chartCrds.ts";
import { listInstalledCrds } from "../builds/installedCrds.ts";
import { getGapCauseOfRead } from "../liveState/liveAnswers.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import type { PlanOptions } from "../types/planOptions.ts";
import type { PlanContext } from "./fragment.ts";
import { predictBeforeAfterStates } from "./states.ts";

export function planChartCrds(
  { sources }: PlanContext,
  build: UnitBuild,
  objects: readonly PlannedObject[],
  options: PlanOptions,
): readonly PlannedObject[] {
  const { file, unit, rendering } = build;
  const isServerSide = objects.some(({ applier }) => applier?.decided && applier.with === "server-side");
  // Tools differ on a CRD that already exists. Helm 3 skips it. With server-side apply, Helm 4 applies it on an
  // install, and Flux force-applies it on an upgrade too.
  const installedCrds = listInstalledCrds(sources, build);
  const overwritesCrds =
    getToolProfile(unit).charts.overwritesCrds === true && (isServerSide || build.release?.upgradesCrds === "replace");

  function planCrdWrite({ key, value }: ChartCrd, live?: LiveObject): PlannedObject {
    const { type } = sources.kinds.getKindInfo(file.target, key.apiVersion, key.kind);
    const object = isMap(live?.object) ? new Map(live.object).set("spec", mergeCrdSpec(live.object, value)) : value;
    const stateAfter = { object, managedFields: live?.managedFields ?? [] };
    const states = {
      before: live,
      after: stateAfter,
      type,
      names: file.names,
      isUnknown: () => false,
      locate: () => undefined,
    };
    return {
      object: key,
      action: live === undefined ? "create" : "update",
      rows: live && listRowsBetween(live.object, object, type),
      findings: [],
      ...unit.declaredAt,
      ...(options.states && { states }),
    };
  }

  return listChartCrds(sources, build).flatMap((crd): PlannedObject | readonly never[] => {
    const planAsNotChecked = (notChecked: NotCheckedReason): PlannedObject => ({
      object: crd.key,
      action: "notChecked",
      findings: [],
      notChecked,
      ...unit.declaredAt,
    });
    const liveAnswer = sources.live.answer(file.target, crd.key);
    if (liveAnswer.state === "absent") {
      if (rendering.objects.length > 0) return planCrdWrite(crd);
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
        nextStep: ("nextStep" in liveAnswer && liveAnswer.nextStep) || "Check that kubectl can get this object",
      });
    if (!("live" in liveAnswer)) return [];
    if (overwritesCrds && hasOtherSpec(crd.value, liveAnswer.live.object)) return planCrdWrite(crd, liveAnswer.live);
    const snapshot = installedCrds.find(({ key }) => key === crd.key)?.snapshot;
    if (snapshot !== undefined) {
      // The findings are the unit's: see `checkInstalledCrds`.
      const outcome = summarizeOutcome(snapshot, true, true);
      const states = options.states && { states: predictBeforeAfterStates(snapshot, () => undefined) };
      if (outcome.action !== "unchanged")
        return { ...outcome, object: crd.key, findings: [], ...unit.declaredAt, ...states };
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
 * Whether applying the chart's CRD changes the spec of the live CRD. The `versions` list is atomic and is replaced
 * whole, so a field that only the live list has also counts as a change.
 */
function hasOtherSpec(crd: Value, live: Value): boolean {
  const spec = valueAt(crd, "spec") ?? null;
  const liveSpec = valueAt(live, "spec");
  return (
    !isSatisfiedByLive(spec, liveSpec) ||
    !isSatisfiedByLive(valueAt(liveSpec, "versions") ?? null, valueAt(spec, "versions"))
  );
}

/** Merges the spec of the chart's CRD over the live spec, so that the defaults that the API server added are kept. */
function mergeCrdSpec(live: Value, crd: Value): Value {
  const liveSpec = valueAt(live, "spec");
  const spec = valueAt(crd, "spec");
  if (!isMap(liveSpec) || !isMap(spec)) return spec ?? null;
  return new Map([
    ...liveSpec,
    ...[...spec].filter(([key, field]) => key === "versions" || !isSatisfiedByLive(field, liveSpec.get(key))),
  ]);
}

const applyCrdsAdvice = "Apply the chart's crds/ first";
