/** Prints a deploy command back. Every word that no change concerns keeps its place and its spelling. */

import { composeCommandLine } from "../ownership/wording/kubectlCommands.ts";
import { groupBy } from "../util/collections.ts";
import type { DeployCommand, GivenFlag, ToolFlag } from "./command.ts";
import { type ArgumentToken, type FlagToken, needsValue, splitArguments, toWords, type Word } from "./flagSyntax.ts";
import { listDeclaredFlags } from "./toolFlags.ts";

export interface CommandChanges {
  /** Flags with their values, as the tool takes them. They replace earlier flags of the same name, other than lists. */
  readonly add?: readonly string[];
  /** The long names of the flags to remove, without dashes. */
  readonly remove?: readonly string[];
  /** Returns another value for a flag, added ones included, or undefined to keep it. */
  readonly replaceValue?: (given: GivenFlag) => Word | undefined;
}

/** Returns the words of the changed command, which `parseDeployCommand` reads again. */
export function changeDeployCommand(
  command: DeployCommand,
  { add = [], remove = [], replaceValue }: CommandChanges,
): readonly Word[] {
  const { words } = command;
  const declaredFlags = listDeclaredFlags(command);
  const addedWords = toWords(add);
  const addedTokens = splitArguments(addedWords, declaredFlags);
  const replacedNames = addedTokens.flatMap((token) =>
    token.kind === "flag" && token.flag !== undefined && !token.flag.isList ? token.flag.name : [],
  );
  const tokens = splitArguments(words, declaredFlags);
  // No flag can follow `--`.
  const end = tokens.find(({ kind }) => kind === "terminator")?.start ?? words.length;
  const tokensBeforeEnd = tokens.filter(({ start }) => start < end);
  return [
    ...rewriteFlags(words, tokensBeforeEnd, { remove: [...remove, ...replacedNames], replaceValue }),
    ...rewriteFlags(addedWords, addedTokens, { remove: [], replaceValue }),
    ...words.slice(end),
  ];
}

interface FlagRewrite {
  readonly remove: readonly string[];
  readonly replaceValue: CommandChanges["replaceValue"];
}

function rewriteFlags(
  words: readonly Word[],
  tokens: readonly ArgumentToken<ToolFlag>[],
  { remove, replaceValue }: FlagRewrite,
): readonly Word[] {
  return [...groupBy(tokens, ({ start }) => start).values()].flatMap((group) => {
    const flagTokens = group.filter((token) => token.kind === "flag");
    const rewritten = flagTokens
      .filter(({ flag }) => flag === undefined || !remove.includes(flag.name))
      .map((token) => {
        const { flag, value } = token;
        const newValue = flag && value && replaceValue?.({ flag, value });
        return newValue === undefined ? token : { ...token, value: newValue };
      });
    const isUnchanged = flagTokens.every((token, index) => token === rewritten[index]);
    return isUnchanged ? words.slice(group[0].start, group[0].end) : rewritten.flatMap(spellFlag);
  });
}

function spellFlag({ spelling, flag, value, start, end }: FlagToken<ToolFlag>): readonly Word[] {
  if (value === undefined) return [{ text: spelling }];
  const isSeparate = end - start > 1 && flag !== undefined && needsValue(flag);
  return isSeparate ? [{ text: spelling }, value] : [{ ...value, text: `${spelling}=${value.text}` }];
}

/**
 * Quotes and joins the words for the user's shell. An unknown word is source text, so it gets no quotes. Undefined if a
 * word has characters that are unsafe to paste.
 */
export function printDeployCommand(words: readonly Word[]): string | undefined {
  const unknownTexts = words.flatMap(({ text, isUnknown }) => (isUnknown ? text : []));
  if (composeCommandLine(unknownTexts.map((text) => text.replaceAll('"', ""))) === undefined) return undefined;
  // A shell's syntax composes whole lines only, so a word that needs no quotes holds each unknown word's place.
  const placeholder = "x".repeat(words.reduce((length, { text }) => Math.max(length, text.length), 0) + 1);
  const line = composeCommandLine(words.map(({ text, isUnknown }) => (isUnknown ? placeholder : text)));
  return line
    ?.split(placeholder)
    .map((part, index) => part + (unknownTexts[index] ?? ""))
    .join("");
}
