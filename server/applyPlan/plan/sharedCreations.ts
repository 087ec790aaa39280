/**
 * Finds new objects that two units of one run would both create. Sharing of existing objects is detected from their
 * tracking labels instead.
 */

import { describeDoublyAppliedObject, releaseOwnership, sharedObject } from "../../checks/rules/public.ts";
import { describeController, getObjectId } from "../../desiredState/deployers/public.ts";
import type { Plan, RuleSettings } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import { createObjectFinding, withFinding } from "./linkedObjects.ts";
import { getStoredKey } from "./summary.ts";

/**
 * Returns a function to call with each plan in turn. It adds a finding to any object that an earlier plan also creates.
 */
export function createDuplicateCreationCheck(getFileConfig: (file: string) => RuleSettings): (plan: Plan) => Plan {
  const creatorByObjectId = new Map<string, string>();

  function checkObject(plannedObject: PlannedObject, unit: string, environment: string | undefined): PlannedObject {
    const { live, object, file } = plannedObject;
    if (live?.state !== "absent" || live.source.from !== "cluster") return plannedObject;
    // A simulated cluster has one context for all environments, so tell clusters apart by the environment's name.
    const cluster = live.source.isSimulated ? environment : live.source.context;
    const id = `${cluster}\n${getObjectId(getStoredKey(plannedObject))}`;
    const creator = creatorByObjectId.get(id) ?? unit;
    creatorByObjectId.set(id, creator);
    // Units with the same name are variants for different clusters, so they do not collide.
    if (creator === unit) return plannedObject;
    const statement = describeDoublyAppliedObject(object.kind, creator);
    return withFinding(plannedObject, createObjectFinding(plannedObject, sharedObject, statement, getFileConfig(file)));
  }

  return (plan) => {
    const { deployer, source } = plan.unit;
    const unit =
      deployer === undefined
        ? source.kind === "chart" && `release ${source.release.name}`
        : describeController(deployer);
    return unit && plan.objects.some(isLiveAndOwnedByUnit)
      ? { ...plan, objects: plan.objects.map((object) => checkObject(object, unit, plan.environment)) }
      : plan;
  };
}

/**
 * Whether the object exists and belongs to its unit, which shows that the unit deploys to the compared cluster and not
 * to another environment.
 */
function isLiveAndOwnedByUnit({ live, findings }: PlannedObject): boolean {
  return (
    live?.state === "live" && !findings.some(({ code }) => code === sharedObject.code || code === releaseOwnership.code)
  );
}
