/**
 * The `fix` command: the CLI version of the editor's "Fix all" and "Remove Fields I Don't Own". It also writes live
 * values back. It prints a diff, and edits the files with `--write`.
 */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import { joinChanges } from "../../applyPlan/edits/public.ts";
import { countActions, listFindings } from "../../applyPlan/plan/public.ts";
import type { Plan, Rewrite } from "../../applyPlan/types/public.ts";
import { chooseExitCode, failWith } from "../exitCode.ts";
import { describeKeepLiveOutcomes, findUnmatchedPath, listKeepLiveOutcomes } from "../fix/keepLiveNotes.ts";
import { printFileRewrite, writeRewrites } from "../fix/rewrites.ts";
import { describeCommandsToRunFirst, describeUnitOutcomes, describeUnownedFields } from "../fix/unownedNotes.ts";
import { type CheckOptions, defaultCheckOptions } from "../flags/arguments.ts";
import { applyMethodFlags, clusterFlags, colorFlags, inputFlags, managerFlags } from "../flags/flagGroups.ts";
import { type CliCommand, combineFlags, UsageError } from "../flags/flags.ts";
import { maskingFlags } from "../flags/maskingFlags.ts";
import { type PlanRequest, planInputs } from "../inputs/planInputs.ts";
import { type CliEnvironment, exitCodes, type PlanRun } from "../model.ts";
import { chooseLayout } from "../plan/layout.ts";
import { formatVerdict } from "../plan/verdict.ts";
import { composeResolveCommand, describeResolveStep } from "../resolve/resolveStep.ts";
import { printLine, shouldUseColor } from "../terminal/printable.ts";

interface FixOptions extends CheckOptions {
  readonly removesUnownedFields: boolean;
  /**
   * The paths given to `--keep-live`. Empty if the flag is given without paths, and undefined if the flag is absent.
   */
  readonly keepLivePaths: readonly string[] | undefined;
  readonly writesFiles: boolean;
  readonly resolveCommand: string | undefined;
}

const sharedFlags = combineFlags(inputFlags, clusterFlags, managerFlags, applyMethodFlags, colorFlags, maskingFlags);

export const fixCommand: CliCommand<FixOptions> = {
  name: "fix",
  summary: "Show or write the safe fixes, keep edits made in the cluster, or remove fields that you don't own",
  usage: "(-f PATH | -k FOLDER | --helm CHART) [--unowned | --keep-live [PATH]] [--write] [flags]",
  examples: {
    "Show the safe fixes as a diff": "-R -f deploy/",
    "Make them in an overlay": "-k overlays/prod --write",
    "Turn a kubectl get export into a manifest": "-f web.yaml --unowned --write",
    "Keep what was edited by hand in the cluster": "-k overlays/prod --keep-live --write",
    "Keep one live value": "--helm charts/web --values prod.yaml --keep-live 'containers[app].image'",
  },
  notes:
    "Exit codes: 0 done, 1 --keep-live could not keep a value, 2 bad usage or input, 3 no answer or no permission\n(2 and 3 write nothing), 74 a file could not be written, so none was.",
  flags: [
    ...sharedFlags.flags,
    { name: "unowned", description: "remove server-set and other managers' fields; keep their items in your lists" },
    {
      name: "keep-live",
      value: "PATH",
      isValueOptional: true,
      takesNextArgument: true,
      completion: [],
      description: "write live values back: the edits by hand, or the fields at a field path (repeatable)",
    },
    { name: "write", description: "change the files; without it only the diff is printed" },
  ],
  read(parsedFlags) {
    const options = sharedFlags.read(parsedFlags);
    const writesFiles = parsedFlags.getBoolean("write");
    if (writesFiles && options.inputs.includes("-"))
      throw new UsageError("--write cannot change stdin: save it to a file first");
    const removesUnownedFields = parsedFlags.getBoolean("unowned");
    const keepLiveValues = parsedFlags.list("keep-live");
    if (removesUnownedFields && keepLiveValues.length > 0)
      throw new UsageError("use --unowned or --keep-live: one removes what the other adds");
    const keepLivePaths = keepLiveValues.length === 0 ? undefined : keepLiveValues.filter((text) => text !== "");
    const resolveCommand = composeResolveCommand(parsedFlags);
    return { ...defaultCheckOptions, ...options, writesFiles, removesUnownedFields, keepLivePaths, resolveCommand };
  },
  run: runFix,
};

