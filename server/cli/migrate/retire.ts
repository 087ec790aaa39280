/**
 * `migrate --retire`: previews the retirement of former deployers, and gives its command or script, and an undo script.
 */
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import type { Hidden } from "../../applyPlan/masking/public.ts";
import { countActions, listSentObjects } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { allManagers } from "../../checks/rules/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import {
  formatRetirements,
  planObjectRetirement,
  type RetiredObject,
  type RetirementFiles,
  writeRetirementFiles,
} from "../../repositoryPlan/migrate/public.ts";
import { chooseExitCode, failWith } from "../exitCode.ts";
import type { MigrateOptions, RetireOptions } from "../flags/arguments.ts";
import { planInputs } from "../inputs/planInputs.ts";
import { type CliEnvironment, exitCodes } from "../model.ts";
import { printSafeJson, sanitizeLine } from "../terminal/printable.ts";

export async function runRetire(
  options: MigrateOptions,
  retire: RetireOptions,
  environment: CliEnvironment,
): Promise<number> {
  const objectsByIdentity = new Map<string, Hidden<RetiredObject>>();
  let selectedCount = 0;
  const planRun = await planInputs(options, environment, {
    snapshots: true,
    transformPlan(plan, getFileName) {
      for (const { file, object, snapshot } of listSentObjects([plan])) {
        if (snapshot === undefined || !isSelected(object, retire.object)) continue;
        selectedCount++;
        const retired = planObjectRetirement(getFileName(file), snapshot, retire.manager, plan.masking);
        // Two units may apply the same object. The map's key removes the duplicate, so that the object is patched only
        // once.
        if (retired !== undefined) objectsByIdentity.set(JSON.stringify(retired.patch ?? retired.object), retired);
      }
      return dropSnapshots(plan);
    },
  });
  if (planRun === undefined) return exitCodes.usage;
  if (retire.object !== undefined && selectedCount === 0)
    return failWith(environment, `the inputs have no object ${retire.object}`);
  const objects = [...objectsByIdentity.values()];
  const patches = objects.flatMap(({ patch }) => patch ?? []);
  const place = { cwd: environment.cwd, undoName: options.undoScriptPath, scriptName: retire.scriptPath };
  const files = patches.length === 0 ? undefined : await writeRetirementFiles(patches, place);
  // No command is printed unless its undo was written.
  if (files !== undefined && "problem" in files) return failWith(environment, files.problem);
  environment.stdout(
    options.output === "json"
      ? `${printSafeJson(toJsonReport(objects, files))}\n`
      : printRetirements(objects, files, retire, countActions(planRun.plans).notChecked),
  );
  const needsAttention = objects.some(
    ({ problem, removed, conflicts }) => problem !== undefined || removed.length + conflicts.length > 0,
  );
  return chooseExitCode(planRun, options, needsAttention);
}

function isSelected({ kind, name }: ObjectKey, reference: string | undefined): boolean {
  return reference === undefined || reference.toLowerCase() === `${kind}/${name}`.toLowerCase();
}

/** Snapshots are too large to keep for a whole repository. */
function dropSnapshots(plan: Plan): Plan {
  return { ...plan, objects: plan.objects.map(({ snapshot: _, ...plannedObject }) => plannedObject) };
}

/** A command is self-contained, unless its patch does not fit on a command line. */
function toJsonReport(retiredObjects: readonly Hidden<RetiredObject>[], files: RetirementFiles | undefined): object {
  const objects = retiredObjects.map(({ patch, preview: _, ...object }) => ({
    ...object,
    command: object.command ?? (patch && files?.linesByPatch.get(patch)),
  }));
  return {
    objects,
    undo: files?.undo ?? null,
    script: files?.script ?? null,
    commands: objects.flatMap(({ command }) => command ?? []),
  };
}

function printRetirements(
  objects: readonly Hidden<RetiredObject>[],
  files: RetirementFiles | undefined,
  { manager }: RetireOptions,
  notCheckedCount: number,
): string {
  const subject =
    manager === allManagers
      ? "an old manager"
      : `an old manager named ${manager}. A controller or an edit by hand counts only with the role deployer in .field-ownership.yaml`;
  const scope = notCheckedCount === 0 ? "no object" : "no object that was checked";
  const sections = [objects.length === 0 ? `Nothing to remove: ${scope} has ${subject}` : formatRetirements(objects)];
  if (notCheckedCount > 0) sections.push(`${notCheckedCount} not checked, and therefore not covered`);
  if (files !== undefined) sections.push(...describeSteps(objects, files));
  return `${sections.join("\n\n").split("\n").map(sanitizeLine).join("\n")}\n`;
}

function describeSteps(
  objects: readonly RetiredObject[],
  { script, line, undoLine }: RetirementFiles,
): readonly string[] {
  if (script !== undefined) return [`To undo it before the next apply, run: ${undoLine}`, `To do it, run:\n${line}`];
  // Explain a rejection in advance: the server's error for a failed JSON patch `test` names neither the object nor the
  // reason. A script prints both itself.
  const objectNames = objects.flatMap(({ patch }) => (patch === undefined ? [] : formatObjectKey(patch.object)));
  return [
    `To undo it before the next apply, run:\n${undoLine}`,
    `If the server rejects the next command, ${objectNames.join()} has changed: preview again.\nTo do it, run:\n${line}`,
  ];
}
