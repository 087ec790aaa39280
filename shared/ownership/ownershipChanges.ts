/**
 * Tracks fields that move between managers across versions of a watched object. Ownership moves only when a manager writes a different
 * value; dropping a field does not transfer it.
 * Invariant: the history has a bounded size.
 */
import { serializeIdentity } from "../apply/identity.ts";
import type { ManagedFieldsEntry } from "../apply/model.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { difference, emptySet, type FieldSet, intersection, isEmpty, iteratePaths, leaves } from "../fieldpath/set.ts";
import type { LiveObject, OwnershipChange } from "./snapshot.ts";

/** Updates the ownership history with a newer version of the object. */
export function updateOwnershipHistory(
  history: readonly OwnershipChange[],
  before: LiveObject,
  after: LiveObject,
): readonly OwnershipChange[] {
  const changes = diffOwnership(before.managedFields, after.managedFields);
  const lost = changes.filter((change) => !isEmpty(change.lost));
  const gained = changes.filter((change) => !isEmpty(change.gained));
  if (lost.length === 0 || gained.length === 0) return history;
  const found = new Map(history.map((one) => [printPath(one.path), one]));
  for (const from of lost) {
    for (const to of gained) {
      if (from === to) continue;
      for (const path of iteratePaths(leaves(intersection(from.lost, to.gained)))) {
        const text = printPath(path);
        const earlier = found.get(text);
        const between = [...(earlier?.between ?? []).filter((one) => !isSame(one, from.who) && !isSame(one, to.who)), from.who, to.who];
        // Reinsert to keep the most recent change last.
        found.delete(text);
        found.set(text, { path, times: (earlier?.times ?? 0) + 1, between: between.slice(-maxManagers) });
      }
    }
  }
  return [...found.values()].slice(-maxFields);
}

const maxFields = 32;
const maxManagers = 4;

interface Gain {
  readonly who: OwnershipChange["between"][number];
  readonly lost: FieldSet;
  readonly gained: FieldSet;
}

/** The fields that each owner lost and gained. */
function diffOwnership(before: readonly ManagedFieldsEntry[], after: readonly ManagedFieldsEntry[]): readonly Gain[] {
  const owners = new Map<string, { who: ManagedFieldsEntry; was: FieldSet; is: FieldSet }>();
  for (const who of before) owners.set(serializeIdentity(who), { who, was: who.fields, is: emptySet });
  for (const who of after)
    owners.set(serializeIdentity(who), { who, was: owners.get(serializeIdentity(who))?.was ?? emptySet, is: who.fields });
  return [...owners.values()].map(({ who: { fields: _, ...who }, was, is }) => ({
    who,
    lost: difference(was, is),
    gained: difference(is, was),
  }));
}

function isSame(a: OwnershipChange["between"][number], b: OwnershipChange["between"][number]): boolean {
  return serializeIdentity(a) === serializeIdentity(b);
}
