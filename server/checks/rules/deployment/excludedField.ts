import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { findRowsOf } from "../../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findExclusiveFieldPairs } from "../../../../shared/ownership/refusals/excludedFields.ts";
import { formatOwnerNames, formatShortFieldPath, withVerbSet } from "../../../../shared/ownership/wording/words.ts";
import { adviseOnDuplicateItem } from "../lists/duplicateItem.ts";
import { countLiveCopies } from "../lists/lostItem.ts";
import type { Rule } from "../rule.ts";

/**
 * The manifest sets a field that can't be combined with another one, which is still in the live object. Nothing
 * conflicts, but the API server refuses the merged object.
 *
 * This happens when a Deployment gets `type: Recreate` and the `rollingUpdate` that the server had filled in is left,
 * or when a variable gets `valueFrom` after somebody had set its `value` with `kubectl edit`. Writing null does not
 * help, since that removes only what earlier applies of this file set.
 *
 * What to do: if a previous tool holds the other field, [remove that
 * manager](../field-still-there.md#2-remove-the-old-manager) with the finding's command. Otherwise run the finding's
 * patch once, before the apply. It replaces the other field with yours, or lets a server-side apply do so. If somebody
 * chose the other field, `kubectl ownership resolve` can also write it into your file in place of yours. If there is no
 * command, change both fields in the cluster first, in one `kubectl edit`.
 *
 * Every cluster that already has the object needs that patch. A chart that others install can avoid it by keeping
 * `RollingUpdate` with `maxSurge: 0`, though an old pod may then still be stopping when the new one starts.
 *
 * If the manifest has [one item twice](duplicate-item.md), such as a variable with `value` and again with `valueFrom`,
 * a client-side patch merges the two. No change in the cluster helps then: remove one from the manifest. If the live
 * object has both too, the next apply deletes both, and the item is missing until you apply a second time.
 */
export const excludedField: Rule = {
  code: "excluded-field",
  severity: "error",
  check(snapshot, _prediction, report) {
    const { object, kind, applier } = snapshot;
    for (const { path, stays, keepers, mayBeRemoved, duplicateItem } of findExclusiveFieldPairs(snapshot)) {
      if (!applier.decided || hasPlaceholderAtOrBelow(object, path, kind.type)) continue;
      const reason =
        keepers.length === 0
          ? "nobody has set it, so no apply removes it"
          : `${withVerbSet(formatOwnerNames(snapshot, keepers))} it`;
      const sentField = formatShortFieldPath(path);
      const liveField = formatShortFieldPath(stays);
      const rows = findRowsOf(snapshot, [{ path }, { path: stays }]);
      if (mayBeRemoved) {
        const detail = `unless the last release had ${liveField}: ${reason}, and ${sentField} can't be combined with it. If the release had it, the upgrade deletes it`;
        report({
          path,
          fields: [path, stays],
          rows,
          verdict: "failsIf",
          severity: "warning",
          detail,
          missingInput: "release",
          managers: keepers,
        });
        continue;
      }
      if (duplicateItem !== undefined) {
        // A patch that deletes one copy deletes them all, and the next one adds the item again.
        const secondApply =
          countLiveCopies(snapshot, duplicateItem) > 1
            ? ". Then apply twice: it is missing until the second apply"
            : "";
        report({
          path,
          verdict: "fails",
          detail: `${formatShortFieldPath(duplicateItem)} is there twice, and the patch merges the two: ${sentField} can't be combined with ${liveField}`,
          advice: `${adviseOnDuplicateItem(duplicateItem)}${secondApply}`,
        });
        continue;
      }
      report({
        path,
        verdict: "fails",
        detail: `${sentField} can't be combined with ${liveField}, which stays in the cluster (${reason})`,
        managers: keepers,
        rows,
      });
    }
  },
};
