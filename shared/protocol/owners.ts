/** Messages for the field managers that are shown beside the lines of a manifest. */
import type { RequestType } from "../messages.ts";

export const lineOwnersRequest: RequestType<LineOwnersParams, readonly LineOwners[]> = "fieldOwnership/lineOwners";

export interface LineOwnersParams {
  readonly uri: string;
  /** The requested line range, zero-based and inclusive. */
  readonly firstLine: number;
  readonly lastLine: number;
}

export interface FieldOwners {
  /** Display names of the managers other than the one that applies this file. */
  readonly others: readonly string[];
  /** Whether the manager that applies this file owns the field. */
  readonly isOwn: boolean;
  /** The end-of-line note, such as "set by the HPA · live 5". Absent if there are no other managers. */
  readonly note?: string;
  /** Whether another line of the same field has the same note. */
  readonly isRepeated: boolean;
}

export interface LineOwners extends FieldOwners {
  readonly line: number;
}

/** Asks what the cluster has instead, for the contested lines in a range. */
export const liveValuesRequest: RequestType<LineOwnersParams, readonly LiveValue[]> = "fieldOwnership/liveValues";

export interface LiveValue {
  readonly line: number;
  /** The end-of-line note, such as "live: 5". */
  readonly text: string;
  /** Set if the apply succeeds, and overwrites or removes this value. */
  readonly isLost?: true;
}
