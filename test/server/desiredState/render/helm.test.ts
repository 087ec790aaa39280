/** Charts without the real Helm (see test/cluster): what is read and rejected, and how sentinels are handled. */
import { mkdirSync, symlinkSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { Release } from "../../../../server/desiredState/render/helm/release.ts";
import { type ChartOptions, createChartRenderer } from "../../../../server/desiredState/render/helm/renderer.ts";
import type { Rendering } from "../../../../server/desiredState/render/model.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { folderWith } from "../../../support/folder.ts";
import { helmText, pathWithHelm } from "../../../support/helm.ts";

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  paused: {{ .Values.paused }}
  minReadySeconds: 5
  template:
    spec:
      dnsPolicy: {{ .Values.dns }}
      containers:
        - name: web
          image: {{ .Values.image.name }}:{{ .Values.image.tag }}
`;
const values =
  '{"replicas": 1, "paused": false, "dns": "Default", "image": {"name": "example.org/web", "tag": "1.0"}}\n';
const chart = { "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n", "shop/values.yaml": values };

interface Given extends Partial<ChartOptions> {
  readonly release?: Partial<Release>;
  /** A stub for Helm. */
  readonly program?: string;
}

function renderChart(
  files: Readonly<Record<string, string>>,
  { release, program, ...options }: Given = {},
): Promise<Rendering> {
  const { root } = folderWith({ ...chart, ...files });
  return createChartRenderer().render(
    { chart: path.join(root, "shop"), values: [], flags: [], name: "store", namespace: "shop", ...release },
    { top: root, roots: [], trusted: true, env: { PATH: pathWithHelm(program) }, ...options },
  );
}

/** The source of each field of the first object, as `file: text` with its surrounding text. */
function sourcesOf({ objects: [object], files }: Rendering): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...(object?.sources ?? [])].map(([at, { file, value, around }]) => {
      const written = files.get(file)?.slice(value.start, value.end);
      return [at, `${path.basename(file)}: ${around?.before ?? ""}(${written})${around?.after ?? ""}`];
    }),
  );
}

test("each field is traced to its line in the values or the template", async () => {
  const answer = await renderChart({ "shop/templates/web.yaml": deployment });
  expect(answer.refusal).toBeUndefined();
  expect(sourcesOf(answer)).toMatchObject({
    "/metadata/name": "web.yaml: ({{ .Release.Name }})",
    "/spec/replicas": "values.yaml: (1)",
    // These have no sentinels: a template may test for false, and Helm rejected the sentinel in dnsPolicy.
    "/spec/paused": "values.yaml: (false)",
    "/spec/template/spec/dnsPolicy": 'values.yaml: ("Default")',
    "/spec/minReadySeconds": "web.yaml: (5)",
    "/spec/template/spec/containers/0/image": 'values.yaml: example.org/web:("1.0")',
  });
});

test("unsaved text is used, and the last values file wins", async () => {
  const open = new Map([["/prod.yaml", '{"replicas": 3}']]);
  const answer = await renderChart(
    { "shop/templates/web.yaml": deployment },
    { open, release: { values: ["/prod.yaml"] } },
  );
  expect(sourcesOf(answer)).toMatchObject({
    "/spec/replicas": "prod.yaml: (3)",
    "/spec/paused": "values.yaml: (false)",
  });
});

test("a value that differs on each render becomes a placeholder", async () => {
  const secret =
    "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData:\n  a: fixed\n  b: '{{ randAlphaNum 8 }}'\n";
  const program = `${helmText.replace("text.replace(", 'text.replace("{{ randAlphaNum 8 }}", process.pid).replace(')}`;
  const { objects } = await renderChart({ "shop/templates/secret.yaml": secret }, { program });
  expect(printJson(objects[0]?.value ?? null)).toContain('"stringData":{"a":"fixed","b":"<made by Helm>"}');
});

const web = { "shop/templates/web.yaml": deployment };

const inDnsLine = "template: shop/templates/web.yaml:11:20: error calling something new";
const unparsable = 'parse error at (shop/templates/web.yaml:11): function "new" not defined';
const variable = "$" + "{NAME}";

test.each<[error: string, release: Partial<Release>, doubt: string | undefined]>([
  ["a wording of tomorrow", { valuesPolicy: "reset" }, undefined],
  ["a wording of tomorrow", {}, "the stored values, which were not read"],
  ["validation: chart.metadata.version is required", {}, undefined],
  [unparsable, { flags: [`--set=dns=${variable}`] }, undefined],
  [unparsable, { operation: "template" }, "another version of Helm than your deployment has"],
  [inDnsLine, { flags: [`--set=image.tag=${variable}`] }, undefined],
  [inDnsLine, { flags: [`--set=dns=${variable}`] }, "a variable or an encrypted text in the values"],
  [inDnsLine, { values: [{ unknown: "Secret shop" }] }, "values from Secret shop"],
])("Helm's refusal %j with %j is certain unless it names a doubt", async (error, release, doubt) => {
  const program = `console.error(${JSON.stringify(`Error: ${error}`)}); process.exit(1)`;
  const { refusal } = await renderChart(web, { program, release });
  expect({ message: refusal?.message, isCertain: refusal?.failure !== undefined }).toEqual({
    message: `helm says: ${error}${doubt === undefined ? "" : ` (the cause may be ${doubt})`}`,
    isCertain: doubt === undefined,
  });
});

test.each<[name: string, message: string, files: Readonly<Record<string, string>>, given?: Given]>([
  ["no chart", "broken: none is not there", web, { release: { chart: "/none" } }],
  [
    "no Helm",
    "kubectl: helm was not found in PATH: install it, or name it in KUBECTL_OWNERSHIP_HELM or the setting fieldOwnership.tools.helm",
    web,
    { env: { PATH: "" } },
  ],
  [
    "an untrusted workspace",
    "kubectl: a chart needs helm, which runs in trusted workspaces only",
    web,
    { trusted: false },
  ],
  [
    "Helm's error",
    "failed: helm says: execution error at (shop/templates/web.yaml:12:9): no such dns: Any (the cause may be the stored values, which were not read)",
    { ...web, "shop/values.yaml": values.replace('"Default"', '"Any"') },
  ],
  [
    "missing dependencies",
    'failed: charts/ lacks cache, and nothing is fetched: run "helm dependency build" first',
    web,
    {
      program: 'console.error("Error: found in Chart.yaml, but missing in charts/ directory: cache"); process.exit(1)',
    },
  ],
  [
    "an old Helm",
    "failed: this needs Helm 3.16 or newer",
    web,
    { program: 'console.error("Error: unknown flag: --skip-schema-validation"); process.exit(1)' },
  ],
])("%s", async (_, message, files, given) => {
  const { refusal, objects } = await renderChart(files, given);
  expect(`${refusal?.code}: ${refusal?.message}`).toBe(message);
  expect(objects).toEqual([]);
});

test("links are followed within the repository only", async () => {
  const { root } = folderWith({
    ...chart,
    "outside/secret.yaml": deployment,
    "parts/web.yaml": deployment,
    "parts/.git/large": "",
  });
  const top = path.join(root, "repository");
  mkdirSync(path.join(top, "shop"), { recursive: true });
  const link = (to: string, at: string): void => symlinkSync(path.join(root, to), path.join(root, at));
  link("shop/Chart.yaml", "repository/shop/Chart.yaml");
  const options = { roots: [], trusted: false, env: {} };
  const release: Release = { chart: path.join(top, "shop"), values: [], flags: [], name: "store", namespace: "shop" };
  const outside = await createChartRenderer().render(release, { ...options, top });
  expect(outside.refusal?.message).toBe("Chart.yaml lies outside of the repository");
  link("parts", "repository/shop/templates");
  const within = await createChartRenderer().render(release, { ...options, top: root });
  expect(within.refusal?.code).toBe("kubectl");
});
