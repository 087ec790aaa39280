/**
 * Prints a draft as an Argo CD repository. kubectl applies its bootstrap folder: the Applications, or a root
 * Application that has them.
 */
import { posix } from "node:path";
import type { Draft, Unit } from "../generate/draft.ts";
import { createConfigMap } from "../generate/objects.ts";
import { printChart, printObjects, printYaml } from "../generate/print.ts";
import { type Json, listAt, type Manifest, merge } from "../manifest.ts";
import type { Commit, Files } from "../model.ts";

export const bootstrapFolder = "bootstrap";
export const childrenFolder = "applications";
/** A kustomization that the folders of Applications may include. */
export const baseFolder = "base";
export const argoNamespace = "argocd";
export const inClusterServer = "https://kubernetes.default.svc";

export function toRepositoryUrl(name: string, owner = "acme"): string {
  return `git://127.0.0.1/${owner}/${name}.git`;
}

export function createArgoObject(kind: string, name: string, spec: Json): Manifest {
  return { apiVersion: "argoproj.io/v1alpha1", kind, metadata: { name, namespace: argoNamespace }, spec };
}

export function createApplicationSpec(id: string, namespace: string): Json {
  return {
    project: "default",
    source: { repoURL: toRepositoryUrl(id), targetRevision: "main" },
    destination: { server: inClusterServer, namespace },
    // With one quick retry, a failure ends soon.
    syncPolicy: { automated: { prune: true }, retry: { limit: 1, backoff: { duration: "1s" } } },
  };
}

export function printArgoRepository(draft: Draft, previous?: Commit): Commit {
  const { id, namespace, units, argo } = draft;
  const declared = argo.set
    ? [createApplicationSet(draft, argo.set)]
    : [units.apps, units.extras].filter(({ isAbsent }) => !isAbsent).map((unit) => createApplication(draft, unit));
  const root = createArgoObject("Application", `${id}-root`, createApplicationSpec(id, argoNamespace));
  merge(root, { spec: { source: { path: childrenFolder } } });
  merge(root, argo.root ?? {});
  const declarations = [...declared, ...argo.declarations];
  const files = {
    ...printSources(draft),
    ...(argo.root
      ? { ...printObjects(bootstrapFolder, [root], String), ...printFolder(childrenFolder, declarations, String) }
      : printObjects(bootstrapFolder, declarations, String)),
    ...argo.files,
  };
  const { tags, submodules, otherRepositories } = structuredClone(argo);
  return {
    files,
    namespace,
    checkArguments: ["-R", "-f", ".", "--out-of-scope", "other-target"],
    repository: { url: toRepositoryUrl(id), tags, submodules, ...(previous && { parent: previous.files }) },
    otherRepositories,
    first: draft.first,
  };
}

/** Git has no empty folders. */
function printFolder(...[folder, objects, printValue]: Parameters<typeof printObjects>): Files {
  return objects.length > 0 ? printObjects(folder, objects, printValue) : { [`${folder}/.gitkeep`]: "" };
}

/** Prints the folders that the Applications deploy. */
export function printSources(draft: Draft): Files {
  const { units, argo, defaults, overrides, objects, definitions } = draft;
  const { apps, extras } = units;
  const printValue = (name: string): string => String(overrides[name] ?? defaults[name]);
  const others = extras.isAbsent
    ? {}
    : printObjects(extras.path, [createConfigMap("dashboards"), ...extras.objects], printValue);
  if (apps.isAbsent) return others;
  if (argo.sourceType === "helm") {
    // One template serves all Applications of a set, so their values are in the chart.
    const chart = printChart(apps.path, argo.set ? { ...draft, defaults: { ...defaults, ...overrides } } : draft);
    const valuesFile =
      argo.valuesIn === "valueFiles"
        ? `${apps.path}/prod.yaml`
        : argo.valuesIn === "ref"
          ? "values/prod.yaml"
          : undefined;
    return { ...others, ...chart, ...(valuesFile && { [valuesFile]: printYaml(overrides) }) };
  }
  const manifests = printFolder(apps.path, [...definitions, ...objects], printValue);
  if (argo.sourceType === "directory") return { ...others, ...manifests };
  const names = Object.keys(manifests).flatMap((file) => (file.endsWith(".yaml") ? posix.basename(file) : []));
  const kustomization = {
    apiVersion: "kustomize.config.k8s.io/v1beta1",
    kind: "Kustomization",
    ...apps.kustomization,
    resources: [...names, ...listAt(apps.kustomization, "resources")],
  };
  return { ...others, ...manifests, [`${apps.path}/kustomization.yaml`]: printYaml(kustomization) };
}

function createApplication({ id, units, argo, overrides }: Draft, unit: Unit): Manifest {
  const application = createArgoObject("Application", `${id}-${unit.name}`, { source: { path: unit.path } });
  merge(application, structuredClone({ spec: unit.spec, ...(unit === units.apps && { metadata: argo.metadata }) }));
  if (unit !== units.apps || argo.set) return application;
  const { source: plainSource, ...spec } = application.spec as Json & { source: Json };
  const helm = {
    valuesObject: { valuesObject: overrides },
    values: { values: printYaml(overrides) },
    valueFiles: { valueFiles: ["prod.yaml"] },
    ref: { valueFiles: ["$values/values/prod.yaml"] },
  }[argo.valuesIn];
  const isChart = argo.sourceType === "helm";
  // Not `merge`, which would drop a null among the values.
  const source = isChart ? { ...plainSource, helm: { ...(plainSource.helm as Json), ...helm } } : plainSource;
  // Argo CD refuses a reference to another revision of the same repository.
  const valuesSource = { repoURL: toRepositoryUrl(id), targetRevision: plainSource.targetRevision, ref: "values" };
  const others = [...(isChart && argo.valuesIn === "ref" ? [valuesSource] : []), ...argo.otherSources];
  return { ...application, spec: { ...spec, ...(others.length > 0 ? { sources: [source, ...others] } : { source }) } };
}

function createApplicationSet(draft: Draft, { generator, spec }: NonNullable<Draft["argo"]["set"]>): Manifest {
  const { id, units } = draft;
  const elements = [units.apps, units.extras]
    .filter(({ isAbsent }) => !isAbsent)
    .map(({ name, path }) => ({ name, folder: path }));
  const [name, path] =
    generator === "list" ? ["{{ .name }}", "{{ .folder }}"] : ["{{ .path.basename }}", "{{ .path.path }}"];
  const { metadata, spec: applicationSpec } = createApplication(draft, units.apps);
  const git = { repoURL: toRepositoryUrl(id), revision: "main", directories: [{ path: "apps/*" }] };
  const set = createArgoObject("ApplicationSet", `${id}-set`, {
    goTemplate: true,
    generators: [generator === "list" ? { list: { elements } } : { git }],
    template: { metadata, spec: applicationSpec },
  });
  merge(set.spec, { template: { metadata: { name: `${id}-${name}`, namespace: null }, spec: { source: { path } } } });
  merge(set.spec, spec);
  return set;
}
