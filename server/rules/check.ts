/**
 * Runs the rules on one object, locates their findings in the text, and applies the user's severities and suppressions.
 * Invariants: only documents that parse have findings, and findings are in text order. A field has at most one finding: the first error, or
 * else the finding of the rule listed first, which a later one may extend by its `consequence`.
 */

import { memoize } from "../../shared/fieldpath/collections.ts";
import { type FieldPath, fieldPath } from "../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { findFieldLocations } from "../../shared/manifest/locate.ts";
import { clipToFirstLine, type FieldLocation, type Range } from "../../shared/manifest/model.ts";
import { listSnapshotsPerApplier } from "../../shared/ownership/appliers/inferApplier.ts";
import { composeFindingMessage, type Finding, type FindingStatement } from "../../shared/ownership/finding.ts";
import { findDeployerVersionCaveat, findPendingCrdCaveat, pendingCrdAdvice } from "../../shared/ownership/outcome.ts";
import { predict } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { softenFindingForUnknownInputs } from "../../shared/ownership/unknownInputs.ts";
import { getDecisiveSnapshot } from "../../shared/ownership/writes/decisiveWrite.ts";
import { failsDriftCheck, hasCorrectedDrift } from "../../shared/ownership/writes/driftCorrection.ts";
import { findCommandHarm } from "./commands/harm.ts";
import { applyFails } from "./deployment/applyFails.ts";
import type { Rule, RuleFinding, UnitRule } from "./rule.ts";
import { rules } from "./rules.ts";

/** A finding whose message is not composed yet. */
type Draft = Omit<Finding, "message">;

/**
 * Runs all rules on one object and returns their findings. Memoized, because each fix simulation compares its result with these findings.
 */
export const checkSnapshot: (snapshot: Snapshot) => readonly Finding[] = memoize((snapshot) => {
  if (snapshot.document.kind !== "objects") return [];
  if (getDecisiveSnapshot(snapshot) !== snapshot) return checkSnapshot(getDecisiveSnapshot(snapshot));
  const findingsByField = new Map([...findFindingsForEveryManager(snapshot), ...runRules(snapshot)]);
  const findings = [...findingsByField.values()];
  return [...findings, ...reportUnexplainedFailure(snapshot, findings)]
    .map((draft) => toFinding(deferIfPaused(snapshot, draft), snapshot))
    .sort((a, b) => a.range.start - b.range.start);
});

const specificRules = rules.filter((rule) => rule !== applyFails);

/** Gives a predicted failure a finding if it has none, unless the user has suppressed the one that explains it. */
function reportUnexplainedFailure(snapshot: Snapshot, findings: readonly Draft[]): readonly Draft[] {
  if (findings.some(reportsFailure)) return [];
  const failures = [...runRules(snapshot, [applyFails]).values()];
  if (failures.length === 0) return [];
  const snapshotsPerApplier = listSnapshotsPerApplier(snapshot);
  const isSuppressed =
    snapshotsPerApplier.length === 0
      ? doesAnyRuleReportFailure(snapshot)
      : !snapshotsPerApplier.every((applierSnapshot) => checkSnapshot(applierSnapshot).some(reportsFailure));
  return isSuppressed ? [] : failures;
}

function reportsFailure({ severity, verdict }: Pick<RuleFinding, "severity" | "verdict">): boolean {
  return severity === "error" || verdict === "fails" || verdict === "failsServerSide";
}

/** Whether any rule reports an error or predicts that the apply fails, regardless of the user's severities and suppressions. */
export function doesAnyRuleReportFailure(snapshot: Snapshot): boolean {
  if (getDecisiveSnapshot(snapshot) !== snapshot) return doesAnyRuleReportFailure(getDecisiveSnapshot(snapshot));
  const ruleFindings: RuleFinding[] = [];
  for (const rule of specificRules)
    rule.check(snapshot, predict(snapshot), (ruleFinding) =>
      ruleFindings.push({ ...(rule.severity === "error" && { severity: "error" }), ...ruleFinding }),
    );
  return ruleFindings.some(reportsFailure) || listSnapshotsPerApplier(snapshot).some(doesAnyRuleReportFailure);
}

