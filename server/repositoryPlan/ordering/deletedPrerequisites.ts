import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getGroupKind } from "../../../shared/schema/kindNames.ts";
import {
  createObjectFinding,
  getStoredKey,
  isDeferred,
  isUncertain,
  withFinding,
} from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject, PredictedUnit, RuleSettings } from "../../applyPlan/types/public.ts";
import { namespaceMissing, unknownKind } from "../../checks/rules/public.ts";
import { getObjectId, listValueSources } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { describeUnitByKind, getUnitOrdering, type UnitOrder } from "./unitOrder.ts";

interface Deletion {
  readonly origin: Plan;
  readonly deleted: PlannedObject;
}

/** Lists the deleted Namespaces and CRDs. Their objects are deleted with them, and cannot be created again. */
export function listContainerDeletions(runs: readonly Plan[]): readonly Deletion[] {
  const isContainer = ({ object: { kind } }: PlannedObject): boolean =>
    kind === "Namespace" || kind === "CustomResourceDefinition";
  const isRecreated = ({ object: { kind, name } }: PlannedObject): boolean =>
    kind === "Namespace" && runs.some(({ unit }) => getUnitOrdering(unit)?.createdNamespace === name);
  return runs.flatMap((origin) =>
    origin.objects.flatMap((deleted) =>
      isGoneForGood(deleted) && isContainer(deleted) && !isRecreated(deleted) ? { origin, deleted } : [],
    ),
  );
}

/** Finds the first object that the unit can no longer apply after the deletion. */
export function findStrandedObject({ decision, objects }: Plan, deleted: PlannedObject): PlannedObject | undefined {
  // Skip a unit that is not applied again, and so cannot fail: a suspended unit, or a Helm release that has not
  // changed.
  if (decision?.cause === "suspended" || (decision?.action === "nothing" && decision.verdict === undefined))
    return undefined;
  return objects.find((object) => object.action !== "fail" && object.hook === undefined && needs(object, deleted));
}

/** Adds an error to the first object of each unit that needs a deleted Namespace or CRD. */
export function reportDeletedPrerequisites(
  runs: readonly PredictedUnit[],
  order: UnitOrder,
  getSettings: (file: string) => RuleSettings,
): readonly PredictedUnit[] {
  const deletions = listContainerDeletions(runs);
  if (deletions.length === 0) return runs;
  return runs.map((run) => {
    const objects = [...run.objects];
    for (const { origin, deleted } of deletions) {
      // A unit with a sync verdict, as in Argo CD, already accounts for its own deletions in that verdict.
      if ((run === origin && run.decision?.verdict !== undefined) || !order.sharesCluster(run, origin)) continue;
      const user = findStrandedObject({ ...run, objects }, deleted);
      if (user === undefined) continue;
      const isNamespace = deleted.object.kind === "Namespace";
      const statement = {
        severity: "error",
        unitName: run.unit.name,
        verdict: "failsIf",
        detail: `once ${describeUnitByKind(origin)} has deleted ${formatObjectKey(deleted.object)}, which ${formatObjectKey(user.object)} needs`,
        causeTexts: [deleted.object.kind, deleted.object.name],
        advice: `Keep the ${isNamespace ? "Namespace" : "CRD"}, or remove its objects too`,
      } as const;
      const rule = isNamespace ? namespaceMissing : unknownKind;
      objects[objects.indexOf(user)] = withFinding(
        user,
        createObjectFinding(user, rule, statement, getSettings(user.file)),
      );
    }
    return { ...run, objects };
  });
}

/** Lists the sources of a unit's values or variables that the commit deletes. */
export function listDeletedInputs(run: Plan, order: UnitOrder): readonly string[] {
  return listValueSources(run.unit.deployer).flatMap((key) =>
    findDeletingUnit(key, run, order) ? `${key.kind} ${key.name}` : [],
  );
}

/** Finds the unit that deletes an object from the cluster of `run`, if no unit applies it instead. */
export function findDeletingUnit(key: ObjectKey, run: Plan, order: UnitOrder): Plan | undefined {
  const entries = order.listEntries(getObjectId(key), run);
  return entries.every(({ planned }) => isGoneForGood(planned)) ? entries[0]?.unit : undefined;
}

function isGoneForGood(planned: PlannedObject): boolean {
  return planned.action === "delete" && !isDeferred(planned) && !isUncertain(planned) && planned.handover === undefined;
}

function needs(user: PlannedObject, { object: deleted, removal }: PlannedObject): boolean {
  if (user.live === undefined || !("source" in user.live)) return false;
  return deleted.kind === "Namespace"
    ? getStoredKey(user).namespace === deleted.name
    : removal?.definedKind === getGroupKind(user.object);
}
