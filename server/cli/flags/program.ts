/** Finds the command that a command line names, and reads its flags. */

import { findMostSimilarName } from "../../../shared/ownership/wording/nearestName.ts";
import { type CliCommand, type CliFlag, isListed, UsageError } from "./flags.ts";
import { translateHelmSpellings } from "./helmFlags.ts";
import { formatCommandHelp, formatTopLevelHelp, globalFlags, programName } from "./help.ts";
import { findPositionals, isSpelled, parseFlags } from "./kubectlSyntax.ts";

export type ParsedCommandLine =
  | { readonly kind: "run"; readonly command: CliCommand; readonly options: unknown }
  | { readonly kind: "help"; readonly text: string }
  | { readonly kind: "version" }
  | { readonly kind: "usageError"; readonly message: string; readonly helpCommand: string };

/** Parses the arguments after the program's name. */
export function parseCommandLine(givenArgs: readonly string[], commands: readonly CliCommand[]): ParsedCommandLine {
  const args = translateHelmSpellings(givenArgs);
  const allFlags = [...commands.flatMap(({ flags }) => flags), ...globalFlags];
  const [commandName, helpTopic] = findPositionals(args, allFlags);
  const command = commands.find((candidate) => candidate.name === (commandName === "help" ? helpTopic : commandName));
  try {
    const commandNames = commands.map((candidate) => candidate.name);
    const commandList = commandNames.join(", ");
    if (command === undefined && commandName !== undefined && commandName !== "help")
      throw new UsageError(
        `unknown command "${commandName}": try ${findMostSimilarName(commandName, commandNames) ?? commandList}`,
      );
    const flags = command === undefined ? allFlags : [...command.flags, ...globalFlags];
    const parsedFlags = parseFlags(args, flags, (flag) => describeUnknownFlag(flag, flags, commands));
    if (parsedFlags.getBoolean("version")) return { kind: "version" };
    if (parsedFlags.getBoolean("help") || commandName === "help" || args.length === 0)
      return { kind: "help", text: command === undefined ? formatTopLevelHelp(commands) : formatCommandHelp(command) };
    if (command === undefined) throw new UsageError(`no command given: try ${commandList}`);
    return { kind: "run", command, options: command.read(parsedFlags) };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return {
      kind: "usageError",
      message: error.message,
      helpCommand: command === undefined ? `${programName} --help` : `${programName} ${command.name} --help`,
    };
  }
}

/** Words the error as kubectl does, and names the command that the flag belongs to. */
function describeUnknownFlag(flag: string, ownFlags: readonly CliFlag[], commands: readonly CliCommand[]): string {
  const isMeant = (candidate: CliFlag): boolean => isSpelled(candidate, flag);
  const owningCommand =
    commands.find(({ flags }) => flags.filter(isListed).some(isMeant)) ??
    commands.find(({ flags }) => flags.some(isMeant));
  if (owningCommand !== undefined) return `${flag} is a flag of "${owningCommand.name}"`;
  const names = ownFlags.filter(isListed).map(({ name }) => name);
  const nearest = findMostSimilarName(flag.slice(2), names);
  return `unknown flag: ${flag}${nearest === undefined ? "" : ` (did you mean --${nearest}?)`}`;
}
