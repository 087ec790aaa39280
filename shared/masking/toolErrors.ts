/**
 * Hides Secret values in the error of a rendering tool. Such errors quote their input, and end up in logs and pull
 * request comments.
 */
import { minSecretLength } from "./settingValues.ts";
import { createSpellingSearch } from "./spellings.ts";

const mask = "•••";

/**
 * A word of a secret that is shorter than this is masked only as a whole word, since it may occur inside other words by
 * chance.
 */
const minEmbeddedWordLength = 8;

/** Matches the words of at least `minSecretLength` characters. */
const wordPattern = /[\p{L}\p{N}_+]{4,}/gu;
const nonWordPattern = /[^\p{L}\p{N}_+]/u;

/**
 * Patterns and replacements for input that Go's YAML libraries and templates quote in errors. Such input is masked
 * whether or not it is known to be secret.
 */
const quotedInputMasks: readonly (readonly [RegExp, string])[] = [
  [/\b(anchor) '.*' (referenced|value)/g, `$1 '${mask}' $2`],
  [/(!!\w+) `.*`/g, `$1 \`${mask}\``],
  [/\b(invalid map key|invalid byte sequence): .*/g, `$1: ${mask}`],
  [/(?:&?\{)?\bmap\[(?!string\]|interface ).*/g, mask],
  [/\bmap\[(?:string|interface \{\})\]interface \{\}\{.*/g, mask],
];

/**
 * Masks `secrets` (the values that may end up in a Secret) in a message: each of their lines, and each of their words,
 * since the message may quote only part of a value. A word that contains a secret is masked whole, since a template may
 * join values. Text that also occurs in `publicTexts` (names and templates) stays visible; otherwise a user name such
 * as "postgres" would hide what the error is about.
 */
export function maskSecretsInError(
  message: string,
  secrets: readonly string[],
  publicTexts: readonly string[],
): string {
  const withoutQuotedInputs = quotedInputMasks.reduce(
    (text, [pattern, replacement]) => text.replace(pattern, replacement),
    message,
  );
  const lines = new Set(secrets.flatMap((secret) => secret.split("\n")));
  const search = createSpellingSearch([...lines].flatMap(listQuotedParts), true);
  const quotedForms = search(message).map(({ start, end }) => message.slice(start, end));
  return maskSecretWords(
    maskSecretLines(withoutQuotedInputs, quotedForms, publicTexts),
    secrets,
    quotedForms,
    publicTexts,
  );
}

/**
 * Masks the lines of secrets that `maskSecretWords` would leave partly or wholly readable, because they have
 * punctuation or spaces.
 */
function maskSecretLines(message: string, quotedForms: readonly string[], publicTexts: readonly string[]): string {
  return [...new Set(quotedForms)]
    .filter((form) => nonWordPattern.test(form) && !publicTexts.some((text) => text.includes(form)))
    .sort((a, b) => b.length - a.length)
    .reduce((text, form) => text.replaceAll(form, mask), message);
}

/** A message may quote a line or the value of a `key=value` line, and may collapse its spaces. */
function listQuotedParts(line: string): readonly string[] {
  const parts = [line.trim(), line.slice(line.indexOf("=") + 1).trim()];
  return parts.flatMap((part) => [part, part.replace(/\s+/g, " ")]).filter(({ length }) => length >= minSecretLength);
}

function maskSecretWords(
  message: string,
  secrets: readonly string[],
  quotedForms: readonly string[],
  publicTexts: readonly string[],
): string {
  const listWords = (text: string): readonly string[] => text.match(wordPattern) ?? [];
  const secretWords = new Set(secrets.flatMap(listWords));
  // Search case-insensitively, since a template may change the case of a secret value.
  const lowerCaseMessage = message.toLowerCase();
  const longWords = [...secretWords].filter(
    (word) => word.length >= minEmbeddedWordLength && lowerCaseMessage.includes(word.toLowerCase()),
  );
  const nonPublicWords = new Set([...listWords(message), ...quotedForms, ...longWords]);
  for (const text of publicTexts) for (const [word] of text.matchAll(wordPattern)) nonPublicWords.delete(word);
  const embeddedForms = [...new Set(quotedForms)].filter((form) => nonPublicWords.has(form));
  const embeddedWords = longWords.filter((word) => nonPublicWords.has(word)).map((word) => word.toLowerCase());
  const revealsSecret = (word: string, lowerCaseWord = word.toLowerCase()): boolean =>
    secretWords.has(word) ||
    embeddedForms.some((form) => word.includes(form)) ||
    embeddedWords.some((part) => lowerCaseWord.includes(part));
  return message.replace(wordPattern, (word) => (nonPublicWords.has(word) && revealsSecret(word) ? mask : word));
}
