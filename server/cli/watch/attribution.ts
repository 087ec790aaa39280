/**
 * Tells who made each change between two consecutive versions of an object, by comparing their managedFields.
 * Invariant: a change is attributed to a manager only if the managedFields entries rule out every other manager.
 */
import { serializeManagerIdentity } from "../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import {
  type FieldSet,
  fieldSetFromPaths,
  hasAtOrBelow,
  isEmpty,
  iteratePaths,
  leaves,
  recursiveDifference,
} from "../../../shared/fieldpath/set.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { diffOwnership, type OwnerFieldDiff } from "../../../shared/ownership/owners/ownershipChanges.ts";
import { type DifferingField, splitDifference } from "../../../shared/ownership/prediction/fields/valueDifferences.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { toStoredEntries } from "../../checks/printers/public.ts";

export type Manager = OwnerFieldDiff["who"];

export interface WatchedValueChange extends DifferingField {
  readonly type: "change";
  /** Undefined if the entries cannot tell. */
  readonly by: Manager | undefined;
  /** The managers that owned the field and no longer do. */
  readonly takenFrom: readonly Manager[];
}

/** Fields that a manager starts or ceases to own while their values stay. */
export interface OwnerChange {
  readonly type: "ownership";
  readonly manager: Manager;
  readonly gained: readonly FieldPath[];
  readonly lost: readonly FieldPath[];
}

/** The API server changes these with every write. */
const bookkeepingPaths = ["managedFields", "resourceVersion", "generation"].map((name) => fieldPath("metadata", name));

export function attributeChanges(
  before: LiveObject,
  after: LiveObject,
  type: SchemaType,
): readonly (WatchedValueChange | OwnerChange)[] {
  const kind = stringAt(after.object, "kind");
  const entriesBefore = toStoredEntries(kind, before.managedFields);
  const entriesAfter = toStoredEntries(kind, after.managedFields);
  const ownerDiffs = diffOwnership(entriesBefore, entriesAfter);
  const timesBefore = new Map(entriesBefore.map((entry) => [serializeManagerIdentity(entry), entry.time]));
  const hasNewTime = (entry: ManagedFieldsEntry): boolean =>
    timesBefore.get(serializeManagerIdentity(entry)) !== entry.time;

  /**
   * Finds the manager that removed a field, which managedFields do not record. It can be inferred in one case: the
   * field's only owner was an Apply entry that gained other fields in the same write. Only that manager's own apply can
   * cause this.
   */
  function findRemover(path: FieldPath): Manager | undefined {
    const formerOwner = findOnly(ownerDiffs.filter(({ lost }) => hasAtOrBelow(lost, path)));
    return formerOwner?.who.operation === "Apply" && !isEmpty(formerOwner.gained) ? formerOwner.who : undefined;
  }

  /** A write of another value makes the writer the field's only owner. */
  function findWriter({ path, after: value }: DifferingField): Manager | undefined {
    if (value === undefined) return findRemover(path);
    const newOwners = ownerDiffs.filter(({ gained }) => hasAtOrBelow(gained, path)).map(({ who }) => who);
    if (newOwners.length > 0) return findOnly(newOwners);
    const owners = entriesAfter.filter(({ fields }) => hasAtOrBelow(fields, path));
    return findOnly(owners) ?? findOnly(owners.filter(hasNewTime));
  }

  const changes = [...splitDifference({ path: [], before: before.object, after: after.object }, type, () => true)]
    .filter(({ path }) => !bookkeepingPaths.some((bookkeepingPath) => isAtOrBelow(path, bookkeepingPath)))
    .map((difference): WatchedValueChange => {
      const takenFrom = ownerDiffs.filter(({ lost }) => hasAtOrBelow(lost, difference.path)).map(({ who }) => who);
      return { type: "change", ...difference, by: findWriter(difference), takenFrom };
    });
  return [...changes, ...listOwnerChanges(ownerDiffs, fieldSetFromPaths(changes.map(({ path }) => path)))];
}

function listOwnerChanges(ownerDiffs: readonly OwnerFieldDiff[], changedFields: FieldSet): readonly OwnerChange[] {
  const listUnchanged = (fields: FieldSet): readonly FieldPath[] =>
    [...iteratePaths(leaves(recursiveDifference(fields, changedFields)))].filter(
      (path) => !hasAtOrBelow(changedFields, path),
    );
  return ownerDiffs
    .map(
      ({ who, gained, lost }): OwnerChange => ({
        type: "ownership",
        manager: who,
        gained: listUnchanged(gained),
        lost: listUnchanged(lost),
      }),
    )
    .filter(({ gained, lost }) => gained.length + lost.length > 0);
}

function findOnly<T>(items: readonly T[]): T | undefined {
  return items.length === 1 ? items[0] : undefined;
}
