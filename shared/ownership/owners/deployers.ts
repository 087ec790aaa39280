/** What deployers add to the objects that they apply, and the managedFields entries that they adopt first. */

import { lastAppliedAnnotation, lastAppliedPath, withoutLastApplied } from "../../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { templateGenerationAnnotation } from "../../apply/serverFields.ts";
import { equalPaths, type FieldPath, fieldPath } from "../../fieldpath/pathElement.ts";
import { createFieldSet, emptySet, union } from "../../fieldpath/set.ts";
import { stringAt, type Value } from "../../fieldpath/value.ts";
import type { ApplyPolicy } from "../model/applyPolicy.ts";
import type { DecidedApplier, LiveObject, Snapshot } from "../model/snapshot.ts";
import { getManagerTool, isHelmManager } from "./managers.ts";
import { beforeFirstApplyManager, fluxHelmManager, fluxManager, helmManager } from "./managerTable.ts";
import { isApplyEntryOf, ownsLastAppliedAnnotation } from "./owners.ts";

/**
 * If the manifest is a Helm or Argo CD hook, returns a phrase saying that it runs once and leaves no live object.
 * Undefined for other objects.
 */
export function describeHelmOrArgoHook(manifest: Value): string | undefined {
  const hookAnnotation = ["helm.sh/hook", "argocd.argoproj.io/hook"].find(
    (key) => stringAt(manifest, "metadata", "annotations", key) !== undefined,
  );
  return hookAnnotation === undefined ? undefined : `a hook (${hookAnnotation}), which runs once and is gone`;
}

/** Whether the applier merges this managedFields entry into its own before it applies; see `ManagerAdoptionPolicy`. */
export function isEntryAdoptedByApplier(
  { applier, policy }: Pick<Snapshot, "applier" | "policy">,
  entry: ManagedFieldsEntry,
): boolean {
  const adoption = policy?.managerAdoption;
  if (!applier.decided || adoption === undefined || entry.subresource !== "") return false;
  if (applier.force !== true && !adoption.adoptsWithoutForce) return false;
  if (adoption.includesLastAppliedOwners && ownsLastAppliedAnnotation(entry)) return true;
  return adoption.entries.some(
    ({ manager, isPrefix, operation = entry.operation }) =>
      operation === entry.operation && (isPrefix ? entry.manager.startsWith(manager) : entry.manager === manager),
  );
}

/**
 * Whether the applier adopts the entry that the server creates at the first apply of an object without managedFields.
 * That entry owns all of the object, so each field that the manifest lacks is then removed.
 */
export function adoptsFirstEntry(snapshot: Pick<Snapshot, "applier" | "policy">, live: LiveObject): boolean {
  if (live.managedFields.length > 0 || live.problems.length > 0) return false;
  const fields = hasLastAppliedAnnotation(live) ? createFieldSet(lastAppliedPath) : emptySet;
  const identity = { manager: beforeFirstApplyManager, operation: "Update", apiVersion: "", subresource: "" } as const;
  return isEntryAdoptedByApplier(snapshot, { ...identity, time: undefined, fields });
}

export function hasLastAppliedAnnotation({ object }: LiveObject): boolean {
  return stringAt(object, "metadata", "annotations", lastAppliedAnnotation) !== undefined;
}

/** The live object after the deployer has adopted other managers' fields; unchanged if it adopts none. */
export function getLiveWithAdoptedEntries(snapshot: Snapshot, live: LiveObject): LiveObject {
  const { applier, object } = snapshot;
  const adoptedEntries = live.managedFields.filter((entry) => isEntryAdoptedByApplier(snapshot, entry));
  const [firstAdopted] = adoptedEntries;
  if (!applier.decided || firstAdopted === undefined) return live;
  const remainingEntries = live.managedFields.filter((entry) => !adoptedEntries.includes(entry));
  const applierEntry = remainingEntries.find((entry) => isApplyEntryOf(applier.manager, entry));
  const fields = adoptedEntries.map((entry) => entry.fields).reduce(union, applierEntry?.fields ?? emptySet);
  const mergedEntry = {
    ...(applierEntry ?? {
      ...firstAdopted,
      apiVersion: object.apiVersion,
      manager: applier.manager,
      operation: "Apply" as const,
    }),
    fields,
  };
  return {
    ...live,
    object: withoutLastApplied(live.object),
    managedFields: [...remainingEntries.filter((entry) => entry !== applierEntry), mergedEntry],
  };
}

