/**
 * Distinguishes the YAML comment that describes one key from a file's header, a group's heading and commented-out YAML.
 */

import { endOfLine, startOfLine } from "./lineIndex.ts";
import type { Range } from "./model.ts";

/**
 * Extends the line range of a removed entry to include the comment above it, if that comment names the key or can
 * describe no other entry.
 */
export function includeOwnComment(text: string, range: Range, key: string, hasNextEntry: boolean): Range {
  const readLine = (lineStart: number): string => text.slice(lineStart, endOfLine(text, lineStart));
  const column = readLine(range.start).search(/\S/);
  let start = range.start;
  while (start > 0) {
    const lineStart = startOfLine(text, start - (text.startsWith("\r\n", start - 2) ? 2 : 1));
    const line = readLine(lineStart);
    if (line.search(/\S/) !== column || line[column] !== "#" || looksLikeYaml(line.slice(column + 1).trim())) break;
    start = lineStart;
  }
  const firstWord = /^[a-z]{3,}/i
    .exec(key)?.[0]
    .replace(/(?<=[a-z])[A-Z].*/, "")
    .toLowerCase();
  const namesKey = firstWord !== undefined && text.slice(start, range.start).toLowerCase().includes(firstWord);
  const nextLine = readLine(range.end);
  const headsOtherKeys = hasNextEntry && nextLine.search(/\S/) === column && nextLine[column] !== "#";
  return namesKey || (start > 0 && !headsOtherKeys) ? { start, end: range.end } : range;
}

/** Whether a comment looks like commented-out YAML, or like a directive such as `yaml-language-server: …`. */
function looksLikeYaml(comment: string): boolean {
  return comment.startsWith("- ") || (comment.split(" ", 1)[0] ?? "").endsWith(":");
}
