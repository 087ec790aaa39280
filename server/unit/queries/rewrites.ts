/** "Fix all", "Remove Fields I Don't Own" and `fix --keep-live` for every file of a unit. */

import { applyEdits, computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import { isGeneratedFile } from "../../../shared/manifest/generatedFiles.ts";
import { findUnsettledField } from "../../../shared/ownership/consequences/comparison/settling.ts";
import { listPreferredFixes } from "../../checks/fixes/public.ts";
import { computeTextEdits } from "../../checks/resolutions/public.ts";
import { isSettledByDryRun, staysOutOfSync } from "../../checks/rules/public.ts";
import { hasFieldSetInFile } from "../../repository/render/public.ts";
import { listFixesInRange, listSafeFixes, mergeFixes } from "../analysis/fileFixes.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { pairFindingsWithSources } from "../builds/sourceLocations.ts";
import { listControllerFixes } from "../edits/goals/settle.ts";
import { toRenderedObjectFix } from "../edits/renderedFix.ts";
import type { FixScope } from "../edits/scope.ts";
import { buildOverlayOrValuesEdit, isClusterSpecificFix, listSafeFixesForSourceFile } from "../edits/sourceFixes.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import { getPlanFileName, type PlanContext } from "../plan/fragment.ts";
import type { FileRewrite, RewriteKind } from "../types/rewrites.ts";
import type { QueryContext } from "./context.ts";
import { planKeepLiveRewrites } from "./keepLive.ts";
import { type FixRewrite, withdrawHarmfulRewrites } from "./resolutions/fixGate.ts";
import { planUnitRemoval } from "./review/unitRemoval.ts";

/**
 * Computes the edits of one `kind` for a unit's source files. `appliedFile` is a plain manifest, or the rendered text
 * of `build`.
 */
export async function planFileRewrites(
  context: QueryContext & Pick<PlanContext, "fileAt">,
  appliedFile: OpenFile,
  build: UnitBuild | undefined,
  kind: RewriteKind,
): Promise<readonly FileRewrite[]> {
  if (typeof kind === "object") return planKeepLiveRewrites({ context, file: appliedFile, build }, kind.keepLivePaths);
  if (kind === "unowned") return planUnownedRewrites({ context, file: appliedFile, build });
  const { analysis, fileAt } = context;
  const isSource = (path: string): boolean =>
    build?.rendering.objects.some((object) => hasFieldSetInFile(object, path)) === true;
  const files = build
    ? [...build.rendering.files].filter(([path]) => isSource(path)).map(([path, text]) => fileAt(path, text))
    : [appliedFile];
  const rewrites = files.map((file): FixRewrite => {
    const fixes =
      build === undefined
        ? listSafeFixes(analysis, file, true)
        : listSafeFixesForSourceFile({ analysis, build, file }, true);
    const { edits = [], findings = [] } = mergeFixes(fixes) ?? {};
    return { file: getPlanFileName(file), text: file.text, edits, fields: [], resolved: findings };
  });
  const hasEdits = ({ edits }: FileRewrite): boolean => edits.length > 0;
  if (build === undefined) return rewrites.filter(hasEdits);
  const withOverrides = addOverlayOrValuesRewrites(context, build, files, rewrites);
  const allRewrites = await addSettlingRewrites(context, build, files, withOverrides);
  return withdrawHarmfulRewrites({ context, file: appliedFile, build }, allRewrites.filter(hasEdits));
}

/**
 * Plans the removal of unowned fields as one rewrite per file. Each field is listed in the rewrite of the file that
 * sets it, although its edits may be in other files. A final rewrite without a file carries the unit's disputes and
 * verdict.
 */
async function planUnownedRewrites(scope: FixScope): Promise<readonly FileRewrite[]> {
  const { fields, files, disputes, verdict, unknownAppliers } = await planUnitRemoval(scope, {});
  const paths = new Set([...fields.map(({ file }) => file), ...files.map(({ path }) => path)]);
  const rewrites = [...paths].map((file): FileRewrite => {
    const { text = scope.build?.rendering.files.get(file) ?? scope.file.text, edits = [] } =
      files.find(({ path }) => path === file) ?? {};
    return { file, text, edits, fields: fields.filter((field) => field.file === file), resolved: [] };
  });
  const unowned = verdict && {
    disputes,
    verdict,
    unknownAppliers,
    file: scope.build === undefined ? getPlanFileName(scope.file) : undefined,
  };
  return unowned === undefined
    ? rewrites
    : [...rewrites, { file: "", text: "", edits: [], fields: [], resolved: [], unowned }];
}

/**
 * Fixes the findings that could not be fixed in place by adding overrides to the overlay or the values file. Each
 * override is applied to the text that the previous one produced.
 */
function addOverlayOrValuesRewrites(
  { analysis }: QueryContext,
  build: UnitBuild,
  files: readonly OpenFile[],
  inPlaceRewrites: readonly FixRewrite[],
): readonly FixRewrite[] {
  const rewritesByFile = new Map(inPlaceRewrites.map((rewrite) => [rewrite.file, rewrite]));
  const editedTextsByFile = new Map([...build.rendering.files, ...listEditedTexts(inPlaceRewrites)]);
  const pathsFixedInPlace = new Set(inPlaceRewrites.flatMap(({ resolved }) => resolved.map(({ path }) => path)));
  for (const { renderedFinding } of files.flatMap((file) => pairFindingsWithSources(analysis, build, file))) {
    if (pathsFixedInPlace.has(renderedFinding.path)) continue;
    const fix = listFixesInRange(analysis, build.file, renderedFinding.range, listPreferredFixes).find(
      isClusterSpecificFix,
    );
    const renderedFix = fix && toRenderedObjectFix(analysis, build, renderedFinding.document, fix.edits);
    const override = renderedFix && buildOverlayOrValuesEdit(renderedFix, editedTextsByFile);
    if (override === undefined || (override.otherAffectedUnits ?? []).length > 0) continue;
    const { file } = override;
    const text = build.rendering.files.get(file) ?? "";
    if (isGeneratedFile(text)) continue;
    editedTextsByFile.set(file, override.text);
    const resolvedFindings = [...(rewritesByFile.get(file)?.resolved ?? []), renderedFinding];
    rewritesByFile.set(file, {
      file,
      text,
      edits: [computeSpanningEdit(text, override.text)],
      fields: [],
      resolved: resolvedFindings,
    });
  }
  return [...rewritesByFile.values()];
}

/**
 * Adds the edits that turn on the deployer's server-side diff if a packed or fetched chart stays out of sync. The
 * template of a generator, such as an ApplicationSet, is not edited, since the other units that it generates were not
 * simulated.
 */
async function addSettlingRewrites(
  { analysis }: QueryContext,
  build: UnitBuild,
  files: readonly OpenFile[],
  rewrites: readonly FixRewrite[],
): Promise<readonly FixRewrite[]> {
  if (build.unit.deployer?.generatedBy !== undefined) return rewrites;
  const fixedPaths = new Set(rewrites.flatMap(({ resolved }) => resolved.map(({ path }) => path)));
  const unsettled = files
    .flatMap((file) => pairFindingsWithSources(analysis, build, file))
    .flatMap(({ renderedFinding: finding }) => {
      const object = build.rendering.objects[finding.document];
      const document = build.file.parts[finding.document];
      const isFromChart =
        (build.release !== undefined || object?.chartEntry !== undefined) && object?.sources.get("")?.isDeclaration;
      if (
        finding.code !== staysOutOfSync.code ||
        fixedPaths.has(finding.path) ||
        !isFromChart ||
        document === undefined
      )
        return [];
      const snapshot = analysis.getSnapshots(build.file, document)[finding.item];
      const field =
        snapshot && isSettledByDryRun(snapshot, finding.path) ? findUnsettledField(snapshot, finding.path) : undefined;
      return snapshot === undefined || field === undefined ? [] : [{ finding, snapshot, field }];
    });
  const [first] = unsettled;
  if (first === undefined) return rewrites;
  const fixes = await listControllerFixes(build, first.snapshot, first.field, listEditedTexts(rewrites));
  const rewritesByFile = new Map(rewrites.map((rewrite) => [rewrite.file, rewrite]));
  const fix = fixes.find(({ id }) => id === "server-side-diff");
  for (const [file, editedText] of fix?.texts ?? []) {
    const { text = fix?.textsBefore.get(file) ?? "", resolved = [] } = rewritesByFile.get(file) ?? {};
    const edits = computeTextEdits(text, editedText);
    rewritesByFile.set(file, {
      file,
      text,
      edits,
      fields: [],
      resolved: [...resolved, ...unsettled.map(({ finding }) => finding)],
    });
  }
  return [...rewritesByFile.values()];
}

function listEditedTexts(rewrites: readonly FileRewrite[]): ReadonlyMap<string, string> {
  return new Map(rewrites.map(({ file, text, edits }) => [file, applyEdits(text, edits)]));
}
