/** Finds what an edit by hand has put in the place of a field that it removed, such as a claim for a device's limit. */

import { type FieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isNewerThanLastApply, type Leftover } from "../../../shared/ownership/prediction/fields/leftovers.ts";
import { groupAddedFields, isKeyOfMap } from "../rules/ownership/editedByHand.ts";

/**
 * A removal leaves no owner, so it is taken for the work of the manager that has since added a field beside it. All
 * that manager's additions go with it, since one may refer to another. List items, labels and the keys of `data` do not
 * stand in for each other, and stay separate choices.
 */
export function listFieldsSwappedIn(snapshot: Snapshot, removedPath: FieldPath): readonly Leftover[] {
  const isIndependent = (path: FieldPath): boolean => path.at(-1)?.kind !== "field" || isKeyOfMap({ path });
  if (isIndependent(removedPath)) return [];
  // In an item such as a container, or in `spec`, most fields have nothing to do with each other.
  const itemLength = Math.max(
    removedPath.findLastIndex((element) => element.kind !== "field" || element.name === "spec") + 1,
    1,
  );
  const surroundings = removedPath.slice(0, itemLength + 1);
  const isBeside = ({ path, owner, outcome }: Leftover): boolean =>
    outcome === "stays" && isAtOrBelow(path, surroundings) && isNewerThanLastApply(snapshot, owner);
  const group = groupAddedFields(snapshot).find((fields) => fields.some(isBeside));
  return group?.filter((addition) => !isKeyOfMap(addition)) ?? [];
}
