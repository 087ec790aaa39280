/**
 * `lsp --stdio`: the language server for other editors. It is a bundle of its own, so that the other commands do not
 * load it.
 */
import { type CliCommand, UsageError } from "../flags/flags.ts";
import { startLanguageServer } from "../process/installation.ts";

export const lspCommand: CliCommand<object> = {
  name: "lsp",
  summary: "Run the language server for an editor",
  usage: "--stdio",
  examples: { "The command to give your editor": "--stdio" },
  flags: [
    { name: "stdio", description: "speak the Language Server Protocol on stdin and stdout" },
    { name: "clientProcessId", value: "PID", description: "exit when this process ends" },
  ],
  read(parsedFlags) {
    if (!parsedFlags.getBoolean("stdio"))
      throw new UsageError("the language server speaks on stdin and stdout: add --stdio");
    return {};
  },
  run() {
    startLanguageServer();
    // The server ends the process when the editor closes the connection.
    return new Promise<number>(() => undefined);
  },
};
