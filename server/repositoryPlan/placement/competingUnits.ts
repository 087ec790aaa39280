/**
 * Finds the units that may be another environment's variant of a planned unit. Reads only the index and the input
 * texts.
 */

import { groupBy, groupByEachKey, memoize } from "../../../shared/util/collections.ts";
import type { PlannedObject } from "../../applyPlan/types/public.ts";
import { uniqueById, type Workspace } from "../../desiredState/catalog/public.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import { searchObjectNames } from "../../io/files/public.ts";
import type { UnitSelection } from "../selection/selectUnits.ts";

/** Each competitor is planned, so only those with the most objects in common are compared. */
const maxCompetitors = 10;
/**
 * A file or object name that more units than this share, such as a common component, does not indicate a competitor.
 */
const maxUnitsPerObject = 100;

/**
 * Returns a function that lists a unit's competitors. A competitor is another unit that uses the same files, declares
 * objects with the same names, or is recorded on the live objects as their deployer.
 */
export function createCompetitorFinder(
  { catalog }: Workspace,
  selections: readonly UnitSelection[],
): (
  unit: ApplyUnit,
  objects: readonly Pick<PlannedObject, "object" | "file">[],
  trackers: readonly string[],
) => readonly ApplyUnit[] {
  const indexByObjectName = memoize((all: readonly UnitSelection[]) =>
    groupByEachKey(all, ({ inputs }) => [...new Set(inputs.flatMap(listObjectNames))]),
  );
  return (unit, objects, trackers) => {
    const ownObjects = objects.filter(({ object }) => object.kind !== "Namespace");
    const hits = ownObjects.flatMap(({ object, file }) => {
      const namesakes = (indexByObjectName(selections).get(`${object.kind} ${object.name}`) ?? []).map(
        (selection) => selection.unit,
      );
      return uniqueById(
        [catalog.findAllUnitsUsing(file), namesakes].filter(({ length }) => length <= maxUnitsPerObject).flat(),
      );
    });
    const byCommonObjects = [...groupBy(hits, ({ id }) => id).values()]
      .filter(({ length }) => 4 * length > ownObjects.length)
      .sort((a, b) => b.length - a.length)
      .map(([other]) => other);
    const competitors = [...trackers.flatMap(catalog.findDeployedUnitsNamed), ...byCommonObjects].filter(
      ({ id }) => id !== unit.id,
    );
    return uniqueById(competitors).slice(0, maxCompetitors);
  };
}

/** Finds object names by a text search, since parsing every input again would double the time. */
const listObjectNames = memoize(({ text }: { readonly text: string }) =>
  searchObjectNames(text, /^kind:[ \t]*["']?(\w+)/m),
);
