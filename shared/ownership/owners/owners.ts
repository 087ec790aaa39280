/**
 * Finds the owners of a live field, the applier's own managedFields entries, and the fields that applying a manifest
 * would own. Invariant: only managedFields count. A value in no entry, such as a default, is unowned even inside an
 * owned item or map. A write to a subresource counts as a different manager, whatever its name: `kubectl scale` is a
 * manual edit.
 */

import { kubectlManager, lastAppliedPath } from "../../apply/lastApplied.ts";
import type { ManagedFieldsEntry, ManagerIdentity } from "../../apply/model.ts";
import { stripMeta } from "../../apply/stripMeta.ts";
import { parseLastApplied } from "../../clientside/lastApplied.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import {
  emptySet,
  type FieldSet,
  has,
  leaves,
  recursiveDifference,
  size,
  subsetAt,
  union,
} from "../../fieldpath/set.ts";
import { isList, isMap, type Value, type ValueMap } from "../../fieldpath/value.ts";
import type { SchemaType } from "../../schema/model.ts";
import { resolveSchemaType } from "../../schema/resolve.ts";
import { getChildType } from "../../typed/atPath.ts";
import { computeFieldSet } from "../../typed/toFieldSet.ts";
import { memoize } from "../../util/collections.ts";
import type { KindInfo, LiveObject, Snapshot } from "../model/snapshot.ts";
import { isUsersOwnManager } from "./managers.ts";
import { kubectlClientSideManager } from "./managerTable.ts";

/** The owners of a path of the live object, according to managedFields. */
export function findFieldOwners(live: LiveObject, path: FieldPath, type: SchemaType): FieldOwnership {
  const ownedPath = findAtomicAncestor(type, path) ?? path;

  const descendantOwners = live.managedFields
    .map((entry) => ({ entry, fields: countLeavesBelow(entry.fields, path) }))
    .filter(({ fields }) => fields > 0)
    .sort((a, b) => b.fields - a.fields);
  return { ownedPath, owners: live.managedFields.filter(({ fields }) => has(fields, ownedPath)), descendantOwners };
}

/** The owners of one path. */
export interface FieldOwnership {
  /** The path listed in managedFields: the path itself, or the atomic ancestor. */
  readonly ownedPath: FieldPath;
  readonly owners: readonly ManagedFieldsEntry[];
  /** The owners of descendant fields, by descending field count. */
  readonly descendantOwners: readonly { readonly entry: ManagedFieldsEntry; readonly fields: number }[];
}

function countLeavesBelow(fields: FieldSet, path: FieldPath): number {
  const descendantFields = subsetAt(fields, path);
  return descendantFields === undefined ? 0 : size(leaves(descendantFields));
}

/** The outermost atomic ancestor of a path, if any. */
export function findAtomicAncestor(root: SchemaType, path: FieldPath): FieldPath | undefined {
  let type: SchemaType | undefined = root;
  for (const [i, element] of path.entries()) {
    if (type === undefined) return undefined;
    if (i > 0 && isAtomic(type, element.kind === "field" ? "map" : "list")) return path.slice(0, i);
    type = getChildType(type, element);
  }
  return undefined;
}

/** The merge strategy of a list or map, in Kubernetes terms; undefined for scalars and plain granular maps. */
export function describeMergeStrategy(type: SchemaType | undefined, value: Value | undefined): string | undefined {
  if (type === undefined) return undefined;
  if (isList(value)) {
    const list = resolveSchemaType(type)?.list;
    if (list === undefined) return undefined;
    if (list.relationship === "atomic") return "atomic list";
    return list.keys.length === 0 ? "set" : `list keyed by ${list.keys.join(", ")}`;
  }
  return isMap(value) && isAtomic(type, "map") ? "atomic map" : undefined;
}

/** Whether the value is a list or map that its schema declares atomic. */
export function isAtomicCollection(type: SchemaType | undefined, value: Value | undefined): boolean {
  return type !== undefined && (isList(value) || isMap(value)) && isAtomic(type, isList(value) ? "list" : "map");
}

