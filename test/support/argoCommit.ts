/** A commit to a repository with one Argo CD Application, and the cluster as its last sync left it. */
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import type { Cluster } from "../../server/io/cluster/ports.ts";
import { fromPlainJson } from "../../shared/fieldpath/value.ts";
import { readCrdKinds } from "../../shared/schema/fromCrd.ts";
import { cli } from "./cli.ts";
import { liveCluster } from "./cluster.ts";
import { folderWith } from "./folder.ts";
import { startSession } from "./session.ts";

export type Json = Readonly<Record<string, unknown>>;

export interface Manifest extends Json {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Json;
    readonly labels?: Json;
  };
}

export function createManifest(
  apiVersion: string,
  kind: string,
  name: string,
  body: Json,
  options: Json = {},
): Manifest {
  const annotations = Object.fromEntries(
    Object.entries(options).map(([key, value]) => [`argocd.argoproj.io/${key}`, value]),
  );
  return { apiVersion, kind, metadata: { name, annotations }, ...body };
}

export const config = (name: string, level = "info", options: Json = {}): Manifest =>
  createManifest("v1", "ConfigMap", name, { data: { level } }, options);
export const brokenConfig = (options: Json = {}): Manifest =>
  createManifest("v1", "ConfigMap", "Not_A_Name", {}, options);
const claimSpec = {
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "1Gi" } },
  volumeMode: "Filesystem",
};
export const claim = (options: Json = {}): Manifest =>
  createManifest("v1", "PersistentVolumeClaim", "data", { spec: claimSpec }, options);
export const hook = (phase = "PreSync", restartPolicy = "Never"): Manifest =>
  createManifest(
    "batch/v1",
    "Job",
    "migrate",
    { spec: { template: { spec: { restartPolicy, containers: [{ name: "m", image: "m" }] } } } },
    { hook: phase },
  );
const inArgo = (manifest: Manifest): Manifest => ({
  ...manifest,
  metadata: { ...manifest.metadata, namespace: "argocd" },
});

export function createApplication(spec: Json = {}, name = "shop", annotations: Json = {}): Manifest {
  const source = { repoURL: "https://git.example.com/acme/fleet.git", path: "app" };
  const destination = { server: "https://kubernetes.default.svc", namespace: "shop" };
  const defaults = { project: "default", source, destination, syncPolicy: { automated: { prune: true } } };
  return inArgo(
    createManifest("argoproj.io/v1alpha1", "Application", name, { spec: { ...defaults, ...spec } }, annotations),
  );
}

export function createProject(spec: Json = {}): Manifest {
  const defaults = { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }] };
  return inArgo(createManifest("argoproj.io/v1alpha1", "AppProject", "default", { spec: { ...defaults, ...spec } }));
}

/** The object as a client-side apply leaves it. With `application`, that is Argo CD's sync. */
export function toLive(manifest: Manifest, application?: string): Manifest {
  const { apiVersion, kind, metadata } = manifest;
  const { name, namespace = "shop" } = metadata;
  const trackingId = `${application}:${apiVersion.split("/").at(-2) ?? ""}/${kind}:${namespace}/${name}`;
  const annotations = { ...metadata.annotations, ...(application && { "argocd.argoproj.io/tracking-id": trackingId }) };
  const sent = { ...manifest, metadata: { ...metadata, namespace, annotations } };
  const manager = application === undefined ? "kubectl-client-side-apply" : "argocd-controller";
  const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";
  const fieldsV1 = { "f:metadata": { "f:annotations": { [`f:${lastApplied}`]: {} } }, "f:data": { "f:level": {} } };
  const managedFields = [
    { manager, operation: "Update", apiVersion, time: "2026-01-01T00:00:00Z", fieldsType: "FieldsV1", fieldsV1 },
  ];
  const liveMetadata = {
    ...sent.metadata,
    annotations: { ...annotations, [lastApplied]: JSON.stringify(sent) },
    managedFields,
  };
  return { ...sent, metadata: liveMetadata };
}

export interface Commit {
  /** The objects of the last sync. */
  readonly before: readonly Manifest[];
  readonly after?: readonly Manifest[];
  readonly spec?: Json;
  /** Further fields of the spec, after the commit. */
  readonly newSpec?: Json;
  readonly project?: Json;
  readonly version?: string;
  readonly files?: Readonly<Record<string, string>>;
  readonly otherLiveObjects?: readonly Manifest[];
  /** The Application's annotations after the commit, without their prefix. */
  readonly annotations?: Json;
  /** Further fields of the live Application's status. */
  readonly status?: Json;
  /** The data of argocd-cm. */
  readonly settings?: Json;
}

