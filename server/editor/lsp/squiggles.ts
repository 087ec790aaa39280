/**
 * Shortens a finding's message for its squiggle. A summary of the offered resolutions replaces the advice that describes
 * them. The notes become related information, which the editor prints below the message in the hover and in the
 * Problems panel.
 *
 * Invariant: each of the finding's `warnings` is in the message.
 */

import { labelIntent, type Offer } from "../../../shared/intents.ts";
import { composeFindingMessage, type Finding } from "../../../shared/ownership/model/finding.ts";

export interface Squiggle {
  readonly message: string;
  /** The notes that are left out of `message`. May be empty. */
  readonly remarks: readonly string[];
}

export function composeSquiggle(finding: Finding, offers: readonly Offer[]): Squiggle {
  const { warnings = [], notes = [] } = finding;
  const hasChoices = finding.isFromResolutions === true && offers.length > 0;
  const adviceWarnings = warnings.filter((warning) => !notes.includes(warning));
  const message = composeFindingMessage({
    ...finding,
    advice: hasChoices ? [...adviceWarnings, summarizeOffers(offers)].join(". ") : finding.advice,
    notes: notes.filter((note) => warnings.includes(note)),
  });
  const otherNotes = notes.filter((note) => !warnings.includes(note));
  return { message, remarks: otherNotes.length === 0 ? [] : [otherNotes.join(". ")] };
}

function summarizeOffers(offers: readonly Offer[]): string {
  const labels = offers.map(({ intent }) => labelIntent(intent).toLowerCase());
  if (offers[0]?.isRecommended) return `Recommended: ${labels[0]}`;
  return labels.length === 1
    ? `Possible: ${labels[0]}`
    : `Choose: ${labels.slice(0, -1).join(", ")} or ${labels.at(-1)}`;
}