function isAtomic(type: SchemaType, shape: "map" | "list"): boolean {
  return resolveSchemaType(type)?.[shape]?.relationship === "atomic";
}

/**
 * Whether this is the manager's Apply entry for the main resource. Its Update and scale entries are separate owners.
 */
export function isApplyEntryOf(manager: string, entry: ManagerIdentity): boolean {
  return entry.manager === manager && entry.operation === "Apply" && entry.subresource === "";
}

/**
 * The applier's managedFields entry at the manifest's apiVersion. A client-side entry also includes server defaults.
 */
export function findAppliersManagedFieldsEntry({
  applier,
  live,
  object,
}: Pick<Snapshot, "applier" | "live" | "object">): ManagedFieldsEntry | undefined {
  if (!applier.decided || live.state !== "live") return undefined;
  const operation = applier.with === "server-side" ? "Apply" : "Update";
  return live.live.managedFields.find(
    (entry) =>
      entry.manager === applier.manager &&
      entry.operation === operation &&
      entry.subresource === "" &&
      entry.apiVersion === object.apiVersion,
  );
}

/**
 * Whether a managedFields entry belongs to the applier but is not its Apply entry: for example its Update entry, or one
 * under another of the user's manager names.
 */
export function isAppliersSecondaryEntry(
  { applier, names }: Pick<Snapshot, "applier" | "names">,
  owner: ManagerIdentity & Partial<Pick<ManagedFieldsEntry, "fields">>,
): boolean {
  if (!applier.decided || owner.subresource !== "" || isApplyEntryOf(applier.manager, owner)) return false;
  // `kubectl rollout undo` uses the same manager name as kubectl's server-side apply, but its Update entry does not
  // come from applying the file.
  if (owner.manager === kubectlManager && owner.operation === "Update" && applier.with === "server-side")
    return applier.manager === kubectlManager && ownsLastAppliedAnnotation(owner);
  if (owner.manager === applier.manager || isUsersOwnManager(owner.manager, names.us)) return true;
  return applier.manager === kubectlManager && owner.manager === kubectlClientSideManager;
}

/** Whether the entry belongs to the file's applier, under any of its names or operations. */
export function isEntryOfApplier(snapshot: Pick<Snapshot, "applier" | "names">, owner: ManagerIdentity): boolean {
  const { applier } = snapshot;
  return isAppliersSecondaryEntry(snapshot, owner) || (applier.decided && isApplyEntryOf(applier.manager, owner));
}

/** Whether every owner is the applier itself under a different operation or name. */
export function isSelfConflict(
  snapshot: Pick<Snapshot, "applier" | "names">,
  managers: readonly ManagerIdentity[],
): boolean {
  return managers.length > 0 && managers.every((owner) => isAppliersSecondaryEntry(snapshot, owner));
}

/**
 * The leaf fields that applying these objects would own, excluding identity fields and those that the endpoint resets.
 */
export function computeAppliedLeafFields(
  objects: readonly Value[],
  kind: Pick<KindInfo, "type" | "resetFields">,
): FieldSet {
  const appliedFields = objects.map((object) => computeFieldSet(object, kind.type)).reduce(union, emptySet);
  return leaves(stripMeta(recursiveDifference(appliedFields, kind.resetFields)));
}

/**
 * Parses the last-applied annotation into the object that the last client-side apply sent. Undefined if there is no
 * such annotation. Memoized.
 */
export const readLastAppliedObject: (live: LiveObject) => ValueMap | undefined = memoize(
  ({ object }) => parseLastApplied(object).value,
);

export function ownsLastAppliedAnnotation({
  operation,
  fields,
}: Pick<ManagedFieldsEntry, "operation"> & Partial<ManagedFieldsEntry>): boolean {
  return operation === "Update" && fields !== undefined && has(fields, lastAppliedPath);
}

export function listOwnersAtOrBelow(
  live: LiveObject,
  path: FieldPath,
  type: SchemaType,
): readonly ManagedFieldsEntry[] {
  const { owners, descendantOwners } = findFieldOwners(live, path, type);
  return [...new Set([...owners, ...descendantOwners.map(({ entry }) => entry)])];
}
