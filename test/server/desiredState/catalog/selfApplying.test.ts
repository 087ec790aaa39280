/** Folders and charts whose only deployer is one of their own objects. */
import path from "node:path";
import { expect, test } from "vitest";
import type { RemoteSourceResolver } from "../../../../server/io/remoteSources/model.ts";
import { fromPlainJson, stringAt } from "../../../../shared/fieldpath/value.ts";
import { configMap, deployerObject, openCatalog } from "../../../support/catalog.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { pathWithKubectl } from "../../../support/kubectl.ts";

const clusterTree = (rootPath: string): Readonly<Record<string, string>> => ({
  "clusters/prod/kustomization.yaml": "resources: [../../base/root.yaml, ../../base/apps.yaml]\nnamespace: default\n",
  "base/root.yaml": deployerObject("Kustomization", "root", rootPath, "postBuild: {substitute: {STAGE: prod}}"),
  "base/apps.yaml": deployerObject("Kustomization", "apps", `path: apps/\${STAGE}`),
  "apps/prod/map.yaml": configMap("a"),
});

test("a cluster's folder is built as Flux does if a patch points its Kustomization at it", async () => {
  const tree = {
    ...clusterTree(`path: clusters/\${STAGE}`),
    "clusters/prod/kustomization.yaml":
      "resources: [../../base/root.yaml, ../../base/apps.yaml]\npatches: [{path: ../../base/prod.yaml}]\n",
    "base/prod.yaml": deployerObject("Kustomization", "root", "path: clusters/prod"),
  };
  const it = await openCatalog(tree, { env: { PATH: pathWithKubectl("s|clusters/..STAGE.|clusters/prod|") } });
  expect(it.using("clusters/prod/kustomization.yaml")).toMatchObject([{ name: "root", tool: "flux" }]);
  expect(it.using("apps/prod/map.yaml")).toMatchObject([{ name: "apps", parent: { name: "root" } }]);
});

test("a folder whose deployer applies only other folders remains a kubectl unit", async () => {
  const it = await openCatalog(clusterTree("path: other"));
  expect(it.using("clusters/prod/kustomization.yaml")).toMatchObject([{ tool: "kubectl" }]);
  expect(it.using("apps/prod/map.yaml")).toEqual([]);
});

const chart = (folder: string, template: string): Readonly<Record<string, string>> => ({
  [`${folder}/Chart.yaml`]: "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  [`${folder}/values.yaml`]: '{"dns": "Default"}',
  [`${folder}/templates/all.yaml`]: template,
});
const applicationSet = (folders: string): string =>
  deployerObject(
    "ApplicationSet",
    "all",
    `generators: [{git: {directories: [{path: "${folders}"}]}}]`,
    "template: {metadata: {name: '{{path.basename}}'}, spec: {source: {path: '{{path}}'}, destination: {namespace: '{{path.basename}}'}}}",
  );
const charts = (folders: string): Readonly<Record<string, string>> => ({
  ...chart("system/argocd", applicationSet(folders)),
  ...chart("apps/shop", configMap("a")),
  "apps/shop/values-old.yaml": "{}",
});

test("a chart whose ApplicationSet covers the chart itself gives each chart one release", async () => {
  const it = await openCatalog(charts("*/*"), { env: { PATH: pathWithHelm() } });
  const units = ["system/argocd", "apps/shop"].flatMap((folder) => it.using(`${folder}/Chart.yaml`));
  const rendered = await Promise.all(units.map((unit) => it.catalog.render(unit, {})));
  expect(rendered.map(({ release }) => `${release?.namespace}/${release?.name}`)).toEqual([
    "argocd/argocd",
    "shop/shop",
  ]);
  expect(stringAt(rendered[1]?.rendering.objects[0]?.value, "metadata", "namespace")).toBe("shop");
  expect(it.using("apps/shop/values-old.yaml")).toMatchObject([
    { source: { reason: expect.stringContaining("takes this values file") } },
  ]);
});

test("the default values of a chart that does not deploy itself decide nothing", async () => {
  const it = await openCatalog(charts("apps/*"), { env: { PATH: pathWithHelm() } });
  expect(it.using("apps/shop/Chart.yaml")).toMatchObject([{ source: { kind: "unavailable" } }]);
});

test("a chart that may deploy itself through argocd-apps asks for that dependency", async () => {
  const sources: RemoteSourceResolver = {
    resolve: async () => ({ state: "missing", reason: "not fetched", nextStep: "Fetch it" }),
  };
  const dependency = "dependencies:\n- name: argocd-apps\n  version: 2.0.0\n  repository: https://charts.example.org\n";
  const tree = { "argocd/Chart.yaml": `apiVersion: v2\nname: argocd\nversion: 1.0.0\n${dependency}` };
  const it = await openCatalog(tree, { sources, env: { PATH: pathWithHelm() } });
  expect(it.using("argocd/Chart.yaml")).toMatchObject([{ source: { nextStep: "Fetch it" } }]);
});

test("below an Application that only the cluster has, the repository's Applications replace the cluster's", async () => {
  const application = (name: string, folder: string) =>
    fromPlainJson({
      ...{ apiVersion: "argoproj.io/v1alpha1", kind: "Application", metadata: { name } },
      spec: {
        destination: { name: "in-cluster" },
        source: { repoURL: "https://git.example.org/ops/platform", path: folder },
      },
    });
  const live = [application("root", "system/argocd"), application("shop", "apps/shop")];
  const it = await openCatalog(charts("apps/*"), {
    env: { PATH: pathWithHelm() },
    listLiveObjects: async () => ({ objects: live }),
  });
  expect(it.using("apps/shop/Chart.yaml")).toMatchObject([{ name: "shop", parent: { name: "root" } }]);
});

test("a release of argocd-apps gives the repository's charts their releases", async () => {
  const cached = path.join(folderWith(chart("shop", applicationSet("apps/*"))).root, "shop");
  const sources: RemoteSourceResolver = {
    resolve: async () => ({ state: "cached", path: cached, resolved: "2.0.0", fetchedAt: 0 }),
  };
  const root = deployerObject(
    "Application",
    "root",
    "source: {repoURL: https://charts.example.org, chart: argocd-apps, targetRevision: 2.0.0}",
  );
  const it = await openCatalog(
    { ...chart("apps/shop", configMap("a")), "root.yaml": root },
    { sources, env: { PATH: pathWithHelm() } },
  );
  expect(it.using("apps/shop/Chart.yaml")).toMatchObject([{ name: "shop", parent: { name: "root" } }]);
});
