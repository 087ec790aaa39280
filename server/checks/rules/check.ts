/**
 * Runs the rules on one object, locates their findings in the text, and applies the user's severities and suppressions.
 * `checks/resolutions/checkSnapshot.ts` adds the advice.
 *
 * Invariants: only documents that parse have findings, and findings are in text order. `selectReports.ts` leaves a field
 * at most one finding. Each row of the three-way diff that matters has one, unless the user has silenced it.
 */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { listScalarTexts } from "../../../shared/fieldpath/value.ts";
import { hasSecretValues } from "../../../shared/masking/writtenText.ts";
import { isAcceptedLoss, reportsLoss } from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import { failsDriftCheck, hasCorrectedDrift } from "../../../shared/ownership/consequences/driftCorrection.ts";
import {
  composeAdvice,
  composeFindingMessage,
  type DetailText,
  type Finding,
  type FindingStatement,
  verdictsOfFailures,
  warn,
} from "../../../shared/ownership/model/finding.ts";
import { getServerAnswer } from "../../../shared/ownership/model/serverAnswer.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { listSnapshotsPerApplier } from "../../../shared/ownership/owners/appliers/inferApplier.ts";
import { predict } from "../../../shared/ownership/prediction/predict.ts";
import { softenFindingForUnknownInputs } from "../../../shared/ownership/prediction/unknownInputs.ts";
import { getDecisiveSnapshot } from "../../../shared/ownership/refusals/decisiveWrite.ts";
import {
  findDeployerVersionCaveat,
  findPendingCrdCaveat,
  pendingCrdAdvice,
} from "../../../shared/ownership/refusals/outcome.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { findCommandHarm } from "./commands/harm.ts";
import { applyFails } from "./deployment/applyFails.ts";
import { findDiagnosticRange, getRuleConfig, isIgnoredAtItem } from "./locateFinding.ts";
import { belongsToLaterCopy, isOverruledByServer } from "./overruled.ts";
import type { PlainFinding, RowFinding, Rule, RuleFinding, RuleReport, UnitRule } from "./rule.ts";
import { rules } from "./rules.ts";
import { selectReports, withoutSilencedRows } from "./selectReports.ts";
import { applyRuleConfig, type RuleConfig } from "./suppression.ts";
import { foldConditionalReports } from "./threeWayDiff/conditionalReport.ts";
import { addRowRemarks } from "./threeWayDiff/rowRemarks.ts";
import { raiseToRows } from "./threeWayDiff/severity.ts";
import { describeUncoveredRows, listUncoveredRows } from "./threeWayDiff/uncoveredRows.ts";

/** A finding whose message is not composed yet. */
type Draft = Omit<Finding, "message" | "object">;

/** A draft whose costly advice is not computed yet. */
export interface UnadvisedDraft extends Draft, Pick<PlainFinding, "advise"> {
  /** The finding as its rule reported it. If the field manager is undecided, the snapshot is that of a candidate. */
  readonly origin: { readonly snapshot: Snapshot; readonly finding: RuleFinding };
}

/** The findings of `checkSnapshot` without their advice and commands, which a simulated fix does not need. */
export function listProblems(snapshot: Snapshot): readonly Pick<Finding, "code" | "path" | "severity" | "dataLoss">[] {
  return listDrafts(snapshot);
}

/**
 * Lists the object's findings without messages and lazy advice, in text order. Memoized, because each simulated fix
 * compares its findings with those of the original snapshot.
 */
export const listDrafts: (snapshot: Snapshot) => readonly UnadvisedDraft[] = memoize((snapshot) =>
  getDecisiveSnapshot(snapshot) === snapshot
    ? listDraftsOfRules(snapshot, specificRules)
    : listDrafts(getDecisiveSnapshot(snapshot)),
);

/** The findings of these rules, and those for the rows and the failure that they leave unreported. */
export function listDraftsOfRules(snapshot: Snapshot, rulesToRun: readonly Rule[]): readonly UnadvisedDraft[] {
  if (snapshot.document.kind !== "objects") return [];
  const findingsPerApplier = listSnapshotsPerApplier(snapshot).map((candidate) =>
    accountForRows(candidate, rulesToRun),
  );
  const findingsByField = new Map([
    ...findFindingsForEveryManager(findingsPerApplier),
    ...accountForRows(snapshot, rulesToRun),
  ]);
  for (const [key, loss] of listPossibleLosses(findingsPerApplier)) {
    const { dataLoss, severity } = findingsByField.get(key) ?? {};
    if (!dataLoss && severity !== "error") findingsByField.set(key, loss);
  }
  const findings = [...findingsByField.values()];
  return [...findings, ...reportUnexplainedFailure(snapshot, findings)]
    .map((draft) => deferIfPaused(snapshot, draft))
    .sort((a, b) => a.range.start - b.range.start);
}

