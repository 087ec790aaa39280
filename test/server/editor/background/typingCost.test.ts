/**
 * What a keystroke costs, with the background plan that follows it. A session calls `getRawAnalysis` for each document
 * that is out of date, and `analyzeDocument` only if the content store has no result for it.
 */
import path from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { editRepository } from "../../../support/changes.ts";
import { countCalls } from "../../../support/countCalls.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { repositoryWith } from "../../../support/repository.ts";
import { manifest } from "../../../support/shop.ts";
import { startWatchedCluster } from "../../../support/watchedCluster.ts";

const names = Array.from({ length: 20 }, (_, index) => `web${index}`);
const printAll = (firstTag: string): string =>
  names
    .map((name, index) =>
      manifest.replace("name: web", `name: ${name}`).replace("web:1", `web:${index ? 1 : firstTag}`),
    )
    .join("---\n");
const chart = {
  ".field-ownership.yaml": "paths:\n- {path: app/**, release: app, namespace: shop, values: [app/values.yaml]}\n",
  "app/Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n",
  "app/values.yaml": '{"dns": "Default", "tag": 100}\n',
  "app/templates/all.yaml": printAll("{{ .Values.tag }}"),
};

test.each([
  ["a manifest, with a cluster", { "all.yaml": printAll("100") }, "all.yaml", true],
  ["a manifest, without one", { "all.yaml": printAll("100") }, "all.yaml", false],
  ["a chart's values", chart, "app/values.yaml", false],
])("typing in %s analyzes only the edited object again", async (_, files, file, isConnected) => {
  vi.stubEnv("PATH", [pathWithHelm(), process.env.PATH].join(path.delimiter));
  const cluster = startWatchedCluster();
  cluster.apply(printAll("100"));
  const workspace = await editRepository(repositoryWith(files), isConnected ? cluster.wireOptions : {});
  await workspace.open(file);
  await workspace.getStatus(file);
  async function type(tag: number): Promise<void> {
    await workspace.type(file, `${tag - 1}`, `${tag}`);
    await workspace.getSquiggles(file);
    await workspace.viewWith("shop/web0");
  }
  expect(await countCalls("getRawAnalysis", () => type(101))).toBeGreaterThanOrEqual(names.length);
  await type(102);
  expect(await countCalls("getRawAnalysis", () => type(103))).toBeLessThan(names.length / 2);
});

test("a keystroke and the plan that follows it parse and analyze an object with a conflict once", async () => {
  const cluster = startWatchedCluster();
  cluster.apply(printAll("100"));
  cluster.write("web0", "kubectl-edit", ({ spec }) => Object.assign(spec, { replicas: 5 }));
  const repository = repositoryWith({ "README.md": "" });
  repository.write("all.yaml", printAll("100"));
  repository.commit("2020-01-01T00:00:00Z");
  const workspace = await editRepository(repository, cluster.wireOptions);
  let tag = 100;
  async function type(): Promise<void> {
    await workspace.type("all.yaml", `web:${tag}`, `web:${++tag}`);
    await workspace.editor.diagnostics(workspace.uriOf("all.yaml"));
    await workspace.viewWith("shop/web0");
  }
  await type();
  // The field's choices are tried once, after a pause or on request. A pause could end during a counted keystroke.
  const uri = workspace.uriOf("all.yaml");
  for (const diagnostic of await workspace.editor.diagnostics(uri))
    await workspace.editor.fixes(uri, diagnostic.range, [diagnostic]);
  await type();
  expect(await countCalls("parseDocumentTrees", type)).toBe(1);
  expect(await countCalls("analyzeDocument", type)).toBe(1);
  expect(await workspace.getSquiggles("all.yaml")).toEqual([expect.stringContaining("changed replicas to 5")]);
});

