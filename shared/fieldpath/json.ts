/**
 * Parses and prints JSON without loss: int64 keeps its digits, `__proto__` is a key, no input throws.
 * Counterpart in Go: structured-merge-diff `value` (FromJSON, ToJSON) with its JSON library's way of printing.
 */
import { compareUtf8Strings } from "./compare.ts";
import { JsonError, JsonReader, type StringMode } from "./jsonReader.ts";
import { isList, isMap, mapItems, mapValues, type Value, type ValueMap } from "./value.ts";

export interface ParsedJson {
  /** Null if there is a problem. */
  readonly value: Value;
  readonly problem?: string;
}

/**
 * Parses JSON, returning null and a problem if it is invalid. Pass the string mode "copies" if any part of the value
 * outlives the text.
 */
export function parseJson(text: string, stringMode: StringMode = "slices", maxValues?: number): ParsedJson {
  return readJson(new JsonReader(text, "exact", stringMode, maxValues), (reader) => reader.readValue());
}

/** Reads a whole JSON text with `readValue`, and returns a `JsonError` as a problem instead of throwing it. */
export function readJson(reader: JsonReader, readValue: (reader: JsonReader) => Value): ParsedJson {
  try {
    const value = readValue(reader);
    reader.expectEnd();
    return { value };
  } catch (error) {
    if (error instanceof JsonError) return { value: null, problem: error.message };
    throw error;
  }
}

/** Compact JSON with keys in bytewise order, as Go prints it. `html` also escapes `<`, `>`, `&`, U+2028 and U+2029. */
export function printJson(value: Value, options: { readonly html?: boolean } = {}): string {
  return printJsonValue(value, options.html === true);
}

/** A JSON string literal as Go's encoders write it. */
export function printJsonString(text: string, escapeHtml: boolean): string {
  // Most keys and names need no escape, and a test costs less than a replacement.
  if (/^[\w./-]*$/.test(text)) return `"${text}"`;
  return `"${text.replace(escapeHtml ? htmlEscapePattern : escapePattern, getJsonEscapeSequence)}"`;
}

/**
 * Formats a number as Go's JSON encoders do. Unlike in JavaScript, a negative exponent has at least two digits and -0
 * keeps its sign.
 */
export function printJsonNumber(number: number | bigint): string {
  if (typeof number === "bigint") return number.toString();
  if (Object.is(number, -0)) return "-0";
  return String(number).replace(/e-(\d)$/, "e-0$1");
}

export function utf8Length(text: string): number {
  let bytes = 0;
  for (const character of text) {
    const code = character.codePointAt(0) as number;
    bytes += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
  }
  return bytes;
}

function printJsonValue(value: Value, escapeHtml: boolean): string {
  switch (typeof value) {
    case "string":
      return printJsonString(value, escapeHtml);
    case "number":
    case "bigint":
      return printJsonNumber(value);
    case "boolean":
      return value ? "true" : "false";
  }
  if (value === null) return "null";
  // String concatenation is faster than joining arrays.
  if (isMap(value)) {
    let text = "{";
    for (const [key, item] of sortByKey(value))
      text += `${text === "{" ? "" : ","}${printJsonString(key, escapeHtml)}:${printJsonValue(item, escapeHtml)}`;
    return `${text}}`;
  }
  let text = "[";
  for (const item of value) text += `${text === "[" ? "" : ","}${printJsonValue(item, escapeHtml)}`;
  return `${text}]`;
}

/**
 * Sorts the keys of every map in a value, which gives the same result as parsing the output of `printJson`. The parts
 * that are already sorted are not copied.
 */
export function sortKeysRecursively(value: Value): Value {
  if (isMap(value)) return mapValues(sortByKey(value), sortKeysRecursively);
  return isList(value) ? mapItems(value, sortKeysRecursively) : value;
}

/**
 * Returns the map with its entries sorted by key. A map that is already sorted, as in API server responses, is not
 * copied.
 */
function sortByKey(map: ValueMap): ValueMap {
  let previousKey: string | undefined;
  for (const key of map.keys()) {
    if (previousKey !== undefined && compareUtf8Strings(previousKey, key) > 0)
      return new Map([...map].sort(([a], [b]) => compareUtf8Strings(a, b)));
    previousKey = key;
  }
  return map;
}

/** `[^ -\uffff]` stands for the control characters. */
const escapePattern = /["\\]|[^ -\uffff]/g;
const htmlEscapePattern = /["\\<>&\u2028\u2029]|[^ -\uffff]/g;
const shortEscapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  "\\": "\\\\",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
};

function getJsonEscapeSequence(character: string): string {
  return shortEscapes[character] ?? toUnicodeEscape(character);
}

export function toUnicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
