/**
 * The gate judges a release by its deployer's object and its values while its chart is unknown.
 *
 * @module-tag slow
 */

import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import { application, fluxKustomization, toYaml } from "../../../support/environments.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { configMap, printObjects } from "../../../support/linkedObjects.ts";
import { createHistory, type Tree } from "../../../support/reviewedHistory.ts";

type Files = Readonly<Record<string, string>>;

async function review(tree: Files, change: Tree): Promise<JsonReport> {
  const { code, stdout } = await cli("check -R -f . --base HEAD --changed-since HEAD --fail-on data-loss -o json", {
    cwd: createHistory(tree, change).root,
    variables: { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) },
  });
  const report: JsonReport = JSON.parse(stdout);
  const { findings } = report;
  expect(findings.filter(({ severity }) => severity === "error")).toEqual([]);
  expect(code).toBe(findings.some(({ dataLoss }) => dataLoss) ? 1 : 0);
  return report;
}

async function listLosses(tree: Files, change: Tree): Promise<readonly string[]> {
  return (await review(tree, change)).findings.flatMap(({ dataLoss, message }) => (dataLoss ? message : []));
}

function listUnknownData({ units }: JsonReport) {
  return units
    .flatMap(({ notChecked }) => notChecked)
    .filter(({ reason }) => reason.includes("the data of release db is unknown"));
}

const chartsUrl = "https://charts.example.com";
const storage = { persistence: { enabled: true, size: "20Gi" } };
const noStorage = { persistence: { enabled: false, size: "20Gi" } };
const other = printObjects(configMap("other"));
const finalizers = ["resources-finalizer.argocd.argoproj.io"];

const chart = { spec: { chart: "database", version: "1.2.3", sourceRef: { kind: "HelmRepository", name: "charts" } } };

function printRelease(spec: object, name = "db"): string {
  return toYaml({
    apiVersion: "helm.toolkit.fluxcd.io/v2",
    kind: "HelmRelease",
    metadata: { name, namespace: "shop" },
    spec: { interval: "1h", chart, ...spec },
  });
}

describe("a HelmRelease", () => {
  const createTree = (spec: object): Files => ({
    "cluster/root.yaml": toYaml(fluxKustomization("root", "./units")),
    "units/other.yaml": other,
    "units/apps.yaml": toYaml(fluxKustomization("apps", "./apps")),
    "apps/source.yaml": toYaml({
      apiVersion: "source.toolkit.fluxcd.io/v1",
      kind: "HelmRepository",
      metadata: { name: "charts", namespace: "shop" },
      spec: { interval: "1h", url: chartsUrl },
    }),
    "apps/db.yaml": printRelease(spec),
  });
  const tree = createTree({ values: storage });
  const edit = (spec: object): Tree => ({ "apps/db.yaml": printRelease({ values: storage, ...spec }) });

  test.each<[string, Tree, string]>([
    ["it is removed", { "apps/db.yaml": undefined }, "the PVCs of release db: they go with HelmRelease shop/db"],
    [
      "it is renamed",
      { "apps/db.yaml": printRelease({ values: storage }, "orders") },
      "the PVCs of release db: they go with HelmRelease shop/db",
    ],
    ["its Kustomization is removed", { "units/apps.yaml": undefined }, "values of db ask for storage in persistence"],
    ["its release is renamed", edit({ releaseName: "orders" }), "the PVCs of release db: it is uninstalled first"],
    [
      "its target namespace changes",
      edit({ targetNamespace: "store" }),
      "the PVCs of release db: it is uninstalled first",
    ],
    ["its storage is switched off", edit({ values: noStorage }), "switch off the storage in persistence"],
  ])("may lose data if %s", async (_, change, text) => {
    const losses = await listLosses(tree, change);
    expect(losses).toEqual([expect.stringContaining(text)]);
    expect(losses[0]).toContain("--fetch");
  });

  test.each<[string, Tree]>([
    ["its volume grows", edit({ values: { persistence: { enabled: true, size: "30Gi" } } })],
    ["its release name is spelled out", edit({ releaseName: "db" })],
    ["its file is renamed", { "apps/db.yaml": undefined, "apps/database.yaml": tree["apps/db.yaml"] }],
    ["its values move to a Secret", edit({ values: {}, valuesFrom: [{ kind: "Secret", name: "db", optional: true }] })],
  ])("loses nothing if %s", async (_, change) => {
    expect(await listLosses(tree, change)).toEqual([]);
  });

  test("is reported at the value that switches its storage off", async () => {
    const print = (interval: string, isEnabled: boolean): string =>
      `${printRelease({}).replace(/^spec: .*\n/m, "")}spec:\n  interval: ${interval}\n  chart: ${JSON.stringify(chart)}\n  values:\n    persistence:\n      enabled: ${isEnabled}\n`;
    const change = { "apps/db.yaml": print("2h", false) };
    const [loss] = (await review({ ...tree, "apps/db.yaml": print("1h", true) }, change)).findings.filter(
      ({ dataLoss }) => dataLoss,
    );
    expect(change["apps/db.yaml"].split("\n")[(loss?.range.start.line ?? 0) - 1]).toContain("enabled: false");
  });

  test("may lose data if its chart's source is not in the repository", async () => {
    const { "apps/source.yaml": _, ...rest } = tree;
    const losses = await listLosses(
      { ...rest, "apps/more.yaml": printObjects(configMap("more")) },
      { "apps/db.yaml": undefined },
    );
    expect(losses).toEqual([expect.stringContaining("values of db ask for storage")]);
  });

  test.each<[string, object, Tree]>([
    ["removal", {}, { "apps/db.yaml": undefined }],
    ["reinstall", {}, { "apps/db.yaml": printRelease({ releaseName: "orders" }) }],
    ["removal", { persistence: { enabled: true, existingClaim: "data" } }, { "apps/db.yaml": undefined }],
    ["removal", { persistence: { enabled: true, resourcePolicy: "keep" } }, { "apps/db.yaml": undefined }],
  ])("may lose data by its %s with the values %j, since its chart may have other PVCs", async (_, values, change) => {
    expect(await listLosses(createTree({ values }), change)).toEqual([
      expect.stringMatching(/may delete the PVCs of release db.*--fetch/),
    ]);
  });

  test.each<[object, readonly RegExp[], number]>([
    [{ values: storage }, [/^Data loss: .*values of db ask for storage.*--fetch/], 0],
    [{}, [], 1],
  ])("is judged beside a base that was not fetched: %j", async (spec, losses, gapCount) => {
    const list = (...resources: readonly string[]): Files => ({
      "apps/kustomization.yaml": toYaml({
        resources: [...resources, "source.yaml", "https://git.example.com/other/base"],
      }),
    });
    const report = await review({ ...createTree(spec), ...list("db.yaml") }, { ...list(), "apps/db.yaml": undefined });
    expect(report.findings.map(({ message }) => message).toSorted()).toEqual(
      [/^Apply may delete HelmRelease/, ...losses].map((pattern) => expect.stringMatching(pattern)),
    );
    expect(listUnknownData(report)).toHaveLength(gapCount);
  });

  test.each<[string, Files]>([
    ["it is suspended", createTree({ values: storage, suspend: true })],
    [
      "claims are exempt",
      { ...tree, ".field-ownership.yaml": 'paths:\n- path: "**"\n  dataKinds: {PersistentVolumeClaim: false}\n' },
    ],
  ])("may be removed if %s", async (_, before) => {
    expect(await listLosses(before, { "apps/db.yaml": undefined })).toEqual([]);
  });
});

