/**
 * Tracks fields that move between managers across versions of a watched object. Ownership moves only when a manager
 * writes a different value; dropping a field does not transfer it.
 * Invariant: the history has a bounded size.
 */
import { serializeManagerIdentity } from "../../apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import {
  difference,
  emptySet,
  type FieldSet,
  intersection,
  isEmpty,
  iteratePaths,
  leaves,
} from "../../fieldpath/set.ts";
import type { LiveLookupResult, LiveObject, OwnershipChange } from "../model/snapshot.ts";

/** Updates the ownership history with a newer version of the object. */
export function updateOwnershipHistory(
  history: readonly OwnershipChange[],
  previousObject: LiveObject,
  currentObject: LiveObject,
): readonly OwnershipChange[] {
  const ownerDiffs = diffOwnership(previousObject.managedFields, currentObject.managedFields);
  const losingOwners = ownerDiffs.filter((change) => !isEmpty(change.lost));
  const gainingOwners = ownerDiffs.filter((change) => !isEmpty(change.gained));
  if (losingOwners.length === 0 || gainingOwners.length === 0) return history;
  const changesByPath = new Map(history.map((pastChange) => [printPath(pastChange.path), pastChange]));
  for (const oldOwner of losingOwners) {
    for (const newOwner of gainingOwners) {
      if (oldOwner === newOwner) continue;
      for (const path of iteratePaths(leaves(intersection(oldOwner.lost, newOwner.gained)))) {
        const pathKey = printPath(path);
        const earlierChange = changesByPath.get(pathKey);
        const involvedManagers = [
          ...(earlierChange?.between ?? []).filter(
            (manager) => !isSameManager(manager, oldOwner.who) && !isSameManager(manager, newOwner.who),
          ),
          oldOwner.who,
          newOwner.who,
        ];
        // Reinsert to keep the most recent change last.
        changesByPath.delete(pathKey);
        changesByPath.set(pathKey, {
          path,
          changeCount: (earlierChange?.changeCount ?? 0) + 1,
          between: involvedManagers.slice(-maxManagersPerField),
        });
      }
    }
  }
  return [...changesByPath.values()].slice(-maxTrackedFields);
}

/** Whether the field was taken more than once. One change of owner does not show that managers compete for it. */
export function isContested({ changeCount }: OwnershipChange): boolean {
  return changeCount >= 2;
}

/** The fields that were seen to change their owner repeatedly. */
export function listContestedChanges(live: LiveLookupResult): readonly OwnershipChange[] {
  return live.state === "live" ? (live.ownershipChanges ?? []).filter(isContested) : [];
}

const maxTrackedFields = 32;
const maxManagersPerField = 4;

export interface OwnerFieldDiff {
  readonly who: OwnershipChange["between"][number];
  readonly lost: FieldSet;
  readonly gained: FieldSet;
}

/** The fields that each owner lost and gained. */
export function diffOwnership(
  entriesBefore: readonly ManagedFieldsEntry[],
  entriesAfter: readonly ManagedFieldsEntry[],
): readonly OwnerFieldDiff[] {
  const before = indexByIdentity(entriesBefore);
  const after = indexByIdentity(entriesAfter);
  return [...new Map([...before, ...after])].map(([id, { fields: _, ...who }]) => {
    const fieldsBefore = before.get(id)?.fields ?? emptySet;
    const fieldsAfter = after.get(id)?.fields ?? emptySet;
    return { who, lost: difference(fieldsBefore, fieldsAfter), gained: difference(fieldsAfter, fieldsBefore) };
  });
}

function indexByIdentity(entries: readonly ManagedFieldsEntry[]): ReadonlyMap<string, ManagedFieldsEntry> {
  return new Map(entries.map((entry) => [serializeManagerIdentity(entry), entry]));
}

function isSameManager(a: OwnershipChange["between"][number], b: OwnershipChange["between"][number]): boolean {
  return serializeManagerIdentity(a) === serializeManagerIdentity(b);
}
