/** Measures how much of a manifest each managedFields entry, and the last-applied annotation, covers. */

import { kubectlManager } from "../../../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { type FieldPath, field, fieldPath } from "../../../fieldpath/pathElement.ts";
import {
  childAt,
  difference,
  emptySet,
  type FieldSet,
  has,
  hasMember,
  intersection,
  isEmpty,
  iteratePaths,
  leaves,
  recursiveDifference,
  size,
  subsetAt,
  union,
} from "../../../fieldpath/set.ts";
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import { groupBy } from "../../../util/collections.ts";
import type { KindInfo, LiveObject, ManagerNameSettings } from "../../model/snapshot.ts";
import { mergeStringDataIntoData, renameStringDataToData } from "../../model/stringData.ts";
import { isDeployerMetadata, isHelmTrackingLabel, isTrackingLabel } from "../deployers.ts";
import {
  findConfiguredRole,
  isPlatformManager,
  isRestore,
  mayApplyManifests,
  writesWholeObjects,
} from "../managers.ts";
import { kubectlClientSideManager, kubectlReplaceManager } from "../managerTable.ts";
import { computeAppliedLeafFields, ownsLastAppliedAnnotation, readLastAppliedObject } from "../owners.ts";
import { getManagerRole } from "../roles.ts";

/** The inputs for inferring which field manager applies an object. */
export interface ApplierInferenceInput {
  /** The object as written in each YAML document of the saved file that declares it, in order. Never empty. */
  readonly manifestObjects: readonly Value[];
  /**
   * The schema of the object's kind. If `schemaSource` is "deduced", list types are unknown, so fields are matched
   * loosely.
   */
  readonly kind: Pick<KindInfo, "type" | "resetFields" | "schemaSource">;
  /** Neither the file nor the user named the namespace, so the live object may belong to another application. */
  readonly isNamespaceAssumed?: boolean;
  /**
   * Whether the repository shows that a Helm release or a GitOps controller deploys the object. A later `kubectl apply`
   * then counts as a hotfix, not as a switch to kubectl.
   */
  readonly hasDeclaredDeployer?: boolean;
  readonly names?: ManagerNameSettings;
}

/**
 * Compares the leaf fields that the file sets with those of each managedFields entry of the main resource, and with
 * what the last client-side apply sent. Uses set operations, so that a long file with many managers stays fast.
 */
