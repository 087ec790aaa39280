/** Tells a field that the user has left to another manager, as the choice Remove does, from one that they forgot. */

import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import type { Value } from "../../../fieldpath/value.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { isRemovedByPatch } from "../patchedFields.ts";
import { findRowsOf } from "../threeWayDiff/rows.ts";
import { listKnownValues } from "./earlierVersions.ts";
import { findFieldBase, isSameValue } from "./fieldBase.ts";

/**
 * Whether the files lack the field on purpose: a patch of the release takes it out, or they had it with another value
 * than the live one. An old deployer of these files would have left one of their own values.
 */
export function isLeftToItsManager(snapshot: Snapshot, path: FieldPath): boolean {
  if (isRemovedByPatch(snapshot, path)) return true;
  return findRowsOf(snapshot, [{ path }]).some(({ path: leaf, written, theirs }) => {
    if (written !== undefined || theirs === undefined) return false;
    const base = findFieldBase(snapshot, leaf);
    const ownValues = [...(base.kind === "proven" ? [base.value] : []), ...listKnownValues(snapshot, leaf)];
    const isLive = (value: Value): boolean => isSameValue(snapshot, leaf, value, theirs);
    return ownValues.some((value) => value !== null) && !ownValues.some(isLive);
  });
}
