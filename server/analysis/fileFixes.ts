/** The fixes of a file's findings, with offsets in the whole file. */

import type { Range } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { counted } from "../../shared/ownership/words.ts";
import type { OpenFile, YamlDocument } from "../documents/openFile.ts";
import type { FixTarget, SavedFile } from "../fixes/fix.ts";
import { fixAll } from "../fixes/fixAll.ts";
import { offersFor } from "../fixes/fixes.ts";
import type { LocatedFinding, LocatedFix } from "../model/session.ts";
import type { Analysis } from "./analysis.ts";
import { listObjects } from "./fileObjects.ts";
import { findingsIn, indexed, locateFix, touches } from "./locations.ts";

/** Nobody reads the fixes of more findings in one menu. */
const maxAsked = 50;

/** Simulating a fix parses its document again, so a selection in a long document gets the fixes of fewer findings. */
const maxSimulatedText = 500_000;

/** Whether an apply of the file would be refused for what others have set: then there may be a command to copy that names the file. */
export function holdsConflict(analysis: Analysis, file: OpenFile): boolean {
  return analysis.of(file).some(({ outcomes }) => outcomes.some((outcome) => outcome?.verdict === "conflict"));
}

/** The fixes of the findings in a range, each once. `saved`: what a command can name, where the text is what is saved there. */
export function fixesOf(analysis: Analysis, file: OpenFile, range: Range, saved: SavedFile["source"] | undefined): readonly LocatedFix[] {
  const fixes = new Map<string, LocatedFix>();
  const all = analysis.of(file);
  let whole: { readonly saved: SavedFile | undefined } | undefined;
  const asSaved = (): SavedFile | undefined => {
    whole ??= { saved: savedFile(analysis, file, saved) };
    return whole.saved;
  };
  const conflicting = (): readonly Snapshot[] =>
    file.parts
      .filter((_, index) => all[index]?.outcomes.some((outcome) => outcome?.verdict === "conflict"))
      .slice(0, maxAsked)
      .flatMap((part) => analysis.snapshots(file, part).filter((snapshot) => snapshot !== undefined));
  for (const [index, part] of file.parts.entries()) {
    if (!touches({ start: part.start, end: part.start + part.text.length }, range)) continue;
    const found = findingsIn(all[index], part, index);
    const among = indexed(found);
    const limit = Math.min(maxAsked, Math.ceil(maxSimulatedText / part.text.length));
    const asked = found.filter((finding) => touches(finding.range, range)).slice(0, limit);
    for (const target of asked.length === 0 ? [] : targetsOf(analysis, file, part, asked)) {
      for (const offer of offersFor({ ...target, file: asSaved, conflicting })) {
        const fix = locateFix(file, part, offer, among);
        fixes.set(JSON.stringify([fix.title, fix.edits, fix.copies]), fix);
      }
    }
  }
  return [...fixes.values()];
}

/** All that is safe to fix in a file, by document. */
export function safeFixesOf(analysis: Analysis, file: OpenFile, asked: boolean): readonly LocatedFix[] {
  const all = analysis.of(file);
  return file.parts.flatMap((part, index) => safeFixIn(analysis, file, index, findingsIn(all[index], part, index), asked) ?? []);
}

/** What is safe of these findings of a document. */
export function safeFixIn(
  analysis: Analysis,
  file: OpenFile,
  document: number,
  found: readonly LocatedFinding[],
  asked: boolean,
): LocatedFix | undefined {
  const part = file.parts[document];
  const fixed = part === undefined || found.length === 0 ? undefined : fixAll(targetsOf(analysis, file, part, found), asked);
  return part && fixed && locateFix(file, part, { ...fixed, id: "fix-all", title: "", preferred: true }, indexed(found));
}

/** Undefined where there is nothing. */
export function asOne(fixes: readonly LocatedFix[]): LocatedFix | undefined {
  const [first] = fixes;
  // One fix can resolve several findings, and is then proposed by each of them.
  const findings = [...new Set(fixes.flatMap((fix) => fix.findings))];
  const title = `Fix all that is safe (${counted(findings.length, "finding")})`;
  return first && { ...first, title, findings, edits: fixes.flatMap(({ edits }) => edits) };
}

function targetsOf(analysis: Analysis, file: OpenFile, part: YamlDocument, found: readonly LocatedFinding[]): readonly FixTarget[] {
  // What is not finished is not edited, and not the base of any edit.
  if (part.lastValidParse != null) return [];
  const all = analysis.snapshots(file, part);
  return found.flatMap(({ code, path, ordinal, item }) => {
    const snapshot = all[item];
    return snapshot === undefined ? [] : [{ code, path, ordinal, snapshot }];
  });
}

/** The file as a command can name it; undefined where it is not saved, is applied with others, or holds more than objects to be applied. */
function savedFile(analysis: Analysis, file: OpenFile, source: SavedFile["source"] | undefined): SavedFile | undefined {
  const isAlone = file.role.kind === "manifest" && file.role.listedBy === undefined;
  const isUnfit = source === undefined || !isAlone || file.parts.length > maxAsked || file.parts.some(isUnreadable);
  const placed = isUnfit ? [] : listObjects(analysis, file);
  const objects = placed.flatMap((object) => analysis.snapshot(object) ?? []);
  return source === undefined || objects.length === 0 || objects.length < placed.length ? undefined : { source, objects };
}

/** kubectl refuses a file that holds such a document, and applies nothing behind it. */
function isUnreadable({ lastValidParse, summary }: YamlDocument): boolean {
  return lastValidParse != null || summary?.kind === "broken";
}
