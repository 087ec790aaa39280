/** The two documents of the editor's diff view, shared by the apply preview, the dry run, migrations and explained writes. */
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { toOneLine } from "../../shared/ownership/words.ts";
import { printStates, type StatePair } from "./stateDiff.ts";

export interface DiffText {
  /** The verdict first, one line each. */
  readonly summary: readonly string[];
  /** What each side shows: "Live", "After the apply". */
  readonly captions: readonly [string, string];
  /** Comments above fields on the right side. */
  readonly comments?: readonly { readonly path: FieldPath; readonly text: string }[];
}

export interface DiffDocuments {
  readonly before: string;
  readonly after: string;
  /** The zero-based line of each comment in `after`. */
  readonly commentLines: readonly number[];
}

/** VS Code folds a longer run of unchanged lines at the top of a diff, which would hide the verdict. */
const maxLinesAboveCaption = 5;

/**
 * The summary is the same on both sides, so that the diff does not colour it as an addition. The captions differ, so that the diff
 * opens at the top.
 */
export function composeDiff(states: StatePair, { summary, captions, comments = [] }: DiffText): DiffDocuments {
  const printed = printStates(states);
  const lines = printed === undefined ? [...summary, "The object is too large to show"] : summary;
  const header = (caption: string): string[] => lines.toSpliced(maxLinesAboveCaption, 0, caption).map((line) => `# ${toOneLine(line)}`);
  const located = comments.map(({ path, text }, index) => ({ text, index, line: printed?.after.lineOf(path) ?? 0 }));
  const after = header(captions[1]);
  const commentLines: number[] = [];
  for (const [number, line] of (printed?.after.text ?? "").split("\n").entries()) {
    for (const { text, index } of located.filter((comment) => comment.line === number)) {
      commentLines[index] = after.length;
      after.push(`# ${toOneLine(text)}`);
    }
    after.push(line);
  }
  return { before: [...header(captions[0]), printed?.before.text ?? ""].join("\n"), after: after.join("\n"), commentLines };
}
