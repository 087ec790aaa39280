/**
 * The `migrate` command: previews a migration and prints its commands. The migration is to server-side apply, or with
 * `--retire`, away from another deployment tool.
 */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getShellSyntax } from "../../../shared/util/shellQuoting.ts";
import { estimatedRemovalsNote } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import {
  describeUndo,
  formatMigrationPlan,
  hasMigrationProblem,
  type MigrationPlan,
  mergeMigrationPlans,
  planMigration,
  writeUndoScript,
} from "../../repositoryPlan/migrate/public.ts";
import { chooseExitCode, failWith } from "../exitCode.ts";
import { defaultCheckOptions, type MigrateOptions } from "../flags/arguments.ts";
import {
  applyMethodFlags,
  clusterFlags,
  colorFlags,
  createOutputFlags,
  inputFlags,
  managerFlags,
  strictFlags,
} from "../flags/flagGroups.ts";
import { type CliCommand, combineFlags, type ParsedFlags, UsageError } from "../flags/flags.ts";
import { maskingFlags } from "../flags/maskingFlags.ts";
import { planInputs } from "../inputs/planInputs.ts";
import { runRetire } from "../migrate/retire.ts";
import { type CliEnvironment, exitCodes } from "../model.ts";
import { printSafeJson, sanitizeLine } from "../terminal/printable.ts";

const sharedFlags = combineFlags(
  inputFlags,
  clusterFlags,
  managerFlags,
  createOutputFlags("text", "json"),
  colorFlags,
  maskingFlags,
  strictFlags,
);

export const migrateCommand: CliCommand<MigrateOptions> = {
  name: "migrate",
  summary: "Plan the move to server-side apply, or remove an old field manager",
  usage: "(-f PATH | -k FOLDER | --helm CHART) [flags]",
  examples: {
    "Print what the migration removes, and the commands that perform it": "-R -f deploy --field-manager ci",
    "Take over the fields that Helm still holds after a move to another tool": "--retire helm -R -f .",
  },
  notes:
    "Exit codes: 0 safe, 1 an apply will fail or remove a field, 2 bad usage or input, 3 no answer or no permission.",
  flags: [
    ...sharedFlags.flags,
    ...applyMethodFlags.flags,
    {
      name: "undo",
      value: "FILE",
      get description(): string {
        return `where to write the undo script (default: undo-migration${getShellSyntax().scriptExtension})`;
      },
    },
    { name: "retire", value: "MANAGER", description: "remove this old field manager: its name, a tool, or all" },
    { name: "object", value: "KIND/NAME", description: "with --retire: only this object" },
    {
      name: "script",
      value: "FILE",
      get description(): string {
        return `with --retire: where to write the commands (default: retirement${getShellSyntax().scriptExtension})`;
      },
    },
  ],
  read: readOptions,
  run: (options, environment) =>
    options.retire === undefined ? runMigrate(options, environment) : runRetire(options, options.retire, environment),
};

/**
 * The flags that `migrate` accepts only together with `--retire`. Without `--retire` the apply is always server-side,
 * so the only flag for the apply method that is then accepted is kubectl's `--server-side`.
 */
const retireOnlyFlags = [
  "object",
  "script",
  ...applyMethodFlags.flags.map(({ name }) => name).filter((name) => name !== "server-side"),
];

function readOptions(parsedFlags: ParsedFlags): MigrateOptions {
  const options = {
    ...defaultCheckOptions,
    ...sharedFlags.read(parsedFlags),
    undoScriptPath: parsedFlags.getString("undo"),
  };
  const manager = parsedFlags.getString("retire");
  const object = parsedFlags.getString("object");
  const scriptPath = parsedFlags.getString("script");
  if (manager === "") throw new UsageError("--retire needs a field manager, a tool, or all");
  const strayFlag =
    manager === undefined ? retireOnlyFlags.find((name) => parsedFlags.getString(name) !== undefined) : undefined;
  if (strayFlag !== undefined) throw new UsageError(`--${strayFlag} needs --retire`);
  if (manager === undefined) return options;
  return { ...options, ...applyMethodFlags.read(parsedFlags), retire: { manager, object, scriptPath } };
}

/** Prints the migration plan and returns the exit code. */
async function runMigrate(options: MigrateOptions, environment: CliEnvironment): Promise<number> {
  const migrations: MigrationPlan[] = [];
  // Detect from the live objects whether Helm or kubectl applies the chart today, since the migration starts from that.
  const chart = options.chart && { ...options.chart, detectsTool: true };
  const planRun = await planInputs({ ...options, chart }, environment, {
    whole: true,
    snapshots: true,
    transformPlan(unitPlan, getFileName) {
      const migration = planMigration(unitPlan, {
        folder: environment.cwd,
        isForced: options.forceConflicts,
        getFileName,
      });
      migrations.push(migration);
      return dropMigratedObjects(unitPlan, migration);
    },
  });
  if (planRun === undefined) return exitCodes.usage;
  const plan = mergeMigrationPlans(migrations);
  const { objects, commands } = plan;
  const undoResult =
    commands.length > 0
      ? await writeUndoScript(plan, { cwd: environment.cwd, name: options.undoScriptPath })
      : undefined;
  // No commands are printed unless the undo file was written.
  if (undoResult !== undefined && "problem" in undoResult) return failWith(environment, undoResult.problem);
  const report = { objects, undo: undoResult?.name ?? null, commands };
  environment.stdout(
    options.output === "json" ? `${printSafeJson(report)}\n` : printMigrationPlan(plan, undoResult?.name),
  );
  return chooseExitCode(
    planRun,
    options,
    objects.some((object) => hasMigrationProblem(object) || (options.strict && object.notPredicted !== undefined)),
  );
}

/**
 * Removes the migrated objects from a plan: the migration report covers them, so the notes on stderr should not. Also
 * drops snapshots, which are too large to keep.
 */
function dropMigratedObjects(plan: Plan, { objects }: MigrationPlan): Plan {
  const migratedKeys = new Set(objects.map(({ object }) => formatObjectKey(object)));
  return {
    ...plan,
    notes: plan.notes?.filter((note) => note !== estimatedRemovalsNote) ?? [],
    objects: plan.objects
      .filter(({ object }) => !migratedKeys.has(formatObjectKey(object)))
      .map(({ snapshot: _, ...plannedObject }) => plannedObject),
  };
}

/** Formats the plan: the verdict first, then the steps. */
function printMigrationPlan(plan: MigrationPlan, undoScriptName: string | undefined): string {
  const sections = [formatMigrationPlan(plan)];
  if (undoScriptName !== undefined)
    sections.push(describeUndo(plan, undoScriptName), ["To do it, run in this order:", ...plan.commands].join("\n"));
  const lines = sections.join("\n\n").split("\n");
  return `${lines.map(sanitizeLine).join("\n")}\n`;
}
