/** How the Flux and Argo CD objects in the workspace determine the way a file is applied. */

import { expect, test } from "vitest";
import { listObjectReports } from "../../../support/objectReports.ts";
import { startSession } from "../../../support/session.ts";

const kustomization = (spec: string, name = "apps"): string =>
  `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: ${name}, namespace: flux-system}\nspec:\n  path: ./apps\n  ${spec}\n`;
const application = (options: string): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop, namespace: argocd}
spec:
  source: {path: apps, repoURL: x}
  syncPolicy: {syncOptions: [${options}]}
  ignoreDifferences: [{group: apps, kind: Deployment, jsonPointers: [/spec/replicas]}]
`;
const manifest =
  "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web, namespace: shop}\nspec: {replicas: 3, minReadySeconds: 5}\n";

/** Scaled by the autoscaler, and applied under this name before. */
function live(manager: string, marks: string): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
  ${marks}
  managedFields:
  - {manager: ${manager}, operation: Apply, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:minReadySeconds": {}}}}
  - {manager: kube-controller-manager, operation: Update, subresource: scale, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: {"f:spec": {"f:replicas": {}}}}
spec: {replicas: 5, minReadySeconds: 5}
`;
}

async function look(tree: Readonly<Record<string, string>>) {
  const started = startSession(tree);
  started.open("apps/web.yaml", manifest);
  for (let round = 0; round < 2; round++) await started.session.waitForLiveReads("apps/web.yaml");
  const [object] = await listObjectReports(started.session, "apps/web.yaml");
  const found = (await started.session.getDiagnostics("apps/web.yaml")).map(({ code }) => code);
  return { ...started, applier: object?.applier, found };
}

test.each([
  ["Flux", "kustomize-controller", { "clusters/apps.yaml": kustomization("ignore: [{paths: [/spec/replicas]}]") }, []],
  [
    "Flux without ignore rules",
    "kustomize-controller",
    { "clusters/apps.yaml": kustomization("prune: true") },
    ["takes-over"],
  ],
  [
    "Argo CD",
    "argocd-controller",
    { "argocd/shop.yaml": application("ServerSideApply=true, RespectIgnoreDifferences=true") },
    [],
  ],
  [
    "Argo CD, which only hides the difference",
    "argocd-controller",
    { "argocd/shop.yaml": application("ServerSideApply=true") },
    ["takes-over"],
  ],
])("the deployer's ignore rules decide whether a field is reported: %s", async (_, manager, tree, codes) => {
  const { session, found } = await look({ ...tree, "live/web.yaml": live(manager, "labels: {}") });
  expect(found).toEqual(codes);
  session.dispose();
});

test("the live object's tracking labels select among several deployers", async () => {
  const tree = {
    "clusters/prod.yaml": kustomization("ignore: [{paths: [/spec/replicas]}]", "prod"),
    "clusters/dev.yaml": kustomization("prune: true", "dev"),
  };
  const marks = (name: string): string =>
    `labels: {kustomize.toolkit.fluxcd.io/name: ${name}, kustomize.toolkit.fluxcd.io/namespace: flux-system}`;
  for (const [name, codes] of [
    ["prod", []],
    ["dev", ["takes-over"]],
  ] as const) {
    const { session, found } = await look({ ...tree, "live/web.yaml": live("kustomize-controller", marks(name)) });
    expect(found).toEqual(codes);
    session.dispose();
  }
});

test.each([
  ["./apps", ["takes-over"]],
  ["./test", []],
])("Kustomizations of the same name are told apart by their path: %s", async (folder, codes) => {
  const other = kustomization("prune: true").replace("./apps", "./test");
  const { session, found } = await look({
    "clusters/prod/apps.yaml": kustomization("prune: true"),
    "clusters/test/apps.yaml": other,
    "live/apps.yaml": kustomization("prune: true").replace("./apps", folder).replace("{name", "{uid: x, name"),
    "live/web.yaml": live(
      "kustomize-controller",
      "labels: {kustomize.toolkit.fluxcd.io/name: apps, kustomize.toolkit.fluxcd.io/namespace: flux-system}",
    ),
  });
  expect(found).toEqual(codes);
  session.dispose();
});

