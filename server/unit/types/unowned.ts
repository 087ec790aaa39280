import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import type { Range, TextEdit } from "../../../shared/manifest/model.ts";
import type { AdvisedCommand } from "../../../shared/ownership/finding.ts";
import type { ResolutionRow, UnitChoice, UnownedFieldRow, VerdictAfterEdits } from "../../../shared/protocol/fixes.ts";

export interface RemoveUnownedFieldsOptions {
  /** An offset in the object to clean up. Absent: all objects of the file, or of its overlay or release. */
  readonly offset?: number | undefined;
  /** The ID of the unit to fix, if the file belongs to several. */
  readonly unit?: string | undefined;
  /** The IDs of the fields and resolutions that the user selected. If absent, all that are safe are selected. */
  readonly ticked?: readonly string[] | undefined;
  /** Plans only what deleting lines of this file achieves. For requests that editors send as the cursor moves. */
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

/** What "Remove Fields I Don't Own" does to a plain file, an overlay or a release. */
export interface UnitRemoval {
  readonly isExportedLiveObject: boolean;
  /** Why the owners of some objects are not known, one sentence each. */
  readonly problems: readonly string[];
  readonly fields: readonly LocatedUnownedField[];
  readonly resolutions: readonly ResolutionRow[];
  readonly files: readonly FileEdits[];
  /** Absent if the edits were not simulated. */
  readonly verdict?: VerdictAfterEdits;
  /** See `UnownedFieldsPreview.verdictNow`. */
  readonly verdictNow?: string;
}

/** The removal as seen from an open file. */
export interface UnownedFieldRemoval extends Omit<UnitRemoval, "files"> {
  /** The ID of the unit that is fixed. */
  readonly unit: string;
  /** The name of that unit; undefined for a plain manifest. */
  readonly unitName: string | undefined;
  /** Set if nothing is planned, because the user must first choose among these units. */
  readonly choices?: readonly UnitChoice[];
  /** The edits that remove the ticked fields, in text order. */
  readonly edits: readonly TextEdit[];
  /** The edits of other files that belong to them. */
  readonly furtherFiles?: readonly FileEdits[];
  /** The command to run before the next apply, if a ticked field needs one. It includes those that earlier edits still need. */
  readonly copies?: string;
  readonly version: number;
}

export interface LocatedUnownedField extends UnownedFieldRow {
  readonly path: FieldPath;
  /** The file that sets the field, and the field's range in it. */
  readonly file: string;
  readonly range: Range;
  /** What the object would lack if it were created on a new cluster without this field. */
  readonly lack: string | undefined;
  /** The edit that removes the field, as an instruction, if it is more than deleting the line. */
  readonly instruction?: string;
  /** The command to run before the first apply without this field. */
  readonly command?: AdvisedCommand | undefined;
}
