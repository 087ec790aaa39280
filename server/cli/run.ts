/** The command line as a function: arguments and an environment in, an exit code out. */
import { commands } from "./commands/index.ts";
import { printCompletions } from "./completion/complete.ts";
import { completionRequest } from "./completion/protocol.ts";
import { parseCommandLine } from "./flags/program.ts";
import { selectPrograms } from "./inputs/namedProgram.ts";
import { type CliEnvironment, exitCodes } from "./model.ts";
import { printLine } from "./terminal/printable.ts";

/** Runs one command line. Bad input yields an exit code; only a bug throws. */
export async function runCommandLine(args: readonly string[], environment: CliEnvironment): Promise<number> {
  if (args[0] === completionRequest) {
    // During shell completion, stdin is the user's terminal. Substitute empty input, so that `--live -` does not read
    // from it.
    environment.stdout(
      await printCompletions(args.slice(1), commands, { ...environment, stdin: async () => new Uint8Array() }),
    );
    return exitCodes.clean;
  }
  const runEnvironment = await selectPrograms(args, environment);
  const invocation = parseCommandLine(args, commands, runEnvironment);
  // A pipe can be read only once, but the base and a second plan need it too.
  let stdin: Promise<Uint8Array> | undefined;
  switch (invocation.kind) {
    case "run":
      return invocation.command.run(invocation.options, {
        ...runEnvironment,
        stdin: () => (stdin ??= environment.stdin()),
      });
    case "help":
      environment.stdout(invocation.text);
      return exitCodes.clean;
    case "version":
      environment.stdout(`kubectl-ownership ${environment.version()}\n`);
      return exitCodes.clean;
    case "usageError":
      for (const line of [`error: ${invocation.message}`, `See "${invocation.helpCommand}".`])
        printLine(environment.stderr, line);
      return exitCodes.usage;
  }
}
