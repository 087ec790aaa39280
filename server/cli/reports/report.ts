/** Prints a run in the format of `-o`. */

import type { CheckOptions } from "../flags/arguments.ts";
import { planFlags } from "../flags/ciFlags.ts";
import type { ParsedFlags } from "../flags/flags.ts";
import { verifyFlags } from "../flags/verifyFlags.ts";
import type { CliEnvironment, PlanRun } from "../model.ts";
import type { FindingLayout } from "../plan/findingLines.ts";
import { chooseLayout } from "../plan/layout.ts";
import { printChanges, printConclusion, printPlan } from "../plan/planReport.ts";
import { composeResolveCommand } from "../resolve/resolveStep.ts";
import { printLine, printSafeJson } from "../terminal/printable.ts";
import { listAnnotations } from "./annotations.ts";
import { listCaveatAnnotations } from "./baseNotes.ts";
import { listChangedFileAnnotations } from "./changedFiles.ts";
import { printGithubAnnotations, printGitlabCodeQuality, printSarif } from "./ciFormats.ts";
import { describeAcceptedLossesOfRun, describeLossOfRun } from "./dataLoss.ts";
import { buildJsonReport } from "./jsonReport.ts";
import { printMarkdown } from "./markdown.ts";
import type { ReportedObjectDiff } from "./objectDiffs.ts";

export interface ReportOptions extends CheckOptions {
  readonly resolveCommand: string | undefined;
}

export function readReportOptions(parsedFlags: ParsedFlags): ReportOptions {
  return {
    ...verifyFlags.read(parsedFlags),
    ...planFlags.read(parsedFlags),
    resolveCommand: composeResolveCommand(parsedFlags),
  };
}

export function printReport(
  run: PlanRun,
  diffs: readonly ReportedObjectDiff[],
  options: ReportOptions,
  environment: CliEnvironment,
  followsDiff = false,
): string {
  const layout = chooseReportLayout(run, options, environment);
  switch (options.output) {
    case "plan":
    case "text":
      return printPlan(run, followsDiff ? "beside-diff" : "whole", options.resolveCommand, layout);
    case "json":
      return `${printSafeJson(buildJsonReport(run))}\n`;
    case "markdown":
      return printMarkdown(run, diffs, options);
    case "github":
      return (
        printGithubAnnotations([...listAnnotations(run), ...listChangedFileAnnotations(run)]) +
        printConclusion(run, options.resolveCommand, layout)
      );
    case "gitlab":
      return printGitlabCodeQuality([
        ...listAnnotations(run, true),
        ...listChangedFileAnnotations(run),
        ...listCaveatAnnotations(run),
      ]);
    case "sarif":
      return printSarif(
        [...listAnnotations(run, true), ...listChangedFileAnnotations(run)],
        environment.version(),
        run.caveat,
      );
  }
}

/** Prints on stderr what a job's log would lack, since the format is read by a program. Call it before the report. */
export function logPlan(run: PlanRun, options: ReportOptions, environment: CliEnvironment): void {
  const { output, resolveCommand } = options;
  const layout = chooseReportLayout(run, options, { ...environment, isStdoutTerminal: false, columns: undefined });
  if (output === "github") environment.stderr(printChanges(run, "whole", layout));
  if (output === "gitlab" || output === "sarif") environment.stderr(printPlan(run, "whole", resolveCommand, layout));
  if (output === "json")
    for (const line of [...describeLossOfRun(run), ...describeAcceptedLossesOfRun(run)])
      printLine(environment.stderr, line);
}

function chooseReportLayout(
  { getFileName, failsOnLoss = false }: PlanRun,
  options: ReportOptions,
  environment: CliEnvironment,
): FindingLayout {
  const { printsFullCommands, live } = options;
  return { ...chooseLayout(options, environment), printsFullCommands, getFileName, failsOnLoss, savedLivePath: live };
}
