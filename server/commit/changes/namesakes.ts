/** Finds the units of the base whose deployer object is, in the cluster, the same object as that of a unit of the head. */
import { groupBy } from "../../../shared/fieldpath/collections.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { asMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { formatKindAndName, toWorkingTreePath } from "../../io/files/public.ts";
import type { ApplyUnit } from "../../repository/deployers/public.ts";
import { createRootFinder, getDestinationId } from "../placement/environments.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import type { Sides } from "./changedInputs.ts";

export interface Namesakes {
  /** Returns the one in the unit's own cluster. Environments often use the same names, so the two must share a root and deploy the same. */
  findInSameCluster(unit: ApplyUnit): ApplyUnit | undefined;
  /**
   * Returns the one that the unit continues after its deployer object has moved to another file of its folder, if no deployer applies either
   * file. Another folder may stand for another cluster.
   */
  findMoved(unit: ApplyUnit): ApplyUnit | undefined;
}

export function indexNamesakes({ head, base, revision }: Sides): Namesakes {
  const [findHeadRoots, findBaseRoots] = [createRootFinder(head), createRootFinder(base)];
  const unitsByIdentity = groupBy(
    [...base.selections.values()].flatMap(({ unit }) => (unit.deployer === undefined ? [] : unit)),
    getClusterIdentity,
  );
  const listAll = (unit: ApplyUnit): readonly ApplyUnit[] => (unit.deployer && unitsByIdentity.get(getClusterIdentity(unit))) ?? [];
  const sharesRoot = (unit: ApplyUnit, former: ApplyUnit): boolean =>
    findBaseRoots(former).some((root) => findHeadRoots(unit).includes(toWorkingTreePath(revision, root)));

  return {
    findInSameCluster: (unit) => listAll(unit).find((former) => deploySame(unit, former) && sharesRoot(unit, former)),
    findMoved(unit) {
      const [former, other] = listAll(unit).filter(
        (candidate) => !head.selections.has(candidate.id) && isOutermost(base, candidate) && sharesRoot(unit, candidate),
      );
      return former !== undefined && other === undefined && isOutermost(head, unit) ? former : undefined;
    },
  };
}

export function getClusterIdentity(unit: ApplyUnit): string {
  const { value = null, namespace } = unit.deployer ?? {};
  return JSON.stringify([formatKindAndName(value), namespace, getDestinationId(unit)]);
}

/** A parent may prune a deployer object that leaves it, so only its own comparison can pair its children. */
function isOutermost({ catalog }: UnitTree, { parent, declaredAt }: ApplyUnit): boolean {
  return parent === undefined && catalog.findUnitsUsing(declaredAt.file).every(({ deployer }) => deployer === undefined);
}

/** The fields of a deployer object's spec that say when and how it applies, and not what. */
const scheduleFields: ReadonlySet<string> = new Set([
  ...["project", "syncPolicy", "ignoreDifferences", "info", "revisionHistoryLimit"],
  ...["interval", "retryInterval", "timeout", "dependsOn", "wait", "healthChecks", "prune"],
]);

function deploySame(unit: ApplyUnit, former: ApplyUnit): boolean {
  const readContent = ({ deployer }: ApplyUnit): Value =>
    new Map([...asMap(valueAt(deployer?.value, "spec"))].filter(([field]) => !scheduleFields.has(field)));
  return equalValues(readContent(unit), readContent(former));
}
