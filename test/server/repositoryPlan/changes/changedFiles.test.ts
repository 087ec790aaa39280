/**
 * No change slips through a review: each changed file is accounted for, and each plan agrees with the renderings of
 * base and head.
 *
 * @module-tag kubectl
 */
import { rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import { application, appliedByFlux, fluxKustomization, repositoryUrl, toYaml } from "../../../support/environments.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { repositoryWith } from "../../../support/repository.ts";

type Files = Readonly<Record<string, string>>;
/** The texts of files; undefined deletes one. */
type Change = Readonly<Record<string, string | undefined>>;

const manifest = (
  kind: string,
  name: string,
  rest: string,
  apiVersion = "v1",
  metadata = ", namespace: shop",
): string => `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}${metadata}}\n${rest}\n`;
const settings = (mode: string, name = "settings"): string => manifest("ConfigMap", name, `data: {mode: ${mode}}`);
const claim = manifest(
  "PersistentVolumeClaim",
  "orders",
  "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}",
);
const hookMetadata = (event: string): string => `, namespace: shop, annotations: {helm.sh/hook: ${event}}`;
const hook = (argument: string, event = "pre-upgrade"): string =>
  manifest(
    "Job",
    "migrate",
    `spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a, args: [${argument}]}]}}}`,
    "batch/v1",
    hookMetadata(event),
  );
const underFlux = { "cluster/apps.yaml": toYaml(fluxKustomization("apps", "./apps")) };
const chart = {
  "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "chart/values.yaml": '{"dns": "None"}\n',
  "chart/templates/settings.yaml": settings("a"),
};
const umbrella = {
  ...chart,
  "chart/Chart.yaml": `${chart["chart/Chart.yaml"]}dependencies: [{name: db, version: 1.0.0, repository: "https://charts.example.com"}]\n`,
};
const underArgo = { "argo/shop.yaml": toYaml(application("shop", "chart")) };
const release = { ".field-ownership.yaml": "paths: [{path: chart/, release: shop, namespace: shop}]\n" };

function prepare(before: Files, change: Change) {
  const { root, write, git } = repositoryWith(before);
  git("remote", "add", "origin", repositoryUrl);
  for (const [name, text] of Object.entries(change))
    if (text === undefined) rmSync(path.join(root, name), { recursive: true });
    else write(name, text);
  const variables = { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) };
  const run = (flags: string, inputs = "-R -f . --base HEAD") =>
    cli(`check ${inputs} --changed-since HEAD ${flags}`, { cwd: root, variables, cluster: {} });
  return {
    run,
    getComment: async (): Promise<string> => (await run("-o markdown")).stdout,
    /** Lists the status of each changed file, and the objects that are not simply unchanged. */
    async describe(flags = "-o json", inputs?: string): Promise<readonly string[]> {
      const { changedFiles = [], units }: JsonReport = JSON.parse((await run(flags, inputs)).stdout);
      const objects = units.flatMap(({ objects, unapplied = [] }) => [
        ...objects.flatMap(({ action, object }) =>
          action === "unchanged" ? [] : `${action} ${object.kind} ${object.name}`,
        ),
        ...unapplied.map(({ change, object }) => `only ${change} ${object.kind} ${object.name}`),
      ]);
      return [...changedFiles.map(({ file, change, status }) => `${file} ${change}: ${status}`), ...objects];
    },
  };
}

