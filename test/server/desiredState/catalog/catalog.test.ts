/** How units are found and what deployers read, as far as that needs neither kubectl nor Helm. */
import { symlinkSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { RemoteSource, RemoteSourceResolver } from "../../../../server/io/remoteSources/model.ts";
import { fromPlainJson, stringAt } from "../../../../shared/fieldpath/value.ts";
import { configMap, deployerObject, namesOf, openCatalog } from "../../../support/catalog.ts";
import { cli } from "../../../support/cli.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithKubectl } from "../../../support/kubectl.ts";

const flux = (name: string, ...spec: readonly string[]): string => deployerObject("Kustomization", name, ...spec);
const argo = (...spec: readonly string[]): string =>
  deployerObject("Application", "shop", "destination: {namespace: shop}", ...spec);

test("an object built for two clusters gives two units, with ids independent of the lookup", async () => {
  const it = await openCatalog({
    "prod.yaml": flux("prod", "path: shared", "postBuild: {substitute: {STAGE: prod}}"),
    "test.yaml": flux("test", "path: shared", "postBuild: {substitute: {STAGE: test}}"),
    "shared/apps.yaml": flux("apps", "path: app", `targetNamespace: \${STAGE}`),
    "app/map.yaml": configMap("a"),
  });
  const units = it.using("app/map.yaml");
  const ids = units.map(({ id }) => id);
  const parents = [await it.render("prod.yaml"), await it.render("test.yaml")];
  expect(new Set(ids).size).toBe(2);
  expect((await it.declaredIn("shared/apps.yaml")).map(({ id }) => id)).toEqual(ids);
  expect((await Promise.all(parents.map(it.catalog.findChildUnits))).flat().map(({ id }) => id)).toEqual(ids);
  const rendered = await Promise.all(units.map((unit) => it.catalog.render(unit, {})));
  expect(rendered.map(({ rendering }) => stringAt(rendering.objects[0]?.value, "metadata", "namespace"))).toEqual([
    "prod",
    "test",
  ]);
});

test("a variable in a path is resolved from the parent's build", async () => {
  const it = await openCatalog({
    "prod.yaml": flux("prod", "path: shared", "postBuild: {substitute: {STAGE: prod}}"),
    "shared/apps.yaml": flux("apps", `path: apps/\${STAGE}`),
    "apps/prod/map.yaml": configMap("a"),
  });
  expect(it.using("apps/prod/map.yaml").map(({ name }) => name)).toEqual(["apps"]);
});

test("a Kustomization that applies itself is not its own child, and a broken neighbour does not stop its children", async () => {
  const tree = {
    "cluster/root.yaml": flux("root", "path: cluster"),
    "cluster/apps.yaml": flux("apps", "path: app"),
    "app/map.yaml": configMap("a"),
  };
  const it = await openCatalog(tree);
  expect((await it.catalog.findChildUnits(await it.render("cluster/root.yaml"))).map(({ name }) => name)).toEqual([
    "apps",
  ]);
  const broken = await openCatalog({ ...tree, "cluster/broken.yaml": "a: [" });
  expect((await broken.render("cluster/root.yaml")).rendering.refusal?.code).toBe("broken");
  expect(namesOf(await broken.render("cluster/apps.yaml"))).toEqual(["a"]);
});

test("Kustomizations that all apply each other give one unit each", async () => {
  const names = Array.from({ length: 30 }, (_, index) => `k${index}`);
  const it = await openCatalog(
    Object.fromEntries(names.map((name) => [`${name}.yaml`, flux(name, "path: ./", "targetNamespace: a")])),
  );
  expect(it.using("k0.yaml")).toHaveLength(30);
});

const folder = {
  "app/a.yaml": configMap("a"),
  "app/.b.yml": configMap("b"),
  "app/old/c.yaml": configMap("c"),
  "app/old/deep/d.yaml": configMap("d"),
};

test.each([
  ["{}", ["b", "a"]],
  ["{recurse: true, exclude: 'old/*'}", ["b", "a"]],
  ["{recurse: true, include: '{a.yaml,*/[d-f].yaml}'}", ["a", "d"]],
])("Argo CD reads the directory %s", async (directory, names) => {
  const skipped = {
    "app/notes.yaml": "owner: team",
    "app/values.yaml": `# +argocd:skip-file-rendering\n${configMap("x")}`,
    "app/z.yaml": configMap("a"),
  };
  const it = await openCatalog({
    ...folder,
    ...skipped,
    "app.yaml": argo(`source: {path: app, directory: ${directory}}`),
  });
  expect(namesOf(await it.render("app.yaml"))).toEqual(names);
});

test.each([
  [{ ".sourceignore": "old/" }, ["b", "a"]],
  [{ ".sourceignore": "/*\n!/app/old/deep" }, ["d"]],
  [{ ".sourceignore": "*.yaml", "app/old/.sourceignore": "!c.yaml" }, ["b", "c"]],
  [{ "git.yaml": deployerObject("GitRepository", "own", "ignore: deep") }, ["b", "a", "c"]],
  [{ "app/.sops.yaml": configMap("e"), ".sourceignore": "# no pattern" }, ["b", "a", "c", "d"]],
  [{ "app/.sops.yaml": configMap("e"), ".sourceignore": "old/" }, ["b", "e", "a"]],
  [{ "app/.sops.yaml": configMap("e"), "docs/.sourceignore": "*.md" }, ["b", "e", "a", "c", "d"]],
])("Flux ignores by %j", async (more, names) => {
  const it = await openCatalog({
    ...folder,
    ...more,
    "ks.yaml": flux("apps", "path: app", "sourceRef: {kind: GitRepository, name: own}"),
  });
  expect(namesOf(await it.render("ks.yaml"))).toEqual(names);
});

async function renderListedFiles(more: Record<string, string>, sourceName = "flux-system") {
  const it = await openCatalog({
    ...folder,
    "app/kustomization.yaml": "resources: [a.yaml, old/c.yaml]",
    ...more,
    "ks.yaml": flux("apps", "path: app", `sourceRef: {kind: GitRepository, name: ${sourceName}}`),
  });
  return it.render("ks.yaml");
}

test.each([
  [{ ".sourceignore": "c.yaml" }, "app/old/c.yaml is excluded"],
  [{ "app/.sourceignore": "old/" }, "app/old/c.yaml is excluded"],
  [{ ".sourceignore": "c.yaml\n*.{md,txt}" }, "app/old/c.yaml is excluded"],
  [{ "git.yaml": deployerObject("GitRepository", "flux-system", "ignore: old") }, "app/old/c.yaml is excluded"],
  [{ ".sourceignore": "app/" }, "every file of app is excluded"],
])("Flux fails on listed files with %j", async (more, message) => {
  const { rendering } = await renderListedFiles(more);
  expect(rendering.refusal).toMatchObject({ message: expect.stringContaining(message), failure: {} });
});

test.each([
  [{ ".sourceignore": "old/\n!c.yaml" }, "flux-system", ["a", "c"]],
  [{ ".sourceignore": "*.{md,txt}" }, "flux-system", ["a", "c"]],
  [{ ".sourceignore": "old/\n![!a].yaml" }, "flux-system", ["a", "c"]],
  [{ ".sourceignore": "c.yaml" }, "unknown", ["a", "c"]],
  [{ ".sourceignore": "kustomization.yaml" }, "flux-system", ["b", "a", "c", "d"]],
])("Flux builds a kustomization with %j from the source %s", async (more, sourceName, names) => {
  expect(namesOf(await renderListedFiles(more, sourceName))).toEqual(names);
});

test.skipIf(process.platform === "win32")("a link out of the repository is not read", async () => {
  const it = await openCatalog({ ...folder, "app.yaml": argo("source: {path: app}") });
  symlinkSync(folderWith().write("outside.yaml", configMap("outside")), path.join(it.root, "app/link.yaml"));
  expect((await it.render("app.yaml")).rendering).toMatchObject({ objects: [], refusal: { code: "outside" } });
});

test("the sources of an Application are one unit, and one that fails leaves the others checked", async () => {
  const rendered = await (
    await openCatalog({ ...folder, "app.yaml": argo("sources: [{path: app/old}, {path: gone}, {path: app/old/deep}]") })
  ).render("app.yaml");
  expect(namesOf(rendered)).toEqual(["c", "d"]);
  expect(rendered.rendering.leftOut).toMatchObject([
    { message: expect.stringContaining("gone is not in this repository") },
  ]);
});

test.each([
  [argo("source: {path: app, plugin: {}}"), "plugins are never run"],
  [
    argo("source: {path: app, directory: {disableExtensionFilter: true}}"),
    "source.directory.disableExtensionFilter may change",
  ],
  [argo("source: {path: chart, helm: {valueFiles: [../../outside.yaml]}}"), "lies outside of the repository"],
  [argo("sourceHydrator: {drySource: {path: app}}"), "sourceHydrator is not modelled"],
  [flux("apps", "path: ./", "sourceRef: {kind: Bucket, name: b}"), "come from the Bucket b"],
  ["releases: [{name: a, chart: b/c, values: [a.yaml.gotmpl]}]", "uses templates"],
  ["releases: [{name: a, chart: b/c, jsonPatches: [a]}]", "releases.jsonPatches may change"],
  ["releases:\n{{ range .Values.all }}\n- name: {{ . }}\n{{ end }}", "is a template"],
  ["helmfiles: [other.yaml]", "includes others"],
])("unmodelled features are not checked: %#", async (text, reason) => {
  const { rendering } = await (
    await openCatalog({ ...folder, "chart/Chart.yaml": "name: a\n", "helmfile.yaml": text })
  ).render("helmfile.yaml");
  expect(rendering.refusal).toMatchObject({ message: expect.stringContaining(reason), nextStep: expect.any(String) });
});

const registry = { kind: "chart", repository: "oci://registry.example.org/charts", chart: "web", version: "1.2.3" };
const helmfile =
  "repositories: [{name: r, url: registry.example.org/charts, oci: true}]\n---\nreleases: [{name: a, chart: r/web, version: ~1.2, trackLogs: true}]";

test.each([
  [argo("source: {repoURL: registry.example.org/charts, chart: web, targetRevision: 1.2.3}"), registry],
  [argo("source: {repoURL: 'oci://registry.example.org/charts/web', path: ., targetRevision: 1.2.3}"), registry],
  [
    argo("source: {repoURL: 'https://git.example.org/other', path: app, targetRevision: HEAD}"),
    { kind: "git", url: "https://git.example.org/other" },
  ],
  [helmfile, registry],
])("a remote source is requested from the resolver: %#", async (text, expected) => {
  const asked: RemoteSource[] = [];
  const sources: RemoteSourceResolver = {
    async resolve(source) {
      asked.push(source);
      return { state: "missing", reason: "not fetched", nextStep: "Fetch it" };
    },
  };
  const it = await openCatalog(
    { ...folder, "unit.yaml": text, "unit.lock": "dependencies: [{name: web, version: 1.2.3}]" },
    { sources },
  );
  expect((await it.render("unit.yaml")).rendering.refusal?.nextStep).toBe("Fetch it");
  expect(asked).toEqual([expected]);
});

test("the cluster's Applications count only if they point at this repository and this cluster", async () => {
  const application = (name: string, repository: string, cluster: string) =>
    fromPlainJson({
      ...{ apiVersion: "argoproj.io/v1alpha1", kind: "Application", metadata: { name } },
      spec: {
        destination: { name: cluster, namespace: name },
        source: { repoURL: `git@git.example.org:ops/${repository}`, path: "app" },
      },
    });
  const live = [
    application("own", "platform", "in-cluster"),
    application("foreign", "other", "in-cluster"),
    application("far", "platform", "edge"),
  ];
  const it = await openCatalog(folder, { listLiveObjects: async () => ({ objects: live }) });
  const rendered = await Promise.all(it.using("app/a.yaml").map((unit) => it.catalog.render(unit, {})));
  expect(rendered.map(({ rendering }) => stringAt(rendering.objects[0]?.value, "metadata", "namespace"))).toEqual([
    "own",
  ]);
});

test("a templated helmfile in a folder fails --strict, and --helmfile rejects other input", async () => {
  const { root: cwd } = folderWith({
    "deploy/helmfile.yaml.gotmpl": "releases:\n{{ exec }}\n",
    "live.yaml": configMap("a"),
  });
  const { code, stdout, stderr } = await cli("check -f deploy --live live.yaml --strict", { cwd });
  expect(code).toBe(1);
  expect(stdout + stderr).toContain("helmfile build --embed-values | kubectl ownership check --helmfile -");
  expect(await cli("check --helmfile -", { cwd, stdin: configMap("a") })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("lists no releases"),
  });
});

