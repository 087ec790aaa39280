/**
 * The kinds that a CustomResourceDefinition describes, as the API server sees them.
 * Invariant: metadata is always ObjectMeta; a version without schema, or with one that the server could not use, is deduced. Schema
 * keywords that CRDs do not support are dropped, as on the server.
 * Counterpart in Go: apiextensions-apiserver's OpenAPI builder and custom resource handler.
 */
import { isList, isMap, maxDepth, stringAt, type Value, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { boundingKeywords } from "./bounds.ts";
import { findBundledType } from "./bundled.ts";
import { deducedType } from "./deduced.ts";
import { schemaFromDefinitions } from "./fromOpenApi.ts";
import { hasCelRules, readImmutabilityRules } from "./immutableRules.ts";
import type { Atom, SchemaType } from "./model.ts";

export interface CustomKind {
  readonly apiVersion: string;
  readonly kind: string;
  readonly type: SchemaType;
  readonly namespaced: boolean;
  readonly resource: string;
  readonly subresources: readonly string[];
}

/** One kind per version of the CRD; empty if the object is not a CRD. */
export function readCrdKinds(crd: Value): readonly CustomKind[] {
  const preserveUnknown = valueAt(crd, "spec", "preserveUnknownFields") === true;
  return readCrdKindNames(crd).map(({ apiVersion, kind, version }) => ({
    apiVersion,
    kind,
    type: typeOfVersion(valueAt(version, "schema", "openAPIV3Schema"), preserveUnknown),
    namespaced: stringAt(crd, "spec", "scope") !== "Cluster",
    resource: stringAt(crd, "spec", "names", "plural") ?? "",
    subresources: listSubresources(version),
  }));
}

/** The names of a CRD's kinds, without the cost of converting their schemas. */
export function readCrdKindNames(crd: Value): readonly { readonly apiVersion: string; readonly kind: string; readonly version: Value }[] {
  const group = stringAt(crd, "spec", "group");
  const kind = stringAt(crd, "spec", "names", "kind");
  const versions = valueAt(crd, "spec", "versions");
  if (group === undefined || kind === undefined || !isList(versions)) return [];
  return versions.map((version) => ({ apiVersion: `${group}/${stringAt(version, "name") ?? ""}`, kind, version }));
}

const objectMeta = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
const root = "root";

function typeOfVersion(schema: Value | undefined, preserveUnknown: boolean): SchemaType {
  if (!isMap(schema)) return deducedType;
  const { schema: converted, problems } = schemaFromDefinitions(new Map([[root, asServed(schema, 0)]]), preserveUnknown);
  if (problems.length > 0) return deducedType;
  const metadata = findBundledType(objectMeta)?.schema.types ?? new Map<string, Atom>();
  return {
    schema: { types: new Map([...metadata, ...converted.types]) },
    type: { named: root, ...readImmutabilityRules(schema), ...hasCelRules(schema) },
  };
}

/** The schema keywords that the server keeps. CRDs have no references or patch strategies. */
const kept: ReadonlySet<string> = new Set([
  ...boundingKeywords,
  "type",
  "format",
  "nullable",
  "default",
  "required",
  "x-kubernetes-preserve-unknown-fields",
  "x-kubernetes-list-type",
  "x-kubernetes-list-map-keys",
  "x-kubernetes-map-type",
  "x-kubernetes-validations",
]);

const objectProperties: ValueMap = new Map<string, Value>([
  ["apiVersion", new Map([["type", "string"]])],
  ["kind", new Map([["type", "string"]])],
  ["metadata", new Map([["$ref", `#/components/schemas/${objectMeta}`]])],
]);

/** The schema as the server publishes it, with apiVersion, kind and metadata added to the root and to embedded resources. */
function asServed(schema: Value, depth: number): Value {
  // Excessive nesting is reported later, during conversion.
  if (!isMap(schema) || depth > maxDepth) return schema;
  const below = (value: Value): Value => asServed(value, depth + 1);
  const served = new Map<string, Value>();
  for (const [key, value] of schema) {
    if (kept.has(key)) served.set(key, value);
    else if (key === "items" || key === "additionalProperties") served.set(key, below(value));
    else if (key === "properties" && isMap(value)) served.set(key, new Map([...value].map(([name, property]) => [name, below(property)])));
  }
  if (depth > 0 && schema.get("x-kubernetes-embedded-resource") !== true) return served;
  // Unlike the root, an embedded resource requires apiVersion and kind.
  const required = served.get("required");
  if (depth > 0) served.set("required", [...(isList(required) ? required : []), "apiVersion", "kind"]);
  const own = served.get("properties");
  return served.set("properties", new Map([...(isMap(own) ? own : []), ...objectProperties]));
}

function listSubresources(version: Value): readonly string[] {
  return ["scale", "status"].filter((name) => isMap(valueAt(version, "subresources", name)));
}
