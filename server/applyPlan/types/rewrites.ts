/** The edits of source files that a plan proposes. */

import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { DifferingField } from "../../../shared/ownership/prediction/fields/valueDifferences.ts";
import type { VerdictAfterEdits } from "../../../shared/protocol/review.ts";
import type { Approved } from "./change.ts";
import type { UnitRemoval } from "./review.ts";

/** Which command rewrites the files: `preferred` is "Fix all", and `unowned` is "Remove Fields I Don't Own". */
export type RewriteKind = "preferred" | "unowned" | KeepLiveRewrite;

/** Asks to write live values into the files: the fields at `keepLivePaths`, or if it is empty, the manual edits. */
export interface KeepLiveRewrite {
  readonly keepLivePaths: readonly string[];
}

/**
 * The outcome of `fix --keep-live` for one live value. Only a `kept` value is written to the files. A `mentioned` field
 * is only reported, since it is not known whether the user wants to keep its value.
 */
export interface KeepLiveOutcome {
  readonly state: "kept" | "refused" | "mentioned";
  /** The field and its object. */
  readonly subject: string;
  readonly detail: string;
  readonly warnings: readonly string[];
  /** The field's value in the file, and the live one that replaces it. Not for output. */
  readonly edit?: DifferingField;
}

/** What `fix` does to one plain file or rendered unit. */
export interface Rewrite {
  readonly files: Approved;
  readonly resolved?: readonly Finding[];
  /** What the apply does after the edits, by a simulation. `file` is set for a plain manifest, whose verdict names no unit. */
  readonly verdict?: VerdictAfterEdits | undefined;
  readonly file?: string | undefined;
  /** Remarks on the safe fixes of a file, such as why they are left out. */
  readonly notes?: readonly { readonly file: string; readonly text: string }[];
  /** The result of a `KeepLiveRewrite`. `matchedPaths` are the entries of `keepLivePaths` that matched a field. */
  readonly keptLive?: { readonly outcomes: readonly KeepLiveOutcome[]; readonly matchedPaths: readonly string[] };
  /** For the removal of unowned fields. `file` is set for a plain manifest, whose verdict names no unit. */
  readonly unowned?: UnitRemoval & {
    readonly file: string | undefined;
    /** Whether the file is an export that was cleaned from its own managedFields. */
    readonly usesOwnManagedFields: boolean;
  };
}
