/**
 * Hides Secret values in the error of a rendering tool. Such errors quote their input, and end up in logs and pull
 * request comments.
 */
import { encodeBase64 } from "../util/encoding.ts";

const mask = "•••";

/** Shorter texts are not masked, since they occur in any message by chance. */
const minMaskedLength = 4;

/**
 * A word of a secret that is shorter than this is masked only as a whole word, since it may occur inside other words by
 * chance.
 */
const minEmbeddedWordLength = 8;

/** Matches the words of at least `minMaskedLength` characters. */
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
  const quotedForms = [...lines]
    .flatMap(listQuotedForms)
    .filter((form) => form.length >= minMaskedLength && message.includes(form));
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

/**
 * The forms in which a message may quote a line, or the value of a `key=value` line: as it is, with collapsed spaces,
 * escaped by Go, or as a template's `b64enc` prints it.
 */
function listQuotedForms(line: string): readonly string[] {
  return [...new Set([line.trim(), line.slice(line.indexOf("=") + 1).trim()])].flatMap((text) => {
    const escapedText = JSON.stringify(text).slice(1, -1);
    const htmlEscapedText = escapedText.replace(
      /[<>&]/g,
      (character) => `\\u00${character.charCodeAt(0).toString(16)}`,
    );
    const forms = [text, escapedText, htmlEscapedText];
    if (text.length >= minMaskedLength) forms.push(encodeBase64(text));
    return [...new Set(forms.flatMap((form) => [form, form.replace(/\s+/g, " ")]))];
  });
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
