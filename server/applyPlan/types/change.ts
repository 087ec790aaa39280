/** The one shape in which edits travel to the command line and the editor. */

import type { TextEdit } from "../../../shared/manifest/model.ts";
import type { SourceRedactor } from "../../../shared/masking/sourceValues.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import type { ApplyOption } from "../../checks/resolutions/public.ts";

/** The edits of one file. */
export interface FileEdits {
  readonly path: string;
  /** Set if the file is known to be open. */
  readonly uri?: string | undefined;
  /** The text that `edits` apply to. It is not redacted, so print it only through `printFileRewrite`. */
  readonly text: string;
  readonly edits: readonly TextEdit[];
  /** Each hides what one plan hides. `hidePlan` sets them. */
  readonly redactors?: readonly SourceRedactor[];
  /** Set if the editor must first create the file: empty, or by renaming another. */
  readonly creation?: { readonly renamedFrom: string | undefined };
}

/** What is done before an apply, and its options. */
export interface Change {
  readonly files: readonly FileEdits[];
  /** The IDs of the objects that the edits are meant for. The caller has simulated these. */
  readonly targetIds: ReadonlySet<string>;
  /** The commands to run before the apply, keyed by the ID of the object that they change. */
  readonly commands: ReadonlyMap<string, readonly AdvisedCommand[]>;
  readonly options: readonly ApplyOption[];
}

declare const approval: unique symbol;

/** Edits that the judge has approved together. Only these can be written, and only `judge/approve.ts` makes them. */
export type Approved = readonly FileEdits[] & { readonly [approval]: true };

/**
 * How much the user sees of an edit before it is written. It selects the column of the table in `judge/policy.ts`.
 * - `silent`: nothing. A fix on save, and what the removal of unowned fields picks by itself.
 * - `unasked`: a diff afterwards. Fix all, `fix` and `fix --keep-live`.
 * - `recommended`: all steps, but they may accept them unread, as with `resolve --yes`.
 * - `quickFix`: one line, on which they click. That includes the tick of a removal.
 * - `chosen`: all steps, and they choose this edit. `--choose`, a question of `resolve`, and the review.
 */
export type EditPolicy = "silent" | "unasked" | "recommended" | "quickFix" | "chosen";
