/**
 * What the real kubectl refuses to build is an error, whatever its wording.
 *
 * @module-tag kubectl
 */
import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";

type Files = Readonly<Record<string, string>>;

const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {host: db}\n";
const listed = "resources: [settings.yaml]\n";
const replacing = (source: string): string =>
  `replacements:\n- source: ${source}\n  targets: [{select: {kind: ConfigMap}, fieldPaths: [data.host]}]\n`;
const patching = (operation: string): string =>
  `${listed}patches:\n- target: {kind: ConfigMap}\n  patch: '[${operation}]'\n`;

async function check(kustomization: string, files: Files = {}, line = "-- kubectl apply -k app") {
  const { root } = folderWith({
    ".git/HEAD": "",
    "live.yaml": "apiVersion: v1\nkind: Namespace\nmetadata: {name: default}\n",
    "app/kustomization.yaml": kustomization,
    "app/settings.yaml": settings,
    ...files,
  });
  const { code, stdout } = await cli(`check --live live.yaml -o json ${line}`, { cwd: root });
  const { findings, units }: JsonReport = JSON.parse(stdout);
  return {
    isRefused: spawnSync("kubectl", ["kustomize", "app"], { cwd: root }).status !== 0,
    passes: code === 0,
    failures: findings.flatMap(({ code, file, range }) =>
      code === "build-fails" ? `${file}:${range.start.line}` : [],
    ),
    gaps: units.flatMap(({ notChecked }) =>
      notChecked.flatMap(({ cause, reason }) => (cause === "no-live-object" ? [] : reason)),
    ),
  };
}

test.each<[name: string, kustomization: string, line: number, files?: Files]>([
  ["a replacement of a renamed key", listed + replacing("{kind: ConfigMap, fieldPath: data.hostname}"), 3],
  ["a failed test of a patch", patching('{"op": "test", "path": "/data/host", "value": "other"}'), 4],
  ["an unknown operation", patching('{"op": "put", "path": "/data/host", "value": "other"}'), 1],
  ["a misspelled key", `${listed}namespac: shop\n`, 2],
  ["a misspelled key of an image", `${listed}images:\n- {name: web, tag: new}\n`, 3],
  ["a kustomization without content", "kind: Kustomization\n", 1],
  ["an empty entry", "resources:\n- settings.yaml\n- ''\n", 3],
  ["a file outside of the folder", "resources: [../other.yaml]\n", 1, { "other.yaml": settings }],
  ["helmCharts", `${listed}helmCharts:\n- {name: web}\n`, 3],
  ["a plugin", `${listed}generators: [plugin.yaml]\n`, 2, { "app/plugin.yaml": settings.replace("v1", "a.b/v1") }],
])("%s fails kubectl apply -k", async (_, kustomization, line, files) => {
  const failures = [`app/kustomization.yaml:${line}`];
  expect(await check(kustomization, files)).toEqual({ isRefused: true, passes: false, failures, gaps: [] });
});

test("a replacement may read a CRD, although CRDs are otherwise kept from kustomize", async () => {
  const crd = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: as.b.test}\n";
  const kustomization = `resources: [settings.yaml, crd.yaml]\n${replacing("{kind: CustomResourceDefinition}")}`;
  expect(await check(kustomization, { "app/crd.yaml": crd })).toMatchObject({
    isRefused: false,
    failures: [],
    gaps: [],
  });
});

test.each([
  "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nrules: [{verbs: [get]}, list]\n",
  "apiVersion: example.test/v1\nkind: Role\nrules: [read]\n",
  "apiVersion: example.test/v1\nkind: Deployment\nspec: {template: small}\n",
])("a text where kustomize looks for a reference fails even a plain list of resources: %j", async (object) => {
  const result = await check(listed, { "app/settings.yaml": `${object}metadata: {name: a}\n` });
  expect(result).toMatchObject({ isRefused: true, passes: false, failures: [expect.stringMatching(/^app\//)] });
});

test("a generator may read a binary file", async () => {
  const result = await check("configMapGenerator: [{name: logo, files: [logo.png]}]\n", { "app/logo.png": "PNG\0\0" });
  expect(result).toMatchObject({ isRefused: false, passes: true });
});

const flux = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: app, namespace: flux-system}
spec: {path: ./app, interval: 1h, prune: true, sourceRef: {kind: GitRepository, name: flux-system}}
`;
const encrypted = `apiVersion: v1
kind: Secret
metadata: {name: db}
stringData: {url: "ENC[AES256_GCM,data:abcd,type:str]"}
sops: {mac: "ENC[AES256_GCM,data:efgh,type:str]"}
`;
const checkWithFlux = (kustomization: string) =>
  check(kustomization, { "flux.yaml": flux, "app/secret.yaml": encrypted }, "-f flux.yaml");
const withSecret = "resources: [settings.yaml, secret.yaml]\n";

test("an encrypted Secret does not excuse another mistake", async () => {
  expect(await checkWithFlux(withSecret + replacing("{kind: ConfigMap, fieldPath: data.hostname}"))).toMatchObject({
    passes: false,
    failures: ["app/kustomization.yaml:3"],
  });
});

test.each([
  [
    withSecret + replacing("{kind: Secret, fieldPath: stringData.url, options: {delimiter: /, index: 2}}"),
    "a file that is encrypted with SOPS",
  ],
  [`${listed}namespac: shop\n`, "a mistake that Flux overlooks in this file"],
  [`${listed}images: [{name: web, newTag: 1}]\n`, "a mistake that Flux overlooks in this file"],
])("a refusal that the deployer may not share names its doubt: %s", async (kustomization, doubt) => {
  const { failures, gaps } = await checkWithFlux(kustomization);
  expect({ failures, gaps }).toEqual({ failures: [], gaps: [expect.stringContaining(`(the cause may be ${doubt})`)] });
});

test("the files of an overlay that does not build are not compared as if they were applied", async () => {
  const owner =
    '{manager: kubectl-edit, operation: Update, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:host": {}}}}';
  const { root } = folderWith({
    ".git/HEAD": "",
    "live.yaml": settings.replace("settings}", `settings, managedFields: [${owner}]}`).replace("db", "prod"),
    "app/kustomization.yaml": patching('{"op": "test", "path": "/data/host", "value": "other"}'),
    "app/settings.yaml": settings,
  });
  const { stdout } = await cli("check --live live.yaml -o json -- kubectl apply --server-side -k app", { cwd: root });
  const { findings }: JsonReport = JSON.parse(stdout);
  expect(findings.map(({ code }) => code)).toEqual(["build-fails"]);
});
