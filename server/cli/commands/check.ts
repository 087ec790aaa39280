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
import {
  logFindings,
  printReport,
  type ReportOptions,
  readReportOptions,
  withDefaultFormat,
} from "../reports/report.ts";
import { createCheckRequest, printNextStep } from "../resolve/resolveStep.ts";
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
    "Exit codes: 0 no errors, 1 an apply will fail or a finding is an error, 2 bad usage or input, 3 no answer or no permission.",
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
  run: (options, environment) => runCheck(withDefaultFormat(options, environment), environment),
};

/** Checks, prints and returns the exit code. */
async function runCheck(options: CheckCommandOptions, environment: CliEnvironment): Promise<number> {
  const { markdownFile, output } = options;
  const needsDiffs = output === "markdown" || markdownFile !== undefined;
  // The plan leaves the choices to `resolve`, so it need not try them.
  const printsAdvice = output !== "plan" || needsDiffs || Boolean(options.isVerbose || options.printsFullCommands);
  let diffs: ReportedObjectDiff[] = [];
  const notes: string[] = [];
  const { run: planRun } = await planWithConsent(options, environment, {
    ask: findReportPrompt(options, environment),
    createPlanRequest() {
      diffs = [];
      return {
        onNote: (line) => notes.push(line),
        ...(needsDiffs && createDiffPlanRequest("blocks", (diff) => diffs.push(diff))),
        isForReport: true,
        ...(printsAdvice && { resolutions: createCheckRequest(output === "json" ? "all" : "needed") }),
      };
    },
  });
  if (planRun === undefined) return exitCodes.usage;
  const report = printReport(planRun, diffs, options, environment);
  if (output === "plan" || output === "text") notes.push(...locateGuides(planRun, environment, printsAdvice));
  // In a terminal the findings come first, then the notes, and then the summary, which follows the last blank line.
  const summaryStart = output === "text" && report.includes("\n\n") ? report.lastIndexOf("\n\n") + 2 : 0;
  if (summaryStart > 0) environment.stdout(report.slice(0, summaryStart));
  for (const note of notes) printLine(environment.stderr, note);
  environment.stdout(report.slice(summaryStart));
  if (output === "text") environment.stdout(printNextStep(planRun, options.resolveCommand));
  logFindings(planRun, options, environment);
  try {
    if (markdownFile !== undefined)
      await writeWholeFile(path.resolve(environment.cwd, markdownFile), printMarkdown(planRun, diffs, options));
  } catch (error) {
    return failWith(environment, `cannot write ${markdownFile} (${getErrorCode(error)})`, exitCodes.unwritten);
  }
  return chooseExitCode(planRun, options);
}
