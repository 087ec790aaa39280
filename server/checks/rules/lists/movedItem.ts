import { isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { findRekeyedItems } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findInvalidFields } from "../../../../shared/ownership/refusals/validation/invalidFields.ts";
import { formatOwnerNames, formatShortFieldPath, withVerbSet } from "../../../../shared/ownership/wording/words.ts";
import { conjugateSetForManagers } from "../ownership/conflictMessages.ts";
import type { Rule } from "../rule.ts";
import { findChangedKey } from "../validity/changedKeys.ts";
import { explainInvalidField, isValueInvalidInIsolation } from "../validity/invalidField.ts";
import { listLostFields } from "./rekeyedFields.ts";

/**
 * The merge key of a list item was changed. For the API server that is a different item: the apply removes the old one
 * and adds a new one.
 *
 * If another manager owns the old item too, it stays, and the list then has both. That is a warning, or an error where
 * the server refuses the result, as with two ports of the same name. If only this file set the old item, the new one
 * takes its place. That is a hint, or a warning if other managers' fields disappear with the old item.
 *
 * What to do: keep the old key, or give the live item the new one with the command of Keep mine. If another tool
 * deploys the old item, change it there too. Merge copies the fields that would disappear into the new item.
 */
export const movedItem: Rule = {
  code: "moved-item",
  severity: "warning",
  check(snapshot, _prediction, report) {
    if (!snapshot.applier.decided) return;
    for (const { from, to, keepers } of findRekeyedItems(snapshot)) {
      const lostFields = keepers.length > 0 ? [] : listLostFields(snapshot, from, to);
      const losers = [...new Set(lostFields.flatMap((field) => field.managers))];
      const managers = [...keepers, ...losers];
      const oldItem = formatShortFieldPath(from);
      const newItem = formatShortFieldPath(to);
      const ownerNames = formatOwnerNames(snapshot, managers);
      const consequence =
        keepers.length > 0
          ? `add ${newItem} and leave ${oldItem}, which ${ownerNames} ${conjugateSetForManagers(snapshot, managers)} too`
          : `delete ${oldItem} and add ${newItem}${losers.length > 0 ? `, without what ${withVerbSet(ownerNames)} in it` : ": its key has changed"}`;
      const errors = findInvalidFields(snapshot).filter(({ path }) => isAtOrBelow(path, to));
      const errorFromKeyChange = errors.find((error) => !isValueInvalidInIsolation(error));
      // If the only errors are values that are invalid by themselves, the invalid-field rule reports them at their own
      // lines.
      if (errorFromKeyChange === undefined && errors.length > 0) continue;
      if (errorFromKeyChange === undefined)
        report({
          path: to,
          managers,
          verdict: "changes",
          detail: consequence,
          rows: findRowsOf(snapshot, [{ path: from }, { path: to }]),
          fields: [to, from],
          severity: managers.length > 0 ? "warning" : "hint",
        });
      else if (findChangedKey(snapshot, to) !== undefined)
        report({
          path: to,
          managers,
          verdict: "fails",
          detail: explainInvalidField(snapshot, errorFromKeyChange).detail,
          rows: findRowsOf(snapshot, [{ path: from }, { path: to }]),
          fields: [to, from],
          severity: "error",
        });
      else
        report({
          path: to,
          managers,
          verdict: "fails",
          involvedPaths: [from],
          ...explainInvalidField(snapshot, errorFromKeyChange),
          severity: "error",
        });
    }
  },
};
