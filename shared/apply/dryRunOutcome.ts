/** A dry run's request, and the API server's answer. */

import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { Value } from "../fieldpath/value.ts";

/** A PATCH with `dryRun=All`. */
export interface DryRunRequest {
  /** The complete object to apply, or the patch. */
  readonly object: Value;
  /** Absent for a server-side apply. */
  readonly patchType?: "strategic-merge" | "merge";
  readonly dropsUnknownFields?: true;
  readonly manager: string;
  readonly force: boolean;
  /** True if no live object exists, so that the apply would create it. */
  readonly createsObject: boolean;
}

/** What the server answered to the dry run of an apply. */
export type DryRunOutcome =
  /** The object as it would be stored. */
  { readonly kind: "accepted"; readonly object: Value; readonly warnings?: readonly string[] } | DryRunRefusal;

export interface DryRunRefusal {
  readonly kind: "refused";
  readonly code: number;
  readonly message: string;
  /** For a conflict, the fields and their managers as the server reports them. */
  readonly causes: readonly StatusCause[];
  /**
   * Absent if the server itself finds fault with the object. `policy`: a webhook or an admission policy denied it.
   * `unanswered`: a webhook or the storage failed or timed out. `sideEffects`: a webhook takes no dry runs.
   */
  readonly origin?: "policy" | "unanswered" | "sideEffects" | "permission" | "missingObject";
}

/** A dry run that the server answered, with Secret values masked. */
export interface DryRunFacts {
  readonly request: DryRunRequest;
  readonly outcome: DryRunOutcome;
  /** The fields whose sent values admission changed. */
  readonly changedPaths: readonly FieldPath[];
}

/** One entry of `details.causes` in the server's error response. */
export interface StatusCause {
  readonly message: string;
  readonly field: string;
}
