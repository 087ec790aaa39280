/**
 * Without a cluster, it is only a guess that kubectl applies the files that no GitOps controller reads. So their new
 * objects, and changes that a deployer's plan already shows, are put out of scope.
 */

import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { isDeployerDeclared } from "../../../shared/ownership/model/confidence.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import { losesData } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import {
  type ApplyUnit,
  describeController,
  getObjectId,
  isProjectKind,
  type NotCheckedReason,
} from "../../desiredState/deployers/public.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import type { ObjectDifference, ObjectVersions } from "../changes/objectVersions.ts";
import type { UnitUse } from "../changes/unitUse.ts";
import type { UnitTree } from "../selection/unitTree.ts";

const noKnownDeployer: NotCheckedReason = {
  cause: "undeployed",
  reason: "no Application or Kustomization reads it",
  nextStep: "If kubectl applies it, give it a manager in .field-ownership.yaml",
};

/** Says why a unit that is unread or superseded is not taken to be applied. */
export function explainDoubt({ name, source, deployer }: ApplyUnit, use: UnitUse): NotCheckedReason {
  if (use === "superseded")
    return {
      cause: "undeployed",
      reason: `another declaration of ${name} seems to be in use`,
      nextStep: "Delete the one that is not applied",
    };
  if (deployer !== undefined)
    return {
      cause: "undeployed",
      reason: `nothing deploys ${describeController(deployer)}`,
      nextStep: "Add its file to a source",
    };
  return source.kind === "files"
    ? noKnownDeployer
    : { ...noKnownDeployer, reason: `no Application or Kustomization builds ${name}` };
}

/** Whether the user has said who applies an object for which kubectl is assumed. */
export function hasKnownManager({ deployer }: ApplyUnit, { applier }: PlannedObject): boolean {
  return deployer === undefined && applier?.decided === true && isDeployerDeclared(applier);
}

/**
 * Marks the new objects of a unit as out of scope if no deployer reads the unit, or if the unit is a new copy of an
 * existing declaration. The report then lists their files, and the objects keep their diffs and findings. An AppProject
 * stays planned, since it is usually applied by hand.
 */
export function settleUnreadCreations(plan: Plan, { catalog }: UnitTree, { uses, findFormerUnit }: UnitChanges): Plan {
  const { unit, objects } = plan;
  const use = uses.get(unit);
  if (use !== "unread" && !(use === "superseded" && findFormerUnit(unit) === undefined)) return plan;
  const isUnread = (planned: PlannedObject): boolean =>
    planned.action === "create" &&
    planned.hook === undefined &&
    !isProjectKind(planned.object.kind) &&
    !hasKnownManager(unit, planned) &&
    (unit.source.kind !== "files" || catalog.findUnitsUsing(planned.file).length === 0);
  const toUnread = (planned: PlannedObject): PlannedObject => ({
    ...planned,
    action: "outOfScope",
    notChecked: explainDoubt(unit, use),
    differsFromBase: true,
  });
  return { ...plan, objects: objects.map((planned) => (isUnread(planned) ? toUnread(planned) : planned)) };
}

/**
 * Puts a change out of scope if a deployer's plan shows all of it, for the same object and file. A kustomization that
 * only includes the folders of deployers would otherwise repeat each of their changes.
 */
export async function settleRepeatedChanges(
  plan: Plan,
  { catalog }: UnitTree,
  { uses, records, affectedIds }: UnitChanges,
): Promise<Plan> {
  const { unit } = plan;
  if (unit.deployer !== undefined || unit.source.kind !== "kustomization" || uses.get(unit) === "applied") return plan;
  const versions = await records.findVersions(unit);

  async function findDeployerOfChange({ object, file }: PlannedObject): Promise<ApplyUnit | undefined> {
    const difference = versions?.differences.get(getObjectId(object));
    if (difference === undefined) return undefined;
    for (const other of catalog
      .findUnitsUsing(file)
      .filter(({ id, deployer }) => deployer !== undefined && affectedIds.has(id))) {
      const otherVersions = await records.findVersions(other);
      const candidates = (otherVersions && groupByName(otherVersions).get(`${object.kind} ${object.name}`)) ?? [];
      const isSameObject = ({ after }: ObjectDifference): boolean =>
        [undefined, after[0]?.key.namespace].includes(object.namespace);
      if (candidates.some((candidate) => isSameObject(candidate) && includesEdits(candidate, difference))) return other;
    }
    return undefined;
  }

  const objects: PlannedObject[] = [];
  for (const planned of plan.objects) {
    const { states: _, restartsPods: __, ...rest } = planned;
    const mayRepeat =
      ["create", "update"].includes(planned.action) &&
      !hasKnownManager(unit, planned) &&
      !planned.findings.some(losesData);
    const other = mayRepeat ? await findDeployerOfChange(planned) : undefined;
    const notChecked = other && {
      ...noKnownDeployer,
      reason: `its change is shown for ${other.name}, and neither Flux nor Argo CD builds ${unit.name}`,
    };
    objects.push(notChecked === undefined ? planned : { ...rest, action: "outOfScope", notChecked });
  }
  return { ...plan, objects };
}

const groupByName = memoize(({ differences }: ObjectVersions) =>
  groupBy([...differences.values()], ({ after }) => `${after[0]?.key.kind} ${after[0]?.key.name}`),
);

function includesEdits(whole: ObjectDifference, part: ObjectDifference): boolean {
  return [...listEdits(part)].every((edit) => listEdits(whole).has(edit));
}

/** Lists the values that an object loses and gains, each with its path. */
const listEdits = memoize(({ before, after }: ObjectDifference): ReadonlySet<string> => {
  const was = new Set(listLeaves(before.map(({ value }) => value)));
  const is = new Set(listLeaves(after.map(({ value }) => value)));
  const lost = [...was].filter((leaf) => !is.has(leaf));
  const gained = [...is].filter((leaf) => !was.has(leaf));
  return new Set([...lost.map((leaf) => `-${leaf}`), ...gained.map((leaf) => `+${leaf}`)]);
});

function listLeaves(value: Value, path = ""): readonly string[] {
  const children = isMap(value) || isList(value) ? [...value.entries()] : [];
  if (children.length === 0) return path === "" ? [] : [`${path}=${printJson(value)}`];
  return children.flatMap(([key, child]) => listLeaves(child, `${path}/${JSON.stringify(key)}`));
}