export function gatherApplierEvidence(
  { manifestObjects, kind, names = noNameSettings }: ApplierInferenceInput,
  live: LiveObject,
): ApplierEvidence {
  const entries = live.managedFields.filter((entry) => entry.subresource === "");
  const normalizeSecretPaths = createSecretPathNormalizer(manifestObjects, entries);
  const manifestLeaves = normalizeSecretPaths(computeAppliedLeafFields(manifestObjects, kind));
  const manifestLeafCount = size(manifestLeaves);
  const isSchemaDeduced = kind.schemaSource === "deduced";
  const measureOverlap = (fields: FieldSet): ManifestOverlap => {
    const sharedFields = findOwnedLeaves(fields, manifestLeaves, isSchemaDeduced);
    const fieldsNotInManifest = isSchemaDeduced
      ? recursiveDifference(fields, manifestLeaves)
      : difference(fields, manifestLeaves);
    const fieldCount = size(fields);
    const notInManifestCount = size(fieldsNotInManifest);
    return {
      sharedFields,
      fractionOfManifest: divideOrZero(size(sharedFields), manifestLeafCount),
      fractionOfEntry: divideOrZero(
        fieldCount - notInManifestCount,
        fieldCount - findTrackingFields(fieldsNotInManifest).length,
      ),
    };
  };

  const lastApplied = readLastAppliedObject(live);
  const lastAppliedLeaves =
    lastApplied === undefined ? undefined : normalizeSecretPaths(computeAppliedLeafFields([lastApplied], kind));
  const lastAppliedEntry = entries.find(ownsLastAppliedAnnotation);
  // `kubectl apply set-last-applied` writes as plain "kubectl", which is not the name of the apply before and after it.
  const isRecordOfApplier =
    lastAppliedEntry !== undefined &&
    mayBeApplier(names, lastAppliedEntry) &&
    !(
      lastAppliedEntry.manager === kubectlManager && entries.some(({ manager }) => manager === kubectlClientSideManager)
    );

  const overlaps = entries.map((entry): EntryOverlap => {
    const fields = leaves(entry.fields);
    const trackingFields = findTrackingFields(fields);
    // Helm adds its marks itself. Those that a client-side apply has recorded were written in its manifest.
    const isRecorded = (path: FieldPath): boolean =>
      entry === lastAppliedEntry && has(lastAppliedLeaves ?? emptySet, path);
    return {
      entry,
      fields,
      trackingFields,
      hasHelmLabels: trackingFields.some((path) => isHelmTrackingLabel(path) && !isRecorded(path)),
      ...measureOverlap(fields),
    };
  });
  const possibleAppliers = overlaps.filter(({ entry }) => mayBeApplier(names, entry));
  const applierOwnedCount = size(unionSharedFields(possibleAppliers));

  const candidates = possibleAppliers
    .filter(({ entry }) => !isEntryOfOwningController(entry, live.object, manifestObjects))
    .map((overlap) => ({
      ...overlap,
      fractionOfAppliedFields: divideOrZero(size(overlap.sharedFields), applierOwnedCount),
    }));
  return {
    manifestLeafCount,
    candidates,
    ownedFraction: divideOrZero(size(unionSharedFields(overlaps)), manifestLeafCount),
    lastAppliedOverlap: lastAppliedLeaves && measureOverlap(lastAppliedLeaves),
    lastAppliedOwner: isRecordOfApplier ? lastAppliedEntry.manager : kubectlClientSideManager,
    creatorEntry: lastApplied === undefined ? findCreatorEntry(overlaps, possibleAppliers) : undefined,
    backupToolManager: overlaps.find(({ entry }) => isRestore(entry))?.entry.manager,
    platformManager: overlaps.find(
      ({ entry, fractionOfManifest }) => isPlatformManager(entry.manager) && fractionOfManifest >= 0.5,
    )?.entry.manager,
    managerFieldCounts: countFieldsByManager(possibleAppliers),
    hasClientSideEntry: lastAppliedEntry !== undefined,
    trackingLabelEntry: findTrackingLabelEntry(overlaps, lastAppliedEntry),
    createdAt: Date.parse(stringAt(live.object, "metadata", "creationTimestamp") ?? ""),
    mayBeApplier: (entry) => mayBeApplier(names, entry),
    countDifferingFields({ sharedFields }) {
      const manifest = mergeStringDataIntoData(manifestObjects.at(-1) ?? null);
      const differs = (path: FieldPath): boolean =>
        !equalValues(valueAtPath(manifest, path, kind.type) ?? null, valueAtPath(live.object, path, kind.type) ?? null);
      return [...iteratePaths(sharedFields)].filter(differs).length;
    },
  };
}

const noNameSettings: ManagerNameSettings = { aliases: {}, us: [] };

/** An edit by hand is never taken for the file's deployer, even if it applied the whole object. */
function mayBeApplier(names: ManagerNameSettings, entry: ManagedFieldsEntry): boolean {
  const configuredRole = findConfiguredRole(entry.manager, names);
  if (configuredRole !== undefined) return configuredRole === "deployer" || configuredRole === "unknown";
  return mayApplyManifests(entry.manager) && getManagerRole({ names }, entry) !== "hand";
}

/**
 * The manifest's leaf fields that a managedFields entry owns. With `includesDescendants`, owning a field below a leaf
 * counts too.
 */
function findOwnedLeaves(fields: FieldSet, manifestLeaves: FieldSet, includesDescendants: boolean): FieldSet {
  if (!includesDescendants) return intersection(manifestLeaves, fields);
  return {
    members: manifestLeaves.members.filter(
      (member) => hasMember(fields, member) || childAt(fields, member) !== undefined,
    ),
    children: manifestLeaves.children.flatMap(({ element, set }) => {
      const ownedChildLeaves = findOwnedLeaves(childAt(fields, element) ?? emptySet, set, includesDescendants);
      return isEmpty(ownedChildLeaves) ? [] : [{ element, set: ownedChildLeaves }];
    }),
  };
}

