/** Lists what a reinstall deletes where the release has no plan that shows it, as when its chart is not fetched or does not render. */
import type { PlannedObject, PredictedUnit } from "../model/plan.ts";

/** Adds the deletions to the plan that changes the release's own object. That object has the finding. */
export function addUninstalledObjects(plans: readonly PredictedUnit[]): readonly PredictedUnit[] {
  const reinstalledReleases = new Set(
    plans.flatMap(({ unit: { deployer }, decision }) => (decision?.uninstall ? `${deployer?.namespace}/${deployer?.name}` : [])),
  );
  const listDeletions = ({ object, action, fate, uninstalledKeys = [], file, range }: PlannedObject): readonly PlannedObject[] => {
    if (action !== "update" || reinstalledReleases.has(`${object.namespace}/${object.name}`)) return [];
    return uninstalledKeys.map((key) => ({
      object: key,
      action: "delete",
      findings: [],
      file,
      range,
      ...(fate?.when === "later" && { fate }),
    }));
  };
  return plans.map((plan) => ({ ...plan, objects: [...plan.objects, ...plan.objects.flatMap(listDeletions)] }));
}
