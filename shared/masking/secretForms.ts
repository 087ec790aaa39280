/**
 * Finds the credentials that their own form gives away, under any name and in any syntax. The greedy repetitions have
 * bounds, since a process with many patterns stops optimizing them, and then keeps a stack frame for each character.
 */

import type { Range } from "../manifest/model.ts";
import { findPasswordArguments } from "./passwordArguments.ts";
import { findRandomRuns } from "./randomRuns.ts";
import { findMatches, joinRanges } from "./ranges.ts";
import { isHarmless, isReadable } from "./settingValues.ts";
import { replaceMaskTokens } from "./tokens.ts";

/** No range spans lines. `isIdentifier`: the name of the text says that it is a digest, a version or the like. */
export function findSecretForms(maskedText: string, isIdentifier: boolean): readonly Range[] {
  // The hash in a mask token looks random too.
  const text = replaceMaskTokens(maskedText, (_, token) => token.replace(/./g, " "));
  return joinRanges([
    ...findPemLines(text),
    ...findLogins(text),
    ...findPasswordArguments(text),
    ...(isIdentifier ? [] : findMatches(text, wholeLoginPattern)),
    ...findMatches(text, prefixedTokenPattern),
    ...findRandomRuns(text, isIdentifier),
  ]);
}

/** The armor of age and PGP holds only ciphertext. */
const pemBlockPattern = /-----BEGIN(?! AGE ENCRYPTED FILE| PGP MESSAGE).*?(?=-----END|$)/gs;

function findPemLines(text: string): readonly Range[] {
  return [...text.matchAll(pemBlockPattern)].flatMap(({ 0: block, index }) =>
    findMatches(block, /\S(?:.{0,65536}\S)?/g, index),
  );
}

/** The prefixes of GitHub, GitLab, Stripe, Slack, Google and AWS. Such a token counts even if it can be spoken. */
const prefixedTokenPattern =
  /\b(?:(?:gh[pousr]_|github_pat_|glpat-|[rs]k_(?:live|test)_|xox[abeprs]-|AIza)[\w-]{16,65536}|A[KS]IA[A-Z\d]{16}\b)/g;

/** After a scheme and a user, a password may hold "/" and ":" too. Digits before a path are a port. */
const urlPasswordPattern = /(?<=:\/\/[^\s:/@]{0,200}:)(?!\d{1,5}[/?#])[^\s"'@]{1,200}(?:@[^\s"'@/]{1,200}){0,5}/;

/** `user:password@host`, as in the address of a MySQL database. */
const barePasswordPattern = /(?<=:)(?<!mailto:)[^:@/\s"'][^:/\s]{0,200}/;

/** A password may hold an unescaped "@", so it ends at the last one before the host. After a quote, "@" starts a JSON key. */
const passwordPattern = new RegExp(
  `(?:${urlPasswordPattern.source}|${barePasswordPattern.source})(?<!")(?=@(?!sha256:))`,
  "g",
);

/** Oracle's `user/password@host`. Without its prefix or a port, that may be a repository and its version. */
const oraclePasswordPattern =
  /(?<=:oracle:\w{1,9}:[^\s/@]{1,99}\/)\S{1,200}(?=@)|(?<=(?<![^\s"'=])[\w$#]{1,99}\/)[^\s/]{1,200}(?=@(?:\/\/|\(|(?!sha256:)[\w.-]{1,200}:(?:\d|\/\/)))/g;

/** A text that is only `user:password`, if capitals and digits tell it from an image, a port or a permission. */
const wholeLoginPattern =
  /(?<=^[a-z][\w.@-]{0,99}:)(?![vV]?\d{1,9}\.|(?:[A-Z][a-z]{1,20}\d?){3,9}$)(?=.{0,99}[a-z])(?=.{0,99}[A-Z])(?=.{0,99}\d)[^\s:/]{8,99}$/g;

/** Over HTTP, a user without a password is a token. */
const tokenUserPattern = /(?<=\bhttps?:\/\/)[^\s:/@"']{1,200}(?=:?@)/g;

/** A long user of any address, or what follows a scheme of HTTP, is a token unless it is readable. */
const possibleTokenPattern =
  /(?<=:\/\/)[^\s:/@"']{16,200}(?=(?::[^\s/@]{0,200})?@)|(?<=\b(?:Bearer|Basic) )[\w+/.~-]{8,65536}={0,2}/g;

/** Finds the logins in addresses and in Authorization headers. */
function findLogins(text: string): readonly Range[] {
  if (!/@|Bearer|Basic/.test(text)) return [];
  const read = ({ start, end }: Range): string => text.slice(start, end);
  return [
    ...findMatches(text, passwordPattern),
    ...findMatches(text, oraclePasswordPattern),
    ...findMatches(text, tokenUserPattern),
    ...findMatches(text, possibleTokenPattern).filter((range) => !isReadable(read(range))),
  ].filter((range) => !isHarmless(read(range)));
}
