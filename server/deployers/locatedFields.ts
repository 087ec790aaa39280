/** Reads and builds the located values that deployers pass to renderers. */
import { isList, isMap, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import {
  assembleMap,
  attachExpandedValues,
  extractEmbeddedText,
  getFields,
  type LocatedValue,
  listItems,
  locateWholeFile,
  parseLocatedDocuments,
} from "../render/locatedValues.ts";
import { toRefusal } from "../render/refusals.ts";

export function fieldAt(part: LocatedValue | undefined, ...names: readonly string[]): LocatedValue | undefined {
  return names.reduce((at, name) => at && getFields(at).get(name), part);
}

export function itemsAt(part: LocatedValue | undefined, ...names: readonly string[]): readonly LocatedValue[] {
  const list = fieldAt(part, ...names);
  return list === undefined ? [] : listItems(list);
}

/** The documents of a file, with the items of a List in its place. Throws `Refused`. */
export function parseObjects(file: string, text: string): readonly LocatedValue[] {
  return parseLocatedDocuments(text, locateWholeFile(file, text)).flatMap((document) =>
    stringAt(document.value, "kind")?.endsWith("List") && fieldAt(document, "items") ? itemsAt(document, "items") : document,
  );
}

/** The first document of a text: null where it has none, undefined where it is no valid YAML. */
export function parseData(text: string): Value | undefined {
  try {
    return parseLocatedDocuments(text, locateWholeFile("", text))[0]?.value ?? null;
  } catch (error) {
    toRefusal(error);
    return undefined;
  }
}

/** The YAML documents in a string value. Throws `Refused`. */
export function parseEmbedded(part: LocatedValue): readonly LocatedValue[] {
  const { text, location } = extractEmbeddedText(part);
  const { file, fileText } = part.text;
  if (fileText === text) return parseLocatedDocuments(text, locateWholeFile(file, text));
  const documents = parseLocatedDocuments(text, location);
  // Substituted variables shift the offsets, so the values are matched with the written ones by their keys.
  const written = fileText === undefined ? [] : parseIfValid(file, fileText);
  return documents.map((document, index) => {
    const original = written.length === documents.length ? written[index] : undefined;
    return original === undefined ? document : attachExpandedValues(original, document.value);
  });
}

/** The documents of a file; none if it is no valid YAML, as while it is typed or before its variables are substituted. */
export function parseIfValid(file: string, text: string): readonly LocatedValue[] {
  try {
    return parseLocatedDocuments(text, locateWholeFile(file, text));
  } catch (error) {
    toRefusal(error);
    return [];
  }
}

/** Applies a JSON merge patch and keeps the location of each value. */
export function mergeLocated(base: LocatedValue | undefined, patch: LocatedValue): LocatedValue {
  if (base === undefined || !isMap(patch.value)) return patch;
  const fields = new Map(getFields(base));
  for (const [name, field] of getFields(patch)) {
    if (field.value === null) fields.delete(name);
    else fields.set(name, mergeLocated(fields.get(name), field));
  }
  return assembleMap(fields, base);
}

export function isKind(object: Value, group: string, kind: string): boolean {
  return stringAt(object, "kind") === kind && stringAt(object, "apiVersion")?.startsWith(`${group}/`) === true;
}

/** Whether an option has a value other than its type's zero value. */
export function isSet(value: Value | undefined): boolean {
  return isMap(value) ? [...value.values()].some(isSet) : isList(value) ? value.length > 0 : Boolean(value);
}
