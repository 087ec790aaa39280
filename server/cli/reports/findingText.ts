/**
 * Prints the findings of the text report. A contested field is shown as lines marked theirs and mine, and any other
 * finding with a code frame. The contested fields that have one manager and one advice form one block.
 */

import { printPath } from "../../../shared/fieldpath/printPath.ts";
import {
  type AdvisedCommand,
  composeFindingHeadline,
  describeAdvisedCommand,
  describeCommandOrPreview,
} from "../../../shared/ownership/model/finding.ts";
import { formatObjectKey, formatShortFieldPath, oldErrorNote } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import type { HiddenFinding } from "../../applyPlan/masking/public.ts";
import { describeUnit, type FindingOccurrence, getSubject } from "../../applyPlan/plan/public.ts";
import type { Plan, PlanFinding } from "../../applyPlan/types/public.ts";
import { namespaceMissing, unknownKind } from "../../checks/rules/public.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import type { PlanRun } from "../model.ts";
import { formatCodeFrame } from "../terminal/codeFrame.ts";
import { formatDiffLines } from "../terminal/diffLines.ts";
import { sanitizeLine } from "../terminal/printable.ts";
import type { FindingGroup } from "./findingGroups.ts";
import { createTextStyles, type TextStyles } from "./textStyles.ts";

export interface TextOptions {
  readonly useColor: boolean;
  readonly printsFullCommands?: boolean | undefined;
  /** Prints every contested field on its own, with its code frame, and the API server's answers. */
  readonly isVerbose?: boolean | undefined;
}

/** How many repeats of the same finding are listed. The JSON report lists all. */
const maxListedRepeatFindings = 10;
/**
 * The codes whose repeated findings are counted instead of listed. One action, such as creating the missing namespace,
 * fixes such a finding for all of its objects.
 */
const countedCodes: ReadonlySet<string> = new Set([unknownKind.code, namespaceMissing.code]);
/** Where a report has many commands, a longer one would bury the findings around it. */
const maxPrintedCommandLength = 400;
/** A report with so few commands has room for their inline patches, up to this length. */
const fewCommands = { maxCount: 3, maxLength: 1_000 };
/** A block with more contested fields is summarized. */
export const maxListedFields = 5;
const maxSummarizedLinesPerSide = 1;

interface Printer extends TextOptions {
  readonly run: PlanRun;
  readonly styles: TextStyles;
  /** The commands and the warnings that the report already has. */
  readonly printedTexts: Set<string>;
  readonly commandCount: number;
}

/**
 * Returns a function that prints the block which a finding starts, or nothing if another block covers the finding. Call
 * it in the order of the report, since what many findings share is printed only the first time.
 */
export function createFindingPrinter(
  run: PlanRun,
  groups: readonly FindingGroup[],
  options: TextOptions,
): (finding: PlanFinding) => string | undefined {
  const commandCount = new Set(groups.flatMap(([{ finding }]) => finding.command?.line ?? [])).size;
  const styles = createTextStyles(options.useColor);
  const printer: Printer = { ...options, run, styles, printedTexts: new Set(), commandCount };
  const isContested = ({ finding }: FindingOccurrence): boolean => !options.isVerbose && finding.diff !== undefined;
  const blocks = [
    ...groups.filter((group) => !group.every(isContested)),
    ...groupBy(groups.filter((group) => group.every(isContested)).flat(), ({ finding }) =>
      getBlockKey(finding, printer),
    ).values(),
  ];
  const blocksByFirstFinding = new Map(blocks.map((block) => [block[0].finding, block]));
  return (finding) => {
    const block = blocksByFirstFinding.get(finding);
    if (block === undefined) return undefined;
    return (block.every(isContested) ? formatContestedFields : formatFindingGroup)(printer, block).join("\n");
  };
}

function getBlockKey(finding: HiddenFinding, printer: Printer): string {
  const { code, severity, verdict, isDeferred, managers, advice, warnings, command, notes = [] } = finding;
  const commandText = command && (pointToCommand(command, printer) ?? command.line);
  const managerNames = managers.map(({ manager }) => manager);
  const isOld = notes.includes(oldErrorNote);
  return JSON.stringify([
    code,
    severity,
    verdict,
    isDeferred,
    managerNames,
    advice,
    warnings,
    commandText,
    isOld,
    finding.isHiddenByName,
  ]);
}

