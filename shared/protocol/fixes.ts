/** Messages between the language server and the client for the "Remove Fields I Don't Own" command. */
import type { PreviewFixesParams, RequestType, TextPosition } from "../messages.ts";

/**
 * The command that opens a diff of the fields to remove. Its optional argument is an `UnownedFieldsScope`; the default is the active file.
 */
export const removeUnownedFieldsCommand = "fieldOwnership.removeUnownedFields";

export interface UnownedFieldsScope {
  readonly uri: string;
  /** A position in the object to fix; absent for all objects of the file. */
  readonly position?: TextPosition;
}

export interface UnownedFieldsParams extends UnownedFieldsScope {
  /** The ids of the fields to remove. Defaults to the fields that are safe to remove. */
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

export interface UnownedFieldsPreview extends PreviewFixesParams {
  /** Describes what the objects would lack on a new cluster if the selected fields were removed. */
  readonly summary: string;
  readonly fields: readonly UnownedFieldRow[];
}

export const unownedFieldsRequest: RequestType<UnownedFieldsParams, UnownedFieldsPreview | { readonly problem: string }> =
  "fieldOwnership/unownedFields";
