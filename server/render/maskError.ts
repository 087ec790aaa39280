/** Hides Secret values in the error of a rendering tool. Such errors quote their input, and end up in logs and pull request comments. */

const mask = "•••";

/** Matches the words that can be masked. Words under four characters are not, since they occur in any message by chance. */
const wordPattern = /[\p{L}\p{N}_+]{4,}/gu;

/**
 * Patterns and replacements for input that Go's YAML libraries and templates quote in errors. Such input is masked whether or not it is
 * known to be secret.
 */
const quotedInputMasks: readonly (readonly [RegExp, string])[] = [
  [/\b(anchor) '.*' (referenced|value)/g, `$1 '${mask}' $2`],
  [/(!!\w+) `.*`/g, `$1 \`${mask}\``],
  [/\b(invalid map key|invalid byte sequence): .*/g, `$1: ${mask}`],
  [/(?:&?\{)?\bmap\[(?!string\]|interface ).*/g, mask],
  [/\bmap\[(?:string|interface \{\})\]interface \{\}\{.*/g, mask],
];

/**
 * Masks every word of `secrets` (the values that may end up in a Secret) in a message, since the message may quote only part of a value or
 * escape it. Words that also occur in `publicTexts` (names and templates) stay visible; otherwise a user name such as "postgres" would hide
 * what the error is about.
 */
export function maskError(message: string, secrets: Iterable<string>, publicTexts: Iterable<string>): string {
  const nonPublicWords = new Set(message.match(wordPattern));
  for (const text of publicTexts) for (const [word] of text.matchAll(wordPattern)) nonPublicWords.delete(word);
  const secretWords = new Set<string>();
  for (const secret of secrets) for (const [word] of secret.matchAll(wordPattern)) if (nonPublicWords.has(word)) secretWords.add(word);
  const withoutQuotedInputs = quotedInputMasks.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), message);
  return withoutQuotedInputs.replace(wordPattern, (word) => (secretWords.has(word) ? mask : word));
}
