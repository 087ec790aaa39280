/** The verdict of an Application, and what it means for each object, in the command line and the editor. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/jsonReport.ts";
import type { Cluster } from "../../../server/cluster/ports.ts";
import { fromPlainJson, valueAt } from "../../../shared/fieldpath/value.ts";
import { readCrdKinds } from "../../../shared/schema/fromCrd.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { startSession } from "../../support/session.ts";

type Json = Readonly<Record<string, unknown>>;

interface Manifest extends Json {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly annotations?: Json; readonly labels?: Json };
}

function createManifest(apiVersion: string, kind: string, name: string, body: Json, options: Json = {}): Manifest {
  const annotations = Object.fromEntries(Object.entries(options).map(([key, value]) => [`argocd.argoproj.io/${key}`, value]));
  return { apiVersion, kind, metadata: { name, annotations }, ...body };
}

const config = (name: string, level = "info", options: Json = {}) => createManifest("v1", "ConfigMap", name, { data: { level } }, options);
const brokenConfig = (options: Json = {}) => createManifest("v1", "ConfigMap", "Not_A_Name", {}, options);
const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, volumeMode: "Filesystem" };
const claim = (options: Json = {}) => createManifest("v1", "PersistentVolumeClaim", "data", { spec: claimSpec }, options);
const hook = (phase = "PreSync", restartPolicy = "Never") =>
  createManifest(
    "batch/v1",
    "Job",
    "migrate",
    { spec: { template: { spec: { restartPolicy, containers: [{ name: "m", image: "m" }] } } } },
    { hook: phase },
  );
const inArgo = (manifest: Manifest): Manifest => ({ ...manifest, metadata: { ...manifest.metadata, namespace: "argocd" } });

function createApplication(spec: Json = {}, name = "shop"): Manifest {
  const source = { repoURL: "https://git.example.com/acme/fleet.git", path: "app" };
  const destination = { server: "https://kubernetes.default.svc", namespace: "shop" };
  const defaults = { project: "default", source, destination, syncPolicy: { automated: { prune: true } } };
  return inArgo(createManifest("argoproj.io/v1alpha1", "Application", name, { spec: { ...defaults, ...spec } }));
}

function createProject(spec: Json = {}): Manifest {
  const defaults = { sourceRepos: ["*"], destinations: [{ server: "*", namespace: "*" }] };
  return inArgo(createManifest("argoproj.io/v1alpha1", "AppProject", "default", { spec: { ...defaults, ...spec } }));
}

/** The object as a client-side apply leaves it. With `application`, that is Argo CD's sync. */
function toLive(manifest: Manifest, application?: string): Manifest {
  const { apiVersion, kind, metadata } = manifest;
  const { name, namespace = "shop" } = metadata;
  const trackingId = `${application}:${apiVersion.split("/").at(-2) ?? ""}/${kind}:${namespace}/${name}`;
  const annotations = { ...metadata.annotations, ...(application && { "argocd.argoproj.io/tracking-id": trackingId }) };
  const sent = { ...manifest, metadata: { ...metadata, namespace, annotations } };
  const manager = application === undefined ? "kubectl-client-side-apply" : "argocd-controller";
  const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";
  const fieldsV1 = { "f:metadata": { "f:annotations": { [`f:${lastApplied}`]: {} } }, "f:data": { "f:level": {} } };
  const managedFields = [{ manager, operation: "Update", apiVersion, time: "2026-01-01T00:00:00Z", fieldsType: "FieldsV1", fieldsV1 }];
  const liveMetadata = { ...sent.metadata, annotations: { ...annotations, [lastApplied]: JSON.stringify(sent) }, managedFields };
  return { ...sent, metadata: liveMetadata };
}

interface Commit {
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
}

const toValue = (object: Json) => fromPlainJson(JSON.parse(JSON.stringify(object)));
const print = (...manifests: readonly Manifest[]): string =>
  manifests.map((manifest) => `${JSON.stringify(manifest, undefined, 1)}\n`).join("---\n");

