/**
 * Parses a file into the objects that kubectl would send, or the first reason why it refuses the file.
 * Counterpart in Go: cli-runtime's StreamVisitor and FlattenListVisitor.
 */
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { getOwnProperty } from "../schema/bundled.ts";
import { listValueChildren } from "../typed/atPath.ts";
import { YamlError } from "../yaml/node.ts";
import { looksLikeJson } from "../yaml/parseJson.ts";
import {
  type DocumentSyntaxTrees,
  evaluateTrees,
  findSeparatorLine,
  parseDocumentTrees,
  readJsonStream,
  splitDocuments,
} from "./documents.ts";

export interface KubectlDocuments {
  /** The objects, with lists flattened and empty documents skipped. After an error, those that are still readable. */
  readonly documents: Value[];
  readonly error?: string;
}

/** Parses a file into the objects that kubectl would read from it. */
export function readDocumentsAsKubectl(text: string): KubectlDocuments {
  const documents: Value[] = [];
  const errors: string[] = [];
  for (const value of readDocumentValues(text, (message) => errors.push(message))) {
    const { objects, error } = listDocumentObjects(value);
    for (const object of objects) documents.push(object);
    if (error !== undefined) errors.push(error);
  }
  const [error] = errors;
  return error === undefined ? { documents } : { documents, error };
}

/** Yields the value of each document that is readable and not empty, also after an error. */
export function* readDocumentValues(
  text: string,
  onError: (message: string) => void,
): Generator<Value, void, undefined> {
  for (const { roots, error } of parseYamlOrJsonStream(text)) {
    for (const root of roots) {
      const trees = evaluateTrees({ roots: [root], error: undefined });
      if (trees instanceof YamlError) onError(trees.message);
      else if (trees[0] !== undefined && trees[0].value !== null) yield trees[0].value;
    }
    if (error !== undefined) onError(error.message);
  }
}

/**
 * Lists the Kubernetes objects of one YAML document: the document itself, or the items of a List. Items of a typed list
 * inherit its kind and apiVersion.
 */
export function listDocumentObjects(value: Value): { readonly objects: readonly Value[]; readonly error?: string } {
  if (!(value instanceof Map)) return { objects: [], error: "a document must be a map with apiVersion and kind" };
  const kind = stringAt(value, "kind") ?? "";
  const apiVersion = stringAt(value, "apiVersion") ?? "";
  const refusal = explainRefusal(value, kind, apiVersion);
  const items = valueAt(value, "items");
  if (items === undefined) return refusal === undefined ? { objects: [value] } : { objects: [value], error: refusal };
  const objects: Value[] = [];
  let error = refusal;
  if (items !== null && !Array.isArray(items)) return { objects, error: error ?? "items must be a list" };
  for (const item of (items ?? []) as readonly Value[]) {
    const object = inheritTypeMetaFromList(item, kind.replace(/List$/, ""), apiVersion);
    if (object === undefined) error ??= "an item of a list must be a map with apiVersion and kind, and no list itself";
    else objects.push(object);
  }
  return error === undefined ? { objects } : { objects, error };
}

function explainRefusal(object: Value, kind: string, apiVersion: string): string | undefined {
  const problem = findMetadataTypeError(object);
  if (problem !== undefined) return `${printPath(problem.path)} must be ${problem.expectedType}`;
  if (kind === "") return "kind is missing";
  return apiVersion.split("/").length > 2 ? "apiVersion is no group/version" : undefined;
}

/** A list item with the kind and apiVersion inherited from its list; undefined if it is not an object. */
export function inheritTypeMetaFromList(item: Value, kind: string, apiVersion: string): Value | undefined {
  if (item !== null && !(item instanceof Map)) return undefined;
  const itemKind = stringAt(item, "kind") ?? "";
  const itemVersion = stringAt(item, "apiVersion") ?? "";
  if (Array.isArray(valueAt(item, "items"))) return undefined;
  if (itemKind !== "" && itemVersion !== "") return item;
  if (itemKind !== "" || itemVersion !== "" || kind === "" || apiVersion === "") return undefined;
  return new Map([...(item ?? []), ["kind", kind], ["apiVersion", apiVersion]]);
}

/**
 * A text that starts as JSON is read as a stream of JSON values. If the first or second value is invalid, the rest is
 * YAML; after two values there is no fallback to YAML.
 */
