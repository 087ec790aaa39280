/**
 * Changes whose review once named the wrong cluster, object or cause.
 *
 * @module-tag kubectl
 */
import { describe, expect, test } from "vitest";
import { application, fluxKustomization, toYaml } from "../../../support/environments.ts";
import { configMap, printObjects } from "../../../support/linkedObjects.ts";
import { check, createHistory, plan } from "../../../support/reviewedHistory.ts";

const list = (...entries: readonly string[]): string =>
  `resources:\n${entries.map((entry) => `  - ${entry}\n`).join("")}`;
const settings = (name: string, mode = "fast"): string => printObjects({ ...configMap(name), data: { mode } });

describe("a file of a catalog", () => {
  const catalog = { "catalog/a.yaml": settings("a"), "catalog/b.yaml": settings("b"), "catalog/c.yaml": settings("c") };
  const onlyA = list("../catalog/a.yaml");
  const both = list("../catalog/a.yaml", "../catalog/b.yaml");
  const flux = { ...catalog, "cluster/apps.yaml": toYaml(fluxKustomization("apps", "./prod")) };

  test("that is now listed is only created", async () => {
    const change = { "prod/kustomization.yaml": both, "catalog/b.yaml": settings("b", "slow") };
    const repository = createHistory({ ...flux, "prod/kustomization.yaml": onlyA }, change);
    expect(await plan(repository)).toEqual(["create ConfigMap b"]);
    expect((await check(repository, "text")).stdout).not.toContain("removed from the files");
  });

  test.each([
    ["a neighbour", { "catalog/c.yaml": settings("c", "slow") }, ["outOfScope ConfigMap c"]],
    ["the file", { "catalog/b.yaml": settings("b", "slow") }, []],
  ])("that is unlisted is only deleted, also with an edit of %s", async (_, edit, updates) => {
    const repository = createHistory(
      { ...flux, "prod/kustomization.yaml": both },
      { "prod/kustomization.yaml": onlyA, ...edit },
    );
    expect(await plan(repository)).toEqual(["delete ConfigMap b", ...updates]);
  });

  const listed = { ...flux, "prod/kustomization.yaml": both };
  const editUnlisted = { "catalog/c.yaml": settings("c", "slow") };

  test("that nothing lists has its edit shown as not checked", async () => {
    const { stdout } = await check(createHistory(listed, editUnlisted), "markdown");
    expect(stdout).toMatch(/^### .*1 changed file not checked.*^\+ +mode: slow/ms);
    expect(stdout).not.toContain("to update");
  });

  test("that has a manager is updated", async () => {
    const config = { ".field-ownership.yaml": "paths: [{path: catalog/c.yaml, manager: kubectl}]\n" };
    expect(await plan(createHistory({ ...listed, ...config }, editUnlisted))).toEqual(["update ConfigMap c"]);
  });

  test("that declares a unit updates nothing through it, unless it is the root", async () => {
    const printUnit = (name: string, folder: string, spec = {}) => toYaml(fluxKustomization(name, folder, spec));
    const before = { ...listed, "catalog/web.yaml": printUnit("web", "./web"), "web/w.yaml": settings("w") };
    const edit = { "catalog/web.yaml": printUnit("web", "./web", { commonMetadata: { labels: { team: "a" } } }) };
    expect(await plan(createHistory(before, edit))).toEqual(["outOfScope ConfigMap w", "outOfScope Kustomization web"]);
    const withRoot = { ...catalog, "prod/kustomization.yaml": both, "catalog/root.yaml": printUnit("apps", "./prod") };
    expect(await plan(createHistory(withRoot, { "catalog/a.yaml": settings("a", "slow") }))).toEqual([
      "update ConfigMap a",
    ]);
  });
});

describe("a chart that fails", () => {
  const template = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n";
  const chart = {
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "Other"}',
    "chart/templates/web.yaml": template,
  };
  const withValues = (file: string): string =>
    toYaml(application("web", "chart", undefined, { helm: { ignoreMissingValueFiles: true, valueFiles: [file] } }));

  test("is new in one cluster and old in another, whose Application has the same name", async () => {
    const tree = {
      ...chart,
      "chart/prod.yaml": '{"dns": "None"}',
      "dev.yaml": withValues("dev.yaml"),
      "prod.yaml": withValues("prod.yaml"),
    };
    const { stdout } = await check(createHistory(tree, { "chart/prod.yaml": undefined }), "markdown");
    expect(stdout).toContain("**Sync is blocked:** ` web (dev.yaml) `, ` web (prod.yaml) `");
    expect(stdout).toContain("The base branch has this error too `<br>` web (dev.yaml) `");
    expect(stdout).toContain("no such dns: Other `<br>` web (prod.yaml) `");
  });
});

test("an error that has only moved to another line is old", async () => {
  const broken = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: [\n";
  const tree = {
    "argo/app.yaml": toYaml(application("app", "app")),
    "app/kustomization.yaml": list("a.yaml"),
    "app/a.yaml": broken,
  };
  const { stdout } = await check(createHistory(tree, { "app/a.yaml": `# Settings\n${broken}` }), "text");
  expect(stdout).toContain("The base branch has this error too");
});

test("an edit of a manifest that a partial build leaves out is shown by its image, once", async () => {
  const deployment = (name: string, image: string, envFrom: readonly object[]): object => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace: "shop" },
    spec: {
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec: { containers: [{ name: "main", image, envFrom }] } },
    },
  });
  const printWeb = (image: string): string =>
    toYaml(deployment("web", image, [{ secretRef: { name: "login" } }]), deployment("web-worker", "worker:1", []));
  const tree = {
    "argo/app.yaml": toYaml(application("app", "app")),
    "app/kustomization.yaml": `${list("web.yaml", "https://git.example.com/other/base")}configMapGenerator: [{name: flags, literals: [a=b]}]\n`,
    "app/web.yaml": printWeb("web:1"),
  };
  const { stdout } = await check(createHistory(tree, { "app/web.yaml": printWeb("web:2") }), "markdown");
  expect(stdout).toContain("- ` web:1 → 2 ` in ` app/web.yaml of app `");
  expect(stdout).toContain("app/web.yaml (changed; edits Deployment shop/web)");
  expect(stdout).not.toContain("image: web:2");
});
