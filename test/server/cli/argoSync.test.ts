/**
 * The verdict of an Application, and what it means for each object, in the command line and the editor.
 *
 * @module-tag slow
 */
import { expect, test } from "vitest";
import {
  findComparisonFailure,
  listSkippedPatternWarnings,
} from "../../../server/desiredState/deployers/argo/comparisonErrors.ts";
import { runSync } from "../../../server/desiredState/deployers/argo/sync/syncDecision.ts";
import { toControllerObject } from "../../../server/desiredState/deployers/deployer.ts";
import type { ApplyStep } from "../../../server/desiredState/deployers/unitRun.ts";
import { fromPlainJson, valueAt } from "../../../shared/fieldpath/value.ts";
import {
  brokenConfig,
  type Commit,
  check,
  claim,
  config,
  createApplication,
  createManifest,
  createProject,
  hook,
  type Json,
  type Manifest,
  print,
  run,
  setUp,
  toLive,
} from "../../support/argoCommit.ts";
import { startSession } from "../../support/session.ts";

const a = config("a");
const b = config("b");
const editedA = config("a", "debug");
const editedB = config("b", "debug");
const ignoresA = { ignoreDifferences: [{ kind: "ConfigMap", name: "a", jsonPointers: ["/data/level"] }] };
const withOptions = (...syncOptions: readonly string[]): Json => ({
  syncPolicy: { automated: { prune: true }, syncOptions },
});
const withOwner = (object: Manifest) => ({
  ...object,
  metadata: { ...object.metadata, ownerReferences: [{ kind: "Database", name: "db" }] },
});
const untrackedA = JSON.parse(JSON.stringify(toLive(a)).replace("kubectl-client-side-apply", "argocd-controller"));
const withInstanceLabel = (object: Manifest) => ({
  ...object,
  metadata: { ...object.metadata, labels: { "app.kubernetes.io/instance": "shop" } },
});
const toResource = (name: string, status?: string): Json => ({
  version: "v1",
  kind: "ConfigMap",
  namespace: "shop",
  name,
  status,
});
const inWave = (wave: number): Json => ({ "sync-wave": String(wave) });
const syncs = "syncs changed";
const noSync = "no-sync unchanged";
const failsApply = "blocked apply-error";
const deletion = "warning removes-object";
const keeping = "information removes-object";
const waits = "information deferred-apply";
const invalid = "error invalid-field";

