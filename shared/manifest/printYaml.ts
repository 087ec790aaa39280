/**
 * Prints a value as YAML that kubectl reads back as the same value, using the `yaml` package.
 * Invariant: each printed string is parsed again with this project's parser, and is quoted if it would parse as a
 * different value.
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
import { toUnicodeEscape } from "../fieldpath/json.ts";
import { isMap, type Value } from "../fieldpath/value.ts";
import { getOrCompute } from "../util/collections.ts";
import { YamlError } from "../yaml/node.ts";
import { parseYaml } from "../yaml/parseYaml.ts";
import { evaluateTrees } from "./documents.ts";
import { printYamlFastPath, type ScalarPrinter } from "./printSimpleYaml.ts";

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
  const canUseFastPath =
    layout.indent === 2 && (layout.longestBesideKey ?? maxFastPathStringLength) >= maxFastPathStringLength;
  return (
    (canUseFastPath ? printYamlFastPath(value, layout.indentSeq, cachingScalarPrinter) : undefined) ??
    printYamlWithLibrary(value, layout)
  );
}

/** Prints YAML with the `yaml` package, bypassing the fast path of `printYaml`. */
export function printYamlWithLibrary(value: Value, layout: YamlLayout): string {
  const { longestBesideKey, ...style } = layout;
  return new Document(value, createDocumentOptions(longestBesideKey)).toString({ ...printOptions, ...style });
}

/** Chooses the style of single nodes before they are printed. */
export interface YamlStyler {
  /** Whether a flow map is printed as `{ a: b }`. */
  readonly padsFlowCollections: boolean;
  /** Changes the nodes of the `yaml` package in place. */
  restyle(root: unknown): void;
}

/** Like `printYaml`, in the style that `styler` chooses. */
export function printStyledYaml(value: Value, { indent, indentSeq }: YamlLayout, styler: YamlStyler): string {
  const document = new Document(value, createDocumentOptions());
  styler.restyle(document.contents);
  return document.toString({ ...printOptions, indent, indentSeq, flowCollectionPadding: styler.padsFlowCollections });
}

/** Like `printFlowStyleYaml`, for an item of the list that `styler` is for. */
export function printStyledFlowItem(item: Value, styler: YamlStyler): string {
  const document = new Document([item], createDocumentOptions());
  styler.restyle(document.contents);
  const listText = document.toString({
    ...printOptions,
    collectionStyle: "flow",
    flowCollectionPadding: styler.padsFlowCollections,
  });
  return listText.slice(1, -2).trim();
}

const maxFastPathStringLength = 200;
const maxCachedScalars = 5_000;

/**
 * Caches printed keys and values. Objects repeat most of them, and printing one scalar requires building a YAML
 * document and parsing it again.
 */
const cachingScalarPrinter: ScalarPrinter = {
  printKey: memoizeScalarPrinter((key) =>
    printYamlWithLibrary(new Map([[String(key), 0]]), { indent: 2, indentSeq: true }).slice(0, -": 0\n".length),
  ),
  printValue: memoizeScalarPrinter((value) =>
    printYamlWithLibrary(new Map([["x", value]]), { indent: 2, indentSeq: true }).slice("x: ".length, -1),
  ),
};

/**
 * Matches strings such as names and images that need no quotes, because no YAML version reads them as a number, boolean
 * or null.
 */
const plainScalarPattern = /^(?!(?:e-?\d+|yes|off|true|false|null)$)[a-z][\w./:-]+[a-z\d]$/i;

function memoizeScalarPrinter(print: (scalar: Value) => string): (scalar: Value) => string | undefined {
  const cache = new Map<Value, string>();
  return (scalar) => {
    if (typeof scalar === "string" && scalar.length <= maxFastPathStringLength && plainScalarPattern.test(scalar))
      return scalar;
    // Skip strings whose printed form depends on the indentation: those with line breaks, or with a marker that is
    // special only at the start of a line.
    if (
      typeof scalar === "string" &&
      (scalar.length > maxFastPathStringLength || /[^ -~]|^(?:%|---|\.\.\.)/.test(scalar))
    )
      return undefined;
    // -0 cannot be cached, because a Map treats the keys -0 and 0 as equal.
    if (Object.is(scalar, -0)) return undefined;
    if (cache.size >= maxCachedScalars) cache.clear();
    return getOrCompute(cache, scalar, () => print(scalar));
  };
}

