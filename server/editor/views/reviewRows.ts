/** Builds the review's rows: one for each change of another manager, each notice, and each uncontested field. */

import { basename } from "node:path";
import { equalPaths, type FieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { labelChoice, labelIntent, removalLabel } from "../../../shared/intents.ts";
import { composeShortHeadline } from "../../../shared/ownership/model/finding.ts";
import { buildFieldDiff } from "../../../shared/ownership/wording/buildFieldDiff.ts";
import { formatObjectKey, formatShortFieldPath } from "../../../shared/ownership/wording/words.ts";
import {
  keepChoice,
  type Restoration,
  type ReviewChoice,
  type ReviewRow,
  removeChoice,
} from "../../../shared/protocol/review.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { capitalize, formatCount, formatList, toSanitizedLine } from "../../../shared/util/text.ts";
import { describeHandEdit, introduceRestoration } from "../../applyPlan/queries/public.ts";
import type {
  LocatedUnownedField,
  ReviewedDispute,
  ReviewNotice,
  UnownedFieldRemoval,
} from "../../applyPlan/types/public.ts";
import { describeSettlement, listNoticeRemarks, listRowRemarks, listWarnings } from "./reviewRemarks.ts";

const groupsByCause: Readonly<Partial<Record<LocatedUnownedField["cause"], string>>> = {
  serverSet: "Server-set metadata and status",
  default: "Defaults that the server fills in again",
};

export function listReviewRows({ disputes, notices = [], fields }: UnownedFieldRemoval): readonly ReviewRow[] {
  const partnersByLeadId = groupBy(disputes, ({ leadId }) => leadId);
  const leads = partnersByLeadId.get(undefined) ?? [];
  return [
    ...leads.map((lead) => toChangeRow(lead, partnersByLeadId.get(lead.id) ?? [])),
    ...notices.map(toNoticeRow),
    ...fields.filter((field) => !disputes.some((dispute) => asksAbout(dispute, field))).map(toRemovalRow),
  ].map(sanitizeRow);
}

/**
 * Whether a dispute's row makes that of an unowned field needless: it is the same field, or a part of a map that stays.
 * A list item keeps its row, since only that can remove it.
 */
function asksAbout({ fieldId, objectId, finding }: ReviewedDispute, field: LocatedUnownedField): boolean {
  if (fieldId === field.id) return true;
  const isKeptMap = field.state !== "ticked" && !field.isSafeToRemove && field.path.at(-1)?.kind === "field";
  return isKeptMap && objectId === field.objectId && isAtOrBelow(finding.path, field.path);
}

function toChangeRow(lead: ReviewedDispute, partners: readonly ReviewedDispute[]): ReviewRow {
  const { id, finding, writer, writtenAt } = lead;
  const { dispute } = finding;
  const members = [lead, ...partners];
  const paths = members.flatMap((member) => member.finding.fields ?? [member.finding.path]);
  const root = findCommonAncestor(paths);
  const hunks = members.flatMap((member) => member.finding.dispute.hunks);
  const choices = listChoices(lead, partners);
  // An ancestor such as `spec` says less than the names of the fields.
  const isNamedByRoot = partners.length > 0 && root.some(({ kind }) => kind !== "field");
  const isBelowRoot = hunks.every(({ path }) => isAtOrBelow(path, root));
  const diff = buildFieldDiff(hunks, isBelowRoot ? root : []);
  const hasHiddenValue = members.some((member) => member.finding.hasHiddenDifference);
  return {
    id,
    coupledIds: partners.map((partner) => partner.id),
    name: isNamedByRoot ? formatShortFieldPath(root) : formatList(paths.map(formatShortFieldPath)),
    count: partners.length === 0 ? undefined : countDisputes(members),
    object: formatObjectKey(finding.object),
    writer,
    writtenAt,
    diff,
    isComparable: diff.omittedCount > 0 || hasHiddenValue || hunks.some(({ kind }) => kind !== "value"),
    hasHiddenValue,
    choices,
    chosen: dispute.chosen,
    warnings: [...new Set(members.flatMap(listWarnings))],
    remarks: listRowRemarks(members, "choices"),
    guide: dispute.chosen === undefined ? finding.guide : undefined,
    obstacles: dispute.chosen === undefined ? [...new Set(members.flatMap(listObstacles))] : [],
    restorations: members.flatMap(listRestorations),
    isContested: true,
    needsChoice:
      members.some((member) => member.finding.severity === "error") &&
      dispute.chosen === undefined &&
      choices.length > 0,
    settlement: partners.length === 0 ? describeSettlement(lead) : undefined,
  };
}

export function countDisputes(disputes: readonly ReviewedDispute[]): string {
  const areConflicts = disputes.every(({ finding }) => finding.dispute.kind === "conflict");
  return formatCount(disputes.length, areConflicts ? "conflict" : "conflicting field");
}

function findCommonAncestor([first = [], ...others]: readonly FieldPath[]): FieldPath {
  const end = first.findIndex((_, index) => others.some((path) => !isAtOrBelow(path, first.slice(0, index + 1))));
  return end < 0 ? first : first.slice(0, end);
}

/** Lists the resolutions that all fields of a change have. */
function listChoices({ finding }: ReviewedDispute, partners: readonly ReviewedDispute[]): readonly ReviewChoice[] {
  const shared = finding.dispute.resolutions.filter(({ intent, coupledPaths }) =>
    partners.every(
      ({ finding: { path, dispute } }) =>
        coupledPaths.some((coupled) => equalPaths(coupled, path)) ||
        dispute.resolutions.some((resolution) => resolution.intent === intent),
    ),
  );
  return shared.map((resolution) => {
    const { intent, isRecommended } = resolution;
    const label = labelChoice(resolution);
    const effect = finding.contested?.offers.find((offer) => offer.intent === intent)?.effect ?? label;
    const others = formatList(partners.map((partner) => formatShortFieldPath(partner.finding.path)));
    return {
      id: intent,
      label,
      effect: others === "" ? effect : `${effect}. It also decides ${others}`,
      isRecommended,
    };
  });
}

function listObstacles({ finding }: ReviewedDispute): readonly string[] {
  const { removalObstacle, hasRemovalFailed } = finding.contested ?? {};
  const { handEdit } = finding.dispute;
  return [
    ...[...finding.dispute.failures]
      .filter(([intent]) => intent !== "leave" || !hasRemovalFailed)
      .map(([intent, reason]) => `${labelIntent(intent)}: ${reason}`),
    ...(removalObstacle === undefined ? [] : [`${removalLabel}: ${removalObstacle}`]),
    ...(handEdit === undefined ? [] : [describeHandEdit(handEdit, basename(handEdit.file))]),
  ];
}

function listRestorations({ finding: { dispute } }: ReviewedDispute): readonly Restoration[] {
  const { restoration, chosen } = dispute;
  // Leaving the field to its manager keeps their change in this cluster.
  if (restoration === undefined || chosen === "leave") return [];
  return [{ text: toSanitizedLine(introduceRestoration(dispute)), line: restoration.line }];
}

function toNoticeRow(notice: ReviewNotice): ReviewRow {
  const { id, finding, isHarmless } = notice;
  const headline = composeShortHeadline(finding);
  const isNote = finding.severity === "information";
  return {
    id,
    coupledIds: [],
    name: formatList((finding.fields ?? [finding.path]).map(formatShortFieldPath)),
    object: formatObjectKey(finding.object),
    diff: { lines: [], omittedCount: 0 },
    isComparable: false,
    choices: [],
    warnings: isNote ? [] : [headline],
    remarks: [...(isNote ? [headline] : []), ...listNoticeRemarks(notice)],
    obstacles: [],
    isContested: false,
    needsChoice: false,
    guide: finding.guide,
    isNotice: true,
    group: isHarmless ? "Left alone by the apply" : undefined,
  };
}

function toRemovalRow({ id, name, object, reason, cause, state, isSafeToRemove }: LocatedUnownedField): ReviewRow {
  const row = {
    id,
    coupledIds: [],
    name,
    object,
    diff: { lines: [], omittedCount: 0 },
    isComparable: false,
    warnings: [],
    remarks: reason === "" ? [] : [capitalize(reason)],
    obstacles: [],
    isContested: false,
    needsChoice: false,
  };
  if (state === "locked") return { ...row, choices: [], group: "Cannot be removed" };
  const choices = [
    { id: removeChoice, label: removalLabel, effect: `Removes ${name} from the file`, isRecommended: isSafeToRemove },
    { id: keepChoice, label: "Keep", effect: `Keeps ${name} in the file`, isRecommended: false },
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
    writer: row.writer && toSanitizedLine(row.writer),
    choices: row.choices.map((choice) => ({ ...choice, effect: toSanitizedLine(choice.effect) })),
    warnings: row.warnings.map(toSanitizedLine),
    remarks: row.remarks.map(toSanitizedLine),
    obstacles: row.obstacles.map(toSanitizedLine),
  };
}
