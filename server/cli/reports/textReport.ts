/** The text report of `check`: `file:line:column: severity: message [code]`, a code frame, notes and a summary line. */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import {
  type AdvisedCommand,
  composeFindingHeadline,
  describeAdvisedCommand,
  describeCommandOrPreview,
  type Severity,
} from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { findMostCommonString, formatCount } from "../../../shared/util/text.ts";
import { namespaceMissing, unknownKind } from "../../checks/rules/public.ts";
import type { SourceLocation } from "../../repository/deployers/public.ts";
import {
  countMatching,
  countObjects,
  describeDeferredChanges,
  describeOpenChanges,
  describeOutOfScope,
  describeUnit,
  type FindingOccurrence,
  foldProblems,
  formatActionCounts,
  getSubject,
  isDeferred,
  listReasonsNotChecked,
  listSentObjects,
  listVerdictLines,
  selectUncountedFiles,
  summarize,
  willUnitFail,
} from "../../unit/plan/public.ts";
import type { Plan, PlanFinding, PlannedObject } from "../../unit/types/public.ts";
import { countRunTotals, type PlanRun } from "../model.ts";
import { formatCodeFrame } from "../terminal/codeFrame.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { type Style, styleText } from "../terminal/styles.ts";
import { printChangedFiles } from "./changedFiles.ts";
import { type FindingGroup, groupFindingsByCause } from "./findingGroups.ts";
import { listShortFindings, needsShortReport } from "./wrongCluster.ts";

/** How many repeats of the same finding are listed. The JSON report lists all. */
const maxListedRepeatFindings = 10;
/**
 * The codes whose repeated findings are counted instead of listed. One action, such as creating the missing namespace,
 * fixes such a finding for all of its objects.
 */
const countedCodes: ReadonlySet<string> = new Set([unknownKind.code, namespaceMissing.code]);
/** A longer report is cut short if the cluster may be the wrong one. */
const maxLinesOnWrongCluster = 14;
/** A longer command would bury the findings around it. */
const maxPrintedCommandLength = 400;

/**
 * Formats each object's findings, followed by the API server's response for it. Identical findings are printed once,
 * and hints are omitted.
 */
