/**
 * Decides which plan is shown for an object, and whether it is current. Nothing outside the store compares the three
 * sources:
 *
 * - The plan of the user's changes is shown for the units that they affect.
 * - Check Workspace's plan is shown for any other unit while it is current, if the open file's plan is incomplete or
 *   the result depends on other units.
 * - An open file's own plan is shown everywhere else. It also wins if it has the same result, since it includes dry
 *   runs and more fixes, and if it has a failure that the commit's plan cannot rule out.
 */

import { getOrCompute, groupByEachKey, memoize } from "../../../shared/util/collections.ts";
import { getVerdict, isForOtherCluster, listFindings, losesData } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { listUnitAndAncestors } from "../../desiredState/catalog/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import type { Changes } from "../background/model.ts";
import { isHarm, listChangePlans, selectFilePlans } from "../views/changes/filePlans.ts";
import type { PlanSnapshot, ShownPlans } from "./model.ts";

/** Indexes plans by unit and by file, so that a lookup does not get slower as the repository grows. */
const indexPlans = memoize((plans: readonly Plan[]) => {
  const listFiles = (plan: Plan): readonly string[] => [
    ...new Set([plan.unit.declaredAt.file, ...plan.texts.files, ...listFindings([plan]).map(({ file }) => file)]),
  ];
  return {
    byUnitId: new Map(plans.map((plan) => [plan.unit.id, plan])),
    byFile: groupByEachKey(plans, listFiles),
    partsByFile: new Map<string, readonly Plan[]>(),
  };
});

const listArrivingIds = memoize(
  (plans: readonly Plan[]) =>
    new Set(
      plans.flatMap(({ objects }) =>
        objects.flatMap(({ object, handover }) => (handover?.role === "arrives" ? getObjectId(object) : [])),
      ),
    ),
);

/** Lists the plans that read a file or have a finding in it. */
export function listPlansOfFile(plans: readonly Plan[], file: string): readonly Plan[] {
  return indexPlans(plans).byFile.get(file) ?? [];
}

function listFileParts(plans: readonly Plan[], file: string): readonly Plan[] {
  return getOrCompute(indexPlans(plans).partsByFile, file, () => selectFilePlans(listPlansOfFile(plans, file), file));
}

export function isOfChanges({ changes }: PlanSnapshot, unitId: string): boolean {
  return indexPlans(listChangePlans(changes)).byUnitId.has(unitId);
}

/** Finds a unit's plan in the plan of the user's changes, or else in the result of Check Workspace. */
export function findCommitPlan({ changes, check }: PlanSnapshot, unitId: string): Plan | undefined {
  return indexPlans(listChangePlans(changes)).byUnitId.get(unitId) ?? indexPlans(check.plans).byUnitId.get(unitId);
}

/**
 * Finds the plan that covers an open file's own plan. The unit IDs may differ: the editor plans a plain manifest by
 * itself, while the commit plans it with its folder or deployer.
 */
export function findCoveringPlan(plans: readonly Plan[], { unit }: Plan): Plan | undefined {
  const { file } = unit.declaredAt;
  const hasManifest = ({ objects }: Plan): boolean => objects.some((planned) => planned.file === file);
  return (
    indexPlans(plans).byUnitId.get(unit.id) ??
    (unit.source.kind === "files" ? listPlansOfFile(plans, file).find(hasManifest) : undefined)
  );
}

export function isCheckCurrent({ check }: PlanSnapshot, { texts }: Plan): boolean {
  return (
    !check.isOutdated && (check.editedFiles.size === 0 || !texts.files.some((file) => check.editedFiles.has(file)))
  );
}

/** Whether a plan of the commit may concern a file. If not, the file's own plans are used without comparing them. */
export function isKnownToCommit(snapshot: PlanSnapshot, file: string): boolean {
  return listPlansOfFile(listChangePlans(snapshot.changes), file).length > 0 || isKnownToCheck(snapshot, file);
}

export function isKnownToCheck({ check }: PlanSnapshot, file: string): boolean {
  return !check.editedFiles.has(file) && listPlansOfFile(check.plans, file).length > 0;
}