/**
 * Whether the path is a label or annotation that a deployer adds, or the empty annotations map that kubectl writes to
 * the last-applied configuration of a manifest without annotations.
 */
export function isDeployerMetadata(path: FieldPath): boolean {
  const key = getLabelOrAnnotationKey(path);
  if (key === undefined) return equalPaths(path, fieldPath("metadata", "annotations"));
  return ambiguousTrackingKeys.includes(key) || trackingKeyPatterns.some((pattern) => pattern.test(key));
}

/** Whether this manager adds the label or annotation at the path. The last-applied annotation matches every manager. */
export function isMetadataAddedByManager(manager: string, path: FieldPath, policy?: ApplyPolicy): boolean {
  const key = getLabelOrAnnotationKey(path);
  if (key === undefined || key === lastAppliedAnnotation) return isDeployerMetadata(path);
  if (policy?.trackingLabels !== undefined && equalPaths(path, fieldPath("metadata", "labels", key)))
    return policy.trackingLabels.has(key);
  return trackingKeysByManager.some(({ isAddedBy, keyPattern }) => isAddedBy(manager) && keyPattern.test(key));
}

/** The manager name for looking up tracking labels. Programs that embed Helm 3 use their own name but Helm's labels. */
export function getTrackingLabelManager({ manager, with: method }: DecidedApplier): string {
  return method === "helm3" && !isHelmManager(manager) ? helmManager : manager;
}

/**
 * The label and annotation keys that each deployer adds to track its objects. If a manager other than that deployer
 * owns such a key, the key was written in a manifest.
 */
const trackingKeysByManager: readonly {
  readonly isAddedBy: (manager: string) => boolean;
  readonly keyPattern: RegExp;
}[] = [
  {
    isAddedBy: (manager) => manager === fluxManager,
    keyPattern: /^kustomize\.toolkit\.fluxcd\.io\/(name|namespace|checksum)$/,
  },
  { isAddedBy: (manager) => manager === fluxHelmManager, keyPattern: /^helm\.toolkit\.fluxcd\.io\/(name|namespace)$/ },
  {
    isAddedBy: isHelmManager,
    keyPattern: /^(meta\.helm\.sh\/release-(name|namespace)|app\.kubernetes\.io\/managed-by)$/,
  },
  {
    isAddedBy: (manager) => getManagerTool(manager) === "argo",
    keyPattern: /^(argocd\.argoproj\.io\/(tracking-id|installation-id|instance)|app\.kubernetes\.io\/instance)$/,
  },
  {
    isAddedBy: (manager) => getManagerTool(manager) === "pulumi",
    keyPattern: /^(pulumi\.com\/.*|app\.kubernetes\.io\/managed-by)$/,
  },
];

/** Whether the path is a tracking label or annotation that only a deployer adds. */
export function isTrackingLabel(path: FieldPath): boolean {
  const key = getLabelOrAnnotationKey(path);
  return key !== undefined && trackingKeyPatterns.some((pattern) => pattern.test(key));
}

/**
 * Whether the path is a tracking label or annotation that identifies what deploys the object, such as
 * `meta.helm.sh/release-name`. A deployer's other keys are options that anybody may set, so they identify nothing.
 */
export function namesDeployerUnit(path: FieldPath): boolean {
  return unitNamingKeys.includes(getLabelOrAnnotationKey(path) ?? "");
}

