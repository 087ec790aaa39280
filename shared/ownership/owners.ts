/**
 * Who owns a field of the live object, which records are our own, and what the API server would record for a text.
 * Invariant: only records count. A value that no record names has no owner, even inside an item or a map that somebody owns: defaults are
 * nobody's. Who writes through a subresource is somebody else, whatever the name: `kubectl scale` is done by hand.
 */
import { kubectlManager } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry, ManagerIdentity } from "../apply/model.ts";
import { stripMeta } from "../apply/stripMeta.ts";
import { lastAppliedOf } from "../clientside/lastApplied.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { emptySet, type FieldSet, has, leaves, recursiveDifference, setBelow, size, union } from "../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, type ValueMap } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { resolve } from "../schema/resolve.ts";
import { typeBelow } from "../typed/atPath.ts";
import { fieldSetOf } from "../typed/toFieldSet.ts";
import { isUs, kubectlClientSide } from "./managers.ts";
import { memoize } from "./memoize.ts";
import type { KindInfo, LiveObject, Snapshot } from "./snapshot.ts";

/** The owners of a path of the live object, by its records. */
export function ownersAt(live: LiveObject, path: FieldPath, type: SchemaType): Owners {
  const version = stringAt(live.object, "apiVersion");
  const asOwner = (entry: ManagedFieldsEntry): Owner => ({ entry, sure: entry.apiVersion === version });
  const holders = (at: FieldPath) => live.managedFields.filter((entry) => has(entry.fields, at)).map(asOwner);

  const below = live.managedFields
    .map((entry) => ({ owner: asOwner(entry), fields: countBelow(entry.fields, path) }))
    .filter(({ fields }) => fields > 0)
    .sort((a, b) => b.fields - a.fields);
  const atomic = atomicAncestor(type, path);
  if (atomic !== undefined) {
    const owners = holders(atomic);
    return { kind: owners.length === 0 ? "none" : "inherited", at: atomic, owners, below };
  }
  const owners = holders(path);
  return { kind: owners.length === 0 ? "none" : "field", at: path, owners, below };
}

/** The owners of one path. */
export interface Owners {
  /** `field`: recorded at this very path. `inherited`: at the atomic list or map around it. `none`: nobody. */
  readonly kind: "field" | "inherited" | "none";
  /** Where the record stands: the path itself, or the atomic ancestor. */
  readonly at: FieldPath;
  readonly owners: readonly Owner[];
  /** Who owns fields below the path, with their number, most first. */
  readonly below: readonly { readonly owner: Owner; readonly fields: number }[];
}

/** An owner, and whether its record speaks of this version of the kind: paths of another version may mean another field. */
export interface Owner {
  readonly entry: ManagedFieldsEntry;
  readonly sure: boolean;
}

function countBelow(fields: FieldSet, path: FieldPath): number {
  const below = setBelow(fields, path);
  return below === undefined ? 0 : size(leaves(below));
}

/** The outermost ancestor that the schema makes one leaf with all below it; undefined where there is none. */
export function atomicAncestor(root: SchemaType, path: FieldPath): FieldPath | undefined {
  let type: SchemaType | undefined = root;
  for (const [i, element] of path.entries()) {
    if (type === undefined) return undefined;
    if (i > 0 && isAtomic(type, element.kind === "field" ? "map" : "list")) return path.slice(0, i);
    type = typeBelow(type, element);
  }
  return undefined;
}

/** How lists and maps of this place merge, in Kubernetes' words; undefined for scalars and for plain granular maps. */
export function mergeKind(type: SchemaType | undefined, value: Value | undefined): string | undefined {
  if (type === undefined) return undefined;
  if (isList(value)) {
    const list = resolve(type)?.list;
    if (list === undefined) return undefined;
    if (list.relationship === "atomic") return "atomic list";
    return list.keys.length === 0 ? "set" : `list keyed by ${list.keys.join(", ")}`;
  }
  return isMap(value) && isAtomic(type, "map") ? "atomic map" : undefined;
}

function isAtomic(type: SchemaType, shape: "map" | "list"): boolean {
  return resolve(type)?.[shape]?.relationship === "atomic";
}

/** Whether the record is that of a manager's own applies of the object itself: its updates and its scaling are somebody else's. */
export function isApplyOf(manager: string, entry: ManagerIdentity): boolean {
  return entry.manager === manager && entry.operation === "Apply" && entry.subresource === "";
}

/** What we applied last, at the version that the manifest is of. Client-side it holds all that the server filled in, too. */
export function ownRecord({ applier, live, object }: Pick<Snapshot, "applier" | "live" | "object">): ManagedFieldsEntry | undefined {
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

/** The record is ours too, but not the one that an apply of ours writes. */
export function isOwnButNotApply({ applier, names }: Pick<Snapshot, "applier" | "names">, owner: ManagerIdentity): boolean {
  if (!applier.decided || owner.subresource !== "" || isApplyOf(applier.manager, owner)) return false;
  if (owner.manager === applier.manager || isUs(owner.manager, names.us)) return true;
  return applier.manager === kubectlManager && owner.manager === kubectlClientSide;
}

/** The record is that of whoever applies the file, whatever name or operation it has. */
export function isOwnEntry(snapshot: Pick<Snapshot, "applier" | "names">, owner: ManagerIdentity): boolean {
  const { applier } = snapshot;
  return isOwnButNotApply(snapshot, owner) || (applier.decided && isApplyOf(applier.manager, owner));
}

/** Whether nobody but us holds the field: each of its owners is ours under another operation or name. */
export function isSelfConflict(snapshot: Pick<Snapshot, "applier" | "names">, managers: readonly ManagerIdentity[]): boolean {
  return managers.length > 0 && managers.every((owner) => isOwnButNotApply(snapshot, owner));
}

/** The leaves that the server would record for whoever applies these texts: without names, kind and the fields that this endpoint resets. */
export function recordedLeaves(objects: readonly Value[], kind: Pick<KindInfo, "type" | "resetFields">): FieldSet {
  const all = objects.map((object) => fieldSetOf(object, kind.type)).reduce(union, emptySet);
  return leaves(stripMeta(recursiveDifference(all, kind.resetFields)));
}

/** The object as the last client-side apply sent it, by the annotation that such an apply leaves; undefined where none did. */
export const lastAppliedObject: (live: LiveObject) => ValueMap | undefined = memoize(({ object }) => lastAppliedOf(object).value);
