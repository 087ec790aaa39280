/** Prints a run in the format of `-o`. */
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment, PlanRun } from "../model.ts";
import { printSafeJson, shouldUseColor } from "../terminal/printable.ts";
import { listAnnotations } from "./annotations.ts";
import { listCaveatAnnotations, printBaseNotes } from "./baseNotes.ts";
import { listChangedFileAnnotations } from "./changedFiles.ts";
import { printGithubAnnotations, printGitlabCodeQuality, printSarif } from "./ciFormats.ts";
import { buildJsonReport } from "./jsonReport.ts";
import { printMarkdown } from "./markdown.ts";
import type { ReportedObjectDiff } from "./objectDiffs.ts";
import { printTextReport, summarizeRun } from "./textReport.ts";

export function printReport(
  run: PlanRun,
  diffs: readonly ReportedObjectDiff[],
  options: CheckOptions,
  environment: CliEnvironment,
): string {
  switch (options.output) {
    case "text":
      return printTextReport(run, { ...options, useColor: shouldUseColor(options, environment) }) + printBaseNotes(run);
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
