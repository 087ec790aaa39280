/**
 * A strict JSON pull parser, so that FieldsV1, where a repeated key has a meaning, is read straight from text.
 * Invariant: it fails only by JsonError, which every public function of this module turns into a problem.
 * Counterpart in Go: json-iterator, with which structured-merge-diff reads FieldsV1; encoding/json for everything else.
 */
import { internKey } from "./internKey.ts";
import { maxDepth, type Value, type ValueList, type ValueMap } from "./value.ts";

/** Thrown for malformed JSON and caught by the module's public functions. */
export class JsonError extends Error {}

/** The error for exceeding the value limit, which exists because a tiny value takes a hundred times its text size in memory. */
export const tooManyValues = "more values than are read";

/** Truncates untrusted text for an error message. */
export function excerpt(text: string): string {
  return text.length > 80 ? `${text.slice(0, 60)}…` : text;
}

/** How numbers are read: `exact` keeps int64 apart from float64; `float` makes all of them float64, as a decoded FieldsV1 has them. */
export type NumberMode = "exact" | "float";

/** How strings are read: engines make `slices` of the text, which keep all of it in memory; `copies` don't, and take a little longer. */
export type StringMode = "slices" | "copies";

export class JsonReader {
  readonly #text: string;
  readonly #numbers: NumberMode;
  readonly #strings: StringMode;
  #at = 0;
  #depth = 0;
  /** The number of values that may still be read. */
  #left: number;
  /** The cached offset of the next backslash or control character; stale once the reader has passed it. */
  #special = -1;

  constructor(text: string, numbers: NumberMode, strings: StringMode = "slices", maxValues: number = Number.POSITIVE_INFINITY) {
    // Lone surrogates become U+FFFD, as in Go.
    this.#text = text.toWellFormed();
    this.#numbers = numbers;
    this.#strings = strings;
    this.#left = maxValues;
  }

