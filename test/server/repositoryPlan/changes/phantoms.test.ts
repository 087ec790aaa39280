/**
 * Changes that move, copy or unlist a deployer object, or that touch files which nothing deploys: the plan invents
 * nothing for them.
 *
 * @module-tag slow
 */
import { describe, expect, test } from "vitest";
import { cli } from "../../../support/cli.ts";
import { application, claim, fluxKustomization, repositoryUrl, toYaml } from "../../../support/environments.ts";
import { configMap, createObject, printObjects } from "../../../support/linkedObjects.ts";
import type { Repository } from "../../../support/repository.ts";
import { check, createHistory, openEditor, plan, type Tree } from "../../../support/reviewedHistory.ts";

const list = (...entries: readonly string[]): string =>
  `resources:\n${entries.map((entry) => `  - ${entry}\n`).join("")}`;
const shop = { "shop/settings.yaml": printObjects(configMap("settings")), "shop/claim.yaml": toYaml(claim("fast")) };
const shopApplication = application("shop", "shop");

function printSet(generator: object, name: string, spec: unknown): string {
  const template = { metadata: { name }, spec };
  const metadata = { name: "all", namespace: "argocd" };
  return printObjects({
    apiVersion: "argoproj.io/v1alpha1",
    kind: "ApplicationSet",
    metadata,
    spec: { generators: [generator], template },
  });
}

