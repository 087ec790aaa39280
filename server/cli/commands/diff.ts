/** `diff`: what an apply would change, computed with read access only. */
import { getRunVerdict } from "../../applyPlan/plan/public.ts";
import { chooseExitCode } from "../exitCode.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import { planFlags } from "../flags/ciFlags.ts";
import type { CliCommand } from "../flags/flags.ts";
import { verifyFlags } from "../flags/verifyFlags.ts";
import { findReportPrompt, planWithConsent } from "../inputs/consent.ts";
import { type CliEnvironment, exitCodes, type PlanRun } from "../model.ts";
import { createDiffPlanRequest, type ReportedObjectDiff } from "../reports/objectDiffs.ts";
import { logPlan, printReport, type ReportOptions, readReportOptions } from "../reports/report.ts";
import { shouldUseColor } from "../terminal/printable.ts";

export const diffCommand: CliCommand<ReportOptions> = {
  name: "diff",
  summary: "Show what an apply would change, with read access only",
  usage: "[flags] (-f PATH | -k FOLDER | --helm CHART | -- DEPLOY_COMMAND)",
  takesDeployCommand: true,
  examples: {
    "Diff an overlay against the current context": "-k overlays/prod",
    "Diff a Helm upgrade, deletions included": "-- helm upgrade web charts/web -f prod.yaml -n shop",
    "Write a pull request comment": "-R -f . --changed-since origin/main -o markdown",
  },
  notes:
    "Exit codes: 0 no differences, 1 differences, 2 bad usage or input, 3 no answer or no permission, 4 the apply will fail or nothing is certain.\nWith --fail-on never, a failing apply counts as a difference.",
  flags: [...planFlags.flags, ...verifyFlags.flags],
  read(parsedFlags) {
    const options = readReportOptions(parsedFlags);
    // A deletion is a difference, which already has an exit code other than 0.
    return options.failOn === undefined ? { ...options, failOn: "error", isFailOnImplied: true } : options;
  },
  run: runDiff,
};

async function runDiff(options: ReportOptions, environment: CliEnvironment): Promise<number> {
  const isTextOutput = options.output === "plan";
  let diffs: ReportedObjectDiff[] = [];
  const textFormat = shouldUseColor(options, environment) ? "color" : "plain";
  const { run: planRun } = await planWithConsent(options, environment, {
    ask: findReportPrompt(options, environment),
    createPlanRequest() {
      diffs = [];
      return {
        ...createDiffPlanRequest(isTextOutput ? textFormat : "blocks", (objectDiff) => diffs.push(objectDiff)),
        isForReport: true,
      };
    },
  });
  if (planRun === undefined) return exitCodes.usage;
  const report = printReport(planRun, diffs, options, environment, true);
  logPlan(planRun, options, environment);
  // As with kubectl diff, stdout is empty where nothing differs.
  environment.stdout(isTextOutput ? diffs.map(({ text }) => text).join("") : report);
  if (isTextOutput) environment.stderr(report);
  return chooseDiffExitCode(planRun, options);
}

/**
 * Chooses the exit code of `diff`. Code 0 means that nothing differs, so it is returned only if everything was checked.
 */
function chooseDiffExitCode(run: PlanRun, options: CheckOptions): number {
  const exitCode = chooseExitCode(run, options);
  if (exitCode !== exitCodes.clean) return exitCode === exitCodes.findings ? exitCodes.diffTrouble : exitCode;
  const { create, update, replace, delete: deleteCount, fail, notChecked } = getRunVerdict(run).counts;
  // A new manifest that no deployer reads also counts as a difference. The user may apply it by hand, so its diff is
  // printed.
  const hasUnreadDiff = run.plans.some(({ objects }) =>
    objects.some(({ notChecked, differsFromBase }) => differsFromBase && notChecked?.cause === "undeployed"),
  );
  if (hasUnreadDiff || create + update + replace + deleteCount + fail > 0) return exitCodes.findings;
  return notChecked > 0 ? exitCodes.diffTrouble : exitCodes.clean;
}
