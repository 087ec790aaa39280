/**
 * `check --helm` with a stand-in for Helm; the real one is in test/cluster.
 *
 * @module-tag slow
 */
import { afterEach, expect, test, vi } from "vitest";
import { runCommandLine } from "../../../../server/cli/run.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { folderWith } from "../../../support/folder.ts";
import { pathWithHelm } from "../../../support/helm.ts";

// Other test files run in the same process.
afterEach(() => vi.unstubAllEnvs());

const chart = {
  ".field-ownership.yaml": "paths:\n- {path: shop/**, release: store}\n",
  "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "shop/values.yaml": '{"dns": "Default",\n"password": "hunter2",\n"replicas": 3,\n"token": "hunter3"}\n',
  "shop/templates/secret.yaml": `apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
stringData:
  password: {{ .Values.password }}
  token: {{ .Values.token }}
`,
  "shop/templates/web.yaml": `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
`,
  "live.yaml": `apiVersion: apps/v1
kind: Deployment
metadata:
  name: store
  managedFields:
    - { manager: kube-controller-manager, operation: Update, subresource: scale, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: { "f:spec": { "f:replicas": {} } } }
spec:
  replicas: 5
`,
};

async function check(
  flags: string,
  what = "--helm shop",
  files = {},
  stdin = "",
): Promise<{ readonly code: number; readonly said: string }> {
  const { root } = folderWith({ ...chart, ...files });
  const out: string[] = [];
  const pendingInput = [stdin];
  const print = (text: string): void => void out.push(text);
  const code = await runCommandLine(["check", ...what.split(" "), ...flags.split(" ")], {
    cwd: root,
    variables: { PATH: pathWithHelm() },
    isStdoutTerminal: false,
    stdout: print,
    stderr: print,
    stdin: async () => Buffer.from(pendingInput.pop() ?? ""),
    now: () => Date.parse("2026-11-30T12:00:00Z"),
    cluster: async () => createFakeCluster().cluster,
    version: () => "1.2.3",
  });
  return { code, said: out.join("") };
}

test("a finding is located at the value and names the template line; Secret values are not printed", async () => {
  const { code, said } = await check("--release store --live live.yaml --field-manager ci --verbose");
  expect(said).toMatch(/✗ replicas +5 → 3 +conflicts with the HPA +shop.values.yaml:3\n/);
  expect(said).toContain("shop/templates/web.yaml:6: the template uses it here");
  expect(said).not.toContain("hunter");
  expect(code).toBe(1);
});

test("Secret values are not printed when .field-ownership.yaml names the release", async () => {
  vi.stubEnv("PATH", pathWithHelm());
  const { said } = await check("--live live.yaml --field-manager ci --verbose", "-f shop/values.yaml");
  expect(said).toContain("shop/values.yaml:3");
  expect(said).not.toContain("hunter");
});

test("suggests --release when no object of the release exists", async () => {
  const { said } = await check("--field-manager ci", "--helm shop", { ".field-ownership.yaml": "paths: []\n" });
  expect(said).toContain("no object of release shop is in the cluster; if it has another name, pass --release NAME");
});

test("a chart that can't be rendered is an error", async () => {
  expect(await check("--values none.yaml")).toEqual({
    code: 2,
    said: "error: cannot read none.yaml: no such file or folder\n",
  });
});

test("--helm takes the release from .field-ownership.yaml where no flag names it", async () => {
  const { code, said } = await check("--live live.yaml --field-manager ci");
  expect(said).toContain("conflicts with the HPA");
  expect(code).toBe(1);
});

test("a chart applied by kubectl is treated as a release only if one is named", async () => {
  const files = {
    ".field-ownership.yaml": "paths: []\n",
    "shop/templates/secret.yaml": "",
    "live.yaml": `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: shop\n  managedFields:
    - { manager: kubectl, operation: Apply, apiVersion: apps/v1, fieldsType: FieldsV1, fieldsV1: { "f:spec": { "f:replicas": {} } } }\nspec: {replicas: 3}\n`,
  };
  expect(await check("--live live.yaml", "--helm shop", files)).toEqual({
    code: 0,
    said: expect.stringMatching(/no Helm release owns.*Nothing changes: 1 object/s),
  });
  expect(await check("--live live.yaml --release shop", "--helm shop", files)).toEqual({
    code: 1,
    said: expect.stringContaining("invalid ownership metadata"),
  });
});

test("values from stdin still count after a guessed release name is corrected", async () => {
  const live = chart["live.yaml"].replace(
    "name: store",
    "name: shop\n  annotations: {meta.helm.sh/release-name: store}",
  );
  const files = { ".field-ownership.yaml": "", "live.yaml": `${live}---\n${chart["live.yaml"]}` };
  const { said } = await check(
    "--values - --live live.yaml --field-manager ci",
    "--helm shop",
    files,
    '{"replicas": 7}',
  );
  expect(said).toMatch(/✗ replicas +5 → 7 +conflicts with the HPA +<stdin>:1\n/);
});
