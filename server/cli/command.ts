import type { Flag, ParsedFlags } from "./flags.ts";
import type { Environment } from "./model.ts";

/** A subcommand. To add one, export it from a file in `commands/` and list it in `commands/index.ts`. */
export interface CliCommand<Options = unknown> {
  readonly name: string;
  /** One line for the list of commands. */
  readonly summary: string;
  /** What follows the command's name in the usage line. */
  readonly usage: string;
  /** Arguments after the command's name, by what they achieve. */
  readonly examples: Readonly<Record<string, string>>;
  /** Printed below the flags, for example the exit codes. */
  readonly notes?: string;
  readonly flags: readonly Flag[];
  /** Throws a `UsageError` if the command line is wrong. */
  read(given: ParsedFlags): Options;
  /** Resolves to the exit code. */
  run(options: Options, environment: Environment): Promise<number>;
}
