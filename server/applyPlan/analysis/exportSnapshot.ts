/**
 * Lets an export stand in for its own live object, so that it can be cleaned without a cluster.
 * Invariant: such a snapshot only decides whose fields are whose. It says nothing of what an apply does now.
 */

import { hasManagedFields } from "../../../shared/manifest/savedDocuments.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { listEvidentControllers } from "../../../shared/ownership/owners/roleEvidence.ts";
import { getOrCompute, withOwnMemoizedResults } from "../../../shared/util/collections.ts";
import { readDeployerConfig, resolveApplyPolicy } from "../../desiredState/deployers/public.ts";
import { isNamedManifest } from "../liveState/dumps.ts";
import { toSavedAnswer } from "../liveState/liveAnswers.ts";
import type { LocatedObject } from "../openFiles/openFile.ts";
import type { SnapshotDependencies } from "./snapshots.ts";

/** Whether only the managedFields in the file can tell who owns the object's fields. */
export function needsOwnManagedFields({ file }: LocatedObject, { object, live }: Snapshot): boolean {
  return isNamedManifest(file) && live.state !== "live" && live.state !== "pending" && hasManagedFields(object.value);
}

const exportSnapshots = new WeakMap<Snapshot, Snapshot>();

/** Returns the snapshot from which the owners of the object's fields are read. */
export function findOwnersSnapshot(sources: SnapshotDependencies, object: LocatedObject, snapshot: Snapshot): Snapshot {
  if (!needsOwnManagedFields(object, snapshot)) return snapshot;
  return getOrCompute(exportSnapshots, snapshot, () => {
    const { file } = object;
    const manifest = snapshot.object.value;
    const answer = toSavedAnswer(manifest, file.uri, Number.NaN);
    const applier = sources.appliers.resolve(object, answer);
    const config = readDeployerConfig(sources.live, file, sources.appliers.findDeployer(file, answer));
    return withOwnMemoizedResults<Snapshot>({
      ...snapshot,
      live: answer,
      applier,
      policy: resolveApplyPolicy(applier, { ...config, manifest, live: answer.live }),
      evidentControllers: [...(snapshot.evidentControllers ?? []), ...listEvidentControllers(answer.live)],
    });
  });
}
