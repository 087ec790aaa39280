/** `migrate`: what the move to server-side apply will do to the objects of these files, and the commands that move them. */
import { writeUndo } from "../../migrate/commands.ts";
import { combined, isHarmed, type MigrationPlan, type MovingObject, planFile, planText, undoText } from "../../migrate/plan.ts";
import type { MigrateOptions } from "../arguments.ts";
import { type CheckedFile, type Environment, exitCodes } from "../model.ts";
import { printable, printableJson, printLine } from "../printable.ts";
import { checkFiles, exitCodeOf } from "./check.ts";

/** Tells, and returns the exit code. */
export async function migrate(options: MigrateOptions, environment: Environment): Promise<number> {
  const planning = { folder: environment.cwd, isForced: options.forceConflicts, planned: new Set<string>() };
  // Several files may be parts of one kustomization or release, which is planned for with the first of them.
  const moving = new Set<string>();
  const checked = await checkFiles(options, environment, async (session, file) => {
    const plan = await planFile(session, file.name, planning);
    for (const { object } of plan.objects) moving.add(JSON.stringify(object));
    return withPlan(file, plan, moving);
  });
  if (checked === undefined) return exitCodes.usage;
  const { files, isComplete } = checked;
  const plan = combined(files.map((file) => file.plan));
  const { objects, commands } = plan;
  const written = commands.length > 0 ? await writeUndo(plan, { cwd: environment.cwd, name: options.undo }) : undefined;
  if (written !== undefined && "problem" in written) {
    // Who can't go back is not sent off.
    printLine(environment.stderr, `error: ${written.problem}`);
    return exitCodes.usage;
  }
  const report: MigrationReport = { objects, undo: written?.name ?? null, commands };
  environment.stdout(options.output === "json" ? `${printableJson(report)}\n` : textOf(plan, written?.name));
  if (!isComplete) return exitCodes.usage;
  return exitCodeOf(
    files,
    options,
    objects.some((object) => isHarmed(object) || (options.strict && object.notPredicted !== undefined)),
  );
}

/** The JSON document. */
interface MigrationReport {
  readonly objects: readonly MovingObject[];
  /** The file with the commands that undo it. */
  readonly undo: string | null;
  /** Lines for a shell, in their order. */
  readonly commands: readonly string[];
}

interface PlannedFile extends CheckedFile {
  readonly plan: MigrationPlan;
}

/** Who applied the objects so far is no news: the answer says who does next. */
function withPlan(file: CheckedFile, plan: MigrationPlan, moving: ReadonlySet<string>): PlannedFile {
  return { ...file, objects: file.objects.filter(({ object }) => !moving.has(JSON.stringify(object))), plan };
}

/** The answer first, then what to do. */
function textOf(plan: MigrationPlan, undo: string | undefined): string {
  const steps = undo === undefined ? [] : [undoText(plan, undo), ["To do it, run in this order:", ...plan.commands].join("\n")];
  const lines = [planText(plan), ...steps].join("\n\n").split("\n");
  return `${lines.map(printable).join("\n")}\n`;
}
