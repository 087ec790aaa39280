/**
 * strace shows which files the real kustomize and Helm open. A complete set of inputs has them all, and a change of any
 * is accounted for.
 */
import { readFileSync, realpathSync } from "node:fs";
import path from "node:path";
import { expect, inject, test } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { hasCompleteInputs } from "../../server/repositoryPlan/changes/inputSets.ts";
import { configMap, deployerObject, openCatalog } from "../support/catalog.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";
import { repositoryWith } from "../support/repository.ts";
import { sampleInShortRun } from "../support/shortRun.ts";
import { runProgram } from "./runProgram.ts";

type Tree = Readonly<Record<string, string>>;

interface Case {
  /** `unit.yaml` declares the unit. */
  readonly tree: Tree;
  readonly command: readonly string[];
  readonly isComplete: boolean;
}

const kubectl = inject("clusterAddress").kubectlPath;
const helm = path.join(inject("deployers"), "helm4");
const variables = { ...createSourceEnvironment(helm), KUBECTL_OWNERSHIP_KUBECTL: kubectl };

async function listOpenedFiles({ tree, command }: Case): Promise<readonly string[]> {
  const root = realpathSync(folderWith(tree).root);
  const log = path.join(folderWith().root, "log");
  const tracing = [
    "-f",
    "--seccomp-bpf",
    "-qq",
    "-y",
    "-s",
    "4096",
    "-e",
    "trace=?open,openat",
    "-e",
    "signal=none",
    "-o",
    log,
  ];
  const { code, stderr } = await runProgram("strace", [...tracing, ...command], { folder: root });
  expect(code, stderr).toBe(0);
  const openedPaths = new Set([...readFileSync(log, "utf8").matchAll(/ = \d+<([^>\n]*)>$/gm)].map(([, file]) => file));
  return Object.keys(tree).filter((name) => openedPaths.has(path.join(root, name)));
}

function createOverlayCase(kustomization: string, files: Tree, isComplete: boolean): Case {
  const unit = deployerObject(
    "Kustomization",
    "web",
    "path: ./web",
    "sourceRef: {kind: GitRepository, name: flux-system}",
  );
  return {
    tree: {
      "unit.yaml": unit,
      "web/kustomization.yaml": `namespace: shop\nresources: [settings.yaml]\n${kustomization}`,
      "web/settings.yaml": configMap("settings", "{mode: slow, copy: none}"),
      ...files,
    },
    command: [kubectl, "kustomize", "--load-restrictor=LoadRestrictionsNone", "web"],
    isComplete,
  };
}

const printBuiltin = (kind: string, rest: string): string =>
  `apiVersion: builtin\nkind: ${kind}\nmetadata: {name: own}\n${rest}\n`;
const jsonPatch = '[{"op": "add", "path": "/data/patched", "value": "yes"}]\n';
const replacement =
  "source: {name: settings, fieldPath: data.mode}\ntargets: [{select: {name: settings}, fieldPaths: [data.copy]}]\n";
const helmSource = `source:
    repoURL: https://git.example.org/ops/platform.git
    path: chart
    helm: {valueFiles: [/envs/.prod], fileParameters: [{name: banner, path: ../docs/README.md}]}`;

const cases: Readonly<Record<string, Case>> = {
  "generators and patches": createOverlayCase(
    `components: [../extra]
configMapGenerator: [{name: a, files: [notes=../docs/README.md], envs: [a.env]}, {name: b, env: ../shared/b.properties}]
patches: [{path: ../shared/patch.json, target: {name: settings}}]
replacements: [{path: copy.txt}]
`,
    {
      "extra/Kustomization": "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [more.json]\n",
      "extra/more.json": '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "more"}}\n',
      "docs/README.md": "# Notes\n",
      "web/a.env": "A=1\n",
      "shared/b.properties": "B=1\n",
      "shared/patch.json": jsonPatch,
      "web/copy.txt": replacement,
    },
    true,
  ),
  "schemas and configurations": createOverlayCase(
    "crds: [../shared/kinds.json]\nconfigurations: [../shared/names]\ntransformers: [../shared/labels.txt]\n",
    {
      "shared/kinds.json": "{}\n",
      "shared/names": "namePrefix: [{path: metadata/name}]\n",
      "shared/labels.txt": printBuiltin(
        "LabelTransformer",
        "labels: {a: b}\nfieldSpecs: [{path: metadata/labels, create: true}]",
      ),
    },
    true,
  ),
  "transformers that name files": createOverlayCase(
    "transformers: [patch.yaml, ../shared/copy.yaml]\n",
    {
      "web/patch.yaml": printBuiltin("PatchTransformer", "path: ../shared/patch.json\ntarget: {name: settings}"),
      "shared/patch.json": jsonPatch,
      "shared/copy.yaml": printBuiltin("ReplacementTransformer", "replacements: [{path: copy.txt}]"),
      "web/copy.txt": replacement,
    },
    false,
  ),
  "a folder of generators": createOverlayCase(
    "generators: [../generators]\n",
    {
      "generators/kustomization.yaml": "resources: [options.yaml]\n",
      "generators/options.yaml": printBuiltin("ConfigMapGenerator", "files: [README.md, ../shared/options.ini]"),
      "web/README.md": "# Web\n",
      "shared/options.ini": "a=1\n",
    },
    false,
  ),
  "a chart that reads files": {
    tree: {
      "unit.yaml": deployerObject("Application", "web", "destination: {name: in-cluster, namespace: shop}", helmSource),
      "chart/Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n",
      "chart/.helmignore": "*.bak\n",
      "chart/values.yaml": "mode: slow\n",
      "chart/values.schema.json": "{}\n",
      "chart/files/motd": "Hello\n",
      "chart/templates/_names.tpl": '{{- define "name" }}settings{{ end }}\n',
      "chart/templates/settings.yaml": configMap(
        '{{ include "name" . }}',
        '{motd: {{ .Files.Get "files/motd" | quote }} }',
      ),
      "chart/charts/db/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n",
      "chart/charts/db/templates/db.txt": configMap("db"),
      "envs/.prod": "mode: fast\n",
      "docs/README.md": "# Banner\n",
    },
    command: [helm, "template", "web", "./chart", "--values=envs/.prod", "--set-file=banner=docs/README.md"],
    isComplete: true,
  },
};

test.for(Object.entries(cases))("%s", async ([name, given]) => {
  const openedNames = await listOpenedFiles(given);
  expect(openedNames).toEqual(Object.keys(given.tree).filter((file) => file !== "unit.yaml"));

  const catalog = await openCatalog(given.tree, { env: variables });
  const rendered = await catalog.render("unit.yaml");
  const isComplete = hasCompleteInputs({
    selection: { unit: rendered.unit, inputs: [], isWhole: true },
    rendered,
    children: [],
  });
  expect(isComplete, rendered.rendering.refusal?.message).toBe(given.isComplete);
  if (isComplete)
    expect(openedNames.filter((file) => !rendered.rendering.files.has(path.join(catalog.root, file)))).toEqual([]);

  const { root, write } = repositoryWith(given.tree);
  for (const file of sampleInShortRun(`files of ${name}`, openedNames, 3)) {
    const text = given.tree[file] ?? "";
    write(file, `${text}\n`);
    const { stdout } = await cli("check -R -f . --base HEAD --changed-since HEAD -o json", { cwd: root, variables });
    write(file, text);
    const { changedFiles }: JsonReport = JSON.parse(stdout);
    expect(changedFiles).toMatchObject([
      { file, status: expect.stringMatching(isComplete ? /shown|noEffect/ : /notChecked/) },
    ]);
  }
});
