/** Finds the managers among which the user must choose before more than the server's fields can be removed. */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { hasAtOrBelow, iteratePaths } from "../../../../shared/fieldpath/set.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { computeAppliedLeafFields } from "../../../../shared/ownership/owners/owners.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import { withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import { findUnownedFields } from "./unownedFields.ts";
import { isApplierKnown, isExportedFromCluster } from "./usersContent.ts";

/**
 * Lists the entries that own a part of what stays in the file. The list is empty if the applier is known, or if naming
 * it would remove nothing more.
 */
export function listPossibleAppliers(snapshot: Snapshot): readonly ManagedFieldsEntry[] {
  const { applier, live, object, kind } = snapshot;
  if (live.state !== "live" || isApplierKnown(snapshot) || (!applier.decided && !applier.ask)) return [];
  const unownedFields = findUnownedFields(snapshot);
  const removedPaths = unownedFields.filter(({ state }) => state === "ticked").map(({ path }) => path);
  const keptPaths = [
    ...iteratePaths(computeAppliedLeafFields([withoutFields(object.value, removedPaths, kind.type)], kind)),
  ];
  // An export keeps what people set by hand whatever the answer, and a controller is not its author.
  const mayBeAuthor = (entry: ManagedFieldsEntry): boolean =>
    !isExportedFromCluster(snapshot) ||
    (entry.subresource === "" && !["controller", "hand"].includes(getManagerRole(snapshot, entry)));
  const owners = live.live.managedFields
    .filter(mayBeAuthor)
    .filter(({ fields }) => keptPaths.some((path) => hasAtOrBelow(fields, path)));
  const hasSeveralWriters = new Set(owners.map(({ manager, subresource }) => `${subresource} ${manager}`)).size > 1;
  return hasSeveralWriters ? owners.filter(({ subresource }) => subresource === "") : [];
}
