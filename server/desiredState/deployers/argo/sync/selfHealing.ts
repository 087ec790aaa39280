/** When Argo CD undoes a change in the cluster while the source stays as it is. */

import { stringAt } from "../../../../../shared/fieldpath/value.ts";
import type { ValueOrigin } from "../../../../../shared/ownership/model/origin.ts";
import type { DeployerConfig } from "../../deployer.ts";
import { skipReconcileKey, skipsReconciliation } from "../annotations.ts";
import { hasAutomatedOption } from "./pruneOptions.ts";
import { isHeldBySyncWindow } from "./syncWindows.ts";

export function predictSelfHealing(config: DeployerConfig, now: number): Pick<ValueOrigin, "undo" | "pauseReason"> {
  if (skipsReconciliation(config)) return { pauseReason: `the Application has ${skipReconcileKey}` };
  // An automated sync does not repeat a failed one, and waits for one that is running.
  const phase = stringAt(config.liveController, "status", "operationState", "phase") ?? "Succeeded";
  if (!hasAutomatedOption(config, "selfHeal") || phase !== "Succeeded" || isHeldBySyncWindow(config, now))
    return { undo: { isCertain: true, at: "sync" } };
  // argocd-cm may hide the difference.
  return { undo: { isCertain: config.settings !== undefined, at: "change" } };
}
