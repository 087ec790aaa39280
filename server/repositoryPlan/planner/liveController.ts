/** Reads a deployer's live object for a unit that has no rendering, and therefore no session that reads it. */
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { PlanningSession } from "../../applyPlan/types/public.ts";
import { getControllerKey } from "../../desiredState/deployers/public.ts";
import type { DeployerObject } from "../../io/files/public.ts";

/**
 * Undefined if the cluster of `file` does not have the object, or it cannot be listed. The session keeps the list for
 * other calls.
 */
export async function findLiveController(
  session: PlanningSession,
  controller: DeployerObject,
  file: string,
): Promise<Value | undefined> {
  const { apiVersion, kind, namespace, name } = getControllerKey(controller) ?? {};
  if (apiVersion === undefined || kind === undefined || namespace === undefined) return undefined;
  // Request whole objects, because the deployer's decision depends on their status.
  const resource = {
    apiVersion,
    kind,
    plural: `${kind.toLowerCase()}s`,
    usualNamespace: namespace,
    isWhole: true,
  } as const;
  const list = await session.listLiveObjects(file, resource);
  if ("problem" in list) return undefined;
  return list.objects.find(
    (object) =>
      stringAt(object, "metadata", "name") === name && stringAt(object, "metadata", "namespace") === namespace,
  );
}

/** Like `findLiveController`, but disposes of the session afterwards. */
export function fetchLiveController(
  session: PlanningSession,
  controller: DeployerObject,
  file: string,
): Promise<Value | undefined> {
  return findLiveController(session, controller, file).finally(() => session.dispose());
}
