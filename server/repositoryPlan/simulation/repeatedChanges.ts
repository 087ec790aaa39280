/**
 * A kustomization that only includes the folders of deployers would repeat each of their changes. Without a cluster,
 * such a change is put out of scope if a deployer's plan shows all of it, for the same object and file.
 */

import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import { losesData } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject } from "../../applyPlan/types/public.ts";
import { type ApplyUnit, getObjectId } from "../../desiredState/deployers/public.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import type { ObjectDifference, ObjectVersions } from "../changes/objectVersions.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { hasKnownManager, noKnownDeployer } from "./undeployedChanges.ts";

export async function settleRepeatedChanges(plan: Plan, head: UnitTree, changes: UnitChanges): Promise<Plan> {
  const { unit } = plan;
  const isUndeployedOverlay =
    unit.deployer === undefined && unit.source.kind === "kustomization" && changes.uses.get(unit) !== "applied";
  const versions = isUndeployedOverlay ? await changes.records.findVersions(unit) : undefined;
  if (versions === undefined) return plan;
  const objects: PlannedObject[] = [];
  for (const planned of plan.objects) {
    const difference = mayRepeat(unit, planned) ? versions.differences.get(getObjectId(planned.object)) : undefined;
    const deployer = difference && (await findDeployerOfChange(planned, difference, head, changes));
    objects.push(deployer === undefined ? planned : leaveToDeployer(planned, unit, deployer));
  }
  return { ...plan, objects };
}

/** A loss of data is never left to another plan. */
function mayRepeat(unit: ApplyUnit, planned: PlannedObject): boolean {
  const { action, findings } = planned;
  return (action === "create" || action === "update") && !hasKnownManager(unit, planned) && !findings.some(losesData);
}

function leaveToDeployer(planned: PlannedObject, unit: ApplyUnit, deployer: ApplyUnit): PlannedObject {
  const { states: _, restartsPods: __, ...rest } = planned;
  const reason = `its change is shown for ${deployer.name}, and neither Flux nor Argo CD builds ${unit.name}`;
  return { ...rest, action: "outOfScope", notChecked: { ...noKnownDeployer, reason } };
}

/** Finds a deployer's unit that reads the object's file, and makes every edit of `difference` to the same object. */
async function findDeployerOfChange(
  { object, file }: PlannedObject,
  difference: ObjectDifference,
  { catalog }: UnitTree,
  { records, affectedIds }: UnitChanges,
): Promise<ApplyUnit | undefined> {
  const edits = [...listEdits(difference)];
  // A deployer may set the namespace, and add edits of its own.
  const showsChange = (other: ObjectDifference): boolean =>
    [undefined, other.after[0]?.key.namespace].includes(object.namespace) &&
    edits.every((edit) => listEdits(other).has(edit));
  for (const unit of catalog.findUnitsUsing(file)) {
    const versions = unit.deployer && affectedIds.has(unit.id) ? await records.findVersions(unit) : undefined;
    if (versions && groupByName(versions).get(`${object.kind} ${object.name}`)?.some(showsChange)) return unit;
  }
  return undefined;
}

const groupByName = memoize(({ differences }: ObjectVersions) =>
  groupBy([...differences.values()], ({ after }) => `${after[0]?.key.kind} ${after[0]?.key.name}`),
);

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
