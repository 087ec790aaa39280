/** Reads the lines of a text of unknown syntax: how far each is indented, and which key it starts with. */

import { isReadable } from "./settingValues.ts";

/** Columns count from the start of the line. */
export interface TextLine {
  /** Without the white space at its end. */
  readonly text: string;
  /** Where the line starts in the whole text. */
  readonly offset: number;
  readonly indentation: number;
  /** Whether it starts with the dash of a list's item. */
  readonly isItem: boolean;
  /** The column after the indentation and the dash. */
  readonly contentStart: number;
  readonly key: string | undefined;
  /** The column after the key and its separator. Without a key, it is `contentStart`. */
  readonly valueStart: number;
}

/** The first group of each is the key. */
const keyPatterns: readonly RegExp[] = [
  // YAML and JSON: `key: value`, `"key": value`
  /^["']?([\w./-]{1,200})["']?:(?: +|$)/,
  // INI and shells: `key = value`, `export KEY=value`. An "=" that ends a word is the padding of base64.
  /^(?:export )?["']?([\w./-]{1,200})["']?(?: {0,40}=(?![=>]|$) *| {1,40}=$)/,
  // A block in braces: `key {`
  /^["']?([\w./-]{1,200})["']? (?=\{$)/,
  // XML: `<key>`, `</key>`
  /^<\/?([\w.:-]{1,200})>/,
  // A section: `[key]`
  /^\[([\w. -]{1,200})\]$/,
];

/** Lists the lines that are not blank. */
export function readTextLines(text: string): readonly TextLine[] {
  return [...text.matchAll(/[^\n]+/g)].flatMap(({ 0: line, index }) =>
    line.trim() === "" ? [] : readLine(line.trimEnd(), index),
  );
}

function readLine(text: string, offset: number): TextLine {
  const indentation = text.search(/\S/);
  const dash = /^- +/.exec(text.slice(indentation))?.[0] ?? "";
  const contentStart = indentation + dash.length;
  const content = text.slice(contentStart);
  const [keyAndSeparator = "", key] = keyPatterns.find((pattern) => pattern.test(content))?.exec(content) ?? [];
  const start = { text, offset, indentation, isItem: dash !== "", contentStart };
  return key !== undefined && isReadableKey(key)
    ? { ...start, key, valueStart: contentStart + keyAndSeparator.length }
    : { ...start, key: undefined, valueStart: contentStart };
}

/** A key that is not readable may be the secret itself. A number at its end only counts things, as in `token1`. */
function isReadableKey(key: string): boolean {
  return isReadable(key.replace(/(?<=[a-z])\d{1,2}(?![a-z\d])/gi, ""));
}

/** Whether a text has several lines, and one of them a key. */
export function hasKeyedLines(text: string): boolean {
  const lines = readTextLines(text);
  return lines.length > 1 && lines.some(({ key }) => key !== undefined);
}
