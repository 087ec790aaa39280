/** Determines which cluster or environment of a repository a unit belongs to. */
import path from "node:path";
import { getOrCompute, groupBy } from "../../../shared/util/collections.ts";
import type { UnitCatalog, Workspace } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, findDestination, getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import { formatKindNamespaceName } from "../../io/files/public.ts";

/**
 * Returns a function that lists the folders of a unit's outermost ancestors. Each such folder is assumed to describe
 * one cluster.
 */
export function createRootFinder({
  catalog,
}: {
  readonly catalog: UnitCatalog;
}): (unit: ApplyUnit) => readonly string[] {
  const rootsById = new Map<string, readonly string[]>();
  function listParents({ parent, deployer, declaredAt }: ApplyUnit): readonly ApplyUnit[] {
    if (parent) return [parent];
    return deployer ? catalog.findUnitsUsing(declaredAt.file) : [];
  }
  function findRoots(unit: ApplyUnit): readonly string[] {
    return getOrCompute(rootsById, unit.id, () => {
      // Cache an empty result first, to end the recursion where deployer objects apply each other.
      rootsById.set(unit.id, []);
      const parents = listParents(unit);
      const roots = [...new Set(parents.flatMap(findRoots))];
      return roots.length > 0 ? roots : [path.dirname(unit.declaredAt.file)];
    });
  }
  return findRoots;
}

const clusterFolderPattern = /^(?:[^/]+\/){0,5}(?:clusters|envs?|environments)\/[^/]+/;

/**
 * Returns a function that names the cluster to which a Flux or Argo CD unit deploys: its destination, or else its root
 * folder if the repository has several clusters. The name of any other unit is a path already.
 */
export function createEnvironmentNamer(workspace: Workspace): (unit: ApplyUnit) => string | undefined {
  const findRoots = createRootFinder(workspace);
  function nameRoots(unit: ApplyUnit): readonly string[] {
    const roots = findRoots(unit).map((root) =>
      getRepositoryRelativeName(root, workspace.files.getWorkspaceScope().repositoryRoots),
    );
    return [
      ...new Set(roots.map((root) => clusterFolderPattern.exec(root)?.[0] ?? root.replace(/\/flux-system$/, ""))),
    ].sort();
  }
  function detectSeveralClusters(): boolean {
    const units = workspace.catalog.listDeployedUnits();
    const namesakes = [...groupBy(units, ({ deployer }) => formatKindNamespaceName(deployer?.value ?? null)).values()];
    const clusterFolders = new Set(units.flatMap(nameRoots).filter((root) => clusterFolderPattern.test(root)));
    return (
      clusterFolders.size > 1 ||
      namesakes.some((group) => new Set(group.map((unit) => nameRoots(unit).join())).size > 1)
    );
  }
  let hasSeveralClusters: boolean | undefined;
  return (unit) => {
    if (unit.deployer === undefined) return undefined;
    const { name, server } = findDestination(unit.deployer.value) ?? {};
    // Show only the host, since the server's URL may hold credentials.
    const destination = name || (server && URL.canParse(server) ? new URL(server).host : undefined);
    if (destination && !destination.includes("{")) return destination;
    hasSeveralClusters ??= detectSeveralClusters();
    return hasSeveralClusters ? nameRoots(unit).join(", ") : undefined;
  };
}

/** Returns a test whether a file is deployed, but only to other clusters than the unit's. */
export function createOtherClusterTest(workspace: Workspace): (file: string, unit: ApplyUnit) => boolean {
  const nameEnvironment = createEnvironmentNamer(workspace);
  const listNames = (unit: ApplyUnit): readonly string[] => (nameEnvironment(unit) ?? "").split(", ");
  return (file, unit) => {
    const users = workspace.catalog.findUnitsUsing(file).filter(({ deployer }) => deployer !== undefined);
    if (users.length === 0 || users.some(({ id }) => id === unit.id)) return false;
    return !users.flatMap(listNames).some((name) => listNames(unit).includes(name));
  };
}

export function getDestinationId({ deployer }: ApplyUnit): string | undefined {
  return deployer && findDestination(deployer.value)?.id;
}

const stagePattern = /(?<![a-z])(?:dev|test|qa|uat|stag|preprod|prod)(?=(?:elop|elopment|e|ing|uction)?(?![a-z]))/gi;

/**
 * Whether two paths, relative to the repository, name different clusters or stages. A path that names none may be for
 * any.
 */
export function areOtherEnvironments(a: string, b: string): boolean {
  const differ = (readName: (text: string) => string | undefined): boolean => {
    const first = readName(a);
    const second = readName(b);
    return first !== undefined && second !== undefined && first !== second;
  };
  return (
    differ((text) => clusterFolderPattern.exec(text)?.[0].split("/").at(-1)) ||
    differ((text) => text.match(stagePattern)?.join().toLowerCase())
  );
}

/**
 * Whether a path, relative to the repository, suggests that its file is not in use, as "backup" or "old" does. This is
 * a guess, meant for choosing between files that declare the same object.
 */
export function looksSetAside(name: string): boolean {
  return /(?<![a-z])(?:bac?kup|bak|old|orig|copy|archived?|obsolete|deprecated|unused|disabled|example|sample)s?(?![a-z])/i.test(
    name,
  );
}