function formatFindingGroup(printer: Printer, [first, ...repeats]: FindingGroup): readonly string[] {
  const { plan, finding } = first;
  const { styles, useColor } = printer;
  const object = getSubject(finding);
  const frameStyle = { gutter: styles.faint, squiggle: (text: string) => styles.severity(finding.severity, text) };
  return [
    ...formatHeading(printer, first, object && `${formatObjectKey(object)} ${printPath(finding.path)}`),
    ...formatCodeFrame(plan.texts.redactedLines(finding.file), finding.range, frameStyle),
    ...formatDiffLines(finding.diff, { useColor }),
    ...formatHelp(printer, finding, "help:"),
    ...formatRelated(printer, first),
    ...formatRepeats(printer, first, repeats),
  ];
}

function formatContestedFields(printer: Printer, block: FindingGroup): readonly string[] {
  const [{ finding }] = block;
  // One field of a base counts once, however many overlays apply it.
  const fieldCount = new Set(block.map((one) => `${nameObject(one)} ${printPath(one.finding.path)}`)).size;
  if (fieldCount > maxListedFields)
    return [...summarizeFields(printer, block), ...formatHelp(printer, finding, `help for all ${block.length}:`)];
  const groups = [...groupBy(block, (one) => JSON.stringify([one.finding.detail, one.finding.diff])).values()];
  return groups.flatMap(([first, ...repeats], index) => [
    ...(isAtSamePlace(first, groups[index - 1]?.at(-1))
      ? [printer.styles.strong(sanitizeLine(`  also ${formatShortFieldPath(first.finding.path)}`))]
      : formatHeading(printer, first, nameObject(first))),
    ...formatDiffLines(first.finding.diff, { useColor: printer.useColor }),
    ...(index === groups.length - 1
      ? formatHelp(printer, finding, index === 0 ? "help:" : `help for ${index === 1 ? "both" : `all ${index + 1}`}:`)
      : []),
    ...formatRelated(printer, first),
    ...formatRepeats(printer, first, repeats),
  ]);
}

/** The fields of a packed chart have no line of their own, so those of one object need only one heading. */
function isAtSamePlace(one: FindingOccurrence, other: FindingOccurrence | undefined): boolean {
  if (other?.plan !== one.plan || nameObject(one) !== nameObject(other)) return false;
  return one.finding.file === other.finding.file && one.finding.range.start === other.finding.range.start;
}

/**
 * Shows the first fields, each for its first object, and counts the rest. A field of the same objects as the one before
 * it gets only its heading, unless that is a single object.
 */
function summarizeFields(printer: Printer, block: FindingGroup): readonly string[] {
  const groups = [...groupBy(block, ({ finding }) => printPath(finding.path)).values()];
  let lastObjects: string | undefined;
  const lines = groups.slice(0, maxListedFields).flatMap(([first, ...others]) => {
    const { diff } = first.finding;
    const areAlike = others.every(({ finding }) => JSON.stringify(finding.diff) === JSON.stringify(diff));
    const rest = `, and ${formatCount(others.length, "more object")}${areAlike ? "" : " with other values"}`;
    const objects = JSON.stringify([first, ...others].map(nameObject));
    const isRepeated = objects === lastObjects;
    lastObjects = objects;
    const subject = isRepeated ? undefined : nameObject(first) + (others.length > 0 ? rest : "");
    const heading = formatHeading(printer, first, subject);
    if (isRepeated && others.length > 0) return heading;
    return [
      ...heading,
      ...formatDiffLines(diff, { useColor: printer.useColor, maxLinesPerSide: maxSummarizedLinesPerSide }),
    ];
  });
  const otherNames = groups.slice(maxListedFields).map(([{ finding }]) => formatShortFieldPath(finding.path));
  if (otherNames.length > 0) lines.push(sanitizeLine(`  also ${formatList(otherNames)}; --verbose shows each`));
  return lines;
}

function nameObject({ plan, finding }: FindingOccurrence): string {
  const object = getSubject(finding);
  return object === undefined ? describeUnit(plan) : formatObjectKey(object);
}

