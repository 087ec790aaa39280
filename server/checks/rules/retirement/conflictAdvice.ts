/** Finds the retirement that ends a failure: a conflict with a former deployer, or an excluding field or half a list item that it keeps. */
import { equalPaths, type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { findExclusiveFieldPairs } from "../../../../shared/ownership/fields/excludedFields.ts";
import { findLeftovers, type Leftover } from "../../../../shared/ownership/fields/leftovers.ts";
import { type FieldConflict, findConflict } from "../../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { isRetirable, planRetirement, type Retirement } from "./planRetirement.ts";

/** Undefined unless the field no longer conflicts with the retired entries afterwards. */
export function planConflictRetirement(snapshot: Snapshot, { path, managers }: FieldConflict): Retirement | undefined {
  const formerEntries = managers.filter((entry) => isRetirable(snapshot, entry));
  if (formerEntries.length === 0) return undefined;
  const retirement = planRetirement(snapshot, formerEntries);
  if (retirement.step === undefined) return undefined;
  const remaining = findConflict(retirement.step.after, path)?.managers ?? [];
  return remaining.length + formerEntries.length <= managers.length ? retirement : undefined;
}

/** The retirement after which the next apply deletes the live field that excludes the manifest's at `path`. Undefined if there is none. */
export function planExclusionRetirement(snapshot: Snapshot, path: FieldPath): Retirement | undefined {
  const findPair = (state: Snapshot) => findExclusiveFieldPairs(state).find((pair) => equalPaths(pair.path, path));
  const formerEntries = findPair(snapshot)?.keepers.filter((entry) => isRetirable(snapshot, entry)) ?? [];
  if (formerEntries.length === 0) return undefined;
  const retirement = planRetirement(snapshot, formerEntries);
  // Removing the live field at once would leave an object that lacks both.
  return retirement.step?.method === "merge" && findPair(retirement.step.after) === undefined ? retirement : undefined;
}

/** The leftover that keeps the item or map around a field, after the apply has removed the applier's own part of it. */
export function findHalfRemovedItem(snapshot: Snapshot, path: FieldPath): Leftover | undefined {
  return findLeftovers(snapshot).find(
    (leftover) => leftover.fate === "stays" && leftover.path.length < path.length && isAtOrBelow(path, leftover.path),
  );
}
