/** Parses YAML into documents, fields and items that carry their source locations. */
import { isList, isMap, type Value } from "../../shared/fieldpath/value.ts";
import { readTrees, splitDocuments } from "../../shared/manifest/documents.ts";
import { createLineIndex, type LineIndex } from "../../shared/manifest/lineIndex.ts";
import { findKeyEntries } from "../../shared/manifest/locate.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { evaluate } from "../../shared/yaml/evaluate.ts";
import { resolveAlias, YamlError, type YamlNode } from "../../shared/yaml/node.ts";
import { Refused } from "./model.ts";

/** A value with its source location. */
export interface LocatedValue {
  readonly value: Value;
  readonly node: YamlNode;
  /** The value's key node, if it is a map entry. */
  readonly key: YamlNode | undefined;
  readonly text: TextLocation;
  /** The children of a map or list assembled from several locations. */
  readonly children?: ReadonlyMap<string, LocatedValue> | readonly LocatedValue[];
}

/** The location of a text: a whole file, or a string inside one. */
export interface TextLocation {
  readonly file: string;
  /** True if the whole text maps to one range, because its parts can't be located. */
  readonly isSingleRange?: boolean;
  /** True for raw text that is a substring of a value. */
  readonly isText?: boolean;
  /** Set for a string that is the content of a whole file, such as a generator's input: that file's text. */
  readonly fileText?: string;
  /** The lines of the file. */
  readonly lines: () => LineIndex;
  /** Converts a range in the text to a range in the file. */
  toFileRange(range: Range): Range;
}

export function locateWholeFile(file: string, text: string): TextLocation {
  let lines: LineIndex | undefined;
  return { file, toFileRange: ({ start, end }) => ({ start, end }), lines: () => (lines ??= createLineIndex(text)) };
}

/** Returns a location for generated text that maps all of it to `part`. */
export function locateGeneratedText(part: LocatedValue): TextLocation {
  const valueRange = locateValue(part).value;
  return { file: part.text.file, isSingleRange: true, lines: part.text.lines, toFileRange: () => valueRange };
}

/** Assembles a list from values in several locations, itself located at `at`. */
export function assembleList(parts: readonly LocatedValue[], at: LocatedValue): LocatedValue {
  return { ...at, value: parts.map(({ value }) => value), children: parts };
}

/** Assembles a map from values in several locations, itself located at `at`. */
export function assembleMap(parts: ReadonlyMap<string, LocatedValue>, at: LocatedValue): LocatedValue {
  return { ...at, value: new Map([...parts].map(([name, { value }]) => [name, value])), children: parts };
}

/** Combines a template's locations with its expanded values. */
export function attachExpandedValues(part: LocatedValue, value: Value): LocatedValue {
  if (isMap(value)) {
    const fields = getFields(part);
    return assembleMap(new Map([...value].map(([name, below]) => [name, attachExpandedValues(fields.get(name) ?? part, below)])), part);
  }
  if (isList(value)) {
    const items = listItems(part);
    return assembleList(
      [...value.entries()].map(([index, below]) => attachExpandedValues(items[index] ?? part, below)),
      part,
    );
  }
  return value === part.value ? part : { ...part, value, text: locateGeneratedText(part) };
}

/** Parses a text's documents. Throws if kustomize would reject them or parse them differently. */
export function parseLocatedDocuments(text: string, location: TextLocation): readonly LocatedValue[] {
  return splitDocuments(text).flatMap((document) => {
    const shifted = shift(location, document.start);
    const fail = ({ message, start, end }: YamlError): never => {
      throw new Refused("broken", message, location.file, shifted.toFileRange({ start, end }));
    };
    const { roots, error } = readTrees(document.text);
    if (error !== undefined) fail(error);
    try {
      return roots.flatMap((node) => {
        const { value, lostKeys } = evaluate(node);
        const [lost] = lostKeys;
        const key = lost?.entry.key;
        if (key !== undefined)
          fail(new YamlError("bad-value", `"${lost?.name}" is written twice, which kustomize refuses`, key.start, key.end));
        return value === null ? [] : [{ value, node, key: undefined, text: shifted }];
      });
    } catch (thrown) {
      if (thrown instanceof YamlError) fail(thrown);
      throw thrown;
    }
  });
}

