/**
 * The text report of `check`: the findings, each as `file:line:column: severity: message [code]`, the rows that have
 * no finding, and a summary line.
 */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { findMostCommonString, formatCount } from "../../../shared/util/text.ts";
import {
  countHooksToRun,
  countObjects,
  describeDeferredChanges,
  describeOpenChanges,
  describeOutOfScope,
  foldProblems,
  formatActionCounts,
  formatUnitCounts,
  getRunVerdict,
  getVerdict,
  listFindings,
  listReasonsNotChecked,
  listSentObjects,
  listVerdictLines,
  willUnitFail,
} from "../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding, PlannedObject } from "../../applyPlan/types/public.ts";
import { countRunTotals, type PlanRun } from "../model.ts";
import { formatChanges } from "../plan/changeLines.ts";
import { pointToVerbose } from "../plan/rowLines.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { foldAdoptionFindings } from "./adoptedReleases.ts";
import { printChangedFiles } from "./changedFiles.ts";
import { groupFindingsByCause } from "./findingGroups.ts";
import { createFindingPrinter, formatLocation, type TextOptions } from "./findingText.ts";
import { createTextStyles, type TextStyles } from "./textStyles.ts";
import { listShortFindings, needsShortReport } from "./wrongCluster.ts";

/** A longer report is cut short if the cluster may be the wrong one. */
const maxLinesOnWrongCluster = 14;

/**
 * Formats each object's findings. Identical findings are printed once, and hints are omitted. The API server's answer
 * follows on request, or if no error explains it.
 */
export function printTextReport(run: PlanRun, options: TextOptions, followsDiff = false): string {
  const styles = createTextStyles(options.useColor);
  const shownPlans = options.isVerbose ? run.plans : run.plans.map(foldAdoptionFindings);
  const plans = foldProblems(shownPlans, "terminal");
  const groups = groupFindingsByCause(plans);
  const printFinding = createFindingPrinter(run, groups, options);
  const printedServerMessages = new Set<string>();
  const subjects: readonly (Pick<Partial<PlannedObject>, "object" | "serverMessage" | "verified"> & {
    findings: readonly PlanFinding[];
    tool?: string;
  })[] = [
    ...plans.flatMap(({ findings }) => findings.map((finding) => ({ findings: [finding] }))),
    ...plans.flatMap(({ unit, objects }) => objects.map((plannedObject) => ({ ...plannedObject, tool: unit.tool }))),
  ];
  const blocks: string[] = [];
  for (const { findings, object, serverMessage, verified, tool } of subjects.toSorted(
    (a, b) => rankByHarm(a.findings) - rankByHarm(b.findings),
  )) {
    const findingBlocks = findings.flatMap((finding) => printFinding(finding) ?? []);
    blocks.push(...findingBlocks);
    if (object === undefined) continue;
    const showsAnswer = options.isVerbose || findings.every(({ severity }) => severity !== "error");
    if (
      showsAnswer &&
      serverMessage !== undefined &&
      (findingBlocks.length > 0 || !printedServerMessages.has(serverMessage))
    ) {
      printedServerMessages.add(serverMessage);
      blocks.push(
        formatServerAnswer(
          object,
          `${tool === "kubectl" ? tool : "the API server"} will answer:`,
          serverMessage.split("\n"),
        ),
      );
    }
    if (verified !== undefined) blocks.push(formatServerAnswer(object, verified.summary, verified.details));
  }
  if (listFindings(shownPlans).length < listFindings(run.plans).length)
    blocks.push("More findings have the same cause, a release that two tools deploy: --verbose shows them");
  const isVerbose = options.isVerbose === true;
  const omitsChanges = followsDiff || (needsShortReport(run.plans) && !isVerbose);
  const { lines: changeLines, foldedCount } = omitsChanges
    ? { lines: [], foldedCount: 0 }
    : formatChanges(run.plans, "beside-findings", { ...options, getFileName: run.getFileName });
  const summary = [
    ...(isVerbose ? listReasonLines(run.plans) : []),
    ...changeLines,
    ...pointToVerbose(foldedCount),
    ...listVerdictLines(run.plans).map(sanitizeLine),
    formatSummary(run, styles),
  ].join("\n");
  if (needsShortReport(run.plans) && blocks.join("\n\n").split("\n").length > maxLinesOnWrongCluster) {
    const lines = listShortFindings(run.plans, groups, ({ plan, finding }) => formatLocation(run, plan, finding));
    blocks.splice(0, blocks.length, lines.map(sanitizeLine).join("\n"));
  }
  return `${[...blocks, ...printChangedFiles(run), summary].join("\n\n")}\n`;
}

/** Sorts failures first, then data loss, then other warnings. */
function rankByHarm(findings: readonly PlanFinding[]): number {
  return findings.reduce(
    (rank, { severity, dataLoss }) =>
      Math.min(rank, severity === "error" ? 0 : dataLoss ? 1 : severity === "warning" ? 2 : 3),
    3,
  );
}

