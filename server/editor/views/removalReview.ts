/** Narrows the review to "Remove Fields I Don't Own": one checkbox for each field that can be removed. */

import { pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import { type ReviewRow, removeChoice } from "../../../shared/protocol/review.ts";
import { capitalize, formatCount, toSanitizedLine } from "../../../shared/util/text.ts";
import type { UnownedFieldRemoval } from "../../unit/types/public.ts";
import type { ReviewContent } from "./review.ts";

/** The review of an export is about removals already, and stays as it is. */
export function narrowToRemovals(
  content: ReviewContent,
  removal: UnownedFieldRemoval,
  clickedIds: readonly string[],
): ReviewContent {
  if (removal.isExportedLiveObject) return content;
  const isClicked = ({ id, coupledIds }: ReviewRow): boolean =>
    [id, ...coupledIds].some((one) => clickedIds.includes(one));
  const rows = content.rows
    .flatMap((row) => toCheckbox(row, removal) ?? [])
    .sort((a, b) => Number(isClicked(b)) - Number(isClicked(a)));
  const tickedCount = countFields(rows.filter(({ chosen, tickChoice }) => chosen === tickChoice));
  const restCount = countFields(content.rows.filter((row) => row.isContested && !rows.some(({ id }) => id === row.id)));
  const rest = `${formatCount(restCount, rows.length === 0 ? "conflict" : "more conflict")} cannot be solved by a removal`;
  return {
    ...content,
    title: "Remove fields",
    heading: rows.length === 0 ? "Nothing to remove" : "Remove fields that others own",
    rows,
    removal: { tickedCount, rest: restCount === 0 ? undefined : rest },
  };
}

function countFields(rows: readonly ReviewRow[]): number {
  return rows.reduce((sum, { coupledIds }) => sum + 1 + coupledIds.length, 0);
}

function toCheckbox(row: ReviewRow, { disputes, fields }: UnownedFieldRemoval): ReviewRow | undefined {
  const dispute = disputes.find(({ id }) => id === row.id);
  const tickChoice = dispute === undefined ? removeChoice : "leave";
  // A field that only the cluster has is not in the files.
  if (!row.choices.some(({ id }) => id === tickChoice) || dispute?.finding.dispute.kind === "extra") return undefined;
  const field = fields.find(({ id }) => id === (dispute?.fieldId ?? row.id));
  const leaving = dispute?.finding.dispute.resolutions.find(({ intent }) => intent === "leave");
  const changedPaths = leaving?.effects.flatMap(({ consequences }) => consequences.map(({ path }) => path)) ?? [];
  const keepsValue =
    dispute?.theirValue !== undefined && !changedPaths.some((path) => pathsOverlap(path, dispute.finding.path));
  const outlook = [
    ...(keepsValue ? [`stays ${dispute.theirValue}`] : []),
    ...(field?.lack === undefined ? [] : [`a new cluster would lack ${field.lack}`]),
  ].join("; ");
  const remarks = outlook === "" ? [] : [toSanitizedLine(capitalize(outlook))];
  return { ...row, tickChoice, remarks: [...remarks, ...row.remarks] };
}
