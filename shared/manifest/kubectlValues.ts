/**
 * Parses a file into the objects that kubectl would send, or the first reason why it refuses the file.
 * Counterpart in Go: cli-runtime's StreamVisitor and FlattenListVisitor.
 */
import type { FieldPath, PathElement } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { listParts } from "../typed/atPath.ts";
import { evaluate } from "../yaml/evaluate.ts";
import { YamlError, type YamlNode } from "../yaml/node.ts";
import { looksLikeJson } from "../yaml/parseJson.ts";
import { type DocumentTrees, findSeparatorLine, readJsonStream, readTrees, splitDocuments } from "./documents.ts";

export interface KubectlDocuments {
  /** The objects, with lists flattened and empty documents skipped. After an error, those that are still readable. */
  readonly documents: Value[];
  readonly error?: string;
}

/** What kubectl reads from a file. */
export function readDocumentsAsKubectl(text: string): KubectlDocuments {
  const documents: Value[] = [];
  const errors: string[] = [];
  const add = (root: YamlNode): void => {
    try {
      const { value } = evaluate(root);
      if (value === null) return;
      const { objects, error } = listDocumentObjects(value);
      for (const object of objects) documents.push(object);
      if (error !== undefined) errors.push(error);
    } catch (error) {
      if (!(error instanceof YamlError)) throw error;
      errors.push(error.message);
    }
  };
  for (const { roots, error } of parseTrees(text)) {
    for (const root of roots) add(root);
    if (error !== undefined) errors.push(error.message);
  }
  const [error] = errors;
  return error === undefined ? { documents } : { documents, error };
}

/** The objects of one document: itself, or the items of a list, which take kind and apiVersion from a typed list. */
export function listDocumentObjects(value: Value): { readonly objects: readonly Value[]; readonly error?: string } {
  if (!(value instanceof Map)) return { objects: [], error: "a document must be a map with apiVersion and kind" };
  const kind = stringAt(value, "kind") ?? "";
  const apiVersion = stringAt(value, "apiVersion") ?? "";
  const wrong = checkMetadata(value);
  const refusal =
    wrong !== undefined
      ? `${printPath(wrong.path)} must be ${wrong.wanted}`
      : kind === ""
        ? "kind is missing"
        : apiVersion.split("/").length > 2
          ? "apiVersion is no group/version"
          : undefined;
  const items = valueAt(value, "items");
  if (items === undefined) return refusal === undefined ? { objects: [value] } : { objects: [value], error: refusal };
  const objects: Value[] = [];
  let error = refusal;
  if (items !== null && !Array.isArray(items)) return { objects, error: error ?? "items must be a list" };
  for (const item of (items ?? []) as readonly Value[]) {
    const object = inheritListType(item, kind.replace(/List$/, ""), apiVersion);
    if (object === undefined) error ??= "an item of a list must be a map with apiVersion and kind, and no list itself";
    else objects.push(object);
  }
  return error === undefined ? { objects } : { objects, error };
}

/** A list item with the kind and apiVersion inherited from its list; undefined if it is not an object. */
export function inheritListType(item: Value, kind: string, apiVersion: string): Value | undefined {
  if (item !== null && !(item instanceof Map)) return undefined;
  const itemKind = stringAt(item, "kind") ?? "";
  const itemVersion = stringAt(item, "apiVersion") ?? "";
  if (Array.isArray(valueAt(item, "items"))) return undefined;
  if (itemKind !== "" && itemVersion !== "") return item;
  if (itemKind !== "" || itemVersion !== "" || kind === "" || apiVersion === "") return undefined;
  return new Map([...(item ?? []), ["kind", kind], ["apiVersion", apiVersion]]);
}

/**
 * A text that starts as JSON is read as a stream of JSON values. If the first or second value is invalid, the rest is YAML; after two
 * values there is no fallback to YAML.
 */
