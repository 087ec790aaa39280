/** The diffs of an open file's contested fields, with the place of each line. They are built on request, not per key. */

import type { DiffLine, FieldDiff } from "../../../shared/fieldDiff.ts";
import type { Hunk } from "../../../shared/hunks/hunks.ts";
import { endOfLine } from "../../../shared/manifest/lineIndex.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import { getHunkPathInFile } from "../../../shared/ownership/wording/buildFieldDiff.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import { listObjectsOfFile } from "../../applyPlan/analysis/public.ts";
import { createSnapshotHider, hideDiff } from "../../applyPlan/masking/public.ts";
import type { LocatedObject, OpenFile } from "../../applyPlan/openFiles/public.ts";
import { type QueryContext, rankScopes } from "../../applyPlan/queries/public.ts";
import type { FileFinding } from "../../applyPlan/types/public.ts";
import {
  buildDisputeDiff,
  type Dispute,
  findDispute,
  identifyDispute,
  listDisputeHunks,
} from "../../checks/resolutions/public.ts";
import { getObjectId } from "../../desiredState/deployers/public.ts";
import type { LocatedLiveValue } from "../session/model.ts";
import { describeLiveValue } from "./liveValueText.ts";

/** Limits the notes of one field, such as a long text that differs throughout. */
const maxLinesPerField = 30;

interface ShownDispute {
  readonly dispute: Dispute;
  readonly located: LocatedObject;
}

export function findConflictDiff(context: QueryContext, file: OpenFile, finding: FileFinding): FieldDiff | undefined {
  const shown = findShownDispute(context, file, finding);
  return shown && buildShownDiff(context, shown, 3);
}

/** Lists what the cluster has instead, for each line of the file that one of the findings contests. */
export function listLiveValues(
  context: QueryContext,
  file: OpenFile,
  findings: readonly FileFinding[],
): readonly LocatedLiveValue[] {
  const hasSeveralUnits = new Set(findings.map(({ unitName }) => unitName)).size > 1;
  const placedLines = findings.flatMap((finding) => {
    const shown = findShownDispute(context, file, finding);
    if (shown === undefined) return [];
    const hunks = listDisputeHunks(shown.dispute);
    return buildShownDiff(context, shown, maxLinesPerField).lines.flatMap((line) => {
      const hunk = hunks[line.hunkIndex];
      if (hunk === undefined || line.side !== "theirs") return [];
      const { offset, isExact } = locateLine(file, finding, shown, hunk, line);
      return { offset: endOfLine(file.text, offset), finding, line, isExact };
    });
  });
  return [...groupBy(placedLines, ({ offset }) => offset)].map(([offset, lines]) => {
    const texts = [...groupBy(lines, ({ finding }) => finding.unitName)].map(([unitName, unitLines]) =>
      describeLiveValue(unitLines, hasSeveralUnits ? unitName : undefined),
    );
    const text = texts.slice(0, 2).join(" · ") + (texts.length > 2 ? " · …" : "");
    return { offset, text, findings: lines.map(({ finding }) => finding) };
  });
}

function buildShownDiff({ analysis }: QueryContext, { dispute, located }: ShownDispute, maxLines: number): FieldDiff {
  const { masking, quotes } = createSnapshotHider(dispute.snapshot, analysis.getSecrets(located.file));
  const texts = quotes.listFieldTexts([dispute.field, ...dispute.leftovers].map(({ path }) => path));
  return hideDiff(buildDisputeDiff(dispute, maxLines), texts, masking.written.search);
}

/** Undefined if the finding comes from the plan of a unit that the file's own session has not built. */
function findShownDispute(context: QueryContext, file: OpenFile, finding: FileFinding): ShownDispute | undefined {
  const { object, contested, unitName } = finding;
  if (object === undefined || contested === undefined) return undefined;
  const objectId = getObjectId(object);
  for (const { build } of rankScopes(context, file, { unitName })) {
    if (unitName !== undefined && build?.name !== unitName && !build?.name.startsWith(`${unitName} (`)) continue;
    const located = listObjectsOfFile(context.analysis, build?.file ?? file).find(
      ({ summary }) => getObjectId(summary.key) === objectId,
    );
    const snapshot = located && context.analysis.getSnapshot(located);
    const dispute = snapshot && findDispute(snapshot, finding);
    if (located && dispute && identifyDispute(dispute) === contested.id) return { dispute, located };
  }
  return undefined;
}

/** `isExact`: the file's line has the hunk's own value, so the note need not say where in the field it belongs. */
function locateLine(
  file: OpenFile,
  finding: FileFinding,
  shown: ShownDispute,
  hunk: Hunk,
  { textLine }: DiffLine,
): { readonly offset: number; readonly isExact: boolean } {
  const hunkOffset = locateHunk(file, shown, hunk);
  const offset = hunkOffset ?? finding.range.start;
  if (textLine === undefined) return { offset, isExact: hunkOffset !== undefined && hunk.file !== undefined };
  const lineOffset = findLineOfBlockText(file.text, offset, textLine);
  // A template may add lines to the text of a values file, so the line must prove to be the hunk's.
  const isSameText =
    lineOffset !== undefined &&
    (hunkOffset !== undefined ||
      (typeof hunk.file === "string" &&
        hunk.file.includes(file.text.slice(lineOffset, endOfLine(file.text, lineOffset)).trim() || "\n\n")));
  return isSameText ? { offset: lineOffset, isExact: true } : { offset, isExact: false };
}

/** Undefined for a rendered object, whose sources are known only by field. */
function locateHunk(file: OpenFile, { dispute, located }: ShownDispute, hunk: Hunk): number | undefined {
  if (located.file !== file || located.yamlDocument.lastValidParse != null) return undefined;
  const { object, kind } = dispute.snapshot;
  const location = findFieldLocations(object, getHunkPathInFile(hunk), kind.type).find(({ effective }) => effective);
  if (location === undefined || location.indirection !== undefined) return undefined;
  return located.yamlDocument.start + (location.key ?? location.value).start;
}

/** Returns the start of a line of the literal block (`|`) that begins on the line of `keyOffset`. */
function findLineOfBlockText(text: string, keyOffset: number, textLine: number): number | undefined {
  const header = text.slice(keyOffset, endOfLine(text, keyOffset));
  if (!/(?:^|\s)\|[+\d-]{0,2}(?:\s|$)/.test(header)) return undefined;
  let offset = keyOffset;
  for (let line = 0; line < textLine; line++) {
    offset = text.indexOf("\n", offset) + 1;
    if (offset === 0) return undefined;
  }
  return offset;
}
