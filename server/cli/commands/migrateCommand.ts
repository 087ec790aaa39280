import type { MigrateOptions } from "../arguments.ts";
import type { CliCommand } from "../command.ts";
import { clusterFlags, colorFlags, createOutputFlags, inputFlags, managerFlags, strictFlags } from "../flagGroups.ts";
import { combineFlags } from "../flags.ts";
import { migrate } from "./migrate.ts";

const shared = combineFlags(inputFlags, clusterFlags, managerFlags, createOutputFlags("text", "json"), colorFlags, strictFlags);

export const migrateCommand: CliCommand<MigrateOptions> = {
  name: "migrate",
  summary: "Plan the move from client-side apply or Helm 3 to server-side apply",
  usage: "(-f PATH | -k FOLDER | --helm CHART) [flags]",
  examples: { "Print what the migration removes, and the commands that perform it": "-R -f deploy --field-manager ci" },
  notes: "Exit codes: 0 safe, 1 an apply will fail or remove a field, 2 bad usage or input, 3 cluster unreachable.",
  flags: [
    ...shared.flags,
    { name: "server-side", description: "accepted as in kubectl; the migration's apply is always server-side" },
    { name: "undo", value: "FILE", description: "where to write the undo script (default: undo-migration.sh)" },
  ],
  read: (given) => ({
    ...shared.read(given),
    applyWith: undefined,
    released: undefined,
    readRelease: false,
    verify: false,
    undo: given.string("undo"),
  }),
  run: migrate,
};
