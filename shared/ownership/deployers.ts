/**
 * What deployers do by themselves to the objects that they apply: what labels and annotations tell them (leave it alone, apply it another way,
 * make it anew), what Flux takes over before it applies, and the marks by which they know their own. As documented by Flux, which reads
 * annotations and labels of manifest and live object in any letter case, and by Argo CD, which reads the annotations of the manifest.
 * Invariant: only the deployer that a key is meant for heeds it. Hooks are the exception: whoever runs them, they have no live object.
 */
import { lastAppliedAnnotation, lastAppliedPath, withoutLastApplied } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { equalPaths, type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { has, union } from "../fieldpath/set.ts";
import { stringAt, textsAt, type Value, valueAt } from "../fieldpath/value.ts";
import { argo, flux, forces, kubectlClientSide } from "./managers.ts";
import { isApplyOf } from "./owners.ts";
import type { Applier, ApplyWith, LiveObject, Snapshot } from "./snapshot.ts";

/**
 * The applier as the object's own annotations have it, and what tells the deployer to apply it; `way`: whether somebody said how it applies, which
 * counts more.
 */
export function asAnnotated(
  applier: Applier,
  manifest: Value,
  live: Value | undefined,
  way: "said" | "found" = "found",
  deployedBy?: Value,
): Applier {
  if (!applier.decided) return applier;
  if (applier.manager === flux) {
    const exemption = fluxExemption(manifest, live);
    return exemption === undefined ? applier : { decided: false, ask: false, candidates: [], isExempt: true, evidence: exemption };
  }
  const chosen = applier.manager === argo && way === "found" ? argoWay(manifest, deployedBy) : undefined;
  return chosen === undefined ? applier : { ...applier, with: chosen, force: forces(applier.manager, chosen) };
}

type Decided = Applier & { readonly decided: true };

/** Why Flux leaves the object alone, undefined where it does not. */
function fluxExemption(manifest: Value, live: Value | undefined): string | undefined {
  if (fluxSays("reconcile", "disabled", manifest, live)) return "Flux ignores it (reconcile: disabled)";
  if (fluxSays("ssa", "ignore", manifest, live)) return "Flux ignores it (ssa: Ignore)";
  const creates = live !== undefined && fluxSays("ssa", "ifnotpresent", manifest);
  return creates ? "Flux only creates it (ssa: IfNotPresent)" : undefined;
}

/** How Argo CD is told to sync this object, undefined where nothing says it. A replace comes before all else. */
function argoWay(manifest: Value, application: Value | undefined): ApplyWith | undefined {
  if (isTold(manifest, application, "Replace=true")) return "replace";
  if (hasOption(manifest, "ServerSideApply=false")) return "client-side";
  return isTold(manifest, application, "ServerSideApply=true") ? "server-side" : undefined;
}

/** Why there is no live object to compare with: a hook runs once and is gone. Undefined for all else. */
export function hookReason(manifest: Value): string | undefined {
  const hook = ["helm.sh/hook", "argocd.argoproj.io/hook"].find((key) => annotation(manifest, key) !== undefined);
  return hook === undefined ? undefined : `a hook (${hook}), which runs once and is gone`;
}

/** Who deletes the object and makes it anew where a change is refused, and what tells it to; undefined: nobody does. */
export function recreation({ manager, with: way }: Decided, manifest: Value, live: Value, deployedBy?: Value): Recreation | undefined {
  if (manager === flux) {
    if (fluxSays("force", "enabled", manifest, live)) return { deployer: "Flux", because: `${fluxKey("force")}: enabled` };
    const isForced = valueAt(deployedBy, "spec", "force") === true;
    return isForced ? { deployer: "Flux", because: `force: true in ${deployerName(deployedBy)}` } : undefined;
  }
  if (manager !== argo || !hasOption(manifest, "Force=true")) return undefined;
  const replaces = isTold(manifest, deployedBy, "Replace=true");
  // Server-side apply knows no such force.
  if (!replaces && way !== "client-side") return undefined;
  return { deployer: "Argo CD", because: `${argoKey}: Force=true${replaces ? ",Replace=true" : ""}` };
}

/** An object that is deleted and made anew. */
interface Recreation {
  readonly deployer: string;
  readonly because: string;
}

/** What keeps Flux or Argo CD from deleting a live object that its files no longer have; undefined where nothing does. */
export function keptBy(deployedBy: Value, live: Value): string | undefined {
  if (stringAt(deployedBy, "kind") !== "Application") {
    if (valueAt(deployedBy, "spec", "prune") !== true) return `prune is off in ${deployerName(deployedBy)}`;
    return fluxSays("prune", "disabled", live) ? `it has ${fluxKey("prune")}: disabled` : fluxExemption(null, live);
  }
  const options = ["Prune=false", "Prune=confirm", "Prune=true"];
  const option = options.find((one) => hasOption(live, one)) ?? options.find((one) => syncOptions(deployedBy).includes(one));
  if (option === "Prune=false") return `the sync option ${option} keeps it`;
  if (option === "Prune=confirm") return `Argo CD asks first (${option})`;
  const prunes = !waitsForSync(deployedBy) && valueAt(deployedBy, "spec", "syncPolicy", "automated", "prune") === true;
  return prunes ? undefined : "only a sync with prune does";
}

/** "Kustomization apps", "Application shop" */
export function deployerName(deployedBy: Value | undefined): string {
  return `${stringAt(deployedBy, "kind") ?? ""} ${stringAt(deployedBy, "metadata", "name") ?? ""}`;
}

/** Whether nothing is applied now, until somebody resumes it. */
export function isSuspended(deployedBy: Value | undefined): boolean {
  return valueAt(deployedBy, "spec", "suspend") === true;
}

/** Whether Argo CD applies nothing of an Application until somebody syncs it. */
export function waitsForSync(deployedBy: Value | undefined): boolean {
  const automated = valueAt(deployedBy, "spec", "syncPolicy", "automated") ?? null;
  return stringAt(deployedBy, "kind") === "Application" && (automated === null || valueAt(automated, "enabled") === false);
}

/** Whether Argo CD leaves alone what it is told to ignore. Otherwise it only hides the difference. */
export function respectsIgnored(deployedBy: Value): boolean {
  return syncOptions(deployedBy).includes("RespectIgnoreDifferences=true");
}

/** The sync options that an Argo CD Application has for all its objects. */
function syncOptions(deployedBy: Value | undefined): readonly string[] {
  return textsAt(deployedBy, "spec", "syncPolicy", "syncOptions");
}

/** Whether Flux is told to leave the fields alone that others add. */
export function isToldToMerge({ manager }: Decided, manifest: Value, live: Value): boolean {
  return manager === flux && fluxSays("ssa", "merge", manifest, live);
}

/** Whether Flux takes over, before it applies, what kubectl's commands are recorded for: all but where it is told to merge. */
export function takesOverKubectl(applier: Decided, manifest: Value, live: Value): boolean {
  return applier.manager === flux && !isToldToMerge(applier, manifest, live);
}

/**
 * Whether the applier takes this record of the live object over before it applies; the apply then removes what its manifest lacks. Flux does with
 * what kubectl and the time before records are noted for, Argo CD with what was applied client-side. Sources: the cleaning up that
 * kustomize-controller asks of its apply library; kubectl's `apply --server-side`, which Argo CD syncs by.
 */
export function isAdopted({ applier, object, live }: Pick<Snapshot, "applier" | "object" | "live">, record: ManagedFieldsEntry): boolean {
  if (!applier.decided || applier.force !== true || live.state !== "live" || record.subresource !== "") return false;
  if (applier.manager === argo)
    return record.operation === "Update" && (record.manager === kubectlClientSide || has(record.fields, lastAppliedPath));
  if (!takesOverKubectl(applier, object.value, live.live.object)) return false;
  if (record.manager.startsWith("kubectl")) return true;
  return record.operation === "Update" && (record.manager.startsWith("before-first-apply") || record.manager.startsWith(applier.manager));
}

/** The live object that the apply meets; the same one where nothing is taken over. */
export function liveForApply(snapshot: Snapshot, live: LiveObject): LiveObject {
  const { applier, object } = snapshot;
  const taken = live.managedFields.filter((record) => isAdopted(snapshot, record));
  const [first] = taken;
  if (!applier.decided || first === undefined) return live;
  const rest = live.managedFields.filter((record) => !taken.includes(record));
  const own = rest.find((record) => isApplyOf(applier.manager, record));
  const fields = taken.reduce((all, record) => union(all, record.fields), own?.fields ?? { members: [], children: [] });
  const merged = { ...(own ?? { ...first, apiVersion: object.apiVersion, manager: applier.manager, operation: "Apply" as const }), fields };
  return { ...live, object: withoutLastApplied(live.object), managedFields: [...rest.filter((record) => record !== own), merged] };
}

/** Whether one of the objects says so, wherever and in whatever letters. */
function fluxSays(key: string, value: string, ...objects: readonly (Value | undefined)[]): boolean {
  return objects.some((object) =>
    ["annotations", "labels"].some((map) => stringAt(object, "metadata", map, fluxKey(key))?.toLowerCase() === value),
  );
}

function fluxKey(key: string): string {
  return `kustomize.toolkit.fluxcd.io/${key}`;
}

/** Whether the object's own annotation has the sync option, or its Application, which speaks for all objects. */
function isTold(manifest: Value, application: Value | undefined, option: string): boolean {
  return hasOption(manifest, option) || syncOptions(application).includes(option);
}

function hasOption(manifest: Value, option: string): boolean {
  return (annotation(manifest, argoKey) ?? "").split(",").some((text) => text.trim() === option);
}

function annotation(object: Value | undefined, key: string): string | undefined {
  return stringAt(object, "metadata", "annotations", key);
}

const argoKey = "argocd.argoproj.io/sync-options";

/**
 * The path is a label or annotation that a deployer adds to what a manifest says; or the empty annotations that kubectl notes in the
 * last-applied text of a manifest without any.
 */
export function isMark(path: FieldPath): boolean {
  const key = metadataKey(path);
  if (key === undefined) return equalPaths(path, fieldPath("metadata", "annotations"));
  return ambiguousMarks.includes(key) || trackingLabels.some((mark) => mark.test(key));
}

/** The path is a label or annotation that this manager adds to what a manifest says; kubectl's last-applied text goes with any name. */
export function isMarkOf(manager: string, path: FieldPath): boolean {
  const key = metadataKey(path);
  if (key === undefined || key === lastAppliedAnnotation) return isMark(path);
  return ownMarks.some(({ by, keys }) => by.test(manager) && keys.test(key));
}

/** The name by which an applier's marks are known: programs with Helm 3 inside apply under their own. */
export function markerOf({ manager, with: way }: Decided): string {
  return way === "helm3" && !/helm/i.test(manager) ? "helm" : manager;
}

/** What each deployer adds by itself to all that it applies, by its manager's name: the same keys from anybody else stood in a file. */
const ownMarks: readonly { readonly by: RegExp; readonly keys: RegExp }[] = [
  { by: /^kustomize-controller$/, keys: /^kustomize\.toolkit\.fluxcd\.io\/(name|namespace|checksum)$/ },
  { by: /^helm-controller$/, keys: /^helm\.toolkit\.fluxcd\.io\/(name|namespace)$/ },
  { by: /helm/i, keys: /^(meta\.helm\.sh\/release-(name|namespace)|app\.kubernetes\.io\/managed-by)$/ },
  { by: /argocd/, keys: /^(argocd\.argoproj\.io\/(tracking-id|installation-id)|app\.kubernetes\.io\/instance)$/ },
  { by: /^pulumi/, keys: /^(pulumi\.com\/.*|app\.kubernetes\.io\/managed-by)$/ },
];

/** The path is a label or annotation that only a deployer adds. */
export function isTrackingLabel(path: FieldPath): boolean {
  const key = metadataKey(path);
  return key !== undefined && trackingLabels.some((mark) => mark.test(key));
}

/** Keys of labels and annotations by which a deployer is known. */
const trackingLabels: readonly RegExp[] = [
  /^kustomize\.toolkit\.fluxcd\.io\//,
  /^helm\.toolkit\.fluxcd\.io\//,
  /^meta\.helm\.sh\//,
  /^argocd\.argoproj\.io\/tracking-id$/,
  /^pulumi\.com\//,
];

/** Keys that deployers add too, but that people write as well. */
const ambiguousMarks: readonly string[] = ["app.kubernetes.io/instance", "app.kubernetes.io/managed-by", lastAppliedAnnotation];

/** The path is a label or annotation of Helm or of Flux for Helm. */
export function isHelmTrackingLabel(path: FieldPath): boolean {
  const key = metadataKey(path);
  return key !== undefined && helmTrackingLabels.some((mark) => mark.test(key));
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
