/** `fix`: the editor's "Fix all" and "Remove Fields I Don't Own", as a diff. */
import { formatCount } from "../../../shared/ownership/words.ts";
import { describeNewCluster } from "../../fixes/unowned/summary.ts";
import type { FileRewrite } from "../../model/plan.ts";
import { countActions, listFindings } from "../../plan/summary.ts";
import type { CheckOptions } from "../arguments.ts";
import { isColored } from "../color.ts";
import type { CliCommand } from "../command.ts";
import { chooseExitCode } from "../exitCode.ts";
import { applyMethodFlags, clusterFlags, colorFlags, inputFlags, managerFlags } from "../flagGroups.ts";
import { combineFlags, UsageError } from "../flags.ts";
import { type Environment, exitCodes, type PlanRun } from "../model.ts";
import { planInputs } from "../planInputs.ts";
import { printLine } from "../printable.ts";
import { mergeRewrites, printFileRewrite, writeRewrite } from "../rewrites.ts";

interface FixOptions extends CheckOptions {
  readonly unowned: boolean;
  readonly write: boolean;
}

const shared = combineFlags(inputFlags, clusterFlags, managerFlags, applyMethodFlags, colorFlags);

export const fixCommand: CliCommand<FixOptions> = {
  name: "fix",
  summary: "Show or write the safe fixes, or remove fields that you don't own",
  usage: "(-f PATH | -k FOLDER | --helm CHART) [--unowned] [--write] [flags]",
  examples: {
    "Show the safe fixes as a diff": "-R -f deploy/",
    "Make them in an overlay": "-k overlays/prod --write",
    "Turn a kubectl get export into a manifest": "-f web.yaml --unowned --write",
  },
  notes: "Exit codes: 0 done, 2 bad usage or input, 3 cluster unreachable (both write nothing), 74 a file could not be written.",
  flags: [
    ...shared.flags,
    { name: "unowned", description: "remove server-set fields and fields that only other managers own" },
    { name: "write", description: "change the files; without it only the diff is printed" },
  ],
  read(given) {
    const [options, write] = [shared.read(given), given.boolean("write")];
    if (write && options.inputs.includes("-")) throw new UsageError("--write cannot change stdin: save it to a file first");
    return { ...options, write, unowned: given.boolean("unowned"), verify: false, strict: false, output: "text" };
  },
  run: fix,
};

async function fix(options: FixOptions, environment: Environment): Promise<number> {
  const run = await planInputs(options, environment, options.unowned ? { rewrite: "unowned", locations: true } : { rewrite: "preferred" });
  if (run === undefined) return exitCodes.usage;
  const code = chooseExitCode(run, options, false);
  const rewrites = mergeRewrites(run.plans);
  const changed = rewrites.filter(({ edits }) => edits.length > 0);

  // Files are written before the diff is printed, so that a closed pipe cannot stop after some of them.
  const failures: string[] = [];
  for (const rewrite of options.write && code === exitCodes.clean ? changed : []) {
    const problem = await writeRewrite(rewrite);
    if (problem !== undefined) failures.push(`error: cannot write ${run.getFileName(rewrite.file)}: ${problem}`);
  }
  const findings = listFindings(run.plans);
  for (const rewrite of changed) {
    const own = findings.filter(({ file }) => file === rewrite.file);
    environment.stdout(printFileRewrite(rewrite, run.getFileName(rewrite.file), own, isColored(options, environment)));
  }
  const notes = options.unowned ? describeFields(run, rewrites) : describeRemainingErrors(run, rewrites);
  const summary =
    code === exitCodes.clean
      ? summarize(run, changed.length - failures.length, options.write)
      : "No file was changed: some inputs or live objects could not be read";
  for (const line of [...notes, ...failures, summary]) printLine(environment.stderr, line);
  return failures.length > 0 ? exitCodes.unwritten : code;
}

function describeFields({ getFileName }: PlanRun, rewrites: readonly FileRewrite[]): readonly string[] {
  return rewrites.flatMap(({ file, fields, edits }) => {
    const kept = fields.filter(({ state }) => state !== "ticked").map(({ name, object, reason }) => `kept ${name} of ${object}: ${reason}`);
    return [...new Set(kept), ...(edits.length > 0 ? [describeNewCluster(fields)] : [])].map((line) => `${getFileName(file)}: ${line}`);
  });
}

function describeRemainingErrors({ plans }: PlanRun, rewrites: readonly FileRewrite[]): readonly string[] {
  const countErrors = (findings: FileRewrite["resolved"]): number => findings.filter(({ severity }) => severity === "error").length;
  const remaining = countErrors(listFindings(plans)) - countErrors(rewrites.flatMap(({ resolved }) => resolved));
  return remaining > 0 ? [`No safe fix for ${formatCount(remaining, "error")}: see kubectl ownership check`] : [];
}

function summarize({ plans }: PlanRun, files: number, isWritten: boolean): string {
  const { notChecked } = countActions(plans);
  const gaps = notChecked > 0 ? ` (${notChecked} not checked)` : "";
  if (isWritten) return `Changed ${formatCount(files, "file")}${gaps}`;
  return files === 0 ? `No changes${gaps}` : `Would change ${formatCount(files, "file")}${gaps}. Add --write to do it`;
}
