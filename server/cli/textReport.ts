/** The text report of `check`: `file:line:column: severity: message [code]`, a code frame, notes and a summary line. */
import { styleText } from "node:util";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import type { Severity } from "../../shared/ownership/finding.ts";
import { composeHeadline } from "../../shared/ownership/finding.ts";
import { findMostCommon, formatCount, formatObjectKey } from "../../shared/ownership/words.ts";
import { groupBy } from "../common/groupBy.ts";
import type { SourceLocation } from "../deployers/applyUnit.ts";
import type { Plan, PlannedFinding, PlannedObject } from "../model/plan.ts";
import { countActions, describeActions, listFindings, listReasonsNotChecked, listSentObjects } from "../plan/summary.ts";
import { formatCodeFrame } from "./codeFrame.ts";
import { countRun, type PlanRun } from "./model.ts";
import { sanitizeLine } from "./printable.ts";

interface Occurrence {
  readonly plan: Plan;
  readonly finding: PlannedFinding;
}

/** How many further occurrences of a finding are listed; JSON has all. */
const maxRepeats = 10;

/** Each object's findings, then the API server's answer to it. Equal findings are printed once, and hints not at all. */
export function printTextReport(run: PlanRun, colored: boolean): string {
  const paint = createPaint(colored);
  const shown = run.plans.flatMap((plan) =>
    listFindings([plan]).flatMap((finding) => (finding.severity === "hint" ? [] : { plan, finding })),
  );
  const groups = groupBy(shown, ({ finding: { code, severity, verdict, detail, advice } }) =>
    [code, severity, verdict, detail, advice].join("\n"),
  );
  const byFirst = new Map([...groups.values()].map((group) => [group[0].finding, group]));
  const answers = new Set<string>();
  const blocks: string[] = [];
  const planned = run.plans.flatMap(({ unit, objects }) => objects.map((one) => ({ ...one, tool: unit.tool })));
  for (const { findings, object, serverMessage, verified, tool } of planned) {
    const own = findings.flatMap((finding) => {
      const group = byFirst.get(finding);
      return group === undefined ? [] : formatGroup(run, group, paint);
    });
    blocks.push(...own);
    if (serverMessage !== undefined && (own.length > 0 || !answers.has(serverMessage))) {
      answers.add(serverMessage);
      blocks.push(formatAnswer(object, `${tool === "kubectl" ? tool : "the API server"} will answer:`, serverMessage.split("\n")));
    }
    if (verified !== undefined) blocks.push(formatAnswer(object, verified.summary, verified.details));
  }
  return `${[...blocks, formatSummary(run, paint)].join("\n\n")}\n`;
}

function formatAnswer(object: PlannedObject["object"], head: string, lines: readonly string[]): string {
  return [`${formatObjectKey(object)}: ${head}`, ...lines.map((line) => `  ${line}`)].map(sanitizeLine).join("\n");
}

function formatGroup(run: PlanRun, [{ plan, finding }, ...repeats]: readonly [Occurrence, ...Occurrence[]], paint: Paint): string {
  const { code, severity, advice, file, range } = finding;
  const head = `${paint.strong(`${formatLocation(run, plan, finding)}:`)} ${paint.severity(severity, `${severity}:`)}`;
  const formatRepeat = (other: Occurrence): string => {
    const unit = other.plan === plan || other.finding.unitName === undefined ? "" : ` of ${other.finding.unitName}`;
    return `${formatLocation(run, other.plan, other.finding)}: note: the same for ${sanitizeLine(formatObjectKey(other.finding.object) + unit)}`;
  };
  return [
    `${head} ${paint.strong(sanitizeLine(composeHeadline(finding)))} ${paint.faint(`[${code}]`)}`,
    paint.faint(`  ${sanitizeLine(`${formatObjectKey(finding.object)} ${printPath(finding.path)}`)}`),
    ...formatCodeFrame(plan.texts.redactedLines(file), range, { gutter: paint.faint, squiggle: (text) => paint.severity(severity, text) }),
    ...(advice === undefined ? [] : [`  ${paint.strong("help:")} ${sanitizeLine(advice)}`]),
    ...finding.related.map((note) => `${formatLocation(run, plan, note)}: note: ${sanitizeLine(note.message)}`),
    ...repeats.slice(0, maxRepeats).map(formatRepeat),
    ...(repeats.length > maxRepeats ? [`  and for ${repeats.length - maxRepeats} more; -o json lists all`] : []),
  ].join("\n");
}