describe("a changed file", () => {
  const apps = {
    "apps/web/kustomization.yaml": "resources: [settings.yaml]\n",
    "apps/web/settings.yaml": settings("a"),
    "apps/db/kustomization.yaml": "resources: [claim.yaml]\n",
    "apps/db/claim.yaml": claim,
  };
  const pod = (namespace: string, argument: string): Files => {
    const spec = `spec: {hostNetwork: true, containers: [{name: a, image: a, args: [${argument}]}]}`;
    return { "nodes/proxy.yaml": manifest("Pod", "proxy", spec, "v1", `, namespace: ${namespace}`) };
  };

  test.each<[string, Files, Change, string[]]>([
    [
      "is shown",
      apps,
      { "apps/web/settings.yaml": settings("b") },
      ["apps/web/settings.yaml changed: shown", "update ConfigMap settings"],
    ],
    [
      "has no effect",
      apps,
      { "apps/web/settings.yaml": `${settings("a")}\n` },
      ["apps/web/settings.yaml changed: noEffect"],
    ],
    ["is read by no unit", apps, { "envs/production.yaml": "replicas: 0\n" }, ["envs/production.yaml added: unread"]],
    [
      "is a test's input",
      apps,
      { "apps/web/tests/a.yaml": settings("a", "test") },
      ["apps/web/tests/a.yaml added: unread"],
    ],
    ["is a static Pod", pod("kube-system", "a"), pod("kube-system", "b"), ["nodes/proxy.yaml changed: unread"]],
    ["is another Pod", pod("shop", "a"), pod("shop", "b"), ["nodes/proxy.yaml changed: shown", "fail Pod proxy"]],
    [
      "lies in a chart that does not read it",
      { ...chart, ...release, "chart/envs/prod.yaml": "a: 1\n" },
      { "chart/envs/prod.yaml": "a: 2\n" },
      ["chart/envs/prod.yaml changed: unread"],
    ],
    [
      "is a deleted values file",
      { ...apps, "helm/values.yaml": "a: 1\n" },
      { helm: undefined },
      ["helm/values.yaml deleted: notChecked"],
    ],
    [
      "is the last overlay of a base",
      { ...apps, "prod/kustomization.yaml": "resources: [../apps/web]\n" },
      { prod: undefined },
      ["prod/kustomization.yaml deleted: notChecked"],
    ],
    [
      "is in a renamed folder, whose objects are not new",
      apps,
      {
        "apps/db": undefined,
        "apps/store/kustomization.yaml": apps["apps/db/kustomization.yaml"],
        "apps/store/claim.yaml": claim,
      },
      [
        "apps/db/claim.yaml renamed: notChecked",
        "apps/db/kustomization.yaml renamed: notChecked",
        "apps/store/claim.yaml added: noEffect",
        "apps/store/kustomization.yaml added: noEffect",
      ],
    ],
    [
      "is plainly no input",
      apps,
      {
        ".github/workflows/test.yaml": "on: push\n",
        "docs/tables.yaml": "a: 1\n",
        "docker-compose.yml": "services: {}\n",
        "package.json": "{}\n",
        "README.md": "Text\n",
      },
      [],
    ],
    [
      "is excluded",
      { ...apps, ".field-ownership.yaml": "paths: [{path: src/, deploymentInput: false}]\n" },
      { "src/texts.yaml": "a: 1\n" },
      [],
    ],
  ])("%s", async (_, before, change, lines) => expect(await prepare(before, change).describe()).toEqual(lines));

  test("of a deleted folder is listed with its objects in every format, and fails only --strict", async () => {
    const { run } = prepare(apps, { "apps/db": undefined });
    for (const format of ["text", "markdown", "github", "gitlab", "sarif"]) {
      const { code, stdout } = await run(`-o ${format}`);
      expect([code, stdout]).toEqual([
        0,
        expect.stringContaining("apps/db/claim.yaml (deleted; loses PersistentVolumeClaim shop/orders)"),
      ]);
      expect(stdout).not.toMatch(/No changes|nothing deployed|empty plan|^The .* will succeed|Nothing changes/m);
    }
    expect([(await run("--strict")).code, (await run("--strict --out-of-scope unknown-applier")).code]).toEqual([1, 0]);
  });

  test.each<[string, Files, string[]]>([
    ["a chart without a release", chart, []],
    ["a chart that lacks a dependency", { ...umbrella, ...underArgo }, []],
    [
      "a chart that reads its own files",
      { ...chart, "chart/templates/_help.tpl": '{{ define "help" }}{{ .Files.Get "README.md" }}{{ end }}' },
      ["chart/README.md changed: notChecked"],
    ],
    [
      "a kustomization that includes it",
      {
        "chart/kustomization.yaml":
          "configMapGenerator: [{name: help, files: [README.md], options: {disableNameSuffixHash: true}}]\n",
      },
      ["chart/README.md changed: shown", "update ConfigMap help"],
    ],
  ])("that is the documentation of %s", async (_, files, lines) => {
    const { describe, getComment } = prepare({ ...files, "chart/README.md": "Old\n" }, { "chart/README.md": "New\n" });
    expect(await describe()).toEqual(lines);
    if (lines.length === 0) expect(await getComment()).toContain("empty plan");
  });

  describe("beside an encrypted Secret", () => {
    const secret = (letter: string): string =>
      manifest(
        "Secret",
        "login",
        `stringData: {word: "ENC[AES256_GCM,data:${letter},type:str]"}\nsops: {mac: "ENC[AES256_GCM,data:m]"}`,
      );
    const before = {
      "cluster/apps.yaml": toYaml(fluxKustomization("apps", "./apps", { decryption: { provider: "sops" } })),
      "apps/kustomization.yaml":
        "namespace: shop\nresources: [a.yaml, secret.yaml]\nconfigMapGenerator: [{name: env, envs: [a.env]}]\n",
      "apps/a.yaml": settings("a"),
      "apps/a.env": "LEVEL=info\n",
      "apps/secret.yaml": secret("a"),
    };

    test("is named if it is out of scope, and passes --strict", async () => {
      const { code, stdout } = await prepare(before, { "apps/secret.yaml": secret("b") }).run(
        "-o markdown --strict --out-of-scope encrypted",
      );
      expect(code).toBe(0);
      expect(stdout).toMatch(/^### Apply plan: .*; 1 changed file out of scope\n/);
      expect(stdout).toContain("apps/secret.yaml (changed; edits Secret shop/login)");
      expect(stdout).toContain("+stringData.word: (changed)");
      expect(stdout).not.toContain("empty plan");
    });

    test("shows no key as added if the Secret's former text is too large to read", async () => {
      const large = { ...before, "apps/secret.yaml": secret("a") + "# padding\n".repeat(120_000) };
      const comment = await prepare(large, { "apps/secret.yaml": secret("b") }).getComment();
      expect(comment).toContain("apps/secret.yaml (changed");
      expect(comment).not.toContain("stringData.word");
    });

    test("is out of scope although another file's change is shown", async () => {
      const { describe } = prepare(before, { "apps/secret.yaml": secret("b"), "apps/a.yaml": settings("b") });
      expect(await describe("-o json --out-of-scope encrypted")).toEqual([
        "apps/a.yaml changed: shown",
        "apps/secret.yaml changed: outOfScope",
        "update ConfigMap settings",
      ]);
    });

    test("has no effect if only its comment changes", async () =>
      expect(await prepare(before, { "apps/a.yaml": `# Note\n${settings("a")}` }).getComment()).toMatch(
        /^### No changes: /,
      ));

    test("names the changed keys of an encrypted env file", async () => {
      const env = (word: string): Files => ({
        "apps/b.env": `A=ENC[data:a]\nB=ENC[data:${word}]\nsops_mac=ENC[data:${word}]\n`,
      });
      const generator = {
        "apps/kustomization.yaml": "namespace: shop\nsecretGenerator: [{name: env, envs: [b.env]}]\n",
      };
      const comment = await prepare({ ...before, ...generator, ...env("planted-a") }, env("planted-b")).getComment();
      expect(comment).toContain("diff\n-B: (encrypted)\n+B: (changed)\n```");
      expect(comment).not.toContain("planted");
    });

    test("shows the deletion of a generated object's predecessor", async () => {
      const comment = await prepare(before, { "apps/a.env": "LEVEL=debug\n" }).getComment();
      expect(comment).toMatch(/^### Apply plan: 1 to create, 1 to delete.*- {2}LEVEL: info\n\+ {2}LEVEL: debug/s);
    });
  });

  describe("of an Application with a missing chart and with manifests", () => {
    const { spec, ...rest } = application("shop", "");
    const sources = [
      {
        repoURL: "https://charts.example.com",
        chart: "web",
        targetRevision: "1.0.0",
        helm: { valueFiles: ["$own/web/values.yaml"] },
      },
      { repoURL: repositoryUrl, ref: "own" },
      { repoURL: repositoryUrl, path: "web/manifests" },
    ];
    const before = {
      "argo/shop.yaml": toYaml({ ...rest, spec: { ...(spec as object), source: undefined, sources } }),
      "web/values.yaml": "replicas: 1\n",
      "web/manifests/a.yaml": settings("a"),
      "web/manifests/login.yaml": manifest(
        "ExternalSecret",
        "login",
        "spec: {data: [{secretKey: a}]}",
        "external-secrets.io/v1",
      ),
    };
    const edit = { "web/manifests/a.yaml": settings("b") };

    test("leaves one line for the gaps that it does not touch", async () => {
      const comment = await prepare(before, edit).getComment();
      expect(comment).toContain("Untouched, and not checked on the base branch either: 2 (not-fetched, unknown-input)");
      expect(comment).not.toContain("--fetch");
    });

    test("is not checked if it holds the chart's values, whatever else is shown", async () => {
      const { describe, getComment } = prepare(before, { ...edit, "web/values.yaml": "replicas: 2\n" });
      expect(await describe()).toContain("web/values.yaml changed: notChecked");
      expect(await getComment()).toContain("--fetch=charts.example.com");
    });
  });

  test("is listed against a cluster too, by one shard, and only within the inputs", async () => {
    const { describe } = prepare(apps, { "apps/notes.yaml": "a: 1\n", "other/notes.yaml": "a: 1\n" });
    const shares = [
      await describe("-o json --shard 1/2", "-R -f apps"),
      await describe("-o json --shard 2/2", "-R -f apps"),
    ];
    expect(shares.flat()).toEqual(["apps/notes.yaml added: unread"]);
  });

  test("that a generator reads is no stray file", async () => {
    const { metadata, spec } = application("{{name}}", "apps/web");
    const generators = [{ git: { repoURL: repositoryUrl, files: [{ path: "tenants/*.yaml" }] } }];
    const set = {
      ...application("set", ""),
      kind: "ApplicationSet",
      spec: { generators, template: { metadata, spec } },
    };
    const before = { ...apps, "argo/set.yaml": toYaml(set), "tenants/a.yaml": "name: a\n" };
    expect(await prepare(before, { "tenants/a.yaml": "name: a\nowner: b\n" }).describe()).toEqual([
      "tenants/a.yaml changed: noEffect",
    ]);
  });
});

describe("an object whose rendering differs", () => {
  const database = (version: string): string =>
    manifest("Database", "orders", "spec: {size: 1}", `db.example.com/${version}`);
  const crd = (...versions: readonly string[]): string =>
    toYaml({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "databases.db.example.com" },
      spec: {
        group: "db.example.com",
        scope: "Namespaced",
        names: { kind: "Database", plural: "databases" },
        versions: versions.map((name, index) => ({
          name,
          served: true,
          storage: index === 0,
          schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
        })),
      },
    });
  const budget = (version: string): string =>
    manifest("PodDisruptionBudget", "web", "spec: {minAvailable: 1}", `policy/${version}`);

  test.each<[string, Files]>([
    ["Helm", release],
    ["Argo CD", underArgo],
  ])("is counted if it is a hook of %s", async (_, deployer) => {
    const withHook = { ...chart, ...deployer, "chart/templates/migrate.yaml": hook("check") };
    const edited = await prepare(withHook, { "chart/templates/migrate.yaml": hook("drop-tables") }).getComment();
    expect(edited).toMatch(/^### Apply plan: 1 to update.*\n- +- check\n\+ +- drop-tables\n/s);
    const added = await prepare(
      { ...chart, ...deployer },
      { "chart/templates/migrate.yaml": hook("check") },
    ).describe();
    expect(added).toContain("create Job migrate");
    expect(await prepare(withHook, { "chart/templates/migrate.yaml": undefined }).describe()).toContain(
      "only removed Job migrate",
    );
  });

  test("is named if it is a hook that an upgrade does not run", async () => {
    const [before, change] = ["check", "drop-tables"].map((argument) => ({
      "chart/templates/a.yaml": hook(argument, "pre-delete"),
    }));
    expect(await prepare({ ...chart, ...release, ...before }, { ...change }).getComment()).toMatch(
      /^### Apply plan: 1 unchanged; 1 edit not applied.*the hook Job shop\/migrate changed, and this upgrade does not run it/s,
    );
  });

  test("hides its values if it is a Secret and a hook", async () => {
    const secret = (value: string): Files => ({
      "chart/templates/login.yaml": manifest(
        "Secret",
        "login",
        `stringData: {word: planted-${value}}`,
        "v1",
        hookMetadata("pre-upgrade"),
      ),
    });
    const comment = await prepare({ ...chart, ...release, ...secret("a") }, secret("b")).getComment();
    expect(comment).toContain("(hidden, 9 bytes, changed)");
    expect(comment).not.toMatch(/planted|cGxhbnRlZ/);
  });

  test.each<[string, Files, string, RegExp]>([
    [
      "that its CRD lacks",
      { "apps/crd.yaml": crd("v1") },
      database("v2"),
      /^### Apply will fail.*does not serve db.example.com\/v2/s,
    ],
    [
      "that its CRD has",
      { "apps/crd.yaml": crd("v1", "v2") },
      database("v2"),
      /^### Apply plan: 1 to update.*\+apiVersion: db.example.com\/v2/s,
    ],
    ["without a CRD", {}, database("v2"), /^### Apply plan: 1 not checked.*\+apiVersion: db.example.com\/v2/s],
    [
      "that Kubernetes has removed",
      { "apps/a.yaml": budget("v1") },
      budget("v1beta1"),
      /Apply may fail: .* at policy\/v1beta1/,
    ],
  ])("is shown with an apiVersion %s", async (_, files, text, expected) => {
    const before = { ...underFlux, "apps/a.yaml": database("v1"), ...files };
    expect(await prepare(before, { "apps/a.yaml": text }).getComment()).toMatch(expected);
  });

  test("is deleted by an Application that has no namespace", async () => {
    const before = {
      "argo/shop.yaml": toYaml({ ...application("shop", "apps"), metadata: { name: "shop" } }),
      "apps/a.yaml": settings("a"),
    };
    const { code, stdout } = await prepare({ ...before, "apps/b.yaml": claim }, { "apps/b.yaml": undefined }).run(
      "--fail-on data-loss",
    );
    expect([code, stdout]).toEqual([1, expect.stringContaining("will delete PersistentVolumeClaim shop/orders")]);
    expect(stdout).not.toContain("not checked");
  });

  test("may be deleted beside a remote base", async () => {
    const listing = (names: string): string =>
      `resources: [${names}, "https://git.example.com/vendor/addon//deploy?ref=v1.0.0"]\n`;
    const before = {
      ...underFlux,
      "apps/kustomization.yaml": listing("a.yaml, b.yaml"),
      "apps/a.yaml": settings("a"),
      "apps/b.yaml": claim,
    };
    const { run } = prepare(before, { "apps/kustomization.yaml": listing("a.yaml"), "apps/b.yaml": undefined });
    const { code, stdout } = await run("--fail-on data-loss");
    expect([code, stdout]).toEqual([1, expect.stringContaining("Apply may delete PersistentVolumeClaim shop/orders")]);
  });

  test("is named with its own file and namespace if kubectl leaves it behind", async () => {
    const before = { "k8s/blue.yaml": settings("a"), "k8s/green.yaml": settings("a").replace("shop", "green") };
    expect(await prepare(before, { "k8s/green.yaml": undefined }).getComment()).toMatch(
      /^### Apply plan: 1 unchanged; 1 removed from the files.*k8s\/green.yaml no longer has ConfigMap green\/settings/s,
    );
  });

  test("has one identity if it moves without a namespace", async () => {
    const rule = manifest("ClusterRule", "audit", "spec: {level: 1}", "policy.example.com/v1", "");
    const before = {
      ...underFlux,
      "cluster/audit.yaml": toYaml(fluxKustomization("audit", "./audit")),
      "apps/a.yaml": settings("a"),
      "apps/rule.yaml": rule,
      "audit/b.yaml": settings("b", "other"),
    };
    const comment = await prepare(before, { "apps/rule.yaml": undefined, "audit/rule.yaml": rule }).getComment();
    expect(comment).toContain("delete ClusterRule audit");
    expect(comment).not.toMatch(/default\/audit|namespace: default/);
  });
});

describe("an input beside a gap", () => {
  const remote = (ref: string): string => `"https://git.example.com/vendor/addon//deploy?ref=${ref}"`;
  const listing = (resources: string): string =>
    `resources: [${resources}]\nconfigMapGenerator: [{name: env, namespace: shop, envs: [a.env]}]\n`;
  const before = {
    ...underFlux,
    "apps/kustomization.yaml": listing(`a.yaml, ${remote("v1")}`),
    "apps/a.yaml": settings("a"),
    "apps/a.env": "LEVEL=info\n",
  };
  const edit = { "apps/a.yaml": settings("b") };

  test.each<[string, Change, string]>([
    ["may reach a remote base", { "apps/a.env": "LEVEL=debug\n" }, "apps/a.env changed: notChecked"],
    [
      "renames a remote base's objects",
      { "apps/kustomization.yaml": `${before["apps/kustomization.yaml"]}images: [{name: addon, newTag: v2}]\n` },
      "apps/kustomization.yaml changed: notChecked",
    ],
    [
      "only lists another manifest",
      { "apps/kustomization.yaml": listing(`a.yaml, b.yaml, ${remote("v1")}`), "apps/b.yaml": settings("b", "other") },
      "apps/kustomization.yaml changed: shown",
    ],
  ])("%s", async (_, change, line) => expect(await prepare(before, { ...edit, ...change }).describe()).toContain(line));

  test("is out of scope if the remote base is", async () =>
    expect(
      await prepare(before, { ...edit, "apps/a.env": "LEVEL=debug\n" }).describe("-o json --out-of-scope not-fetched"),
    ).toContain("apps/a.env changed: outOfScope"));

  test("names the variables that change in an env file, and no value", async () => {
    const comment = await prepare(before, { "apps/a.env": "LEVEL=info\nSIZE=1\n" }).getComment();
    expect(comment).toContain("apps/a.env of apps</code></summary>\n\n```diff\n+SIZE: (hidden)\n```");
  });

  test("shows nothing of Jsonnet that a generator puts into a Secret", async () => {
    const kustomization = `${before["apps/kustomization.yaml"]}secretGenerator: [{name: code, namespace: shop, files: [a.jsonnet]}]\n`;
    const files = { ...before, "apps/kustomization.yaml": kustomization, "apps/a.jsonnet": "{ tag: 'planted-a' }" };
    expect(await prepare(files, { "apps/a.jsonnet": "{ tag: 'planted-b' }" }).getComment()).not.toContain("planted");
  });

  test("shows a remote base's new version", async () =>
    expect(
      await prepare(before, { "apps/kustomization.yaml": listing(`a.yaml, ${remote("v2")}`) }).getComment(),
    ).toMatch(/^-resources: .*ref=v1\n\+resources: .*ref=v2$/m));

  test.each([
    ["v1", "shown"],
    ["v2", "notChecked"],
  ])("gives an unchecked object the version %s", async (version, status) => {
    const patched = (value: string): string =>
      `resources: [a.yaml, db.yaml]\npatches: [{target: {kind: Database}, patch: '[{"op": "replace", "path": "/apiVersion", "value": "db.example.com/${value}"}]'}]\n`;
    const database = (name: string, of: string): string =>
      manifest("Database", name, "spec: {size: 1}", `db.example.com/${of}`);
    const files = { ...underFlux, "apps/a.yaml": settings("a"), "apps/db.yaml": database("orders", "v1") };
    const other = (of: string): string => manifest("Cache", "web", "spec: {size: 1}", `db.example.com/${of}`);
    const { describe } = prepare(
      {
        ...files,
        "apps/cache.yaml": other("v1"),
        "apps/kustomization.yaml": patched("v1").replace("[a.", "[cache.yaml, a."),
      },
      {
        ...edit,
        "apps/cache.yaml": other("v2"),
        "apps/kustomization.yaml": patched(version).replace("db.yaml", "db.yaml, cache.yaml"),
      },
    );
    expect(await describe()).toContain(`apps/kustomization.yaml changed: ${status}`);
  });
});

describe("a unit that cannot be rendered", () => {
  const secret = (value: string): string => manifest("Secret", "login", `stringData: {word: planted-${value}}`);

  test("shows the diff of its manifests, patches and kustomization", async () => {
    const files = (value: string, count: number): Files => ({
      "apps/kustomization.yaml": `resources: [../base/web, a.yaml, b.yaml]\npatches: [{path: patch.yaml, target: {name: login}}]\nimages: [{name: web, newTag: v${count}}]\nsecretGenerator: [{name: a, literals: [a=planted-${value}]}]\n`,
      "apps/a.yaml": settings(value),
      "apps/b.yaml": secret(value),
      "apps/patch.yaml": manifest("Any", "any", `stringData: {other: planted-${value}}`),
    });
    const submodule = {
      ".gitmodules": '[submodule "base"]\n\tpath = base\n\turl = https://git.example.com/acme/base.git\n',
    };
    const comment = await prepare({ ...underFlux, ...submodule, ...files("a", 1) }, files("b", 2)).getComment();
    for (const line of [
      "- ` web:v1 → v2 ` in",
      "+  mode: b",
      "(hidden, 9 bytes, changed)",
      "+stringData.other: (hidden, changed)",
    ])
      expect(comment).toContain(line);
    expect(comment).not.toMatch(/planted|cGxhbnRlZ/);
  });

  test("shows the diff of its templates, unless they may hold a Secret", async () => {
    const templates = (value: string): Files => ({
      "chart/templates/settings.yaml": settings(`"{{ .Values.${value} }}"`),
      "chart/templates/login.yaml": `{{ $word := "planted-${value}" }}\n${settings("a", "other")}---\n${secret("{{ $word }}")}`,
      "chart/templates/any.yaml": manifest("{{ .Values.kind }}", "any", `data: {word: planted-${value}}`),
    });
    const comment = await prepare({ ...umbrella, ...underArgo, ...templates("a") }, templates("b")).getComment();
    expect(comment).toContain('+data: {mode: "{{ .Values.b }}"}');
    expect(comment).toContain("+(hidden, changed)");
    expect(comment).not.toContain("planted");
  });

  test("names the helper templates that change", async () => {
    const helpers = (value: string): Files => ({
      "chart/templates/_helpers.tpl": `{{- define "shop.name" }}shop{{ end }}\n{{- define "shop.word" }}planted-${value}{{ end }}\n`,
    });
    const comment = await prepare({ ...umbrella, ...underArgo, ...helpers("a") }, helpers("b")).getComment();
    expect(comment).toContain('diff\n-define "shop.word": (hidden)\n+define "shop.word": (hidden, changed)\n');
    expect(comment).not.toContain("planted");
  });

  test.each<[string, Files]>([
    ["nothing is known to apply", {}],
    ["Argo CD evaluates", { "argo/shop.yaml": toYaml(application("shop", "apps")) }],
  ])("shows the fields of Jsonnet that %s", async (_, deployer) => {
    const source = (count: number): Files => ({
      "apps/web.jsonnet": `{ spec: { replicas: ${count}, word: 'planted-${count}' } }\n`,
    });
    const comment = await prepare({ ...deployer, ...source(1) }, source(0)).getComment();
    expect(comment).toContain("+spec.replicas: 0\n+spec.word: (hidden, changed)\n");
    expect(comment).not.toContain("planted");
  });
});

describe("against a cluster, an object whose rendering differs", () => {
  const configMap = (data: object, name = "settings") => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name, namespace: "shop" },
    data,
  });
  async function check(before: object, after: object, live: object | undefined): Promise<string> {
    const { root, write } = repositoryWith({
      "apps/a.yaml": toYaml(before),
      "live.yaml": toYaml(live ?? configMap({}, "other")),
    });
    write("apps/a.yaml", toYaml(after));
    return (
      await cli(
        "check -f apps --live live.yaml --changed-since HEAD --field-manager kustomize-controller -o markdown",
        { cwd: root },
      )
    ).stdout;
  }
  const former = configMap({ mode: "a" });
  const current = configMap({ mode: "b" });

  test("is named if the cluster has the edit already", async () =>
    expect(await check(former, current, appliedByFlux(current, "apps"))).toContain(
      "ConfigMap shop/settings differs from the base branch, but not from the cluster",
    ));

  test("is counted if neither version would change it", async () => {
    const live = { ...current, metadata: { ...current.metadata, managedFields: [] as object[] } };
    const owns = (manager: string) => ({
      manager,
      operation: "Apply",
      apiVersion: "v1",
      fieldsType: "FieldsV1",
      fieldsV1: { "f:data": { "f:mode": {} } },
    });
    live.metadata.managedFields.push(owns("kustomize-controller"), owns("operator"));
    const withTime = { ...current, metadata: { ...current.metadata, generation: 2 } };
    expect(await check(withTime, current, live)).toMatch(/^### Apply plan: 1 unchanged; 1 edit not applied/);
  });

  test("has its diff if the live object is not known", async () =>
    expect(await check(former, current, undefined)).toContain("-  mode: a\n+  mode: b"));
});

describe("a removed app of apps", () => {
  function cascading(name: string, folder: string, destination?: object): string {
    const { metadata, ...rest } = application(name, folder, destination);
    return toYaml({ ...rest, metadata: { ...metadata, finalizers: ["resources-finalizer.argocd.argoproj.io"] } });
  }
  const before = {
    "boot/root.yaml": cascading("root", "root"),
    "root/a.yaml": settings("a"),
    "root/team.yaml": cascading("team", "team"),
    "team/db.yaml": cascading("db", "db"),
    "db/claim.yaml": claim,
  };

  test("names its children and their data if nothing is known to delete it", async () =>
    expect(await prepare(before, { boot: undefined }).getComment()).toContain(
      "may lose the data of PersistentVolumeClaim shop/orders, and also deletes ConfigMap shop/settings, Application argocd/team and Application argocd/db",
    ));

  test("names no data that an Application without a finalizer leaves behind", async () =>
    expect(
      await prepare({ ...before, "team/db.yaml": toYaml(application("db", "db")) }, { boot: undefined }).getComment(),
    ).not.toContain("orders"));

  test("names generated Applications, and says if a child could not be rendered", async () => {
    const { metadata, spec } = application("{{name}}", "chart");
    const set = {
      ...application("set", ""),
      kind: "ApplicationSet",
      spec: { generators: [{ list: { elements: [{ name: "web" }] } }], template: { metadata, spec } },
    };
    const comment = await prepare(
      { ...before, ...umbrella, "root/team.yaml": toYaml(set) },
      { boot: undefined },
    ).getComment();
    expect(comment).toContain(
      "ApplicationSet argocd/set and Application argocd/web, and deletes objects that could not be rendered",
    );
  });

  test("may lose the data of a child in another cluster", async () => {
    const { run } = prepare(
      { ...before, "team/db.yaml": cascading("db", "db", { name: "edge" }) },
      { "root/team.yaml": undefined },
    );
    const { code, stdout } = await run("--fail-on data-loss");
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(/may delete PersistentVolumeClaim shop\/orders.*goes with Application argocd\/db/),
    ]);
  });
});