test.each<[string, Commit, readonly string[]]>([
  [
    "nothing changes",
    { before: [a, hook(), config("b", "info", { "sync-options": "Force=true,Replace=true" })] },
    [noSync],
  ],
  ["an object changes", { before: [a, b], after: [editedA, b] }, [syncs, "update a"]],
  [
    "it is synced by hand",
    { before: [a], after: [editedA], spec: { syncPolicy: {} } },
    [`${syncs} manual`, "update a"],
  ],
  [
    "only an ignored field changes",
    { before: [a], after: [editedA], spec: ignoresA },
    [noSync, "update a later", "warning ignored-edit"],
  ],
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
    {
      before: [a],
      after: [editedA, claim({ hook: "PreSync" })],
      otherLiveObjects: [toLive(claim({ hook: "PreSync" }), "shop")],
    },
    [syncs, "update a", "replace data", "warning existing-hook"],
  ],
  [
    "a failure stops later waves, but not its own or the pruning",
    { before: [a, b, claim()], after: [editedA, config("b", "debug", inWave(1)), brokenConfig()] },
    [failsApply, "update a", "update b later", "fail Not_A_Name", "delete data", waits, invalid, deletion],
  ],
  [
    "the retries of a failed sync prune one wave after another",
    { before: [claim(), config("b", "info", inWave(1)), config("c", "info", inWave(2))], after: [brokenConfig()] },
    [failsApply, "fail Not_A_Name", "delete data", "delete b", "delete c", invalid, deletion],
  ],
  [
    "without a retry, only the highest wave is pruned",
    {
      before: [claim(), config("b", "info", inWave(1))],
      after: [brokenConfig()],
      spec: { syncPolicy: { automated: { prune: true }, retry: {} } },
    },
    [failsApply, "fail Not_A_Name", "delete data later", "delete b", waits, invalid, deletion],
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
  [
    "nothing is left",
    { before: [a], after: [], status: { resources: [toResource("a", "Synced")] } },
    ["blocked would-empty", "delete a later", "warning deferred-apply", deletion],
  ],
  [
    "nothing is left but an object that has copied a tracking annotation",
    {
      before: [a],
      after: [],
      otherLiveObjects: [{ ...toLive(a, "shop"), metadata: { ...toLive(a, "shop").metadata, name: "copy" } }],
      status: { resources: [toResource("a", "Synced"), toResource("copy")] },
    },
    [syncs, "delete a", deletion],
  ],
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
  [
    "a claim becomes a hook",
    { before: [a, claim()], after: [a, claim({ hook: "PreSync" })] },
    [syncs, "replace data", "warning existing-hook"],
  ],
  [
    "Prune=false does not protect a claim that becomes a hook",
    {
      before: [a, claim({ "sync-options": "Prune=false" })],
      after: [a, claim({ hook: "PreSync", "sync-options": "Prune=false" })],
    },
    [syncs, "replace data", "warning existing-hook"],
  ],
  [
    "a misspelt hook phase prunes the object",
    { before: [a, claim()], after: [a, claim({ hook: "Presync" })] },
    [syncs, "delete data", "warning deployer-option", deletion],
  ],
  ["Skip keeps it", { before: [a, claim()], after: [a, claim({ hook: "Skip" })] }, [noSync]],
  [
    "a removed object has an owner",
    { before: [a, claim()], after: [a], otherLiveObjects: [withOwner(toLive(claim(), "shop"))] },
    [noSync, keeping],
  ],
  [
    "an object has generateName",
    { before: [a], after: [editedA, { ...b, metadata: { generateName: "b-" } } as never] },
    [failsApply, "update a later", "create  later", "error generate-name", waits, "information generate-name"],
  ],
  [
    "neither the object nor the destination has a namespace",
    { before: [], after: [a], newSpec: { destination: { server: "https://kubernetes.default.svc" } } },
    [failsApply, "fail a", "error namespace-required"],
  ],
  [
    "an object has lost its tracking annotation",
    { before: [a], otherLiveObjects: [untrackedA], version: "v3.2.11" },
    [syncs, "update a"],
  ],
  [
    "an object lacks the tracking annotation, but has the label that charts set",
    { before: [withInstanceLabel(a)], otherLiveObjects: [toLive(withInstanceLabel(a))], version: "v3.2.11" },
    [noSync],
  ],
  [
    "the project is missing",
    { before: [a], newSpec: { project: "taem" } },
    ["blocked project", "error project-refuses"],
  ],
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
  [
    "the project has the repository",
    { before: [a], project: { sourceRepos: ["https://git.example.com/acme/*"] } },
    [noSync],
  ],
  [
    "the commit forbids a kind",
    {
      before: [a],
      after: [editedA],
      files: {
        "argo/project.yaml": print(createProject({ namespaceResourceBlacklist: [{ group: "", kind: "ConfigMap" }] })),
      },
    },
    ["blocked project", "update a later", "error project-refuses", waits],
  ],
  [
    "a file does not parse",
    { before: [a], files: { "app/more.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c\n" } },
    ["blocked comparison-error", "error build-fails"],
  ],
  [
    "the build fails",
    { before: [a], after: [editedA], files: { "app/kustomization.yaml": "resources: [all.yaml, missing.yaml]\n" } },
    ["blocked comparison-error", "error build-fails"],
  ],
])("%s", async (_, commit, expected) => {
  expect(await check(commit)).toEqual(expected);
});

function createWidgetObjects(spec: Json): readonly [definition: Manifest, widget: Manifest] {
  const properties = Object.fromEntries(Object.keys(spec).map((key) => [key, { type: "string" }]));
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } } };
  const versions = [{ name: "v1", served: true, storage: true, schema }];
  const definition = {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions,
  };
  return [
    createManifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "widgets.example.com", { spec: definition }),
    createManifest("example.com/v1", "Widget", "w", { spec }),
  ];
}

