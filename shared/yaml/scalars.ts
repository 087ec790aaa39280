/**
 * Scans plain, quoted and block scalars. Each function starts at the scalar's first character.
 * Invariant: folding and escapes give the same text as in go-yaml v2, and the same input is rejected (`\/`, surrogate
 * escapes, tabs as indentation).
 * Counterpart in Go: go-yaml v2 scannerc.go.
 */
import {
  type Cursor,
  findLineEnd,
  hashSignCode,
  isDigit,
  isLineBreak,
  isLineBreakOrEnd,
  isSpaceOrTab,
  isWhitespaceOrEnd,
  isWordCharacter,
  spaceCode,
  tabCode,
} from "./cursor.ts";
import { YamlError } from "./node.ts";

export interface ScannedScalar {
  readonly text: string;
  readonly end: number;
  /** Whether scanning the scalar moved past a line break, so that a new key may follow. */
  readonly endsOnNewLine: boolean;
}

/** Scans a plain scalar. In block context, continuation lines must be indented to at least `minColumn`. */
export function scanPlainScalar(cursor: Cursor, minColumn: number, inFlow: boolean): ScannedScalar {
  const start = cursor.pos;
  let text = "";
  let end = start;
  let gap: FoldedWhitespace = noWhitespace;
  while (!cursor.isAtDocumentMarker() && cursor.peek() !== hashSignCode) {
    const wordStart = cursor.pos;
    skipPlainWord(cursor, inFlow);
    if (cursor.pos > wordStart) {
      text += gap.text + cursor.text.slice(wordStart, cursor.pos);
      end = cursor.pos;
      gap = noWhitespace;
    }
    if (!isSpaceOrTab(cursor.peek()) && !isLineBreak(cursor.peek())) break;
    gap = scanWhitespace(cursor, false, minColumn);
    if (!inFlow && cursor.column < minColumn) break;
  }
  return { text, end, endsOnNewLine: gap.hasLineBreak };
}

/** A quoted scalar, from its opening to its closing quote. */
export function scanQuotedScalar(cursor: Cursor): ScannedScalar {
  const start = cursor.pos;
  const quote = cursor.peek();
  const isDoubleQuoted = quote === 0x22;
  cursor.pos++;
  let text = "";
  for (;;) {
    if (cursor.isAtDocumentMarker())
      throw new YamlError("syntax", "unexpected document marker inside a quoted string", cursor.pos, cursor.pos + 3);
    if (cursor.peek() === 0)
      throw new YamlError("syntax", "this quoted string has no closing quote", start, findLineEnd(cursor.text, start));
    let hasEscapedBreak = false;
    let chunkStart = cursor.pos;
    for (let code = cursor.peek(); !isWhitespaceOrEnd(code) || isSpaceBeforeWord(cursor, code); code = cursor.peek()) {
      if (code === quote && (isDoubleQuoted || cursor.peek(1) !== quote)) break;
      if (code === quote) {
        text += `${cursor.text.slice(chunkStart, cursor.pos)}'`;
        cursor.pos += 2;
        chunkStart = cursor.pos;
      } else if (isDoubleQuoted && code === 0x5c) {
        text += cursor.text.slice(chunkStart, cursor.pos);
        if (isLineBreak(cursor.peek(1))) {
          cursor.pos++;
          cursor.consumeLineBreak();
          hasEscapedBreak = true;
        } else text += consumeEscape(cursor);
        chunkStart = cursor.pos;
        if (hasEscapedBreak) break;
      } else cursor.pos++;
    }
    text += cursor.text.slice(chunkStart, cursor.pos);
    if (cursor.peek() === quote) break;
    text += scanWhitespace(cursor, hasEscapedBreak, 0).text;
  }
  cursor.pos++;
  return { text, end: cursor.pos, endsOnNewLine: false };
}

interface FoldedWhitespace {
  /** The folded form of the whitespace between two words. */
  readonly text: string;
  readonly hasLineBreak: boolean;
}

