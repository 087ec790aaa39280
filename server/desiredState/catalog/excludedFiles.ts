/**
 * Applies the file patterns of a unit's sources. The index ignores them, and takes every file of a source's folder for
 * an input.
 */

import path from "node:path";
import { type DeclaredSource, isWithin, toSlashes } from "../../io/files/public.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { parseSlashMatchingGlob } from "../deployers/globs.ts";

/** Whether the unit's patterns leave out the file, or those of an ancestor leave out the object that declares it. */
export function isExcludedFrom({ declaration, declaredAt, parent }: ApplyUnit, file: string): boolean {
  const sources = declaration?.sources.filter(({ folder, inputs }) => folder !== undefined || inputs.length > 0) ?? [];
  if (sources.length > 0 && sources.every((source) => skipsFile(source, file))) return true;
  return parent !== undefined && isExcludedFrom(parent, declaredAt.file);
}

function skipsFile({ folder, filePatterns }: DeclaredSource, file: string): boolean {
  if (folder === undefined || filePatterns === undefined || !isWithin(file, folder)) return false;
  const matches = (pattern: string | undefined): boolean | undefined =>
    pattern ? parseSlashMatchingGlob(pattern)?.test(toSlashes(path.relative(folder, file))) : undefined;
  return matches(filePatterns.exclude) === true || matches(filePatterns.include) === false;
}
