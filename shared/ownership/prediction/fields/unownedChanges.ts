/**
 * Finds the changes in the cluster that an apply undoes although no manager owns their fields. A write that removes a
 * field leaves no owner behind, and neither does a scale to zero.
 *
 * Invariant: a field that the user has just added looks the same in managedFields, so a removal is reported only if the
 * last applied value proves it.
 */

import { equalPaths, type FieldPath, fieldPath } from "../../../fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../fieldpath/set.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { resolveSchemaType } from "../../../schema/resolve.ts";
import { typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import { isSimulated, type Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { isEntryOfApplier } from "../../owners/owners.ts";
import { findFieldBase, isSameValue } from "../history/fieldBase.ts";
import { memoizeByHistory } from "../history/memoizeByHistory.ts";
import { type FieldConflict, predict } from "../predict.ts";
import { predictObjectAfterApply } from "./droppedFields.ts";
import { splitDifference } from "./valueDifferences.ts";

const replicasPath = fieldPath("spec", "replicas");

/** The fields without an owner to which the apply gives the file's value. Their `managers` are empty. */
export const listUnownedDifferences: (snapshot: Snapshot) => readonly FieldConflict[] = memoize((snapshot) => {
  const { live, kind, object, duplicates } = snapshot;
  if (live.state !== "live" || isSimulated(live) || kind.schemaSource === "deduced" || duplicates !== undefined)
    return [];
  const objectAfter = predict(snapshot).verdict === "unchanged" ? undefined : predictObjectAfterApply(snapshot);
  if (objectAfter === undefined) return [];
  const manifest = mergeStringDataIntoData(object.value);
  const isOwned = (path: FieldPath): boolean =>
    live.live.managedFields.some(({ fields }) => hasAtOrBelow(fields, path));
  const difference = { path: [], before: live.live.object, after: objectAfter };
  return [...splitDifference(difference, kind.type, (path) => holdsEntries(kind.type, path))].flatMap(
    ({ path, before, after }): FieldConflict | [] => {
      const field = { path, managers: [], live: before, certainty: { kind: "certain" } } as const;
      if (after === undefined || (before !== undefined && !isScaleToZero(field)) || isOwned(path)) return [];
      const sent = valueAtPath(manifest, path, kind.type) ?? null;
      return sent === null || typeAtPath(kind.type, path) === undefined ? [] : { ...field, sent };
    },
  );
});

/** A list or map vanishes with its last entry. Unlike a struct's fields, its entries are decided one by one. */
function holdsEntries(objectType: SchemaType, path: FieldPath): boolean {
  const type = typeAtPath(objectType, path);
  return type !== undefined && (resolveSchemaType(type)?.map?.fields.size ?? 0) === 0;
}

/** The changes of other writers among `listUnownedDifferences`. */
export function listUndoneUnownedChanges(snapshot: Snapshot): readonly FieldConflict[] {
  const differences = listUnownedDifferences(snapshot);
  return differences.length === 0 ? [] : selectUndoneChanges(snapshot, differences);
}

const selectUndoneChanges = memoizeByHistory((snapshot: Snapshot, differences: readonly FieldConflict[]) =>
  differences.filter((field) => {
    // No server default is zero, so somebody wrote it after the applier, whose own write would have had an owner.
    if (isScaleToZero(field)) return hasAppliedBefore(snapshot);
    const base = findFieldBase(snapshot, field.path);
    return base.kind === "proven" && !base.mayBeUnapplied && !isSameValue(snapshot, field.path, base.value, null);
  }),
);

export function isScaleToZero({ path, live }: Pick<FieldConflict, "path" | "live">): boolean {
  return live === 0 && equalPaths(path, replicasPath);
}

function hasAppliedBefore(snapshot: Snapshot): boolean {
  const { live } = snapshot;
  return live.state === "live" && live.live.managedFields.some((entry) => isEntryOfApplier(snapshot, entry));
}