/** Chooses between an open file's own plan and the commit's plan of the same unit. */
export function chooseUnitPlan(snapshot: PlanSnapshot, ownPlan: Plan): Plan {
  const changePlan = findCoveringPlan(listChangePlans(snapshot.changes), ownPlan);
  if (changePlan !== undefined)
    return hasSameAnswer(ownPlan, changePlan) || knowsOfFailure(ownPlan, changePlan) ? ownPlan : changePlan;
  const checkedPlan = findCoveringPlan(snapshot.check.plans, ownPlan);
  if (checkedPlan === undefined || !isCheckCurrent(snapshot, checkedPlan) || knowsOfFailure(ownPlan, checkedPlan))
    return ownPlan;
  // Check Workspace does not follow changes in the cluster, so prefer it only if the open file's plan lacks objects or
  // the result depends on other units.
  return lacksObjects(ownPlan) || dependsOnOtherUnits(checkedPlan, ownPlan, snapshot.check.plans)
    ? checkedPlan
    : ownPlan;
}

/** Lists the plans of Check Workspace that are shown instead of an open file's own plans. */
export function listShownCheckPlans(snapshot: PlanSnapshot, ownPlans: readonly Plan[]): readonly Plan[] {
  const plans = ownPlans.map((ownPlan) => chooseUnitPlan(snapshot, ownPlan));
  return [...new Set(plans.filter((plan) => !ownPlans.includes(plan) && !isOfChanges(snapshot, plan.unit.id)))];
}

/** Chooses the plans to show for a file. `ownPlans` are empty if the file is closed. */
export function findShownPlans(snapshot: PlanSnapshot, file: string, ownPlans: readonly Plan[]): ShownPlans {
  if (snapshot.changes.isOutdated) return { source: "pending", plans: [] };
  const commitPlans = [
    ...listFileParts(listChangePlans(snapshot.changes), file),
    ...selectFilePlans(listShownCheckPlans(snapshot, ownPlans), file),
  ];
  if (commitPlans.length === 0) return { source: "own", plans: [] };
  const shownOwnPlans = ownPlans.filter((ownPlan) => chooseUnitPlan(snapshot, ownPlan) === ownPlan);
  const findOwn = ({ unit }: Plan): Plan | undefined =>
    shownOwnPlans.find((ownPlan) => findCoveringPlan(commitPlans, ownPlan)?.unit.id === unit.id);
  const failingOwnPlans = shownOwnPlans.filter((ownPlan) => {
    const coveringPlan = findCoveringPlan(commitPlans, ownPlan);
    return coveringPlan === undefined
      ? getVerdict([ownPlan]).outcome === "fail"
      : knowsOfFailure(ownPlan, coveringPlan);
  });
  const isReplaced = (plan: Plan): boolean => failingOwnPlans.some((ownPlan) => ownPlan === findOwn(plan));
  return {
    source: commitPlans.every((plan) => findOwn(plan) !== undefined) ? "own" : "commit",
    plans: [...commitPlans.filter((plan) => !isReplaced(plan)), ...failingOwnPlans],
  };
}

/**
 * Lists the input files on which the plans' results depend. A plan of plain manifests without a deployer adds no files,
 * because each manifest is applied independently of the others.
 */
export function listInputFiles({ changes }: PlanSnapshot, plans: readonly Plan[]): ReadonlySet<string> {
  const hasOtherUnits = plans.some(({ objects }) =>
    objects.some(({ handover, timing }) => handover !== undefined || timing !== undefined),
  );
  const relevantPlans = hasOtherUnits ? [...plans, ...listChangePlans(changes)] : plans;
  const files = new Set<string>();
  for (const { unit, texts } of relevantPlans) {
    if (unit.source.kind === "files" && unit.deployer === undefined) continue;
    for (const file of texts.files) files.add(file);
    for (const { declaredAt } of listUnitAndAncestors(unit)) files.add(declaredAt.file);
  }
  return files;
}

/**
 * Whether the commit's plan has the final say about an object. If it does not, the open file's plan may be better
 * informed, for example because the user has asked to read the object's Helm release.
 */
export function decidesObject({ unit }: Plan, { notChecked, release }: PlannedObject): boolean {
  return notChecked === undefined && unit.deployer !== undefined && release?.isKnown !== false;
}

/**
 * Whether an open file's plan agrees with the commit's. Unchanged objects are ignored, since the file's plan may lack
 * them.
 */
