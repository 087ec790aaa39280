/**
 * `--base`: plans against what another revision deploys. The environment of `cli` throws if a cluster is asked.
 *
 * @module-tag slow
 */
import { rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../../support/cli.ts";
import { application, toYaml } from "../../../support/environments.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { repositoryWith } from "../../../support/repository.ts";

/** The texts of files; undefined deletes one. */
type Tree = Readonly<Record<string, string | undefined>>;

const manifest = (kind: string, name: string, rest: string, apiVersion = "v1"): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}, namespace: shop}\n${rest}\n`;
const settings = (mode: string, more = ""): string =>
  manifest("ConfigMap", "settings", `data:\n  mode: ${mode}${more}`);
const claim = (storage: string, className = "fast"): string =>
  manifest(
    "PersistentVolumeClaim",
    "data",
    `spec: {accessModes: [ReadWriteOnce], storageClassName: ${className}, resources: {requests: {storage: ${storage}}}}`,
  );
const flux = (name: string, folder = name): string =>
  manifest(
    "Kustomization",
    name,
    `spec: {path: ./${folder}, prune: true, interval: 1h, sourceRef: {kind: GitRepository, name: flux-system}}`,
    "kustomize.toolkit.fluxcd.io/v1",
  );

function runAfter(before: Readonly<Record<string, string>>, change: Tree, line: string) {
  const { root, write } = repositoryWith(before);
  for (const [name, text] of Object.entries(change))
    if (text === undefined) rmSync(path.join(root, name), { recursive: true });
    else write(name, text);
  return cli(`${line} --base main`, {
    cwd: root,
    variables: { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) },
  });
}

/** Lists the actions, gaps and finding codes of a check, apart from unchanged objects. */
async function planAfter(
  before: Readonly<Record<string, string>>,
  change: Tree,
  inputs = "-R -f .",
): Promise<readonly string[]> {
  const { units, findings } = JSON.parse(
    (await runAfter(before, change, `check -o json ${inputs}`)).stdout,
  ) as JsonReport;
  return [
    ...units.flatMap(({ name, objects, notChecked }) => [
      ...objects.flatMap(({ action, object }) =>
        action === "unchanged" ? [] : `${name}: ${action} ${object.kind} ${object.name}`,
      ),
      ...notChecked.map(({ reason }) => `${name}: ${reason}`),
    ]),
    ...findings.flatMap(({ severity, code, dataLoss }) =>
      severity === "hint" ? [] : `${severity} ${code}${dataLoss ? " (data loss)" : ""}`,
    ),
  ].sort();
}

describe("a Job with another image", () => {
  const job = (image: string, ttl = ""): string =>
    manifest(
      "Job",
      "install",
      `spec: {${ttl}template: {spec: {restartPolicy: Never, containers: [{name: a, image: ${image}}]}}}`,
      "batch/v1",
    );
  const underFlux = { "clusters/app.yaml": flux("app") };

  test.each([
    ["may be gone if kubectl applied it", {}, "", "warning"],
    ["may be gone after its TTL", underFlux, "ttlSecondsAfterFinished: 60, ", "warning"],
    ["still exists under Flux", underFlux, "", "error"],
  ])("%s", async (_, files, ttl, severity) => {
    const before = { ...files, "app/job.yaml": job("old", ttl) };
    const change = { "app/job.yaml": job("new", ttl) };
    expect(await planAfter(before, change)).toContain(`${severity} immutable-field`);
    const { code, stdout } = await runAfter(before, change, "check -R -f .");
    expect([code, stdout.includes("will fail")]).toEqual(severity === "error" ? [1, true] : [0, false]);
  });
});

describe("kubectl", () => {
  const tree = { "app/settings.yaml": settings("a", "\n  old: x"), "app/claim.yaml": claim("2Gi") };

  test("diff shows changed and removed fields", async () => {
    const { code, stdout } = await runAfter(tree, { "app/settings.yaml": settings("b") }, "diff -f app");
    expect([code, stdout.match(/^[-+] .*/gm)]).toEqual([1, ["-  mode: a", "-  old: x", "+  mode: b"]]);
  });

  test("a removed object is named, although it stays", async () => {
    const { stdout } = await runAfter(tree, { "app/claim.yaml": "# Retired\n" }, "check -f app -o markdown");
    expect(stdout).toContain(
      "app/claim.yaml no longer has PersistentVolumeClaim shop/data, which kubectl apply does not delete",
    );
  });

  test("a file that was already unreadable does not fail the run, unless it is named", async () => {
    const run = (inputs: string) =>
      runAfter({ ...tree, "app/old.yaml": "\0" }, { "app/settings.yaml": settings("b") }, `check ${inputs}`);
    expect([(await run("-f app")).code, (await run("-f app/old.yaml,app/settings.yaml")).code]).toEqual([0, 2]);
  });

  test.each<[string, Tree, string[]]>([
    [
      "a claim may grow",
      { "app/claim.yaml": claim("3Gi") },
      ["app: update PersistentVolumeClaim data", "information claim-cannot-grow"],
    ],
    [
      "an immutable field",
      { "app/claim.yaml": claim("2Gi", "slow") },
      ["app: fail PersistentVolumeClaim data", "error immutable-field"],
    ],
    ["a unit that gets another name", { "app/claim.yaml": undefined }, []],
  ])("%s", async (_, change, lines) => expect(await planAfter(tree, change)).toEqual(lines));
});

describe("Flux", () => {
  const tree = {
    "cluster/root.yaml": flux("root", "cluster"),
    "cluster/shop.yaml": flux("shop"),
    "cluster/mail.yaml": flux("mail"),
    "shop/claim.yaml": claim("1Gi"),
    "shop/settings.yaml": settings("a"),
    "mail/account.yaml": manifest("ServiceAccount", "mail", ""),
  };
  test.each<[string, Tree, string[]]>([
    [
      "prunes",
      { "shop/claim.yaml": undefined },
      ["shop: delete PersistentVolumeClaim data", "warning removes-object (data loss)"],
    ],
    [
      "a removed Kustomization takes its objects along",
      { "cluster/shop.yaml": undefined, shop: undefined },
      [
        "root: delete ConfigMap settings",
        "root: delete Kustomization shop",
        "root: delete PersistentVolumeClaim data",
        "warning removes-object",
        "warning removes-object (data loss)",
      ],
    ],
    [
      "a moved object may be pruned first",
      { "shop/settings.yaml": undefined, "mail/settings.yaml": settings("a") },
      ["mail: replace ConfigMap settings", "shop: delete ConfigMap settings", "warning removes-object"],
    ],
    [
      "a custom resource without a schema, at a new version",
      { "cluster/mail.yaml": flux("mail").replace("/v1", "/v2").replace("1h", "2h") },
      ["root: update Kustomization mail"],
    ],
    ["a broken build", { "shop/kustomization.yaml": "resources: [missing.yaml]\n" }, ["error build-fails"]],
  ])("%s", async (_, change, lines) => expect(await planAfter(tree, change, "-R -f cluster")).toEqual(lines));

  test.each(["-R -f .", "-R -f . --changed-since main"])(
    "a Kustomization that is only unlisted takes its objects along, with %s",
    async (inputs) => {
      const { "cluster/shop.yaml": shop = "", ...others } = tree;
      const listed = {
        ...others,
        "cluster/apps.yaml": flux("apps"),
        "apps/shop.yaml": shop,
        "apps/kustomization.yaml": "resources: [shop.yaml, a.yaml]\n",
        "apps/a.yaml": manifest("ServiceAccount", "a", ""),
      };
      const lines = await planAfter(listed, { "apps/kustomization.yaml": "resources: [a.yaml]\n" }, inputs);
      expect(lines).toEqual(
        expect.arrayContaining(["apps: delete PersistentVolumeClaim data", "warning removes-object (data loss)"]),
      );
      expect(lines.join()).not.toContain("create");
    },
  );

  test("an encrypted Secret that is removed is deleted", async () => {
    const secret = manifest(
      "Secret",
      "login",
      "stringData: {word: 'ENC[AES256_GCM,data:YQ==,type:str]'}\nsops: {mac: x, version: 3.9.0}",
    );
    const lines = await planAfter(
      { ...tree, "shop/login.yaml": secret, "shop/kept.yaml": secret.replace("login", "kept") },
      { "shop/login.yaml": undefined },
      "-R -f cluster",
    );
    expect(lines.filter((line) => line.includes("delete"))).toEqual(["shop: delete Secret login"]);
  });

  test("environments that name the same objects are not mixed", async () => {
    const environments = {
      "clusters/dev/shop.yaml": flux("shop", "dev"),
      "clusters/prod/shop.yaml": flux("shop", "prod"),
      "dev/claim.yaml": claim("1Gi", "slow"),
      "dev/settings.yaml": settings("a"),
      "prod/claim.yaml": claim("5Gi"),
    };
    const change = { "dev/claim.yaml": claim("2Gi", "slow"), "prod/settings.yaml": settings("a") };
    expect(await planAfter(environments, change)).toEqual([
      "information claim-cannot-grow",
      "shop: create ConfigMap settings",
      "shop: update PersistentVolumeClaim data",
    ]);
  });

  test("what the base could not build is not taken for new", async () => {
    const broken = { ...tree, "shop/kustomization.yaml": "resources: [claim.yaml, missing.yaml]\n" };
    const { code, stdout } = await runAfter(
      broken,
      { "shop/kustomization.yaml": "resources: [claim.yaml]\n" },
      "check -R -f cluster",
    );
    expect([code, stdout]).toEqual([
      0,
      expect.stringContaining("not checked: shop could not be rendered on the base branch"),
    ]);
  });

  test("a problem that the base had fails the run only if the change affects its unit", async () => {
    const broken = { ...tree, "mail/kustomization.yaml": "resources: [account.yaml, missing.yaml]\n" };
    const elsewhere = await runAfter(
      broken,
      { "shop/settings.yaml": settings("b") },
      "check -R -f . --strict -o markdown",
    );
    expect([elsewhere.code, elsewhere.stdout]).toEqual([
      0,
      expect.stringMatching(/1 to update.*1 problem that the base branch already had.*missing/s),
    ]);
    const { code } = await runAfter(
      broken,
      { "mail/account.yaml": manifest("ServiceAccount", "post", "") },
      "check -R -f .",
    );
    expect(code).toBe(1);
  });
});

describe("a Kustomization that the change starts to list", () => {
  const before = {
    "clusters/apps.yaml": flux("apps"),
    "apps/kustomization.yaml": "namespace: shop\nresources: []\n",
    "apps/web/ks.yaml": flux("web", "apps/web/app").replace(", namespace: shop", ""),
    "apps/web/app/settings.yaml": settings("a"),
    "apps/web/app/claim.yaml": claim("1Gi"),
  };
  const listed = { "apps/kustomization.yaml": "namespace: shop\nresources: [web/ks.yaml]\n" };

  test("creates its objects, and shares them with no other", async () => {
    expect(await planAfter(before, listed)).toEqual([
      "apps: create Kustomization web",
      "web: create ConfigMap settings",
      "web: create PersistentVolumeClaim data",
    ]);
  });

  test("may still delete a claim, since it may have been applied by hand", async () => {
    const plan = await planAfter(before, { ...listed, "apps/web/app/claim.yaml": undefined });
    expect(plan).toContain("warning removes-object (data loss)");
  });
});

test("Argo CD deletes the Applications that a set no longer generates", async () => {
  const spec = `spec:
  generators: [{git: {directories: [{path: "apps/*"}]}}]
  template:
    metadata: {name: "{{path.basename}}", finalizers: [resources-finalizer.argocd.argoproj.io]}
    spec:
      project: default
      source: {repoURL: "https://example.org/fleet.git", path: "{{path}}"}
      destination: {name: in-cluster, namespace: shop}
      syncPolicy: {automated: {prune: true}}`;
  const tree = {
    "argo/set.yaml": manifest("ApplicationSet", "set", spec, "argoproj.io/v1alpha1"),
    "apps/db/claim.yaml": claim("1Gi"),
    "apps/web/settings.yaml": settings("a"),
  };
  expect(await planAfter(tree, { "apps/db": undefined, "apps/web/settings.yaml": settings("b") })).toEqual([
    "set: delete Application db",
    "set: delete PersistentVolumeClaim data",
    "warning removes-object",
    "warning removes-object (data loss)",
    "web: update ConfigMap settings",
  ]);
});

describe("a changed AppProject selects its Applications", () => {
  const project = (namespace: string): string =>
    manifest(
      "AppProject",
      "team",
      `spec: {sourceRepos: ["*"], destinations: [{name: in-cluster, namespace: "${namespace}"}]}`,
      "argoproj.io/v1alpha1",
    ).replace("namespace: shop}", "namespace: argocd}");
  const inProject = (name: string, folder: string): string =>
    toYaml(application(name, folder)).replace('"default"', "team");
  const tree = {
    "root.yaml": toYaml(application("root", "apps")),
    "apps/web.yaml": inProject("web", "web"),
    "apps/mail.yaml": toYaml(application("mail", "mail")),
    "web/settings.yaml": settings("a"),
    "mail/claim.yaml": claim("1Gi"),
  };
  const chart = {
    "projects.yaml": toYaml(application("projects", "chart")),
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "None", "allowed": "shop"}\n',
    "chart/templates/project.yaml": project("{{ .Values.allowed }}"),
  };
  test.each<[string, Record<string, string>, Tree]>([
    ["beside them", { "apps/project.yaml": project("shop") }, { "apps/project.yaml": project("shop-*") }],
    ["applied by hand", { "project.yaml": project("shop") }, { "project.yaml": project("shop-*") }],
    ["from a chart", chart, { "chart/values.yaml": '{"dns": "None", "allowed": "shop-*"}\n' }],
  ])("%s", async (_, files, change) => {
    for (const flags of ["", " --changed-since main"]) {
      const { stdout } = await runAfter({ ...tree, ...files }, change, `check -R -f . -o json${flags}`);
      const { units, findings }: JsonReport = JSON.parse(stdout);
      expect(findings.map(({ code }) => code)).toEqual(["project-refuses"]);
      expect(units.map(({ name }) => name)).not.toContain("mail");
    }
  });
});

test("Helm deletes what its last release had", async () => {
  const tree = {
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "None"}\n',
    "chart/templates/claim.yaml": claim("1Gi"),
    "chart/templates/settings.yaml": settings("a"),
  };
  const change = { "chart/templates/claim.yaml": undefined, "chart/templates/settings.yaml": settings("b") };
  expect(await planAfter(tree, change, "--helm chart --release shop -n shop")).toEqual([
    "shop: delete PersistentVolumeClaim data",
    "shop: update ConfigMap settings",
    "warning removes-object (data loss)",
  ]);
});

test.each(["plan", "text", "json", "markdown", "github", "gitlab", "sarif"])(
  "-o %s has the caveat and no Secret value",
  async (format) => {
    const secrets = (value: string): Record<string, string> => ({
      "app/changed.yaml": manifest("Secret", "changed", `stringData: {word: planted-${value}}`),
      "app/same.yaml": manifest("Secret", "same", `data: {word: ${btoa("planted-same")}}`),
    });
    const { stdout, stderr } = await runAfter(secrets("before"), secrets("after"), `check -f app -o ${format}`);
    expect(stdout).toContain("other managers' fields were not seen");
    expect(stdout + stderr).not.toMatch(/planted|cGxhbnRlZ/);
    if (format === "text") expect(stdout).toContain(": 1 to update.");
  },
);

test.each([
  ["--live saved.json", "use one of them"],
  ["--verify", "use one of them"],
  ["--changed-since HEAD", "must name the same revision"],
])("is refused with %s", async (flags, message) => {
  expect(await cli(`check -f . --base main ${flags}`)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
});
