import {
  composeFindingHeadline,
  describeCommandOrPreview,
  type FindingVerdict,
  verdictsOfFailures,
} from "../../../shared/ownership/model/finding.ts";
import { formatList } from "../../../shared/util/text.ts";
import { type FindingOccurrence, losesData } from "../../applyPlan/plan/public.ts";
import { describeAuthor } from "../../applyPlan/queries/public.ts";
import type { Plan, PlanFinding } from "../../applyPlan/types/public.ts";
import { ranks } from "../../checks/printers/public.ts";
import type { PlanRow } from "../../checks/rules/public.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import type { PlanRun } from "../model.ts";
import { adviseOnAcceptingLosses } from "../reports/dataLoss.ts";
import type { FindingGroup } from "../reports/findingGroups.ts";
import { formatCodeFrame } from "../terminal/codeFrame.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { type CommandLayout, formatCommand } from "./commandLines.ts";
import { formatProse, type Layout, paint, toCharacterSet } from "./layout.ts";
import { getSignOfRank, noteIndentation } from "./rowLines.ts";

export interface FindingLayout extends CommandLayout, Pick<PlanRun, "getFileName" | "failsOnLoss"> {
  /** The path of `--live`. */
  readonly savedLivePath?: string | undefined;
}

const maxListedPlaces = 10;
const colorsBySeverity = { error: "red", warning: "yellow", information: "blue", hint: "cyan" } as const;

export function rankFinding(finding: PlanFinding): number {
  if (finding.severity === "error") return ranks.failure;
  if (losesData(finding)) return ranks.loss;
  return finding.severity === "warning" ? ranks.warning : ranks.note;
}

/** Where a row's value comes from: a flag, the line that sets it, or the file that has its object. */
export function locateRow(occurrence: FindingOccurrence, layout: FindingLayout): string {
  return occurrence.finding.flag ?? locateFinding(occurrence, layout);
}

/** Such as "web.yaml:6", or only the file if none of its lines sets the field. */
export function locateFinding({ plan, finding }: FindingOccurrence, layout: FindingLayout): string {
  return finding.hasNoOwnLine ? layout.getFileName(finding.file) : locate(plan, finding, layout);
}

function locate({ texts }: Plan, { file, range }: SourceLocation, { getFileName }: FindingLayout): string {
  return getFileName(file) + (range.end === 0 ? "" : `:${texts.positionAt(file, range.start).line + 1}`);
}

const verdictsOfRows: readonly FindingVerdict[] = ["fails", "failsServerSide", "changes", "keeps", "note"];

/** Whether the rows say what the finding says, and `resolve` has its advice. Only a conflict explains a failure. */
export function isSaidByRows(finding: PlanFinding, rows: readonly PlanRow[]): boolean {
  const mayFail = verdictsOfFailures.includes(finding.verdict);
  if (mayFail && !rows.some(({ effect }) => effect === "conflicts")) return false;
  return (
    finding.isDisputed === true &&
    !finding.dataLoss &&
    verdictsOfRows.includes(finding.verdict) &&
    rows.some(({ effect }) =>
      effect === "stays" ? finding.severity === "information" : effect !== "changes" && effect !== "may-change",
    )
  );
}

/** The finding's sentence, without the values that its rows show. */
export function describeBesideRows(finding: PlanFinding): string {
  return composeSentence({ ...finding, detail: finding.briefDetail ?? finding.detail });
}

/** The sign of an error already says that the apply fails. */
function composeSentence(finding: PlanFinding): string {
  if (finding.severity === "error" && finding.verdict === "fails") return finding.detail;
  const { unitName: _, notes: __, ...statement } = finding;
  return composeFindingHeadline(statement);
}

export function formatRowNotes(
  occurrence: FindingOccurrence,
  rows: readonly PlanRow[],
  layout: FindingLayout,
): readonly string[] {
  const { finding } = occurrence;
  const isSaid = isSaidByRows(finding, rows) && !layout.isVerbose;
  return [
    ...(isSaid ? [] : formatProse(noteIndentation, describeBesideRows(finding) + formatCode(finding, layout), layout)),
    ...formatAdvice(occurrence, noteIndentation, layout, isSaid),
    ...formatAcceptance([occurrence], noteIndentation, layout),
    ...formatHiddenChoice(finding, layout),
  ];
}