function formatHeading(
  { run, styles }: Printer,
  { plan, finding }: FindingOccurrence,
  subject: string | undefined,
): readonly string[] {
  const { code, severity } = finding;
  const prefix = `${styles.strong(`${formatLocation(run, plan, finding)}:`)} ${styles.severity(severity, `${severity}:`)}`;
  const headline = sanitizeLine(composeFindingHeadline(finding));
  const lines = [`${prefix} ${styles.strong(headline)} ${styles.faint(`[${code}]`)}`];
  if (subject !== undefined) lines.push(styles.faint(`  ${sanitizeLine(subject)}`));
  if (plan.environment !== undefined) lines.push(styles.faint(`  in ${sanitizeLine(plan.environment)}`));
  return lines;
}

function formatHelp(printer: Printer, finding: PlanFinding, label: string): readonly string[] {
  const helps = [
    describeAdvice(printer, finding),
    finding.command && describeCommand(printer, finding.command),
    describeHiddenChoice(finding),
  ];
  return helps
    .filter((help) => help !== undefined)
    .map((help, index) => `  ${printer.styles.strong(index === 0 ? label : "help:")} ${sanitizeLine(help)}`);
}

export function describeHiddenChoice({ isHiddenByName }: HiddenFinding): string | undefined {
  return isHiddenByName && "Add --show-hidden to see what its name hides";
}

/** A warning about the whole apply is printed once. */
function describeAdvice({ printedTexts }: Printer, { advice, applyWarning }: PlanFinding): string | undefined {
  if (applyWarning === undefined) return advice;
  if (printedTexts.has(applyWarning.text)) return applyWarning.otherAdvice;
  printedTexts.add(applyWarning.text);
  return advice;
}

/** One command may settle many findings, so each is printed once. */
function describeCommand(printer: Printer, command: AdvisedCommand): string {
  const pointer = pointToCommand(command, printer);
  if (pointer !== undefined) return pointer;
  if (printer.printedTexts.has(command.line)) return `To ${command.purpose}, run the command above`;
  printer.printedTexts.add(command.line);
  return describeAdvisedCommand(command);
}

/** Whether a command is printed whole, even with an inline patch. A retirement has its own preview instead. */
export function hasRoomFor({ line, previewLine }: AdvisedCommand, commandCount: number): boolean {
  return previewLine === undefined && commandCount <= fewCommands.maxCount && line.length <= fewCommands.maxLength;
}

/** Says where to get a command that the report leaves out. Undefined if the command is printed. */
export function pointToCommand(
  command: AdvisedCommand,
  { printsFullCommands, isVerbose, commandCount = Number.POSITIVE_INFINITY }: Partial<Printer>,
): string | undefined {
  const { line, purpose, previewLine, patch } = command;
  if (printsFullCommands || isVerbose || hasRoomFor(command, commandCount)) return undefined;
  if (previewLine !== undefined) return describeCommandOrPreview(command);
  return patch !== undefined || line.length > maxPrintedCommandLength
    ? `To ${purpose}, run the command that --full-commands prints here`
    : undefined;
}

function formatRelated({ run }: Printer, { plan, finding }: FindingOccurrence): readonly string[] {
  return finding.related.map((note) => `${formatLocation(run, plan, note)}: note: ${sanitizeLine(note.message)}`);
}

function formatRepeats(
  { run }: Printer,
  { plan, finding }: FindingOccurrence,
  repeats: readonly FindingOccurrence[],
): readonly string[] {
  const listedCount = countedCodes.has(finding.code) ? 0 : maxListedRepeatFindings;
  const lines = repeats.slice(0, listedCount).map((repeat) => {
    const namesUnit =
      repeat.plan !== plan && repeat.finding.unitName !== undefined && getSubject(repeat.finding) !== undefined;
    const subject = nameObject(repeat) + (namesUnit ? ` of ${describeUnit(repeat.plan)}` : "");
    return `${formatLocation(run, repeat.plan, repeat.finding)}: note: the same for ${sanitizeLine(subject)}`;
  });
  if (repeats.length > listedCount) lines.push(`  and for ${repeats.length - listedCount} more; -o json lists all`);
  return lines;
}

export function formatLocation(
  { getFileName }: Pick<PlanRun, "getFileName">,
  { texts }: Plan,
  { file, range }: SourceLocation,
): string {
  const { line, column } = texts.positionAt(file, range.start);
  return `${sanitizeLine(getFileName(file))}:${line + 1}:${column + 1}`;
}
