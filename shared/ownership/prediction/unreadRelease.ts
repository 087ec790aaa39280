/** Finds signs in a live object that the prediction depends on Helm's last release, when that release was not read. */

import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { isSatisfiedByLive } from "../../fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow, pathsOverlap } from "../../fieldpath/pathElement.ts";
import { valueAt } from "../../fieldpath/value.ts";
import { readReleaseAnnotations } from "../../manifest/helmMetadata.ts";
import { hasPlaceholderAtOrBelow } from "../../manifest/placeholders.ts";
import { findBundledKind, isBuiltInKind } from "../../schema/bundled.ts";
import { compareLiveValueWithDefault } from "../model/defaults.ts";
import { getReleasedManifest, isPatchedFromUnreadRelease, withReleasedManifest } from "../model/releaseState.ts";
import { getUpToDateLiveObject, type Snapshot } from "../model/snapshot.ts";
import { isMetadataAddedByManager, restartAnnotationPath } from "../owners/deployers.ts";
import { getManagerTool, isHelmManager } from "../owners/managers.ts";
import { getManagerRole } from "../owners/roles.ts";
import { isOmittedFromManifest } from "./completeness.ts";
import { predict, widenMergeKeyToListItem } from "./predict.ts";
import { findValidationErrors, getValidationErrorPath } from "./schemaProblems.ts";
import type { DiffRow } from "./threeWayDiff/rows.ts";
import { listDiffRows, listOmittedRows } from "./threeWayDiff/rows.ts";

function isInUnreadRelease(snapshot: Snapshot): boolean {
  const { applier, live, policy } = snapshot;
  if (!applier.decided || getReleasedManifest(snapshot) !== undefined) return false;
  if (applier.with !== "helm3" && policy?.release === undefined) return false;
  return readReleaseAnnotations(getUpToDateLiveObject(live)) !== undefined;
}

/**
 * Whether fields that a Helm 3 upgrade is predicted to remove may in fact stay. While the release is unread, removals
 * are estimated from Helm's managedFields entry. That entry also includes fields that a failed upgrade set, but Helm
 * removes only the fields of the last deployed revision.
 */
export function mayKeepEstimatedRemovals(snapshot: Snapshot): boolean {
  const { live, release } = snapshot;
  if (!isPatchedFromUnreadRelease(snapshot) || !isInUnreadRelease(snapshot)) return false;
  return release?.history?.state !== "flawless" && valueAt(getUpToDateLiveObject(live), "metadata", "generation") !== 1;
}

/**
 * Lists other managers' fields that a Helm 3 upgrade deletes if they were in the last release, which was not read.
 * managedFields cannot rule that out, because a manager that changes a value takes the field out of Helm's entry.
 * Controllers mostly write fields that no chart sets, so their fields count only if the chart changes the object
 * (`isChanged`).
 */
export function listFieldsHelm3MayRemove(snapshot: Snapshot, isChanged: boolean): readonly FieldPath[] {
  const { kind } = snapshot;
  if (!isPatchedFromUnreadRelease(snapshot) || snapshot.live.state !== "live" || !isInUnreadRelease(snapshot))
    return [];
  if (kind.schemaSource === "deduced" || snapshot.duplicates !== undefined) return [];
  const mayHaveTakenFields = (entry: ManagedFieldsEntry): boolean => {
    const role = getManagerRole(snapshot, entry);
    return (
      entry.subresource === "" &&
      role !== "own" &&
      (role !== "controller" || (isChanged && getManagerTool(entry.manager) !== "kubernetes"))
    );
  };
  return (
    listOmittedRows(snapshot)
      // What the apply removes in any case, such as the keys below a null, does not depend on the last release.
      .filter(
        ({ path, isChanged, holders }) =>
          !isChanged &&
          holders.some((entry) => mayHaveTakenFields(entry) && !isMetadataAddedByManager(entry.manager, path)),
      )
      .map(({ path }) => path)
      .filter(
        (path) =>
          isOmittedFromManifest(snapshot, path) && !neverRenderedPaths.some((other) => isAtOrBelow(path, other)),
      )
      .filter((path) => compareLiveValueWithDefault(snapshot, path) === "other")
      .map(widenMergeKeyToListItem)
  );
}

const neverRenderedPaths: readonly FieldPath[] = [
  fieldPath("status"),
  fieldPath("metadata", "finalizers"),
  fieldPath("metadata", "ownerReferences"),
  restartAnnotationPath,
];

/**
 * Returns the API version at which Helm last wrote the object, if the cluster no longer serves that version. Helm
 * cannot upgrade a release whose stored manifest still uses such a version.
 */
export function findUnservedVersionOfRelease(snapshot: Snapshot): string | undefined {
  const { live, kind, object } = snapshot;
  if (live.state !== "live" || !isInUnreadRelease(snapshot)) return undefined;
  const versions = live.live.managedFields.flatMap(({ manager, apiVersion }) =>
    isHelmManager(manager) ? apiVersion : [],
  );
  const isUnserved = (apiVersion: string): boolean =>
    isBuiltInKind(object)
      ? findBundledKind(apiVersion, object.kind) === undefined
      : kind.served?.includes(apiVersion) === false;
  return versions.includes(object.apiVersion) ? undefined : versions.find(isUnserved);
}

export const unknownLastReleaseCaveat =
  "Helm 3 patches a custom resource only where the chart changed, and the last release was not read";

/**
 * Whether the row still differs from the file because Helm 3 patches a custom resource only with the difference between
 * two releases.
 */
export function isLeftUnpatched(snapshot: Snapshot, { path, written, result, isUnmet }: DiffRow): boolean {
  const { applier, object, kind, policy } = snapshot;
  if (!applier.decided || applier.with !== "helm3" || policy?.correctsDrift || isBuiltInKind(object)) return false;
  if (!isUnmet || written === undefined || isSatisfiedByLive(written, result) || predict(snapshot).result === undefined)
    return false;
  const isInvalid = findValidationErrors(snapshot).some((error) => pathsOverlap(path, getValidationErrorPath(error)));
  return !isInvalid && !hasPlaceholderAtOrBelow(object, path, kind.type);
}

/**
 * Returns the snapshot under the assumption that Helm's unread last release had none of the chart's values, so that
 * Helm 3's patch sends them all. Undefined if that makes no difference.
 */
export function assumeChartValuesAreNew(snapshot: Snapshot): Snapshot | undefined {
  if (!isPatchedFromUnreadRelease(snapshot) || !listDiffRows(snapshot).some((row) => isLeftUnpatched(snapshot, row)))
    return undefined;
  const identity = new Map(
    ["apiVersion", "kind", "metadata"].map((key) => [key, valueAt(snapshot.object.value, key) ?? null]),
  );
  return withReleasedManifest(snapshot, "assumed", identity);
}
