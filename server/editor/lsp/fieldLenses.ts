/**
 * Builds the row of lenses above a contested field: the other manager, and then the choices in a fixed order. A decided
 * conflict shows the decision, and the command that is left.
 */

import type { Command } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import type { Offer } from "../../../shared/intents.ts";
import {
  composeFindingHeadline,
  composeFindingMessage,
  verdictsOfFailures,
} from "../../../shared/ownership/model/finding.ts";
import { formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import { copyApplyCommand, type ReviewScope, reviewCommand } from "../../../shared/protocol/review.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatList, lowerFirst, toSanitizedLine } from "../../../shared/util/text.ts";
import { needsDecision } from "../../applyPlan/queries/public.ts";
import { escapeTitle } from "./codeLenses.ts";
import { type ContestedFields, type ContestedFinding, toFocus } from "./contestedFields.ts";
import { type LensCommand, type LensRow, measureRow } from "./lensRows.ts";
import { listChoices, toChoiceCommand, toCompareCommand, toSharedCommand } from "./offers.ts";

/** The lenses are limited, because each takes a line of the editor. The review lists all fields. */
const maxRows = 50;
/** A longer row runs off an editor that has half of a laptop's screen. */
const maxRowLength = 78;

/**
 * Builds one row for each line that has contested fields. A finding gets none if it is only informational and the apply
 * does not change its field. `forcedApply` is set if all conflicts of the apply are decided.
 */
export function listFieldRows(
  document: TextDocument,
  findings: readonly ContestedFinding[],
  fields: ContestedFields,
  forcedApply: Command | undefined,
): readonly LensRow[] {
  const problems = findings.filter(needsDecision);
  const lines = [...groupBy(problems, ({ range }) => document.positionAt(range.start).line).values()];
  return lines.slice(0, maxRows).map((lineFindings) => ({
    position: document.positionAt(lineFindings[0].range.start),
    commands: lineFindings.every(({ contested }) => contested.isMerged)
      ? listDecisionCommands(document.uri, lineFindings[0], forcedApply)
      : listOpenCommands(document.uri, lineFindings, fields),
  }));
}

/** The command that copies the forced apply. `merged` is one of that apply's conflicts, all of which are merged. */
export function toForcedApplyCommand(uri: string, merged: ContestedFinding): Command {
  const scope: ReviewScope = { uri, focus: toFocus(merged) };
  return { title: "Copy the forced apply", command: copyApplyCommand, arguments: [scope] };
}

/** Force overwrites every conflict of an apply, so it is mentioned only once they are all decided. */
function listDecisionCommands(
  uri: string,
  finding: ContestedFinding,
  forcedApply: Command | undefined,
): readonly LensCommand[] {
  const scope: ReviewScope = { uri, focus: toFocus(finding) };
  const review = { tooltip: "Review the choices", command: reviewCommand, arguments: [scope] };
  const decision = escapeTitle(`Merged with ${finding.contested.others}${nameFieldsWithoutLine([finding])}`);
  if (forcedApply === undefined)
    return [
      { title: decision, ...review },
      { title: "Resolve the other conflicts…", ...review },
    ];
  const title = `Fails until forced · ${decision}`;
  return [
    { icon: "error", title, ...review },
    { ...forcedApply, title: `★ ${forcedApply.title}` },
  ];
}

function listOpenCommands(
  uri: string,
  findings: readonly [ContestedFinding, ...ContestedFinding[]],
  fields: ContestedFields,
): readonly LensCommand[] {
  const finding = findings.find(({ severity }) => severity === "error") ?? findings[0];
  const scope: ReviewScope = { uri, focus: toFocus(finding) };
  const others = formatList([...new Set(findings.map(({ contested }) => contested.others))], 2);
  const icon = finding.severity === "error" ? "error" : isSilentLoss(finding) ? "warning" : undefined;
  const heading: LensCommand = {
    icon,
    title: escapeTitle(describeOutcome(finding, others) + nameFieldsWithoutLine(findings)),
    tooltip: toSanitizedLine(composeFindingHeadline(finding)),
    command: reviewCommand,
    arguments: [scope],
  };
  const { adopterName } = finding.contested;
  if (findings.every(({ contested }) => contested.adopterName !== undefined))
    return [
      {
        ...heading,
        icon: undefined,
        title: escapeTitle(`${adopterName} deploys this now: commit, and do not upgrade`),
      },
    ];
  if (findings.length > 1) return [heading, toSharedCommand(uri, findings)];
  const choices = listChoices(finding, fields).map((offer) => ({
    command: toChoiceCommand(uri, finding, offer),
    isOptional: isSecondary(offer),
  }));
  const compare = toCompareCommand(uri, finding);
  const optional = choices.filter(({ isOptional }) => isOptional).map(({ command }) => command);
  const row = fitRow([heading, ...choices.map(({ command }) => command), compare], [...optional, compare]);
  // Only the heading names a field that has no line, so the choices give way to it.
  const crowdsHeading = finding.hasNoOwnLine && measureRow(row) > maxRowLength;
  return crowdsHeading ? [heading, { title: "Choose…", command: reviewCommand, arguments: [scope] }] : row;
}

/** Returns a title's suffix for the fields that the line below does not show, such as those of a packed chart. */
function nameFieldsWithoutLine(findings: readonly ContestedFinding[]): string {
  const [first, ...others] = findings.filter(({ hasNoOwnLine }) => hasNoOwnLine);
  if (first?.object === undefined) return "";
  const name = `${formatShortFieldPath(first.path)} of ${first.object.kind} ${first.object.name}`;
  return ` · ${name}${others.length === 0 ? "" : `, and ${others.length} more`}`;
}

/** Whether a choice gives way in a row that is too long. The hover and the quick fixes have all choices. */
function isSecondary({ intent, isRecommended }: Offer): boolean {
  return (intent === "leave" || intent === "take-over") && !isRecommended;
}

/** Whether the apply succeeds, and takes something from the other manager without a word. */
export function isSilentLoss({ severity, contested }: ContestedFinding): boolean {
  return severity === "warning" && contested.applyEffect !== undefined;
}

/** Leaves out those of the `optional` commands that the row has no room for. The most important comes first. */
function fitRow(commands: readonly LensCommand[], optional: readonly LensCommand[]): readonly LensCommand[] {
  const shown = new Set(commands.filter((command) => !optional.includes(command)));
  for (const command of optional) if (measureRow([...shown, command]) <= maxRowLength) shown.add(command);
  return commands.filter((command) => shown.has(command));
}

/** Like the start of a field's lens, for a place that does not show the object's verdict. */
export function describeOutcomeInFull(finding: ContestedFinding): string {
  const outcome = describeOutcome(finding, finding.contested.others);
  const isFailure = finding.severity === "error" && verdictsOfFailures.includes(finding.verdict);
  return escapeTitle(isFailure ? `${finding.operation ?? "Apply"} will fail: ${lowerFirst(outcome)}` : outcome);
}

/** Says what an apply would do now, since a conflict has no other lens. */
function describeOutcome(
  { verdict, severity, isDeferred, operation, contested: { applyEffect, reversion } }: ContestedFinding,
  others: string,
): string {
  if (verdict === "changes" && !isDeferred && reversion !== undefined && applyEffect !== undefined)
    return `${reversion.tool} will ${applyEffect}`;
  switch (verdict) {
    case "fails":
    case "failsEvenForced":
    case "failsServerSide":
      return `${severity === "error" ? "Conflict" : "May conflict"} with ${others}`;
    case "failsIf":
    case "mayFail":
    case "possiblyFails":
      return `May conflict with ${others}`;
    case "changes":
    case "changesRepeatedly":
    case "possiblyChanges":
    case "keeps":
      return applyEffect === undefined
        ? `Set by ${others}`
        : composeFindingMessage({ verdict, operation, detail: applyEffect, ...(isDeferred && { isDeferred }) });
    case "losesData":
      return `Loses data of ${others}`;
    case "mayLoseData":
      return `May lose data of ${others}`;
    case "reverted":
      return `Will be undone by ${others}`;
    case "unsettled":
      return `Out of sync with ${others}`;
    default:
      return `Set by ${others}`;
  }
}
