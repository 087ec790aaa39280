import type { CliCommand } from "../command.ts";
import { checkCommand } from "./check.ts";
import { diffCommand } from "./diff.ts";
import { explainWriteCommand } from "./explainWrite.ts";
import { fixCommand } from "./fix.ts";
import { lspCommand } from "./lsp.ts";
import { migrateCommand } from "./migrate.ts";
import { saveCommand } from "./save.ts";

/** All subcommands, in the order of the help text. */
export const commands: readonly CliCommand[] = [
  checkCommand,
  diffCommand,
  fixCommand,
  migrateCommand,
  explainWriteCommand,
  saveCommand,
  lspCommand,
];
