import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  buildKindSchema,
  joinOpenApiDefinitions,
  splitOpenApiDefinitions,
} from "../../../../server/io/cluster/schemas/openApiDocument.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { tooManyValuesMessage } from "../../../../shared/fieldpath/jsonReader.ts";
import { schemaFromOpenApi } from "../../../../shared/schema/fromOpenApi.ts";
import { equalTypes } from "../../../../shared/schema/sameType.ts";
import { openApiDocument, openApiIndex } from "../../../conformance/data.ts";

const split = (text: string) => splitOpenApiDefinitions(text, 1_000_000);
const readDocument = (apiVersion: string) => openApiDocument("1.37", openApiIndex("1.37").get(apiVersion) ?? "");

test.each(["v1", "apps/v1"])("each kind of %s has the type that the whole document gives it", (apiVersion) => {
  const document = readDocument(apiVersion);
  const definitions = split(joinOpenApiDefinitions(split(printJson(document)).value)).value;
  const kinds = [...schemaFromOpenApi(document).kinds].filter(([key]) => key.startsWith(`${apiVersion} `));
  expect(kinds.length).toBeGreaterThan(5);
  for (const [key, whole] of kinds) {
    const own = buildKindSchema(key.slice(apiVersion.length + 1), definitions, 1_000_000)?.kinds.get(key);
    expect(own !== undefined && equalTypes(own, whole), key).toBe(true);
  }
});

test("only the definitions that a kind refers to are converted", () => {
  const schema = buildKindSchema("ConfigMap", split(printJson(readDocument("v1"))).value, 1_000_000)?.schema;
  expect(schema?.types.has("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta")).toBe(true);
  expect(schema?.types.has("io.k8s.api.core.v1.PodSpec")).toBe(false);
});

test("brackets, quotes and escapes in strings do not end a definition", async () => {
  const text = fc.array(fc.constantFrom("{", "}", "[", "]", '"', "\\", "a", "\n")).map((parts) => parts.join(""));
  const json = fc.oneof(
    fc.jsonValue(),
    text,
    fc.dictionary(text, fc.array(text, { maxLength: 200, size: "max" }), { maxKeys: 2 }),
  );
  const law = fc.property(json, json, fc.constantFrom(0, 2), (paths, definition, indent) => {
    const { value } = split(JSON.stringify({ paths, components: { schemas: { A: definition, B: {} } } }, null, indent));
    const texts = JSON.parse(printJson(value));
    expect([JSON.stringify(JSON.parse(texts.A)), texts.B]).toEqual([JSON.stringify(definition), "{}"]);
  });
  await fc.assert(law, { numRuns: 200 });
});

test.each(["", "<html>", '{"paths":{"a":[', '{"paths":{"a":"b', '{"components":{"schemas":{"A":{}}}} x'])(
  "%j is no document",
  (text) => {
    expect(split(text).problem).toBeDefined();
  },
);

test("the value limit holds for the number of definitions and for their content", () => {
  const kind = { enum: Array(100).fill(0), "x-kubernetes-group-version-kind": [{ version: "v1", kind: "A" }] };
  const text = JSON.stringify({ components: { schemas: { A: kind, B: {}, C: {} } } });
  expect(splitOpenApiDefinitions(text, 2).problem).toBe(tooManyValuesMessage);
  expect(buildKindSchema("A", split(text).value, 50)).toBeUndefined();
  expect(buildKindSchema("A", split(text).value, 200)?.kinds.has("v1 A")).toBe(true);
});
