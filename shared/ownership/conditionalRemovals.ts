import { isAtOrBelow } from "../fieldpath/pathElement.ts";
import { completenessOf } from "./completeness.ts";
import { isAdopted } from "./deployers.ts";
import { droppedFields, type RemovedField } from "./droppedFields.ts";
import { leftoversOf } from "./leftovers.ts";
import { memoize } from "./memoize.ts";
import type { Snapshot } from "./snapshot.ts";

/** The fields that the apply removes if the manifest is all that its field manager applies. Empty where that is known either way. */
export const findConditionalRemovals: (snapshot: Snapshot) => readonly RemovedField[] = memoize((snapshot) => {
  const { applier } = snapshot;
  if (!applier.decided || completenessOf(snapshot) !== "unknown") return [];
  const complete = { ...snapshot, applier: { ...applier, partial: false } };
  const { removed } = droppedFields(complete);
  const takenOver = leftoversOf(complete).filter(
    ({ by, path }) => isAdopted(complete, by) && !removed.some((field) => isAtOrBelow(path, field.path)),
  );
  return [...removed, ...takenOver.map(({ path, live }): RemovedField => ({ path, live, becomes: "none", others: [] }))];
});
