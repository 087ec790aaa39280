/** Builds the review's content: its verdict, one row for each field, and the consequences of the choices. */

import { labelIntent } from "../../../shared/intents.ts";
import { formatObjectKey, formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import {
  keepChoice,
  type Review,
  type ReviewProblem,
  type ReviewRow,
  removeChoice,
} from "../../../shared/protocol/review.ts";
import { capitalize, formatList, toSanitizedLine } from "../../../shared/util/text.ts";
import { describeWhatNewClusterLacks } from "../../checks/fixes/public.ts";
import { describeAuthor, describeCaveats, summarizeEffects } from "../../unit/queries/public.ts";
import type { LocatedUnownedField, ReviewedDispute, UnownedFieldRemoval } from "../../unit/types/public.ts";

type ReviewContent = Pick<
  Review,
  "title" | "unit" | "unitName" | "verdict" | "folderWarning" | "rows" | "consequences"
>;

const groupsByCause: Readonly<Partial<Record<LocatedUnownedField["cause"], string>>> = {
  serverSet: "Server-set metadata and status",
  default: "Defaults that the server fills in again",
};

export function getRemoveUnownedTitle({ isExportedLiveObject }: UnownedFieldRemoval): string {
  return isExportedLiveObject ? "Turn into a manifest" : "Remove fields I don't own";
}

export function hasRows({ fields, disputes }: UnownedFieldRemoval): boolean {
  return disputes.length > 0 || fields.some(({ state }) => state !== "locked");
}

/** Undefined if there is nothing to choose. */
export function buildReviewContent(removal: UnownedFieldRemoval): ReviewContent | undefined {
  const { unit, unitName, verdict, fields, disputes, isExportedLiveObject } = removal;
  if (verdict === undefined || !hasRows(removal)) return undefined;
  const disputedIds = new Set(disputes.map(({ fieldId }) => fieldId));
  const rows = [...disputes.map(toDisputeRow), ...fields.filter(({ id }) => !disputedIds.has(id)).map(toRemovalRow)];
  return {
    title: isExportedLiveObject ? "Turn into a manifest" : "Review",
    unit,
    unitName: unitName && toSanitizedLine(unitName),
    verdict: { ...verdict, text: toSanitizedLine(verdict.text) },
    folderWarning: describeOmittedSiblings(removal),
    rows: rows.map(sanitizeRow),
    consequences: listConsequences(removal).map(toSanitizedLine),
  };
}

function describeOmittedSiblings({ siblings }: UnownedFieldRemoval): string | undefined {
  if (siblings === undefined || siblings.areIncluded) return undefined;
  return toSanitizedLine(`If you apply the whole folder, it still fails on ${formatList(siblings.names)}`);
}

function toDisputeRow({ id, headline, finding }: ReviewedDispute): ReviewRow {
  const { dispute, contested, fields = [finding.path] } = finding;
  const choices = dispute.resolutions.map(({ intent, isRecommended }) => {
    const label = labelIntent(intent);
    const offer = contested?.offers.find((candidate) => candidate.intent === intent);
    return { id: intent, label, title: offer?.title ?? label, effect: offer?.effect, isRecommended };
  });
  const name = formatList(fields.map(formatShortFieldPath));
  return {
    id,
    name,
    object: formatObjectKey(finding.object),
    detail: headline,
    choices,
    chosen: dispute.chosen,
    remarks: listDisputeRemarks(finding),
    isContested: true,
    needsChoice: finding.severity === "error" && dispute.chosen === undefined && choices.length > 0,
  };
}

function listDisputeRemarks({ dispute, advice }: ReviewedDispute["finding"]): readonly string[] {
  const chosen = dispute.resolutions.find(({ intent }) => intent === dispute.chosen);
  if (chosen !== undefined) {
    // Without "In your files", an edit such as "remove replicas" would read like a change to the cluster.
    const edits = chosen.editTexts.length === 0 ? [] : [`In your files: ${chosen.editTexts.join(", and ")}`];
    // Show what the resolution's commands do. Taking over an object may require a command first, without which the
    // former deployer would later delete the object.
    const commandPreviews = chosen.commands.flatMap(({ preview = [], fixedPreview }) => fixedPreview ?? preview);
    return [...edits, ...commandPreviews, ...describeCaveats(chosen).map(capitalize)];
  }
  const remarks = [...dispute.failures].map(
    ([intent, reason]) => `"${labelIntent(intent)}" is not possible: ${reason}`,
  );
  const lead = dispute.resolutions.length === 0 ? advice : describeKnownAuthor(dispute);
  return lead === undefined ? remarks : [lead, ...remarks];
}

/**
 * Describes who changed the field. Returns undefined if that is unknown: the review's row already names the other
 * manager, and a remark such as "not known" would seem to contradict the row.
 */
function describeKnownAuthor(dispute: ReviewedDispute["finding"]["dispute"]): string | undefined {
  const { evidence } = dispute;
  const author = dispute.changedBy === "unknown" ? undefined : describeAuthor({ ...dispute, evidence: undefined });
  return author === undefined || evidence === undefined ? author : `${author} (evidence: ${evidence})`;
}

function toRemovalRow({ id, name, object, reason, cause, state, isSafeToRemove }: LocatedUnownedField): ReviewRow {
  const row = { id, name, object, detail: reason, remarks: [], isContested: false, needsChoice: false };
  if (state === "locked") return { ...row, choices: [], group: "Cannot be removed" };
  const choices = [
    { id: removeChoice, label: "Remove", title: `Remove ${name} from the file`, isRecommended: isSafeToRemove },
    { id: keepChoice, label: "Keep", title: `Keep ${name} in the file`, isRecommended: false },
  ];
  return {
    ...row,
    choices,
    chosen: state === "ticked" ? removeChoice : keepChoice,
    group: reason === "" ? groupsByCause[cause] : undefined,
  };
}

function sanitizeRow(row: ReviewRow): ReviewRow {
  return {
    ...row,
    name: toSanitizedLine(row.name),
    object: toSanitizedLine(row.object),
    detail: toSanitizedLine(row.detail),
    choices: row.choices.map((choice) => ({ ...choice, title: toSanitizedLine(choice.title) })),
    remarks: row.remarks.map(toSanitizedLine),
  };
}

function listConsequences({ preview, fields, problems, verdict }: UnownedFieldRemoval): readonly string[] {
  const lines = [...summarizeEffects(preview?.effects ?? [])];
  if (lines.length === 0 && verdict?.outcome === "succeeds") lines.push("No live value changes");
  if (fields.some(({ state, lack }) => state === "ticked" && lack !== undefined))
    lines.push(describeWhatNewClusterLacks(fields));
  return [...lines, ...problems.slice(0, 1)];
}

export function explainEmptyReview(removal: UnownedFieldRemoval, hasFocus: boolean): ReviewProblem {
  const choices = removal.choices?.map(({ unit, name, description }) => ({
    unit,
    name: toSanitizedLine(name),
    description: toSanitizedLine(description),
  }));
  return { problem: toSanitizedLine(describeWhyEmpty(removal, hasFocus)), ...(choices && { choices }) };
}

function describeWhyEmpty({ fields, problems: [problem], unitName }: UnownedFieldRemoval, hasFocus: boolean): string {
  if (problem !== undefined) return problem;
  if (hasFocus) return "This field is no longer contested";
  if (fields.length === 0)
    return `Nothing to remove: no field ${unitName === undefined ? "here" : `of ${unitName}`} belongs only to another manager`;
  return `Cannot remove ${formatList(fields.map(({ name, reason }) => `${name} (${reason})`))}`;
}
