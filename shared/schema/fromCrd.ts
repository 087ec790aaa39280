/**
 * The kinds that a CustomResourceDefinition describes, as the API server sees them.
 * Invariant: metadata is always ObjectMeta; a version without schema, or with one that the server could not use, is
 * deduced. Schema keywords that CRDs do not support are dropped, as on the server.
 * Counterpart in Go: apiextensions-apiserver's OpenAPI builder and custom resource handler.
 */
import {
  asMap,
  isMap,
  listAt,
  mapChildren,
  maxNestingDepth,
  stringAt,
  type Value,
  type ValueMap,
  valueAt,
} from "../fieldpath/value.ts";
import { constraintKeywords } from "./bounds.ts";
import { type BundledKind, findBundledType } from "./bundled.ts";
import { deducedType } from "./deduced.ts";
import { schemaFromDefinitions } from "./fromOpenApi.ts";
import { detectCelRules, readImmutabilityRules } from "./immutableRules.ts";
import type { Atom, SchemaType } from "./model.ts";

export interface CustomKind extends BundledKind {
  readonly apiVersion: string;
  readonly kind: string;
  /** The CRD lists this version with `served: false`. */
  readonly isUnserved?: true;
  /** The CRD lies among tests or examples, so nothing deploys it. */
  readonly isExample?: true;
}

/** One kind per version of the CRD; empty if the object is not a CRD. */
export function readCrdKinds(crd: Value): readonly CustomKind[] {
  const preservesUnknownFields = valueAt(crd, "spec", "preserveUnknownFields") === true;
  return readCrdKindNames(crd).map(({ apiVersion, kind, version }) => ({
    apiVersion,
    kind,
    type: convertVersionSchema(valueAt(version, "schema", "openAPIV3Schema"), preservesUnknownFields),
    namespaced: stringAt(crd, "spec", "scope") !== "Cluster",
    resource: stringAt(crd, "spec", "names", "plural") ?? "",
    subresources: ["scale", "status"].filter((name) => isMap(valueAt(version, "subresources", name))),
    ...(valueAt(version, "served") === false && { isUnserved: true }),
  }));
}

/** The names of a CRD's kinds, without the cost of converting their schemas. */
export function readCrdKindNames(
  crd: Value,
): readonly { readonly apiVersion: string; readonly kind: string; readonly version: Value }[] {
  const group = stringAt(crd, "spec", "group");
  const kind = stringAt(crd, "spec", "names", "kind");
  if (group === undefined || kind === undefined) return [];
  return listAt(crd, "spec", "versions").map((version) => ({
    apiVersion: `${group}/${stringAt(version, "name") ?? ""}`,
    kind,
    version,
  }));
}

const objectMetaTypeName = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
const rootTypeName = "root";

function convertVersionSchema(schema: Value | undefined, preservesUnknownFields: boolean): SchemaType {
  if (!isMap(schema)) return deducedType;
  const { schema: converted, problems } = schemaFromDefinitions(
    new Map([[rootTypeName, toSchemaAsServerPublishes(schema, 0)]]),
    preservesUnknownFields,
  );
  if (problems.length > 0) return deducedType;
  const bundledTypes = findBundledType(objectMetaTypeName)?.schema.types ?? new Map<string, Atom>();
  return {
    schema: { types: new Map([...bundledTypes, ...converted.types]) },
    type: { named: rootTypeName, ...readImmutabilityRules(schema), ...detectCelRules(schema) },
  };
}

/** The schema keywords that the server keeps. CRDs have no references or patch strategies. */
const supportedKeywords: ReadonlySet<string> = new Set([
  ...constraintKeywords,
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

const standardObjectProperties: ValueMap = new Map<string, Value>([
  ["apiVersion", new Map([["type", "string"]])],
  ["kind", new Map([["type", "string"]])],
  ["metadata", new Map([["$ref", `#/components/schemas/${objectMetaTypeName}`]])],
]);

/**
 * The schema as the server publishes it, with apiVersion, kind and metadata added to the root and to embedded
 * resources.
 */
function toSchemaAsServerPublishes(schema: Value, depth: number): Value {
  // Excessive nesting is reported later, during conversion.
  if (!isMap(schema) || depth > maxNestingDepth) return schema;
  const convertChild = (value: Value): Value => toSchemaAsServerPublishes(value, depth + 1);
  const servedSchema = new Map<string, Value>();
  for (const [key, value] of schema) {
    if (supportedKeywords.has(key)) servedSchema.set(key, value);
    else if (key === "items" || key === "additionalProperties") servedSchema.set(key, convertChild(value));
    else if (key === "properties" && isMap(value)) servedSchema.set(key, mapChildren(value, convertChild));
  }
  if (depth > 0 && schema.get("x-kubernetes-embedded-resource") !== true) return servedSchema;
  // Unlike the root, an embedded resource requires apiVersion and kind.
  if (depth > 0) servedSchema.set("required", [...listAt(schema, "required"), "apiVersion", "kind"]);
  return servedSchema.set(
    "properties",
    new Map([...asMap(servedSchema.get("properties")), ...standardObjectProperties]),
  );
}
