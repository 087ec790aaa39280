/** Builds the command that merges the applier's former managedFields entries into its current one. It changes no value. */

import { encodeManagedFields } from "../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { memoize } from "../../../shared/fieldpath/collections.ts";
import { union } from "../../../shared/fieldpath/set.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { findDroppedExceptRekeyed } from "../../../shared/ownership/fields/droppedFields.ts";
import type { Advice, AdvisedCommand } from "../../../shared/ownership/finding.ts";
import { isAppliersSecondaryEntry, isApplyEntryOf, ownsLastAppliedAnnotation } from "../../../shared/ownership/owners.ts";
import { classifyManager } from "../../../shared/ownership/roles.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { buildPatchCommand, createPatchOperation, toKubectlObjectTarget } from "../../../shared/ownership/text/kubectlCommands.ts";
import { formatCount } from "../../../shared/ownership/words.ts";

export interface EntryMerge {
  readonly command: AdvisedCommand;
  /** The snapshot after the command has run. */
  readonly snapshot: Snapshot;
  /** How many fields the next apply then removes, because the file lacks them. */
  readonly removedCount: number;
}

/** Selects the owners that are the applier's own past: its other names and operations, client-side applies, and orphaned entries. */
export function listFormerEntries(snapshot: Snapshot, owners: readonly ManagedFieldsEntry[]): readonly ManagedFieldsEntry[] {
  return owners.filter(
    (entry) => isOrphanedEntry(snapshot, entry) || isAppliersSecondaryEntry(snapshot, entry) || ownsLastAppliedAnnotation(entry),
  );
}

/** The advice for a conflict whose owners are all former entries. */
export function adviseMergingEntries(snapshot: Snapshot, owners: readonly ManagedFieldsEntry[]): Advice {
  const merge = planEntryMerge(snapshot, owners);
  const removalNote = merge?.removedCount
    ? `. The next apply then deletes ${formatCount(merge.removedCount, "field")} that the file lacks`
    : "";
  return { advice: `Merge the old entry into the current one. Force would settle only this apply${removalNote}`, command: merge?.command };
}

/** One old entry usually causes many conflicts, which share a command. */
const getMergeCache = memoize((_: Snapshot) => new Map<string, EntryMerge | undefined>());

export function planEntryMerge(snapshot: Snapshot, formerEntries: readonly ManagedFieldsEntry[]): EntryMerge | undefined {
  const cache = getMergeCache(snapshot);
  const key = JSON.stringify(formerEntries.map(({ manager, operation, apiVersion }) => [manager, operation, apiVersion]));
  if (!cache.has(key)) cache.set(key, computeEntryMerge(snapshot, formerEntries));
  return cache.get(key);
}

function computeEntryMerge(snapshot: Snapshot, formerEntries: readonly ManagedFieldsEntry[]): EntryMerge | undefined {
  const { live } = snapshot;
  const target = toKubectlObjectTarget(snapshot);
  if (target === undefined || live.state !== "live") return undefined;
  const managedFields = formerEntries.reduce(
    (entries, entry) => mergeIntoApplierEntry(snapshot, entries, entry) ?? entries,
    target.live.managedFields,
  );
  const resourceVersion = stringAt(target.live.object, "metadata", "resourceVersion");
  if (managedFields === target.live.managedFields || resourceVersion === undefined) return undefined;
  const command = buildPatchCommand(target, "merge the old entry", [
    createPatchOperation("replace", ["metadata", "managedFields"], encodeManagedFields(managedFields) ?? []),
    // Makes the server reject the patch if the object has changed since it was computed.
    createPatchOperation("replace", ["metadata", "resourceVersion"], resourceVersion),
  ]);
  const merged = { ...snapshot, live: { ...live, live: { ...live.live, managedFields } } };
  return command && { command, snapshot: merged, removedCount: findDroppedExceptRekeyed(merged).removed.length };
}

export function isOrphanedEntry(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  return classifyManager(snapshot, entry).kind === "nobody";
}

/** Returns the managedFields after merging `formerEntry` into the applier's entry; undefined if they cannot be merged. */
function mergeIntoApplierEntry(
  snapshot: Snapshot,
  managedFields: readonly ManagedFieldsEntry[],
  formerEntry: ManagedFieldsEntry,
): readonly ManagedFieldsEntry[] | undefined {
  const { applier } = snapshot;
  if (!applier.decided || applier.with !== "server-side" || formerEntry.subresource !== "" || isApplyEntryOf(applier.manager, formerEntry))
    return undefined;
  const ownEntry = managedFields.find((entry) => isApplyEntryOf(applier.manager, entry));
  // If the applier has no entry yet, its first apply must be forced instead.
  if (isOrphanedEntry(snapshot, formerEntry)) return ownEntry && managedFields.filter((entry) => entry !== formerEntry);
  if (!managedFields.includes(formerEntry)) return undefined;
  // Entries of different API versions cannot be merged, because the same path may mean a different field. Dropping one ends its conflicts too.
  if (ownEntry !== undefined && ownEntry.apiVersion !== formerEntry.apiVersion)
    return managedFields.filter((entry) => entry !== formerEntry);
  const { time } = ownEntry ?? formerEntry;
  const fields = ownEntry === undefined ? formerEntry.fields : union(ownEntry.fields, formerEntry.fields);
  const mergedEntry: ManagedFieldsEntry = { ...formerEntry, manager: applier.manager, operation: "Apply", time, fields };
  return [...managedFields.filter((entry) => entry !== ownEntry && entry !== formerEntry), mergedEntry];
}