async function runFix(options: FixOptions, environment: CliEnvironment): Promise<number> {
  const { keepLivePaths } = options;
  const planRun = await planInputs(options, environment, toPlanRequest(options, environment.cwd));
  if (planRun === undefined) return exitCodes.usage;
  const exitCode = chooseExitCode(planRun, options, false);
  const allRewrites = planRun.plans.flatMap((plan) => plan.rewrites ?? []);
  const { files, postponed } = joinChanges(allRewrites);
  const removals = allRewrites.flatMap((rewrite) => (postponed.includes(rewrite) ? [] : (rewrite.unowned ?? [])));
  const unmatchedPath = exitCode === exitCodes.clean ? findUnmatchedPath(allRewrites, keepLivePaths ?? []) : undefined;
  if (unmatchedPath !== undefined)
    return failWith(
      environment,
      `no object has a field ${unmatchedPath}: give a path as check or blame -o json prints it`,
    );
  const outcomes = listKeepLiveOutcomes(allRewrites, postponed);
  // Write all files before printing the diff. A closed pipe ends the process, which would leave only some of them
  // written.
  const writeProblems = options.writesFiles && exitCode === exitCodes.clean ? await writeRewrites(files) : [];
  const writeFailures = writeProblems.map(
    ({ file, problem }) => `error: cannot write ${planRun.getFileName(file)}: ${problem}`,
  );
  for (const edited of files)
    environment.stdout(
      printFileRewrite(edited, planRun.getFileName(edited.path), shouldUseColor(options, environment)),
    );
  const notes = options.removesUnownedFields
    ? [...describeUnownedFields(planRun, removals), ...describeUnitOutcomes(planRun, removals)]
    : keepLivePaths !== undefined
      ? describeKeepLiveOutcomes(outcomes)
      : [...listFixNotes(planRun, allRewrites), ...describeRemainingErrors(planRun, allRewrites)];
  const overlapNotes = [
    ...new Set(postponed.flatMap((rewrite) => rewrite.files).map(({ path }) => planRun.getFileName(path))),
  ].map((name) => `${name}: more changes overlap these; run the command again once these are written`);
  const refusedCount = outcomes.filter(({ state }) => state === "refused").length;
  const summary =
    exitCode === exitCodes.clean
      ? summarizeFixRun(planRun, writeFailures.length > 0 ? 0 : files.length, options.writesFiles, refusedCount)
      : "No file was changed: some inputs or live objects could not be read";
  const commandNotes =
    exitCode === exitCodes.clean && writeFailures.length === 0
      ? describeCommandsToRunFirst(removals, options.writesFiles)
      : [];
  for (const line of [...notes, ...overlapNotes, ...writeFailures, summary]) printLine(environment.stderr, line);
  if (exitCode === exitCodes.clean && writeFailures.length === 0) {
    const hasSteps =
      commandNotes.length > 0 || removals.some(({ preview }) => preview?.commands.length || preview?.options.length);
    // The files on disk are then the whole result, so `check` itself can judge them.
    if (!hasSteps && (options.writesFiles || files.length === 0))
      await printVerdictOfCheck(files.length === 0 ? planRun : undefined, options, environment);
    else
      for (const line of describeSimulatedVerdicts(
        planRun,
        allRewrites.filter((rewrite) => !postponed.includes(rewrite)),
        options.resolveCommand,
      ))
        printLine(environment.stderr, line);
  }
  for (const line of commandNotes) printLine(environment.stderr, line);
  if (writeFailures.length > 0) return exitCodes.unwritten;
  return exitCode === exitCodes.clean && refusedCount > 0 ? exitCodes.findings : exitCode;
}

/** `unchangedRun` is the run that `fix` started with, if it has changed no file. */
async function printVerdictOfCheck(
  unchangedRun: PlanRun | undefined,
  options: FixOptions,
  environment: CliEnvironment,
): Promise<void> {
  const run =
    unchangedRun ?? (await planInputs(options, { ...environment, stderr: () => undefined }, { isForReport: true }));
  if (run === undefined) return;
  for (const line of formatVerdict(run, options.resolveCommand, chooseLayout(options, environment)))
    environment.stderr(`${line}\n`);
}

