/**
 * Repositories in which the deployer decides what is read and rendered, with the real Helm and kustomize and saved live
 * objects.
 */
import { cpSync, mkdirSync, renameSync, symlinkSync } from "node:fs";
import path from "node:path";
import { expect, inject, test } from "vitest";
import type { JsonReport } from "../../server/cli/reports/jsonReport.ts";
import { configMap } from "../support/catalog.ts";
import { cli } from "../support/cli.ts";
import { folderWith } from "../support/folder.ts";
import { createSourceEnvironment } from "../support/remoteSources.ts";

const variables = {
  ...createSourceEnvironment(path.join(inject("deployers"), "helm4")),
  KUBECTL_OWNERSHIP_KUBECTL: inject("clusterAddress").kubectlPath,
};

function copyCase(name: string): string {
  const { root } = folderWith();
  cpSync(path.join(import.meta.dirname, "../data/discovery", name), root, { recursive: true });
  mkdirSync(path.join(root, ".git"));
  return root;
}

/** One line for each object, gap and finding. */
async function check(cwd: string, flags: string): Promise<readonly string[]> {
  const { stdout } = await cli(`check ${flags} --live live.yaml -o json`, { cwd, variables });
  const { units, findings }: JsonReport = JSON.parse(stdout);
  return [
    ...units.flatMap(({ objects }) => objects.map(({ object, action }) => `${action} ${object.kind} ${object.name}`)),
    ...units.flatMap(({ notChecked }) => notChecked.map(({ reason }) => reason)),
    ...findings.map(({ file, range, severity, code }) => `${file}:${range.start.line} ${severity} ${code}`),
  ];
}

test.each([
  ["argo-directory-exclude", "-R -f app", ["unchanged Deployment web"]],
  ["argo-is-upgrade", "-R -f chart", ["unchanged ConfigMap settings"]],
  ["argo-list-parameter", "-R -f chart", ["unchanged Deployment web"]],
  ["argo-parameters", "-R -f chart", ["unchanged Deployment web"]],
  ["argo-rooted-valuefile", "-R -f chart", ["unchanged Deployment web"]],
  ["argo-rooted-valuefile", "-f envs/prod.yaml", ["unchanged Deployment web"]],
  ["argo-nonmanifest-yaml", "-f app", ["fail Deployment web", "app/web.yaml:8 error immutable-field"]],
  ["argo-template-patch", "-f app", ["unchanged Deployment web"]],
  ["flux-missing-component", "-f app", ["unchanged ConfigMap settings"]],
  ["flux-strict-variable", "-f app", ["update ConfigMap settings", "app/cm.yaml:9 warning unset-variable"]],
  ["flux-sourceignore", "-R -f app", ["unchanged Deployment web"]],
  [
    "flux-components-unchecked",
    "-R -f shop/app -f parts",
    ["unchanged ConfigMap shop", "fail PersistentVolumeClaim shop", "parts/disk/claim.yaml:6 error immutable-field"],
  ],
  [
    "remote-chart-not-mentioned",
    "-f manifest.yaml --crds crd.yaml",
    ["update HelmRelease shop", expect.stringContaining("its chart comes from the OCIRepository shop")],
  ],
])("%s, %s", async (name, flags, expected) => {
  expect(await check(copyCase(name), flags)).toEqual(expected);
});

test("Argo CD follows a link within the repository", async () => {
  const root = copyCase("argo-symlink");
  symlinkSync("../common/two.yaml", path.join(root, "app/two.yaml"));
  expect(await check(root, "-f app")).toEqual(["unchanged ConfigMap one", "unchanged ConfigMap two"]);
});

test("a patch without a path does not apply the whole repository", async () => {
  const root = copyCase("flux-patch-without-path");
  renameSync(path.join(root, "cluster/defaults.yaml.txt"), path.join(root, "cluster/defaults.yaml"));
  expect(await check(root, "-R -f shop")).toEqual(["unchanged ConfigMap shop", "unchanged ConfigMap shop"]);
});

test.each([
  ["a file that is no manifest", "resources: [a.yaml, b.yaml]", /^✗ .*\n +base\/b\.yaml/m],
  ["an object that occurs twice", "resources: [a.yaml, ../other]\nnameSuffix: x", /^✗ .*\n +other\/a\.yaml:4\n/m],
])("kustomize's error for %s names the user's files", async (_, kustomization, reason) => {
  const { root } = folderWith({
    "live.yaml": configMap("none"),
    "prod/kustomization.yaml": "resources: [../base]\nnamePrefix: prod-",
    "base/kustomization.yaml": kustomization,
    "base/a.yaml": configMap("a"),
    "base/b.yaml": "kind: Note\n",
    "other/kustomization.yaml": "resources: [a.yaml]",
    "other/a.yaml": configMap("a"),
  });
  const { stdout } = await cli("check -f prod --live live.yaml", { cwd: root, variables });
  expect(stdout).toMatch(reason);
  expect(stdout).not.toMatch(/layer\d|object\d/);
});

test.each([
  [
    "a JSON patch",
    "patches: [{target: {kind: Kustomization}, patch: '- {op: replace, path: /spec/path, value: ./apps/prod}'}]",
  ],
  ["a merge patch", "patches: [{path: path.yaml}]"],
])("a folder belongs to the Kustomization whose path %s sets", async (_, patches) => {
  const head = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps}\n";
  const { root } = folderWith({
    "live.yaml": configMap("none"),
    "clusters/base/kustomization.yaml": "resources: [apps.yaml]",
    "clusters/base/apps.yaml": `${head}spec: {path: ./apps/test, nameSuffix: -deployed, targetNamespace: shop}`,
    "clusters/test/kustomization.yaml": "resources: [../base]",
    "clusters/prod/kustomization.yaml": `resources: [../base]\nnamePrefix: prod-\n${patches}`,
    ...(patches.includes("path.yaml") && { "clusters/prod/path.yaml": `${head}spec: {path: ./apps/prod}` }),
    "apps/prod/map.yaml": configMap("prod"),
    "apps/test/map.yaml": configMap("test"),
  });
  expect(await check(root, "-f apps/prod")).toEqual(["notChecked ConfigMap prod-deployed"]);
  expect(await check(root, "-f apps/test")).toEqual(["notChecked ConfigMap test-deployed"]);
});
