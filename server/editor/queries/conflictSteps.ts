/**
 * The next steps for conflicts in the lens of a failing object or unit. Only cached findings are read, so nothing is
 * rendered or simulated.
 */

import { type FileAnalyzer, locateDocumentFindings } from "../../applyPlan/analysis/public.ts";
import { locateFindingInFile, type UnitBuild } from "../../applyPlan/builds/public.ts";
import type { LocatedObject, OpenFile } from "../../applyPlan/openFiles/public.ts";
import type { LensStep } from "../../applyPlan/types/public.ts";
import { applyConflict } from "../../checks/rules/public.ts";

/** The conflicts to locate are limited, because finding the source of one may parse its object again. */
const maxLocatedConflicts = 20;

/**
 * Lists the lens actions for the apply conflicts of `objects`. `file` shows the lens, and `build` is the overlay or
 * release that rendered the objects, if any.
 */
export function listConflictSteps(
  analysis: FileAnalyzer,
  file: OpenFile,
  build: UnitBuild | undefined,
  objects: readonly LocatedObject[],
): readonly LensStep[] {
  const conflicts = objects.flatMap(({ file: appliedFile, yamlDocument, objectIndex }) =>
    locateDocumentFindings(
      analysis.getDocumentAnalysis(appliedFile, yamlDocument),
      yamlDocument,
      appliedFile.parts.indexOf(yamlDocument),
    ).filter(({ code, severity, item }) => code === applyConflict.code && severity === "error" && item === objectIndex),
  );
  if (conflicts.length === 0) return [];
  const title = `Resolve the ${conflicts.length === 1 ? "conflict" : "conflicts"}…`;
  const fix = { runs: "removeUnowned", title } as const;
  if (build === undefined) return [fix];
  const unitFix = { ...fix, unit: build.unit.id };
  // Beside a second step, the whole title would not fit the line.
  const shortFix = { ...unitFix, title: "Resolve…" };
  if (conflicts.length > maxLocatedConflicts) return [shortFix, { runs: "menu", title: "Show the conflicts" }];
  const elsewhereCount = conflicts.filter(
    (finding) => locateFindingInFile(analysis, build, file, finding) === undefined,
  ).length;
  const place = elsewhereCount === 1 ? "1 is in another file" : `${elsewhereCount} are in other files`;
  return elsewhereCount === 0 ? [unitFix] : [shortFix, { runs: "menu", title: place }];
}
