import type { Range, TextEdit } from "../../../shared/manifest/model.ts";
import type { AdvisedCommand } from "../../../shared/ownership/finding.ts";
import type { UnownedFieldRow } from "../../../shared/protocol/fixes.ts";

export interface RemoveUnownedFieldsOptions {
  /** An offset in the object to clean up. Absent: all objects of the file. */
  readonly offset?: number | undefined;
  /** The IDs of the fields that the user selected for removal. If absent, all fields that are safe to remove are selected. */
  readonly ticked?: readonly string[] | undefined;
  /** Leaves the fields unticked whose edit can only be found by rendering. For requests that editors send as the cursor moves. */
  readonly skipsRendering?: boolean;
  /** Leaves the fields unticked that need a command, for an editor that cannot copy one. */
  readonly skipsCommands?: boolean;
  /** Leaves the fields unticked that a person added in the cluster, for an edit that is made without a review. */
  readonly keepsManualEdits?: boolean;
}

/** The edits of one file. `uri` is set if the file is open. */
export interface FileEdits {
  readonly path: string;
  readonly uri: string | undefined;
  /** The text that `edits` apply to. */
  readonly text: string;
  readonly edits: readonly TextEdit[];
}

/** What "Remove Fields I Don't Own" does to one file. */
export interface UnownedFieldRemoval {
  readonly isExportedLiveObject: boolean;
  readonly fields: readonly LocatedUnownedField[];
  /** The edits that remove the ticked fields, in text order. */
  readonly edits: readonly TextEdit[];
  /** The edits of other files that belong to them. */
  readonly furtherFiles?: readonly FileEdits[];
  /** The command to run before the next apply, if a ticked field needs one. It includes those that earlier edits still need. */
  readonly copies?: string;
  /** Why the owners of some objects are not known, one sentence each. */
  readonly problems: readonly string[];
  readonly version: number;
}

export interface LocatedUnownedField extends UnownedFieldRow {
  readonly range: Range;
  /** What the object would lack if it were created on a new cluster without this field. */
  readonly lack: string | undefined;
  /** The edit that removes the field, as an instruction, if it is more than deleting the line. */
  readonly instruction?: string;
  /** The command to run before the first apply without this field. */
  readonly command?: AdvisedCommand | undefined;
}
