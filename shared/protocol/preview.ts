/**
 * Messages for the Preview Apply command, which shows diffs between live objects and their predicted state after the
 * apply.
 */

import type { Offer } from "../intents.ts";
import type { LiveObjectUnavailable, RequestType, TextPosition, TextRange } from "../messages.ts";
import type { ReviewFocus } from "./review.ts";

/**
 * The Preview Apply command. Its optional argument is a `PreviewTarget`; the default is the apply unit of the active
 * editor.
 */
export const previewApplyCommand = "fieldOwnership.previewApply";

export interface PreviewTarget {
  /** A source file. While it is open, the preview follows its edits and the cluster. */
  readonly uri: string;
  /** The id of one unit; absent for all units of the file. */
  readonly unit?: string;
  /** The id of the object to preview; absent to preview all objects that change. */
  readonly object?: string;
}

export const previewApplyRequest: RequestType<PreviewApplyParams, ApplyPreview | LiveObjectUnavailable> =
  "fieldOwnership/preview";

export interface PreviewApplyParams extends PreviewTarget {
  /** Selects the object by its position in the file. */
  readonly position?: TextPosition;
  /** Ids of the diffs on screen. They stay in the preview even if they no longer show a change. */
  readonly shown?: readonly string[];
}

export interface ApplyPreview {
  readonly title: string;
  readonly target: PreviewTarget;
  /** One diff per object; never empty. */
  readonly diffs: readonly ObjectDiff[];
}

export interface ObjectDiff {
  readonly id: string;
  /** The object's kind and name, such as "Deployment storefront". */
  readonly title: string;
  readonly before: string;
  readonly after: string;
  readonly problems?: readonly PreviewProblem[];
}

/** A conflict, or another error or warning. */
export interface PreviewProblem {
  readonly id: string;
  /**
   * The zero-based line of the problem's comment in the diff's `after` text. The affected field follows the comment.
   */
  readonly line: number;
  readonly message: string;
  readonly source: FileLocation;
  /**
   * Set if the problem is about a field that another manager also sets. Choosing one of the `offers` opens the review
   * at that field.
   */
  readonly contested?: ReviewFocus & { readonly offers: readonly Offer[] };
}

export interface FileLocation {
  readonly uri: string;
  readonly range: TextRange;
}
