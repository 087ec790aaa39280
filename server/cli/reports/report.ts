/** Prints a run in the format of `-o`. */

import type { CheckOptions } from "../flags/arguments.ts";
import { planFlags } from "../flags/ciFlags.ts";
import type { ParsedFlags } from "../flags/flags.ts";
import { verifyFlags } from "../flags/verifyFlags.ts";
import type { CliEnvironment, PlanRun } from "../model.ts";
import { chooseLayout } from "../plan/layout.ts";
import { printPlan } from "../plan/planReport.ts";
import { composeResolveCommand } from "../resolve/resolveStep.ts";
import { printSafeJson } from "../terminal/printable.ts";
import { listAnnotations } from "./annotations.ts";
import { listCaveatAnnotations, printBaseNotes } from "./baseNotes.ts";
import { listChangedFileAnnotations } from "./changedFiles.ts";
import { printGithubAnnotations, printGitlabCodeQuality, printSarif } from "./ciFormats.ts";
import { buildJsonReport } from "./jsonReport.ts";
import { printMarkdown } from "./markdown.ts";
import type { ReportedObjectDiff } from "./objectDiffs.ts";
import { printTextReport, summarizeRun } from "./textReport.ts";

export interface ReportOptions extends CheckOptions {
  readonly isFormatGiven: boolean;
  readonly resolveCommand: string | undefined;
}

export function readReportOptions(parsedFlags: ParsedFlags): ReportOptions {
  return {
    ...verifyFlags.read(parsedFlags),
    ...planFlags.read(parsedFlags),
    isFormatGiven: parsedFlags.getString("output") !== undefined,
    resolveCommand: composeResolveCommand(parsedFlags),
  };
}

/** A terminal gets the plan by default. Scripts and logs keep the text report. */
export function withDefaultFormat<Options extends ReportOptions>(
  options: Options,
  { isStdoutTerminal }: CliEnvironment,
): Options {
  return isStdoutTerminal && !options.isFormatGiven ? { ...options, output: "plan" } : options;
}

export function printReport(
  run: PlanRun,
  diffs: readonly ReportedObjectDiff[],
  options: ReportOptions,
  environment: CliEnvironment,
  followsDiff = false,
): string {
  const layout = {
    ...chooseLayout(options, environment),
    printsFullCommands: options.printsFullCommands,
    getFileName: run.getFileName,
  };
  switch (options.output) {
    case "plan":
      return printPlan(run, followsDiff ? "beside-diff" : "whole", options.resolveCommand, layout);
    case "text":
      return printTextReport(run, layout, followsDiff) + printBaseNotes(run);
    case "json":
      return `${printSafeJson(buildJsonReport(run))}\n`;
    case "markdown":
      return printMarkdown(run, diffs, options);
    case "github":
      return (
        printGithubAnnotations([...listAnnotations(run), ...listChangedFileAnnotations(run)], summarizeRun(run)) +
        printBaseNotes(run)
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

/** A code quality or SARIF report goes to a file, so the job's log gets the text report too. */
export function logFindings(
  run: PlanRun,
  { output, color, printsFullCommands, isVerbose }: CheckOptions,
  { stderr }: CliEnvironment,
): void {
  if (output === "gitlab" || output === "sarif")
    stderr(printTextReport(run, { useColor: color === "always", printsFullCommands, isVerbose }) + printBaseNotes(run));
}
