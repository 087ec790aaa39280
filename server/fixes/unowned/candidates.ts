/**
 * Walks a manifest and finds the fields that its applier does not own.
 * Invariants: no candidate is inside another one, and none contains a field that the applier owns or that the file is adding.
 */
import { lastAppliedPath } from "../../../shared/apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { type FieldPath, field, fieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { type FieldSet, has, hasAtOrBelow, setOfAll, union } from "../../../shared/fieldpath/set.ts";
import { isList, isMap, type Value, type ValueMap, valueAt } from "../../../shared/fieldpath/value.ts";
import { findDefault, withDefaults } from "../../../shared/ownership/defaults.ts";
import { findServerSetFields } from "../../../shared/ownership/exportLeftovers.ts";
import { findKnownManager, mayApply, writesWholeObjects } from "../../../shared/ownership/managers.ts";
import { describeMergeStrategy, isOwnEntry, readLastAppliedObject } from "../../../shared/ownership/owners.ts";
import { renameStringData } from "../../../shared/ownership/secrets.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { resolve } from "../../../shared/schema/resolve.ts";
import { listParts, type Part, valueAtPath } from "../../../shared/typed/atPath.ts";

export interface Candidate {
  readonly path: FieldPath;
  readonly value: Value;
  /** `noManager`: it has no owner and is no known default, like a field that an admission webhook adds. */
  readonly cause: "serverSet" | "default" | "otherManager" | "noManager";
  readonly owners: readonly ManagedFieldsEntry[];
}

/** Whether the object was read from a cluster, as by `kubectl get -o yaml`. */
export function isExport({ object }: Snapshot): boolean {
  return ["uid", "resourceVersion", "creationTimestamp", "managedFields"].some((name) => Boolean(valueAt(object.value, "metadata", name)));
}

/**
 * Whether an entry stands for the user: the applier's, or one from creating or restoring the object. While the applier is unknown, that is
 * every manager that could be it.
 */
export function isUsersEntry(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  if (entry.subresource !== "") return false;
  if (isOwnEntry(snapshot, entry) || writesWholeObjects(entry.manager) || has(entry.fields, lastAppliedPath)) return true;
  return findKnownManager(entry)?.kind === "nobody" || (!snapshot.applier.decided && mayApply(entry.manager));
}

/** What the last client-side apply or Helm release sent, if that is known. */
export function findLastSent({ live, released }: Snapshot): Value | undefined {
  return released ?? ("live" in live ? readLastAppliedObject(live.live) : undefined);
}

interface Walk {
  readonly snapshot: Snapshot;
  readonly isExport: boolean;
  readonly live: Value | undefined;
  readonly entries: readonly ManagedFieldsEntry[];
  readonly serverSet: FieldSet;
}

type Node = Pick<Part, "value" | "type">;

/** The candidates in text order. */
export function findCandidates(snapshot: Snapshot): readonly Candidate[] {
  const { object, kind, live } = snapshot;
  const entries = live.state === "live" ? live.live.managedFields : [];
  const walk: Walk = {
    snapshot,
    isExport: isExport(snapshot),
    live: "live" in live ? live.live.object : undefined,
    // The server stores stringData as data, but records its owner under the name that was sent.
    entries: entries.map((entry) =>
      object.kind === "Secret" ? { ...entry, fields: union(entry.fields, renameStringData(entry.fields)) } : entry,
    ),
    serverSet: setOfAll([...findServerSetFields(snapshot), ...deletionFields]),
  };
  return visitChildren(walk, [], { value: object.value, type: kind.type });
}

const deletionFields = ["deletionTimestamp", "deletionGracePeriodSeconds"].map((name) => fieldPath("metadata", name));
const identityFields = setOfAll([
  ...["apiVersion", "kind"].map((name) => fieldPath(name)),
  ...["name", "namespace"].map((name) => fieldPath("metadata", name)),
]);

function visitChildren(walk: Walk, parent: FieldPath, node: Node): readonly Candidate[] {
  const defaults = walk.isExport && isMap(node.value) ? findDefaults(walk, parent, node.value) : [];
  const item = parent.at(-1);
  return listParts(node.value, node.type).flatMap((part): readonly Candidate[] => {
    const { element, value } = part;
    const path = [...parent, element];
    if (element.kind === "index" || has(identityFields, path)) return [];
    if (has(walk.serverSet, path)) return [{ path, value, cause: "serverSet", owners: [] }];
    if (element.kind !== "field") return visit(walk, path, part);
    if (defaults.includes(element.name)) return [{ path, value, cause: "default", owners: [] }];
    return item?.kind === "key" && item.keys.some(({ name }) => name === element.name) ? [] : visit(walk, path, part);
  });
}

