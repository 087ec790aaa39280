/**
 * `--fail-on data-loss` stops a change after which nothing accounts for a claim, whatever was not rendered, and passes
 * the others.
 *
 * @module-tag kubectl
 */
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import {
  application,
  clusterWith,
  fluxKustomization,
  type Manifest,
  repositoryUrl,
  toYaml,
} from "../../../support/environments.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { configMap, printObjects } from "../../../support/linkedObjects.ts";
import { createHistory, openEditor, type Tree } from "../../../support/reviewedHistory.ts";

type Files = Readonly<Record<string, string>>;

/** Lists the objects whose loss is reported, and holds the exit code to that. */
async function listLosses(tree: Files, change: Tree, folder = "."): Promise<readonly string[]> {
  const { code, stdout } = await cli(
    `check -R -f ${folder} --base HEAD --changed-since HEAD --fail-on data-loss -o json`,
    {
      cwd: createHistory(tree, change).root,
      variables: { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) },
    },
  );
  const { findings }: JsonReport = JSON.parse(stdout);
  const losses = findings
    .filter(({ dataLoss }) => dataLoss)
    .map(({ message }) => /PersistentVolumeClaim (\S+)/.exec(message)?.[1] ?? message);
  expect(findings.filter(({ severity }) => severity === "error")).toEqual([]);
  expect(code).toBe(losses.length > 0 ? 1 : 0);
  return losses;
}

function printClaim(name = "data", metadata: object = {}): string {
  const spec = {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "fast",
    resources: { requests: { storage: "1Gi" } },
  };
  return toYaml({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name, ...metadata }, spec });
}

function withFinalizer(manifest: Manifest): object {
  return { ...manifest, metadata: { ...manifest.metadata, finalizers: ["resources-finalizer.argocd.argoproj.io"] } };
}

const settings = printObjects(configMap("settings"));
const remoteBase = "https://git.example.com/other/base";
const remotePatch = { patch: '[{"op": "add", "path": "/spec/replicas", "value": 2}]', target: { kind: "Deployment" } };
const kustomize = (resources: readonly string[], fields: object = {}): string => toYaml({ resources, ...fields });

