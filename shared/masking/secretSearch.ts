/** Finds many secrets in a text at once, in time that does not grow with their number. */

import type { Range } from "../manifest/model.ts";
import { getOrCompute, groupBy } from "../util/collections.ts";
import { encodeUtf8 } from "../util/encoding.ts";
import { decodeBase64Bytes } from "../yaml/resolveScalar.ts";
import { isPlainText, minSecretLength } from "./settingValues.ts";
import { createMaskToken, hashPrefixAt, type KeyedHashFunction, prefixLength, readTokenPrefix } from "./tokens.ts";

export type SecretSearch = (text: string) => readonly Range[];

/** How many characters one search compares. Beyond that, whatever starts like a secret counts as one. */
const maxComparedLength = 20_000_000;

/**
 * Searches for known texts. A very short one counts only as the whole text, and a plain one only as a whole word, unless
 * `isInWords` is set.
 */
export function createTextSearch(secrets: Iterable<string>, isInWords = false): SecretSearch {
  const secretSet = new Set(secrets);
  const lengthsByPrefix = new Map<string, Set<number>>();
  for (const secret of secretSet)
    if (secret.length >= minSecretLength)
      getOrCompute(lengthsByPrefix, secret.slice(0, minSecretLength), () => new Set()).add(secret.length);
  return (text) => {
    if (secretSet.size === 0 || text === "") return [];
    if (secretSet.has(text)) return [{ start: 0, end: text.length }];
    const ranges: Range[] = [];
    let comparedLength = 0;
    for (let start = 0; start + minSecretLength <= text.length; start++)
      for (const length of lengthsByPrefix.get(text.slice(start, start + minSecretLength)) ?? []) {
        const end = start + length;
        if (end > text.length) continue;
        comparedLength += length;
        if (comparedLength > maxComparedLength) return [...ranges, { start, end: text.length }];
        const candidate = text.slice(start, end);
        if (!secretSet.has(candidate)) continue;
        const isInWord = /[\w-]/.test(text.charAt(start - 1) + text.charAt(end));
        if (isInWords || !isInWord || !isPlainText(candidate)) ranges.push({ start, end });
      }
    return ranges;
  };
}

/**
 * Searches for the values of Secrets, of which only the tokens are known. It finds them also in base64, and without the
 * line break that `echo` leaves at the end of one.
 */
export function createTokenSearch(tokens: Iterable<string>, digest: KeyedHashFunction): SecretSearch {
  const tokenSet = new Set([...tokens].map((token) => token.replace(/[!\n]$/, "")));
  const prefixes = [...tokenSet].flatMap((token) => readTokenPrefix(token) ?? []);
  if (prefixes.length === 0) return () => [];
  const lengthsByHash = new Map(
    [...groupBy(prefixes, ({ hash }) => hash)].map(([hash, group]) => [hash, new Set(group.map((one) => one.length))]),
  );

  function searchBytes(bytes: Uint8Array): readonly Range[] {
    const ranges: Range[] = [];
    let comparedLength = 0;
    const hashAt = hashPrefixAt(digest);
    const isSecret = (candidate: Uint8Array): boolean => tokenSet.has(createMaskToken(candidate, digest));
    for (let start = 0; start + prefixLength <= bytes.length; start++)
      for (const length of lengthsByHash.get(hashAt(bytes, start)) ?? []) {
        if (start + length - 1 > bytes.length) continue;
        comparedLength += length + hashCost;
        if (comparedLength > maxComparedLength) return [...ranges, { start, end: bytes.length }];
        const withLineBreak = new Uint8Array(length).fill(lineFeed);
        withLineBreak.set(bytes.subarray(start, start + length - 1));
        if (isSecret(withLineBreak)) ranges.push({ start, end: start + length - 1 });
        else if (isSecret(bytes.subarray(start, start + length))) ranges.push({ start, end: start + length });
      }
    return ranges;
  }

  return (text) => {
    const bytes = encodeUtf8(text);
    const ranges = toTextRanges(searchBytes(bytes), bytes, text);
    const encodedRanges = [...text.matchAll(/[A-Za-z\d+/]{8,}={0,2}/g)].flatMap(({ 0: word, index }) => {
      const decoded = decodeBase64Bytes(word) ?? [];
      const isFound = searchBytes(Uint8Array.from(decoded)).length > 0;
      return isFound ? { start: index, end: index + word.length } : [];
    });
    return [...ranges.filter(({ start, end }) => !isPlainText(text.slice(start, end))), ...encodedRanges];
  };
}

const lineFeed = 10;

/** What starting a hash costs, in compared characters. */
const hashCost = 1_000;

/** Converts offsets in a text's UTF-8 bytes to offsets in the text. */
function toTextRanges(byteRanges: readonly Range[], bytes: Uint8Array, text: string): readonly Range[] {
  if (byteRanges.length === 0 || bytes.length === text.length) return byteRanges;
  const offsets = new Uint32Array(bytes.length + 1);
  for (const [index, byte] of bytes.entries()) {
    const isContinuation = (byte & 0xc0) === 0x80;
    offsets[index + 1] = (offsets[index] ?? 0) + (isContinuation ? 0 : byte >= 0xf0 ? 2 : 1);
  }
  return byteRanges.map(({ start, end }) => ({ start: offsets[start] ?? 0, end: offsets[end] ?? 0 }));
}
