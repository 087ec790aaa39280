/** Finds the command that a command line names, and reads its flags. */

import { splitArguments, toWords } from "../../../shared/deployCommand/flagSyntax.ts";
import { parseDeployCommand } from "../../../shared/deployCommand/parseCommand.ts";
import { findMostSimilarName } from "../../../shared/ownership/wording/nearestName.ts";
import { formatList } from "../../../shared/util/text.ts";
import { addDeployCommand, addHelmVariables, splitOffCommand } from "./deployCommand.ts";
import { type CliCommand, type CliFlag, isListed, UsageError } from "./flags.ts";
import { translateHelmSpellings } from "./helmFlags.ts";
import { formatCommandHelp, formatTopLevelHelp, globalFlags, programName } from "./help.ts";
import { findPositionals, isSpelled, parseFlags } from "./kubectlSyntax.ts";
import { type CommandLineContext, describeUnreadCommand, isCommand, startsWithTool } from "./otherCommands.ts";

export type ParsedCommandLine =
  | { readonly kind: "run"; readonly command: CliCommand; readonly options: unknown }
  | { readonly kind: "help"; readonly text: string }
  | { readonly kind: "version" }
  | { readonly kind: "usageError"; readonly message: string; readonly helpCommand: string };

/** Parses the arguments after the program's name. */
export function parseCommandLine(
  givenArgs: readonly string[],
  commands: readonly CliCommand[],
  context: CommandLineContext = { cwd: ".", variables: {} },
): ParsedCommandLine {
  const allFlags = [...commands.flatMap(({ flags }) => flags), ...globalFlags];
  const { ownArgs, trailingArgs, hasTool } = splitOffCommand(givenArgs, allFlags, context.cwd);
  const args = translateHelmSpellings(ownArgs);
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
    if (command?.takesDeployCommand) refuseMisplacedCommand(args, flags, command.name, context.cwd);
    const parsedFlags = parseFlags(args, flags, (flag) => describeUnknownFlag(flag, flags, commands));
    if (parsedFlags.getBoolean("version")) return { kind: "version" };
    if (parsedFlags.getBoolean("help") || commandName === "help" || args.length === 0)
      return { kind: "help", text: command === undefined ? formatTopLevelHelp(commands) : formatCommandHelp(command) };
    if (command === undefined) throw new UsageError(`no command given: try ${commandList}`);
    const deployCommand = hasTool ? parseDeployCommand(toWords(trailingArgs), context.newerFlags) : undefined;
    if (command.takesDeployCommand && deployCommand === undefined && (hasTool || isCommand(trailingArgs, context)))
      throw new UsageError(describeUnreadCommand(trailingArgs, command.name));
    if (!hasTool) return { kind: "run", command, options: command.read(addHelmVariables(parsedFlags, context)) };
    if (!command.takesDeployCommand || deployCommand === undefined) {
      const names = commands.flatMap(({ name, takesDeployCommand }) => (takesDeployCommand ? name : []));
      throw new UsageError(`${command.name} takes no command after --, only ${formatList(names)} do`);
    }
    return { kind: "run", command, options: command.read(addDeployCommand(parsedFlags, deployCommand, context)) };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return {
      kind: "usageError",
      message: error.message,
      helpCommand: command === undefined ? `${programName} --help` : `${programName} ${command.name} --help`,
    };
  }
}

/** Shows the right form to a user who has typed Helm's or kubectl's arguments without `--`. */
function refuseMisplacedCommand(args: readonly string[], flags: readonly CliFlag[], name: string, cwd: string): void {
  const tokens = splitArguments(toWords(args), flags);
  const [, first, second] = tokens.filter((token) => token.kind === "positional");
  if (first === undefined) return;
  const start = `kubectl ownership ${name} --`;
  const rest = args.slice(first.start);
  const command = startsWithTool(rest, cwd) ? parseDeployCommand(toWords(rest)) : undefined;
  if (command !== undefined)
    throw new UsageError(`put -- before the command: ${start} ${command.tool} ${command.action} …`);
  const versionFlag = tokens.filter((token) => token.kind === "flag").find(({ flag }) => flag?.name === "version");
  if (versionFlag === undefined) return;
  const version = versionFlag.value?.text ?? args[versionFlag.end];
  const show = (text: string | undefined, placeholder: string): string =>
    text !== undefined && /^\w[\w./+-]*$/.test(text) ? text : placeholder;
  const hasChart = second !== undefined && second.start !== versionFlag.end && first.start !== versionFlag.end;
  const release = hasChart ? `${show(first.word.text, "NAME")} ${show(second.word.text, "CHART")}` : "NAME CHART";
  throw new UsageError(
    `to check a chart's version, pass Helm's command: ${start} helm upgrade --install ${release} --version ${show(version, "VERSION")}`,
  );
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
