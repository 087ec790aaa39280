/** "Fix all", "Remove Fields I Don't Own" and `fix --keep-live` for every file of a unit. */

import { isGeneratedFile } from "../../../shared/manifest/generatedFiles.ts";
import { findUnsettledField } from "../../../shared/ownership/consequences/comparison/settling.ts";
import { listPreferredFixes } from "../../checks/fixes/public.ts";
import { isSettledByDryRun, staysOutOfSync } from "../../checks/rules/public.ts";
import { hasFieldSetInFile } from "../../repository/render/public.ts";
import { listFixEdits, listFixesInRange, listSafeFixes, mergeFixes } from "../analysis/fileFixes.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { pairFindingsWithSources } from "../builds/sourceLocations.ts";
import { listEditedTexts, withFileText } from "../edits/change.ts";
import { listControllerFixes } from "../edits/goals/settle.ts";
import { toRenderedObjectFix } from "../edits/renderedFix.ts";
import type { FixScope } from "../edits/scope.ts";
import { addFoundTexts } from "../edits/scope.ts";
import { buildOverlayOrValuesEdit, isClusterSpecificFix, listSafeFixesForSourceFile } from "../edits/sourceFixes.ts";
import { getPlanFileName, type PlanContext } from "../plan/fragment.ts";
import type { FileEdits } from "../types/change.ts";
import type { FileFinding, FileFix, ObjectFinding } from "../types/findings.ts";
import type { Rewrite, RewriteKind } from "../types/rewrites.ts";
import type { QueryContext } from "./context.ts";
import { planKeepLiveRewrite } from "./keepLive.ts";
import { findFixRefusal } from "./resolutions/fixGate.ts";
import { planUnitRemoval } from "./review/unitRemoval.ts";

/** The safe fixes of a rendered unit, and the findings that the edits of each file resolve. */
interface SafeFixes {
  readonly files: readonly FileEdits[];
  readonly resolved: readonly { readonly file: string; readonly finding: ObjectFinding<FileFinding> }[];
}

/** Computes the edits of one `kind` for a unit's source files. `scope.file` is a plain manifest or a rendered text. */
export async function planRewrite(scope: FixScope, kind: RewriteKind, fileAt: PlanContext["fileAt"]): Promise<Rewrite> {
  const { context, file, build } = scope;
  if (typeof kind === "object") return planKeepLiveRewrite(scope, kind.keepLivePaths);
  if (kind === "unowned") {
    const removal = await planUnitRemoval(scope, {});
    return {
      files: removal.files,
      unowned: { ...removal, file: build === undefined ? getPlanFileName(file) : undefined },
    };
  }
  const { analysis } = context;
  if (build === undefined) return selectHarmlessFiles(scope, toSafeFixes([listSafeFixes(analysis, file, true)]));
  const sources = [...build.rendering.files]
    .filter(([path]) => build.rendering.objects.some((object) => hasFieldSetInFile(object, path)))
    .map(([path, text]) => fileAt(path, text));
  const inPlace = toSafeFixes(
    sources.map((source) => listSafeFixesForSourceFile({ analysis, build, file: source }, true)),
  );
  const findings = sources
    .flatMap((source) => pairFindingsWithSources(analysis, build, source))
    .map(({ renderedFinding }) => renderedFinding);
  const withOverrides = addOverrides(context, build, findings, inPlace);
  return selectHarmlessFiles(scope, await addServerSideDiff(context, build, findings, withOverrides));
}

function toSafeFixes(fixesByFile: readonly (readonly FileFix[])[]): SafeFixes {
  const fixes = fixesByFile.flatMap((fileFixes) => mergeFixes(fileFixes) ?? []);
  return {
    files: fixes.flatMap(({ files }) => files),
    resolved: fixes.flatMap(({ files, findings }) =>
      files.flatMap(({ path }) => findings.map((finding) => ({ file: path, finding }))),
    ),
  };
}

