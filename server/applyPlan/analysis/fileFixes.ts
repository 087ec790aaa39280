/** The fixes of a file's findings, with offsets in the whole file. */

import { isDeepStrictEqual } from "node:util";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import { type Range, rangesTouch, type TextEdit } from "../../../shared/manifest/model.ts";
import { hasSecretValues } from "../../../shared/masking/writtenText.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { formatCount } from "../../../shared/util/text.ts";
import { type FindingToFix, fixAll, listSimulatedFixes, type SavedFile } from "../../checks/fixes/public.ts";
import { simulateEdits } from "../../checks/resolutions/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import { hideFix } from "../masking/openFiles.ts";
import type { OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import type { FileFinding, ObjectFinding, PlanFix, ProposedFix } from "../types/findings.ts";
import type { FileAnalyzer } from "./analysis.ts";
import { listObjectsOfFile } from "./fileObjects.ts";
import { indexFindings, locateDocumentFindings, locateFix } from "./locations.ts";

/** The maximum number of findings whose fixes are listed in one menu. */
const maxFindingsPerMenu = 50;

/**
 * A budget of characters to parse per fix menu. Simulating a fix reparses its document, so longer documents get fixes
 * for fewer findings.
 */
const maxSimulatedChars = 500_000;

/** Returns the distinct fixes for the findings in a range. */
export function listFixesInRange(
  analysis: FileAnalyzer,
  file: OpenFile,
  range: Range,
  listObjectFixes: typeof listSimulatedFixes = listSimulatedFixes,
): readonly ProposedFix[] {
  const fixesByKey = new Map<string, ProposedFix>();
  const documentAnalyses = analysis.getFileAnalysis(file);
  const hasConflictInFile = documentAnalyses.some(({ outcomes }) =>
    outcomes.some((outcome) => outcome?.verdict === "conflict"),
  );
  const context = { hasConflictInFile, simulate: simulateEditsCached };
  for (const [index, document] of file.parts.entries()) {
    if (!rangesTouch({ start: document.start, end: document.start + document.text.length }, range)) continue;
    const documentFindings = locateDocumentFindings(documentAnalyses[index], document, index);
    const findingsByKey = indexFindings(documentFindings);
    const maxFindings = Math.min(maxFindingsPerMenu, Math.ceil(maxSimulatedChars / document.text.length));
    const findingsInRange = documentFindings
      .filter((finding) => rangesTouch(finding.range, range))
      .slice(0, maxFindings);
    if (findingsInRange.length === 0) continue;
    for (const target of listFixTargets(analysis, file, document, findingsInRange)) {
      for (const objectFix of listObjectFixes({ ...target, ...context })) {
        const located = locateFix(file, document, objectFix, findingsByKey);
        const fix = analysis.hidesValues ? hideFix(located, target, analysis.getSecrets(file)) : located;
        fixesByKey.set(JSON.stringify([fix.title, listFixEdits(fix), fix.copies]), fix);
      }
    }
  }
  return [...fixesByKey.values()];
}

/** Returns a file's safe fixes, grouped by document. */
export function listSafeFixes(analysis: FileAnalyzer, file: OpenFile, isExplicit: boolean): readonly ProposedFix[] {
  const documentAnalyses = analysis.getFileAnalysis(file);
  return file.parts.flatMap(
    (document, index) =>
      findSafeFix(
        analysis,
        file,
        index,
        locateDocumentFindings(documentAnalyses[index], document, index),
        isExplicit,
      ) ?? [],
  );
}

/** Returns the safe fix for the given findings of one document. */
export function findSafeFix(
  analysis: FileAnalyzer,
  file: OpenFile,
  documentIndex: number,
  findings: readonly ObjectFinding<FileFinding>[],
  isExplicit: boolean,
): ProposedFix | undefined {
  const yamlDocument = file.parts[documentIndex];
  if (yamlDocument === undefined || findings.length === 0) return undefined;
  const fix = fixAll(listFixTargets(analysis, file, yamlDocument, findings), isExplicit);
  return (
    fix && locateFix(file, yamlDocument, { ...fix, id: "fix-all", title: "", preferred: true }, indexFindings(findings))
  );
}

/** Merges fixes of the same file into one; undefined if there are none. */
export function mergeFixes(fixes: readonly ProposedFix[]): ProposedFix | undefined {
  const [firstFix] = fixes;
  // One fix can resolve several findings, and is then proposed by each of them.
  const findings = [...new Set(fixes.flatMap((fix) => fix.findings))];
  const title = `Fix all that is safe (${formatCount(findings.length, "finding")})`;
  const [file] = fixes.flatMap(({ files }) => files);
  return firstFix && file && { ...firstFix, title, findings, files: [{ ...file, edits: fixes.flatMap(listFixEdits) }] };
}

/** The edits of a fix that changes at most one file. */
export function listFixEdits({ files }: Pick<PlanFix, "files">): readonly TextEdit[] {
  return files[0]?.edits ?? [];
}

function listFixTargets(
  analysis: FileAnalyzer,
  file: OpenFile,
  document: YamlDocument,
  findings: readonly ObjectFinding<FileFinding>[],
): readonly FindingToFix[] {
  // Never edit an unfinished document or compute edits from it.
  if (document.lastValidParse != null) return [];
  const snapshots = analysis.getSnapshots(file, document);
  return findings.flatMap(({ code, path, ordinal, item, isDisputed }) => {
    const snapshot = snapshots[item];
    return snapshot === undefined ? [] : [{ code, path, ordinal, isDisputed, snapshot }];
  });
}

/**
 * Describes the file for use in a command; undefined if it is unsaved, is applied with other files, or has content
 * other than objects to apply.
 */
export function describeFileForCommand(
  analysis: FileAnalyzer,
  file: OpenFile,
  source: SavedFile["source"] | undefined,
): SavedFile | undefined {
  const isAppliedAlone = file.role.kind === "manifest" && file.role.listedBy === undefined;
  if (source === undefined || !isAppliedAlone) return undefined;
  if (file.parts.length > maxFindingsPerMenu || file.parts.some(isUnparsable)) return undefined;
  const locatedObjects = listObjectsOfFile(analysis, file);
  const snapshots = locatedObjects.flatMap((object) => analysis.getSnapshot(object) ?? []);
  if (snapshots.length === 0 || snapshots.length < locatedObjects.length) return undefined;
  return { source, objects: snapshots };
}

/** Whether a YAML document is half-typed or broken. kubectl stops at such a document and applies nothing after it. */
function isUnparsable({ lastValidParse, summary }: YamlDocument): boolean {
  return lastValidParse != null || summary?.kind === "broken";
}

/** The size of the simulation cache. It can be small, since one finding has few fixes that edit the text. */
const maxSimulations = 4;
const maxTextLength = 50_000;

interface CachedFixSimulation {
  readonly context: unknown;
  readonly snapshotAfterEdits: Snapshot | undefined;
}

const simulationsByText = new LRUCache<string, CachedFixSimulation>({ max: maxSimulations });

/**
 * Returns the snapshot after the edits, cached across keystrokes. The editor asks for fixes after each keystroke in a
 * conflicting value, and removing the field or using the live value gives the same text every time. Findings are
 * memoized by identity, so a hit also saves the rules.
 */
export function simulateEditsCached(snapshot: Snapshot, edits: readonly TextEdit[]): Snapshot | undefined {
  const { document, object, earlier, committed, ...otherInputs } = snapshot;
  // Do not cache a Secret, whose text would stay in memory after its file closes, or a large or multi-object document.
  if (hasSecretValues(object) || document.objects.length > 1 || document.text.length > maxTextLength)
    return simulateEdits([snapshot], edits)?.[0];
  const text = applyEdits(document.text, edits);
  const context = [otherInputs, earlier?.list(), committed?.(), object.substituted];
  const cachedSimulation = simulationsByText.get(text);
  if (cachedSimulation !== undefined && isDeepStrictEqual(cachedSimulation.context, context))
    return cachedSimulation.snapshotAfterEdits;
  const result = simulateEdits([snapshot], edits)?.[0];
  simulationsByText.set(text, { context, snapshotAfterEdits: result });
  return result;
}
