/** Plans a `check` in this process, where the object's snapshot can also be judged without the specific rules. */

import { listFindings } from "../../../server/applyPlan/plan/public.ts";
import { listDraftsOfRules } from "../../../server/checks/rules/check.ts";
import { checkCommand } from "../../../server/cli/commands/check.ts";
import type { CheckOptions } from "../../../server/cli/flags/arguments.ts";
import { parseCommandLine } from "../../../server/cli/flags/program.ts";
import { planInputs } from "../../../server/cli/inputs/planInputs.ts";
import type { CliEnvironment } from "../../../server/cli/model.ts";
import { printPlan } from "../../../server/cli/plan/planReport.ts";
import { buildJsonReport } from "../../../server/cli/reports/jsonReport.ts";
import type { JsonRow } from "../../../server/cli/reports/jsonRows.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import { nameFieldBriefly } from "../../../shared/ownership/wording/fieldNames.ts";

export interface FindingSummary extends Pick<Finding, "code" | "severity"> {
  readonly paths: readonly string[];
}

export interface Findings {
  readonly withRules: readonly FindingSummary[];
  readonly withoutRules: readonly FindingSummary[];
  /** The rows of the JSON report. Undefined if the object was not checked, or is created anew. */
  readonly rows: readonly JsonRow[] | undefined;
  /** The rows of an object whose apply is predicted to fail. */
  readonly refusedRows: readonly JsonRow[];
  readonly printedPlan: string;
  /** For each error and warning, the texts of which one must be printed: its cause, or the name of a field's row. */
  readonly problemTexts: readonly (readonly string[])[];
}

export async function collectFindings(
  args: readonly string[],
  environment: Pick<CliEnvironment, "cwd" | "variables" | "now" | "cluster">,
): Promise<Findings> {
  const invocation = parseCommandLine(["check", ...args], [checkCommand]);
  if (invocation.kind !== "run") throw new Error(JSON.stringify(invocation));
  const output: string[] = [];
  const findingsPerObject: (readonly FindingSummary[])[] = [];
  const run = await planInputs(
    invocation.options as CheckOptions,
    {
      ...environment,
      isStdoutTerminal: false,
      stdout: (text) => output.push(text),
      stderr: (text) => output.push(text),
      stdin: async () => new Uint8Array(),
      version: () => "0.0.0",
    },
    {
      isForReport: true,
      snapshots: true,
      // A snapshot reads its Git history from the session, which is closed by the time the plans are returned.
      transformPlan(plan) {
        for (const { snapshot } of plan.objects)
          if (snapshot?.live.state === "live") findingsPerObject.push(listDraftsOfRules(snapshot, []).map(summarize));
        return plan;
      },
    },
  );
  if (run === undefined || findingsPerObject.length !== 1)
    throw new Error(`check compared ${findingsPerObject.length} objects instead of one:\n${output.join("")}`);
  const objects = buildJsonReport(run).units.flatMap((unit) => unit.objects);
  const isMerged = objects.every(({ action }) => action === "update" || action === "unchanged");
  const rows = isMerged ? objects.flatMap((object) => object.rows ?? []) : undefined;
  const layout = {
    useColor: false,
    columns: undefined,
    isAscii: false,
    isVerbose: false,
    getFileName: run.getFileName,
  };
  const problems = listFindings(run.plans).filter(({ severity }) => severity === "error" || severity === "warning");
  return {
    rows,
    refusedRows: objects.flatMap((object) => (object.action === "fail" && object.rows) || []),
    printedPlan: printPlan(run, "whole", undefined, layout),
    problemTexts: problems.map(({ detail, briefDetail = detail, isAboutRows, path, fields = [path] }) => [
      detail,
      briefDetail,
      ...(isAboutRows ? fields.map((field) => nameFieldBriefly(field)) : []),
    ]),
    withRules: listFindings(run.plans).map(summarize),
    withoutRules: findingsPerObject.flat(),
  };
}

function summarize({
  code,
  severity,
  path,
  fields = [],
}: Pick<Finding, "code" | "severity" | "path" | "fields">): FindingSummary {
  return { code, severity, paths: [...new Set([path, ...fields].map(printPath))] };
}
