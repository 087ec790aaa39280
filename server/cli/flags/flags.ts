/** How a command declares its flags and reads their values. */

import type { DeployCommand } from "../../../shared/deployCommand/command.ts";
import type { FlagSyntax } from "../../../shared/deployCommand/flagSyntax.ts";
import type { CliEnvironment } from "../model.ts";

export type HelpSection = "apply" | "report" | "ci" | "cluster" | "helm" | "download";

/**
 * What shell completion offers for a value: either a fixed list of words, or the names of all files, contexts and so
 * on. `objects` completes both the TYPE/NAME and the TYPE NAME form.
 */
export type CompletionSource =
  readonly string[] | "files" | "folders" | "contexts" | "namespaces" | "types" | "objects";

export interface CliFlag extends FlagSyntax {
  /** Empty for a flag that the help leaves out. */
  readonly description: string;
  /** The heading in the help. A flag without one is listed first, among the common flags. */
  readonly section?: HelpSection;
  /** The default follows from the placeholder: files for PATH and FILE, folders for FOLDER, and otherwise nothing. */
  readonly completion?: CompletionSource;
}

/** Whether the help and shell completion offer the flag. */
export function isListed({ description }: CliFlag): boolean {
  return description !== "";
}

export function putInSection(section: HelpSection, flags: readonly CliFlag[]): readonly CliFlag[] {
  return flags.map((flag) => ({ ...flag, section }));
}

/** Flags that several commands share, and the function that converts them to options. */
export interface FlagGroup<Options> {
  readonly flags: readonly CliFlag[];
  /** Converts the parsed flags to options. Throws a `UsageError` for values that contradict each other. */
  read(parsedFlags: ParsedFlags): Options;
}

/** An invalid command line. It is printed with a pointer to the help, and the exit code is 2. */
export class UsageError extends Error {}

/**
 * The flags and positional arguments of one command line. As in kubectl, a flag that is not a list keeps its last
 * value.
 */
export class ParsedFlags {
  readonly positionals: readonly string[];
  /** Set if a command follows `--`. `ownFlags` are those before it, while these flags also have the command's. */
  readonly deploy: { readonly command: DeployCommand; readonly ownFlags: ParsedFlags } | undefined;
  readonly #values: ReadonlyMap<string, readonly string[]>;

  constructor(
    positionals: readonly string[],
    values: ReadonlyMap<string, readonly string[]>,
    deploy?: ParsedFlags["deploy"],
  ) {
    this.positionals = positionals;
    this.deploy = deploy;
    this.#values = values;
  }

  /** Adds the values that a deploy command or a variable gives to this program's flags. A given flag keeps its own. */
  withDefaults(added: readonly (readonly [name: string, value: string])[], command?: DeployCommand): ParsedFlags {
    const values = new Map(this.#values);
    for (const [name, value] of added)
      if (this.list(name).length === 0) values.set(name, [...(values.get(name) ?? []), value]);
    return new ParsedFlags(this.positionals, values, command && { command, ownFlags: this });
  }

  list(name: string): readonly string[] {
    return this.#values.get(name) ?? [];
  }

  getString(name: string): string | undefined {
    return this.list(name).at(-1);
  }

  getBoolean(name: string): boolean {
    return this.getString(name) === "true";
  }

  getChoice<Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    const value = this.getString(name);
    return value === undefined ? undefined : requireChoice(`--${name}`, value, choices);
  }
}

export function requireChoice<Choice extends string>(flag: string, value: string, choices: readonly Choice[]): Choice {
  const choice = choices.find((candidate) => candidate === value);
  if (choice !== undefined) return choice;
  throw new UsageError(`invalid value "${value}" for ${flag}: ${choices.join(choices.length === 2 ? " or " : ", ")}`);
}

type CombinedOptions<Groups> = Groups extends readonly [FlagGroup<infer First>, ...infer Rest]
  ? First & CombinedOptions<Rest>
  : unknown;

/** One group with the flags and options of all the given ones. */
export function combineFlags<Groups extends readonly FlagGroup<object>[]>(
  ...groups: Groups
): FlagGroup<CombinedOptions<Groups>> {
  return {
    flags: groups.flatMap(({ flags }) => flags),
    read: (parsedFlags) => Object.assign({}, ...groups.map((group) => group.read(parsedFlags))),
  };
}

/** A subcommand. To add one, export it from a file in `commands/` and list it in `commands/index.ts`. */
export interface CliCommand<Options = unknown> extends FlagGroup<Options> {
  readonly name: string;
  /** One line for the list of commands. */
  readonly summary: string;
  /** What follows the command's name in the usage line. */
  readonly usage: string;
  /**
   * What shell completion offers for positional arguments. The default is files if the command has `-f`, and otherwise
   * nothing.
   */
  readonly completion?: CompletionSource;
  /** Whether a `helm` or `kubectl apply` command may follow `--`, in place of the input flags. */
  readonly takesDeployCommand?: boolean;
  /** Usage examples: each key describes a task, and its value is the arguments after the command's name. */
  readonly examples: Readonly<Record<string, string>>;
  /** Printed below the flags, for example the exit codes. */
  readonly notes?: string;
  /** Resolves to the exit code. */
  run(options: Options, environment: CliEnvironment): Promise<number>;
}