export function formatHiddenChoice(finding: PlanFinding, layout: Layout): readonly string[] {
  const sentence = "Add --show-hidden to see the hidden value";
  return finding.hasHiddenDifference ? formatProse(noteIndentation, sentence, layout, "dim") : [];
}

/** Prints findings that have one cause and no row, with the source excerpt of the first. `subject` names their objects. */
export function formatFinding(group: FindingGroup, subject: string, layout: FindingLayout): readonly string[] {
  const [occurrence] = group;
  const { finding } = occurrence;
  const indentation = "    ";
  const [place, ...otherPlaces] = new Set(group.map((one) => locateFinding(one, layout)));
  const hasExcerpt = !finding.hasNoOwnLine && finding.range.end > 0;
  const text =
    subject === "" ? composeFindingHeadline({ ...finding, notes: [] }) : `${subject}: ${composeSentence(finding)}`;
  const others = formatList(otherPlaces, layout.isVerbose ? Number.POSITIVE_INFINITY : maxListedPlaces);
  return [
    ...formatProse(`${getSignOfRank(rankFinding(finding)) ?? "i"} `, text + formatCode(finding, layout), layout),
    sanitizeLine(indentation + place),
    ...(hasExcerpt ? formatExcerpt(occurrence, layout).map((line) => indentation + line) : []),
    ...(others === "" ? [] : formatProse(indentation, `Also at ${others}`, layout)),
    ...formatAdvice(occurrence, indentation, layout),
    ...formatAcceptance(group, indentation, layout),
  ];
}

/** An entry stays on one line, so that it can be copied. */
function formatAcceptance(group: FindingGroup, indentation: string, layout: FindingLayout): readonly string[] {
  const findings = group.map(({ finding }) => finding);
  return adviseOnAcceptingLosses(findings, layout).flatMap(({ sentence, lines }) => [
    ...formatProse(indentation, sentence, layout),
    ...lines.map((line) => sanitizeLine(`${indentation}  ${line}`)),
  ]);
}

function formatCode({ code }: PlanFinding, { isVerbose }: Layout): string {
  return isVerbose ? ` [${code}]` : "";
}

function formatExcerpt({ plan, finding }: FindingOccurrence, layout: Layout): readonly string[] {
  const lines = plan.texts.redactedLines(finding.file);
  const style = {
    gutter: (text: string) => paint("dim", text, layout),
    squiggle: (text: string) => paint(colorsBySeverity[finding.severity], text, layout),
  };
  return formatCodeFrame(lines, finding.range, style).map((text) => toCharacterSet(text, layout));
}

/** Advice to choose between two values keeps only its warnings of harm, since the plan's next step leads to the rest. */
function formatAdvice(
  { plan, finding }: FindingOccurrence,
  indentation: string,
  layout: FindingLayout,
  isSaid = false,
): readonly string[] {
  const { advice, notes = [], warnings = [], applyWarning, command, dispute, related } = finding;
  const format = (sentences: readonly (string | undefined)[]): readonly string[] =>
    sentences.flatMap((sentence) => (sentence === undefined ? [] : formatProse(indentation, sentence, layout)));
  const omitRepeated = (text: string | undefined): string | undefined => {
    if (text === undefined || (!layout.isVerbose && layout.printedTexts?.has(text))) return undefined;
    layout.printedTexts?.add(text);
    return text;
  };
  if ((isSaid || (finding.isDisputed && finding.isFromResolutions)) && !layout.isVerbose && !layout.printsFullCommands)
    return [
      ...format(warnings.filter((text) => text !== applyWarning)),
      // The retirement of a former deployer settles all its fields at once.
      ...format([command?.previewLine && omitRepeated(describeCommandOrPreview(command))]),
    ];
  const describeNote = (note: (typeof related)[number]): string => {
    const place = locate(plan, note, layout);
    return place === locate(plan, finding, layout) ? note.message : `${place}: ${note.message}`;
  };
  const listedNotes = layout.isVerbose ? related : related.slice(0, maxListedPlaces);
  const omittedCount = related.length - listedNotes.length;
  return [
    ...format(listedNotes.map(describeNote)),
    ...format(omittedCount === 0 ? [] : [`Add --verbose for ${omittedCount} more`]),
    ...format([...notes, omitRepeated(advice)]),
    ...(command === undefined ? [] : formatCommand(command, indentation, layout)),
    ...format([layout.isVerbose ? dispute && describeAuthor(dispute) : undefined]),
  ];
}
