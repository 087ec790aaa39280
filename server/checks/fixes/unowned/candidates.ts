/**
 * Walks a manifest and finds the fields that its applier does not own.
 * Invariants: no candidate is inside another one, and none contains a field that the applier owns, that was last
 * applied, or that the file is adding.
 */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { identityFields } from "../../../../shared/apply/stripMeta.ts";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, field, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { type FieldSet, fieldSetFromPaths, has, hasAtOrBelow, union } from "../../../../shared/fieldpath/set.ts";
import { hasChildren, isMap, listAt, type Value, type ValueMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { includesAutoscaler } from "../../../../shared/ownership/consequences/controllers.ts";
import { findServerDefault, withDefaults } from "../../../../shared/ownership/model/defaults.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { renameStringDataToData } from "../../../../shared/ownership/model/stringData.ts";
import { isAtomicCollection } from "../../../../shared/ownership/owners/owners.ts";
import { hasCreatedObject } from "../../../../shared/ownership/owners/roleEvidence.ts";
import { findServerSetFields } from "../../../../shared/ownership/prediction/fields/exportLeftovers.ts";
import { isSameStoredValue } from "../../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { resolveSchemaType } from "../../../../shared/schema/resolve.ts";
import { listValueChildren, type MapFieldOrListItem, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { toWrittenPath } from "../../resolutions/writeLiveValue.ts";
import { describeOverwrittenSecretKeys } from "../../rules/removals/lostSecretKeys.ts";
import { hasReportedStatus, isClusterRecord } from "./clusterRecords.ts";
import {
  findLastAppliedValue,
  isApplierKnown,
  isExportedFromCluster,
  isUsersManagedFieldsEntry,
} from "./usersContent.ts";

export interface UnownedFieldCandidate {
  readonly path: FieldPath;
  readonly value: Value;
  /**
   * Why the applier does not own the field. `noManager` means that it has no owner and is not a known default, like a
   * field that an admission webhook adds.
   */
  readonly cause: "serverSet" | "default" | "otherManager" | "noManager";
  readonly owners: readonly ManagedFieldsEntry[];
}

interface UnownedFieldSearch {
  readonly snapshot: Snapshot;
  readonly isClusterExport: boolean;
  readonly live: Value | undefined;
  readonly entries: readonly ManagedFieldsEntry[];
  readonly serverSetFields: FieldSet;
  /**
   * The owners of a Secret's `data.KEY`, by the printed path of `stringData.KEY`, for each key that the manifest
   * overwrites through `stringData`.
   */
  readonly overwrittenSecretKeys: ReadonlyMap<string, readonly ManagedFieldsEntry[]>;
}

type TypedNode = Pick<MapFieldOrListItem, "value" | "type">;

/** Finds the manifest's fields that its applier does not own, in text order. */
export function findUnownedFieldCandidates(snapshot: Snapshot): readonly UnownedFieldCandidate[] {
  const { object, kind, live } = snapshot;
  const entries = live.state === "live" ? live.live.managedFields : [];
  const context: UnownedFieldSearch = {
    snapshot,
    isClusterExport: isExportedFromCluster(snapshot),
    live: "live" in live ? live.live.object : undefined,
    // The server stores stringData as data, but records its owner under the name that was sent.
    entries: entries.map((entry) =>
      object.kind === "Secret"
        ? { ...entry, fields: union(entry.fields, renameStringDataToData(entry.fields)) }
        : entry,
    ),
    serverSetFields: fieldSetFromPaths(listServerSetPaths(snapshot)),
    overwrittenSecretKeys: new Map(
      describeOverwrittenSecretKeys(snapshot).flatMap(({ path }) => {
        const writtenPath = toWrittenPath(snapshot, path);
        return writtenPath === path
          ? []
          : [[printPath(writtenPath), entries.filter(({ fields }) => has(fields, path))] as const];
      }),
    ),
  };
  return visitChildren(context, [], { value: object.value, type: kind.type });
}

export function listServerSetPaths(snapshot: Snapshot): readonly FieldPath[] {
  return [
    ...findServerSetFields(snapshot),
    ...deletionFields,
    ...(hasReportedStatus(snapshot) ? [fieldPath("status")] : []),
  ];
}

const deletionFields = ["deletionTimestamp", "deletionGracePeriodSeconds"].map((name) => fieldPath("metadata", name));

function visitChildren(
  context: UnownedFieldSearch,
  parentPath: FieldPath,
  node: TypedNode,
): readonly UnownedFieldCandidate[] {
  const defaultedKeys =
    context.isClusterExport && isMap(node.value) ? findDefaultedKeys(context, parentPath, node.value) : [];
  const parentElement = parentPath.at(-1);
  return listValueChildren(node.value, node.type).flatMap((child): readonly UnownedFieldCandidate[] => {
    const { element, value } = child;
    const path = [...parentPath, element];
    if (element.kind === "index" || has(identityFields, path)) return [];
    if (has(context.serverSetFields, path)) return [{ path, value, cause: "serverSet", owners: [] }];
    if (element.kind !== "field") return visitField(context, path, child);
    if (defaultedKeys.includes(element.name)) return [{ path, value, cause: "default", owners: [] }];
    return parentElement?.kind === "key" && parentElement.keys.some(({ name }) => name === element.name)
      ? []
      : visitField(context, path, child);
  });
}

function visitField(context: UnownedFieldSearch, path: FieldPath, node: TypedNode): readonly UnownedFieldCandidate[] {
  const { value } = node;
  const overwrittenOwners = context.overwrittenSecretKeys.get(printPath(path));
  if (overwrittenOwners !== undefined) return [{ path, value, cause: "otherManager", owners: overwrittenOwners }];
  const owners = context.entries.filter(({ fields }) => hasAtOrBelow(fields, path));
  if (isClusterRecord(context.snapshot, path, owners)) return [{ path, value, cause: "otherManager", owners }];
  const isOwnedByUser = owners.some((entry) => mayHaveWrittenForUser(context, entry, path));
  const lastAppliedValue = findLastAppliedValue(context.snapshot, path);
  const holdsUsersContent = isOwnedByUser || lastAppliedValue !== undefined;
  if (!isLeaf(node) && (holdsUsersContent || !mustBeRemovedAsWhole(context, path, node, owners)))
    return visitChildren(context, path, node);
  if (isOwnedByUser) return [];
  // An apply that changes no value takes no ownership, so only the record shows that the user sent it. An autoscaler
  // returns to the user's count only by chance.
  const currentValue = valueAtPath(context.live, path, context.snapshot.kind.type) ?? value;
  const isAsLastApplied =
    lastAppliedValue !== undefined && isSameStoredValue(context.snapshot, path, lastAppliedValue, currentValue);
  if (isAsLastApplied && !includesAutoscaler(context.snapshot, owners)) return [];
  if (owners.length > 0) return [{ path, value, cause: "otherManager", owners }];
  if (!context.isClusterExport || wasEditedSinceExport(context, path, value)) return [];
  if (value === null || isAssignedByServer(context, path, value)) return [{ path, value, cause: "default", owners }];
  // managedFields never lists an empty value, so a missing owner proves nothing: the user may have written it, like a
  // match-all selector.
  return context.entries.length > 0 && value !== "" && !(isMap(value) && value.size === 0)
    ? [{ path, value, cause: "noManager", owners }]
    : [];
}

/** While the applier is unknown, what the object's creator wrote counts as the user's, even if it is a controller. */
function mayHaveWrittenForUser({ snapshot }: UnownedFieldSearch, entry: ManagedFieldsEntry, path: FieldPath): boolean {
  const { live } = snapshot;
  if (isUsersManagedFieldsEntry(snapshot, entry)) return true;
  if (isApplierKnown(snapshot) || !isExportedFromCluster(snapshot) || isBookkeeping(path)) return false;
  return live.state === "live" && hasCreatedObject(entry, live.live);
}

/** Whether the field records the state of this one object, such as a restart time. */
export function isBookkeeping(path: FieldPath): boolean {
  return bookkeepingPathPattern.test(printPath(path));
}

const bookkeepingPathPattern =
  /^\.status\b|^\.metadata\.ownerReferences|\.annotations\.(?:kubectl\.kubernetes\.io\/restartedAt|pv\.kubernetes\.io\/)/;

export function isAtomic({ value, type }: TypedNode): boolean {
  return isAtomicCollection(type, value);
}

function isLeaf(node: TypedNode): boolean {
  return !hasChildren(node.value) || isAtomic(node);
}

/**
 * Whether a list item or a struct, such as a probe, should be removed as a whole, because part of it would be invalid
 * or mean something else.
 */
function mustBeRemovedAsWhole(
  context: UnownedFieldSearch,
  path: FieldPath,
  node: TypedNode,
  owners: readonly ManagedFieldsEntry[],
): boolean {
  if (hasAtOrBelow(context.serverSetFields, path) || hasFieldNotInLive(context, path, node)) return false;
  if (path.at(-1)?.kind === "key") return context.entries.length > 0;
  const isStruct = node.type !== undefined && (resolveSchemaType(node.type)?.map?.fields.size ?? 0) > 0;
  return isStruct && path.length > 1 && owners.length === 1 && isMap(node.value) && node.value.size > 1;
}

function hasFieldNotInLive(context: UnownedFieldSearch, path: FieldPath, node: TypedNode): boolean {
  if (valueAtPath(context.live, path, context.snapshot.kind.type) === undefined) return true;
  return (
    !isLeaf(node) &&
    listValueChildren(node.value, node.type).some((child) =>
      hasFieldNotInLive(context, [...path, child.element], child),
    )
  );
}

/** Whether the user has added or changed the value since the export. */
function wasEditedSinceExport({ live, snapshot }: UnownedFieldSearch, path: FieldPath, value: Value): boolean {
  return live !== undefined && !equalValues(valueAtPath(live, path, snapshot.kind.type) ?? null, value);
}

/**
 * Finds the keys that the server would default to the same values if they were removed. Keys are removed one at a time,
 * since one default can depend on another. They are sorted, so that in any file the deprecated `serviceAccount` goes
 * and `serviceAccountName` stays.
 */
function findDefaultedKeys(context: UnownedFieldSearch, parentPath: FieldPath, map: ValueMap): readonly string[] {
  const { snapshot } = context;
  const applyDefaults = (value: Value): Value => withDefaults(snapshot, parentPath, value).value;
  let remainingMap = map;
  for (const [key, value] of [...map].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const path = [...parentPath, field(key)];
    const mayBeDefault =
      typeof findServerDefault(snapshot, path, map) !== "string" || (isMap(value) && value.size === 0);
    if (!mayBeDefault || wasSetExplicitly(context, path) || wasEditedSinceExport(context, path, value)) continue;
    const mapWithoutKey = new Map([...remainingMap].filter(([otherKey]) => otherKey !== key));
    // Never remove the map's last key. The empty map would be removed from the file too, and the server sets no
    // defaults inside a map that is absent.
    if (mapWithoutKey.size > 0 && equalValues(applyDefaults(mapWithoutKey), applyDefaults(map)))
      remainingMap = mapWithoutKey;
  }
  return [...map.keys()].filter((key) => !remainingMap.has(key));
}

/**
 * Whether a client set the value explicitly. An Update entry on the main resource is no proof, because it also lists
 * defaulted fields.
 */
function wasSetExplicitly({ snapshot, entries }: UnownedFieldSearch, path: FieldPath): boolean {
  if (findLastAppliedValue(snapshot, path) !== undefined) return true;
  return entries.some(
    ({ operation, subresource, fields }) => (operation === "Apply" || subresource !== "") && hasAtOrBelow(fields, path),
  );
}

/** Values that the server or its built-in admission plugins choose for each new object, by kind. */
const serverAssignedPathsByKind: ReadonlyMap<string, RegExp> = new Map([
  ["Service", /^\.spec\.(?:clusterIPs?|ipFamilies|ipFamilyPolicy|healthCheckNodePort)$|\]\.nodePort$/],
  ["Job", /^\.spec\.selector$|\.labels\.(?:batch\.kubernetes\.io\/)?(?:controller-uid|job-name)$/],
  [
    "Pod",
    /^\.spec\.(?:nodeName|priority|preemptionPolicy)$|"kube-api-access-|"\/var\/run\/secrets\/kubernetes\.io\/serviceaccount"/,
  ],
  ["PersistentVolumeClaim", /"kubernetes\.io\/pvc-protection"/],
  ["PersistentVolume", /"kubernetes\.io\/pv-protection"/],
  ["VolumeAttributesClass", /"kubernetes\.io\/vac-protection"/],
  ["Namespace", /^\.spec\.finalizers$/],
]);

/** Whether the server chooses the field's value for each new object that has none. */
function isUsuallyAssigned({ object }: Snapshot, path: FieldPath, value: Value): boolean {
  return value !== "None" && serverAssignedPathsByKind.get(object.kind)?.test(printPath(path)) === true;
}

/** Lists the values of an export that the server may have assigned. */
export function listPossiblyAssignedFields(snapshot: Snapshot): readonly FieldPath[] {
  const { object, kind } = snapshot;
  const visit = (node: TypedNode, path: FieldPath): readonly FieldPath[] =>
    isUsuallyAssigned(snapshot, path, listAt(node.value)[0] ?? node.value)
      ? [path]
      : listValueChildren(node.value, node.type).flatMap((child) => visit(child, [...path, child.element]));
  const hasAny = serverAssignedPathsByKind.has(object.kind) && isExportedFromCluster(snapshot);
  return hasAny ? visit({ value: object.value, type: kind.type }, []) : [];
}

/**
 * Whether the server assigned the value, as it does a cluster IP. If the object has no managedFields, the user may have
 * chosen the value. In that case only the values that another cluster would reject count as assigned.
 */
function isAssignedByServer({ snapshot, entries }: UnownedFieldSearch, path: FieldPath, value: Value): boolean {
  const { kind, value: object } = snapshot.object;
  if (!isUsuallyAssigned(snapshot, path, value)) return false;
  return (
    entries.length > 0 ||
    printPath(path).startsWith(".spec.clusterIP") ||
    (kind === "Job" && valueAt(object, "spec", "manualSelector") !== true)
  );
}
