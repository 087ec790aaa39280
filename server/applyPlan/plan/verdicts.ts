/** The sentences that state a plan's result in the status bar, the lenses, the hovers and the preview. */

import { formatCount, formatList } from "../../../shared/util/text.ts";
import { stalePatch } from "../../checks/rules/public.ts";
import { getUnitLabel } from "../../desiredState/deployers/public.ts";
import type { UnitFinding } from "../types/findings.ts";
import type { Plan } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import { type ApplyVerdict, countOtherErrors, getVerdict } from "./applyVerdict.ts";
import { isCertainLoss } from "./dataLoss.ts";
import { actionLabels, formatActionCounts, listFindings, rankByUrgency } from "./summary.ts";
import { isDeferred, isUncertain } from "./timing.ts";

/** States a verdict in a few words, such as "2 apply conflicts", "1 to create, 1 not checked" or "no change". */
export function describeSummary({ outcome, counts, extent, otherErrorCount, gapCount }: ApplyVerdict): string {
  if (outcome === "fail" && extent.conflicts === 0) return "apply will fail";
  // What was not checked may have further conflicts.
  const uncheckedCount = counts.notChecked === 0 ? "" : `${counts.notChecked} ${actionLabels.notChecked}`;
  if (outcome === "fail")
    return joinWithCommas(listApplyFailures(extent.conflicts, otherErrorCount).join(" and "), uncheckedCount);
  const withoutUnchanged = { ...counts, unchanged: 0 };
  if (outcome === "unchanged") return joinWithCommas("no change", formatActionCounts(withoutUnchanged));
  if (outcome === "notChecked") return counts.unchanged === 0 ? "not checked" : formatPartialCounts(counts, gapCount);
  if (outcome !== "update" || counts.create > 0 || extent.fields === 0) return formatActionCounts(withoutUnchanged);
  return joinWithCommas(
    `${formatCount(extent.fields, "field")} would change`,
    formatActionCounts({ ...withoutUnchanged, update: 0 }),
  );
}

/** Beside the unchanged objects, a sum with gaps would read as more objects than the apply has. */
function formatPartialCounts(counts: ApplyVerdict["counts"], gapCount: number): string {
  if (gapCount === 0 || counts.notChecked === 1) return formatActionCounts(counts);
  const objectCount = counts.notChecked - gapCount;
  const objects = objectCount === 0 ? "" : `${formatCount(objectCount, "object")} and `;
  return joinWithCommas(
    formatActionCounts({ ...counts, notChecked: 0 }),
    `${objects}${formatCount(gapCount, "other thing")} ${actionLabels.notChecked}`,
  );
}

const labelByVerdict = {
  blocked: "Sync is blocked",
  "may-block": "Sync may be blocked",
  "stays-out-of-sync": "Stays OutOfSync",
  "may-stay-out-of-sync": "May stay OutOfSync",
  syncs: "Syncs",
  manual: "Needs a manual sync",
  "no-sync": "No sync starts",
};

/** Groups the names of the units that have a verdict by its label, the most urgent first. */
export function groupUnitsByVerdict(
  plans: readonly Plan[],
): readonly { readonly label: string; readonly names: readonly string[] }[] {
  return Object.entries(labelByVerdict).flatMap(([verdict, label]) => {
    const names = [...new Set(plans.filter((plan) => refineVerdict(plan) === verdict).map(describeUnit))];
    return names.length === 0 ? [] : { label, names };
  });
}

/**
 * Returns the verdict, but not "syncs" beside a warning that the sync may fail, where it would read as an all-clear.
 */
function refineVerdict(plan: Plan): keyof typeof labelByVerdict | undefined {
  if (plan.decision?.verdict !== "syncs") return plan.decision?.verdict;
  if (listFindings([plan]).some(({ verdict, operation }) => verdict === "possiblyFails" && operation === "Sync"))
    return "may-block";
  return plan.decision.isManual ? "manual" : "syncs";
}

/** One line for each verdict, such as "Sync is blocked: shop and billing". */
export function listVerdictLines(plans: readonly Plan[]): readonly string[] {
  return groupUnitsByVerdict(plans).map(({ label, names }) => `${label}: ${formatList(names)}`);
}

