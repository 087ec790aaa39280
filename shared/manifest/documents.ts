/**
 * Splits a file into documents and parses each as kubectl does: as one YAML tree or a stream of JSON values.
 * Invariant: the documents cover the text without gaps; each but the first starts with its separator line.
 * Counterpart in Go: apimachinery YAMLReader and YAMLOrJSONDecoder.
 */
import { YamlError, type YamlNode } from "../yaml/node.ts";
import { looksLikeJson, parseJsonTree } from "../yaml/parseJson.ts";
import { parseYaml } from "../yaml/parseYaml.ts";

export interface DocumentText {
  /** Offset in the file. */
  readonly start: number;
  readonly text: string;
}

/** Splits a text as kubectl does, at every line that starts with `---`, whatever follows. An empty text has no documents. */
export function splitDocuments(text: string): DocumentText[] {
  return findDocumentStarts(text).map((start, index, starts) => ({ start, text: copyDocumentText(text, start, starts[index + 1]) }));
}

/** The start offset of each document. */
export function findDocumentStarts(text: string): number[] {
  const starts: number[] = [];
  let start = 0;
  while (start < text.length) {
    starts.push(start);
    const separator = text.indexOf("\n---", start);
    start = separator < 0 ? text.length : separator + 1;
  }
  return starts;
}

/** Copies one document's text. A plain slice would keep the whole file in memory; concatenating and slicing again forces a copy. */
export function copyDocumentText(text: string, start: number, end?: number): string {
  return ` ${text.slice(start, end)}`.slice(1);
}

/** The parse result of one document. */
export interface DocumentTrees {
  /** The roots, in text order. */
  readonly roots: readonly YamlNode[];
  readonly error: YamlError | undefined;
  /** The offset at which parsing stopped. The rest is ignored or contains the error. */
  readonly end: number;
  readonly json: boolean;
  readonly sawTemplate: boolean;
}

/**
 * Parses a document, treating its last line as terminated. `withSeparator`: kubectl also parses the leading separator line as YAML, which
 * matters only for `---#comment`.
 */
export function readTrees(text: string, withSeparator = false): DocumentTrees {
  if (looksLikeJson(text)) {
    const json = readJsonStream(text);
    if (json.roots.length > 1 || (json.roots.length === 1 && json.error === undefined)) return json;
  }
  const separator = findSeparatorLine(text);
  if (separator.problem !== undefined) return { roots: [], error: separator.problem, end: separator.end, json: false, sawTemplate: false };
  const bodyStart = withSeparator ? 0 : separator.end;
  const from = text.charCodeAt(bodyStart) === 0xfeff ? bodyStart + 1 : bodyStart;
  const { root, error, end, sawTemplate } = parseYaml(/[\r\n]$/.test(text) ? text : `${text}\n`, from);
  return { roots: root === undefined ? [] : [root], error, end, json: false, sawTemplate };
}

/** Parses consecutive JSON values up to the first error. */
export function readJsonStream(text: string): DocumentTrees {
  const roots: YamlNode[] = [];
  let end = 0;
  try {
    for (;;) {
      const { root, end: next } = parseJsonTree(text, end);
      if (root === undefined) return { roots, error: undefined, end: next, json: true, sawTemplate: false };
      roots.push(root);
      end = next;
    }
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
    return { roots, error, end, json: true, sawTemplate: false };
  }
}

/** The `---` line at the start of a text, if there is one: only a comment may follow the dashes. */
export function findSeparatorLine(text: string): { readonly end: number; readonly problem: YamlError | undefined } {
  if (!text.startsWith("---")) return { end: 0, problem: undefined };
  const lineFeed = text.indexOf("\n");
  const end = lineFeed < 0 ? text.length : lineFeed + 1;
  const start = 3 + text.slice(3, end).search(notBlank);
  if (start < 3 || text[start] === "#") return { end, problem: undefined };
  let last = end - 1;
  while (!notBlank.test(text.charAt(last))) last--;
  return { end, problem: new YamlError("syntax", "only a comment may follow --- on its line: kubectl refuses the file", start, last + 1) };
}

/** Matches a character that Go does not treat as whitespace. */
const notBlank = /[^\s\x85]|\ufeff/;
