/** Counts and lists over plans. Every report and view uses these functions, so that they all show the same numbers. */
import type { ObjectOutcome, Plan, PlanAction, PlannedFinding, PlannedObject } from "../model/plan.ts";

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
};

/** Counts the objects per action. Gaps and documents that do not parse count as not checked. */
export function countActions(plans: readonly Plan[]): ActionCounts {
  const counts = { fail: 0, create: 0, update: 0, replace: 0, delete: 0, unchanged: 0, notChecked: 0 };
  for (const { objects, gaps, leftOut } of plans) {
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

export function listFindings(plans: readonly Plan[]): readonly PlannedFinding[] {
  return plans.flatMap(({ objects }) => objects.flatMap(({ findings }) => findings));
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
    [...objects.flatMap(({ notChecked }) => notChecked ?? []), ...gaps].map(({ reason }) => reason),
  );
}

/** Everything among a unit's inputs that was not compared with a live object, with the reason. */
export function listSkippedInputs({ gaps, leftOut, objects }: Plan): readonly (Plan["gaps"][number] & { readonly broken?: boolean })[] {
  return [
    ...gaps,
    ...leftOut,
    ...objects.flatMap(({ unnamed, file, range }) => (unnamed === undefined ? [] : { reason: unnamed, file, range })),
  ];
}
