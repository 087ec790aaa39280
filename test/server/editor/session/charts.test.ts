/**
 * A chart whose release `.field-ownership.yaml` names: findings and hovers are located in its values and templates.
 *
 * @module-tag slow
 */

import { existsSync } from "node:fs";
import { afterEach, expect, test, vi } from "vitest";
import { createFakeCluster } from "../../../support/cluster.ts";
import { folderWith } from "../../../support/folder.ts";
import { helmText, pathWithHelm } from "../../../support/helm.ts";
import { takeTheirs } from "../../../support/intentLabels.ts";
import { listMenu } from "../../../support/menu.ts";
import { listSkipped } from "../../../support/plans.ts";
import { type SessionFixture, startSession } from "../../../support/session.ts";

// Other test files run in the same process.
afterEach(() => vi.unstubAllEnvs());

const template = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  minReadySeconds: 5
  template:
    spec:
      dnsPolicy: {{ .Values.dns }}
`;
const values = '{"replicas": 1,\n"dns": "Default"}\n';
const prod = '{"replicas": 3}\n';
const live = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: store
  namespace: shop
  labels: { app.kubernetes.io/managed-by: Helm }
  annotations: { meta.helm.sh/release-name: store, meta.helm.sh/release-namespace: shop }
  managedFields:
    - { manager: kube-controller-manager, operation: Update, subresource: scale, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: { "f:spec": { "f:replicas": {} } } }
    - { manager: kubectl-edit, operation: Update, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: { "f:spec": { "f:minReadySeconds": {} } } }
spec:
  replicas: 5
  minReadySeconds: 9
  template:
    spec:
      dnsPolicy: Default
`;
const helmsLive = live
  .replace("kube-controller-manager, operation: Update, subresource: scale", "helm, operation: Update")
  .replace("replicas: 5", "replicas: 3");
const repository = {
  ".field-ownership.yaml":
    "paths:\n- {path: shop/**, release: store, values: environments/prod.yaml, namespace: shop}\n",
  "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "shop/values.yaml": values,
  "shop/templates/web.yaml": template,
  "environments/prod.yaml": prod,
  "live/shop.yaml": live,
};
const environment = "environments/prod.yaml";
const web = "shop/templates/web.yaml";
const settings = { apply: { manager: "helm", with: "server-side" } };

async function listMessages({ session }: SessionFixture, name: string, text: string): Promise<readonly string[]> {
  await session.waitForLiveReads(name);
  return (await session.getDiagnostics(name)).map(
    ({ range, message }) => `${text.slice(range.start, range.end)}: ${message}`,
  );
}

test("a half-typed line in a template keeps the findings and has no fixes, until it is saved", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const it = startSession(repository, { settings });
  it.open(environment, prod);
  it.open(web, template);
  const before = await listMessages(it, environment, prod);
  expect(before).toHaveLength(1);
  it.session.change(web, `${template}      hostname: {{ .Values.ho.name }}\n`, 2);
  expect(await listMessages(it, environment, prod)).toEqual(before);
  expect(await listMenu(it.session, environment, rangeOf(prod, '"replicas"'))).toEqual([]);
  it.session.save(web);
  expect(await listMessages(it, environment, prod)).toEqual([]);
  expect((await it.session.getStatus(web))?.tooltip).toMatch(/^Not checked/);
  it.session.dispose();
});

