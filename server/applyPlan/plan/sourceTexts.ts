/**
 * Gives a plan access to its source files. The raw texts never leave this module: callers get only positions and
 * redacted lines.
 */

import { createLineIndex, type LineIndex } from "../../../shared/manifest/lineIndex.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import type { SourceTexts } from "../types/plan.ts";

export function createSourceTexts(texts: ReadonlyMap<string, string>): SourceTexts {
  const linesByFile = new Map<string, LineIndex>();
  return {
    files: [...texts.keys()],
    positionAt: (file, offset) =>
      getOrCompute(linesByFile, file, () => createLineIndex(texts.get(file) ?? "")).positionAt(offset),
    isCurrent: (file, text) => texts.get(file) === text,
    redactedLines: (file, redact) => createLineIndex(redact?.(file, texts.get(file) ?? "") ?? ""),
  };
}

/** Returns `source` with the files in `texts` added or replaced. */
export function addSourceTexts(source: SourceTexts, texts: ReadonlyMap<string, string>): SourceTexts {
  const added = createSourceTexts(texts);
  const select = (file: string): SourceTexts => (texts.has(file) ? added : source);
  return {
    files: [...new Set([...source.files, ...added.files])],
    positionAt: (file, offset) => select(file).positionAt(file, offset),
    isCurrent: (file, text) => select(file).isCurrent(file, text),
    redactedLines: (file, redact) => select(file).redactedLines(file, redact),
  };
}
