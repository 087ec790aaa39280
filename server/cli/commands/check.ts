/** The `check` command: reports why and where applying these files would fail. */

import path from "node:path";
import { getErrorCode } from "../../io/files/public.ts";
import { writeWholeFile } from "../../io/files/writeAtomically.ts";
import { chooseExitCode, failWith } from "../exitCode.ts";
import { planFlags } from "../flags/ciFlags.ts";
import type { CliCommand } from "../flags/flags.ts";
import { verifyFlags } from "../flags/verifyFlags.ts";
import { findReportPrompt, planWithConsent } from "../inputs/consent.ts";
import { type CliEnvironment, exitCodes } from "../model.ts";
import { locateGuides } from "../reports/guideNote.ts";
import { printMarkdown } from "../reports/markdown.ts";
import { createDiffPlanRequest, type ReportedObjectDiff } from "../reports/objectDiffs.ts";
import { logPlan, printReport, type ReportOptions, readReportOptions } from "../reports/report.ts";
import { createCheckRequest } from "../resolve/resolveStep.ts";
import { printLine } from "../terminal/printable.ts";

interface CheckCommandOptions extends ReportOptions {
  readonly markdownFile: string | undefined;
}

export const checkCommand: CliCommand<CheckCommandOptions> = {
  name: "check",
  summary: "Report conflicts, removals and other problems before you apply",
  usage: "[flags] (-f PATH | -k FOLDER | --helm CHART | -- DEPLOY_COMMAND)",
  takesDeployCommand: true,
  examples: {
    "Check a repository against the current context": "-R -f .",
    "Check an overlay that CI applies server-side": "-k overlays/prod --server-side --field-manager ci",
    "Check a pull request without a cluster": "-R -f . --base origin/main",
    "Check your own Helm or kubectl command, which is never run": "-- helm upgrade web charts/web -f prod.yaml -n shop",
  },
  notes:
    "Exit codes: 0 no errors, 1 an error, a failing apply or a loss of data, 2 bad usage or input, 3 no answer or no permission.",
  flags: [
    ...planFlags.flags,
    ...verifyFlags.flags,
    {
      name: "markdown-file",
      value: "FILE",
      section: "report",
      description: "also write the Markdown report to this file",
    },
  ],
  read: (parsedFlags) => ({ ...readReportOptions(parsedFlags), markdownFile: parsedFlags.getString("markdown-file") }),
  run: runCheck,
};

/** Checks, prints and returns the exit code. */
async function runCheck(options: CheckCommandOptions, environment: CliEnvironment): Promise<number> {
  const { markdownFile, output } = options;
  const needsDiffs = output === "markdown" || markdownFile !== undefined;
  // The plan leaves the choices to `resolve`, so it need not try them.
  const printsAdvice = output !== "plan" || needsDiffs || Boolean(options.isVerbose || options.printsFullCommands);
  let diffs: ReportedObjectDiff[] = [];
  const { run: planRun } = await planWithConsent(options, environment, {
    ask: findReportPrompt(options, environment),
    createPlanRequest() {
      diffs = [];
      return {
        ...(needsDiffs && createDiffPlanRequest("blocks", (diff) => diffs.push(diff))),
        isForReport: true,
        ...(printsAdvice && { resolutions: createCheckRequest(output === "json" ? "all" : "needed") }),
      };
    },
  });
  if (planRun === undefined) return exitCodes.usage;
  if (output === "plan")
    for (const note of locateGuides(planRun, environment, printsAdvice)) printLine(environment.stderr, note);
  logPlan(planRun, options, environment);
  environment.stdout(printReport(planRun, diffs, options, environment));
  try {
    if (markdownFile !== undefined)
      await writeWholeFile(path.resolve(environment.cwd, markdownFile), printMarkdown(planRun, diffs, options));
  } catch (error) {
    return failWith(environment, `cannot write ${markdownFile} (${getErrorCode(error)})`, exitCodes.unwritten);
  }
  return chooseExitCode(planRun, options);
}
