/**
 * Offers the merge or the live value for the conflicts that no ticked removal solves, and writes the ticked ones.
 * Invariant: a row starts ticked only if its resolution is recommended, or if it only adds what a program has added to the file's list.
 */

import { isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { isCollection, type Value } from "../../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { shiftEdits } from "../../../../shared/manifest/model.ts";
import { findConflict } from "../../../../shared/ownership/predict.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { formatObjectKey, formatOwnerNames, formatShortFieldPath } from "../../../../shared/ownership/words.ts";
import type { ResolutionRow } from "../../../../shared/protocol/fixes.ts";
import { buildLiveValueEdits, type LiveField, listSimulatedFixes, resolutionFixIds } from "../../../checks/fixes/public.ts";
import type { Dispute } from "../../../checks/resolutions/public.ts";
import { onlyAddsTo } from "../../../checks/resolutions/public.ts";
import { applyConflict, checkSnapshot } from "../../../checks/rules/public.ts";
import type { FileAnalyzer } from "../../analysis/analysis.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import { keepLiveValues } from "../../builds/fixes/keep/keepLiveValues.ts";
import type { TextsByPath } from "../../builds/fixes/leave/candidate.ts";
import type { LocatedObject } from "../../openFiles/openFile.ts";
import { getPlanFileName } from "../../plan/fragment.ts";
import type { FileEdits, UnitRemoval } from "../../types/unowned.ts";
import { collectUnrenderedTexts, type FixScope, toFileEdits } from "../leaveFields.ts";
import { findSourceFile } from "../sourceFiles.ts";
import { listEditedTexts, simulateEditedFile } from "./editedTexts.ts";
import { getFieldId } from "./lineRemovals.ts";

export interface OfferedRow {
  /** Its state is the one that it starts with. */
  readonly row: ResolutionRow;
  readonly object: LocatedObject;
  readonly snapshot: Snapshot;
  /** `live` is the value to write, which for a merge is not the live one. */
  readonly field: LiveField;
}

/** Each conflict costs several simulations, and in a rendered unit a rendering. */
const maxConflicts = 50;

/** The quick fixes of the objects' conflicts that keep the field in the file, each field's best first. */
export function listResolutions(objects: readonly LocatedObject[], analysis: FileAnalyzer): readonly OfferedRow[] {
  const conflicts = objects.flatMap((object) => {
    const snapshot = object.yamlDocument.lastValidParse == null ? analysis.getSnapshot(object) : undefined;
    if (snapshot === undefined || getUpToDateLiveObject(snapshot.live) === undefined) return [];
    return checkSnapshot(snapshot).flatMap(({ code, path }) => {
      const conflict = code === applyConflict.code ? findConflict(snapshot, path) : undefined;
      return conflict === undefined ? [] : { object, snapshot, conflict };
    });
  });
  return conflicts.slice(0, maxConflicts).flatMap(({ object, snapshot, conflict: { path, sent, managers } }) => {
    const offers = listSimulatedFixes({ code: applyConflict.code, path, ordinal: 0, snapshot });
    const fieldId = getFieldId(object, path);
    return offers.flatMap(({ id, title, drawback, resolution }): OfferedRow | readonly never[] => {
      // A pinned value conflicts again at the owner's next write, so the verdict would promise too much.
      if ((id !== resolutionFixIds.merge && id !== resolutionFixIds.useLiveValue) || drawback === "pinsValue") return [];
      const value = resolution?.proposal.writes?.[0]?.value;
      if (resolution === undefined || value === undefined) return [];
      const row: ResolutionRow = {
        id: `${id} ${fieldId}`,
        fieldId,
        // A quick fix stands beside its field, and need not name it.
        title: title.includes(formatShortFieldPath(path.slice(-1))) ? title : `${formatShortFieldPath(path)}: ${title}`,
        object: formatObjectKey(object.summary.key),
        name: formatShortFieldPath(path),
        state:
          drawback === undefined && (resolution.isRecommended || keepsProgramsItems(resolution.dispute, value)) ? "ticked" : "unticked",
        reason: `set by ${formatOwnerNames(snapshot, managers)}`,
      };
      return { row, object, snapshot, field: { path, live: value, sent, managers, isMoving: false } };
    });
  });
}

/** Keeping the items of others is what this command is asked for, so that needs no base. An edit of the user's still leaves it open. */
function keepsProgramsItems({ field, authorship, habit }: Dispute, value: Value): boolean {
  const isUndecided = authorship.changedBy === "unknown" && !authorship.hasOwnEdit;
  return isUndecided && habit !== "hand" && isCollection(value) && onlyAddsTo(field.sent, value);
}

/** Writes the ticked resolutions into the texts that `removal` produces. `files` includes the removal's edits. */
export async function resolveConflicts(
  scope: FixScope,
  offered: readonly OfferedRow[],
  removal: UnitRemoval,
  tickedIds: readonly string[] | undefined,
): Promise<Pick<UnitRemoval, "resolutions" | "files">> {
  const isRemoved = ({ row, field }: OfferedRow): boolean =>
    removal.fields.some(({ state, object, path }) => state === "ticked" && object === row.object && isAtOrBelow(field.path, path));
  const { build } = scope;
  const chosen: OfferedRow[] = [];
  for (const resolution of offered) {
    const { id, fieldId, state } = resolution.row;
    const isTicked = tickedIds?.includes(id) ?? state === "ticked";
    if (isTicked && !isRemoved(resolution) && !chosen.some(({ row }) => row.fieldId === fieldId)) chosen.push(resolution);
  }
  const { files, refusals } = await (build === undefined
    ? writeIntoFile(scope, chosen, removal.files)
    : writeIntoUnit(scope, build, chosen, removal.files));
  // A removal solves its conflict, so a second row for that field would only be noise.
  const resolutions = offered
    .filter((resolution) => !isRemoved(resolution))
    .map((resolution): ResolutionRow => {
      const [{ row }, refusal] = [resolution, refusals.get(resolution)];
      if (refusal !== undefined) return { ...row, state: "locked", reason: `${row.reason}; ${refusal}` };
      return { ...row, state: chosen.includes(resolution) ? "ticked" : "unticked" };
    });
  return { resolutions, files };
}

interface WrittenResolutions {
  readonly files: readonly FileEdits[];
  /** Why a resolution could not be written. */
  readonly refusals: ReadonlyMap<OfferedRow, string>;
}

function writeIntoFile(scope: FixScope, chosen: readonly OfferedRow[], earlierEdits: readonly FileEdits[]): WrittenResolutions {
  const { context, file } = scope;
  const refusals = new Map<OfferedRow, string>();
  if (chosen.length === 0) return { files: earlierEdits, refusals };
  const path = getPlanFileName(file);
  let text = listEditedTexts(earlierEdits).get(path) ?? file.text;
  for (const resolution of chosen) {
    const edited = simulateEditedFile(context.analysis, file, text)(resolution.object);
    const edits = edited && buildLiveValueEdits(edited.snapshot, resolution.field);
    if (edited === undefined || edits === undefined) refusals.set(resolution, "its place in the file cannot be edited safely");
    else text = applyEdits(text, shiftEdits(edits, edited.documentStart));
  }
  return { files: addTexts(scope, earlierEdits, new Map([[path, text]]), new Map([[path, file.text]])), refusals };
}

async function writeIntoUnit(
  scope: FixScope,
  build: UnitBuild,
  chosen: readonly OfferedRow[],
  earlierEdits: readonly FileEdits[],
): Promise<WrittenResolutions> {
  const { context } = scope;
  const refusals = new Map<OfferedRow, string>();
  if (chosen.length === 0) return { files: earlierEdits, refusals };
  const { results, texts, textsBefore } = await keepLiveValues(
    {
      analysis: context.analysis,
      build,
      fileAt: (path, text) => findSourceFile(context, path, text),
      earlierTexts: new Map([...collectUnrenderedTexts(context, build), ...listEditedTexts(earlierEdits)]),
    },
    chosen.map(({ object, snapshot, field }) => ({ snapshot, field, objectIndex: build.file.parts.indexOf(object.yamlDocument) })),
  );
  for (const [index, resolution] of chosen.entries()) {
    const result = results[index];
    if (result !== undefined && "reason" in result) refusals.set(resolution, result.reason);
  }
  return { files: addTexts(scope, earlierEdits, texts, textsBefore), refusals };
}

/** Adds new texts to the edits that they build on. */
function addTexts(
  { context }: FixScope,
  earlierEdits: readonly FileEdits[],
  texts: TextsByPath,
  textsBefore: TextsByPath,
): readonly FileEdits[] {
  const filesByPath = new Map(earlierEdits.map((file) => [file.path, file]));
  for (const [path, text] of texts) {
    const originalText = filesByPath.get(path)?.text ?? textsBefore.get(path) ?? "";
    if (text !== originalText) filesByPath.set(path, toFileEdits(context, path, originalText, text));
  }
  return [...filesByPath.values()];
}