test("other units of the same name are told apart by their clusters", async () => {
  const clusters = ["prod", "test", "dev"].map((name) => [`clusters/${name}/apps.yaml`, flux("apps", "path: app")]);
  const it = await openCatalog({ ...Object.fromEntries(clusters), "app/map.yaml": configMap("a") });
  const rendered = await it.render("clusters/prod/apps.yaml");
  expect(rendered.listOtherUnitNamesUsing(path.join(it.root, "app/map.yaml"))).toEqual([
    "apps (clusters/dev)",
    "apps (clusters/test)",
  ]);
});

test.skipIf(process.platform === "win32")(
  "an object that depends on an unfetched base has that base's next step",
  async () => {
    const sources: RemoteSourceResolver = {
      resolve: async () => ({ state: "missing", reason: "not fetched", nextStep: "Fetch it" }),
    };
    const tree = {
      "app/kustomization.yaml": "resources: [a.yaml, https://git.example.org/vendor/base]\npatches: [{path: b.yaml}]",
      "app/a.yaml": configMap("a"),
      "app/b.yaml": configMap("b"),
      "ks.yaml": flux("apps", "path: app"),
    };
    const it = await openCatalog(tree, { sources, env: { PATH: pathWithKubectl() } });
    expect((await it.render("ks.yaml")).rendering.leftOut?.map(({ nextStep }) => nextStep)).toEqual([
      "Fetch it",
      "Fetch it",
    ]);
  },
);

test("a component that nothing uses and that has no objects does not fail --strict", async () => {
  const component = "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nnamespace: shop\n";
  const { root: cwd } = folderWith({ "deploy/shop/kustomization.yaml": component, "live.yaml": configMap("a") });
  const { stdout } = await cli("check -R -f deploy --live live.yaml -o json", { cwd });
  expect(JSON.parse(stdout).units).toMatchObject([{ name: "deploy/shop", notChecked: [] }]);
});
