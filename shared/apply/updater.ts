/**
 * The core of server-side apply: computes an object and its field ownership after a write.
 * Invariant: a manager owns what it applied or what its updates changed. A write conflicts if it changes or adds a
 * field whose exact path another manager owns; a forced write takes the field over. Removals never conflict. Fields
 * outside the filter are neither owned nor compared. All values match `type`, and inputs are never mutated.
 * Counterpart in Go: merge `Updater` (update.go).
 */

import { compareUtf8Strings, equalValues } from "../fieldpath/compare.ts";
import { difference, emptySet, type FieldSet, intersection, isEmpty, union } from "../fieldpath/set.ts";
import type { Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { type Comparison, compare } from "../typed/compare.ts";
import { reduceForPruning } from "../typed/droppedPart.ts";
import { differenceWithNamedFields, ensureNamedFieldsAreMembers } from "../typed/ensureNamed.ts";
import { mergeValidatedValues } from "../typed/merge.ts";
import { reconcileFieldSetWithSchema } from "../typed/reconcile.ts";
import { removeItems } from "../typed/remove.ts";
import { computeFieldSet } from "../typed/toFieldSet.ts";
import { printValidationProblems, validate } from "../typed/validate.ts";
import { groupBy } from "../util/collections.ts";

/** The fields that one field manager owns, and the API version at which they were recorded. */
export interface VersionedSet {
  readonly set: FieldSet;
  readonly apiVersion: string;
  readonly isApplied: boolean;
}

/** The fields that each field manager owns, keyed by the manager's serialized identity. */
export type OwnedSetsByManager = ReadonlyMap<string, VersionedSet>;

/** Restricts a set to the fields that a write may touch. */
export type FieldSetFilter = (set: FieldSet) => FieldSet;

export interface UpdaterRequest {
  readonly live: Value;
  /** The applied configuration for an apply, or the whole new object for an update. */
  readonly object: Value;
  readonly type: SchemaType;
  readonly apiVersion: string;
  /** Returns the schema at an owner's API version, which may differ from the version of the write. */
  readonly typeAt?: (apiVersion: string) => SchemaType | undefined;
  readonly owners: OwnedSetsByManager;
  /** The writer's key in `owners`. */
  readonly self: string;
  readonly filter: FieldSetFilter;
}

/** The outcome of an apply or update. `touchedFields` holds every field that the write adds, changes or removes. */
export type UpdaterOutcome =
  | SuccessfulWrite
  /** The write conflicts with other managers. `writeWithForce` returns the result of forcing it. */
  | {
      readonly kind: "conflict";
      readonly conflictsByManager: ReadonlyMap<string, FieldSet>;
      readonly touchedFields: FieldSet;
      readonly writeWithForce: () => SuccessfulWrite;
    }
  | { readonly kind: "failed"; readonly message: string };

export interface SuccessfulWrite {
  readonly kind: "written";
  readonly object: Value;
  readonly unchanged: boolean;
  readonly owners: OwnedSetsByManager;
  readonly touchedFields: FieldSet;
}

/** Applies a configuration: merges it, prunes what the applier dropped, and settles who owns what. */
export function apply(write: UpdaterRequest, force: boolean): UpdaterOutcome {
  const { live, object: config, type, apiVersion, self, filter } = write;
  const ownersOrError = reconcileOwnersWithSchema(write);
  if (typeof ownersOrError === "string") return { kind: "failed", message: ownersOrError };
  const mergedObject = mergeValidatedValues(live, config, type);

  const appliedFields = filter(computeFieldSet(config, type));
  const previousApply = ownersOrError.get(self);
  const owners = new Map(ownersOrError).set(self, { set: appliedFields, apiVersion, isApplied: true });
  const object =
    previousApply === undefined
      ? mergedObject
      : prune(mergedObject, previousApply, appliedFields, owners.values(), type);

  const comparison = compare(live, object, type);
  if (!comparison.isValid) return { kind: "failed", message: formatComparisonError(live, object, type) };
  const { conflictsByManager, touchedFields, computeNewOwners } = resolveOwnership(
    filterComparison(comparison, filter),
    owners,
    self,
  );
  const writeWithForce = (): SuccessfulWrite => ({
    kind: "written",
    object,
    unchanged: equalValues(live, object),
    owners: computeNewOwners(),
    touchedFields,
  });
  return force || conflictsByManager.size === 0
    ? writeWithForce()
    : { kind: "conflict", conflictsByManager, touchedFields, writeWithForce };
}

/** Replaces the object. The writer takes the changed and added fields from all other managers. */
export function update(write: UpdaterRequest): UpdaterOutcome {
  const { live, object, type, apiVersion, self, filter } = write;
  const ownersOrError = reconcileOwnersWithSchema(write);
  if (typeof ownersOrError === "string") return { kind: "failed", message: ownersOrError };
  const comparison = compare(live, object, type);
  if (!comparison.isValid) return { kind: "failed", message: formatComparisonError(live, object, type) };
  const { touchedFields, computeNewOwners } = resolveOwnership(
    filterComparison(comparison, filter),
    ownersOrError,
    self,
  );
  const owners = new Map(computeNewOwners());
  const previousFields = owners.get(self)?.set ?? emptySet;
  const set = filter(
    union(difference(previousFields, comparison.removed), union(comparison.modified, comparison.added)),
  );
  if (isEmpty(set)) owners.delete(self);
  else owners.set(self, { set, apiVersion, isApplied: false });
  return { kind: "written", owners, touchedFields, object, unchanged: equalValues(live, object) };
}

interface OwnershipResult {
  readonly conflictsByManager: ReadonlyMap<string, FieldSet>;
  readonly touchedFields: FieldSet;
  /** The owners after other managers have lost the taken and removed fields. */
  readonly computeNewOwners: () => OwnedSetsByManager;
}

/** Computes a change's conflicts with other managers, and the resulting ownership. */
function resolveOwnership(
  { removed, modified, added }: Comparison,
  owners: OwnedSetsByManager,
  writerKey: string,
): OwnershipResult {
  const changedFields = union(modified, added);
  const conflicts = new Map<string, FieldSet>();
  for (const [key, { set }] of owners) {
    if (key === writerKey) continue;
    const conflictingFields = intersection(set, changedFields);
    if (!isEmpty(conflictingFields)) conflicts.set(key, conflictingFields);
  }
  const computeNewOwners = (): OwnedSetsByManager => {
    const remainingOwners = new Map<string, VersionedSet>();
    for (const [key, ownedSet] of owners) {
      const set =
        key === writerKey
          ? ownedSet.set
          : difference(difference(ownedSet.set, conflicts.get(key) ?? emptySet), removed);
      if (!isEmpty(set)) remainingOwners.set(key, set === ownedSet.set ? ownedSet : { ...ownedSet, set });
    }
    return remainingOwners;
  };
  return { conflictsByManager: conflicts, touchedFields: union(changedFields, removed), computeNewOwners };
}

function filterComparison({ removed, modified, added, isValid }: Comparison, filter: FieldSetFilter): Comparison {
  return { removed: filter(removed), modified: filter(modified), added: filter(added), isValid };
}

/**
 * Builds the error message for two objects that cannot be compared. This can happen when pruning empties a list item to
 * null.
 */
function formatComparisonError(live: Value, object: Value, type: SchemaType): string {
  const problems = [live, object].flatMap((value) => validate(value, type, { allowDuplicates: true }));
  return `failed to compare objects: ${problems.length > 0 ? printValidationProblems(problems) : "a list's items cannot be told apart"}`;
}

/**
 * Caches the type that each field set is known to match, so that unchanged owners are not reconciled with the schema on
 * every prediction.
 */
const fittingTypeBySet = new WeakMap<FieldSet, SchemaType>();

/** Reconciles each owner's set with the current schema of its version, or returns an error message. */
function reconcileOwnersWithSchema({ owners, type, apiVersion, typeAt }: UpdaterRequest): OwnedSetsByManager | string {
  let reconciledOwners: Map<string, VersionedSet> | undefined;
  for (const [key, ownedSet] of owners) {
    const ownerType = ownedSet.apiVersion === apiVersion ? type : (typeAt?.(ownedSet.apiVersion) ?? type);
    const fittingType = fittingTypeBySet.get(ownedSet.set);
    if (fittingType?.schema === ownerType.schema && fittingType.type === ownerType.type) continue;
    const { set, problem } = reconcileFieldSetWithSchema(ownedSet.set, ownerType);
    if (problem !== undefined) return `errors reconciling field set with schema: ${problem}`;
    if (set === ownedSet.set) fittingTypeBySet.set(set, ownerType);
    else {
      reconciledOwners ??= new Map(owners);
      reconciledOwners.set(key, { ...ownedSet, set });
    }
  }
  return reconciledOwners ?? owners;
}

/**
 * Removes the fields that the applier dropped and no other manager owns. `previousApply` holds the applier's old
 * fields; `owners` already has its new ones. A list item or free-form map key is removed with its descendants; a
 * declared struct stays while any of its fields is owned.
 * Counterpart in Go: merge `Updater.prune`, addBackOwnedItems, addBackDanglingItems.
 */
function prune(
  mergedObject: Value,
  previousApply: VersionedSet,
  appliedFields: FieldSet,
  owners: Iterable<VersionedSet>,
  type: SchemaType,
): Value {
  const droppedFields = difference(previousApply.set, appliedFields);
  if (isEmpty(droppedFields)) return mergedObject;
  const droppedSubtree = reduceForPruning(mergedObject, droppedFields, appliedFields, type);
  const toNamedFieldSet = (value: Value): FieldSet => ensureNamedFieldsAreMembers(computeFieldSet(value, type), type);
  const subtreeFields = toNamedFieldSet(droppedSubtree);
  let prunedSubtree = removeItems(droppedSubtree, ensureNamedFieldsAreMembers(previousApply.set, type), type);
  for (const sets of groupSetsByVersion(owners, previousApply.apiVersion)) {
    const missingFields = difference(subtreeFields, toNamedFieldSet(prunedSubtree));
    prunedSubtree = removeItems(
      droppedSubtree,
      sets.reduce(
        (unownedFields, ownedFields) => differenceWithNamedFields(unownedFields, ownedFields, type),
        missingFields,
      ),
      type,
    );
  }
  const prunedFields = difference(subtreeFields, toNamedFieldSet(prunedSubtree));
  return removeItems(
    mergedObject,
    difference(prunedFields, differenceWithNamedFields(prunedFields, previousApply.set, type)),
    type,
  );
}

/** Groups the managers' sets by API version, starting with that of the previous apply. */
function groupSetsByVersion(owners: Iterable<VersionedSet>, firstVersion: string): readonly (readonly FieldSet[])[] {
  const setsByVersion = groupBy([...owners], ({ apiVersion }) => apiVersion);
  const versions = [...setsByVersion].sort(([a], [b]) =>
    a === firstVersion ? -1 : b === firstVersion ? 1 : compareUtf8Strings(a, b),
  );
  return versions.map(([, sets]) => sets.map(({ set }) => set));
}