const specificRules = rules.filter((rule) => rule !== applyFails);

/**
 * Reports `apply-fails` if the apply is predicted to fail and no finding says so, unless the user has suppressed the
 * finding that explains the failure.
 */
function reportUnexplainedFailure(snapshot: Snapshot, findings: readonly Draft[]): readonly UnadvisedDraft[] {
  // A refusal is the snapshot's answer only if the rules did not predict it.
  const isUnpredicted = getServerAnswer(snapshot)?.kind === "refused";
  if (!isUnpredicted && findings.some(reportsFailure)) return [];
  const failures = [...selectReports(snapshot, runRules(snapshot, [applyFails])).values()].flatMap(
    (report) => toDraft(snapshot, report) ?? [],
  );
  if (isUnpredicted || failures.length === 0) return failures;
  const snapshotsPerApplier = listSnapshotsPerApplier(snapshot);
  const isSuppressed =
    snapshotsPerApplier.length === 0
      ? doesAnyRuleReportFailure(snapshot)
      : !snapshotsPerApplier.every((applierSnapshot) => listDrafts(applierSnapshot).some(reportsFailure));
  return isSuppressed ? [] : failures;
}

function reportsFailure({ severity, verdict }: Pick<RuleFinding, "severity" | "verdict">): boolean {
  return severity === "error" || verdict === "fails" || verdict === "failsServerSide";
}

/**
 * Whether any rule reports an error or predicts that the apply fails, regardless of the user's severities and
 * suppressions.
 */
export function doesAnyRuleReportFailure(snapshot: Snapshot): boolean {
  if (getDecisiveSnapshot(snapshot) !== snapshot) return doesAnyRuleReportFailure(getDecisiveSnapshot(snapshot));
  const ruleFindings: RuleFinding[] = [];
  for (const rule of specificRules)
    rule.check(snapshot, predict(snapshot), (ruleFinding) => {
      if (!isOverruledByServer(snapshot, rule, ruleFinding))
        ruleFindings.push({ ...(rule.severity === "error" && { severity: "error" }), ...ruleFinding });
    });
  return ruleFindings.some(reportsFailure) || listSnapshotsPerApplier(snapshot).some(doesAnyRuleReportFailure);
}

/**
 * If the field manager is undecided, returns the findings that all candidate managers have in common. Where they only
 * word the same loss differently, that is the first candidate's finding, with its condition.
 */
function findFindingsForEveryManager(
  findingsPerApplier: readonly ReadonlyMap<string, UnadvisedDraft>[],
): readonly (readonly [string, UnadvisedDraft])[] {
  const [firstApplierFindings = [], ...otherApplierFindings] = findingsPerApplier;
  const otherLosses = otherApplierFindings.map((findings) => new Set([...findings.values()].flatMap(listLossIds)));
  return [...firstApplierFindings].flatMap(([key, draft]): (readonly [string, UnadvisedDraft])[] => {
    const isSame = (other: UnadvisedDraft | undefined): boolean =>
      other?.code === draft.code && other.verdict === draft.verdict;
    if (otherApplierFindings.every((findings) => isSame(findings.get(key)))) return [[key, draft]];
    const isShared = !draft.dataLoss && listLossIds(draft).some((id) => otherLosses.every((losses) => losses.has(id)));
    if (!isShared) return [];
    // The note on a file that may be partial names its manager already.
    const { finding } = draft.origin;
    const namesManager = finding.rows !== undefined && finding.missingInput === "completeness";
    return [[key, namesManager ? draft : addApplierCondition(draft)]];
  });
}

function listLossIds({ accountsForRow, origin: { finding } }: UnadvisedDraft): readonly string[] {
  return accountsForRow ? (finding.rows ?? []).map(({ path, isChanged }) => `${isChanged} ${printPath(path)}`) : [];
}

function addApplierCondition(draft: UnadvisedDraft): UnadvisedDraft {
  const { applier } = draft.origin.snapshot;
  return applier.decided
    ? { ...draft, detail: `${draft.detail} (if "${applier.manager}" applies it)`, briefDetail: undefined }
    : draft;
}

