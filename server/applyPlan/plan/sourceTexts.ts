/**
 * Gives a plan access to its source files. The raw texts never leave this module: callers get only positions and
 * redacted lines.
 */

import { createLineIndex, type LineIndex } from "../../../shared/manifest/lineIndex.ts";
import { redactForCodeFrames } from "../../../shared/masking/codeFrames.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { SourceTexts } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";

export function createSourceTexts(texts: ReadonlyMap<string, string>, objects: readonly PlannedObject[]): SourceTexts {
  const listFileFindings = (file: string) =>
    objects.flatMap(({ findings }) => findings.filter((finding) => finding.file === file));
  const linesByFile = new Map<string, LineIndex>();
  const redactedLinesByFile = new Map<string, LineIndex>();
  const redact = (file: string): string => redactForCodeFrames(file, texts.get(file) ?? "", listFileFindings(file));
  return {
    files: [...texts.keys()],
    positionAt: (file, offset) =>
      getOrCompute(linesByFile, file, () => createLineIndex(texts.get(file) ?? "")).positionAt(offset),
    isCurrent: (file, text) => texts.get(file) === text,
    redactedLines: (file) => getOrCompute(redactedLinesByFile, file, () => createLineIndex(redact(file))),
  };
}

/**
 * Returns `source` with the files in `texts` added or replaced. The findings of `objects` determine what is redacted in
 * those files.
 */
export function addSourceTexts(
  source: SourceTexts,
  texts: ReadonlyMap<string, string>,
  objects: readonly PlannedObject[],
): SourceTexts {
  const added = createSourceTexts(texts, objects);
  const select = (file: string): SourceTexts => (texts.has(file) ? added : source);
  return {
    files: [...new Set([...source.files, ...added.files])],
    positionAt: (file, offset) => select(file).positionAt(file, offset),
    isCurrent: (file, text) => select(file).isCurrent(file, text),
    redactedLines: (file) => select(file).redactedLines(file),
  };
}
