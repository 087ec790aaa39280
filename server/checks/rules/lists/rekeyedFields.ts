/** Compares the fields of a list item that the apply deletes with those of the item that has its new merge key. */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { endsInMergeKey, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/otherHolders.ts";
import { findRowsOf, predictStoredResult } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { isSameStoredValue } from "../../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { groupBy } from "../../../../shared/util/collections.ts";

/** A field of the old item, with its path in the new one and its other managers. */
interface LostField {
  readonly path: FieldPath;
  readonly newPath: FieldPath;
  readonly live: Value;
  readonly managers: readonly ManagedFieldsEntry[];
}

/** What other managers have set in the item at `from`, and the item at `to` will not have. */
export function listLostFields(snapshot: Snapshot, from: FieldPath, to: FieldPath): readonly LostField[] {
  const { type } = snapshot.kind;
  const toNewPath = (path: FieldPath): FieldPath => [...to, ...path.slice(from.length)];
  const rows = findRowsOf(snapshot, [{ path: from }]).filter((row) => {
    const { path, theirs } = row;
    const isOwnKey = endsInMergeKey(path) && path.length === from.length + 1;
    if (theirs === undefined || isOwnKey || listOtherHolders(snapshot, row).length === 0) return false;
    const newValue = valueAtPath(predictStoredResult(snapshot), toNewPath(path), type);
    return !isSameStoredValue(snapshot, path, newValue, theirs);
  });
  // An item of a nested list that loses its merge key is lost as a whole.
  const lostItems = rows.filter(({ path }) => endsInMergeKey(path)).map(({ path }) => path.slice(0, -1));
  const widen = (path: FieldPath): FieldPath => lostItems.find((item) => isAtOrBelow(path, item)) ?? path;
  return [...groupBy(rows, ({ path }) => printPath(widen(path))).values()].map((fieldRows) => {
    const path = widen(fieldRows[0].path);
    return {
      path,
      newPath: toNewPath(path),
      live: valueAtPath(getUpToDateLiveObject(snapshot.live), path, type) ?? null,
      managers: [...new Set(fieldRows.flatMap((row) => listOtherHolders(snapshot, row)))],
    };
  });
}
