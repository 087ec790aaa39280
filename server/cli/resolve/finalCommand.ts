/** The user's deploy command as `resolve` ends with it: with the options of the choices, and without secret values. */

import type { DeployCommand, GivenFlag } from "../../../shared/deployCommand/command.ts";
import { splitArguments, toWords, type Word } from "../../../shared/deployCommand/flagSyntax.ts";
import { parseDeployCommand } from "../../../shared/deployCommand/parseCommand.ts";
import { changeDeployCommand, printDeployCommand } from "../../../shared/deployCommand/printCommand.ts";
import { flagsByAction } from "../../../shared/deployCommand/toolFlags.ts";
import { listScalarTexts } from "../../../shared/fieldpath/value.ts";
import { describeHiddenText, hideLogin, mustHideSetValue } from "../../../shared/masking/commandValues.ts";
import { hasSecretKind } from "../../../shared/masking/maskSecret.ts";
import { containsMaskToken, describeMaskedSecrets, listMaskTokens } from "../../../shared/masking/tokens.ts";
import { composeCommandLine } from "../../../shared/ownership/wording/kubectlCommands.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { type FlagAssignment, findFlagAssignment, listFlagAssignments } from "../../desiredState/render/public.ts";
import type { CombinedResult } from "./combinedResult.ts";

export interface FinalCommand {
  readonly line: string;
  /** If true, the line does not run until the user fills those values in. */
  readonly hasHiddenValues: boolean;
}

/**
 * Undefined while a choice is open, if an option is not a flag of the command, or if the line is unsafe to paste. The
 * plans must have their objects' states.
 */
export function composeFinalCommand(
  command: DeployCommand,
  plans: readonly Plan[],
  { preview: { options }, openFields, isBlocked }: CombinedResult,
): FinalCommand | undefined {
  if (isBlocked || openFields.length > 0) return undefined;
  // The units that the command's objects declare are applied by their own deployers.
  if (options.some((option) => option.arguments.length === 0 || option.unitName !== undefined)) return undefined;
  const addedTokens = splitArguments(
    toWords(options.flatMap((option) => option.arguments)),
    flagsByAction[command.action],
  );
  let changed = command;
  const addedValues: string[] = [];
  for (const token of addedTokens) {
    if (token.kind !== "flag" || token.flag === undefined) return undefined;
    const { flag, spelling, value, start, end } = token;
    const words =
      value === undefined ? [spelling] : end - start > 1 ? [spelling, value.text] : [`${spelling}=${value.text}`];
    const assignments = value === undefined ? [] : listAssignments({ flag, value });
    addedValues.push(...assignments.map(({ source }) => source));
    const changedWords = replaceAssignment(changed, assignments) ?? addFlag(changed, flag.name, words);
    changed = parseDeployCommand(changedWords, command.newerFlags) ?? changed;
  }
  const publicTexts = plans
    .flatMap(({ objects }) => objects.flatMap(({ states }) => [states?.before?.object, states?.after?.object]))
    .flatMap((object) => (object === undefined || hasSecretKind(object) ? [] : listScalarTexts(object)));
  const words = changeDeployCommand(changed, {
    replaceValue: (given) => maskValue(given, publicTexts, addedValues),
  }).map(maskAddress);
  const line = printDeployCommand(words);
  return line === undefined ? undefined : { line, hasHiddenValues: words.some(({ isUnknown }) => isUnknown) };
}

function addFlag(command: DeployCommand, name: string, add: readonly string[]): readonly Word[] {
  // A post-renderer's arguments belong to it, and so are replaced with it.
  return changeDeployCommand(command, { add, remove: name === "post-renderer" ? ["post-renderer-args"] : [] });
}

function listAssignments({ flag, value }: GivenFlag): readonly FlagAssignment[] {
  return flag.name.startsWith("set") && flag.name !== "set-file"
    ? listFlagAssignments([`--${flag.name}=${value.text}`])
    : [];
}

/** Puts a new value where the command sets the same key. Undefined if it does not, or if a later flag would win. */
function replaceAssignment(command: DeployCommand, [added]: readonly FlagAssignment[]): readonly Word[] | undefined {
  if (added === undefined) return undefined;
  const isSameKey = (given: FlagAssignment): boolean => given.flag === added.flag && getName(given) === getName(added);
  const flags = command.flags.flatMap(listAssignments).map(({ flag, source }) => `${flag}=${source}`);
  const last = findFlagAssignment(flags, added.keys);
  if (last === undefined || !isSameKey(last)) return undefined;
  return changeDeployCommand(command, {
    replaceValue(given) {
      const assignments = listAssignments(given);
      if (!assignments.some(isSameKey)) return undefined;
      return { text: assignments.map((one) => (isSameKey(one) ? added : one).source).join(",") };
    },
  });
}

/** Returns the part before the value, such as `env[0].value=`. It is empty for a whole JSON object. */
function getName({ keys, source }: FlagAssignment): string {
  return keys.length === 0 ? "" : source.slice(0, source.indexOf("=") + 1);
}

/** A hidden value is printed without quotes, so that a shell refuses the line in place of deploying the placeholder. */
function maskValue(given: GivenFlag, publicTexts: readonly string[], addedValues: readonly string[]): Word | undefined {
  if (given.flag.isCredential) return { text: describeHiddenText(given.value.text), isUnknown: true };
  const assignments = listAssignments(given);
  // The step before the command names the values that the choices add.
  const isHidden = (one: FlagAssignment): boolean =>
    addedValues.includes(one.source)
      ? containsMaskToken(one.source)
      : mustHideSetValue(getName(one), one.text, publicTexts);
  if (!assignments.some(isHidden)) return undefined;
  const describeValue = (text: string): string =>
    containsMaskToken(text) ? listMaskTokens(text).map(describeMaskedSecrets).join("") : describeHiddenText(text);
  const parts = assignments.map((one) =>
    isHidden(one) ? quote(getName(one)) + describeValue(one.text) : quote(one.source),
  );
  return { text: parts.join(","), isUnknown: true };
}

function maskAddress(word: Word): Word {
  const shown = hideLogin(word.text);
  if (word.isUnknown || shown === word.text) return word;
  return { text: quote(shown) + describeHiddenText(word.text.slice(shown.length)), isUnknown: true };
}

function quote(text: string): string {
  return text === "" ? "" : (composeCommandLine([text]) ?? describeHiddenText(text));
}