describe.each<[string, string, readonly string[], object]>([
  [
    "Argo CD beside a chart",
    "argo",
    [],
    { helmCharts: [{ name: "cache", version: "1.0.0", repo: "https://charts.example.com" }] },
  ],
  ["Flux beside a patched remote base", "flux", [remoteBase], { patches: [remotePatch] }],
  ["Flux with a remote component", "flux", [], { components: [remoteBase] }],
])("%s that was not fetched", (_, tool, remotes, fields) => {
  const build = (resources: readonly string[], more: object = {}): Files => ({
    "db/kustomization.yaml": kustomize([...resources, ...remotes], { namespace: "shop", ...fields, ...more }),
  });
  const tree = {
    ...build(["claim.yaml", "settings.yaml"]),
    "db/claim.yaml": printClaim(),
    "db/settings.yaml": settings,
    "cluster/root.yaml": toYaml(tool === "argo" ? application("root", "apps") : fluxKustomization("root", "./apps")),
    "apps/other.yaml": printObjects(configMap("other")),
    "apps/db.yaml": toYaml(tool === "argo" ? withFinalizer(application("db", "db")) : fluxKustomization("db", "./db")),
  };
  const deleteClaim = {
    patch: toYaml({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, $patch: "delete" }),
  };

  test.each<[string, Tree]>([
    ["deleted", { ...build(["settings.yaml"]), "db/claim.yaml": undefined }],
    ["unlisted", build(["settings.yaml"])],
    ["renamed", { "db/claim.yaml": printClaim("orders") }],
    ["moved to another namespace", build(["claim.yaml", "settings.yaml"], { namespace: "store" })],
    ["given a prefix", build(["claim.yaml", "settings.yaml"], { namePrefix: "new-" })],
    ["deleted by a patch", build(["claim.yaml", "settings.yaml"], { patches: [deleteClaim] })],
  ])("loses a claim that is %s", async (_, change) => {
    expect(await listLosses(tree, change)).toEqual(["shop/data"]);
  });

  test("loses a claim that is removed with its unit, and may lose those of an unknown chart", async () => {
    const chartLosses = "helmCharts" in fields ? [expect.stringContaining("may delete the PVCs of release cache")] : [];
    expect(await listLosses(tree, { "apps/db.yaml": undefined })).toEqual(["shop/data", ...chartLosses]);
  });

  test.each<[string, Tree]>([
    ["a ConfigMap is deleted", { ...build(["claim.yaml"]), "db/settings.yaml": undefined }],
    [
      "the claim's file is renamed",
      { ...build(["pvc.yaml", "settings.yaml"]), "db/claim.yaml": undefined, "db/pvc.yaml": printClaim() },
    ],
    ["the claim states its namespace", { "db/claim.yaml": printClaim("data", { namespace: "shop" }) }],
    ["the unit's file is renamed", { "apps/db.yaml": undefined, "apps/database.yaml": tree["apps/db.yaml"] }],
  ])("loses nothing if %s", async (_, change) => {
    expect(await listLosses(tree, change)).toEqual([]);
  });

  test("loses an operator's database", async () => {
    const spec = { instances: 1, storage: { size: "1Gi" } };
    const database = toYaml({
      apiVersion: "postgresql.cnpg.io/v1",
      kind: "Cluster",
      metadata: { name: "orders" },
      spec,
    });
    const losses = await listLosses({ ...tree, "db/claim.yaml": database }, build(["settings.yaml"]));
    expect(losses).toEqual([expect.stringContaining("may delete Cluster shop/orders")]);
  });

  test("loses the claims of a StatefulSet that is renamed, but not of one that is deleted", async () => {
    const printSet = (name: string): string => {
      const template = { metadata: { labels: { app: "db" } }, spec: { containers: [{ name: "main", image: "db:1" }] } };
      const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
      const spec = {
        selector: { matchLabels: { app: "db" } },
        template,
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec }],
      };
      return toYaml({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name }, spec });
    };
    const before = { ...tree, "db/claim.yaml": printSet("db") };
    expect(await listLosses(before, { "db/claim.yaml": printSet("orders") })).toEqual([
      expect.stringContaining("StatefulSet shop/db"),
    ]);
    expect(await listLosses(before, build(["settings.yaml"]))).toEqual([]);
  });

  test("follows the project config's exemption", async () => {
    const config = 'paths:\n- path: "**"\n  dataKinds: {PersistentVolumeClaim: false}\n';
    expect(await listLosses({ ...tree, ".field-ownership.yaml": config }, build(["settings.yaml"]))).toEqual([]);
    expect(await listLosses(tree, { ...build(["settings.yaml"]), ".field-ownership.yaml": config })).toEqual([
      "shop/data",
    ]);
  });

  test("keeps a claim that is protected from pruning", async () => {
    const annotations = {
      "argocd.argoproj.io/sync-options": "Prune=false",
      "kustomize.toolkit.fluxcd.io/prune": "disabled",
    };
    expect(
      await listLosses({ ...tree, "db/claim.yaml": printClaim("data", { annotations }) }, build(["settings.yaml"])),
    ).toEqual([]);
  });
});

describe("a removed Flux Kustomization", () => {
  const database = { "db/claim.yaml": printClaim("data", { namespace: "shop" }), "db/settings.yaml": settings };
  const unit = toYaml(fluxKustomization("db", "./db"));
  const below = (fields: object, rootSpec: object = {}): Files => ({
    ...database,
    "cluster/root.yaml": toYaml(fluxKustomization("root", "./apps", rootSpec)),
    "apps/kustomization.yaml": kustomize(["db.yaml", remoteBase], fields),
    "apps/db.yaml": unit,
  });
  const unlist = (fields: object): Tree => ({ "apps/kustomization.yaml": kustomize([remoteBase], fields) });

  test.each([
    ["in part", {}],
    ["not at all", { components: [remoteBase] }],
  ])("takes its claim along, if its parent is built %s", async (_, fields) => {
    expect(await listLosses(below(fields), unlist(fields))).toEqual(["shop/data"]);
    expect(await listLosses(below(fields), unlist(fields), "apps")).toEqual(["shop/data"]);
  });

  test("stays if its parent does not prune", async () => {
    expect(await listLosses(below({}, { prune: false }), unlist({}))).toEqual([]);
  });

  test("that was applied by hand may take its claim along, in the editor too", async () => {
    const tree = { ...database, "cluster/db.yaml": unit };
    expect(await listLosses(tree, { "cluster/db.yaml": undefined })).toEqual(["shop/data"]);
    const editor = await openEditor(createHistory(tree, { "cluster/db.yaml": undefined }));
    expect(await editor.viewWith("data loss")).toContain("Possible data loss: PVC shop/data");
  });

  test.each<[string, Files, Tree]>([
    [
      "did not prune",
      { "cluster/db.yaml": toYaml(fluxKustomization("db", "./db", { prune: false })) },
      { "cluster/db.yaml": undefined },
    ],
    ["was a backup", { "backup/db.yaml": unit }, { "backup/db.yaml": undefined }],
    ["moves to another file", { "cluster/db.yaml": unit }, { "cluster/db.yaml": undefined, "cluster/all.yaml": unit }],
    [
      "was not listed",
      { ...below({}), "apps/kustomization.yaml": kustomize([remoteBase]) },
      { "apps/db.yaml": undefined },
    ],
  ])("loses nothing if it %s", async (_, tree, change) => {
    expect(await listLosses({ ...database, ...tree }, change)).toEqual([]);
  });
});

