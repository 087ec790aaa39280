/** The rows of the open files and of Check Workspace: units, and their objects with what the apply does to each. */

import type { FlagStep, NextStep } from "../../../shared/ownership/model/nextStep.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import type { OwnershipTreeNode } from "../../../shared/protocol/units.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { formatCount, toSanitizedLine } from "../../../shared/util/text.ts";
import {
  actionLabels,
  describeObjections,
  formatActionCounts,
  getVerdict,
  getViewObjectId,
  isUnitFailure,
  makeIdsUnique,
  rankByUrgency,
  toFileLocation,
  toUri,
} from "../../applyPlan/plan/public.ts";
import type { Gap, Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { getUnitLabel } from "../../desiredState/deployers/public.ts";
import { appendUnsaved } from "../queries/statusItem.ts";
import type { UnitWithPlans } from "../store/model.ts";
import { createPathShortener } from "./shortPaths.ts";

export function buildUnitTree(
  results: readonly UnitWithPlans[],
  unsavedFiles: readonly string[] = [],
): readonly OwnershipTreeNode[] {
  const unitNodes = results
    .map((result) => buildUnitNode(result, unsavedFiles))
    .filter(({ children = [] }) => children.length > 0);
  return sortNodesByUrgency(shortenLabels(unitNodes.sort((a, b) => a.label.localeCompare(b.label))));
}

/** Shortens the paths in labels, since a narrow view would cut off their end, which is what names an overlay. */
export function shortenLabels(unitNodes: readonly OwnershipTreeNode[]): readonly OwnershipTreeNode[] {
  const shorten = createPathShortener(unitNodes.map(({ label }) => label));
  return unitNodes.map((node) => {
    const label = shorten(node.label);
    return label === node.label ? node : { ...node, label, tooltip: `${node.label}: ${node.description}` };
  });
}

function buildUnitNode({ unit, sourcedPlans }: UnitWithPlans, unsavedFiles: readonly string[]): OwnershipTreeNode {
  const plans = sourcedPlans.map(({ plan }) => plan);
  const { counts, outcome } = getVerdict(plans);
  const children = sourcedPlans.flatMap(({ plan, uri, isOld }) => [
    ...plan.objects.map((planned) => markOld(buildObjectNode(plan, planned, uri), isOld && isFromCluster(planned))),
    ...buildUnitFailureNodes(plan),
    ...buildNotCheckedNodes(plan),
  ]);
  const scope = plans.every(({ isPartial }) => isPartial) ? " (open files only)" : "";
  const isUnsaved =
    outcome !== "fail" && plans.some(({ texts }) => unsavedFiles.some((file) => texts.files.includes(file)));
  const objections = outcome === "unchanged" ? describeObjections(plans) : "";
  const description = formatActionCounts(counts) + (objections && `, ${objections}`) + scope;
  // As in the status bar, an objection or an unsaved file takes the tick away.
  const hasTickWithheld = outcome === "unchanged" && (objections !== "" || isUnsaved);
  const node: OwnershipTreeNode = {
    id: unit.id,
    kind: "unit",
    label: toSanitizedLine(getUnitLabel(unit)),
    description: isUnsaved ? appendUnsaved(description) : description,
    ...(hasTickWithheld ? { icon: "warning" } : { outcome }),
    target: { uri: sourcedPlans[0]?.uri ?? toUri(unit.declaredAt.file), unit: unit.id },
    children: sortNodesByUrgency(children),
  };
  return markOld(
    node,
    children.some(({ icon }) => icon === "old"),
  );
}

function isFromCluster({ live }: PlannedObject): boolean {
  return live !== undefined && "source" in live && live.source.from === "cluster";
}

/** Takes the tick from a row whose live objects may have changed since they were read. */
function markOld(node: OwnershipTreeNode, isOld = false): OwnershipTreeNode {
  const { outcome, ...rest } = node;
  return isOld && outcome === "unchanged"
    ? { ...rest, icon: "old", description: `${node.description} when checked` }
    : node;
}

function buildObjectNode(plan: Plan, plannedObject: PlannedObject, openUri: string | undefined): OwnershipTreeNode {
  const { object, action, findings, notChecked } = plannedObject;
  const id = getViewObjectId(object);
  const errors = findings.filter(({ severity }) => severity === "error");
  const source = toFileLocation(plan, errors[0] ?? plannedObject);
  const outcomeText = actionLabels[action] + (errors.length === 0 ? "" : ` (${formatCount(errors.length, "error")})`);
  const details = [
    notChecked?.reason,
    toEditorNextStep(notChecked?.nextStep),
    ...errors.slice(0, 5).map(({ message }) => message),
  ].filter((detail) => detail !== undefined);
  return {
    id,
    kind: "object",
    label: toSanitizedLine(`${object.kind} ${object.name}`),
    description: toSanitizedLine(notChecked === undefined ? outcomeText : `${outcomeText}: ${notChecked.reason}`),
    tooltip: [`${formatObjectKey(object)}: ${outcomeText}`, ...details].map(toSanitizedLine).join("\n"),
    outcome: action,
    source,
    target: { uri: openUri ?? source.uri, unit: plan.unit.id, object: id },
    isLive: hasManagers(plan, plannedObject),
  };
}

/**
 * Whether an object is compared with a simulation of what the base revision deploys, instead of with the cluster. The
 * field managers of a simulated object are not the real ones.
 */
export function isComparedWithBase({ live }: PlannedObject): boolean {
  return live !== undefined && "source" in live && live.source.from === "cluster" && live.source.isSimulated === true;
}

const isSimulated = memoize(({ objects }: Plan): boolean => objects.some(isComparedWithBase));

export function hasManagers(plan: Plan, { live, action }: PlannedObject): boolean {
  return !isSimulated(plan) && (live === undefined ? action !== "create" : live.state === "live");
}

export function createNote(id: string, label: string, properties: Partial<OwnershipTreeNode> = {}): OwnershipTreeNode {
  return {
    id,
    kind: "note",
    label: toSanitizedLine(label),
    ...properties,
    description: toSanitizedLine(properties.description ?? ""),
  };
}

function buildUnitFailureNodes(plan: Plan): readonly OwnershipTreeNode[] {
  return plan.findings.filter(isUnitFailure).map((finding) => ({
    id: finding.code,
    kind: "note",
    label: "Will fail",
    description: toSanitizedLine(finding.detail),
    tooltip: toSanitizedLine(finding.message),
    outcome: "fail",
    source: toFileLocation(plan, finding),
  }));
}

export function buildNotCheckedNodes(plan: Plan): readonly OwnershipTreeNode[] {
  const gaps: readonly Omit<Gap, "cause">[] = [...plan.gaps, ...plan.leftOut.filter(({ broken }) => broken)];
  return gaps.map((gap) => ({
    id: "gap",
    kind: "note",
    label: "Not checked",
    description: toSanitizedLine(gap.reason),
    tooltip: [gap.reason, toEditorNextStep(gap.nextStep)]
      .filter((line) => line !== undefined)
      .map(toSanitizedLine)
      .join("\n"),
    outcome: "notChecked",
    source: toFileLocation(plan, gap),
  }));
}

function sortNodesByUrgency(nodes: readonly OwnershipTreeNode[]): readonly OwnershipTreeNode[] {
  const getUrgencyRank = ({ outcome, icon }: OwnershipTreeNode): number =>
    rankByUrgency(outcome ?? (icon === "old" ? "unchanged" : "notChecked"));
  return makeIdsUnique(nodes).toSorted((a, b) => getUrgencyRank(a) - getUrgencyRank(b));
}

const editorStepsByFlag: Readonly<Record<FlagStep["flag"], string>> = {
  "read-release": `Open a file of the release, click the status bar and choose "Helm's last release"`,
  fetch: "Open that repository in this workspace",
  helm: "Open the chart's values, click the status bar and choose its release",
  "kube-version": "Connect to the cluster",
  "api-versions": "Connect to the cluster",
  context: 'Click the status bar and choose that context under "Compared with"',
};

/** Rewords a step that needs a flag of our command line, since the editor has no flags. */
export function toEditorNextStep(nextStep: NextStep | undefined): string | undefined {
  return typeof nextStep === "object" ? editorStepsByFlag[nextStep.flag] : nextStep;
}
