/** What deployers add to the objects that they apply, and the managedFields entries that they adopt first. */

import { lastAppliedAnnotation, lastAppliedPath, withoutLastApplied } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { equalPaths, type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { has, union } from "../fieldpath/set.ts";
import { stringAt, type Value } from "../fieldpath/value.ts";
import type { ApplyPolicy } from "./applyPolicy.ts";
import { isApplyOf } from "./owners.ts";
import type { DecidedApplier, LiveObject, Snapshot } from "./snapshot.ts";

/** Explains that a hook runs once and leaves no live object to compare with. Undefined for other objects. */
export function describeHook(manifest: Value): string | undefined {
  const hook = ["helm.sh/hook", "argocd.argoproj.io/hook"].find((key) => stringAt(manifest, "metadata", "annotations", key) !== undefined);
  return hook === undefined ? undefined : `a hook (${hook}), which runs once and is gone`;
}

/** Whether the applier merges this managedFields entry into its own before it applies; see `Adoption`. */
export function isAdopted({ applier, policy }: Pick<Snapshot, "applier" | "policy">, entry: ManagedFieldsEntry): boolean {
  const adoption = policy?.adoption;
  if (!applier.decided || adoption === undefined || entry.subresource !== "") return false;
  if (applier.force !== true && !adoption.isUnforced) return false;
  if (adoption.includesLastAppliedOwners && entry.operation === "Update" && has(entry.fields, lastAppliedPath)) return true;
  return adoption.entries.some(
    ({ manager, isPrefix, operation = entry.operation }) =>
      operation === entry.operation && (isPrefix ? entry.manager.startsWith(manager) : entry.manager === manager),
  );
}

/** The live object after the deployer has adopted other managers' fields; unchanged if it adopts none. */
export function getLiveAfterAdoption(snapshot: Snapshot, live: LiveObject): LiveObject {
  const { applier, object } = snapshot;
  const taken = live.managedFields.filter((entry) => isAdopted(snapshot, entry));
  const [first] = taken;
  if (!applier.decided || first === undefined) return live;
  const rest = live.managedFields.filter((entry) => !taken.includes(entry));
  const own = rest.find((entry) => isApplyOf(applier.manager, entry));
  const fields = taken.reduce((all, entry) => union(all, entry.fields), own?.fields ?? { members: [], children: [] });
  const merged = { ...(own ?? { ...first, apiVersion: object.apiVersion, manager: applier.manager, operation: "Apply" as const }), fields };
  return { ...live, object: withoutLastApplied(live.object), managedFields: [...rest.filter((entry) => entry !== own), merged] };
}

/**
 * Whether the path is a label or annotation that a deployer adds, or the empty annotations map that kubectl writes to the last-applied
 * configuration of a manifest without annotations.
 */
export function isDeployerMetadata(path: FieldPath): boolean {
  const key = metadataKey(path);
  if (key === undefined) return equalPaths(path, fieldPath("metadata", "annotations"));
  return ambiguousKeys.includes(key) || trackingLabels.some((pattern) => pattern.test(key));
}

/** Whether this manager adds the label or annotation at the path. The last-applied annotation matches every manager. */
export function isAddedByManager(manager: string, path: FieldPath, policy?: ApplyPolicy): boolean {
  const key = metadataKey(path);
  if (key === undefined || key === lastAppliedAnnotation) return isDeployerMetadata(path);
  if (policy?.trackingLabels !== undefined && equalPaths(path, fieldPath("metadata", "labels", key))) return policy.trackingLabels.has(key);
  return trackingKeysByManager.some(({ by, keys }) => by.test(manager) && keys.test(key));
}

/** The manager name for looking up tracking labels. Programs that embed Helm 3 use their own name but Helm's labels. */
export function getTrackingManager({ manager, with: method }: DecidedApplier): string {
  return method === "helm3" && !/helm/i.test(manager) ? "helm" : manager;
}

/** The tracking keys that each deployer adds, by manager name. If another manager owns such a key, it came from a manifest. */
const trackingKeysByManager: readonly { readonly by: RegExp; readonly keys: RegExp }[] = [
  { by: /^kustomize-controller$/, keys: /^kustomize\.toolkit\.fluxcd\.io\/(name|namespace|checksum)$/ },
  { by: /^helm-controller$/, keys: /^helm\.toolkit\.fluxcd\.io\/(name|namespace)$/ },
  { by: /helm/i, keys: /^(meta\.helm\.sh\/release-(name|namespace)|app\.kubernetes\.io\/managed-by)$/ },
  { by: /argocd/, keys: /^(argocd\.argoproj\.io\/(tracking-id|installation-id|instance)|app\.kubernetes\.io\/instance)$/ },
  { by: /^pulumi/, keys: /^(pulumi\.com\/.*|app\.kubernetes\.io\/managed-by)$/ },
];

/** The path is a label or annotation that only a deployer adds. */
export function isTrackingLabel(path: FieldPath): boolean {
  const key = metadataKey(path);
  return key !== undefined && trackingLabels.some((pattern) => pattern.test(key));
}

/** Label and annotation keys that identify a deployer. */
const trackingLabels: readonly RegExp[] = [
  /^kustomize\.toolkit\.fluxcd\.io\//,
  /^helm\.toolkit\.fluxcd\.io\//,
  /^meta\.helm\.sh\//,
  /^argocd\.argoproj\.io\/(tracking-id|instance)$/,
  /^pulumi\.com\//,
];

/** Keys that deployers add too, but that people write as well. */
const ambiguousKeys: readonly string[] = ["app.kubernetes.io/instance", "app.kubernetes.io/managed-by", lastAppliedAnnotation];

/** The path is a label or annotation of Helm or of Flux for Helm. */
export function isHelmTrackingLabel(path: FieldPath): boolean {
  const key = metadataKey(path);
  return key !== undefined && helmTrackingLabels.some((pattern) => pattern.test(key));
}

const helmTrackingLabels: readonly RegExp[] = [/^helm\.toolkit\.fluxcd\.io\//, /^meta\.helm\.sh\//];

/** The key of a label or annotation, undefined for all other paths. */
function metadataKey(path: FieldPath): string | undefined {
  const [metadata, map, key] = path;
  if (path.length !== 3 || metadata?.kind !== "field" || metadata.name !== "metadata" || map?.kind !== "field" || key?.kind !== "field") {
    return undefined;
  }
  return map.name === "labels" || map.name === "annotations" ? key.name : undefined;
}