describe("an overlay that others include", () => {
  const layers = {
    "base/kustomization.yaml": "resources: [a.yaml]\n",
    "base/a.yaml": settings("a"),
    "prod/kustomization.yaml": "namespace: prod\nresources: [../base]\n",
  };
  const staging = { "staging/kustomization.yaml": "namespace: staging\nresources: [../prod]\n" };

  test.each<[string, Files, string]>([
    ["another renames it", staging, ": 2 to update"],
    ["another passes it on", { ...staging, "all/kustomization.yaml": "resources: [../prod]\n" }, ": 2 to update"],
    ["its includer is broken", { "all/kustomization.yaml": "resources: [../prod, missing.yaml]\n" }, ": 1 to update"],
  ])("counts each object once if %s", async (_, files, summary) =>
    expect((await prepare({ ...layers, ...files }, { "base/a.yaml": settings("b") }).run("-o text")).stdout).toContain(
      summary,
    ),
  );
});

describe("an object whose rendering is equal", () => {
  const edit = { "k8s/other.yaml": settings("b", "other") };
  const other = { "k8s/other.yaml": settings("a", "other") };
  const shown = ["k8s/other.yaml changed: shown", "update ConfigMap other"];
  const twice = { ...other, "k8s/a.yaml": settings("one"), "k8s/b.yaml": settings("two") };

  test("is not created for its hook annotation", async () =>
    expect(await prepare({ ...other, "k8s/smoke.yaml": hook("check", "test") }, edit).describe()).toEqual(shown));

  test("is not updated because another file defines it too", async () => {
    const { describe, getComment } = prepare(twice, edit);
    expect(await describe()).toEqual(shown);
    expect(await getComment()).toContain("k8s/a.yaml and k8s/b.yaml define ConfigMap shop/settings");
  });

  test("does not hide the edit of the other definition", async () =>
    expect(await prepare(twice, { "k8s/a.yaml": settings("two") }).getComment()).toContain(
      "-  mode: one\n+  mode: two",
    ));

  test.each<[string, Files]>([
    ["Argo CD", underArgo],
    ["Helm", release],
  ])("is not applied by %s because it lies in a chart that cannot be rendered", async (_, deployer) => {
    const before = { ...umbrella, ...deployer, "chart/setup/account.yaml": manifest("ServiceAccount", "setup", "") };
    expect(await prepare(before, { "chart/values.yaml": "replicas: 2\n" }).describe()).toEqual([
      "chart/values.yaml changed: notChecked",
    ]);
  });

  test.each<[string, Files]>([
    ["Argo CD", { "argo/shop.yaml": toYaml(application("shop", "apps")) }],
    ["Flux", underFlux],
  ])("is not updated by %s because its kustomization cannot be built", async (_, deployer) => {
    const before = {
      ...deployer,
      ".gitmodules": '[submodule "base"]\n\tpath = base\n\turl = https://git.example.com/acme/base.git\n',
      "apps/kustomization.yaml":
        "namespace: shop\nlabels: [{pairs: {team: a}}]\nresources: [../base/web, a.yaml, other.yaml]\n",
      "apps/a.yaml": settings("a"),
      "apps/other.yaml": settings("a", "other"),
    };
    const lines = await prepare(before, { "apps/other.yaml": settings("b", "other") }).describe();
    expect(lines.filter((line) => !line.includes("other"))).toEqual([]);
  });

  test("is not created because its chart moves", async () => {
    const moved = Object.entries({ ...chart, ...release }).map(([name, text]) =>
      [name, text].map((one) => one.replace("chart/", "moved/")),
    );
    const comment = await prepare(
      { ...chart, ...release },
      { chart: undefined, ...Object.fromEntries(moved) },
    ).getComment();
    expect(comment).toMatch(/^### No changes: 1 unchanged/);
  });

  test("still runs if it is a hook", async () => {
    const { run } = prepare(
      { ...chart, ...release, "chart/templates/job.yaml": hook("a") },
      { "chart/templates/settings.yaml": settings("b") },
    );
    expect((await run("-o text")).stdout).toContain("~ 1 hook to run");
  });
});
