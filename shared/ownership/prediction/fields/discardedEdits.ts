/**
 * Finds the edits of a manifest that never reach the cluster, because an ignore rule makes the deployer send the live
 * value instead.
 *
 * A difference alone does not prove an edit. An ignored field usually differs from the file anyway, and the
 * last-applied annotation may hold an older live value rather than the file's. So an edit is reported only with further
 * evidence.
 */
import { equalValues, isSatisfiedByLive } from "../../../fieldpath/compare.ts";
import { type FieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { has, iteratePaths } from "../../../fieldpath/set.ts";
import { isList, stringAt, type Value } from "../../../fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import { findIgnoredField, findListsWithLostEdits, listIgnoredPaths } from "../../model/ignoredFields.ts";
import { isSimulated, type LiveObject, type Snapshot } from "../../model/snapshot.ts";
import { isMetadataAddedByManager } from "../../owners/deployers.ts";
import {
  computeAppliedLeafFields,
  findAtomicAncestor,
  isEntryOfApplier,
  readLastAppliedObject,
} from "../../owners/owners.ts";
import { compareCollections, explainEquivalentValues, type FieldValueChange } from "../../wording/changeText.ts";
import { listEarlierValues, listRecentManifests, showsRecentEdits } from "../history/earlierVersions.ts";
import type { FieldConflict } from "../predict.ts";
import { findUnknownInputAffecting } from "../unknownInputs.ts";

export interface DiscardedEdit extends FieldValueChange, Pick<FieldConflict, "managers"> {
  /**
   * Whether the difference is known to be the user's edit, rather than the change in the cluster that the ignore rule
   * is meant to hide.
   */
  readonly isProven: boolean;
}

export function listDiscardedEdits(snapshot: Snapshot): readonly DiscardedEdit[] {
  const { live, object, kind, applier, policy } = snapshot;
  if (live.state !== "live" || live.stale !== undefined) return [];
  return listKeptFields(snapshot, live.live).flatMap((path) => {
    const liveValue = valueAtPath(live.live.object, path, kind.type);
    const sent = valueAtPath(object.value, path, kind.type);
    const change = { path, live: liveValue, sent };
    if (
      (sent !== undefined && isSatisfiedByLive(sent, liveValue)) ||
      explainEquivalentValues(snapshot, change) !== undefined
    )
      return [];
    // The deployer writes its tracking metadata itself, so its absence from the file is no edit.
    if (sent === undefined && applier.decided && isMetadataAddedByManager(applier.manager, path, policy)) return [];
    if (hasPlaceholderAtOrBelow(object, path, kind.type) || findUnknownInputAffecting(snapshot, path) !== undefined)
      return [];
    const owners = live.live.managedFields.filter(({ fields }) =>
      has(fields, findAtomicAncestor(kind.type, path) ?? path),
    );
    const managers = owners.filter((owner) => !isEntryOfApplier(snapshot, owner));
    // Omitting a field that another manager owns is no lost edit: it leaves the field to that manager.
    if (sent === undefined && managers.length > 0) return [];
    const evidence = weighEvidence(snapshot, live.live, change, owners.length > 0 && managers.length === 0);
    return evidence === "none" ? [] : { ...change, managers, isProven: evidence === "proven" };
  });
}

/**
 * Lists the ignored fields for which the deployer sends the live value instead of the manifest's. Fields inside a list
 * that `findListsWithLostEdits` reports as a whole are left out.
 */
function listKeptFields(snapshot: Snapshot, live: LiveObject): readonly FieldPath[] {
  const keptPaths = snapshot.policy?.ignore?.liveValuePatchType === "none" ? [] : listIgnoredPaths(snapshot);
  if (keptPaths.length === 0) return [];
  const { object, kind } = snapshot;
  const leaves = [
    ...iteratePaths(computeAppliedLeafFields([object.value, readLastAppliedObject(live) ?? object.value], kind)),
  ];
  const paths = [
    ...leaves.filter((leaf) => findIgnoredField(snapshot, leaf) !== undefined),
    ...keptPaths.filter((path) => findAtomicAncestor(kind.type, path) !== undefined),
  ];
  const reportedLists = findListsWithLostEdits(snapshot);
  const isOwnField = (path: FieldPath): boolean =>
    keptPaths.some((keptPath) => isAtOrBelow(path, keptPath)) &&
    !reportedLists.some((list) => isAtOrBelow(path, list.path));
  return [...new Map(paths.map((path) => [printPath(path), path])).values()].slice(0, maxFields).filter(isOwnField);
}

const maxFields = 1_000;

function weighEvidence(
  snapshot: Snapshot,
  liveObject: LiveObject,
  { path, live, sent }: FieldValueChange,
  isOnlyAppliers: boolean,
): "proven" | "possible" | "none" {
  const { applier, kind, earlier, committed } = snapshot;
  const isEditOf = (manifest: Value | undefined): boolean =>
    manifest !== undefined && !equalValues(valueAtPath(manifest, path, kind.type) ?? null, sent ?? null);
  if (isEditOf(earlier?.()[0]) || isEditOf(listRecentManifests(committed?.())[0])) return "proven";
  const lastApplied = applier.decided && applier.with === "client-side" ? readLastAppliedObject(liveObject) : undefined;
  if (lastApplied !== undefined && !isEditOf(lastApplied)) return "none";
  if (isAsCreated(snapshot, liveObject) && (lastApplied !== undefined || sent !== undefined)) return "proven";
  if (sent === undefined) return "none";
  const history = listEarlierValues(snapshot, path);
  if (live !== undefined && history.some((value) => equalValues(value, live))) return "proven";
  // If only the deployer owns the field, it probably applied the live value, and the file was edited since. But the
  // deployer may also have adopted the field from kubectl. So the file counts as unedited if all of its recent commits
  // have the current value.
  if (isOnlyAppliers)
    return showsRecentEdits(committed?.()) && history.every((value) => equalValues(value, sent)) ? "none" : "proven";
  const changes = compareCollections(live, sent);
  const dropsItemKeys =
    changes?.lacks.length === 0 && changes.reducedItems.some((item) => item.sent.size < item.live.size);
  const changesItems =
    changes !== undefined && (changes.addedNames.length + changes.changeDescriptions.length > 0 || dropsItemKeys);
  if (live !== undefined && !changesItems) return "none";
  return changeDifferentItems(lastApplied && valueAtPath(lastApplied, path, kind.type), live, sent)
    ? "proven"
    : "possible";
}

/**
 * Whether the applier has not written the object since it created it. Ignore rules do not apply to a creation, so the
 * recorded values are those of the manifest.
 */
function isAsCreated(snapshot: Snapshot, { object, managedFields }: LiveObject): boolean {
  if (isSimulated(snapshot.live)) return true;
  const createdAt = stringAt(object, "metadata", "creationTimestamp");
  const { applier } = snapshot;
  const ownEntries = managedFields.filter((entry) => isEntryOfApplier(snapshot, entry));
  const keepsManifest = applier.decided && applier.with === "client-side" && ownEntries.length > 0;
  return keepsManifest && createdAt !== undefined && ownEntries.every(({ time }) => time === createdAt);
}

/**
 * Whether the live list and the file's list both differ from the last applied list, `base`. False if both sides changed
 * or removed exactly the same items of `base`.
 */
function changeDifferentItems(base: Value | undefined, live: Value | undefined, sent: Value): boolean {
  if (!isList(base) || !isList(live) || !isList(sent) || equalValues(base, live) || base.length > maxFields)
    return false;
  const lostInCluster = base.filter((item) => !live.some((other) => equalValues(item, other)));
  const lostInFile = base.filter((item) => !sent.some((other) => equalValues(item, other)));
  return lostInCluster.length === 0 || !equalValues(lostInCluster, lostInFile);
}