/**
 * States the deployer's verdict in a few words, such as "sync is blocked", if the plans' object counts would suggest a
 * different result. Otherwise returns an empty string.
 */
export function describeUnexpectedVerdict(plans: readonly Plan[]): string {
  const hasVerdict = (verdict: string): boolean => plans.some(({ decision }) => decision?.verdict === verdict);
  const { outcome } = getVerdict(plans.filter(({ decision }) => decision?.verdict !== undefined));
  if (hasVerdict("blocked")) return outcome === "fail" ? "" : "sync is blocked";
  if (hasVerdict("stays-out-of-sync")) return "stays OutOfSync";
  if (hasVerdict("may-stay-out-of-sync")) return "may stay OutOfSync";
  return hasVerdict("no-sync") && !hasVerdict("syncs") && outcome !== "unchanged" ? "no sync starts" : "";
}

/** A stale patch can be the very reason why nothing changes, and its warning is in a file that is rarely open. */
export function listPatchWarnings(plans: readonly Plan[]): readonly UnitFinding[] {
  return plans.flatMap(({ findings }) =>
    findings.filter(({ code, severity }) => code === stalePatch.code && severity === "warning"),
  );
}

/** States what the plans' object counts do not show; empty if there is nothing. */
export function describeReservations(plans: readonly Plan[]): string {
  const { length } = listPatchWarnings(plans);
  return joinWithCommas(describeUnexpectedVerdict(plans), length === 0 ? "" : formatCount(length, "patch warning"));
}

/**
 * Like `describeReservations`, for a text that has only the counts. It also says why an apply that changes no object is
 * no all-clear.
 */
export function describeObjections(plans: readonly Plan[]): string {
  const { outcome, result } = getVerdict(plans);
  const objection = outcome === "unchanged" ? objectionByResult[result] : undefined;
  return describeReservations(plans) || (objection ?? "");
}

const objectionByResult: Partial<Record<ApplyVerdict["result"], string>> = {
  unknown: "may fail",
  harms: "an edit does not arrive",
};

/** Appends `describeObjections` to a text. */
export function appendVerdict(text: string, plans: readonly Plan[]): string {
  return joinWithCommas(text, describeObjections(plans));
}

function joinWithCommas(...texts: readonly string[]): string {
  return texts.filter((text) => text !== "").join(", ");
}

/** The counts that follow "will fail", such as "2 conflicts" and "1 error". */
export function listFailures({ extent: { conflicts }, otherErrorCount }: ApplyVerdict): readonly string[] {
  return listFailureCounts(conflicts, otherErrorCount, "conflict");
}

/** The same counts for a summary or an object's verdict, with the errors first: "1 error" and "2 apply conflicts". */
function listApplyFailures(conflicts: number, errors: number): readonly string[] {
  return listFailureCounts(conflicts, errors, "apply conflict").toReversed();
}

function listFailureCounts(conflicts: number, errors: number, conflictNoun: string): readonly string[] {
  return [
    ...(conflicts > 0 ? [formatCount(conflicts, conflictNoun)] : []),
    ...(errors > 0 ? [formatCount(errors, "error")] : []),
  ];
}

/** A unit's name with its cluster, as in "apps (clusters/prod)". */
export function describeUnit({ unit, environment }: Plan): string {
  return environment === undefined ? getUnitLabel(unit) : `${getUnitLabel(unit)} (${environment})`;
}

/** The name by which sentences refer to a plan's unit; undefined for plain manifests. */
export function getUnitName({ unit }: Plan): string | undefined {
  return unit.source.kind === "files" ? undefined : getUnitLabel(unit);
}

/** Prefixes a text with a unit's name, if it has one. */
export function prefixUnitName(unitName: string | undefined, text: string): string {
  return unitName === undefined ? text : `${unitName}: ${text}`;
}

/**
 * States what the apply does to one object, such as "Apply of overlays/prod would change 2 fields". The first of
 * `plans` is the object's own plan. The others are plans that a reader may think the sentence also covers, such as the
 * plan of the release that a HelmRelease installs.
 */
