/**
 * Builds the labels and commands for the resolutions that are offered for a contested field. The field's lens, hover
 * and quick fixes all use the same labels in the same order.
 */

import type { CodeLens, Command } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { formatOfferLabel, type Offer } from "../../../shared/intents.ts";
import { composeFindingMessage } from "../../../shared/ownership/model/finding.ts";
import {
  compareFieldCommand,
  type FieldParams,
  type ResolveFieldParams,
  type ReviewScope,
  resolveFieldCommand,
  reviewCommand,
} from "../../../shared/protocol/review.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { escapeTitle } from "./codeLenses.ts";
import { type ContestedFields, type ContestedFinding, toFocus } from "./contestedFields.ts";

/** The lenses are limited, because each takes a line of the editor. The review lists all fields. */
const maxLensLines = 50;

export function toOfferCommand(uri: string, finding: ContestedFinding, offer: Offer): Command {
  const params: ResolveFieldParams = { uri, ...toFocus(finding), intent: offer.intent };
  return {
    title: escapeTitle(formatOfferLabel(offer)),
    tooltip: offer.effect,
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

/**
 * Builds one row of lenses for each line that has contested fields. A finding gets no lens if it is only informational
 * and the apply does not change its field. The hover and the quick fixes still offer its resolutions.
 */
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
    const commands = listLineCommands(document.uri, lineFindings, fields);
    const outcome = lineFindings.length === 1 ? toOutcomeCommand(document.uri, lineFindings[0]) : undefined;
    return (outcome === undefined ? commands : [outcome, ...commands]).map((command) => ({
      range: { start: position, end: position },
      command,
    }));
  });
}

/**
 * Builds the first item of a field's lens: what an apply would do now. The object's own lens is often scrolled out of
 * view. Only the object's lens has the error icon, so that a failure is marked once.
 */
function toOutcomeCommand(uri: string, finding: ContestedFinding): Command | undefined {
  const outcome = describeOutcome(finding);
  if (outcome === undefined) return undefined;
  const scope: ReviewScope = { uri, focus: toFocus(finding) };
  return { title: escapeTitle(outcome), tooltip: "Review the choices", command: reviewCommand, arguments: [scope] };
}

function describeOutcome({
  verdict,
  severity,
  isDeferred,
  operation,
  contested,
}: ContestedFinding): string | undefined {
  const apply = `${isDeferred ? "a later" : "the"} ${(operation ?? "Apply").toLowerCase()}`;
  const blocks = severity === "error" ? "Blocks" : "May block";
  switch (verdict) {
    case "fails":
    case "failsEvenForced":
      return `${blocks} ${apply}`;
    case "failsServerSide":
      return `${blocks} a server-side apply`;
    case "failsIf":
    case "mayFail":
    case "possiblyFails":
      return `May block ${apply}`;
    case "changes":
    case "changesRepeatedly":
    case "possiblyChanges":
    case "keeps":
      return (
        contested.applyEffect &&
        composeFindingMessage({ verdict, operation, detail: contested.applyEffect, ...(isDeferred && { isDeferred }) })
      );
    case "losesData":
      return "Loses data";
    case "mayLoseData":
      return "May lose data";
    case "reverted":
      return "Your value won't last";
    case "unsettled":
      return "May stay out of sync";
    default:
      return undefined;
  }
}
