/** The upper levels of the Field Ownership view: units, and their objects with what the apply does to each. */
import { formatCount, formatObjectKey, toOneLine } from "../../shared/ownership/words.ts";
import type { TreeNode } from "../../shared/protocol/units.ts";
import type { Plan, PlanAction, PlannedObject } from "../model/plan.ts";
import { countActions, describeActions } from "../plan/summary.ts";
import { getViewObjectId, makeIdsUnique, toFileLocation, toUri } from "./identity.ts";
import type { UnitResult } from "./unitResults.ts";

/** The label of each plan action, most urgent first. A unit is "unchanged" only if all of it was checked. */
const outcomeLabels: Readonly<Record<PlanAction, string>> = {
  fail: "will fail",
  delete: "to delete",
  replace: "to replace",
  update: "to update",
  create: "to create",
  notChecked: "not checked",
  unchanged: "unchanged",
};
const outcomesByUrgency = Object.keys(outcomeLabels) as PlanAction[];

export function buildUnitTree(results: readonly UnitResult[]): readonly TreeNode[] {
  const unitNodes = results.map(buildUnitNode).filter(({ children = [] }) => children.length > 0);
  return sortByOutcome(unitNodes.sort((a, b) => a.label.localeCompare(b.label)));
}

function buildUnitNode({ unit, sourcedPlans }: UnitResult): TreeNode {
  const plans = sourcedPlans.map(({ plan }) => plan);
  const countsByAction = countActions(plans);
  const children = sourcedPlans.flatMap(({ plan, uri }) => [
    ...plan.objects.map((plannedObject) => buildObjectNode(plan, plannedObject, uri)),
    ...buildGapNodes(plan),
  ]);
  return {
    id: unit.id,
    kind: "unit",
    label: toOneLine(unit.name),
    description: describeActions(countsByAction) + (plans.every(({ isPartial }) => isPartial) ? " (open files only)" : ""),
    outcome: outcomesByUrgency.find((outcome) => countsByAction[outcome] > 0) ?? "notChecked",
    target: { uri: sourcedPlans[0]?.uri ?? toUri(unit.declaredAt.file), unit: unit.id },
    children: sortByOutcome(children),
  };
}

function buildObjectNode(plan: Plan, plannedObject: PlannedObject, openUri: string | undefined): TreeNode {
  const { object, action, findings, notChecked, live } = plannedObject;
  const id = getViewObjectId(object);
  const errors = findings.filter(({ severity }) => severity === "error");
  const source = toFileLocation(plan, errors[0] ?? plannedObject);
  const outcomeText = outcomeLabels[action] + (errors.length === 0 ? "" : ` (${formatCount(errors.length, "error")})`);
  const details = [notChecked?.reason ?? [], notChecked?.nextStep ?? [], errors.slice(0, 5).map(({ message }) => message)].flat();
  return {
    id,
    kind: "object",
    label: toOneLine(`${object.kind} ${object.name}`),
    description: toOneLine(notChecked === undefined ? outcomeText : `${outcomeText}: ${notChecked.reason}`),
    tooltip: [`${formatObjectKey(object)}: ${outcomeText}`, ...details].map(toOneLine).join("\n"),
    outcome: action,
    source,
    target: { uri: openUri ?? source.uri, unit: plan.unit.id, object: id },
    isLive: live === undefined || live.state === "live",
  };
}

function buildGapNodes(plan: Plan): readonly TreeNode[] {
  const gaps: Plan["gaps"] = [...plan.gaps, ...plan.leftOut.filter(({ broken }) => broken)];
  return gaps.map((gap) => ({
    id: "gap",
    kind: "note",
    label: "Not checked",
    description: toOneLine(gap.reason),
    tooltip: [gap.reason, gap.nextStep ?? []].flat().map(toOneLine).join("\n"),
    outcome: "notChecked",
    source: toFileLocation(plan, gap),
  }));
}

function sortByOutcome(nodes: readonly TreeNode[]): readonly TreeNode[] {
  const getUrgencyRank = ({ outcome = "unchanged" }: TreeNode): number => outcomesByUrgency.indexOf(outcome);
  return makeIdsUnique(nodes).toSorted((a, b) => getUrgencyRank(a) - getUrgencyRank(b));
}
