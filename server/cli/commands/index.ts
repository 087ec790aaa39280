import type { CliCommand } from "../command.ts";
import { checkCommand } from "./check.ts";
import { explainWriteCommand } from "./explainWrite.ts";
import { fixCommand } from "./fix.ts";
import { migrateCommand } from "./migrate.ts";

/** All subcommands, in the order of the help text. */
export const commands: readonly CliCommand[] = [checkCommand, fixCommand, migrateCommand, explainWriteCommand];