/** The verdicts of the units after edits that are not written yet, or after steps that the user has still to take. */
function describeSimulatedVerdicts(
  { getFileName }: PlanRun,
  rewrites: readonly Rewrite[],
  resolveCommand: string | undefined,
): readonly string[] {
  const judged = rewrites.flatMap(({ verdict, file }) => (verdict === undefined ? [] : { verdict, file }));
  const hasChoice = rewrites.some(({ unowned }) =>
    unowned?.disputes.some(({ finding }) => finding.dispute.chosen === undefined),
  );
  const isOpen = judged.some(({ verdict }) => verdict.isHarmful || (hasChoice && verdict.outcome === "fails"));
  return [
    ...judged.map(({ verdict, file }) => (file === undefined ? verdict.text : `${getFileName(file)}: ${verdict.text}`)),
    ...(isOpen ? [describeResolveStep(resolveCommand)] : []),
  ];
}

function toPlanRequest({ keepLivePaths, removesUnownedFields }: FixOptions, commandFolder: string): PlanRequest {
  if (keepLivePaths !== undefined) return { rewrite: { keepLivePaths }, locations: true };
  return removesUnownedFields
    ? { rewrite: "unowned", commandFolder, locations: true, transformPlan: excuseCleanedExports }
    : { rewrite: "preferred" };
}

/** An export that was cleaned from its own managedFields needs no cluster, so no failed read holds its edits back. */
function excuseCleanedExports(plan: Plan): Plan {
  const files = new Set(plan.rewrites?.flatMap(({ unowned }) => (unowned?.usesOwnManagedFields ? [unowned.file] : [])));
  return {
    ...plan,
    objects: plan.objects.map((object) => (files.has(object.file) ? { ...object, action: "outOfScope" } : object)),
    gaps: plan.gaps.filter(({ file }) => !files.has(file)),
  };
}

function listFixNotes({ getFileName }: PlanRun, rewrites: readonly Rewrite[]): readonly string[] {
  return [
    ...new Set(rewrites.flatMap(({ notes = [] }) => notes).map(({ file, text }) => `${getFileName(file)}: ${text}`)),
  ];
}

function describeRemainingErrors({ plans }: PlanRun, rewrites: readonly Rewrite[]): readonly string[] {
  const selectErrors = (findings: readonly Finding[]): readonly Finding[] =>
    findings.filter(({ severity }) => severity === "error");
  const errors = selectErrors(listFindings(plans));
  const resolved = selectErrors(rewrites.flatMap((rewrite) => rewrite.resolved ?? []));
  if (errors.length <= resolved.length) return [];
  // `resolve` searches edits by rendering, which a pipeline that runs `fix` has not asked for.
  const resolvedPaths = new Set(resolved.map(({ path }) => printPath(path)));
  const recommended = errors
    .filter(({ path }) => !resolvedPaths.has(printPath(path)))
    .flatMap(({ contested }) => contested?.offers.find(({ isRecommended }) => isRecommended) ?? []);
  const titles = [...new Set(recommended.map(({ title }) => `"${title}"`))];
  const next =
    titles.length === 0 ? "see kubectl ownership check" : `kubectl ownership resolve tries ${formatList(titles)}`;
  return [`No safe fix for ${formatCount(errors.length - resolved.length, "error")}: ${next}`];
}

function summarizeFixRun({ plans }: PlanRun, fileCount: number, isWritten: boolean, refusedCount: number): string {
  const { notChecked } = countActions(plans);
  const remarks: string[] = [];
  if (refusedCount > 0) remarks.push(`${formatCount(refusedCount, "live value")} not kept`);
  if (notChecked > 0) remarks.push(`${notChecked} not checked`);
  const suffix = remarks.length > 0 ? ` (${remarks.join(", ")})` : "";
  if (isWritten) return `Changed ${formatCount(fileCount, "file")}${suffix}`;
  return fileCount === 0
    ? `No changes${suffix}`
    : `Would change ${formatCount(fileCount, "file")}${suffix}. Add --write to do it`;
}