test.each([
  [{}, ["shop/data"]],
  [{ "helm.sh/resource-policy": "keep" }, []],
])(
  "a removed HelmRelease that was applied by hand follows its claim's annotations: %j",
  async (annotations, losses) => {
    const sourceRef = { kind: "GitRepository", name: "flux-system", namespace: "flux-system" };
    const tree = {
      "cluster/db.yaml": toYaml({
        apiVersion: "helm.toolkit.fluxcd.io/v2",
        kind: "HelmRelease",
        metadata: { name: "db", namespace: "shop" },
        spec: { interval: "1h", chart: { spec: { chart: "./db", sourceRef } } },
      }),
      "db/Chart.yaml": toYaml({ apiVersion: "v2", name: "db", version: "1.0.0" }),
      "db/values.yaml": JSON.stringify({ dns: "Default" }),
      "db/templates/claim.yaml": printClaim("data", { annotations }),
    };
    expect(await listLosses(tree, { "cluster/db.yaml": undefined })).toEqual(losses);
  },
);

describe("an Application that is generated for each folder", () => {
  function printSet(namespace: string, forEachCluster = false): string {
    const { spec } = application("", "{{ .path.path }}", { name: "in-cluster", namespace });
    const folders = {
      git: { repoURL: repositoryUrl, revision: "HEAD", directories: [{ path: "apps/*" }, { path: "infra/*" }] },
    };
    const generators = [forEachCluster ? { matrix: { generators: [folders, { clusters: {} }] } } : folders];
    const template = { metadata: { name: `${forEachCluster ? "{{ .name }}-" : ""}{{ .path.basename }}` }, spec };
    const metadata = { name: "all", namespace: "argocd" };
    return toYaml({
      apiVersion: "argoproj.io/v1alpha1",
      kind: "ApplicationSet",
      metadata,
      spec: { goTemplate: true, generators, template },
    });
  }
  const tree = {
    "apps/db/claim.yaml": printClaim(),
    "apps/web/settings.yaml": settings,
    "argo/set.yaml": printSet("{{ index .path.segments 0 }}"),
    "argo/root.yaml": toYaml(application("root", "argo")),
  };
  const move = { "apps/db/claim.yaml": undefined, "infra/db/claim.yaml": printClaim() };

  test("loses its claim if the folder's move changes the namespace, in the editor too", async () => {
    expect(await listLosses(tree, move)).toEqual(["apps/data"]);
    expect(await (await openEditor(createHistory(tree, move))).viewWith("data loss")).toContain(
      "Possible data loss: PVC apps/data",
    );
  });

  test("loses its claim with the folder, also if the clusters are not known", async () => {
    expect(
      await listLosses({ ...tree, "argo/set.yaml": printSet("shop", true) }, { "apps/db/claim.yaml": undefined }),
    ).toEqual(["shop/data"]);
  });

  test("keeps its claim if the namespace stays", async () => {
    expect(await listLosses({ ...tree, "argo/set.yaml": printSet("shop") }, move)).toEqual([]);
  });
});

test("a claim whose name has an unknown variable is lost with its file, and only then", async () => {
  const spec = { targetNamespace: "shop", postBuild: { substituteFrom: [{ kind: "Secret", name: "variables" }] } };
  const tree = {
    "cluster/db.yaml": toYaml(fluxKustomization("db", "./db", spec)),
    "db/claim.yaml": printClaim("$" + "{APP}-data"),
    "db/cache.yaml": printClaim("$" + "{APP}-cache"),
    "db/settings.yaml": settings,
  };
  expect(await listLosses(tree, { "db/claim.yaml": undefined })).toEqual(["shop/$" + "{APP}-data"]);
  expect(await listLosses(tree, { "db/settings.yaml": undefined })).toEqual([]);
});

