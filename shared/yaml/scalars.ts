/**
 * Reads plain, quoted and block scalars, from their first character on.
 * Invariant: a scalar's text is what go-yaml v2 makes of it: folding, escapes, and what it refuses (`\/`, surrogate escapes, tabs as indentation).
 * Counterpart in Go: go-yaml v2 scannerc.go.
 */
import { type Cursor, endOfLine, hash, isBlank, isBlankOrEnd, isBreak, isBreakOrEnd, isDigit, space, tab } from "./cursor.ts";
import { YamlError } from "./node.ts";

export interface ScannedScalar {
  readonly text: string;
  readonly end: number;
  /** The scalar ended on a later line, so that a new key may follow. */
  readonly onNewLine: boolean;
}

/** Scans a plain scalar. In block context, continuation lines must be indented to at least `minColumn`. */
export function scanPlain(at: Cursor, minColumn: number, inFlow: boolean): ScannedScalar {
  const start = at.pos;
  let text = "";
  let end = start;
  let gap: Gap = noGap;
  while (!at.atDocumentMarker() && at.peek() !== hash) {
    const from = at.pos;
    skipPlainWord(at, inFlow);
    if (at.pos > from) {
      text += gap.text + at.text.slice(from, at.pos);
      end = at.pos;
      gap = noGap;
    }
    if (!isBlank(at.peek()) && !isBreak(at.peek())) break;
    gap = skipGap(at, false, minColumn);
    if (!inFlow && at.column < minColumn) break;
  }
  return { text, end, onNewLine: gap.broken };
}

/** A quoted scalar, from its opening to its closing quote. */
export function scanQuoted(at: Cursor): ScannedScalar {
  const start = at.pos;
  const quote = at.peek();
  const double = quote === 0x22;
  at.pos++;
  let text = "";
  for (;;) {
    if (at.atDocumentMarker()) throw new YamlError("syntax", "a quoted string is cut by a document marker", at.pos, at.pos + 3);
    if (at.peek() === 0) throw new YamlError("syntax", "this quoted string has no closing quote", start, endOfLine(at.text, start));
    let broken = false;
    let from = at.pos;
    for (let code = at.peek(); !isBlankOrEnd(code); code = at.peek()) {
      if (code === quote && (double || at.peek(1) !== quote)) break;
      if (code === quote) {
        text += `${at.text.slice(from, at.pos)}'`;
        at.pos += 2;
        from = at.pos;
      } else if (double && code === 0x5c) {
        text += at.text.slice(from, at.pos);
        if (isBreak(at.peek(1))) {
          at.pos++;
          at.takeBreak();
          broken = true;
        } else text += takeEscape(at);
        from = at.pos;
        if (broken) break;
      } else at.pos++;
    }
    text += at.text.slice(from, at.pos);
    if (at.peek() === quote) break;
    text += skipGap(at, broken, 0).text;
  }
  at.pos++;
  return { text, end: at.pos, onNewLine: false };
}

interface Gap {
  /** The folded form of the whitespace between two words. */
  readonly text: string;
  readonly broken: boolean;
}

const noGap: Gap = { text: "", broken: false };

/** Skips blanks and line breaks: one line break is a space, further ones stay. `broken`: an escaped line break came before. */
function skipGap(at: Cursor, broken: boolean, minColumn: number): Gap {
  const from = at.pos;
  let first = broken ? "" : undefined;
  let further = "";
  for (let code = at.peek(); ; code = at.peek()) {
    if (isBlank(code)) {
      if (code === tab && first !== undefined && at.column < minColumn)
        throw new YamlError("syntax", "a tab stands where only spaces may indent", at.pos, at.pos + 1);
      at.pos++;
    } else if (isBreak(code)) {
      const taken = at.takeBreak();
      if (first === undefined) first = taken;
      else further += taken;
    } else break;
  }
  if (first === undefined) return { text: at.text.slice(from, at.pos), broken: false };
  return { text: first === "\n" ? further || " " : first + further, broken: true };
}

function skipPlainWord(at: Cursor, inFlow: boolean): void {
  for (let code = at.peek(); !isBlankOrEnd(code); code = at.peek()) {
    if (code === 0x3a && isBlankOrEnd(at.peek(1))) return;
    if (inFlow && (code === 0x2c || code === 0x3f || code === 0x5b || code === 0x5d || code === 0x7b || code === 0x7d)) return;
    at.pos++;
  }
}

