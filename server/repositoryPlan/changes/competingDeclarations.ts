/**
 * Finds the declarations of one revision that describe the same deployer object, of which a cluster can have only one.
 */
import { type ApplyUnit, getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import { areOtherEnvironments, createRootFinder, looksSetAside } from "../placement/environments.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { listUnitPaths } from "./changedInputs.ts";
import { getClusterIdentity } from "./namesakes.ts";

export interface Declaration {
  readonly unit: ApplyUnit;
  readonly isDeployed: boolean;
  /** Whether its path suggests an unused copy, with a word such as "backup" or "old". */
  readonly isSetAside: boolean;
  /** The folders of its outermost ancestors, relative to the repository. Each represents one cluster. */
  readonly roots: readonly string[];
}

/**
 * Returns a function that lists a unit's own declaration, and then its duplicates: they have its name, its cluster and
 * its sources.
 */
export function createDuplicateLister(
  tree: UnitTree,
  root: string,
): (unit: ApplyUnit) => readonly [Declaration, ...Declaration[]] {
  const findRoots = createRootFinder(tree);
  const toName = (file: string): string => getRepositoryRelativeName(file, [root]);
  const identify = (unit: ApplyUnit): string => JSON.stringify([getClusterIdentity(unit), listUnitPaths(unit, root)]);
  const describe = (unit: ApplyUnit): Declaration => ({
    unit,
    isDeployed: isAppliedByDeployer(tree, unit),
    isSetAside: looksSetAside(toName(unit.declaredAt.file)),
    roots: findRoots(unit).map(toName),
  });
  return (unit) => {
    const own = describe(unit);
    // If a deployer applies this declaration, it is the one in the cluster, and so has no duplicates.
    if (unit.deployer === undefined || own.isDeployed) return [own];
    const identity = identify(unit);
    const namesakes = tree.catalog
      .findDeployedUnitsNamed(unit.name)
      .filter((other) => other.id !== unit.id && identify(other) === identity);
    return [own, ...namesakes.map(describe).filter((other) => shareCluster(own, other))];
  };
}

/**
 * Whether two declarations are for one cluster. Different root folders are taken for different clusters, unless one
 * declaration is a set-aside copy or a deployer applies `other`.
 */
function shareCluster(own: Declaration, other: Declaration): boolean {
  if (areOtherEnvironments(own.roots.join(), other.roots.join())) return false;
  return (
    own.roots.some((root) => other.roots.includes(root)) || own.isSetAside !== other.isSetAside || other.isDeployed
  );
}

/** The higher the rank, the more likely the cluster has this declaration. */
export function rankDeclaration({ isDeployed, isSetAside }: Declaration): number {
  return isDeployed ? 2 : Number(!isSetAside);
}

/** Lists the units that apply the object which declares this one. */
export function listDeclarationAppliers(
  { catalog }: UnitTree,
  { parent, declaredAt }: ApplyUnit,
): readonly ApplyUnit[] {
  return parent ? [parent] : catalog.findUnitsUsing(declaredAt.file);
}

/** Whether a deployer or a release applies the unit's deployer object. That may be the unit itself. */
export function isAppliedByDeployer(tree: UnitTree, unit: ApplyUnit): boolean {
  return listDeclarationAppliers(tree, unit).some(
    ({ deployer, isBootstrap, source }) => deployer !== undefined || isBootstrap || source.kind === "chart",
  );
}
