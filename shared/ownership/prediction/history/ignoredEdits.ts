/**
 * Tells whether the user has edited a field for which an ignore rule or a `lookup` sends the live value.
 *
 * The deployer's record may hold an older live value of such a field, so a difference from it alone proves no edit.
 */

import { equalValues, isSatisfiedByLive } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { pathsOverlap } from "../../../fieldpath/pathElement.ts";
import { emptySet, fieldSetFromPaths, has, isEmpty, iteratePaths, subsetAt } from "../../../fieldpath/set.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { isList, stringAt } from "../../../fieldpath/value.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import { listIgnoredPaths, listLookedUpPaths } from "../../model/ignoredFields.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { isSimulated } from "../../model/snapshot.ts";
import { findFieldOwners, isEntryOfApplier } from "../../owners/owners.ts";
import type { FieldValueChange } from "../../wording/changeText.ts";
import { compareCollections, explainEquivalentValues } from "../../wording/changeText.ts";
import { isInjectedCertificate } from "../fields/injectedCertificates.ts";
import { findBase } from "./base.ts";
import { wasInFiles } from "./fieldBase.ts";

const maxItems = 1_000;

/** The field if the deployer sends its live value, or else the parts of it for which it does. */
export function listIgnoredParts(snapshot: Snapshot, path: FieldPath): readonly FieldPath[] {
  const ignoredFields = getIgnoredFieldSet(snapshot);
  if (isEmpty(ignoredFields)) return [];
  if (path.some((_, index) => has(ignoredFields, path.slice(0, index + 1)))) return [path];
  return [...iteratePaths(subsetAt(ignoredFields, path) ?? emptySet)].map((part) => [...path, ...part]);
}

const getIgnoredFieldSet = memoize((snapshot: Snapshot) => {
  const rulePaths = snapshot.policy?.ignore?.liveValuePatchType === "none" ? [] : listIgnoredPaths(snapshot);
  return fieldSetFromPaths([...rulePaths, ...listLookedUpPaths(snapshot)]);
});

/** Whether a `lookup` fills in the field or a part of it, so that Helm's release does not record the user's value. */
export function hasLookedUpPart(snapshot: Snapshot, path: FieldPath): boolean {
  return listLookedUpPaths(snapshot).some((lookedUpPath) => pathsOverlap(lookedUpPath, path));
}

/** `possible`: the difference may as well be the change in the cluster that the ignore rule is meant to hide. */
export function weighIgnoredEdit(snapshot: Snapshot, path: FieldPath): "proven" | "possible" | "none" {
  const { live, object, kind } = snapshot;
  if (live.state !== "live") return "none";
  const sent = valueAtPath(object.value, path, kind.type);
  const change = { path, live: valueAtPath(live.live.object, path, kind.type), sent };
  if (sent !== undefined && isSatisfiedByLive(sent, change.live)) return "none";
  if (explainEquivalentValues(snapshot, change) !== undefined) return "none";
  const { owners } = findFieldOwners(live.live, path, kind.type);
  const hasOtherOwner = owners.some((owner) => !isEntryOfApplier(snapshot, owner));
  // Omitting a field that another manager owns is no lost edit: like the rule, it leaves the field to that manager.
  if (sent === undefined && hasOtherOwner) return "none";
  const { record, files } = findBase(snapshot);
  const differsFrom = (manifest: Value): boolean =>
    !equalValues(valueAtPath(manifest, path, kind.type) ?? null, sent ?? null);
  if (files.candidates.length > 0 && files.candidates.every(differsFrom)) return "proven";
  if (record !== undefined && !differsFrom(record)) return "none";
  if (hasLookedUpPart(snapshot, path)) {
    // Unlike the files of Flux and Argo CD, a chart's values need not be in Git.
    const isUnedited = files.isDated && !files.candidates.some(differsFrom);
    return isUnedited || isInjectedCertificate(snapshot, path) ? "none" : "possible";
  }
  if (isAsCreated(snapshot, live.live) && (record !== undefined || sent !== undefined)) return "proven";
  if (sent === undefined) return "none";
  if (change.live !== undefined && wasInFiles(snapshot, path, change.live)) return "proven";
  // If only the deployer owns the field, it applied the live value, unless it has adopted the field from kubectl.
  if (owners.length > 0 && !hasOtherOwner)
    return files.showsRecentEdits && !findBase(snapshot).knownVersions.some(differsFrom) ? "none" : "proven";
  if (!addsOrChangesItems(change)) return "none";
  return changeDifferentItems(valueAtPath(record, path, kind.type), change.live, sent) ? "proven" : "possible";
}

function addsOrChangesItems({ live, sent }: FieldValueChange): boolean {
  const changes = compareCollections(live, sent);
  const dropsItemKeys =
    changes?.lacks.length === 0 && changes.reducedItems.some((item) => item.sent.size < item.live.size);
  const changesItems =
    changes !== undefined && (changes.addedNames.length + changes.changeDescriptions.length > 0 || dropsItemKeys);
  return live === undefined || changesItems;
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
  if (!isList(base) || !isList(live) || !isList(sent) || equalValues(base, live) || base.length > maxItems)
    return false;
  const lostInCluster = base.filter((item) => !live.some((other) => equalValues(item, other)));
  const lostInFile = base.filter((item) => !sent.some((other) => equalValues(item, other)));
  return lostInCluster.length === 0 || !equalValues(lostInCluster, lostInFile);
}
