/** Formats the preview of a retirement: the verdict, a summary of what the objects have in common, and each object. */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatCount, formatList, toSanitizedLine } from "../../../shared/util/text.ts";
import type { Hidden } from "../../applyPlan/masking/public.ts";
import { listPlainRows, toChangedObject } from "../../checks/printers/public.ts";
import type { RetiredObject } from "./retirements.ts";

export function formatRetirements(objects: readonly Hidden<RetiredObject>[]): string {
  const [firstObject, secondObject] = objects;
  const sections =
    firstObject !== undefined && secondObject === undefined
      ? [formatSection(nameWithFile(firstObject), [...firstObject.summary, ...describeProblem(firstObject)])]
      : [...summarize(objects), formatSection("Objects:", listDetails(objects))];
  return [[describeVerdict(objects)], ...sections]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

function describeVerdict(objects: readonly RetiredObject[]): string {
  const count = (matches: (object: RetiredObject) => boolean): number => objects.filter(matches).length;
  const readyCount = count(({ patch }) => patch !== undefined);
  const problemCount = count(({ problem }) => problem !== undefined);
  const conflictCount = count(({ conflicts }) => conflicts.length > 0);
  const removedCount = objects.reduce((sum, { removed }) => sum + removed.length, 0);
  const clauses = [
    readyCount === 0
      ? "No old manager can be removed"
      : `Removing the old manager changes ${formatCount(readyCount, "object")}, and deletes or resets ${formatCount(removedCount, "field")}`,
  ];
  if (problemCount > 0) clauses.push(`no command for ${formatCount(problemCount, "object")}`);
  if (conflictCount > 0) clauses.push(`conflicts remain in ${formatCount(conflictCount, "object")}`);
  return clauses.join("; ");
}

function summarize(objects: readonly RetiredObject[]): readonly (readonly string[])[] {
  const summarizeStage = (stage: "immediate" | "ofNextApply"): readonly string[] =>
    listPlainRows(objects.map(({ object, preview }) => toChangedObject(object, preview?.[stage] ?? []))).flatMap(
      ({ heading, lines }) => (heading === undefined ? lines : [heading, ...lines.map((line) => `  ${line}`)]),
    );
  return [
    groupSentences(objects, ({ preview }) => preview?.firstSteps ?? []),
    formatSection("The command, at once:", summarizeStage("immediate")),
    formatSection("The next apply then:", summarizeStage("ofNextApply")),
    formatSection("Left open:", groupSentences(objects, listOpenPoints)),
  ];
}

/** Each distinct sentence once, with the objects that it is about. */
function groupSentences(
  objects: readonly RetiredObject[],
  listSentences: (object: RetiredObject) => readonly string[],
): readonly string[] {
  const entries = objects.flatMap((retired) =>
    listSentences(retired).map((sentence) => ({ sentence, name: formatObjectKey(retired.object) })),
  );
  return [...groupBy(entries, ({ sentence }) => sentence)].map(([sentence, group]) => {
    const names =
      group.length === objects.length ? `all ${group.length} objects` : formatList(group.map(({ name }) => name));
    return toSanitizedLine(`${sentence} (${names})`);
  });
}

/**
 * Lists each object's details, since the summary names only a few objects per line. Leaves out the lines that all
 * objects share, and changes to the tools' own labels.
 */
function listDetails(objects: readonly RetiredObject[]): readonly string[] {
  const listLines = (retired: RetiredObject): readonly string[] => [
    ...new Set(retired.consequences.filter(({ category }) => category !== "bookkeeping").map(({ text }) => text)),
    ...listOpenPoints(retired),
  ];
  const occurrences = groupBy(objects.flatMap(listLines), (line) => line);
  return objects.flatMap((retired) => [
    toSanitizedLine([nameWithFile(retired), retired.preview?.handOver ?? []].flat().join(": ")),
    ...listLines(retired)
      .filter((line) => occurrences.get(line)?.length !== objects.length)
      .map(indent),
  ]);
}

function listOpenPoints(retired: RetiredObject): readonly string[] {
  return [...(retired.preview?.caveats ?? []), ...describeProblem(retired)];
}

function describeProblem({ problem }: RetiredObject): readonly string[] {
  return problem === undefined ? [] : [`No command: ${problem}`];
}

function nameWithFile({ file, object }: RetiredObject): string {
  return `${file}: ${formatObjectKey(object)}`;
}

function formatSection(heading: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [heading, ...lines.map(indent)];
}

function indent(line: string): string {
  return `  ${line.replaceAll("\n", " ")}`;
}
