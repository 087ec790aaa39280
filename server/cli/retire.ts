/** `migrate --retire`: previews the retirement of former deployers, and gives its command or script, and an undo script. */
import { composeCommandLine } from "../../shared/ownership/text/kubectlCommands.ts";
import { allManagers } from "../checks/rules/public.ts";
import { formatRetirements, planObjectRetirement, type RetiredObject, writeScript } from "../commit/migrate/public.ts";
import type { ObjectKey } from "../io/cluster/ports.ts";
import { countActions, listSentObjects } from "../unit/plan/public.ts";
import type { Plan } from "../unit/types/public.ts";
import type { MigrateOptions, RetireOptions } from "./arguments.ts";
import { chooseExitCode, failWith } from "./exitCode.ts";
import { type CliEnvironment, exitCodes } from "./model.ts";
import { planInputs } from "./planInputs.ts";
import { printSafeJson, sanitizeLine } from "./printable.ts";

export async function runRetire(options: MigrateOptions, retire: RetireOptions, environment: CliEnvironment): Promise<number> {
  const objectsByIdentity = new Map<string, RetiredObject>();
  let selectedCount = 0;
  const planRun = await planInputs(options, environment, {
    snapshots: true,
    transformPlan(plan, getFileName) {
      for (const { file, object, snapshot } of listSentObjects([plan])) {
        if (snapshot === undefined || !isSelected(object, retire.object)) continue;
        selectedCount++;
        const retired = planObjectRetirement(getFileName(file), snapshot, retire.manager);
        // Two units may send one object, and the second patch would fail its own test.
        if (retired !== undefined) objectsByIdentity.set(retired.command ?? JSON.stringify(retired.object), retired);
      }
      return dropSnapshots(plan);
    },
  });
  if (planRun === undefined) return exitCodes.usage;
  if (retire.object !== undefined && selectedCount === 0) return failWith(environment, `the inputs have no object ${retire.object}`);
  const objects = [...objectsByIdentity.values()];
  const scripts = await writeScripts(objects, options, retire, environment);
  // No command is printed unless its undo was written.
  if ("problem" in scripts) return failWith(environment, scripts.problem);
  const commands = objects.flatMap(({ command }) => command ?? []);
  const report = { objects: objects.map(({ undoCommand: _, ...object }) => object), ...scripts, commands };
  const text = printRetirements(objects, scripts, retire, countActions(planRun.plans).notChecked);
  environment.stdout(options.output === "json" ? `${printSafeJson(report)}\n` : text);
  const needsAttention = objects.some(({ problem, removed }) => problem !== undefined || removed.length > 0);
  return chooseExitCode(planRun, options, needsAttention);
}

function isSelected({ kind, name }: ObjectKey, reference: string | undefined): boolean {
  return reference === undefined || reference.toLowerCase() === `${kind}/${name}`.toLowerCase();
}

/** Snapshots are too large to keep for a whole repository. */
function dropSnapshots(plan: Plan): Plan {
  return { ...plan, objects: plan.objects.map(({ snapshot: _, ...plannedObject }) => plannedObject) };
}

interface WrittenScripts {
  readonly undo: string | null;
  readonly script: string | null;
}

/** A single command is printed, unless a script is asked for. */
async function writeScripts(
  objects: readonly RetiredObject[],
  { undoScriptPath }: MigrateOptions,
  { scriptPath }: RetireOptions,
  { cwd }: CliEnvironment,
): Promise<WrittenScripts | { readonly problem: string }> {
  const commands = objects.flatMap(({ command }) => command ?? []);
  if (commands.length === 0) return { undo: null, script: null };
  const undoCommands = objects.flatMap(({ undoCommand }) => undoCommand ?? []);
  const undoPlace = { cwd, name: undoScriptPath, defaultName: "undo-retirement", flag: "--undo" };
  const undo = await writeScript(toScript(undoHeader, undoCommands), undoPlace);
  if ("problem" in undo) return undo;
  if (commands.length === 1 && scriptPath === undefined && !commands[0]?.includes("\n")) return { undo: undo.name, script: null };
  const script = await writeScript(toScript(scriptHeader, commands), {
    cwd,
    name: scriptPath,
    defaultName: "retirement",
    flag: "--script",
  });
  return "problem" in script ? script : { undo: undo.name, script: script.name };
}

/** One object that has changed does not stop the others, but fails the script. */
function toScript(header: string, commands: readonly string[]): readonly string[] {
  return [header, "failed=0", ...commands.flatMap((command) => [command, '[ "$?" -eq 0 ] || failed=1']), 'exit "$failed"'];
}

const scriptHeader = `# Retires former deployers. Run it with sh.
# Each patch first tests what it changes. If one is refused, its object has changed: plan the retirement again.`;

const undoHeader = `# Undoes the retirement of former deployers. Run it with sh, before the next apply.
# It does not restore the values that an apply has deleted since.`;

function printRetirements(
  objects: readonly RetiredObject[],
  { undo, script }: WrittenScripts,
  { manager }: RetireOptions,
  notCheckedCount: number,
): string {
  const subject = manager === allManagers ? "a former deployer" : `a former deployer named ${manager}`;
  const scope = notCheckedCount === 0 ? "no object" : "no object that was checked";
  const runScript = (name: string): string => composeCommandLine(["sh", name]) ?? `sh ${name}`;
  const [command] = objects.flatMap((object) => object.command ?? []);
  const sections = [
    objects.length === 0 ? `Nothing to retire: ${scope} has ${subject}` : formatRetirements(objects),
    ...(notCheckedCount === 0 ? [] : [`${notCheckedCount} not checked, and therefore not covered`]),
    ...(undo === null ? [] : [`To undo it before the next apply, run: ${runScript(undo)}`]),
    ...(command === undefined ? [] : [`To do it, run:\n${script === null ? command : runScript(script)}`]),
  ];
  return `${sections.join("\n\n").split("\n").map(sanitizeLine).join("\n")}\n`;
}
