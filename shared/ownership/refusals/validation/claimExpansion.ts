/** Whether a claim may grow. Counterpart in Go: the admission plugin PersistentVolumeClaimResize. */
import { compareQuantities } from "../../../apply/quantity.ts";
import { type FieldPath, fieldPath } from "../../../fieldpath/pathElement.ts";
import { stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../model/snapshot.ts";
import { predictObjectAfterApply } from "../../prediction/predict.ts";
import { findImmutableFieldChanges } from "./immutable.ts";

const sizeKeys = ["spec", "resources", "requests", "storage"];
export const claimSizePath: FieldPath = fieldPath(...sizeKeys);

export interface ClaimGrowth {
  readonly from: Value;
  readonly to: Value;
  /** Empty for a claim without a class. */
  readonly className: string;
  readonly obstacle: NonNullable<Snapshot["storageClass"]> | "none";
}

/**
 * Returns the StorageClass name of a live PersistentVolumeClaim that the manifest enlarges. Undefined if the manifest
 * does not enlarge the claim, or if the class is not known.
 */
export function findClassOfGrowingClaim(manifest: Value | undefined, claim: Value | undefined): string | undefined {
  const size = String(valueAt(manifest, ...sizeKeys));
  const liveSize = String(valueAt(claim, ...sizeKeys));
  const phase = stringAt(claim, "status", "phase");
  // Skip a claim that is not bound: validation refuses any change of its size, whatever its StorageClass.
  if (stringAt(claim, "kind") !== "PersistentVolumeClaim" || (phase ?? "Bound") !== "Bound") return undefined;
  if ((compareQuantities(size, liveSize) ?? 0) <= 0) return undefined;
  const name = stringAt(claim, "metadata", "annotations", "volume.beta.kubernetes.io/storage-class");
  // A claim without a status was never stored in a cluster. If it names no class, it may still get the default one, so
  // its class is unknown.
  return name ?? stringAt(claim, "spec", "storageClassName") ?? (phase === undefined ? undefined : "");
}

/** Describes a PersistentVolumeClaim's expansion, unless its StorageClass is known to allow expansion. */
export function findDoubtfulClaimGrowth(snapshot: Snapshot): ClaimGrowth | undefined {
  const { object, live, storageClass = "unread", policy, applier } = snapshot;
  if (
    object.kind !== "PersistentVolumeClaim" ||
    storageClass === "expands" ||
    !applier.decided ||
    snapshot.kind.schemaSource === "deduced"
  )
    return undefined;
  const claim = getUpToDateLiveObject(live);
  const claimAfter = predictObjectAfterApply(snapshot);
  const className = findClassOfGrowingClaim(claimAfter, claim);
  // Nothing is expanded if the claim is recreated, or if an immutable field changes: the server validates that before
  // it checks the StorageClass.
  if (
    className === undefined ||
    policy?.recreation?.recreatesOnEveryApply ||
    findImmutableFieldChanges(snapshot).length > 0
  )
    return undefined;
  const from = valueAt(claim, ...sizeKeys) ?? null;
  const to = valueAt(claimAfter, ...sizeKeys) ?? null;
  return { from, to, className, obstacle: className === "" ? "none" : storageClass };
}

/**
 * Whether the server forbids the expansion. A deployer's force option does not recreate the claim after a "forbidden"
 * error.
 */
export function isGrowthRefused(growth: ClaimGrowth | undefined): boolean {
  return growth !== undefined && ["none", "fixed", "missing"].includes(growth.obstacle);
}
