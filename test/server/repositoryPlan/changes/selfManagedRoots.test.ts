/** A deployer that applies its own object is planned once, and deletes what it deployed when it is renamed. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import {
  application,
  claim,
  fluxKustomization,
  type Manifest,
  repositoryUrl,
  toYaml,
} from "../../../support/environments.ts";
import { configMap, printObjects } from "../../../support/linkedObjects.ts";
import { check, createHistory, plan, type Tree } from "../../../support/reviewedHistory.ts";

type Files = Readonly<Record<string, string>>;

async function listLosses(tree: Files, change: Tree): Promise<readonly string[]> {
  const { findings }: JsonReport = JSON.parse((await check(createHistory(tree, change), "json")).stdout);
  return findings.flatMap(({ dataLoss, message }) => (dataLoss ? message : []));
}

function withFinalizer(manifest: Manifest): object {
  return { ...manifest, metadata: { ...manifest.metadata, finalizers: ["resources-finalizer.argocd.argoproj.io"] } };
}

const data = toYaml(claim("fast"));
const root = application("root", "root");
const chart = {
  "root/Chart.yaml": toYaml({ apiVersion: "v2", name: "root", version: "1.0.0" }),
  "root/values.yaml": JSON.stringify({ dns: "Default" }),
  "root/templates/root.yaml": toYaml(root),
  "root/templates/shop.yaml": toYaml(application("shop", "shop")),
  "bootstrap.yaml": toYaml(root),
  "shop/settings.yaml": printObjects(configMap("settings")),
  "shop/claim.yaml": data,
};

test("a chart that renders its own Application plans each Application once", async () => {
  expect(await plan(createHistory(chart, { "shop/other.yaml": printObjects(configMap("other")) }))).toEqual([
    "create ConfigMap other",
  ]);
});

test("the chart's version of that Application decides, and not the one that bootstrapped it", async () => {
  const { syncPolicy: _, ...spec } = { ...(root.spec as object), syncPolicy: {} };
  const tree = {
    ...chart,
    "bootstrap.yaml": toYaml({ ...root, spec }),
    "root/templates/claim.yaml": toYaml(claim("fast", "own")),
  };
  expect(await listLosses(tree, { "root/templates/claim.yaml": undefined })).toEqual([
    expect.stringContaining("will delete PersistentVolumeClaim shop/own"),
  ]);
});

function printSet(prefix: string, spec: object = {}): Files {
  const template = {
    metadata: { name: `${prefix}{{path.basename}}` },
    spec: application("", "{{path}}").spec,
  };
  const generators = [{ git: { repoURL: repositoryUrl, revision: "HEAD", directories: [{ path: "*" }] } }];
  const set = {
    apiVersion: "argoproj.io/v1alpha1",
    kind: "ApplicationSet",
    metadata: { name: "folders", namespace: "argocd" },
  };
  return { "platform/set.yaml": toYaml({ ...set, spec: { generators, template, ...spec } }), "shop/claim.yaml": data };
}

test("an ApplicationSet that applies itself deletes the Applications that it renames", async () => {
  expect(await plan(createHistory(printSet(""), printSet("prod-")))).toEqual(
    expect.arrayContaining(["delete Application platform", "delete Application shop"]),
  );
  expect(await listLosses(printSet(""), printSet("prod-"))).toEqual([
    expect.stringMatching(
      /may delete PersistentVolumeClaim shop\/data.*only if Application prod-shop is applied first/,
    ),
  ]);
});

function printListedSet(ownName: string, spec: object = {}): Files {
  const elements = [
    { name: ownName, path: "platform" },
    { name: "shop", path: "shop" },
  ];
  const template = { metadata: { name: "{{name}}" }, spec: application("", "{{path}}").spec };
  return printSet("", { generators: [{ list: { elements } }], template, ...spec });
}

test("renaming only the Application that applies the set may lose the data of all others", async () => {
  expect(await listLosses(printListedSet("platform"), printListedSet("gitops"))).toEqual([
    expect.stringContaining("may delete PersistentVolumeClaim shop/data"),
  ]);
  const spec = { syncPolicy: { preserveResourcesOnDeletion: true } };
  expect(await listLosses(printListedSet("platform", spec), printListedSet("gitops", spec))).toEqual([]);
});

test("it keeps their data with preserveResourcesOnDeletion", async () => {
  const spec = { syncPolicy: { preserveResourcesOnDeletion: true } };
  expect(await listLosses(printSet("", spec), printSet("prod-", spec))).toEqual([]);
});

test.each<[string, (name: string) => object, number]>([
  ["an Application with the finalizer", (name) => withFinalizer(application(name, "apps")), 1],
  ["an Application without it", (name) => application(name, "apps"), 0],
  ["a Kustomization", (name) => fluxKustomization(name, "./apps"), 1],
  ["a Kustomization that does not prune", (name) => fluxKustomization(name, "./apps", { prune: false }), 0],
])("renaming %s that applies itself", async (_, declare, lossCount) => {
  const tree = { "apps/root.yaml": toYaml(declare("root")), "apps/claim.yaml": data };
  expect(await listLosses(tree, { "apps/root.yaml": toYaml(declare("main")) })).toEqual(
    Array(lossCount).fill(expect.stringContaining("PersistentVolumeClaim shop/data")),
  );
});

test("a CRD that leaves an Application stays in the cluster", async () => {
  const names = { kind: "Route", plural: "routes" };
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const crd = toYaml({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "routes.example.com" },
    spec: { group: "example.com", scope: "Namespaced", names, versions },
  });
  const tree = { "app.yaml": toYaml(application("shop", "shop")), "shop/claim.yaml": data, "shop/crd.yaml": crd };
  const repository = createHistory(tree, { "shop/crd.yaml": undefined });
  expect(await plan(repository)).toEqual([]);
  expect((await check(repository, "markdown")).stdout).toContain("which stays in the cluster");
});
