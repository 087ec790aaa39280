/** Reads and builds located values (YAML values with their source positions), which deployers pass to renderers. */

import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { setFieldWithSource } from "../render/kustomize/inProcess.ts";
import { toValueSource } from "../render/kustomize/sources.ts";
import {
  assembleLocatedMap,
  attachTemplateLocations,
  extractEmbeddedText,
  getFields,
  type LocatedValue,
  listItems,
  locateWholeFile,
  parseDocumentsIfValid,
  parseIfValid,
  parseLocatedDocuments,
} from "../render/locatedValues.ts";
import type { RenderedObject } from "../render/model.ts";

export function fieldAt(root: LocatedValue | undefined, ...names: readonly string[]): LocatedValue | undefined {
  return names.reduce((parent, name) => parent && getFields(parent).get(name), root);
}

export function itemsAt(root: LocatedValue | undefined, ...names: readonly string[]): readonly LocatedValue[] {
  return listItems(fieldAt(root, ...names));
}

/** Parses a file's YAML documents, expanding each List into its items. Throws `RenderError` on invalid YAML. */
export function parseLocatedObjects(file: string, text: string): readonly LocatedValue[] {
  return parseLocatedDocuments(text, locateWholeFile(file, text)).flatMap((document) =>
    stringAt(document.value, "kind")?.endsWith("List") && fieldAt(document, "items")
      ? itemsAt(document, "items")
      : document,
  );
}

/** Parses the first YAML document of a text. Returns null if there is none, and undefined if the YAML is invalid. */
export function parseFirstYamlValue(text: string): Value | undefined {
  return parseIfValid(() => parseLocatedDocuments(text, locateWholeFile("", text))[0]?.value ?? null);
}

/** Parses the YAML documents embedded in a string value. Throws `RenderError` on invalid YAML. */
export function parseEmbeddedYaml(stringField: LocatedValue): readonly LocatedValue[] {
  const { text, location } = extractEmbeddedText(stringField);
  const { file, fileText } = stringField.text;
  if (fileText === text) return parseLocatedDocuments(text, locateWholeFile(file, text));
  const documents = parseLocatedDocuments(text, location);
  // Substituted variables shift the offsets, so locate each value by its key in the original, unsubstituted text.
  const originalDocuments = fileText === undefined ? [] : parseDocumentsIfValid(file, fileText);
  return documents.map((document, index) => {
    const originalDocument = originalDocuments.length === documents.length ? originalDocuments[index] : undefined;
    return originalDocument === undefined ? document : attachTemplateLocations(originalDocument, document.value);
  });
}

/** Applies a JSON merge patch and keeps the location of each value. */
export function mergeLocatedValues(base: LocatedValue | undefined, patch: LocatedValue): LocatedValue {
  if (base === undefined || !isMap(patch.value)) return patch;
  const fields = new Map(getFields(base));
  for (const [name, field] of getFields(patch)) {
    if (field.value === null) fields.delete(name);
    else fields.set(name, mergeLocatedValues(fields.get(name), field));
  }
  return assembleLocatedMap(fields, base);
}

export function isKind(object: Value, group: string, kind: string): boolean {
  return stringAt(object, "kind") === kind && stringAt(object, "apiVersion")?.startsWith(`${group}/`) === true;
}

/** Whether an option has a value other than its type's zero value. */
export function hasNonZeroValue(value: Value | undefined): boolean {
  return isMap(value) ? [...value.values()].some(hasNonZeroValue) : isList(value) ? value.length > 0 : Boolean(value);
}

/**
 * Removes zero values recursively, to compare as a controller does: its Go structs do not tell an empty field from a
 * missing one.
 */
export function dropZeroValues(value: Value | undefined): Value {
  if (value === undefined || !hasNonZeroValue(value)) return null;
  if (!isMap(value)) return isList(value) ? value.map(dropZeroValues) : value;
  const result = new Map<string, Value>();
  for (const [key, child] of value) if (hasNonZeroValue(child)) result.set(key, dropZeroValues(child));
  return result;
}

/** An edit that a deployer makes to a rendered object. */
export interface FieldEdit {
  readonly path: readonly string[];
  readonly newValue: LocatedValue;
}

/**
 * Sets fields on a rendered object. Skips an edit whose parent is not a map, so that the rules report the malformed
 * object unchanged.
 */
export function setFields(object: RenderedObject, edits: readonly FieldEdit[]): RenderedObject {
  if (edits.length === 0) return object;
  const editedObject = { ...object, sources: new Map(object.sources) };
  for (const { path, newValue } of edits) {
    const isSettable = path.every((_, depth) =>
      isMap(valueAt(editedObject.value, ...path.slice(0, depth)) ?? new Map()),
    );
    if (isSettable) setFieldWithSource(editedObject, path, newValue.value, toValueSource(newValue, newValue.value));
  }
  return editedObject;
}
