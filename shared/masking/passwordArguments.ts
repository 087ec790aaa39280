/**
 * Finds the passwords among a command's arguments that no name announces, as in `mysql -pPASSWORD`. The command may
 * stand in a script, or be a list in YAML or JSON.
 */

import { isCollection, type Value, type ValueList } from "../fieldpath/value.ts";
import type { Range } from "../manifest/model.ts";
import { findMatches } from "./ranges.ts";
import { mayHaveSecretName } from "./secretNames.ts";
import { isHarmless } from "./settingValues.ts";

interface PasswordFlag {
  /** Matches the flag, and what its argument has before the password. One space stands between the two. */
  readonly flag: RegExp;
  /** Matches the command up to the flag. */
  readonly command: RegExp;
}

const anyCommand = /^/;

const passwordFlags: readonly PasswordFlag[] = [
  // MySQL's clients ask for the password if a space follows. So does the entry point of their image.
  { flag: /^-p(?! )/, command: /\b(?:mysql|mariadb|xtrabackup|7z)/ },
  {
    flag: /^-p(?=[^ =]{0,99}[a-z])(?=[^ =]{0,99}[A-Z\d])(?=[^ =/]{6,99}$)(?![\d.:]{2,30}\/|\d{1,5}:)/,
    command: anyCommand,
  },
  {
    flag: /^-p[ =]?/,
    command:
      /\b(?:mongo|mydumper|myloader|cqlsh|cypher-shell|rabbitmqadmin|couchbase-cli|jfrog|arango)|\b(?:login|sshpass)(?: -[^p ]\S{0,99}(?: [^- ]\S{0,99})?| \S{1,99}\.\S{1,99}){0,9} $/,
  },
  { flag: /^-P[ =]?/, command: /\b(?:sqlcmd|bcp|[it]sql|mosquitto_[a-z]{2,4}|ipmitool|zip|unzip|kafkactl)\b/ },
  { flag: /^-a /, command: /\b(?:redis|valkey|keydb)-(?:cli|benchmark)\b/ },
  { flag: /^-w ?/, command: /\bldap[a-z]{3,8}\b/ },
  { flag: /^-[kK] /, command: /\bopenssl\b/ },
  // After a user, any other client means a password too, unless it is a port.
  {
    flag: /^-[pP][ =](?![\d.:]{1,30}(?:\/[a-z]{3})?$|[/$])/,
    command: /(?:^| )(?:-[uU]|--user(?:name)?)[ =]?\S{1,99} $/,
  },
  // USER:PASSWORD. Without a password, the user is a token.
  { flag: /^(?:-[a-zA-Z]{0,5}[uU] ?|--(?:proxy-)?user[ =])(?=[^:]{1,200}:$)/, command: /\bcurl\b/ },
  { flag: /^(?:-[a-zA-Z]{0,5}[uUE] ?|--(?:(?:proxy-)?user|cert)[ =])[^:]{0,200}:/, command: /\bcurl\b/ },
  { flag: /^-[uU][ =](?!\d{1,10}:|system:)[^:/]{1,200}:(?!\/\/)/, command: anyCommand },
  { flag: /^-[aAP] [^:]{1,200}:/, command: /(?<![\w-])(?:https?|xh|hey|ab) / },
  { flag: /^(?:-U ?|--user[ =])[^%]{1,200}%/, command: /\b(?:smb[a-z]{3,6}|rpcclient|net)\b/ },
  { flag: /^-u ?[^,]{1,200},/, command: /\blftp\b/ },
];

