/**
 * Finds the managedFields entries whose API version makes every server-side apply of a custom resource fail.
 *
 * The server converts the live object and the merged object to each entry's version, even if that version is not
 * served. If the CRD has no conversion webhook, the conversion changes only `apiVersion`. The otherwise unchanged
 * object must then fit the old version's schema.
 *
 * Counterpart in Go: `Updater.Apply` of structured-merge-diff.
 */
import { withoutManagedFields } from "../../../apply/liveObject.ts";
import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { isMap, stringAt, type Value, type ValueMap } from "../../../fieldpath/value.ts";
import { readCrdKinds } from "../../../schema/fromCrd.ts";
import { getApiGroup } from "../../../schema/kindNames.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { listValidationErrors } from "../../../typed/validate.ts";
import { memoize } from "../../../util/collections.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { isServerSideOrUnknownApplier } from "../../prediction/schemaProblems.ts";

export interface BlockingEntry {
  readonly entry: ManagedFieldsEntry;
  /** A field that the entry's version does not accept; undefined if the CRD no longer has that version. */
  readonly unfitPath: FieldPath | undefined;
}

/** The entries that make a server-side apply fail. Empty unless the cluster's CRD was read. */
export const findEntriesBlockingApply: (snapshot: Snapshot) => readonly BlockingEntry[] = memoize((snapshot) => {
  const { live, liveCrd, object } = snapshot;
  if (!isMap(liveCrd) || live.state !== "live" || live.stale !== undefined || !isServerSideOrUnknownApplier(snapshot))
    return [];
  const typesByVersion = readTypesByVersion(liveCrd);
  const appliedType = typesByVersion.get(object.apiVersion);
  if (appliedType === undefined || live.live.problems.length > 0) return [];
  const hasWebhook = stringAt(liveCrd, "spec", "conversion", "strategy") === "Webhook";
  const convertedObjects = hasWebhook ? [] : [object.value, withoutManagedFields(live.live.object)];
  return live.live.managedFields.flatMap((entry): readonly BlockingEntry[] => {
    if (entry.apiVersion === object.apiVersion || getApiGroup(entry.apiVersion) !== getApiGroup(object.apiVersion))
      return [];
    const entryType = typesByVersion.get(entry.apiVersion);
    if (entryType === undefined) return [{ entry, unfitPath: undefined }];
    const [unfitPath] = convertedObjects.flatMap((value) => listPathsUnfitOnlyFor(entryType, appliedType, value));
    return unfitPath === undefined ? [] : [{ entry, unfitPath }];
  });
});

const readTypesByVersion = memoize(
  (crd: ValueMap) => new Map(readCrdKinds(crd).map(({ apiVersion, type }) => [apiVersion, type])),
);

/**
 * Lists the fields that are invalid in the schema of the managedFields entry's API version, but valid in that of the
 * applied version. Fields that are invalid in both are ordinary schema errors.
 */
function listPathsUnfitOnlyFor(entryType: SchemaType, appliedType: SchemaType, value: Value): readonly FieldPath[] {
  const listUnfitPaths = (type: SchemaType): readonly FieldPath[] =>
    listValidationErrors(value, type).flatMap(({ kind, path }) =>
      kind === "undeclared" || kind === "wrongType" ? [path] : [],
    );
  const invalidPaths = new Set(listUnfitPaths(appliedType).map(printPath));
  return listUnfitPaths(entryType).filter((path) => !invalidPaths.has(printPath(path)));
}
