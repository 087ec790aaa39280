import {
  composeFindingHeadline,
  type FindingVerdict,
  verdictsOfFailures,
} from "../../../shared/ownership/model/finding.ts";
import { capitalize } from "../../../shared/util/text.ts";
import { type FindingOccurrence, losesData } from "../../applyPlan/plan/public.ts";
import { describeAuthor } from "../../applyPlan/queries/public.ts";
import type { PlanFinding } from "../../applyPlan/types/public.ts";
import { ranks } from "../../checks/printers/public.ts";
import type { PlanRow } from "../../checks/rules/public.ts";
import type { PlanRun } from "../model.ts";
import { describeHiddenChoice, formatLocation, pointToCommand } from "../reports/findingText.ts";
import { createTextStyles } from "../reports/textStyles.ts";
import { formatCodeFrame } from "../terminal/codeFrame.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import { formatProse, type Layout, toCharacterSet } from "./layout.ts";
import { getSignOfRank, noteIndentation } from "./rowLines.ts";

export interface FindingLayout extends Layout, Pick<PlanRun, "getFileName"> {
  readonly printsFullCommands?: boolean | undefined;
  /** Advice that several findings share is printed only the first time. */
  readonly printedAdvice?: Set<string>;
}

export function rankFinding(finding: PlanFinding): number {
  if (finding.severity === "error") return ranks.failure;
  if (losesData(finding)) return ranks.loss;
  return finding.severity === "warning" ? ranks.warning : ranks.note;
}

/** Where a row's value comes from: a flag, or the line that sets it. */
export function locateRow(occurrence: FindingOccurrence, layout: FindingLayout): string | undefined {
  const { flag, hasNoOwnLine } = occurrence.finding;
  return flag ?? (hasNoOwnLine ? undefined : locateFinding(occurrence, layout));
}

/** Such as "web.yaml:6". Undefined for a place that the user cannot open, as in a chart that was downloaded. */
export function locateFinding(
  { plan, finding }: FindingOccurrence,
  { getFileName }: FindingLayout,
): string | undefined {
  const { file, range } = finding;
  if (range.end === 0) return undefined;
  return `${getFileName(file)}:${plan.texts.positionAt(file, range.start).line + 1}`;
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
    ...formatAdvice(occurrence, noteIndentation, layout),
    ...formatHiddenChoice(finding, layout),
  ];
}

export function formatHiddenChoice(finding: PlanFinding, layout: Layout): readonly string[] {
  const sentence = describeHiddenChoice(finding);
  return sentence === undefined ? [] : formatProse(noteIndentation, sentence, layout, "dim");
}

/** Prints a finding that has no row, with its source excerpt. `subject` names all objects that have it. */
export function formatFinding(
  occurrence: FindingOccurrence,
  subject: string,
  layout: FindingLayout,
): readonly string[] {
  const { finding } = occurrence;
  const indentation = "    ";
  const place = finding.hasNoOwnLine ? undefined : locateFinding(occurrence, layout);
  const headline = composeSentence(finding);
  const text = subject === "" ? capitalize(headline) : `${subject}: ${headline}`;
  return [
    ...formatProse(`${getSignOfRank(rankFinding(finding)) ?? "i"} `, text + formatCode(finding, layout), layout),
    ...(place === undefined
      ? []
      : [sanitizeLine(place), ...formatExcerpt(occurrence, layout)].map((line) => indentation + line)),
    ...formatAdvice(occurrence, indentation, layout),
  ];
}

function formatCode({ code }: PlanFinding, { isVerbose }: Layout): string {
  return isVerbose ? ` [${code}]` : "";
}

function formatExcerpt({ plan, finding }: FindingOccurrence, layout: Layout): readonly string[] {
  const lines = plan.texts.redactedLines(finding.file);
  const styles = createTextStyles(layout.useColor);
  const style = { gutter: styles.faint, squiggle: (text: string) => styles.severity(finding.severity, text) };
  return formatCodeFrame(lines, finding.range, style).map((text) => toCharacterSet(text, layout));
}

/** A field with choices keeps only its warnings of harm, since the plan's next step leads to the rest. */
function formatAdvice(
  { plan, finding }: FindingOccurrence,
  indentation: string,
  layout: FindingLayout,
): readonly string[] {
  const { advice, notes = [], warnings = [], applyWarning, command, dispute, related } = finding;
  const format = (sentences: readonly (string | undefined)[]): readonly string[] =>
    sentences.flatMap((sentence) => (sentence === undefined ? [] : formatProse(indentation, sentence, layout)));
  if (finding.isDisputed && !layout.isVerbose && !layout.printsFullCommands)
    return format(warnings.filter((text) => text !== applyWarning?.text));
  const pointer = command && pointToCommand(command, layout);
  const commandLines =
    command === undefined || pointer !== undefined
      ? format([pointer])
      : [
          ...format([`To ${command.purpose}${command.lacksContext ? ", in its cluster" : ""}:`]),
          sanitizeLine(`${indentation}  ${command.line}`),
        ];
  const evidence = layout.isVerbose
    ? [
        dispute && describeAuthor(dispute),
        ...related.map((note) => `${formatLocation(layout, plan, note)}: ${note.message}`),
      ]
    : [];
  const isRepeated = advice === undefined || (!layout.isVerbose && layout.printedAdvice?.has(advice));
  if (!isRepeated) layout.printedAdvice?.add(advice);
  return [...format([...notes, isRepeated ? undefined : advice]), ...commandLines, ...format(evidence)];
}
