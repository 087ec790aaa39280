import type { FlagGroup } from "./flags.ts";
import type { CliEnvironment } from "./model.ts";

/** A subcommand. To add one, export it from a file in `commands/` and list it in `commands/index.ts`. */
export interface CliCommand<Options = unknown> extends FlagGroup<Options> {
  readonly name: string;
  /** One line for the list of commands. */
  readonly summary: string;
  /** What follows the command's name in the usage line. */
  readonly usage: string;
  /** Usage examples: each key describes a task, and its value is the arguments after the command's name. */
  readonly examples: Readonly<Record<string, string>>;
  /** Printed below the flags, for example the exit codes. */
  readonly notes?: string;
  /** Resolves to the exit code. */
  run(options: Options, environment: CliEnvironment): Promise<number>;
}
