/**
 * Plans the retirement of a former deployer's managedFields entries when they make an apply fail. That happens if the
 * former deployer owns a conflicting field, or the rest of a list item that the user removed.
 */
import { equalPaths, type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findAppliersManagedFieldsEntry } from "../../../../shared/ownership/owners/owners.ts";
import {
  assumeCompleteManifest,
  getManifestCompleteness,
} from "../../../../shared/ownership/prediction/completeness.ts";
import { findConflict } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { findDroppedFields } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { findLeftovers, type Leftover } from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { findInvalidFields } from "../../../../shared/ownership/refusals/validation/invalidFields.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { isRetirable, planRetirement, type Retirement } from "./planRetirement.ts";

/**
 * Plans the retirement of the former deployers in a conflict. Undefined if the field would still conflict with them
 * afterwards.
 */
export function planConflictRetirement(snapshot: Snapshot, { path, managers }: FieldConflict): Retirement | undefined {
  const formerEntries = managers.filter((entry) => isRetirable(snapshot, entry));
  if (formerEntries.length === 0) return undefined;
  const retirement = planRetirement(snapshot, formerEntries);
  if (retirement.step === undefined) return undefined;
  const remaining = findConflict(retirement.step.after, path)?.managers ?? [];
  return remaining.length + formerEntries.length <= managers.length ? retirement : undefined;
}

/**
 * Finds a list item or map that the apply removes only in part, so that it lacks its required field at `path`: the
 * applier's fields are removed, but another manager's fields keep it in the live object.
 */
export function findHalfRemovedItem(snapshot: Snapshot, path: FieldPath): Leftover | undefined {
  if (
    findInvalidFields(snapshot).some((invalid) => invalid.problem.kind === "noneOf" && equalPaths(invalid.path, path))
  )
    return findEmptiedMap(snapshot, path);
  const whole = getManifestCompleteness(snapshot) === "unknown" ? assumeCompleteManifest(snapshot) : snapshot;
  const item = findKeptItemAround(snapshot, whole, path);
  const isMissing = (state: Snapshot): boolean =>
    findInvalidFields(state).some((invalid) => invalid.problem.kind === "missing" && equalPaths(invalid.path, path));
  return item !== undefined && (isMissing(snapshot) || isMissing(whole)) ? item : undefined;
}

function findKeptItemAround(snapshot: Snapshot, whole: Snapshot, path: FieldPath): Leftover | undefined {
  const containsPath = (item: { readonly path: FieldPath }): boolean =>
    item.path.length < path.length && isAtOrBelow(path, item.path);
  const leftover = findLeftovers(snapshot).find(
    (candidate) => candidate.outcome === "stays" && containsPath(candidate),
  );
  if (leftover !== undefined) return leftover;
  const kept = findDroppedFields(whole).keptByOtherOwners.find(containsPath);
  const [owner, ...otherHolders] = kept?.remainingOwners ?? [];
  return kept && owner && { path: kept.path, live: kept.live, role: "co-owner", owner, otherHolders, outcome: "stays" };
}

/** A manager keeps a map even if it owns nothing inside it, so no value shows that the map stays. */
function findEmptiedMap(snapshot: Snapshot, path: FieldPath): Leftover | undefined {
  const { live, object, kind } = snapshot;
  if (live.state !== "live" || valueAtPath(object.value, path, kind.type) !== undefined) return undefined;
  const removedPath = path.slice(0, findExistingPathPrefix(object.value, path, kind.type).length + 1);
  const value = valueAtPath(live.live.object, removedPath, kind.type);
  const [owner, ...otherHolders] = live.live.managedFields.filter(
    (entry) => entry !== findAppliersManagedFieldsEntry(snapshot) && hasAtOrBelow(entry.fields, path),
  );
  return value === undefined || owner === undefined
    ? undefined
    : { path: removedPath, live: value, role: "co-owner", owner, otherHolders, outcome: "stays" };
}
