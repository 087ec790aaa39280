/** Builds the commands for the resolutions of a contested field, which its lens, its hover and its quick fixes run. */

import type { Command } from "vscode-languageserver";
import { formatOfferLabel, type Offer } from "../../../shared/intents.ts";
import {
  compareFieldCommand,
  type FieldParams,
  type ResolveFieldParams,
  type ReviewScope,
  resolveFieldCommand,
  reviewCommand,
} from "../../../shared/protocol/review.ts";
import { type ContestedFields, type ContestedFinding, toFocus } from "./contestedFields.ts";

export function toOfferCommand(uri: string, finding: ContestedFinding, offer: Offer): Command {
  const params: ResolveFieldParams = { uri, ...toFocus(finding), intent: offer.intent };
  return { title: formatOfferLabel(offer), tooltip: offer.effect, command: resolveFieldCommand, arguments: [params] };
}

/**
 * The command of a lens or a link. Unlike a quick fix's title, its label does not say that the user's edit is dropped,
 * so such a choice opens the review, which does.
 */
export function toChoiceCommand(uri: string, finding: ContestedFinding, offer: Offer): Command {
  if (!offer.dropsEdit) return toOfferCommand(uri, finding, offer);
  const scope: ReviewScope = { uri, focus: toFocus(finding), choices: { [finding.contested.id]: offer.intent } };
  const title = formatOfferLabel({ ...offer, needsReview: true });
  return { title, tooltip: offer.effect, command: reviewCommand, arguments: [scope] };
}

/** The choices of a lens or a hover. One without any step is left out, since it would seem to be needed. */
export function listChoices(finding: ContestedFinding, fields: ContestedFields): readonly Offer[] {
  return fields.getOffers(finding).filter(({ isNoOp }) => !isNoOp);
}

export function listChoiceCommands(
  uri: string,
  finding: ContestedFinding,
  fields: ContestedFields,
): readonly Command[] {
  return listChoices(finding, fields).map((offer) => toChoiceCommand(uri, finding, offer));
}

export function toCompareCommand(uri: string, finding: ContestedFinding): Command {
  const params: FieldParams = { uri, ...toFocus(finding) };
  const title = finding.hasHiddenDifference ? "Show hidden value" : "Compare";
  return { title, tooltip: "Show theirs beside mine", command: compareFieldCommand, arguments: [params] };
}

/** Several fields of one line share one command, which opens the review. */
export function toSharedCommand(uri: string, findings: readonly ContestedFinding[]): Command {
  const [first] = findings;
  const isOneUnit = first !== undefined && findings.every(({ unitName }) => unitName === first.unitName);
  const scope: ReviewScope = isOneUnit ? { uri, focus: toFocus(first) } : { uri };
  return { title: `Choose for ${findings.length} fields…`, command: reviewCommand, arguments: [scope] };
}

/** All commands for the contested fields at one place. */
export function listHoverCommands(
  uri: string,
  findings: readonly ContestedFinding[],
  fields: ContestedFields,
): readonly Command[] {
  const [finding] = findings;
  if (finding === undefined) return [];
  if (findings.length > 1) return [toSharedCommand(uri, findings)];
  return [...listChoiceCommands(uri, finding, fields), toCompareCommand(uri, finding)];
}
