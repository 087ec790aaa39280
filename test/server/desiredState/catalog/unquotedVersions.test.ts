import { expect, test } from "vitest";
import { restoreStringScalars } from "../../../../server/desiredState/deployers/helmfile/writtenText.ts";
import { parseLocatedObjects } from "../../../../server/desiredState/deployers/locatedFields.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { deployerObject } from "../../../support/catalog.ts";
import { findRequestedSource } from "../../../support/requestedSources.ts";

test("a helmfile's version keeps its text", async () => {
  const tree = { "helmfile.yaml": "releases:\n- {name: a, chart: acme/web, version: 1.10}\n" };
  expect(await findRequestedSource(tree, "helmfile.yaml")).toMatchObject({ version: "1.10" });
});

test("a release is read as helmfile build prints it", () => {
  const text = `{name: 1.10, namespace: 010, wait: true, values: [{a: yes, b: &b 1.20, n: true}],
 set: [{name: a, value: *b}, {name: b, values: [on, 0x10]}, {name: c, value: ~}]}`;
  expect(
    parseLocatedObjects("helmfile.yaml", text).map((entry) => JSON.parse(printJson(restoreStringScalars(entry).value))),
  ).toEqual([
    {
      ...{ name: "1.10", namespace: "010", wait: true, values: [{ a: "yes", b: 1.2, n: true }] },
      set: [
        { name: "a", value: "1.20" },
        { name: "b", values: ["on", "0x10"] },
        { name: "c", value: null },
      ],
    },
  ]);
});

const release = (chart: string): string => deployerObject("HelmRelease", "a", chart);

test.each([
  deployerObject("Application", "a", "source: {repoURL: 'https://a.test', chart: web, targetRevision: 1.10}"),
  deployerObject("Application", "a", "source: {repoURL: 'https://a.test/web', path: app, targetRevision: 1.10}"),
  release("chart: {spec: {chart: web, version: 1.10, sourceRef: {kind: HelmRepository, name: s}}}") +
    deployerObject("HelmRepository", "s", "url: https://a.test"),
  release("chartRef: {kind: OCIRepository, name: s}") +
    deployerObject("OCIRepository", "s", "url: oci://a.test/web", "ref: {tag: 1.10}"),
  release("chart: {spec: {chart: web, sourceRef: {kind: GitRepository, name: s}}}") +
    deployerObject("GitRepository", "s", "url: https://a.test/web", "ref: {tag: 1.10}"),
  deployerObject(
    "Application",
    "a",
    "source: {repoURL: 'https://git.example.org/ops/platform.git', path: app, kustomize: {}}",
  ),
])("a number is not taken for another version: %#", async (text) => {
  const tree = {
    "unit.yaml": text,
    "app/kustomization.yaml": "helmCharts: [{name: web, repo: 'https://a.test', version: 1.10}]\n",
  };
  const settings =
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: argocd-cm}\ndata: {kustomize.buildOptions: --enable-helm}\n";
  expect(await findRequestedSource({ ...tree, "settings.yaml": settings }, "unit.yaml")).toMatchObject({
    nextStep: "Put it in quotes",
  });
});
