/** "Fix all", "Remove Fields I Don't Own" and `fix --keep-live` for every file of a unit. */

import { findUnsettledField } from "../../../shared/ownership/consequences/comparison/settling.ts";
import { listPreferredFixes } from "../../checks/fixes/public.ts";
import { isSettledByDryRun, staysOutOfSync } from "../../checks/rules/public.ts";
import { hasFieldSetInFile } from "../../desiredState/render/public.ts";
import { needsOwnManagedFields } from "../analysis/exportSnapshot.ts";
import { listFixEdits, listFixesInRange, listSafeFixes, mergeFixes } from "../analysis/fileFixes.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { pairFindingsWithSources } from "../builds/sourceLocations.ts";
import { listEditedTexts, withFileText } from "../edits/change.ts";
import { listControllerFixes } from "../edits/goals/settle.ts";
import { noEdits } from "../edits/judge/approve.ts";
import { listAffectedNames, toFieldEffects } from "../edits/judge/policy.ts";
import { judgeFixes } from "../edits/judge/result.ts";
import { judgeTexts } from "../edits/judge/texts.ts";
import { toRenderedObjectFix } from "../edits/renderedFix.ts";
import type { FixScope } from "../edits/scope.ts";
import { addFoundTexts } from "../edits/scope.ts";
import { isClusterSpecificFix, listSafeFixesForSourceFile } from "../edits/sourceFixes.ts";
import { buildOverlayOrValuesEdit } from "../edits/strategies/tracedEdits.ts";
import { getPlanFileName, type PlanContext } from "../plan/fragment.ts";
import type { FileEdits } from "../types/change.ts";
import type { FileFinding, ObjectFinding, ProposedFix } from "../types/findings.ts";
import type { Rewrite, RewriteKind } from "../types/rewrites.ts";
import type { QueryContext } from "./context.ts";
import { listFixedIds } from "./fixes.ts";
import { planKeepLiveRewrite } from "./keepLive.ts";
import { planUnitRemoval } from "./review/unitRemoval.ts";
import { describeRewrittenApply } from "./review/verdict.ts";

/** The safe fixes of a rendered unit, and the findings that the edits of each file resolve. */
interface SafeFixes {
  readonly files: readonly FileEdits[];
  readonly resolved: readonly { readonly file: string; readonly finding: ObjectFinding<FileFinding> }[];
}

/** Computes the edits of one `kind` for a unit's source files. `scope.file` is a plain manifest or a rendered text. */
export async function planRewrite(
  scope: FixScope,
  kind: RewriteKind,
  fileAt: PlanContext["fileAt"],
  commandFolder: string | undefined,
): Promise<Rewrite> {
  const rewrite = await planEdits(scope, kind, fileAt, commandFolder);
  return { ...rewrite, file: scope.build === undefined ? getPlanFileName(scope.file) : undefined };
}

async function planEdits(
  scope: FixScope,
  kind: RewriteKind,
  fileAt: PlanContext["fileAt"],
  commandFolder: string | undefined,
): Promise<Rewrite> {
  const { context, file, build } = scope;
  if (typeof kind === "object") return planKeepLiveRewrite(scope, kind.keepLivePaths);
  if (kind === "unowned") {
    const removal = await planUnitRemoval(scope, { commandFolder });
    const usesOwnManagedFields = listObjectsOfFile(context.analysis, file).some((object) => {
      const snapshot = context.analysis.getSnapshot(object);
      return snapshot !== undefined && needsOwnManagedFields(object, snapshot);
    });
    return {
      files: removal.files,
      verdict: removal.verdict,
      unowned: { ...removal, file: build === undefined ? getPlanFileName(file) : undefined, usesOwnManagedFields },
    };
  }
  const { analysis } = context;
  if (build === undefined) return selectApprovedFiles(scope, toSafeFixes([listSafeFixes(analysis, file, true)]));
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
  return selectApprovedFiles(scope, await addServerSideDiff(context, build, findings, withOverrides));
}

function toSafeFixes(fixesByFile: readonly (readonly ProposedFix[])[]): SafeFixes {
  const fixes = fixesByFile.flatMap((fileFixes) => mergeFixes(fileFixes) ?? []);
  return {
    files: fixes.flatMap(({ files }) => files),
    resolved: fixes.flatMap(({ files, findings }) =>
      files.flatMap(({ path }) => findings.map((finding) => ({ file: path, finding }))),
    ),
  };
}

function listUnresolved(findings: ProposedFix["findings"], { resolved }: SafeFixes): ProposedFix["findings"] {
  const paths = new Set(resolved.map(({ finding }) => finding.path));
  return findings.filter(({ path }) => !paths.has(path));
}

async function selectApprovedFiles(scope: FixScope, { files, resolved }: SafeFixes): Promise<Rewrite> {
  const fixes = files.map((edited) => {
    const findings = resolved.flatMap(({ file, finding }) => (file === edited.path ? finding : []));
    return { path: edited.path, files: [edited], findings, targetIds: listFixedIds(scope, findings) };
  });
  const { trial, refusals } = await judgeFixes(scope, fixes);
  const notes = [...refusals].map(([{ path }, reason]) => ({ file: path, text: `a fix is left out: ${reason}` }));
  if (trial === undefined) return { files: noEdits, notes };
  const approved = trial.preview.files;
  for (const { text } of toFieldEffects(listAffectedNames(trial.edited.effects)))
    notes.push({ file: approved[0]?.path ?? "", text });
  return {
    files: approved,
    resolved: fixes.flatMap((fix) => (refusals.has(fix) ? [] : fix.findings)),
    notes,
    verdict: await describeRewrittenApply(scope, trial),
  };
}

/**
 * Fixes the findings that could not be fixed in place by adding overrides to the overlay or the values file. Each
 * override is applied to the text that the previous one produced.
 */
function addOverrides(
  { analysis }: QueryContext,
  build: UnitBuild,
  findings: ProposedFix["findings"],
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
    const extended = withFileText(files, { path: file, text }, override.text);
    if (judgeTexts(extended, build.rendering).length > 0) continue;
    files = extended;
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
  findings: ProposedFix["findings"],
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
