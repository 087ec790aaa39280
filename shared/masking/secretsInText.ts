/**
 * Finds the secrets in a text of unknown syntax, such as a configuration file, a script or a command's argument.
 * Invariant: a line's key is shown, unless the key itself looks like a secret.
 */

import type { Range } from "../manifest/model.ts";
import {
  judgeEntry,
  judgeItem,
  judgeName,
  mayHaveSecretName,
  namesSecret,
  type Secrecy,
  suggestsSecret,
} from "./secretNames.ts";
import { isHarmless, isReadable, isSettingValue, maxSettingLength } from "./settingValues.ts";
import { containsMaskToken } from "./tokens.ts";

/** A part of a text that is hidden. */
export interface LikelySecret extends Range {
  /** The secrets themselves, which may recur elsewhere. */
  readonly words: readonly string[];
  /** False if its own form gives it away, as that of a password in an address does. */
  readonly isByName: boolean;
}

/** An offset in a line at which a value starts, and what its name says of it. */
interface NamedValue {
  readonly start: number;
  readonly secrecy: Secrecy;
}

/** A line that the lines indented below it belong to. */
interface Block {
  readonly column: number;
  readonly secrecy: Secrecy;
  /** YAML need not indent a list below its key. */
  readonly takesItems: boolean;
}