function listUnresolved(findings: FileFix["findings"], { resolved }: SafeFixes): FileFix["findings"] {
  const paths = new Set(resolved.map(({ finding }) => finding.path));
  return findings.filter(({ path }) => !paths.has(path));
}

/** Tries all files together. If that fails, adds one at a time, and notes why the others are left out. */
async function selectHarmlessFiles(scope: FixScope, { files, resolved }: SafeFixes): Promise<Rewrite> {
  const listResolved = (tried: readonly FileEdits[]): FileFix["findings"] =>
    resolved.flatMap(({ file, finding }) => (tried.some(({ path }) => path === file) ? finding : []));
  const tryFiles = (tried: readonly FileEdits[]) => findFixRefusal(scope, listResolved(tried), tried);
  if (scope.build === undefined || (await tryFiles(files)) === undefined)
    return { files, resolved: listResolved(files) };
  const selected: FileEdits[] = [];
  const notes = [];
  for (const file of files) {
    const refusal = await tryFiles([...selected, file]);
    if (refusal === undefined) selected.push(file);
    else notes.push({ file: file.path, text: `a fix is left out: ${refusal}` });
  }
  return { files: selected, resolved: listResolved(selected), notes };
}

/**
 * Fixes the findings that could not be fixed in place by adding overrides to the overlay or the values file. Each
 * override is applied to the text that the previous one produced.
 */
function addOverrides(
  { analysis }: QueryContext,
  build: UnitBuild,
  findings: FileFix["findings"],
  earlier: SafeFixes,
): SafeFixes {
  let { files } = earlier;
  const resolved = [...earlier.resolved];
  for (const finding of listUnresolved(findings, earlier)) {
    const fix = listFixesInRange(analysis, build.file, finding.range, listPreferredFixes).find(isClusterSpecificFix);
    const renderedFix = fix && toRenderedObjectFix(analysis, build, finding.document, listFixEdits(fix));
    const override =
      renderedFix &&
      buildOverlayOrValuesEdit(renderedFix, new Map([...build.rendering.files, ...listEditedTexts(files)]));
    if (override === undefined || (override.otherAffectedUnits ?? []).length > 0) continue;
    const { file } = override;
    const text = build.rendering.files.get(file) ?? "";
    if (isGeneratedFile(text)) continue;
    files = withFileText(files, { path: file, text }, override.text);
    resolved.push({ file, finding });
  }
  return { files, resolved };
}

/**
 * Adds the edits that turn on the deployer's server-side diff if a packed or fetched chart stays out of sync. The
 * template of a generator, such as an ApplicationSet, is not edited, since the other units that it generates were not
 * simulated.
 */
async function addServerSideDiff(
  context: QueryContext,
  build: UnitBuild,
  findings: FileFix["findings"],
  earlier: SafeFixes,
): Promise<SafeFixes> {
  if (build.unit.deployer?.generatedBy !== undefined) return earlier;
  const unsettled = listUnresolved(findings, earlier).flatMap((finding) => {
    const object = build.rendering.objects[finding.document];
    const document = build.file.parts[finding.document];
    const isFromChart =
      (build.release !== undefined || object?.chartEntry !== undefined) && object?.sources.get("")?.isDeclaration;
    if (finding.code !== staysOutOfSync.code || !isFromChart || document === undefined) return [];
    const snapshot = context.analysis.getSnapshots(build.file, document)[finding.item];
    const field =
      snapshot && isSettledByDryRun(snapshot, finding.path) ? findUnsettledField(snapshot, finding.path) : undefined;
    return snapshot === undefined || field === undefined ? [] : [{ finding, snapshot, field }];
  });
  const [first] = unsettled;
  const fixes =
    first && (await listControllerFixes(build, first.snapshot, first.field, listEditedTexts(earlier.files)));
  const fix = fixes?.find(({ id }) => id === "server-side-diff");
  if (fix === undefined) return earlier;
  const resolved = [...fix.texts.keys()].flatMap((file) => unsettled.map(({ finding }) => ({ file, finding })));
  return { files: addFoundTexts(context, earlier.files, fix), resolved: [...earlier.resolved, ...resolved] };
}
