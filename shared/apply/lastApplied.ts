/**
 * Handles the last-applied annotation, which the API server reads in a server-side apply by the manager `kubectl`.
 * Invariant: such an apply may take over the fields whose live values still match the annotation, and it rewrites the
 * annotation if there is one.
 * Counterpart in Go: managedfields/internal lastappliedmanager.go, lastappliedupdater.go.
 */
import { compareUtf8Strings } from "../fieldpath/compare.ts";
import { parseJson, toUnicodeEscape, utf8Length } from "../fieldpath/json.ts";
import { type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { difference, type FieldSet } from "../fieldpath/set.ts";
import { isMap, stringAt, type Value, valueAt, withEntry } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { compare } from "../typed/compare.ts";
import { computeFieldSet } from "../typed/toFieldSet.ts";
import { validate } from "../typed/validate.ts";

/** The only manager for which the server handles the last-applied annotation. */
export const kubectlManager = "kubectl";

export const lastAppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * Returns the fields that an apply as `kubectl` may take from other managers without force; undefined if the
 * last-applied annotation is missing, invalid or for another apiVersion.
 */
export function readLastAppliedFields(live: Value, apiVersion: string, type: SchemaType): FieldSet | undefined {
  const text = stringAt(live, "metadata", "annotations", lastAppliedAnnotation);
  const { value, problem } = parseJson(text ?? "");
  if (problem !== undefined || stringAt(value, "apiVersion") !== apiVersion) return undefined;
  if (validate(value, type, { allowDuplicates: false }).length > 0) return undefined;
  const { modified, added, removed } = compare(value, live, type);
  return [modified, added, removed].reduce(difference, computeFieldSet(value, type));
}

/** Updates the last-applied annotation from the applied configuration, if the object has one. */
export function updateLastAppliedAnnotation(object: Value, config: Value): Value {
  const annotations = readAnnotations(object);
  if ((annotations?.get(lastAppliedAnnotation) ?? "") === "") return object;
  const updatedAnnotations = new Map(annotations).set(lastAppliedAnnotation, serializeLastApplied(config));
  if (exceedsAnnotationSizeLimit(updatedAnnotations)) updatedAnnotations.delete(lastAppliedAnnotation);
  return withAnnotations(object, updatedAnnotations);
}

/** Serializes an object for its last-applied annotation. */
export function serializeLastApplied(object: Value): string {
  const annotations = readAnnotations(object);
  annotations?.delete(lastAppliedAnnotation);
  return `${printAsGoEncodingJson(withAnnotations(object, annotations))}\n`;
}

/** Reads annotations as Go does: null becomes "", and any other non-string value discards them all. */
export function readAnnotations(object: Value): Map<string, string> | undefined {
  const annotations = valueAt(object, "metadata", "annotations");
  if (!isMap(annotations)) return undefined;
  const stringAnnotations = new Map<string, string>();
  for (const [key, value] of annotations) {
    if (value !== null && typeof value !== "string") return undefined;
    stringAnnotations.set(key, value ?? "");
  }
  return stringAnnotations;
}

/** Replaces or removes an object's annotations. An object without metadata is unchanged. */
export function withAnnotations(object: Value, annotations: ReadonlyMap<string, string> | undefined): Value {
  const metadata = valueAt(object, "metadata");
  if (!isMap(object) || !isMap(metadata)) return object;
  return withEntry(object, "metadata", withEntry(metadata, "annotations", annotations));
}

/** Removes the last-applied annotation, and the annotations map too if it becomes empty. */
export function withoutLastApplied(object: Value): Value {
  const annotations = valueAt(object, "metadata", "annotations");
  if (!isMap(annotations) || !annotations.has(lastAppliedAnnotation)) return object;
  const remainingAnnotations = readAnnotations(object);
  remainingAnnotations?.delete(lastAppliedAnnotation);
  return withAnnotations(object, remainingAnnotations?.size === 0 ? undefined : remainingAnnotations);
}

/** The API server's limit on the total size of an object's annotations. */
export const maxAnnotationBytes: number = 256 * 1024;

/** Whether the server refuses an object for the size of its annotations. */
export function exceedsAnnotationSizeLimit(annotations: ReadonlyMap<string, string>): boolean {
  let bytes = 0;
  for (const [key, text] of annotations) bytes += utf8Length(key) + utf8Length(text);
  return bytes > maxAnnotationBytes;
}

/**
 * Prints JSON as Go's `encoding/json` does. The output differs from that of `printJson` with `html` in only two ways:
 * this function prints `1e-7` instead of `1e-07`, and it uses the short escapes for backspace and form feed.
 */
function printAsGoEncodingJson(value: Value): string {
  if (value instanceof Map) {
    const entries = [...value].sort(([a], [b]) => compareUtf8Strings(a, b));
    return `{${entries.map(([key, item]) => `${printGoJsonString(key)}:${printAsGoEncodingJson(item)}`).join(",")}}`;
  }
  if (Array.isArray(value)) return `[${value.map(printAsGoEncodingJson).join(",")}]`;
  if (typeof value === "string") return printGoJsonString(value);
  return Object.is(value, -0) ? "-0" : String(value);
}

function printGoJsonString(text: string): string {
  return JSON.stringify(text).replace(/[<>&\u2028\u2029]/g, toUnicodeEscape);
}

export const lastAppliedPath: FieldPath = fieldPath("metadata", "annotations", lastAppliedAnnotation);
