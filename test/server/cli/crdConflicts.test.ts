/** A first install by Helm 4 applies the chart's crds/ over a CRD that kubectl has installed. */
import { afterEach, expect, test, vi } from "vitest";
import type { JsonReport } from "../../../server/cli/reports/jsonReport.ts";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { cli } from "../../support/cli.ts";
import { liveCluster } from "../../support/cluster.ts";
import { folderWith } from "../../support/folder.ts";
import { helmText, pathWithHelm } from "../../support/helm.ts";
import { startSession } from "../../support/session.ts";

afterEach(() => vi.unstubAllEnvs());

const printHelm = (
  major: number,
): string => `if (process.argv[2] === "version") { console.log("v${major}.2.0"); process.exit(); }
if (process.argv.includes("--include-crds"))
  console.log("---\\n# Source: shop/crds/lamps.yaml\\n" + require("node:fs").readFileSync("chart/crds/lamps.yaml", "utf8"));
${helmText}`;

function defineCrd(fields: readonly string[], metadata: object = {}): string {
  const properties = Object.fromEntries(fields.map((field) => [field, { type: "string" }]));
  const versions = [
    { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object", properties } } },
  ];
  return JSON.stringify({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "lamps.example.org", ...metadata },
    spec: { group: "example.org", scope: "Namespaced", names: { kind: "Lamp", plural: "lamps" }, versions },
  });
}

const entry = { manager: "kubectl", operation: "Apply", apiVersion: "apiextensions.k8s.io/v1", fieldsType: "FieldsV1" };
const liveCrd = parseJson(
  defineCrd(["color"], { managedFields: [{ ...entry, fieldsV1: { "f:spec": { "f:versions": {} } } }] }),
).value;

const createCluster = () =>
  liveCluster(
    ({ kind }) => (kind === "CustomResourceDefinition" ? liveCrd : undefined),
    () => undefined,
    Date.now(),
  ).cluster;

const createChart = (fields: readonly string[]) => ({
  ".field-ownership.yaml": "paths:\n- {path: shop/**, release: shop, namespace: shop}\n",
  "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "shop/values.yaml": '{"dns": "Default"}',
  "shop/templates/web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n",
  "shop/crds/lamps.yaml": `${defineCrd(fields)}\n`,
});

const newer = ["color", "shade"];

test.each([
  [4, newer, "", /^error apply-conflict .*Apply the chart's CRDs yourself.* kubectl apply --server-side/],
  [4, newer, "--server-side", /^error apply-conflict Install of shop will fail/],
  [4, [], "", /^error apply-conflict .*Install with --skip-crds.*would drop color from all objects/],
  [4, ["color"], "", /^$/],
  [4, newer, "--skip-crds", /^$/],
  [4, newer, "--server-side --force-conflicts", /^warning takes-over .*lamps.example.org/],
  [4, newer, "--server-side=false", /^$/],
  [3, newer, "", /^$/],
])("Helm %i installs a CRD with the fields %j and the flags '%s'", async (major, fields, flags, expected) => {
  const world = {
    cwd: folderWith(createChart(fields)).root,
    client: createCluster(),
    variables: { PATH: pathWithHelm(printHelm(major)) },
  };
  const { stdout } = await cli(`check --helm shop --release shop -n shop -o json ${flags}`.trim(), world);
  const { findings }: JsonReport = JSON.parse(stdout);
  expect(
    findings.map(({ severity, code, message, command = "" }) => `${severity} ${code} ${message} ${command}`).join(),
  ).toMatch(expected);
});

test("the other manager has the name that the user gave it", async () => {
  const config = "paths:\n- {path: shop/**, release: shop, namespace: shop, aliases: {kubectl: the platform team}}\n";
  const { root } = folderWith({ ...createChart(newer), ".field-ownership.yaml": config });
  const world = { cwd: root, client: createCluster(), variables: { PATH: pathWithHelm(printHelm(4)) } };
  expect((await cli("check --helm shop --release shop -n shop", world)).stdout).toContain(
    "where the platform team set",
  );
});

test("the editor shows the conflict in the CRD's file", async () => {
  vi.stubEnv("PATH", pathWithHelm(printHelm(4)));
  const tree = createChart(newer);
  const { session, open } = startSession(tree, { cluster: createCluster(), now: Date.now });
  open("shop/crds/lamps.yaml", tree["shop/crds/lamps.yaml"]);
  open("shop/values.yaml", tree["shop/values.yaml"]);
  await session.waitForLiveReads("shop/values.yaml");
  const findings = await session.getDiagnostics("shop/crds/lamps.yaml");
  session.dispose();
  expect(JSON.stringify(findings)).toContain("Helm 4 applies the chart's crds/ over lamps.example.org");
});
