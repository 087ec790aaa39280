/**
 * Translates the fixes for a rendered unit into edits of the user's files: the file that sets the field, an overlay's
 * patch, or the chart's values.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import { type Range, rangesTouch, type TextEdit } from "../../../shared/manifest/model.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { formatCount } from "../../../shared/util/text.ts";
import { addDrawbackToTitle, leaveFieldId } from "../../checks/fixes/public.ts";
import { fitFieldIntoTitle, maxTitleLength } from "../../checks/resolutions/public.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import { findSafeFix, listFixEdits, listFixesInRange } from "../analysis/fileFixes.ts";
import { toOpenFileEdits } from "../analysis/locations.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { pairFindingsWithSources } from "../builds/sourceLocations.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { FileFinding, ObjectFinding, ProposedFix } from "../types/findings.ts";
import { withFileText } from "./change.ts";
import { judgeTemplateEdits } from "./judge/templates.ts";
import { judgeTexts } from "./judge/texts.ts";
import { type OverlayOrValuesEdit, type RenderedObjectFix, toRenderedObjectFix } from "./renderedFix.ts";
import { computeSourceFileEdits } from "./strategies/inPlace.ts";
import { buildOverlayOrValuesEdit } from "./strategies/tracedEdits.ts";

/**
 * The maximum number of findings in one range that get fixes. A range can have many findings, because all findings of a
 * remote chart are shown on the line that sets the chart's version.
 */
const maxFindingsPerRange = 20;

/** One of the files that a build is made from. */
interface BuildSource {
  readonly analysis: FileAnalyzer;
  readonly build: UnitBuild;
  readonly file: OpenFile;
}

/** Lists the fixes for the findings in a range of a source file. */
export function listFixesForSourceFile(source: BuildSource, range: Range): readonly ProposedFix[] {
  const { analysis, build, file } = source;
  const findingsInRange = pairFindingsWithSources(analysis, build, file).filter(({ sourceFinding }) =>
    rangesTouch(sourceFinding.range, range),
  );
  return findingsInRange.slice(0, maxFindingsPerRange).flatMap(({ renderedFinding, sourceFinding }) => {
    const fixes = listFixesInRange(analysis, build.file, renderedFinding.range).flatMap((fix) =>
      fix.files.length === 0 ? [fix] : translateFixToSource(source, renderedFinding, fix),
    );
    // List edits of a shared file last, because they were simulated for this unit only.
    const editsSharedFile = ({ files }: ProposedFix): boolean =>
      files[0]?.path === file.path && listOtherUnitsUsing(build, file).length > 0;
    const sortedEditFixes = fixes
      .filter((fix) => fix.files.length > 0)
      .sort((a, b) => Number(editsSharedFile(a)) - Number(editsSharedFile(b)));
    return fixes.map((fix) => ({
      ...((fix.files.length > 0 && sortedEditFixes.shift()) || fix),
      findings: [sourceFinding],
      version: file.version,
    }));
  });
}

/** The names of the other units that are made from this file. */
export function listOtherUnitsUsing(build: UnitBuild, file: OpenFile): readonly string[] {
  return build.listOtherUnitNamesUsing(file.path ?? "");
}

function translateFixToSource(
  { analysis, build, file }: BuildSource,
  finding: ObjectFinding<FileFinding>,
  fix: ProposedFix,
): readonly ProposedFix[] {
  const renderedFix = toRenderedObjectFix(analysis, build, finding.document, listFixEdits(fix));
  if (renderedFix === undefined) return [];
  const otherUnitNames = listOtherUnitsUsing(build, file);
  const inPlaceFix = buildSourceFileFix(renderedFix, file, finding.path, fix);
  const isChartDefault = renderedFix.changes.some(
    ({ jsonPointer }) => renderedFix.object.sources.get(jsonPointer)?.chartValue?.isChartDefault,
  );
  const needsOverride = inPlaceFix === undefined || otherUnitNames.length > 0 || isChartDefault;
  const override =
    needsOverride && isClusterSpecificFix(fix)
      ? buildOverlayOrValuesEdit(renderedFix, build.rendering.files)
      : undefined;
  const overrideFixes =
    override === undefined || (inPlaceFix && override.file === file.path)
      ? []
      : [overlayOrValuesEditToFix(build, fix, override)].filter(
          ({ files }) => judgeTexts(files, build.rendering).length === 0,
        );
  if (inPlaceFix === undefined) return overrideFixes;
  const title = addOtherUnitsToTitle(inPlaceFix, otherUnitNames);
  const preferred = fix.preferred && otherUnitNames.length + overrideFixes.length === 0;
  return [...overrideFixes, { ...inPlaceFix, title, preferred }];
}

