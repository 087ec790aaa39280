import { lastAppliedPath } from "../../shared/apply/lastApplied.ts";
import { encodeManagedFields } from "../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import { equalPaths } from "../../shared/fieldpath/pathElement.ts";
import { has, union } from "../../shared/fieldpath/set.ts";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { findDroppedExceptMoved } from "../../shared/ownership/droppedFields.ts";
import { composePatchCommand, createPatchOperation, toLiveTarget } from "../../shared/ownership/kubectlCommands.ts";
import { findLeftovers } from "../../shared/ownership/leftovers.ts";
import { findKnownManager } from "../../shared/ownership/managers.ts";
import { isApplyOf, isOwnButNotApply } from "../../shared/ownership/owners.ts";
import { findContestedField } from "../../shared/ownership/predict.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatCount, formatList } from "../../shared/ownership/words.ts";
import type { Fix, FixTarget } from "./fix.ts";
import { replaceLiveObject } from "./simulate.ts";
import { fitTextIntoTitle } from "./titles.ts";

/**
 * Offers a command that merges the applier's former managedFields entry (another name or operation) into its current one. This completes a
 * manager rename or a migration from client-side apply. An orphaned entry from a restore or first apply is deleted instead, once the
 * applier has its own. No values change, but the next apply removes the fields that the manifest lacks; the title counts them.
 */
export const mergeEntry: Fix = {
  id: "hand-over",
  codes: ["self-conflict", "left-behind", "apply-conflict", "keeps-field"],
  offer(target) {
    const { snapshot, preferredOnly } = target;
    const live = preferredOnly ? undefined : toLiveTarget(snapshot);
    if (live === undefined || !snapshot.applier.decided) return [];
    const { managedFields: before } = live.live;
    const formerEntries = listFormerEntries(target);
    const after = formerEntries.reduce((entries, entry) => mergeEntries(snapshot, entries, entry) ?? entries, before);
    const version = stringAt(live.live.object, "metadata", "resourceVersion");
    if (after === before || version === undefined) return [];
    const copies = composePatchCommand(live, [
      createPatchOperation("replace", ["metadata", "managedFields"], encodeManagedFields(after) ?? []),
      // Makes the server reject the patch if the object has changed since it was computed.
      createPatchOperation("replace", ["metadata", "resourceVersion"], version),
    ]);
    if (copies === undefined) return [];
    const merged = replaceLiveObject(snapshot, { managedFields: after });
    return { title: composeTitle(formerEntries, findDroppedExceptMoved(merged).removed.length), copies, afterCommand: () => merged };
  },
};

function composeTitle(formerEntries: readonly ManagedFieldsEntry[], removed: number): string {
  const title = "Copy command to merge the old entry";
  if (removed > 0) return `${title} (will remove ${formatCount(removed, "field")})`;
  const names = formatList([...new Set(formerEntries.map(({ manager }) => manager))]);
  return fitTextIntoTitle(names, (text) => `${title} of ${text}`);
}

/** The finding's managedFields entries that are the applier's, from a client-side apply, or orphaned. */
function listFormerEntries({ snapshot, code, path }: FixTarget): readonly ManagedFieldsEntry[] {
  if (code === "left-behind") {
    const leftover = findLeftovers(snapshot).find((candidate) => equalPaths(candidate.path, path));
    return leftover === undefined ? [] : [leftover.owner];
  }
  if (code === "keeps-field") {
    const { live } = snapshot;
    return live.state === "live" ? live.live.managedFields.filter((entry) => isAnonymous(entry) && has(entry.fields, path)) : [];
  }
  const managers = findContestedField(snapshot, path)?.conflict.managers ?? [];
  return managers.filter(
    (entry) =>
      isAnonymous(entry) || isOwnButNotApply(snapshot, entry) || (entry.operation === "Update" && has(entry.fields, lastAppliedPath)),
  );
}

function isAnonymous(entry: ManagedFieldsEntry): boolean {
  return findKnownManager(entry)?.kind === "nobody";
}

/** The managedFields after merging `from` into the applier's entry; undefined if they cannot be merged. */
function mergeEntries(
  { applier, object }: Snapshot,
  managedFields: readonly ManagedFieldsEntry[],
  from: ManagedFieldsEntry,
): readonly ManagedFieldsEntry[] | undefined {
  if (!applier.decided || applier.with !== "server-side" || from.subresource !== "" || isApplyOf(applier.manager, from)) return undefined;
  const ownEntry = managedFields.find((entry) => isApplyOf(applier.manager, entry));
  // If the applier has no entry yet, its first apply must be forced instead.
  if (isAnonymous(from)) return ownEntry && managedFields.filter((entry) => entry !== from);
  // Entries of different API versions cannot be merged, because the same path may mean a different field.
  if ((ownEntry?.apiVersion ?? object.apiVersion) !== from.apiVersion || !managedFields.includes(from)) return undefined;
  const { time } = ownEntry ?? from;
  const fields = ownEntry === undefined ? from.fields : union(ownEntry.fields, from.fields);
  const merged: ManagedFieldsEntry = { ...from, manager: applier.manager, operation: "Apply", time, fields };
  return [...managedFields.filter((entry) => entry !== ownEntry && entry !== from), merged];
}
