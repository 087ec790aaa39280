/**
 * Splits a file into documents and parses each as kubectl does: as one YAML tree or a stream of JSON values.
 * Invariant: the documents cover the text without gaps; each but the first starts with its separator line.
 * Counterpart in Go: apimachinery YAMLReader and YAMLOrJSONDecoder.
 */

import type { Value } from "../fieldpath/value.ts";
import { evaluateYaml, type OverriddenDuplicateKey } from "../yaml/evaluate.ts";
import { YamlError, type YamlNode } from "../yaml/node.ts";
import { looksLikeJson, parseJsonTree } from "../yaml/parseJson.ts";
import { parseYaml } from "../yaml/parseYaml.ts";

export interface DocumentText {
  /** The offset in the file at which this YAML document starts. */
  readonly start: number;
  readonly text: string;
}

/**
 * Splits a text as kubectl does, at every line that starts with `---`, whatever follows. An empty text has no
 * documents.
 */
export function splitDocuments(text: string): DocumentText[] {
  return findDocumentStarts(text).map((start, index, starts) => ({
    start,
    text: text.slice(start, starts[index + 1]),
  }));
}

/** The start offset of each document. */
export function findDocumentStarts(text: string): number[] {
  const starts: number[] = [];
  let start = 0;
  while (start < text.length) {
    starts.push(start);
    const separatorOffset = text.indexOf("\n---", start);
    start = separatorOffset < 0 ? text.length : separatorOffset + 1;
  }
  return starts;
}

/**
 * Copies a document, or a part of one, that must not keep its whole file in memory. Concatenating and slicing again
 * forces a copy.
 */
export function copyText(slice: string): string {
  return ` ${slice}`.slice(1);
}

/** The parse result of one document. */
export interface DocumentSyntaxTrees {
  /** The root nodes in text order: at most one for YAML, and one per value for a JSON stream. */
  readonly roots: readonly YamlNode[];
  readonly error: YamlError | undefined;
  /** The offset at which parsing stopped. The rest is ignored or contains the error. */
  readonly parseEndOffset: number;
  readonly isJson: boolean;
  readonly hasTemplateSyntax: boolean;
}

/**
 * Parses one document, as if its last line ended with a line break. Set `withSeparator` where kubectl also passes the
 * leading `---` line to its YAML parser. That changes the result only for a line such as `---#comment`.
 */
export function parseDocumentTrees(text: string, withSeparator = false): DocumentSyntaxTrees {
  if (looksLikeJson(text)) {
    const jsonResult = readJsonStream(text);
    if (jsonResult.roots.length > 1 || (jsonResult.roots.length === 1 && jsonResult.error === undefined))
      return jsonResult;
  }
  const separator = findSeparatorLine(text);
  if (separator.problem !== undefined)
    return {
      roots: [],
      error: separator.problem,
      parseEndOffset: separator.end,
      isJson: false,
      hasTemplateSyntax: false,
    };
  const bodyStart = withSeparator ? 0 : separator.end;
  const parseStart = text.charCodeAt(bodyStart) === 0xfeff ? bodyStart + 1 : bodyStart;
  const { root, error, end, sawTemplateExpression } = parseYaml(/[\r\n]$/.test(text) ? text : `${text}\n`, parseStart);
  return {
    roots: root === undefined ? [] : [root],
    error,
    parseEndOffset: end,
    isJson: false,
    hasTemplateSyntax: sawTemplateExpression,
  };
}

export interface EvaluatedTree {
  readonly node: YamlNode;
  readonly value: Value;
  readonly overriddenKeys: readonly OverriddenDuplicateKey[];
}

/** Evaluates a document's trees. Returns the error instead if the parse or the evaluation fails. */
export function evaluateTrees({
  roots,
  error,
}: Pick<DocumentSyntaxTrees, "roots" | "error">): readonly EvaluatedTree[] | YamlError {
  try {
    return error ?? roots.map((node) => ({ node, ...evaluateYaml(node) }));
  } catch (thrownError) {
    if (thrownError instanceof YamlError) return thrownError;
    throw thrownError;
  }
}

/** Parses consecutive JSON values up to the first error. */
export function readJsonStream(text: string): DocumentSyntaxTrees {
  const roots: YamlNode[] = [];
  let end = 0;
  try {
    for (;;) {
      const { root, end: valueEnd } = parseJsonTree(text, end);
      if (root === undefined)
        return { roots, error: undefined, parseEndOffset: valueEnd, isJson: true, hasTemplateSyntax: false };
      roots.push(root);
      end = valueEnd;
    }
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    return { roots, error, parseEndOffset: end, isJson: true, hasTemplateSyntax: false };
  }
}

/**
 * Finds the end of a leading `---` line (0 if there is none). Reports a problem if anything but a comment follows the
 * dashes.
 */
export function findSeparatorLine(text: string): { readonly end: number; readonly problem: YamlError | undefined } {
  if (!text.startsWith("---")) return { end: 0, problem: undefined };
  const lineFeedOffset = text.indexOf("\n");
  const end = lineFeedOffset < 0 ? text.length : lineFeedOffset + 1;
  const start = 3 + text.slice(3, end).search(nonBlankPattern);
  if (start < 3 || text[start] === "#") return { end, problem: undefined };
  let lastNonBlankOffset = end - 1;
  while (!nonBlankPattern.test(text.charAt(lastNonBlankOffset))) lastNonBlankOffset--;
  return {
    end,
    problem: new YamlError(
      "syntax",
      "only a comment may follow --- on its line: kubectl refuses the file",
      start,
      lastNonBlankOffset + 1,
    ),
  };
}

/** Matches a character that Go does not treat as whitespace. */
const nonBlankPattern = /[^\s\x85]|\ufeff/;
