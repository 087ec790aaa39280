/**
 * The `fix` command: the CLI version of the editor's "Fix all" and "Remove Fields I Don't Own". It prints a diff, and edits the files with
 * `--write`.
 */
import { formatCount } from "../../../shared/ownership/words.ts";
import { describeWhatNewClusterLacks } from "../../fixes/unowned/unownedFields.ts";
import type { FileRewrite } from "../../model/plan.ts";
import { countActions, listFindings } from "../../plan/summary.ts";
import { type CheckOptions, defaultCheckOptions } from "../arguments.ts";
import { chooseExitCode } from "../exitCode.ts";
import { applyMethodFlags, clusterFlags, colorFlags, inputFlags, managerFlags } from "../flagGroups.ts";
import { type CliCommand, combineFlags, UsageError } from "../flags.ts";
import { type CliEnvironment, exitCodes, type PlanRun } from "../model.ts";
import { planInputs } from "../planInputs.ts";
import { printLine, shouldUseColor } from "../printable.ts";
import { mergeRewrites, printFileRewrite, writeRewrite } from "../rewrites.ts";

interface FixOptions extends CheckOptions {
  readonly removesUnownedFields: boolean;
  readonly writesFiles: boolean;
}

const sharedFlags = combineFlags(inputFlags, clusterFlags, managerFlags, applyMethodFlags, colorFlags);

export const fixCommand: CliCommand<FixOptions> = {
  name: "fix",
  summary: "Show or write the safe fixes, or remove fields that you don't own",
  usage: "(-f PATH | -k FOLDER | --helm CHART) [--unowned] [--write] [flags]",
  examples: {
    "Show the safe fixes as a diff": "-R -f deploy/",
    "Make them in an overlay": "-k overlays/prod --write",
    "Turn a kubectl get export into a manifest": "-f web.yaml --unowned --write",
  },
  notes: "Exit codes: 0 done, 2 bad usage or input, 3 no answer or no permission (both write nothing), 74 a file could not be written.",
  flags: [
    ...sharedFlags.flags,
    { name: "unowned", description: "remove server-set fields and fields that only other managers own" },
    { name: "write", description: "change the files; without it only the diff is printed" },
  ],
  read(parsedFlags) {
    const [options, writesFiles] = [sharedFlags.read(parsedFlags), parsedFlags.getBoolean("write")];
    if (writesFiles && options.inputs.includes("-")) throw new UsageError("--write cannot change stdin: save it to a file first");
    return { ...defaultCheckOptions, ...options, writesFiles, removesUnownedFields: parsedFlags.getBoolean("unowned") };
  },
  run: runFix,
};

async function runFix(options: FixOptions, environment: CliEnvironment): Promise<number> {
  const planRun = await planInputs(
    options,
    environment,
    options.removesUnownedFields ? { rewrite: "unowned", locations: true } : { rewrite: "preferred" },
  );
  if (planRun === undefined) return exitCodes.usage;
  const exitCode = chooseExitCode(planRun, options, false);
  const { rewrites, overlappingRewrites } = mergeRewrites(planRun.plans);
  const nonEmptyRewrites = rewrites.filter(({ edits }) => edits.length > 0);

  // Write all files before printing the diff. A closed pipe ends the process, which would leave only some of them written.
  const writeFailures: string[] = [];
  for (const rewrite of options.writesFiles && exitCode === exitCodes.clean ? nonEmptyRewrites : []) {
    const problem = await writeRewrite(rewrite);
    if (problem !== undefined) writeFailures.push(`error: cannot write ${planRun.getFileName(rewrite.file)}: ${problem}`);
  }
  const findings = listFindings(planRun.plans).filter((finding) => finding.object !== undefined);
  for (const rewrite of nonEmptyRewrites) {
    const fileFindings = findings.filter(({ file }) => file === rewrite.file);
    environment.stdout(printFileRewrite(rewrite, planRun.getFileName(rewrite.file), fileFindings, shouldUseColor(options, environment)));
  }
  const notes = options.removesUnownedFields
    ? describeUnownedFields(planRun, rewrites)
    : describeRemainingErrors(planRun, [...rewrites, ...overlappingRewrites]);
  const overlapNotes = [...new Set(overlappingRewrites.map(({ file }) => planRun.getFileName(file)))].map(
    (name) => `${name}: more changes overlap these; run the command again once these are written`,
  );
  const summary =
    exitCode === exitCodes.clean
      ? summarizeFixRun(planRun, nonEmptyRewrites.length - writeFailures.length, options.writesFiles)
      : "No file was changed: some inputs or live objects could not be read";
  const commandNotes = exitCode === exitCodes.clean ? describeCommandsToRunFirst(rewrites) : [];
  for (const line of [...notes, ...overlapNotes, ...writeFailures, summary, ...commandNotes]) printLine(environment.stderr, line);
  return writeFailures.length > 0 ? exitCodes.unwritten : exitCode;
}

function describeUnownedFields({ getFileName }: PlanRun, rewrites: readonly FileRewrite[]): readonly string[] {
  return rewrites.flatMap(({ file, fields }) => {
    const keptFieldNotes = fields
      .filter(({ state }) => state !== "ticked")
      .map(({ name, object, reason }) => `kept ${name} of ${object}: ${reason}`);
    // The diff of a values file hides the values, since any of them may be a secret.
    const editNotes = fields.flatMap(({ state, name, object, instruction }) =>
      state === "ticked" && instruction !== undefined ? [`to leave ${name} of ${object} to its owner: ${instruction}`] : [],
    );
    return [
      ...new Set([...editNotes, ...keptFieldNotes]),
      ...(fields.some(({ state }) => state === "ticked") ? [describeWhatNewClusterLacks(fields)] : []),
    ].map((line) => `${getFileName(file)}: ${line}`);
  });
}

/** These notes come last, since an apply without their commands resets the removed fields. */
function describeCommandsToRunFirst(rewrites: readonly FileRewrite[]): readonly string[] {
  const notes = rewrites
    .flatMap(({ fields }) => fields)
    .flatMap(({ state, command, name, object }) =>
      state === "ticked" && command !== undefined
        ? [
            `warning: the next apply resets ${name} of ${object} unless you first run this${command.lacksContext ? " against its cluster" : ""}: ${command.line}`,
          ]
        : [],
    );
  return [...new Set(notes)];
}

function describeRemainingErrors({ plans }: PlanRun, rewrites: readonly FileRewrite[]): readonly string[] {
  const countErrors = (findings: FileRewrite["resolved"]): number => findings.filter(({ severity }) => severity === "error").length;
  const remainingErrorCount = countErrors(listFindings(plans)) - countErrors(rewrites.flatMap(({ resolved }) => resolved));
  return remainingErrorCount > 0 ? [`No safe fix for ${formatCount(remainingErrorCount, "error")}: see kubectl ownership check`] : [];
}

function summarizeFixRun({ plans }: PlanRun, fileCount: number, isWritten: boolean): string {
  const { notChecked } = countActions(plans);
  const notCheckedSuffix = notChecked > 0 ? ` (${notChecked} not checked)` : "";
  if (isWritten) return `Changed ${formatCount(fileCount, "file")}${notCheckedSuffix}`;
  return fileCount === 0
    ? `No changes${notCheckedSuffix}`
    : `Would change ${formatCount(fileCount, "file")}${notCheckedSuffix}. Add --write to do it`;
}
