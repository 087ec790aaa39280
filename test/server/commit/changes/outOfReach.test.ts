/** A change of documents or workflows ends before any unit is looked for, unless one could read them. */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import * as affectedUnits from "../../../../server/commit/changes/affectedUnits.ts";
import { configMap, deployerObject } from "../../../support/catalog.ts";
import { cli } from "../../../support/cli.ts";
import { repositoryWith } from "../../../support/repository.ts";

type Tree = Readonly<Record<string, string>>;

afterEach(() => vi.restoreAllMocks());

const applicationWith = (source: string): Tree => ({
  "argo/web.yaml": deployerObject(
    "Application",
    "web",
    "destination: {namespace: shop}",
    `source: {repoURL: "https://example.org/fleet.git", path: web, ${source}}`,
  ),
});

async function review(tree: Tree, change: Tree, flags = "--changed-since HEAD", link?: string) {
  const { root, write, commit } = repositoryWith({ "web/settings.yaml": configMap("settings"), "web/notes.md": "old\n", ...tree });
  if (link !== undefined) {
    symlinkSync("notes.md", path.join(root, link));
    commit();
  }
  for (const [name, text] of Object.entries(change)) write(name, text);
  const findAffectedUnits = vi.spyOn(affectedUnits, "findAffectedUnits");
  const { stdout, stderr, code } = await cli(`check -R -f . ${flags}`, { cwd: root, cluster: {} });
  return { stdout, stderr, code, isCompared: findAffectedUnits.mock.calls.length > 0 };
}

const notes = { "web/notes.md": "new\n" };
const workflow = ".github/workflows/ci.yml";

test.for<[string, Tree, Tree]>([
  ["a document beside manifests", applicationWith(""), notes],
  ["a workflow", {}, { [workflow]: "on: push\n" }],
  ["a document that a script mentions", { "web/script.yaml": configMap("script", "{run: cat notes.md}") }, notes],
  ["a README in the folder of a plugin", applicationWith("plugin: {name: make}"), { "web/README.md": "# Web\n" }],
])("%s needs no comparison", async ([, tree, change]) => {
  expect(await review(tree, change)).toMatchObject({ isCompared: false, code: 0, stderr: expect.stringContaining("affect 0 apply units") });
});

test.for<[string, Tree, Tree]>([
  ["a manifest beside the document", {}, { ...notes, "web/settings.yaml": configMap("settings", "{mode: fast}") }],
  ["a script", {}, { "web/generate.sh": "echo\n" }],
  ["a manifest among the workflows", {}, { [workflow]: configMap("stray") }],
  ["a generator's input", { "web/kustomization.yaml": "configMapGenerator: [{name: notes, files: [notes.md]}]\n" }, notes],
  ["a document in a chart", { "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n" }, notes],
  ["a file parameter", applicationWith("helm: {fileParameters: [{name: notes, path: notes.md}]}"), notes],
  ["a document in the folder of a plugin", applicationWith("plugin: {name: make}"), notes],
  ["a document beside a helmfile", { "helmfile.yaml": "releases:\n  - {name: web, chart: ./chart}\n" }, notes],
])("%s is compared", async ([, tree, change]) => {
  expect((await review(tree, change)).isCompared).toBe(true);
});

test("a document that a link leads to is compared", async () => {
  expect((await review({}, notes, undefined, "web/linked.yaml")).isCompared).toBe(true);
});

test("the problems of unaffected units are still found with --base alone", async () => {
  expect((await review({}, notes, "--base HEAD")).isCompared).toBe(true);
});
