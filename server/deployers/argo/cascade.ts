/** What goes with a deleted Application or ApplicationSet. Counterpart in Go: `finalizeApplicationDeletion` and `shouldBeDeleted`. */
import { listAt, stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../cluster/ports.ts";
import { type Cascade, isOwnedBy, isSameTracker, toControllerObject } from "../deployer.ts";
import { readResourcePolicy } from "../helm/command.ts";
import { isKind } from "../locatedFields.ts";
import { readApplicationOptions, readObjectOptions, syncOptionsKey } from "./syncOptions.ts";
import { findTracker } from "./tracking.ts";

const policy = { tool: "Argo CD", keepAnnotation: `${syncOptionsKey}: Delete=false` };

export function findArgoCascade(owner: Value): Cascade | undefined {
  const hasFinalizer = textsAt(owner, "metadata", "finalizers").some((name) =>
    /^resources-finalizer\.argocd\.argoproj\.io(?:\/|$)/.test(name),
  );
  if (isKind(owner, "argoproj.io", "ApplicationSet")) {
    // Kubernetes collects the Applications, unless the finalizer gives the controller time to disown them.
    if (hasFinalizer && findKeepingPolicy(owner) !== undefined) return undefined;
    const namespace = stringAt(owner, "metadata", "namespace");
    const keys = listAt(owner, "status", "resources").flatMap((entry) => {
      const name = stringAt(entry, "name");
      return name ? { apiVersion: "argoproj.io/v1alpha1", kind: "Application", namespace, name } : [];
    });
    return { policy, keys: keys.length > 0 ? keys : undefined, deletes: (live) => isOwnedBy(live, owner) };
  }
  if (!isKind(owner, "argoproj.io", "Application") || !hasFinalizer) return undefined;
  const controller = toControllerObject(owner);
  return {
    policy,
    keys: deploysToOwnCluster(owner) && valueAt(owner, "status") !== undefined ? listResources(owner) : undefined,
    deletes(live) {
      const option = [...readObjectOptions(live), ...readApplicationOptions({ controller })].find((one) => one.startsWith("Delete="));
      const isKept = option === "Delete=false" || readResourcePolicy(live).keptBecause !== undefined;
      // Without argocd-cm, a custom tracking label looks like none.
      const tracker = findTracker(live, { controller }) ?? controller;
      return !isKept && stringAt(live, "kind") !== "CustomResourceDefinition" && isSameTracker(tracker, controller);
    },
  };
}

/** The ApplicationSet's `applicationsSync`, if that forbids deleting Applications. */
export function findKeepingPolicy(set: Value): string | undefined {
  const name = stringAt(set, "spec", "syncPolicy", "applicationsSync");
  return name === "create-only" || name === "create-update" ? name : undefined;
}

export function deploysToOwnCluster(application: Value): boolean {
  const destination = valueAt(application, "spec", "destination");
  return stringAt(destination, "name") === "in-cluster" || stringAt(destination, "server") === "https://kubernetes.default.svc";
}

export function listResources(application: Value): readonly ObjectKey[] {
  return listAt(application, "status", "resources").flatMap((entry) => {
    const [group, version, kind, namespace, name] = ["group", "version", "kind", "namespace", "name"].map((key) => stringAt(entry, key));
    if (valueAt(entry, "hook") === true || !version || !kind || !name) return [];
    return { apiVersion: group ? `${group}/${version}` : version, kind, namespace: namespace || undefined, name };
  });
}
