/** "Fix all", "Remove Fields I Don't Own" and `fix --keep-live` for every file of a unit. */

import { applyEdits, computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import { hasFieldSetInFile } from "../../repository/render/model.ts";
import { listFixesInRange, listSafeFixes, mergeFixes } from "../analysis/fileFixes.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { toRenderedObjectFix } from "../builds/fixes/renderedFix.ts";
import { buildOverlayOrValuesEdit, isClusterSpecificFix, listSafeFixesForSourceFile } from "../builds/fixes/sourceFixes.ts";
import { pairFindingsWithSources } from "../builds/sourceLocations.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getPlanFileName, type PlanContext } from "../plan/fragment.ts";
import type { FileRewrite, RewriteKind } from "../types/plan.ts";
import type { QueryContext } from "./context.ts";
import { planKeepLiveRewrites } from "./keepLive.ts";
import { leavePendingFields } from "./leaveUnowned.ts";
import { planLineRemovals } from "./unowned.ts";

/** Computes the edits of one `kind` for a unit's source files. `appliedFile` is a plain manifest, or the rendered text of `build`. */
export async function planFileRewrites(
  context: QueryContext & Pick<PlanContext, "fileAt">,
  appliedFile: OpenFile,
  build: UnitBuild | undefined,
  kind: RewriteKind,
): Promise<readonly FileRewrite[]> {
  if (typeof kind === "object") return planKeepLiveRewrites(context, appliedFile, build, kind.keepLivePaths);
  const { analysis, fileAt } = context;
  const isSource = (path: string): boolean => build?.rendering.objects.some((object) => hasFieldSetInFile(object, path)) === true;
  const files = build ? [...build.rendering.files].flatMap(([path, text]) => (isSource(path) ? [fileAt(path, text)] : [])) : [appliedFile];
  if (kind === "unowned") return planUnownedRewrites(context, build, files);
  const rewrites = files.map((file): FileRewrite => {
    const fixes = build === undefined ? listSafeFixes(analysis, file, true) : listSafeFixesForSourceFile({ analysis, build, file }, true);
    const { edits = [], findings = [] } = mergeFixes(fixes) ?? {};
    return { file: getPlanFileName(file), text: file.text, edits, fields: [], resolved: findings };
  });
  const allRewrites = build === undefined ? rewrites : addOverlayOrValuesRewrites(context, build, files, rewrites);
  return allRewrites.filter(({ edits }) => edits.length > 0);
}

/** A field is listed for the file that sets it, and its edits may be in other files. */
async function planUnownedRewrites(
  context: QueryContext,
  build: UnitBuild | undefined,
  files: readonly OpenFile[],
): Promise<readonly FileRewrite[]> {
  const removals = files.map((file) => {
    const source = { path: getPlanFileName(file), uri: undefined, text: file.text };
    return { ...planLineRemovals({ context, file, build }, {}), ...source };
  });
  const pendingFields = removals.flatMap(({ pending }) => pending);
  const left = await leavePendingFields(context, pendingFields, removals, {});
  const rewritesByFile = new Map<string, FileRewrite>();
  for (const { path, text, fields } of removals)
    rewritesByFile.set(path, { file: path, text, edits: [], fields: fields.map((row) => left.rowsById.get(row.id) ?? row), resolved: [] });
  for (const { path, text, edits } of left.files)
    rewritesByFile.set(path, { file: path, text, edits, fields: rewritesByFile.get(path)?.fields ?? [], resolved: [] });
  return [...rewritesByFile.values()].filter(({ edits, fields }) => edits.length + fields.length > 0);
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
