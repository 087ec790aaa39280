/** What a commit deletes although a unit still needs it. */
import { valueAt } from "../../shared/fieldpath/value.ts";
import { formatObjectKey } from "../../shared/ownership/words.ts";
import { getGroupKind } from "../../shared/schema/kindNames.ts";
import { getObjectId } from "../deployers/objectId.ts";
import { listValueSources } from "../deployers/registry.ts";
import type { Plan, PlannedObject, PredictedUnit, RuleSettings } from "../model/plan.ts";
import { isDeferred, isUncertain } from "../plan/fate.ts";
import { createObjectFinding, withFinding } from "../plan/linkedObjects.ts";
import { getStoredKey } from "../plan/summary.ts";
import { namespaceMissing } from "../rules/validity/namespaces.ts";
import { unknownKind } from "../rules/validity/unknownKind.ts";
import { describeUnit, getUnitOrdering, type UnitOrder } from "./unitOrder.ts";

/** A Namespace or CRD takes its objects along, and no run can create them again. Adds an error to the first such object of each unit. */
export function reportDeletedPrerequisites(
  runs: readonly PredictedUnit[],
  order: UnitOrder,
  getSettings: (file: string) => RuleSettings,
): readonly PredictedUnit[] {
  const isContainer = ({ object: { kind } }: PlannedObject): boolean => kind === "Namespace" || kind === "CustomResourceDefinition";
  const deletions = runs.flatMap((origin) =>
    origin.objects
      .filter(isGoneForGood)
      .filter(isContainer)
      .map((deleted) => ({ origin, deleted })),
  );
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

/** Lists the sources of a unit's values or variables that the commit deletes, and that no unit applies instead. */
export function listDeletedInputs(run: Plan, order: UnitOrder): readonly string[] {
  const { value, namespace } = run.unit.deployer ?? {};
  return listValueSources(valueAt(value, "spec"), namespace).flatMap((key) => {
    const entries = order.listEntries(getObjectId(key), run);
    return entries.length > 0 && entries.every(({ planned }) => isGoneForGood(planned)) ? `${key.kind} ${key.name}` : [];
  });
}

function isGoneForGood(planned: PlannedObject): boolean {
  return planned.action === "delete" && !isDeferred(planned) && !isUncertain(planned) && planned.handover === undefined;
}

function needs(user: PlannedObject, { object: deleted, removal }: PlannedObject): boolean {
  if (user.live === undefined || !("source" in user.live)) return false;
  return deleted.kind === "Namespace" ? getStoredKey(user).namespace === deleted.name : removal?.definedKind === getGroupKind(user.object);
}
