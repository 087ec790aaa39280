import { expect, test } from "vitest";
import { lastAppliedAnnotation } from "../../../shared/apply/lastApplied.ts";
import {
  parseLastApplied,
  refuseOversizedAnnotations,
  withLastApplied,
} from "../../../shared/clientside/lastApplied.ts";
import { fromPlainJson, stringAt, type Value } from "../../../shared/fieldpath/value.ts";

const configMap = (content: object, annotations?: object): Value =>
  fromPlainJson({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "x", ...(annotations && { annotations }) },
    ...content,
  });
const annotate = (text: string): Value => configMap({}, { [lastAppliedAnnotation]: text });

test("the annotation holds the whole manifest, including nulls, but not itself", () => {
  const object = withLastApplied(
    configMap({ data: { b: "<1>", a: null } }, { [lastAppliedAnnotation]: "old", note: "n" }),
  );
  expect(stringAt(object, "metadata", "annotations", lastAppliedAnnotation)).toBe(
    '{"apiVersion":"v1","data":{"a":null,"b":"\\u003c1\\u003e"},"kind":"ConfigMap","metadata":{"annotations":{"note":"n"},"name":"x"}}\n',
  );
});

test.each([
  ["no annotation", configMap({}), {}],
  ["an empty text", annotate(""), {}],
  ["null", annotate("null"), {}],
  ["another object", annotate('{"kind":"Secret"}'), { value: new Map([["kind", "Secret"]]) }],
  ["no JSON", annotate("kind: Secret"), { problem: 'unexpected "k" at offset 0' }],
  ["a list", annotate("[]"), { problem: "it is no map" }],
  ["excessive nesting", annotate("[".repeat(260_000)), { problem: "nested deeper than 256 levels at offset 257" }],
])("parses last-applied from %s", (_, live, found) => {
  expect(parseLastApplied(live)).toEqual(found);
});

test("an object is refused when its annotations take more than 262,144 bytes together", () => {
  const big = (length: number): Value => configMap({}, { a: "é".repeat(length), b: "b" });
  expect(refuseOversizedAnnotations(big(131_070))).toBeUndefined();
  expect(refuseOversizedAnnotations(big(131_071))).toBe(
    'ConfigMap "x" is invalid: metadata.annotations: Too long: may not be more than 262144 bytes',
  );
  const half = configMap({ data: { a: "x".repeat(262_144) } });
  expect([refuseOversizedAnnotations(half), refuseOversizedAnnotations(withLastApplied(half))]).toEqual([
    undefined,
    expect.any(String),
  ]);
});
