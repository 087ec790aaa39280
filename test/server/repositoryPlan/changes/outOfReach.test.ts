/**
 * A change of documents, workflows or hidden files ends before any unit is looked for, unless one could read them.
 *
 * @module-tag spies
 */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import * as regularFile from "../../../../server/io/files/regularFile.ts";
import * as affectedUnits from "../../../../server/repositoryPlan/changes/affectedUnits.ts";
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

async function review(tree: Tree, change: Tree, flags = "-f . --changed-since HEAD", link?: string) {
  const { root, write, commit } = repositoryWith({
    "web/settings.yaml": configMap("settings"),
    "web/notes.md": "old\n",
    "notes/web/.status.yaml": "state: open\n",
    ...tree,
  });
  if (link !== undefined) {
    symlinkSync("notes.md", path.join(root, link));
    commit();
  }
  for (const [name, text] of Object.entries(change)) write(name, text);
  const findAffectedUnits = vi.spyOn(affectedUnits, "findAffectedUnits");
  const { stdout, stderr, code } = await cli(`check -R ${flags}`, { cwd: root, cluster: {} });
  return { stdout, stderr, code, isCompared: findAffectedUnits.mock.calls.length > 0 };
}

function failReads(name: string, code: string): void {
  const { readTextFile } = regularFile;
  vi.spyOn(regularFile, "readTextFile").mockImplementation((file, ...rest) =>
    file.endsWith(name) ? Promise.reject(Object.assign(new Error(code), { code })) : readTextFile(file, ...rest),
  );
}

const notes = { "web/notes.md": "new\n" };
const status = { "notes/web/.status.yaml": "state: done\n" };
const generatorWith = (list: string): Tree => ({
  "boot/Chart.yaml": "apiVersion: v2\nname: boot\nversion: 1.0.0\n",
  "boot/templates/set.yaml": `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: all}
spec:
  generators:
    - git:
        repoURL: https://example.org/fleet.git
        ${list.replaceAll("\n", "\n        ")}
  template:
    spec:
      source:
        path: '{{ "{{path}}" }}'
`,
});
const generatorWithValues = (name: string): Tree => {
  const tree = generatorWith("directories:\n- path: apps/*");
  return {
    ...tree,
    "boot/templates/set.yaml": `${tree["boot/templates/set.yaml"]}        helm:\n          valueFiles:\n            - '${name}'\n`,
  };
};
const workflow = ".github/workflows/ci.yml";

test.for<[string, Tree, Tree]>([
  ["a document beside manifests", applicationWith(""), notes],
  ["a workflow", {}, { [workflow]: "on: push\n" }],
  ["a document that a script mentions", { "web/script.yaml": configMap("script", "{run: cat notes.md}") }, notes],
  ["a hidden file of another tool", applicationWith(""), status],
  [
    "a hidden file beside the folders of a generator",
    generatorWith("directories:\n- path: apps/*\n- path: 'teams/*/apps'"),
    status,
  ],
  ["a README outside the folder of a plugin", applicationWith("plugin: {name: make}"), { "README.md": "# Fleet\n" }],
  ["a hidden file that no templated name fits", generatorWithValues("/envs/{{ .env }}/values.yaml"), status],
  ["a README beside a templated name", generatorWithValues("/envs/{{ .file }}"), { "README.md": "# Fleet\n" }],
])("%s needs no comparison", async ([, tree, change]) => {
  expect(await review(tree, change)).toMatchObject({
    isCompared: false,
    code: 0,
    stderr: expect.stringContaining("affect nothing"),
  });
});

