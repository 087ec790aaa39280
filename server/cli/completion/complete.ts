/**
 * Answers a shell's request for completions, from the declarations of the commands and flags. The answer has the format
 * that kubectl reads from a plugin: one candidate per line, with a tab before its description, and last a colon with a
 * directive.
 */
import path from "node:path";
import type { ClusterFlags } from "../flags/arguments.ts";
import { clusterFlags } from "../flags/flagGroups.ts";
import { type CliCommand, type CliFlag, type CompletionSource, isListed, UsageError } from "../flags/flags.ts";
import { translateHelmSpellings } from "../flags/helmFlags.ts";
import { globalFlags } from "../flags/help.ts";
import { classifyLastArgument, findPositionals, parseFlags } from "../flags/kubectlSyntax.ts";
import type { CliEnvironment } from "../model.ts";
import { listContextNames, listObjectNames, listTypeNames } from "./names.ts";
import { directives } from "./protocol.ts";

interface Candidate {
  readonly word: string;
  readonly description?: string;
}

interface Completions {
  readonly candidates: readonly Candidate[];
  readonly directive: number;
}

interface ValueRequest {
  /** The part of the value that the user has typed so far. */
  readonly prefix: string;
  /** The command's positional arguments that precede the value being completed. */
  readonly positionals: readonly string[];
  readonly options: ClusterFlags;
  readonly environment: CliEnvironment;
}

const sourcesByPlaceholder: Readonly<Record<string, CompletionSource>> = {
  PATH: "files",
  FILE: "files",
  FOLDER: "folders",
};

/**
 * Returns the answer to a shell's completion request. `args` are the words after the program's name. The last word is
 * at the cursor, and may be empty.
 */
export async function printCompletions(
  args: readonly string[],
  commands: readonly CliCommand[],
  environment: CliEnvironment,
): Promise<string> {
  const earlierArgs = translateHelmSpellings(args.slice(0, -1));
  const { candidates, directive } = await complete(earlierArgs, args.at(-1) ?? "", commands, environment).catch(
    (error: unknown) => {
      if (error instanceof UsageError) return offer([], "");
      throw error;
    },
  );
  const lines = candidates.map(({ word, description }) =>
    description === undefined ? word : `${word}\t${description}`,
  );
  return `${[...lines, `:${directive}`].join("\n")}\n`;
}

async function complete(
  earlierArgs: readonly string[],
  word: string,
  commands: readonly CliCommand[],
  environment: CliEnvironment,
): Promise<Completions> {
  const allFlags = [...commands.flatMap(({ flags }) => flags), ...globalFlags];
  const [commandName, ...positionals] = findPositionals(earlierArgs, allFlags);
  const command = commands.find(({ name }) => name === commandName);
  const flags = command === undefined ? allFlags : [...command.flags, ...globalFlags];
  const argument = classifyLastArgument([...earlierArgs, word], flags);
  if (argument.is === "flagName")
    return offer((command === undefined ? globalFlags : flags).filter(isListed).map(describeFlag), word);
  if (argument.is === "flagValue") {
    const options = readClusterOptions(argument.isInline ? earlierArgs : earlierArgs.slice(0, -1), flags, environment);
    return completeValue(findValueSource(argument.flag), {
      prefix: argument.prefix,
      positionals: [],
      options,
      environment,
    });
  }
  if (command !== undefined) {
    const options = readClusterOptions(earlierArgs, flags, environment);
    return completeValue(findPositionalSource(command), { prefix: word, positionals, options, environment });
  }
  const isCommandExpected = commandName === undefined || (commandName === "help" && positionals.length === 0);
  return offer(
    isCommandExpected ? commands.map(({ name, summary }) => ({ word: name, description: summary })) : [],
    word,
  );
}

function describeFlag({ name, description }: CliFlag): Candidate {
  return { word: `--${name}`, description };
}

function findValueSource(flag: CliFlag | undefined): CompletionSource {
  if (flag === undefined) return [];
  return flag.value === undefined ? ["true", "false"] : (flag.completion ?? sourcesByPlaceholder[flag.value] ?? []);
}

function findPositionalSource({ completion, flags }: CliCommand): CompletionSource {
  return completion ?? (flags.some(({ name }) => name === "filename") ? "files" : []);
}

/** Parses the cluster flags that are typed so far. Expands `~/`, which a shell does not do for completion. */
function readClusterOptions(
  args: readonly string[],
  flags: readonly CliFlag[],
  { variables }: CliEnvironment,
): ClusterFlags {
  const home = variables.HOME ?? variables.USERPROFILE;
  const expandedArgs = args.map((arg) =>
    home !== undefined && arg.startsWith("~/") ? path.join(home, arg.slice(2)) : arg,
  );
  return clusterFlags.read(parseFlags(expandedArgs, flags, (flag) => `unknown flag: ${flag}`));
}

async function completeValue(source: CompletionSource, request: ValueRequest): Promise<Completions> {
  const { options, environment } = request;
  switch (source) {
    case "files":
      return { candidates: [], directive: directives.files };
    case "folders":
      return { candidates: [], directive: directives.folders };
    case "contexts":
      return offerNames(await listContextNames(options, environment), request);
    case "namespaces":
      return offerNames(await listObjectNames("namespaces", options, environment), request);
    case "types":
      return completeTypeList(request);
    case "objects":
      return completeObject(request);
    default:
      return offerNames(source, request);
  }
}

/** Completes the last type of `TYPE,TYPE…`. */
async function completeTypeList(request: ValueRequest): Promise<Completions> {
  const { prefix, options, environment } = request;
  const earlierTypes = prefix.slice(0, prefix.lastIndexOf(",") + 1);
  const types = await listTypeNames(options, environment);
  const { candidates, directive } = offerNames(types, { ...request, prefix: prefix.slice(earlierTypes.length) });
  return { candidates: candidates.map(({ word }) => ({ word: earlierTypes + word })), directive };
}

/** Completes both `TYPE NAME…` and `TYPE/NAME…`, and keeps to the form of the first argument. */
async function completeObject(request: ValueRequest): Promise<Completions> {
  const { prefix, positionals, options, environment } = request;
  const [first] = positionals;
  if (first !== undefined && !first.includes("/"))
    return offerNames(await listObjectNames(first, options, environment), request);
  if (prefix.includes("/")) {
    const type = prefix.slice(0, prefix.indexOf("/"));
    const references = (await listObjectNames(type, options, environment)).map((name) => `${type}/${name}`);
    return offerNames(references, request);
  }
  if (first === undefined) return completeTypeList(request);
  const referenceStarts = (await listTypeNames(options, environment)).map((type) => `${type}/`);
  return { ...offerNames(referenceStarts, request), directive: directives.noFiles | directives.noSpace };
}

/**
 * Names come from clusters and files. A shell inserts a candidate as it is, and kubectl's scripts evaluate the line at
 * the next request, so a name that would need quotes in any shell is not offered.
 */
function offerNames(names: readonly string[], { prefix, positionals }: ValueRequest): Completions {
  const plainNames = [...new Set(names)].filter((name) => /^\w[\w.:@/+-]*$/.test(name) && !positionals.includes(name));
  const candidates = plainNames.map((word) => ({ word }));
  return offer(candidates, prefix);
}

function offer(candidates: readonly Candidate[], prefix: string): Completions {
  return { candidates: candidates.filter(({ word }) => word.startsWith(prefix)), directive: directives.noFiles };
}