/** `secrecy` is what the name of the whole text says. It counts for each line. */
export function findSecretsInText(text: string, secrecy: Secrecy): readonly LikelySecret[] {
  if (!suggestsSecret(secrecy) && !/@|-----|Bearer|Basic/.test(text) && !mayHaveSecretName(text)) return [];
  const secrets: LikelySecret[] = [];
  const blocks: Block[] = [];
  const findNamedValues = createNamedValueSearch();
  let isInPemBlock = false;
  let previousItem: string | undefined;
  const lines = [...text.matchAll(/[^\n]+/g)].flatMap(({ 0: rawLine, index }) => {
    const line = rawLine.trimEnd();
    return line === "" ? [] : { line, offset: index, ...readLineStart(line) };
  });
  for (const [index, { line, offset, indentation, column, key, valueStart }] of lines.entries()) {
    if (line.includes("-----")) isInPemBlock = !line.includes("-----END") && pemStartPattern.test(line);
    const isItem = column > indentation;
    const isInside = (block: Block): boolean =>
      indentation > block.column || (indentation === block.column && isItem && block.takesItems);
    while (blocks.length > 0 && !blocks.slice(-1).every(isInside)) blocks.pop();
    const parent = blocks.at(-1)?.secrecy ?? secrecy;
    // Of the other entries of a map, only the one on the next line is known.
    const next = lines[index + 1];
    const readNeighbour = (name: string): string | undefined =>
      next?.key === name && next.indentation === column && key === "key" ? next.line.slice(next.valueStart) : undefined;
    const judged =
      key === undefined ? judgeItem(parent, isItem && previousItem) : judgeEntry(parent, key, readNeighbour);
    previousItem = isItem ? line.slice(column).replaceAll(/["']/g, "") : undefined;
    const own = judged === "opaque" ? "plain" : judged;
    const others = findNamedValues(line, column).filter(
      ({ start }) => key === undefined || start !== valueStart || key === "value",
    );
    const values = [{ start: valueStart, secrecy: own }, ...others];
    const opener = values.find((value) => namesSecret(value.secrecy));
    if (key !== undefined || opener !== undefined)
      blocks.push({ column, secrecy: opener?.secrecy ?? own, takesItems: valueStart === line.length });
    if (containsMaskToken(line) || (key !== undefined && isHarmless(line.slice(valueStart)))) continue;
    const found = isInPemBlock ? [toSecret(line, [indentation], false)] : findInLine(line, values);
    for (const secret of found) secrets.push({ ...secret, start: offset + secret.start, end: offset + secret.end });
  }
  return secrets;
}

/** Whether a text has several lines, and one of them a key. */
export function hasKeyedLines(text: string): boolean {
  const lines = text.trim().split("\n");
  return lines.length > 1 && lines.some((line) => readLineStart(line.trimEnd()).key !== undefined);
}

/** The armor of age and PGP holds only ciphertext. */
const pemStartPattern = /-----BEGIN(?! AGE ENCRYPTED FILE| PGP MESSAGE)/;

/** The key of YAML, JSON, INI or a shell, an element of XML, a section, or the name of a block in braces. */
const keyPattern =
  /^(?:(?:export )?["']?([\w./-]{1,200})["']?(?::(?: +|$)| {0,40}=(?![=>]|$) *| {1,40}=$| (?=\{$))|<\/?([\w.:-]{1,200})>|\[([\w. -]{1,200})\]$)/;

/** `column` is behind the dash of a list's item. Without a key, the value starts there. */
function readLineStart(line: string): { indentation: number; column: number; key?: string; valueStart: number } {
  const indentation = Math.max(0, line.search(/\S/));
  const column = indentation + (/^- +/.exec(line.slice(indentation))?.[0].length ?? 0);
  const [match = "", ...names] = keyPattern.exec(line.slice(column)) ?? [];
  const key = names.find((name) => name !== undefined);
  // A number at the end of a key counts things, as in `token1`.
  const isKey = key !== undefined && isReadable(key.replace(/(?<=[a-z])\d{1,2}(?![a-z\d])/gi, ""));
  return { indentation, column, ...(isKey && { key }), valueStart: isKey ? column + match.length : column };
}

function findInLine(line: string, values: readonly NamedValue[]): readonly LikelySecret[] {
  const starts = values.flatMap(({ start, secrecy }) => (startsSetting(line, start, secrecy) ? [] : start));
  return [...findByForm(line), ...(starts.length === 0 ? [] : [toSecret(line, starts, true)])];
}

/** Nothing tells where a secret ends in an unknown syntax, so the rest of the line is hidden. */
function toSecret(line: string, starts: readonly number[], isByName: boolean): LikelySecret {
  const start = starts.reduce((a, b) => Math.min(a, b));
  return { start, end: line.length, words: starts.map((wordStart) => readWord(line, wordStart)), isByName };
}

/** What follows a value in its line: a comment, a flag, a closing tag, the next key, or closing punctuation. */
const valueEndPattern =
  /\s#|\s--?[a-z]|<\/|(?:[,;&]\s?|\s)["']?[a-z][\w.-]{0,100}["']?(?:: |":|=[^=\s])|(?:[,;\\]|\s\/?[>\\])$/i;

function startsSetting(line: string, start: number, secrecy: Secrecy): boolean {
  if (!suggestsSecret(secrecy)) return true;
  const rest = line.slice(start, start + maxSettingLength + 1);
  // These only open or close a block.
  if (/^(?:[|>][+-]?|[{}[\](),;]{1,4}|---)$/.test(rest)) return true;
  const end = rest.search(valueEndPattern);
  const value = end <= 0 ? rest : rest.slice(0, end);
  return isSettingValue(secrecy, value) || isSettingValue(secrecy, value.replace(/^["']|(?<=\w)["' }\])]{1,9}$/g, ""));
}

/** After a scheme and a user, a password may hold "/" and ":" too. Digits before a path are a port. */
const urlPasswordPattern = /(?<=:\/\/[^\s:/@]{0,200}:)(?!\d{1,5}[/?#])[^\s"'@]{1,200}(?:@[^\s"'@/]{1,200}){0,5}/;
const barePasswordPattern = /(?<=:)[^:@/\s][^:/\s]{0,200}/;

/** A password may hold an unescaped "@", so it ends at the last one before the host. After a quote, "@" starts a JSON key. */
const loginPattern = new RegExp(
  `(?:${urlPasswordPattern.source}|${barePasswordPattern.source})(?<!")(?=@(?!sha256:))`,
  "g",
);

/** Over HTTP, a user without a password is a token. */
const tokenUserPattern = /(?<=\bhttps?:\/\/)[^\s:/@"']{1,200}(?=:?@)/g;

/** A long user of any address, or what follows a scheme of HTTP, is a token unless it is readable. */
const possibleTokenPattern =
  /(?<=:\/\/)[^\s:/@"']{16,200}(?=(?::[^\s/@]{0,200})?@)|(?<=\b(?:Bearer|Basic) )[\w+/.~-]{8,}={0,2}/g;

function findByForm(line: string): readonly LikelySecret[] {
  if (!/@|Bearer|Basic/.test(line)) return [];
  return [
    ...line.matchAll(loginPattern),
    ...line.matchAll(tokenUserPattern),
    ...[...line.matchAll(possibleTokenPattern)].filter(([word]) => !isReadable(word)),
  ].flatMap(({ 0: word, index }) =>
    isHarmless(word) ? [] : { start: index, end: index + word.length, words: [word], isByName: false },
  );
}

/** These announce a secret in any sentence, unlike "key" or "auth". */
const strongNamePattern = /pass(?:w|phrase|\b)|pwd|secret|token/i;

/** A name that is the first argument of a call, or a flag in a list: `define('DB_PASSWORD', '…')`. */
const argumentPattern = /(?:\( ?["']|["'](?=-))([\w.-]{1,200})["'] ?, ?(?=["'])/g;

/** The search is for the lines of one text in their order, since a `value` belongs to the last `name` before it. */
function createNamedValueSearch(): (line: string, column: number) => readonly NamedValue[] {
  let pairSecrecy: Secrecy = "plain";
  return (line, column) => {
    if (!mayHaveSecretName(line) && !suggestsSecret(pairSecrecy)) return [];
    const values: NamedValue[] = [...line.matchAll(argumentPattern)].map(({ 0: match, 1: name = "", index }) => ({
      start: index + match.length,
      secrecy: judgeName("plain", name),
    }));
    let isPairName = false;
    for (const { 0: match, 1: word = "", index } of line.matchAll(/([^\s:=>]+)[\s:=>]*/g)) {
      const start = index + match.length;
      const parts = word.replaceAll(/["']/g, "").split(/[?&,;{]|<(?!\/)/);
      const name = parts.at(-1) ?? "";
      const hasSeparator = /[:=>]/.test(match);
      if (isPairName) pairSecrecy = judgeName("plain", parts[0]?.split("<", 1)[0] ?? "");
      isPairName = hasSeparator && /^(?:name|key)$/i.test(name);
      if (hasSeparator && /^value$/i.test(name)) {
        values.push({ start, secrecy: pairSecrecy });
        pairSecrecy = "plain";
      }
      // A host or an image is followed by its port or tag.
      if (name.startsWith("//") || (name.includes("/") && !strongNamePattern.test(name))) continue;
      const secrecy = judgeName("plain", name);
      if (!suggestsSecret(secrecy)) continue;
      const isNamed = hasSeparator || index === column || name.startsWith("-");
      if (isNamed || isFollowedByValue(name, secrecy, line, start)) values.push({ start, secrecy });
    }
    return values.filter(({ secrecy }) => suggestsSecret(secrecy));
  };
}

/** For a name in the middle of a line. Tells `X-Api-Key "abc"` from "any key to go on". */
function isFollowedByValue(name: string, secrecy: Secrecy, line: string, start: number): boolean {
  if (/^(?:# |--[a-z]|value=)/.test(line.slice(start, start + 6))) return false;
  if (strongNamePattern.test(name)) return true;
  if (!namesSecret(secrecy)) return false;
  const word = readWord(line, start);
  const isMarked = /^(?:["']\w|Bearer |Basic )/.test(line.slice(start, start + 7));
  return isMarked || (/^[\w+/=.-]{8,}$/.test(word) && !isReadable(word));
}

const maxWordLength = 4_096;

/** Reads the value that starts at an offset, without its quotes or the scheme of an Authorization header. */
function readWord(line: string, start: number): string {
  const rest = line.slice(start, start + maxWordLength);
  const [, inDouble, inSingle, bare] = /^(?:"([^"]*)|'([^']*)|([^\s"',;&<]*))/.exec(withoutScheme(rest)) ?? [];
  return inDouble ?? inSingle ?? bare ?? "";
}

export function withoutScheme(text: string): string {
  return text.replace(/^(["']?)(?:Bearer|Basic) /, "$1");
}
