/**
 * A strict JSON pull parser. It can skip a value unparsed, and read an object key by key, so that a repeated key is not
 * lost. Invariant: the parser throws only JsonError, which every public function of the fieldpath module returns as a
 * problem. Counterpart in Go: json-iterator, with which structured-merge-diff reads FieldsV1; encoding/json for
 * everything else.
 */
import { internKey } from "./internKey.ts";
import { maxNestingDepth, type Value, type ValueList, type ValueMap } from "./value.ts";

/** Thrown for malformed JSON and caught by the module's public functions. */
export class JsonError extends Error {}

/**
 * The error message for JSON with too many values. Their number is limited because a tiny value takes a hundred times
 * its text size in memory.
 */
export const tooManyValuesMessage = "more values than are read";

/** Truncates untrusted text for an error message. */
export function truncateForMessage(text: string): string {
  return text.length > 80 ? `${text.slice(0, 60)}…` : text;
}

/**
 * How numbers are read: `exact` keeps int64 apart from float64; `float` makes all of them float64, as a decoded
 * FieldsV1 has them.
 */
export type NumberMode = "exact" | "float";

/**
 * How strings are read: `slices` are substrings, which keep the whole input text in memory; `copies` are independent of
 * it, but a little slower.
 */
export type StringMode = "slices" | "copies";

export class JsonReader {
  readonly #text: string;
  readonly #numberMode: NumberMode;
  readonly #stringMode: StringMode;
  #offset = 0;
  #depth = 0;
  /** The number of values that may still be read. */
  #remainingValueCount: number;
  /** The cached offset of the next backslash or control character; stale once the reader has passed it. */
  #nextSpecialCharOffset = -1;

  constructor(
    text: string,
    numberMode: NumberMode,
    stringMode: StringMode = "slices",
    maxValues: number = Number.POSITIVE_INFINITY,
  ) {
    // Lone surrogates become U+FFFD, as in Go.
    this.#text = text.toWellFormed();
    this.#numberMode = numberMode;
    this.#stringMode = stringMode;
    this.#remainingValueCount = maxValues;
  }

