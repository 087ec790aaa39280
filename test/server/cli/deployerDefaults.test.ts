/**
 * What Argo CD, Flux and kubectl do although no file says so, in a comparison with the base.
 *
 * @module-tag slow
 */
import { describe, expect, test } from "vitest";
import * as argo from "../../support/argoCommit.ts";
import { editRepository } from "../../support/changes.ts";
import { cli } from "../../support/cli.ts";
import { configMap, createObject, printObjects } from "../../support/linkedObjects.ts";
import { type Repository, repositoryWith } from "../../support/repository.ts";

type Tree = Readonly<Record<string, string>>;

function commit(tree: Tree): Repository {
  const repository = repositoryWith(tree);
  repository.git("remote", "add", "origin", "https://git.example.com/acme/fleet.git");
  return repository;
}

function check(before: Tree, edits: Tree, flags = ""): ReturnType<typeof cli> {
  const { root, write } = commit(before);
  for (const [file, text] of Object.entries(edits)) write(file, text);
  return cli(`check -R -f . --base HEAD ${flags}`, { cwd: root, variables: { PATH: process.env.PATH ?? "" } });
}

describe("the Applications of a set", () => {
  const { spec } = argo.createApplication({ destination: { name: "in-cluster", namespace: "{{tenant}}" } });
  const root = argo.createApplication(
    {
      source: { repoURL: "https://git.example.com/acme/fleet.git", path: "sets" },
      destination: { name: "in-cluster", namespace: "argocd" },
    },
    "root",
  );
  function printSet(tenants: readonly string[], setSpec: object = {}, metadata: object = {}): string {
    const generators = [{ list: { elements: tenants.map((tenant) => ({ tenant })) } }];
    const template = { metadata: { name: "{{tenant}}", ...metadata }, spec };
    return printObjects({
      ...{
        apiVersion: "argoproj.io/v1alpha1",
        kind: "ApplicationSet",
        metadata: { name: "tenants", namespace: "argocd" },
      },
      spec: { generators, template, ...setSpec },
    });
  }
  const toTree = (set: string): Tree => ({
    "root.yaml": argo.print(root),
    "app/claim.yaml": argo.print(argo.claim()),
    "sets/config.yaml": printObjects(configMap("a")),
    "sets/set.yaml": set,
  });

  test.each<[string, object, object, boolean]>([
    ["by default", {}, {}, true],
    ["with an empty list of finalizers", {}, { finalizers: [] }, true],
    ["with a finalizer from templatePatch", { templatePatch: "metadata: {finalizers: [example.com/other]}" }, {}, true],
    ["with another finalizer", {}, { finalizers: ["example.com/other"] }, false],
    ["with preserveResourcesOnDeletion", { syncPolicy: { preserveResourcesOnDeletion: true } }, {}, false],
  ])("take their claims along, or not: %s", async (_, setSpec, metadata, losesData) => {
    const before = toTree(printSet(["amber", "birch"], setSpec, metadata));
    const { code, stdout } = await check(
      before,
      { "sets/set.yaml": printSet(["amber"], setSpec, metadata) },
      "--fail-on data-loss",
    );
    expect(stdout).toContain("delete Application argocd/birch");
    expect([code, stdout.includes("delete PersistentVolumeClaim birch/data")]).toEqual([Number(losesData), losesData]);
  });

  test("take their claims along when the set is deleted", async () => {
    const { code, stdout } = await check(toTree(printSet(["amber"])), { "sets/set.yaml": "" }, "--fail-on data-loss");
    expect([code, stdout]).toEqual([1, expect.stringMatching(/Data loss: .*PersistentVolumeClaim amber\/data/)]);
  });

  test("show that loss in the editor", async () => {
    const { type, viewWith } = await editRepository(commit(toTree(printSet(["amber", "birch"]))));
    await type("sets/set.yaml", "          - tenant: birch\n", "");
    expect(await viewWith("PersistentVolumeClaim")).toMatch(/delete .*PersistentVolumeClaim/);
  });
});

