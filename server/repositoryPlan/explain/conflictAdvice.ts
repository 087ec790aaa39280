/** Advises on a field conflict from the error text alone, by the role of the manager that owns the field. */

import type { ManagerIdentity } from "../../../shared/apply/model.ts";
import { helmManager } from "../../../shared/ownership/owners/managerTable.ts";
import { classifyManager } from "../../../shared/ownership/owners/roles.ts";
import { capitalize } from "../../../shared/util/text.ts";
import { adviseOnManualEdit, composeRetireCommand, hasPlatformOptOut } from "../../checks/rules/public.ts";
import type { FailedCommand } from "./failedCommand.ts";

export function adviseOnConflict(
  owner: ManagerIdentity,
  { options, isHelm }: FailedCommand,
  objectKind: string | undefined,
  path: string | undefined,
): string {
  // A chart's crds/ are no part of its release, so there is nothing to retire or migrate.
  if (options.skipCrds !== undefined && objectKind === "CustomResourceDefinition")
    return `To keep the cluster's CRDs, install with ${options.skipCrds}. To use the chart's, apply them first: kubectl ownership check gives the command, unless it would lose data`;
  const { role, kind } = classifyManager({ names: { aliases: {}, us: [] } }, owner);
  const force = options.forceConflicts ?? "a forced apply";
  if (kind === "autoscaler")
    return `If an HPA or another autoscaler still scales this object, remove the field from the manifest. Otherwise use ${force}`;
  // A Job may have injected the certificate with any tool, and nothing would write it again.
  if (path?.endsWith(".caBundle"))
    return "Don't force it if the live certificate was injected, as by cert-manager or an install Job: remove the field from the manifest instead";
  // An error names only the manager, which does not show whether it fills this field.
  if (role === "controller" || hasPlatformOptOut(owner.manager))
    return "That program may write the field again, or may only have filled it in once. Run kubectl ownership resolve with your inputs to see the choices";
  const retireCommand = composeRetireCommand([owner]);
  // kubectl takes over the managedFields entry of a client-side apply by itself, and plain `migrate` previews that.
  // Helm does not take over kubectl's entry, so it needs `migrate --retire`. An error does not show who wrote last.
  if (kind === "clientSide")
    return `If that client-side apply ran before your last deployment, preview the takeover with ${isHelm ? retireCommand : "kubectl ownership migrate"}. If it ran since, it is somebody's change: run kubectl ownership resolve with your inputs to see the choices`;
  if (isHelm && owner.manager === helmManager)
    return `An earlier client-side apply left this entry. Preview the takeover with kubectl ownership migrate, or use ${force}`;
  const acceptance = objectKind === "Secret" ? "leave the field out" : "use the live value";
  if (role === "hand") return adviseOnManualEdit(force, acceptance);
  if (role !== "deployer") return `${capitalize(acceptance)}, or overwrite it with ${force}`;
  return `Deploy this field from one place only. If that tool is no longer used, remove its field manager with ${retireCommand}. Overwriting it with ${force} leaves its other fields behind`;
}

/** The kinds whose deletion may destroy data, as errors name them. */
const dataKindPattern = /^(?:persistentvolume(?:claim)?|namespace|customresourcedefinition|secret|statefulset)s?$/i;

/**
 * Advises on a Helm hook that fails because its object already exists. Editing the chart helps directly only for an
 * install or upgrade, since other operations take their hooks from the stored release.
 */
export function adviseOnExistingHook({ options, hookEvent = "" }: FailedCommand, kind = ""): string {
  const mayHoldData = dataKindPattern.test(kind);
  const chartAdvice = mayHoldData
    ? "give the hook another name"
    : "add before-hook-creation to the hook's helm.sh/hook-delete-policy";
  const steps: string[] = [];
  if (!mayHoldData) steps.push("delete the live object if nothing else needs it");
  if (/install|upgrade/.test(hookEvent)) steps.push(chartAdvice);
  if (options.skipHooks !== undefined) steps.push(`skip all hooks with ${options.skipHooks}`);
  return `Helm never forces this ${hookEvent} hook: ${steps.length === 0 ? `${chartAdvice}, and upgrade first` : steps.join(", or ")}`;
}
