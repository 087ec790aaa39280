/** The plain file, overlays and releases that an open file belongs to. */

import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import { isOwnUnit, listBuilds } from "../builds/fileUnits.ts";
import { fetchPendingLiveObjects } from "../edits/liveReads.ts";
import { collectUnrenderedTexts, type FixScope } from "../edits/scope.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { QueryContext } from "./context.ts";

/**
 * Lists the scopes in which a file can be fixed. First come the units that apply the file or, if there are none, the
 * file itself as a plain manifest. Then come the Helm releases that the file configures.
 */
export function listScopes(context: QueryContext, file: OpenFile): readonly FixScope[] {
  const units = context.builds.listUnits(file);
  const builds = listBuilds(units, "applies", "candidate", "configures");
  const isPlain =
    !units.some(isOwnUnit) && (builds.length === 0 || listObjectsOfFile(context.analysis, file).length > 0);
  const buildScopes = builds.map((build) => ({ context, file, build }));
  return isPlain ? [{ context, file, build: undefined }, ...buildScopes] : buildScopes;
}

export function getUnitId({ file, build }: FixScope): string {
  return build?.unit.id ?? file.uri;
}

type ScopeUser<T> = (whole: FixScope) => Promise<T>;

/**
 * Calls `use` with a scope for the whole unit, after reading all of the unit's live objects. The unit is rendered again
 * if necessary, because an open file's build may hold only the objects that the file affects.
 */
export async function withWholeUnit<T>(scope: FixScope, use: ScopeUser<T>): Promise<T> {
  const { context, file, build } = scope;
  if (build === undefined) return readAndUse(scope, use);
  const ownBuild = { context, file: build.file, build };
  if (!context.builds.isPartial(build.file) && !build.rendering.hasPendingEdits) return readAndUse(ownBuild, use);
  const { rendering } = await build.renderEdited({ texts: collectUnrenderedTexts(context, build), trace: "fields" });
  // Prefer the file's own build: it keeps the earlier texts, which a merge needs to tell the user's changes from
  // others'.
  const isWhole = rendering.objects.length === build.rendering.objects.length && !build.rendering.hasPendingEdits;
  return isWhole
    ? readAndUse(ownBuild, use)
    : withRendering(context, file, { ...build, rendering, omittedObjectCount: 0 }, use);
}

/**
 * Like `withWholeUnit`, but if a kustomization includes the manifest unchanged, `use` gets that whole kustomization.
 * The reason is that an apply option such as force affects the kustomization's other files too. This is skipped for a
 * file that Flux or Argo CD applies, which has no such options.
 */
export async function withWholeApply<T>(scope: FixScope, use: ScopeUser<T>): Promise<T> {
  const { context, file, build } = scope;
  const listing =
    build === undefined && file.deployers.length === 0 ? await context.builds.renderListing(file) : undefined;
  const hasOtherObjects =
    listing !== undefined && listing.rendering.objects.length > listObjectsOfFile(context.analysis, file).length;
  return hasOtherObjects ? withRendering(context, file, listing, use) : withWholeUnit(scope, use);
}

function withRendering<T>(
  context: QueryContext,
  sourceFile: OpenFile,
  unit: RenderedUnit,
  use: ScopeUser<T>,
): Promise<T> {
  return context.builds.withTemporaryBuild(unit, sourceFile, async (build) => {
    await context.flushReads(build.file);
    await context.sources.kinds.whenRequestsFinish();
    return readAndUse({ context, file: build.file, build }, use);
  });
}

async function readAndUse<T>(whole: FixScope, use: ScopeUser<T>): Promise<T> {
  await fetchPendingLiveObjects(whole.context, whole.file);
  return use(whole);
}