function hasSameAnswer(ownPlan: Plan, plan: Plan): boolean {
  if (ownPlan.unit.source.kind !== "files") return describeAnswer(ownPlan) === describeAnswer(plan);
  if (plan.unit.source.kind !== "files") return false;
  const [part] = selectFilePlans([plan], ownPlan.unit.declaredAt.file);
  return part !== undefined && describeAnswer(ownPlan) === describeAnswer(part);
}

const describeAnswer = memoize((plan: Plan): string => {
  const changing = plan.objects.filter(({ action }) => action !== "unchanged");
  const answers = changing.map(
    ({ object, action, timing }) => `${getObjectId(object)} ${action} ${timing?.when ?? "now"}`,
  );
  return JSON.stringify([
    answers.sort(),
    plan.findings.filter(isHarm).length,
    plan.decision?.verdict,
    getVerdict([plan]).outcome,
  ]);
});

function knowsOfFailure(ownPlan: Plan, plan: Plan): boolean {
  return listOwnFailures(ownPlan, plan).length > 0;
}

/**
 * Lists the failing objects of an open file's plan that should be added to `plan`, the commit's plan. An object is
 * listed if `plan` does not report its failure and cannot rule the failure out. The list is empty if `plan` loses data,
 * since a data loss is more urgent.
 */
function listOwnFailures({ objects }: Plan, plan: Plan): readonly PlannedObject[] {
  const failing = objects.filter(({ action, verified }) => action === "fail" || verified?.accepted === false);
  if (failing.length === 0 || isForOtherCluster(plan) || listFindings([plan]).some(losesData)) return [];
  const plannedById = new Map(plan.objects.map((planned) => [getObjectId(planned.object), planned]));
  return failing.filter(({ object, verified }) => {
    const planned = plannedById.get(getObjectId(object));
    return (
      planned?.action !== "fail" &&
      (planned === undefined || verified?.accepted === false || !decidesObject(plan, planned))
    );
  });
}

/** Whether an open file's plan knows of a failure that the plan of the user's changes lacks. */
export function addsFailureToChanges({ changes }: PlanSnapshot, ownPlan: Plan): boolean {
  const changePlan = findCoveringPlan(listChangePlans(changes), ownPlan);
  return changePlan !== undefined && knowsOfFailure(ownPlan, changePlan);
}

/**
 * Returns the plan of the user's changes with the failures that only open files know of, such as a rejected dry run.
 */
export function addOwnFailures({ changes }: PlanSnapshot, ownPlans: readonly Plan[]): Changes {
  if (ownPlans.length === 0 || changes.isOutdated) return changes;
  function addTo(plan: Plan): Plan {
    const coveredPlans = ownPlans.filter((ownPlan) => findCoveringPlan(listChangePlans(changes), ownPlan) === plan);
    const failures = coveredPlans.flatMap((ownPlan) => listOwnFailures(ownPlan, plan));
    const failuresById = new Map(failures.map((planned) => [getObjectId(planned.object), planned]));
    if (failuresById.size === 0) return plan;
    return {
      ...plan,
      objects: [
        ...failuresById.values(),
        ...plan.objects.filter(({ object }) => !failuresById.has(getObjectId(object))),
      ],
    };
  }
  return {
    ...changes,
    comparisons: changes.comparisons.map((comparison) => ({ ...comparison, plans: comparison.plans.map(addTo) })),
  };
}

/**
 * Whether an open file's plan is incomplete. For a large or hidden file, the editor reads only some of the live
 * objects. For a unit that the file only declares, such as a HelmRelease's release, the editor renders no objects.
 */
function lacksObjects({ objects }: Plan): boolean {
  return objects.length === 0 || objects.some(({ live }) => live?.state === "pending");
}

function dependsOnOtherUnits({ objects, decision }: Plan, ownPlan: Plan, commitPlans: readonly Plan[]): boolean {
  return (
    decision?.cause === "waiting" ||
    decision?.cause === "missing-dependency" ||
    objects.some(
      ({ handover, timing }) => handover !== undefined || timing?.when === "maybe" || timing?.when === "unknown",
    ) ||
    ownPlan.objects.some(
      ({ object, removal }) => removal !== undefined && listArrivingIds(commitPlans).has(getObjectId(object)),
    )
  );
}
