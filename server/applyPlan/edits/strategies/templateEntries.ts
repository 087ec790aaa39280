/** Finds the lines of an entry in a template's text, and removes them or puts them under a condition. */

import { endOfLine, findNextLineStart, startOfLine } from "../../../../shared/manifest/lineIndex.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import { detectNewline } from "../../../../shared/manifest/writeValues.ts";

/**
 * The lines of a key or a list item, with the last line break. Undefined if the entry goes on behind a condition:
 * without its first lines, the rest would join a neighbor as soon as a value switches it on.
 */
export function locateEntryLines(text: string, entryOffset: number): Range | undefined {
  const start = startOfLine(text, entryOffset);
  const column = entryOffset - start;
  let end = findNextLineStart(text, entryOffset);
  // A list may be as deep as its key.
  const firstLine = text.slice(entryOffset, end);
  const mayHaveItems = !firstLine.startsWith("- ") && /:\s*(?:#.*\s*)?$/.test(firstLine);
  let hasItems = false;
  let isBehindCondition = false;
  for (let offset = end; offset < text.length; offset = findNextLineStart(text, offset)) {
    const line = text.slice(offset, endOfLine(text, offset));
    const isControl = isControlLine(text, offset);
    isBehindCondition ||= isControl;
    const lineColumn = findPrintedColumn(line);
    const isComment = /^\s*(?:#|\{\{-? ?\/\*)/.test(line);
    if (isControl || lineColumn < 0 || (isComment && (isBehindCondition || lineColumn <= column))) continue;
    const isItem: boolean = lineColumn === column && mayHaveItems && (hasItems ? /^ *(?:- |\{\{)/ : /^ *- /).test(line);
    if (lineColumn <= column && !isItem) break;
    if (isBehindCondition) return undefined;
    hasItems ||= isItem;
    end = findNextLineStart(text, offset);
  }
  return { start, end };
}

/** A line that starts with an action prints where its `indent` or `nindent` says. Negative for a blank line. */
function findPrintedColumn(line: string): number {
  const width = /^\s*\{\{/.test(line) ? /\bn?indent (\d{1,3})\b/.exec(line)?.[1] : undefined;
  return width === undefined ? line.search(/\S/) : Number(width);
}

/** Removes an entry's lines, with the conditions and parent keys that are then empty. */
export function removeEntry(text: string, lines: Range): string {
  const wider = includeEmptiedParent(text, includeEmptiedBlock(text, lines));
  return wider.start < lines.start ? removeEntry(text, wider) : text.slice(0, lines.start) + text.slice(lines.end);
}

/**
 * Extends the lines to the parent key above them, if they hold the parent's only entry. The parent would otherwise be
 * left with a null value.
 */
export function includeEmptiedParent(text: string, lines: Range): Range {
  const parentStart = startOfLine(text, Math.max(0, lines.start - 2));
  const indentation = /^( *)[\w.-]+:\s*$/.exec(text.slice(parentStart, lines.start))?.[1];
  if (indentation === undefined) return lines;
  return mayPrintEntry(text, lines.end, indentation.length) ? lines : { start: parentStart, end: lines.end };
}

/** Whether the lines from an offset on may print a further entry of a map whose key has this indentation. */
function mayPrintEntry(text: string, offset: number, parentIndent: number): boolean {
  for (let start = offset; start < text.length; start = findNextLineStart(text, start)) {
    const line = text.slice(start, endOfLine(text, start));
    if (/^\s*(?:#|$)/.test(line) || isControlLine(text, start)) continue;
    // Any other `{{ }}` action can print entries, whatever its own indentation. A list may be as deep as its key.
    const indent = line.search(/\S/);
    return (
      indent > parentIndent ||
      line.startsWith("{{", indent) ||
      (indent === parentIndent && line.startsWith("- ", indent))
    );
  }
  return false;
}

/** Whether the line at an offset holds nothing but one of these control actions. */
function isControlLine(
  text: string,
  offset: number,
  keywords: readonly string[] = ["if", "with", "range", "else", "end"],
): boolean {
  const line = text.slice(startOfLine(text, offset), endOfLine(text, offset)).trim();
  return keywords.includes(/^\{\{-? ?(\w+)/.exec(line)?.[1] ?? "") && line.indexOf("}}") === line.length - 2;
}

/** Extends the lines to the condition around them, if nothing else is in it. */
function includeEmptiedBlock(text: string, lines: Range): Range {
  const previousLineStart = startOfLine(text, Math.max(0, lines.start - 2));
  const emptiesBlock =
    lines.start > 0 &&
    isControlLine(text, previousLineStart, ["if", "with"]) &&
    isControlLine(text, lines.end, ["end"]);
  return emptiesBlock ? { start: previousLineStart, end: findNextLineStart(text, lines.end) } : lines;
}

export function addCondition(text: string, { start, end }: Range, condition: string): string {
  const lines = text.slice(start, end);
  const newline = detectNewline(text);
  const indent = lines.slice(0, lines.search(/\S/));
  const block = [`${indent}{{- if ${condition} }}`, lines.trimEnd(), `${indent}{{- end }}`].join(newline);
  return text.slice(0, start) + block + newline + text.slice(end);
}