/** Each ends where a password starts that only its position shows. */
const positionPatterns: readonly RegExp[] = [
  /\brabbitmqctl (?:add_user|change_password|authenticate_user) \S{1,99} /,
  /\bhtpasswd -(?=[a-zA-Z]{0,9}b)(?:[a-zA-Z]{0,9}n[a-zA-Z]{0,9}(?: -?\w\d?){0,3}|[a-zA-Z]{1,9}(?: -?\w\d?){0,3} \S{1,200}) \S{1,99} /,
  /\bmosquitto_passwd (?:-c )?-b (?:-c )?\S{1,200} \S{1,99} /,
  /\bmc (?:--?[\w-]{1,30} ){0,3}(?:alias set|config host add|admin user add) \S{1,99} (?:\S{0,20}http\S{1,200} |\$\S{1,99} )?\S{1,99} /,
  /\b(?:vault|bao) (?:login|operator unseal) (?:-\S{1,200} ){0,5}(?![-\s]|\w{1,30}=)/,
  /\b(?:sqlplus|sqlldr|sql|expdp|impdp|rman)(?: -\w{1,9}| target){0,3} (?:userid=)?["']?[\w$#]{1,99}\//,
  /\b(?:echo|printf) (?:-n |["']?%s["']? )?(?=\S.{0,200}\|.{0,200}(?:--password-stdin|\bchpasswd|\bpasswd --stdin|\bsudo -S|\bkinit)\b)/,
  /\b(?:IDENTIFIED|identified)(?: (?:WITH|with) \w{1,40})? (?:BY|by) /,
];

const positionPattern = new RegExp(positionPatterns.map(({ source }) => source).join("|"), "g");

const flagStartPattern = /(?<![^\s"',[])-{1,2}[a-zA-Z]/g;

/** A word of a shell, with its quotes. These are escaped if the script is itself in quotes. */
const word = String.raw`(?:\\".{0,200}?\\"|(?!.(?:, ?["']|\]))(?:"(?:[^"\\\n]|\\.){0,200}"|'[^'\n]{0,200}')|\\.|[^\s"',;\]]|(?<!["'])\]|[,;](?=[^\s"'])){1,200}`;
const wordPattern = new RegExp(word, "y");

/** What stands between two arguments: a space, a continued line, or the start of a list's next item. */
const gapPattern =
  /["']?, {0,9}(?:\r?\n {0,99})?(?=["'])|, |["']?\r?\n {0,99}- |[ \t]{0,9}\\\r?\n[ \t]{0,99}|[ \t]{1,99}/;
const flagWithGapPattern = new RegExp(`-[a-zA-Z-]{1,20}(?:${gapPattern.source})`, "y");
const gapsPattern = new RegExp(String.raw`${gapPattern.source}|["'\]]{0,2}\r?\n {0,99}args: ?\[?`, "g");

const maxCommandLength = 1_000;

export function findPasswordArguments(text: string): readonly Range[] {
  const afterFlags = findMatches(text, flagStartPattern).flatMap(({ start }) => findAfterFlag(text, start));
  const byPosition = findMatches(text, positionPattern).map(({ end }) => readArgument(text, end));
  return [...afterFlags, ...byPosition].filter(({ start, end }) => !isVariable(text.slice(start, end)));
}

/** Lists the passwords in each item of a list. `command` are the arguments that come before the list. */
export function findPasswordsInItems(command: ValueList, list: ValueList): readonly Range[][] {
  const toText = (item: Value): string => (isCollection(item) ? "" : String(item));
  const items = list.map(toText);
  // An item is one argument, whatever it holds.
  const print = (texts: readonly string[]): string =>
    texts.map((text) => `${text.replace(/[\s"';|&\\]|,$/g, "_")} `).join("");
  let offset = print(command.map(toText)).length;
  const ranges = findPasswordArguments(print([...command.map(toText), ...items]));
  const endsByStart = new Map(ranges.map(({ start, end }) => [start, end]));
  return items.map(({ length }) => {
    const itemStart = offset;
    offset += length + 1;
    for (let start = 0; start < length && endsByStart.size > 0; start++)
      if (endsByStart.has(itemStart + start)) return [{ start, end: length }];
    return [];
  });
}

function findAfterFlag(text: string, flagStart: number): readonly Range[] {
  const flagWithGap = matchAt(flagWithGapPattern, text, flagStart);
  const flag = flagWithGap === "" ? "" : `${/^[\w-]+/.exec(flagWithGap)?.[0]} `;
  const argument = readArgument(text, flagStart + flagWithGap.length);
  // The password is in the flag's own word, as in `-pWORD`, or in the next one.
  const readings = [
    { prefix: "", ...readArgument(text, flagStart) },
    ...(flag === "" || text.startsWith("-", argument.start) ? [] : [{ prefix: flag, ...argument }]),
  ];
  let command: string | undefined;
  return passwordFlags.flatMap((row) =>
    readings.flatMap(({ prefix, start, end }) => {
      const words = prefix + text.slice(start, end);
      const length = words.length - (row.flag.exec(words)?.[0].length ?? words.length);
      if (length === 0 || length > end - start) return [];
      command ??= readCommand(text, flagStart);
      return row.command.test(command) ? withoutQuotes(text, end - length, end) : [];
    }),
  );
}

/** Reads the command that an offset is in, up to there, with one space between its arguments. */
function readCommand(text: string, end: number): string {
  const joined = text.slice(Math.max(0, end - maxCommandLength), end).replace(gapsPattern, " ");
  const line = joined.slice(joined.lastIndexOf("\n") + 1);
  const withoutTexts = line.replace(/(?<=[ =])(?:"[^"]{0,999}"|'[^']{0,999}')/g, (quoted) =>
    quoted.replace(/[;|&]/g, ""),
  );
  return (withoutTexts.split(/ [|&]{1,2} |; /).at(-1) ?? "").replace(/["']/g, "").replace(/ {2,999}/g, " ");
}

function readArgument(text: string, start: number): Range {
  return withoutQuotes(text, start, start + matchAt(wordPattern, text, start).length);
}

function withoutQuotes(text: string, start: number, end: number): Range {
  const length = /^(\\?["']).*\1$/.exec(text.slice(start, end))?.[1]?.length ?? 0;
  return { start: start + length, end: end - length };
}

function matchAt(pattern: RegExp, text: string, offset: number): string {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0] ?? "";
}

function isVariable(text: string): boolean {
  return (
    isHarmless(text) ||
    /^(?:\$\([a-z]{2,20}(?: |$)|\{\{)/.test(text) ||
    (/^\$[A-Za-z_]+$/.test(text) && mayHaveSecretName(text))
  );
}
