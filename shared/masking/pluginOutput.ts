/** Hides likely credentials in a credential plugin's output. */

import { findMatches, replaceRanges } from "./ranges.ts";
import { judgeName, namesSecret } from "./secretNames.ts";
import { createSpellingSearch } from "./spellings.ts";

export const hiddenCredential = "[hidden]";
/** A shorter value, such as "true", would also hide ordinary words. */
const minCredentialLength = 8;

const afterScheme = /(?<=\bbearer\s{1,200}|\bauthorization["']?:\s{0,200}["']?basic\s{1,200})[^\s"']+/gi;
/** The value may hold further names, so it is not taken. */
const valueLabel = /(?<![\w.-])([\w.-]{1,100})["']?\s{0,200}[:=]\s{0,200}["']?(?=[^\s"'])/g;
const namedCode = /(\bcode["']?\s*[:=]\s*["']?)([^\s"']+)/gi;
/** After "code: ", a word or a status number is the reason of the failure. */
const wordOrStatus = /^(?:[A-Z]?[a-z]{1,15}|\d{1,3})[.,:]?$/;
const longWord = /[A-Za-z0-9+=_-][A-Za-z0-9+=_.-]{39,}/g;

export function hideCredentials(text: string, credentials: readonly string[]): string {
  const search = createSpellingSearch(
    credentials.filter(({ length }) => length >= minCredentialLength),
    true,
  );
  return replaceRanges(text, search(text), () => hiddenCredential);
}

export function isCredentialName(name: string): boolean {
  return namesSecret(judgeName("plain", name));
}

/** A sentence such as "authentication: failed" names a login too, but what follows it is the reason. */
function hideNamedValues(text: string): string {
  const ranges: { readonly start: number; readonly end: number }[] = [];
  for (const { 0: label, 1: name = "", index } of text.matchAll(valueLabel)) {
    const start = index + label.length;
    // A value that starts inside a hidden one ends with it, and reading it again would take quadratic time.
    if (start < (ranges.at(-1)?.end ?? 0) || !isCredentialName(name)) continue;
    const [value = ""] = /^[^\s"']+/.exec(text.slice(start)) ?? [];
    const isReason = judgeName("plain", name) === "login" && wordOrStatus.test(value);
    if (!isReason) ranges.push({ start, end: start + value.length });
  }
  return replaceRanges(text, [...ranges, ...findMatches(text, afterScheme)], () => hiddenCredential);
}

/** For a failure, which may be saved in a report: hides what follows a name such as `token`, and long words. */
export function redactCredentials(line: string): string {
  return hideNamedValues(line)
    .replace(namedCode, (match, name: string, value: string) =>
      name.endsWith(": ") && wordOrStatus.test(value) ? match : name + hiddenCredential,
    )
    .replace(longWord, "[hidden]");
}

/** For a sign-in message to the user: keeps the code to enter, and the long parameters of an address. */
export function redactSignInLine(line: string): string {
  return line
    .replace(/(https?:\/\/)[^\s/@]{1,500}@/g, "$1[hidden]@")
    .replace(/(?<=[?&#])([\w-]{1,50})=[^\s&"']+/g, (match, name: string) =>
      isCredentialName(name) ? `${name}=[hidden]` : match,
    )
    .replace(/([?&#]code)=[^\s&"']{20,}/g, "$1=[hidden]")
    .replace(/(?<![\w-])eyJ[\w-]{8,}\.[\w.-]+/g, "[hidden]")
    .split(/(?<=^|[\s(<])(https?:\/\/[^\s"']+)/)
    .map((part, index) => (index % 2 === 1 ? part : hideNamedValues(part).replace(longWord, "[hidden]")))
    .join("");
}