describe.each<[string, (values: object) => { readonly source: object; readonly files: Files }]>([
  [
    "a chart from a repository",
    (values) => ({
      source: { repoURL: chartsUrl, chart: "database", targetRevision: "1.2.3", helm: { values: toYaml(values) } },
      files: {},
    }),
  ],
  [
    "a chart's dependency",
    (values) => {
      const dependencies = [{ name: "database", version: "1.2.3", repository: chartsUrl }];
      return {
        source: {},
        files: {
          "db/Chart.yaml": toYaml({ apiVersion: "v2", name: "db", version: "1.0.0", dependencies }),
          "db/values.yaml": toYaml({ database: values }),
        },
      };
    },
  ],
  [
    "an entry of helmCharts",
    (values) => {
      const entry = {
        name: "database",
        version: "1.2.3",
        repo: chartsUrl,
        releaseName: "db",
        valuesFile: "values.yaml",
      };
      return {
        source: {},
        files: { "db/kustomization.yaml": toYaml({ helmCharts: [entry] }), "db/values.yaml": toYaml(values) },
      };
    },
  ],
])("an Application with %s", (_, declare) => {
  function createTree(values: object, spec: object = {}): Files {
    const { source, files } = declare(values);
    const { metadata, ...app } = application("db", "db");
    const sourceField = Object.keys(source).length > 0 && { source };
    return {
      ...files,
      "cluster/root.yaml": toYaml(application("root", "apps")),
      "apps/other.yaml": other,
      "apps/db.yaml": toYaml({
        ...app,
        metadata: { ...metadata, finalizers },
        spec: { ...(app.spec as object), ...sourceField, ...spec },
      }),
    };
  }
  const tree = createTree(storage);

  test.each<[string, Tree, string]>([
    ["it is removed", { "apps/db.yaml": undefined }, "values of db ask for storage"],
    ["its storage is switched off", createTree(noStorage), "switch off the storage"],
    [
      "its namespace changes",
      createTree(storage, { destination: { server: "https://kubernetes.default.svc", namespace: "store" } }),
      "its namespace changes",
    ],
  ])("may lose data if %s", async (_, change, text) => {
    expect(await listLosses(tree, change)).toEqual([expect.stringContaining(text)]);
  });

  test("loses nothing by another value, or if it does not prune", async () => {
    expect(await listLosses(tree, createTree({ ...storage, replicas: 2 }))).toEqual([]);
    const manual = { syncPolicy: {} };
    expect(await listLosses(createTree(storage, manual), createTree(noStorage, manual))).toEqual([]);
  });
});
