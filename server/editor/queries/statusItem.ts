/** The status bar item for a set of plans. Its icon and its verdict come from `getVerdict`. */

import type { StatusBarState, StatusIcon } from "../../../shared/messages.ts";
import { composeFindingHeadline } from "../../../shared/ownership/model/finding.ts";
import {
  findMostCommonString,
  formatCount,
  formatList,
  lowerFirst,
  pluralize,
  toSanitizedLine,
} from "../../../shared/util/text.ts";
import {
  appendVerdict,
  applierQuestion,
  describeDataLoss,
  describeObjections,
  describeSummary,
  explainUncheckedObject,
  getPlaceName,
  getVerdict,
  isUnitFailure,
  listPatchWarnings,
  listVerdictLines,
  needsApplierChoice,
} from "../../applyPlan/plan/public.ts";
import type { Plan, PlanAction, PlannedObject } from "../../applyPlan/types/public.ts";

export interface PlanStatus extends StatusBarState {
  /**
   * The status text without the cluster's name, such as "2 apply conflicts". Present only if some of the result is
   * known.
   */
  readonly verdict?: string;
}

export const iconsByUrgency: readonly StatusIcon[] = [
  "dataLoss",
  "fails",
  "question",
  "changes",
  "unreachable",
  "notConnected",
  "information",
  "unchanged",
];

export function rankIcon({ icon }: StatusBarState): number {
  return iconsByUrgency.indexOf(icon);
}

const iconByOutcome: Readonly<Record<PlanAction, StatusIcon>> = {
  fail: "fails",
  delete: "changes",
  replace: "changes",
  update: "changes",
  create: "changes",
  notChecked: "information",
  unchanged: "unchanged",
  outOfScope: "information",
};

/** `deletionText` describes the objects that the apply deletes, if there are any. */
export function describePlanStatus(plans: readonly Plan[], deletionText?: string): PlanStatus {
  const summary = getVerdict(plans);
  const { outcome, counts, loss } = summary;
  const objects = plans.flatMap((plan) => plan.objects);
  const verdict = describeVerdict(plans);
  // An Application that stays OutOfSync gets no tick, nor does a release with a stale patch.
  const icon = outcome === "unchanged" && describeObjections(plans) !== "" ? "information" : iconByOutcome[outcome];
  const leadingObjects = objects.filter(
    ({ action, live }) => action === outcome && live !== undefined && "source" in live,
  );
  const places = listDistinct((leadingObjects.length > 0 ? leadingObjects : objects).map(getPlaceName));
  const appliers = listDistinct(objects.map(({ appliedBy }) => appliedBy));
  // Name a unit's failure in the tooltip, since its diagnostic may be in a file that is not open.
  const failure = plans.flatMap(({ findings }) => findings).find(isUnitFailure);
  const detail =
    (failure && composeFindingHeadline(failure)) ??
    deletionText ??
    listPatchWarnings(plans)[0]?.detail ??
    describeMostCommonReason(plans, objects) ??
    plans[0]?.warnings[0] ??
    describeProgress(objects);
  const lines = ["Read-only: never applies anything"];
  if (appliers.length > 0) lines.push(`Applied ${formatList(appliers, 2)}`);
  lines.push(...listVerdictLines(plans));
  if (detail !== undefined) lines.push(detail);
  if (summary.afterFailure !== undefined) lines.push(summary.afterFailure);
  const obstacle =
    outcome === "fail" || loss !== undefined ? undefined : findObstacle(objects, outcome === "notChecked");
  const hasVerdict =
    obstacle?.text === undefined && (loss !== undefined || outcome !== "notChecked" || counts.unchanged > 0);
  return {
    icon: loss === undefined ? (obstacle?.icon ?? icon) : "dataLoss",
    text: toSanitizedLine(obstacle?.text ?? [verdict, ...(places.length === 1 ? places : [])].join(" · ")),
    tooltip: lines.map(toSanitizedLine).join("\n"),
    ...(hasVerdict && { verdict }),
    ...(objects.some(({ canMigrate }) => canMigrate) && { canMove: true }),
  };
}

/** A failure comes before a loss, since it stops the apply today, and the end of a long status is cut off. */
function describeVerdict(plans: readonly Plan[]): string {
  const summary = getVerdict(plans);
  if (summary.loss === undefined) return appendVerdict(describeSummary(summary), plans);
  const loss = lowerFirst(describeDataLoss(summary.loss));
  return summary.outcome === "fail" ? `${describeSummary(summary)} · ${loss}` : loss;
}

