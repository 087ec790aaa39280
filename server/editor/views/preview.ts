/** Preview Apply: turns plans into one diff per object, with the choices for each conflict. */

import type { Offer } from "../../../shared/intents.ts";
import type { LiveObjectUnavailable } from "../../../shared/messages.ts";
import { composeShortHeadline, type Finding } from "../../../shared/ownership/model/finding.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import type { ApplyPreview, ObjectDiff, PreviewApplyParams, PreviewProblem } from "../../../shared/protocol/preview.ts";
import { deducedType } from "../../../shared/schema/deduced.ts";
import { formatCount, formatList, toSanitizedLine } from "../../../shared/util/text.ts";
import {
  describeObjectVerdict,
  formatActionCounts,
  getPlaceName,
  getUnitName,
  getVerdict,
  getViewFindingId,
  getViewObjectId,
  isUnitFailure,
  makeIdsUnique,
  toFileLocation,
} from "../../applyPlan/plan/public.ts";
import type { ObjectFinding, Plan, PlanFinding, PlannedObject } from "../../applyPlan/types/public.ts";
import { composeDiff, type ObjectBeforeAndAfter } from "../../checks/printers/public.ts";
import { applyConflict } from "../../checks/rules/public.ts";
import { getUnitLabel } from "../../desiredState/deployers/public.ts";
import { isComparedWithBase } from "./unitTree.ts";

/**
 * The number of diffs is limited, because each opens two documents. Further objects can be previewed one by one from
 * the tree view.
 */
const maxPreviewDiffs = 100;
const maxProblemsPerDiff = 100;

export interface PreviewedObject {
  readonly id: string;
  readonly plan: Plan;
  readonly planned: PlannedObject;
}

/** Selects the objects to preview: the requested one, or else all that fail or change, failures first. */
export function selectPreviewObjects(
  plans: readonly Plan[],
  { object, shown = [] }: PreviewApplyParams,
): readonly PreviewedObject[] {
  const allObjects = makeIdsUnique(
    plans.flatMap((plan) =>
      plan.objects.map((planned) => ({ id: `${plan.unit.id} ${getViewObjectId(planned.object)}`, plan, planned })),
    ),
  );
  if (object !== undefined)
    return allObjects.filter(({ planned }) => getViewObjectId(planned.object) === object).slice(0, maxPreviewDiffs);
  const selectedObjects = allObjects.filter(
    ({ id, planned: { action } }) => (action !== "unchanged" && action !== "notChecked") || shown.includes(id),
  );
  if (selectedObjects.length === 0)
    return allObjects.filter(({ planned }) => planned.action === "unchanged").slice(0, 1);
  // Objects that are already shown keep their order and come first.
  const getSortRank = ({ id, planned }: PreviewedObject): number =>
    shown.includes(id)
      ? shown.indexOf(id) - shown.length
      : Number(planned.action !== "fail") + Number(planned.action !== "delete") / 2;
  return selectedObjects.sort((a, b) => getSortRank(a) - getSortRank(b)).slice(0, maxPreviewDiffs);
}

type OfferFinder = (finding: Finding) => readonly Offer[];

export function buildPreview(
  plans: readonly Plan[],
  params: PreviewApplyParams,
  getOffers: OfferFinder = ({ contested }) => contested?.offers ?? [],
): ApplyPreview | LiveObjectUnavailable {
  const { shown: _shown, position: _position, ...target } = params;
  const selectedObjects = selectPreviewObjects(plans, params);
  const [firstObject] = selectedObjects;
  if (firstObject === undefined) return explainEmptyPreview(plans, target.object !== undefined);
  const unitNames = [...new Set(plans.map(({ unit }) => getUnitLabel(unit)))].join(", ");
  const overview = target.object === undefined ? summarizeUnitActions(plans, unitNames, selectedObjects.length) : [];
  const diffs = selectedObjects.map((previewedObject) =>
    buildObjectDiff(previewedObject, plans, previewedObject === firstObject ? overview : [], getOffers),
  );
  return {
    title: toSanitizedLine(target.object === undefined ? unitNames : formatObjectTitle(firstObject.planned)),
    target,
    diffs,
  };
}

function explainEmptyPreview(plans: readonly Plan[], isForSingleObject: boolean): LiveObjectUnavailable {
  const objects = isForSingleObject ? [] : plans.flatMap((plan) => plan.objects);
  if (objects.some(({ live }) => live?.state === "off" && live.connect !== undefined))
    return { problem: "Connect to the cluster to preview the apply", next: "connect" };
  const failure = plans.flatMap(({ findings }) => findings).find(isUnitFailure);
  if (failure !== undefined) return { problem: toSanitizedLine(failure.message) };
  const reason = (objects[0]?.notChecked ?? plans.flatMap(({ gaps, leftOut }) => [...gaps, ...leftOut])[0])?.reason;
  if (reason !== undefined) return { problem: toSanitizedLine(`Not checked: ${reason}`), next: "menu" };
  return {
    problem: isForSingleObject
      ? "This object is no longer in the source"
      : "There is no Kubernetes object to preview here",
  };
}

