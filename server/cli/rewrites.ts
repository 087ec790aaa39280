/** Merges, prints and writes the file changes that plans propose. */
import { applyEdits } from "../../shared/manifest/applyEdits.ts";
import type { TextEdit } from "../../shared/manifest/model.ts";
import { touches } from "../analysis/locations.ts";
import { getErrorCode, readRegularFile } from "../files/regularFile.ts";
import { encodeLike } from "../files/textEncoding.ts";
import { writeAtomically } from "../files/writeAtomically.ts";
import type { FileRewrite, Plan, PlannedFinding } from "../model/plan.ts";
import { redactForFrames } from "../plan/redactValues.ts";
import { type DiffSide, printUnifiedDiff } from "./unifiedDiff.ts";

/** One rewrite per file. Where two units change the same place, the first one wins. */
export function mergeRewrites(plans: readonly Plan[]): readonly FileRewrite[] {
  const byFile = new Map<string, FileRewrite>();
  for (const next of plans.flatMap(({ rewrites = [] }) => rewrites)) {
    const merged = byFile.get(next.file) ?? { ...next, edits: [], fields: [], resolved: [] };
    if (merged.text !== next.text || next.edits.some(({ range }) => merged.edits.some((edit) => touches(edit.range, range)))) continue;
    byFile.set(next.file, {
      ...merged,
      edits: [...merged.edits, ...next.edits],
      fields: [...merged.fields, ...next.fields],
      resolved: [...merged.resolved, ...next.resolved],
    });
  }
  return [...byFile.values()];
}

/** The diff hides what code frames hide. `findings`: those in the file. */
export function printFileRewrite(
  { file, text, edits }: FileRewrite,
  name: string,
  findings: readonly PlannedFinding[],
  colored: boolean,
): string {
  const toDiffSide = (content: string, marked: readonly PlannedFinding[]): DiffSide => {
    const redacted = redactForFrames(file, content, marked).split(/\r?\n/);
    return { name, text: content, show: (line, written) => (redacted[line]?.trim() ? redacted[line] : written.replace(/\S.*/s, "•••")) };
  };
  const remaining = findings.flatMap((finding) => shiftFinding(finding, edits));
  return printUnifiedDiff(toDiffSide(text, findings), toDiffSide(applyEdits(text, edits), remaining), colored);
}

/** The finding's position after the edits; none if an edit replaces it. */
function shiftFinding(finding: PlannedFinding, edits: readonly TextEdit[]): readonly PlannedFinding[] {
  const earlier = edits.filter(({ range }) => range.start <= finding.range.start);
  if (earlier.some(({ range }) => range.end > finding.range.start)) return [];
  const start = earlier.reduce((at, { range, newText }) => at + newText.length - (range.end - range.start), finding.range.start);
  return [{ ...finding, range: { start, end: start } }];
}

const maxBytes = 256 * 1024 * 1024;

/** Resolves to the reason if the file was left as it is. */
export async function writeRewrite({ file, text, edits }: FileRewrite): Promise<string | undefined> {
  try {
    const original = await readRegularFile(file, maxBytes);
    const encode = (content: string): Buffer => encodeLike(original, content.replace(/^\ufeff/, ""));
    if (!encode(text).equals(original)) return "it has changed since it was read, or is neither UTF-8 nor UTF-16. Check it and try again";
    writeAtomically(file, encode(applyEdits(text, edits)));
    return undefined;
  } catch (error) {
    return `${getErrorCode(error)}. Check the free space, and the permissions of the file and its folder`;
  }
}
