/** The API server's answer to a dry run. */
import type { Value } from "../fieldpath/value.ts";

/** What the server answered to the dry run of an apply. */
export type DryRunOutcome =
  /** The object as it would be stored. */
  | { readonly kind: "accepted"; readonly object: Value; readonly warnings?: readonly string[] }
  /** `causes`: for a conflict, the fields and their managers as the server reports them. */
  | {
      readonly kind: "refused";
      readonly code: number;
      readonly message: string;
      readonly causes: readonly StatusCause[];
    };

/** One entry of `details.causes` in the server's error response. */
export interface StatusCause {
  readonly message: string;
  readonly field: string;
}
