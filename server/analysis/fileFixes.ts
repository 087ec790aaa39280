/** The fixes of a file's findings, with offsets in the whole file. */

import type { Range } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatCount } from "../../shared/ownership/words.ts";
import type { OpenFile, YamlDocument } from "../documents/openFile.ts";
import type { FixTarget, SavedFile } from "../fixes/fix.ts";
import { fixAll } from "../fixes/fixAll.ts";
import { listSimulatedFixes } from "../fixes/fixes.ts";
import type { LocatedFinding, LocatedFix } from "../model/session.ts";
import type { Analysis } from "./analysis.ts";
import { listObjects } from "./fileObjects.ts";
import { indexFindings, locateDocumentFindings, locateFix, touches } from "./locations.ts";

/** The maximum number of findings whose fixes are listed in one menu. */
const maxFindingsPerMenu = 50;

/** Simulating a fix parses its document again, so a selection in a long document gets the fixes of fewer findings. */
const maxSimulatedText = 500_000;

/** Whether applying the file would conflict, in which case a fix may offer a command that names the file. */
export function hasConflict(analysis: Analysis, file: OpenFile): boolean {
  return analysis.getFile(file).some(({ outcomes }) => outcomes.some((outcome) => outcome?.verdict === "conflict"));
}

/** Returns the distinct fixes for findings in a range. `saved`: the source that a command can name, if the text is saved. */
export function listFixesInRange(
  analysis: Analysis,
  file: OpenFile,
  range: Range,
  saved: SavedFile["source"] | undefined,
  listOffers: typeof listSimulatedFixes = listSimulatedFixes,
): readonly LocatedFix[] {
  const fixes = new Map<string, LocatedFix>();
  const all = analysis.getFile(file);
  let cached: { readonly saved: SavedFile | undefined } | undefined;
  const asSaved = (): SavedFile | undefined => {
    cached ??= { saved: describeSavedFile(analysis, file, saved) };
    return cached.saved;
  };
  const conflicting = (): readonly Snapshot[] =>
    file.parts
      .filter((_, index) => all[index]?.outcomes.some((outcome) => outcome?.verdict === "conflict"))
      .slice(0, maxFindingsPerMenu)
      .flatMap((part) => analysis.snapshots(file, part).filter((snapshot) => snapshot !== undefined));
  for (const [index, part] of file.parts.entries()) {
    if (!touches({ start: part.start, end: part.start + part.text.length }, range)) continue;
    const found = locateDocumentFindings(all[index], part, index);
    const findingsByKey = indexFindings(found);
    const limit = Math.min(maxFindingsPerMenu, Math.ceil(maxSimulatedText / part.text.length));
    const selected = found.filter((finding) => touches(finding.range, range)).slice(0, limit);
    for (const target of selected.length === 0 ? [] : listFixTargets(analysis, file, part, selected)) {
      for (const offer of listOffers({ ...target, file: asSaved, conflicting })) {
        const fix = locateFix(file, part, offer, findingsByKey);
        fixes.set(JSON.stringify([fix.title, fix.edits, fix.copies]), fix);
      }
    }
  }
  return [...fixes.values()];
}

/** Returns a file's safe fixes, grouped by document. */
export function listSafeFixes(analysis: Analysis, file: OpenFile, isExplicit: boolean): readonly LocatedFix[] {
  const all = analysis.getFile(file);
  return file.parts.flatMap(
    (part, index) => findSafeFix(analysis, file, index, locateDocumentFindings(all[index], part, index), isExplicit) ?? [],
  );
}

/** Returns the safe fix for the given findings of one document. */
export function findSafeFix(
  analysis: Analysis,
  file: OpenFile,
  document: number,
  found: readonly LocatedFinding[],
  isExplicit: boolean,
): LocatedFix | undefined {
  const part = file.parts[document];
  const fixed = part === undefined || found.length === 0 ? undefined : fixAll(listFixTargets(analysis, file, part, found), isExplicit);
  return part && fixed && locateFix(file, part, { ...fixed, id: "fix-all", title: "", preferred: true }, indexFindings(found));
}

/** Merges fixes into one; undefined if there are none. */
export function mergeFixes(fixes: readonly LocatedFix[]): LocatedFix | undefined {
  const [first] = fixes;
  // One fix can resolve several findings, and is then proposed by each of them.
  const findings = [...new Set(fixes.flatMap((fix) => fix.findings))];
  const title = `Fix all that is safe (${formatCount(findings.length, "finding")})`;
  return first && { ...first, title, findings, edits: fixes.flatMap(({ edits }) => edits) };
}

function listFixTargets(analysis: Analysis, file: OpenFile, part: YamlDocument, found: readonly LocatedFinding[]): readonly FixTarget[] {
  // Never edit an unfinished document or compute edits from it.
  if (part.lastValidParse != null) return [];
  const all = analysis.snapshots(file, part);
  return found.flatMap(({ code, path, ordinal, item }) => {
    const snapshot = all[item];
    return snapshot === undefined ? [] : [{ code, path, ordinal, snapshot }];
  });
}

/**
 * Describes the file for use in a command; undefined if it is unsaved, is applied with other files, or has content other than
 * objects to apply.
 */
function describeSavedFile(analysis: Analysis, file: OpenFile, source: SavedFile["source"] | undefined): SavedFile | undefined {
  const isAlone = file.role.kind === "manifest" && file.role.listedBy === undefined;
  const cannotBeNamed = source === undefined || !isAlone || file.parts.length > maxFindingsPerMenu || file.parts.some(isUnreadable);
  const located = cannotBeNamed ? [] : listObjects(analysis, file);
  const objects = located.flatMap((object) => analysis.snapshot(object) ?? []);
  return source === undefined || objects.length === 0 || objects.length < located.length ? undefined : { source, objects };
}

/** kubectl stops at such a document and applies nothing after it. */
function isUnreadable({ lastValidParse, summary }: YamlDocument): boolean {
  return lastValidParse != null || summary?.kind === "broken";
}
