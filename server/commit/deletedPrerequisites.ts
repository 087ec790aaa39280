/** A Namespace or CRD takes its objects along. A unit that still has them cannot create them again, in this run or in its next one. */
import { fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { formatObjectKey } from "../../shared/ownership/words.ts";
import { getGroupKind } from "../deployers/inventory.ts";
import type { Plan, PlannedObject, PredictedUnit, RuleSettings } from "../model/plan.ts";
import { isDeferred, isUncertain } from "../plan/fate.ts";
import { namespaceMissing } from "../rules/validity/namespaces.ts";
import { unknownKind } from "../rules/validity/unknownKind.ts";
import { createUnitFinding } from "../units/unitFindings.ts";
import { describeUnit, getUnitOrdering, type UnitOrder } from "./unitOrder.ts";

/** Adds an error to the first object of each unit that needs such a Namespace or CRD. */
export function reportDeletedPrerequisites(
  runs: readonly PredictedUnit[],
  order: UnitOrder,
  getSettings: (file: string) => RuleSettings,
): readonly PredictedUnit[] {
  const deletions = runs.flatMap((origin) => origin.objects.flatMap((deleted) => (isGoneForGood(deleted) ? { origin, deleted } : [])));
  if (deletions.length === 0) return runs;
  return runs.map((run) => {
    // A release is not applied again until it changes, and neither is a suspended unit.
    if (run.decision?.cause === "suspended" || (run.decision?.action === "nothing" && run.decision.verdict === undefined)) return run;
    const objects = [...run.objects];
    for (const { origin, deleted } of deletions) {
      const isNamespace = deleted.object.kind === "Namespace";
      const isRecreated = (other: Plan): boolean => getUnitOrdering(other.unit)?.createdNamespace === deleted.object.name;
      // A verdict covers what its own unit deletes.
      if (run === origin && run.decision?.verdict !== undefined) continue;
      if (!order.sharesCluster(run, origin) || (isNamespace && runs.some(isRecreated))) continue;
      const index = objects.findIndex((object) => object.action !== "fail" && object.hook === undefined && needs(object, deleted));
      const user = objects[index];
      if (user === undefined) continue;
      const { object, file, range } = user;
      const finding = createUnitFinding(
        {
          rule: isNamespace ? namespaceMissing : unknownKind,
          file,
          range: { start: range.start, end: range.start },
          severity: "error",
          unitName: run.unit.name,
          verdict: "failsIf",
          detail: `once ${describeUnit(origin)} has deleted ${formatObjectKey(deleted.object)}, which ${formatObjectKey(object)} needs`,
          advice: `Keep the ${isNamespace ? "Namespace" : "CRD"}, or remove its objects too`,
        },
        getSettings(file),
      );
      if (finding !== undefined)
        objects[index] = { ...user, findings: [...user.findings, { ...finding, object, path: fieldPath("kind") }] };
    }
    return { ...run, objects };
  });
}

function isGoneForGood(planned: PlannedObject): boolean {
  const { object, action, handover } = planned;
  const isCertain = action === "delete" && !isDeferred(planned) && !isUncertain(planned) && handover === undefined;
  return isCertain && (object.kind === "Namespace" || object.kind === "CustomResourceDefinition");
}

function needs({ object, live }: PlannedObject, { object: deleted, removal }: PlannedObject): boolean {
  if (live === undefined || !("source" in live)) return false;
  if (deleted.kind === "Namespace") return (live.source.from === "cluster" ? live.source.namespace : object.namespace) === deleted.name;
  return removal?.definedKind === getGroupKind(object);
}
