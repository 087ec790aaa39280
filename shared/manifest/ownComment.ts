/**
 * Distinguishes the YAML comment that describes one key from a file's header, a group's heading and commented-out YAML.
 */

import { endOfLine, findNextLineStart, startOfLine } from "./lineIndex.ts";
import type { Range } from "./model.ts";

/**
 * Extends the line range of a removed entry to include the comment above it, if that comment is about this entry and
 * no other. In doubt the comment stays.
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
  if (start === range.start) return range;
  const comment = text.slice(start, range.start);
  const laterLines = hasNextEntry ? listParagraphLines(text, range.end, column) : [];
  const laterKeys = laterLines.filter((line) => !line.startsWith("#"));
  const letters = toLetters(key);
  const namesWholeKey = letters.length > 2 && toLetters(comment).includes(letters);
  if (namesWholeKey && !laterKeys.some((later) => toLetters(later).startsWith(letters))) return { ...range, start };
  const standsOverOthers = laterLines[0]?.startsWith("#") === false;
  const isLabel = (comment.match(/\w+/g) ?? []).length <= maxLabelWords;
  const isHeading = (standsOverOthers && isLabel) || laterKeys.some((later) => namesFirstWord(comment, later));
  return !isHeading && (namesFirstWord(comment, key) || (start > 0 && !standsOverOthers)) ? { ...range, start } : range;
}

/** A comment this short, such as "Proxy settings", is a heading rather than a description. */
const maxLabelWords = 2;

/** A heading is told by the next few keys, and a map may have thousands. */
const maxParagraphLines = 50;

/** The lines that start at `column`, up to a blank line or the end of their map, without their indentation. */
function listParagraphLines(text: string, offset: number, column: number): readonly string[] {
  const lines: string[] = [];
  for (let start = offset; lines.length < maxParagraphLines; start = findNextLineStart(text, start)) {
    const line = text.slice(start, endOfLine(text, start));
    const indent = line.search(/\S/);
    if (indent < column) break;
    if (indent === column) lines.push(line.slice(column));
  }
  return lines;
}

function toLetters(text: string): string {
  return text.toLowerCase().replace(/[\s_.-]/g, "");
}

function namesFirstWord(comment: string, key: string): boolean {
  const word = /^[a-z]{3,}/i.exec(key)?.[0].replace(/(?<=[a-z])[A-Z].*/, "");
  return word !== undefined && comment.toLowerCase().includes(word.toLowerCase());
}

/** Whether a comment looks like commented-out YAML, or like a directive such as `yaml-language-server: …`. */
function looksLikeYaml(comment: string): boolean {
  return comment.startsWith("- ") || (comment.split(" ", 1)[0] ?? "").endsWith(":");
}