function* parseTrees(text: string): Generator<Pick<DocumentTrees, "roots" | "error">, void, undefined> {
  let rest = text;
  if (looksLikeJson(text)) {
    const json = readJsonStream(text);
    if (json.roots.length > 1 || json.error === undefined) return yield json;
    if (json.roots.length === 1) yield { roots: json.roots, error: undefined };
    rest = text.slice(json.end).replace(/^(?:[^\S\n\ufeff]|\x85)*\n?/, "");
  }
  // A separator ends the document before it; where there is none, kubectl leaves the line in the text.
  let pending = false;
  for (const { text: document } of splitDocuments(rest)) {
    const keeps: boolean = document.startsWith("---") && !pending;
    pending = keeps || document.length > findSeparatorLine(document).end;
    yield readTrees(document, keeps);
  }
}

interface MetadataProblem {
  readonly path: FieldPath;
  /** A description of the expected type. */
  readonly wanted: string;
}

/**
 * The first field for which kubectl refuses an object before it sends anything: it decodes apiVersion, kind and metadata into typed fields. Null
 * and unknown fields pass. Counterpart in Go: cli-runtime's metadataValidatingDecoder with metav1.ObjectMeta.
 */
export function checkMetadata(object: Value): MetadataProblem | undefined {
  return findShapeProblem(object, objectShape, []);
}

type Shape =
  | { readonly is: "string" | "boolean" | "integer" | "time" }
  | { readonly fields: ReadonlyMap<string, Shape> }
  | { readonly valuesOf: Shape }
  | { readonly itemsOf: Shape };

const string: Shape = { is: "string" };
const boolean: Shape = { is: "boolean" };
const integer: Shape = { is: "integer" };
const time: Shape = { is: "time" };

const ownerReference = fields({
  apiVersion: string,
  kind: string,
  name: string,
  uid: string,
  controller: boolean,
  blockOwnerDeletion: boolean,
});
const managedFieldsEntry = fields({
  manager: string,
  operation: string,
  apiVersion: string,
  time,
  fieldsType: string,
  subresource: string,
});
const objectShape = fields({
  apiVersion: string,
  kind: string,
  metadata: fields({
    name: string,
    generateName: string,
    namespace: string,
    selfLink: string,
    uid: string,
    resourceVersion: string,
    generation: integer,
    creationTimestamp: time,
    deletionTimestamp: time,
    deletionGracePeriodSeconds: integer,
    labels: { valuesOf: string },
    annotations: { valuesOf: string },
    ownerReferences: { itemsOf: ownerReference },
    finalizers: { itemsOf: string },
    managedFields: { itemsOf: managedFieldsEntry },
  }),
});

function fields(shapes: Readonly<Record<string, Shape>>): Shape {
  return { fields: new Map(Object.entries(shapes)) };
}

function findShapeProblem(value: Value, shape: Shape, path: FieldPath): MetadataProblem | undefined {
  if (value === null) return undefined;
  if ("is" in shape) return scalarFits(value, shape.is) ? undefined : { path, wanted: wantedWords[shape.is] };
  if ("itemsOf" in shape && !isList(value)) return { path, wanted: "a list" };
  if (!("itemsOf" in shape) && !isMap(value)) return { path, wanted: "a map" };
  for (const { element, value: part } of listParts(value, undefined)) {
    const below = shapeBelow(shape, element);
    const problem = below && findShapeProblem(part, below, [...path, element]);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function shapeBelow(shape: Exclude<Shape, { readonly is: unknown }>, element: PathElement): Shape | undefined {
  if ("fields" in shape) return element.kind === "field" ? shape.fields.get(element.name) : undefined;
  return "itemsOf" in shape ? shape.itemsOf : shape.valuesOf;
}

const wantedWords = {
  string: "a string (quote it)",
  boolean: "true or false",
  integer: "a whole number",
  time: "a time such as 2006-01-02T15:04:05Z",
};

function scalarFits(value: Value, is: "string" | "boolean" | "integer" | "time"): boolean {
  if (is === "integer") return typeof value === "bigint" || (typeof value === "number" && Number.isSafeInteger(value));
  if (is === "time") return typeof value === "string" && rfc3339.test(value) && !Number.isNaN(Date.parse(value));
  return typeof value === is;
}

const rfc3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[-+]\d\d:\d\d)$/;
