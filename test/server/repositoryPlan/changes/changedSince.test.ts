/**
 * `--changed-since` selects exactly the units whose builds differ, also where no rendering lists the changed file.
 *
 * @module-tag slow
 */
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonUnit } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { type Repository, repositoryIn, repositoryWith } from "../../../support/repository.ts";

/** A text, `-> target` for a link, or undefined for a deleted file. */
type Tree = Readonly<Record<string, string | undefined>>;

const account = (name: string): string => `apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: ${name}\n`;
const configMap = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {word: a}\n`;
const application = (name: string, source: string): string =>
  `metadata: {name: "${name}"}, spec: {destination: {namespace: shop}, source: {repoURL: "https://example.org/fleet.git", ${source}}}`;
const chart = (folder: string): Tree => ({
  [`${folder}/Chart.yaml`]: `apiVersion: v2\nname: ${path.basename(folder)}\nversion: 1.0.0\n`,
  [`${folder}/values.yaml`]: '{"dns": "None"}\n',
  [`${folder}/templates/a.yaml`]: account("a"),
});

async function listAffected(before: Tree, change: Tree, folder = "."): Promise<readonly string[]> {
  const { root, write, commit } = repositoryWith();
  function apply(tree: Tree): void {
    for (const [name, text] of Object.entries(tree)) {
      const file = path.join(root, name);
      rmSync(file, { force: true, recursive: true });
      if (text?.startsWith("-> ")) {
        mkdirSync(path.dirname(file), { recursive: true });
        symlinkSync(text.slice(3), file);
      } else if (text !== undefined) write(name, text);
    }
  }
  apply(before);
  commit();
  apply(change);
  const variables = { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) };
  const { stdout } = await cli(`check -R -o json -f ${folder} --changed-since main`, {
    cwd: root,
    cluster: {},
    variables,
  });
  return (JSON.parse(stdout).units as JsonUnit[]).map(({ name }) => name).sort();
}

describe.skipIf(process.platform === "win32")("links", () => {
  const tree: Tree = {
    "shared/a.yaml": account("a"),
    "base/source/b.yaml": account("b"),
    "common/kustomization.yaml": "resources: [c.yaml]\n",
    "common/c.yaml": account("c"),
    "base/kustomization.yaml": "resources: [b.yaml]\n",
    "base/b.yaml": "-> source/b.yaml",
    "other/kustomization.yaml": "resources: [../common]\n",
    "deploy/plain/a.yaml": "-> ../../shared/a.yaml",
    "deploy/overlay/kustomization.yaml": "resources: [base]\n",
    "deploy/overlay/base": "-> ../../base",
    "deploy/apart/kustomization.yaml": "resources: [d.yaml]\n",
    "deploy/apart/d.yaml": account("d"),
  };
  test.each<[string, Tree, string[]]>([
    ["a linked file", { "shared/a.yaml": account("new") }, ["deploy/plain/a.yaml"]],
    ["a linked file in a linked base", { "base/source/b.yaml": account("new") }, ["deploy/overlay"]],
    ["a link with another target", { "deploy/overlay/base": "-> ../../other" }, ["deploy/overlay"]],
    ["an unrelated file", { "deploy/apart/d.yaml": account("new") }, ["deploy/apart"]],
  ])("%s", async (_, change, names) => expect(await listAffected(tree, change, "deploy")).toEqual(names));

  test("a file that a linked base includes affects the overlays of that base", async () => {
    const including = { ...tree, "base/kustomization.yaml": "resources: [../common]\n" };
    expect(await listAffected(including, { "common/c.yaml": account("new") })).toEqual([
      "base",
      "deploy/overlay",
      "other",
    ]);
  });

  test.each(["charts/web/templates/a.yaml", "shared/values.yaml"])("%s of a linked chart", async (file) => {
    const linked: Tree = {
      ...chart("charts/web"),
      "shared/values.yaml": '{"a": 1}\n',
      web: "-> charts/web",
      "values.yaml": "-> shared/values.yaml",
      "deploy/app.yaml": `{apiVersion: argoproj.io/v1alpha1, kind: Application, ${application("web", "path: web, helm: {valueFiles: [/values.yaml]}")}}`,
    };
    expect(await listAffected(linked, { "other.txt": "" }, "deploy")).toEqual([]);
    expect(await listAffected(linked, { [file]: `${linked[file]}# edited\n` }, "deploy")).toEqual(["web"]);
  });

  test("links that lead in circles end", async () => {
    const circles = Object.fromEntries([..."abcdefghijkl"].map((name) => [`loops/${name}`, "-> .."]));
    expect(await listAffected({ ...tree, ...circles }, { "deploy/apart/d.yaml": account("new") }, "deploy")).toEqual([
      "deploy/apart",
    ]);
  });
});

