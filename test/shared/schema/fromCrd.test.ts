import { expect, test } from "vitest";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { readCrdKinds } from "../../../shared/schema/fromCrd.ts";
import { printValidationProblems, validate } from "../../../shared/typed/validate.ts";

const crd = {
  spec: {
    group: "example.dev",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions: [
      {
        name: "v1",
        subresources: { status: {} },
        schema: {
          openAPIV3Schema: {
            type: "object",
            properties: {
              spec: {
                type: "object",
                properties: {
                  size: { type: "integer" },
                  port: { "x-kubernetes-int-or-string": true, anyOf: [{ type: "integer" }, { type: "string" }] },
                  tags: { type: "array", items: { type: "object" }, "x-kubernetes-patch-strategy": "merge" },
                  default: {
                    type: "object",
                    properties: { spec: { type: "object", "x-kubernetes-embedded-resource": true } },
                  },
                  inner: {
                    type: "object",
                    "x-kubernetes-embedded-resource": true,
                    "x-kubernetes-preserve-unknown-fields": true,
                  },
                },
              },
            },
          },
        },
      },
      { name: "v0" },
    ],
  },
};
const kinds = readCrdKinds(parseJson(JSON.stringify(crd)).value);

function problemsOf(object: unknown): string {
  const type = kinds[0]?.type;
  if (type === undefined) throw new Error("the definition has no kind");
  return printValidationProblems(validate(parseJson(JSON.stringify(object)).value, type, { allowDuplicates: false }));
}

test("a CRD gives a kind for each version, with its scope and subresources", () => {
  expect(
    kinds.map(({ apiVersion, kind, resource, namespaced, subresources }) => [
      apiVersion,
      kind,
      resource,
      namespaced,
      subresources,
    ]),
  ).toEqual([
    ["example.dev/v1", "Widget", "widgets", true, ["status"]],
    ["example.dev/v0", "Widget", "widgets", true, []],
  ]);
});

test.each([
  [{ apiVersion: "example.dev/v1", kind: "Widget", metadata: { name: "a", labels: { a: "b" } } }, ""],
  [{ metadata: { nme: "a" } }, ".metadata.nme: field not declared in schema"],
  [{ spec: { size: "1" } }, ".spec.size: expected numeric (int or float), got string"],
  [{ spec: { port: "http" } }, ""],
  [{ spec: { inner: { metadata: { name: 1 }, any: 1 } } }, ".spec.inner.metadata.name: expected string, got number"],
  [{ spec: { default: { spec: { kind: "A", other: 1 } } } }, ".spec.default.spec.other: field not declared in schema"],
  [{ spec: { tags: [{ a: 1 }, { a: 1 }] } }, ""],
  [{ other: 1 }, ".other: field not declared in schema"],
])("validating %j gives the problems: %s", (object, problems) => {
  expect(problemsOf(object)).toBe(problems);
});

test("a version without a schema accepts anything", () => {
  expect(kinds[1]?.type.type.named).toBe("__untyped_deduced_");
});

test.each([null, {}, { spec: {} }, { spec: { group: "a", names: { kind: "B" }, versions: 1 } }])(
  "not a CRD: %j",
  (object) => {
    expect(readCrdKinds(parseJson(JSON.stringify(object)).value)).toEqual([]);
  },
);

test("a schema nested 10,000 levels deep is rejected", () => {
  let schema: Value = new Map([["type", "string"]]);
  for (let i = 0; i < 10_000; i++) schema = new Map<string, Value>([["type", "array"]]).set("items", schema);
  const spec = new Map<string, Value>([
    ["group", "example.dev"],
    ["names", new Map([["kind", "Widget"]])],
    ["versions", [new Map([["schema", new Map([["openAPIV3Schema", schema]])]])]],
  ]);
  expect(readCrdKinds(new Map([["spec", spec]]))[0]?.type.type.named).toBe("__untyped_deduced_");
});