function formatLocation({ getFileName }: PlanRun, { texts }: Plan, { file, range }: SourceLocation): string {
  const { line, column } = texts.positionAt(file, range.start);
  return `${sanitizeLine(getFileName(file))}:${line + 1}:${column + 1}`;
}

export function summarizeRun(run: PlanRun): string {
  return formatSummary(run, createPaint(false));
}

/** Says "no findings" only if there are objects, none fails and all were checked. */
function formatSummary(run: PlanRun, paint: Paint): string {
  const { files, errors, warnings, information } = countRun(run);
  const counts = countActions(run.plans);
  const total = run.plans.reduce((sum, { objects }) => sum + objects.length, 0);
  const outcome = describeActions({ ...counts, fail: 0 }) + formatReasons(run.plans);
  const findings = [
    errors > 0 ? paint.severity("error", formatCount(errors, "error")) : [],
    warnings > 0 ? paint.severity("warning", formatCount(warnings, "warning")) : [],
    information > 0 ? paint.severity("information", formatCount(information, "note")) : [],
    ...describeDryRuns(run.plans),
  ]
    .flat()
    .join(", ");
  const join = (separator: string, ...parts: readonly string[]): string => parts.filter((part) => part !== "").join(separator);
  if (counts.fail > 0)
    return join(
      ": ",
      total === 1 ? "Apply will fail" : `Apply will fail for ${counts.fail} of ${total} objects`,
      join("; ", findings, outcome),
    );
  const allClear = total > 0 && counts.notChecked === 0 && run.isComplete ? "no findings" : "";
  return `${formatCount(total, "object")} in ${formatCount(files, "file")}: ${join("; ", outcome, findings || allClear) || "nothing was checked"}`;
}

/** "2 refused by the server", "1 without a dry run" */
function describeDryRuns(plans: readonly Plan[]): readonly string[] {
  const reports = listSentObjects(plans).flatMap(({ verified }) => verified ?? []);
  const describe = (answer: boolean | undefined, label: string): readonly string[] => {
    const count = reports.filter(({ accepted }) => accepted === answer).length;
    return count === 0 ? [] : [`${count} ${label}`];
  };
  return [...describe(false, "refused by the server"), ...describe(undefined, "without a dry run")];
}

/** Shows only the most common reason for "not checked", and counts the others. */
function formatReasons(plans: readonly Plan[]): string {
  const reasons = listReasonsNotChecked(plans);
  const { text, count } = findMostCommon(reasons);
  const others = reasons.length - count;
  // A tool's error has been printed in full above.
  const reason = text.replace(/^(kubectl|kustomize|helm) says: .*/s, "$1 fails");
  return count === 0 ? "" : sanitizeLine(` (${reason}${others === 0 ? "" : `; ${others} for other reasons`})`);
}

/** Colours of the text output; without colour each returns its text. */
interface Paint {
  strong(text: string): string;
  faint(text: string): string;
  severity(severity: Severity, text: string): string;
}

function createPaint(colored: boolean): Paint {
  const style = (format: Format, text: string): string => (colored ? styleText(format, text, { validateStream: false }) : text);
  return {
    strong: (text) => style("bold", text),
    faint: (text) => style("dim", text),
    severity: (severity, text) => style(severityFormats[severity], text),
  };
}

type Format = Parameters<typeof styleText>[0];

const severityFormats: Record<Severity, Format> = {
  error: ["bold", "red"],
  warning: ["bold", "yellow"],
  information: ["bold", "blue"],
  hint: ["bold", "cyan"],
};
