/** The plain file, overlays and releases that an open file belongs to. */

import { listObjects } from "../analysis/fileObjects.ts";
import type { UnitBuild } from "../builds/builds.ts";
import { isOwnUnit, listBuilds } from "../builds/fileUnits.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { QueryContext } from "./context.ts";
import { collectUnrenderedTexts, type FixScope } from "./leaveFields.ts";
import { fetchPendingLiveObjects } from "./unowned/liveReads.ts";

/** Lists the units that apply the file, or else the file as a plain manifest, and then the releases that it configures. */
export function listScopes(context: QueryContext, file: OpenFile): readonly FixScope[] {
  const units = context.builds.listUnits(file);
  const builds = listBuilds(units, "applies", "candidate", "configures");
  const isPlain = !units.some(isOwnUnit) && (builds.length === 0 || listObjects(context.analysis, file).length > 0);
  return [...(isPlain ? [undefined] : []), ...builds].map((build) => ({ context, file, build }));
}

export function getUnitId({ file, build }: FixScope): string {
  return build?.unit.id ?? file.uri;
}

/** Calls `use` with the file that is applied, and all its live objects. A file's build may hold only the objects that the file affects. */
export async function withWholeUnit<T>({ context, file, build }: FixScope, use: (whole: FixScope) => Promise<T>): Promise<T> {
  const readAndUse = async (wholeBuild: UnitBuild | undefined): Promise<T> => {
    const appliedFile = wholeBuild?.file ?? file;
    await fetchPendingLiveObjects(context, appliedFile);
    return use({ context, file: appliedFile, build: wholeBuild });
  };
  if (build === undefined || (!context.builds.isPartial(build.file) && !build.rendering.hasPendingEdits)) return readAndUse(build);
  const { rendering } = await build.renderEdited({ texts: collectUnrenderedTexts(context, build), trace: "fields" });
  // The file's own build knows its earlier texts, by which a merge tells the user's changes from those of others.
  const isWhole = rendering.objects.length === build.rendering.objects.length && !build.rendering.hasPendingEdits;
  if (isWhole) return readAndUse(build);
  return context.builds.withTemporaryBuild({ ...build, rendering, omittedObjectCount: 0 }, file, async (wholeBuild) => {
    await context.flushReads(wholeBuild.file);
    await context.sources.kinds.whenRequestsFinish();
    return readAndUse(wholeBuild);
  });
}
