/**
 * An object without a name, a kind or an apiVersion fails the apply, so it must not pass as YAML that is no manifest.
 */
import { expect, test } from "vitest";
import { cli } from "../../support/cli.ts";
import { folderWith } from "../../support/folder.ts";
import { pathWithHelm } from "../../support/helm.ts";

const valid = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: valid}\n";
const source = { from: "cluster", context: "test", namespace: "default", namespaceAssumed: true } as const;
const cluster = { state: "absent", source } as const;

function checkFolder(text: string) {
  return cli("check -f . --strict", { cwd: folderWith({ "valid.yaml": valid, "other.yaml": text }).root, cluster });
}

test.each([
  ["metadata.name", "apiVersion: v1\nkind: ConfigMap\nmetadata: {nmae: web}\n"],
  ["metadata.name", "apiVersion: v1\nkind: ConfigMap\ndata: {}\n"],
  ["metadata.name", "apiVersion: example.test/v1\nkind: Gadget\nmetadata:\n  name:\n"],
  ["metadata.name", "apiVersion: v1\nkind: ConfigMapList\nitems:\n- metadata: {name: web}\n- metadata: {}\n"],
  ["kind", "apiVersion: v1\nmetadata: {name: web}\n"],
  ["apiVersion", "kind: ConfigMap\nmetadata: {name: web}\n"],
  ["apiVersion", "apiVersion: v1\nkind: List\nitems:\n- {kind: ConfigMap, metadata: {name: web}}\n"],
])("an object without %s is not checked: %j", async (field, text) => {
  const { code, stdout } = await checkFolder(text);
  expect(stdout).toContain(
    `other.yaml:1: not checked: an object has no ${field}, so it cannot be applied\n    Set ${field}`,
  );
  expect(stdout).toContain("1 not checked");
  expect(code).toBe(1);
});

test.each([
  "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\nmetadata: {}\n",
  "apiVersion: example.test/v1\nkind: ToolConfiguration\nverbose: true\n",
  "kind: pipeline\nmetadata: {name: build}\n",
  "metadata: {name: web}\n",
])("other YAML is no gap: %j", async (text) => {
  expect(await checkFolder(text)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("1 to create."),
  });
});

test("a chart that renders an empty name is not checked", async () => {
  const { root } = folderWith({
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/values.yaml": '{"dns": "Default", "name": ""}',
    "shop/templates/valid.yaml": valid,
    "shop/templates/web.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Values.name }}\n",
  });
  const { code, stdout } = await cli("check --helm shop --release shop --strict", {
    cwd: root,
    cluster,
    variables: { PATH: pathWithHelm() },
  });
  expect(stdout).toMatch(/shop\/templates\/web\.yaml:1: not checked: an object has no metadata\.name/);
  expect(code).toBe(1);
});

const web = valid.replace("valid", "web");
const nestedList =
  "apiVersion: v1\nkind: List\nitems:\n- apiVersion: v1\n  kind: List\n  items:\n  - {apiVersion: v1, kind: ConfigMap, metadata: {name: web}}\n";

test.each([
  [`${web}---\nspec: {x: 1}\n`, "other.yaml:4: not checked: a document lacks apiVersion or kind"],
  [`replicas: 3\n---\n${web}`, "other.yaml:1: not checked: a document lacks apiVersion or kind"],
  [nestedList, "other.yaml:1: not checked: a List contains another List"],
])("a document that kubectl refuses is not checked: %j", async (text, note) => {
  expect(await checkFolder(text)).toMatchObject({ code: 1, stdout: expect.stringContaining(note) });
});

test.each(["apiVersion: v1\nkind: List\nitems: []\n", "null\n", "apiVersion: kuttl.dev/v1beta1\nkind: TestStep\n"])(
  "this document beside an object is no gap: %j",
  async (text) => {
    expect(await checkFolder(`${web}---\n${text}`)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("2 to create."),
    });
  },
);

test("kustomize applies the items of a nested List", async () => {
  const { root } = folderWith({
    "kustomization.yaml": "resources: [valid.yaml, list.yaml]\n",
    "valid.yaml": valid,
    "list.yaml": nestedList,
  });
  expect(await cli("check -f valid.yaml -f list.yaml --strict", { cwd: root, cluster })).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("2 to create."),
  });
});

test.each([
  ["metadata: {name: web}\ndata: {a: b}\n", "a document lacks apiVersion or kind"],
  [nestedList, "the output of shop/templates/web.yaml cannot be parsed"],
])("a chart whose output Helm cannot install is not checked: %j", async (text, note) => {
  const { root } = folderWith({
    "shop/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "shop/values.yaml": '{"dns": "Default"}',
    "shop/templates/valid.yaml": valid,
    "shop/templates/web.yaml": text,
  });
  const answer = await cli("check --helm shop --release shop --strict", {
    cwd: root,
    cluster,
    variables: { PATH: pathWithHelm() },
  });
  expect(answer).toMatchObject({ code: 1, stdout: expect.stringContaining(note) });
});
