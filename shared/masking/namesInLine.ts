/** Finds the names inside one line that announce a secret, such as `--password abc` or `?token=abc`. */

import { judgeName, mayHaveSecretName, namesSecret, type Secrecy, suggestsSecret } from "./secretNames.ts";
import { isReadable } from "./settingValues.ts";
import type { TextLine } from "./textLines.ts";

/** The column at which a value starts, and what its name says of it. */
export interface NamedValue {
  readonly start: number;
  readonly secrecy: Secrecy;
}

interface Word {
  /** The first and the last name in it, which differ in `db</name><value` and in `/path?token`. */
  readonly firstName: string;
  readonly name: string;
  readonly start: number;
  /** Whether ":", "=" or ">" follows it. */
  readonly hasSeparator: boolean;
  readonly nextStart: number;
}

/** Lists the named values of each line. The lines are read together, since a `value` belongs to the `name` before it. */
export function findNamedValues(lines: readonly TextLine[]): readonly (readonly NamedValue[])[] {
  let pairSecrecy: Secrecy = "plain";
  return lines.map((line) => {
    if (!mayHaveSecretName(line.text) && !suggestsSecret(pairSecrecy)) return [];
    const values = findCallArguments(line.text);
    const words = splitWords(line.text);
    for (const [index, word] of words.entries()) {
      if (isLabel(words[index - 1], /^(?:name|key)$/i)) pairSecrecy = judgeName("plain", word.firstName);
      if (isLabel(word, /^value$/i)) {
        values.push({ start: word.nextStart, secrecy: pairSecrecy });
        pairSecrecy = "plain";
      } else values.push({ start: word.nextStart, secrecy: judgeWordAsName(line, word) });
    }
    return values.filter(({ secrecy }) => suggestsSecret(secrecy));
  });
}

/** A name that is the first argument of a call, or a flag in a list: `define('DB_PASSWORD', '…')`. */
const argumentPattern = /(?:\( ?["']|["'](?=-))([\w.-]{1,200})["'] ?, ?(?=["'])/g;

function findCallArguments(text: string): NamedValue[] {
  return [...text.matchAll(argumentPattern)].map(({ 0: match, 1: name = "", index }) => ({
    start: index + match.length,
    secrecy: judgeName("plain", name),
  }));
}

function splitWords(text: string): readonly Word[] {
  return [...text.matchAll(/([^\s:=>]+)([\s:=>]*)/g)].map(({ 0: match, 1: word = "", 2: gap = "", index }) => {
    const names = word.replaceAll(/["']/g, "").split(/[?&,;{]|<(?!\/)/);
    return {
      firstName: names[0]?.split("<", 1)[0] ?? "",
      name: names.at(-1) ?? "",
      start: index,
      hasSeparator: /[:=>]/.test(gap),
      nextStart: index + match.length,
    };
  });
}

function isLabel(word: Word | undefined, pattern: RegExp): boolean {
  return word?.hasSeparator === true && pattern.test(word.name);
}

/** These announce a secret in any sentence, unlike "key" or "auth". */
const strongNamePattern = /pass(?:w|phrase|\b)|pwd|secret|token/i;

/** nginx and Apache pass a request on to an address, which may be any word. A login in it shows by its form. */
const proxyDirectivePattern =
  /^\S{0,200}?(?:(?:proxy|[fs](?:ast)?cgi|uwsgi|grpc|memcached)_pass\s{1,99}[^\s;]{1,999};|ProxyPass\w{0,30} {1,99}"?(?:[/^]|\w{1,9}:\/\/))/;

/** What a word says of the text after it. It is `plain` if the word does not stand there as a name. */
function judgeWordAsName({ text, contentStart }: TextLine, { name, start, hasSeparator, nextStart }: Word): Secrecy {
  const isHostOrImage = name.startsWith("//") || (name.includes("/") && !strongNamePattern.test(name));
  const isProxyDirective = !hasSeparator && proxyDirectivePattern.test(text.slice(start, start + maxWordLength));
  const isFlagWithVariable = !hasSeparator && /^-\w\$/.test(name);
  const secrecy = isHostOrImage || isProxyDirective || isFlagWithVariable ? "plain" : judgeName("plain", name);
  if (!suggestsSecret(secrecy) || hasSeparator || start === contentStart || name.startsWith("-")) return secrecy;
  // In the middle of a line, only what follows tells `X-Api-Key "abc"` from "any key to go on".
  const rest = text.slice(nextStart, nextStart + maxWordLength);
  if (/^(?:# |--[a-z]|value=)/.test(rest)) return "plain";
  return strongNamePattern.test(name) || (namesSecret(secrecy) && startsWithValue(rest)) ? secrecy : "plain";
}

function startsWithValue(text: string): boolean {
  const word = readFirstWord(text);
  return /^(?:["']\w|Bearer |Basic )/.test(text) || (/^[\w+/=.-]{8,}$/.test(word) && !isReadable(word));
}

const maxWordLength = 4_096;

/** Reads the value that a text starts with, without its quotes or the scheme of an Authorization header. */
export function readFirstWord(text: string): string {
  const start = withoutScheme(text.slice(0, maxWordLength));
  const [, inDouble, inSingle, bare] = /^(?:"([^"]*)|'([^']*)|([^\s"',;&<]*))/.exec(start) ?? [];
  return inDouble ?? inSingle ?? bare ?? "";
}

export function withoutScheme(text: string): string {
  return text.replace(/^(["']?)(?:Bearer|Basic) /, "$1");
}
