import type { Range, TextEdit } from "../../shared/manifest/model.ts";
import type { UnownedRow } from "../../shared/protocol/fixes.ts";

export interface RemoveUnownedFieldsOptions {
  /** An offset in the object to clean up. Absent: all objects of the file. */
  readonly offset?: number | undefined;
  /** The ids of the fields to remove. Absent: those that are safe. */
  readonly ticked?: readonly string[] | undefined;
}

/** What "Remove Fields I Don't Own" does to one file. */
export interface UnownedRemoval {
  readonly isExport: boolean;
  readonly fields: readonly LocatedUnownedField[];
  /** The edits that remove the ticked fields, in text order. */
  readonly edits: readonly TextEdit[];
  /** Why the owners of some objects are not known, one sentence each. */
  readonly problems: readonly string[];
  readonly version: number;
}

export interface LocatedUnownedField extends UnownedRow {
  readonly range: Range;
  /** What a new cluster would lack without the field. */
  readonly lack: string | undefined;
}