/** Prints a value on one line, valid inside a flow collection. */
export function printFlowStyleYaml(value: Value): string {
  if (typeof value === "boolean" || (typeof value === "number" && value > 0 && Number.isSafeInteger(value)))
    return String(value);
  return new Document([value], createDocumentOptions())
    .toString({ ...printOptions, collectionStyle: "flow", flowCollectionPadding: false })
    .slice(1, -2);
}

/** Prints a key and its value in flow style. */
export function printFlowStyleEntry(name: string, value: Value): string {
  return printFlowStyleYaml(new Map([[name, value]])).slice(1, -1);
}

/** Whether the text looks like JSON, in which case edits must be JSON too. */
export function isJsonText(text: string): boolean {
  return /^\uFEFF?\s*[[{]/.test(text);
}

const createRoundTripStringTag = (maxInlineLength: number): ScalarTag => ({
  ...stringTag,
  stringify(item, context, onComment, onChompKeep) {
    const text = String(item.value);
    const { implicitKey = false, inFlow = false, indent, indentStep } = context;
    if (inFlow && text.includes("\n")) return quoteString(text);
    const scalar =
      text.length > maxInlineLength ? Object.assign(new Scalar(text), { type: Scalar.BLOCK_LITERAL }) : item;
    const printedText = stringTag.stringify?.(scalar, context, onComment, onChompKeep) ?? quoteString(text);
    // Check that the printed string parses back to the same value. The check puts the string in a top-level map, so
    // remove its extra indentation first.
    const dedentedText = printedText.replaceAll(`\n${indent.slice(indentStep.length)}`, "\n");
    const entry = implicitKey ? `${dedentedText}: ` : `x: ${dedentedText}\n`;
    return parsesToSingleMapEntry(inFlow ? `{${entry}}` : entry, implicitKey ? text : "x", implicitKey ? null : text)
      ? printedText
      : quoteString(text);
  },
});

function createDocumentOptions(
  maxInlineLength: number = Number.POSITIVE_INFINITY,
): DocumentOptions & SchemaOptions & CreateNodeOptions {
  const checkedStringTag = createRoundTripStringTag(maxInlineLength);
  return {
    version: "1.1",
    aliasDuplicateObjects: false,
    merge: false,
    // Remove the `omap` and `merge` tags. With them, every Map would print as `!!omap`, which kubectl does not support,
    // and a `<<` key would not be a plain string.
    customTags: (tags) =>
      tags
        .filter((tag) => typeof tag === "string" || !/:(omap|merge)$/.test(tag.tag))
        .map((tag) => (tag === stringTag ? checkedStringTag : tag)),
  };
}

const printOptions: ToStringOptions = { lineWidth: 0, doubleQuotedMinMultiLineLength: Number.POSITIVE_INFINITY };

/** Whether kubectl parses the text as a map with exactly this entry. */
function parsesToSingleMapEntry(text: string, name: string, value: Value): boolean {
  const { root, error } = parseYaml(text, 0);
  const trees = evaluateTrees({ roots: root === undefined ? [] : [root], error });
  const parsedValue = trees instanceof YamlError ? undefined : trees[0]?.value;
  return isMap(parsedValue) && parsedValue.size === 1 && parsedValue.get(name) === value;
}

/** Quotes a string as JSON does, also escaping characters that YAML does not allow literally. */
function quoteString(text: string): string {
  return JSON.stringify(text).replace(/[\x7f-\xa0\u2028\u2029\ufeff\ufffe\uffff]/g, toUnicodeEscape);
}
