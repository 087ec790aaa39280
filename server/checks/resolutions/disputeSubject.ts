/**
 * Tells from the rows of the three-way diff what the dispute over a field is about. It does not know which rule has
 * worded them, so a row that no rule foresees gets the same choices.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { equalPaths, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findContestedField } from "../../../shared/ownership/prediction/contestedFields.ts";
import type { Leftover } from "../../../shared/ownership/prediction/fields/leftovers.ts";
import { findLeftovers } from "../../../shared/ownership/prediction/fields/leftovers.ts";
import { toRowField } from "../../../shared/ownership/prediction/fields/rowFields.ts";
import { listTakenPlaceholders } from "../../../shared/ownership/prediction/placeholderConflicts.ts";
import { judgeRow } from "../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import type { DiffRow } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findRowsOf } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findExclusiveFieldPair } from "../../../shared/ownership/refusals/excludedFields.ts";
import { findFlippingField } from "../rules/advice/flippingField.ts";
import { isItemLostByPatch } from "../rules/lists/lostItem.ts";
import { groupAddedFields } from "../rules/ownership/editedByHand.ts";
import { groupLeftBehindFields } from "../rules/removals/leftBehind.ts";
import { findHalfRemovedItem } from "../rules/retirement/conflictAdvice.ts";
import { rateRow } from "../rules/threeWayDiff/severity.ts";
import { findDisputedKey } from "../rules/validity/changedKeys.ts";
import { findFieldDeletedByNull } from "../rules/validity/nullValue.ts";
import { listAnonymouslyHeldFields, listContestedRemovals } from "./heldFields.ts";
import type { Dispute } from "./model.ts";

export type DisputeSubject = Pick<Dispute, "kind" | "field" | "leftovers">;

/** Undefined if the field has no two sides to choose from. A refusal comes first, since nothing else happens then. */
export function findDisputeSubject(snapshot: Snapshot, path: FieldPath): DisputeSubject | undefined {
  const rows = findRowsOf(snapshot, [{ path }]);
  const contested =
    findContestedField(snapshot, path) ??
    listTakenPlaceholders(snapshot).find(({ conflict }) => equalPaths(conflict.path, path));
  if (contested?.taken === false) return { kind: "conflict", field: contested.conflict, leftovers: [] };
  const exclusion = findExclusion(snapshot, path);
  if (exclusion !== undefined) return exclusion;
  if (contested === undefined && rows.every(({ written }) => written === undefined)) {
    const extraFields = findExtraFields(snapshot, path);
    if (extraFields !== undefined) return extraFields;
  }
  const changedKey = findDisputedKey(snapshot, path);
  if (changedKey !== undefined && equalPaths(changedKey.path, path)) {
    const { live, owner } = changedKey.liveItem;
    return { kind: "changed-key", field: { ...toRowField(snapshot, path), live, managers: [owner] }, leftovers: [] };
  }
  if (isItemLostByPatch(snapshot, path)) return { kind: "lost-item", field: toRowField(snapshot, path), leftovers: [] };
  const field = contested?.conflict ?? findFieldDeletedByNull(snapshot, path) ?? findUndoneField(snapshot, path, rows);
  return field && { kind: "overwrite", field, leftovers: [] };
}

/** The live field that the apply keeps, and beside which the server refuses the result at `path`. */
function findExclusion(snapshot: Snapshot, path: FieldPath): DisputeSubject | undefined {
  const pair = findExclusiveFieldPair(snapshot, path);
  if (pair !== undefined)
    return {
      kind: "excluded",
      field: { ...toRowField(snapshot, path), managers: pair.keepers },
      leftovers: findLeftovers(snapshot).filter((leftover) => isAtOrBelow(leftover.path, pair.stays)),
    };
  const item = findHalfRemovedItem(snapshot, path);
  return (
    item && { kind: "excluded", field: { ...toRowField(snapshot, path), managers: [item.owner] }, leftovers: [item] }
  );
}

/** The live fields that the file lacks and that share one choice, of which `path` is the first. */
function findExtraFields(snapshot: Snapshot, path: FieldPath): DisputeSubject | undefined {
  const leftovers = listFellowLeftovers(snapshot, path);
  const [first] = leftovers;
  if (first === undefined) return undefined;
  const managers = [...new Set(leftovers.map(({ owner }) => owner))];
  const field = { path, managers, live: first.live, sent: undefined, certainty: { kind: "certain" } } as const;
  return { kind: "extra", field, leftovers };
}

function listFellowLeftovers(snapshot: Snapshot, path: FieldPath): readonly Leftover[] {
  const groups = [...groupLeftBehindFields(snapshot), ...groupAddedFields(snapshot)];
  const group = groups.find(([first]) => equalPaths(first.path, path));
  return group ?? [...listAnonymouslyHeldFields(snapshot, path), ...listContestedRemovals(snapshot, path)];
}

/** A field whose live value the apply replaces with the file's, or has had to replace again and again. */
function findUndoneField(snapshot: Snapshot, path: FieldPath, rows: readonly DiffRow[]): Dispute["field"] | undefined {
  // The file's value is no choice while the apply does not deliver it.
  if (rows.length > 0 && rows.every(({ isUnmet }) => isUnmet)) return undefined;
  const field = findFlippingField(snapshot, path) ?? toRowField(snapshot, path, rows);
  if (field.sent === undefined) return undefined;
  // Without another manager, only the base shows that there are two sides.
  const isUndone = (row: DiffRow): boolean =>
    judgeRow(snapshot, row) === "undone" || rateRow(snapshot, row) === "warning";
  return field.managers.length > 0 || rows.some(isUndone) ? field : undefined;
}