test("a chart whose dependency was not fetched loses the claim of a deleted template", async () => {
  const dependencies = [{ name: "cache", version: "1.0.0", repository: "https://charts.example.com" }];
  const template = `{{- if .Values.dns }}\n${printClaim().replace('"data"', "{{ .Release.Name }}-data")}{{- end }}\n`;
  const tree = {
    "argo/db.yaml": toYaml(application("db", "chart")),
    "chart/Chart.yaml": toYaml({ apiVersion: "v2", name: "shop", version: "1.0.0", dependencies }),
    "chart/values.yaml": '{"dns": "None"}',
    "chart/templates/claim.yaml": template,
    "chart/templates/settings.yaml": settings,
  };
  expect(await listLosses(tree, { "chart/templates/claim.yaml": undefined })).toHaveLength(1);
  expect(
    await listLosses(tree, { "chart/templates/claim.yaml": undefined, "chart/templates/pvc.yaml": template }),
  ).toEqual([]);
});

describe("a unit of another cluster than the one that is read", () => {
  const tree = {
    "argo/db.yaml": toYaml(application("db", "db", { name: "production" })),
    "db/claim.yaml": printClaim(),
    "db/settings.yaml": settings,
  };
  const deleteClaim = { "db/claim.yaml": undefined };
  const acceptOtherTarget = { ".field-ownership.yaml": 'paths: [{path: "**", outOfScope: [other-target]}]\n' };

  test.each<[string, Files, Tree, string, number]>([
    ["may lose a deleted claim", tree, deleteClaim, "", 1],
    ["loses nothing with a ConfigMap", tree, { "db/settings.yaml": undefined }, "", 0],
    ["is left out by the flag", tree, deleteClaim, " --out-of-scope other-target", 0],
    ["is left out by the project config", { ...tree, ...acceptOtherTarget }, deleteClaim, "", 0],
  ])("%s", async (_, before, change, flags, expectedCode) => {
    const { code, stdout } = await cli(`check -R -f . --changed-since HEAD --fail-on data-loss${flags}`, {
      cwd: createHistory(before, change).root,
      client: clusterWith({}),
    });
    const isReported = /may delete PersistentVolumeClaim shop\/data.*It is in another cluster/.test(stdout);
    expect([code, isReported]).toEqual([expectedCode, expectedCode === 1]);
  });

  function printRemoteChart(isEnabled: boolean, size = "1Gi"): Files {
    const { spec, ...rest } = application("db", "db", { name: "production", namespace: "shop" });
    const helm = { valuesObject: { persistence: { enabled: isEnabled, size } } };
    const source = { repoURL: "https://charts.example.com", chart: "database", targetRevision: "1.2.3", helm };
    return { "argo/db.yaml": toYaml({ ...rest, spec: { ...(spec as object), source } }) };
  }

  test.each<[string, Files, Tree, readonly string[]]>([
    [
      "names a claim whose file can no longer be read",
      tree,
      { "db/claim.yaml": "\0GITCRYPT\0locked" },
      ["may delete PersistentVolumeClaim shop/data"],
    ],
    [
      "may lose the storage that its values switch off",
      printRemoteChart(true),
      printRemoteChart(false),
      ["may delete the PVCs of release db"],
    ],
    ["loses nothing if its volume grows", printRemoteChart(true), printRemoteChart(true, "2Gi"), []],
  ])("%s", async (_, before, change, losses) => {
    const { code, stdout } = await cli("check -R -f . --changed-since HEAD -o json", {
      cwd: createHistory(before, change).root,
      client: clusterWith({}),
    });
    const { findings }: JsonReport = JSON.parse(stdout);
    expect(findings.flatMap(({ dataLoss, message }) => (dataLoss ? message : []))).toEqual(
      losses.map((loss) => expect.stringContaining(loss)),
    );
    expect(code).toBe(losses.length);
  });
});

test("a claim that another cluster gains is lost all the same", async () => {
  const build = (resources: readonly string[]): string => kustomize([...resources, remoteBase], { namespace: "shop" });
  const tree = {
    "clusters/staging/apps.yaml": toYaml(fluxKustomization("apps", "./staging")),
    "clusters/prod/apps.yaml": toYaml(fluxKustomization("apps", "./prod")),
    "staging/kustomization.yaml": build(["../claim.yaml", "../settings.yaml"]),
    "prod/kustomization.yaml": build(["../settings.yaml"]),
    "claim.yaml": printClaim(),
    "settings.yaml": settings,
  };
  const change = {
    "staging/kustomization.yaml": tree["prod/kustomization.yaml"],
    "prod/kustomization.yaml": tree["staging/kustomization.yaml"],
  };
  expect(await listLosses(tree, change)).toEqual(["shop/data"]);
});
