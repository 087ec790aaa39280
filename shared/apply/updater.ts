/**
 * The core of server-side apply: computes an object and its field ownership after a write.
 * Invariant: a manager owns what it applied or what its updates changed. A write conflicts if it changes or adds a field whose exact path
 * another manager owns; a forced write takes the field over. Removals never conflict. Fields outside the filter are neither owned nor
 * compared. All values match `type`, and inputs are never mutated.
 * Counterpart in Go: merge `Updater` (update.go).
 */
import { compareNames, equalValues } from "../fieldpath/compare.ts";
import { difference, emptySet, type FieldSet, intersection, isEmpty, union } from "../fieldpath/set.ts";
import type { Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { type Comparison, compare } from "../typed/compare.ts";
import { droppedPart } from "../typed/droppedPart.ts";
import { differenceNamed, ensureNamed } from "../typed/ensureNamed.ts";
import { mergeValid } from "../typed/merge.ts";
import { printProblems } from "../typed/problem.ts";
import { reconcile } from "../typed/reconcile.ts";
import { removeItems } from "../typed/remove.ts";
import { fieldSetOf } from "../typed/toFieldSet.ts";
import { validate } from "../typed/validate.ts";

/** What one manager owns, and at which version it was recorded. */
export interface OwnedSet {
  readonly set: FieldSet;
  readonly apiVersion: string;
  readonly applied: boolean;
}

/** Owners by serialized identity. */
export type Owners = ReadonlyMap<string, OwnedSet>;

/** Restricts a set to the fields that a write may touch. */
export type Filter = (set: FieldSet) => FieldSet;

export interface Write {
  readonly live: Value;
  /** What is applied, or the whole new object of an update. */
  readonly object: Value;
  readonly type: SchemaType;
  readonly apiVersion: string;
  /** The schema at the versions of the owners, which may differ from that of the write. */
  readonly typeAt?: (apiVersion: string) => SchemaType | undefined;
  readonly owners: Owners;
  /** The writer's key in `owners`. */
  readonly self: string;
  readonly filter: Filter;
}

/** `touched`: every field that the write adds, changes or removes. */
export type WriteOutcome =
  | WriteResult
  /** `forced`: the result if the writer forces the conflicts. */
  | {
      readonly kind: "conflict";
      readonly conflicts: ReadonlyMap<string, FieldSet>;
      readonly touched: FieldSet;
      readonly forced: () => WriteResult;
    }
  | { readonly kind: "failed"; readonly message: string };

export interface WriteResult {
  readonly kind: "written";
  readonly object: Value;
  readonly unchanged: boolean;
  readonly owners: Owners;
  readonly touched: FieldSet;
}

/** Applies a configuration: merges it, prunes what the applier dropped, and settles who owns what. */
export function apply(write: Write, force: boolean): WriteOutcome {
  const { live, object: config, type, apiVersion, self, filter } = write;
  const reconciled = reconcileOwners(write);
  if (typeof reconciled === "string") return { kind: "failed", message: reconciled };
  const merged = mergeValid(live, config, type);

  const set = filter(fieldSetOf(config, type));
  const last = reconciled.get(self);
  const owners = new Map(reconciled).set(self, { set, apiVersion, applied: true });
  const object = last === undefined ? merged : prune(merged, last, set, owners.values(), type);

  const comparison = compare(live, object, type);
  if (!comparison.valid) return { kind: "failed", message: incomparable(live, object, type) };
  const { conflicts, touched, ownersAfter } = resolveOwnership(filterComparison(comparison, filter), owners, self);
  const forced = (): WriteResult => ({ kind: "written", object, unchanged: equalValues(live, object), owners: ownersAfter(), touched });
  return force || conflicts.size === 0 ? forced() : { kind: "conflict", conflicts, touched, forced };
}

/** Replaces the object. The writer takes the changed and added fields from all other managers. */
export function update(write: Write): WriteOutcome {
  const { live, object, type, apiVersion, self, filter } = write;
  const reconciled = reconcileOwners(write);
  if (typeof reconciled === "string") return { kind: "failed", message: reconciled };
  const comparison = compare(live, object, type);
  if (!comparison.valid) return { kind: "failed", message: incomparable(live, object, type) };
  const { touched, ownersAfter } = resolveOwnership(filterComparison(comparison, filter), reconciled, self);
  const owners = new Map(ownersAfter());
  const before = owners.get(self)?.set ?? emptySet;
  const set = filter(union(difference(before, comparison.removed), union(comparison.modified, comparison.added)));
  if (isEmpty(set)) owners.delete(self);
  else owners.set(self, { set, apiVersion, applied: false });
  return { kind: "written", owners, touched, object, unchanged: equalValues(live, object) };
}

interface OwnershipResult {
  readonly conflicts: ReadonlyMap<string, FieldSet>;
  readonly touched: FieldSet;
  /** The owners after other managers have lost the taken and removed fields. */
  readonly ownersAfter: () => Owners;
}

/** Computes a change's conflicts with other managers, and the resulting ownership. */
function resolveOwnership({ removed, modified, added }: Comparison, owners: Owners, self: string): OwnershipResult {
  const changed = union(modified, added);
  const conflicts = new Map<string, FieldSet>();
  for (const [key, { set }] of owners) {
    if (key === self) continue;
    const conflict = intersection(set, changed);
    if (!isEmpty(conflict)) conflicts.set(key, conflict);
  }
  const ownersAfter = (): Owners => {
    const left = new Map<string, OwnedSet>();
    for (const [key, owned] of owners) {
      const set = key === self ? owned.set : difference(difference(owned.set, conflicts.get(key) ?? emptySet), removed);
      if (!isEmpty(set)) left.set(key, set === owned.set ? owned : { ...owned, set });
    }
    return left;
  };
  return { conflicts, touched: union(changed, removed), ownersAfter };
}

function filterComparison({ removed, modified, added, valid }: Comparison, filter: Filter): Comparison {
  return { removed: filter(removed), modified: filter(modified), added: filter(added), valid };
}

/** Pruning can empty a list's item into null, which no comparison accepts. */
function incomparable(live: Value, object: Value, type: SchemaType): string {
  const problems = [live, object].flatMap((value) => validate(value, type, { allowDuplicates: true }));
  return `failed to compare objects: ${problems.length > 0 ? printProblems(problems) : "a list's items cannot be told apart"}`;
}

/** Reconciles each owner's set with the current schema of its version, or returns an error message. */
function reconcileOwners({ owners, type, apiVersion, typeAt }: Write): Owners | string {
  let changed: Map<string, OwnedSet> | undefined;
  for (const [key, owned] of owners) {
    const ownType = owned.apiVersion === apiVersion ? type : (typeAt?.(owned.apiVersion) ?? type);
    const { set, problem } = reconcile(owned.set, ownType);
    if (problem !== undefined) return `errors reconciling field set with schema: ${problem}`;
    if (set !== owned.set) {
      changed ??= new Map(owners);
      changed.set(key, { ...owned, set });
    }
  }
  return changed ?? owners;
}

/**
 * Removes the fields that the applier dropped and no other manager owns. `last` is the set of its previous apply; `owners` already has the
 * new one. A list item or free-form map key is removed with its descendants; a declared struct stays while any of its fields is owned.
 * Counterpart in Go: merge `Updater.prune`, addBackOwnedItems, addBackDanglingItems.
 */
function prune(merged: Value, last: OwnedSet, now: FieldSet, owners: Iterable<OwnedSet>, type: SchemaType): Value {
  const dropped = difference(last.set, now);
  if (isEmpty(dropped)) return merged;
  const part = droppedPart(merged, dropped, now, type);
  const toNamedFieldSet = (value: Value): FieldSet => ensureNamed(fieldSetOf(value, type), type);
  const all = toNamedFieldSet(part);
  let pruned = removeItems(part, ensureNamed(last.set, type), type);
  for (const sets of groupSetsByVersion(owners, last.apiVersion)) {
    const lost = difference(all, toNamedFieldSet(pruned));
    pruned = removeItems(
      part,
      sets.reduce((rest, owned) => differenceNamed(rest, owned, type), lost),
      type,
    );
  }
  const gone = difference(all, toNamedFieldSet(pruned));
  return removeItems(merged, difference(gone, differenceNamed(gone, last.set, type)), type);
}

/** Groups the managers' sets by API version, starting with that of the previous apply. */
function groupSetsByVersion(owners: Iterable<OwnedSet>, first: string): readonly (readonly FieldSet[])[] {
  const byVersion = new Map<string, FieldSet[]>();
  for (const { apiVersion, set } of owners) {
    const existing = byVersion.get(apiVersion);
    if (existing === undefined) byVersion.set(apiVersion, [set]);
    else existing.push(set);
  }
  const versions = [...byVersion].sort(([a], [b]) => (a === first ? -1 : b === first ? 1 : compareNames(a, b)));
  return versions.map(([, sets]) => sets);
}
