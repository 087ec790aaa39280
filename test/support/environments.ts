/** Repositories with several environments, and fake clusters that run one of them. */

import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import type { Cluster } from "../../server/io/cluster/ports.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../shared/manifest/kubectlValues.ts";
import { describeUnknownKind } from "../../shared/ownership/wording/words.ts";
import { cli } from "./cli.ts";
import { createFakeCluster } from "./cluster.ts";

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly [field: string]: unknown;
}

export const repositoryUrl = "https://git.example.com/acme/deploy.git";

export function toYaml(...manifests: readonly object[]): string {
  const printFields = (manifest: object): string[] =>
    Object.entries(manifest).map(([key, value]) => `${key}: ${printValue(value)}\n`);
  const printValue = (value: unknown): string => JSON.stringify(value).replace(/"(\w+)":/g, "$1: ");
  return manifests
    .map((manifest) =>
      printFields(manifest)
        .join("")
        .replace(/^(apiVersion|kind): "(.*)"$/gm, "$1: $2"),
    )
    .join("---\n");
}

/** A claim, whose class cannot change. */
export function claim(storageClassName: string, name = "data", namespace = "shop"): Manifest {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, storageClassName };
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, namespace }, spec };
}

export function application(
  name: string,
  path: string,
  destination: object = { name: "in-cluster" },
  source: object = {},
): Manifest {
  const spec = {
    project: "default",
    destination: { namespace: "shop", ...destination },
    source: { repoURL: repositoryUrl, path, ...source },
    syncPolicy: { automated: { prune: true } },
  };
  return { apiVersion: "argoproj.io/v1alpha1", kind: "Application", metadata: { name, namespace: "argocd" }, spec };
}

export function fluxKustomization(name: string, path: string, spec: object = {}): Manifest {
  return {
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name, namespace: "flux-system" },
    spec: { interval: "1h", path, prune: true, sourceRef: { kind: "GitRepository", name: "flux-system" }, ...spec },
  };
}

/** The live object after a client-side apply, by kubectl or by the named Application. */
export function applied(manifest: Manifest, applicationName?: string, status?: object): object {
  const { kind, metadata } = manifest;
  const trackingId = applicationName && {
    "argocd.argoproj.io/tracking-id": `${applicationName}:/${kind}:${metadata.namespace}/${metadata.name}`,
  };
  const lastApplied = JSON.stringify({ ...manifest, metadata: { annotations: { ...trackingId }, ...metadata } });
  const annotations = { ...trackingId, "kubectl.kubernetes.io/last-applied-configuration": `${lastApplied}\n` };
  const manager = applicationName ? "argocd-controller" : "kubectl-client-side-apply";
  return {
    ...withManager({ ...manifest, metadata: { ...metadata, annotations } }, manager, "Update"),
    ...(status && { status }),
  };
}

export function appliedByFlux(manifest: Manifest, name: string): object {
  const labels = { "kustomize.toolkit.fluxcd.io/name": name, "kustomize.toolkit.fluxcd.io/namespace": "flux-system" };
  return withManager({ ...manifest, metadata: { ...manifest.metadata, labels } }, "kustomize-controller", "Apply");
}

function withManager(
  object: Pick<Manifest, "apiVersion"> & { readonly metadata: object },
  manager: string,
  operation: string,
): object {
  const toFields = (value: unknown): object =>
    typeof value !== "object" || value === null || Array.isArray(value)
      ? {}
      : Object.fromEntries(Object.entries(value).map(([key, child]) => [`f:${key}`, toFields(child)]));
  const { apiVersion, kind: _, metadata, ...content } = object as Manifest;
  const { name: __, namespace: ___, ...ownedMetadata } = metadata;
  const fieldsV1 = toFields({ metadata: ownedMetadata, ...content });
  const entry = { manager, operation, apiVersion, time: "2026-11-01T00:00:00Z", fieldsType: "FieldsV1", fieldsV1 };
  return { ...object, metadata: { ...metadata, managedFields: [entry] } };
}

export interface ClusterContent {
  readonly objects?: readonly object[];
  readonly missingNamespaces?: readonly string[];
  readonly missingKinds?: readonly string[];
}

export function clusterWith({ objects = [], missingNamespaces = [], missingKinds = [] }: ClusterContent): Cluster {
  const { cluster } = createFakeCluster(Object.fromEntries(missingNamespaces.map((name) => [name, "missing"])));
  const values: readonly Value[] = objects.flatMap(
    (object) => readDocumentsAsKubectl(JSON.stringify(object)).documents,
  );
  return {
    ...cluster,
    async get(target, key, signal) {
      const answer = await cluster.get(target, key, signal);
      if (answer.state !== "absent") return answer;
      if (missingKinds.includes(key.kind))
        return { state: "noSuchKind", source: answer.source, message: describeUnknownKind(key) };
      const object = values.find(
        (value) =>
          stringAt(value, "kind") === key.kind &&
          stringAt(value, "metadata", "name") === key.name &&
          stringAt(value, "metadata", "namespace") === (key.namespace ?? "shop"),
      );
      return object === undefined ? answer : { state: "live", object, source: answer.source, readAt: 0 };
    },
  };
}

export interface EnvironmentCheck {
  readonly code: number;
  readonly stderr: string;
  /**
   * Each unit's actions, such as "overlays/prod: unchanged", sorted. A gap or an unchecked object is given by its
   * cause.
   */
  readonly units: readonly string[];
  readonly report: JsonReport;
}

export async function checkEnvironments(
  root: string,
  flags: string,
  content: ClusterContent,
): Promise<EnvironmentCheck> {
  const { code, stdout, stderr } = await cli(`check ${flags} -o json`, { cwd: root, client: clusterWith(content) });
  const report: JsonReport = JSON.parse(stdout);
  const units = report.units.flatMap(({ name, objects, notChecked }) => {
    const results = [
      ...objects.map(({ action, cause }) => (action === "notChecked" ? cause : action)),
      ...notChecked.map(({ cause }) => cause),
    ];
    return results.length === 0 ? [] : `${name}: ${[...new Set(results)].join(" ")}`;
  });
  return { code, stderr, units: units.sort(), report };
}
