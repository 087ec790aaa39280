/** "Remove Fields I Don't Own" between the language server and our client. */
import type { PreviewParams, TextPosition } from "../messages.ts";
import type { RequestType } from "./request.ts";

/** Opens the diff. Its argument is an UnownedScope; without one it covers the active file. */
export const removeUnownedCommand = "fieldOwnership.removeUnownedFields";

export interface UnownedScope {
  readonly uri: string;
  /** A position in the object to fix; absent for all objects of the file. */
  readonly position?: TextPosition;
}

export interface UnownedParams extends UnownedScope {
  /** The ids of the fields to remove. Absent: those that are safe. */
  readonly ticked?: readonly string[];
}

export interface UnownedRow {
  readonly id: string;
  /** The object's display name, such as "Deployment shop/web". */
  readonly object: string;
  readonly name: string;
  readonly cause: "serverSet" | "default" | "otherManager" | "noManager";
  readonly state: "ticked" | "unticked" | "locked";
  readonly reason: string;
}

export interface UnownedPreview extends PreviewParams {
  /** What a new cluster would lack without the ticked fields. */
  readonly summary: string;
  readonly fields: readonly UnownedRow[];
}

export const unownedFieldsRequest: RequestType<UnownedParams, UnownedPreview | { readonly problem: string }> = {
  method: "fieldOwnership/unownedFields",
};
