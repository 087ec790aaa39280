import { isAtOrBelow } from "../fieldpath/pathElement.ts";
import { getCompleteness } from "./completeness.ts";
import { isAdopted } from "./deployers.ts";
import { findDroppedFields, type RemovedField } from "./droppedFields.ts";
import { findLeftovers } from "./leftovers.ts";
import { memoize } from "./memoize.ts";
import type { Snapshot } from "./snapshot.ts";

/** The fields that the apply removes if the manifest is all that its field manager applies. Empty where that is known either way. */
export const findConditionalRemovals: (snapshot: Snapshot) => readonly RemovedField[] = memoize((snapshot) => {
  const { applier } = snapshot;
  if (!applier.decided || getCompleteness(snapshot) !== "unknown") return [];
  const complete = { ...snapshot, applier: { ...applier, partial: false } };
  const { removed } = findDroppedFields(complete);
  const takenOver = findLeftovers(complete).filter(
    ({ owner, path }) => isAdopted(complete, owner) && !removed.some((field) => isAtOrBelow(path, field.path)),
  );
  return [...removed, ...takenOver.map(({ path, live }): RemovedField => ({ path, live, becomes: "none", others: [] }))];
});
