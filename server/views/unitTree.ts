/** The upper levels of the Field Ownership view: units, and their objects with what the apply does to each. */
import { formatCount, formatObjectKey, toOneLine } from "../../shared/ownership/words.ts";
import type { TreeNode } from "../../shared/protocol/units.ts";
import type { Plan, PlanAction, PlannedObject } from "../model/plan.ts";
import { countActions, describeActions } from "../plan/summary.ts";
import { identifyObject, makeIdsUnique, toFileLocation, toUri } from "./identity.ts";
import type { UnitResult } from "./unitResults.ts";

/** Most urgent first. A unit is "unchanged" only if all of it was checked. */
const outcomeLabels: Readonly<Record<PlanAction, string>> = {
  fail: "will fail",
  delete: "to delete",
  replace: "to replace",
  update: "to update",
  create: "to create",
  notChecked: "not checked",
  unchanged: "unchanged",
};
const outcomes = Object.keys(outcomeLabels) as PlanAction[];

export function buildUnitTree(results: readonly UnitResult[]): readonly TreeNode[] {
  const units = results.map(buildUnitNode).filter(({ children = [] }) => children.length > 0);
  return sortByOutcome(units.sort((a, b) => a.label.localeCompare(b.label)));
}

function buildUnitNode({ unit, parts }: UnitResult): TreeNode {
  const plans = parts.map(({ plan }) => plan);
  const counts = countActions(plans);
  const children = parts.flatMap(({ plan, uri }) => [
    ...plan.objects.map((planned) => buildObjectNode(plan, planned, uri)),
    ...buildGapNodes(plan),
  ]);
  return {
    id: unit.id,
    kind: "unit",
    label: toOneLine(unit.name),
    description: describeActions(counts) + (plans.every(({ isPartial }) => isPartial) ? " (open files only)" : ""),
    outcome: outcomes.find((outcome) => counts[outcome] > 0) ?? "notChecked",
    target: { uri: parts[0]?.uri ?? toUri(unit.declaredAt.file), unit: unit.id },
    children: sortByOutcome(children),
  };
}

function buildObjectNode(plan: Plan, planned: PlannedObject, openUri: string | undefined): TreeNode {
  const { object, action, findings, notChecked, live } = planned;
  const id = identifyObject(object);
  const errors = findings.filter(({ severity }) => severity === "error");
  const source = toFileLocation(plan, errors[0] ?? planned);
  const outcome = outcomeLabels[action] + (errors.length === 0 ? "" : ` (${formatCount(errors.length, "error")})`);
  const details = [notChecked?.reason ?? [], notChecked?.nextStep ?? [], errors.slice(0, 5).map(({ message }) => message)].flat();
  return {
    id,
    kind: "object",
    label: toOneLine(`${object.kind} ${object.name}`),
    description: toOneLine(notChecked === undefined ? outcome : `${outcome}: ${notChecked.reason}`),
    tooltip: [`${formatObjectKey(object)}: ${outcome}`, ...details].map(toOneLine).join("\n"),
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
  const rank = ({ outcome = "unchanged" }: TreeNode): number => outcomes.indexOf(outcome);
  return makeIdsUnique(nodes).toSorted((a, b) => rank(a) - rank(b));
}
