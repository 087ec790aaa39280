/** Which fields the renderer marks as unknown, with the real Helm. */
import { spawnSync } from "node:child_process";
import path from "node:path";
import { expect, inject, test } from "vitest";
import type { Release } from "../../server/desiredState/render/helm/release.ts";
import { createChartRenderer } from "../../server/desiredState/render/helm/renderer.ts";
import type { Rendering } from "../../server/desiredState/render/model.ts";
import { folderWith } from "../support/folder.ts";
import { createSourceEnvironment, startHttpServer } from "../support/remoteSources.ts";

const head = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  fixed: a\n";
const lookup = '(lookup "v1" "ConfigMap" "shop" "old")';

function render(
  template: string,
  release: Partial<Release> = {},
  files: Readonly<Record<string, string>> = {},
): Promise<Rendering> {
  const { root } = folderWith({
    "Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
    "values.yaml": "color: blue\nsize: small\nenabled: false\n",
    "prod.yaml": "color: green\n",
    "templates/web.yaml": `${template}\n`,
    ...files,
  });
  return createChartRenderer().render(
    { chart: root, values: [], flags: [], name: "shop", namespace: "shop", ...release },
    {
      top: root,
      roots: [],
      trusted: true,
      trace: "objects",
      env: createSourceEnvironment(path.join(inject("deployers"), "helm4")),
    },
  );
}

const both = `${head}  color: {{ .Values.color }}\n  size: {{ required "size" .Values.size }}`;

test.each<[name: string, template: string, unknown: readonly string[], release?: Partial<Release>]>([
  [
    "a variable set under a condition",
    `{{ $a := "x" }}{{ if ${lookup} }}{{ $a = "y" }}{{ end }}\n${head}  b: {{ $a }}`,
    ["/data/b"],
  ],
  ["a named template", `{{ define "b" }}{{ len ${lookup} }}{{ end }}\n${head}  b: "{{ include "b" . }}"`, ["/data/b"]],
  ["a key that is not printed", `${head}  {{- if ${lookup} }}\n  b: c\n  {{- end }}`, ["/data/…"]],
  ["an else branch", `${head}  {{- if ${lookup} }}{{ else }}\n  b: c\n  {{- end }}\n  d: e`, ["/data/b", "/data/…"]],
  ["a line of a block scalar", `${head}  b: |\n    count={{ len ${lookup} }}`, ["/data/b"]],
  ["a result that is used untested", `${head}  b: {{ index ${lookup}.data "word" | b64dec }}`, ["/data/b"]],
  ["a whole object", `{{ if not ${lookup} }}\n${head}{{ end }}`, [""]],
  ["a block that the values switch off", `${head}  {{- if and .Values.enabled ${lookup} }}\n  b: c\n  {{- end }}`, []],
  [
    "the same with another value set",
    `${head}  {{- if and .Values.enabled ${lookup} }}\n  b: c\n  {{- end }}`,
    [],
    { flags: ["--set=a=b"] },
  ],
  [
    "the same switched on by a flag",
    `${head}  {{- if and .Values.enabled ${lookup} }}\n  b: c\n  {{- end }}`,
    ["/data/…"],
    { flags: ["--set=enabled=true"] },
  ],
  ["a lookup under Argo CD", `${head}  b: "{{ len ${lookup} }}"`, [], { operation: "template" }],
  ["a random value", `${head}  b: {{ randAlpha 9 }}`, ["/data/b"]],
  ["the time", `${head}  b: {{ now | date "2006" | quote }}`, ["/data/b"]],
  [
    "the chart's version",
    `${head}  b: {{ .Chart.Version | replace "+" "_" }}`,
    ["/data/b"],
    { hasUnknownVersion: true },
  ],
  ["one value from a Secret", both, ["/data/size"], { values: [{ unknown: "the Secret a", paths: [["size"]] }] }],
  [
    "any value from a Secret",
    both,
    ["/data/color", "/data/size"],
    { values: [{ inChart: "prod.yaml" }, { unknown: "the Secret a" }] },
  ],
  [
    "a value that overrides the Secret's",
    both,
    ["/data/size"],
    { values: [{ unknown: "the Secret a" }, { inChart: "prod.yaml" }] },
  ],
])("%s", async (_, template, unknown, release) => {
  const { objects, refusal } = await render(template, release);
  expect(refusal).toBeUndefined();
  expect(objects).toHaveLength(1);
  const found = objects[0]?.unknownInputs?.flatMap(({ fields, incomplete }) => [
    ...fields,
    ...incomplete.map((at) => `${at}/…`),
  ]);
  expect([...new Set(found)]).toEqual(unknown);
});

