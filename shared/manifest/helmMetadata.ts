/** The label and annotations by which Helm records the release of an object. */

import { stringAt, type Value } from "../fieldpath/value.ts";

export const managedByLabel = "app.kubernetes.io/managed-by";
export const chartLabelKey = "helm.sh/chart";
export const hookAnnotation = "helm.sh/hook";
export const resourcePolicyAnnotation = "helm.sh/resource-policy";
export const releaseNameAnnotation = "meta.helm.sh/release-name";
export const releaseNamespaceAnnotation = "meta.helm.sh/release-namespace";

/** Whether a manifest has the label that most charts give their objects. */
export function isLabelledAsHelms(object: Value): boolean {
  return stringAt(object, "metadata", "labels", managedByLabel) === "Helm";
}

export function readReleaseAnnotations(object: Value | undefined): HelmRelease | undefined {
  const name = stringAt(object, "metadata", "annotations", releaseNameAnnotation);
  const namespace = stringAt(object, "metadata", "annotations", releaseNamespaceAnnotation);
  return name === undefined || namespace === undefined ? undefined : { name, namespace };
}

/** The label by which most charts name themselves, such as "shop-1.2.0". Older charts use the key `chart`. */
export function readChartLabel(object: Value): string | undefined {
  return stringAt(object, "metadata", "labels", chartLabelKey) ?? stringAt(object, "metadata", "labels", "chart");
}

/** Splits a chart label, which has `_` for a version's `+`. */
export function parseChartLabel(label = ""): { readonly name?: string; readonly version?: string } {
  const separatorIndex = label.search(/-v?\d+\.\d/);
  return separatorIndex < 0
    ? {}
    : { name: label.slice(0, separatorIndex), version: label.slice(separatorIndex + 1).replace("_", "+") };
}

/** The events on which Helm runs an object, such as "pre-install,pre-upgrade"; undefined if it is no hook. */
export function readHookEvents(object: Value | undefined): string | undefined {
  return stringAt(object, "metadata", "annotations", hookAnnotation);
}

/** Whether an upgrade or rollback leaves this live object in the cluster when it drops out of the release. */
export function isKeptByResourcePolicy(object: Value): boolean {
  return stringAt(object, "metadata", "annotations", resourcePolicyAnnotation) === "keep";
}

export interface ReleaseRevision {
  readonly number: number;
  /** Helm's status, such as "deployed" or "pending-upgrade". */
  readonly status: string;
  /** An RFC 3339 timestamp. Helm stores a revision before it writes any object. */
  readonly startedAt?: string | undefined;
}

/** Whether the revisions, in ascending order, show no release, so that `helm upgrade --install` installs one. */
export function isReleaseAbsent(revisions: readonly ReleaseRevision[]): boolean {
  const latest = revisions.at(-1);
  return latest === undefined || latest.status === "uninstalled";
}

/** Reads the revisions, oldest first, from the labels of a release's Secrets. */
export function toReleaseRevisions(secrets: readonly Value[]): readonly ReleaseRevision[] {
  const getLabel = (secret: Value, name: string): string => stringAt(secret, "metadata", "labels", name) ?? "";
  return secrets
    .map((secret) => ({
      number: Number.parseInt(getLabel(secret, "version"), 10) || 0,
      status: getLabel(secret, "status"),
      startedAt: stringAt(secret, "metadata", "creationTimestamp"),
    }))
    .sort((a, b) => a.number - b.number);
}

/** Whether an object is one of the Secrets in which Helm stores this release. */
export function isSecretOfRelease(object: Value, { name, namespace }: HelmRelease): boolean {
  const owner = stringAt(object, "metadata", "labels", "owner");
  const releaseName = stringAt(object, "metadata", "labels", "name");
  return (
    stringAt(object, "kind") === "Secret" &&
    owner === "helm" &&
    releaseName === name &&
    stringAt(object, "metadata", "namespace") === namespace
  );
}

/** The start of the name of each release Secret. */
export const releaseSecretPrefix = "sh.helm.release.v1.";

/** A Helm release, as named in its objects' tracking annotations. */
export interface HelmRelease {
  readonly name: string;
  readonly namespace: string;
}