test.each([
  [
    "ServerSideApply=true",
    ["blocked comparison-error", "update widgets.example.com later", "update w later", "error apply-fails", waits],
  ],
  ["ServerSideApply=false", ["may-stay-out-of-sync changed", "update widgets.example.com", "update w"]],
])(
  "the sync of a field that is added to a CRD and to its object at once is predicted with %s",
  async (option, expected) => {
    const before = createWidgetObjects({ shape: "round" });
    const after = createWidgetObjects({ shape: "round", colour: "red" });
    expect(
      (
        await check({
          before,
          after,
          spec: withOptions(option),
          project: { clusterResourceWhitelist: [{ group: "*", kind: "*" }] },
        })
      ).filter((line) => !/^information (?!deferred)/.test(line)),
    ).toEqual(expected);
  },
);

test.each([
  [
    "ServerSideApply=true",
    true,
    ["blocked comparison-error", "update a later", "fail w", waits, "error unknown-field"],
  ],
  ["ServerSideApply=true", false, [syncs, "update a", "fail w later", "warning unknown-field"]],
  ["ServerSideApply=false", true, [syncs, "update a", "fail w later", "warning unknown-field"]],
])(
  "an unknown field in an object with hook: Skip is judged under %s (exists: %s)",
  async (option, exists, expected) => {
    const [definition, widget] = createWidgetObjects({ shape: "round" });
    const skipped = createManifest("example.com/v1", "Widget", "w", { spec: { shap: "round" } }, { hook: "Skip" });
    const commit = {
      before: [a, definition, ...(exists ? [widget] : [])],
      after: [editedA, definition, skipped],
      spec: withOptions(option),
    };
    const lines = await check({ ...commit, project: { clusterResourceWhitelist: [{ group: "*", kind: "*" }] } });
    expect(lines.filter((line) => !line.includes(definition.metadata.name))).toEqual(expected);
  },
);

test.each([
  ["ServerSideDiff=true", "blocked comparison-error"],
  ["ServerSideDiff=false", syncs],
])(
  "replacing value with valueFrom in a client-side apply is blocked only by a server-side diff: %s",
  async (option, verdict) => {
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
  },
);

test.each([
  ["v3.5.1", "", syncs],
  [undefined, "", syncs],
  ["v3.6.7", "", "blocked comparison-error"],
  ["v3.6.7", "ServerSideDiff=false", syncs],
])(
  "from 3.6, ServerSideApply=true turns on server-side diff, which an immutable change fails despite Force: %s %s",
  async (version, option, verdict) => {
    const createFrozenConfig = (level: string): Manifest => ({
      ...config("a", level, { "sync-options": "Force=true,Replace=true" }),
      immutable: true,
    });
    const lines = await check({
      before: [createFrozenConfig("info")],
      after: [createFrozenConfig("debug")],
      spec: withOptions("ServerSideApply=true"),
      annotations: { "compare-options": option },
      ...(version && { version }),
    });
    expect(lines[0]).toBe(verdict);
  },
);

const localSource = { repoURL: "https://git.example.com/acme/fleet.git", path: "app" };
const chartFiles = { "app/Chart.yaml": "name: web\nversion: 1.0.0\n", "prod.yaml": "" };
const valuesSource = { repoURL: localSource.repoURL, ref: "values" };
const withSources = (...others: readonly Json[]): Partial<Commit> => ({
  newSpec: {
    sources: [
      { ...localSource, helm: { ignoreMissingValueFiles: true, valueFiles: ["$values/prod.yaml"] } },
      ...others,
    ],
  },
  files: chartFiles,
});
const withKustomize = (kustomize: Json, fields: string): Partial<Commit> => ({
  newSpec: { source: { ...localSource, kustomize } },
  files: { "app/kustomization.yaml": `resources: [all.yaml]\n${fields}\n` },
});
const team = { team: "core" };

