import { leaves, size } from "../../../../shared/fieldpath/set.ts";
import { isCollection } from "../../../../shared/fieldpath/value.ts";
import { findNotationDifferences } from "../../../../shared/ownership/model/compareValues.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../../shared/ownership/owners/managers.ts";
import { isSelfConflict } from "../../../../shared/ownership/owners/owners.ts";
import { isNewerThanLastApply } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { describeNestedNotation } from "../../../../shared/ownership/wording/changeText.ts";
import { formatShortFieldPath, getServerSideFailureVerdict } from "../../../../shared/ownership/wording/words.ts";
import { formatCount } from "../../../../shared/util/text.ts";
import type { Rule } from "../rule.ts";
import { locateConflict } from "./applyConflict.ts";

/**
 * A `managedFields` entry from this file's earlier applies still owns the field, under a different manager name or
 * operation. The API server treats it as another manager, and without force rejects the whole object with a 409.
 *
 * This happens after a migration from client-side to server-side apply, when a tool switched from Update to Apply
 * (Helm), or when a manager was renamed. Fields that kubectl's unchanged last-applied annotation covers don't conflict
 * and are not reported. `kubectl scale` counts as a manual edit, not as an apply of this file.
 *
 * An entry that is newer than the last apply may be a patch with `--field-manager`. Its value is then somebody's edit,
 * so choose which value to keep.
 *
 * What to do: apply once with force, unless the apply has other conflicts that you have not decided. Force takes only
 * the fields that it changes, so the entry's other fields conflict later. To prevent that, merge the old entry into the
 * current manager's, with the finding's command. List your other manager names under `us` in `.field-ownership.yaml`.
 */
export const selfConflict: Rule = {
  code: "self-conflict",
  severity: "error",
  check(snapshot, { conflicts }, report) {
    for (const conflict of conflicts) {
      const { path, managers } = conflict;
      if (!isSelfConflict(snapshot, managers)) continue;
      const otherFieldCount = Math.max(0, ...managers.map(({ fields }) => size(leaves(fields)) - 1));
      const otherFieldsText = otherFieldCount === 0 ? "" : ` and ${formatCount(otherFieldCount, "more field")}`;
      const laterWrite = managers.find((entry) => isNewerThanLastApply(snapshot, entry));
      const holder = laterWrite
        ? `a later write under the name ${laterWrite.manager}`
        : `${nameOlderManagedFieldsEntry(snapshot, managers)} still`;
      const { live = null, sent = null } = conflict;
      const causes = isCollection(live) ? findNotationDifferences(snapshot, path, live, sent) : undefined;
      const remark = causes === undefined ? "" : `. It ${describeNestedNotation(causes)}`;
      report({
        ...locateConflict(snapshot, conflict),
        verdict: getServerSideFailureVerdict(snapshot),
        detail: `${holder} owns ${formatShortFieldPath(path)}${otherFieldsText}${remark}`,
      });
    }
  },
};

/** Names the entry, such as "an older managedFields entry of Helm" or "an older managedFields entry (old-cd)". */
function nameOlderManagedFieldsEntry({ names }: Snapshot, managers: FieldConflict["managers"]): string {
  const [owner] = managers;
  const name = owner === undefined ? "" : getManagerDisplayName(owner, names);
  return name.startsWith('"')
    ? `an older managedFields entry (${owner?.manager})`
    : `an older managedFields entry of ${name}`;
}
