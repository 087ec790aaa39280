import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { findIncompleteMergeKeys } from "../../../../shared/ownership/prediction/fields/partialKeys.ts";
import { formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";

/**
 * This list item leaves out one of its merge keys, so the apply adds another item instead of changing the one that is
 * meant. The missing key has no default, and an item with the same other keys exists.
 *
 * What to do: write all keys.
 */
export const partialKey: Rule = {
  code: "partial-key",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { object, kind, applier } = snapshot;
    if (kind.schemaSource === "deduced" || (applier.decided && applier.with !== "server-side")) return;
    for (const { path, missing, other } of findIncompleteMergeKeys(snapshot)) {
      if (hasPlaceholderAtOrBelow(object, path, kind.type)) continue;
      const similarItem = formatShortFieldPath([...path.slice(0, -1), other]);
      report({
        path,
        verdict: "changes",
        detail: `add an item beside ${similarItem}: this one has no ${formatList(missing)}`,
        advice: `Add ${formatList(missing)} to it`,
      });
    }
  },
};
