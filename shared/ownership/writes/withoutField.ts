/**
 * Helps quick fixes that drop a field: finds the managers that would keep its live value, and the required fields. Before a server-side
 * apply, kubectl takes over every Update entry that owns the last-applied annotation, so fields owned only by those entries are removed.
 * Flux does the same with all of kubectl's entries. An object without managedFields gets a before-first-apply entry that owns all its
 * existing fields.
 */

import { lastAppliedAnnotation } from "../../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { memoize } from "../../fieldpath/collections.ts";
import { endsInMergeKey, type FieldPath } from "../../fieldpath/pathElement.ts";
import { has } from "../../fieldpath/set.ts";
import { stringAt } from "../../fieldpath/value.ts";
import type { ManifestObject } from "../../manifest/model.ts";
import { findBundledKind } from "../../schema/bundled.ts";
import { typeAtPath } from "../../typed/atPath.ts";
import { getLiveWithAdoptedEntries } from "../deployers.ts";
import { isApplyEntryOf, ownsLastAppliedAnnotation } from "../owners.ts";
import type { FieldConflict } from "../predict.ts";
import type { Snapshot } from "../snapshot.ts";
import { listRequiredFields } from "../validation/builtIn.ts";

/** The other owners of a conflicting path that keep it after the apply. */
function findRemainingOwners(
  snapshot: Snapshot,
  { path, managers }: Pick<FieldConflict, "path" | "managers">,
): readonly ManagedFieldsEntry[] {
  const { live, applier } = snapshot;
  const entries = listEntriesAfterAdoption(snapshot);
  const hasLastApplied =
    live.state === "live" && stringAt(live.live.object, "metadata", "annotations", lastAppliedAnnotation) !== undefined;
  const otherOwners = entries.filter((entry) => has(entry.fields, path) && !(applier.decided && isApplyEntryOf(applier.manager, entry)));
  const liveEntries = new Set(live.state === "live" ? live.live.managedFields : []);
  const unrecordedOwners = managers.filter((manager) => !liveEntries.has(manager));
  const isMigrated = (entry: ManagedFieldsEntry): boolean =>
    entry.operation === "Update" &&
    entry.subresource === "" &&
    (entries.some((other) => other.manager === entry.manager && other.subresource === "" && ownsLastAppliedAnnotation(other)) ||
      (hasLastApplied && unrecordedOwners.includes(entry)));
  return [...otherOwners, ...unrecordedOwners].filter((entry) => !isMigrated(entry));
}

const listEntriesAfterAdoption: (snapshot: Snapshot) => readonly ManagedFieldsEntry[] = memoize((snapshot) => {
  const { live } = snapshot;
  return live.state === "live" ? getLiveWithAdoptedEntries(snapshot, live.live).managedFields : [];
});

/** Whether the object needs this field to be valid on its own. */
export function isRequiredField({ apiVersion, kind }: ManifestObject, path: FieldPath): boolean {
  const lastElement = path.at(-1);
  const rootType = findBundledKind(apiVersion, kind)?.type;
  const parentType = rootType && typeAtPath(rootType, path.slice(0, -1));
  if (endsInMergeKey(path)) return true;
  if (lastElement?.kind !== "field" || parentType === undefined) return false;
  const pattern = path.map((element) => (element.kind === "field" ? `.${element.name}` : "*")).join("");
  return (
    [...listRequiredFields(parentType)].some(([name]) => name === lastElement.name) ||
    extraRequiredPathsByKind.some(({ kinds, paths }) => kinds.test(kind) && paths.includes(pattern))
  );
}

/** Paths, by kind, that are conditionally required or that the server reports under a different name. */
const extraRequiredPathsByKind: readonly { readonly kinds: RegExp; readonly paths: readonly string[] }[] = [
  { kinds: /^CustomResourceDefinition$/, paths: [".spec.group", ".spec.names", ".spec.scope", ".spec.versions"] },
  { kinds: /^DaemonSet$/, paths: [".spec.selector"] },
  { kinds: /^Service$/, paths: [".spec.ports"] },
  { kinds: /^NetworkPolicy$/, paths: [".spec.podSelector"] },
  { kinds: /^PersistentVolumeClaim$/, paths: [".spec.resources.requests.storage"] },
];