describe("a deployer object that is declared anew", () => {
  const withApplication = { ...shop, "argo/shop.yaml": toYaml(shopApplication) };
  const toSet = (spec: unknown): Tree => ({
    "argo/set.yaml": printSet({ list: { elements: [{ app: "shop" }] } }, "{{app}}", spec),
  });

  test("by an ApplicationSet finds what the Application of that name has deployed", async () => {
    const repository = createHistory(withApplication, toSet(shopApplication.spec));
    expect(await plan(repository)).toEqual(["create ApplicationSet all"]);
    const view = await (await openEditor(repository)).viewWith("create argocd/all");
    expect(view.match(/^ *create /gm)).toHaveLength(1);
  });

  test("in another cluster's folder creates its objects", async () => {
    const repository = createHistory(withApplication, { "staging/shop.yaml": toYaml(shopApplication) });
    expect(await plan(repository)).toContain("create ConfigMap settings");
  });

  test("after a move to another cluster's folder is no all-clear", async () => {
    const text = toYaml(fluxKustomization("shop", "./shop"));
    const change = { "clusters/staging/shop.yaml": undefined, "clusters/prod/shop.yaml": text };
    const { stdout } = await check(createHistory({ ...shop, "clusters/staging/shop.yaml": text }, change), "markdown");
    expect(stdout).toMatch(/^### .*1 changed file not checked/);
  });

  test("with another source is taken for another environment's, and creates its objects", async () => {
    const before = {
      ...shop,
      "argo/prod.yaml": toYaml(application("prod", "prod")),
      "prod/shop.yaml": toYaml(shopApplication),
    };
    const repository = createHistory(before, {
      "argo/staging.yaml": toYaml(application("staging", "staging")),
      "staging/shop.yaml": toYaml(application("shop", "staged")),
      "staged/settings.yaml": shop["shop/settings.yaml"],
    });
    expect(await plan(repository)).toContain("create ConfigMap settings");
  });

  test.each([
    ["Argo CD", toYaml(shopApplication)],
    ["Flux", toYaml(fluxKustomization("shop", "./shop"))],
  ])("for %s in a renamed file still reads the files of its source", async (_, text) => {
    const change = { "cluster/a.yaml": undefined, "cluster/b.yaml": text, "shop/claim.yaml": undefined };
    const { stdout } = await check(createHistory({ ...shop, "cluster/a.yaml": text }, change), "markdown");
    expect(stdout).toMatch(/^### Apply will lose data: 1 to delete, 2 unchanged\n/);
  });
});

describe("a Flux Kustomization that nothing lists any more", () => {
  const root = toYaml(fluxKustomization("root", "./apps"));
  const twoClusters = {
    ...shop,
    "clusters/a/root.yaml": root,
    "clusters/b/root.yaml": root,
    "apps/other.yaml": printObjects(configMap("other")),
    "apps/shop/ks.yaml": toYaml(fluxKustomization("shop", "./shop")),
  };
  const listCreations = async (repository: Repository) =>
    (await plan(repository)).filter((line) => line.startsWith("create"));

  test.each<[string, Readonly<Record<string, string>>]>([
    ["its file", { "apps/kustomization.yaml": list("other.yaml", "shop/ks.yaml") }],
    [
      "its folder",
      { "apps/kustomization.yaml": list("other.yaml", "shop"), "apps/shop/kustomization.yaml": list("ks.yaml") },
    ],
  ])("only deletes, if the entry of %s is removed", async (_, entries) => {
    const lines = await plan(
      createHistory({ ...twoClusters, ...entries }, { "apps/kustomization.yaml": list("other.yaml") }),
    );
    expect(new Set(lines)).toEqual(
      new Set(["delete ConfigMap settings", "delete Kustomization shop", "delete PersistentVolumeClaim data"]),
    );
  });

  const disabled = { ...twoClusters, "apps/kustomization.yaml": `${list("other.yaml")}  # - shop/ks.yaml\n` };

  test("creates nothing when its commented-out entry is removed", async () => {
    expect(await listCreations(createHistory(disabled, { "apps/kustomization.yaml": list("other.yaml") }))).toEqual([]);
  });

  test("creates its objects when that entry is restored", async () => {
    const repository = createHistory(disabled, { "apps/kustomization.yaml": list("other.yaml", "shop/ks.yaml") });
    expect(await listCreations(repository)).toContain("create ConfigMap settings");
  });

  test("is new if its entry was restored while its parent did not build", async () => {
    const broken = list("other.yaml", "shop/ks.yaml", "typo.yaml");
    const mended = list("other.yaml", "shop/ks.yaml");
    const lines = await plan(
      createHistory(disabled, { "apps/kustomization.yaml": broken }, { "apps/kustomization.yaml": mended }),
    );
    expect(new Set(lines)).toEqual(
      new Set(["create ConfigMap settings", "create Kustomization shop", "create PersistentVolumeClaim data"]),
    );
  });
});

describe("a new manifest that no deployer reads", () => {
  const deployed = { ...shop, "argo/shop.yaml": toYaml(shopApplication) };
  const text = printObjects(configMap("spare"));
  const spare = { "parts/spare.yaml": text };

  test("is listed by name, with its objects and its diff", async () => {
    const repository = createHistory(deployed, spare);
    const { code, stdout } = await check(repository, "markdown");
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^### .*1 changed file not checked/)]);
    expect(stdout).toMatch(/parts\/spare\.yaml \(added; gains ConfigMap \S*spare\).*^\+kind: ConfigMap/ms);
    expect(stdout).not.toMatch(/to create|No changes|empty plan/);
    expect((await cli("diff -R -f . --base HEAD", { cwd: repository.root })).code).toBe(1);
    expect(await (await openEditor(repository)).viewWith("spare.yaml")).not.toMatch(/to create|No changes/);
  });

  test.each<[string, Readonly<Record<string, string>>, Tree]>([
    ["in a repository without a deployer", shop, spare],
    ["beside a deployer object", deployed, { "argo/spare.yaml": text }],
    [
      "if it has a manager",
      { ...deployed, ".field-ownership.yaml": "paths: [{path: parts/, manager: kubectl}]\n" },
      spare,
    ],
  ])("is created %s", async (_, before, change) => {
    expect(await plan(createHistory(before, change))).toEqual(["create ConfigMap spare"]);
  });

  test.each(["parts", "parts/spare.yaml"])("is created if the user names %s", async (name) => {
    const { stdout } = await cli(`check -f ${name} --base HEAD`, { cwd: createHistory(deployed, spare).root });
    expect(stdout).toContain("1 to create");
  });
});

test("the summary counts an object once that one unit deletes and another creates again", async () => {
  const moved = printObjects(configMap("moved"));
  const before = {
    "cluster/a.yaml": toYaml(fluxKustomization("a", "./a")),
    "cluster/b.yaml": toYaml(fluxKustomization("b", "./b", { dependsOn: [{ name: "a" }] })),
    "a/a.yaml": printObjects(configMap("a")),
    "a/moved.yaml": moved,
    "b/b.yaml": printObjects(configMap("b")),
  };
  const { stdout } = await check(createHistory(before, { "a/moved.yaml": undefined, "b/moved.yaml": moved }), "text");
  expect(stdout).toContain(": 1 to replace, 1 warning.");
});

describe("an invalid manifest that no deployer reads", () => {
  const invalid = toYaml(claim("fast", "draft")).replace("1Gi", "CHANGE_ME");
  const template = { "templates/app/a.yaml": printObjects(configMap("a")), "templates/app/b.yaml": invalid };
  const deployed = { ...shop, "argo/shop.yaml": toYaml(shopApplication) };
  const editOfNeighbour = { "templates/app/a.yaml": printObjects(configMap("a", { level: "debug" })) };

  test("does not fail the edit of its neighbour", async () => {
    const { code, stdout } = await check(createHistory({ ...deployed, ...template }, editOfNeighbour), "markdown");
    expect([code, stdout]).toEqual([0, expect.stringMatching(/base branch already had.*will fail if it is deployed/s)]);
  });

  test.each<[string, Readonly<Record<string, string>>, Tree]>([
    ["in a repository without a deployer", template, editOfNeighbour],
    ["if the change adds it", deployed, template],
  ])("fails %s", async (_, before, change) => {
    expect(await plan(createHistory(before, change))).toContain("fail PersistentVolumeClaim draft");
  });

  test("is a warning in a subfolder that the source leaves out", async () => {
    const repository = createHistory(deployed, { "shop/patches/b.yaml": invalid });
    expect(await plan(repository)).toEqual(["outOfScope PersistentVolumeClaim draft"]);
    const { open, viewWith, getSquiggles } = await openEditor(repository);
    await open("shop/patches/b.yaml");
    await viewWith("b.yaml");
    expect(await getSquiggles("shop/patches/b.yaml")).toContainEqual(
      expect.stringContaining("will fail if it is deployed"),
    );
  });
});

test.each([
  ["its folder has other files", { files: [{ path: "apps/*/claim.yaml" }] }, { "apps/shop/README.md": "The shop" }],
  ["its folder stays behind, empty", { directories: [{ path: "apps/*" }] }, {}],
])("an Application that is no longer generated loses its claim if %s", async (_, patterns, otherFiles) => {
  const set = printSet(
    { git: { repoURL: repositoryUrl, ...patterns } },
    "{{path.basename}}",
    application("", "{{path}}").spec,
  );
  const claims = {
    "apps/shop/claim.yaml": toYaml(claim("fast")),
    "apps/wiki/claim.yaml": toYaml(claim("fast", "pages")),
  };
  const repository = createHistory(
    { "argo/set.yaml": set, ...claims, ...otherFiles },
    { "apps/shop/claim.yaml": undefined },
  );
  expect(await plan(repository)).toEqual(["delete Application shop", "delete PersistentVolumeClaim data"]);
  expect(await (await openEditor(repository)).viewWith("Data loss")).toContain("Data loss: PVC shop/data");
});

test("only a new ExternalSecret may delete the keys of its Secret", async () => {
  const printSecret = (name: string): string =>
    printObjects(createObject("external-secrets.io/v1", "ExternalSecret", name, { spec: {} }));
  const before = { "argo/shop.yaml": toYaml(shopApplication), "shop/old.yaml": printSecret("old") };
  expect(await plan(createHistory(before, { "shop/new.yaml": printSecret("new") }))).toEqual([
    expect.stringContaining("it deletes any other keys of Secret new"),
    "create ExternalSecret new",
  ]);
});

test("a Kustomization is checked with a CRD that lacks the status of a newer Flux", async () => {
  const spec = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const status = { type: "object", properties: { observedGeneration: { type: "integer" } } };
  const schema = { openAPIV3Schema: { type: "object", properties: { spec, status } } };
  const crd = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "kustomizations.kustomize.toolkit.fluxcd.io" },
    spec: {
      group: "kustomize.toolkit.fluxcd.io",
      names: { kind: "Kustomization", plural: "kustomizations" },
      scope: "Namespaced",
      versions: [{ name: "v1", served: true, storage: true, subresources: { status: {} }, schema }],
    },
  };
  const before = {
    ...shop,
    "cluster/crd.yaml": printObjects(crd),
    "cluster/root.yaml": toYaml(fluxKustomization("root", "./apps")),
    "apps/shop.yaml": toYaml(fluxKustomization("shop", "./shop")),
  };
  const change = { "apps/shop.yaml": toYaml(fluxKustomization("shop", "./shop", { interval: "2h" })) };
  expect(await plan(createHistory(before, change))).toEqual(["update Kustomization shop"]);
});