describe("a kustomize plugin", () => {
  const sourceRef = { kind: "GitRepository", name: "flux-system" };
  const flux = printObjects(
    createObject("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "shop", {
      spec: { interval: "1h", path: "./app", prune: true, sourceRef },
    }),
  );
  const before = {
    "app/kustomization.yaml": "resources: [config.yaml]\n",
    "app/config.yaml": printObjects(configMap("a")),
  };
  const addPlugin = (key: string, config: string): Tree => ({
    "app/kustomization.yaml": `resources: [config.yaml]\n${key}: [plugin.yaml]\n`,
    "app/plugin.yaml": `metadata: {name: plugin}\n${config}\n`,
  });
  const ksops = "apiVersion: viaduct.ai/v1\nkind: ksops\n";

  test.each([
    ["generators", `${ksops}files: [secret.yaml]`, /ksops is one.*set spec.decryption/s],
    ["transformers", "apiVersion: example.com/v1\nkind: Injector", /Injector is one.*Commit the plugin's output/s],
    ["validators", "apiVersion: example.com/v1\nkind: Linter", /Linter is one/],
  ])("among the %s fails under Flux", async (key, config, message) => {
    const { code, stdout } = await check({ ...before, "flux.yaml": flux }, addPlugin(key, config));
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(/✗ Apply of shop will fail: Flux runs no kustomize plugins/),
    ]);
    expect(stdout).toMatch(message);
  });

  test("is not what a built-in generator is to Flux", async () => {
    const { code, stdout } = await check(
      { ...before, "flux.yaml": flux },
      addPlugin("generators", "apiVersion: builtin\nkind: ConfigMapGenerator"),
    );
    expect([code, stdout]).toEqual([0, expect.stringContaining("not checked")]);
  });

  test.each([
    [
      "a manifest",
      "files: [secret.yaml]",
      { "app/secret.yaml": printObjects(createObject("v1", "Secret", "a", { stringData: { a: "planted" } })) },
    ],
    ["an env file", "secretFrom: [{metadata: {name: a}, envs: [secret.env]}]", { "app/secret.env": "A=planted\n" }],
  ])("fails on %s that was never encrypted", async (_, entry, files) => {
    const edits = { ...addPlugin("generators", ksops + entry), ...files };
    const { code, stdout, stderr } = await check(
      { ...before, "argo.yaml": argo.print(argo.createApplication()) },
      edits,
    );
    expect([code, stdout]).toEqual([1, expect.stringMatching(/✗ .*secret.\w+ is not encrypted with SOPS/)]);
    expect(stdout + stderr).not.toContain("planted");
  });

  test("shows its failure under Flux in the editor", async () => {
    const plugin = { ...addPlugin("generators", `${ksops}files: []`), ...before };
    const { type, getSquiggles, editor } = await editRepository(commit({ ...plugin, "flux.yaml": flux }));
    await type("app/kustomization.yaml", "\n", "\ngenerators: [plugin.yaml]\n");
    const squiggles = await editor.until(
      () => getSquiggles("app/kustomization.yaml"),
      (found) => found.length > 0,
    );
    expect(squiggles).toEqual([expect.stringMatching(/^2: .*Flux runs no kustomize plugins/)]);
  });
});

test.each([
  ["stays", "", ": 1 to update."],
  ["gets a label", ", labels: {team: blue}", "3 to update."],
])("an object that has only a name %s", async (_, labels, summary) => {
  const print = (level: string, more: string): Tree => ({
    "all.yaml": [
      `apiVersion: v1\nkind: Namespace\nmetadata: {name: shop${more}}\n`,
      `apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: web, namespace: shop${more}}\n`,
      printObjects(configMap("a", { level })),
    ].join("---\n"),
  });
  expect((await check(print("info", ""), print("debug", labels))).stdout).toContain(summary);
});

test("Argo CD's tracking annotation is no ignored edit, unlike the user's own", async () => {
  const application = argo.createApplication({
    syncPolicy: { automated: {}, syncOptions: ["RespectIgnoreDifferences=true"] },
    ignoreDifferences: [{ kind: "ConfigMap", jqPathExpressions: [".metadata.annotations"] }],
  });
  const print = (level: string, team: string): Tree => ({
    "app/all.yaml": printObjects(configMap("a", { level }, { team })),
  });
  const { stdout } = await check(
    { "argo.yaml": argo.print(application), ...print("info", "blue") },
    print("debug", "red"),
  );
  expect(stdout).toContain("won't change annotations.team");
  expect(stdout).not.toContain("tracking-id");
});

describe("a sync option that Argo CD does not know", () => {
  const syncPolicy = { automated: {}, syncOptions: ["Validate=false", "RetryOnError=true"] };

  test("hides no failure, and gets a note", async () => {
    const before = {
      "argo.yaml": argo.print(argo.createApplication({ syncPolicy })),
      "app/all.yaml": argo.print(argo.claim()),
    };
    const { code, stdout } = await check(before, {
      "app/all.yaml": before["app/all.yaml"].replace("ReadWriteOnce", "ReadWriteMany"),
    });
    expect([code, stdout]).toEqual([1, expect.stringContaining("can't change once")]);
    expect(stdout).toContain("Argo CD ignores the unknown sync option RetryOnError=true");
  });

  test("gets that note in the editor, with the right spelling", async () => {
    const after = [argo.config("a", "debug", { "sync-options": "replace=True" })];
    expect(await argo.showInEditor({ before: [argo.config("a")], after }, "app/all.yaml")).toEqual([
      expect.stringMatching(/^information: .*Argo CD ignores the unknown sync option replace=True. Write Replace=true/),
    ]);
  });

  test("gets that note in the editor, at the Application", async () => {
    const application = printObjects(
      argo.createApplication({ syncPolicy: { automated: {}, syncOptions: ["Validate=false"] } }),
    );
    const { type, editor, uriOf } = await editRepository(
      commit({ "argo.yaml": application, "app/all.yaml": argo.print(argo.config("a")) }),
    );
    await type("argo.yaml", "Validate=false", "RetryOnError=true");
    const listMessages = async () =>
      (await editor.diagnostics(uriOf("argo.yaml"))).map(({ message }) => String(message));
    const messages = await editor.until(listMessages, (found) =>
      found.some((message) => message.includes("Argo CD ignores")),
    );
    expect(messages).toContainEqual(expect.stringContaining("RetryOnError=true"));
  });
});