  /** Reads the next value. */
  readValue(): Value {
    if (--this.#remainingValueCount < 0) throw new JsonError(tooManyValuesMessage);
    switch (this.#peekCharCode()) {
      case 0x7b:
        return this.#readMap();
      case 0x5b:
        return this.#readList();
      case 0x22:
        return this.#readString();
      case 0x74:
        this.#expectKeyword("true");
        return true;
      case 0x66:
        this.#expectKeyword("false");
        return false;
      case 0x6e:
        this.#expectKeyword("null");
        return null;
      default:
        return this.#readNumber();
    }
  }

  isAtObject(): boolean {
    return this.#peekCharCode() === 0x7b;
  }

  /** Skips the next value and returns its source text. An object or array is only checked for balanced brackets. */
  skipValue(): string {
    const firstCharCode = this.#peekCharCode();
    const start = this.#offset;
    if (firstCharCode !== 0x7b && firstCharCode !== 0x5b) this.readValue();
    else if (--this.#remainingValueCount < 0) throw new JsonError(tooManyValuesMessage);
    else this.#skipCollection();
    return this.#text.slice(start, this.#offset);
  }

  #skipCollection(): void {
    let depth = 0;
    for (;;) {
      const code = this.#text.charCodeAt(this.#offset);
      if (code === 0x7b || code === 0x5b) depth++;
      else if (code === 0x7d || code === 0x5d) depth--;
      else if (code === 0x22) this.#offset = this.#findClosingQuote(this.#offset + 1);
      else if (Number.isNaN(code)) throw this.#createUnexpectedCharError();
      this.#offset++;
      if (depth === 0) return;
      skipToBracketPattern.lastIndex = this.#offset;
      skipToBracketPattern.test(this.#text);
      this.#offset = skipToBracketPattern.lastIndex;
    }
  }

  /** The offset of the quote that ends the string whose content begins at `start`. */
  #findClosingQuote(start: number): number {
    for (let end = this.#text.indexOf('"', start); end >= 0; end = this.#text.indexOf('"', end + 1)) {
      let backslashCount = 0;
      while (this.#text.charCodeAt(end - 1 - backslashCount) === 0x5c) backslashCount++;
      if (backslashCount % 2 === 0) return end;
    }
    throw new JsonError(`unterminated string at offset ${start - 1}`);
  }

  /** Enters an object and reads its first key. If it is empty, consumes it and returns undefined. */
  readFirstKey(): string | undefined {
    this.#enterCollection(0x7b);
    if (this.#peekCharCode() !== 0x7d) return this.#readKey();
    this.#offset++;
    this.#depth--;
    return undefined;
  }

  /** Reads the next key after a value. At the end of the object, consumes the brace and returns undefined. */
  readNextKey(): string | undefined {
    return this.#advanceToNextEntry(0x7d) ? this.#readKey() : undefined;
  }

  /** Consumes `null` if it comes next. */
  skipNull(): boolean {
    return this.#peekCharCode() === 0x6e && this.readValue() === null;
  }

  /** Throws unless only whitespace remains in the input. */
  expectEnd(): void {
    if (!Number.isNaN(this.#peekCharCode()))
      throw new JsonError(`unexpected data after the JSON value at offset ${this.#offset}`);
  }

  /** Skips whitespace and returns the next character's code without consuming it; NaN at the end of the input. */
  #peekCharCode(): number {
    for (;;) {
      const code = this.#text.charCodeAt(this.#offset);
      if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) return code;
      this.#offset++;
    }
  }

  #readMap(): ValueMap {
    const map = new Map<string, Value>();
    for (let key = this.readFirstKey(); key !== undefined; key = this.readNextKey()) map.set(key, this.readValue());
    return map;
  }

  #readKey(): string {
    if (this.#peekCharCode() !== 0x22) throw this.#createUnexpectedCharError();
    const key = internKey(this.#readString());
    this.#expectChar(0x3a);
    return key;
  }

  #readList(): ValueList {
    const list: Value[] = [];
    this.#enterCollection(0x5b);
    if (this.#peekCharCode() === 0x5d) {
      this.#offset++;
      this.#depth--;
      return list;
    }
    do list.push(this.readValue());
    while (this.#advanceToNextEntry(0x5d));
    return list;
  }

  #enterCollection(bracket: number): void {
    this.#expectChar(bracket);
    if (++this.#depth > maxNestingDepth)
      throw new JsonError(`nested deeper than ${maxNestingDepth} levels at offset ${this.#offset}`);
  }

  /** Consumes `,` or the closing bracket, and returns whether another entry follows. */
  #advanceToNextEntry(closingBracket: number): boolean {
    const code = this.#peekCharCode();
    if (code !== 0x2c && code !== closingBracket) throw this.#createUnexpectedCharError();
    this.#offset++;
    if (code === closingBracket) this.#depth--;
    return code !== closingBracket;
  }

  #expectChar(code: number): void {
    if (this.#peekCharCode() !== code) throw this.#createUnexpectedCharError();
    this.#offset++;
  }

  #expectKeyword(keyword: string): void {
    this.#peekCharCode();
    if (!this.#text.startsWith(keyword, this.#offset)) throw this.#createUnexpectedCharError();
    this.#offset += keyword.length;
  }

  /** Reads a string. Most have no escapes, and `indexOf` finds the closing quote much faster than a loop. */
  #readString(): string {
    const text = this.#text;
    const start = this.#offset + 1;
    const end = text.indexOf('"', start);
    if (this.#nextSpecialCharOffset < start) this.#nextSpecialCharOffset = findSpecialCharOffset(text, start);
    if (end < 0 || this.#nextSpecialCharOffset < end) return this.#readStringWithEscapes(start);
    this.#offset = end + 1;
    if (this.#stringMode === "slices" || end - start < minSlicedStringLength) return text.slice(start, end);
    return JSON.parse(text.slice(start - 1, end + 1)) as string;
  }

  /** Reads a string that contains backslash escapes or control characters. */
  #readStringWithEscapes(start: number): string {
    const text = this.#text;
    if (this.#numberMode === "exact") {
      this.#offset = this.#findClosingQuote(start) + 1;
      const quotedText = text.slice(start - 1, this.#offset);
      if (!controlCharPattern.test(quotedText)) return this.#unescape(quotedText);
    }
    let hasSeenEscape = false;
    let hasControlChars = false;
    for (let i = start; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code === 0x22) {
        this.#offset = i + 1;
        const quotedText = text.slice(start - 1, i + 1);
        return this.#unescape(
          hasControlChars
            ? quotedText.replace(/\p{Cc}/gu, (control) => JSON.stringify(control).slice(1, -1))
            : quotedText,
        );
      }
      // json-iterator, which reads FieldsV1 in Go, looks for raw control characters only up to the first escape.
      if (code < 0x20) {
        if (!hasSeenEscape || this.#numberMode !== "float") break;
        hasControlChars = true;
      }
      if (code === 0x5c) {
        hasSeenEscape = true;
        i++;
      }
    }
    throw new JsonError(`unterminated string at offset ${start - 1}`);
  }

  #unescape(quotedText: string): string {
    const text =
      this.#numberMode === "float" && /\\ud[89a-f]/i.test(quotedText)
        ? replaceBrokenSurrogates(quotedText)
        : quotedText;
    try {
      return (JSON.parse(text) as string).toWellFormed();
    } catch {
      throw new JsonError(`bad escape in the string before offset ${this.#offset}`);
    }
  }

  #readNumber(): number | bigint {
    numberPattern.lastIndex = this.#offset;
    if (!numberPattern.test(this.#text)) throw this.#createUnexpectedCharError();
    const text = this.#text.slice(this.#offset, numberPattern.lastIndex);
    this.#offset = numberPattern.lastIndex;
    const number = Number(text);
    if (!Number.isFinite(number)) throw new JsonError(`number ${truncateForMessage(text)} is out of range`);
    if (this.#numberMode === "float") return number;
    if (Number.isSafeInteger(number)) return text === "-0" ? 0 : number;
    if (/[.eE]/.test(text)) return number;
    const integer = BigInt(text);
    return BigInt.asIntN(64, integer) === integer ? integer : number;
  }

  #createUnexpectedCharError(): JsonError {
    const codePoint = this.#text.codePointAt(this.#offset);
    const description = codePoint === undefined ? "end of text" : JSON.stringify(String.fromCodePoint(codePoint));
    return new JsonError(`unexpected ${description} at offset ${this.#offset}`);
  }
}

/** The shortest substring that V8 slices instead of copying. */
const minSlicedStringLength = 13;

/**
 * Replaces invalid surrogate escapes with U+FFFD as Go's json-iterator does: it consumes a surrogate together with the
 * following escape, even if they are not a valid pair.
 */
function replaceBrokenSurrogates(quotedText: string): string {
  return quotedText.replace(escapePattern, (escapeText: string, firstHex: string | undefined, secondHex: string) => {
    if (firstHex === undefined || (/^d[89ab]/i.test(firstHex) && /^d[c-f]/i.test(secondHex))) return escapeText;
    return `\\ufffd\\u${/^d[89a-f]/i.test(secondHex) ? "fffd" : secondHex}`;
  });
}

/**
 * Matches the text up to the next bracket, or up to the next string that contains an escape. The repetition is limited
 * to 64, because each repetition uses stack space in the regex engine.
 */
const skipToBracketPattern = /(?:[^"[\]{}]+|"[^"\\]*"){0,64}/y;
const controlCharPattern = /[^ -\uffff]/;
const escapePattern = /\\(?:u(d[89a-f][\da-f]{2})\\u([\da-f]{4})|.)/gis;
const numberPattern = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?(?![\w.])/y;

/** The offset of the first backslash or control character from `start`, or the text's length. */
function findSpecialCharOffset(text: string, start: number): number {
  specialCharPattern.lastIndex = start;
  return specialCharPattern.test(text) ? specialCharPattern.lastIndex - 1 : text.length;
}

/** Matches a backslash or a control character. */
const specialCharPattern = /[^ -[\]-\uffff]/g;
