/**
 * Converts OpenAPI v3 definitions to a merge schema, as the API server does.
 * Invariant: every definition becomes a named type, alongside the two common types. Anything the server would reject is
 * reported with its definition and path, and replaced by the closest harmless type.
 * Counterpart in Go: kube-openapi schemaconv `ToSchemaFromOpenAPI`.
 */
import { asMap, isList, isMap, listAt, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { constraintKeywords } from "./bounds.ts";
import { deducedTypeRef, schemalessTypesByName, untypedAtomicTypeRef } from "./deduced.ts";
import { detectCelRules, readImmutabilityRules } from "./immutableRules.ts";
import { type ProblemReporter, reportMalformedKeywords } from "./malformedKeywords.ts";
import type { Atom, ListType, MapType, Schema, SchemaType, StructField, TypeRef } from "./model.ts";
import { getTypeNameFromRef } from "./reference.ts";
import { readListRelationship, readMapRelationship, readPatchMeta } from "./relationships.ts";

export interface OpenApiSchema {
  readonly schema: Schema;
  /** The type of each kind that the document declares, keyed by `toKindKey(apiVersion, kind)`. */
  readonly kinds: ReadonlyMap<string, SchemaType>;
  /**
   * Conversion errors. Any of them makes the server discard the schema of the affected kinds and deduce their types.
   */
  readonly problems: readonly SchemaConversionProblem[];
}

interface SchemaConversionProblem {
  /** The name of the definition that has the problem. */
  readonly definitionName: string;
  readonly message: string;
}

/** Converts a whole document as `/openapi/v3/apis/…` serves it. */
export function schemaFromOpenApi(document: Value): OpenApiSchema {
  return schemaFromDefinitions(valueAt(document, "components", "schemas") ?? null, false);
}

/**
 * Converts a map of OpenAPI definitions. With `preservesUnknownFields`, every object type also accepts undeclared keys.
 */
export function schemaFromDefinitions(definitions: Value, preservesUnknownFields: boolean): OpenApiSchema {
  const types = new Map<string, Atom>();
  const schema: Schema = { types };
  const typesByKindKey = new Map<string, SchemaType>();
  const problems: SchemaConversionProblem[] = [];
  for (const [name, definition] of asMap(definitions)) {
    const report: ProblemReporter = (steps, message) =>
      problems.push({ definitionName: name, message: `${formatSchemaPath([name, ...steps])}: ${message}` });
    const earlierProblemCount = problems.length;
    reportMalformedKeywords(definition, report);
    if (stringAt(definition, "$ref")) continue;
    if (problems.length > earlierProblemCount) types.set(name, { scalar: "untyped" });
    else
      types.set(name, atomOverridesByName.get(name) ?? convertDefinition(definition, preservesUnknownFields, report));
    for (const kind of listKindKeys(definition))
      typesByKindKey.set(kind, {
        schema,
        type: { named: name, ...readImmutabilityRules(definition), ...detectCelRules(definition) },
      });
  }
  for (const [name, atom] of schemalessTypesByName) types.set(name, atom);
  return { schema, kinds: typesByKindKey, problems };
}

/** The key under which a kind is found in `OpenApiSchema.kinds`. */
export function toKindKey(apiVersion: string, kind: string): string {
  return `${apiVersion} ${kind}`;
}

/**
 * Overrides for types whose OpenAPI definitions are inaccurate: a Quantity may also be a number, and a RawExtension is
 * atomic.
 */
const atomOverridesByName: ReadonlyMap<string, Atom> = new Map([
  ["io.k8s.apimachinery.pkg.api.resource.Quantity", { scalar: "untyped" }],
  [
    "io.k8s.apimachinery.pkg.runtime.RawExtension",
    schemalessTypesByName.get(untypedAtomicTypeRef.named as string) as Atom,
  ],
]);

/** Converts a definition whose keywords are well formed. */
function convertDefinition(root: Value, rootPreservesUnknownFields: boolean, report: ProblemReporter): Atom {
  /** The path from the definition to the schema that is being converted. */
  const schemaPath: string[] = [];
  const reportProblem = (message: string): void => report(schemaPath, message);

  /**
   * Converts one schema. Inline schemas inherit `x-kubernetes-preserve-unknown-fields` from their parent; referenced
   * types do not.
   */
  function convertAtom(definition: Value, inheritsPreserveUnknown: boolean): Atom {
    const preservesUnknownFields =
      inheritsPreserveUnknown || valueAt(definition, "x-kubernetes-preserve-unknown-fields") === true;
    const type = readTypeKeyword(definition);
    switch (type) {
      case undefined:
        return {
          scalar: "untyped",
          list: convertListType(definition, preservesUnknownFields, false),
          map: convertMapType(definition, preservesUnknownFields),
        };
      case "object":
        return { map: convertMapType(definition, preservesUnknownFields) };
      case "array":
        return { list: convertListType(definition, preservesUnknownFields, true) };
      case "integer":
      case "number":
        return { scalar: "numeric" };
      case "boolean":
        return { scalar: "boolean" };
      case "string":
        return { scalar: isPlainStringFormat(stringAt(definition, "format")) ? "string" : "untyped" };
      default:
        reportProblem(`unrecognized type ${JSON.stringify(type)}`);
        return { scalar: "untyped" };
    }
  }

  function convertChildTypeRef(step: string, definition: Value, preservesUnknownFields: boolean): TypeRef {
    schemaPath.push(step);
    const named = findReferencedTypeName(definition);
    const relationship = named === undefined ? undefined : readMapRelationship(definition, reportProblem);
    const bounds = new Map(
      [...(isMap(definition) ? definition : [])].filter(([keyword]) => constraintKeywords.has(keyword)),
    );
    const ref = {
      ...(named === undefined ? { inlined: convertAtom(definition, preservesUnknownFields) } : { named }),
      ...(relationship !== undefined && { relationship }),
      ...(valueAt(definition, "nullable") === true && { nullable: true }),
      ...(bounds.size > 0 && { bounds }),
      ...readImmutabilityRules(definition),
    };
    schemaPath.pop();
    return ref;
  }

  function convertMapType(definition: Value, preservesUnknownFields: boolean): MapType {
    const fields = new Map<string, StructField>();
    const requiredNames = new Set(listAt(definition, "required"));
    for (const [name, property] of asMap(valueAt(definition, "properties"))) {
      const defaultValue = valueAt(property, "default") ?? null;
      const type = convertChildTypeRef(`properties.${name}`, property, preservesUnknownFields);
      const patch = readPatchMeta(property);
      fields.set(name, {
        name,
        type,
        ...(defaultValue !== null && { default: defaultValue }),
        ...(requiredNames.has(name) && { required: true }),
        ...(patch !== undefined && { patch }),
      });
    }
    const additional = valueAt(definition, "additionalProperties");
    const allowsUndeclaredKeys =
      typeof additional === "boolean" ? additional : preservesUnknownFields || fields.size === 0;
    const element = isMap(additional)
      ? convertChildTypeRef("additionalProperties", additional, preservesUnknownFields)
      : allowsUndeclaredKeys && deducedTypeRef;
    return {
      fields,
      ...(element && { element }),
      relationship: readMapRelationship(definition, reportProblem) ?? "separable",
    };
  }

  function convertListType(definition: Value, preservesUnknownFields: boolean, itemsRequired: boolean): ListType {
    const element = convertItemType(definition, preservesUnknownFields, itemsRequired);
    return { element, ...readListRelationship(definition, reportProblem) };
  }

  function convertItemType(definition: Value, preservesUnknownFields: boolean, itemsRequired: boolean): TypeRef {
    const items = valueAt(definition, "items") ?? null;
    if (isMap(items)) return convertChildTypeRef("items", items, preservesUnknownFields);
    if (items !== null) reportProblem("arrays must have exactly one type of item");
    else if (itemsRequired) reportProblem("`items` must be specified on arrays");
    return items === null ? untypedAtomicTypeRef : deducedTypeRef;
  }

  return convertAtom(root, rootPreservesUnknownFields);
}

/** Prints a schema path, eliding the middle of a long one. */
function formatSchemaPath(steps: readonly string[]): string {
  return (steps.length > 9 ? [...steps.slice(0, 5), "…", ...steps.slice(-2)] : steps).join(".");
}

function readTypeKeyword(definition: Value): string | undefined {
  const type = valueAt(definition, "type");
  const firstType = isList(type) ? type[0] : type;
  return typeof firstType === "string" && firstType !== "" ? firstType : undefined;
}

/** The name in a `$ref`, which may be wrapped in an `allOf`. */
function findReferencedTypeName(definition: Value): string | undefined {
  const allOf = listAt(definition, "allOf");
  const soleAllOfRef = allOf.length === 1 ? stringAt(allOf[0], "$ref") : undefined;
  return getTypeNameFromRef(stringAt(definition, "$ref") || soleAllOfRef || "");
}

/**
 * Whether a string format is stored exactly as written. Other formats, such as date-time, may be stored in a different
 * notation.
 */
function isPlainStringFormat(format: string | undefined): boolean {
  return format === undefined || format === "" || format === "byte";
}

function* listKindKeys(definition: Value): Generator<string, void, undefined> {
  for (const entry of listAt(definition, "x-kubernetes-group-version-kind")) {
    const group = stringAt(entry, "group") ?? "";
    const version = stringAt(entry, "version") ?? "";
    yield toKindKey(group === "" ? version : `${group}/${version}`, stringAt(entry, "kind") ?? "");
  }
}