test.for<[string, Tree, Tree]>([
  ["a manifest beside the document", {}, { ...notes, "web/settings.yaml": configMap("settings", "{mode: fast}") }],
  ["a script", {}, { "web/generate.sh": "echo\n" }],
  ["a manifest among the workflows", {}, { [workflow]: configMap("stray") }],
  [
    "a generator's input",
    { "web/kustomization.yaml": "configMapGenerator: [{name: notes, files: [notes.md]}]\n" },
    notes,
  ],
  ["a document in a chart", { "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n" }, notes],
  ["a file parameter", applicationWith("helm: {fileParameters: [{name: notes, path: notes.md}]}"), notes],
  ["a document in the folder of a plugin", applicationWith("plugin: {name: make}"), notes],
  ["a README in the folder of a plugin", applicationWith("plugin: {name: make}"), { "web/README.md": "# Web\n" }],
  ["a hidden file whose name a template puts together", generatorWithValues("/notes/web/.{{ .name }}.yaml"), status],
  [
    "a document whose name a template puts together",
    applicationWith("helm: {fileParameters: [{name: a, path: '{{ .a }}.md'}]}"),
    notes,
  ],
  ["a document that Jsonnet imports", { "main.jsonnet": "importstr 'web/notes.md'" }, notes],
  [
    "a README that is all of a new folder",
    generatorWith("directories:\n- path: apps/*"),
    { "apps/new/README.md": "# New\n" },
  ],
  ["a hidden manifest", {}, { "web/.settings.yaml": configMap("hidden") }],
  ["a hidden file of overrides", applicationWith(""), { "web/.argocd-source.yaml": "kustomize: {namePrefix: a-}\n" }],
  ["a hidden values file", applicationWith("helm: {valueFiles: [../notes/web/.status.yaml]}"), status],
  [
    "a hidden file that a pattern of values files matches",
    applicationWith("helm: {valueFiles: ['../notes/web/*.yaml']}"),
    status,
  ],
  ["a hidden file beside Flux", { "flux.yaml": deployerObject("Kustomization", "all", "path: ./notes") }, status],
  [
    "a hidden file in a folder of a generator",
    generatorWith("directories:\n  - path: apps/*\n  - exclude: false\n    path: notes/*"),
    status,
  ],
  ["a hidden file that a generator reads", generatorWith("files: [{path: '**/*.yaml'}]"), status],
  ["a hidden file beside a templated pattern", generatorWith("directories:\n- path: {{ .Values.folders }}"), status],
  [
    "a hidden file beside templated patterns",
    generatorWith("directories:\n- path: apps/*\n{{- toYaml .Values.more | nindent 8 }}"),
    status,
  ],
  ["a document beside a helmfile", { "helmfile.yaml": "releases:\n  - {name: web, chart: ./chart}\n" }, notes],
])("%s is compared", async ([, tree, change]) => {
  expect((await review(tree, change)).isCompared).toBe(true);
});

test("a document that a link leads to is compared", async () => {
  expect((await review({}, notes, undefined, "web/linked.yaml")).isCompared).toBe(true);
});

test("the problems of unaffected units are still found with --base alone", async () => {
  expect((await review({}, notes, "-f . --base HEAD")).isCompared).toBe(true);
});

test.for([
  ["EIO", true],
  ["EFBIG", true],
  ["ENOENT", false],
  ["ENAMETOOLONG", false],
] as const)(
  "if reading a plugin's script ends in %s, a change elsewhere is compared: %s",
  async ([code, isCompared]) => {
    failReads("render.sh", code);
    const tree = { ...applicationWith("plugin: {name: render}"), "web/render.sh": "cat settings.yaml\n" };
    expect(await review(tree, status)).toMatchObject({ isCompared });
  },
);

test("a document is compared if a large file outside of the inputs names it", async () => {
  const application = applicationWith("helm: {fileParameters: [{name: notes, path: notes.md}]}")["argo/web.yaml"];
  const tree = { "argo/web.yaml": `${application}\n${"# padding\n".repeat(120_000)}` };
  expect((await review(tree, notes, "-f web --changed-since HEAD")).isCompared).toBe(true);
});

test.for([
  ["EIO", true],
  ["ENOENT", false],
] as const)(
  "if reading a file outside of the inputs ends in %s, a document is compared: %s",
  async ([code, isCompared]) => {
    failReads("other.json", code);
    const outcome = await review({ "argo/other.json": "{}" }, notes, "-f web --changed-since HEAD");
    expect(outcome).toMatchObject({ isCompared });
  },
);
