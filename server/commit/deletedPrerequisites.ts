/** A Namespace or CRD takes its objects along. A unit that still has them cannot create them again, in this run or in its next one. */
import { formatObjectKey } from "../../shared/ownership/words.ts";
import { getGroupKind } from "../deployers/inventory.ts";
import type { Plan, PlannedObject, PredictedUnit, RuleSettings } from "../model/plan.ts";
import { isDeferred, isUncertain } from "../plan/fate.ts";
import { createObjectFinding, withFinding } from "../plan/linkedObjects.ts";
import { getStoredKey } from "../plan/summary.ts";
import { namespaceMissing } from "../rules/validity/namespaces.ts";
import { unknownKind } from "../rules/validity/unknownKind.ts";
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
      const statement = {
        severity: "error",
        unitName: run.unit.name,
        verdict: "failsIf",
        detail: `once ${describeUnit(origin)} has deleted ${formatObjectKey(deleted.object)}, which ${formatObjectKey(user.object)} needs`,
        advice: `Keep the ${isNamespace ? "Namespace" : "CRD"}, or remove its objects too`,
      } as const;
      const rule = isNamespace ? namespaceMissing : unknownKind;
      objects[index] = withFinding(user, createObjectFinding(user, rule, statement, getSettings(user.file)));
    }
    return { ...run, objects };
  });
}

function isGoneForGood(planned: PlannedObject): boolean {
  const { object, action, handover } = planned;
  const isCertain = action === "delete" && !isDeferred(planned) && !isUncertain(planned) && handover === undefined;
  return isCertain && (object.kind === "Namespace" || object.kind === "CustomResourceDefinition");
}

function needs(user: PlannedObject, { object: deleted, removal }: PlannedObject): boolean {
  if (user.live === undefined || !("source" in user.live)) return false;
  return deleted.kind === "Namespace" ? getStoredKey(user).namespace === deleted.name : removal?.definedKind === getGroupKind(user.object);
}
