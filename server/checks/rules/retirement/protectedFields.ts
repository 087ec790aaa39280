/**
 * The fields that no offered command may remove, or hand over to a deployer whose file lacks them, such as finalizers,
 * Secret keys and injected certificates.
 */

import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { deletesClaims } from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import { findDefaultOfLiveField, replicasPath } from "../../../../shared/ownership/model/defaults.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isDeletionProtection } from "../../../../shared/ownership/owners/deployers.ts";
import { listInjectedCertificates } from "../../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { isSecretData } from "../advice/secrets.ts";

export const certificateHarm = "lose an injected certificate";

/** Describes the harm of removing a live field, phrased to follow "would". Undefined if there is no lasting harm. */
export function describeRemovalHarm(snapshot: Snapshot, path: FieldPath): string | undefined {
  if (isSecretData(snapshot, path)) return "delete a Secret's key, which may have no other copy";
  if (listInjectedCertificates(snapshot, path).length > 0) return certificateHarm;
  if (isAtOrBelow(path, fieldPath("metadata", "finalizers"))) return "drop a finalizer";
  if (isAtOrBelow(path, fieldPath("metadata", "ownerReferences"))) return "detach the object from its owner";
  if (isDeletionProtection(path)) return "end its protection from deletion";
  if (
    snapshot.object.kind === "PersistentVolume" &&
    /^\.spec\.(?:claimRef|persistentVolumeReclaimPolicy)/.test(printPath(path))
  )
    return "put the volume's data at risk";
  return equalPaths(path, replicasPath) ? describeReplicaReset(snapshot, path) : undefined;
}

function describeReplicaReset(snapshot: Snapshot, path: FieldPath): string | undefined {
  const liveObject = getUpToDateLiveObject(snapshot.live);
  const liveCount = valueAtPath(liveObject, path, snapshot.kind.type);
  const liveDefault = findDefaultOfLiveField(snapshot, path);
  const defaultCount = typeof liveDefault === "string" ? undefined : liveDefault.value;
  if (typeof liveCount !== "number") return undefined;
  if (typeof defaultCount !== "number")
    return liveCount > 1 ? `let its operator cut replicas from ${liveCount}` : undefined;
  if (defaultCount >= liveCount) return undefined;
  const losesClaims = [liveObject, snapshot.object.value].some((object) => deletesClaims(object, "whenScaled"));
  return `cut replicas from ${liveCount} to ${defaultCount}${losesClaims ? " and delete PVCs" : ""}`;
}