function summarizeUnitActions(plans: readonly Plan[], unitNames: string, shownCount: number): readonly string[] {
  const countsByAction = getVerdict(plans).counts;
  const totalCount = Object.values(countsByAction).reduce((sum, count) => sum + count, 0);
  const omittedCount = totalCount - countsByAction.unchanged - countsByAction.notChecked - shownCount;
  const [gap] = plans.flatMap(({ gaps, objects }) => [
    ...gaps,
    ...objects.flatMap(({ notChecked }) => notChecked ?? []),
  ]);
  const scopeLabel = plans.some(({ isPartial }) => isPartial) ? `${unitNames} (this file's objects)` : unitNames;
  if (totalCount === 1) return [];
  const lines = [`${scopeLabel}: ${formatActionCounts(countsByAction)}${gap === undefined ? "" : ` (${gap.reason})`}`];
  if (omittedCount > 0)
    lines.push(`Not shown: ${formatCount(omittedCount, "more object")}. Preview them from the Changes view`);
  return lines;
}

function formatObjectTitle({ object }: PlannedObject): string {
  return toSanitizedLine(`${object.kind} ${object.name}`);
}

function buildObjectDiff(
  { id, plan, planned }: PreviewedObject,
  plans: readonly Plan[],
  overview: readonly string[],
  getOffers: OfferFinder,
): ObjectDiff {
  const findings = planned.findings
    .filter(({ severity }) => severity === "error" || severity === "warning")
    .slice(0, maxProblemsPerDiff);
  const unitName = getUnitName(plan);
  const isLoss = planned.action === "delete" || planned.action === "replace";
  // Name the unit in the verdict only if the overview does not. The overview names it for a created, deleted or
  // replaced object.
  const isUnitNamed = !isLoss && planned.action !== "create" && planned.notChecked === undefined;
  const relatedPlans = plan.isPartial ? [plan] : [plan, ...plans.filter((otherPlan) => otherPlan !== plan)];
  const verdictText = `${isLoss ? "⚠ " : ""}${describeObjectVerdict(planned, relatedPlans, isUnitNamed ? unitName : undefined)}`;
  const { states, caption } = chooseDiffRightSide(planned);
  const { verified } = planned;
  const summary = [planned.action === "fail" ? `✖ ${verdictText}` : verdictText, ...overview];
  if (verified !== undefined) {
    for (const line of splitServerMessage(verified.summary)) summary.push(line);
    if (!verified.accepted) for (const line of verified.details) summary.push(line);
  }
  const { before, after, commentLines } = composeDiff(states, {
    summary,
    captions: [describeLeftSide(planned), caption],
    comments: findings.map((finding) => ({
      path: finding.path,
      text: formatFindingAsDiffComment(finding, planned),
      isProblem: true,
    })),
  });
  const problems = findings.map(
    (finding, index): PreviewProblem => ({
      id: getViewFindingId(finding),
      line: commentLines[index] ?? 0,
      message: toSanitizedLine(finding.message),
      source: toFileLocation(plan, finding),
      ...(finding.contested && {
        contested: { unitName: finding.unitName, field: finding.contested.id, offers: getOffers(finding) },
      }),
    }),
  );
  return { id, title: formatObjectTitle(planned), before, after, problems: problems.sort((a, b) => a.line - b.line) };
}

function describeLeftSide(planned: PlannedObject): string {
  const { action, live, states } = planned;
  if (states?.areRenderings)
    return states.before === undefined ? "Not on the base branch" : "As the base branch renders it";
  const place = getPlaceName(planned);
  // A CRD from a chart's crds/ is planned without a live state.
  const isAbsent = action === "create" || live?.state === "absent";
  if (isComparedWithBase(planned)) return `${isAbsent ? "Not in" : "As deployed from"} ${place} (no cluster was read)`;
  return `${isAbsent ? "Does not exist yet" : "Live"}${place ? ` (${place})` : ""}`;
}

/**
 * Splits a text that ends with the API server's message into lines. The server lists a manager's conflicting fields as
 * `- .path` lines. Those are not split off, so that they stay with the line that names the manager.
 */
function splitServerMessage(text: string): readonly string[] {
  return text.split(/\n(?!- )/);
}

/**
 * The diff comment for a finding. A conflict names only the managers, because the diff already shows the field and both
 * values.
 */
function formatFindingAsDiffComment(finding: ObjectFinding<PlanFinding>, { states }: PlannedObject): string {
  if (finding.code !== applyConflict.code || finding.managers.length === 0 || states?.after === undefined)
    return `${finding.severity === "error" ? "✖ Error:" : "⚠"} ${composeShortHeadline(finding)}`;
  return `✖ Conflict with ${formatList([...new Set(finding.managers.map((manager) => getManagerDisplayName(manager, states.names)))])}`;
}

function chooseDiffRightSide({ action, verdict, verified, differsFromBase, states: plannedStates }: PlannedObject): {
  readonly states: ObjectBeforeAndAfter;
  readonly caption: string;
} {
  const states: ObjectBeforeAndAfter = plannedStates ?? { before: undefined, after: undefined, type: deducedType };
  const { before, type } = states;
  if (action === "delete") return { states, caption: "Deleted" };
  if (differsFromBase && plannedStates?.after !== undefined)
    return {
      states,
      caption: plannedStates.areRenderings
        ? "As your files render it. The result is unknown"
        : "A possible result of the apply",
    };
  // Show the live object on both sides, because an empty right side would look like a deletion.
  if (action === "notChecked" || states.after === undefined)
    return {
      states: { before, after: before, type },
      caption: action === "fail" ? "Unchanged: the apply is rejected" : "The result is unknown",
    };
  if (action !== "fail")
    return { states, caption: verified?.accepted ? "After the apply, as the dry run returned it" : "After the apply" };
  return {
    states,
    caption:
      verdict === "conflict"
        ? "The apply fails and changes nothing. Below is what forcing it would do"
        : "Requested, but rejected. Nothing changes",
  };
}
