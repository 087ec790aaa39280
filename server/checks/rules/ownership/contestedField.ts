import { hasPlaceholderAtOrBelow } from "../../../../shared/manifest/placeholders.ts";
import { listContestedChanges } from "../../../../shared/ownership/owners/ownershipChanges.ts";
import { findContestedField } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { formatOwnerNames, formatShortFieldPath } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { Rule } from "../rule.ts";

/**
 * Two managers keep overwriting each other's value of this field. While the file was open, the other one wrote
 * its value back after it had been overwritten.
 *
 * Counting starts when the live object is first read, and ends when the file is closed or compared with another
 * cluster. A change that your apply undoes once is no fight.
 * While the other manager holds the field, `takes-over` or the field's hover
 * has the count. In a terminal, `kubectl ownership blame --watch` shows each change.
 *
 * What to do: leave the field to one of them. Either remove it here, or switch the other writer off.
 */
export const contestedField: Rule = {
  code: "contested-field",
  severity: "warning",
  check(snapshot, _prediction, report) {
    const { object, kind, live, applier } = snapshot;
    if (live.state !== "live" || live.stale !== undefined || !applier.decided) return;
    for (const { path, changeCount, between } of listContestedChanges(snapshot)) {
      if (valueAtPath(object.value, path, kind.type) === undefined || hasPlaceholderAtOrBelow(object, path, kind.type))
        continue;
      const ownerNames = formatOwnerNames(snapshot, between, 4);
      const count = `${changeCount} times since the file was opened`;
      report({
        path,
        verdict: "reverted",
        detail: `${ownerNames} overwrite each other's ${formatShortFieldPath(path)} (${count})`,
        ...(findContestedField(snapshot, path)?.taken && { consequence: `the overwriting goes on (${count})` }),
        // A flip says nothing of what this apply does to the field, so the finding covers no row.
        rows: [],
        managers: between,
      });
    }
  },
};
