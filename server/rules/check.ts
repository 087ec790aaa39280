/**
 * Runs the rules on one object, locates their findings in the text, and applies the user's severities and suppressions.
 * Invariants: only documents that parse have findings, in text order; a field has one finding, the first error or else that of the rule
 * listed first.
 */

import { type FieldPath, fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { locate } from "../../shared/manifest/locate.ts";
import type { FieldLocation, Range } from "../../shared/manifest/model.ts";
import { composeMessage, type Finding, type Statement } from "../../shared/ownership/finding.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { findVersionCaveat } from "../../shared/ownership/outcome.ts";
import { listSnapshotsPerApplier } from "../../shared/ownership/possibleAppliers.ts";
import { predict } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { qualifyFinding } from "../../shared/ownership/unknownInputs.ts";
import type { Rule, RuleFinding } from "./rule.ts";
import { rules } from "./rules.ts";

/** Runs all rules on one object and returns their findings. Memoized, since simulating a fix compares with them. */
export const check: (snapshot: Snapshot) => readonly Finding[] = memoize((snapshot) => {
  if (snapshot.document.kind !== "objects") return [];
  const findings = new Map([...findCommonFindings(snapshot), ...runRules(snapshot)]);
  return [...findings.values()].sort((a, b) => a.range.start - b.range.start);
});

/** Whether a rule reports an error or a warning that the apply fails, before the user's levels and ignores are applied. */
export function reportsFailure(snapshot: Snapshot): boolean {
  const reports: RuleFinding[] = [];
  for (const rule of rules)
    rule.check(snapshot, predict(snapshot), (reported) =>
      reports.push({ ...(rule.severity === "error" && { severity: "error" }), ...reported }),
    );
  return (
    reports.some(({ severity, verdict }) => severity === "error" || verdict === "fails" || verdict === "failsServerSide") ||
    listSnapshotsPerApplier(snapshot).some(reportsFailure)
  );
}

/** Where the applier is undecided, the findings that hold for every possible one. */
function findCommonFindings(snapshot: Snapshot): readonly (readonly [string, Finding])[] {
  const [first = [], ...others] = listSnapshotsPerApplier(snapshot).map(runRules);
  return [...first].filter(([key, { code, verdict }]) =>
    others.every((other) => other.get(key)?.code === code && other.get(key)?.verdict === verdict),
  );
}

/** Runs the enabled rules. The findings are keyed by field, so that each field keeps only one. */
function runRules(snapshot: Snapshot): ReadonlyMap<string, Finding> {
  const prediction = predict(snapshot);
  const findings = new Map<string, Finding>();
  const config = { levels: snapshot.levels, ignores: snapshot.ignores, text: snapshot.document.text };
  for (const rule of rules) {
    const { code } = rule;
    if ((snapshot.levels[code] ?? rule.severity) === "off") continue;
    rule.check(snapshot, prediction, (reported) => {
      const position = findDiagnosticRange(snapshot, reported);
      const field = printPath(reported.path);
      // Findings about the whole object are keyed by rule, so they do not displace each other.
      const key = field === ".kind" ? code : `${position.ordinal} ${field}`;
      const earlier = findings.get(key);
      if (earlier?.severity === "error") return;
      const qualified = qualifyFinding(
        snapshot,
        { ...reported, ...position, ...qualifyByVersion(snapshot, rule, reported) },
        rule.severity,
      );
      const finding = qualified && createTextFinding(config, rule, qualified);
      if (finding !== undefined && (earlier === undefined || finding.severity === "error")) findings.set(key, finding);
    });
  }
  return findings;
}

/** A failure that depends on the deployer's version is a warning. */
function qualifyByVersion(snapshot: Snapshot, rule: Rule, { severity, detail }: RuleFinding): Partial<Finding> {
  const caveat = (severity ?? rule.severity) === "error" ? findVersionCaveat(snapshot) : undefined;
  return caveat === undefined ? {} : { severity: "warning", detail: `${detail} (${caveat})` };
}

/** The user's severities and suppressions, with the text that may contain ignore comments. */
interface RuleConfig extends Pick<Snapshot, "levels" | "ignores"> {
  readonly text: string;
}

/** Builds a finding at a text range with the configured severity; undefined if it is suppressed. */
export function createTextFinding(
  config: RuleConfig,
  { code, severity: defaultSeverity }: Rule,
  reported: Partial<Finding> & Statement & Pick<Finding, "path" | "range">,
): Finding | undefined {
  const severity = config.levels[code] ?? reported.severity ?? defaultSeverity;
  if (severity === "off" || isIgnored(config, code, printPath(reported.path), reported.range)) return undefined;
  return { ...defaults, ...reported, code, severity, message: composeMessage(reported) };
}

/** Defaults for the properties that a rule omits from a finding. */
const defaults = { ordinal: 0, related: [], managers: [], certainty: { kind: "certain" } } as const;

/**
 * The diagnostic's range: the field's key, a list item's first line, or the key of an absent field's nearest ancestor. A value that comes
 * from a YAML anchor is marked where it is used, and the anchor is named as related.
 */
function findDiagnosticRange(snapshot: Snapshot, reported: RuleFinding): Pick<Finding, "range" | "ordinal" | "related"> {
  const { document, object } = snapshot;
  if (reported.range !== undefined) return { range: reported.range, ordinal: reported.ordinal ?? 0, related: [] };
  const related = (reported.related ?? []).flatMap(({ path, ordinal, message }) => {
    const location = locateField(snapshot, path, ordinal);
    return location === undefined ? [] : [{ message, range: selectKeyRange(document.text, location) }];
  });
  const location = locateField(snapshot, reported.path, reported.ordinal) ?? locateNearestAncestor(snapshot, reported.path);
  if (location === undefined) return { range: clipToFirstLine(document.text, object.range), ordinal: 0, related };
  if (location.anchor !== undefined) {
    related.unshift({ message: "the value stands here, at its anchor", range: clipToFirstLine(document.text, location.anchor) });
  }
  return { range: selectKeyRange(document.text, location), ordinal: location.ordinal, related };
}

function locateNearestAncestor(snapshot: Snapshot, path: FieldPath): FieldLocation | undefined {
  for (let length = path.length - 1; length > 0; length--) {
    const location = locateField(snapshot, path.slice(0, length));
    if (location !== undefined) return location;
  }
  return undefined;
}

/** Locates a field. With several occurrences, picks the one with this ordinal, or else the effective one. */
function locateField({ object, kind }: Snapshot, path: FieldPath, ordinal?: number): FieldLocation | undefined {
  const locations = locate(object, path, kind.type);
  const match = locations.find((location) => location.ordinal === ordinal) ?? locations.find((location) => location.effective);
  const [data, ...rest] = path;
  if (match !== undefined || object.kind !== "Secret" || data?.kind !== "field" || data.name !== "data") return match;
  // A key of a Secret's data may be written in stringData.
  return locate(object, [...fieldPath("stringData"), ...rest], kind.type).find((location) => location.effective);
}

function selectKeyRange(text: string, { key, value }: FieldLocation): Range {
  return key ?? clipToFirstLine(text, value);
}

function clipToFirstLine(text: string, { start, end }: Range): Range {
  const lineEnd = text.slice(start, end).search(/[\r\n]/);
  return { start, end: lineEnd < 0 ? end : start + lineEnd };
}

/** Whether the user ignores this rule here: in `.field-ownership.yaml`, or by a comment at the end of the line or above it. */
function isIgnored({ text, ignores }: RuleConfig, code: string, field: string, range: Range): boolean {
  if (ignores.some((ignore) => ignore.code === code && (ignore.field === undefined || ignore.field === field))) return true;
  return text.includes("field-ownership-ignore:") && readIgnoreComments(text, range.start).includes(code);
}

/** Reads the rule codes of `# field-ownership-ignore: CODE reason` comments on or above this line. The reason is required. */
function readIgnoreComments(text: string, offset: number): readonly string[] {
  let start = lineStart(text, offset);
  const end = text.indexOf("\n", offset);
  const lines = [text.slice(start, end < 0 ? undefined : end)];
  while (start > 0 && lines.length < maxLines) {
    const above = text.slice(lineStart(text, start - 1), start);
    if (!above.trimStart().startsWith("#")) break;
    lines.push(above);
    start -= above.length;
  }
  return lines.flatMap((line) => /#\s*field-ownership-ignore:\s*([a-z0-9.-]+)\s+\S/.exec(line)?.[1] ?? []);
}

/** The maximum number of comment lines scanned above a field. */
const maxLines = 50;

function lineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;
}