/** Whether Helm, Flux, Argo CD or Rancher's apply library adds this label or annotation at each run. */
export function isMarkOfEachRun(path: FieldPath): boolean {
  const key = getLabelOrAnnotationKey(path) ?? "";
  return (
    namesDeployerUnit(path) ||
    /^(?:meta\.helm\.sh\/|objectset\.rio\.cattle\.io\/(?:applied|hash|id|owner-))|\.toolkit\.fluxcd\.io\/namespace$/.test(
      key,
    )
  );
}

const unitNamingKeys: readonly string[] = [
  "kustomize.toolkit.fluxcd.io/name",
  "helm.toolkit.fluxcd.io/name",
  "meta.helm.sh/release-name",
  "argocd.argoproj.io/tracking-id",
  "argocd.argoproj.io/instance",
  "pulumi.com/autonamed",
];

/**
 * Whether a field is bookkeeping that no manifest is expected to contain: an annotation that tools write during routine
 * operations, a deployer's tracking label, or a marker that tells a deployer not to delete the object.
 */
export function isBookkeepingField(path: FieldPath): boolean {
  const key = path.at(-1);
  return (
    (key?.kind === "field" && toolWrittenAnnotationKeys.includes(key.name)) ||
    isTrackingLabel(path) ||
    isDeletionProtection(path)
  );
}

/** The annotation of a pod template that `kubectl rollout restart` sets. */
export const restartAnnotation = "kubectl.kubernetes.io/restartedAt";
export const restartAnnotationPath: FieldPath = fieldPath(
  "spec",
  "template",
  "metadata",
  "annotations",
  restartAnnotation,
);

export const revisionAnnotation = "deployment.kubernetes.io/revision";

const toolWrittenAnnotationKeys: readonly string[] = [
  restartAnnotation,
  revisionAnnotation,
  templateGenerationAnnotation,
  "kubernetes.io/change-cause",
  lastAppliedAnnotation,
];

/** Whether the path is a label or annotation with which users keep a deployer from deleting the object. */
export function isDeletionProtection(path: FieldPath): boolean {
  return deletionProtectionKeys.includes(getLabelOrAnnotationKey(path) ?? "");
}

const deletionProtectionKeys: readonly string[] = [
  "helm.sh/resource-policy",
  "kustomize.toolkit.fluxcd.io/prune",
  "argocd.argoproj.io/sync-options",
];

/** Label and annotation keys that identify a deployer. */
const trackingKeyPatterns: readonly RegExp[] = [
  /^kustomize\.toolkit\.fluxcd\.io\//,
  /^helm\.toolkit\.fluxcd\.io\//,
  /^meta\.helm\.sh\//,
  /^argocd\.argoproj\.io\/(tracking-id|instance)$/,
  /^pulumi\.com\//,
];

/** Label and annotation keys that deployers add, but that users also write in manifests. */
const ambiguousTrackingKeys: readonly string[] = [
  "app.kubernetes.io/instance",
  "app.kubernetes.io/managed-by",
  lastAppliedAnnotation,
];

/** Whether the path is a tracking label or annotation of Helm or of Flux's helm-controller. */
export function isHelmTrackingLabel(path: FieldPath): boolean {
  return /^(?:helm\.toolkit\.fluxcd\.io|meta\.helm\.sh)\//.test(getLabelOrAnnotationKey(path) ?? "");
}

/** The key of a label or annotation, undefined for all other paths. */
function getLabelOrAnnotationKey(path: FieldPath): string | undefined {
  const [metadata, map, key] = path;
  if (
    path.length !== 3 ||
    metadata?.kind !== "field" ||
    metadata.name !== "metadata" ||
    map?.kind !== "field" ||
    key?.kind !== "field"
  ) {
    return undefined;
  }
  return map.name === "labels" || map.name === "annotations" ? key.name : undefined;
}
