/** Finds the changes that a kustomization repeats, because it only includes the folders of deployers. */

import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { groupBy, memoize } from "../../../shared/util/collections.ts";
import type { PlannedObject } from "../../applyPlan/types/public.ts";
import { type ApplyUnit, getObjectId } from "../../desiredState/deployers/public.ts";
import type { UnitChanges } from "../changes/affectedUnits.ts";
import type { ObjectDifference, ObjectVersions } from "../changes/objectVersions.ts";
import type { UnitTree } from "../selection/unitTree.ts";

/** Finds a deployer's unit that reads the object's file, and makes every edit that `overlay` makes to that object. */
export async function findDeployerOfChange(
  overlay: ApplyUnit,
  { object, file }: PlannedObject,
  { catalog }: UnitTree,
  { records, affectedIds }: UnitChanges,
): Promise<ApplyUnit | undefined> {
  if (overlay.deployer !== undefined || overlay.source.kind !== "kustomization") return undefined;
  const difference = (await records.findVersions(overlay))?.differences.get(getObjectId(object));
  if (difference === undefined) return undefined;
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
