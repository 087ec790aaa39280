/** Splits the units of a run into shares, which separate jobs check. */

import { createHash } from "node:crypto";
import type { UnitFilter } from "../../applyPlan/types/public.ts";
import { type ApplyUnit, unitDiscoveries } from "../../desiredState/deployers/public.ts";
import { getUnitOrdering } from "../ordering/unitOrder.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import type { UnitSelection } from "./selectUnits.ts";
import { buildUnit, type UnitTree } from "./unitTree.ts";

/**
 * Adds the units that the selected ones declare. Otherwise all that a root Kustomization or Application declares would
 * land in the root's shard.
 */
export async function discoverChildUnits(tree: UnitTree): Promise<void> {
  const parents = [...tree.selections.values()].filter(mentionsDeployer);
  await tree.index(parents.map(({ unit }) => unit));
  await flatMapUnits(parents, async (parent) => (await buildUnit(tree, parent)).children);
}

/**
 * Lists the units of other shards that this one must read. Any unit of a commit can block another, take over its
 * objects or change its CRD, and only its prediction shows whether it does.
 */
export function listShardContext(
  selections: readonly UnitSelection[],
  shardUnits: readonly ApplyUnit[],
): readonly ApplyUnit[] {
  const shardIds = new Set(shardUnits.map(({ id }) => id));
  if (shardIds.size === selections.length) return [];
  const commit = selections.flatMap((selection) =>
    getUnitOrdering(selection.unit) || mentionsDeployer(selection) ? selection.unit : [],
  );
  return commit.some(({ id }) => shardIds.has(id)) ? commit.filter(({ id }) => !shardIds.has(id)) : [];
}

function mentionsDeployer({ inputs }: UnitSelection): boolean {
  return inputs.some(({ name, text }) => unitDiscoveries.some((discovery) => discovery.mayDeclareApplies(text, name)));
}

export function isInShard({ id }: Pick<ApplyUnit, "id">, shard: UnitFilter["shard"]): boolean {
  return (
    shard === undefined || createHash("sha256").update(id).digest().readUInt32BE() % shard.count === shard.index - 1
  );
}
