/**
 * Chooses among the reports of all rules, so that each field and each row of the three-way diff has at most one
 * finding. The gravest report wins, and then that of the rule which is listed first.
 */

import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { compareSeverities, type Severity, selectGraver } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { type DiffRow, findRowsOf } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findDiagnosticRange } from "./locateFinding.ts";
import type { RuleFinding, RuleReport } from "./rule.ts";
import { advisoryRules } from "./rules.ts";
import { raiseToRows } from "./threeWayDiff/severity.ts";

/** Returns the chosen reports, keyed by their field. */
export function selectReports(snapshot: Snapshot, reports: readonly RuleReport[]): ReadonlyMap<string, RuleReport> {
  const ranked = reports
    .map((report) => ({ report, severity: rankReport(snapshot, report), yields: Number(isSecondary(report)) }))
    .sort((a, b) => compareSeverities(a.severity, b.severity) || a.yields - b.yields);
  const reportsByField = new Map<string, RuleReport>();
  const takenRows = new Set<DiffRow>();
  for (const { report: whole } of ranked) {
    // Each refusal must be cured, also if two of them involve the same live field.
    const report = getRuleSeverity(whole) === "error" ? whole : withoutRows(snapshot, whole, takenRows);
    if (report === undefined) continue;
    const key = identifyField(snapshot, report);
    const winner = reportsByField.get(key);
    if (winner === undefined) for (const row of listWholeRows(report.finding)) takenRows.add(row);
    reportsByField.set(key, winner === undefined ? report : addConsequence(winner, report.finding));
  }
  return reportsByField;
}

/**
 * Drops the reports that would bring a silenced row back under another code. A rule that warns of a harm of its own, or
 * whose severity the user has set, still speaks.
 */
export function withoutSilencedRows(
  snapshot: Snapshot,
  reports: readonly RuleReport[],
  silenced: readonly RuleFinding[],
): readonly RuleReport[] {
  const silencedRows = new Set(silenced.flatMap(listWholeRows));
  return reports.flatMap((report) =>
    report.rule.code in snapshot.levels || compareSeverities(getRuleSeverity(report), "warning") <= 0
      ? report
      : (withoutRows(snapshot, report, silencedRows) ?? []),
  );
}

function getRuleSeverity({ rule, finding }: RuleReport): Severity {
  return finding.severity ?? (rule.severity === "off" ? "hint" : rule.severity);
}

/** A report that the user has lowered keeps its rank, or its row would come back graver under another code. */
function rankReport(snapshot: Snapshot, report: RuleReport): Severity {
  const { finding } = report;
  // That a field makes the deployer recreate the object says more than what a merge would do to it.
  const severity =
    finding.rows === undefined && finding.involvedPaths !== undefined
      ? selectGraver(getRuleSeverity(report), "warning")
      : raiseToRows(snapshot, getRuleSeverity(report), finding.rows ?? []);
  const level = snapshot.levels[report.rule.code] ?? "off";
  if (level === "off") return severity;
  // A refusal that the user has lowered must not hide another one.
  return selectGraver(severity === "error" ? "warning" : severity, level);
}

/** Whether the report does not say what this apply does to its field. */
function isSecondary({ rule, finding }: RuleReport): boolean {
  return advisoryRules.includes(rule) || finding.rows?.length === 0 || finding.consequence !== undefined;
}

function identifyField(snapshot: Snapshot, { rule, finding }: RuleReport): string {
  // Findings about the whole object are keyed by rule, so they do not displace each other.
  if (finding.standsAlone || equalPaths(finding.path, fieldPath("kind"))) return `${rule.code} ${finding.ordinal ?? 0}`;
  return `${findDiagnosticRange(snapshot, finding).ordinal} ${printPath(finding.path)}`;
}

/** A finding about one field inside an atomic value leaves that value's other fields to other findings. */
function listWholeRows({ path, rows = [] }: RuleFinding): readonly DiffRow[] {
  return rows.filter((row) => path.length <= row.path.length || !isAtOrBelow(path, row.path));
}

/** Narrows a report to its fields that have none of these rows. Undefined if there is no such field. */
function withoutRows(snapshot: Snapshot, report: RuleReport, taken: ReadonlySet<DiffRow>): RuleReport | undefined {
  const { rule, finding } = report;
  if (finding.rows === undefined || !listWholeRows(finding).some((row) => taken.has(row))) return report;
  const listRows = (path: FieldPath): readonly DiffRow[] => findRowsOf(snapshot, [{ path }]);
  const fields = finding.fields?.filter((path) => !listRows(path).some((row) => taken.has(row))) ?? [];
  const [path] = fields;
  return path && { rule, finding: { ...finding, path, fields, rows: fields.flatMap(listRows) } };
}

function addConsequence(report: RuleReport, { consequence }: RuleFinding): RuleReport {
  if (consequence === undefined || getRuleSeverity(report) === "error") return report;
  const { rule, finding } = report;
  const extend = (text: string): string => `${text}, so ${consequence}`;
  const briefDetail = finding.briefDetail && extend(finding.briefDetail);
  return { rule, finding: { ...finding, detail: extend(finding.detail), briefDetail } };
}
