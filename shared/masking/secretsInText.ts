/**
 * Finds the values that a name marks as secret in a text of unknown syntax, such as a configuration file, a script or a
 * command's argument. A value gets its name in one of three ways:
 *
 * - from the key of its line: `password: abc`
 * - from a line that it is indented below: `tokens:`, and then `- abc`
 * - from a word inside its line: `mysql --password abc` (`namesInLine.ts`)
 *
 * Invariant: a line's key is shown, unless the key itself looks like a secret.
 */

import type { Range } from "../manifest/model.ts";
import { findNamedValues, type NamedValue, readFirstWord } from "./namesInLine.ts";
import { judgeEntry, judgeItem, mayHaveSecretName, namesSecret, type Secrecy, suggestsSecret } from "./secretNames.ts";
import { isHarmless, isSettingValue, maxSettingLength } from "./settingValues.ts";
import { readTextLines, type TextLine } from "./textLines.ts";
import { containsMaskToken } from "./tokens.ts";

/** A part of a text that is hidden. */
export interface LikelySecret extends Range {
  /** The secret itself, which may recur elsewhere. The range may go on after it. */
  readonly word: string;
  /** Set if it is a password by its place in a list of arguments. */
  readonly isArgument?: boolean;
}

/** A line that the lines indented below it belong to. */
interface Block {
  readonly opener: TextLine;
  readonly secrecy: Secrecy;
}

/** `secrecy` is what the name of the whole text says. It counts for each line. */
export function findSecretsInText(text: string, secrecy: Secrecy): readonly LikelySecret[] {
  if (!suggestsSecret(secrecy) && !mayHaveSecretName(text)) return [];
  const lines = readTextLines(text);
  const namedValuesByLine = findNamedValues(lines);
  const openBlocks: Block[] = [];
  return lines.flatMap((line, index) => {
    openBlocks.length = openBlocks.findLastIndex(({ opener }) => isBelow(line, opener)) + 1;
    const parent = openBlocks.at(-1)?.secrecy ?? secrecy;
    const own = { start: line.valueStart, secrecy: judgeLine(parent, line, lines[index - 1], lines[index + 1]) };
    const values = [own, ...(namedValuesByLine[index] ?? []).filter((value) => !isNamedByKey(line, value))];
    // A line without a key opens a block too if it names a secret, as `mysql --password \` does.
    const named = values.find((value) => namesSecret(value.secrecy));
    if (line.key !== undefined || named !== undefined)
      openBlocks.push({ opener: line, secrecy: (named ?? own).secrecy });
    return findInLine(line, values);
  });
}

function isBelow({ indentation, isItem }: TextLine, opener: TextLine): boolean {
  // YAML need not indent a list below its key.
  const isUnindentedItem = isItem && indentation === opener.contentStart && opener.valueStart === opener.text.length;
  return indentation > opener.contentStart || isUnindentedItem;
}

/** What a line's key says of its value. Without a key, the item before it may be its flag. */
function judgeLine(parent: Secrecy, line: TextLine, previous?: TextLine, next?: TextLine): Secrecy {
  if (line.key === undefined) {
    const previousItem = line.isItem && previous?.isItem && previous.text.slice(previous.contentStart);
    return judgeItem(parent, previousItem ? previousItem.replaceAll(/["']/g, "") : undefined);
  }
  // Of the other entries of a map, only the one on the next line is known. It tells a selector's `key` from a secret.
  const sibling = line.key === "key" && next?.indentation === line.contentStart ? next : undefined;
  const secrecy = judgeEntry(parent, line.key, (key) =>
    sibling?.key === key ? sibling.text.slice(sibling.valueStart) : undefined,
  );
  return secrecy === "opaque" ? "plain" : secrecy;
}

/** Whether `judgeLine` has judged this value already. The key `value` says nothing, unlike the `name` before it. */
function isNamedByKey({ key, valueStart }: TextLine, { start }: NamedValue): boolean {
  return key !== undefined && key !== "value" && start === valueStart;
}

function findInLine(line: TextLine, values: readonly NamedValue[]): readonly LikelySecret[] {
  const { text, offset, key, valueStart, contentStart } = line;
  if (containsMaskToken(text) || (key !== undefined && isHarmless(text.slice(valueStart)))) return [];
  return values.flatMap(({ start, secrecy }) => {
    const rest = text.slice(start);
    if (!suggestsSecret(secrecy) || startsWithSetting(rest, secrecy)) return [];
    // Nothing but its quotes tells where a secret ends in an unknown syntax. A line of a block is secret as a whole.
    const quoted = start === contentStart ? undefined : quotedValuePattern.exec(rest)?.[0];
    const range =
      quoted === undefined ? { start, end: text.length } : { start: start + 1, end: start + quoted.length - 1 };
    return { start: offset + range.start, end: offset + range.end, word: readFirstWord(rest) };
  });
}

/** A value in quotes, if what follows shows that it ends there. */
const quotedValuePattern = /^(?:"(?:[^"\\]|\\.){1,4096}"|'[^'\\]{1,4096}')(?=[\s,;)\]}/>]|$)/;

/** These only open or close a block. */
const blockMarkPattern = /^(?:[|>][+-]?|[{}[\](),;]{1,4}|---)$/;

/** What may follow a value in its line. */
const valueEndPattern = new RegExp(
  [
    /\s#/, // a comment
    /\s--?[a-z]/, // a flag
    /;(?:\s|\})/, // the next statement
    /<\//, // a closing tag
    /(?:[,;&]\s?|\s)["']?[a-z][\w.-]{0,100}["']?(?:: |":|=[^=\s])/, // the next key
    /(?:[,;\\]|\s\/?[>\\])$/, // punctuation at the end of the line
  ]
    .map(({ source }) => source)
    .join("|"),
  "i",
);

function startsWithSetting(text: string, secrecy: Secrecy): boolean {
  const start = text.slice(0, maxSettingLength + 1);
  if (blockMarkPattern.test(start)) return true;
  const end = start.search(valueEndPattern);
  const value = end <= 0 ? start : start.slice(0, end);
  const withoutPunctuation = value.replace(/^["']|(?<=\w)["' }\])]{1,9}$/g, "");
  return isSettingValue(secrecy, value) || isSettingValue(secrecy, withoutPunctuation);
}