describe("deleted inputs", () => {
  const flux = (name: string, more = ""): string =>
    `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: ${name}}\nspec:\n  path: ./${name}\n  sourceRef: {kind: GitRepository, name: ${name}}\n${more}`;
  const tree: Tree = {
    "flux/shop.yaml": flux("shop", "  postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}\n"),
    "flux/mail.yaml": flux("mail"),
    "inputs/vars.yaml": configMap("vars"),
    "inputs/unused.yaml": configMap("unused"),
    "inputs/source.yaml":
      "apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: mail}\nspec: {url: x}\n",
    "shop/a.yaml": account("shop"),
    "mail/a.yaml": account("mail"),
    ...chart("charts/web"),
    "charts/web/templates/a.yaml": account("{{ .Values.name }}"),
    "values/one.yaml": '{"name": "one"}',
    "values/two.yaml": '{"name": "two"}',
    "flux/app.yaml": `{apiVersion: argoproj.io/v1alpha1, kind: Application, ${application("web", 'path: charts/web, helm: {valueFiles: ["/values/*.yaml"]}')}}`,
  };
  test.each<[string, Tree, string[]]>([
    ["deleted variables", { "inputs/vars.yaml": undefined }, ["shop"]],
    ["emptied variables", { "inputs/vars.yaml": "" }, ["shop"]],
    ["renamed variables", { "inputs/vars.yaml": configMap("renamed") }, ["shop"]],
    ["a deleted source", { "inputs/source.yaml": undefined }, ["mail"]],
    ["a values file that a pattern found", { "values/two.yaml": undefined }, ["web"]],
    ["a values file that another overrides", { "values/one.yaml": undefined }, []],
    ["a ConfigMap that nothing refers to", { "inputs/unused.yaml": undefined }, []],
  ])("%s", async (_, change, names) => expect(await listAffected(tree, change, "flux")).toEqual(names));
});

