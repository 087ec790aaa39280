/** Summarizes the rows of the ledger that other managers hold and the apply leaves as they are. */

import { isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { listOtherHolders } from "../../../shared/ownership/prediction/contestedFields.ts";
import { podTemplatePath, rollsOutTemplateChanges } from "../../../shared/ownership/prediction/fields/changedFields.ts";
import { joinRows } from "../../../shared/ownership/prediction/fields/rowFields.ts";
import { listLedgerRows } from "../../../shared/ownership/prediction/ledger/rows.ts";
import { predictObjectAfterApply } from "../../../shared/ownership/prediction/predict.ts";
import { formatOwnerNames } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { HeldFields } from "../types/plannedObject.ts";

export function listHeldFields(snapshot: Snapshot): readonly HeldFields[] {
  if (predictObjectAfterApply(snapshot) === undefined) return [];
  const rows = listLedgerRows(snapshot).filter(
    (row) => !row.isChanged && row.isUnmet && listOtherHolders(snapshot, row).length > 0,
  );
  const fieldsByHolders = groupBy(joinRows(snapshot, rows), ({ managers }) => formatOwnerNames(snapshot, managers));
  return [...fieldsByHolders].map(([holderNames, fields]) => {
    const paths = fields.map(({ path }) => path);
    const isInPodTemplate =
      rollsOutTemplateChanges(snapshot.object.value) && paths.some((path) => isAtOrBelow(path, podTemplatePath));
    return { holderNames, paths, isInPodTemplate };
  });
}
