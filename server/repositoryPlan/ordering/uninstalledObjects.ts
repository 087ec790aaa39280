/**
 * Lists the objects that reinstalling a Helm release deletes, for a release whose own plan cannot show them. That
 * happens if its chart is not fetched or does not render.
 */

import type { PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import { getControllerId } from "./unitOrder.ts";

/**
 * Adds the deleted objects to the plan that updates the HelmRelease. They get no findings of their own, since the
 * finding about the reinstall is on the HelmRelease.
 */
export function addUninstalledObjects(plans: readonly PredictedUnit[]): readonly PredictedUnit[] {
  const reinstalledIds = new Set(plans.filter(({ decision }) => decision?.uninstall).map(getControllerId));
  const listDeletions = ({
    object,
    action,
    timing,
    uninstalledKeys = [],
    file,
    range,
  }: PlannedObject): readonly PlannedObject[] => {
    if (action !== "update" || reinstalledIds.has(getObjectId(object))) return [];
    const deferral = timing?.when === "later" && { timing };
    return uninstalledKeys.map((key) => ({ object: key, action: "delete", findings: [], file, range, ...deferral }));
  };
  return plans.map((plan) => ({ ...plan, objects: [...plan.objects, ...plan.objects.flatMap(listDeletions)] }));
}
