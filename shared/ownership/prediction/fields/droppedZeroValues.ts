/**
 * Recognizes a `false`, 0 or empty value that a custom resource's own controller has dropped. Its Go type omits such a
 * value whenever it updates the object, and reads an absent field as the same value, so that is nobody's change.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { fieldPath } from "../../../fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../fieldpath/set.ts";
import { isMap, type Value } from "../../../fieldpath/value.ts";
import { isTooLargeToMerge } from "../../../hunks/hunks.ts";
import { isBuiltInKind } from "../../../schema/bundled.ts";
import { memoize } from "../../../util/collections.ts";
import { isGoZeroValue } from "../../model/compareValues.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { isEntryOfApplier } from "../../owners/owners.ts";
import { isManualEdit } from "../../owners/roles.ts";
import { findFieldBase } from "../history/fieldBase.ts";
import { findLastWrite, readEntryTime } from "../history/lastWrite.ts";
import { listStoredHunks } from "../history/storedHunks.ts";
import { listOtherHolders } from "../otherHolders.ts";
import type { DiffRow } from "../threeWayDiff/rows.ts";

/** Whether the live value is the last applied one, or else the file's, without the zero values that the controller omits. */
export function lacksOnlyDroppedZeroValues(snapshot: Snapshot, row: DiffRow): boolean {
  const { path, written, theirs } = row;
  const controllers = listUpdatingControllers(snapshot);
  if (written === undefined || controllers.size === 0) return false;
  if (!listOtherHolders(snapshot, row).every(({ manager }) => controllers.has(manager))) return false;
  const base = findFieldBase(snapshot, path);
  const applied = (base.kind === "proven" ? base.value : null) ?? written;
  if (isTooLargeToMerge(applied) || isTooLargeToMerge(theirs)) return false;
  const hunks = listStoredHunks(snapshot, path, { base: applied, file: applied, live: theirs });
  return (
    hunks.length > 0 && hunks.every(({ kind, file, live }) => kind === "value" && live === undefined && isZero(file))
  );
}

function isZero(value: Value | undefined): boolean {
  return value !== undefined && (isMap(value) ? [...value.values()].every(isZero) : isGoZeroValue(value));
}

/**
 * The managers that write the object's status, also update the object itself, and have written since the last apply.
 * A built-in kind has none, since the server stores its fields through the same Go type as any controller.
 */
const listUpdatingControllers = memoize((snapshot: Snapshot): ReadonlySet<string> => {
  const { live, object } = snapshot;
  if (live.state !== "live" || isBuiltInKind(object)) return new Set();
  const updates = live.live.managedFields.filter(
    (entry) => entry.operation === "Update" && !isEntryOfApplier(snapshot, entry) && !isManualEdit(snapshot, [entry]),
  );
  const appliedAt = findLastWrite(snapshot)?.earliest ?? 0;
  const listManagers = (test: (entry: ManagedFieldsEntry) => boolean): ReadonlySet<string> =>
    new Set(updates.filter(test).map(({ manager }) => manager));
  const statusWriters = listManagers(({ fields }) => hasAtOrBelow(fields, fieldPath("status")));
  const recentWriters = listManagers((entry) => (readEntryTime(entry) ?? appliedAt) >= appliedAt);
  return listManagers(
    ({ manager, subresource }) => subresource === "" && statusWriters.has(manager) && recentWriters.has(manager),
  );
});
