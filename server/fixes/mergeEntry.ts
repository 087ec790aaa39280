import { lastAppliedPath } from "../../shared/apply/lastApplied.ts";
import { encodeManagedFields } from "../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import { equalPaths } from "../../shared/fieldpath/pathElement.ts";
import { has, union } from "../../shared/fieldpath/set.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { findDroppedExceptRekeyed } from "../../shared/ownership/droppedFields.ts";
import { composePatchCommand, createPatchOperation, toKubectlObjectTarget } from "../../shared/ownership/kubectlCommands.ts";
import { findFieldsLeftByEarlierApplies } from "../../shared/ownership/leftovers.ts";
import { findKnownManager } from "../../shared/ownership/managers.ts";
import { isAppliersSecondaryEntry, isApplyEntryOf } from "../../shared/ownership/owners.ts";
import { findContestedField } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatCount, formatList } from "../../shared/ownership/words.ts";
import type { FindingToFix, Fix } from "./fix.ts";
import { replaceLiveObject } from "./simulate.ts";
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
    const liveTarget = wantsPreferredOnly ? undefined : toKubectlObjectTarget(snapshot);
    if (liveTarget === undefined || !snapshot.applier.decided) return [];
    const { managedFields: entriesBefore } = liveTarget.live;
    const formerEntries = listMergeableEntries(target);
    const entriesAfter = formerEntries.reduce(
      (entries, entry) => mergeIntoApplierEntry(snapshot, entries, entry) ?? entries,
      entriesBefore,
    );
    const resourceVersion = stringAt(liveTarget.live.object, "metadata", "resourceVersion");
    if (entriesAfter === entriesBefore || resourceVersion === undefined) return [];
    const copies = composePatchCommand(liveTarget, [
      createPatchOperation("replace", ["metadata", "managedFields"], encodeManagedFields(entriesAfter) ?? []),
      // Makes the server reject the patch if the object has changed since it was computed.
      createPatchOperation("replace", ["metadata", "resourceVersion"], resourceVersion),
    ]);
    if (copies === undefined) return [];
    const mergedSnapshot = replaceLiveObject(snapshot, { managedFields: entriesAfter });
    return {
      title: composeTitle(formerEntries, findDroppedExceptRekeyed(mergedSnapshot).removed.length),
      copies,
      afterCommand: () => mergedSnapshot,
    };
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
    return live.state === "live" ? live.live.managedFields.filter((entry) => isOrphanedEntry(entry) && has(entry.fields, path)) : [];
  }
  const managers = findContestedField(snapshot, path)?.conflict.managers ?? [];
  return managers.filter(
    (entry) =>
      isOrphanedEntry(entry) ||
      isAppliersSecondaryEntry(snapshot, entry) ||
      (entry.operation === "Update" && has(entry.fields, lastAppliedPath)),
  );
}

function isOrphanedEntry(entry: ManagedFieldsEntry): boolean {
  return findKnownManager(entry)?.kind === "nobody";
}

/** Returns the managedFields after merging `formerEntry` into the applier's entry; undefined if they cannot be merged. */
function mergeIntoApplierEntry(
  { applier, object }: Snapshot,
  managedFields: readonly ManagedFieldsEntry[],
  formerEntry: ManagedFieldsEntry,
): readonly ManagedFieldsEntry[] | undefined {
  if (!applier.decided || applier.with !== "server-side" || formerEntry.subresource !== "" || isApplyEntryOf(applier.manager, formerEntry))
    return undefined;
  const ownEntry = managedFields.find((entry) => isApplyEntryOf(applier.manager, entry));
  // If the applier has no entry yet, its first apply must be forced instead.
  if (isOrphanedEntry(formerEntry)) return ownEntry && managedFields.filter((entry) => entry !== formerEntry);
  // Entries of different API versions cannot be merged, because the same path may mean a different field.
  if ((ownEntry?.apiVersion ?? object.apiVersion) !== formerEntry.apiVersion || !managedFields.includes(formerEntry)) return undefined;
  const { time } = ownEntry ?? formerEntry;
  const fields = ownEntry === undefined ? formerEntry.fields : union(ownEntry.fields, formerEntry.fields);
  const mergedEntry: ManagedFieldsEntry = { ...formerEntry, manager: applier.manager, operation: "Apply", time, fields };
  return [...managedFields.filter((entry) => entry !== ownEntry && entry !== formerEntry), mergedEntry];
}
