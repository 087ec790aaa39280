/** Finds the command that a command line names, reads its flags, and prints the help. */

import { Command, Option } from "commander";
import { findMostSimilarName } from "../../shared/ownership/text/nearestName.ts";
import { type CliCommand, type CliFlag, UsageError } from "./flags.ts";
import { translateHelmSpellings } from "./helmFlags.ts";
import { findPositionals, parseFlags } from "./kubectlSyntax.ts";

export type ParsedCommandLine =
  | { readonly kind: "run"; readonly command: CliCommand; readonly options: unknown }
  | { readonly kind: "help"; readonly text: string }
  | { readonly kind: "version" }
  | { readonly kind: "usageError"; readonly message: string; readonly helpCommand: string };

const programName = "kubectl-ownership";
const globalFlags: readonly CliFlag[] = [
  { name: "help", short: "h", description: "show this help" },
  { name: "version", description: "show the version" },
];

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
      throw new UsageError(`unknown command "${commandName}": try ${findMostSimilarName(commandName, commandNames) ?? commandList}`);
    const flags = command === undefined ? allFlags : [...command.flags, ...globalFlags];
    const parsedFlags = parseFlags(args, flags, (flag) => describeUnknownFlag(flag, flags, commands));
    if (parsedFlags.getBoolean("version")) return { kind: "version" };
    if (parsedFlags.getBoolean("help") || commandName === "help" || args.length === 0)
      return { kind: "help", text: command === undefined ? formatTopLevelHelp(commands) : formatHelp(command) };
    if (command === undefined) throw new UsageError(`no command given: try ${commandList}`);
    return { kind: "run", command, options: command.read(parsedFlags) };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return { kind: "usageError", message: error.message, helpCommand: [programName, command?.name ?? [], "--help"].flat().join(" ") };
  }
}

/** Words the error as kubectl does, and names the command that the flag belongs to. */
function describeUnknownFlag(flag: string, ownFlags: readonly CliFlag[], commands: readonly CliCommand[]): string {
  const owningCommand = commands.find(({ flags }) => flags.some(({ name, short }) => flag === `--${name}` || flag === `-${short}`));
  if (owningCommand !== undefined) return `${flag} is a flag of "${owningCommand.name}"`;
  const names = ownFlags.flatMap(({ name, description }) => (description === "" ? [] : name));
  const nearest = findMostSimilarName(flag.slice(2), names);
  return `unknown flag: ${flag}${nearest === undefined ? "" : ` (did you mean --${nearest}?)`}`;
}

function formatTopLevelHelp(commands: readonly CliCommand[]): string {
  const program = createHelpCommand(programName, globalFlags)
    .usage("COMMAND [flags]")
    .description("Shows who owns each field of a manifest and what an apply will do. Never writes to the cluster.")
    .helpCommand(false);
  for (const { name, summary } of commands) program.command(name).description(summary);
  return `${program.helpInformation()}\nRun "kubectl ownership COMMAND --help" for a command's examples and flags.\n`;
}

function formatHelp({ name, summary, usage, examples, notes, flags }: CliCommand): string {
  const exampleTexts = Object.entries(examples).map(([purpose, args]) => `  # ${purpose}\n  kubectl ownership ${name} ${args}\n`);
  const help = createHelpCommand(
    `${programName} ${name}`,
    flags.filter(({ description }) => description !== ""),
  )
    .usage(usage)
    .description(summary)
    .helpInformation();
  return [help, `Examples:\n${exampleTexts.join("\n")}`, ...(notes === undefined ? [] : [`${notes}\n`])].join("\n");
}

function createHelpCommand(name: string, flags: readonly CliFlag[]): Command {
  const command = new Command(name).helpOption(false);
  const helpTermByOption = new Map(flags.map((flag) => [new Option(`--${flag.name}`, flag.description), formatFlag(flag)]));
  for (const option of helpTermByOption.keys()) command.addOption(option);
  return command.configureHelp({ helpWidth: 120, optionTerm: (option) => helpTermByOption.get(option) ?? option.flags });
}

function formatFlag({ name, short, value, isValueOptional }: CliFlag): string {
  const placeholder = value === undefined ? "" : isValueOptional ? `[=${value}]` : ` ${value}`;
  return `${short === undefined ? "   " : `-${short},`} --${name}${placeholder}`;
}