export function describeObjectVerdict(planned: PlannedObject, plans: readonly Plan[], unitName?: string): string {
  const { action, extent } = planned;
  const apply = isDeferred(planned) ? "A later apply" : "Apply";
  const subject = unitName === undefined ? apply : `${apply} of ${unitName}`;
  const mood = isUncertain(planned) ? "may" : "would";
  switch (action) {
    case "fail": {
      const counts = listApplyFailures(extent?.conflicts ?? 0, countOtherErrors(planned));
      return `${subject} will fail${counts.length === 0 ? "" : ` (${formatList(counts)})`}`;
    }
    case "create":
      return `${subject} would create it`;
    case "delete":
      return `${subject} ${mood} delete it`;
    case "replace":
      return `${subject} ${mood} delete it and create it again`;
    case "update":
      if (planned.findings.some(isCertainLoss)) return `${subject} would change it, with data loss`;
      if (extent === undefined || extent.fields === 0) return `${subject} would change it`;
      return `${subject} would change ${formatCount(extent.fields, "field")}${planned.restartsPods ? " and restart pods" : ""}`;
    case "unchanged":
      return describeUnchangedObject(planned, plans, subject, unitName);
    case "notChecked":
      return prefixUnitName(
        unitName,
        `Not checked: ${needsApplierChoice(planned) ? applierQuestion : explainUncheckedObject(planned)}`,
      );
    case "outOfScope":
      return prefixUnitName(unitName, `Out of scope: ${explainUncheckedObject(planned)}`);
  }
}

/**
 * Describes an unchanged object. The text says that the apply changes nothing only if that is true for all of `plans`.
 * Otherwise it says that this object is unchanged, and adds the result of the most urgent plan.
 */
function describeUnchangedObject(
  { object, applier }: PlannedObject,
  plans: readonly Plan[],
  subject: string,
  unitName?: string,
): string {
  const exemption = applier?.decided === false && applier.isExempt ? `: ${applier.evidence}` : "";
  const [urgentPlan] = sortPlansByUrgency(plans).filter(
    (plan) => plan === plans[0] || getVerdict([plan]).outcome !== "outOfScope",
  );
  const summary = getVerdict(urgentPlan === undefined ? [] : [urgentPlan]);
  const statement = `${object.kind} ${object.name} is unchanged${exemption}`;
  if (urgentPlan === undefined) return statement;
  if (summary.outcome !== "unchanged")
    return `${statement} · ${prefixUnitName(getUnitName(urgentPlan), describeSummary(summary))}`;
  if (plans[0]?.isPartial) return prefixUnitName(unitName, `No change to this file's objects${exemption}`);
  return appendVerdict(`${subject} would change nothing${exemption}`, plans);
}

function sortPlansByUrgency(plans: readonly Plan[]): readonly Plan[] {
  const rankedPlans = plans.map((plan) => ({ plan, rank: rankByUrgency(getVerdict([plan]).outcome) }));
  return rankedPlans.sort((a, b) => a.rank - b.rank).map(({ plan }) => plan);
}

export const applierQuestion = "choose which tool applies this file";

/** Whether the object can be checked as soon as the user says which tool applies it. */
export function needsApplierChoice({ action, notChecked, applier }: PlannedObject): boolean {
  return (
    action === "notChecked" && notChecked?.cause === "unknown-applier" && applier?.decided === false && applier.ask
  );
}

/**
 * The reason why an object was not checked. For an unknown applier, the evidence tells the user more than the reason
 * does.
 */
export function explainUncheckedObject({ notChecked, applier }: PlannedObject): string | undefined {
  return (
    (notChecked?.cause === "unknown-applier" && applier?.decided === false && applier.evidence) || notChecked?.reason
  );
}

/** The kubeconfig context or saved file that an object is compared with. */
export function getPlaceName({ live }: PlannedObject): string | undefined {
  if (live === undefined || !("source" in live)) return undefined;
  return live.source.from === "file" ? live.source.file : live.source.context;
}

/** What a successful apply takes from others or from the user. Each phrase follows "will". */
export function listHarms({
  harms: { undoes, overwrites, "not-arriving": notArriving },
}: ApplyVerdict): readonly string[] {
  return [
    undoes > 0 ? `undo ${formatCount(undoes, "change")} made in the cluster` : "",
    overwrites > 0 ? `overwrite ${formatCount(overwrites, "value")} of others` : "",
    notArriving > 0 ? `leave ${formatCount(notArriving, "field")} different from your files` : "",
  ].filter(Boolean);
}
