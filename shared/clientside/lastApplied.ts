/**
 * The last-applied annotation, from which kubectl's next client-side apply determines the fields to remove.
 * Invariant: kubectl trusts the annotation, regardless of who wrote it or which object it describes.
 * Counterpart in Go: kubectl's util/apply.go.
 */
import {
  exceedsAnnotationSizeLimit,
  lastAppliedAnnotation,
  maxAnnotationBytes,
  readAnnotations,
  serializeLastApplied,
  withAnnotations,
} from "../apply/lastApplied.ts";
import { formatInvalidObjectError } from "../apply/refusals.ts";
import { parseJson } from "../fieldpath/json.ts";
import { isMap, stringAt, type Value, type ValueMap } from "../fieldpath/value.ts";

/** Adds the last-applied annotation, as kubectl does before diffing against the live object. */
export function withLastApplied(manifest: Value): Value {
  const annotations = readAnnotations(manifest) ?? new Map<string, string>();
  const text = serializeLastApplied(withAnnotations(manifest, annotations));
  return withAnnotations(manifest, annotations.set(lastAppliedAnnotation, text));
}

/**
 * The server's error for oversized annotations. A 256 KiB manifest exceeds the limit through its last-applied
 * annotation.
 */
export function refuseOversizedAnnotations(object: Value): string | undefined {
  const annotations = readAnnotations(object);
  if (annotations === undefined || !exceedsAnnotationSizeLimit(annotations)) return undefined;
  return formatInvalidObjectError(
    object,
    `metadata.annotations: Too long: may not be more than ${maxAnnotationBytes} bytes`,
  );
}

/** Parses the last-applied annotation, if any. A malformed one breaks every client-side apply until it is removed. */
export function parseLastApplied(live: Value): { readonly value?: ValueMap; readonly problem?: string } {
  const text = stringAt(live, "metadata", "annotations", lastAppliedAnnotation) ?? "";
  if (text === "") return {};
  const { value, problem } = parseJson(text);
  if (problem !== undefined) return { problem };
  if (value === null) return {};
  return isMap(value) ? { value } : { problem: "it is no map" };
}
