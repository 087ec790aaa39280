/**
 * Shortens a finding's message for its squiggle to one sentence and one recommendation. The rest becomes related
 * information, which the editor prints below the message in the hover and in the Problems panel.
 *
 * Invariant: a warning of harm stays in the message. Advice is dropped only if the offered resolutions replace it.
 */

import { labelIntent, type Offer } from "../../../shared/intents.ts";
import { composeFindingMessage, type Finding } from "../../../shared/ownership/model/finding.ts";
import { splitSentences } from "../../../shared/util/sentences.ts";

export interface Squiggle {
  readonly message: string;
  /** The text that is left out of `message`: the remaining detail, the remaining advice and the notes. May be empty. */
  readonly remarks: readonly string[];
}

const warningPattern =
  /^(?:Data loss|Don't|Do not|No command is offered|That resets)|\b(?:deletes|disappears|cuts|lost)\b/;

export function composeSquiggle(finding: Finding, offers: readonly Offer[]): Squiggle {
  const [statement = "", ...explanation] = splitSentences(finding.detail);
  const advice = splitSentences(finding.advice ?? "");
  const notes = finding.notes ?? [];
  // If the advice only describes the offered resolutions, show a summary of the offers instead. The review dialog
  // repeats the advice's warnings before the user takes any step.
  const hasChoices = finding.isFromResolutions === true && offers.length > 0;
  const recommendation = advice.find((sentence) => !isWarning(sentence));
  const shownAdvice = hasChoices
    ? [summarizeOffers(offers)]
    : advice.filter((sentence) => sentence === recommendation || isWarning(sentence));
  const otherAdvice = advice.filter((sentence) => (hasChoices ? isWarning(sentence) : !shownAdvice.includes(sentence)));
  const message = composeFindingMessage({
    ...finding,
    detail: [statement, ...explanation.filter(isWarning)].join(". "),
    advice: shownAdvice.length === 0 ? undefined : shownAdvice.join(". "),
    notes: notes.filter(isWarning),
  });
  const remarks = [withoutWarnings(explanation), otherAdvice, withoutWarnings(notes)];
  return { message, remarks: remarks.filter(({ length }) => length > 0).map((sentences) => sentences.join(". ")) };
}

function isWarning(sentence: string): boolean {
  return warningPattern.test(sentence);
}

function withoutWarnings(sentences: readonly string[]): readonly string[] {
  return sentences.filter((sentence) => !isWarning(sentence));
}

function summarizeOffers(offers: readonly Offer[]): string {
  const labels = offers.map(({ intent }) => labelIntent(intent).toLowerCase());
  if (offers[0]?.isRecommended) return `Recommended: ${labels[0]}`;
  return labels.length === 1
    ? `Possible: ${labels[0]}`
    : `Choose: ${labels.slice(0, -1).join(", ")} or ${labels.at(-1)}`;
}