test.each<[Partial<Commit>, string]>([
  [
    { newSpec: { destination: { server: "https://kubernetes.default.svc", name: "in-cluster" } } },
    "has both a name and a server",
  ],
  [
    { newSpec: { source: { ...localSource, helm: { releaseName: "a" }, directory: { recurse: true } } } },
    "both helm and directory",
  ],
  [
    {
      newSpec: { source: { ...localSource, helm: { releaseName: "a" } } },
      files: { ".git/config": `[remote "origin"]\n\turl = ${localSource.repoURL}\n` },
    },
    "app has no Chart.yaml",
  ],
  [{ newSpec: { source: { repoURL: "https://charts.example.com", chart: "web" } } }, "its chart has no targetRevision"],
  [{ newSpec: { source: { ...localSource, repoURL: "" } } }, "has an empty repoURL"],
  [{ newSpec: { source: { ...localSource, path: "" } } }, "has no path or chart"],
  [{ newSpec: { sources: [localSource, { repoURL: localSource.repoURL }] } }, "has no path or chart"],
  [withSources({ ...valuesSource, ref: "config" }), "none of its sources has this ref"],
  [withSources(valuesSource, valuesSource), "two of its sources have the same ref"],
  [withSources({ ...valuesSource, ref: "$values" }), "refuses this ref"],
  [
    withSources({ repoURL: "https://charts.example.com", chart: "web", targetRevision: "1.0.0", ref: "values" }),
    "this ref names a chart",
  ],
  [withKustomize({ commonLabels: team }, "commonLabels: {team: core}"), "or set forceCommonLabels"],
  [
    withKustomize({ commonLabels: team, labelWithoutSelector: true }, "labels: [{pairs: {team: web}}]"),
    "already sets team",
  ],
  [withKustomize({ commonLabels: team, labelIncludeTemplates: true }, ""), "needs labelWithoutSelector"],
  [withKustomize({ commonAnnotations: team }, "commonAnnotations: {team: web}"), "or set forceCommonAnnotations"],
  [{ files: { "app/more.yaml": "kind: ConfigMap\nmetadata: {name: c}\n" } }, "a document without apiVersion"],
  [{ files: { "app/more.yaml": "apiVersion: v1\nkind: ConfigMap\ndata: {}\n" } }, "a document without metadata.name"],
])("Argo CD refuses %j", async (change, message) => {
  const { code, stdout } = await run({ before: [a], ...change }, "check -R -f .");
  expect(stdout).toContain(message);
  expect(stdout).toContain("Sync is blocked: shop");
  expect(code).toBe(1);
});

test("values from another revision of the chart's repository are not taken for granted", async () => {
  const { stdout } = await run(
    { before: [a], ...withSources({ ...valuesSource, targetRevision: "develop" }) },
    "check -R -f . -o json",
  );
  expect(stdout).toContain("are at the same commit");
});

const withPattern = (helm: Json = {}): Json => ({
  source: { ...localSource, helm: { valueFiles: ["envs/*.yaml"], ...helm } },
});
const withKustomizeVersion = { source: { ...localSource, kustomize: { version: "v5.4.3" } } };

test.each<[Json, string, Json, string | undefined]>([
  [withKustomizeVersion, "v3.2.11", {}, "argocd-cm does not register its kustomize.version"],
  [withKustomizeVersion, "v3.2.11", { "kustomize.path.v5.4.3": "/tools/kustomize" }, undefined],
  [withPattern(), "v3.2.11", {}, "Argo CD before 3.4 takes a pattern in valueFiles for a file name"],
  [withPattern(), "v3.4.0", {}, undefined],
  [withPattern({ ignoreMissingValueFiles: true }), "v3.2.11", {}, "Argo CD before 3.4 skips a pattern in valueFiles"],
  [withPattern({ ignoreMissingValueFiles: true }), "v3.4.0", {}, undefined],
])("the version and settings of Argo CD decide about the source of %j: %s with %j", (spec, version, data, reason) => {
  const settings = fromPlainJson({ metadata: { labels: { "app.kubernetes.io/version": version } }, data });
  const deployerConfig = { controller: toControllerObject(fromPlainJson(createApplication(spec))), settings };
  const unit = {
    name: "shop",
    steps: [],
    hasAllObjects: true,
    hasGaps: false,
    failsToBuild: false,
    isFromChart: false,
    now: 0,
  };
  expect(
    findComparisonFailure(deployerConfig, unit)?.decision?.reason ?? listSkippedPatternWarnings(deployerConfig)[0],
  ).toBe(reason);
});

