/** Which folders the objects of Flux and Argo CD apply, and which of them apply a file. */
import { mkdirSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { unitDiscoveries } from "../../../../server/desiredState/deployers/registry.ts";
import { createWorkspaceFiles } from "../../../../server/io/files/files.ts";
import { folderWith } from "../../../support/folder.ts";

const flux = (name: string, folder: string): string => `---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: ${name}}
spec: {path: "${folder}"}
`;
const argo = (name: string, spec: string): string => `---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: ${name}}
spec: ${spec}
`;

/** The deployers of a file: "apps (apps/prod)", or a folder alone. `git`: the repository roots. */
async function applying(
  file: string,
  tree: Readonly<Record<string, string>>,
  { root = "", git = [] }: { readonly root?: string; readonly git?: readonly string[] } = {},
): Promise<readonly string[]> {
  const { root: top } = folderWith(tree);
  for (const folder of git) mkdirSync(path.join(top, folder, ".git"), { recursive: true });
  const files = createWorkspaceFiles({ roots: [path.join(top, root)], liveGlobs: [], deployers: unitDiscoveries });
  const name = path.join(top, file);
  await files.refresh([name]);
  await files.refreshRepositoryIndex();
  return files.listAppliedFolders(name).map(({ folder, deployer }) => {
    const shown = path.relative(top, folder).replaceAll("\\", "/");
    return deployer === undefined ? shown : `${deployer.name} (${shown})`;
  });
}

const overlays = {
  "base/kustomization.yaml": "resources: [web.yaml]",
  "base/web.yaml": "",
  "overlays/prod/kustomization.yaml": "resources: [../../base]\nnamespace: prod",
  "overlays/test/kustomization.yaml": "resources: [../../base]\nnamespace: test",
};

test("overlays applied by Flux or Argo CD are preferred", async () => {
  expect(await applying("base/web.yaml", overlays)).toEqual(["overlays/prod", "overlays/test"]);
  const one = {
    ...overlays,
    "clusters/prod/apps.yaml": `${flux("other", "./infrastructure")}${flux("apps", "./overlays/prod/")}`,
  };
  expect(await applying("base/web.yaml", one)).toEqual(["apps (overlays/prod)", "overlays/test"]);
  expect(await applying("overlays/test/kustomization.yaml", one)).toEqual(["overlays/test"]);
  const both = { ...one, "argo.yaml": argo("web", "{source: {path: overlays/test}}") };
  expect(await applying("base/web.yaml", both)).toEqual(["apps (overlays/prod)", "web (overlays/test)"]);
});

test("Flux applies a whole folder without a kustomization, but follows nested kustomizations", async () => {
  const tree = {
    "cluster/ks.yaml": flux("apps", "apps"),
    "apps/loose/web.yaml": "",
    "apps/shop/kustomization.yaml": "resources: [listed.yaml, ../../shared]",
    "apps/shop/listed.yaml": "",
    "apps/shop/unlisted.yaml": "",
    "shared/kustomization.yaml": "resources: [a.yaml]",
    "shared/a.yaml": "",
  };
  expect(await applying("apps/loose/web.yaml", tree)).toEqual(["apps (apps)"]);
  expect(await applying("apps/shop/listed.yaml", tree)).toEqual(["apps (apps)"]);
  expect(await applying("shared/a.yaml", tree)).toEqual(["apps (apps)"]);
  expect(await applying("apps/shop/unlisted.yaml", tree)).toEqual([]);
  expect(await applying("web.yaml", { "ks.yaml": flux("all", "") })).toEqual(["all ()"]);
});

test("Argo CD applies a plain folder, and its subfolders only with recurse", async () => {
  const tree = {
    "apps.yaml": `${argo("flat", "{sources: [{path: flat}, {chart: web}]}")}${argo("deep", "{source: {path: deep, directory: {recurse: true}}}")}`,
  };
  expect(await applying("flat/web.yaml", tree)).toEqual(["flat (flat)"]);
  expect(await applying("flat/more/web.yaml", tree)).toEqual([]);
  expect(await applying("deep/more/web.yaml", tree)).toEqual(["deep (deep)"]);
});

const set = (generators: string, folder: string, namespace = "shop"): string => `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: all}
spec:
  generators: ${generators}
  template:
    metadata: {name: "x-{{path.basename}}"}
    spec: {source: {path: "${folder}"}, destination: {namespace: "${namespace}"}}
`;

test.each([
  ["a list", set("[{list: {elements: [{app: web}, {app: api}]}}]", "apps/{{app}}"), ["x-{{path.basename}} (apps/web)"]],
  ["folders", set('[{git: {directories: [{path: "apps/*"}]}}]', "{{path}}"), ["x-web (apps/web)"]],
  [
    "folders, for Go templates",
    `${set('[{git: {directories: [{path: "apps/*"}]}}]', "apps/{{ .path.basename }}").replace("{{path", "{{.path")}  goTemplate: true\n`,
    ["x-web (apps/web)"],
  ],
  [
    "folders with exclusions",
    set('[{git: {directories: [{path: "apps/*"}, {path: apps/web, exclude: true}]}}]', "{{path}}"),
    [],
  ],
  [
    "folders for each cluster",
    set('[{matrix: {generators: [{git: {directories: [{path: "*/web"}]}}, {clusters: {}}]}}]', "{{path}}"),
    ["x-web (apps/web)"],
  ],
  ["an unknown generator", set("[{clusters: {}}]", "apps/{{name}}"), []],
  ["an unknown namespace", set("[{clusters: {}}]", "apps/web", "{{name}}"), []],
])("an ApplicationSet generates Applications from %s", async (_, text, expected) => {
  expect(await applying("apps/web/web.yaml", { "apps/web/web.yaml": "", "sets/all.yaml": text })).toEqual(expected);
});

test("a path in another repository matches no local folder", async () => {
  const repository = (name: string): string =>
    `---\napiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: ${name}}\nspec: {url: "https://example.org/ops/${name}.git"}\n`;
  const by = (name: string): string =>
    flux(name, "deploy").replace("spec: {", `spec: {sourceRef: {kind: GitRepository, name: ${name}}, `);
  const tree = {
    ".git/config": '[remote "origin"]\n\turl = git@example.org:ops/platform.git\n',
    "ks.yaml": [repository("platform"), repository("shop"), by("platform"), by("shop")].join(""),
    "argo.yaml": ["ops/platform", "ops/shop.git"]
      .map((name) => argo(name, `{source: {path: deploy, repoURL: "https://example.org/${name}"}}`))
      .join(""),
  };
  expect(await applying("deploy/web.yaml", tree)).toEqual(["platform (deploy)", "ops/platform (deploy)"]);
});

test("the root of an OCI artifact is not the repository root", async () => {
  const by = flux("apps", "./").replace("spec: {", "spec: {sourceRef: {kind: OCIRepository, name: apps}, ");
  expect(await applying("web.yaml", { "ks.yaml": by })).toEqual([]);
});

test("a path in an artifact resolves to the folder copied there", async () => {
  const generator = (cluster: string): string => `---
apiVersion: source.extensions.fluxcd.io/v1beta1
kind: ArtifactGenerator
metadata: {name: all}
spec:
  artifacts:
  - name: apps
    copy:
    - {from: "@monorepo/apps/base/**", to: "@artifact/base/"}
    - {from: "@monorepo/apps/${cluster}/**", to: "@artifact/app/"}
`;
  const by = flux("apps", "./app").replace("spec: {", "spec: {sourceRef: {kind: ExternalArtifact, name: apps}, ");
  const tree = Object.fromEntries(
    ["production", "staging"].flatMap((cluster) => [
      [`clusters/${cluster}/apps.yaml`, by],
      [`clusters/${cluster}/artifacts.yaml`, generator(cluster)],
    ]),
  );
  expect(await applying("apps/staging/web.yaml", tree)).toEqual(["apps (apps/staging)"]);
});

test("paths are relative to the repository root, even if the workspace is a subfolder or holds several repositories", async () => {
  const tree = { "one/kubernetes/ks.yaml": flux("one", "./kubernetes/apps"), "one/kubernetes/apps/web.yaml": "" };
  const web = "one/kubernetes/apps/web.yaml";
  const found = ["one (one/kubernetes/apps)"];
  expect(await applying(web, tree, { git: ["one", "two"] })).toEqual(found);
  expect(await applying(web, tree, { root: "one/kubernetes" })).toEqual(found);
  expect(await applying(web, tree)).toEqual([]);
  expect(await applying("two/web.yaml", { "one/ks.yaml": flux("out", "../two") }, { git: ["one"] })).toEqual([]);
});
