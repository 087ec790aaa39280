/** Gives a plan access to its source files. The raw texts never leave this module: callers get only positions and redacted lines. */

import { createLineIndex, type LineIndex } from "../../shared/manifest/lineIndex.ts";
import type { PlannedObject, SourceTexts } from "../model/plan.ts";
import { redactForCodeFrames } from "./redactValues.ts";

export function createSourceTexts(texts: ReadonlyMap<string, string>, objects: readonly PlannedObject[]): SourceTexts {
  const listFileFindings = (file: string) => objects.flatMap(({ findings }) => findings.filter((finding) => finding.file === file));
  const getLineIndex = cacheByFile((file) => createLineIndex(texts.get(file) ?? ""));
  return {
    files: [...texts.keys()],
    positionAt: (file, offset) => getLineIndex(file).positionAt(offset),
    isCurrent: (file, text) => texts.get(file) === text,
    redactedLines: cacheByFile((file) => {
      const text = texts.get(file) ?? "";
      return createLineIndex(redactForCodeFrames(file, text, listFileFindings(file)));
    }),
  };
}

function cacheByFile(compute: (file: string) => LineIndex): (file: string) => LineIndex {
  const cache = new Map<string, LineIndex>();
  return (file) => {
    const lines = cache.get(file) ?? compute(file);
    cache.set(file, lines);
    return lines;
  };
}
