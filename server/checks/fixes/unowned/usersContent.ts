/** Decides what shows that a field is the user's: the last-applied record, or a managedFields entry of theirs. */

import { lastAppliedPath } from "../../../../shared/apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { parseLastApplied } from "../../../../shared/clientside/lastApplied.ts";
import { type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import {
  createFieldSet,
  emptySet,
  has,
  leaves,
  recursiveDifference,
  size,
  union,
} from "../../../../shared/fieldpath/set.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { hasServerMetadata } from "../../../../shared/manifest/savedDocuments.ts";
import { isDeployerDeclared } from "../../../../shared/ownership/model/confidence.ts";
import { getReleasedManifest } from "../../../../shared/ownership/model/releaseState.ts";
import type { LiveObject, Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../../shared/ownership/model/stringData.ts";
import { getEntryTime } from "../../../../shared/ownership/owners/appliers/applierEvidence.ts";
import { needsNeighbours } from "../../../../shared/ownership/owners/appliers/neighbourVotes.ts";
import { mayApplyManifests, writesWholeObjects } from "../../../../shared/ownership/owners/managers.ts";
import { isEntryOfApplier, readLastAppliedObject } from "../../../../shared/ownership/owners/owners.ts";
import { hasCreatedObject, toBodyFields } from "../../../../shared/ownership/owners/roleEvidence.ts";
import { classifyManager } from "../../../../shared/ownership/owners/roles.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { memoize } from "../../../../shared/util/collections.ts";

/** Whether the object was read from a cluster, as by `kubectl get -o yaml`. */
export function isExportedFromCluster({ object }: Snapshot): boolean {
  return hasServerMetadata(object.value);
}

/**
 * Returns the manifest that was last applied, if it is recorded. Helm's release counts only for an export, because a
 * chart's release holds every field of the chart. An export's own annotation serves if the cluster has none. An
 * annotation that records an earlier export holds every manager's fields, and so shows nothing about a later one.
 */
export const findLastAppliedRecord: (snapshot: Snapshot) => Value | undefined = memoize((snapshot) => {
  const { live, object } = snapshot;
  const liveRecord = "live" in live ? readLastAppliedObject(live.live) : undefined;
  if (!isExportedFromCluster(snapshot)) return liveRecord && mergeStringDataIntoData(liveRecord);
  const annotated = liveRecord ?? parseLastApplied(object.value).value;
  const record =
    getReleasedManifest(snapshot) ?? (annotated === undefined || hasServerMetadata(annotated) ? undefined : annotated);
  return record === undefined ? undefined : mergeStringDataIntoData(record);
});

export function findLastAppliedValue(snapshot: Snapshot, path: FieldPath): Value | undefined {
  return valueAtPath(findLastAppliedRecord(snapshot), path, snapshot.kind.type);
}

/**
 * Whether the applier is certain enough to remove other managers' fields. An export holds the fields of every manager,
 * so it resembles any of their entries, and an applier that was inferred from it must also be the only candidate.
 */
export const isApplierKnown: (snapshot: Snapshot) => boolean = memoize((snapshot) => {
  const { applier, live } = snapshot;
  if (!applier.decided) return false;
  if (isDeployerDeclared(applier)) return true;
  if (needsNeighbours(applier)) return false;
  return live.state !== "live" || !isExportedFromCluster(snapshot) || !hasOtherDeployer(snapshot, live.live);
});

/** Whether another manager may have written the object's content instead of the inferred applier. */
function hasOtherDeployer(snapshot: Snapshot, live: LiveObject): boolean {
  const entries = live.managedFields.filter(({ subresource }) => subresource === "");
  const ownEntries = entries.filter((entry) => isCertainlyUsersEntry(snapshot, entry));
  const otherEntries = entries.filter((entry) => !ownEntries.includes(entry));
  const isDeployer = (entry: ManagedFieldsEntry): boolean => classifyManager(snapshot, entry).role === "deployer";
  // The record lists the user's content, unless another deployer has written since.
  if (findLastAppliedRecord(snapshot) !== undefined)
    return otherEntries.some(
      (entry) => isDeployer(entry) && ownEntries.every((own) => getEntryTime(own) < getEntryTime(entry)),
    );
  if (otherEntries.some((entry) => isDeployer(entry) || hasCreatedObject(entry, live))) return true;
  if (ownEntries.some((entry) => hasCreatedObject(entry, live))) return false;
  const hasBody = entries.some(({ fields }) => size(toBodyFields(fields)) > 0);
  const countContent = (group: readonly ManagedFieldsEntry[]): number => {
    const fields = group.map((entry) => entry.fields).reduce(union, emptySet);
    return size(hasBody ? toBodyFields(fields) : leaves(recursiveDifference(fields, statusField)));
  };
  const ownCount = countContent(ownEntries);
  return otherEntries.some((entry) => countContent([entry]) >= ownCount);
}

const statusField = createFieldSet(fieldPath("status"));

/**
 * Whether a managedFields entry represents the user. While the applier is unknown, every manager that could be the
 * applier counts.
 */
export function isUsersManagedFieldsEntry(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  if (entry.subresource !== "") return false;
  return isCertainlyUsersEntry(snapshot, entry) || (!isApplierKnown(snapshot) && mayApplyManifests(entry.manager));
}

/** Whether an entry is the applier's, or comes from applying, creating or restoring the object. */
function isCertainlyUsersEntry(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  if (isEntryOfApplier(snapshot, entry) || writesWholeObjects(entry.manager)) return true;
  return has(entry.fields, lastAppliedPath) || classifyManager(snapshot, entry).kind === "nobody";
}
