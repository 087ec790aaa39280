/**
 * The token that replaces a Secret value, and how it is printed. A token reveals only the value's length. Equal bytes
 * give equal tokens, so comparisons still work. The API server treats base64 with line breaks as a different string, so
 * its token ends with a line break.
 */
import { mapChildren, someString, type Value } from "../fieldpath/value.ts";
import { memoize } from "../util/collections.ts";
import { encodeUtf8 } from "../util/encoding.ts";
import { formatCount } from "../util/text.ts";
import { decodeBase64Bytes } from "../yaml/resolveScalar.ts";

/** Hashes bytes with a secret key and returns printable text. The key must not outlive the process. */
export type KeyedHashFunction = (bytes: Uint8Array) => string;

const maskTokenPrefix = "\u0001hidden:";

const invalidBase64Suffix = "!";

const maskTokenPattern = new RegExp(
  `(?:${maskTokenPrefix}|\\\\u0001hidden:)(\\d+):[\\w-]*(?:${invalidBase64Suffix}|\\\\n|\\n)?`,
  "g",
);

export function maskText(text: string, digest: KeyedHashFunction): string {
  return createMaskToken(encodeUtf8(text), digest);
}

/** Masks one line of a text. The suffix ends the token, which would otherwise take in the line break after it. */
export function maskLine(line: string, digest: KeyedHashFunction): string {
  return `${maskText(line, digest)}${invalidBase64Suffix}`;
}

/** Invalid base64 is masked as plain text, with a suffix that flags it. */
export function maskBase64(text: string, digest: KeyedHashFunction): string {
  const bytes = decodeBase64Bytes(text);
  if (bytes === undefined) return `${maskText(text, digest)}${isInvalidBase64(text) ? invalidBase64Suffix : ""}`;
  return `${createMaskToken(Uint8Array.from(bytes), digest)}${/[\r\n]/.test(text) ? "\n" : ""}`;
}

/** The hash is followed by a short one of the first bytes, by which `secretSearch.ts` finds the value in a text. */
export function createMaskToken(bytes: Uint8Array, digest: KeyedHashFunction): string {
  const hash = digest(bytes);
  const prefixHash = hash === "" || bytes.length < prefixLength ? "" : `-${hashPrefixAt(digest)(bytes, 0)}`;
  return `${maskTokenPrefix}${bytes.length}:${hash}${prefixHash}`;
}

export const prefixLength = 6;

/** Creates a keyed hash of `prefixLength` bytes that is cheap enough for each offset of a text. */
export const hashPrefixAt: (digest: KeyedHashFunction) => (bytes: Uint8Array, start: number) => number = memoize(
  (digest) => {
    const addByte = (hash: number, byte: number): number => Math.imul(hash ^ byte, fnvPrime);
    const seed = encodeUtf8(digest(new Uint8Array())).reduce(addByte, 0);
    return (bytes, start) => {
      let hash = seed;
      for (let index = start; index < start + prefixLength; index++) hash = addByte(hash, bytes[index] ?? 0);
      return hash >>> 12;
    };
  },
);

const fnvPrime = 0x01000193;

/** The length of a token's value and the hash of its first bytes; undefined if the token has no such hash. */
export function readTokenPrefix(token: string): { readonly length: number; readonly hash: number } | undefined {
  const length = readMaskedByteLength(token);
  const hash = /-(\d{1,7})$/.exec(token)?.[1];
  return length === undefined || hash === undefined ? undefined : { length, hash: Number(hash) };
}

/** The byte length of the Secret value that a mask token replaces; undefined if the text is not a mask token. */
export function readMaskedByteLength(text: string): number | undefined {
  return text.startsWith(maskTokenPrefix) ? Number.parseInt(text.slice(maskTokenPrefix.length), 10) : undefined;
}

/** Whether a string, masked or not, is invalid base64. Placeholders that a tool may substitute are exempt. */
export function isInvalidBase64(text: string): boolean {
  if (readMaskedByteLength(text) !== undefined) return text.endsWith(invalidBase64Suffix);
  return decodeBase64Bytes(text) === undefined && !/[<>{}[\]()$%@#:_]/.test(text);
}

/** Replaces every mask token in a text. Tokens can be anywhere, as inside the JSON of a last-applied annotation. */
export function replaceMaskTokens(text: string, describeToken: (bytes: number, token: string) => string): string {
  return text.includes("hidden:")
    ? text.replace(maskTokenPattern, (token, byteCount: string) => describeToken(Number(byteCount), token))
    : text;
}

export function removeTokenHashes(text: string): string {
  return replaceMaskTokens(text, (_, token) => token.replace(/(?<=\d:)[\w-]+/, ""));
}

export function hasUnhashedToken(text: string): boolean {
  return text.includes("hidden:") && listMaskTokens(text).some((token) => removeTokenHashes(token) === token);
}

export function listMaskTokens(text: string): readonly string[] {
  return text.match(maskTokenPattern) ?? [];
}

export function containsMaskToken(value: Value): boolean {
  return someString(value, (text) => replaceMaskTokens(text, () => "") !== text);
}

/** What the user sees in place of a Secret value. */
export function describeHiddenValue(byteCount: number, isChanged = false): string {
  return `(hidden, ${formatCount(byteCount, "byte")}${isChanged ? ", changed" : ""})`;
}

/** Replaces each token in a string with a readable placeholder. */
export function describeMaskedSecrets(text: string): string {
  return replaceMaskTokens(text, (byteCount) => describeHiddenValue(byteCount));
}

/** Replaces each token in a value with a readable placeholder, recursively. */
export function replaceMaskedSecretValues(value: Value): Value {
  return typeof value === "string" ? describeMaskedSecrets(value) : mapChildren(value, replaceMaskedSecretValues);
}