test("diagnostics and hovers answer while Helm renders an edit, and are updated afterwards", async () => {
  const { root, write } = folderWith();
  const blockingHelm = `const fs = require("node:fs");
if (process.argv.some((one) => one.startsWith("--values=") && fs.readFileSync(one.slice(9), "utf8").includes("blocks"))) {
  fs.writeFileSync(${JSON.stringify(`${root}/started`)}, "");
  while (!fs.existsSync(${JSON.stringify(`${root}/released`)})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
}
${helmText}`;
  vi.stubEnv("PATH", pathWithHelm(blockingHelm));
  const it = startSession(repository, { settings });
  it.open(environment, prod);
  expect(await listMessages(it, environment, prod)).toHaveLength(1);

  const edited = '{"replicas": 3, "blocks": true, "replicas": 5}\n';
  it.session.change(environment, edited, 2);
  await vi.waitUntil(() => existsSync(`${root}/started`), { timeout: 30_000 });
  expect(await it.session.getDiagnostics(environment)).toHaveLength(1);
  expect((await it.session.hoverAt(environment, edited.indexOf("replicas")))?.markdown).toContain(
    "kube-controller-manager",
  );

  write("released", "");
  expect((await listMessages(it, environment, edited)).filter((finding) => finding.includes("will fail"))).toEqual([]);
  it.session.dispose();
});

test("findings, hovers and fixes are located at the value or the template line", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const it = startSession(repository, { settings });
  it.open(environment, prod);
  it.open(web, template);
  it.open("shop/values.yaml", values);
  expect(await listMessages(it, environment, prod)).toEqual([
    '"replicas": Upgrade will fail: the HPA sets replicas to 5. Remove the field from the template to keep 5',
  ]);
  expect((await it.session.getDiagnostics(environment))[0]?.related).toEqual([
    { message: "the template uses it here", range: rangeOf(template, "replicas"), uri: web },
  ]);
  expect(await listMessages(it, web, template)).toEqual([
    "minReadySeconds: Upgrade will fail: kubectl edit changed minReadySeconds to 9. To keep it, use the live value. To undo that edit, apply once with --server-side=true --force-conflicts",
    "replicas: Upgrade will fail: the HPA sets replicas to 5. Remove the field from the template to keep 5",
  ]);
  expect(await listMessages(it, "shop/values.yaml", values)).toEqual([]);

  const hover = async (name: string, text: string, word: string) =>
    (await it.session.hoverAt(name, text.indexOf(word)))?.markdown;
  expect(await hover(environment, prod, "replicas")).toBe("kube-controller-manager (Update, scale) · live/shop.yaml");
  expect(await hover(web, template, "replicas")).toBe("kube-controller-manager (Update, scale) · live/shop.yaml");
  expect((await it.session.hoverAt(environment, prod.indexOf("replicas")))?.actions).toContain("resolve");
  expect(await hover(web, template, "minReady")).toBe("live/shop.yaml");
  expect(await hover(web, template, "Deployment")).toMatch(/^\*\*Apply will fail/);
  expect(await hover("shop/values.yaml", values, "replicas")).toBe(
    "**store sets 3 instead \\(prod.yaml, line 1\\)**  \nkube-controller-manager (Update, scale) · live/shop.yaml",
  );

  const fixes = await listMenu(it.session, environment, rangeOf(prod, '"replicas"'));
  expect(fixes.find(({ id }) => id === "take-theirs")).toMatchObject({
    title: `${takeTheirs}: set replicas to 5, for now`,
    files: [{ edits: [{ range: rangeOf(prod, "3"), newText: "5" }] }],
  });
});

test("diagnostics refresh when a release is configured or removed", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const inShop = { ...settings, cluster: { connect: "off", namespace: "shop" } };
  const it = startSession({ ...repository, ".field-ownership.yaml": "paths: []\n" }, { settings: inShop });
  const asksAgain = (): Promise<unknown> =>
    new Promise((resolve) => it.session.onRefresh((uris) => uris.includes(web) && resolve(undefined)));
  const write = (text: string): void => {
    it.write(".field-ownership.yaml", text);
    it.session.save(".field-ownership.yaml");
  };
  it.open(web, template);
  it.open(".field-ownership.yaml", "paths: []\n");
  expect(await listMessages(it, web, template)).toEqual([]);
  const named = asksAgain();
  write("paths:\n- {path: shop/**, release: store, values: shop/values.yaml}\n");
  await named;
  expect(await listMessages(it, web, template)).toHaveLength(2);
  const unnamed = asksAgain();
  write("paths: []\n");
  await unnamed;
  expect(await listMessages(it, web, template)).toEqual([]);
});

