/**
 * Finds the objects that are deleted along with an Application or ApplicationSet.
 * Counterpart in Go: `finalizeApplicationDeletion` and `shouldBeDeleted`.
 */
import { listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../../io/cluster/ports.ts";
import { type CascadingDeletion, isOwnedBy, isSameTrackingOwner, toControllerObject } from "../deployer.ts";
import { readHelmResourcePolicy } from "../helm/command.ts";
import { isKind } from "../locatedFields.ts";
import { argoProtection } from "./sync/pruneOptions.ts";
import { readAppSyncOptions, readObjectSyncOptions, syncOptionsKey } from "./sync/syncOptions.ts";
import { findTrackingApplication } from "./tracking.ts";

const cascadingDeletionPolicy = { tool: "Argo CD", keepAnnotation: `${syncOptionsKey}: Delete=false` };

/**
 * The advice for keeping an Application whose ApplicationSet is deleted. It suggests no annotation, because garbage
 * collection deletes the Application regardless of its annotations.
 */
const keepGeneratedAdvice =
  "To keep it, keep the ApplicationSet. To keep only its resources, first apply preserveResourcesOnDeletion: true";

export function isApplicationSet(object: Value): boolean {
  return isKind(object, "argoproj.io", "ApplicationSet");
}

export function findArgoCascadingDeletion(owner: Value): CascadingDeletion | undefined {
  const hasFinalizer = stringsAt(owner, "metadata", "finalizers").some((name) =>
    /^resources-finalizer\.argocd\.argoproj\.io(?:\/|$)/.test(name),
  );
  if (isApplicationSet(owner)) {
    // Kubernetes garbage-collects the set's Applications. They survive only if the sync policy forbids deleting them,
    // and the finalizer gives the controller time to remove their owner references.
    if (hasFinalizer && findNoDeleteSyncPolicy(owner) !== undefined) return undefined;
    const namespace = stringAt(owner, "metadata", "namespace");
    const applicationKeys = listAt(owner, "status", "resources").flatMap((entry) => {
      const name = stringAt(entry, "name");
      return name ? { apiVersion: "argoproj.io/v1alpha1", kind: "Application", namespace, name } : [];
    });
    // The controller cuts off a long list in the status, and records its real length.
    const managedCount = Number(valueAt(owner, "status", "resourcesCount") ?? 0);
    return {
      policy: { ...cascadingDeletionPolicy, preventPruneAdvice: keepGeneratedAdvice },
      managedObjectKeys:
        applicationKeys.length > 0 && applicationKeys.length >= managedCount ? applicationKeys : undefined,
      managedCount,
      // The Application is deleted even if another unit now applies it, since that apply does not remove its owner
      // reference.
      ignoresTracking: true,
      deletesObject: (live) => isOwnedBy(live, owner),
    };
  }
  if (!isKind(owner, "argoproj.io", "Application") || !hasFinalizer) return undefined;
  const controller = toControllerObject(owner);
  const race = 'That waits for "argocd app confirm-deletion" (Delete=confirm)';
  return {
    policy: {
      ...cascadingDeletionPolicy,
      protection: argoProtection,
      // The finalizer deletes only what the Application still tracks, so an object stays if another one syncs it first.
      sparedBy: "Application",
      ...(hasDeleteConfirmOption(owner) && { race }),
    },
    managedObjectKeys:
      hasInClusterDestination(owner) && valueAt(owner, "status") !== undefined
        ? listStatusResources(owner, { includesHooks: true })
        : undefined,
    deletesObject(liveObject) {
      const deleteOption = readObjectSyncOptions(liveObject).find((syncOption) => syncOption.startsWith("Delete="));
      const isKept =
        deleteOption === "Delete=false" || readHelmResourcePolicy(liveObject).notPrunedReason !== undefined;
      // Without argocd-cm a custom tracking label is not recognized, so assume that an untracked object belongs to this
      // Application.
      const tracker = findTrackingApplication(liveObject, { controller }) ?? controller;
      if (
        isKept ||
        stringAt(liveObject, "kind") === "CustomResourceDefinition" ||
        !isSameTrackingOwner(tracker, controller)
      )
        return false;
      // Only Argo CD 3.4 and later honor `Delete=false` in the Application's own sync options. The version is not known
      // here, so the result is unknown in that case.
      return deleteOption === undefined && readAppSyncOptions({ controller }).includes("Delete=false")
        ? undefined
        : true;
    },
  };
}

/** Whether an Application's deletion stops before any of its resources is deleted, because one has `Delete=confirm`. */
export function awaitsDeletionConfirmation(application: Value | undefined): boolean {
  return hasDeleteConfirmOption(application) && findArgoCascadingDeletion(application ?? null) !== undefined;
}

function hasDeleteConfirmOption(application: Value | undefined): boolean {
  return listAt(application, "status", "resources").some(
    (entry) => valueAt(entry, "requiresDeletionConfirmation") === true,
  );
}

/** The ApplicationSet's `applicationsSync`, if that forbids deleting Applications. */
export function findNoDeleteSyncPolicy(applicationSet: Value): string | undefined {
  const syncPolicy = stringAt(applicationSet, "spec", "syncPolicy", "applicationsSync");
  return syncPolicy === "create-only" || syncPolicy === "create-update" ? syncPolicy : undefined;
}

export function hasInClusterDestination(application: Value): boolean {
  const destination = valueAt(application, "spec", "destination");
  return (
    stringAt(destination, "name") === "in-cluster" ||
    stringAt(destination, "server") === "https://kubernetes.default.svc"
  );
}

export function listStatusResources(
  application: Value,
  { includesHooks = false }: { readonly includesHooks?: boolean } = {},
): readonly ObjectKey[] {
  return listAt(application, "status", "resources").flatMap((entry) => {
    const group = stringAt(entry, "group");
    const version = stringAt(entry, "version");
    const kind = stringAt(entry, "kind");
    const namespace = stringAt(entry, "namespace");
    const name = stringAt(entry, "name");
    if ((valueAt(entry, "hook") === true && !includesHooks) || !version || !kind || !name) return [];
    return { apiVersion: group ? `${group}/${version}` : version, kind, namespace: namespace || undefined, name };
  });
}
