import type { Range, TextEdit } from "../../shared/manifest/model.ts";
import type { UnownedFieldRow } from "../../shared/protocol/fixes.ts";

export interface RemoveUnownedFieldsOptions {
  /** An offset in the object to clean up. Absent: all objects of the file. */
  readonly offset?: number | undefined;
  /** The IDs of the fields that the user selected for removal. If absent, all fields that are safe to remove are selected. */
  readonly ticked?: readonly string[] | undefined;
}

/** What "Remove Fields I Don't Own" does to one file. */
export interface UnownedFieldRemoval {
  readonly isExportedLiveObject: boolean;
  readonly fields: readonly LocatedUnownedField[];
  /** The edits that remove the ticked fields, in text order. */
  readonly edits: readonly TextEdit[];
  /** Why the owners of some objects are not known, one sentence each. */
  readonly problems: readonly string[];
  readonly version: number;
}

export interface LocatedUnownedField extends UnownedFieldRow {
  readonly range: Range;
  /** What the object would lack if it were created on a new cluster without this field. */
  readonly lack: string | undefined;
}
