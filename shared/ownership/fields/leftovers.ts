/**
 * Finds fields that the manifest lacks but that earlier applies (client-side, or under a different manager name) left in the live object.
 * The current applier will never remove them. For a client-side applier these are the fields that the object was created with, because it
 * removes only what it sent.
 * Invariant: ownership comes only from managedFields, and server defaults do not count. A client-side entry includes defaults, so only the
 * fields in its last-applied annotation count.
 */

import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { memoize } from "../../fieldpath/collections.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import { has, hasAtOrBelow, iteratePaths, leaves, recursiveDifference } from "../../fieldpath/set.ts";
import type { Value } from "../../fieldpath/value.ts";
import type { SchemaType } from "../../schema/model.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { isEntryAdoptedByApplier, isMetadataAddedByManager } from "../deployers.ts";
import { writesWholeObjects } from "../managers.ts";
import {
  computeAppliedLeafFields,
  findAppliersManagedFieldsEntry,
  isAppliersSecondaryEntry,
  isApplyEntryOf,
  ownsLastAppliedAnnotation,
  readLastAppliedObject,
} from "../owners.ts";
import { getManagerRole } from "../roles.ts";
import { mergeStringDataIntoData } from "../secrets.ts";
import type { Snapshot } from "../snapshot.ts";
import { readLastSentManifest } from "../writes/clientSideApply.ts";
import { compareLiveValueWithDefault, wasSentEmpty } from "../writes/defaults.ts";
import { isPartialManifest } from "./droppedFields.ts";

/** A field owned only by the applier's earlier managedFields entries. */
export interface FieldLeftByEarlierApply {
  readonly path: FieldPath;
  readonly live: Value;
  readonly owner: ManagedFieldsEntry;
  /** True if a client-side apply left the field. kubectl migrates that entry, which removes the field. */
  readonly isFromClientSide: boolean;
}

/**
 * Finds the live fields that earlier applies left behind and the current applier will never remove. Empty if that cannot be determined.
 * Memoized.
 */
export const findFieldsLeftByEarlierApplies: (snapshot: Snapshot) => readonly FieldLeftByEarlierApply[] = memoize((snapshot) => {
  const { applier, kind, live, object } = snapshot;
  if (!applier.decided || applier.with === "replace" || live.state !== "live" || live.stale !== undefined) return [];
  if (kind.schemaSource === "deduced" || snapshot.duplicates !== undefined) return [];
  const entries = live.live.managedFields;
  const isClientSideEntry = (entry: ManagedFieldsEntry): boolean => entry.subresource === "" && ownsLastAppliedAnnotation(entry);
  // Manual edits that the deployer adopts are excluded here, because they are reported as manual edits.
  const isMigrated = (entry: ManagedFieldsEntry): boolean =>
    isEntryAdoptedByApplier(snapshot, entry) && (getManagerRole(snapshot, entry) !== "hand" || writesWholeObjects(entry.manager));
  const isFormerEntry = (entry: ManagedFieldsEntry): boolean =>
    applier.with === "server-side"
      ? isClientSideEntry(entry) ||
        isAppliersSecondaryEntry(snapshot, entry) ||
        isMigrated(entry) ||
        isPreviousDeployersEntry(snapshot, entry)
      : writesWholeObjects(entry.manager) || (applier.with === "client-side" && isApplyEntryOf(applier.manager, entry));
  const formerEntries = entries.filter((entry) => entry.apiVersion === object.apiVersion && isFormerEntry(entry));
  if (formerEntries.length === 0) return [];
  // The server converts stringData to data.
  const manifest = mergeStringDataIntoData(object.value);
  const sentObjects = [manifest, ...(applier.with === "server-side" ? [] : [readLastSentManifest(snapshot) ?? null])];
  const sentLeaves = computeAppliedLeafFields(sentObjects, kind);
  const lastAppliedObject = readLastAppliedObject(live.live);
  const applierEntry = findAppliersManagedFieldsEntry(snapshot);
  const leftoversByPath = new Map<string, FieldLeftByEarlierApply>();
  for (const owner of formerEntries) {
    for (const leaf of iteratePaths(leaves(recursiveDifference(owner.fields, kind.resetFields)))) {
      const policy = isPreviousDeployersEntry(snapshot, owner) ? undefined : snapshot.policy;
      if (isMetadataAddedByManager(owner.manager, leaf, policy) || hasAtOrBelow(sentLeaves, leaf) || wasSentEmpty(snapshot, leaf)) continue;
      const isClientSide = isClientSideEntry(owner);
      if (isClientSide && (lastAppliedObject === undefined || valueAtPath(lastAppliedObject, leaf, kind.type) === undefined)) continue;
      const otherManagerEntries = entries.filter(
        (entry) => !formerEntries.includes(entry) && entry !== applierEntry && !isApplyEntryOf(applier.manager, entry),
      );
      // A possible server default is not a leftover.
      if (otherManagerEntries.some((entry) => has(entry.fields, leaf)) || compareLiveValueWithDefault(snapshot, leaf) !== "other") continue;
      const path = findOmittedAncestor(manifest, leaf, kind.type, otherManagerEntries);
      const value = valueAtPath(live.live.object, path, kind.type);
      if (value !== undefined) leftoversByPath.set(printPath(path), { path, live: value, owner, isFromClientSide: isClientSide });
    }
  }
  return leftoversByPath.size === 0 || isPartialManifest(snapshot) ? [] : [...leftoversByPath.values()];
});

/** Whether the entry is that of another deploy tool, whose fields the applier never removes. */
export function isPreviousDeployersEntry({ applier, policy, object }: Snapshot, { manager, subresource }: ManagedFieldsEntry): boolean {
  if (!applier.decided || policy?.succeedsOtherDeployers !== true || subresource !== "" || manager === applier.manager) return false;
  // These tools also write finalizers and operations to their own objects, which they did not deploy.
  if (/(?:fluxcd|argoproj)\.io\//.test(object.apiVersion)) return false;
  return /^(?:helm|helm-controller|kustomize-controller|argocd-controller|argocd-application-controller)$/.test(manager);
}

/** The enclosing item or map that the manifest omits entirely and in which no other manager owns a field. */
function findOmittedAncestor(
  manifest: Value,
  leaf: FieldPath,
  type: SchemaType,
  otherManagerEntries: readonly ManagedFieldsEntry[],
): FieldPath {
  for (let length = 1; length < leaf.length; length++) {
    const path = leaf.slice(0, length);
    if (valueAtPath(manifest, path, type) === undefined && !otherManagerEntries.some((entry) => hasAtOrBelow(entry.fields, path)))
      return path;
  }
  return leaf;
}
