/**
 * A lens or hover never says of one object that the apply changes nothing, where a reader takes that for its overlay or
 * release.
 */

import { expect, onTestFinished, test } from "vitest";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { editsOf, listMenu } from "../../../support/menu.ts";
import { startSession } from "../../../support/session.ts";

const configMap = (name: string, color: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {color: ${color}}\n`;
const ownedBy = (manager: string, apiVersion: string, fields: string): string =>
  `managedFields: [{manager: ${manager}, operation: Apply, apiVersion: ${apiVersion}, fieldsType: FieldsV1, fieldsV1: ${fields}}]`;
const liveConfigMap = (name: string, manager: string): string =>
  configMap(`${name}, namespace: shop, ${ownedBy(manager, "v1", '{"f:data": {"f:color": {}}}')}`, "grey");

async function openFile(tree: Readonly<Record<string, string>>, name: string) {
  const { session, open } = startSession(tree, { settings: { apply: { manager: "ci" } } });
  onTestFinished(() => session.dispose());
  const text = tree[name] ?? "";
  open(name, text);
  await session.waitForLiveReads(name);
  return {
    session,
    lenses: (await session.getLenses(name)).map(({ title }) => title),
    hoverOn: async (word: string) => (await session.hoverAt(name, text.indexOf(word)))?.markdown.split("  \n")[0],
  };
}

const overlay = (webColor: string): Readonly<Record<string, string>> => ({
  "base/kustomization.yaml": "resources: [settings.yaml, web.yaml]\n",
  "base/settings.yaml": configMap("settings", "grey"),
  "base/web.yaml": configMap("web", webColor),
  "prod/kustomization.yaml": "resources: [../base]\nnamespace: shop\n",
  "live/all.yaml": `${liveConfigMap("settings", "ci")}---\n${liveConfigMap("web", "ops")}`,
});

test("an overlay's namespace names the object that it describes, and the overlay's failure", async () => {
  const { lenses, hoverOn } = await openFile(overlay("red"), "prod/kustomization.yaml");
  expect(lenses).toEqual(["Preview prod: 1 apply conflict"]);
  expect(await hoverOn("namespace")).toBe("**ConfigMap settings is unchanged · prod: 1 apply conflict**");
});

test.each([
  ["red", "ConfigMap settings is unchanged · prod: 1 apply conflict"],
  ["grey", "Apply of prod would change nothing"],
])("an unchanged base file speaks for its overlay only if that is unchanged too: %s", async (color, lens) => {
  expect((await openFile(overlay(color), "base/settings.yaml")).lenses).toEqual([lens]);
});

test("an unchanged HelmRelease whose chart is not checked gives the release's verdict", async () => {
  const apiVersion = "helm.toolkit.fluxcd.io/v2";
  const helmRelease = `apiVersion: ${apiVersion}
kind: HelmRelease
metadata: {name: shop, namespace: shop}
spec:
  chart: {spec: {chart: shop, sourceRef: {kind: HelmRepository, name: nowhere}}}
`;
  const live = helmRelease.replace("metadata: {", `metadata: {${ownedBy("ci", apiVersion, '{"f:spec": {}}')}, `);
  const { session, lenses, hoverOn } = await openFile(
    { "release.yaml": helmRelease, "live/all.yaml": live },
    "release.yaml",
  );
  expect(lenses).toEqual([expect.stringMatching(/^shop: not checked \(.+\)$/)]);
  expect(await hoverOn("kind")).toMatch(/^\*\*HelmRelease shop is unchanged · shop: not checked/);
  expect(await session.getStatus("release.yaml")).toMatchObject({
    icon: "information",
    text: "1 unchanged, 1 not checked · live/all.yaml",
  });
});

const twoOverlays = { ...overlay("red"), "dev/kustomization.yaml": "resources: [../base]\nnamespace: dev\n" };

test("the menu of a base with several overlays names what it is compared with", async () => {
  const { session } = await openFile(twoOverlays, "base/web.yaml");
  expect((await session.menuAt("base/web.yaml", 0))?.comparedWith.text).toContain("live/all.yaml");
});

test("an overlay that cannot be built keeps a base from getting a tick", async () => {
  const tree = { ...overlay("grey"), "dev/kustomization.yaml": "resources: [../base, missing.yaml]\nnamespace: dev\n" };
  const { session } = await openFile(tree, "base/web.yaml");
  const status = await session.getStatus("base/web.yaml");
  expect(status?.icon).not.toBe("unchanged");
  expect(status?.text).toContain("dev: ");
});

test("a changed Application has one lens, which also speaks for what it deploys", async () => {
  const application = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: wiki, namespace: argocd}
spec:
  project: default
  source: {repoURL: "https://git.example.com/acme/gitops.git", path: wiki}
  destination: {server: "https://kubernetes.default.svc", namespace: wiki}
`;
  const live = application.replace(
    "metadata: {",
    `metadata: {${ownedBy("ci", "argoproj.io/v1alpha1", '{"f:spec": {"f:project": {}}}')}, `,
  );
  const tree = {
    "app.yaml": application.replace("default\n", "docs\n"),
    "wiki/a.yaml": configMap("a", "red"),
    "live/all.yaml": live,
  };
  expect((await openFile(tree, "app.yaml")).lenses).toEqual([
    expect.stringMatching(/^Apply would change 1 field · .*wiki.* not checked/),
  ]);
});

test("a rotated password that the file would put back is a loss on the lens and the status, and its line can be removed", async () => {
  const header = "apiVersion: v1\nkind: Secret\nmetadata: {name: db, namespace: shop";
  const text = `${header}}\nstringData:\n  user: app\n  password: placeholder\n`;
  const entries = [
    '{manager: ci, operation: Apply, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:stringData": {"f:user": {}, "f:password": {}}}}',
    '{manager: rotator, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:password": {}}}}',
  ];
  const live = `${header}, managedFields: [${entries.join(", ")}]}\ndata: {user: YXBw, password: bWFkZS11cA==}\n`;
  const { session, lenses } = await openFile({ "db.yaml": text, "live/db.yaml": live }, "db.yaml");
  expect(lenses[0]).toContain("data loss");
  expect(JSON.stringify(await session.getStatus("db.yaml"))).toMatch(/data loss/i);
  const start = text.indexOf("password");
  const fix = (await listMenu(session, "db.yaml", { start, end: start })).find(({ id }) => id === "leave");
  expect(applyEdits(text, editsOf(fix))).toBe(text.replace("  password: placeholder\n", ""));
});
