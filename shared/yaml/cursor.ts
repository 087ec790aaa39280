/**
 * A text cursor that tracks its column, and the character classes of YAML 1.1.
 * Counterpart in Go: go-yaml v2 yamlprivateh.go. The end of the text reads as character 0, which no valid text holds.
 */
export class Cursor {
  readonly text: string;
  pos: number;
  lineStart: number;

  constructor(text: string, pos: number) {
    this.text = text;
    this.pos = pos;
    this.lineStart = pos;
  }

  get column(): number {
    return this.pos - this.lineStart;
  }

  /** The character code at `distance` UTF-16 code units after the cursor; 0 past the end of the text. */
  peek(distance = 0): number {
    const offset = this.pos + distance;
    return offset < this.text.length ? this.text.charCodeAt(offset) : 0;
  }

  /** Consumes a line break and returns its normalized form: LS and PS unchanged, all others as LF. */
  consumeLineBreak(): string {
    const code = this.peek();
    this.pos += code === carriageReturn ? this.measureCarriageReturn() : 1;
    this.lineStart = this.pos;
    return code === lineSeparator ? "\u2028" : code === paragraphSeparator ? "\u2029" : "\n";
  }

  /**
   * The length of the line break that starts with the CR at the cursor. CR CR LF is one break, because kubectl first
   * splits the text into lines, which drops one CR before each LF.
   */
  private measureCarriageReturn(): number {
    if (this.peek(1) === lineFeed) return 2;
    return this.peek(1) === carriageReturn && this.peek(2) === lineFeed ? 3 : 1;
  }

  skipToLineBreak(): void {
    while (!isLineBreakOrEnd(this.peek())) this.pos++;
  }

  /** Whether the cursor is at a `---` or `...` document marker at the start of a line. */
  isAtDocumentMarker(): boolean {
    const code = this.peek();
    return (
      (code === dashCode || code === dotCode) &&
      this.column === 0 &&
      this.peek(1) === code &&
      this.peek(2) === code &&
      isWhitespaceOrEnd(this.peek(3))
    );
  }
}

export const tabCode = 0x09;
export const lineFeed = 0x0a;
export const carriageReturn = 0x0d;
export const spaceCode = 0x20;
export const hashSignCode = 0x23;
export const dashCode = 0x2d;
export const dotCode = 0x2e;
const unicodeNextLineCode = 0x85;
const lineSeparator = 0x2028;
const paragraphSeparator = 0x2029;

export function isLineBreak(code: number): boolean {
  return (
    code === lineFeed ||
    code === carriageReturn ||
    (code > 0x7f && (code === unicodeNextLineCode || code === lineSeparator || code === paragraphSeparator))
  );
}

export function isSpaceOrTab(code: number): boolean {
  return code === spaceCode || code === tabCode;
}

export function isLineBreakOrEnd(code: number): boolean {
  return code === 0 || isLineBreak(code);
}

/** Blank, line break or end of text. */
export function isWhitespaceOrEnd(code: number): boolean {
  return code === spaceCode || code === tabCode || code === 0 || isLineBreak(code);
}

export function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}

/** Whether a character may occur in an anchor name or tag handle: a letter, a digit, `_` or `-`. */
export function isWordCharacter(code: number): boolean {
  return (
    isDigit(code) ||
    (code >= 0x41 && code <= 0x5a) ||
    (code >= 0x61 && code <= 0x7a) ||
    code === 0x5f ||
    code === dashCode
  );
}

/** The offset of the next line break, or of the end of the text. */
export function findLineEnd(text: string, startOffset: number): number {
  let end = startOffset;
  while (end < text.length && !isLineBreak(text.charCodeAt(end))) end++;
  return end;
}

/** The offset of the first character that YAML forbids, or −1 if there is none. */
export function findForbiddenCharacter(text: string, startOffset: number): number {
  forbiddenCharacterPattern.lastIndex = startOffset;
  return forbiddenCharacterPattern.exec(text)?.index ?? -1;
}

const forbiddenCharacterPattern = /[^\t\n\r -~\x85\xa0-\ufffd]/g;
