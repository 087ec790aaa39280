/**
 * The table of an apply's deletions has a row for each object that was deployed and is no longer rendered. The rows of
 * an inventory come from `analysis/deletionTable.ts`, and those of a base revision from `repositoryPlan`.
 */

import type { NotCheckedReason } from "../../desiredState/deployers/public.ts";
import type { PlannedObject } from "./plannedObject.ts";

/** What becomes of the object of a row. */
export type DeletionOutcome =
  /** `condition` is a sentence on why the deletion is only possible, such as a race. */
  | { readonly kind: "deleted"; readonly condition: string | undefined }
  | { readonly kind: "kept"; readonly reason: string }
  /** Another unit has the object now, or the same release has it as a hook. */
  | { readonly kind: "moved" }
  | ({ readonly kind: "unknown" } & DeletionDoubt);

/** Why it is not known whether an object stays. */
export interface DeletionDoubt {
  readonly gap: NotCheckedReason;
  /** A sentence for the finding, such as "It stays only if a stored value keeps it". */
  readonly condition: string;
  /** Whether the object's absence is itself a sign of a change, even if the apply changes no other object. */
  readonly isSignOfChange: boolean;
}

/** An object with data whose outcome is unknown. `planned` is its entry, should the plan report it. */
export interface UnknownDeletion extends Pick<DeletionDoubt, "isSignOfChange"> {
  readonly planned: PlannedObject;
}