const application = (name: string, values: string): string => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: ${name}, namespace: argocd}
spec:
  source:
    repoURL: https://example.org/shop
    path: shop
    helm: {valueFiles: [${values}], valuesObject: {replicas: 4}}
  destination: {namespace: shop, server: https://kubernetes.default.svc}
`;

test("an Argo CD Application defines the release, and live objects select between two", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const files = {
    ...repository,
    ".field-ownership.yaml": "paths: []\n",
    "apps/store.yaml": application("store", "../environments/prod.yaml"),
  };
  const it = startSession(files, { settings });
  it.open(web, template);
  expect(await listMessages(it, web, template)).toEqual([
    "minReadySeconds: Apply will fail: kubectl edit changed minReadySeconds to 9. To keep it, use the live value. To undo that edit, apply once with --server-side=true --force-conflicts",
    "replicas: Apply will fail: the HPA sets replicas to 5. Remove the field from the template to keep 5",
  ]);
  const text = files["apps/store.yaml"];
  it.open("apps/store.yaml", text);
  expect(await listMessages(it, "apps/store.yaml", text)).toEqual([
    "replicas: Apply will fail: the HPA sets replicas to 5. Remove the field from the template to keep 5",
  ]);
  const two = startSession({ ...files, "apps/other.yaml": application("other", "values.yaml") }, { settings });
  two.open(web, template);
  expect(await listMessages(two, web, template)).toEqual([
    expect.stringMatching(/Apply will fail: .* \(store\)\. .* also serves other$/),
    expect.stringMatching(/^replicas: /),
  ]);
});

const helmRelease = (rest: string): string => `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: store, namespace: shop}
spec:
  chart: {spec: {chart: ./shop, sourceRef: {kind: GitRepository, name: flux-system}}}
  ${rest}
