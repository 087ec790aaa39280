import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import { equalPaths } from "../../shared/fieldpath/pathElement.ts";
import { has } from "../../shared/fieldpath/set.ts";
import { findFieldsLeftByEarlierApplies } from "../../shared/ownership/fields/leftovers.ts";
import { findContestedField } from "../../shared/ownership/predict.ts";
import { formatCount, formatList } from "../../shared/ownership/words.ts";
import { isOrphanedEntry, listFormerEntries, planEntryMerge } from "../rules/advice/formerEntries.ts";
import type { FindingToFix, Fix } from "./fix.ts";
import { fitTextIntoTitle } from "./titles.ts";

/**
 * Offers a command that merges the applier's former managedFields entry (another name or operation) into its current one. This completes a
 * manager rename or a migration from client-side apply. An orphaned entry from a restore or first apply is deleted instead, once the
 * applier has its own. No values change, but the next apply removes the fields that the manifest lacks; the title counts them.
 */
export const mergeManagedFieldsEntry: Fix = {
  id: "hand-over",
  findingCodes: ["self-conflict", "left-behind", "apply-conflict", "keeps-field"],
  propose(target) {
    const { snapshot, wantsPreferredOnly } = target;
    const formerEntries = wantsPreferredOnly ? [] : listMergeableEntries(target);
    const merge = planEntryMerge(snapshot, formerEntries);
    if (merge === undefined) return [];
    return { title: composeTitle(formerEntries, merge.removedCount), copies: merge.command.line, afterCommand: () => merge.snapshot };
  },
};

function composeTitle(formerEntries: readonly ManagedFieldsEntry[], removedCount: number): string {
  const title = "Copy command to merge the old entry";
  if (removedCount > 0) return `${title} (will remove ${formatCount(removedCount, "field")})`;
  const names = formatList([...new Set(formerEntries.map(({ manager }) => manager))]);
  return fitTextIntoTitle(names, (text) => `${title} of ${text}`);
}

/**
 * Lists the managedFields entries behind the finding that can be merged: the applier's former entries, client-side apply entries and
 * orphaned entries.
 */
function listMergeableEntries({ snapshot, code, path }: FindingToFix): readonly ManagedFieldsEntry[] {
  if (code === "left-behind") {
    const leftover = findFieldsLeftByEarlierApplies(snapshot).find((candidate) => equalPaths(candidate.path, path));
    return leftover === undefined ? [] : [leftover.owner];
  }
  if (code === "keeps-field") {
    const { live } = snapshot;
    return live.state === "live"
      ? live.live.managedFields.filter((entry) => isOrphanedEntry(snapshot, entry) && has(entry.fields, path))
      : [];
  }
  return listFormerEntries(snapshot, findContestedField(snapshot, path)?.conflict.managers ?? []);
}
