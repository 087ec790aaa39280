/** `diff`: what an apply would change, computed with read access only. */
import { countActions } from "../../plan/summary.ts";
import type { CheckOptions } from "../arguments.ts";
import { planFlags } from "../ciFlags.ts";
import { isColored } from "../color.ts";
import type { CliCommand } from "../command.ts";
import { chooseExitCode } from "../exitCode.ts";
import { type Environment, exitCodes, type PlanRun } from "../model.ts";
import { planInputs } from "../planInputs.ts";
import { type ObjectDiff, requestDiffs } from "../reports/objectDiffs.ts";
import { printReport } from "../reports/report.ts";

export const diffCommand: CliCommand<CheckOptions> = {
  name: "diff",
  summary: "Show what an apply would change, with read access only",
  usage: "(-f PATH | -k FOLDER | --helm CHART) [flags]",
  examples: {
    "Diff an overlay against the current context": "-k overlays/prod",
    "Diff a Helm upgrade, deletions included": "--helm charts/web --release web --values prod.yaml -n shop",
    "Write a pull request comment": "-R -f . --changed-since origin/main -o markdown",
  },
  notes:
    "Exit codes: 0 no differences, 1 differences, 2 bad usage or input, 3 cluster unreachable, 4 the apply will fail or nothing is certain.",
  flags: planFlags.flags,
  read: (given) => ({ ...planFlags.read(given), verify: false }),
  run: diff,
};

async function diff(options: CheckOptions, environment: Environment): Promise<number> {
  const isText = options.output === "text";
  const diffs: ObjectDiff[] = [];
  const run = await planInputs(
    options,
    environment,
    requestDiffs(isText && isColored(options, environment), (one) => diffs.push(one)),
  );
  if (run === undefined) return exitCodes.usage;
  const report = printReport(run, diffs, options, environment);
  // As with kubectl diff, stdout is empty where nothing differs.
  environment.stdout(isText ? diffs.map(({ text }) => text).join("") : report);
  if (isText) environment.stderr(report);
  return chooseDiffExitCode(run, options);
}

/** 0 promises that nothing differs, so it needs everything to be checked. */
function chooseDiffExitCode(run: PlanRun, options: CheckOptions): number {
  const code = chooseExitCode(run, options);
  if (code !== exitCodes.clean) return code === exitCodes.findings ? exitCodes.diffTrouble : code;
  const { create, update, replace, delete: deleted, fail, notChecked } = countActions(run.plans);
  if (create + update + replace + deleted + fail > 0) return exitCodes.findings;
  return notChecked > 0 ? exitCodes.diffTrouble : exitCodes.clean;
}
