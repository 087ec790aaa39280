/**
 * Finds the changes of a field after which Kubernetes itself deletes a claim or a volume. Three controllers do so: that
 * of StatefulSets, that of PersistentVolumes, and the garbage collector.
 */

import { type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { deletesClaims, listClaimTemplateNames } from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import type { DataEvidence } from "../../../../shared/ownership/model/data.ts";
import { replicasPath } from "../../../../shared/ownership/model/defaults.ts";
import type { ObjectName } from "../../../../shared/ownership/model/finding.ts";
import { formatCount } from "../../../../shared/util/text.ts";
import { describeDataLostByDeletion, readReplicas } from "./dataLoss.ts";

export interface StorageLoss {
  /** The field whose change causes it. */
  readonly path: FieldPath;
  /** The field that lets Kubernetes delete, if that is another. */
  readonly policyPath?: FieldPath;
  /** What is deleted, such as "the PVCs of 2 pods". */
  readonly subject: string;
  readonly lostObjects: readonly ObjectName[] | undefined;
  /** False if it depends on an object that was not read. */
  readonly isCertain: boolean;
  readonly reason: string;
  readonly advice: string;
  /** The field's values before and after. */
  readonly values: readonly string[];
}

/** `live` is undefined for an object that is created. */
export function findStorageLoss(
  live: Value | undefined,
  after: Value,
  evidence: DataEvidence,
): StorageLoss | undefined {
  return findScaledClaims(live, after) ?? findReclaimedVolume(live, after) ?? findNewOwner(live, after, evidence);
}

/** Beyond this, the StatefulSet's name stands for its claims. */
const maxNamedClaims = 50;

/** With `whenScaled: Delete`, the claims of each pod go whose ordinal leaves the StatefulSet's range. */
function findScaledClaims(live: Value | undefined, statefulSet: Value): StorageLoss | undefined {
  if (live === undefined || !deletesClaims(statefulSet, "whenScaled")) return undefined;
  const [before, after] = [readOrdinals(live), readOrdinals(statefulSet)];
  if (before === undefined || after === undefined) return undefined;
  const lostRanges = [
    { start: before.start, end: Math.min(before.end, after.start) },
    { start: Math.max(before.start, after.end), end: before.end },
  ].filter(({ start, end }) => start < end);
  const podCount = lostRanges.reduce((sum, { start, end }) => sum + end - start, 0);
  if (podCount === 0) return undefined;
  const { namespace, name } = readObjectKey(live);
  const templates = listClaimTemplateNames(live);
  const listClaims = ({ start, end }: Range): readonly ObjectName[] =>
    Array.from({ length: end - start }, (_, index) => start + index).flatMap((ordinal) =>
      templates.map((template) => ({
        kind: "PersistentVolumeClaim",
        namespace,
        name: `${template}-${name}-${ordinal}`,
      })),
    );
  const isMoved = before.start !== after.start;
  const values = [before, after].map(({ start, end }) => String(isMoved ? start : end - start));
  return {
    path: isMoved ? fieldPath("spec", "ordinals") : replicasPath,
    policyPath: fieldPath("spec", "persistentVolumeClaimRetentionPolicy", "whenScaled"),
    subject: `the PVCs of ${formatCount(podCount, "pod")}`,
    lostObjects: podCount * Math.max(1, templates.length) > maxNamedClaims ? undefined : lostRanges.flatMap(listClaims),
    isCertain: true,
    reason: `it ${isMoved ? "moves ordinals.start" : "cuts replicas"} from ${values.join(" to ")}`,
    advice: `To keep them, set whenScaled: Retain, or keep ${isMoved ? `ordinals.start at ${values[0]}` : `${values[0]} replicas`}`,
    values,
  };
}

function readOrdinals(statefulSet: Value): Range | undefined {
  const start = valueAt(statefulSet, "spec", "ordinals", "start") ?? 0;
  const replicas = readReplicas(statefulSet);
  return typeof start === "number" && replicas !== undefined ? { start, end: start + replicas } : undefined;
}

/** A volume is reclaimed as soon as its policy says so, and no claim has the uid in its `claimRef`. */
function findReclaimedVolume(live: Value | undefined, volume: Value): StorageLoss | undefined {
  const readPolicy = (object: Value | undefined) => stringAt(object, "spec", "persistentVolumeReclaimPolicy");
  const readClaim = (object: Value | undefined, key: string) => stringAt(object, "spec", "claimRef", key) ?? "";
  const [policy, uid] = [readPolicy(volume), readClaim(volume, "uid")];
  if (stringAt(volume, "kind") !== "PersistentVolume" || (policy !== "Delete" && policy !== "Recycle") || uid === "")
    return undefined;
  const loss = { subject: "the volume's storage", lostObjects: [readObjectKey(volume)] };
  const keepsClaim = ["namespace", "name"].every((key) => readClaim(live, key) === readClaim(volume, key));
  if (!keepsClaim || uid !== readClaim(live, "uid"))
    return {
      ...loss,
      path: fieldPath("spec", "claimRef"),
      // The bound claim of that name has the uid that the volume has now.
      isCertain: keepsClaim && stringAt(live, "status", "phase") === "Bound",
      reason: `its reclaim policy is ${policy}, and applies unless a PVC has the uid in claimRef`,
      advice: "Remove the uid from claimRef, or set persistentVolumeReclaimPolicy: Retain",
      values: [readClaim(live, "uid"), uid].filter(Boolean),
    };
  const isReleased = ["Released", "Failed"].includes(stringAt(live, "status", "phase") ?? "");
  if (!isReleased || policy === readPolicy(live)) return undefined;
  return {
    ...loss,
    path: fieldPath("spec", "persistentVolumeReclaimPolicy"),
    isCertain: true,
    reason: `its PVC is gone, so the reclaim policy ${policy} takes effect at once`,
    advice: "To keep it, set persistentVolumeReclaimPolicy: Retain",
    values: [policy],
  };
}

/** The garbage collector deletes an object once none of its owners exists, as after an export from another cluster. */
function findNewOwner(live: Value | undefined, after: Value, evidence: DataEvidence): StorageLoss | undefined {
  const listUids = (object: Value | undefined): readonly string[] =>
    listAt(object, "metadata", "ownerReferences").flatMap((owner) => stringAt(owner, "uid") ?? []);
  const uids = listUids(after);
  if (live === undefined || uids.length === 0 || listUids(live).some((uid) => uids.includes(uid))) return undefined;
  const lostData = describeDataLostByDeletion(live, evidence);
  if (lostData === undefined) return undefined;
  return {
    path: fieldPath("metadata", "ownerReferences"),
    subject: `the ${stringAt(live, "kind")}${lostData}`,
    lostObjects: [readObjectKey(live)],
    isCertain: false,
    reason: "Kubernetes does so unless an object has the uid in ownerReferences",
    advice: "Remove ownerReferences, unless you took that uid from this cluster",
    values: uids,
  };
}
