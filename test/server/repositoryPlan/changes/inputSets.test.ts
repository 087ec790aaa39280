/**
 * A unit is unaffected only if all its inputs are known, and stays out of the report where a build proves that nothing
 * changes.
 *
 * @module-tag kubectl
 */
import { rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { configMap, deployerObject } from "../../../support/catalog.ts";
import { cli } from "../../../support/cli.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { repositoryWith } from "../../../support/repository.ts";

type Tree = Readonly<Record<string, string>>;
/** Undefined stands for a deleted file. */
type Change = Readonly<Record<string, string | undefined>>;

const repoURL = "https://git.example.com/team/deploy.git";

async function review(tree: Tree, change: Change, inputs = ".") {
  const { root, write, git } = repositoryWith(tree);
  git("remote", "add", "origin", repoURL);
  for (const [name, text] of Object.entries(change))
    if (text === undefined) rmSync(path.join(root, name));
    else write(name, text);
  const variables = { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) };
  const flags = "--base HEAD --changed-since HEAD --fail-on data-loss -o json";
  const { stdout, code } = await cli(`check -R -f ${inputs} ${flags}`, { cwd: root, variables });
  const { units, changedFiles = [] }: JsonReport = JSON.parse(stdout);
  const objects = units.flatMap((unit) => unit.objects);
  return {
    code,
    units: units.map(({ name }) => name),
    uncheckedUnits: units.flatMap(({ name, notChecked }) => (notChecked.length > 0 ? name : [])),
    deleted: objects.flatMap(({ action, object }) => (action === "delete" ? object.name : [])),
    created: objects.flatMap(({ action, object }) => (action === "create" ? object.name : [])),
    statuses: Object.fromEntries(changedFiles.map(({ file, status }) => [file, status])),
  };
}