/** A loss of data counts even if only one candidate manager causes it, so that the gate does not pass on a guess. */
function listPossibleLosses(
  findingsPerApplier: readonly ReadonlyMap<string, UnadvisedDraft>[],
): readonly (readonly [string, UnadvisedDraft])[] {
  return findingsPerApplier
    .flatMap((findings) => [...findings])
    .flatMap(([key, draft]) => {
      if (!reportsLoss(draft) && !isAcceptedLoss(draft)) return [];
      const loss: UnadvisedDraft = {
        ...addApplierCondition(draft),
        severity: draft.severity === "error" ? "warning" : draft.severity,
        verdict: isAcceptedLoss(draft) ? "possiblyChanges" : "mayLoseData",
      };
      return [[key, loss] as const];
    });
}

/** Runs the rules, and adds a finding for each row that matters and that they neither report nor were told to ignore. */
function accountForRows(snapshot: Snapshot, rulesToRun: readonly Rule[]): ReadonlyMap<string, UnadvisedDraft> {
  const drafts = new Map<RuleReport, UnadvisedDraft | undefined>();
  const getDraft = (report: RuleReport) => getOrCompute(drafts, report, () => toDraft(snapshot, report));
  const isShown = (report: RuleReport): boolean => getDraft(report) !== undefined;
  const allReports = runRules(snapshot, rulesToRun);
  const silenced = allReports.filter((report) => !isShown(report)).map(({ finding }) => finding);
  const ruleReports = withoutSilencedRows(snapshot, allReports.filter(isShown), silenced);
  const chosen = selectReports(snapshot, ruleReports);
  const rows = listUncoveredRows(snapshot, [...[...chosen.values()].map(({ finding }) => finding), ...silenced]);
  const rowReports = foldConditionalReports(snapshot, describeUncoveredRows(snapshot, rows).filter(isShown));
  const reports = rowReports.length === 0 ? chosen : selectReports(snapshot, [...ruleReports, ...rowReports]);
  return new Map(
    [...reports].flatMap(([key, report]) => {
      const draft = getDraft(report);
      return draft === undefined ? [] : [[key, draft] as const];
    }),
  );
}

function runRules(snapshot: Snapshot, rulesToRun: readonly Rule[]): readonly RuleReport[] {
  const prediction = predict(snapshot);
  const reports: RuleReport[] = [];
  for (const rule of rulesToRun) {
    // A rule that the user has switched off still runs, or its rows would come back under another code.
    if (rule.severity === "off" && (snapshot.levels[rule.code] ?? "off") === "off") continue;
    rule.check(snapshot, prediction, (finding) => {
      if (!isOverruledByServer(snapshot, rule, finding) && !belongsToLaterCopy(snapshot, finding))
        reports.push({ rule, finding });
    });
  }
  return reports;
}

/** Locates a finding, and gives it its severity. Undefined if it is suppressed. */
function toDraft(snapshot: Snapshot, { rule, finding: ruleFinding }: RuleReport): UnadvisedDraft | undefined {
  const statement = ruleFinding.rows === undefined ? ruleFinding : stateRowFinding(snapshot, rule, ruleFinding);
  const qualifiedFinding = softenFindingForUnknownInputs(
    snapshot,
    {
      ...statement,
      ...findDiagnosticRange(snapshot, ruleFinding),
      ...downgradeIfVersionDependent(snapshot, rule, statement),
    },
    rule.severity,
  );
  if (qualifiedFinding === undefined) return undefined;
  const hasItemComment = isIgnoredAtItem(snapshot, rule.code, qualifiedFinding.path);
  const draft = draftUnlessSuppressed(getRuleConfig(snapshot), rule, qualifiedFinding, hasItemComment);
  if (draft === undefined) return undefined;
  const causeTexts = draft.causeTexts ?? listHarmfulChanges(snapshot, draft);
  return { ...draft, ...(causeTexts && { causeTexts }), origin: { snapshot, finding: ruleFinding } };
}

/** A finding outlives its snapshot, so it keeps what follows from the rows, and not the rows. */
function stateRowFinding(snapshot: Snapshot, rule: Rule, finding: RowFinding): PlainFinding {
  const { rows, simulateAdvice: _simulateAdvice, missingInput: _missingInput, ...statement } = finding;
  const severity = finding.severity ?? rule.severity;
  return {
    ...statement,
    ...addRowRemarks(snapshot, finding),
    isAboutRows: true,
    ...(severity !== "error" && raiseToRows(snapshot, "hint", rows) !== "hint" && { accountsForRow: true }),
    ...(severity !== "off" && { severity: raiseToRows(snapshot, severity, rows) }),
  };
}

const maxCauseTexts = 100;

/**
 * The scalars in which a field's live and sent value differ, if that fails the apply or loses data. Undefined for any
 * other finding.
 */