const noWhitespace: FoldedWhitespace = { text: "", hasLineBreak: false };

/**
 * Consumes the whitespace between two words of a scalar and folds it: a single line break becomes a space, and further
 * line breaks are kept.
 */
function scanWhitespace(cursor: Cursor, followsEscapedBreak: boolean, minColumn: number): FoldedWhitespace {
  const start = cursor.pos;
  let firstBreak = followsEscapedBreak ? "" : undefined;
  let furtherBreaks = "";
  for (let code = cursor.peek(); ; code = cursor.peek()) {
    if (isSpaceOrTab(code)) {
      if (code === tabCode && firstBreak !== undefined && cursor.column < minColumn)
        throw new YamlError("syntax", "tabs are not allowed in indentation", cursor.pos, cursor.pos + 1);
      cursor.pos++;
    } else if (isLineBreak(code)) {
      const lineBreak = cursor.consumeLineBreak();
      if (firstBreak === undefined) firstBreak = lineBreak;
      else furtherBreaks += lineBreak;
    } else break;
  }
  if (firstBreak === undefined) return { text: cursor.text.slice(start, cursor.pos), hasLineBreak: false };
  return { text: firstBreak === "\n" ? furtherBreaks || " " : firstBreak + furtherBreaks, hasLineBreak: true };
}

/** A single space before a word needs no folding, so a sentence is copied as one piece. */
function isSpaceBeforeWord(cursor: Cursor, code: number): boolean {
  return code === spaceCode && isWordCharacter(cursor.peek(1));
}

function skipPlainWord(cursor: Cursor, inFlow: boolean): void {
  for (let code = cursor.peek(); !isWhitespaceOrEnd(code) || isSpaceBeforeWord(cursor, code); code = cursor.peek()) {
    if (code === 0x3a && isWhitespaceOrEnd(cursor.peek(1))) return;
    if (inFlow && (code === 0x2c || code === 0x3f || code === 0x5b || code === 0x5d || code === 0x7b || code === 0x7d))
      return;
    cursor.pos++;
  }
}

const charactersByEscapeLetter: ReadonlyMap<string, string> = new Map(
  Object.entries({
    "0": "\0",
    a: "\x07",
    b: "\b",
    t: "\t",
    "\t": "\t",
    n: "\n",
    v: "\v",
    f: "\f",
    r: "\r",
    e: "\x1b",
    " ": " ",
    '"': '"',
    "'": "'",
    "\\": "\\",
    N: "\u0085",
    _: "\u00a0",
    L: "\u2028",
    P: "\u2029",
  }),
);
const hexDigitCountByEscape: ReadonlyMap<string, number> = new Map([
  ["x", 2],
  ["u", 4],
  ["U", 8],
]);

function consumeEscape(cursor: Cursor): string {
  const start = cursor.pos;
  const letter = cursor.text.charAt(start + 1);
  const simpleEscapeText = charactersByEscapeLetter.get(letter);
  const hexDigitCount = hexDigitCountByEscape.get(letter) ?? 0;
  cursor.pos += 2 + hexDigitCount;
  if (simpleEscapeText !== undefined) return simpleEscapeText;
  const digits = cursor.text.slice(start + 2, cursor.pos);
  const code =
    /^[0-9A-Fa-f]+$/.test(digits) && digits.length === hexDigitCount ? Number.parseInt(digits, 16) : Number.NaN;
  if (hexDigitCount > 0 && code <= 0x10ffff && (code < 0xd800 || code > 0xdfff)) return String.fromCodePoint(code);
  const escapeText = cursor.text.slice(start, hexDigitCount > 0 ? cursor.pos : start + 2);
  throw new YamlError("syntax", "invalid escape sequence", start, start + escapeText.length);
}

