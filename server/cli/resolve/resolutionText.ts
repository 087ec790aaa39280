/** Words resolutions and recipes for a terminal. */

import { printFlowStyleEntry } from "../../../shared/manifest/printYaml.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { isAboutField, listRows } from "../../applyPlan/plan/public.ts";
import {
  composeResolutionTitle,
  describeAuthor,
  describeHandEdit,
  introduceRestoration,
  listRemarks,
} from "../../applyPlan/queries/public.ts";
import type { Plan, PlanFinding, Resolution } from "../../applyPlan/types/public.ts";
import { describeValues, nameRows } from "../../checks/printers/public.ts";
import {
  describeBesideRows,
  type FindingLayout,
  formatHiddenChoice,
  isSaidByRows,
  locateFinding,
  rankFinding,
} from "../plan/findingLines.ts";
import { formatProse } from "../plan/layout.ts";
import { formatRows, noteIndentation, pointToVerbose } from "../plan/rowLines.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import type { DisputedField } from "./choices.ts";
import type { LeftOutField } from "./verdict.ts";

export type ResolveTextOptions = FindingLayout;

/**
 * The field's rows, and those of the `partners` that the same choice decides. Like all lines of this file, these are
 * sanitized and may have colours.
 */
export function describeDisputedField(
  field: DisputedField,
  partners: readonly DisputedField[],
  options: ResolveTextOptions,
  position?: string,
): readonly string[] {
  const { finding, dispute } = field;
  // The rows name the other manager, so only the user's own part in the change is news.
  const hasOwnPart = dispute.changedBy !== "them" && dispute.changedBy !== "unknown";
  const author = hasOwnPart || options.isVerbose ? describeAuthor(dispute) : undefined;
  // Without a choice, the restoring command follows, and says the same.
  const deadEnd = dispute.resolutions.length > 0 ? dispute.deadEnd : undefined;
  const sentences = [
    ...(dispute.refusal === undefined ? [] : [dispute.refusal]),
    ...(author === undefined ? [] : [author]),
    ...[...dispute.failures].map(([intent, reason]) => `Not possible: ${intent}, since ${reason}`),
    ...(deadEnd === undefined ? [] : [deadEnd]),
  ];
  // The advice and the suggested roles hold text to copy, which must stay on one line.
  const linesToCopy = [
    ...(dispute.adoption === undefined ? [] : [`  ${dispute.adoption.text.advice}`]),
    ...(finding.unknownManagers ?? []).map(suggestRole),
  ];
  return [
    ...formatFieldHeading(field, options, position),
    ...partners.flatMap((partner) => [
      sanitizeLine(`  Your choice also decides ${partner.dispute.subject}`),
      ...formatFieldRows(partner, options),
    ]),
    ...sentences.flatMap((sentence) => formatProse("  ", sentence, options)),
    ...linesToCopy.map(sanitizeLine),
  ];
}

/** The command that restores a live value after the apply. It is indented further than the sentence before it. */
export function describeRestoration({ dispute }: DisputedField, indent = "  "): readonly string[] {
  if (dispute.restoration === undefined) return [];
  return [`${indent}${introduceRestoration(dispute)}:`, `${indent}  ${dispute.restoration.line}`].map(sanitizeLine);
}

/** The choice that is left if no safe edit keeps their change. It has no steps, so it is no intent. */
export function describeEditByHand(field: DisputedField, lead: string, options: ResolveTextOptions): readonly string[] {
  const { handEdit } = field.dispute;
  if (handEdit === undefined) return [];
  return formatProse(
    lead,
    `${describeHandEdit(handEdit, options.getFileName(handEdit.file))}, and run resolve again`,
    options,
  );
}

/** One choice after its `lead`, with what it causes. */
export function describeResolution(
  { finding, dispute }: DisputedField,
  resolution: Resolution,
  lead: string,
  options: ResolveTextOptions,
): readonly string[] {
  const title = `${composeResolutionTitle(resolution)}${resolution.isRecommended ? " (recommended)" : ""}`;
  const isRestorable = resolution.intent === "keep-mine" && dispute.restoration !== undefined;
  const restoration = isRestorable ? ["prints a patch that restores their change"] : [];
  const remarks = [...listRemarks(finding, resolution), ...restoration].join("; ");
  return [
    ...formatProse(lead, title, options),
    ...(remarks === "" ? [] : formatProse(noteIndentation, remarks, options, "dim")),
  ];
}

export function describeLeftOutField(field: LeftOutField, options: ResolveTextOptions): readonly string[] {
  return [...formatFieldHeading(field, options), sanitizeLine(`  help: ${field.finding.advice}`)];
}

export function formatFieldHeading(
  field: LeftOutField,
  options: ResolveTextOptions,
  position?: string,
): readonly string[] {
  const heading = [formatObjectKey(field.finding.object), position].filter(Boolean).join(" · ");
  return [...formatProse("", heading, options, "bold"), ...formatFieldRows(field, options)];
}

function formatFieldRows(field: LeftOutField, options: ResolveTextOptions): readonly string[] {
  const { plan, finding } = field;
  const planned = plan.objects.find(({ findings }) => findings.includes(finding));
  const rows = (planned === undefined ? [] : listRows(planned)).filter(({ path }) => isAboutField(finding, path));
  const { handEdit } = finding.dispute ?? {};
  const place = handEdit
    ? `${options.getFileName(handEdit.file)}:${handEdit.line}`
    : (finding.flag ?? locateFinding(field, options));
  const sentence = [rows.length === 0 && place, describeBesideRows(finding)].filter(Boolean).join(": ");
  return [
    ...formatRows(nameRows(rows.map((row) => ({ ...row, place, rank: rankFinding(finding) }))), options),
    ...(isSaidByRows(finding, rows) ? [] : formatProse("  ", sentence, options)),
    ...formatHiddenChoice(finding, options),
    ...pointToVerbose(rows.reduce((sum, row) => sum + describeValues(row, options).foldedCount, 0)),
  ];
}

export function findLineNumber({ texts }: Plan, { file, range }: PlanFinding): number {
  return texts.positionAt(file, range.start).line + 1;
}

function suggestRole(manager: string): string {
  const entry = printFlowStyleEntry("roles", new Map([[manager, "controller"]]));
  return `  If you know what "${manager}" is, add ${entry} (or deployer, or hand) to .field-ownership.yaml`;
}
