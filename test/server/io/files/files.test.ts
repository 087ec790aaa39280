import { rmSync, symlinkSync, utimesSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { createWorkspaceFiles } from "../../../../server/io/files/files.ts";
import type { SavedLiveObjectQuery } from "../../../../server/io/files/savedObjects.ts";
import { stringAt } from "../../../../shared/fieldpath/value.ts";
import { folderWith } from "../../../support/folder.ts";

const object = (kind: string, name: string, namespace?: string, apiVersion = "v1"): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: ${name}\n${namespace ? `  namespace: ${namespace}\n` : ""}  uid: u-${name}\n`;
const query = (name: string, more: Partial<SavedLiveObjectQuery> = {}): SavedLiveObjectQuery => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  namespace: undefined,
  name,
  ...more,
});

async function filesOf(tree: Readonly<Record<string, string>>, globs: readonly string[] = ["live/**"]) {
  const { root, write } = folderWith(tree);
  const files = createWorkspaceFiles({ roots: [root], liveGlobs: globs });
  await files.refresh();
  return { root, write, files, foundIn: (asked: SavedLiveObjectQuery) => files.findSavedLiveObject(asked)?.file };
}

test("saved objects are found by identity, in YAML, JSON, Lists and files of several documents", async () => {
  const list = JSON.stringify({
    apiVersion: "v1",
    kind: "List",
    items: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "listed", namespace: "shop" } }],
  });
  const { foundIn, files } = await filesOf({
    "live/one.yaml": object("ConfigMap", "one", "shop"),
    "live/deep/two.yaml": `${object("Secret", "one", "shop")}---\n${object("ConfigMap", "two", "shop")}`,
    "live/list.json": list,
    "live/flow.yaml": '{"apiVersion": "v1", kind: ConfigMap, metadata: {name: "flow", namespace: shop}}\n',
    "elsewhere/three.yaml": object("ConfigMap", "three", "shop"),
    "live/broken.yaml": "kind: [ConfigMap\nname: one",
  });
  expect(foundIn(query("one"))).toBe(path.join("live", "one.yaml"));
  expect(foundIn(query("two"))).toBe(path.join("live", "deep", "two.yaml"));
  expect(foundIn(query("listed", { namespace: "shop" }))).toBe(path.join("live", "list.json"));
  expect(foundIn(query("flow"))).toBe(path.join("live", "flow.yaml"));
  expect(foundIn(query("three"))).toBeUndefined();
  expect(foundIn(query("one", { namespace: "other" }))).toBeUndefined();
  expect(foundIn(query("one", { kind: "Deployment" }))).toBeUndefined();
  expect(foundIn(query("one", { apiVersion: "example.dev/v1" }))).toBeUndefined();
  const found = files.findSavedLiveObject(query("two"));
  expect(stringAt(found?.value(), "metadata", "uid")).toBe("u-two");
});

test("a query without a namespace matches the only object of that name, or the one in default", async () => {
  const { foundIn } = await filesOf({
    "live/a.yaml": object("ConfigMap", "both", "a"),
    "live/b.yaml": object("ConfigMap", "both", "b"),
    "live/node.yaml": object("Node", "node-1"),
    "live/c.yaml": object("ConfigMap", "three", "a"),
    "live/d.yaml": object("ConfigMap", "three", "default"),
  });
  expect(foundIn(query("both"))).toBeUndefined();
  expect(foundIn(query("three"))).toBe(path.join("live", "d.yaml"));
  expect(foundIn(query("both", { namespace: "b" }))).toBe(path.join("live", "b.yaml"));
  expect(foundIn(query("node-1", { kind: "Node", namespace: "a" }))).toBe(path.join("live", "node.yaml"));
});

test("any version of the group matches, preferring the same version, then the newest file", async () => {
  const { root, foundIn, files } = await filesOf({
    "live/v1.yaml": object("Widget", "w", "shop", "example.dev/v1"),
    "live/v2.yaml": object("Widget", "w", "shop", "example.dev/v2"),
    "live/v2-old.yaml": object("Widget", "w", "shop", "example.dev/v2"),
  });
  utimesSync(path.join(root, "live/v2-old.yaml"), 1_000, 1_000);
  expect(await files.refresh()).toBe(true);
  expect(foundIn(query("w", { kind: "Widget", apiVersion: "example.dev/v1" }))).toBe(path.join("live", "v1.yaml"));
  expect(foundIn(query("w", { kind: "Widget", apiVersion: "example.dev/v2" }))).toBe(path.join("live", "v2.yaml"));
  expect(foundIn(query("w", { kind: "Widget", apiVersion: "example.dev/v3" }))).toBeDefined();
});

test("refresh rereads changed files, and reports only real changes", async () => {
  const { root, write, files, foundIn } = await filesOf({ "live/a.yaml": object("ConfigMap", "a") });
  const before = files.findSavedLiveObject(query("a"))?.version;
  expect(await files.refresh()).toBe(false);
  write("live/b.yaml", object("ConfigMap", "b"));
  write("live/a.yaml", `${object("ConfigMap", "a")}data: {}\n`);
  expect(await files.refresh()).toBe(true);
  expect(foundIn(query("b"))).toBe(path.join("live", "b.yaml"));
  expect(files.findSavedLiveObject(query("a"))?.version).not.toBe(before);
  rmSync(path.join(root, "live/b.yaml"));
  expect(await files.refresh()).toBe(true);
  expect(foundIn(query("b"))).toBeUndefined();
});

test("globs may be absolute, name one file, or match nothing", async () => {
  const { root } = folderWith({ "one.yaml": object("ConfigMap", "one") });
  const globs = [path.join(root, "one.yaml"), "missing/*.yaml", "nowhere.yaml"];
  const files = createWorkspaceFiles({ roots: [path.join(root, "none")], liveGlobs: globs });
  await files.refresh();
  expect(files.findSavedLiveObject(query("one"))?.file).toBe(path.join(root, "one.yaml"));
});

test("globs and symlinks cannot leave an untrusted workspace, and network paths are never read", async () => {
  const outside = folderWith({ "secret.yaml": object("ConfigMap", "outside") }).root;
  const { root } = folderWith({ "real/one.yaml": object("ConfigMap", "inside") });
  symlinkSync(path.join(outside, "secret.yaml"), path.join(root, "link.yaml"));
  symlinkSync(outside, path.join(root, "linked"));
  symlinkSync(path.join(root, "real"), path.join(root, "own"));
  const up = path.relative(root, outside);
  const globs = [
    `${outside}/*.yaml`,
    `${up}/secret.yaml`,
    `real/../${up}/*.yaml`,
    "link.yaml",
    "linked/*.yaml",
    "linked/secret.yaml",
  ];

  const names = async (glob: string, trusted: boolean): Promise<readonly string[]> => {
    const files = createWorkspaceFiles({ roots: [root], liveGlobs: [glob], trusted });
    await files.refresh();
    return ["inside", "outside"].filter((name) => files.findSavedLiveObject(query(name)) !== undefined);
  };
  for (const glob of globs)
    expect([glob, await names(glob, true), await names(glob, false)]).toEqual([glob, ["outside"], []]);
  expect(await names("own/*.yaml", false)).toEqual(["inside"]);
  expect(await names(`/${outside}/secret.yaml`, true)).toEqual([]);

  const refused = createWorkspaceFiles({
    roots: [root],
    liveGlobs: ["//host/share/*.yaml", "../*.yaml", "{a,b}".repeat(9), "live/**"],
    trusted: false,
  });
  expect(refused.listGlobProblems()).toEqual([
    "fieldOwnership.live.files: //host/share/*.yaml is a network path, which is never read",
    "fieldOwnership.live.files: ../*.yaml lies outside the workspace, which is not trusted",
    `fieldOwnership.live.files: ${"{a,b}".repeat(9)} has more than 100 alternatives`,
  ]);
});

test("a kustomization symlinked from outside an untrusted workspace is ignored", async () => {
  const outside = folderWith({ "k.yaml": "resources: [a.yaml]\nnamePrefix: a-\n" }).root;
  const { root } = folderWith({ "a.yaml": "" });
  symlinkSync(path.join(outside, "k.yaml"), path.join(root, "kustomization.yaml"));
  const roles = [true, false].map(async (trusted) => {
    const files = createWorkspaceFiles({ roots: [root], liveGlobs: [], trusted });
    await files.refresh([path.join(root, "a.yaml")]);
    return files.getRole(path.join(root, "a.yaml")).kind;
  });
  expect(await Promise.all(roles)).toEqual(["overlayInput", "manifest"]);
});

test("classifies which files are applied verbatim", async () => {
  const { root, write, files } = await filesOf({
    "base/kustomization.yaml":
      "resources: [deployment.yaml, sub/service.yaml]\ncomponents: [../component]\npatches:\n- path: patch.yaml\n- patch: |\n    a: b\n",
    "base/deployment.yaml": "",
    "base/sub/service.yaml": "",
    "base/patch.yaml": "",
    "base/other.yaml": "",
    "overlay/kustomization.yml": "bases:\n- ../base\npatchesStrategicMerge:\n- merge.yaml\n",
    "overlay/merge.yaml": "",
    "broken/kustomization.yaml": "resources: [",
    "broken/a.yaml": "",
    "chart/Chart.yaml": "name: c",
    "chart/values.yaml": "",
    "chart/values-prod.yaml": "",
    "chart/templates/deployment.yaml": "",
    "chart/templates/tests/pod.yaml": "",
    "chart/crds/crd.yaml": "",
    "values.yaml": "",
    "templates/a.yaml": "",
    "live/a.yaml": "",
  });
  const role = async (name: string): Promise<string> => {
    await files.refresh([path.join(root, name)]);
    const found = files.getRole(path.join(root, name));
    return found.kind === "overlayInput" ? found.consumedBy : found.kind;
  };
  const names = [
    "base/kustomization.yaml",
    "base/deployment.yaml",
    "base/sub/service.yaml",
    "base/patch.yaml",
    "base/other.yaml",
    "overlay/merge.yaml",
    "broken/a.yaml",
    "chart/Chart.yaml",
    "chart/values.yaml",
    "chart/values-prod.yaml",
    "chart/templates/deployment.yaml",
    "chart/templates/tests/pod.yaml",
    "chart/crds/crd.yaml",
    "values.yaml",
    "templates/a.yaml",
    "live/a.yaml",
    "tests/00-assert.yaml",
    "tests/01-errors.yaml",
    "tests/assert-ready.yaml",
    "tests/01-error-pages.yaml",
  ];
  const roles: Record<string, string> = {};
  for (const name of names) roles[name] = await role(name);
  expect(roles).toEqual({
    "base/kustomization.yaml": "kustomization",
    "base/deployment.yaml": path.join("base", "kustomization.yaml"),
    "base/sub/service.yaml": path.join("base", "kustomization.yaml"),
    "base/patch.yaml": path.join("base", "kustomization.yaml"),
    "base/other.yaml": "manifest",
    "overlay/merge.yaml": path.join("overlay", "kustomization.yml"),
    "broken/a.yaml": "manifest",
    "chart/Chart.yaml": "chart",
    "chart/values.yaml": "values",
    "chart/values-prod.yaml": "values",
    "chart/templates/deployment.yaml": "template",
    "chart/templates/tests/pod.yaml": "template",
    "chart/crds/crd.yaml": "manifest",
    "values.yaml": "manifest",
    "templates/a.yaml": "manifest",
    "live/a.yaml": "savedLive",
    "tests/00-assert.yaml": "expectation",
    "tests/01-errors.yaml": "expectation",
    "tests/assert-ready.yaml": "expectation",
    "tests/01-error-pages.yaml": "manifest",
  });
  write("broken/kustomization.yaml", "resources: [a.yaml]\nnamespace: shop   # fixed");
  expect(await role("broken/a.yaml")).toBe(path.join("broken", "kustomization.yaml"));
});

describe("a kustomization that only lists resources", () => {
  const tree = {
    "apps/kustomization.yaml": "kind: Kustomization\nresources: [web]\nimages: []\n",
    "apps/web/kustomization.yaml": "resources:\n- web.yaml\n- https://example.test/more.yaml\nbuildMetadata:\n",
    "apps/web/web.yaml": "",
  };
  const roleIn = async (more: Readonly<Record<string, string>>, name = "apps/web/web.yaml") => {
    const { root, files } = await filesOf({ ...tree, ...more });
    await files.refresh([path.join(root, name)]);
    const role = files.getRole(path.join(root, name));
    if (role.kind === "manifest") return role.listedBy && path.relative(root, role.listedBy);
    return role.kind === "overlayInput" ? `changed by ${role.consumedBy}` : role.kind;
  };

  test("leaves its files unchanged, even when another kustomization includes it", async () => {
    expect(await roleIn({})).toBe(path.join("apps", "kustomization.yaml"));
  });

  test.each([
    "namespace: shop",
    "namePrefix: a-",
    "labels: [{pairs: {a: b}}]",
    "patches: [{patch: '{}'}]",
    "components: [../log]",
    "transformers: [t.yaml]",
    "configMapGenerator: [{name: a}]",
    "anythingNew: x",
  ])("unless an overlay transforms them: %s", async (field) => {
    const overlay = { "clusters/prod/kustomization.yaml": `resources: [../../apps]\n${field}\n` };
    expect(await roleIn(overlay)).toBe(`changed by ${path.join("clusters", "prod", "kustomization.yaml")}`);
  });

  test.each(["transformers", "generators", "validators", "configurations", "patchesStrategicMerge"])(
    "files under %s are overlay inputs",
    async (list) => {
      const other = { "other/kustomization.yaml": `${list}: [labels.yaml]\n`, "other/labels.yaml": "" };
      expect(await roleIn(other, "other/labels.yaml")).toBe(`changed by ${path.join("other", "kustomization.yaml")}`);
    },
  );

  test("a cycle of kustomizations terminates", async () => {
    expect(await roleIn({ "apps/web/kustomization.yaml": "resources: [web.yaml, ..]" })).toBeDefined();
  });
});

test("an unreadable file is reported once", async () => {
  const { root } = folderWith({
    "kustomization.yaml": "#".repeat(1024 * 1024 + 1),
    "live/a.yaml": object("ConfigMap", "a"),
  });
  const told: string[] = [];
  const files = createWorkspaceFiles({
    roots: [root],
    liveGlobs: ["gone/**"],
    onUnread: (file, code) => told.push(`${file} ${code}`),
  });
  for (const _ of [1, 2]) await files.refresh([path.join(root, "a.yaml")]);
  expect(told).toEqual([`${path.join(root, "kustomization.yaml")} EFBIG`]);
});
