/**
 * What a run of the helm command does beyond its writes: what it leaves behind if one fails, and what else can fail it.
 * Counterparts in Go: `Client.update`, and `failRelease` of `Upgrade` and `Install`.
 */

import { equalPaths } from "../../../../shared/fieldpath/pathElement.ts";
import { isKeptByResourcePolicy } from "../../../../shared/manifest/helmMetadata.ts";
import { getReleasedManifest } from "../../../../shared/ownership/model/releaseState.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { OutcomeRequest, ReleaseOutcome, ReleaseWrite } from "../preflight.ts";

export function predictHelmOutcome(request: OutcomeRequest): ReleaseOutcome {
  const { waits, rollsBackOnFailure, verifiesChart } = request.upgradeFlags;
  return {
    afterFailure: describeFailure(request),
    successConditions: [
      ...(verifiesChart ? ["the chart's signature is valid"] : []),
      // Helm waits by itself if it is to roll back.
      ...(waits || rollsBackOnFailure ? ["its objects become ready in time"] : []),
    ],
    otherDeletions: describeRecreatedPods(request),
  };
}

function describeRecreatedPods({ upgradeFlags, writes }: OutcomeRequest): ReleaseOutcome["otherDeletions"] {
  if (!upgradeFlags.recreatesPods || writes.every(({ action }) => action === "create")) return undefined;
  return {
    kinds: ["Pod"],
    reason: "--recreate-pods deletes all pods that the release's workloads and Services select, even if none changes",
    nextStep: "Drop it, and restart the pods with kubectl rollout restart",
  };
}

/**
 * Helm goes on after the server has refused an update, and then deletes nothing. Other failures may stop it before its
 * first write or halfway, so nothing is said of them.
 */
function describeFailure(request: OutcomeRequest): string | undefined {
  const { writes, revisions, isInstall, upgradeFlags } = request;
  const failures = writes.filter(({ action }) => action === "fail");
  if (failures.length === 0 || !failures.every(({ isRefusedUpdate }) => isRefusedUpdate)) return undefined;
  if (isInstall && upgradeFlags.rollsBackOnFailure)
    return "Helm then uninstalls the release, which also deletes the objects that it has adopted";
  const hasSuccess = revisions === undefined || findRollbackTarget(request) !== undefined;
  if (upgradeFlags.rollsBackOnFailure && hasSuccess) return describeRollback(request);
  const created = countWrites(writes, "create");
  const updated = countWrites(writes, "update");
  if (isInstall || !upgradeFlags.cleansUpOnFailure || created === 0)
    return created + updated === 0 ? undefined : `Helm still applies ${nameObjects("other", created + updated)}`;
  const cleanup = `deletes ${nameObjects("new", created)} again`;
  return updated === 0 ? `Helm ${cleanup}` : `Helm still updates ${nameObjects("other", updated)}, and ${cleanup}`;
}

function findRollbackTarget({ revisions = [] }: OutcomeRequest): number | undefined {
  return revisions.findLast(({ status }) => status === "deployed" || status === "superseded")?.number;
}

function describeRollback(request: OutcomeRequest): string {
  const { writes, revisions = [], upgradeFlags } = request;
  const target = findRollbackTarget(request);
  const deployed = revisions.findLast(({ status }) => status === "deployed")?.number ?? target;
  // A rollback that fails marks the failed upgrade as superseded, so the next one returns to that upgrade.
  if (target !== deployed)
    return `Helm then rolls back to the failed revision ${target}, not to ${deployed}, and that may fail too`;
  const conflict = predictRollbackConflict(writes);
  const created = countWrites(writes, "create");
  // Only a rollback whose updates all succeed goes on to delete what the upgrade has added.
  const leftCount = conflict === "none" || upgradeFlags.cleansUpOnFailure ? 0 : created;
  const undoneCount = countWrites(writes, "update") + created - leftCount;
  const start = `Helm then rolls ${undoneCount === 0 ? "" : `${nameObjects("other", undoneCount)} `}back`;
  const leftover = leftCount === 0 ? "" : `, which leaves ${nameObjects("new", leftCount)}`;
  if (conflict === "same") return `${start}, and the rollback fails on the same conflict${leftover}`;
  if (conflict === "other") return `${start}, and the rollback fails on another conflict${leftover}`;
  if (conflict === "unknown") return `${start}, and the rollback may fail on the same conflict${leftover}`;
  const hasConflict = writes.some(({ hasConflict }) => hasConflict);
  return `${start}${hasConflict ? ", without that conflict" : ""}${describeAdoptedObjects(writes)}`;
}

/** The rollback applies the last release's manifests as the upgrade applies its own, and with the same force. */
function predictRollbackConflict(writes: readonly ReleaseWrite[]): "same" | "other" | "none" | "unknown" {
  const results = new Set(
    writes.map(({ action, hasConflict, getSnapshot }) => {
      const snapshot = action === "create" ? undefined : getSnapshot();
      if (snapshot === undefined || isAdopted(snapshot)) return "none";
      const value = getReleasedManifest(snapshot);
      if (value === undefined) return hasConflict ? "unknown" : "none";
      const { conflicts } = predict({ ...snapshot, object: { ...snapshot.object, value } });
      if (conflicts.length === 0) return "none";
      const isSame = predict(snapshot).conflicts.some(({ path }) =>
        conflicts.some((other) => equalPaths(other.path, path)),
      );
      return isSame ? "same" : "other";
    }),
  );
  return (["same", "other", "unknown"] as const).find((result) => results.has(result)) ?? "none";
}

/** A rollback deletes whatever the last release lacks, even if it existed before the upgrade. */
function describeAdoptedObjects(writes: readonly ReleaseWrite[]): string {
  const names = writes.flatMap(({ object, getSnapshot }) => {
    const snapshot = getSnapshot();
    if (snapshot?.live.state !== "live" || !isAdopted(snapshot)) return [];
    return [snapshot.live.live.object, snapshot.object.value].every(isKeptByResourcePolicy)
      ? []
      : formatObjectKey(object);
  });
  return names.length === 0 ? "" : `. The rollback deletes ${formatList(names)}, which the upgrade adopts`;
}

function isAdopted({ release }: Snapshot): boolean {
  return release?.state === "lacks";
}

function countWrites(writes: readonly ReleaseWrite[], action: "create" | "update"): number {
  return writes.filter((write) => write.action === action).length;
}

function nameObjects(adjective: "other" | "new", count: number): string {
  if (count === 1) return `the ${adjective} object`;
  return adjective === "new" ? `the ${count} new objects` : `the other ${count} objects`;
}
