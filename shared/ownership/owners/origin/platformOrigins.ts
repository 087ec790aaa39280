/** The origins of what a cluster's own software writes: add-ons, default objects, volumes and restores. */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { stringAt } from "../../../fieldpath/value.ts";
import type { ValueOrigin } from "../../model/origin.ts";
import type { LiveObject } from "../../model/snapshot.ts";
import { findRestoreLabel, getManagerTool, hasManagerTrait } from "../managers.ts";
import { provisionerAnnotation } from "../roleEvidence.ts";
import { readMark, readOwnMark } from "./marks.ts";

export function readPlatformOrigin(
  live: LiveObject,
  entry: ManagedFieldsEntry,
  path: FieldPath = [],
): ValueOrigin | undefined {
  // A restore comes first, because it writes every mark of the object that was backed up.
  return (
    readRestore(live, entry) ??
    readObjectSet(live, entry) ??
    readAddonManager(live, entry) ??
    readBuiltIn(live, entry, path) ??
    readProvisioner(live, entry)
  );
}

function readRestore(live: LiveObject, entry: ManagedFieldsEntry): ValueOrigin | undefined {
  const label = findRestoreLabel(entry.manager);
  const name = label && readOwnMark(live, entry, "labels", label);
  return name === undefined ? undefined : { kind: "restore", entry, source: { kind: "Restore", name } };
}

const objectSetPrefix = "objectset.rio.cattle.io/owner-";

/**
 * Rancher's apply library names the object that it works from in annotations. For k3s and RKE2 that is an Addon, whose
 * manifest each server applies again when it starts. Counterpart in Go: k3s's `deploy.watcher`.
 */
function readObjectSet(live: LiveObject, entry: ManagedFieldsEntry): ValueOrigin | undefined {
  const read = (suffix: string): string | undefined => readMark(live, "annotations", objectSetPrefix + suffix);
  const [apiVersion, kind] = read("gvk")?.split(", Kind=") ?? [];
  const name = read("name");
  if (kind === undefined || name === undefined || getManagerTool(entry.manager) === "kubectl") return undefined;
  // Each server of a cluster writes under a name of its own, and only the first one owns the annotations.
  const isWriter =
    hasManagerTrait(entry.manager, "k3s-add-ons") ||
    readOwnMark(live, entry, "annotations", `${objectSetPrefix}name`) !== undefined;
  if (!isWriter) return undefined;
  if (kind === "Addon" && apiVersion?.startsWith("k3s.cattle.io/"))
    return { kind: "k3sAddon", entry, source: { kind: "add-on", name }, undo: { isCertain: true, at: "start" } };
  const source = { kind, name, namespace: read("namespace") };
  return { kind: "owningResource", entry, source, undo: { isCertain: false, at: "change" } };
}

/**
 * The add-on manager runs kubectl apply in a loop, for its objects in kube-system and outside any namespace. The label
 * is no proof that it runs, since people copy its manifests to clusters that have none.
 */
function readAddonManager(live: LiveObject, entry: ManagedFieldsEntry): ValueOrigin | undefined {
  const isAddon =
    readOwnMark(live, entry, "labels", "addonmanager.kubernetes.io/mode") === "Reconcile" &&
    getManagerTool(entry.manager) === "kubectl" &&
    (stringAt(live.object, "metadata", "namespace") || "kube-system") === "kube-system";
  return isAddon ? { kind: "addonManager", entry, undo: { isCertain: false, at: "run" } } : undefined;
}

/**
 * The API server restores only what is missing from its default roles, and only the spec of its flow control objects.
 */
function readBuiltIn(live: LiveObject, entry: ManagedFieldsEntry, path: FieldPath): ValueOrigin | undefined {
  const isMetadata = isAtOrBelow(path, fieldPath("metadata"));
  if (hasManagerTrait(entry.manager, "flow-control")) {
    const isUpdated = readMark(live, "annotations", "apf.kubernetes.io/autoupdate-spec") === "true";
    return {
      kind: "builtIn",
      entry,
      undo: isUpdated && !isMetadata ? { isCertain: false, at: "run", interval: "1m" } : undefined,
    };
  }
  const isDefaultRole = readOwnMark(live, entry, "labels", "kubernetes.io/bootstrapping") === "rbac-defaults";
  if (!isDefaultRole || !hasManagerTrait(entry.manager, "api-server")) return undefined;
  const isUpdated = readMark(live, "annotations", "rbac.authorization.kubernetes.io/autoupdate") !== "false";
  return { kind: "builtIn", entry, undo: isUpdated && !isMetadata ? { isCertain: false, at: "start" } : undefined };
}

function readProvisioner(live: LiveObject, entry: ManagedFieldsEntry): ValueOrigin | undefined {
  const isProvisioned = readOwnMark(live, entry, "annotations", provisionerAnnotation) !== undefined;
  if (!isProvisioned || getManagerTool(entry.manager) === "kubectl") return undefined;
  const name = stringAt(live.object, "spec", "storageClassName");
  return { kind: "provisioner", entry, source: name ? { kind: "StorageClass", name } : undefined };
}
