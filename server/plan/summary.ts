/** Counts and lists over plans. Every report and view uses these functions, so that they all show the same numbers. */
import type { Gap, ObjectOutcome, Plan, PlanAction, PlanFinding, PlannedObject, UnitFinding } from "../model/plan.ts";

export type ActionCounts = Readonly<Record<PlanAction, number>>;

/** The label of each action, in the order in which a summary lists them. */
const actionLabels: Readonly<Record<PlanAction, string>> = {
  fail: "will fail",
  create: "to create",
  update: "to update",
  replace: "to replace",
  delete: "to delete",
  unchanged: "unchanged",
  notChecked: "not checked",
  outOfScope: "out of scope",
};

/** Counts the objects per action. Gaps and documents that do not parse count as not checked, and a failing unit as one failure. */
export function countActions(plans: readonly Plan[]): ActionCounts {
  const counts = { fail: 0, create: 0, update: 0, replace: 0, delete: 0, unchanged: 0, notChecked: 0, outOfScope: 0 };
  for (const plan of plans) {
    const { objects, gaps, leftOut, outOfScope } = plan;
    if (willUnitFail(plan)) counts.fail++;
    counts.outOfScope += outOfScope.length;
    for (const { action } of objects) counts[action]++;
    counts.notChecked += gaps.length + leftOut.filter(({ broken }) => broken).length;
  }
  return counts;
}

/** Formats the counts, such as "2 to update, 1 to delete, 14 unchanged, 1 not checked". Empty if all counts are zero. */
export function formatActionCounts(counts: ActionCounts): string {
  const actions = Object.keys(actionLabels) as PlanAction[];
  return actions.flatMap((action) => (counts[action] === 0 ? [] : `${counts[action]} ${actionLabels[action]}`)).join(", ");
}

/** Whether a finding means that its unit fails as a whole. That holds even if the user has downgraded it. */
export function isUnitFailure({ severity, verdict }: UnitFinding): boolean {
  return severity === "error" || verdict === "fails";
}

export function willUnitFail({ findings }: Plan): boolean {
  return findings.some(isUnitFailure);
}

/** Lists each plan's findings about the unit, followed by those about its objects. */
export function listFindings(plans: readonly Plan[]): readonly PlanFinding[] {
  return plans.flatMap((plan) => [...plan.findings, ...plan.objects.flatMap(({ findings }) => findings)]);
}

/** An object that the apply sends and whose live object was looked up. This excludes hooks and objects with generated names. */
export type SentObject = PlannedObject & ObjectOutcome;

export function listSentObjects(plans: readonly Plan[]): readonly SentObject[] {
  return plans.flatMap(({ objects }) =>
    objects.filter((object): object is SentObject => object.live !== undefined && object.unnamed === undefined),
  );
}

/** One reason for each object and each gap that was not checked. */
export function listReasonsNotChecked(plans: readonly Plan[]): readonly string[] {
  return plans.flatMap(({ objects, gaps }) =>
    [...objects.flatMap(({ action, notChecked }) => (action === "notChecked" && notChecked) || []), ...gaps].map(({ reason }) => reason),
  );
}

/** Everything among a unit's inputs that was not compared with a live object, with the reason. */
export function listSkippedInputs({ gaps, leftOut, objects }: Plan): readonly (Omit<Gap, "cause"> & { readonly broken?: boolean })[] {
  return [
    ...gaps,
    ...leftOut,
    ...objects.flatMap(({ unnamed, file, range }) => (unnamed === undefined ? [] : { reason: unnamed, file, range })),
  ];
}