test("a new object's applier comes from the Kustomization of its folder", async () => {
  const flux = await look({
    "clusters/apps.yaml": kustomization("prune: true"),
    "live/other.yaml": live("x", "labels: {}").replace("name: web", "name: api"),
  });
  expect(flux.applier).toMatchObject({
    manager: "kustomize-controller",
    force: true,
    evidence: "because Kustomization apps applies its folder",
  });
  flux.session.dispose();
});

test("edits to a Kustomization take effect at once", async () => {
  const { session, write, found } = await look({
    "clusters/apps.yaml": kustomization("prune: true"),
    "live/web.yaml": live("kustomize-controller", "labels: {}"),
  });
  expect(found).toEqual(["takes-over"]);
  session.filesChanged([write("clusters/apps.yaml", kustomization("ignore: [{paths: [/spec/replicas]}]"))]);
  for (let round = 0; round < 2; round++) await session.waitForLiveReads("apps/web.yaml");
  expect(await session.getDiagnostics("apps/web.yaml")).toEqual([]);
  session.dispose();
});

test("a parent Kustomization's variables apply to its child's options", async () => {
  const { session, found } = await look({
    "clusters/apps.yaml": kustomization(`ignore: [{paths: ["/spec/\${FIELD}"]}]`),
    "flux/clusters.yaml": kustomization("postBuild: {substitute: {FIELD: replicas}}", "clusters").replace(
      "./apps",
      "./clusters",
    ),
    "live/web.yaml": live("kustomize-controller", "labels: {}"),
  });
  expect(found).toEqual([]);
  session.dispose();
});

test.each([
  ["Flux is suspended", "kustomize-controller", kustomization("suspend: true"), "Applied by Flux, but suspended"],
  [
    "Argo CD without automated sync",
    "argocd-controller",
    application("ServerSideApply=true"),
    "Applied by Argo CD, on a manual sync",
  ],
  [
    "Argo CD with automated sync",
    "argocd-controller",
    application("ServerSideApply=true").replace("syncPolicy: {", "syncPolicy: {automated: {}, "),
    "Applied by Argo CD",
  ],
])("the status shows a suspended or manual sync: %s", async (_, manager, object, text) => {
  const { session } = await look({ "clusters/apps.yaml": object, "live/web.yaml": live(manager, "labels: {}") });
  expect((await session.getStatus("apps/web.yaml"))?.tooltip.split("\n")).toContain(text);
  session.dispose();
});

test("rendered objects use the deployer that names their folder", async () => {
  const { session, found } = await look({
    "clusters/apps.yaml": kustomization("ignore: [{paths: [/spec/replicas]}]"),
    "apps/kustomization.yaml": "resources: [web.yaml]\nnamespace: shop\n",
    "live/web.yaml": live("kustomize-controller", "labels: {}"),
  });
  expect((await session.getStatus("apps/web.yaml"))?.text).toContain("no change");
  expect(found).toEqual([]);
  session.dispose();
});

test("a Kustomization suspended only in the cluster shows as suspended", async () => {
  const { session } = await look({
    "clusters/apps.yaml": kustomization("prune: true"),
    "live/apps.yaml": kustomization("suspend: true"),
    "live/web.yaml": live("kustomize-controller", "labels: {}"),
  });
  expect((await session.getStatus("apps/web.yaml"))?.tooltip).toContain("but suspended");
  session.dispose();
});

test.each([
  ["all", "RespectIgnoreDifferences=true", []],
  ["apps_Deployment", "RespectIgnoreDifferences=true", []],
  ["apps_StatefulSet", "RespectIgnoreDifferences=true", ["takes-over"]],
  ["all", "", ["takes-over"]],
])(
  "argocd-cm's ignoreDifferences hide a takeover only if they match and are respected: %s, '%s'",
  async (kinds, option, codes) => {
    const data = `{resource.customizations.ignoreDifferences.${kinds}: "managedFieldsManagers: [kube-controller-manager]"}`;
    const { session, found } = await look({
      "argocd/shop.yaml": application(`ServerSideApply=true, ${option}`).replace(/ {2}ignoreDifferences.*/, ""),
      "live/settings.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: argocd-cm, namespace: argocd}\ndata: ${data}\n`,
      "live/web.yaml": live("argocd-controller", "labels: {}"),
    });
    expect(found).toEqual(codes);
    session.dispose();
  },
);