`;

test("a Flux HelmRelease defines the release, with inline values or a ConfigMap", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const text = helmRelease("valuesFrom: [{kind: ConfigMap, name: common}]\n  values:\n    replicas: 3");
  const common =
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: common\ndata:\n  values.yaml: |\n    replicas: 2\n    dns: Default\n";
  const files = {
    ...repository,
    ".field-ownership.yaml": "paths: []\n",
    "apps/store.yaml": text,
    "apps/common.yaml": common,
  };
  const it = startSession(files, { settings });
  it.open("apps/store.yaml", text);
  it.open(web, template);
  expect(await listMessages(it, "apps/store.yaml", text)).toEqual([
    "replicas: Apply will fail: the HPA sets replicas to 5. Remove the field from the template to keep 5",
  ]);
  expect(await listMessages(it, web, template)).toEqual([
    "minReadySeconds: Apply will fail: kubectl edit changed minReadySeconds to 9. To keep it, use the live value. To undo that edit, apply once with --server-side=true --force-conflicts",
    "replicas: Apply will fail: the HPA sets replicas to 5. Remove the field from the template to keep 5",
  ]);
  it.open("apps/common.yaml", common);
  expect(await it.session.hoverAt(web, template.indexOf("dnsPolicy"))).toBeDefined();
});

test.each([
  ["valuesFrom: [{kind: Secret, name: keys}]", /^Apply may fail: .*depends on .*keys/],
  ["valuesFrom: [{kind: ConfigMap, name: gone}]", /^Apply may fail: .*depends on .*gone/],
  ["postRenderers: [{kustomize: {patches: []}}]", /^Apply will fail: /],
])("only the findings that unknown values cannot change are certain: %s", async (rest, aboutValue) => {
  vi.stubEnv("PATH", pathWithHelm());
  const files = { ...repository, ".field-ownership.yaml": "paths: []\n", "apps/store.yaml": helmRelease(rest) };
  const it = startSession(files, { settings });
  it.open(web, template);
  it.open("shop/values.yaml", values);
  expect(await listMessages(it, web, template)).toEqual([
    expect.stringMatching(/^minReadySeconds: Apply will fail: /),
    expect.stringMatching(/^replicas: /),
  ]);
  expect(await it.session.getDiagnostics("shop/values.yaml")).toMatchObject([
    { message: expect.stringMatching(aboutValue) },
  ]);
});

test("without a release there are no findings, and Helm is not run", async () => {
  vi.stubEnv("PATH", pathWithHelm('require("node:fs").writeFileSync("/ran", "")'));
  const it = startSession({ ...repository, ".field-ownership.yaml": "paths: []\n" }, { settings });
  it.open(web, template);
  expect(await listMessages(it, web, template)).toEqual([]);
  expect(await listSkipped(it.session, web)).toMatchObject([
    { reason: "a template of a Helm chart, which is rendered before it is applied" },
  ]);
});

test("a chart's own error is a finding", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const it = startSession({ ...repository, "environments/prod.yaml": '{"dns": "Any"}' }, { settings });
  it.open(web, template);
  expect(await listMessages(it, web, template)).toEqual([
    expect.stringContaining("Upgrade of store will fail: no such dns: Any"),
  ]);
  expect(await listSkipped(it.session, web)).toEqual([]);
});

function rangeOf(text: string, word: string): { readonly start: number; readonly end: number } {
  return { start: text.indexOf(word), end: text.indexOf(word) + word.length };
}

test(".argocd-source.yaml in the chart's folder overrides the Application", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const more = {
    "apps/store.yaml": application("store", "values.yaml"),
    "shop/.argocd-source.yaml": "helm: {valuesObject: {replicas: 5}}\n",
  };
  const it = startSession({ ...repository, ".field-ownership.yaml": "paths: []\n", ...more }, { settings });
  it.open(web, template);
  await it.session.waitForLiveReads(web);
  expect((await it.session.getStatus(web))?.text).toContain("1 apply conflict");
});

/** Stubs Helm, and returns a repository whose chart has a ConfigMap and a CRD. */
function prepareChartWithCrd() {
  const printCrds = `if (process.argv.includes("--include-crds"))
  console.log("---\\n# Source: shop/crds/lamps.yaml\\n" + require("node:fs").readFileSync("chart/crds/lamps.yaml", "utf8"));\n`;
  vi.stubEnv("PATH", pathWithHelm(printCrds + helmText));
  const crd =
    "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: lamps.example.org}\n";
  return {
    ...repository,
    "live/shop.yaml": "",
    "shop/templates/web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n",
    "shop/crds/lamps.yaml": `${crd}spec: {group: example.org, names: {kind: Lamp}, versions: [{name: v1, served: true}]}\n`,
  };
}

test("a late answer about a chart's CRD refreshes the file", async () => {
  const { cluster } = createFakeCluster();
  let answerCrd = (): void => undefined;
  const crdResponse = new Promise<void>((resolve) => {
    answerCrd = resolve;
  });
  const get: typeof cluster.get = async (target, key, signal) => {
    if (key.kind === "CustomResourceDefinition") await crdResponse;
    return cluster.get(target, key, signal);
  };
  const { session, open } = startSession(prepareChartWithCrd(), { settings, cluster: { ...cluster, get } });
  const waitForLens = (title: string) =>
    new Promise<void>((resolve) => {
      const check = async () => {
        if ((await session.getLenses(environment)).some((lens) => lens.title === title)) resolve();
      };
      session.onRefresh(() => void check());
      void check();
    });
  open(environment, prod);
  await waitForLens("Install of store: 1 to create");
  const refreshed = waitForLens("Install of store: 2 to create");
  expect(await session.getLenses(environment)).toMatchObject([{ title: "Install of store: 1 to create" }]);
  answerCrd();
  await refreshed;
});

test("the status of a first install counts the chart's CRDs, as the lens does", async () => {
  const { session, open } = startSession(prepareChartWithCrd(), { settings, cluster: createFakeCluster().cluster });
  open(environment, prod);
  await session.waitForLiveReads(environment);
  expect(await session.getLenses(environment)).toMatchObject([{ title: "Install of store: 2 to create" }]);
  expect((await session.getStatus(environment))?.text).toBe("store: 2 to create · test");
});

test("the hover in a values file names the field that the line sets", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const files = { ...repository, "live/shop.yaml": helmsLive };
  const { session, open } = startSession(files, { settings });
  open(environment, prod);
  await session.waitForLiveReads(environment);
  expect((await session.hoverAt(environment, prod.indexOf("replicas")))?.markdown).toBe(
    "**Sets replicas of Deployment store** · release store  \nhelm (Update) · live/shop.yaml",
  );
});

test("the hover in an export links to the line of the release's open values file", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const exported = helmsLive.replace("  name: store\n", '  name: store\n  uid: "1"\n');
  const { session, open } = startSession({ ...repository, "live/shop.yaml": helmsLive }, { settings });
  open(environment, prod);
  open("export.yaml", exported);
  await session.waitForLiveReads(environment);
  const hover = await session.hoverAt("export.yaml", exported.lastIndexOf("replicas"));
  expect(hover?.markdown).toContain(`Change it in [${environment}:1](file:`);
});

test("a pending release fails the upgrade in the editor too", async () => {
  const cluster = {
    ...createFakeCluster().cluster,
    listReleaseRevisions: async () => [{ number: 1, status: "pending-install" }],
  };
  const { session, open } = startSession(prepareChartWithCrd(), { settings, cluster });
  open(environment, prod);
  const title = await new Promise<string>((resolve) => {
    const check = async () => {
      const [lens] = await session.getLenses(environment);
      if (lens?.title.includes("fail")) resolve(lens.title);
    };
    session.onRefresh(() => void check());
    void check();
  });
  expect(title).toContain("of store will fail");
  session.dispose();
});

/** Opens the values of a ConfigMap whose key `ini` prints `mode` and `url`, and was edited in the cluster. */
function openContestedText(printData: (mode: string, url: string) => string, liveMode: string, liveUrl: string) {
  vi.stubEnv("PATH", pathWithHelm());
  const text = '{"mode": "prod",\n"url": "one.example.com"}\n';
  const head = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: store\n";
  const liveText = `${head}  namespace: shop
  labels: { app.kubernetes.io/managed-by: Helm }
  annotations: { meta.helm.sh/release-name: store, meta.helm.sh/release-namespace: shop }
  managedFields:
    - { manager: kubectl-edit, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: { "f:data": { "f:ini": {} } } }
${printData(liveMode, liveUrl)}`;
  const files = {
    [web]: head + printData("{{ .Values.mode }}", "{{ .Values.url }}"),
    [environment]: text,
    "live/shop.yaml": liveText,
  };
  const it = startSession({ ...repository, ...files }, { settings });
  it.open(environment, text);
  return { it, text };
}

test("a value that ends up inside a text has a hover, and the finding if its line is contested", async () => {
  const printData = (mode: string, url: string): string => `data:\n  ini: |\n    mode = ${mode}\n    url = ${url}\n`;
  const { it, text } = openContestedText(printData, "prod", "two.example.com");
  expect(await listMessages(it, environment, text)).toEqual([
    expect.stringMatching(/^"url": Upgrade will fail: kubectl edit owns ini/),
  ]);
  for (const key of ["mode", "url"])
    expect((await it.session.hoverAt(environment, text.indexOf(key)))?.markdown).toContain("live/shop.yaml");
});

test.each([
  ["the first", "debug", "one.example.com", "mode"],
  ["the last", "prod", "two.example.com", "url"],
  ["each", "debug", "two.example.com", "url"],
])("if %s of two values in a line differs, the finding is at one that does", async (_, liveMode, liveUrl, key) => {
  const { it, text } = openContestedText((mode, url) => `data:\n  ini: ${mode};${url}\n`, liveMode, liveUrl);
  expect(await listMessages(it, environment, text)).toEqual([expect.stringContaining(`"${key}": Upgrade will fail`)]);
});
