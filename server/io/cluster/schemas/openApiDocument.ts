/**
 * Reads one kind's schema from an OpenAPI document. Only the definitions that the kind refers to are parsed: half of a
 * document describes paths, and a ConfigMap needs four of the core group's 250 definitions.
 */
import { parseJson, readJson } from "../../../../shared/fieldpath/json.ts";
import { JsonReader } from "../../../../shared/fieldpath/jsonReader.ts";
import { isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { type OpenApiSchema, schemaFromDefinitions } from "../../../../shared/schema/fromOpenApi.ts";
import { getTypeNameFromRef } from "../../../../shared/schema/reference.ts";
import type { BodyParser } from "../model.ts";

/** Parses a document into a map from the name of each definition to its JSON text. */
export const splitOpenApiDefinitions: BodyParser = (text, maxValues) =>
  readJson(new JsonReader(text, "exact", "copies", maxValues), (reader) => {
    const definitions = new Map<string, Value>();
    const readObject = (readEntry: (key: string) => void): void => {
      if (!reader.isAtObject()) return void reader.skipValue();
      for (let key = reader.readFirstKey(); key !== undefined; key = reader.readNextKey()) readEntry(key);
    };
    const readOnlyKey = (name: string, readValue: () => void): void =>
      readObject((key) => (key === name ? readValue() : reader.skipValue()));
    readOnlyKey("components", () =>
      readOnlyKey("schemas", () => readObject((name) => definitions.set(name, reader.skipValue()))),
    );
    return definitions;
  });

/** The inverse of `splitOpenApiDefinitions`: prints an OpenAPI document that contains only the given definitions. */
export function joinOpenApiDefinitions(definitions: Value): string {
  return `{"components":{"schemas":${printJsonObject(listDefinitionTexts(definitions))}}}`;
}

/**
 * Builds a schema from the definitions that may describe `kind` and all that they reference. Undefined if those are
 * invalid JSON or too large.
 */
export function buildKindSchema(kind: string, definitions: Value, maxValues: number): OpenApiSchema | undefined {
  const jsonByName = new Map(listDefinitionTexts(definitions));
  const quotedKind = JSON.stringify(kind);
  const neededNames = new Set<string>();
  for (const [name, text] of jsonByName)
    if (text.includes("x-kubernetes-group-version-kind") && text.includes(quotedKind)) neededNames.add(name);
  for (const name of neededNames) {
    for (const [, quotedRef = ""] of jsonByName.get(name)?.matchAll(refPattern) ?? []) {
      const { value } = parseJson(quotedRef);
      const referencedName = typeof value === "string" ? getTypeNameFromRef(value) : undefined;
      if (referencedName !== undefined && jsonByName.has(referencedName)) neededNames.add(referencedName);
    }
  }
  const { value, problem } = parseJson(
    printJsonObject([...jsonByName].filter(([name]) => neededNames.has(name))),
    "copies",
    maxValues,
  );
  return problem === undefined ? schemaFromDefinitions(value, false) : undefined;
}

const refPattern = /"\$ref"\s*:\s*("[^"]*")/g;

function listDefinitionTexts(definitions: Value): readonly (readonly [name: string, text: string])[] {
  return isMap(definitions) ? Array.from(definitions, ([name, text]) => [name, String(text)]) : [];
}

function printJsonObject(entries: readonly (readonly [name: string, text: string])[]): string {
  return `{${entries.map(([name, text]) => `${JSON.stringify(name)}:${text}`).join()}}`;
}