test("without a cluster, an old error does not make each pause plan the base again", async () => {
  const invalid = manifest.replace("replicas: 3", "replicas: many");
  const workspace = await editRepository(repositoryWith({ "all.yaml": `${printAll("100")}---\n${invalid}` }));
  let tag = 100;
  async function type(): Promise<void> {
    await workspace.type("all.yaml", `web:${tag}`, `web:${++tag}`);
    await workspace.getSquiggles("all.yaml");
    await workspace.viewWith("update shop/web0");
  }
  expect(await countCalls("planFormerUnit", type)).toBeGreaterThan(0);
  await type();
  // The open file has no live object, and the plan has a simulated one, so each needs its own analysis.
  expect(await countCalls("getRawAnalysis", type)).toBe(2);
});

test("after a pause, the plan keeps its objects only if the cluster has not changed", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const cluster = startWatchedCluster();
  cluster.apply(printAll("100"));
  const { now: _, ...options } = cluster.wireOptions;
  const files = { "all.yaml": printAll("100"), "closed.yaml": manifest };
  cluster.apply(manifest);
  const workspace = await editRepository(repositoryWith(files), options);
  await workspace.open("all.yaml");
  await workspace.getStatus("all.yaml");
  async function typeAfterPause(tag: number, wanted: string): Promise<void> {
    vi.setSystemTime(Date.now() + 60_000);
    await workspace.type("all.yaml", `${tag - 1}`, `${tag}`);
    await workspace.viewWith(wanted);
  }
  await typeAfterPause(101, "shop/web0");
  expect(await countCalls("getRawAnalysis", () => typeAfterPause(102, "shop/web0"))).toBeLessThan(names.length / 2);
  // The plan reads this object with its folder. It is in no open file, so nothing watches it.
  cluster.apply(manifest.replace("web:1", "web:2"));
  await typeAfterPause(103, "update shop/web (");
});

const other = manifest.replace("name: web", "name: other");

test.each([
  ["renames an object", "name: web1\n", "name: other\n", "create shop/other"],
  ["adds an object", "---\n", `---\n${other}---\n`, "create shop/other"],
  ["removes an object", printAll("100").split("---\n")[1] ?? "", "", "shop/web0"],
])("an edit that %s analyzes few objects again, and gives the plan of a new server", async (_, from, to, shown) => {
  const cluster = startWatchedCluster();
  cluster.apply(printAll("100"));
  const repository = repositoryWith({ "all.yaml": printAll("100") });
  const workspace = await editRepository(repository, cluster.wireOptions);
  await workspace.type("all.yaml", "web:100", "web:101");
  await workspace.viewWith("update shop/web0");
  let view = "";
  async function edit(): Promise<void> {
    await workspace.type("all.yaml", from, to);
    await workspace.getStatus("all.yaml");
    view = await workspace.viewWith(shown);
  }
  expect(await countCalls("getRawAnalysis", edit)).toBeLessThan(names.length / 2);
  const fresh = await editRepository(repository, cluster.wireOptions);
  await fresh.type("all.yaml", printAll("100"), printAll("101").replace(from, to));
  await fresh.getStatus("all.yaml");
  expect(view).toBe(await fresh.viewWith(shown));
});

test("typing in a base plans its overlays only once as they were before", async () => {
  const cluster = startWatchedCluster();
  cluster.apply(manifest.replace("web:1", "web:prod"));
  const printOverlay = (tag: string): string =>
    `resources: [../base]\nimages: [{name: registry.example.test/web, newTag: ${tag}}]\n`;
  const files = {
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": manifest,
    "dev/kustomization.yaml": printOverlay("dev"),
    "prod/kustomization.yaml": printOverlay("prod"),
  };
  const workspace = await editRepository(repositoryWith(files), cluster.wireOptions);
  await workspace.open("base/web.yaml");
  await workspace.getStatus("base/web.yaml");
  async function type(replicas: number): Promise<void> {
    await workspace.type("base/web.yaml", `replicas: ${replicas - 1}`, `replicas: ${replicas}`);
    const view = await workspace.viewWith("update shop/web");
    expect(view).toContain("this one runs prod");
  }
  expect(await countCalls("planFormerTexts", () => type(4))).toBeGreaterThan(0);
  await type(5);
  expect(await countCalls("planFormerTexts", () => type(6))).toBe(0);
});