test("a generated Application goes on pruning in its old project, if its set names one that does not exist", async () => {
  const ownerReferences = [{ kind: "ApplicationSet", name: "set" }];
  const live = toLive(createApplication());
  const resources = [a, claim()].map(({ kind, metadata }) => ({
    version: "v1",
    kind,
    namespace: "shop",
    name: metadata.name,
  }));
  const otherLiveObjects = [{ ...live, metadata: { ...live.metadata, ownerReferences }, status: { resources } }];
  const lines = await check({ before: [a, claim()], after: [a], newSpec: { project: "team" }, otherLiveObjects });
  expect(lines.slice(0, 2)).toEqual(["blocked project", "maybe delete data"]);
});

test.each<[string, string, Json, string, readonly string[]]>([
  ["a pre-release", "v1.0.0-rc.1", {}, "1", ["stays-out-of-sync", "never", "never"]],
  ["a short commit", "3f9c2ab", {}, "1", ["stays-out-of-sync", "never", "never"]],
  ["a tag that has moved", "v1.0.0", {}, "2", ["syncs", "now", "now"]],
  ["a branch", "main", { selfHeal: true }, "1", ["syncs", "now", "now"]],
  ["a tag with selfHeal", "v1.0.0", { selfHeal: true }, "1", ["syncs", "now", "never"]],
])(
  "whether drift is corrected and a hook runs depends on the sync policy and revision: %s",
  (_, targetRevision, automated, revision, expected) => {
    const source = { ...localSource, targetRevision };
    const application = createApplication({ source, syncPolicy: { automated } });
    const status = {
      sync: { revision },
      operationState: { phase: "Succeeded", syncResult: { source, revision: "1" } },
    };
    const steps = (["member", "hook"] as const).map((role): ApplyStep => {
      const annotations = fromPlainJson(role === "hook" ? hook().metadata.annotations : {});
      const flags = {
        differsAfterApply: false,
        differsAfterOwnSync: false,
        hasHookAnnotation: role === "hook",
        hasIgnoredEdit: false,
      };
      return {
        ...{
          role,
          object: { apiVersion: "v1", kind: "ConfigMap", namespace: "shop", name: role },
          action: "update",
          exists: true,
        },
        ...{
          isUncertain: false,
          mayHaveDrifted: false,
          hasCorrectedDrift: false,
          isKindMissing: false,
          sharedWith: undefined,
        },
        facts: { ...flags, state: "differs", isNamespaced: true, annotations },
        getLiveObject: () => undefined,
      };
    });
    const { decision, getTiming } = runSync(
      {
        controller: toControllerObject(fromPlainJson(application)),
        liveController: fromPlainJson({ ...application, status }),
      },
      { name: "shop", steps, hasAllObjects: true, hasGaps: false, failsToBuild: false, isFromChart: false, now: 0 },
    );
    expect([decision?.verdict, ...steps.map((step) => getTiming(step)?.when)]).toEqual(expected);
  },
);

test("empty options of another source type are no error", async () => {
  expect(
    (await check({ before: [a], newSpec: { source: { ...localSource, helm: {}, directory: { recurse: true } } } }))[0],
  ).toBe(noSync);
});

function checkRemovedChild(claimStatus: Json, files: Readonly<Record<string, string>> = {}) {
  const rootSpec = { source: { ...localSource, path: "argo" } };
  const child = toLive(createApplication({}, "old"), "root");
  const claimEntry = { version: "v1", kind: "PersistentVolumeClaim", namespace: "shop", name: "data", ...claimStatus };
  const resources = ["shop", "old"].map((name) => ({
    group: "argoproj.io",
    version: "v1alpha1",
    kind: "Application",
    namespace: "argocd",
    name,
  }));
  const otherLiveObjects = [
    {
      ...child,
      metadata: { ...child.metadata, finalizers: ["resources-finalizer.argocd.argoproj.io"] },
      status: { resources: [claimEntry] },
    },
    toLive(claim(), "old"),
    { ...toLive(createApplication(rootSpec, "root")), status: { resources } },
  ];
  return check(
    { before: [a], files: { "root.yaml": print(createApplication(rootSpec, "root")), ...files }, otherLiveObjects },
    "root",
  );
}