describe("a Flux repository", () => {
  const flux = (name: string, folder: string, more = ""): string =>
    `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: ${name}, namespace: flux-system}\nspec:\n  path: ./${folder}\n  sourceRef: {kind: GitRepository, name: flux-system}\n${more}`;
  const withVariables = "  postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}, {kind: Secret, name: keys}]}\n";
  const variables = (kind: string, name: string, data: string): string =>
    `apiVersion: v1\nkind: ${kind}\nmetadata: {name: ${name}, namespace: flux-system}\ndata: {${data}}\n`;
  const release = (name: string, more = ""): string =>
    `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: ${name}, namespace: shop}\nspec:\n  chartRef: {kind: OCIRepository, name: ${name}}\n${more}`;
  const source = (name: string, tag: string): string =>
    `apiVersion: source.toolkit.fluxcd.io/v1\nkind: OCIRepository\nmetadata: {name: ${name}, namespace: shop}\nspec: {url: "oci://example.org/${name}", ref: {tag: ${tag}}}\n`;
  const tree: Tree = {
    "cluster/apps.yaml": flux("apps", "apps"),
    "cluster/vars.yaml": variables("ConfigMap", "vars", "cart: a, unused: a"),
    "cluster/keys.yaml": variables("Secret", "keys", "web: YQ==, unused: YQ=="),
    "cluster/sources.yaml": `${source("db", "1.0.0")}---\n${source("cache", "1.0.0")}`,
    "apps/kustomization.yaml": "resources:\n- web/ks.yaml\n- cart/ks.yaml\n# - mail/ks.yaml\n",
    "apps/web/ks.yaml": flux("web", "apps/web/app", withVariables),
    "apps/web/app/a.yaml": account(`web-\${web}`),
    "apps/web/app/releases.yaml": `${release("db")}---\n${release("cache")}`,
    "apps/cart/ks.yaml": flux("cart", "apps/cart/app", withVariables),
    "apps/cart/app/a.yaml": account(`cart-\${cart}`),
    "apps/mail/ks.yaml": flux("mail", "apps/mail/app"),
    "apps/mail/app/a.yaml": account("mail"),
  };
  const renamed = {
    "apps/cart/app": undefined,
    "apps/cart/main/a.yaml": tree["apps/cart/app/a.yaml"],
    "apps/cart/ks.yaml": flux("cart", "apps/cart/main", withVariables),
  };
  test.each<[string, Tree, string[]]>([
    ["a renamed folder", renamed, ["apps", "cart"]],
    [
      "an enabled application",
      { "apps/kustomization.yaml": tree["apps/kustomization.yaml"]?.replace("# ", "") },
      ["apps", "mail"],
    ],
    [
      "one variable",
      { "cluster/vars.yaml": variables("ConfigMap", "vars", "cart: b, unused: b") },
      ["cart", "cluster"],
    ],
    [
      "one secret variable",
      { "cluster/keys.yaml": variables("Secret", "keys", "web: Yg==, unused: Yg==") },
      ["cluster", "web"],
    ],
    [
      "the source of an unfetched chart",
      { "cluster/sources.yaml": `${source("db", "2.0.0")}---\n${source("cache", "1.0.0")}` },
      ["cluster", "db"],
    ],
    [
      "one release of a file",
      { "apps/web/app/releases.yaml": `${release("db", "  values: {a: 1}\n")}---\n${release("cache")}` },
      ["db", "web"],
    ],
    ["a file that nothing reads", { "notes.txt": "hello", ".github/workflows/test.yaml": "on: push\njobs: {}\n" }, []],
  ])("%s", async (_, change, names) => expect(await listAffected(tree, change)).toEqual(names));

  test("a unit that renders as before, if its files change together with its variables", async () => {
    const files = { "apps/cart/app/a.yaml": account(`cart-\${basket}`) };
    const before = { ...tree, "cluster/vars.yaml": variables("ConfigMap", "vars", "cart: a, basket: a") };
    expect(await listAffected(before, files)).toEqual([]);
    expect(
      await listAffected(tree, { ...files, "cluster/vars.yaml": variables("ConfigMap", "vars", "basket: a") }),
    ).toContain("cart");
  });
});

test("a release is affected by a local dependency of its chart", async () => {
  const tree = {
    ...chart("charts/web"),
    ...chart("charts/common"),
    ...chart("charts/apart"),
    "charts/web/Chart.yaml":
      "apiVersion: v2\nname: web\nversion: 1.0.0\ndependencies: [{name: common, version: 1.0.0, repository: 'file://../common'}, {name: db, version: 1.0.0, repository: 'oci://example.org'}]\n",
    "argo/web.yaml": `{apiVersion: argoproj.io/v1alpha1, kind: Application, ${application("web", "path: charts/web")}}`,
    "argo/apart.yaml": `{apiVersion: argoproj.io/v1alpha1, kind: Application, ${application("apart", "path: charts/apart")}}`,
  };
  expect(await listAffected(tree, { "charts/common/templates/a.yaml": account("new") }, "argo")).toEqual(["web"]);
});

test("a values file is not affected when the change only removes the Application that took it", async () => {
  const source = "path: charts/web, helm: {valueFiles: [/envs/values-prod.yaml]}";
  const tree = {
    ...chart("charts/web"),
    "envs/values-prod.yaml": "dns: Default\n",
    "argo/web.yaml": `{apiVersion: argoproj.io/v1alpha1, kind: Application, ${application("web", source)}}`,
  };
  expect(await listAffected(tree, { "argo/web.yaml": undefined }, "envs")).toEqual([]);
});