/** If the field manager is undecided, returns the findings that all candidate managers have in common. */
function findFindingsForEveryManager(snapshot: Snapshot): readonly (readonly [string, Draft])[] {
  const [firstApplierFindings = [], ...otherApplierFindings] = listSnapshotsPerApplier(snapshot).map((applierSnapshot) =>
    runRules(applierSnapshot),
  );
  return [...firstApplierFindings].filter(([key, { code, verdict }]) =>
    otherApplierFindings.every((otherFindings) => otherFindings.get(key)?.code === code && otherFindings.get(key)?.verdict === verdict),
  );
}

/** Runs the enabled rules. The findings are keyed by field, so that each field keeps only one. */
function runRules(snapshot: Snapshot, rulesToRun: readonly Rule[] = specificRules): ReadonlyMap<string, Draft> {
  const prediction = predict(snapshot);
  const findingsByField = new Map<string, Draft>();
  const config = { levels: snapshot.levels, ignores: snapshot.ignores, text: snapshot.document.text };
  for (const rule of rulesToRun) {
    const { code } = rule;
    if ((snapshot.levels[code] ?? rule.severity) === "off") continue;
    rule.check(snapshot, prediction, (ruleFinding) => {
      const position = findDiagnosticRange(snapshot, ruleFinding);
      const pathText = printPath(ruleFinding.path);
      // Findings about the whole object are keyed by rule, so they do not displace each other.
      const key = pathText === ".kind" ? `${code} ${ruleFinding.ordinal ?? 0}` : `${position.ordinal} ${pathText}`;
      const existingFinding = findingsByField.get(key);
      if (existingFinding?.severity === "error") return;
      const qualifiedFinding = softenFindingForUnknownInputs(
        snapshot,
        { ...ruleFinding, ...position, ...downgradeIfVersionDependent(snapshot, rule, ruleFinding) },
        rule.severity,
      );
      const finding = qualifiedFinding && draftUnlessSuppressed(config, rule, qualifiedFinding);
      if (finding === undefined) return;
      const { consequence } = ruleFinding;
      if (consequence !== undefined && existingFinding?.severity === "warning" && finding.severity !== "error")
        findingsByField.set(key, { ...existingFinding, detail: `${existingFinding.detail}, so ${consequence}` });
      else if (existingFinding === undefined || finding.severity === "error" || consequence !== undefined)
        findingsByField.set(key, finding);
    });
  }
  return findingsByField;
}

/** While the deployer starts nothing, a finding is about a later apply, and nothing fails now. */
function deferIfPaused(snapshot: Snapshot, finding: Draft): Draft {
  const { policy, levels } = snapshot;
  if (policy?.pauseReason === undefined || policy.pauseReason === "manual sync") return finding;
  const isError = finding.severity === "error";
  // Drift correction writes without an upgrade.
  if (isError ? failsDriftCheck(snapshot) : hasCorrectedDrift(snapshot)) return finding;
  return { ...finding, isDeferred: true, ...(isError && !(finding.code in levels) && { severity: "warning" }) };
}

/** Downgrades an error to a warning if the failure depends on the version of the deployer or of the object's CRD. */
function downgradeIfVersionDependent(snapshot: Snapshot, rule: Rule, { severity, detail }: RuleFinding): Partial<Finding> {
  if ((severity ?? rule.severity) !== "error") return {};
  const crdCaveat = findPendingCrdCaveat(snapshot);
  if (crdCaveat !== undefined)
    return {
      severity: "warning",
      verdict: "possiblyFails",
      detail: `${detail} (${crdCaveat})`,
      advice: pendingCrdAdvice,
      adviceWithoutForce: undefined,
      command: undefined,
    };
  const caveat = findDeployerVersionCaveat(snapshot);
  return caveat === undefined ? {} : { severity: "warning", detail: `${detail} (${caveat})` };
}

/** The user's severities and suppressions, with the text that may contain ignore comments. */
interface RuleConfig extends Pick<Snapshot, "levels" | "ignores"> {
  readonly text: string;
}

type PartialFinding = Partial<Draft> & FindingStatement & Pick<Finding, "path" | "range">;

/** Builds a finding at a text range with the configured severity; undefined if it is suppressed. */
export function createFindingUnlessSuppressed(config: RuleConfig, rule: UnitRule, partialFinding: PartialFinding): Finding | undefined {
  const draft = draftUnlessSuppressed(config, rule, partialFinding);
  return draft && toFinding(draft);
}

/** Every finding passes through here, so no command reaches the user without its simulation. */
function toFinding(draft: Draft, snapshot?: Snapshot): Finding {
  const safeDraft = withoutHarmfulCommand(draft, snapshot);
  return { ...safeDraft, message: composeFindingMessage(safeDraft) };
}