const toValue = (object: Json) => fromPlainJson(JSON.parse(JSON.stringify(object)));
export const print = (...manifests: readonly Manifest[]): string =>
  manifests.map((manifest) => `${JSON.stringify(manifest, undefined, 1)}\n`).join("---\n");

export function setUp({
  before,
  after = before,
  spec,
  newSpec,
  project,
  version,
  files,
  otherLiveObjects = [],
  ...rest
}: Commit): {
  readonly tree: Readonly<Record<string, string>>;
  readonly cluster: Cluster;
} {
  const resources = before.map(({ apiVersion, kind, metadata }) => {
    const [apiVersionName, group] = apiVersion.split("/").reverse();
    return { group, version: apiVersionName, kind, namespace: "shop", name: metadata.name, hook: kind === "Job" };
  });
  const settings = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "argocd-cm", labels: { "app.kubernetes.io/version": version } },
    data: rest.settings,
  };
  const liveObjects = [
    ...otherLiveObjects,
    ...before.map((manifest) => toLive(manifest, "shop")),
    { ...toLive(createApplication(spec)), status: { resources, ...rest.status } },
    ...[createProject(project), inArgo(settings)].map((manifest) => toLive(manifest)),
  ];
  const { cluster } = liveCluster(
    ({ kind, name }) => {
      const object = liveObjects.find((candidate) => candidate.kind === kind && candidate.metadata.name === name);
      return object && toValue(object);
    },
    (_, kind) => {
      const customKind = before
        .flatMap((manifest) => readCrdKinds(toValue(manifest)))
        .find((candidate) => candidate.kind === kind);
      return customKind && { ...customKind, resource: `${kind.toLowerCase()}s`, verbs: ["get", "patch"] };
    },
    Date.parse("2026-11-30T12:00:00Z"),
  );
  const tree = {
    ".git/HEAD": "",
    "argo/app.yaml": print(createApplication({ ...spec, ...newSpec }, "shop", rest.annotations)),
    "app/all.yaml": print(...after),
    ...files,
  };
  const listObjects: Cluster["listObjects"] = async (_, { kind }) => {
    const objects = liveObjects.filter((object) => object.kind === kind);
    return {
      objects: objects
        .filter((object) => object === objects.find(({ metadata }) => metadata.name === object.metadata.name))
        .map(toValue),
    };
  };
  const get: Cluster["get"] = async (target, key, signal) => {
    const answer = await cluster.get(target, key, signal);
    const namespace = otherLiveObjects.find(
      ({ kind, metadata }) => kind === "Namespace" && key.kind === kind && metadata.name === key.name,
    );
    return namespace && answer.state === "live" ? { ...answer, object: toValue(namespace) } : answer;
  };
  return { tree, cluster: { ...cluster, get, listObjects } };
}

export function run(commit: Commit, line: string): ReturnType<typeof cli> {
  const { tree, cluster } = setUp(commit);
  return cli(line, { cwd: folderWith(tree).root, client: cluster });
}

/** The diagnostics of one open file. */
export async function showInEditor(commit: Commit, file: string): Promise<readonly string[]> {
  const { tree, cluster } = setUp(commit);
  const { session, open } = startSession(tree, { cluster });
  open(file, tree[file] ?? "");
  await session.waitForLiveReads(file);
  const findings = await session.getDiagnostics(file);
  session.dispose();
  return findings.map(({ severity, message }) => `${severity}: ${message}`);
}

/** Lists the verdict, then the objects that are not unchanged, then the findings. */
export async function check(commit: Commit, name = "shop"): Promise<readonly string[]> {
  return summarizeReport(JSON.parse((await run(commit, "check -R -f . -o json")).stdout), name);
}

export function summarizeReport({ units, findings }: JsonReport, name = "shop"): readonly string[] {
  const { decision, objects = [] } = units.find((unit) => unit.tool === "argo" && unit.name === name) ?? {};
  return [
    `${decision?.verdict} ${decision?.cause}${decision?.manual ? " manual" : ""}`,
    ...objects.flatMap(({ object, action, deferred, uncertain }) =>
      action === "unchanged" ? [] : `${uncertain ? "maybe " : ""}${action} ${object.name}${deferred ? " later" : ""}`,
    ),
    ...findings.map(({ severity, code }) => `${severity} ${code}`),
  ];
}
