import type { CliCommand } from "../command.ts";
import { checkCommand } from "./checkCommand.ts";
import { explainWriteCommand } from "./explainWrite.ts";
import { migrateCommand } from "./migrateCommand.ts";

/** All subcommands, in the order of the help text. */
export const commands: readonly CliCommand[] = [checkCommand, migrateCommand, explainWriteCommand];
