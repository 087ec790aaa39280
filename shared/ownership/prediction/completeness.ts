/**
 * Which previously applied fields a manifest lacks, and whether the manifest is everything that its field manager
 * applies.
 */

import { kubectlManager } from "../../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { stripMeta } from "../../apply/stripMeta.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { difference, type FieldSet, hasAtOrBelow, iteratePaths, leaves, union } from "../../fieldpath/set.ts";
import { containsPlaceholder, hasPlaceholderAtOrBelow } from "../../manifest/placeholders.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { computeFieldSet } from "../../typed/toFieldSet.ts";
import { memoize } from "../../util/collections.ts";
import { isDeployerDeclared } from "../model/confidence.ts";
import { compareLiveValueWithDefault, wasSentEmpty } from "../model/defaults.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { renameStringDataToData } from "../model/stringData.ts";
import { isMetadataAddedByManager } from "../owners/deployers.ts";
import { forcesConflicts } from "../owners/managers.ts";
import { findAppliersManagedFieldsEntry } from "../owners/owners.ts";
import { someKnownValue } from "./history/earlierVersions.ts";

/**
 * Lists the leaf fields that a manager owns but the manifest lacks. Empty maps are excluded, because deployers write
 * some that appear in no file.
 */
function listOwnedPathsNotInManifest(
  snapshot: Snapshot,
  ownerEntry: Pick<ManagedFieldsEntry, "manager" | "fields">,
): readonly FieldPath[] {
  const manifestFields = getManifestFields(snapshot);
  return [...iteratePaths(leaves(difference(ownerEntry.fields, manifestFields)))].filter(
    (path) =>
      !isMetadataAddedByManager(ownerEntry.manager, path, snapshot.policy) && isOmittedFromManifest(snapshot, path),
  );
}

/** Whether the manifest says nothing of a live field, not even by a null or a placeholder. An empty map is no field. */
export function isOmittedFromManifest(snapshot: Snapshot, path: FieldPath): boolean {
  return (
    !hasAtOrBelow(getManifestFields(snapshot), path) &&
    !isAtOrBelowPlaceholder(snapshot, path) &&
    !wasSentEmpty(snapshot, path)
  );
}

const getManifestFields = memoize((snapshot: Snapshot) =>
  addSecretDataPaths(snapshot, stripMeta(computeFieldSet(snapshot.object.value, snapshot.kind.type))),
);

/** Lists a Secret's stringData fields under data too, because some deployers convert them before applying. */
function addSecretDataPaths({ object }: Snapshot, set: FieldSet): FieldSet {
  return object.kind === "Secret" ? union(set, renameStringDataToData(set)) : set;
}

/**
 * Whether the manifest is everything that its field manager applies. `unknown` means that the manager owns fields that
 * the file lacks, which may come from a generator or patch that is not visible here.
 */
export const getManifestCompleteness: (snapshot: Snapshot) => "complete" | "partial" | "unknown" = memoize(
  (snapshot) => {
    const { applier, object } = snapshot;
    if (!applier.decided) return "complete";
    if (applier.partial !== undefined) return applier.partial ? "partial" : "complete";
    if (isDeployerDeclared(applier) || applier.with !== "server-side") return "complete";
    const isKubectl = applier.manager === kubectlManager || applier.manager === snapshot.kubectlDefaults?.manager;
    const isSentAsWritten = isKubectl || (snapshot.policy?.hasKnownConfig && snapshot.rendered === undefined);
    if (isSentAsWritten && !containsPlaceholder(object)) return "complete";
    // A placeholder in a rendered chart is a generated value, and not a sign of a later templating step.
    const isFullyRendered = snapshot.rendered !== undefined || !containsPlaceholder(object);
    if (
      snapshot.policy?.release !== undefined &&
      forcesConflicts(applier.manager, applier.with) !== true &&
      isFullyRendered
    )
      return "complete";
    const previouslySent = findAppliersManagedFieldsEntry(snapshot);
    const unexplainedPaths =
      previouslySent === undefined
        ? []
        : listOwnedPathsNotInManifest(snapshot, previouslySent).filter(createExternalFieldFilter(snapshot));
    if (unexplainedPaths.length === 0) return "complete";
    // A missing field does not suggest a partial manifest if the user removed it, in the editor or in Git, or if it has
    // its default value, which some tools send explicitly.
    return unexplainedPaths.some(
      (path) => compareLiveValueWithDefault(snapshot, path) !== "default" && !wasEverWritten(snapshot, path),
    )
      ? "unknown"
      : "complete";
  },
);

/** Whether the field manager sends, or may send, more than the manifest. */
export function isPartialManifest(snapshot: Snapshot): boolean {
  return getManifestCompleteness(snapshot) !== "complete";
}

/** The snapshot on the assumption that the manifest is all that its field manager applies. Memoized. */
export const assumeCompleteManifest: (snapshot: Snapshot) => Snapshot = memoize((snapshot) => {
  const { applier } = snapshot;
  return applier.decided ? { ...snapshot, applier: { ...applier, partial: false } } : snapshot;
});

/**
 * Returns a predicate for whether a field could be added to the object outside the workspace's files. For a rendered
 * object there are only two such cases: pipelines add labels and annotations, and a reconciler whose configuration is
 * not in the workspace may patch any field.
 */
function createExternalFieldFilter({ rendered, applier, object }: Snapshot): (path: FieldPath) => boolean {
  if (rendered === undefined || !applier.decided || containsPlaceholder(object)) return () => true;
  if (forcesConflicts(applier.manager, applier.with) === true) return () => rendered === "alone";
  return (path) => path.some((element) => element.kind === "field" && element.name === "metadata");
}

/** Whether any known version of the user's files had the field. */
export function wasEverWritten(snapshot: Snapshot, path: FieldPath): boolean {
  return someKnownValue(snapshot, path, (value) => value !== null);
}

/** Whether the manifest alone decides the result: it is the object's only one, or the last of equal copies. */
export function isDecisiveCopy({ duplicates, object }: Snapshot): boolean {
  return (
    duplicates === undefined || (duplicates.after === undefined && equalValues(duplicates.before ?? null, object.value))
  );
}

/** Whether the field or an ancestor is a placeholder that is substituted before the apply. */
function isAtOrBelowPlaceholder({ object, kind }: Snapshot, path: FieldPath): boolean {
  return path.some((_, i) => {
    const ancestorPath = path.slice(0, i + 1);
    return (
      typeof valueAtPath(object.value, ancestorPath, kind.type) === "string" &&
      hasPlaceholderAtOrBelow(object, ancestorPath, kind.type)
    );
  });
}
