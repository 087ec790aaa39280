/**
 * Adds an annotation to the user's own template, without parsing it. Invariant: the template keeps a single
 * `annotations` key under all values, also where it has one inside a condition that is now false.
 */
import { getFieldName } from "../../../../shared/fieldpath/pathElement.ts";
import { findNextLineStart, startOfLine } from "../../../../shared/manifest/lineIndex.ts";
import { detectNewline } from "../../../../shared/manifest/writeValues.ts";
import type { Candidate } from "../candidate.ts";
import { toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { findOwnTemplateLine } from "./templateLine.ts";

const annotationsLinePattern = /^ +annotations:\s*$/;
const conditionLinePattern = /^\s*\{\{-? ?(?:if|with)\b[^}]*\}\}\s*$/;
const controlLinePattern = /^\s*\{\{-? ?(?:if|with|range|else|end)\b/;

export function listAnnotationEdits({ unit, object, field, suitsEveryRelease }: PendingChange): readonly Candidate[] {
  if (unit.release === undefined || !suitsEveryRelease) return [];
  const { path, live } = field;
  const [root, parent, key] = path.map(getFieldName);
  if (root !== "metadata" || parent !== "annotations" || key === undefined || typeof live !== "string") return [];
  const metadata = findOwnTemplateLine(unit, object, object.sources.get("/metadata"), root);
  const entry = `${key}: ${JSON.stringify(live)}`;
  if (metadata === undefined || entry.includes("{{")) return [];
  const { file, text } = metadata;
  const start = findNextLineStart(text, metadata.key.start);
  const isBlockAtMargin =
    startOfLine(text, metadata.key.start) === metadata.key.start &&
    /^metadata:\s*(?:#.*\s*)?$/.test(text.slice(metadata.key.start, start));
  if (!isBlockAtMargin) return [];
  const length = text.slice(start).search(/^(?:\w|---)/m);
  const end = length < 0 ? text.length : start + length;
  const newline = detectNewline(text);
  const lines = addEntry(text.slice(start, end).split(newline), key, entry);
  return lines === undefined
    ? []
    : [toGuess({ file, text: text.slice(0, start) + lines.join(newline) + text.slice(end) })];
}

/** Edits the lines below `metadata`. Undefined if they may print the key or `annotations` in a way that is not seen. */
function addEntry(lines: readonly string[], key: string, entry: string): readonly string[] | undefined {
  const indent = lines.map((line) => /^( +)\w+:/.exec(line)?.[1]).find((spaces) => spaces !== undefined);
  const [index, secondIndex] = lines.flatMap((line, at) => (annotationsLinePattern.test(line) ? at : []));
  if (indent === undefined || secondIndex !== undefined || lines.some((line) => line.includes(key))) return undefined;
  const heading = `${indent}annotations:`;
  if (index === undefined)
    return lines.some((line) => /annotations/i.test(line)) ? undefined : [heading, indent + indent + entry, ...lines];
  const firstEntry = lines.slice(index + 1).find((line) => line.trim() !== "" && !controlLinePattern.test(line)) ?? "";
  const entryIndent = Number(/indent (\d{1,2})\b/.exec(firstEntry)?.[1] ?? firstEntry.search(/\S/));
  const added = [heading, " ".repeat(entryIndent > indent.length ? entryIndent : 2 * indent.length) + entry];
  // The key moves out of the conditions that start right above it, and their entries follow the new one.
  const position = lines.slice(0, index).findLastIndex((line) => !conditionLinePattern.test(line)) + 1;
  return lines.toSpliced(index, 1).toSpliced(position, 0, ...added);
}