function formatServerAnswer(object: PlannedObject["object"], heading: string, lines: readonly string[]): string {
  return [`${formatObjectKey(object)}: ${heading}`, ...lines.map((line) => `  ${line}`)].map(sanitizeLine).join("\n");
}

export function summarizeRun(run: PlanRun): string {
  return formatSummary(run, createTextStyles(false));
}

/** Says "no findings" only if there are objects, none fails and all were checked. */
function formatSummary(run: PlanRun, styles: TextStyles): string {
  const { files, errors, warnings, information } = countRunTotals(run);
  const { counts, isConclusive } = getRunVerdict(run);
  const objectCount = countObjects(run.plans);
  const hookCount = countHooksToRun(run.plans);
  const outcome = [
    formatActionCounts({ ...counts, fail: 0, outOfScope: 0 }) + formatNotCheckedReasons(run.plans),
    describeOpenChanges(run.plans, run.changedFiles),
    describeDeferredChanges(run.plans),
    hookCount > 0 ? `${formatCount(hookCount, "hook")} to run` : "",
    describeOutOfScope(run.plans) ?? "",
  ]
    .filter(Boolean)
    .join(", ");
  const findingCounts: string[] = [];
  if (errors > 0) findingCounts.push(styles.severity("error", formatCount(errors, "error")));
  if (warnings > 0) findingCounts.push(styles.severity("warning", formatCount(warnings, "warning")));
  if (information > 0) findingCounts.push(styles.severity("information", formatCount(information, "note")));
  const findingsText = [...findingCounts, ...describeDryRuns(run.plans)].join(", ");
  const joinNonEmpty = (separator: string, ...parts: readonly string[]): string =>
    parts.filter((part) => part !== "").join(separator);
  if (counts.fail > 0)
    return joinNonEmpty(
      ": ",
      describeFailures(run.plans, (count) => (objectCount === 1 ? "" : `${count} of ${objectCount} objects`)),
      joinNonEmpty("; ", findingsText, outcome),
    );
  const noFindingsText = isConclusive ? "no findings" : "";
  const extent = run.hasOnlyAffectedUnits ? "checked for this change" : `in ${formatCount(files, "file")}`;
  return `${formatCount(objectCount, "object")} ${extent}: ${joinNonEmpty("; ", outcome, findingsText || noFindingsText) || "nothing was checked"}`;
}

/**
 * Says what fails: "Apply will fail for 1 overlay and 2 of 14 objects". `formatObjects` words the number of
 * failing objects.
 */
export function describeFailures(plans: readonly Plan[], formatObjects: (count: number) => string): string {
  const failingUnits = plans.filter(willUnitFail).map(({ unit }) => unit);
  const unitCount = failingUnits.length;
  const objectCount = getVerdict(plans).counts.fail - unitCount;
  const totalCount = plans.filter(
    ({ objects, findings, gaps }) => objects.length + findings.length + gaps.length > 0,
  ).length;
  if (unitCount === 1 && totalCount === 1) return "Apply will fail";
  const subjects = [
    unitCount > 0 && formatUnitCounts(failingUnits),
    objectCount > 0 && formatObjects(objectCount),
  ].filter(Boolean);
  return subjects.length === 0 ? "Apply will fail" : `Apply will fail for ${subjects.join(" and ")}`;
}

/** Summarizes failed and missing dry runs, such as "2 refused by the server" or "1 without a dry run". */
function describeDryRuns(plans: readonly Plan[]): readonly string[] {
  const dryRunReports = listSentObjects(plans).flatMap(({ verified }) => verified ?? []);
  const describeCount = (acceptance: boolean | undefined, label: string): readonly string[] => {
    const count = dryRunReports.filter(({ accepted }) => accepted === acceptance).length;
    return count === 0 ? [] : [`${count} ${label}`];
  };
  return [...describeCount(false, "refused by the server"), ...describeCount(undefined, "without a dry run")];
}

/** Lists the reasons for "not checked", unless the summary line has the only one. */
function listReasonLines(plans: readonly Plan[]): readonly string[] {
  const groups = [...groupBy(listReasonsNotChecked(plans), (reason) => reason)];
  return groups.length < 2
    ? []
    : groups.map(([reason, { length }]) => sanitizeLine(`${length} not checked: ${reason}`));
}

/** Shows only the most common reason for "not checked", and counts the others. */
function formatNotCheckedReasons(plans: readonly Plan[]): string {
  const reasons = listReasonsNotChecked(plans);
  const { text, count } = findMostCommonString(reasons);
  const otherReasonCount = reasons.length - count;
  const reason = plans.flatMap(({ gaps }) => gaps).find((gap) => gap.reason === text)?.shortReason ?? text;
  return count === 0
    ? ""
    : sanitizeLine(` (${reason}${otherReasonCount === 0 ? "" : `; ${otherReasonCount} for other reasons`})`);
}
