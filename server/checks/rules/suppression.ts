/** Tells whether the user ignores a finding, in `.field-ownership.yaml` or by a comment. */
import type { Range } from "../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";

/** The user's suppressions, with the text that may contain ignore comments. */
export interface Suppressions extends Pick<Snapshot, "ignores"> {
  readonly text: string;
}

/**
 * Whether the user ignores this rule here: in `.field-ownership.yaml`, or by a comment at the end of the line or above
 * it.
 */
export function isFindingSuppressed(
  { text, ignores }: Suppressions,
  code: string,
  pathText: string,
  range: Range,
): boolean {
  if (ignores.some((ignore) => ignore.code === code && (ignore.field === undefined || ignore.field === pathText)))
    return true;
  return hasIgnoreComment(text, code, range);
}

export function hasIgnoreComment(text: string, code: string, range: Range): boolean {
  return text.includes("field-ownership-ignore:") && readIgnoreComments(text, range.start).includes(code);
}

/**
 * Reads the rule codes of `# field-ownership-ignore: CODE reason` comments on or above this line. The reason is
 * required.
 */
function readIgnoreComments(text: string, offset: number): readonly string[] {
  let start = findLineStart(text, offset);
  const end = text.indexOf("\n", offset);
  const lines = [text.slice(start, end < 0 ? undefined : end)];
  while (start > 0 && lines.length < maxCommentLines) {
    const previousLine = text.slice(findLineStart(text, start - 1), start);
    if (!previousLine.trimStart().startsWith("#")) break;
    lines.push(previousLine);
    start -= previousLine.length;
  }
  return lines.flatMap((line) => /#\s*field-ownership-ignore:\s*([a-z0-9.-]+)\s+\S/.exec(line)?.[1] ?? []);
}

/** The maximum number of comment lines scanned above a field. */
const maxCommentLines = 50;

function findLineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;
}
