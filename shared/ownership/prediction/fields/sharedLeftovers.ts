/**
 * Finds the fields that the user has removed from the file, that were last sent under another managedFields entry, and
 * that stay because a further manager shares them. They are no leftovers, since retiring that entry deletes nothing.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { has, hasAtOrBelow } from "../../../fieldpath/set.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import { compareLiveValueWithDefault } from "../../model/defaults.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { isEntryOfApplier } from "../../owners/owners.ts";
import { hasDeployedManifest } from "../../owners/roles.ts";
import { listOwnedPathsNotInManifest } from "../completeness.ts";
import { listEarlierValues } from "../history/earlierVersions.ts";
import { type FieldKeptByOtherOwners, predictObjectAfterApply } from "./droppedFields.ts";
import { getEntryFate, isCurrentEntry, isWholeObjectKnown } from "./leftovers.ts";

interface SharedLeftover extends FieldKeptByOtherOwners {
  /** Whether the entry that sent the field is a server-side applier's own, or is taken over by its apply. */
  readonly wasOurs: boolean;
}

/** Also lists fields that the file never had. Only its earlier versions tell these apart. */
export const listSharedLeftovers: (snapshot: Snapshot) => readonly SharedLeftover[] = memoize((snapshot) => {
  const { applier, live, kind, object } = snapshot;
  if (!applier.decided || live.state !== "live" || live.stale !== undefined) return [];
  const entries = live.live.managedFields.filter(
    (entry) => entry.subresource === "" && !isCurrentEntry(applier, entry),
  );
  if (entries.length < 2) return [];
  const hasSentFile = (entry: ManagedFieldsEntry): boolean =>
    isEntryOfApplier(snapshot, entry) || hasDeployedManifest(snapshot, entry);
  const isOurs = (entry: ManagedFieldsEntry): boolean =>
    isEntryOfApplier(snapshot, entry) || getEntryFate(snapshot, entry) !== "stays";
  const sharers = entries.filter((entry) => !hasSentFile(entry) && !isOurs(entry));
  if (sharers.length === 0) return [];
  const isSharedChoice = (leaf: FieldPath): boolean =>
    sharers.some(({ fields }) => has(fields, leaf)) && compareLiveValueWithDefault(snapshot, leaf) !== "default";
  const sharedLeaves = entries.filter(hasSentFile).flatMap((sender) =>
    listOwnedPathsNotInManifest(snapshot, sender)
      .filter(isSharedChoice)
      .map((leaf) => ({ sender, leaf })),
  );
  if (sharedLeaves.length === 0 || !isWholeObjectKnown(snapshot)) return [];
  const objectAfter = mergeStringDataIntoData(predictObjectAfterApply(snapshot) ?? null);
  const leftoversByPath = new Map<string, SharedLeftover>();
  for (const { sender, leaf } of sharedLeaves) {
    const path = leaf.slice(0, findExistingPathPrefix(object.value, leaf, kind.type).length + 1);
    const value = valueAtPath(objectAfter, path, kind.type);
    if (value === undefined) continue;
    const remainingOwners = entries.filter((entry) => hasAtOrBelow(entry.fields, path) && !isOurs(entry));
    const wasOurs = applier.with === "server-side" && isOurs(sender);
    leftoversByPath.set(printPath(path), { path, live: value, remainingOwners, wasOurs });
  }
  return [...leftoversByPath.values()];
});

export function listRemovedSharedLeftovers(snapshot: Snapshot): readonly FieldKeptByOtherOwners[] {
  return listSharedLeftovers(snapshot).filter(
    ({ path, wasOurs }) => wasOurs || listEarlierValues(snapshot, path).some((value) => value !== null),
  );
}
