/** Says who applies an object, and how. */

import { kubectlManager } from "../../../shared/apply/lastApplied.ts";
import type { DecidedApplier, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findKnownManager, forcesConflicts, getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import { kubectlClientSideManager } from "../../../shared/ownership/owners/managerTable.ts";

/**
 * Describes an object's applier, such as "server-side as team-cd" or "by Argo CD, on a manual sync"; undefined if it is
 * not known.
 */
export function describeApplierOfObject({ applier, policy }: Snapshot): string | undefined {
  if (!applier.decided) return undefined;
  if (policy?.pauseReason === undefined) return describeApplier(applier);
  return `${describeApplier(applier)}, ${remarksByPauseReason[policy.pauseReason]}`;
}

const remarksByPauseReason = {
  suspended: "but suspended",
  "no upgrade": "at its next upgrade",
  "manual sync": "on a manual sync",
} as const;

/** Describes the applier, such as "server-side as team-cd", "by Helm, with force". */
export function describeApplier(
  { manager, with: method, force }: Pick<DecidedApplier, "manager" | "with"> & Partial<Pick<DecidedApplier, "force">>,
  toolPrefix = "by ",
): string {
  if (method === "helm3") return `${toolPrefix}Helm 3`;
  if (manager === kubectlClientSideManager) return "client-side by kubectl";
  const identity = {
    manager,
    operation: method === "server-side" ? "Apply" : "Update",
    apiVersion: "",
    subresource: "",
  } as const;
  const kind = manager === kubectlManager ? undefined : findKnownManager(identity)?.kind;
  const isDeploymentTool = kind === "deployer" || kind === "release";
  // Flux and Argo CD always override conflicts, and their own "force" option means recreating the object.
  const forceNote = force === true && !forcesConflicts(manager, "server-side") ? ", with force" : "";
  return isDeploymentTool
    ? `${toolPrefix}${getManagerDisplayName(identity, { aliases: {} })}${forceNote}`
    : `${method} as ${manager}${forceNote}`;
}