function listHarmfulChanges(
  { object, live, kind }: Snapshot,
  { path, severity, verdict, managers }: Draft,
): readonly string[] | undefined {
  const isRefusal = managers.length === 0 && (severity === "error" || verdictsOfFailures.includes(verdict));
  if (!(isRefusal || verdict === "losesData") || path.length === 0 || hasSecretValues(object)) return undefined;
  const before = new Set(listScalarTexts(valueAtPath(getUpToDateLiveObject(live), path, kind.type)));
  const after = new Set(listScalarTexts(valueAtPath(object.value, path, kind.type)));
  return [...before, ...after].filter((text) => before.has(text) !== after.has(text)).slice(0, maxCauseTexts);
}

/**
 * Marks a finding as deferred, and lowers an error to a warning, if the deployer is suspended or has no upgrade to run.
 * Nothing fails until it applies again.
 */
function deferIfPaused(snapshot: Snapshot, finding: UnadvisedDraft): UnadvisedDraft {
  const { policy, levels } = snapshot;
  if (policy?.pauseReason === undefined || policy.pauseReason === "manual sync") return finding;
  const isError = finding.severity === "error";
  // Flux detects and corrects drift even without an upgrade, so findings about that are not deferred.
  if (isError ? failsDriftCheck(snapshot) : hasCorrectedDrift(snapshot)) return finding;
  return { ...finding, isDeferred: true, ...(isError && !(finding.code in levels) && { severity: "warning" }) };
}

/**
 * Downgrades an error to a warning if the failure depends on the version of the deployer or of the object's CRD, or on
 * unread values.
 */
function downgradeIfVersionDependent(
  snapshot: Snapshot,
  rule: Rule,
  { severity, detail, advise }: PlainFinding,
): Partial<Draft & Pick<PlainFinding, "advise">> {
  if ((severity ?? rule.severity) !== "error") return {};
  const addCaveat = (caveat: string): DetailText => ({ detail: `${detail} (${caveat})`, briefDetail: undefined });
  const crdCaveat = findPendingCrdCaveat(snapshot);
  if (crdCaveat !== undefined) {
    const crdAdvice = {
      advice: pendingCrdAdvice,
      guide: undefined,
      warnings: undefined,
      adviceWithoutForce: undefined,
      command: undefined,
      isFromResolutions: undefined,
    };
    return {
      severity: "warning",
      verdict: "possiblyFails",
      ...addCaveat(crdCaveat),
      advise: () => ({ ...advise?.(), ...crdAdvice }),
    };
  }
  const caveat = findDeployerVersionCaveat(snapshot);
  return caveat === undefined ? {} : { severity: "warning", ...addCaveat(caveat) };
}

type PartialFinding = Partial<Draft> & FindingStatement & Pick<Finding, "path" | "range">;

/** Builds a finding at a text range with the configured severity; undefined if it is suppressed. */
export function createFindingUnlessSuppressed(
  config: RuleConfig,
  rule: UnitRule,
  partialFinding: PartialFinding,
): Omit<Finding, "object"> | undefined {
  const draft = draftUnlessSuppressed(config, rule, partialFinding);
  return draft && toFinding(draft);
}

/**
 * Composes a finding's message, and withholds its command if simulation shows harm. Every finding passes through here,
 * so no command reaches the user unsimulated.
 */
export function toFinding(draft: Draft, snapshot?: Snapshot): Finding {
  const safeDraft = withoutHarmfulCommand(draft, snapshot);
  return { ...safeDraft, message: composeFindingMessage(safeDraft) };
}

function withoutHarmfulCommand(draft: Draft, snapshot: Snapshot | undefined): Draft {
  const harm = draft.command && findCommandHarm(draft.command.effect, snapshot);
  if (harm === undefined) return draft;
  const explanation = warn(`No command is offered, because it would ${harm}`);
  return { ...draft, ...composeAdvice(draft.adviceWithoutCommand ?? draft, explanation), command: undefined };
}

function draftUnlessSuppressed(
  config: RuleConfig,
  rule: UnitRule,
  partialFinding: PartialFinding,
  hasItemComment = false,
): Draft | undefined {
  const { code } = rule;
  const ownSeverity = partialFinding.severity ?? rule.severity;
  const severity = ownSeverity === "off" ? (config.levels[code] ?? "off") : ownSeverity;
  if (severity === "off") return undefined;
  const dataLoss = partialFinding.verdict === "losesData" && { dataLoss: true };
  return applyRuleConfig(
    config,
    { ...findingDefaults, ...partialFinding, ...dataLoss, code, severity },
    hasItemComment,
  );
}

/** Defaults for the properties that a rule omits from a finding. */
const findingDefaults = { ordinal: 0, related: [], managers: [], certainty: { kind: "certain" } } as const;
