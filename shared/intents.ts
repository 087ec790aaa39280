/**
 * The ways in which a user can resolve a dispute with another manager over a field. The editor and the command line use
 * the same words for them.
 */

export const intents = ["keep-mine", "take-theirs", "merge", "leave", "take-over"] as const;

export type Intent = (typeof intents)[number];

const labelsByIntent: Readonly<Record<Intent, string>> = {
  "keep-mine": "Keep mine",
  "take-theirs": "Take theirs",
  merge: "Merge",
  leave: "Leave it to them",
  "take-over": "Take over",
};

export function labelIntent(intent: Intent): string {
  return labelsByIntent[intent];
}

/** The resolutions that the editor offers for a field. */
export interface FieldResolutions {
  /** Identifies the field within one apply, across edits of its files. */
  readonly id: string;
  /**
   * What the apply does to the field if it succeeds, such as "overwrite their 5". The text completes "Apply will …" or
   * "Apply won't …".
   */
  readonly applyEffect?: string | undefined;
  /** The recommended one first. */
  readonly offers: readonly Offer[];
}

export interface Offer {
  readonly intent: Intent;
  /** The intent's label followed by its action, without command-line flags: "Take theirs: set replicas to 5". */
  readonly title: string;
  /**
   * A few words that are shown after the intent's label: the resulting value ("5") or the action ("stop setting it").
   * The text is already sanitized.
   */
  readonly hint: string;
  /**
   * What the offer does, without the field's name: "Copies the live 5 into your files". It is shown where the field is
   * already named. The text is already sanitized.
   */
  readonly effect: string;
  readonly isRecommended: boolean;
  /** False if it only edits files, and can be carried out with one click. */
  readonly needsReview: boolean;
}

/** The text of a lens or a link: "Keep mine (3)…". The ellipsis says that a click opens the review. */
export function formatOfferLabel({ intent, hint, isRecommended, needsReview }: Offer): string {
  return `${labelIntent(intent)} (${hint}${isRecommended ? ", recommended" : ""})${needsReview ? "…" : ""}`;
}

/** The text of a menu's row, which has room for the whole title. */
export function formatOfferTitle({ title, isRecommended, needsReview }: Offer): string {
  return `${title}${needsReview ? "…" : ""}${isRecommended ? " (recommended)" : ""}`;
}
