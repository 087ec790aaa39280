/** A plan's view of its source files. The raw texts stay in here: readers get positions and redacted lines. */

import { createLineIndex, type LineIndex } from "../../shared/manifest/lineIndex.ts";
import type { PlannedObject, SourceTexts } from "../model/plan.ts";
import { redactForFrames } from "./redactValues.ts";

export function createSourceTexts(texts: ReadonlyMap<string, string>, objects: readonly PlannedObject[]): SourceTexts {
  const findingsIn = (file: string) => objects.flatMap(({ findings }) => findings.filter((finding) => finding.file === file));
  const getLineIndex = cacheByFile((file) => createLineIndex(texts.get(file) ?? ""));
  return {
    files: [...texts.keys()],
    positionAt: (file, offset) => getLineIndex(file).positionAt(offset),
    isCurrent: (file, text) => texts.get(file) === text,
    redactedLines: cacheByFile((file) => {
      const text = texts.get(file) ?? "";
      return createLineIndex(redactForFrames(file, text, findingsIn(file)));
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
