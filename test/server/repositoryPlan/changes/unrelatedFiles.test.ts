/** A change of documents, workflows or other tools' hidden files affects nothing that does not read them. */
import { expect, test } from "vitest";
import { configMap, deployerObject } from "../../../support/catalog.ts";
import { cli } from "../../../support/cli.ts";
import { repositoryWith } from "../../../support/repository.ts";

type Tree = Readonly<Record<string, string>>;

const applicationWith = (source: string): Tree => ({
  "argo/web.yaml": deployerObject(
    "Application",
    "web",
    "destination: {namespace: shop}",
    `source: {repoURL: "https://example.org/fleet.git", path: web, ${source}}`,
  ),
});

function review(tree: Tree, change: Tree) {
  const { root, write } = repositoryWith({
    "web/settings.yaml": configMap("settings"),
    "web/notes.md": "old\n",
    "notes/web/.status.yaml": "state: open\n",
    ...tree,
  });
  for (const [name, text] of Object.entries(change)) write(name, text);
  return cli("check -R -f . --changed-since HEAD --strict -o json", { cwd: root, cluster: {} });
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
])("%s affects no unit", async ([, tree, change]) => {
  const { code, stdout } = await review(tree, change);
  expect([code, JSON.parse(stdout).units]).toEqual([0, []]);
});