const simpleEscapes: ReadonlyMap<string, string> = new Map(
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
const escapeLengths: ReadonlyMap<string, number> = new Map([
  ["x", 2],
  ["u", 4],
  ["U", 8],
]);

function takeEscape(at: Cursor): string {
  const start = at.pos;
  const letter = at.text.charAt(start + 1);
  const simple = simpleEscapes.get(letter);
  const length = escapeLengths.get(letter) ?? 0;
  at.pos += 2 + length;
  if (simple !== undefined) return simple;
  const digits = at.text.slice(start + 2, at.pos);
  const code = /^[0-9A-Fa-f]+$/.test(digits) && digits.length === length ? Number.parseInt(digits, 16) : Number.NaN;
  if (length > 0 && code <= 0x10ffff && (code < 0xd800 || code > 0xdfff)) return String.fromCodePoint(code);
  const written = at.text.slice(start, length > 0 ? at.pos : start + 2);
  throw new YamlError("syntax", "this is no escape that kubectl knows", start, start + written.length);
}

/**
 * A block scalar (`|`, `>`) within a block whose keys or dashes are at `parentColumn`. It ends with its last line of content, which with
 * `+` may be blank.
 */
export function scanBlock(at: Cursor, parentColumn: number): ScannedScalar {
  const literal = at.peek() === 0x7c;
  const { chomp, indentation } = scanBlockHeader(at);
  let end = at.pos;
  if (isBreak(at.peek())) at.takeBreak();
  let column = indentation === 0 ? 0 : Math.max(parentColumn, 0) + indentation;
  let blankLines = skipBlankLines(at, column);
  if (column === 0) column = Math.max(blankLines.column, parentColumn + 1, 1);

  let text = "";
  let lastBreak = "";
  let afterIndented = false;
  while (at.column === column && at.peek() !== 0) {
    const indented = isBlank(at.peek());
    const folds = !literal && !afterIndented && !indented && lastBreak === "\n";
    text += (folds ? (blankLines.breaks === "" ? " " : "") : lastBreak) + blankLines.breaks;
    afterIndented = indented;
    const from = at.pos;
    at.skipToBreak();
    text += at.text.slice(from, at.pos);
    end = at.pos;
    lastBreak = isBreak(at.peek()) ? at.takeBreak() : "";
    blankLines = skipBlankLines(at, column);
  }
  if (chomp !== "strip") text += lastBreak;
  if (chomp === "keep") {
    text += blankLines.breaks;
    if (blankLines.breaks !== "") end = blankLines.end;
  }
  return { text, end, onNewLine: true };
}

function scanBlockHeader(at: Cursor): { readonly chomp: "clip" | "strip" | "keep"; readonly indentation: number } {
  const start = at.pos++;
  let chomp: "clip" | "strip" | "keep" = "clip";
  let indentation = 0;
  const takeChomp = (): boolean => {
    const code = at.peek();
    if (code !== 0x2b && code !== 0x2d) return false;
    chomp = code === 0x2b ? "keep" : "strip";
    at.pos++;
    return true;
  };
  const chomped = takeChomp();
  if (isDigit(at.peek())) {
    indentation = at.peek() - 0x30;
    if (indentation === 0) throw new YamlError("syntax", "an indentation of 0 is not allowed here", start, at.pos + 1);
    at.pos++;
    if (!chomped) takeChomp();
  }
  while (isBlank(at.peek())) at.pos++;
  if (at.peek() === hash) at.skipToBreak();
  if (!isBreakOrEnd(at.peek())) throw new YamlError("syntax", "only a comment may follow here", at.pos, endOfLine(at.text, at.pos));
  return { chomp, indentation };
}

/** Skips blank lines and indentation up to `column`, or up to the first content if `column` is 0 (not yet known). */
function skipBlankLines(at: Cursor, column: number): { readonly breaks: string; readonly column: number; readonly end: number } {
  let breaks = "";
  let widest = 0;
  let end = at.pos;
  for (;;) {
    while ((column === 0 || at.column < column) && at.peek() === space) at.pos++;
    widest = Math.max(widest, at.column);
    if ((column === 0 || at.column < column) && at.peek() === tab)
      throw new YamlError("syntax", "a tab stands where only spaces may indent", at.pos, at.pos + 1);
    if (!isBreak(at.peek())) return { breaks, column: widest, end };
    end = at.pos;
    breaks += at.takeBreak();
  }
}
