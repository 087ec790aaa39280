/**
 * The one list of the ways in which a template, a program or a message spells a secret. Of a Secret's value only the
 * token is known, which cannot be escaped. So a search reads the escapes in a text, and looks at the result.
 */

import type { Range } from "../manifest/model.ts";
import { binarySearch } from "../util/collections.ts";
import { decodeUtf8, encodeBase64 } from "../util/encoding.ts";
import { decodeBase64Bytes } from "../yaml/resolveScalar.ts";
import { joinRanges, replaceRanges } from "./ranges.ts";
import { createTextSearch, type SecretSearch } from "./secretSearch.ts";

interface Spelling {
  readonly escapePattern: RegExp;
  readonly read: (escaped: string) => string;
}

const readCodePoint = (code: number): string => (code <= 0x10ffff ? String.fromCodePoint(code) : "");
const controlCharacters: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };
const entities: Readonly<Record<string, string>> = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'" };

const spellings: readonly Spelling[] = [
  // JSON, Go, JavaScript, a shell or a regular expression. An ellipsis may cut an escape short.
  {
    escapePattern: /\\(?:(?:u[\da-fA-F]{0,3})?(?=…)|u[\da-fA-F]{4}|U[\da-fA-F]{8}|x[\da-fA-F]{2}|.)/g,
    read([, letter = "", ...digits]) {
      if (letter === "u" && digits.length < 4) return "";
      return digits.length > 0
        ? readCodePoint(Number.parseInt(digits.join(""), 16))
        : (controlCharacters[letter] ?? letter);
    },
  },
  // A quote in a shell, YAML, SQL or CSV
  { escapePattern: /'\\''|'"'"'|''/g, read: () => "'" },
  { escapePattern: /""/g, read: () => '"' },
  // A sign that would start a variable
  { escapePattern: /\$\$/g, read: () => "$" },
  { escapePattern: /%%/g, read: () => "%" },
  // A URL, whose query has "+" for a space
  {
    escapePattern: /(?:%[\da-f]{2}){1,4096}/gi,
    read: (escaped) => decodeUtf8(escaped.match(/\w\w/g)?.map((hex) => Number.parseInt(hex, 16)) ?? []),
  },
  { escapePattern: /\+/g, read: () => " " },
  // HTML and XML
  {
    escapePattern: /&(?:lt|gt|amp|quot|apos|#\d{1,7}|#x[\da-fA-F]{1,6});/g,
    read: (escaped) => entities[escaped.slice(1, -1)] ?? readCodePoint(Number(`0${escaped.slice(2, -1)}`)),
  },
  // JSON in base64, as the login of a registry is
  {
    escapePattern: /\b(?:e[wy]|W[wyz3])[A-Za-z\d+/]{14,65534}={0,2}/g,
    read: (escaped) => decodeUtf8(decodeBase64Bytes(escaped) ?? []),
  },
];

/** How much of a text before and after an escape is searched again. It has room for a long key or token. */
const contextLength = 16 * 1024;

/** Extends a search to each spelling, and to `depth` of them inside each other, as in JSON that a shell quotes. */
export function withSpellings(search: SecretSearch, depth = 2): SecretSearch {
  if (depth === 0) return search;
  const searchInner = withSpellings(search, depth - 1);
  return (text) => [...search(text), ...spellings.flatMap((spelling) => searchUnescaped(text, spelling, searchInner))];
}

/** Creates a search for known texts, in each spelling and in base64. `isInWords`: see `createTextSearch`. */
export function createSpellingSearch(secrets: readonly string[], isInWords = false): SecretSearch {
  return secrets.length === 0 ? () => [] : withSpellings(createTextSearch(secrets.flatMap(withBase64), isInWords));
}

/** Base64 has no escapes that show where it starts, so a known text is encoded for a search. */
export function withBase64(secret: string): readonly string[] {
  return [secret, encodeBase64(secret)];
}

function searchUnescaped(text: string, spelling: Spelling, search: SecretSearch): readonly Range[] {
  if (text.search(spelling.escapePattern) < 0) return [];
  let shortening = 0;
  const escapes = [...text.matchAll(spelling.escapePattern)].map(({ 0: escaped, index }) => {
    const plainStart = index - shortening;
    const { length } = spelling.read(escaped);
    shortening += escaped.length - length;
    return { start: index, end: index + escaped.length, plainStart, plainEnd: plainStart + length };
  });
  const plainText = replaceRanges(text, escapes, spelling.read);

  /** Where the character at an offset of the plain text is written. */
  function findWritten(offset: number): Range {
    const last = escapes[binarySearch(0, escapes.length, (index) => (escapes[index]?.plainStart ?? 0) > offset) - 1];
    if (last !== undefined && offset < last.plainEnd) return last;
    const start = offset + (last === undefined ? 0 : last.end - last.plainEnd);
    return { start, end: start + 1 };
  }

  const parts = escapes.map(({ plainStart, plainEnd }) => ({
    start: Math.max(0, plainStart - contextLength),
    end: plainEnd + contextLength,
  }));
  return joinRanges(parts).flatMap((part) =>
    search(plainText.slice(part.start, part.end)).map(({ start, end }) => ({
      start: findWritten(part.start + start).start,
      end: findWritten(part.start + end - 1).end,
    })),
  );
}
