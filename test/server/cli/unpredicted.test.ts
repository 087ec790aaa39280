/**
 * What is not predicted is a gap wherever the objects or files show that it applies.
 *
 * @module-tag slow
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { brokenConfig, type Commit, claim, config, createManifest, hook, run } from "../../support/argoCommit.ts";
import { cli } from "../../support/cli.ts";
import { repositoryUrl, toYaml } from "../../support/environments.ts";
import { pathWithHelm } from "../../support/helm.ts";
import { createHistory, type Tree } from "../../support/reviewedHistory.ts";

function summarize({ code, stdout }: { readonly code: number; readonly stdout: string }) {
  const { units, findings }: JsonReport = JSON.parse(stdout);
  const gaps = units.flatMap(({ notChecked }) => notChecked.map(({ reason }) => reason)).join("\n");
  return { code, gaps, losses: findings.flatMap(({ dataLoss, message }) => (dataLoss ? message : [])) };
}

async function review(tree: Readonly<Record<string, string>>, change: Tree) {
  return summarize(
    await cli("check -R -f . --base HEAD --changed-since HEAD --strict -o json", {
      cwd: createHistory(tree, change).root,
      variables: { PATH: [pathWithHelm(), process.env.PATH].join(path.delimiter) },
    }),
  );
}

const printConfigMap = (level: string): string =>
  toYaml({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", namespace: "shop" }, data: { level } });

const createPod = (image: string, options = {}) =>
  createManifest("v1", "Pod", "web", { spec: { containers: [{ name: "web", image }] } }, options);

describe("Argo CD", () => {
  const sync = async (commit: Commit) => summarize(await run(commit, "check -R -f . --strict -o json"));

  test.each<[string, Partial<Commit>]>([
    ["signed commits", { project: { signatureKeys: [{ keyID: "4AEE18F83AFDEB23" }] } }],
    [
      "a service account",
      { project: { destinationServiceAccounts: [{ server: "*", defaultServiceAccount: "deployer" }] } },
    ],
    ["globalProjects", { settings: { globalProjects: "- projectName: all" } }],
  ])("%s, only if something is synced", async (words, setting) => {
    const before = [config("a")];
    expect(await sync({ before, after: [config("a", "debug")], ...setting })).toMatchObject({
      code: 1,
      gaps: expect.stringContaining(words),
    });
    expect(await sync({ before, after: before, ...setting })).toMatchObject({ code: 0, gaps: "" });
  });

  test("a SyncFail hook, only if the sync fails", async () => {
    const before = [config("a")];
    const failing = await sync({ before, after: [config("a"), brokenConfig(), hook("SyncFail")] });
    expect(failing.gaps).toContain("the SyncFail hook Job");
    expect(await sync({ before, after: [config("a", "debug"), hook("SyncFail")] })).toMatchObject({ gaps: "" });
  });

  test("the health of a workload, only if a later wave changes", async () => {
    const syncWithWave = (wave: string) =>
      sync({ before: [config("a")], after: [config("a", "debug"), createPod("web:1", { "sync-wave": wave })] });
    expect((await syncWithWave("-1")).gaps).toMatch(/reaches ConfigMap \S*a only if Pod \S*web becomes healthy/);
    expect(await syncWithWave("1")).toMatchObject({ gaps: "" });
  });

  test("an excluded kind may not be pruned", async () => {
    const settings = { "resource.exclusions": "- kinds: [PersistentVolumeClaim]" };
    const { losses } = await sync({ before: [config("a"), claim()], after: [config("a")], settings });
    expect(losses).toEqual([expect.stringContaining("resource.exclusions")]);
  });

  const printApplication = (spec: object): string =>
    toYaml({
      apiVersion: "argoproj.io/v1alpha1",
      kind: "Application",
      metadata: { name: "shop", namespace: "argocd" },
      spec: {
        project: "default",
        destination: { name: "in-cluster", namespace: "shop" },
        syncPolicy: { automated: {} },
        ...spec,
      },
    });
  const source = { repoURL: repositoryUrl, path: "shop" };
  const edit = { "shop/a.yaml": printConfigMap("debug") };

  test("a change of the hydrator's source", async () => {
    const tree = {
      "app.yaml": printApplication({ sourceHydrator: { drySource: source } }),
      "shop/a.yaml": printConfigMap("info"),
    };
    expect(await review(tree, edit)).toMatchObject({ gaps: expect.stringContaining("sourceHydrator") });
  });

  test("an exclusion that only the repository shows", async () => {
    const data = { "resource.exclusions": "- kinds: [ConfigMap]" };
    const tree = {
      "app.yaml": printApplication({ source }),
      "argocd/settings.yaml": toYaml({
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "argocd-cm", namespace: "argocd" },
        data,
      }),
      "shop/a.yaml": printConfigMap("info"),
    };
    const { stdout } = await cli("check -R -f . --base HEAD --changed-since HEAD -o json", {
      cwd: createHistory(tree, edit).root,
    });
    expect(stdout).toContain("resource.exclusions of argocd-cm has ConfigMap");
  });
});

test.each([
  ["ServiceAccount deployer", { serviceAccountName: "deployer" }],
  ["OCIRepository flux-system", { sourceRef: { kind: "OCIRepository", name: "flux-system" } }],
])("Flux with %s, which the recipes accept", async (words, spec) => {
  const kustomization = toYaml({
    apiVersion: "kustomize.toolkit.fluxcd.io/v1",
    kind: "Kustomization",
    metadata: { name: "shop", namespace: "flux-system" },
    spec: {
      path: "./shop",
      prune: true,
      interval: "1h",
      sourceRef: { kind: "GitRepository", name: "flux-system" },
      ...spec,
    },
  });
  const tree = { "flux.yaml": kustomization, "shop/a.yaml": printConfigMap("info") };
  expect(await review(tree, { "shop/a.yaml": printConfigMap("debug") })).toMatchObject({
    code: 1,
    gaps: expect.stringContaining(words),
  });
  const recipe = /--strict --out-of-scope (\S+)/.exec(readFileSync("docs/ci.md", "utf8"))?.[0];
  const { root: cwd } = createHistory(tree, { "shop/a.yaml": printConfigMap("debug") });
  expect(await cli(`check -R -f . --base HEAD --changed-since HEAD ${recipe}`, { cwd })).toMatchObject({ code: 0 });
});

describe("a flag of Flux's controllers", () => {
  async function listGaps(argument: string, sourceNamespace: string): Promise<string> {
    const sourceRef = { kind: "GitRepository", name: "flux-system", namespace: sourceNamespace };
    const tree = {
      "flux.yaml": toYaml({
        apiVersion: "kustomize.toolkit.fluxcd.io/v1",
        kind: "Kustomization",
        metadata: { name: "shop", namespace: "flux-system" },
        spec: { path: "./shop", prune: true, interval: "1h", sourceRef },
      }),
      "flux-system/kustomization.yaml": `patches:
- target: {kind: Deployment, name: kustomize-controller}
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: ${argument}
`,
      "shop/a.yaml": printConfigMap("info"),
    };
    return (await review(tree, { "shop/a.yaml": printConfigMap("debug") })).gaps;
  }

  test.each([
    ["--default-service-account=tenant", "flux-system", "--default-service-account=tenant"],
    ["--no-cross-namespace-refs=true", "sources", "--no-cross-namespace-refs=true"],
    ["--feature-gates=OOMWatch=true,MigrateAPIVersion=true", "flux-system", "MigrateAPIVersion=true"],
  ])("%s is a gap", async (argument, sourceNamespace, flag) => {
    expect(await listGaps(argument, sourceNamespace)).toBe(`Flux may run with ${flag}, which is not predicted`);
  });

  test.each([
    "--no-cross-namespace-refs=true",
    "--concurrent=8 # --default-service-account=tenant",
    "--feature-gates=MigrateAPIVersion=false,UseHelm3Defaults=true",
    "If the --default-service-account flag is set",
  ])("%s does not bear on the unit", async (argument) => {
    expect(await listGaps(argument, "flux-system")).toBe("");
  });
});

describe("the health of a workload under Flux", () => {
  const sourceRef = { kind: "GitRepository", name: "flux-system" };
  const printPod = (image: string): string =>
    toYaml({ ...createPod(image), metadata: { name: "web", namespace: "shop" } });
  const printUnit = (apiVersion: string, kind: string, name: string, spec: object): string =>
    toYaml({ apiVersion, kind, metadata: { name, namespace: "flux-system" }, spec: { interval: "1h", ...spec } });

  test.each([
    [{ wait: true }, /^it starts only if Pod shop\/web of Kustomization web becomes healthy/],
    [{ healthChecks: [{ apiVersion: "v1", kind: "Pod", name: "web", namespace: "shop" }] }, /^it starts only if Pod/],
    [{}, /^$/],
  ])("holds up a dependent unit: %j", async (checks, gaps) => {
    const printKustomization = (name: string, spec: object): string =>
      printUnit("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, {
        path: name,
        prune: true,
        sourceRef,
        ...spec,
      });
    const tree = {
      "flux/web.yaml": printKustomization("web", checks),
      "flux/shop.yaml": printKustomization("shop", { dependsOn: [{ name: "web" }] }),
      "web/pod.yaml": printPod("web:1"),
      "shop/a.yaml": printConfigMap("info"),
    };
    const change = { "web/pod.yaml": printPod("web:2"), "shop/a.yaml": printConfigMap("debug") };
    expect((await review(tree, change)).gaps).toMatch(gaps);
  });

  test.each([
    [{ remediation: { retries: 1 } }, /^Flux rolls the release back unless Pod shop\/web becomes ready/],
    [{ remediation: { retries: 1, strategy: "uninstall" } }, /^Flux uninstalls the release with its data unless/],
    [{ remediation: { retries: 1 }, disableWait: true }, /^$/],
    [{}, /^$/],
  ])("can undo an upgrade: %j", async (upgrade, gaps) => {
    const chart = { spec: { chart: "./chart", reconcileStrategy: "Revision", sourceRef } };
    const tree = {
      "release.yaml": printUnit("helm.toolkit.fluxcd.io/v2", "HelmRelease", "shop", { chart, upgrade }),
      "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
      "chart/values.yaml": JSON.stringify({ dns: "Default" }),
      "chart/templates/pod.yaml": printPod("web:1"),
    };
    expect((await review(tree, { "chart/templates/pod.yaml": printPod("web:2") })).gaps).toMatch(gaps);
  });
});

describe("a HelmChart of k3s", () => {
  const printChart = (spec: object = {}, labels = {}, kind = "HelmChart"): string =>
    toYaml({
      apiVersion: "helm.cattle.io/v1",
      kind,
      metadata: { name: "shop", namespace: "kube-system", labels },
      spec: { chart: "shop", version: "1.0.0", valuesContent: "persistence:\n  enabled: true\n", ...spec },
    });
  const tree = { "shop.yaml": printChart() };
  const gaps = expect.stringContaining("its chart is not rendered");
  const switchedOff = { valuesContent: "persistence:\n  enabled: false\n" };

  test.each([
    { "shop.yaml": printChart(switchedOff) },
    { "shop.yaml": printChart({ set: { "persistence.enabled": "false" } }) },
    { "config.yaml": printChart(switchedOff, {}, "HelmChartConfig") },
  ])("may lose the data whose storage it switches off: %#", async (change) => {
    expect(await review(tree, change)).toEqual({
      code: 1,
      gaps,
      losses: [expect.stringContaining("storage in persistence")],
    });
  });

  test("is not checked if its spec changes, and quiet otherwise", async () => {
    expect(await review(tree, { "shop.yaml": printChart({ version: "2.0.0" }) })).toEqual({
      code: 1,
      gaps,
      losses: [],
    });
    expect(await review(tree, { "shop.yaml": printChart({}, { team: "books" }) })).toEqual({
      code: 0,
      gaps: "",
      losses: [],
    });
  });
});
