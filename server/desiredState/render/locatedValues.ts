/** Parses YAML into documents, fields and items that carry their source locations. */

import path from "node:path";
import { isCollection, isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { evaluateTrees, parseDocumentTrees, splitDocuments } from "../../../shared/manifest/documents.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { fetchLfsAdvice, isLfsPointer } from "../../../shared/manifest/gitLfs.ts";
import { createLineIndex, type LineIndex } from "../../../shared/manifest/lineIndex.ts";
import { findKeyEntries } from "../../../shared/manifest/locate.ts";
import { type Range, shiftRange } from "../../../shared/manifest/model.ts";
import type { OverriddenDuplicateKey } from "../../../shared/yaml/evaluate.ts";
import { resolveAlias, YamlError, type YamlNode } from "../../../shared/yaml/node.ts";
import { type FileRange, RenderError } from "./model.ts";

/** A value with its source location. */
export interface LocatedValue {
  readonly value: Value;
  readonly node: YamlNode;
  /** The value's key node, if it is a map entry. */
  readonly key: YamlNode | undefined;
  readonly text: TextLocation;
  /** The children of a map or list assembled from several locations. */
  readonly children?: ReadonlyMap<string, LocatedValue> | readonly LocatedValue[];
  /** For a whole document: the keys that are written again in the same map. */
  readonly overriddenKeys?: readonly OverriddenDuplicateKey[];
}

/** The location of a text: a whole file, or a string inside one. */
export interface TextLocation {
  readonly file: string;
  /** True if the whole text maps to one range in the file, because positions inside it cannot be mapped. */
  readonly isSingleRange?: boolean;
  /** True for raw text that is a substring of a value. */
  readonly isText?: boolean;
  /** If the string is the content of a whole file, such as a generator's input, that file's text. */
  readonly fileText?: string;
  /** The lines of the file. */
  readonly getLineIndex: () => LineIndex;
  /** Converts a range in the text to a range in the file. */
  toFileRange(range: Range): Range;
}

export function locateWholeFile(file: string, text: string): TextLocation {
  let lines: LineIndex | undefined;
  return {
    file,
    toFileRange: ({ start, end }) => ({ start, end }),
    getLineIndex: () => (lines ??= createLineIndex(text)),
  };
}

/** Returns a location for generated text that maps every range to the value of `anchor`. */
export function locateGeneratedText(anchor: LocatedValue): TextLocation {
  const valueRange = locateValue(anchor).value;
  return {
    file: anchor.text.file,
    isSingleRange: true,
    getLineIndex: anchor.text.getLineIndex,
    toFileRange: () => valueRange,
  };
}

/** Assembles a list from values in several locations. The list itself is located at `anchor`. */
export function assembleLocatedList(items: readonly LocatedValue[], anchor: LocatedValue): LocatedValue {
  return { ...anchor, value: items.map(({ value }) => value), children: items };
}

/** Assembles a map from values in several locations. The map itself is located at `anchor`. */
export function assembleLocatedMap(fields: ReadonlyMap<string, LocatedValue>, anchor: LocatedValue): LocatedValue {
  return { ...anchor, value: new Map([...fields].map(([name, { value }]) => [name, value])), children: fields };
}

/** Gives each child of a map or list its own location. A scalar is returned as it is. */
export function locateChildren(
  parent: LocatedValue,
  locate: (child: Value, key: string | number) => LocatedValue,
): LocatedValue {
  const { value } = parent;
  if (isMap(value))
    return assembleLocatedMap(new Map([...value].map(([name, child]) => [name, locate(child, name)])), parent);
  return isList(value) ? assembleLocatedList(value.map(locate), parent) : parent;
}

/**
 * Attaches source locations to `value`, which is the result of expanding `template`. Each field gets the location of
 * the matching field in the template.
 */
export function attachTemplateLocations(template: LocatedValue, value: Value): LocatedValue {
  if (!isCollection(value))
    return value === template.value ? template : { ...template, value, text: locateGeneratedText(template) };
  const parts = new Map<string | number, LocatedValue>(
    isMap(value) ? getFields(template) : listItems(template).entries(),
  );
  return locateChildren({ ...template, value }, (child, key) =>
    attachTemplateLocations(parts.get(key) ?? template, child),
  );
}

/**
 * Parses a text's documents. Throws if they are not valid YAML. Of two equal keys the last counts, as in kubectl and
 * Helm.
 */
export function parseLocatedDocuments(text: string, location: TextLocation): readonly LocatedValue[] {
  refuseLockedFile(location.file, text);
  return splitDocuments(text).flatMap((document) => {
    const documentLocation = shiftLocation(location, document.start);
    const parseResult = parseDocumentTrees(document.text);
    const trees = evaluateTrees(parseResult);
    if (trees instanceof YamlError) {
      const failure = parseResult.error && { detail: `invalid YAML: ${trees.message}` };
      throw new RenderError(
        "broken",
        trees.message,
        { file: location.file, range: documentLocation.toFileRange(trees) },
        { failure },
      );
    }
    return trees.flatMap(({ value, node, overriddenKeys }) =>
      value === null
        ? []
        : { value, node, key: undefined, text: documentLocation, ...(overriddenKeys.length > 0 && { overriddenKeys }) },
    );
  });
}

/**
 * Refuses a Git LFS pointer or a file that git-crypt has locked. The deployer may download or unlock it, so its real
 * content is unknown.
 */
export function refuseLockedFile(file: string, text: string): void {
  if (isLfsPointer(text))
    throw new RenderError("broken", `${path.basename(file)} is a Git LFS pointer`, file, { nextStep: fetchLfsAdvice });
  if (isLockedByGitCrypt(text))
    throw new RenderError("encrypted", `${path.basename(file)} is encrypted with git-crypt`, file);
}

export function shiftLocation({ toFileRange, ...location }: TextLocation, delta: number): TextLocation {
  return { ...location, toFileRange: (range) => toFileRange(shiftRange(range, delta)) };
}

/** Returns a map's fields with merge keys and aliases resolved; empty for other values. */
export function getFields(locatedMap: LocatedValue | undefined): ReadonlyMap<string, LocatedValue> {
  if (locatedMap === undefined) return new Map();
  const { value, node, text, children } = locatedMap;
  if (children !== undefined) return children instanceof Map ? children : new Map();
  const fields = new Map<string, LocatedValue>();
  const map = resolveAlias(node);
  if (!isMap(value) || map.kind !== "map") return fields;
  for (const [name, fieldValue] of value) {
    const entry = findKeyEntries(map, name).find(({ effective }) => effective)?.entry;
    if (entry !== undefined) fields.set(name, { value: fieldValue, node: entry.value, key: entry.key, text });
  }
  return fields;
}

/** Returns the fields of the map at a key path; empty if there is no such map. */
export function listFieldsAt(root: LocatedValue, ...names: readonly string[]): ReadonlyMap<string, LocatedValue> {
  return names.reduce((fields, name) => getFields(fields.get(name)), getFields(root));
}

/** Returns a list's items; empty for other values. */
export function listItems(locatedList: LocatedValue | undefined): readonly LocatedValue[] {
  if (locatedList === undefined) return [];
  const { value, node, text, children } = locatedList;
  if (children !== undefined) return children instanceof Map ? [] : [...children.values()];
  const list = resolveAlias(node);
  if (!isList(value) || list.kind !== "list") return [];
  return list.entries.map((entry, index) => ({ value: value[index] ?? null, node: entry.value, key: undefined, text }));
}

export interface ValueLocation {
  readonly file: string;
  readonly value: Range;
  readonly key: Range | undefined;
}

export function locateValue({ node, key, text }: LocatedValue): ValueLocation {
  return { file: text.file, value: text.toFileRange(node), key: key && text.toFileRange(key) };
}

/** Locates a value's key, or the value itself if it has none. */
export function locateKey({ node, key, text }: LocatedValue): FileRange {
  return { file: text.file, range: text.toFileRange(key ?? node) };
}

/** Locates a value without its key. */
export function locateValueOnly({ node, text }: LocatedValue): FileRange {
  return { file: text.file, range: text.toFileRange(node) };
}

/** Locates a string's suffix, such as the value in `key=value`; undefined if escapes or line breaks prevent it. */
export function locateStringSuffix(locatedString: LocatedValue, start: number): ValueLocation | undefined {
  const node = resolveAlias(locatedString.node);
  if (node.kind !== "scalar" || locatedString.text.isSingleRange === true) return undefined;
  const quoteLength = node.style === "single" || node.style === "double" ? 1 : 0;
  if (node.end - node.start !== node.text.length + 2 * quoteLength) return undefined;
  return {
    ...locateValue(locatedString),
    value: locatedString.text.toFileRange({ start: node.start + quoteLength + start, end: node.end - quoteLength }),
  };
}

/** Extracts text embedded in a string, such as an inline patch. Only a literal block's lines map back to the file. */
export function extractEmbeddedText(locatedString: LocatedValue): {
  readonly text: string;
  readonly location: TextLocation;
} {
  const node = resolveAlias(locatedString.node);
  const text = typeof locatedString.value === "string" ? locatedString.value : "";
  const valueRange = locatedString.text.toFileRange(node);
  const { file, getLineIndex } = locatedString.text;
  if (node.kind !== "scalar" || node.style !== "literal" || locatedString.text.isSingleRange === true)
    return { text, location: locateGeneratedText(locatedString) };
  const fileLines = getLineIndex();
  const embeddedLines = createLineIndex(text);
  const firstLine = fileLines.positionAt(valueRange.start).line + 1;
  const firstNonBlankLine = text.split("\n").findIndex((line) => line.trim() !== "");
  const indent =
    fileLines.lineText(firstLine + firstNonBlankLine).length - embeddedLines.lineText(firstNonBlankLine).length;
  const toFileOffset = (offset: number): number => {
    const { line, column } = embeddedLines.positionAt(offset);
    return fileLines.offsetAt({ line: firstLine + line, column: indent + column });
  };
  return {
    text,
    location: {
      file,
      getLineIndex,
      toFileRange: ({ start, end }) => ({ start: toFileOffset(start), end: toFileOffset(end) }),
    },
  };
}

/** Parses the YAML documents in a string, such as an inline patch. Throws if they are not valid. */
export function parseInlineDocuments(locatedString: LocatedValue): readonly LocatedValue[] {
  const { text, location } = extractEmbeddedText(locatedString);
  return parseLocatedDocuments(text, location);
}

/** Returns a substring with its own location. */
export function sliceLocatedText(locatedString: LocatedValue, start: number, end: number): LocatedValue {
  const location = locateStringSuffix(locatedString, start)?.value;
  const range = location && { start: location.start, end: location.start + end - start };
  const value = String(locatedString.value).slice(start, end);
  return {
    ...locatedString,
    value,
    text:
      range === undefined
        ? locateGeneratedText(locatedString)
        : { ...locatedString.text, isText: true, toFileRange: () => range },
  };
}

/**
 * Parses a file's YAML documents. Returns none if it is invalid, as it may be during typing or before its variables are
 * substituted.
 */
export function parseDocumentsIfValid(file: string, text: string): readonly LocatedValue[] {
  return parseIfValid(() => parseLocatedDocuments(text, locateWholeFile(file, text))) ?? [];
}

/** Runs a parser that throws `RenderError` for invalid YAML, and returns undefined in that case. */
export function parseIfValid<Result>(parse: () => Result): Result | undefined {
  try {
    return parse();
  } catch (error) {
    if (error instanceof RenderError) return undefined;
    throw error;
  }
}