const claim = (name: string): string => `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: "${name}", namespace: shop}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;
const flux = (name: string, folder: string, ...more: readonly string[]): Tree => ({
  [`cluster/${name}.yaml`]: deployerObject(
    "Kustomization",
    name,
    `path: ./${folder}`,
    "prune: true",
    "sourceRef: {kind: GitRepository, name: flux-system}",
    ...more,
  ),
});
const destination = "destination: {server: 'https://kubernetes.default.svc', namespace: shop}";
const application = (source: string): Tree => ({
  "argo/web.yaml": deployerObject(
    "Application",
    "web",
    "project: default",
    destination,
    `source: {repoURL: "${repoURL}", ${source}}`,
  ),
});
const applicationSet = (generator: string, name: string, source: string): Tree => ({
  "argo/set.yaml": deployerObject(
    "ApplicationSet",
    "set",
    `generators: [${generator}]`,
    "template:",
    `  metadata: {name: "${name}"}`,
    `  spec: {project: default, ${destination}, syncPolicy: {automated: {prune: true}}, source: {repoURL: "${repoURL}", ${source}}}`,
  ),
});
const tenantFolders = `{git: {repoURL: "${repoURL}", revision: HEAD, directories: [{path: "tenants/*"}]}}`;
const chart: Tree = {
  "chart/Chart.yaml": "apiVersion: v2\nname: chart\nversion: 1.0.0\n",
  "chart/values.yaml": '{"dns": "None"}',
  "chart/templates/claim.yaml": claim("data"),
};

describe("an incomplete set of inputs", () => {
  const transformer = (file: string): Tree => ({
    ...flux("web", "web"),
    "web/claim.yaml": claim("data"),
    "web/kustomization.yaml": "resources: [claim.yaml]\ntransformers: [naming.yaml]\n",
    "web/naming.yaml": `apiVersion: builtin\nkind: PatchTransformer\nmetadata: {name: naming}\npath: ${file}\n`,
  });
  const jsonnet = (main: string): Tree => ({ ...application("path: web"), "web/main.jsonnet": main });
  const plugin = (settings: string): Tree => ({
    ...application(`path: web, plugin: {${settings}}`),
    "web/Makefile": "all:\n",
  });

  test.for<[string, Tree, string, string]>([
    ["a transformer's patch", transformer("name.json"), "web/name.json", "web"],
    ["a transformer's patch in another folder", transformer("../shared/name.txt"), "shared/name.txt", "web"],
    [
      "a transformer's patch in a base",
      { ...transformer("name.json"), ...flux("web", "prod"), "prod/kustomization.yaml": "resources: [../web]\n" },
      "web/name.json",
      "web",
    ],
    ["a README in the folder of a plugin", plugin("name: make"), "web/README.md", "web"],
    [
      "a file that a plugin's script names",
      { ...plugin("name: make"), "web/Makefile": "all:\n\tcat ../shared/a\n" },
      "shared/a",
      "web",
    ],
    [
      "a file that a plugin's settings name",
      plugin("env: [{name: FILE, value: shared/a.conf}]"),
      "shared/a.conf",
      "web",
    ],
    ["a text that Jsonnet imports", jsonnet("importstr '../docs/README.md'"), "docs/README.md", "web"],
    [
      "an import of a library",
      { ...jsonnet("import 'shop/main.libsonnet'"), "lib/shop/main.libsonnet": 'import "sizes.json"' },
      "lib/shop/sizes.json",
      "web",
    ],
    [
      "an import of Jsonnet without a deployer",
      { "web/main.jsonnet": "importstr '../a.txt'" },
      "a.txt",
      "web/main.jsonnet",
    ],
    ["a folder that a variable may name", flux("web", `envs/\${ENV}`), "envs/prod/app.properties", "web"],
    [
      "a path that only a cluster knows",
      applicationSet("{clusters: {}}", "{{name}}", 'path: "{{name}}"'),
      "prod/app.env",
      "set",
    ],
    [
      "a hidden values file that only a cluster can name",
      {
        ...chart,
        ...applicationSet("{clusters: {}}", "{{name}}", 'path: chart, helm: {valueFiles: ["/envs/.{{name}}.yaml"]}'),
      },
      "envs/.prod.yaml",
      "set",
    ],
  ])("is affected by %s", async ([, tree, file, unit]) => {
    const withFile = { ...tree, "other/notes.txt": "old\n", [file]: "a: old\n" };
    expect((await review(withFile, { [file]: "a: new\n" })).uncheckedUnits).toContain(unit);
    expect((await review(withFile, { "README.md": "# New\n" })).units).toEqual([]);
  });

  test("lists the file, and is not affected beyond its reach", async () => {
    const tree = { ...transformer("name.json"), "web/name.json": "[]", "other/name.txt": "old" };
    expect((await review(tree, { "web/name.json": "[ ]" })).statuses).toEqual({ "web/name.json": "notChecked" });
    expect((await review(tree, { "other/name.txt": "new" })).units).toEqual([]);
  });

  test("is not affected by what the project excludes", async () => {
    const tree = {
      ...plugin("name: make"),
      ".field-ownership.yaml": "paths:\n- path: web/src/\n  deploymentInput: false\n",
    };
    expect((await review(tree, { "web/src/main.go": "package main\n" })).statuses).toEqual({});
  });
});

describe("a generator of folders", () => {
  const tenants = { "tenants/ash/values.yaml": "plan: large\n", "tenants/birch/README.md": "Uses the defaults.\n" };
  const tree = {
    ...tenants,
    "web/claim.yaml": claim("data"),
    ...applicationSet(tenantFolders, "{{path.basename}}", "path: web"),
  };

  test("deletes the Application of a folder that held only a README", async () =>
    expect((await review(tree, { "tenants/birch/README.md": undefined })).deleted).toContain("birch"));

  test("creates one for a folder with only a hidden file", async () =>
    expect((await review(tree, { "tenants/cedar/.gitkeep": "" })).units).toContain("cedar"));

  test("is not affected by an edit of that README", async () =>
    expect((await review(tree, { "tenants/birch/README.md": "New.\n" })).units).toEqual([]));

  test("is not checked if it also depends on the cluster", async () => {
    const set = applicationSet(
      `{matrix: {generators: [{clusters: {}}, ${tenantFolders}]}}`,
      "{{name}}",
      'path: "{{path}}/{{name}}"',
    );
    expect((await review({ ...tenants, ...set }, { "tenants/birch/README.md": undefined })).uncheckedUnits).toContain(
      "set",
    );
    expect((await review({ ...tenants, ...set }, { "src/main.go": "package main\n" })).units).toEqual([]);
  });
});

describe("variables that another unit builds", () => {
  const takesVariables = "postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}";
  const consumer = {
    ...flux("root", "cluster"),
    ...flux("db", "db", takesVariables),
    "db/claim.yaml": claim(`\${CLAIM}`),
  };
  const generator = (name = "vars"): string =>
    `namespace: default\nconfigMapGenerator:\n- {name: ${name}, envs: [vars.env], options: {disableNameSuffixHash: true}}\n`;
  const generated = {
    ...flux("vars", "vars"),
    "vars/kustomization.yaml": generator(),
    "vars/vars.env": "CLAIM=data\n",
  };
  const inlinePatch = (name: string): string =>
    `namespace: default\nresources: [vars.yaml]\npatches:\n- target: {kind: ConfigMap}\n  patch: '[{"op": "add", "path": "/data/CLAIM", "value": "${name}"}]'\n`;
  const renamed = { "vars/vars.env": "CLAIM=files\n" };

  test.for<[string, Tree, Change, string?]>([
    ["a generator", generated, renamed],
    ["a generator outside of the inputs", generated, renamed, "db"],
    ["a generator whose unit takes them too", { ...generated, ...flux("vars", "vars", takesVariables) }, renamed],
    ["a generator whose parent takes them too", { ...generated, ...flux("root", "cluster", takesVariables) }, renamed],
    [
      "a patch",
      {
        ...flux("vars", "vars"),
        "vars/kustomization.yaml": inlinePatch("data"),
        "vars/vars.yaml": configMap("vars", "{CLAIM: other}"),
      },
      { "vars/kustomization.yaml": inlinePatch("files") },
    ],
  ])("rename a claim through %s", async ([, provider, change, inputs]) =>
    expect(await review({ ...consumer, ...provider }, change, inputs)).toMatchObject({
      deleted: ["data"],
      created: ["files"],
      code: 1,
    }),
  );

  test("affect no unit that does not use them", async () =>
    expect((await review({ ...consumer, ...generated }, { "vars/vars.env": "CLAIM=data\nOTHER=1\n" })).units).toEqual([
      "vars",
    ]));

  test("leave a unit not checked if only a build gives them their name", async () => {
    const prefixed = { ...generated, "vars/kustomization.yaml": `namePrefix: v\n${generator("ars")}` };
    expect((await review({ ...consumer, ...prefixed }, renamed)).uncheckedUnits).toEqual(["db"]);
    expect((await review({ ...consumer, ...prefixed }, { "vars/vars.env": "CLAIM=data\nOTHER=1\n" })).units).toEqual([
      "vars",
    ]);
  });
});

test("a complete set of inputs is not affected by another file in its folder", async () => {
  const tree = {
    ...flux("web", "web"),
    "web/claim.yaml": claim("data"),
    "web/kustomization.yaml": "resources: [claim.yaml]\ntransformers: [labels.yaml]\n",
    "web/labels.yaml":
      "apiVersion: builtin\nkind: LabelTransformer\nmetadata: {name: a}\nlabels: {a: b}\nfieldSpecs: [{path: metadata/labels, create: true}]\n",
  };
  expect(await review(tree, { "web/notes.txt": "new\n" })).toMatchObject({ units: [], statuses: {} });
});

test("overrides in a chart's folder count as read", async () => {
  const change = { "chart/.argocd-source.yaml": "helm: {parameters: [{name: mode, value: slow}]}\n" };
  expect(Object.values((await review({ ...chart, ...application("path: chart") }, change)).statuses)).toEqual([
    expect.stringMatching(/shown|noEffect/),
  ]);
});
