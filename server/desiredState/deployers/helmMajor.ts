/** The major version of Helm that a controller renders with, as far as its live objects show it. */
import { listAt, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { DeployersHelm, ObjectKey } from "../../io/cluster/ports.ts";
import type { DeployerObject } from "../../io/files/public.ts";
import { isVersionAtLeast } from "./argo/version.ts";
import { getControllerKey } from "./deployedBy.ts";
import { getSettingsObjectKeys } from "./registry.ts";

export async function findDeployersHelm(
  controller: DeployerObject,
  read: (key: ObjectKey) => Promise<Value | undefined>,
): Promise<DeployersHelm | undefined> {
  if (stringAt(controller.value, "kind") === "HelmRelease") {
    const key = getControllerKey(controller);
    const status = valueAt(key && (await read(key)), "status");
    // Only helm-controller 1.5 and later write `status.inventory`, and that version also moved to Helm 4.
    if (valueAt(status, "inventory") !== undefined) return { tool: "Flux", major: 4 };
    return stringAt(listAt(status, "history")[0], "status") === "deployed" ? { tool: "Flux", major: 3 } : undefined;
  }
  const keys = getSettingsObjectKeys(controller);
  const [settings, workload] = await Promise.all([keys.settings, keys.workload].map((key) => key && read(key)));
  const hasHelm4 = isVersionAtLeast({ settings, workload }, 3, 5);
  return hasHelm4 === undefined ? undefined : { tool: "Argo CD", major: hasHelm4 ? 4 : 3 };
}
