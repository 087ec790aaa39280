/** Redacts the diff of an edited file like a code frame, but shows its keys and the values that the edit writes. */
import { isPublicPostRendererLine } from "../manifest/postRendererTexts.ts";
import { type FindingRange, redactForCodeFrames } from "./codeFrames.ts";
import { redactSecrets } from "./redactSource.ts";
import { minSecretLength } from "./storedValues.ts";
import { listStructureLines } from "./yamlStructure.ts";

interface DiffContent {
  readonly file: string;
  readonly content: string;
  /** The other side of the diff. */
  readonly otherContent: string;
  /** Whether `content` is the text after the edits. */
  readonly isEdited: boolean;
}

/**
 * Creates a function that gives each line of `content` as a diff may show it. A changed line is also shown if its value is part of one of the `publicTexts`.
 */
export function createDiffLineRedactor(
  { file, content, otherContent, isEdited }: DiffContent,
  findings: readonly FindingRange[],
  publicTexts: readonly string[],
): (line: number, originalLine: string) => string {
  const redactedLines = redactForCodeFrames(file, content, findings).split(/\r?\n/);
  // Lines with a Secret's value stay hidden, even if that value happens to be part of one of the `publicTexts`.
  const linesWithoutSecrets = (/\bkind["']?: *["']?Secret\b/.test(content) ? redactSecrets(content) : content).split(
    /\r?\n/,
  );
  const otherLines = new Set(otherContent.split(/\r?\n/));
  const structureLines = listStructureLines(content);
  const isOwnLine = createOwnLineTest(file, content, otherLines);
  return (line, originalLine) => {
    if (isPublicPostRendererLine(content, originalLine) || (isEdited && isOwnLine(line))) return originalLine;
    const isOutsideSecret = linesWithoutSecrets[line]?.trim() === originalLine.trim();
    const isShowable = isOutsideSecret && !otherLines.has(originalLine);
    const publicLine = isShowable ? showPublicValues(originalLine, otherContent, publicTexts) : undefined;
    if (publicLine !== undefined && (publicLine === originalLine || redactedLines[line] !== originalLine))
      return publicLine;
    if (redactedLines[line]?.trim()) return redactedLines[line];
    return (isOutsideSecret ? structureLines[line] : undefined) ?? originalLine.replace(/\S.*/s, "•••");
  };
}

/**
 * Creates a test for the lines that an edit adds to a template or a patch, which the user is asked to approve. A line
 * that repeats a word of a removed one may be the user's own, moved or changed.
 */
function createOwnLineTest(file: string, content: string, formerLines: ReadonlySet<string>): (line: number) => boolean {
  const lines = content.split(/\r?\n/);
  const currentLines = new Set(lines);
  const listValueWords = (line: string): readonly string[] =>
    line.split(/[\s"',[\]{}]+/).filter((word) => word.length >= minSecretLength && !word.endsWith(":"));
  const removedWords = new Set([...formerLines].filter((line) => !currentLines.has(line)).flatMap(listValueWords));
  const isTemplate = /(?:^|[\\/])templates[\\/]/.test(file);
  let patchesIndentation: number | undefined;
  const isInPatches = lines.map((line) => {
    const indentation = line.search(/[^ -]/);
    if (indentation >= 0 && indentation <= (patchesIndentation ?? -1)) patchesIndentation = undefined;
    if (/^[ -]*(?:patches|postRenderers):/.test(line)) patchesIndentation ??= indentation;
    return patchesIndentation !== undefined;
  });
  return (index) => {
    const line = lines[index] ?? "";
    const isNew = !formerLines.has(line) && listValueWords(line).every((word) => !removedWords.has(word));
    return isNew && (isTemplate || isInPatches[index] === true);
  };
}

/**
 * Redacts a line of YAML. Keys stay visible, and so does each value that is one of `publicTexts` or a part of one, such
 * as an image's tag, and so does a boolean or null. Other values and any comment are hidden. Returns undefined if
 * the line's only value must be hidden. `otherContent` is the other side of the diff.
 */
function showPublicValues(line: string, otherContent: string, publicTexts: readonly string[]): string | undefined {
  const isPublic = (text: string): boolean => {
    const value = text.trim().replace(/^["']|["']$|^[|>][+-]?$/g, "");
    if (/^(?:true|false|null)$/.test(text.trim())) return true;
    return publicTexts.some((publicText) => publicText.includes(value) || JSON.stringify(publicText).includes(value));
  };
  const [prefix = ""] = /^ *(?:- )?(?:"?[\w./-]+"?:(?: +|$))?/.exec(line) ?? [];
  const rest = line.slice(prefix.length);
  if (isPublic(rest)) return line;
  const commentStart = rest.search(/(?:^| )#/);
  const value = commentStart < 0 ? rest : rest.slice(0, commentStart);
  const comment = commentStart < 0 ? "" : " # •••";
  if (isPublic(value))
    return prefix.trim() === "" && value === "" ? undefined : `${prefix}${value}`.trimEnd() + comment;
  if (!/^[[{]/.test(value)) return undefined;
  let previousOffset = 0;
  // A quoted text may hold anything that looks like a key or a separator, so it is one token.
  const flowText = value.replace(/"(?:[^"\\]|\\.)*"?|'[^']*'?|[^\s,[\]{}]+/g, (token: string, offset: number) => {
    const isKey = /^[\w./-]+:$/.test(token) && /[{,] ?$/.test(value.slice(Math.max(0, offset - 2), offset));
    const isUnchanged = otherContent.includes(value.slice(previousOffset, offset + token.length + 1));
    previousOffset = offset;
    return isKey || (isPublic(token) && !isUnchanged) ? token : "•••";
  });
  return prefix + flowText + comment;
}
