/**
 * Words the offers of a contested field for its squiggle, lens, hover and quick fixes, with the same labels in the same
 * order.
 */

import type { CodeLens, Command } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { formatOfferLabel, labelIntent, type Offer } from "../../../shared/intents.ts";
import { composeFindingMessage, type Finding } from "../../../shared/ownership/model/finding.ts";
import {
  compareFieldCommand,
  type FieldParams,
  type ResolveFieldParams,
  type ReviewScope,
  resolveFieldCommand,
  reviewCommand,
} from "../../../shared/protocol/review.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { type ContestedFields, type ContestedFinding, toFocus } from "./contestedFields.ts";

/** The lenses are limited, because each takes a line of the editor. The review lists all fields. */
const maxLensLines = 50;

/**
 * Shortens a contested field's message to one sentence and the recommendation. The lens, the hover and the review show
 * the rest.
 */
export function composeSquiggleMessage(finding: Finding, offers: readonly Offer[]): string {
  if (!finding.isFromResolutions || offers.length === 0) return finding.message;
  const labels = offers.map(({ intent }) => labelIntent(intent).toLowerCase());
  const choices = labels.length === 1 ? labels.join() : `${labels.slice(0, -1).join(", ")} or ${labels.at(-1)}`;
  const advice = offers[0]?.isRecommended
    ? `Recommended: ${labels[0]}`
    : `${labels.length === 1 ? "Possible" : "Choose"}: ${choices}`;
  return composeFindingMessage({ ...finding, advice, notes: [] });
}

export function toOfferCommand(uri: string, finding: ContestedFinding, offer: Offer): Command {
  const params: ResolveFieldParams = { uri, ...toFocus(finding), intent: offer.intent };
  return {
    title: formatOfferLabel(offer),
    tooltip: toSanitizedLine(offer.title),
    command: resolveFieldCommand,
    arguments: [params],
  };
}

/** The commands for the contested fields of one line. Several fields share one command, which opens the review. */
export function listLineCommands(
  uri: string,
  findings: readonly ContestedFinding[],
  fields: ContestedFields,
): readonly Command[] {
  const [finding] = findings;
  if (finding === undefined) return [];
  if (findings.length > 1) {
    const isOneUnit = findings.every(({ unitName }) => unitName === finding.unitName);
    const scope: ReviewScope = isOneUnit ? { uri, focus: toFocus(finding) } : { uri };
    return [{ title: `Choose for ${findings.length} contested fields…`, command: reviewCommand, arguments: [scope] }];
  }
  const params: FieldParams = { uri, ...toFocus(finding) };
  return [
    ...fields.getOffers(finding).map((offer) => toOfferCommand(uri, finding, offer)),
    { title: "Compare", tooltip: "Show your value beside theirs", command: compareFieldCommand, arguments: [params] },
  ];
}

/** A note about a field that the apply leaves alone gets no lens: its hover and quick fixes have the offers. */
export function toFieldLenses(
  document: TextDocument,
  findings: readonly ContestedFinding[],
  fields: ContestedFields,
): CodeLens[] {
  const problems = findings.filter(
    ({ severity, verdict }) => severity === "error" || severity === "warning" || verdict === "changes",
  );
  const lines = [...groupBy(problems, ({ range }) => document.positionAt(range.start).line).values()].slice(
    0,
    maxLensLines,
  );
  return lines.flatMap((lineFindings) => {
    const position = document.positionAt(lineFindings[0].range.start);
    return listLineCommands(document.uri, lineFindings, fields).map((command) => ({
      range: { start: position, end: position },
      command,
    }));
  });
}