describe("an Application that a pipeline fills in", () => {
  const toVariable = (name: string): string => `\${${name}}`;
  const chart = {
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/templates/all.yaml":
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  level: x{{ .Values.level }}\n",
    "chart/values.yaml": JSON.stringify({ dns: "None" }),
    "envs/prod/values.yaml": "level: info\n",
  };
  const printRelease = (variable: string, options: object = {}): string =>
    toYaml(
      application("shop", "chart", undefined, {
        helm: { valueFiles: [`/envs/${toVariable(variable)}/values.yaml`], ...options },
      }),
    );

  test.each([toVariable("ENV"), "__ENV__", "<ENV>"])("is not checked if its path has %s", async (placeholder) => {
    const change = { "argo/shop.yaml": toYaml(application("shop", `envs/${placeholder}`)) };
    expect(await plan(createHistory(chart, change))).toEqual([
      "create Application shop",
      `envs/${placeholder} is not in this repository (the cause may be a variable in the path)`,
    ]);
  });

  test("does not fail for a values file whose path has a variable", async () => {
    const repository = createHistory(chart, { "argo/shop.yaml": printRelease("ENV") });
    expect(await plan(repository)).toEqual([
      "create Application shop",
      "create ConfigMap a",
      `values from /envs/${toVariable("ENV")}/values.yaml are not read, and may change what the chart renders`,
    ]);
    expect(await (await openEditor(repository)).viewWith("create argocd/shop")).not.toContain("fail");
  });

  test.each([false, true])(
    "lists an edit of a values file that it may read (ignoreMissingValueFiles: %s)",
    async (ignores) => {
      const before = { ...chart, "argo/shop.yaml": printRelease("ENV", { ignoreMissingValueFiles: ignores }) };
      const { stdout } = await check(createHistory(before, { "envs/prod/values.yaml": "level: debug\n" }), "markdown");
      expect(stdout).toMatch(/^### Apply plan: 1 unchanged, 3 not checked\n/);
      expect(stdout).toContain("envs/prod/values.yaml (changed)");
      expect(stdout).toContain("are not read, and may change what the chart renders");
    },
  );

  test("fails if its parent applies the variable as it is", async () => {
    const before = {
      ...chart,
      "root.yaml": toYaml(application("root", "argo")),
      "argo/other.yaml": printObjects(configMap("other")),
    };
    expect(await plan(createHistory(before, { "argo/shop.yaml": printRelease("ENV") }))).toContain("error build-fails");
  });

  test("fails for a missing file whose path has a variable of Argo CD", async () => {
    expect(await plan(createHistory(chart, { "argo/shop.yaml": printRelease("ARGOCD_APP_NAME") }))).toContain(
      "error build-fails",
    );
  });
});

describe("the comment", () => {
  const comment = async (before: Readonly<Record<string, string>>, change: Tree): Promise<string> =>
    (await check(createHistory(before, change), "markdown")).stdout;
  const chart = { "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n" };
  const printRelease = (name: string): string =>
    toYaml(
      application(
        name,
        "chart",
        { name: "in-cluster", namespace: name },
        { helm: { valueFiles: [`values-${name}.yaml`] } },
      ),
    );

  test("leaves out the releases that do not take an edited values file", async () => {
    const before = {
      ...chart,
      "chart/templates/all.yaml":
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  level: x{{ .Values.level }}\n",
      "chart/values.yaml": JSON.stringify({ dns: "None" }),
      "chart/values-dev.yaml": JSON.stringify({ level: "info" }),
      "chart/values-prod.yaml": JSON.stringify({ level: "info" }),
      "argo/dev.yaml": printRelease("dev"),
      "argo/prod.yaml": printRelease("prod"),
    };
    expect(await comment(before, { "chart/values-dev.yaml": JSON.stringify({ level: "debug #verbose" }) })).toMatch(
      /^### Apply plan: 1 to update\n/,
    );
  });

  test("keeps the edits of a template together", async () => {
    const templates = (wrap: (text: string, name: string) => string) =>
      Object.fromEntries(
        ["a", "b"].map((name) => [`chart/templates/${name}.yaml`, wrap(printObjects(configMap(name)), name)]),
      );
    const dependency = 'dependencies: [{name: web, version: 1.0.0, repository: "https://charts.example.com"}]\n';
    const before = {
      "chart/Chart.yaml": chart["chart/Chart.yaml"] + dependency,
      "argo/shop.yaml": toYaml(application("shop", "chart")),
      ...templates((text) => text),
    };
    const stdout = await comment(
      before,
      templates((text, name) => `{{- if .Values.${name} }}\n${text}{{- end }}\n`),
    );
    expect(stdout.match(/^\+\{\{- if .*\n\+\{\{- end \}\}$/gm)).toHaveLength(2);
  });

  test("does not say that no sync starts beside an edit with an unknown effect", async () => {
    const printPool = (version: string): string =>
      printObjects(createObject(`example.com/${version}`, "Pool", "pool", { spec: { size: 1 } }));
    const stdout = await comment(
      { "argo/shop.yaml": toYaml(shopApplication), "shop/a.yaml": printPool("v1") },
      { "shop/a.yaml": printPool("v2") },
    );
    expect(stdout).toContain("1 not checked");
    expect(stdout).not.toContain("No sync starts");
  });

  test("does not speak of the objects of a deleted values file", async () => {
    const stdout = await comment({ ...shop, "web/values.yaml": "replicas: 2\n" }, { "web/values.yaml": undefined });
    expect(stdout).toContain("` web/values.yaml (deleted) `<br>` no known release takes this values file `");
  });
});

test("overlays that move with their base and are edited keep their objects", async () => {
  const overlay = (stage: string, base: string): string => `namespace: ${stage}\n${list(base)}`;
  const base = (folder: string, exists: boolean): Tree => ({
    [`${folder}/kustomization.yaml`]: exists ? list("settings.yaml") : undefined,
    [`${folder}/settings.yaml`]: exists ? printObjects(configMap("settings")) : undefined,
  });
  const before = Object.fromEntries(
    ["east", "west"].map((stage) => [`overlays/${stage}/kustomization.yaml`, overlay(stage, "../../base")]),
  );
  const moved = ["east", "west", "north"].map((stage) => [
    `stages/${stage}/shop/kustomization.yaml`,
    overlay(stage, "../../../shop"),
  ]);
  const repository = createHistory({ ...before, ...base("base", true) } as Record<string, string>, {
    ...Object.fromEntries(Object.keys(before).map((name) => [name, undefined])),
    ...base("base", false),
    ...base("shop", true),
    ...Object.fromEntries(moved),
  });
  expect((await plan(repository)).filter((line) => line.startsWith("create"))).toEqual(["create ConfigMap settings"]);
});

describe("under a Flux Kustomization that has not built since a slip in its list", () => {
  const before = {
    ...shop,
    "cluster/root.yaml": toYaml(fluxKustomization("root", "./cluster")),
    "cluster/kustomization.yaml": list("root.yaml"),
  };
  const slip = { "cluster/kustomization.yaml": `${list("root.yaml")}   - shop.yaml\n` };

  test("the error quotes the entry that the slip has made", async () => {
    expect((await check(createHistory(before, slip), "text")).stdout).toContain('"root.yaml - shop.yaml" is not there');
  });

  test("a release that was added meanwhile is new, and overwrites nobody's fields", async () => {
    const printRelease = (version: string): string =>
      printObjects(
        createObject("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", {
          spec: {
            interval: "1h",
            chart: { spec: { chart: "web", version, sourceRef: { kind: "HelmRepository", name: "charts" } } },
          },
        }),
      );
    const tree = {
      "cluster/system/root.yaml": before["cluster/root.yaml"],
      "cluster/system/kustomization.yaml": list("root.yaml"),
    };
    const broken = {
      "cluster/system/kustomization.yaml": list("root.yaml", "missing.yaml"),
      "cluster/web.yaml": printRelease("1.0.0"),
    };
    const repository = createHistory(tree, broken, { "cluster/web.yaml": printRelease("2.0.0") });
    expect((await check(repository, "text")).stdout).not.toContain("takes-over");
    expect(await plan(repository)).toContain("create HelmRelease web");
  });
});