/** An all-clear holds for every unit, and a loss names its object. */
export function needsUnitName({ icon }: StatusBarState, plans: readonly Plan[]): boolean {
  return icon === "dataLoss" ? getVerdict(plans).outcome === "fail" : icon !== "unchanged";
}

/** Marks a verdict that holds only for the editor's text. */
export function appendUnsaved(text: string): string {
  return `${text} · not saved`;
}

function listDistinct(texts: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(texts)].filter((text) => text !== undefined);
}

/**
 * Finds a reason why objects were not checked that the user can fix, such as an unreachable cluster. An undecided
 * applier is always reported. Other reasons are reported only if `isMostUrgent`, so that they do not hide a predicted
 * change.
 */
function findObstacle(
  objects: readonly PlannedObject[],
  isMostUrgent: boolean,
): { icon: StatusIcon; text?: string } | undefined {
  if (objects.some(needsApplierChoice)) return { icon: "question", text: applierQuestion };
  if (!isMostUrgent) return undefined;
  if (objects.length > 0 && objects.every(({ notChecked }) => notChecked?.cause === "other-target"))
    return { icon: "information", text: "not checked: for another cluster" };
  const uncheckedObjects = objects.filter(({ action }) => action === "notChecked");
  for (const object of uncheckedObjects) {
    const text = describeClusterFailure(object);
    if (text === undefined) continue;
    // A user may lack the right to one kind only, which is usually Secrets.
    const isPartlyReadable = object.live?.state === "denied" && objects.some(({ live }) => live?.state === "live");
    return {
      icon: "unreachable",
      text: isPartlyReadable
        ? `no access to ${object.object.kind} ${object.object.name} in ${getPlaceName(object)}`
        : text,
    };
  }
  for (const { live } of uncheckedObjects) {
    if (live?.state === "untrusted") return { icon: "notConnected", text: "workspace not trusted" };
    if (live?.state === "off")
      return { icon: "notConnected", ...(live.connect && { text: `not connected · ${live.connect.context}` }) };
  }
  const isReading = objects.length > 0 && objects.every(({ live }) => live?.state === "pending");
  return isReading ? { icon: "information", text: "reading the live object" } : undefined;
}

export function describeClusterFailure(object: PlannedObject): string | undefined {
  const { live } = object;
  const context = getPlaceName(object);
  switch (live?.state === "live" ? live.stale?.state : live?.state) {
    case "unreachable":
      return `${context} unreachable`;
    case "slow":
      return `${context} doesn't answer`;
    case "signedOut":
      return `signed out of ${context}`;
    case "denied":
      return `no access to ${context}`;
    default:
      return undefined;
  }
}

/** Describes progress in a long file, whose objects are not all read at once. */
function describeProgress(objects: readonly PlannedObject[]): string | undefined {
  const checkedCount = objects.filter(({ live }) => live?.state !== "pending").length;
  return checkedCount === 0 || checkedCount === objects.length
    ? undefined
    : `${checkedCount} of ${objects.length} objects checked so far`;
}

/**
 * Describes the most common reason why objects were not checked, such as "35 objects: connection refused", or else the
 * first gap.
 */
function describeMostCommonReason(plans: readonly Plan[], objects: readonly PlannedObject[]): string | undefined {
  const { text, count } = findMostCommonString(
    objects.map(explainMissingResult).filter((reason) => reason !== undefined),
  );
  if (count > 0) return pluralize(objects.length, text, `${formatCount(count, "object")}: ${text}`);
  const [gap] = plans.flatMap(({ gaps, leftOut }) => [...gaps, ...leftOut.filter(({ broken }) => broken)]);
  if (gap !== undefined) return `Not checked: ${gap.reason}`;
  const needsRelease = objects.some(({ release, live }) => release?.isKnown === false && live?.state === "live");
  return needsRelease ? "Helm's last release isn't read: it may remove more. Click to read it" : undefined;
}

function explainMissingResult(object: PlannedObject): string | undefined {
  const { action, live } = object;
  // The status text already says that the cluster is not connected, or that it is being read.
  if (action === "outOfScope" || live?.state === "pending" || (live?.state === "off" && live.connect !== undefined))
    return undefined;
  return live !== undefined && "message" in live && object.unnamed === undefined
    ? live.message
    : explainUncheckedObject(object);
}
