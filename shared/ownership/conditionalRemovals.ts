import { isAtOrBelow } from "../fieldpath/pathElement.ts";
import { getCompleteness } from "./completeness.ts";
import { isAdopted } from "./deployers.ts";
import { findDroppedFields, type RemovedField } from "./droppedFields.ts";
import { findLeftovers } from "./leftovers.ts";
import { memoize } from "./memoize.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * The fields that the apply would remove, assuming that the manifest is everything its field manager applies. Empty if the manifest is
 * known to be complete or partial.
 */
export const findConditionalRemovals: (snapshot: Snapshot) => readonly RemovedField[] = memoize((snapshot) => {
  const { applier } = snapshot;
  if (!applier.decided || getCompleteness(snapshot) !== "unknown") return [];
  const completeSnapshot = { ...snapshot, applier: { ...applier, partial: false } };
  const { removed } = findDroppedFields(completeSnapshot);
  const adoptedLeftovers = findLeftovers(completeSnapshot).filter(
    ({ owner, path }) => isAdopted(completeSnapshot, owner) && !removed.some((field) => isAtOrBelow(path, field.path)),
  );
  return [...removed, ...adoptedLeftovers.map(({ path, live }): RemovedField => ({ path, live, becomes: "none", others: [] }))];
});