test("a rendered object that a lookup may drop is no gap, and one that it may add is", async () => {
  const kept = await render(`{{ if not ${lookup} }}\n${head}{{ end }}`);
  expect(kept.objects[0]?.unknownInputs).toMatchObject([{ decidesExistence: true }]);
  expect(kept.leftOut).toBeUndefined();
  const { leftOut } = await render(`{{ if not ${lookup} }}\n${head}{{ else }}\n${head}{{ end }}`);
  expect(leftOut).toMatchObject([{ message: expect.stringContaining("objects may be left out") }]);
});

test("a failure unrelated to unknown inputs is reported at its line", async () => {
  const { refusal, files } = await render(`${head}  b: "{{ len ${lookup} }}"\n{{ fail "no size" }}`);
  expect(refusal?.message).toContain("no size");
  expect(files.get(refusal?.file ?? "")?.slice(refusal?.range.start, refusal?.range.end)).toBe('{{ fail "no size" }}');
});

test("an error in a values file names that file", async () => {
  const { refusal } = await render(head, { values: [{ inChart: "prod.yaml" }] }, { "prod.yaml": "a: [" });
  expect(refusal?.message).toContain("prod.yaml");
});

test("the items of a List and the objects of crds/ have sources", async () => {
  const list = "apiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: ConfigMap, metadata: {name: a}}";
  const { objects } = await render(
    list,
    { includeCrds: true },
    { "crds/two.yaml": `${head}---\n${head.replace("web", "b")}` },
  );
  expect(objects.map(({ sources }) => path.basename(sources.get("")?.file ?? ""))).toEqual([
    "two.yaml",
    "two.yaml",
    "web.yaml",
  ]);
});

test("a schema's references are not fetched, and the rest of it is checked", async () => {
  const { url, requests } = await startHttpServer((_, response) => response.end("{}"));
  const schema = {
    $schema: `${url}/meta`,
    $id: `${url}/own`,
    properties: { color: { $ref: "other.json" }, size: { type: "integer" } },
  };
  const { errors, possibleFailures } = await render(head, {}, { "values.schema.json": JSON.stringify(schema) });
  expect(errors?.map(({ message }) => message)).toEqual(["values.schema.json rejects size (got string, want integer)"]);
  expect(possibleFailures).toHaveLength(1);
  expect(requests).toEqual([]);
});

const address = "http://127.0.0.1:1/color.json";
const referring = { properties: { color: { $ref: address } } };

test.each<[string, object, "fails" | "passes"]>([
  ["an address", referring, "fails"],
  ["a file", { properties: { color: { $ref: "color.json#/a" } } }, "fails"],
  ["a dialect of its own", { $schema: address }, "fails"],
  ["a bundled schema", { ...referring, $defs: { color: { $id: address, type: "string" } } }, "passes"],
  ["the standard's schema", { properties: { a: { $ref: "http://json-schema.org/draft-07/schema#" } } }, "passes"],
  ["a URN", { properties: { color: { $ref: "urn:example:color" } } }, "passes"],
  ["an address in a default", { properties: { a: { default: { $ref: address } } } }, "passes"],
])("a schema that refers to %s is a certain failure only if this Helm refuses it", async (_, schema, outcome) => {
  const files = { "values.schema.json": JSON.stringify(schema) };
  const { root } = folderWith({ "Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n", ...files });
  const { status } = spawnSync(path.join(inject("deployers"), "helm4"), ["template", root]);
  expect(status === 0 ? "passes" : "fails").toBe(outcome);
  const { possibleFailures = [] } = await render(head, {}, files);
  expect(possibleFailures.map(({ failure }) => failure !== undefined)).toEqual([outcome === "fails"]);
});

test("a schema's reference is no certain failure for another tool's Helm, and none without validation", async () => {
  const files = { "values.schema.json": JSON.stringify(referring) };
  const { possibleFailures = [] } = await render(head, { operation: "template" }, files);
  expect(possibleFailures.map(({ failure }) => failure)).toEqual([undefined]);
  expect((await render(head, { skipSchemaValidation: true }, files)).possibleFailures).toBeUndefined();
});