function setUp({ before, after = before, spec, newSpec, project, version, files, otherLiveObjects = [] }: Commit): {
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
  };
  const liveObjects = [
    ...otherLiveObjects,
    ...before.map((manifest) => toLive(manifest, "shop")),
    { ...toLive(createApplication(spec)), status: { resources } },
    ...[createProject(project), inArgo(settings)].map((manifest) => toLive(manifest)),
  ];
  const { cluster } = liveCluster(
    ({ kind, name }) => {
      const object = liveObjects.find((candidate) => candidate.kind === kind && candidate.metadata.name === name);
      return object && toValue(object);
    },
    (_, kind) => {
      const customKind = before.flatMap((manifest) => readCrdKinds(toValue(manifest))).find((candidate) => candidate.kind === kind);
      return customKind && { ...customKind, resource: `${kind.toLowerCase()}s`, verbs: ["get", "patch"] };
    },
    Date.parse("2026-11-30T12:00:00Z"),
  );
  const tree = {
    ".git/HEAD": "",
    "argo/app.yaml": print(createApplication({ ...spec, ...newSpec })),
    "app/all.yaml": print(...after),
    ...files,
  };
  return { tree, cluster };
}

function run(commit: Commit, line: string) {
  const { tree, cluster } = setUp(commit);
  return cli(line, { cwd: folderWith(tree).root, client: cluster });
}

/** Lists the verdict, then the objects that are not unchanged, then the findings. */
async function check(commit: Commit, name = "shop"): Promise<readonly string[]> {
  const { units, findings }: JsonReport = JSON.parse((await run(commit, "check -R -f . -o json")).stdout);
  const { decision, objects = [] } = units.find((unit) => unit.tool === "argo" && unit.name === name) ?? {};
  return [
    `${decision?.verdict} ${decision?.cause}${decision?.manual ? " manual" : ""}`,
    ...objects.flatMap(({ object, action, deferred, uncertain }) =>
      action === "unchanged" ? [] : `${uncertain ? "maybe " : ""}${action} ${object.name}${deferred ? " later" : ""}`,
    ),
    ...findings.map(({ severity, code }) => `${severity} ${code}`),
  ];
}

const [a, b, editedA, editedB] = [config("a"), config("b"), config("a", "debug"), config("b", "debug")];
const ignoresA = { ignoreDifferences: [{ kind: "ConfigMap", name: "a", jsonPointers: ["/data/level"] }] };
const withOptions = (...syncOptions: readonly string[]): Json => ({ syncPolicy: { automated: { prune: true }, syncOptions } });
const inWave = (wave: number): Json => ({ "sync-wave": String(wave) });
const [syncs, noSync, failsApply] = ["syncs changed", "no-sync unchanged", "blocked apply-error"];
const [deletion, keeping] = ["warning removes-object", "information removes-object"];
const [waits, invalid] = ["information deferred-apply", "error invalid-field"];