function shift({ toFileRange, ...location }: TextLocation, delta: number): TextLocation {
  return { ...location, toFileRange: ({ start, end }) => toFileRange({ start: start + delta, end: end + delta }) };
}

/** Returns a map's fields with merge keys and aliases resolved; empty for other values. */
export function getFields({ value, node, text, children }: LocatedValue): ReadonlyMap<string, LocatedValue> {
  if (children !== undefined) return children instanceof Map ? children : new Map();
  const fields = new Map<string, LocatedValue>();
  const map = resolveAlias(node);
  if (!isMap(value) || map.kind !== "map") return fields;
  for (const [name, below] of value) {
    const entry = findKeyEntries(map, name).find(({ effective }) => effective)?.entry;
    if (entry !== undefined) fields.set(name, { value: below, node: entry.value, key: entry.key, text });
  }
  return fields;
}

/** Returns the fields of the map at a key path; empty if there is no such map. */
export function listFieldsAt(part: LocatedValue, ...names: readonly string[]): ReadonlyMap<string, LocatedValue> {
  let at: LocatedValue | undefined = part;
  for (const name of names) at = at && getFields(at).get(name);
  return at === undefined ? new Map() : getFields(at);
}

/** Returns a list's items; empty for other values. */
export function listItems({ value, node, text, children }: LocatedValue): readonly LocatedValue[] {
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

/** Locates a string's suffix, such as the value in `key=value`; undefined if escapes or line breaks prevent it. */
export function locateSuffix(part: LocatedValue, start: number): ValueLocation | undefined {
  const node = resolveAlias(part.node);
  if (node.kind !== "scalar" || part.text.isSingleRange === true) return undefined;
  const quotes = node.style === "single" || node.style === "double" ? 1 : 0;
  if (node.end - node.start !== node.text.length + 2 * quotes) return undefined;
  return { ...locateValue(part), value: part.text.toFileRange({ start: node.start + quotes + start, end: node.end - quotes }) };
}

/** Extracts text embedded in a string, such as an inline patch. Only a literal block's lines map back to the file. */
export function extractEmbeddedText(part: LocatedValue): { readonly text: string; readonly location: TextLocation } {
  const node = resolveAlias(part.node);
  const text = typeof part.value === "string" ? part.value : "";
  const valueRange = part.text.toFileRange(node);
  const { file, lines } = part.text;
  if (node.kind !== "scalar" || node.style !== "literal" || part.text.isSingleRange === true)
    return { text, location: locateGeneratedText(part) };
  const written = lines();
  const inner = createLineIndex(text);
  const first = written.positionAt(valueRange.start).line + 1;
  const filled = text.split("\n").findIndex((line) => line.trim() !== "");
  const indent = written.lineText(first + filled).length - inner.lineText(filled).length;
  const outer = (offset: number): number => {
    const { line, column } = inner.positionAt(offset);
    return written.offsetAt({ line: first + line, column: indent + column });
  };
  return { text, location: { file, lines, toFileRange: ({ start, end }) => ({ start: outer(start), end: outer(end) }) } };
}

/** Returns a substring with its own location. */
export function sliceLocatedText(part: LocatedValue, start: number, end: number): LocatedValue {
  const location = locateSuffix(part, start)?.value;
  const range = location && { start: location.start, end: location.start + end - start };
  const value = String(part.value).slice(start, end);
  return {
    ...part,
    value,
    text: range === undefined ? locateGeneratedText(part) : { ...part.text, isText: true, toFileRange: () => range },
  };
}
