/**
 * Finds live values that were changed manually (kubectl edit, patch or set, or a dashboard) and are not in the manifest.
 * Invariant: only fields with no other owner count. Commands that write whole objects (create, replace, run, expose) are not edits, nor are
 * defaults or values equivalent to the manifest's.
 */

import { lastAppliedAnnotation } from "../../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { memoize } from "../../fieldpath/collections.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import { has, hasAtOrBelow, iteratePaths, leaves } from "../../fieldpath/set.ts";
import { isList, isMap, type Value, valueAt } from "../../fieldpath/value.ts";
import { mayResolveToLiveValue } from "../../manifest/placeholders.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { findNotationDifferences } from "../compareValues.ts";
import { isDeployerMetadata, isEntryAdoptedByApplier } from "../deployers.ts";
import { writesWholeObjects } from "../managers.ts";
import { getManagerRole } from "../roles.ts";
import type { Snapshot } from "../snapshot.ts";
import { compareLiveValueWithDefault } from "../writes/defaults.ts";
import { withIgnoredFieldsFromLive } from "./ignoredFields.ts";

/** One field that was edited by hand. */
export interface ManualEdit {
  readonly path: FieldPath;
  readonly owner: ManagedFieldsEntry;
  readonly live: Value;
  /** The manifest's value; undefined if the manifest lacks the field. */
  readonly sent: Value | undefined;
  /** True if the manifest lacks the field and Flux adopts it, so the next apply deletes it. */
  readonly isDeletedByNextApply: boolean;
}

/** All manual edits; empty if the live object or the applier is unknown. */
export const findManualEdits: (snapshot: Snapshot) => readonly ManualEdit[] = memoize((snapshot) => {
  const { applier, live } = snapshot;
  if (!applier.decided || live.state !== "live" || live.stale !== undefined) return [];
  const nonManualEntries = live.live.managedFields.filter((entry) => getManagerRole(snapshot, entry) !== "hand");
  const editsByPath = new Map<string, ManualEdit>();
  for (const owner of live.live.managedFields) {
    if (!isManualEditEntry(snapshot, owner) || owner.apiVersion !== snapshot.object.apiVersion) continue;
    for (const leaf of iteratePaths(leaves(owner.fields))) {
      const edit = findManualEditAt(snapshot, nonManualEntries, owner, leaf);
      if (edit !== undefined) editsByPath.set(printPath(edit.path), edit);
    }
  }
  return [...editsByPath.values()];
});

function isManualEditEntry(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  return entry.subresource !== "status" && getManagerRole(snapshot, entry) === "hand" && !writesWholeObjects(entry.manager);
}

/**
 * The manual edit that `owner` made at a leaf field, if it counts as one. `nonManualEntries`: the managedFields entries of all managers
 * that are not manual clients.
 */
function findManualEditAt(
  snapshot: Snapshot,
  nonManualEntries: readonly ManagedFieldsEntry[],
  owner: ManagedFieldsEntry,
  leaf: FieldPath,
): ManualEdit | undefined {
  const { object, kind, live } = snapshot;
  if (live.state !== "live" || isDeployerMetadata(leaf) || isToolWrittenAnnotation(leaf)) return undefined;
  const liveValue = valueAtPath(live.live.object, leaf, kind.type);
  if (liveValue === undefined || mayResolveToLiveValue(object, leaf, kind.type, liveValue)) return undefined;
  const sentValue = findSentValue(snapshot, leaf);
  if (sentValue !== undefined) {
    const isEquivalent = equalValues(liveValue, sentValue) || findNotationDifferences(snapshot, leaf, liveValue, sentValue) !== undefined;
    return isEquivalent || isMap(sentValue) !== isMap(liveValue)
      ? undefined
      : { path: leaf, owner, live: liveValue, sent: sentValue, isDeletedByNextApply: false };
  }
  // A replace removes every field that the file lacks, regardless of its owner.
  if (snapshot.applier.decided && snapshot.applier.with === "replace") return undefined;
  // If the manifest omits replicas, scaling is intended and is not a manual edit.
  if (owner.subresource === "scale") return undefined;
  if (nonManualEntries.some((entry) => has(entry.fields, leaf)) || mayBeServerDefault(snapshot, leaf)) return undefined;
  for (let length = 1; length <= leaf.length; length++) {
    const path = leaf.slice(0, length);
    const manifestValue = findSentValue(snapshot, path);
    // The manifest has a placeholder or a value of a different type here, so the sent value is unknown.
    if (manifestValue !== undefined && !isMap(manifestValue) && !isList(manifestValue)) return undefined;
    if (manifestValue !== undefined || nonManualEntries.some((entry) => hasAtOrBelow(entry.fields, path))) continue;
    const value = valueAtPath(live.live.object, path, kind.type);
    return value === undefined
      ? undefined
      : { path, owner, live: value, sent: undefined, isDeletedByNextApply: isEntryAdoptedByApplier(snapshot, owner) };
  }
  return undefined;
}

/** The manifest's value at a path. A Secret's stringData counts as data, because the server converts it. */
function findSentValue(snapshot: Snapshot, path: FieldPath): Value | undefined {
  const { object, kind } = snapshot;
  const manifest = withIgnoredFieldsFromLive(snapshot);
  const value = valueAtPath(manifest, path, kind.type);
  const [rootElement, keyElement] = path;
  if (value !== undefined || object.kind !== "Secret" || rootElement?.kind !== "field" || rootElement.name !== "data") return value;
  return keyElement?.kind === "field" ? valueAt(manifest, "stringData", keyElement.name) : valueAt(manifest, "stringData");
}

/** Whether the server may have written the value itself. */
function mayBeServerDefault(snapshot: Snapshot, path: FieldPath): boolean {
  const defaultComparison = compareLiveValueWithDefault(snapshot, path);
  // An object's creator owns everything the server fills in: an address, a node, a Namespace's name label.
  return defaultComparison === "default" || (defaultComparison === "unknown" && snapshot.kind.schemaSource !== "deduced");
}

/** Whether the field comes from routine operations: a restart timestamp, or a control plane or kubectl annotation. */
function isToolWrittenAnnotation(path: FieldPath): boolean {
  const key = path.at(-1);
  return key?.kind === "field" && toolWrittenAnnotationKeys.includes(key.name);
}

const toolWrittenAnnotationKeys: readonly string[] = [
  "kubectl.kubernetes.io/restartedAt",
  "deployment.kubernetes.io/revision",
  "kubernetes.io/change-cause",
  lastAppliedAnnotation,
];
