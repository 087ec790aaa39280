/**
 * Chooses the kinds that a search for a Helm release's objects lists. Each kind costs a request, and a cluster may have
 * hundreds, so the choice follows the chart.
 */
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import { getGroupKind } from "../../../../shared/schema/kindNames.ts";
import type { ObjectKey } from "../ports.ts";
import type { ListableKind } from "../schemas/discovery.ts";

/** Nearly every release has an object of one of these kinds. */
const coreKinds = [
  "Deployment",
  "Service",
  "ConfigMap",
  "ServiceAccount",
  "StatefulSet",
  "DaemonSet",
  "PersistentVolumeClaim",
];
/** The kinds that charts create most, all of which the built-in role `view` may list. */
const commonKinds = [
  ...coreKinds,
  "Job",
  "CronJob",
  "Ingress",
  "NetworkPolicy",
  "HorizontalPodAutoscaler",
  "PodDisruptionBudget",
];
/** The kinds that charts often create, or whose deletion loses data, but that a limited role often may not list. */
const privilegedKinds = new Set([
  "Secret",
  "Role",
  "RoleBinding",
  "ClusterRole",
  "ClusterRoleBinding",
  "Namespace",
  "PersistentVolume",
  "CustomResourceDefinition",
]);
/** Kinds that no Helm chart creates. */
const skippedKinds = new Set([
  "Event",
  "Node",
  "CSINode",
  "VolumeAttachment",
  "IPAddress",
  "ControllerRevision",
  "CSIStorageCapacity",
]);

export function mayBelongToRelease({ kind }: ListableKind): boolean {
  return !skippedKinds.has(kind);
}

export function isCustomKind({ apiVersion, kind }: ListableKind): boolean {
  return findBundledKind(apiVersion, kind) === undefined;
}

export function isCommonKind(kind: ListableKind): boolean {
  return commonKinds.includes(kind.kind) && !isCustomKind(kind);
}

/**
 * Selects the kinds that show whether a release has objects: the core ones and the chart's own. A search may end after
 * a few forbidden requests, so the kinds that a limited role may probably list come first.
 */
export function selectFirstKinds(
  kinds: readonly ListableKind[],
  renderedKeys: readonly ObjectKey[],
): readonly ListableKind[] {
  const renderedKinds = new Set(renderedKeys.map(getGroupKind));
  const rendered = kinds.filter((kind) => renderedKinds.has(getGroupKind(kind)));
  const core = selectCommonKinds(kinds).filter(({ kind }) => coreKinds.includes(kind));
  return [...new Set([...core, ...selectCommonKinds(rendered), ...rendered.filter(isCustomKind), ...rendered])];
}

export function selectCommonKinds(kinds: readonly ListableKind[]): readonly ListableKind[] {
  return kinds.filter(isCommonKind).sort((a, b) => commonKinds.indexOf(a.kind) - commonKinds.indexOf(b.kind));
}

/** Selects the kinds that many charts have, and that this one may thus have dropped. */
export function selectLikelyKinds(kinds: readonly ListableKind[]): readonly ListableKind[] {
  return [
    ...selectCommonKinds(kinds),
    ...kinds.filter((kind) => privilegedKinds.has(kind.kind) && !isCustomKind(kind)),
  ];
}
