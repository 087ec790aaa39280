/**
 * Reads one kind's schema from an OpenAPI document. Only the definitions that the kind refers to are parsed: half of a document describes
 * paths, and a ConfigMap needs four of the core group's 250 definitions.
 */
import { parseJson, readJson } from "../../shared/fieldpath/json.ts";
import { JsonReader } from "../../shared/fieldpath/jsonReader.ts";
import { isMap, type Value } from "../../shared/fieldpath/value.ts";
import { type OpenApiSchema, schemaFromDefinitions } from "../../shared/schema/fromOpenApi.ts";
import { getReferenceName } from "../../shared/schema/reference.ts";
import type { BodyParser } from "./model.ts";

/** Parses a document into a map from the name of each definition to its JSON text. */
export const splitDefinitions: BodyParser = (text, maxValues) =>
  readJson(new JsonReader(text, "exact", "copies", maxValues), (reader) => {
    const definitions = new Map<string, Value>();
    const readObject = (readEntry: (key: string) => void): void => {
      if (!reader.isAtObject()) return void reader.skipValue();
      for (let key = reader.firstKey(); key !== undefined; key = reader.nextKey()) readEntry(key);
    };
    const readOnly = (name: string, read: () => void): void => readObject((key) => (key === name ? read() : reader.skipValue()));
    readOnly("components", () => readOnly("schemas", () => readObject((name) => definitions.set(name, reader.skipValue()))));
    return definitions;
  });

/** The inverse of `splitDefinitions`: a document with nothing but these definitions. */
export function joinDefinitions(definitions: Value): string {
  return `{"components":{"schemas":${printEntries(listTexts(definitions))}}}`;
}

/** Converts the definitions that may be of this kind, with all that they refer to. Undefined if those are no valid JSON, or too large. */
export function convertDefinitionsOf(kind: string, definitions: Value, maxValues: number): OpenApiSchema | undefined {
  const texts = new Map(listTexts(definitions));
  const quotedKind = JSON.stringify(kind);
  const needed = new Set<string>();
  for (const [name, text] of texts) if (text.includes("x-kubernetes-group-version-kind") && text.includes(quotedKind)) needed.add(name);
  for (const name of needed) {
    for (const [, quoted = ""] of texts.get(name)?.matchAll(reference) ?? []) {
      const { value } = parseJson(quoted);
      const referred = typeof value === "string" ? getReferenceName(value) : undefined;
      if (referred !== undefined && texts.has(referred)) needed.add(referred);
    }
  }
  const { value, problem } = parseJson(printEntries([...texts].filter(([name]) => needed.has(name))), "copies", maxValues);
  return problem === undefined ? schemaFromDefinitions(value, false) : undefined;
}

const reference = /"\$ref"\s*:\s*("[^"]*")/g;

function listTexts(definitions: Value): readonly (readonly [name: string, text: string])[] {
  return isMap(definitions) ? Array.from(definitions, ([name, text]) => [name, String(text)]) : [];
}

function printEntries(entries: readonly (readonly [name: string, text: string])[]): string {
  return `{${entries.map(([name, text]) => `${JSON.stringify(name)}:${text}`).join()}}`;
}
