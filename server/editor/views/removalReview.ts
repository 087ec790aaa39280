/** Narrows the review to "Remove Fields I Don't Own": one checkbox for each field that can be removed. */

import { pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import { type RemovalSummary, type ReviewRow, removeChoice } from "../../../shared/protocol/review.ts";
import { capitalize, formatList, pluralize, toSanitizedLine } from "../../../shared/util/text.ts";
import type { LocatedUnownedField, ReviewedDispute, UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import { groupChanges, type ReviewContent } from "./review.ts";
import { describeRemovalCost, listRowRemarks } from "./reviewRemarks.ts";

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
  const otherRows = content.rows.filter((row) => row.isContested && !rows.some(({ id }) => id === row.id));
  return {
    ...content,
    title: "Remove fields",
    heading: rows.length === 0 ? "Nothing to remove" : "Remove fields that others own",
    rows,
    // Each row says what a new cluster would lack.
    consequences: groupChanges(removal, []),
    removal: { tickedCount, rest: describeRest(otherRows, removal) },
  };
}

function countFields(rows: readonly ReviewRow[]): number {
  return rows.reduce((sum, { coupledIds }) => sum + 1 + coupledIds.length, 0);
}

const maxNamedFields = 3;

function describeRest(rows: readonly ReviewRow[], { disputes }: UnownedFieldRemoval): RemovalSummary["rest"] {
  if (rows.length === 0) return undefined;
  const names = [...new Set(rows.map(({ name }) => name))];
  const mustStay = rows.every(
    (row) => disputes.find(({ id }) => id === row.id)?.finding.contested?.removalObstacle !== undefined,
  );
  const predicate = mustStay ? "must stay in the file" : `${pluralize(names.length, "needs", "need")} another choice`;
  return {
    text: `${formatList(names, maxNamedFields)} ${predicate}`,
    linkText: `Resolve ${pluralize(rows.length, "it", "them")}`,
  };
}

function toCheckbox(row: ReviewRow, { disputes, fields }: UnownedFieldRemoval): ReviewRow | undefined {
  const members = disputes.filter(({ id }) => id === row.id || row.coupledIds.includes(id));
  const dispute = members.find(({ id }) => id === row.id);
  const tickChoice = dispute === undefined ? removeChoice : "leave";
  // A field that only the cluster has is not in the files.
  if (!row.choices.some(({ id }) => id === tickChoice) || dispute?.finding.dispute.kind === "extra") return undefined;
  const field = fields.find(({ id }) => id === row.id);
  const outlook = dispute === undefined ? describeUncontested(field) : describeContested(dispute);
  // An unticked row needs no word on its conflict, which the verdict names.
  const otherRemarks = dispute === undefined ? row.remarks : listRowRemarks(members, "checklist");
  const remarks = [...(outlook.length === 0 ? [] : [capitalize(outlook.join("; "))]), ...otherRemarks];
  return { ...row, tickChoice, remarks: remarks.map(toSanitizedLine) };
}

function describeContested({ finding, theirValue }: ReviewedDispute): readonly string[] {
  const leaving = finding.dispute.resolutions.find(({ intent }) => intent === "leave");
  if (leaving === undefined) return [];
  const changedPaths = leaving.effects.flatMap(({ consequences }) => consequences.map(({ path }) => path));
  const keepsValue = !changedPaths.some((path) => pathsOverlap(path, finding.path));
  return [
    ...(keepsValue ? [theirValue === undefined ? "stays" : `stays ${theirValue}`] : []),
    ...describeRemovalCost(leaving.removalCost),
  ];
}

function describeUncontested(field: LocatedUnownedField | undefined): readonly string[] {
  return field?.lack === undefined ? [] : describeRemovalCost(field.otherManagers?.cost);
}