describe("a release that cannot be rendered", () => {
  const tree: Tree = {
    "deploy/helmfile.yaml":
      "environments: {default: {values: [env.yaml]}}\nreleases:\n- {name: ingress, chart: oci://example.org/ingress, version: 1.0.0, values: [ingress.yaml.gotmpl]}\n",
    "deploy/ingress.yaml.gotmpl": "a: {{ .Values.a }}\n",
    "deploy/env.yaml": "a: 1\n",
    "deploy/web/a.yaml": account("a"),
  };
  test.each<[string, Tree, string[]]>([
    ["is not affected by its neighbour", { "deploy/web/a.yaml": account("b"), "notes.txt": "" }, ["deploy/web/a.yaml"]],
    ["is affected by its environment", { "deploy/env.yaml": "a: 2\n" }, ["ingress"]],
    ["is affected by its values", { "deploy/ingress.yaml.gotmpl": "b: {{ .Values.a }}\n" }, ["ingress"]],
  ])("%s", async (_, change, names) => expect(await listAffected(tree, change, "deploy")).toEqual(names));
});

describe("the inputs of an ApplicationSet", () => {
  const createTree = (git: string, template: string): Tree => ({
    "argo/set.yaml": `{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {name: set}, spec: {generators: [{git: {${git}}}], template: {${template}}}}`,
    "envs/dev/config.yaml": "folder: one\n",
    "envs/prod/config.yaml": "folder: one\n",
    "one/a.yaml": account("one"),
    "two/a.yaml": account("two"),
  });
  const byFiles = createTree(
    'files: [{path: "envs/*/config.yaml"}]',
    application("{{path.basename}}", 'path: "{{folder}}"'),
  );
  const byFolders = createTree('directories: [{path: "envs/*"}]', application("{{path.basename}}", "path: one"));
  test.each<[string, Tree, Tree, string[]]>([
    ["an edited file", byFiles, { "envs/dev/config.yaml": "folder: two\n" }, ["dev"]],
    ["a comment", byFiles, { "envs/dev/config.yaml": "folder: one # same\n" }, []],
    ["a deleted file", byFiles, { "envs/dev": undefined }, ["argo/set.yaml"]],
    ["a new folder", byFolders, { "envs/test/config.yaml": "a: 1\n" }, ["test"]],
    ["a deleted folder", byFolders, { "envs/dev": undefined }, ["argo/set.yaml"]],
  ])("%s", async (_, tree, change, names) => expect(await listAffected(tree, change, "argo")).toEqual(names));
});

describe("a submodule", () => {
  const listAffectedBy = async (
    change: (submodule: Repository, parent: Repository) => void,
  ): Promise<readonly string[]> => {
    const parent = repositoryWith({
      "deploy/overlay/kustomization.yaml": "resources: [../../vendor/base]\n",
      "deploy/apart/kustomization.yaml": "resources: [b.yaml]\n",
      "deploy/apart/b.yaml": account("b"),
    });
    const write: Repository["write"] = (name, text) => parent.write(`vendor/${name}`, text);
    write("base/kustomization.yaml", "resources: [a.yaml]\n");
    write("base/a.yaml", account("a"));
    const submodule = repositoryIn({ root: path.join(parent.root, "vendor"), write });
    parent.git("submodule", "--quiet", "add", "./vendor", "vendor");
    parent.commit();
    parent.git("switch", "--quiet", "--create", "feature");
    change(submodule, parent);
    const { stdout } = await cli("check -R -o json -f deploy --changed-since main", { cwd: parent.root, cluster: {} });
    return (JSON.parse(stdout).units as JsonUnit[]).map(({ name }) => name);
  };

  test("affects nothing while it is unchanged", async () => expect(await listAffectedBy(() => undefined)).toEqual([]));

  test("with an edited file affects the overlays that use it", async () => {
    expect(await listAffectedBy(({ write }) => write("base/a.yaml", account("new")))).toEqual(["deploy/overlay"]);
  });

  test("at another commit affects the overlays that use it", async () => {
    const names = await listAffectedBy((submodule, parent) => {
      submodule.write("base/a.yaml", account("new"));
      submodule.commit();
      parent.commit();
    });
    expect(names).toEqual(["deploy/overlay"]);
  });

  test("is compared even if .gitmodules says to ignore it", async () => {
    const names = await listAffectedBy((submodule, parent) => {
      parent.git("config", "--file", ".gitmodules", "submodule.vendor.ignore", "all");
      submodule.write("base/a.yaml", account("new"));
      submodule.commit();
    });
    expect(names).toEqual(["deploy/overlay"]);
  });
});