/**
 * Scans a block scalar (`|` or `>`) in a block whose keys or dashes are at `parentColumn`. The scalar ends with its
 * last content line, or with its last blank line if it has the `+` indicator.
 */
export function scanBlockScalar(cursor: Cursor, parentColumn: number): ScannedScalar {
  const isLiteral = cursor.peek() === 0x7c;
  const { chomp, indentation } = scanBlockScalarHeader(cursor);
  let end = cursor.pos;
  if (isLineBreak(cursor.peek())) cursor.consumeLineBreak();
  let column = indentation === 0 ? 0 : Math.max(parentColumn, 0) + indentation;
  let blankLines = skipBlankLines(cursor, column);
  if (column === 0) column = Math.max(blankLines.column, parentColumn + 1, 1);

  let text = "";
  let lastBreak = "";
  let wasPreviousIndented = false;
  while (cursor.column === column && cursor.peek() !== 0) {
    const isIndented = isSpaceOrTab(cursor.peek());
    const isFolded = !isLiteral && !wasPreviousIndented && !isIndented && lastBreak === "\n";
    text += (isFolded ? (blankLines.breaks === "" ? " " : "") : lastBreak) + blankLines.breaks;
    wasPreviousIndented = isIndented;
    const contentStart = cursor.pos;
    cursor.skipToLineBreak();
    text += cursor.text.slice(contentStart, cursor.pos);
    end = cursor.pos;
    lastBreak = isLineBreak(cursor.peek()) ? cursor.consumeLineBreak() : "";
    blankLines = skipBlankLines(cursor, column);
  }
  if (chomp !== "strip") text += lastBreak;
  if (chomp === "keep") {
    text += blankLines.breaks;
    if (blankLines.breaks !== "") end = blankLines.end;
  }
  return { text, end, endsOnNewLine: true };
}

function scanBlockScalarHeader(cursor: Cursor): {
  readonly chomp: "clip" | "strip" | "keep";
  readonly indentation: number;
} {
  const start = cursor.pos++;
  let chomp: "clip" | "strip" | "keep" = "clip";
  let indentation = 0;
  const consumeChompIndicator = (): boolean => {
    const code = cursor.peek();
    if (code !== 0x2b && code !== 0x2d) return false;
    chomp = code === 0x2b ? "keep" : "strip";
    cursor.pos++;
    return true;
  };
  const hasChompIndicator = consumeChompIndicator();
  if (isDigit(cursor.peek())) {
    indentation = cursor.peek() - 0x30;
    if (indentation === 0)
      throw new YamlError("syntax", "an indentation of 0 is not allowed here", start, cursor.pos + 1);
    cursor.pos++;
    if (!hasChompIndicator) consumeChompIndicator();
  }
  while (isSpaceOrTab(cursor.peek())) cursor.pos++;
  if (cursor.peek() === hashSignCode) cursor.skipToLineBreak();
  if (!isLineBreakOrEnd(cursor.peek()))
    throw new YamlError("syntax", "only a comment may follow here", cursor.pos, findLineEnd(cursor.text, cursor.pos));
  return { chomp, indentation };
}

/** Skips blank lines and indentation up to `column`, or up to the first content if `column` is 0 (not yet known). */
function skipBlankLines(
  cursor: Cursor,
  column: number,
): { readonly breaks: string; readonly column: number; readonly end: number } {
  let breaks = "";
  let maxColumn = 0;
  let end = cursor.pos;
  for (;;) {
    while ((column === 0 || cursor.column < column) && cursor.peek() === spaceCode) cursor.pos++;
    maxColumn = Math.max(maxColumn, cursor.column);
    if ((column === 0 || cursor.column < column) && cursor.peek() === tabCode)
      throw new YamlError("syntax", "tabs are not allowed in indentation", cursor.pos, cursor.pos + 1);
    if (!isLineBreak(cursor.peek())) return { breaks, column: maxColumn, end };
    end = cursor.pos;
    breaks += cursor.consumeLineBreak();
  }
}