function withoutHarmfulCommand(draft: Draft, snapshot: Snapshot | undefined): Draft {
  const harm = draft.command && findCommandHarm(draft.command.effect, snapshot);
  if (harm === undefined) return draft;
  return {
    ...draft,
    command: undefined,
    advice: [draft.advice ?? [], `No command is offered, because it would ${harm}`].flat().join(". "),
  };
}

function draftUnlessSuppressed(config: RuleConfig, rule: UnitRule, partialFinding: PartialFinding): Draft | undefined {
  const { code } = rule;
  const severity = config.levels[code] ?? partialFinding.severity ?? rule.severity;
  if (severity === "off" || isFindingSuppressed(config, code, printPath(partialFinding.path), partialFinding.range)) return undefined;
  const dataLoss = partialFinding.verdict === "losesData" && { dataLoss: true };
  return { ...findingDefaults, ...partialFinding, ...dataLoss, code, severity };
}

/** Defaults for the properties that a rule omits from a finding. */
const findingDefaults = { ordinal: 0, related: [], managers: [], certainty: { kind: "certain" } } as const;

/**
 * Finds the diagnostic's range: the field's key, a list item's first line, or the key of an absent field's nearest ancestor. A value from a
 * YAML anchor is marked at the alias, and the anchor becomes a related location.
 */
function findDiagnosticRange(snapshot: Snapshot, ruleFinding: RuleFinding): Pick<Finding, "range" | "ordinal" | "related"> {
  const { document, object } = snapshot;
  if (ruleFinding.range !== undefined) return { range: ruleFinding.range, ordinal: ruleFinding.ordinal ?? 0, related: [] };
  const related = (ruleFinding.related ?? []).flatMap(({ path, ordinal, message }) => {
    const location = locateField(snapshot, path, ordinal);
    return location === undefined ? [] : [{ message, range: selectKeyRange(document.text, location) }];
  });
  const location = locateField(snapshot, ruleFinding.path, ruleFinding.ordinal) ?? locateNearestAncestor(snapshot, ruleFinding.path);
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

/** Locates a field in the text. If it occurs several times, picks the occurrence with this ordinal, or else the one that takes effect. */
function locateField({ object, kind }: Snapshot, path: FieldPath, ordinal?: number): FieldLocation | undefined {
  const locations = findFieldLocations(object, path, kind.type);
  const match = locations.find((location) => location.ordinal === ordinal) ?? locations.find((location) => location.effective);
  const [firstElement, ...remainingPath] = path;
  if (match !== undefined || object.kind !== "Secret" || firstElement?.kind !== "field" || firstElement.name !== "data") return match;
  // A key of a Secret's data may be written in stringData.
  return findFieldLocations(object, [...fieldPath("stringData"), ...remainingPath], kind.type).find((location) => location.effective);
}

function selectKeyRange(text: string, { key, value }: FieldLocation): Range {
  return key ?? clipToFirstLine(text, value);
}

/** Whether the user ignores this rule here: in `.field-ownership.yaml`, or by a comment at the end of the line or above it. */
function isFindingSuppressed({ text, ignores }: RuleConfig, code: string, pathText: string, range: Range): boolean {
  if (ignores.some((ignore) => ignore.code === code && (ignore.field === undefined || ignore.field === pathText))) return true;
  return hasIgnoreComment(text, code, range);
}

export function hasIgnoreComment(text: string, code: string, range: Range): boolean {
  return text.includes("field-ownership-ignore:") && readIgnoreComments(text, range.start).includes(code);
}

/** Reads the rule codes of `# field-ownership-ignore: CODE reason` comments on or above this line. The reason is required. */
function readIgnoreComments(text: string, offset: number): readonly string[] {
  let start = findLineStart(text, offset);
  const end = text.indexOf("\n", offset);
  const lines = [text.slice(start, end < 0 ? undefined : end)];
  while (start > 0 && lines.length < maxCommentLines) {
    const previousLine = text.slice(findLineStart(text, start - 1), start);
    if (!previousLine.trimStart().startsWith("#")) break;
    lines.push(previousLine);
    start -= previousLine.length;
  }
  return lines.flatMap((line) => /#\s*field-ownership-ignore:\s*([a-z0-9.-]+)\s+\S/.exec(line)?.[1] ?? []);
}

/** The maximum number of comment lines scanned above a field. */
const maxCommentLines = 50;

function findLineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;
}
