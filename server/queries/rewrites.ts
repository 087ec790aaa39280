/** "Fix all" and "Remove Fields I Don't Own" for every file of a unit. */
import { applyEdits, computeSpanningEdit } from "../../shared/manifest/applyEdits.ts";
import { listFixesInRange, listSafeFixes } from "../analysis/fileFixes.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { FileRewrite, RewriteKind } from "../model/plan.ts";
import { getPlanFileName, type PlanContext } from "../plan/fragment.ts";
import { hasFieldSetInFile } from "../render/model.ts";
import type { UnitBuild } from "../units/builds.ts";
import { toRenderedObjectFix } from "../units/fixes/renderedFix.ts";
import { buildOverlayOrValuesEdit, isClusterSpecificFix, listSafeFixesForSourceFile } from "../units/fixes/sourceFixes.ts";
import { pairFindingsWithSources } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";
import { planUnownedFieldRemoval } from "./unowned.ts";

/** Computes the edits of one `kind` for a unit's source files. `appliedFile` is a plain manifest, or the rendered text of `build`. */
export function planFileRewrites(
  context: QueryContext & Pick<PlanContext, "fileAt">,
  appliedFile: OpenFile,
  build: UnitBuild | undefined,
  kind: RewriteKind,
): readonly FileRewrite[] {
  const { analysis, fileAt } = context;
  const isSource = (path: string): boolean => build?.rendering.objects.some((object) => hasFieldSetInFile(object, path)) === true;
  const files = build ? [...build.rendering.files].flatMap(([path, text]) => (isSource(path) ? [fileAt(path, text)] : [])) : [appliedFile];
  const rewrites = files.map((file): FileRewrite => {
    const source = { file: getPlanFileName(file), text: file.text };
    if (kind === "unowned") {
      const { edits, fields } = planUnownedFieldRemoval(context, file, build, {});
      return { ...source, edits, fields, resolved: [] };
    }
    const fixes = build === undefined ? listSafeFixes(analysis, file, true) : listSafeFixesForSourceFile(analysis, build, file, true);
    return {
      ...source,
      edits: fixes.flatMap(({ edits }) => edits),
      fields: [],
      resolved: [...new Set(fixes.flatMap(({ findings }) => findings))],
    };
  });
  const allRewrites = build !== undefined && kind === "preferred" ? addOverlayOrValuesRewrites(context, build, files, rewrites) : rewrites;
  return allRewrites.filter(({ edits, fields }) => edits.length + fields.length > 0);
}

/**
 * Fixes the findings that could not be fixed in place by adding overrides to the overlay or the values file. Each override is applied to
 * the text that the previous one produced.
 */
function addOverlayOrValuesRewrites(
  { analysis }: QueryContext,
  build: UnitBuild,
  files: readonly OpenFile[],
  inPlaceRewrites: readonly FileRewrite[],
): readonly FileRewrite[] {
  const rewritesByFile = new Map(inPlaceRewrites.map((rewrite) => [rewrite.file, rewrite]));
  const editedTextsByFile = new Map([
    ...build.rendering.files,
    ...inPlaceRewrites.map(({ file, text, edits }) => [file, applyEdits(text, edits)] as const),
  ]);
  const pathsFixedInPlace = new Set(inPlaceRewrites.flatMap(({ resolved }) => resolved.map(({ path }) => path)));
  for (const { renderedFinding } of files.flatMap((file) => pairFindingsWithSources(analysis, build, file))) {
    if (pathsFixedInPlace.has(renderedFinding.path)) continue;
    const fix = listFixesInRange(analysis, build.file, renderedFinding.range, undefined).find(
      (candidate) => candidate.preferred && isClusterSpecificFix(candidate),
    );
    const renderedFix = fix && toRenderedObjectFix(analysis, build, renderedFinding.document, fix.edits);
    const override = renderedFix && buildOverlayOrValuesEdit(renderedFix, editedTextsByFile);
    if (override === undefined || (override.otherAffectedUnits ?? []).length > 0) continue;
    const { file } = override;
    const text = build.rendering.files.get(file) ?? "";
    editedTextsByFile.set(file, override.text);
    const resolvedFindings = [...(rewritesByFile.get(file)?.resolved ?? []), renderedFinding];
    rewritesByFile.set(file, { file, text, edits: [computeSpanningEdit(text, override.text)], fields: [], resolved: resolvedFindings });
  }
  return [...rewritesByFile.values()];
}
