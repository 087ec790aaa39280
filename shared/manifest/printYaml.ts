/**
 * Prints a value as YAML that kubectl reads back as the same value. The `yaml` package writes it.
 * Invariant: each string is read back by our own parser as soon as it is written, and quoted where that would read anything else.
 */
import {
  type CreateNodeOptions,
  Document,
  type DocumentOptions,
  Scalar,
  type ScalarTag,
  type SchemaOptions,
  type ToStringOptions,
} from "yaml";
import { stringTag } from "yaml/util";
import { isMap, type Value } from "../fieldpath/value.ts";
import { evaluate } from "../yaml/evaluate.ts";
import { YamlError } from "../yaml/node.ts";
import { parseYaml } from "../yaml/parseYaml.ts";
import { printSimpleYaml, type ScalarPrinter } from "./printSimpleYaml.ts";

/** YAML formatting options. */
export interface YamlLayout {
  /** The number of spaces by which nested maps are indented. */
  readonly indent: number;
  /** Whether lists are indented below their key too. */
  readonly indentSeq: boolean;
  /** Strings longer than this start on the line below their key. No limit if absent. */
  readonly longestBesideKey?: number;
}

/** Prints block-style YAML with a final newline. */
export function printYaml(value: Value, layout: YamlLayout): string {
  const isUsual = layout.indent === 2 && (layout.longestBesideKey ?? maxSimpleLength) >= maxSimpleLength;
  return (isUsual ? printSimpleYaml(value, layout.indentSeq, cachedScalars) : undefined) ?? printAnyYaml(value, layout);
}

/** `printYaml` without its fast path. */
export function printAnyYaml(value: Value, layout: YamlLayout): string {
  const { longestBesideKey, ...style } = layout;
  return new Document(value, createDocumentOptions(longestBesideKey)).toString({ ...printOptions, ...style });
}

const maxSimpleLength = 200;
const maxCached = 5_000;

/** Objects repeat their keys and most of their values, and printing one costs a whole document and a parse. */
const cachedScalars: ScalarPrinter = {
  key: cacheScalars((key) => printAnyYaml(new Map([[String(key), 0]]), { indent: 2, indentSeq: true }).slice(0, -": 0\n".length)),
  value: cacheScalars((value) => printAnyYaml(new Map([["x", value]]), { indent: 2, indentSeq: true }).slice("x: ".length, -1)),
};

/** A name, an image or the like, which no YAML version reads as a number, a boolean or null. */
const plainWord = /^(?!(?:e-?\d+|yes|off|true|false|null)$)[a-z][\w./:-]+[a-z\d]$/i;

function cacheScalars(print: (scalar: Value) => string): (scalar: Value) => string | undefined {
  const cache = new Map<Value, string>();
  return (scalar) => {
    if (typeof scalar === "string" && scalar.length <= maxSimpleLength && plainWord.test(scalar)) return scalar;
    // Line breaks, and what only counts at the start of a line, depend on the indentation.
    if (typeof scalar === "string" && (scalar.length > maxSimpleLength || /[^ -~]|^(?:%|---|\.\.\.)/.test(scalar))) return undefined;
    // A Map does not tell -0 from 0.
    if (Object.is(scalar, -0)) return undefined;
    if (cache.size >= maxCached) cache.clear();
    const text = cache.get(scalar) ?? print(scalar);
    cache.set(scalar, text);
    return text;
  };
}

/** Prints a value on one line, valid inside a flow collection. */
export function printFlow(value: Value): string {
  return new Document([value], createDocumentOptions())
    .toString({ ...printOptions, collectionStyle: "flow", flowCollectionPadding: false })
    .slice(1, -2);
}

/** Prints a key and its value in flow style. */
export function printFlowEntry(name: string, value: Value): string {
  return printFlow(new Map([[name, value]])).slice(1, -1);
}

/** Whether the text looks like JSON, in which case edits must be JSON too. */
export function isJsonText(text: string): boolean {
  return /^\uFEFF?\s*[[{]/.test(text);
}

const createCheckedStringTag = (longest: number): ScalarTag => ({
  ...stringTag,
  stringify(item, context, onComment, onChompKeep) {
    const text = String(item.value);
    const { implicitKey = false, inFlow = false, indent, indentStep } = context;
    if (inFlow && text.includes("\n")) return quoteString(text);
    const scalar = text.length > longest ? Object.assign(new Scalar(text), { type: Scalar.BLOCK_LITERAL }) : item;
    const written = stringTag.stringify?.(scalar, context, onComment, onChompKeep) ?? quoteString(text);
    // Dedent the string as if it were in a top-level map.
    const shifted = written.replaceAll(`\n${indent.slice(indentStep.length)}`, "\n");
    const entry = implicitKey ? `${shifted}: ` : `x: ${shifted}\n`;
    return parsesToEntry(inFlow ? `{${entry}}` : entry, implicitKey ? text : "x", implicitKey ? null : text) ? written : quoteString(text);
  },
});

function createDocumentOptions(longest: number = Number.POSITIVE_INFINITY): DocumentOptions & SchemaOptions & CreateNodeOptions {
  const texts = createCheckedStringTag(longest);
  return {
    version: "1.1",
    aliasDuplicateObjects: false,
    merge: false,
    // Otherwise every Map would print as !!omap, which kubectl does not support, and a `<<` key would not be a plain string.
    customTags: (tags) =>
      tags.filter((tag) => typeof tag === "string" || !/:(omap|merge)$/.test(tag.tag)).map((tag) => (tag === stringTag ? texts : tag)),
  };
}

const printOptions: ToStringOptions = { lineWidth: 0, doubleQuotedMinMultiLineLength: Number.POSITIVE_INFINITY };

/** Whether kubectl parses the text as a map with exactly this entry. */
function parsesToEntry(text: string, name: string, value: Value): boolean {
  try {
    const { root, error } = parseYaml(text, 0);
    const found = root === undefined || error !== undefined ? undefined : evaluate(root).value;
    return isMap(found) && found.size === 1 && found.get(name) === value;
  } catch (error) {
    if (error instanceof YamlError) return false;
    throw error;
  }
}

/** Quotes a string as JSON does, also escaping characters that YAML does not allow literally. */
function quoteString(text: string): string {
  const asCode = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(text).replace(/[\x7f-\xa0\u2028\u2029\ufeff\ufffe\uffff]/g, asCode);
}
