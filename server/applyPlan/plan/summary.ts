/**
 * Summaries, counts and lists over plans. Every report and view uses these functions, so that they all give the same
 * answer.
 */

import { getObjectId } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { PlanFinding, UnitFinding } from "../types/findings.ts";
import type { Gap, Plan } from "../types/plan.ts";
import type { ApplyExtent, ObjectOutcome, PlanAction, PlannedObject } from "../types/plannedObject.ts";
import { isDeferred } from "./timing.ts";

export type ActionCounts = Readonly<Record<PlanAction, number>>;

/** The label of each action, in the order in which a summary lists them. */
export const actionLabels: Readonly<Record<PlanAction, string>> = {
  fail: "will fail",
  create: "to create",
  update: "to update",
  replace: "to replace",
  delete: "to delete",
  unchanged: "unchanged",
  notChecked: "not checked",
  outOfScope: "out of scope",
};

/** The result of one or more plans. */
export interface Summary {
  /**
   * The most urgent action. `unchanged` is the all-clear: at least one object, none that changes or fails, and no gap.
   */
  readonly outcome: PlanAction;
  readonly counts: ActionCounts;
  /** The sum over the objects that fail or are updated. */
  readonly extent: ApplyExtent;
  /** Whether the absence of findings means anything: something was checked, nothing fails, and there is no gap. */
  readonly isConclusive: boolean;
  /** How many of the objects and gaps that were not checked may make the apply fail, or take something from others. */
  readonly doubtCount: number;
  /** How many of `counts.notChecked` are gaps, which need not stand for an object. */
  readonly gapCount: number;
}

const actionsByUrgency: readonly PlanAction[] = [
  "fail",
  "delete",
  "replace",
  "update",
  "create",
  "notChecked",
  "unchanged",
  "outOfScope",
];

/** Counts what plans do. Reports and views get these counts as part of the `ApplyVerdict`. */
export function summarize(plans: readonly Plan[]): Summary {
  const counts = countActions(plans);
  const outcome = actionsByUrgency.find((action) => counts[action] > 0) ?? "notChecked";
  const extent = { conflicts: 0, errors: 0, fields: 0 };
  for (const { objects } of plans)
    for (const object of objects) {
      extent.conflicts += object.extent?.conflicts ?? 0;
      extent.errors += object.extent?.errors ?? 0;
      extent.fields += object.extent?.fields ?? 0;
    }
  return {
    outcome,
    counts,
    extent,
    doubtCount:
      counts.notChecked -
      countMatching(
        plans,
        ({ action, hook, succeedsAnyway }) =>
          action === "notChecked" && hook?.isCounted !== false && succeedsAnyway === true,
      ),
    gapCount: plans.reduce((count, { gaps }) => count + gaps.length, 0),
    isConclusive: counts.notChecked === 0 && !["fail", "notChecked", "outOfScope"].includes(outcome),
  };
}

/** Sorts failures first and unchanged objects last. */
export function rankByUrgency(action: PlanAction): number {
  return actionsByUrgency.indexOf(action);
}

/**
 * Counts the objects per action. Gaps and documents that do not parse count as not checked, and a failing unit as one
 * failure.
 */
export function countActions(plans: readonly Plan[]): ActionCounts {
  const counts = { fail: 0, create: 0, update: 0, replace: 0, delete: 0, unchanged: 0, notChecked: 0, outOfScope: 0 };
  for (const plan of plans) {
    const { objects, gaps, leftOut, outOfScope } = plan;
    if (willUnitFail(plan)) counts.fail++;
    counts.outOfScope += outOfScope.length;
    for (const { action, hook } of objects) if (hook?.isCounted !== false) counts[action]++;
    counts.notChecked += gaps.length + leftOut.filter(({ broken }) => broken).length;
  }
  for (const { action, hook } of listRepeatedObjects(plans)) if (hook?.isCounted !== false) counts[action]--;
  return { ...counts, delete: counts.delete - listRecreatedMoves(plans).length };
}

/** Counts the hooks that run now, and that no action counts. */
export function countHooksToRun(plans: readonly Plan[]): number {
  return countMatching(
    plans,
    (object) =>
      object.hook?.isCounted === false &&
      !isDeferred(object) &&
      (object.action !== "unchanged" || object.hook.runsAgain === true),
  );
}

/** Counts the objects that pass a test, each once. */
function countMatching(plans: readonly Plan[], matches: (planned: PlannedObject) => boolean): number {
  return (
    plans.reduce((sum, { objects }) => sum + objects.filter(matches).length, 0) -
    listRepeatedObjects(plans).filter(matches).length
  );
}