test("deleting a child Application waits for Delete=confirm", async () => {
  const lines = await checkRemovedChild({ requiresDeletionConfirmation: true });
  expect(lines).toEqual(expect.arrayContaining(["stays-out-of-sync changed", "delete old", "maybe delete data"]));
});

test("a role that Argo CD wrote under its second field manager name is its own", async () => {
  const createRole = (verb: string): Manifest =>
    createManifest("rbac.authorization.k8s.io/v1", "Role", "reader", {
      rules: [{ apiGroups: [""], resources: ["pods"], verbs: [verb] }],
    });
  const live = toLive(createRole("get"), "shop");
  const managedFields = Object.entries({ "argocd-controller": "Apply", "argocd-application-controller": "Update" }).map(
    ([manager, operation]) => ({
      manager,
      operation,
      apiVersion: live.apiVersion,
      fieldsType: "FieldsV1",
      fieldsV1: { "f:rules": {} },
    }),
  );
  const metadata = { ...live.metadata, managedFields };
  const commit = {
    before: [createRole("get")],
    after: [createRole("list")],
    otherLiveObjects: [{ ...live, metadata }],
  };
  expect(await check({ ...commit, spec: withOptions("ServerSideApply=true") })).toEqual([syncs, "update reader"]);
});

test("an object that no sync touches keeps its live state", async () => {
  const commit = {
    before: [a],
    otherLiveObjects: [{ ...toLive(a, "shop"), data: { level: "debug" } }],
    spec: ignoresA,
  };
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
    await check({
      before: [a],
      files: { "app/more.yaml": print(b) },
      otherLiveObjects: [{ ...liveApplication, spec, status }],
    }),
  ).toEqual([noSync]);
});

test("automation that somebody switched off in the cluster stays off", async () => {
  const live = toLive(createApplication());
  const spec = { ...(live.spec as Json), syncPolicy: { automated: { prune: true, enabled: false } } };
  const status = {
    resources: ["a", "b"].map((name) => ({ version: "v1", kind: "ConfigMap", namespace: "shop", name })),
  };
  const lines = await check({ before: [a, b], after: [a], otherLiveObjects: [{ ...live, spec, status }] });
  expect(lines).toEqual(["stays-out-of-sync changed manual", keeping]);
});

test("a null in valuesObject that a client-side apply drops is reported", async () => {
  const source = { repoURL: "https://charts.example.com", chart: "web", targetRevision: "1.0.0" };
  const newSpec = { source: { ...source, helm: { valuesObject: { limits: { cpu: null } } } } };
  expect(await check({ before: [], spec: { source }, newSpec })).toContain("warning null-value");
});

test("renaming an Application without a finalizer is quiet", async () => {
  const rootSpec = { source: { repoURL: "https://git.example.com/acme/fleet.git", path: "argo" } };
  const resources = [
    { group: "argoproj.io", version: "v1alpha1", kind: "Application", namespace: "argocd", name: "shop" },
  ];
  const commit = {
    before: [a],
    files: {
      "argo/app.yaml": print(createApplication({}, "store")),
      "root.yaml": print(createApplication(rootSpec, "root")),
    },
    otherLiveObjects: [
      toLive(createApplication(), "root"),
      { ...toLive(createApplication(rootSpec, "root")), status: { resources } },
    ],
  };
  expect(await check(commit, "root")).toEqual([syncs, "create store", "delete shop"]);
  // The object gets the new tracking annotation.
  expect(await check(commit, "store")).toEqual([syncs, "update a"]);
});

