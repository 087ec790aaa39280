/** What the repository shows of the cluster that a unit deploys to. */
import path from "node:path";
import { getOrCompute } from "../common/maps.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { findDestination } from "../deployers/registry.ts";
import type { UnitTree } from "./unitTree.ts";

export function getDestinationId({ deployer }: ApplyUnit): string | undefined {
  return deployer && findDestination(deployer.value)?.id;
}

/** Returns a function that lists the folders of a unit's outermost ancestors. Each such folder stands for one cluster. */
export function createRootFinder({ catalog }: UnitTree): (unit: ApplyUnit) => readonly string[] {
  const rootsById = new Map<string, readonly string[]>();
  function findRoots(unit: ApplyUnit): readonly string[] {
    return getOrCompute(rootsById, unit.id, () => {
      // Cache an empty result first, to end the recursion where deployer objects apply each other.
      rootsById.set(unit.id, []);
      const parents = unit.parent ? [unit.parent] : unit.deployer ? catalog.findUnitsUsing(unit.declaredAt.file) : [];
      const roots = [...new Set(parents.flatMap(findRoots))];
      return roots.length > 0 ? roots : [path.dirname(unit.declaredAt.file)];
    });
  }
  return findRoots;
}