test.each<[string, Commit, readonly string[]]>([
  ["nothing changes", { before: [a, hook(), config("b", "info", { "sync-options": "Force=true,Replace=true" })] }, [noSync]],
  ["an object changes", { before: [a, b], after: [editedA, b] }, [syncs, "update a"]],
  ["it is synced by hand", { before: [a], after: [editedA], spec: { syncPolicy: {} } }, [`${syncs} manual`, "update a"]],
  ["only an ignored field changes", { before: [a], after: [editedA], spec: ignoresA }, [noSync, "update a later", "warning ignored-edit"]],
  [
    "another change takes the ignored one along",
    { before: [a, b], after: [editedA, editedB], spec: ignoresA },
    [syncs, "update a", "update b"],
  ],
  [
    "ApplyOutOfSyncOnly leaves the ignored one out",
    { before: [a, b], after: [editedA, editedB], spec: { ...ignoresA, ...withOptions("ApplyOutOfSyncOnly=true") } },
    [syncs, "update a later", "update b", "warning ignored-edit"],
  ],
  ["a sync runs a hook", { before: [a, hook()], after: [editedA, hook()] }, [syncs, "update a", "replace migrate"]],
  [
    "only a hook breaks",
    { before: [a, hook()], after: [a, hook("PreSync", "Always")] },
    [noSync, "fail migrate later", "warning invalid-field"],
  ],
  [
    "a PreSync hook fails",
    { before: [a], after: [editedA, hook("PreSync", "Always")] },
    [failsApply, "update a later", "fail migrate", waits, invalid],
  ],
  [
    "a PostSync hook fails",
    { before: [a], after: [editedA, hook("PostSync", "Always")] },
    [failsApply, "update a", "fail migrate", invalid],
  ],
  [
    "a claim is a hook",
    { before: [a], after: [editedA, claim({ hook: "PreSync" })], otherLiveObjects: [toLive(claim({ hook: "PreSync" }), "shop")] },
    [syncs, "update a", "replace data", "warning existing-hook"],
  ],
  [
    "a failure stops later waves, but not its own or the pruning",
    { before: [a, b, claim()], after: [editedA, config("b", "debug", inWave(1)), brokenConfig()] },
    [failsApply, "update a", "update b later", "fail Not_A_Name", "delete data", waits, invalid, deletion],
  ],
  [
    "a failure stops PruneLast",
    { before: [a, claim()], after: [a, brokenConfig()], spec: withOptions("PruneLast=true") },
    [failsApply, "fail Not_A_Name", "delete data later", waits, invalid, deletion],
  ],
  [
    "a label that is no string fails the dry run",
    { before: [a, b], after: [editedA, { ...b, metadata: { name: "b", labels: { version: 2 } } }] },
    [failsApply, "update a later", "fail b", waits, "error wrong-type"],
  ],
  [
    "a deletion needs a confirmation",
    { before: [a, claim({ "sync-options": "Prune=confirm" })], after: [editedA] },
    ["blocked needs-confirmation", "update a later", "warning deferred-apply", keeping],
  ],
  ["nothing is left", { before: [a], after: [] }, ["blocked would-empty", "delete a later", "warning deferred-apply", deletion]],
  [
    "allowEmpty",
    { before: [a], after: [], spec: { syncPolicy: { automated: { prune: true, allowEmpty: true } } } },
    [syncs, "delete a", deletion],
  ],
  [
    "pruning is off",
    { before: [a, b], after: [a], spec: { syncPolicy: { automated: {} } } },
    ["stays-out-of-sync prune-disabled", keeping],
  ],
  [
    "an object has Prune=false",
    { before: [a, claim({ "sync-options": "Prune=false" })], after: [a] },
    ["stays-out-of-sync changed", keeping],
  ],
  [
    "3.2 ignores the Application's Prune=false",
    { before: [a, claim()], after: [a], spec: withOptions("Prune=false"), version: "v3.2.11" },
    [syncs, "delete data", deletion],
  ],
  [
    "3.4 follows it",
    { before: [a, claim()], after: [a], spec: withOptions("Prune=false"), version: "v3.4.0" },
    ["stays-out-of-sync changed", keeping],
  ],
  [
    "an unknown version may",
    { before: [a, claim()], after: [a], spec: withOptions("Prune=false") },
    ["undefined undefined", "maybe delete data", deletion],
  ],
  [
    "the path changes",
    {
      before: [a, claim()],
      after: [],
      newSpec: { source: { repoURL: "https://git.example.com/acme/fleet.git", path: "new" } },
      files: { "new/a.yaml": print(a) },
    },
    [syncs, "delete data", deletion],
  ],
  ["the project is missing", { before: [a], newSpec: { project: "taem" } }, ["blocked project", "error project-refuses"]],
  [
    "the commit adds the project",
    {
      before: [a],
      newSpec: { project: "team" },
      files: { "argo/team.yaml": print({ ...createProject(), metadata: { name: "team", namespace: "argocd" } }) },
    },
    [noSync],
  ],
  [
    "the project denies the namespace",
    {
      before: [a],
      project: {
        destinations: [
          { server: "*", namespace: "*" },
          { server: "*", namespace: "!sh*" },
        ],
      },
    },
    ["blocked project", "error project-refuses"],
  ],
  [
    "the project lacks the repository",
    { before: [a], project: { sourceRepos: ["https://git.example.com/*"] } },
    ["blocked project", "warning project-refuses"],
  ],
  ["the project has the repository", { before: [a], project: { sourceRepos: ["https://git.example.com/acme/*"] } }, [noSync]],
  [
    "the commit forbids a kind",
    {
      before: [a],
      after: [editedA],
      files: { "argo/project.yaml": print(createProject({ namespaceResourceBlacklist: [{ group: "", kind: "ConfigMap" }] })) },
    },
    ["blocked project", "update a later", "error project-refuses", waits],
  ],
  [
    "a file does not parse",
    { before: [a], files: { "app/more.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c\n" } },
    ["blocked comparison-error"],
  ],
  [
    "the build fails",
    { before: [a], after: [editedA], files: { "app/kustomization.yaml": "resources: [all.yaml, missing.yaml]\n" } },
    ["blocked comparison-error", "error build-fails"],
  ],
])("%s", async (_, commit, expected) => {
  expect(await check(commit)).toEqual(expected);
});

