/**
 * Replaces Secret values and ciphertext with short placeholders in the diff of an object. Ciphertext can fill a screen,
 * and tells a reader only whether it has changed.
 */

import { type FieldPath, fieldPath, isAtOrBelow } from "../fieldpath/pathElement.ts";
import type { Value } from "../fieldpath/value.ts";
import type { Range } from "../manifest/model.ts";
import { describeHiddenValue, listMaskTokens, replaceMaskTokens } from "./tokens.ts";

/** The fields that hold only ciphertext, in SealedSecrets and similar kinds. */
const ciphertextPaths: readonly FieldPath[] = [fieldPath("spec", "encryptedData"), fieldPath("spec", "encryptedItems")];

/**
 * Ciphertext within any text, such as a chart's values: that of SOPS, eyaml, ejson, Vault's transit engine and Spring,
 * the armor of age and PGP, and that of Sealed Secrets, which starts with the length of its 4096-bit session key.
 */
const ciphertextPattern =
  /\b(?:ENC|EJ)\[[\w+/=,:]{16,}\]|\bvault:v\d{1,9}:[\w+/=]{16,}|\{cipher\}[\w+/=]{16,}|-----BEGIN (?:AGE ENCRYPTED FILE|PGP MESSAGE)-----[\w\s+/=:.]+-----END [A-Z ]{1,20}-----|(?<![\w+/])Ag[A-D][A-Za-z\d+/]{700,}={0,2}/g;

export function findCiphertexts(text: string): readonly Range[] {
  return [...text.matchAll(ciphertextPattern)].map(({ 0: match, index }) => ({
    start: index,
    end: index + match.length,
  }));
}

/**
 * Replaces the mask tokens and the ciphertext in a field's text with placeholders. A Secret value that differs from
 * `previousValue` is labelled as changed, since its length alone may not show that.
 */
export function describeSecretsInDiff(text: string, previousValue: Value | undefined, path: FieldPath): string {
  // Ignore a trailing line break in a mask token: it only records how the base64 text was wrapped.
  const hadText = typeof previousValue === "string";
  const formerTokens = hadText ? listMaskTokens(previousValue).map((token) => token.trimEnd()) : [];
  const formerSet = new Set(formerTokens);
  // Comparing by position also shows that two values were swapped.
  const isSameCount = listMaskTokens(text).length === formerTokens.length;
  let index = 0;
  const isSame = (token: string): boolean => (isSameCount ? token === formerTokens[index++] : formerSet.has(token));
  return replaceMaskTokens(describeCiphertext(text, previousValue, path), (bytes, token) =>
    describeHiddenValue(bytes, hadText && !isSame(token.trimEnd())),
  );
}

/**
 * Replaces each ciphertext by "(encrypted)", or by "(changed)" if `previousValue`, the same field before the write, had
 * another.
 */
function describeCiphertext(text: string, previousValue: Value | undefined, path: FieldPath): string {
  const describe = (isSame: boolean): string => (isSame || previousValue === undefined ? "(encrypted)" : "(changed)");
  // Replace the value only if it looks like ciphertext. An empty value, or a placeholder that was never sealed, is a
  // mistake that a reviewer should see.
  if (ciphertextPaths.some((parent) => isAtOrBelow(path, parent)) && /^[A-Za-z\d+/\s]{32,}={0,2}\n?$/.test(text))
    return describe(text === previousValue);
  const ciphertexts = text.match(ciphertextPattern);
  if (ciphertexts === null) return text;
  const formerCiphertexts = (typeof previousValue === "string" && previousValue.match(ciphertextPattern)) || [];
  const formerSet = new Set<string>(formerCiphertexts);
  // Comparing by position also shows that two values were swapped.
  const isSameCount = ciphertexts.length === formerCiphertexts.length;
  let index = 0;
  return text.replace(ciphertextPattern, (ciphertext) =>
    describe(isSameCount ? ciphertext === formerCiphertexts[index++] : formerSet.has(ciphertext)),
  );
}
