/** Reads the spellings that kubectl accepts: `-o=json`, `--flag=false`, and flags before the command. */
import {
  type ArgumentToken,
  type FlagToken,
  splitArguments,
  toWords,
} from "../../../shared/deployCommand/flagSyntax.ts";
import { type CliFlag, ParsedFlags, requireChoice, UsageError } from "./flags.ts";

/** The arguments that are neither flags nor their values. The first one names the command. */
export function findPositionals(args: readonly string[], flags: readonly CliFlag[]): readonly string[] {
  return tokenize(args, flags).flatMap((token) => (token.kind === "positional" ? [token.word.text] : []));
}

/** Whether `spelling`, with its dashes, is the flag's long or short name. */
export function isSpelled({ name, short }: CliFlag, spelling: string): boolean {
  return spelling === `--${name}` || (short !== undefined && spelling === `-${short}`);
}

/** `describeUnknown` words the error for a flag that is not among `flags`. */
export function parseFlags(
  args: readonly string[],
  flags: readonly CliFlag[],
  describeUnknown: (flag: string) => string,
): ParsedFlags {
  const valuesByFlag = new Map<string, string[]>(flags.map(({ name }) => [name, []]));
  for (const token of tokenize(args, flags).filter((one) => one.kind === "flag")) {
    if (token.flag === undefined) throw new UsageError(describeUnknown(token.spelling));
    valuesByFlag.get(token.flag.name)?.push(readFlagValue(token, token.flag));
  }
  return new ParsedFlags(findPositionals(args, flags).slice(1), valuesByFlag);
}

export type ArgumentRole =
  | { readonly is: "positional" | "flagName" }
  /**
   * The argument is a flag's value. `flag` is undefined if the flag is unknown. `isInline` is set for `--name=VALUE`.
   * `prefix` is the part of the value that is typed so far.
   */
  | {
      readonly is: "flagValue";
      readonly flag: CliFlag | undefined;
      readonly prefix: string;
      readonly isInline: boolean;
    };

/** Tells what the last argument is, which may be incomplete or empty. */
export function classifyLastArgument(args: readonly string[], flags: readonly CliFlag[]): ArgumentRole {
  const word = args.at(-1) ?? "";
  const tokens = tokenize(args, flags);
  const token = tokens.at(-1);
  const isAfterTerminator = tokens.slice(0, -1).some(({ kind }) => kind === "terminator");
  if (isAfterTerminator || (token?.kind === "positional" && word !== "-")) return { is: "positional" };
  if (token?.kind !== "flag") return { is: "flagName" };
  const { flag, start, end } = token;
  if (end - start > 1) return { is: "flagValue", flag, prefix: word, isInline: false };
  return word.includes("=")
    ? { is: "flagValue", flag, prefix: word.slice(word.indexOf("=") + 1), isInline: true }
    : { is: "flagName" };
}

function readFlagValue({ spelling, value }: FlagToken<CliFlag>, flag: CliFlag): string {
  if (flag.value === undefined) return requireChoice(spelling, value?.text ?? "true", ["true", "false"]);
  if (flag.isValueOptional && value === undefined) return "";
  if (value === undefined || value.text === "") throw new UsageError(`flag needs an argument: ${spelling}`);
  return value.text;
}

function tokenize(args: readonly string[], flags: readonly CliFlag[]): readonly ArgumentToken<CliFlag>[] {
  return splitArguments(toWords(args), flags);
}