  /** Reads the next value. */
  value(): Value {
    if (--this.#left < 0) throw new JsonError(tooManyValues);
    switch (this.#peek()) {
      case 0x7b:
        return this.#map();
      case 0x5b:
        return this.#list();
      case 0x22:
        return this.#string();
      case 0x74:
        this.#word("true");
        return true;
      case 0x66:
        this.#word("false");
        return false;
      case 0x6e:
        this.#word("null");
        return null;
      default:
        return this.#number();
    }
  }

  isAtObject(): boolean {
    return this.#peek() === 0x7b;
  }

  /** Consumes the next value and returns its text. Of a collection, only the balance of its brackets is checked. */
  skipValue(): string {
    const first = this.#peek();
    const start = this.#at;
    if (first !== 0x7b && first !== 0x5b) this.value();
    else if (--this.#left < 0) throw new JsonError(tooManyValues);
    else this.#skipCollection();
    return this.#text.slice(start, this.#at);
  }

  #skipCollection(): void {
    let depth = 0;
    for (;;) {
      const code = this.#text.charCodeAt(this.#at);
      if (code === 0x7b || code === 0x5b) depth++;
      else if (code === 0x7d || code === 0x5d) depth--;
      else if (code === 0x22) this.#at = this.#findClosingQuote(this.#at + 1);
      else if (Number.isNaN(code)) throw this.#unexpected();
      this.#at++;
      if (depth === 0) return;
      untilBracket.lastIndex = this.#at;
      untilBracket.test(this.#text);
      this.#at = untilBracket.lastIndex;
    }
  }

  /** The offset of the quote that ends the string whose content begins at `start`. */
  #findClosingQuote(start: number): number {
    for (let end = this.#text.indexOf('"', start); end >= 0; end = this.#text.indexOf('"', end + 1)) {
      let backslashes = 0;
      while (this.#text.charCodeAt(end - 1 - backslashes) === 0x5c) backslashes++;
      if (backslashes % 2 === 0) return end;
    }
    throw new JsonError(`unterminated string at offset ${start - 1}`);
  }

  /** Enters an object and reads its first key. If it is empty, consumes it and returns undefined. */
  firstKey(): string | undefined {
    this.#open(0x7b);
    if (this.#peek() !== 0x7d) return this.#key();
    this.#at++;
    this.#depth--;
    return undefined;
  }

  /** Reads the next key after a value. At the end of the object, consumes the brace and returns undefined. */
  nextKey(): string | undefined {
    return this.#another(0x7d) ? this.#key() : undefined;
  }

  /** Consumes `null` or `{}` if it comes next. */
  nothing(): boolean {
    const next = this.#peek();
    if (next === 0x6e) this.#word("null");
    else if (next === 0x7b && this.#depth < maxDepth && this.#text.charCodeAt(this.#at + 1) === 0x7d) this.#at += 2;
    else return false;
    return true;
  }

  /** The current offset. */
  get place(): number {
    return this.#at;
  }

  /** The text that was read since an offset. */
  textSince(place: number): string {
    return this.#text.slice(place, this.#at);
  }

  /** Consumes `text`, a previously parsed value, if it comes next. */
  repeats(text: string): boolean {
    if (!this.#text.startsWith(text, this.#at)) return false;
    this.#at += text.length;
    return true;
  }

  /** Nothing but white space may be left. */
  end(): void {
    if (!Number.isNaN(this.#peek())) throw new JsonError(`unexpected data after the JSON value at offset ${this.#at}`);
  }

  /** The code of the next character that is no white space; NaN at the end. */
  #peek(): number {
    for (;;) {
      const code = this.#text.charCodeAt(this.#at);
      if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) return code;
      this.#at++;
    }
  }

  #map(): ValueMap {
    const map = new Map<string, Value>();
    for (let key = this.firstKey(); key !== undefined; key = this.nextKey()) map.set(key, this.value());
    return map;
  }

  #key(): string {
    if (this.#peek() !== 0x22) throw this.#unexpected();
    const key = internKey(this.#string());
    this.#expect(0x3a);
    return key;
  }

  #list(): ValueList {
    const list: Value[] = [];
    this.#open(0x5b);
    if (this.#peek() === 0x5d) {
      this.#at++;
      this.#depth--;
      return list;
    }
    do list.push(this.value());
    while (this.#another(0x5d));
    return list;
  }

  #open(bracket: number): void {
    this.#expect(bracket);
    if (++this.#depth > maxDepth) throw new JsonError(`nested deeper than ${maxDepth} levels at offset ${this.#at}`);
  }

  /** Consumes `,` or the closing bracket, and returns whether another entry follows. */
  #another(close: number): boolean {
    const code = this.#peek();
    if (code !== 0x2c && code !== close) throw this.#unexpected();
    this.#at++;
    if (code === close) this.#depth--;
    return code !== close;
  }

  #expect(code: number): void {
    if (this.#peek() !== code) throw this.#unexpected();
    this.#at++;
  }

  #word(word: string): void {
    this.#peek();
    if (!this.#text.startsWith(word, this.#at)) throw this.#unexpected();
    this.#at += word.length;
  }

  /** Reads a string. Most have no escapes, and `indexOf` finds the closing quote much faster than a loop. */
  #string(): string {
    const text = this.#text;
    const start = this.#at + 1;
    const end = text.indexOf('"', start);
    if (this.#special < start) this.#special = placeOfSpecial(text, start);
    if (end < 0 || this.#special < end) return this.#specialString(start);
    this.#at = end + 1;
    if (this.#strings === "slices" || end - start < leastSlice) return text.slice(start, end);
    return JSON.parse(text.slice(start - 1, end + 1)) as string;
  }

  /** A string with escapes. */
  #specialString(start: number): string {
    const text = this.#text;
    if (this.#numbers === "exact") {
      this.#at = this.#findClosingQuote(start) + 1;
      const quoted = text.slice(start - 1, this.#at);
      if (!controlCharacter.test(quoted)) return this.#unescape(quoted);
    }
    let escaped = false;
    let controls = false;
    for (let i = start; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code === 0x22) {
        this.#at = i + 1;
        const quoted = text.slice(start - 1, i + 1);
        return this.#unescape(controls ? quoted.replace(/\p{Cc}/gu, (control) => JSON.stringify(control).slice(1, -1)) : quoted);
      }
      // json-iterator, which reads FieldsV1 in Go, looks for raw control characters only up to the first escape.
      if (code < 0x20) {
        if (!escaped || this.#numbers !== "float") break;
        controls = true;
      }
      if (code === 0x5c) {
        escaped = true;
        i++;
      }
    }
    throw new JsonError(`unterminated string at offset ${start - 1}`);
  }

  #unescape(quoted: string): string {
    const text = this.#numbers === "float" && /\\ud[89a-f]/i.test(quoted) ? withoutBrokenPairs(quoted) : quoted;
    try {
      return (JSON.parse(text) as string).toWellFormed();
    } catch {
      throw new JsonError(`bad escape in the string before offset ${this.#at}`);
    }
  }

  #number(): number | bigint {
    numberPattern.lastIndex = this.#at;
    if (!numberPattern.test(this.#text)) throw this.#unexpected();
    const text = this.#text.slice(this.#at, numberPattern.lastIndex);
    this.#at = numberPattern.lastIndex;
    const number = Number(text);
    if (!Number.isFinite(number)) throw new JsonError(`number ${excerpt(text)} is out of range`);
    if (this.#numbers === "float") return number;
    if (Number.isSafeInteger(number)) return text === "-0" ? 0 : number;
    if (/[.eE]/.test(text)) return number;
    const integer = BigInt(text);
    return BigInt.asIntN(64, integer) === integer ? integer : number;
  }

  #unexpected(): JsonError {
    const found = this.#text.codePointAt(this.#at);
    const what = found === undefined ? "end of text" : JSON.stringify(String.fromCodePoint(found));
    return new JsonError(`unexpected ${what} at offset ${this.#at}`);
  }
}

/** The shortest substring that V8 slices instead of copying. */
const leastSlice = 13;

/** json-iterator consumes a surrogate with the following escape, even if they are not a valid pair. */
function withoutBrokenPairs(quoted: string): string {
  return quoted.replace(escapePattern, (all: string, first: string | undefined, second: string) => {
    if (first === undefined || (/^d[89ab]/i.test(first) && /^d[c-f]/i.test(second))) return all;
    return `\\ufffd\\u${/^d[89a-f]/i.test(second) ? "fffd" : second}`;
  });
}

/** Skips up to a bracket or a string with an escape. The repetition is bounded because each one takes stack in the regex engine. */
const untilBracket = /(?:[^"[\]{}]+|"[^"\\]*"){0,64}/y;
const controlCharacter = /[^ -\uffff]/;
const escapePattern = /\\(?:u(d[89a-f][\da-f]{2})\\u([\da-f]{4})|.)/gis;
const numberPattern = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?(?![\w.])/y;

/** The offset of the first backslash or control character from `start`, or the text's length. */
function placeOfSpecial(text: string, start: number): number {
  specialPattern.lastIndex = start;
  return specialPattern.test(text) ? specialPattern.lastIndex - 1 : text.length;
}

/** Matches a backslash or a control character. */
const specialPattern = /[^ -[\]-\uffff]/g;
