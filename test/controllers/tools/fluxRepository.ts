/** Prints a draft as a bootstrapped Flux repository: a root Kustomization that applies one Kustomization per unit. */
import { posix } from "node:path";
import type { Draft, Unit } from "../generate/draft.ts";
import { createConfigMap } from "../generate/objects.ts";
import { printChart, printObjects, printYaml } from "../generate/print.ts";
import { clusterWideKinds, type Json, listAt, type Manifest } from "../manifest.ts";
import type { Commit, Files } from "../model.ts";

/** The file whose objects `flux bootstrap` applies. */
export const bootstrapFile = "clusters/prod/flux-system/gotk-sync.yaml";
/** The name of a second GitRepository for the same branch. */
export const secondSource = "workloads";

export function printFluxRepository(draft: Draft, previous?: Commit): Commit {
  const { id, units, release } = draft;
  const createNamespace = (name: string): Manifest => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  const metadata = { name: "flux-system", namespace: `${id}-flux` };
  const spec = { interval: "10h", url: `https://git.example.test/acme/${id}.git`, ref: { branch: "main" } };
  const source = { apiVersion: "source.toolkit.fluxcd.io/v1", kind: "GitRepository", metadata, spec };
  const files = {
    [bootstrapFile]: printYaml(
      createNamespace(metadata.namespace),
      source,
      ...(draft.flux.hasSecondSource ? [{ ...source, metadata: { ...metadata, name: secondSource } }] : []),
      createKustomization(id, "flux-system", { path: "./clusters/prod" }),
    ),
    ...(release && !units[draft.home].isAbsent && printChart("charts/shop", draft)),
  };
  const permanent = {
    infra: [createNamespace(draft.namespace), ...(release ? [] : draft.definitions)],
    apps: [],
    extras: [createConfigMap("dashboards")],
  };
  const application = release
    ? [{ ...release, spec: { ...(release.spec as Json), values: draft.overrides } }]
    : draft.objects;
  for (const role of ["infra", "apps", "extras"] as const) {
    const objects = [...permanent[role], ...units[role].objects, ...(role === draft.home ? application : [])];
    if (!units[role].isAbsent) Object.assign(files, printUnit(draft, units[role], objects));
  }
  return {
    files: { ...files, ...draft.flux.files },
    namespace: draft.namespace,
    checkArguments: ["-R", "-f", "."],
    first: draft.first,
    ...(previous && { repository: { parent: previous.files } }),
  };
}

function createKustomization(id: string, name: string, spec: Json): Manifest {
  return {
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name, namespace: `${id}-flux` },
    // With this interval, nothing reconciles between a disturbance and the next commit.
    spec: { interval: "10h", sourceRef: { kind: "GitRepository", name: "flux-system" }, prune: true, ...spec },
  };
}

function printUnit(draft: Draft, unit: Unit, objects: readonly Manifest[]): Files {
  const { id, namespace, units, defaults, overrides } = draft;
  const dependsOn = unit.dependsOn.filter((role) => !units[role].isAbsent).map((role) => ({ name: units[role].name }));
  const spec = {
    path: `./${unit.path}`,
    ...(dependsOn.length > 0 && { dependsOn }),
    ...(unit.namespaceFrom === "spec" && { targetNamespace: namespace }),
    ...(draft.flux.hasSecondSource && { sourceRef: { kind: "GitRepository", name: secondSource } }),
    ...unit.spec,
  };
  const placed = objects.map((object) => (unit.namespaceFrom === "objects" ? addNamespace(object, namespace) : object));
  const manifests = printObjects(unit.path, placed, (name) =>
    name === "level" && unit.spec.postBuild !== undefined ? `\${${name}}` : String(overrides[name] ?? defaults[name]),
  );
  const kustomization = {
    apiVersion: "kustomize.config.k8s.io/v1beta1",
    kind: "Kustomization",
    ...(unit.namespaceFrom === "kustomization" && { namespace }),
    ...unit.kustomization,
    resources: [
      ...Object.keys(manifests).map((file) => posix.basename(file)),
      ...listAt(unit.kustomization, "resources"),
    ],
  };
  const hasKustomization = unit.namespaceFrom !== "objects" || Object.keys(unit.kustomization).length > 0;
  return {
    [`clusters/prod/${unit.name}.yaml`]: printYaml(createKustomization(id, unit.name, spec)),
    ...manifests,
    ...(hasKustomization && { [`${unit.path}/kustomization.yaml`]: printYaml(kustomization) }),
  };
}

/** An empty namespace stands for one that the author forgot. */
function addNamespace(object: Manifest, defaultNamespace: string): Manifest {
  const { namespace = defaultNamespace, ...metadata } = object.metadata;
  return {
    ...object,
    metadata: namespace === "" || clusterWideKinds.has(object.kind) ? metadata : { ...metadata, namespace },
  };
}
