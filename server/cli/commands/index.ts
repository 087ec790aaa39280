import type { CliCommand } from "../flags/flags.ts";
import { auditCommand } from "./audit.ts";
import { blameCommand } from "./blame.ts";
import { checkCommand } from "./check.ts";
import { completionCommand } from "./completion.ts";
import { diffCommand } from "./diff.ts";
import { explainCommand } from "./explain.ts";
import { explainWriteCommand } from "./explainWrite.ts";
import { extractCommand } from "./extract.ts";
import { fixCommand } from "./fix.ts";
import { lspCommand } from "./lsp.ts";
import { migrateCommand } from "./migrate.ts";
import { resolveCommand } from "./resolve.ts";
import { saveCommand } from "./save.ts";

/** All subcommands, in the order of the help text. */
export const commands: readonly CliCommand[] = [
  checkCommand,
  resolveCommand,
  diffCommand,
  fixCommand,
  blameCommand,
  auditCommand,
  extractCommand,
  explainCommand,
  migrateCommand,
  explainWriteCommand,
  saveCommand,
  lspCommand,
  completionCommand,
];