function* parseYamlOrJsonStream(
  text: string,
): Generator<Pick<DocumentSyntaxTrees, "roots" | "error">, void, undefined> {
  let yamlText = text;
  if (looksLikeJson(text)) {
    const json = readJsonStream(text);
    if (json.roots.length > 1 || json.error === undefined) return yield json;
    if (json.roots.length === 1) yield { roots: json.roots, error: undefined };
    yamlText = text.slice(json.parseEndOffset).replace(/^(?:[^\S\n\ufeff]|\x85)*\n?/, "");
  }
  // kubectl strips a `---` line only if the line ends a document that has content. Otherwise the line stays at the
  // start of the next document's text.
  let hasPendingContent = false;
  for (const { text: document } of splitDocuments(yamlText)) {
    const keepsSeparator: boolean = document.startsWith("---") && !hasPendingContent;
    hasPendingContent = keepsSeparator || document.length > findSeparatorLine(document).end;
    yield parseDocumentTrees(document, keepsSeparator);
  }
}

interface MetadataProblem {
  readonly path: FieldPath;
  /** A description of the expected type. */
  readonly expectedType: string;
}

/**
 * The first field for which kubectl refuses an object before it sends anything: it decodes apiVersion, kind and
 * metadata into typed fields. Null and unknown fields pass. Counterpart in Go: cli-runtime's metadataValidatingDecoder
 * with metav1.ObjectMeta.
 */
export function findMetadataTypeError(object: Value): MetadataProblem | undefined {
  return findShapeMismatch(object, typeAndObjectMetaShape);
}

/**
 * A scalar's type, a list with the shape of its items, or a map with the shapes of its fields. The key `*` matches any
 * other key.
 */
type ExpectedJsonShape =
  "string" | "boolean" | "integer" | "time" | [ExpectedJsonShape] | { readonly [key: string]: ExpectedJsonShape };

const typeAndObjectMetaShape: ExpectedJsonShape = {
  apiVersion: "string",
  kind: "string",
  metadata: {
    name: "string",
    generateName: "string",
    namespace: "string",
    selfLink: "string",
    uid: "string",
    resourceVersion: "string",
    generation: "integer",
    creationTimestamp: "time",
    deletionTimestamp: "time",
    deletionGracePeriodSeconds: "integer",
    labels: { "*": "string" },
    annotations: { "*": "string" },
    ownerReferences: [
      {
        apiVersion: "string",
        kind: "string",
        name: "string",
        uid: "string",
        controller: "boolean",
        blockOwnerDeletion: "boolean",
      },
    ],
    finalizers: ["string"],
    managedFields: [
      {
        manager: "string",
        operation: "string",
        apiVersion: "string",
        time: "time",
        fieldsType: "string",
        subresource: "string",
      },
    ],
  },
};

function findShapeMismatch(value: Value, shape: ExpectedJsonShape): MetadataProblem | undefined {
  if (value === null) return undefined;
  if (typeof shape === "string")
    return matchesScalarType(value, shape) ? undefined : { path: [], expectedType: descriptionsByScalarType[shape] };
  if (Array.isArray(shape)) {
    if (!isList(value)) return { path: [], expectedType: "a list" };
    for (const { element, value: item } of listValueChildren(value, undefined)) {
      const problem = findShapeMismatch(item, shape[0]);
      if (problem !== undefined) return { ...problem, path: [element, ...problem.path] };
    }
    return undefined;
  }
  if (!isMap(value)) return { path: [], expectedType: "a map" };
  for (const key of value.keys()) {
    const childShape = getOwnProperty(shape, key) ?? shape["*"];
    const problem = childShape && findShapeMismatch(value.get(key) ?? null, childShape);
    if (problem !== undefined) return { ...problem, path: [field(key), ...problem.path] };
  }
  return undefined;
}

const descriptionsByScalarType = {
  string: "a string (quote it)",
  boolean: "true or false",
  integer: "a whole number",
  time: "a time such as 2006-01-02T15:04:05Z",
};

function matchesScalarType(value: Value, scalarType: "string" | "boolean" | "integer" | "time"): boolean {
  if (scalarType === "integer")
    return typeof value === "bigint" || (typeof value === "number" && Number.isSafeInteger(value));
  if (scalarType === "time")
    return typeof value === "string" && rfc3339Pattern.test(value) && !Number.isNaN(Date.parse(value));
  return typeof value === scalarType;
}

const rfc3339Pattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[-+]\d\d:\d\d)$/;