test.each([
  ["ServerSideApply=true", ["blocked comparison-error", "update widgets.example.com later", "update w later", "error apply-fails", waits]],
  ["ServerSideApply=false", ["may-stay-out-of-sync changed", "update widgets.example.com", "update w"]],
])("a field is added to a CRD and to its object at once, with %s", async (option, expected) => {
  const createObjects = (spec: Json): readonly Manifest[] => {
    const properties = Object.fromEntries(Object.keys(spec).map((key) => [key, { type: "string" }]));
    const schema = { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } } };
    const versions = [{ name: "v1", served: true, storage: true, schema }];
    const definition = { group: "example.com", scope: "Namespaced", names: { kind: "Widget", plural: "widgets" }, versions };
    return [
      createManifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "widgets.example.com", { spec: definition }),
      createManifest("example.com/v1", "Widget", "w", { spec }),
    ];
  };
  const [before, after] = [createObjects({ shape: "round" }), createObjects({ shape: "round", colour: "red" })];
  expect(
    (await check({ before, after, spec: withOptions(option), project: { clusterResourceWhitelist: [{ group: "*", kind: "*" }] } })).filter(
      (line) => !/^information (?!deferred)/.test(line),
    ),
  ).toEqual(expected);
});

test.each([
  ["ServerSideDiff=true", "blocked comparison-error"],
  ["ServerSideDiff=false", syncs],
])("a client-side apply replaces value with valueFrom, with %s", async (option, verdict) => {
  const createDeployment = (variable: Json): Manifest => {
    const labels = { app: "web" };
    const containers = [{ name: "web", image: "web:1", env: [{ name: "REGION", ...variable }] }];
    const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
    return createManifest("apps/v1", "Deployment", "web", { spec });
  };
  const application = createApplication();
  const metadata = { ...application.metadata, annotations: { "argocd.argoproj.io/compare-options": option } };
  const lines = await check({
    before: [createDeployment({ value: "north" })],
    after: [createDeployment({ valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } })],
    files: { "argo/app.yaml": print({ ...application, metadata }) },
  });
  expect(lines[0]).toBe(verdict);
  expect(lines.includes("error apply-fails")).toBe(verdict !== syncs);
});

test("a role that Argo CD wrote under its second field manager name is its own", async () => {
  const createRole = (verb: string): Manifest =>
    createManifest("rbac.authorization.k8s.io/v1", "Role", "reader", { rules: [{ apiGroups: [""], resources: ["pods"], verbs: [verb] }] });
  const live = toLive(createRole("get"), "shop");
  const managedFields = Object.entries({ "argocd-controller": "Apply", "argocd-application-controller": "Update" }).map(
    ([manager, operation]) => ({ manager, operation, apiVersion: live.apiVersion, fieldsType: "FieldsV1", fieldsV1: { "f:rules": {} } }),
  );
  const metadata = { ...live.metadata, managedFields };
  const commit = { before: [createRole("get")], after: [createRole("list")], otherLiveObjects: [{ ...live, metadata }] };
  expect(await check({ ...commit, spec: withOptions("ServerSideApply=true") })).toEqual([syncs, "update reader"]);
});

