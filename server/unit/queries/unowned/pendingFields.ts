/** Finds, by rendering, the edits for the unowned fields that deleting a line does not leave to their owner. */
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { formatOwnerNames } from "../../../../shared/ownership/words.ts";
import { keepsWritingField, type OwnedField } from "../../../checks/fixes/public.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import { leaveFieldToOwner } from "../../builds/fixes/leave/leaveField.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import type { FileEdits, LocatedUnownedField, RemoveUnownedFieldsOptions } from "../../types/unowned.ts";
import type { QueryContext } from "../context.ts";
import { collectUnrenderedTexts, findUnitToEdit, maxFieldSearches, toFileEdits } from "../leaveFields.ts";
import { listEditedTexts } from "./editedTexts.ts";

/** A row whose edit is not known yet. */
export interface PendingField {
  readonly row: LocatedUnownedField;
  readonly field: OwnedField;
  readonly snapshot: Snapshot;
  readonly file: OpenFile;
  readonly build: UnitBuild | undefined;
  /** Whether the field would be ticked if deleting its line were enough. */
  readonly isSafeToRemove: boolean;
}

/** Settles the pending rows one after another, each on the texts that the ticked rows before it produced. `files` includes the earlier edits. */
export async function leavePendingFields(
  context: QueryContext,
  pendingFields: readonly PendingField[],
  earlierEdits: readonly FileEdits[],
  { ticked, skipsCommands }: RemoveUnownedFieldsOptions,
): Promise<{ readonly rowsById: ReadonlyMap<string, LocatedUnownedField>; readonly files: readonly FileEdits[] }> {
  const rowsById = new Map<string, LocatedUnownedField>();
  const filesByPath = new Map(earlierEdits.filter(({ edits }) => edits.length > 0).map((file) => [file.path, file]));
  const isKeptWriting = ({ snapshot, field }: PendingField): boolean => keepsWritingField(snapshot, field);
  const sortedFields = pendingFields.toSorted((a, b) => Number(isKeptWriting(b)) - Number(isKeptWriting(a)));
  for (const [index, pending] of sortedFields.entries()) {
    const { row, field, snapshot, file, build, isSafeToRemove } = pending;
    // For a controller's field, the row's reason is about deleting the line, which is not what is done here.
    const knownReason = isKeptWriting(pending) ? `set by ${formatOwnerNames(snapshot, field.managers)}` : row.reason;
    const unit = index < maxFieldSearches ? await findUnitToEdit({ context, file, build }, snapshot) : undefined;
    const editedTexts = listEditedTexts([...filesByPath.values()]);
    const reason =
      index < maxFieldSearches ? "its deployer's files cannot be rendered" : `only ${maxFieldSearches} such fields are tried at a time`;
    const result = unit
      ? await leaveFieldToOwner(unit, snapshot, field, new Map([...collectUnrenderedTexts(context, unit), ...editedTexts]))
      : { reason };
    if ("reason" in result) {
      rowsById.set(row.id, { ...row, state: "locked", reason: `${knownReason}; ${result.reason}` });
      continue;
    }
    const { instruction, drawback, command, texts, textsBefore, keepsField } = result;
    const isSafe = (isSafeToRemove || isKeptWriting(pending)) && drawback === undefined && !(command && skipsCommands);
    const isTicked = ticked?.includes(row.id) ?? isSafe;
    rowsById.set(row.id, {
      ...row,
      state: isTicked ? "ticked" : "unticked",
      reason: [knownReason, drawback, `edit: ${instruction}`].filter(Boolean).join("; "),
      instruction,
      command,
      lack: keepsField ? undefined : row.lack,
    });
    for (const [path, text] of isTicked ? texts : [])
      filesByPath.set(path, toFileEdits(context, path, filesByPath.get(path)?.text ?? textsBefore.get(path) ?? "", text));
  }
  return { rowsById, files: [...filesByPath.values()] };
}
