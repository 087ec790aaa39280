/** A chart's custom resource whose kind the cluster serves without a schema. */
import { expect, test } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { helmText, pathWithHelm } from "../../support/helm.ts";

const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: lamps.example.org}
spec: {group: example.org, scope: Namespaced, names: {kind: Lamp, plural: lamps}, versions: [{name: v1, served: true, storage: true,
  schema: {openAPIV3Schema: {type: object, properties: {color: {type: string}, shade: {type: string}}}}}]}
`;
/** Like Helm, prints crds/ before the templates. */
const helm = `console.log("---\\n# Source: shop/crds/lamps.yaml\\n" + require("node:fs").readFileSync("chart/crds/lamps.yaml"));\n${helmText}`;
const liveLamp = JSON.stringify({
  apiVersion: "example.org/v1",
  kind: "Lamp",
  metadata: {
    name: "one",
    namespace: "shop",
    labels: { "app.kubernetes.io/managed-by": "Helm" },
    annotations: { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "shop" },
    managedFields: [
      {
        manager: "helm",
        operation: "Apply",
        apiVersion: "example.org/v1",
        fieldsType: "FieldsV1",
        fieldsV1: { "f:color": {} },
      },
    ],
  },
  color: "red",
});

async function check(fields: string, source: "cluster" | "nowhere" | "file", flags = "") {
  const { root: cwd } = folderWith({
    "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "chart/values.yaml": '{"dns": "Default"}',
    "chart/crds/lamps.yaml": definition,
    "chart/templates/lamp.yaml": `apiVersion: example.org/v1\nkind: Lamp\nmetadata: {name: one}\ncolor: red\n${fields}`,
    "chart/templates/new.yaml": "apiVersion: example.org/v1\nkind: Lamp\nmetadata: {name: two}\nshade: dark\n",
    "live.txt": `# saved\n${liveLamp}`,
  });
  const { cluster: client } = liveCluster(
    ({ name }) => (name === "one" && source === "cluster" ? parseJson(liveLamp).value : undefined),
    (_, kind) =>
      kind === "Lamp"
        ? { namespaced: true, resource: "lamps", subresources: [], verbs: ["patch"], type: undefined }
        : undefined,
    0,
  );
  const line = `check --helm chart --release shop -n shop --reset-values -o json${flags}${source === "file" ? " --live live.txt" : ""}`;
  const { stdout } = await cli(line, { cwd, client, variables: { PATH: pathWithHelm(helm) } });
  const { units }: JsonReport = JSON.parse(stdout);
  const findAction = (name: string) => units[0]?.objects.find(({ object }) => object.name === name)?.action;
  return { action: findAction("one"), newAction: findAction("two"), stdout };
}

test("a changed object is not judged by the chart's crds/, which an upgrade skips", async () => {
  const { action, stdout } = await check("shade: dark\n", "cluster");
  expect(action).toBe("notChecked");
  expect(stdout).toContain("the cluster's schema of Lamp could not be read");
  expect(stdout).toContain("kubectl explain");
});

test.each([
  ["an unchanged object", "", "cluster", "unchanged"],
  ["a first install", "shade: dark\n", "nowhere", "create"],
  ["a saved object", "shade: dark\n", "file", "update"],
] as const)("%s is checked", async (_, fields, source, action) => {
  expect((await check(fields, source)).action).toBe(action);
});

test.each([
  ["an upgrade", "cluster", ""],
  ["a first install by Helm 3", "nowhere", " --apply-with helm3"],
] as const)("a new object is not judged by the chart's crds/, which %s skips", async (_, source, flags) => {
  const { newAction, stdout } = await check("", source, flags);
  expect(newAction).toBe("notChecked");
  expect(stdout).toContain("kubectl explain");
});