test("an object that no sync touches keeps its live state", async () => {
  const commit = { before: [a], otherLiveObjects: [{ ...toLive(a, "shop"), data: { level: "debug" } }], spec: ignoresA };
  const { tree, cluster } = setUp(commit);
  const { session, open } = startSession(tree, { cluster });
  open("app/all.yaml", tree["app/all.yaml"] ?? "");
  await session.waitForLiveReads("app/all.yaml");
  const [plan] = await session.getPlans("app/all.yaml", { states: true });
  session.dispose();
  expect(valueAt(plan?.objects[0]?.states?.after?.object, "data", "level")).toBe("debug");
});

test("an Application is rendered as it will be stored", async () => {
  const source = { repoURL: "https://git.example.com/acme/fleet.git", path: "app" };
  const liveApplication = toLive(createApplication());
  // Somebody has set the exclusion in the cluster, so a client-side apply keeps it.
  const spec = { ...(liveApplication.spec as Json), source: { ...source, directory: { exclude: "more.yaml" } } };
  const status = { resources: [{ version: "v1", kind: "ConfigMap", namespace: "shop", name: "a" }] };
  expect(
    await check({ before: [a], files: { "app/more.yaml": print(b) }, otherLiveObjects: [{ ...liveApplication, spec, status }] }),
  ).toEqual([noSync]);
});

test("a null in valuesObject that a client-side apply drops is reported", async () => {
  const source = { repoURL: "https://charts.example.com", chart: "web", targetRevision: "1.0.0" };
  const newSpec = { source: { ...source, helm: { valuesObject: { limits: { cpu: null } } } } };
  expect(await check({ before: [], spec: { source }, newSpec })).toContain("warning null-value");
});

test("renaming an Application without a finalizer is quiet", async () => {
  const rootSpec = { source: { repoURL: "https://git.example.com/acme/fleet.git", path: "argo" } };
  const resources = [{ group: "argoproj.io", version: "v1alpha1", kind: "Application", namespace: "argocd", name: "shop" }];
  const commit = {
    before: [a],
    files: { "argo/app.yaml": print(createApplication({}, "store")), "root.yaml": print(createApplication(rootSpec, "root")) },
    otherLiveObjects: [toLive(createApplication(), "root"), { ...toLive(createApplication(rootSpec, "root")), status: { resources } }],
  };
  expect(await check(commit, "root")).toEqual([syncs, "create store", "delete shop"]);
  // The object gets the new tracking annotation.
  expect(await check(commit, "store")).toEqual([syncs, "update a"]);
});

test("text and Markdown state the verdict, and diff finds nothing in an untouched Application", async () => {
  const blocked = { before: [a], after: [] };
  expect((await run(blocked, "check -R -f .")).stdout).toContain("\nSync is blocked: shop\n");
  expect((await run(blocked, "check -R -f . -o markdown")).stdout).toMatch(/\*\*Sync is blocked:\*\* .*shop/);
  expect(await run({ before: [a, hook()] }, "diff -R -f .")).toMatchObject({ code: 0, stdout: "" });
});

test.each<[Commit, string, readonly string[]]>([
  [{ before: [a, config("b", "info", { "sync-options": "Force=true,Replace=true" })] }, "No sync starts: shop", []],
  [{ before: [a], after: [editedA], spec: ignoresA }, "No sync starts: shop", ["ignored-edit"]],
  [{ before: [a, b], after: [editedA, editedB], spec: ignoresA }, "Syncs: shop", []],
  [{ before: [a], project: { namespaceResourceWhitelist: [] } }, "Sync is blocked: shop", ["project-refuses"]],
  [{ before: [a, b], after: [a], spec: { syncPolicy: { automated: {} } } }, "Stays OutOfSync: shop", ["removes-object"]],
])("the editor gives the same verdict %#", async (commit, verdict, codes) => {
  const { tree, cluster } = setUp(commit);
  const { session, open } = startSession(tree, { cluster });
  open("app/all.yaml", tree["app/all.yaml"] ?? "");
  await session.waitForLiveReads("app/all.yaml");
  const [status, findings] = [await session.getStatus("app/all.yaml"), await session.getDiagnostics("app/all.yaml")];
  session.dispose();
  expect(status?.tooltip).toContain(verdict);
  expect(status?.icon === "unchanged").toBe(verdict.startsWith("No sync") && codes.length === 0);
  expect(findings.map(({ code }) => code)).toEqual(codes);
});
