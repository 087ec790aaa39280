/** A chart whose release nothing names, with a stand-in for Helm. */
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { runCommandLine } from "../../../../server/cli/run.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";
import { startSession } from "../../../support/session.ts";

afterEach(() => vi.unstubAllEnvs());

const values = '{"dns": "Default", "level": "info"}\n';
const chart = {
  "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: []\n",
  "shop/values.yaml": values,
  "shop/templates/settings.yaml":
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  level: {{ .Values.level }}\n",
};

interface Member {
  readonly release: string;
  readonly namespace?: string;
  readonly kind?: string;
  readonly name?: string;
  readonly labels?: object;
  readonly content?: object;
}

function toLiveText({
  release,
  namespace = "prod",
  kind = "ConfigMap",
  name = "settings",
  labels = {},
  content,
}: Member): string {
  const fieldsV1 = { "f:data": { "f:level": {} } };
  const metadata = {
    name,
    namespace,
    labels: { "app.kubernetes.io/managed-by": "Helm", ...labels },
    annotations: { "meta.helm.sh/release-name": release, "meta.helm.sh/release-namespace": namespace },
    managedFields: [{ manager: "helm", operation: "Apply", apiVersion: "v1", fieldsType: "FieldsV1", fieldsV1 }],
  };
  return JSON.stringify({ apiVersion: "v1", kind, metadata, ...(content ?? { data: { level: "info" } }) });
}

const withLive = (members: readonly Member[]) => ({
  ...chart,
  "live/all.yaml": members.map(toLiveText).join("\n---\n"),
});
const label = (chartName: string): object => ({ "helm.sh/chart": `${chartName}-1.0.0` });
const store: Member = { release: "store", labels: label("shop") };

async function check(
  members: readonly Member[],
  inputs = "-R -f shop",
  files: Readonly<Record<string, string>> = {},
): Promise<{ readonly code: number; readonly said: string }> {
  const output: string[] = [];
  const print = (text: string): void => void output.push(text);
  const code = await runCommandLine(`check ${inputs} --live live`.split(" "), {
    cwd: folderWith({ ...withLive(members), ...files }).root,
    variables: { PATH: pathWithHelm() },
    isStdoutTerminal: false,
    stdout: print,
    stderr: print,
    stdin: async () => Buffer.alloc(0),
    now: () => Date.parse("2026-01-02T00:00:00Z"),
    cluster: async () => createFakeCluster().cluster,
    version: () => "1.2.3",
  });
  return { code, said: output.join("") };
}

test.each<[string, readonly Member[]]>([
  ["its label", [store, { release: "other", namespace: "dev", labels: label("shop-front") }]],
  ["its objects", [{ release: "store" }, { release: "other", name: "unrelated" }]],
])("the only release is found by %s, and named", async (_, members) => {
  const { said } = await check(members);
  expect(said).toContain("checked against release store in namespace prod, the only one of this chart in the cluster");
  expect(said).not.toContain("to create");
});

test.each<[string, readonly Member[]]>([
  ["there are two", [store, { ...store, namespace: "dev" }]],
  ["two have its objects", [{ release: "shop" }, { release: "store", namespace: "dev" }]],
  ["it is only a subchart there", [store, { release: "store", name: "parent", labels: label("platform") }]],
  ["only the name is alike", [{ release: "shop", kind: "Service", content: {} }]],
  [
    "a HelmRelease upgrades it",
    [{ release: "store", labels: { ...label("shop"), "helm.toolkit.fluxcd.io/namespace": "prod" } }],
  ],
])("no release is chosen if %s", async (_, members) =>
  expect((await check(members)).said).toContain("no release of this chart is known"),
);

test("a release without a chart label is not chosen if the chart's helpers are too large to read", async () => {
  const helpers = { "shop/templates/_helpers.tpl": "\n".repeat(1_200_000) };
  const { said } = await check([{ release: "store" }], "-R -f shop", helpers);
  expect(said).toContain("no release of this chart is known");
});

test("a namespace narrows the choice", async () =>
  expect((await check([store, { ...store, namespace: "dev" }], "-R -f shop -n dev")).said).toContain(
    "release store in namespace dev",
  ));

test("an object that the defaults lack may stay, since the stored values are unknown", async () => {
  const claim = { release: "store", kind: "PersistentVolumeClaim", name: "data", content: {} };
  expect((await check([store, claim])).said).toContain("only a stored value can keep PersistentVolumeClaim prod/data");
});

test("what the server refuses with the defaults is no error", async () => {
  const immutable = { ...store, content: { immutable: true, data: { level: "stored" } } };
  const { code, said } = await check([immutable]);
  expect(said).toContain("data.level depends on values from the last release");
  expect(code).toBe(0);
  expect((await check([immutable], "--helm shop --release store -n prod")).code).toBe(0);
  expect((await check([immutable], "--helm shop --release store -n prod --strict")).code).toBe(1);
  expect((await check([immutable], "--helm shop --release store -n prod --reset-values")).code).toBe(1);
});

test.each<[readonly Member[], string]>([
  [[store], "Upgrade of store (only release): "],
  [[store, { ...store, namespace: "dev" }], "Not checked: choose the release"],
])("the lens of the values file names the only release, or asks for one (%#)", async (members, title) => {
  vi.stubEnv("PATH", pathWithHelm());
  const { session, open } = startSession(withLive(members));
  onTestFinished(() => session.dispose());
  open("shop/values.yaml", values);
  await session.waitForLiveReads("shop/values.yaml");
  expect((await session.getLenses("shop/values.yaml")).map((lens) => lens.title)).toEqual([
    expect.stringContaining(title),
  ]);
});