test("what a child Application deployed stays while its parent is blocked", async () => {
  const lines = await checkRemovedChild(
    {},
    { "argo/typed.yaml": print({ ...b, metadata: { name: "b", labels: { version: 2 } } }) },
  );
  expect(lines).toEqual(expect.arrayContaining([failsApply, "delete old later", "delete data later"]));
});

test("an Application without pruning ends Synced if another one takes its removed object over", async () => {
  const files = {
    "argo/store.yaml": print(createApplication({ source: { ...localSource, path: "store" } }, "store")),
    "store/b.yaml": print(b),
  };
  expect(await check({ before: [a, b], after: [a], spec: { syncPolicy: { automated: {} } }, files })).toEqual([noSync]);
});

test("text and Markdown state the verdict, and diff finds nothing in an untouched Application", async () => {
  const blocked = { before: [a], after: [], status: { resources: [toResource("a", "Synced")] } };
  expect((await run(blocked, "check -R -f .")).stdout).toContain("\nSync is blocked: shop\n");
  expect((await run(blocked, "check -R -f . -o markdown")).stdout).toMatch(/\*\*Sync is blocked:\*\* .*shop/);
  expect(await run({ before: [a, hook()] }, "diff -R -f .")).toMatchObject({ code: 0, stdout: "" });
});

test.each<[Commit, string, readonly string[]]>([
  [{ before: [a, config("b", "info", { "sync-options": "Force=true,Replace=true" })] }, "No sync starts: shop", []],
  [{ before: [a], after: [editedA], spec: ignoresA }, "No sync starts: shop", ["ignored-edit"]],
  [{ before: [a, b], after: [editedA, editedB], spec: ignoresA }, "Syncs: shop", []],
  [{ before: [a], project: { namespaceResourceWhitelist: [] } }, "Sync is blocked: shop", ["project-refuses"]],
  [
    { before: [a, b], after: [a], spec: { syncPolicy: { automated: {} } } },
    "Stays OutOfSync: shop",
    ["removes-object"],
  ],
])("the editor gives the same verdict %#", async (commit, verdict, codes) => {
  const { tree, cluster } = setUp(commit);
  const { session, open } = startSession(tree, { cluster });
  open("app/all.yaml", tree["app/all.yaml"] ?? "");
  await session.waitForLiveReads("app/all.yaml");
  const status = await session.getStatus("app/all.yaml");
  const findings = await session.getDiagnostics("app/all.yaml");
  session.dispose();
  expect(status?.tooltip).toContain(verdict);
  expect(status?.icon === "unchanged").toBe(verdict.startsWith("No sync") && codes.length === 0);
  expect(findings.map(({ code }) => code)).toEqual(codes);
});

test("a change in the cluster that starts no sync, and that the next one undoes, is still reported", async () => {
  const changedA = { ...toLive(a, "shop"), data: { level: "debug" } };
  expect(await check({ before: [a], spec: ignoresA, otherLiveObjects: [changedA] })).toEqual([
    noSync,
    "information takes-over",
  ]);
});

test.each([
  ["v2.14.0", ["delete b", deletion]],
  ["v3.2.11", []],
])("an object that only Helm's instance label marks, under Argo CD %s", async (version, effects) => {
  const labelled = { ...b, metadata: { ...b.metadata, labels: { "app.kubernetes.io/instance": "shop" } } };
  const commit = { before: [a, labelled], after: [editedA], otherLiveObjects: [toLive(labelled)], version };
  expect(await check(commit)).toEqual([syncs, "update a", ...effects]);
});

test("a key that leaves stringData starts a sync, although the last report says Synced", async () => {
  const createSecret = (stringData: Json): Manifest => createManifest("v1", "Secret", "login", { stringData });
  const before = createSecret({ user: "shop", old: "example" });
  const commit = {
    before: [before],
    after: [createSecret({ user: "shop" })],
    otherLiveObjects: [
      { ...toLive(before, "shop"), stringData: undefined, data: { user: btoa("shop"), old: btoa("example") } },
    ],
    status: { resources: [{ version: "v1", kind: "Secret", namespace: "shop", name: "login", status: "Synced" }] },
  };
  expect((await check(commit))[0]).toBe(syncs);
});
