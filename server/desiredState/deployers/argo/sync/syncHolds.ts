/** What keeps a sync from starting now, although the commit changes the Application's objects. */
import { stringAt, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { formatList } from "../../../../../shared/util/text.ts";
import { type DeployerConfig, toControllerObject } from "../../deployer.ts";
import type { ApplyStep, UnitSteps } from "../../unitRun.ts";
import { generatePathsKey, skipReconcileKey, skipsReconciliation } from "../annotations.ts";
import { findWindowRefusal, getProjectName } from "../project.ts";
import { hasAutomatedSync } from "./pruneOptions.ts";
import { block, isRefused, type SyncOutcome, startNothing } from "./syncOutcome.ts";
import { isOutOfSync, isSyncCertain } from "./syncStatus.ts";
import { isHeldBySyncWindow } from "./syncWindows.ts";

export function findSkippedReconciliation(config: DeployerConfig): SyncOutcome | undefined {
  if (!skipsReconciliation(config)) return undefined;
  const { liveController } = config;
  const isNew =
    liveController !== undefined && !skipsReconciliation({ controller: toControllerObject(liveController) });
  return {
    // Argo CD does not update the sync status of an Application with skip-reconcile, so the verdict is based on the
    // status that the Application has now.
    ...startNothing(
      "suspended",
      stringAt(liveController, "status", "sync", "status") === "OutOfSync" ? "stays-out-of-sync" : "no-sync",
      `it has the annotation ${skipReconcileKey}`,
    ),
    race: isNew ? "Adding skip-reconcile in the same commit may come too late" : undefined,
  };
}

/**
 * Holds the sync if `manifest-generate-paths` covers none of the edits. Argo CD then reuses its cached manifests for
 * the new revision, and sees no change.
 */
export function findUnwatchedEdits(config: DeployerConfig, steps: readonly ApplyStep[]): SyncOutcome | undefined {
  const files = config.commit?.unwatchedEdits ?? [];
  if (files.length === 0 || !isSyncCertain(config, steps)) return undefined;
  const reason = `${generatePathsKey} does not cover ${formatList(files)}`;
  const nextStep = "Add it there, and edit a file that is covered in the same commit";
  return {
    decision: { action: "nothing", verdict: "no-sync", cause: "unwatched-path", reason, nextStep },
    // Once Argo CD's manifest cache has expired, self-healing applies the edit without a further commit.
    runs: isRefused,
    race: "That happens once Argo CD renders the source again, and syncs",
  };
}

/**
 * Holds the sync while a sync window forbids it or cannot be parsed. The sync is only postponed, so its failures are
 * still errors and its deletions are still reported.
 */
export function findClosedWindow(config: DeployerConfig, { steps, now }: UnitSteps): SyncOutcome | undefined {
  if (!isSyncCertain(config, steps)) return undefined;
  const refusal = findWindowRefusal(config);
  if (refusal?.blocksSync) {
    // Report the error at a changed object, since the Application's own file may not be open.
    const step = steps.find(isOutOfSync);
    const findings = [{ ...refusal.finding, ...(step && { step }) }];
    return {
      ...block("sync-window", refusal.reason),
      findings,
      race: "That happens once the sync window is corrected",
    };
  }
  if (!isHeldBySyncWindow(config, now)) return undefined;
  const reason = `the sync windows of AppProject ${getProjectName(config.controller?.value)} allow no sync now`;
  const { decision } = hasAutomatedSync(config)
    ? startNothing("sync-window", "stays-out-of-sync", reason)
    : block("sync-window", reason);
  return { decision, runs: isRefused, race: "That happens once a sync window allows it" };
}

/**
 * A sync that runs longer than this is taken to be stuck, usually on an object that will not become healthy without
 * another commit.
 */
const maxUsualSyncMs = 30 * 60_000;

/**
 * Blocks the sync if an earlier one is stuck. Argo CD starts no sync while one is running, and the running one keeps
 * its old revision unless it has `retry.refresh`.
 */
export function findStuckSync(config: DeployerConfig, { steps, now }: UnitSteps): SyncOutcome | undefined {
  const state = valueAt(config.liveController, "status", "operationState");
  if (stringAt(state, "phase") !== "Running" || valueAt(state, "operation", "retry", "refresh") === true)
    return undefined;
  // Argo CD 3.2 capitalizes this message, and 3.6 does not.
  const awaitsConfirmation = /^waiting for pruning confirmation/i.test(stringAt(state, "message") ?? "");
  const isOverdue = now - Date.parse(stringAt(state, "startedAt") ?? "") > maxUsualSyncMs;
  if (!(awaitsConfirmation || isOverdue) || !isSyncCertain(config, steps)) return undefined;
  const reason = `an earlier sync ${awaitsConfirmation ? "still waits for a confirmation to prune" : "has been running for over 30 minutes"}`;
  const nextStep = 'End it in Argo CD, or with "argocd app terminate-op"';
  return { ...block("waiting", reason, nextStep), race: "That happens once the earlier sync has ended" };
}