function visit(walk: Walk, path: FieldPath, node: Node): readonly Candidate[] {
  const { value } = node;
  const owners = walk.entries.filter(({ fields }) => hasAtOrBelow(fields, path));
  const isOwn = owners.some((entry) => isUsersEntry(walk.snapshot, entry));
  if (!isLeaf(node) && (isOwn || !isRemovedWhole(walk, path, node, owners))) return visitChildren(walk, path, node);
  if (isOwn) return [];
  if (owners.length > 0) return [{ path, value, cause: "otherManager", owners }];
  if (!walk.isExport || isEdited(walk, path, value)) return [];
  if (value === null || isAssignedByServer(walk, path, value)) return [{ path, value, cause: "default", owners }];
  // No entry lists an empty value, even one that the user wrote, such as a selector that matches everything.
  return walk.entries.length > 0 && value !== "" && !(isMap(value) && value.size === 0)
    ? [{ path, value, cause: "noManager", owners }]
    : [];
}

export function isAtomic({ value, type }: Node): boolean {
  return describeMergeStrategy(type, value)?.startsWith("atomic") === true;
}

function isLeaf(node: Node): boolean {
  const { value } = node;
  return (isMap(value) ? value.size : isList(value) ? value.length : 0) === 0 || isAtomic(node);
}

/** A list item or a struct, such as a probe, is removed whole: half of it would be invalid or mean something else. */
function isRemovedWhole(walk: Walk, path: FieldPath, node: Node, owners: readonly ManagedFieldsEntry[]): boolean {
  if (hasAtOrBelow(walk.serverSet, path) || addsField(walk, path, node)) return false;
  if (path.at(-1)?.kind === "key") return walk.entries.length > 0;
  const isStruct = node.type !== undefined && (resolve(node.type)?.map?.fields.size ?? 0) > 0;
  return isStruct && path.length > 1 && owners.length === 1 && isMap(node.value) && node.value.size > 1;
}

function addsField(walk: Walk, path: FieldPath, node: Node): boolean {
  if (valueAtPath(walk.live, path, walk.snapshot.kind.type) === undefined) return true;
  return !isLeaf(node) && listParts(node.value, node.type).some((part) => addsField(walk, [...path, part.element], part));
}

/** Whether the user has added or changed the value since the export. */
function isEdited({ live, snapshot }: Walk, path: FieldPath, value: Value): boolean {
  return live !== undefined && !equalValues(valueAtPath(live, path, snapshot.kind.type) ?? null, value);
}

/**
 * Finds the keys that the server would fill in again with the same values. They are tried in turn, since one default can depend on another.
 */
function findDefaults(walk: Walk, parent: FieldPath, map: ValueMap): readonly string[] {
  const { snapshot } = walk;
  const fill = (value: Value): Value => withDefaults(snapshot, parent, value).value;
  let rest = map;
  for (const [key, value] of map) {
    const path = [...parent, field(key)];
    const mayBeDefault = typeof findDefault(snapshot, path, map) !== "string" || (isMap(value) && value.size === 0);
    if (!mayBeDefault || wasSent(walk, path) || isEdited(walk, path, value)) continue;
    const without = new Map([...rest].filter(([other]) => other !== key));
    // An emptied map would be removed too, and an absent map gets no defaults.
    if (without.size > 0 && equalValues(fill(without), fill(map))) rest = without;
  }
  return [...map.keys()].filter((key) => !rest.has(key));
}

/** Whether somebody chose the value. An Update entry is no proof: it also lists the defaults of what was written. */
function wasSent({ snapshot, entries }: Walk, path: FieldPath): boolean {
  if (valueAtPath(findLastSent(snapshot), path, snapshot.kind.type) !== undefined) return true;
  return entries.some(({ operation, subresource, fields }) => (operation === "Apply" || subresource !== "") && hasAtOrBelow(fields, path));
}

/** Values that the server or its built-in admission plugins choose for each new object, by kind. */
const assignedFields: ReadonlyMap<string, RegExp> = new Map([
  ["Service", /^\.spec\.(?:clusterIPs?|ipFamilies|ipFamilyPolicy|healthCheckNodePort)$|\]\.nodePort$/],
  ["Job", /^\.spec\.selector$|\.labels\.(?:batch\.kubernetes\.io\/)?(?:controller-uid|job-name)$/],
  ["Pod", /^\.spec\.(?:nodeName|priority|preemptionPolicy)$|"kube-api-access-|"\/var\/run\/secrets\/kubernetes\.io\/serviceaccount"/],
  ["PersistentVolumeClaim", /"kubernetes\.io\/pvc-protection"/],
  ["PersistentVolume", /"kubernetes\.io\/pv-protection"/],
  ["VolumeAttributesClass", /"kubernetes\.io\/vac-protection"/],
  ["DaemonSet", /\.deprecated\.daemonset\.template\.generation$/],
  ["Namespace", /^\.spec\.finalizers$/],
]);

/**
 * Whether the server assigned the value. Without managedFields the user may have chosen it, so only values that another cluster would
 * reject count.
 */
function isAssignedByServer({ snapshot, entries }: Walk, path: FieldPath, value: Value): boolean {
  const { kind, value: object } = snapshot.object;
  const printed = printPath(path);
  if (assignedFields.get(kind)?.test(printed) !== true || value === "None") return false;
  return (
    entries.length > 0 || printed.startsWith(".spec.clusterIP") || (kind === "Job" && valueAt(object, "spec", "manualSelector") !== true)
  );
}
