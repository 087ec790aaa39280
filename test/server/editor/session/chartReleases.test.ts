/** A chart with several releases in the editor. */
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { pathWithHelm } from "../../../support/helm.ts";
import { type SessionFixture, startSession } from "../../../support/session.ts";

beforeEach(() => void vi.stubEnv("PATH", pathWithHelm()));
afterEach(() => vi.unstubAllEnvs());

const entry = (stage: string, values = stage): string =>
  `- {path: shop/**, release: shop, namespace: ${stage}, values: shop/values-${values}.yaml}\n`;
const live = (namespace: string, color: string): string => `apiVersion: v1
kind: ConfigMap
metadata:
  name: web
  namespace: ${namespace}
  labels: {app.kubernetes.io/managed-by: Helm}
  annotations: {meta.helm.sh/release-name: shop, meta.helm.sh/release-namespace: ${namespace}}
  managedFields:
    - {manager: kubectl-edit, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:color": {}}}}
data: {color: ${color}}
`;
const prod = "shop/values-prod.yaml";
const dev = "shop/values-dev.yaml";
const files: Readonly<Record<string, string>> = {
  ".field-ownership.yaml": `paths:\n${entry("prod")}${entry("dev")}`,
  "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "shop/values.yaml": '{"dns": "Default", "color": "grey"}\n',
  "shop/templates/web.yaml":
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  color: {{ .Values.color }}\n",
  [prod]: '{"color": "blue"}\n',
  [dev]: '{"color": "green"}\n',
  "shop/values-other.yaml": '{"color": "pink"}\n',
  "cache-values.yaml": "size: 1\n",
  "live/shop.yaml": `${live("prod", "red")}---\n${live("dev", "green")}`,
};

async function start(
  names: readonly string[],
  changes: Readonly<Record<string, string>> = {},
): Promise<SessionFixture> {
  const fixture = startSession({ ...files, ...changes });
  onTestFinished(() => fixture.session.dispose());
  for (const name of names) fixture.open(name, files[name] ?? "");
  for (const name of names) await fixture.session.waitForLiveReads(name);
  return fixture;
}

const countErrors = async ({ session }: SessionFixture, name: string): Promise<number> =>
  (await session.getDiagnostics(name)).filter(({ severity }) => severity === "error").length;

test("each values file shows its own release, and the chart has a lens for each", async () => {
  const fixture = await start([prod, dev, "shop/values.yaml"]);
  const titlesOf = async (name: string): Promise<readonly string[]> =>
    (await fixture.session.getLenses(name)).map(({ title }) => title);
  expect([await countErrors(fixture, prod), await countErrors(fixture, dev)]).toEqual([1, 0]);
  expect(await titlesOf(prod)).toEqual(["Upgrade of shop in prod will fail: 1 conflict"]);
  expect(await titlesOf("shop/values.yaml")).toEqual([
    expect.stringMatching(/^Upgrade of shop in dev: /),
    "Upgrade of shop in prod will fail: 1 conflict",
  ]);
  expect((await fixture.session.getDiagnostics(prod))[0]?.related[0]?.uri).toMatch(/templates\/web\.yaml$/);
});

test("a release's lens names a loss of data that is in no Git change", async () => {
  const claim = live("dev", "green")
    .replace("ConfigMap", "PersistentVolumeClaim")
    .replace(/^data: .*/m, "spec: {}");
  const { session } = await start([dev], { "live/claim.yaml": claim });
  expect(await session.getLenses(dev)).toMatchObject([
    { title: expect.stringContaining("Data loss: PVC dev/web"), isDestructive: true },
  ]);
});

test("findings move when a release gets other values", async () => {
  const fixture = await start([prod, dev], { ".field-ownership.yaml": `paths:\n${entry("prod")}` });
  fixture.write(".field-ownership.yaml", `paths:\n${entry("prod", "dev")}`);
  fixture.session.filesChanged();
  await fixture.session.waitForLiveReads(dev);
  expect([await countErrors(fixture, prod), await countErrors(fixture, dev)]).toEqual([0, 1]);
});

test.each([
  ["shop/values-other.yaml", {}],
  ["cache-values.yaml", {}],
  ["shop/Chart.yaml", { ".field-ownership.yaml": "" }],
])("%s asks for its release", async (name, changes) => {
  const { session } = await start([name], changes);
  expect((await session.getStatus(name))?.text).toBe("not checked: choose a Helm release");
  expect((await session.menuAt(name, 0))?.opensAt).toBe("release");
});

test("a values file says why its chart is not checked", async () => {
  const { session } = await start(["cache-values.yaml"], {
    ".field-ownership.yaml": "paths:\n- {path: cache-values.yaml, chart: ./none}\n",
  });
  expect(await session.getStatus("cache-values.yaml")).toMatchObject({
    text: "not checked",
    tooltip: expect.stringContaining("none"),
  });
});

const template = "shop/templates/web.yaml";
const onlyDev = { ".field-ownership.yaml": `paths:\n${entry("dev")}` };

test("an object that becomes a hook is reported at its hook annotation", async () => {
  const text =
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\n  annotations:\n    helm.sh/hook: pre-upgrade\n";
  const fixture = await start([], { ...onlyDev, [template]: text });
  fixture.open(template, text);
  await fixture.session.waitForLiveReads(template);
  const findings = await fixture.session.getDiagnostics(template);
  expect(findings.map(({ code, range, command }) => [code, text.slice(range.start, range.end), command])).toEqual([
    ["removes-object", "helm.sh/hook", undefined],
  ]);
});

test("a field that only Helm 3's unread release can decide keeps the lens from saying that nothing changes", async () => {
  const helmEntry =
    '    - {manager: helm, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:color": {}}}}\n';
  const edited = live("dev", "green, level: debug")
    .replace('"f:color"', '"f:level"')
    .replace("data: {color", `${helmEntry}data: {color`);
  const fixture = await start([dev], { ...onlyDev, "live/shop.yaml": edited });
  expect((await fixture.session.getLenses(dev)).map(({ title }) => title)).toEqual([
    "Upgrade of shop: 1 unchanged, 1 not checked",
  ]);
});
