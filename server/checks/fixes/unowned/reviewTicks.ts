/** Decides which of the fields that no command removes unasked start ticked in the review of "Remove all". */

import { isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listContestedFields } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { needsOwnClick, type RemovalCost } from "../../resolutions/removal.ts";
import type { UnownedField } from "./unownedFields.ts";
import { isExportedFromCluster, isUsersManagedFieldsEntry } from "./usersContent.ts";

/** A field with a contested part may hold an edit, so its dispute decides. */
export function isPlainlyRemovable(snapshot: Snapshot, field: UnownedField, cost: RemovalCost): boolean {
  const { live } = snapshot;
  if (field.changesLiveValue || field.isUsersContent || needsOwnClick(cost)) return false;
  if (isExportedFromCluster(snapshot) || live.state !== "live") return false;
  // Before the first apply under this manager's name, all of the user's own fields belong to another.
  if (!live.live.managedFields.some((entry) => isUsersManagedFieldsEntry(snapshot, entry))) return false;
  return !listContestedFields(snapshot).some(({ path }) => isAtOrBelow(path, field.path));
}
