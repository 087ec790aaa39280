/**
 * The `save` command: saves the live objects and schemas that the inputs need, so that they can be checked later
 * without cluster access.
 */

import { statSync } from "node:fs";
import path from "node:path";
import { formatCount } from "../../../shared/util/text.ts";
import { getNamespace } from "../../applyPlan/liveState/public.ts";
import { getStoredKey } from "../../applyPlan/plan/public.ts";
import type { Plan } from "../../applyPlan/types/public.ts";
import { getErrorCode } from "../../io/files/public.ts";
import { writeWholeFile } from "../../io/files/writeAtomically.ts";
import { chooseExitCode, failWith } from "../exitCode.ts";
import { type CheckOptions, defaultCheckOptions } from "../flags/arguments.ts";
import { applyMethodFlags, clusterFlags, inputFlags, managerFlags } from "../flags/flagGroups.ts";
import { type CliCommand, combineFlags, UsageError } from "../flags/flags.ts";
import { maskingFlags } from "../flags/maskingFlags.ts";
import { planInputs } from "../inputs/planInputs.ts";
import { type CliEnvironment, exitCodes, type PlanRun } from "../model.ts";
import { readSecretsBeside, type SourcedObject } from "../objects/secretReader.ts";
import { printSavedCluster, type SavedCluster } from "../saved/format.ts";
import { hideSavedCluster } from "../saved/hide.ts";
import { createClusterResponseRecorder } from "../saved/record.ts";
import { printLine } from "../terminal/printable.ts";

interface SaveOptions extends CheckOptions {
  readonly file: string | undefined;
}

const sharedFlags = combineFlags(inputFlags, clusterFlags, managerFlags, applyMethodFlags, maskingFlags);

export const saveCommand: CliCommand<SaveOptions> = {
  name: "save",
  summary: "Save the live objects and schemas that the inputs need, for --live",
  usage: "(-f PATH | -k FOLDER | --helm CHART) [--to FILE] [flags]",
  examples: { "Save what an overlay needs, then check it with --live live.json": "-k overlays/prod --to live.json" },
  notes:
    "Hidden values are masked, and are not checked with --live. Exit codes: 0 saved, 2 bad usage or input, 3 no answer or no permission, 74 the file could not be written.",
  flags: [
    ...sharedFlags.flags.filter(({ name }) => name !== "live"),
    { name: "to", value: "FILE", description: "the file to write (default: stdout)" },
  ],
  read(parsedFlags) {
    if (parsedFlags.getBoolean("read-release"))
      throw new UsageError("a release's manifest holds Secret values and is not saved: use --released FILE");
    return {
      ...defaultCheckOptions,
      ...sharedFlags.read(parsedFlags),
      readRelease: false,
      file: parsedFlags.getString("to"),
    };
  },
  run: runSave,
};

async function runSave(options: SaveOptions, environment: CliEnvironment): Promise<number> {
  const { saved, contexts, wrap } = createClusterResponseRecorder(options.namespace);
  const fail = (reason: string, exitCode: number): number =>
    failWith(environment, `nothing was saved: ${reason}`, exitCode);
  const planRun = await planInputs(options, {
    ...environment,
    cluster: (...args) => environment.cluster(...args).then(wrap),
  });
  const code = planRun === undefined ? exitCodes.usage : chooseExitCode(planRun, options, false);
  // A read-only role usually cannot read Secrets, so "denied" counts as an answer and is saved like any other.
  const areAllAnswered =
    saved.objects.size > 0 &&
    [...saved.objects.values()].every(({ state }) => ["live", "absent", "denied", "noSuchKind"].includes(state));
  if (code === exitCodes.usage || (code !== exitCodes.clean && !areAllAnswered))
    return fail("some inputs or live objects could not be read", code);
  if (contexts.size > 1)
    return fail(
      `the inputs belong to several contexts (${[...contexts].join(", ")}). Save each by itself`,
      exitCodes.usage,
    );
  if (
    planRun !== undefined &&
    options.file !== undefined &&
    isInputFile(path.resolve(environment.cwd, options.file), planRun)
  )
    return fail(`${options.file} is one of the inputs. Give --to another file`, exitCodes.usage);
  const plans = planRun?.plans ?? [];
  const beside = await readSecretsBeside(listPlannedLiveObjects(saved, plans), [], options, environment);
  if ("problem" in beside) return fail(beside.problem, exitCodes.unreachable);
  const text = printSavedCluster(hideSavedCluster(saved, plans, { ...options, secrets: beside.secrets }));
  try {
    if (options.file === undefined) environment.stdout(text);
    else await writeWholeFile(path.resolve(environment.cwd, options.file), text, 0o600);
  } catch (error) {
    return fail(`cannot write ${options.file} (${getErrorCode(error)})`, exitCodes.unwritten);
  }
  printLine(environment.stderr, `Saved the state of ${formatCount(saved.objects.size, "object")} in ${saved.context}`);
  return exitCodes.clean;
}

/** The saved objects in the namespaces of the inputs. Others, such as a controller's settings, are only consulted. */
function listPlannedLiveObjects({ objects, items }: SavedCluster, plans: readonly Plan[]): readonly SourcedObject[] {
  const namespaces = new Set(plans.flatMap((plan) => plan.objects.map((planned) => getStoredKey(planned).namespace)));
  return [...objects.values()].flatMap((answer) => {
    if (!("item" in answer)) return [];
    const object = items[answer.item] ?? null;
    return namespaces.has(getNamespace(object)) ? { object, source: answer.source } : [];
  });
}

/**
 * Whether `file` is one of the run's input files. Compares inodes, since a link or a different path may name the same
 * file.
 */
function isInputFile(file: string, { plans }: PlanRun): boolean {
  const getInodeId = (name: string): string | undefined => {
    try {
      const { dev, ino } = statSync(name, { bigint: true });
      return `${dev}/${ino}`;
    } catch {
      return undefined;
    }
  };
  const targetInodeId = getInodeId(file);
  return (
    targetInodeId !== undefined &&
    plans.some(({ texts }) => texts.files.some((input) => getInodeId(input) === targetInodeId))
  );
}
