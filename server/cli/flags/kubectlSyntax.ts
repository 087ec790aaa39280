/** Reads the spellings that kubectl accepts: `-o=json`, `--flag=false`, and flags before the command. */
import { parseArgs } from "node:util";
import { type CliFlag, ParsedFlags, requireChoice, UsageError } from "./flags.ts";

type Token = NonNullable<ReturnType<typeof parseArgs>["tokens"]>[number];

/** The arguments that are neither flags nor their values. The first one names the command. */
export function findPositionals(args: readonly string[], flags: readonly CliFlag[]): readonly string[] {
  return tokenize(args, flags).flatMap((token) => (token.kind === "positional" ? [token.value] : []));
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
  for (const token of tokenize(args, flags).filter((one) => one.kind === "option")) {
    const flag = flags.find(({ name }) => name === token.name);
    if (flag === undefined) throw new UsageError(describeUnknown(token.rawName));
    valuesByFlag.get(flag.name)?.push(readFlagValue(token, flag));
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
  const isAfterTerminator = tokens.slice(0, -1).some(({ kind }) => kind === "option-terminator");
  if (isAfterTerminator || (token?.kind === "positional" && word !== "-")) return { is: "positional" };
  if (token?.kind !== "option") return { is: "flagName" };
  const flag = flags.find(({ name }) => name === token.name);
  if (!word.startsWith("-") || token.inlineValue === false)
    return { is: "flagValue", flag, prefix: word, isInline: false };
  return word.includes("=")
    ? { is: "flagValue", flag, prefix: word.slice(word.indexOf("=") + 1), isInline: true }
    : { is: "flagName" };
}

function readFlagValue({ rawName, value, inlineValue }: Extract<Token, { kind: "option" }>, flag: CliFlag): string {
  if (flag.value === undefined) return requireChoice(rawName, value ?? "true", ["true", "false"]);
  if (flag.isValueOptional && value === undefined) return "";
  const text = inlineValue && !rawName.startsWith("--") ? value.replace(/^=/, "") : value;
  if (text === undefined || text === "") throw new UsageError(`flag needs an argument: ${rawName}`);
  return text;
}

function tokenize(args: readonly string[], flags: readonly CliFlag[]): readonly Token[] {
  const options = Object.fromEntries(
    flags.map(({ name, short, value, isValueOptional }) => [
      name,
      {
        type: value === undefined || isValueOptional ? "boolean" : "string",
        ...(short !== undefined && { short }),
      } as const,
    ]),
  );
  return parseArgs({
    args: attachOptionalValues(args, flags),
    options,
    allowPositionals: true,
    strict: false,
    tokens: true,
  }).tokens;
}

/** Rewrites `--name VALUE` to `--name=VALUE` for the flags with `takesNextArgument`. */
function attachOptionalValues(args: readonly string[], flags: readonly CliFlag[]): string[] {
  const names = flags.filter(({ takesNextArgument }) => takesNextArgument).map(({ name }) => `--${name}`);
  const isValueAt = (index: number): boolean =>
    names.includes(args[index - 1] ?? "") && args[index]?.startsWith("-") === false;
  return args.flatMap((argument, index) =>
    isValueAt(index) ? [] : isValueAt(index + 1) ? `${argument}=${args[index + 1]}` : argument,
  );
}
