/**
 * The two documents of the editor's diff view, shared by the apply preview, the dry run, migrations and explained
 * writes.
 */
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import { type ObjectBeforeAndAfter, type PrintedObjectYaml, printBeforeAndAfter } from "./stateDiff.ts";

export interface DiffAnnotations {
  /** The lines of the header comment, starting with the verdict. */
  readonly summary: readonly string[];
  /** The captions of the left and right side, such as "Live" and "After the apply". */
  readonly captions: readonly [string, string];
  /** Comments above fields on the right side. One that `isProblem` is on the left side too, where it can be. */
  readonly comments?: readonly { readonly path: FieldPath; readonly text: string; readonly isProblem?: boolean }[];
}

export interface DiffDocuments {
  readonly before: string;
  readonly after: string;
  /** The zero-based line of each comment in `after`. */
  readonly commentLines: readonly number[];
}

/**
 * The maximum number of summary lines above the caption, which is the first line that differs between the two sides. VS
 * Code would fold a longer run of unchanged lines at the top of a diff, and so hide the verdict.
 */
const maxLinesAboveCaption = 5;

/**
 * Builds both sides of the diff. The summary is the same on both, so that it is not coloured as an addition. The
 * captions differ, so that the editor opens the diff at the top.
 */
export function composeDiff(
  states: ObjectBeforeAndAfter,
  { summary, captions, comments = [] }: DiffAnnotations,
): DiffDocuments {
  const printedStates = printBeforeAndAfter(states);
  const summaryLines = printedStates === undefined ? [...summary, "The object is too large to show"] : summary;
  const buildHeader = (caption: string): string[] =>
    summaryLines.toSpliced(maxLinesAboveCaption, 0, caption).map((line) => `# ${toSanitizedLine(line)}`);
  const locatedComments = comments.map(({ path, text, isProblem }) => ({
    text: `# ${toSanitizedLine(text)}`,
    afterLine: printedStates?.after.findLineOfField(path) ?? 0,
    beforeLine: isProblem && printedStates ? findReplacedLine(printedStates, path) : undefined,
  }));
  const beforeLines = buildHeader(captions[0]);
  for (const [lineNumber, line] of (printedStates?.before.text ?? "").split("\n").entries()) {
    for (const { text, beforeLine } of locatedComments) if (beforeLine === lineNumber) beforeLines.push(text);
    beforeLines.push(line);
  }
  const afterLines = buildHeader(captions[1]);
  const commentLines: number[] = [];
  for (const [lineNumber, line] of (printedStates?.after.text ?? "").split("\n").entries()) {
    for (const [index, { text, afterLine }] of locatedComments.entries()) {
      if (afterLine !== lineNumber) continue;
      commentLines[index] = afterLines.length;
      afterLines.push(text);
    }
    afterLines.push(line);
  }
  return { before: beforeLines.join("\n"), after: afterLines.join("\n"), commentLines };
}

/**
 * The line of a field on the left side, if the right side replaces it. A problem above such a line stands on both
 * sides, so that it is not coloured as an addition. Above an unchanged line, VS Code could fold that comment away.
 */
function findReplacedLine(
  { before, after }: Readonly<Record<"before" | "after", PrintedObjectYaml>>,
  path: FieldPath,
): number | undefined {
  if (!before.hasField(path) || !after.hasField(path)) return undefined;
  const getText = (side: PrintedObjectYaml): string | undefined => side.text.split("\n")[side.findLineOfField(path)];
  return getText(before) === getText(after) ? undefined : before.findLineOfField(path);
}
