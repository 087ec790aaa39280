/**
 * Helps quick fixes that drop a field: finds the managers that would keep its live value, and the required fields. Before a server-side
 * apply, kubectl takes over every Update entry that owns the last-applied annotation, so fields owned only by those entries are removed.
 * Flux does the same with all of kubectl's entries. An object without managedFields gets a before-first-apply entry that owns all its
 * existing fields.
 */

import { lastAppliedAnnotation, lastAppliedPath } from "../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { type FieldPath, isMergeKey } from "../fieldpath/pathElement.ts";
import { has } from "../fieldpath/set.ts";
import { stringAt } from "../fieldpath/value.ts";
import type { ManifestObject } from "../manifest/model.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { typeAtPath } from "../typed/atPath.ts";
import { getLiveAfterAdoption } from "./deployers.ts";
import { memoize } from "./memoize.ts";
import { isApplyOf } from "./owners.ts";
import type { FieldConflict } from "./predict.ts";
import type { Snapshot } from "./snapshot.ts";
import { listRequiredFields } from "./validation/builtIn.ts";

/** The other owners of a conflicting path, split by whether they keep it after the apply. */
export function findRemainingOwners(snapshot: Snapshot, { path, managers }: Pick<FieldConflict, "path" | "managers">): RemainingOwners {
  const { live, applier } = snapshot;
  const entries = listEntriesForApply(snapshot);
  const annotated = live.state === "live" && stringAt(live.live.object, "metadata", "annotations", lastAppliedAnnotation) !== undefined;
  const others = entries.filter((entry) => has(entry.fields, path) && !(applier.decided && isApplyOf(applier.manager, entry)));
  const recorded = new Set(live.state === "live" ? live.live.managedFields : []);
  const unrecorded = managers.filter((manager) => !recorded.has(manager));
  const isMigrated = (entry: ManagedFieldsEntry): boolean =>
    entry.operation === "Update" &&
    entry.subresource === "" &&
    (entries.some((other) => sameName(other, entry) && has(other.fields, lastAppliedPath)) || (annotated && unrecorded.includes(entry)));
  const all = [...others, ...unrecorded];
  return { keepers: all.filter((entry) => !isMigrated(entry)), migrated: all.filter(isMigrated) };
}

/** Who keeps the field, and who holds it only until kubectl migrates its entry. */
interface RemainingOwners {
  readonly keepers: readonly ManagedFieldsEntry[];
  readonly migrated: readonly ManagedFieldsEntry[];
}

const listEntriesForApply: (snapshot: Snapshot) => readonly ManagedFieldsEntry[] = memoize((snapshot) => {
  const { live } = snapshot;
  return live.state === "live" ? getLiveAfterAdoption(snapshot, live.live).managedFields : [];
});

function sameName(a: ManagedFieldsEntry, b: ManagedFieldsEntry): boolean {
  return a.manager === b.manager && a.operation === "Update" && a.subresource === "";
}

/** Whether the object needs this field to be valid on its own. */
export function isRequired({ apiVersion, kind }: ManifestObject, path: FieldPath): boolean {
  const last = path.at(-1);
  const root = findBundledKind(apiVersion, kind)?.type;
  const parent = root && typeAtPath(root, path.slice(0, -1));
  if (isMergeKey(path)) return true;
  if (last?.kind !== "field" || parent === undefined) return false;
  const pattern = path.map((element) => (element.kind === "field" ? `.${element.name}` : "*")).join("");
  return (
    [...listRequiredFields(parent)].some(([name]) => name === last.name) ||
    alsoRequired.some(({ kinds, paths }) => kinds.test(kind) && paths.includes(pattern))
  );
}

/** Paths, by kind, that are conditionally required or that the server reports under a different name. */
const alsoRequired: readonly { readonly kinds: RegExp; readonly paths: readonly string[] }[] = [
  { kinds: /^CustomResourceDefinition$/, paths: [".spec.group", ".spec.names", ".spec.scope", ".spec.versions"] },
  { kinds: /^DaemonSet$/, paths: [".spec.selector"] },
  { kinds: /^Service$/, paths: [".spec.ports"] },
  { kinds: /^NetworkPolicy$/, paths: [".spec.podSelector"] },
  { kinds: /^PersistentVolumeClaim$/, paths: [".spec.resources.requests.storage"] },
];
