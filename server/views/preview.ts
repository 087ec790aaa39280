/** Preview Apply: turns plans into one diff per object, with the choices for each conflict. */
import type { NoLiveObject } from "../../shared/messages.ts";
import { composeShortHeadline } from "../../shared/ownership/finding.ts";
import { nameManager } from "../../shared/ownership/managers.ts";
import { formatCount, formatList, toOneLine } from "../../shared/ownership/words.ts";
import type { ApplyPreview, ObjectDiff, PreviewApplyParams, PreviewProblem } from "../../shared/protocol/preview.ts";
import { deducedType } from "../../shared/schema/deduced.ts";
import { composeDiff } from "../features/diffDocuments.ts";
import { describeObjectStatus, describeVerdict } from "../features/objectStatus.ts";
import type { StatePair } from "../features/stateDiff.ts";
import type { Plan, PlannedFinding, PlannedFix, PlannedObject, PlanOptions } from "../model/plan.ts";
import { countActions, describeActions } from "../plan/summary.ts";
import { applyConflict } from "../rules/applyConflict.ts";
import { identifyFinding, identifyObject, makeIdsUnique, toFileLocation } from "./identity.ts";

/** The number of diffs is limited, because each opens two documents. Further objects can be previewed one by one from the tree view. */
const maxDiffs = 100;
const maxProblems = 100;

export interface PreviewedObject {
  readonly id: string;
  readonly plan: Plan;
  readonly planned: PlannedObject;
}

/** The objects to show: the one asked for, or else all that fail or change, failures first. */
export function selectObjects(plans: readonly Plan[], { object, shown = [] }: PreviewApplyParams): readonly PreviewedObject[] {
  const all = makeIdsUnique(
    plans.flatMap((plan) => plan.objects.map((planned) => ({ id: `${plan.unit.id} ${identifyObject(planned.object)}`, plan, planned }))),
  );
  if (object !== undefined) return all.filter(({ planned }) => identifyObject(planned.object) === object).slice(0, maxDiffs);
  const selected = all.filter(({ id, planned: { action } }) => (action !== "unchanged" && action !== "notChecked") || shown.includes(id));
  if (selected.length === 0) return all.filter(({ planned }) => planned.action === "unchanged").slice(0, 1);
  // What is on screen keeps its order.
  const rank = ({ id, planned }: PreviewedObject): number =>
    shown.includes(id) ? shown.indexOf(id) - shown.length : Number(planned.action !== "fail") + Number(planned.action !== "delete") / 2;
  return selected.sort((a, b) => rank(a) - rank(b)).slice(0, maxDiffs);
}

/** Asks a plan for the costly details of these objects only. */
export function requestDetails(objectIds: readonly string[]): PlanOptions {
  const wanted = new Set(objectIds);
  return { states: true, fixes: true, snapshots: true, detailsFor: ({ object }) => wanted.has(identifyObject(object)) };
}

export function buildPreview(plans: readonly Plan[], params: PreviewApplyParams): ApplyPreview | NoLiveObject {
  const { shown: _shown, position: _position, ...target } = params;
  const selected = selectObjects(plans, params);
  const [first] = selected;
  if (first === undefined) return explainEmptyPreview(plans, target.object !== undefined);
  const units = [...new Set(plans.map(({ unit }) => unit.name))].join(", ");
  const overview = target.object === undefined ? describeUnits(plans, units, selected.length) : [];
  const diffs = selected.map((previewed) => buildDiff(previewed, previewed === first ? overview : []));
  return { title: toOneLine(target.object === undefined ? units : formatTitle(first.planned)), target, diffs };
}

function explainEmptyPreview(plans: readonly Plan[], wantsObject: boolean): NoLiveObject {
  const objects = wantsObject ? [] : plans.flatMap((plan) => plan.objects);
  if (objects.some(({ live }) => live?.state === "off" && live.connect !== undefined))
    return { problem: "Connect to the cluster to preview the apply", next: "connect" };
  const reason = (objects[0]?.notChecked ?? plans.flatMap(({ gaps, leftOut }) => [...gaps, ...leftOut])[0])?.reason;
  if (reason !== undefined) return { problem: toOneLine(`Not checked: ${reason}`) };
  return { problem: wantsObject ? "This object is no longer in the source" : "There is no Kubernetes object to preview here" };
}

function describeUnits(plans: readonly Plan[], names: string, shown: number): readonly string[] {
  const counts = countActions(plans);
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  const omitted = total - counts.unchanged - counts.notChecked - shown;
  const [gap] = plans.flatMap(({ gaps, objects }) => [...gaps, ...objects.flatMap(({ notChecked }) => notChecked ?? [])]);
  const scope = plans.some(({ isPartial }) => isPartial) ? `${names} (this file's objects)` : names;
  if (total === 1) return [];
  return [
    `${scope}: ${describeActions(counts)}${gap === undefined ? "" : ` (${gap.reason})`}`,
    ...(omitted > 0 ? [`Not shown: ${formatCount(omitted, "more object")}. Preview them from the Field Ownership view`] : []),
  ];
}

