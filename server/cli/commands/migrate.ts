/** The `migrate` command: previews the migration to server-side apply and prints the commands that perform it. */

import { formatObjectKey } from "../../../shared/ownership/words.ts";
import { writeUndo } from "../../migrate/commands.ts";
import {
  describeUndo,
  formatMigrationPlan,
  hasMigrationProblem,
  type MigratedObject,
  type MigrationPlan,
  mergeMigrationPlans,
  planMigration,
} from "../../migrate/plan.ts";
import type { Plan } from "../../model/plan.ts";
import type { MigrateOptions } from "../arguments.ts";
import type { CliCommand } from "../command.ts";
import { chooseExitCode } from "../exitCode.ts";
import { clusterFlags, colorFlags, createOutputFlags, inputFlags, managerFlags, strictFlags } from "../flagGroups.ts";
import { combineFlags } from "../flags.ts";
import { type Environment, exitCodes } from "../model.ts";
import { planInputs } from "../planInputs.ts";
import { printLine, printSafeJson, sanitizeLine } from "../printable.ts";

const shared = combineFlags(inputFlags, clusterFlags, managerFlags, createOutputFlags("text", "json"), colorFlags, strictFlags);

export const migrateCommand: CliCommand<MigrateOptions> = {
  name: "migrate",
  summary: "Plan the migration from client-side apply or Helm 3 to server-side apply",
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

/** Prints the migration plan and returns the exit code. */
async function migrate(options: MigrateOptions, environment: Environment): Promise<number> {
  const migrations: MigrationPlan[] = [];
  // A migration starts from how the objects are applied now.
  const chart = options.chart && { ...options.chart, detectsTool: true };
  const run = await planInputs({ ...options, chart }, environment, {
    whole: true,
    snapshots: true,
    reduce(unitPlan, nameOf) {
      const migration = planMigration(unitPlan, { folder: environment.cwd, isForced: options.forceConflicts, getFileName: nameOf });
      migrations.push(migration);
      return dropMigratedObjects(unitPlan, migration);
    },
  });
  if (run === undefined) return exitCodes.usage;
  const plan = mergeMigrationPlans(migrations);
  const { objects, commands } = plan;
  const written = commands.length > 0 ? await writeUndo(plan, { cwd: environment.cwd, name: options.undo }) : undefined;
  if (written !== undefined && "problem" in written) {
    // No commands are printed unless the undo file was written.
    printLine(environment.stderr, `error: ${written.problem}`);
    return exitCodes.usage;
  }
  const report: MigrationReport = { objects, undo: written?.name ?? null, commands };
  environment.stdout(options.output === "json" ? `${printSafeJson(report)}\n` : printMigrationPlan(plan, written?.name));
  return chooseExitCode(
    run,
    options,
    objects.some((object) => hasMigrationProblem(object) || (options.strict && object.notPredicted !== undefined)),
  );
}

/** The JSON output of `migrate`. */
interface MigrationReport {
  readonly objects: readonly MigratedObject[];
  /** The path of the undo script. */
  readonly undo: string | null;
  /** Shell commands in execution order. */
  readonly commands: readonly string[];
}

/** The report covers the migrated objects, so the notes on stderr are about the others only. Snapshots are too large to keep. */
function dropMigratedObjects(plan: Plan, { objects }: MigrationPlan): Plan {
  const migrated = new Set(objects.map(({ object }) => formatObjectKey(object)));
  return {
    ...plan,
    objects: plan.objects.flatMap(({ snapshot: _, ...planned }) => (migrated.has(formatObjectKey(planned.object)) ? [] : planned)),
  };
}

/** Formats the plan: the verdict first, then the steps. */
function printMigrationPlan(plan: MigrationPlan, undo: string | undefined): string {
  const steps = undo === undefined ? [] : [describeUndo(plan, undo), ["To do it, run in this order:", ...plan.commands].join("\n")];
  const lines = [formatMigrationPlan(plan), ...steps].join("\n\n").split("\n");
  return `${lines.map(sanitizeLine).join("\n")}\n`;
}