/** The file's fields that at least one of these overlaps contains. */
export function unionSharedFields(overlaps: readonly ManifestOverlap[]): FieldSet {
  return overlaps.reduce((unitedFields, { sharedFields }) => union(unitedFields, sharedFields), emptySet);
}

/** Finds the tracking labels and annotations in a field set. */
function findTrackingFields(fields: FieldSet): readonly FieldPath[] {
  const metadata = fieldPath("metadata");
  return [...iteratePaths(subsetAt(fields, metadata) ?? emptySet, metadata)].filter(isDeployerMetadata);
}

export interface ApplierEvidence {
  /** The number of leaf fields that the manifest sets. */
  readonly manifestLeafCount: number;
  readonly candidates: readonly ApplierCandidate[];
  /** The fraction of the file's leaf fields that any manager owns. */
  readonly ownedFraction: number;
  readonly lastAppliedOverlap: ManifestOverlap | undefined;
  readonly lastAppliedOwner: string;
  /** Managers that own fields of the file and could be its applier, most likely first. */
  readonly managerFieldCounts: readonly { readonly manager: string; readonly fields: number }[];
  /**
   * The managedFields entry of the kubectl command that created most of the manifest's fields, if none of them has been
   * applied or replaced since.
   */
  readonly creatorEntry: EntryOverlap | undefined;
  /** The backup tool that restored the object, if any. A restore discards earlier managedFields entries. */
  readonly backupToolManager: string | undefined;
  /** The add-on manager or operator that set most of the manifest's fields, if any. */
  readonly platformManager: string | undefined;
  /**
   * Whether an Update entry owns the last-applied annotation. That is no longer so once the object has been migrated to
   * server-side apply.
   */
  readonly hasClientSideEntry: boolean;
  /**
   * The last managedFields entry that owns a deployer's tracking labels. Undefined if that entry does not show who
   * applies this file now, because its fields do not match the file or a client-side apply is newer.
   */
  readonly trackingLabelEntry: EntryOverlap | undefined;
  /** Milliseconds since the epoch; NaN if the object does not say. */
  readonly createdAt: number;
  mayBeApplier(entry: ManagedFieldsEntry): boolean;
  /** Counts the shared fields whose live value is not the file's. */
  countDifferingFields(overlap: ManifestOverlap): number;
}

/** The fields that both an entry and the file set. */
export interface ManifestOverlap {
  /** The leaf fields that the file also sets. */
  readonly sharedFields: FieldSet;
  /** `sharedFields` as a fraction of the manifest's leaf fields. */
  readonly fractionOfManifest: number;
  /** The fraction of the managedFields entry's leaf fields, excluding tracking labels, that the manifest also sets. */
  readonly fractionOfEntry: number;
}

interface EntryOverlap extends ManifestOverlap {
  readonly entry: ManagedFieldsEntry;
  /** All owned leaf fields. */
  readonly fields: FieldSet;
  /** The tracking labels and annotations among `fields`. */
  readonly trackingFields: readonly FieldPath[];
  readonly hasHelmLabels: boolean;
}

/** An entry of a manager that may have applied the file. */
export interface ApplierCandidate extends EntryOverlap {
  /** This candidate's share of the file's leaf fields that any possible applier owns. */
  readonly fractionOfAppliedFields: number;
}

/**
 * Whether a manifest and a live object have the same pod selector, or the live object has at least a quarter of the
 * manifest's scalar values. List keys and indexes are ignored.
 */
export function manifestResemblesLiveObject(manifest: Value, live: Value): boolean {
  const selector = valueAt(manifest, "spec", "selector");
  const liveSelector = valueAt(live, "spec", "selector");
  if (isMap(selector) && selector.size > 0 && equalValues(selector, liveSelector ?? null)) return true;
  const liveValues = new Set(listScalarAssignments(live, ""));
  const values = listScalarAssignments(manifest, "").filter(
    (text) => !/^\.(apiVersion|kind|metadata\.name)=/.test(text),
  );
  return divideOrZero(values.filter((text) => liveValues.has(text)).length, values.length) >= 0.25;
}

