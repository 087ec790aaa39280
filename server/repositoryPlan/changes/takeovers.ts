/** Finds the objects that leave one unit and that another unit of the same cluster gains. */

import { memoize } from "../../../shared/util/collections.ts";
import { type ApplyUnit, getObjectId, getRepositoryRelativeName } from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { areOtherEnvironments, createRootFinder, getDestinationId } from "../placement/environments.ts";
import { flatMapUnits } from "../planner/concurrency.ts";
import type { UnitChanges } from "./affectedUnits.ts";
import type { Sides } from "./changedInputs.ts";
import { listIds } from "./departures.ts";
import { readUnitContent } from "./deployedObjects.ts";
import { isInventoryInUse } from "./unitUse.ts";

/** The test takes an object and the base's unit that had it. */
export function createTakeoverTest(
  { head, base, revision }: Sides,
  changes: UnitChanges,
): (key: ObjectKey, former: ApplyUnit) => Promise<boolean> {
  const findHeadRoots = createRootFinder(head);
  const findBaseRoots = createRootFinder(base);

  /** This builds the affected units again, so it is called only once an object is missing. */
  const listGains = memoize(({ affectedIds, uses, findFormerUnit }: UnitChanges) => {
    const units = [...affectedIds].flatMap((id) => head.selections.get(id)?.unit ?? []);
    return flatMapUnits(
      units.filter((unit) => isInventoryInUse(uses, unit)),
      async (unit) => {
        const former = findFormerUnit(unit);
        const formerIds = former === undefined ? new Set<string>() : listIds(await readUnitContent(base, former));
        const gainedIds = [...listIds(await readUnitContent(head, unit))].filter((id) => !formerIds.has(id));
        return gainedIds.length === 0 ? [] : [{ unit, ids: new Set(gainedIds) }];
      },
    );
  });

  /** Environments often have the same objects, so only a unit of the same cluster can take one over. */
  function isInSameCluster(former: ApplyUnit, unit: ApplyUnit): boolean {
    const isOther = (formerPaths: readonly string[], paths: readonly string[]): boolean =>
      areOtherEnvironments(
        formerPaths.map((file) => getRepositoryRelativeName(file, [revision.folder])).join(),
        paths.map((file) => getRepositoryRelativeName(file, [revision.root])).join(),
      );
    return (
      getDestinationId(former) === getDestinationId(unit) &&
      !isOther(findBaseRoots(former), findHeadRoots(unit)) &&
      !isOther([former.declaredAt.file], [unit.declaredAt.file])
    );
  }

  return async (key, former) =>
    (await listGains(changes)).some(({ unit, ids }) => ids.has(getObjectId(key)) && isInSameCluster(former, unit));
}