function formatTitle({ object }: PlannedObject): string {
  return toOneLine(`${object.kind} ${object.name}`);
}

function buildDiff({ id, plan, planned }: PreviewedObject, overview: readonly string[]): ObjectDiff {
  const findings = planned.findings.filter(({ severity }) => severity === "error" || severity === "warning").slice(0, maxProblems);
  const status = planned.snapshot && describeObjectStatus(planned.snapshot);
  const unitName = plan.unit.source.kind === "files" ? undefined : plan.unit.name;
  const verdict = describeAction(planned) ?? (status && describeVerdict(status, unitName)) ?? "Apply would change nothing";
  const { states, caption } = chooseRightSide(planned);
  const { verified } = planned;
  const { before, after, commentLines } = composeDiff(states, {
    summary: [
      reconcileVerdict(verdict, planned),
      ...overview,
      ...(verified === undefined
        ? []
        : [...verified.summary.split(/\n(?!- )/), ...(verified.object === undefined ? verified.details : [])]),
    ],
    captions: [`${planned.live?.state === "absent" ? "Does not exist yet" : "Live"}${status?.place ? ` (${status.place})` : ""}`, caption],
    comments: findings.map((finding) => ({ path: finding.path, text: describeFinding(finding, planned) })),
  });
  const problems = findings.map(
    (finding, index): PreviewProblem => ({
      id: identifyFinding(finding),
      line: commentLines[index] ?? 0,
      message: toOneLine(finding.message),
      source: toFileLocation(plan, finding),
      choices: toChoices(finding.fixes ?? [], unitName !== undefined),
    }),
  );
  return { id, title: formatTitle(planned), before, after, problems: problems.sort((a, b) => a.line - b.line) };
}

/** Where a dry run contradicts the prediction, the cluster is right. */
function reconcileVerdict(predicted: string, { action, verdict, verified }: PlannedObject): string {
  const predictsFailure = verdict === "conflict" || verdict === "refused";
  if (verified?.accepted === false && !predictsFailure) return "✖ Apply will fail: the cluster rejected the dry run";
  if (verified?.accepted === true && (predictsFailure || verdict === "undecided"))
    return "Apply would succeed: the cluster accepted the dry run";
  return action === "fail" ? `✖ ${predicted}` : predicted;
}

/** The diff comment for a finding. A conflict names only the managers, because the diff already shows the field and both values. */
function describeFinding(finding: PlannedFinding, { states }: PlannedObject): string {
  if (finding.code !== applyConflict.code || finding.managers.length === 0 || states?.after === undefined)
    return `${finding.severity === "error" ? "✖ Error:" : "⚠"} ${composeShortHeadline(finding)}`;
  return `✖ Conflict with ${formatList([...new Set(finding.managers.map((manager) => nameManager(manager, states.names)))])}`;
}

/** Describes the actions that only a plan knows; undefined for those that are worded as in the code lens. */
function describeAction({ action, notChecked }: PlannedObject): string | undefined {
  if (notChecked !== undefined) return `Not checked: ${notChecked.reason}`;
  if (action === "create") return "Apply would create it";
  if (action === "delete") return "⚠ Apply would delete it";
  return action === "replace" ? "⚠ Apply would delete it and create it again" : undefined;
}

function chooseRightSide({ action, verdict, verified, states: plannedStates }: PlannedObject): {
  readonly states: StatePair;
  readonly caption: string;
} {
  const states: StatePair = plannedStates ?? { before: undefined, after: undefined, type: deducedType };
  const { before, type } = states;
  if (verified?.object !== undefined)
    return { states: { before, after: { object: verified.object }, type }, caption: "After the apply, as the dry run returned it" };
  if (action === "delete") return { states, caption: "Deleted" };
  // An empty right side would read as a deletion.
  if (action === "notChecked" || states.after === undefined)
    return {
      states: { before, after: before, type },
      caption: action === "fail" ? "Unchanged: the apply is rejected" : "The result is unknown",
    };
  if (action !== "fail" && verified?.accepted !== false) return { states, caption: "After the apply" };
  return {
    states,
    caption: verdict === "conflict" ? "Only if forced. Otherwise nothing changes" : "Requested, but rejected. Nothing changes",
  };
}

const editLabels: Readonly<Record<string, string>> = { "use-live-value": "Use the live value", "drop-field": "Leave it out" };
/** Characters that fit above a field in half of a 1,280-pixel window. */
const maxRowLength = 56;

/** In a rendered unit an edit keeps its full title, which names the file and the other overlays that it affects. */
function toChoices(fixes: readonly PlannedFix[], isRendered: boolean): PreviewProblem["choices"] {
  const labels: string[] = [];
  return fixes.map(({ id, title: fullTitle, copies }) => {
    const title = toOneLine(fullTitle);
    const editLabel = isRendered ? title : editLabels[id];
    const standard = copies?.includes("--force-conflicts") ? "Force (copy command)" : editLabel;
    const label = standard ?? title;
    const fits = standard !== undefined && !labels.includes(label) && [...labels, label].join(" | ").length <= maxRowLength;
    if (labels.length > 0 && !fits) return { title };
    labels.push(label);
    return { title, label };
  });
}