/** Each scalar as `path=value`, without list keys in the path. */
function listScalarAssignments(value: Value, path: string): readonly string[] {
  if (isList(value)) return value.flatMap((item) => listScalarAssignments(item, path));
  return isMap(value)
    ? [...value].flatMap(([key, child]) => listScalarAssignments(child, `${path}.${key}`))
    : [`${path}=${String(value)}`];
}

/**
 * Finds the entry that owns a deployer's tracking labels. Its manager may be kubectl, because users add tracking labels
 * by hand to let Helm adopt an object.
 */
function findTrackingLabelEntry(
  overlaps: readonly EntryOverlap[],
  clientSide: ManagedFieldsEntry | undefined,
): EntryOverlap | undefined {
  const tracked = overlaps.findLast(({ trackingFields }) => trackingFields.some(isTrackingLabel));
  if (tracked === undefined) return undefined;
  const fitsManifest = tracked.fractionOfEntry >= 0.8 || tracked.trackingFields.length === size(tracked.fields);
  const isLatestApply = clientSide === undefined || getEntryTime(tracked.entry) >= getEntryTime(clientSide);
  return fitsManifest && isLatestApply ? tracked : undefined;
}

function findCreatorEntry(
  overlaps: readonly EntryOverlap[],
  possibleAppliers: readonly EntryOverlap[],
): EntryOverlap | undefined {
  const creator = overlaps.find(
    ({ entry, fractionOfManifest }) =>
      entry.operation === "Update" && writesWholeObjects(entry.manager) && fractionOfManifest >= 0.5,
  );
  const isApplied =
    overlaps.some(({ entry }) => entry.manager === kubectlReplaceManager) ||
    possibleAppliers.some(({ sharedFields }) => !isEmpty(sharedFields));
  return isApplied ? undefined : creator;
}

function countFieldsByManager(overlaps: readonly EntryOverlap[]): { manager: string; fields: number }[] {
  return [...groupBy(overlaps, ({ entry }) => entry.manager)]
    .map(([manager, group]) => ({
      manager,
      fields: group.reduce((sum, { sharedFields }) => sum + size(sharedFields), 0),
    }))
    .filter(({ fields }) => fields > 0)
    .sort((a, b) => b.fields - a.fields);
}

/**
 * Returns a function that renames a Secret's stringData paths to data, as the server does. If a manager applied
 * stringData server-side, it still owns those paths as stringData, so nothing is renamed.
 */
function createSecretPathNormalizer(
  objects: readonly Value[],
  entries: readonly ManagedFieldsEntry[],
): (set: FieldSet) => FieldSet {
  const isSecret = objects.some((object) => valueAt(object, "kind") === "Secret");
  const isStringDataOwned = entries.some((entry) => childAt(entry.fields, field("stringData")) !== undefined);
  return isSecret && !isStringDataOwned ? renameStringDataToData : (set) => set;
}

/** Whether the entry belongs to the object's controller: it owns an owner reference that the file lacks. */
function isEntryOfOwningController(entry: ManagedFieldsEntry, live: Value, objects: readonly Value[]): boolean {
  const references = listAt(live, "metadata", "ownerReferences");
  if (!references.some((item) => valueAt(item, "controller") === true)) return false;
  // Ignore the ownerReferences of a manifest that has a uid: it was exported from a cluster, so they were merely
  // copied.
  const manifestOwnerUids = objects
    .filter((object) => valueAt(object, "metadata", "uid") === undefined)
    .flatMap((object) => listAt(object, "metadata", "ownerReferences").map((item) => valueAt(item, "uid")));
  return references.some((item) => {
    const uid = valueAt(item, "uid");
    if (!isMap(item) || uid === undefined || manifestOwnerUids.includes(uid)) return false;
    return has(entry.fields, [
      ...fieldPath("metadata", "ownerReferences"),
      { kind: "key", keys: [{ name: "uid", value: uid }] },
    ]);
  });
}

/** An entry's time in milliseconds. An apply that changed no value has no timestamp, and counts as the newest. */
export function getEntryTime({ time }: ManagedFieldsEntry): number {
  return time === undefined ? Number.POSITIVE_INFINITY : Date.parse(time);
}

function divideOrZero(numerator: number, denominator: number): number {
  return denominator === 0 ? 0 : numerator / denominator;
}
