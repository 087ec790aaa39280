/** What a user can want for a field that is contested with another manager, in the words that every surface uses. */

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
  /** What the apply does to the field unless it fails, to follow "Apply will" or "won't": "overwrite their 5". */
  readonly applyEffect?: string | undefined;
  /** The recommended one first. */
  readonly offers: readonly Offer[];
}

export interface Offer {
  readonly intent: Intent;
  /** The intent's label and its step, without flags: "Take theirs: set replicas to 5". */
  readonly title: string;
  /** The resulting value or the step, in a few words that follow the label: "5", "stop setting it". Sanitized. */
  readonly hint: string;
  /** What it does, for a place that already names the field: "Copies the live 5 into your files". Sanitized. */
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