function buildSourceFileFix(
  renderedFix: RenderedObjectFix,
  file: OpenFile,
  path: FieldPath,
  fix: ProposedFix,
): ProposedFix | undefined {
  const edits = computeAllowedEdits(renderedFix, file);
  if (edits === undefined) return undefined;
  // The correction of a typo is right for every item of a loop, and a live value for only one.
  const texts = new Map([[file.path ?? "", applyEdits(file.text, edits)]]);
  if (isClusterSpecificFix(fix) && judgeTemplateEdits(renderedFix.build.rendering, texts).length > 0) return undefined;
  const writesNull = renderedFix.changes.some(
    ({ jsonPointer, value }) => value === undefined && renderedFix.object.sources.get(jsonPointer)?.isMerged,
  );
  if (!writesNull) return { ...fix, files: toOpenFileEdits(file, edits) };
  // Removing the field here means writing `null` in a patch. Offer that only for the preferred fix, which is for a
  // field that another manager sets on every cluster.
  if (!fix.preferred) return undefined;
  return {
    ...fix,
    files: toOpenFileEdits(file, edits),
    link: "Write null",
    title: fitFieldIntoTitle(path, (name) => `Write null for ${name}`),
  };
}

/** Undefined if the judge would refuse these edits by their texts, so that an override can take their place. */
function computeAllowedEdits(fix: RenderedObjectFix, file: OpenFile): readonly TextEdit[] | undefined {
  const edits = computeSourceFileEdits(fix, file);
  return judgeTexts(toOpenFileEdits(file, edits ?? []), fix.build.rendering).length === 0 ? edits : undefined;
}

/**
 * Whether a fix is right only for the current cluster. A typo fix, in contrast, is right for every overlay and belongs
 * in the file that sets the field.
 */
export function isClusterSpecificFix({ id }: ProposedFix): boolean {
  return ["use-live-value", "keep-field", leaveFieldId].includes(id);
}

function overlayOrValuesEditToFix(
  { rendering, findOpenFileUri }: UnitBuild,
  fix: ProposedFix,
  override: OverlayOrValuesEdit,
): ProposedFix {
  const { file: path, text, otherAffectedUnits = [] } = override;
  const ownTitle = fix.discardsEdit ? addDrawbackToTitle(override) : override.title;
  const title = addOtherUnitsToTitle({ title: ownTitle }, otherAffectedUnits);
  return {
    ...fix,
    title,
    link: title,
    preferred: fix.preferred && otherAffectedUnits.length === 0,
    files: withFileText([], { path, uri: findOpenFileUri(path), text: rendering.files.get(path) ?? "" }, text),
  };
}

function addOtherUnitsToTitle(
  { title, shortTitle = title }: Pick<ProposedFix, "title" | "shortTitle">,
  otherUnitNames: readonly string[],
): string {
  if (otherUnitNames.length === 0) return title;
  const suffix = `, also for ${otherUnitNames.length === 1 ? otherUnitNames.join() : formatCount(otherUnitNames.length, "other")}`;
  return (title.length + suffix.length <= maxTitleLength ? title : shortTitle) + suffix;
}

/**
 * Lists the safe fixes that can be made by editing this file, one per object. Empty if the file is generated, or
 * if other units use it too.
 */
export function listSafeFixesForSourceFile(
  { analysis, build, file }: BuildSource,
  isExplicitRequest: boolean,
): readonly ProposedFix[] {
  if (listOtherUnitsUsing(build, file).length > 0) return [];
  const mappedFindings = pairFindingsWithSources(analysis, build, file);
  const seenEdits = new Set<string>();
  return [...groupBy(mappedFindings, ({ renderedFinding }) => renderedFinding.document)].flatMap(
    ([document, documentFindings]) => {
      const renderedFindings = documentFindings.map(({ renderedFinding }) => renderedFinding);
      const fix = findSafeFix(analysis, build.file, document, renderedFindings, isExplicitRequest);
      const renderedFix = fix && toRenderedObjectFix(analysis, build, document, listFixEdits(fix));
      const edits = (renderedFix && computeAllowedEdits(renderedFix, file))?.filter(
        (edit) => !seenEdits.has(JSON.stringify(edit)),
      );
      if (fix === undefined || edits === undefined) return [];
      for (const edit of edits) seenEdits.add(JSON.stringify(edit));
      const findings = documentFindings.flatMap(({ renderedFinding, sourceFinding }) =>
        fix.findings.includes(renderedFinding) ? [sourceFinding] : [],
      );
      return [{ ...fix, files: toOpenFileEdits(file, edits), findings, version: file.version }];
    },
  );
}
