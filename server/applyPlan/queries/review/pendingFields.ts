/**
 * Finds the edits for unowned fields where deleting a line is not enough to leave the field to its owner. The edits are
 * found by rendering the unit.
 */
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { removeChoice } from "../../../../shared/protocol/review.ts";
import { type FieldToLeave, isControllersField } from "../../../checks/resolutions/public.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import { listEditedTexts } from "../../edits/change.ts";
import { describeLeavingEffects, leaveFieldToOwner } from "../../edits/goals/leaveField.ts";
import { findRefusedEffect } from "../../edits/judge/policy.ts";
import { addFoundTexts, createSearchScope, findUnitToEdit, maxFieldSearches } from "../../edits/scope.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { FileEdits } from "../../types/change.ts";
import type { LocatedUnownedField, RemoveUnownedFieldsOptions, ReviewRequest } from "../../types/review.ts";
import type { QueryContext } from "../context.ts";

/** A row whose edit is not known yet. */
export interface PendingField {
  readonly row: LocatedUnownedField;
  readonly field: FieldToLeave;
  readonly snapshot: Snapshot;
  readonly file: OpenFile;
  readonly build: UnitBuild | undefined;
}

/** `hasSideEffects` says that the edit changes more than the field, such as another overlay. */
export function isRemovalChosen(
  review: ReviewRequest | undefined,
  { id, isSafeToRemove, otherManagers }: LocatedUnownedField,
  hasSideEffects: boolean,
): boolean {
  const choice = review?.choices.get(id);
  if (choice !== undefined) return choice === removeChoice;
  return (
    isSafeToRemove || (review?.onlyRemoves === true && !hasSideEffects && otherManagers?.isPlainlyRemovable === true)
  );
}

/**
 * Finds the edit for each pending field in turn. Each edit is made on top of the edits of the ticked fields before it.
 * The returned `files` include `earlierEdits`.
 */
export async function leavePendingFields(
  context: QueryContext,
  pendingFields: readonly PendingField[],
  earlierEdits: readonly FileEdits[],
  { review, skipsCommands }: RemoveUnownedFieldsOptions,
): Promise<{ readonly rowsById: ReadonlyMap<string, LocatedUnownedField>; readonly files: readonly FileEdits[] }> {
  const rowsById = new Map<string, LocatedUnownedField>();
  let files = earlierEdits;
  const isKeptWriting = ({ snapshot, field }: PendingField): boolean => isControllersField(snapshot, field);
  const sortedFields = pendingFields.toSorted((a, b) => Number(isKeptWriting(b)) - Number(isKeptWriting(a)));
  for (const [index, pending] of sortedFields.entries()) {
    const { row, field, snapshot, file, build } = pending;
    const unit = index < maxFieldSearches ? await findUnitToEdit({ context, file, build }, snapshot) : undefined;
    const editedTexts = listEditedTexts(files);
    const reason =
      index < maxFieldSearches
        ? "the files that deploy it cannot be rendered"
        : `only ${maxFieldSearches} such fields are tried at a time`;
    const result = unit
      ? await leaveFieldToOwner(
          createSearchScope({ context, file, build }, unit, editedTexts, "quickFix"),
          snapshot,
          field,
        )
      : { reason };
    if ("reason" in result) {
      rowsById.set(row.id, { ...row, state: "locked", reason: `${row.reason}; ${result.reason}` });
      continue;
    }
    const { instruction, effects, command, keepsField } = result;
    const hasSideEffects = findRefusedEffect(effects, "silent") !== undefined;
    const isSafeToRemove = row.isSafeToRemove && !hasSideEffects && !(command && skipsCommands);
    const isTicked = isRemovalChosen(review, { ...row, isSafeToRemove }, hasSideEffects);
    rowsById.set(row.id, {
      ...row,
      isSafeToRemove,
      state: isTicked ? "ticked" : "unticked",
      reason: [row.reason, describeLeavingEffects(effects), `edit: ${instruction}`].filter(Boolean).join("; "),
      instruction,
      command,
      lack: keepsField ? undefined : row.lack,
    });
    if (isTicked) files = addFoundTexts(context, files, result);
  }
  return { rowsById, files };
}
