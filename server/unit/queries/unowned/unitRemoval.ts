/** "Remove Fields I Don't Own" for a whole plain file, overlay or release. The editor and `fix --unowned` both use this. */
import { hasFieldSetInFile } from "../../../repository/render/public.ts";
import { listObjects } from "../../analysis/fileObjects.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import type { LocatedObject, OpenFile } from "../../openFiles/openFile.ts";
import { getPlanFileName } from "../../plan/fragment.ts";
import type { FileEdits, RemoveUnownedFieldsOptions, UnitRemoval } from "../../types/unowned.ts";
import type { FixScope } from "../leaveFields.ts";
import { findSourceFile } from "../sourceFiles.ts";
import { type LineRemoval, mergeLineRemovals, planLineRemovals, unparsedMessage } from "./lineRemovals.ts";
import { leavePendingFields } from "./pendingFields.ts";
import { listResolutions, resolveConflicts } from "./resolutions.ts";
import { judgeApply } from "./verdict.ts";

export interface UnitRemovalOptions extends Omit<RemoveUnownedFieldsOptions, "offset"> {
  /** The objects to fix. Absent: all of them. The verdict is about all of them in any case. */
  readonly objects?: readonly LocatedObject[] | undefined;
}

/** The scope's file is the one that is applied: a plain manifest, or the rendered text of its build. */
export async function planUnitRemoval(scope: FixScope, options: UnitRemovalOptions): Promise<UnitRemoval> {
  const { context, file } = scope;
  const lineRemovals = listLineRemovals(scope, options);
  const isUnparsed = lineRemovals.some(({ problems }) => problems.includes(unparsedMessage));
  const offered = isUnparsed ? [] : listResolutions(options.objects ?? listObjects(context.analysis, file), context.analysis);
  const removal = await removeFields(scope, lineRemovals, options);
  const { resolutions, files } = await resolveConflicts(scope, offered, removal, options.ticked);
  const hasRows = removal.fields.length + resolutions.length > 0;
  const edited = { ...removal, resolutions, files };
  return hasRows ? { ...edited, ...(await judgeApply(scope, edited)) } : edited;
}

export interface LineRemovalInFile extends LineRemoval, FileEdits {}

/** Plans the deletion of lines in each file that sets fields of the scope's objects. */
export function listLineRemovals(
  { context, file: appliedFile, build }: FixScope,
  options: UnitRemovalOptions,
): readonly LineRemovalInFile[] {
  const listSources = ({ rendering: { files, objects } }: UnitBuild): readonly OpenFile[] =>
    [...files].flatMap(([path, text]) =>
      objects.some((object) => hasFieldSetInFile(object, path)) ? findSourceFile(context, path, text) : [],
    );
  return (build === undefined ? [appliedFile] : listSources(build)).map((file) => {
    const path = getPlanFileName(file);
    const uri = build === undefined ? file.uri : build.findOpenFileUri(path);
    return { ...planLineRemovals({ context, file, build }, options), path, uri, text: file.text };
  });
}

/** Adds the edits that only rendering finds to those that delete lines. */
export async function removeFields(
  { context }: FixScope,
  lineRemovals: readonly LineRemovalInFile[],
  options: UnitRemovalOptions,
): Promise<UnitRemoval> {
  const { isExportedLiveObject, fields, problems, pending } = mergeLineRemovals(lineRemovals);
  const lineEdits = lineRemovals.map(({ path, uri, text, edits }) => ({ path, uri, text, edits }));
  const { rowsById, files } = await leavePendingFields(context, options.skipsRendering ? [] : pending, lineEdits, options);
  return { isExportedLiveObject, problems, fields: fields.map((row) => rowsById.get(row.id) ?? row), resolutions: [], files };
}
