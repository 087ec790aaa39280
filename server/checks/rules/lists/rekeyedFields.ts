/** Compares the fields of a list item that the apply deletes with those of the item that has its new merge key. */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { endsInMergeKey } from "../../../../shared/fieldpath/pathElement.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listOtherHolders } from "../../../../shared/ownership/prediction/contestedFields.ts";
import type { LedgerRow } from "../../../../shared/ownership/prediction/ledger/rows.ts";
import { findRowsOf, predictStoredResult } from "../../../../shared/ownership/prediction/ledger/rows.ts";
import { isSameStoredValue } from "../../../../shared/ownership/prediction/ledger/storedForm.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";

/** A row of the old item, with its path in the new one and its other managers. */
interface LostField {
  readonly row: LedgerRow;
  readonly newPath: FieldPath;
  readonly managers: readonly ManagedFieldsEntry[];
}

/** What other managers have set in the item at `from`, and the item at `to` will not have. */
export function listLostFields(snapshot: Snapshot, from: FieldPath, to: FieldPath): readonly LostField[] {
  return findRowsOf(snapshot, [{ path: from }]).flatMap((row) => {
    const { path, theirs } = row;
    const managers = listOtherHolders(snapshot, row);
    if (theirs === undefined || endsInMergeKey(path) || managers.length === 0) return [];
    const newPath = [...to, ...path.slice(from.length)];
    const newValue = valueAtPath(predictStoredResult(snapshot), newPath, snapshot.kind.type);
    return isSameStoredValue(snapshot, path, newValue, theirs) ? [] : [{ row, newPath, managers }];
  });
}
