/** Each search for a known secret finds it in each spelling. */
import { describe, expect, test } from "vitest";
import { hashWithProcessKey } from "../../../server/io/files/processDigest.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { decideMasking } from "../../../shared/masking/hiddenValues.ts";
import { createQuoteSearch } from "../../../shared/masking/quotedValues.ts";
import { replaceRanges } from "../../../shared/masking/ranges.ts";
import type { SecretSearch } from "../../../shared/masking/secretSearch.ts";
import { createStoredValueMask } from "../../../shared/masking/storedValues.ts";
import { maskText } from "../../../shared/masking/tokens.ts";
import { maskSecretsInError } from "../../../shared/masking/toolErrors.ts";

const toHex = (character: string, length: number): string => character.charCodeAt(0).toString(16).padStart(length, "0");
const toJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const toGoJson = (text: string): string => toJson(text).replace(/[<>&]/g, (one) => `\\u${toHex(one, 4)}`);
const toShell = (text: string): string => text.replaceAll("'", "'\\''");
const toBase64 = (text: string): string => Buffer.from(text).toString("base64");

const spellings: Record<string, (secret: string) => string> = {
  JSON: toJson,
  "Go's JSON": toGoJson,
  "JSON in JSON": (text) => toJson(toGoJson(text)),
  "ASCII JSON": (text) =>
    toJson(text)
      .replace(/[^ -~]/g, (one) => `\\u${toHex(one, 4)}`)
      .replaceAll("/", "\\/"),
  "JSON in a shell": (text) => toShell(toGoJson(text)),
  "JSON in base64": (text) => toBase64(`{"password":"${toGoJson(text)}"}`),
  "a regular expression": (text) => text.replace(/[\\$+.]/g, "\\$&"),
  "a shell": toShell,
  "YAML's single quotes": (text) => text.replaceAll("'", "''"),
  "a container's argument": (text) => text.replaceAll("$", "$$$$"),
  "a URL's path": encodeURIComponent,
  "a URL's query": (text) => new URLSearchParams({ a: text }).toString().slice(2),
  HTML: (text) =>
    text
      .replaceAll("&", "&amp;")
      .replaceAll("<", "&lt;")
      .replace(/["']/g, (one) => `&#${one.charCodeAt(0)};`),
  base64: toBase64,
};

const secrets = ["Tr0ub<4dor&horse7", 'a+b%41"c\\n&d9', "it's $$5 & möre/🔑", "&first9last<"];

const searchValues = (text: string): SecretSearch =>
  decideMasking({ written: [{ text, isSuspected: false }], live: [] }, hashWithProcessKey).written.search;

describe.each(Object.entries(spellings))("%s", (_, spell) => {
  test.each(secrets)("of %s", (secret) => {
    const text = `before\t\\n (${spell(secret)}) after`;
    const searches = [
      searchValues(secret),
      searchValues(maskText(secret, hashWithProcessKey)),
      createQuoteSearch([secret]),
    ];
    for (const search of searches) expect(replaceRanges(text, search(text), () => "*")).toBe("before\t\\n (*) after");
    expect(maskSecretsInError(text, [secret], [])).toBe("before\t\\n (•••) after");
    const mask = createStoredValueMask(fromPlainJson({ a: secret }), [], "*");
    expect(mask(fromPlainJson({ a: text, b: "other" })).hiddenPointers).toEqual(["/a"]);
  });
});

test("an excerpt is found although the ellipsis cuts an escape", () => {
  const sentence = 'sets "Tr0ub\\u003c4dor\\u00…" here';
  expect(replaceRanges(sentence, createQuoteSearch(secrets)(sentence), () => "*")).not.toMatch(/Tr0ub|4dor/);
});

test("a stored value that the last release showed in some spelling stays readable in it", () => {
  const last = fromPlainJson({ kind: "ConfigMap", data: { a: '[1,"a\\u0026b-c"]' } });
  const mask = createStoredValueMask(fromPlainJson({ a: "a&b-c" }), [last], "*");
  expect(mask(fromPlainJson({ a: '[2,"a\\u0026b-c"]' })).hiddenPointers).toEqual([]);
});

test.each(["hunter2xyz\n", "user=bob\npassword=hunter2xyz\n"])("the stored lines %j are hidden in base64", (secret) => {
  const mask = createStoredValueMask(fromPlainJson({ a: secret }), [], "*");
  expect(mask(fromPlainJson({ a: toBase64(secret) })).hiddenPointers).toEqual(["/a"]);
});

test("a long secret is found although its only escape is at the end", () => {
  const secret = `${"Ab9x".repeat(1_000)}"z`;
  const text = `patch (${toJson(secret)})`;
  expect(replaceRanges(text, createQuoteSearch([secret])(text), () => "*")).toBe("patch (*)");
});