export function printTextReport(run: PlanRun, useColor: boolean, printsFullCommands = false): string {
  const styles = createTextStyles(useColor);
  const plans = foldProblems(run.plans, "terminal");
  const groups = groupFindingsByCause(plans);
  const groupsByFirstFinding = new Map(groups.map((group) => [group[0].finding, group]));
  const printedServerMessages = new Set<string>();
  const describeCommand = createCommandDescriber(printsFullCommands);
  const formatFindings = (findings: readonly PlanFinding[]): string[] =>
    findings.flatMap((finding) => {
      const group = groupsByFirstFinding.get(finding);
      return group === undefined ? [] : formatFindingGroup(run, group, styles, describeCommand);
    });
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
    const findingBlocks = formatFindings(findings);
    blocks.push(...findingBlocks);
    if (object === undefined) continue;
    if (serverMessage !== undefined && (findingBlocks.length > 0 || !printedServerMessages.has(serverMessage))) {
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
  const summary = [...listVerdictLines(run.plans).map(sanitizeLine), formatSummary(run, styles)].join("\n");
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

/** One command may settle many findings, so each is printed once. */
function createCommandDescriber(printsFullCommands: boolean): (command: AdvisedCommand) => string {
  const printedLines = new Set<string>();
  return (command) => {
    const { line, purpose, previewLine } = command;
    if (!printsFullCommands && previewLine !== undefined) return describeCommandOrPreview(command);
    if (!printsFullCommands && line.length > maxPrintedCommandLength)
      return `To ${purpose}, run the command that --full-commands prints here`;
    if (printedLines.has(line)) return `To ${purpose}, run the command above`;
    printedLines.add(line);
    return describeAdvisedCommand(command);
  };
}

function formatFindingGroup(
  run: PlanRun,
  [{ plan, finding }, ...repeats]: FindingGroup,
  styles: TextStyles,
  describeCommand: (command: AdvisedCommand) => string,
): string {
  const { code, severity, advice, command, file, range } = finding;
  const commandHelp = command && describeCommand(command);
  const prefix = `${styles.strong(`${formatLocation(run, plan, finding)}:`)} ${styles.severity(severity, `${severity}:`)}`;
  const object = getSubject(finding);
  const listedCount = countedCodes.has(code) ? 0 : maxListedRepeatFindings;
  const formatRepeat = (repeat: FindingOccurrence): string => {
    const unitSuffix =
      repeat.plan === plan || repeat.finding.unitName === undefined ? "" : ` of ${describeUnit(repeat.plan)}`;
    const repeatedObject = getSubject(repeat.finding);
    const subject =
      repeatedObject === undefined ? describeUnit(repeat.plan) : formatObjectKey(repeatedObject) + unitSuffix;
    return `${formatLocation(run, repeat.plan, repeat.finding)}: note: the same for ${sanitizeLine(subject)}`;
  };
  const lines = [
    `${prefix} ${styles.strong(sanitizeLine(composeFindingHeadline(finding)))} ${styles.faint(`[${code}]`)}`,
  ];
  if (object !== undefined)
    lines.push(styles.faint(`  ${sanitizeLine(`${formatObjectKey(object)} ${printPath(finding.path)}`)}`));
  if (plan.environment !== undefined) lines.push(styles.faint(`  in ${sanitizeLine(plan.environment)}`));
  const frameStyle = { gutter: styles.faint, squiggle: (text: string) => styles.severity(severity, text) };
  lines.push(...formatCodeFrame(plan.texts.redactedLines(file), range, frameStyle));
  for (const help of [advice, commandHelp])
    if (help !== undefined) lines.push(`  ${styles.strong("help:")} ${sanitizeLine(help)}`);
  for (const note of finding.related)
    lines.push(`${formatLocation(run, plan, note)}: note: ${sanitizeLine(note.message)}`);
  lines.push(...repeats.slice(0, listedCount).map(formatRepeat));
  if (repeats.length > listedCount) lines.push(`  and for ${repeats.length - listedCount} more; -o json lists all`);
  return lines.join("\n");
}

function formatLocation({ getFileName }: PlanRun, { texts }: Plan, { file, range }: SourceLocation): string {
  const { line, column } = texts.positionAt(file, range.start);
  return `${sanitizeLine(getFileName(file))}:${line + 1}:${column + 1}`;
}

export function summarizeRun(run: PlanRun): string {
  return formatSummary(run, createTextStyles(false));
}

/** Says "no findings" only if there are objects, none fails and all were checked. */
function formatSummary(run: PlanRun, styles: TextStyles): string {
  const { files, errors, warnings, information } = countRunTotals(run);
  const { counts, isConclusive } = summarize(run.plans);
  const objectCount = countObjects(run.plans);
  const hookCount = countMatching(
    run.plans,
    (object) =>
      object.hook?.isCounted === false &&
      !isDeferred(object) &&
      (object.action !== "unchanged" || object.hook.runsAgain === true),
  );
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
  const noFindingsText =
    isConclusive && run.isComplete && selectUncountedFiles(run.changedFiles).length === 0 ? "no findings" : "";
  const extent = run.hasOnlyAffectedUnits ? "the affected apply units" : formatCount(files, "file");
  return `${formatCount(objectCount, "object")} in ${extent}: ${joinNonEmpty("; ", outcome, findingsText || noFindingsText) || "nothing was checked"}`;
}

/**
 * Says what fails: "Apply will fail for 1 of 3 apply units and 2 of 14 objects". `formatObjects` words the number of
 * failing objects.
 */
export function describeFailures(plans: readonly Plan[], formatObjects: (count: number) => string): string {
  const unitCount = plans.filter(willUnitFail).length;
  const objectCount = summarize(plans).counts.fail - unitCount;
  const totalCount = plans.filter(
    ({ objects, findings, gaps }) => objects.length + findings.length + gaps.length > 0,
  ).length;
  if (unitCount === 1 && totalCount === 1) return "Apply will fail";
  const subjects = [
    unitCount > 0 && `${unitCount} of ${totalCount} apply units`,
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

type TextStyles = ReturnType<typeof createTextStyles>;

/** The text styles of the report. With colour off, each method returns its text unchanged. */
function createTextStyles(useColor: boolean) {
  const style = (format: Style, text: string): string => (useColor ? styleText(format, text) : text);
  return {
    strong: (text: string) => style("bold", text),
    faint: (text: string) => style("dim", text),
    severity: (severity: Severity, text: string) => style("bold", style(colorsBySeverity[severity], text)),
  };
}

const colorsBySeverity = { error: "red", warning: "yellow", information: "blue", hint: "cyan" } as const;
