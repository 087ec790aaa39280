/** The fixes of a rendered unit as edits of the user's files: where the field is written, in one overlay's patch, or in the chart's values. */
import { editBetween } from "../../../shared/manifest/applyEdits.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { formatCount } from "../../../shared/ownership/words.ts";
import type { Analysis } from "../../analysis/analysis.ts";
import { findSafeFix } from "../../analysis/fileFixes.ts";
import { touches } from "../../analysis/locations.ts";
import type { OpenFile } from "../../documents/openFile.ts";
import { fitFieldIntoTitle, maxTitle } from "../../fixes/titles.ts";
import type { LocatedFinding, LocatedFix } from "../../model/session.ts";
import type { Build } from "../builds.ts";
import { pairFindingsWithSources } from "../sourceLocations.ts";
import { editInPlace } from "./inPlace.ts";
import { patchOverlay } from "./overlayPatch.ts";
import { type Override, type RenderedFix, readRenderedFix } from "./renderedFix.ts";
import { overrideValues } from "./valuesOverride.ts";

/** A chart's version line carries every finding that the chart alone decides. */
const maxFindings = 20;

/** The fixes of the findings in this range of a file. `fixesIn`: the fixes in a range of the rendered text. */
export function listSourceFixes(
  analysis: Analysis,
  build: Build,
  file: OpenFile,
  range: Range,
  fixesIn: (range: Range) => readonly LocatedFix[],
): readonly LocatedFix[] {
  const found = pairFindingsWithSources(analysis, build, file).filter(({ inSource }) => touches(inSource.range, range));
  return found.slice(0, maxFindings).flatMap(({ built, inSource }) => {
    const fixes = fixesIn(built.range).flatMap((fix) => (fix.edits.length === 0 ? [fix] : translateFix(analysis, build, file, built, fix)));
    // An edit of a shared file was simulated for this unit only.
    const isShared = ({ edits, otherFile }: LocatedFix): boolean =>
      edits.length > 0 && !otherFile && listOtherUsers(build, file).length > 0;
    const edits = fixes.filter((fix) => fix.edits.length > 0).sort((a, b) => Number(isShared(a)) - Number(isShared(b)));
    return fixes.map((fix) => ({ ...((fix.edits.length > 0 && edits.shift()) || fix), findings: [inSource], version: file.version }));
  });
}

/** The names of the other units that are made from this file. */
export function listOtherUsers(build: Build, file: OpenFile): readonly string[] {
  return build.findOtherUnits(file.path ?? "");
}

function translateFix(analysis: Analysis, build: Build, file: OpenFile, finding: LocatedFinding, fix: LocatedFix): readonly LocatedFix[] {
  const rendered = readRenderedFix(analysis, build, finding.document, fix.edits);
  if (rendered === undefined) return [];
  const others = listOtherUsers(build, file);
  const inPlace = fixInPlace(rendered, file, finding, fix);
  const isChartDefault = rendered.changes.some(({ at }) => rendered.object.sources.get(at)?.chartValue?.isDefault);
  const needsOverride = inPlace === undefined || others.length > 0 || isChartDefault;
  const override = needsOverride && followsCluster(fix) ? buildOverrideFix(rendered, build.rendering.files) : undefined;
  const overrides = override === undefined || (inPlace && override.file === file.path) ? [] : [locateOverride(build, file, fix, override)];
  if (inPlace === undefined) return overrides;
  const preferred = fix.preferred && others.length + overrides.length === 0;
  return [...overrides, { ...inPlace, title: nameOtherUsers(inPlace, others), preferred }];
}

function fixInPlace(rendered: RenderedFix, file: OpenFile, { path }: LocatedFinding, fix: LocatedFix): LocatedFix | undefined {
  const edits = editInPlace(rendered, file);
  if (edits === undefined) return undefined;
  const isNull = rendered.changes.some(({ at, value }) => value === undefined && rendered.object.sources.get(at)?.isMerged);
  if (!isNull) return { ...fix, edits };
  // Only offer a null in a patch for a field that another manager sets on every cluster.
  return fix.preferred
    ? {
        ...fix,
        edits,
        link: "Write null",
        title: fitFieldIntoTitle(path, describeNull, fix.remarks),
        shortTitle: fitFieldIntoTitle(path, describeNull),
      }
    : undefined;
}

/** These fixes depend on one cluster. A typo, in contrast, is wrong for every overlay and is fixed where it is written. */
export function followsCluster({ id, preferred }: LocatedFix): boolean {
  return ["use-live-value", "keep-hand-edit", "keep-field"].includes(id) || (id === "drop-field" && preferred);
}

/** `texts`: the unit's files, with the overrides that were made before this one. Values of a Secret are never copied. */
export function buildOverrideFix(fix: RenderedFix, texts: ReadonlyMap<string, string>): Override | undefined {
  if (fix.snapshot.object.hidesValues) return undefined;
  const isFromChart = fix.build.release !== undefined || fix.object.chartEntry !== undefined;
  return isFromChart ? overrideValues(fix, texts) : patchOverlay(fix, texts);
}

function locateOverride({ rendering, findUri }: Build, file: OpenFile, fix: LocatedFix, override: Override): LocatedFix {
  const { file: path, text, alsoFor = [] } = override;
  const title = nameOtherUsers(override, alsoFor);
  const before = rendering.files.get(path) ?? "";
  const otherFile = path === file.path ? undefined : { path, uri: findUri(path), text: before };
  return {
    ...fix,
    title,
    link: title,
    preferred: fix.preferred && alsoFor.length === 0,
    edits: [editBetween(before, text)],
    ...(otherFile && { otherFile }),
  };
}

function describeNull(name: string): string {
  return `Write null for ${name}`;
}

function nameOtherUsers({ title, shortTitle = title }: Pick<LocatedFix, "title" | "shortTitle">, others: readonly string[]): string {
  if (others.length === 0) return title;
  const suffix = `, also for ${others.length === 1 ? others.join() : formatCount(others.length, "other")}`;
  return (title.length + suffix.length <= maxTitle ? title : shortTitle) + suffix;
}

/** The safe fixes that an edit of this file makes, one per object. None if other units are made from the file too. */
export function listSafeSourceFixes(analysis: Analysis, build: Build, file: OpenFile, isExplicit: boolean): readonly LocatedFix[] {
  if (listOtherUsers(build, file).length > 0) return [];
  const pairs = pairFindingsWithSources(analysis, build, file);
  const done = new Set<string>();
  return [...new Set(pairs.map(({ built }) => built.document))].flatMap((document) => {
    const found = pairs.filter(({ built }) => built.document === document);
    const fix = findSafeFix(
      analysis,
      build.file,
      document,
      found.map(({ built }) => built),
      isExplicit,
    );
    const rendered = fix && readRenderedFix(analysis, build, document, fix.edits);
    const edits = (rendered && editInPlace(rendered, file))?.filter((edit) => !done.has(JSON.stringify(edit)));
    if (fix === undefined || edits === undefined) return [];
    for (const edit of edits) done.add(JSON.stringify(edit));
    const findings = found.flatMap(({ built, inSource }) => (fix.findings.includes(built) ? [inSource] : []));
    return [{ ...fix, edits, findings, version: file.version }];
  });
}