/**
 * Lists the planned objects that would be counted twice. If two units declare the same deployer object, such as one
 * Application, both plans contain the same objects.
 */
function listRepeatedObjects(plans: readonly Plan[]): readonly PlannedObject[] {
  const originalIds = new Set(plans.flatMap(({ duplicateOf }) => duplicateOf ?? []));
  if (originalIds.size === 0) return [];
  const seenKeys = new Set<string>();
  return plans.flatMap(({ unit, duplicateOf = unit.id, objects }) => {
    if (!originalIds.has(duplicateOf)) return [];
    const getKey = ({ action, hook, object }: PlannedObject): string =>
      [duplicateOf, action, hook?.isCounted, getObjectId(object)].join();
    const repeated = objects.filter((planned) => planned.handover === undefined && seenKeys.has(getKey(planned)));
    for (const planned of objects) seenKeys.add(getKey(planned));
    return repeated;
  });
}

/** An object that one unit deletes and another creates again is counted once, as replaced. */
function listRecreatedMoves(plans: readonly Plan[]): readonly PlannedObject[] {
  if (plans.length < 2) return [];
  const listMoved = (role: string, wantedAction: PlanAction): readonly PlannedObject[] =>
    plans.flatMap(({ objects }) =>
      objects.filter(({ action, handover }) => handover?.role === role && action === wantedAction),
    );
  const replacedIds = new Set(listMoved("arrives", "replace").map(({ object }) => getObjectId(object)));
  return listMoved("leaves", "delete").filter(({ object }) => replacedIds.has(getObjectId(object)));
}

/** Lists the objects that `countActions` counts, each with its plan. */
export function listCountedObjects(
  plans: readonly Plan[],
): readonly { readonly plan: Plan; readonly planned: PlannedObject }[] {
  const uncounted = new Set([...listRepeatedObjects(plans), ...listRecreatedMoves(plans)]);
  return plans.flatMap((plan) =>
    plan.objects
      .filter((planned) => planned.hook?.isCounted !== false && !uncounted.has(planned))
      .map((planned) => ({ plan, planned })),
  );
}

/**
 * Formats the counts, such as "2 to update, 1 to delete, 14 unchanged, 1 not checked". Empty if all counts are zero.
 */
export function formatActionCounts(counts: ActionCounts): string {
  const actions = Object.keys(actionLabels) as PlanAction[];
  return actions
    .filter((action) => counts[action] !== 0)
    .map((action) => `${counts[action]} ${actionLabels[action]}`)
    .join(", ");
}

/** Says how many of the counted changes only a later apply makes; empty if none. */
export function describeDeferredChanges(plans: readonly Plan[]): string {
  const count = countMatching(plans, isDeferred);
  return count === 0 ? "" : `${count === 1 ? "1 change waits" : `${count} changes wait`} for a later apply`;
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

/** An object's key with the namespace that it has in the cluster, which its manifest may leave out. */
export function getStoredKey({ object, live }: PlannedObject): ObjectKey {
  return live !== undefined && "source" in live && live.source.from === "cluster"
    ? { ...object, namespace: live.source.namespace }
    : object;
}

/**
 * An object that the apply sends and whose live object was looked up. This excludes hooks and objects with generated
 * names.
 */
export type SentObject = PlannedObject & ObjectOutcome;

export function listSentObjects(plans: readonly Plan[]): readonly SentObject[] {
  return plans.flatMap(({ objects }) =>
    objects.filter((object): object is SentObject => object.live !== undefined && object.unnamed === undefined),
  );
}

/** One reason for each object and each gap that was not checked. */
export function listReasonsNotChecked(plans: readonly Plan[]): readonly string[] {
  const reasons: string[] = [];
  for (const { objects, gaps } of plans) {
    for (const { action, notChecked } of objects)
      if (action === "notChecked" && notChecked) reasons.push(notChecked.reason);
    for (const { reason } of gaps) reasons.push(reason);
  }
  return reasons;
}

/** Everything among a unit's inputs that was not compared with a live object, with the reason. */
export function listSkippedInputs({
  gaps,
  leftOut,
  objects,
}: Plan): readonly (Omit<Gap, "cause"> & { readonly broken?: boolean })[] {
  return [
    ...gaps,
    ...leftOut,
    ...objects.flatMap(({ unnamed, hook, file, range }) =>
      unnamed === undefined || hook ? [] : { reason: unnamed, file, range },
    ),
  ];
}
