/** Prints a run in the format of `-o`. */
import type { CheckOptions } from "../arguments.ts";
import { shouldUseColor } from "../color.ts";
import { buildJsonReport } from "../jsonReport.ts";
import type { Environment, PlanRun } from "../model.ts";
import { printSafeJson } from "../printable.ts";
import { printTextReport, summarizeRun } from "../textReport.ts";
import { listAnnotations } from "./annotations.ts";
import { printGithub, printGitlab, printSarif } from "./ciFormats.ts";
import { printMarkdown } from "./markdown.ts";
import type { ObjectDiff } from "./objectDiffs.ts";

export function printReport(run: PlanRun, diffs: readonly ObjectDiff[], options: CheckOptions, environment: Environment): string {
  switch (options.output) {
    case "text":
      return printTextReport(run, shouldUseColor(options, environment));
    case "json":
      return `${printSafeJson(buildJsonReport(run))}\n`;
    case "markdown":
      return printMarkdown(run, diffs);
    case "github":
      return printGithub(listAnnotations(run), summarizeRun(run));
    case "gitlab":
      return printGitlab(listAnnotations(run));
    case "sarif":
      return printSarif(listAnnotations(run), environment.version());
  }
}
