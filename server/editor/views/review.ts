/** Builds the review's content: its heading, its rows, the verdict, and the consequences of the choices. */

import type { ConsequenceGroup, Review, ReviewProblem, ReviewRow } from "../../../shared/protocol/review.ts";
import { formatCount, formatList, replaceUnsafeCharacters, toSanitizedLine } from "../../../shared/util/text.ts";
import { describeOpenChoices, describeWhatNewClusterLacks } from "../../applyPlan/queries/public.ts";
import type { UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { exportFixName } from "../../checks/fixes/public.ts";
import { listPlainRows, toChangedObject } from "../../checks/printers/public.ts";
import { buildApplierQuestion } from "./applierQuestion.ts";
import { countDisputes, listReviewRows } from "./reviewRows.ts";

export type ReviewContent = Omit<Review, "files" | "sourceUris" | "steps" | "fingerprint">;

export function getRemoveUnownedTitle({ isExportedLiveObject }: UnownedFieldRemoval): string {
  return isExportedLiveObject ? exportFixName : "Remove all fields I don't own";
}

export function hasRows({ fields, disputes }: UnownedFieldRemoval): boolean {
  return disputes.length > 0 || fields.some(({ state }) => state !== "locked");
}

/** Undefined if there is nothing to show. `fileName` is that of the file from which the review was opened. */
export function buildReviewContent(removal: UnownedFieldRemoval, fileName: string): ReviewContent | undefined {
  const { unit, unitName, clusterName, verdict, siblings, isExportedLiveObject } = removal;
  const rows = listReviewRows(removal);
  const hasSteps = (removal.preview?.commands.length ?? 0) > 0;
  if (verdict === undefined || !(hasRows(removal) || rows.some(isShownNotice) || hasSteps)) return undefined;
  const name = unitName ?? formatList([fileName, ...(siblings?.areIncluded ? siblings.names : [])]);
  // The verdict must name the open fields as their rows do.
  const openNames = rows.filter(({ needsChoice }) => needsChoice).map((row) => row.name);
  const verdictText =
    openNames.length > 0 && verdict.outcome === "fails" ? describeOpenChoices(openNames) : verdict.text;
  // The row of a contested field says what a new cluster would lack.
  const disputedIds = new Set(removal.disputes.map(({ fieldId }) => fieldId));
  const consequences = groupChanges(
    removal,
    removal.fields.filter(({ id }) => !disputedIds.has(id)),
  );
  return {
    title: isExportedLiveObject ? exportFixName : "Review",
    heading: composeHeading(removal, rows),
    subject: toSanitizedLine(clusterName === undefined ? name : `${name} · ${clusterName}`),
    unit,
    unitName: unitName && toSanitizedLine(unitName),
    verdict: { ...verdict, text: toSanitizedLine(verdictText) },
    caution: verdict.outcome === "succeeds" ? describeUnsettledRows(rows) : undefined,
    folderWarning: describeOmittedSiblings(removal),
    keptValuesWarning: describeKeptAssignments(removal),
    applierQuestion: buildApplierQuestion(removal),
    rows,
    consequences,
    consequenceSummary: consequences.length > 0 || verdict.outcome === "succeeds" ? countConsequences(removal) : "",
  };
}

function isShownNotice({ isNotice, group }: ReviewRow): boolean {
  return isNotice === true && group === undefined;
}

function describeUnsettledRows(rows: readonly ReviewRow[]): string | undefined {
  const unsettled = rows.filter((row) => isShownNotice(row) || (row.isContested && row.chosen === undefined));
  if (unsettled.length === 0) return undefined;
  return `Check what happens to ${formatList([...new Set(unsettled.map(({ name }) => name))])}`;
}

function composeHeading(removal: UnownedFieldRemoval, rows: readonly ReviewRow[]): string {
  const noticeCount = rows.filter(isShownNotice).length;
  const parts = hasRows(removal) ? [countChoices(removal, rows)] : [];
  if (noticeCount > 0) parts.push(`${formatCount(noticeCount, "finding")} to check`);
  return parts.join(" · ") || "Left for you, in a terminal";
}

/** Counts fields, as the status bar and kubectl do, even where two of them share a row. */
function countChoices({ disputes, fields }: UnownedFieldRemoval, rows: readonly ReviewRow[]): string {
  if (disputes.length === 0)
    return `${formatCount(fields.filter(({ state }) => state === "ticked").length, "field")} to remove`;
  const total = countDisputes(disputes);
  const openCount = rows
    .filter(({ isContested, chosen }) => isContested && chosen === undefined)
    .reduce((sum, { coupledIds }) => sum + 1 + coupledIds.length, 0);
  if (openCount > 0 && openCount < disputes.length)
    return `${openCount} of ${total} ${openCount === 1 ? "is" : "are"} open`;
  return `${total} ${disputes.length === 1 ? "is" : "are"} ${openCount === 0 ? "decided" : "open"}`;
}

function describeKeptAssignments({ keptAssignments = [] }: UnownedFieldRemoval): string | undefined {
  if (keptAssignments.length === 0) return undefined;
  const facts = keptAssignments.map(({ object, names }) => `${object} keeps ${formatList([...new Set(names)], 6)}. `);
  return toSanitizedLine(
    `${facts.join("")}Only the cluster shows whether the server assigned these. Connect, or remove them before you create a copy`,
  );
}

function describeOmittedSiblings({ siblings }: UnownedFieldRemoval): string | undefined {
  if (siblings === undefined || siblings.areIncluded) return undefined;
  return toSanitizedLine(`If you apply the whole folder, it still fails on ${formatList(siblings.names)}`);
}

/** Stands for the rows while they are folded: "The apply makes 3 changes · pods restart". */
function countConsequences({ preview, fields, verdict }: UnownedFieldRemoval): string {
  const consequences = preview?.effects.flatMap((effects) => effects.consequences) ?? [];
  const restarts = consequences.filter(({ category }) => category === "restart");
  const changeCount = consequences.length - restarts.length;
  const parts = changeCount === 0 ? [] : [`The apply makes ${formatCount(changeCount, "change")}`];
  if (restarts.length > 0)
    parts.push(restarts.every(({ isUncertain }) => isUncertain) ? "pods may restart" : "pods restart");
  if (parts.length === 0) parts.push(verdict?.outcome === "succeeds" ? "No live value changes" : "no known change");
  const lackCount = fields.filter(({ state, lack }) => state === "ticked" && lack !== undefined).length;
  if (lackCount > 0 && parts.length === 1) parts.push(`${formatCount(lackCount, "field")} left to others`);
  return parts.join(" · ");
}

/** The rows of the plan after the choices, and which of `fields` a new cluster would lack. */
export function groupChanges(
  { preview, problems }: UnownedFieldRemoval,
  fields: UnownedFieldRemoval["fields"],
): readonly ConsequenceGroup[] {
  const objects = (preview?.effects ?? []).map(({ object, consequences }) => toChangedObject(object, consequences));
  const changes = listPlainRows(objects).map(({ heading, lines }) => ({
    ...(heading !== undefined && { objects: toSanitizedLine(heading) }),
    // The lines of a diff keep their indentation.
    lines: lines.map((line) => replaceUnsafeCharacters(line.replaceAll("\t", "  "))),
  }));
  const remarks = [describeWhatNewClusterLacks(fields), problems[0]].filter((remark) => remark !== undefined);
  return remarks.length === 0 ? changes : [...changes, { lines: remarks.map(toSanitizedLine) }];
}

export function explainEmptyReview(removal: UnownedFieldRemoval, hasFocus: boolean): ReviewProblem {
  const applierQuestion = buildApplierQuestion(removal);
  if (applierQuestion !== undefined) return { problem: applierQuestion.text, applierQuestion };
  const choices = removal.choices?.map(({ unit, name, description }) => ({
    unit,
    name: toSanitizedLine(name),
    description: toSanitizedLine(description),
  }));
  return { problem: toSanitizedLine(describeWhyEmpty(removal, hasFocus)), ...(choices && { choices }) };
}

function describeWhyEmpty({ fields, problems: [problem], unitName }: UnownedFieldRemoval, hasFocus: boolean): string {
  if (problem !== undefined) return problem;
  if (hasFocus) return "This field no longer conflicts";
  if (fields.length === 0)
    return `Nothing to remove: no field ${unitName === undefined ? "here" : `of ${unitName}`} belongs only to another manager`;
  return `Cannot remove ${formatList(fields.map(({ name, reason }) => `${name} (${reason})`))}`;
}
