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

/** The name of `leave` where it takes the field out of the files. */
export const removalLabel = "Remove";

/** The other name of `leave` on the command line, where it is a removal. JSON has only `leave`. */
export const removalChoice = "remove";

/** The one name of a choice, for every lens, link, menu, review and question. */
export function labelChoice({ intent, isRemoval }: Pick<Offer, "intent" | "isRemoval">): string {
  return isRemoval ? removalLabel : labelIntent(intent);
}

/** A contested field with its offers. */
export interface FieldOffers {
  /** Identifies the field within one apply, across edits of its files. */
  readonly id: string;
  /** The other managers' short names, such as "kubectl edit". The text is already sanitized. */
  readonly others: string;
  /** False if the files lack the field, so that its finding stands at a parent. */
  readonly hasValueInFile: boolean;
  /** Whether the file has all of their changes, so that only a forced apply is left. */
  readonly isMerged: boolean;
  /** The unit that deploys this Helm release now, such as "Application shop". No choice lasts against it. Sanitized. */
  readonly adopterName?: string | undefined;
  /**
   * What the apply does to the field if it succeeds, such as "overwrite a change by kubectl edit". The text completes
   * "Apply will …" or "Apply won't …".
   */
  readonly applyEffect?: string | undefined;
  /** Set if the deployer has that effect by itself. It holds only for a finding that says that the field changes. */
  readonly reversion?: Reversion | undefined;
  /** In the order of `orderIntents`. */
  readonly offers: readonly Offer[];
  /** Why the field cannot be removed: "a container needs one". Sanitized. */
  readonly removalObstacle?: string | undefined;
  /** Set if the removal was tried as the way to leave the field, so `removalObstacle` is why `leave` failed. */
  readonly hasRemovalFailed?: true;
}

export interface Reversion {
  readonly tool: string;
  /** Such as "Flux reverts this within 10 minutes". */
  readonly text: string;
}

/** A proposal in the words of a lens, a hover link or a menu. It is withdrawn if its trial fails. */
export interface Offer {
  readonly intent: Intent;
  /** The intent's label followed by its action, without command-line flags: "Take theirs: set replicas to 5". */
  readonly title: string;
  /**
   * What the offer does, without the field's name: "Copies the live 5 into your files". It is shown where the field is
   * already named. The text is already sanitized.
   */
  readonly effect: string;
  readonly isRecommended: boolean;
  /** Whether it discards an edit that the user made to the field. */
  readonly dropsEdit: boolean;
  /** Set if it takes the field out of the files. */
  readonly isRemoval?: true | undefined;
  /** Set if "Remove all fields I don't own" starts with this choice made. */
  readonly startsTicked?: true | undefined;
  /** Whether it has no step at all, as Keep mine where the apply overwrites the field anyway. */
  readonly isNoOp: boolean;
  /** False if it only edits files, and can be carried out with one click. */
  readonly needsReview: boolean;
}

/** Enter takes a menu's first row, so the choices that keep the live value come before those that lose it. */
const choiceOrder: readonly Intent[] = ["merge", "take-theirs", "leave", "take-over", "keep-mine"];

/** The one order of every menu, lens, review and advice. */
export function orderIntents(recommended?: Intent): readonly Intent[] {
  return recommended === undefined ? choiceOrder : [...new Set([recommended, ...choiceOrder])];
}

/** The text of a lens or a link: "★ Merge…". The star recommends it, and the ellipsis says that it opens the review. */
export function formatOfferLabel(offer: Offer): string {
  return `${offer.isRecommended ? "★ " : ""}${labelChoice(offer)}${offer.needsReview ? "…" : ""}`;
}

/** The text of a menu's row, which has room for the whole title. */
export function formatOfferTitle({ title, isRecommended, needsReview }: Offer): string {
  return `${title}${needsReview ? "…" : ""}${isRecommended ? " (recommended)" : ""}`;
}
