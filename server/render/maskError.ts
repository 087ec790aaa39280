/** Hides Secret values in the error of a rendering tool. Such errors quote their input, and end up in logs and pull request comments. */

const hidden = "•••";

/** Shorter texts occur in any message by chance. */
const word = /[\p{L}\p{N}_+]{4,}/gu;

/** What Go's YAML libraries and templates quote of a text that they cannot read, whether or not it is known to be secret. */
const quotations: readonly (readonly [RegExp, string])[] = [
  [/\b(anchor) '.*' (referenced|value)/g, `$1 '${hidden}' $2`],
  [/(!!\w+) `.*`/g, `$1 \`${hidden}\``],
  [/\b(invalid map key|invalid byte sequence): .*/g, `$1: ${hidden}`],
  [/(?:&?\{)?\bmap\[(?!string\]|interface ).*/g, hidden],
  [/\bmap\[(?:string|interface \{\})\]interface \{\}\{.*/g, hidden],
];

/**
 * `secrets`: the values that may end up in a Secret. Each of their words is hidden, since a message may quote a part or escape it.
 * `publicTexts`: names and templates. Their words stay, or a user name such as "postgres" would hide what the error is about.
 */
export function maskError(message: string, secrets: Iterable<string>, publicTexts: Iterable<string>): string {
  const words = new Set(message.match(word));
  for (const text of publicTexts) for (const [found] of text.matchAll(word)) words.delete(found);
  const secretWords = new Set<string>();
  for (const secret of secrets) for (const [found] of secret.matchAll(word)) if (words.has(found)) secretWords.add(found);
  const unquoted = quotations.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), message);
  return unquoted.replace(word, (found) => (secretWords.has(found) ? hidden : found));
}
