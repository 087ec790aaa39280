/**
 * What is not predicted is a gap wherever the objects or files show that it applies.
 *
 * @module-tag slow
 */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { type Commit, claim, config, run } from "../../support/argoCommit.ts";
import { cli } from "../../support/cli.ts";
import { repositoryUrl, toYaml } from "../../support/environments.ts";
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
    }),
  );
}

const printConfigMap = (level: string): string =>
  toYaml({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", namespace: "shop" }, data: { level } });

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
