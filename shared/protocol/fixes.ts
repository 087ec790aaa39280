/** Messages between the language server and the client for the "Remove Fields I Don't Own" command. */
import type { PreviewFixesParams, RequestType, TextPosition } from "../messages.ts";

/**
 * The command that opens a diff of the fields to remove. Its optional argument is an `UnownedFieldsScope`; the default is the active file.
 */
export const removeUnownedFieldsCommand = "fieldOwnership.removeUnownedFields";

export interface UnownedFieldsScope {
  readonly uri: string;
  /** A position in the object to fix; absent for all objects of the file, or of the overlay or release that it belongs to. */
  readonly position?: TextPosition;
  /** The id of the unit to fix, if the file belongs to several. */
  readonly unit?: string;
}

export interface UnownedFieldsParams extends UnownedFieldsScope {
  /** The ids of the ticked fields and resolutions. Defaults to those that are safe. */
  readonly ticked?: readonly string[];
}

export interface UnownedFieldRow {
  readonly id: string;
  /** The object's display name, such as "Deployment shop/web". */
  readonly object: string;
  readonly name: string;
  readonly cause: "serverSet" | "default" | "otherManager" | "noManager";
  readonly state: "ticked" | "unticked" | "locked";
  readonly reason: string;
}

/** An edit that resolves a conflict and keeps the field in the file: the live value, or a merge with it. */
export interface ResolutionRow extends Omit<UnownedFieldRow, "cause"> {
  /** The id of the field's row, which may be absent. At most one of a field's removal and resolutions is ticked. */
  readonly fieldId: string;
  /** Such as "Use the live value of tolerations (adds spot)". */
  readonly title: string;
}

/** What the next apply does once the ticked edits are written. */
export interface VerdictAfterEdits {
  readonly outcome: "succeeds" | "losesData" | "fails" | "notChecked";
  /** A sentence without a final period. */
  readonly text: string;
}

export interface UnownedFieldsPreview extends PreviewFixesParams {
  /** The id of the unit that the preview is for, to be sent with further requests. */
  readonly unit: string;
  readonly verdict: VerdictAfterEdits;
  /** What an apply does without the edits, as a sentence without a final period. Absent if no edit is ticked. */
  readonly verdictNow?: string;
  /** Describes what the objects would lack on a new cluster if the selected fields were removed. */
  readonly summary: string;
  readonly fields: readonly UnownedFieldRow[];
  readonly resolutions: readonly ResolutionRow[];
}

/** One of several units of a file that have something to fix. */
export interface UnitChoice {
  readonly unit: string;
  readonly name: string;
  /** Such as "replicas and tolerations". */
  readonly description: string;
}

/** An answer with `choices` is a question: the request is sent again with the chosen `unit`. */
export type UnownedFieldsAnswer = UnownedFieldsPreview | { readonly problem: string; readonly choices?: readonly UnitChoice[] };

export const unownedFieldsRequest: RequestType<UnownedFieldsParams, UnownedFieldsAnswer> = "fieldOwnership/unownedFields";
