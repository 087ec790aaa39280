/** Merges, prints and writes the file changes that plans propose. */
import { isDeepStrictEqual } from "node:util";
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import { rangesTouch, type TextEdit } from "../../shared/manifest/model.ts";
import { encodeLikeOriginal, getErrorCode, readRegularFile } from "../io/files/public.ts";
import { writeAtomically } from "../io/files/writeAtomically.ts";
import { redactForCodeFrames } from "../unit/plan/public.ts";
import type { FileRewrite, ObjectFinding, Plan, PlanFinding } from "../unit/types/public.ts";
import { type DiffSide, printUnifiedDiff } from "./unifiedDiff.ts";

interface MergedRewrites {
  /** One rewrite per file. */
  readonly rewrites: readonly FileRewrite[];
  /** The rewrites that overlap an earlier one. Each is left out whole, because its edits were simulated together. */
  readonly overlappingRewrites: readonly FileRewrite[];
}

/** Merges the rewrites of all units. Where two units change the same place, the first one wins. */
export function mergeRewrites(plans: readonly Pick<Plan, "rewrites">[]): MergedRewrites {
  const postponed: FileRewrite[] = [];
  const rewritesByFile = new Map<string, FileRewrite>();
  for (const rewrite of plans.flatMap(({ rewrites = [] }) => rewrites)) {
    const mergedRewrite = rewritesByFile.get(rewrite.file) ?? { ...rewrite, edits: [], fields: [], resolved: [] };
    if (
      mergedRewrite.text !== rewrite.text ||
      rewrite.edits.some(({ range }) => mergedRewrite.edits.some((edit) => rangesTouch(edit.range, range)))
    ) {
      const isMerged = (edit: TextEdit): boolean => mergedRewrite.edits.some((mergedEdit) => isDeepStrictEqual(mergedEdit, edit));
      if (!rewrite.edits.every(isMerged)) postponed.push(rewrite);
      else rewritesByFile.set(rewrite.file, { ...mergedRewrite, resolved: [...mergedRewrite.resolved, ...rewrite.resolved] });
      continue;
    }
    rewritesByFile.set(rewrite.file, {
      ...mergedRewrite,
      edits: [...mergedRewrite.edits, ...rewrite.edits],
      fields: [...mergedRewrite.fields, ...rewrite.fields],
      resolved: [...mergedRewrite.resolved, ...rewrite.resolved],
    });
  }
  return { rewrites: [...rewritesByFile.values()], overlappingRewrites: postponed };
}

/**
 * Formats a rewrite as a unified diff, with the same redaction as code frames. `findings` are the findings in that file. A changed line is
 * also shown if its value is part of one of the `publicTexts`.
 */
export function printFileRewrite(
  { file, text, edits }: FileRewrite,
  name: string,
  findings: readonly ObjectFinding<PlanFinding>[],
  useColor: boolean,
  publicTexts: readonly string[] = [],
): string {
  const editedText = applyEdits(text, edits);
  const toDiffSide = (content: string, otherContent: string, sideFindings: readonly ObjectFinding<PlanFinding>[]): DiffSide => {
    const redactedLines = redactForCodeFrames(file, content, sideFindings).split(/\r?\n/);
    const otherLines = new Set(otherContent.split(/\r?\n/));
    return {
      name,
      text: content,
      show(line, originalLine) {
        if (!otherLines.has(originalLine) && holdsOnlyPublicText(originalLine, publicTexts)) return originalLine;
        return redactedLines[line]?.trim() ? redactedLines[line] : originalLine.replace(/\S.*/s, "•••");
      },
    };
  };
  const shiftedFindings = findings.flatMap((finding) => shiftFindingByEdits(finding, edits));
  return printUnifiedDiff(toDiffSide(text, editedText, findings), toDiffSide(editedText, text, shiftedFindings), useColor);
}

/** Whether a line of YAML has nothing after its key but a public text, a part of one such as an image's tag, or an empty collection. */
function holdsOnlyPublicText(line: string, publicTexts: readonly string[]): boolean {
  const value = line
    .trim()
    .replace(/^(?:- )?(?:[\w./-]+:(?: |$))?/, "")
    .replace(/^["']|["']$|^\[\]$|^\{\}$/g, "");
  return publicTexts.some((publicText) => publicText.includes(value));
}

/** Moves a finding to its position after the edits. Returns an empty list if an edit replaces that position. */
function shiftFindingByEdits(finding: ObjectFinding<PlanFinding>, edits: readonly TextEdit[]): readonly ObjectFinding<PlanFinding>[] {
  const precedingEdits = edits.filter(({ range }) => range.start <= finding.range.start);
  if (precedingEdits.some(({ range }) => range.end > finding.range.start)) return [];
  const start = precedingEdits.reduce(
    (offset, { range, newText }) => offset + newText.length - (range.end - range.start),
    finding.range.start,
  );
  return [{ ...finding, range: { start, end: start } }];
}

const maxFileBytes = 256 * 1024 * 1024;

/** Writes a rewrite to disk. Resolves to undefined on success, or to the reason why the file was left unchanged. */
export async function writeRewrite({ file, text, edits }: FileRewrite): Promise<string | undefined> {
  try {
    const originalBytes = await readRegularFile(file, maxFileBytes);
    const encode = (content: string): Buffer => encodeLikeOriginal(originalBytes, content.replace(/^\ufeff/, ""));
    if (!encode(text).equals(originalBytes))
      return "it has changed since it was read, or is neither UTF-8 nor UTF-16. Check it and try again";
    writeAtomically(file, encode(applyEdits(text, edits)));
    return undefined;
  } catch (error) {
    return `${getErrorCode(error)}. Check the free space, and the permissions of the file and its folder`;
  }
}
