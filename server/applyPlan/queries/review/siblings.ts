/**
 * Checks the other manifests in the folder of a plain one. Nothing says whether the user applies the file or the whole
 * folder, so the review has to hold for both.
 */

import path from "node:path";
import { maxFileBytes } from "../../../../shared/inputLimits.ts";
import { couldBeManifest } from "../../../../shared/manifest/couldBeManifest.ts";
import { isWithin, listFolder, readTextWithin } from "../../../io/files/public.ts";
import type { FixScope } from "../../edits/scope.ts";
import { planScope } from "../../edits/scopePlan.ts";
import { isComparedWithLive } from "../../openFiles/documentCache.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import { getTargetId, withoutNamespace } from "../../openFiles/targets.ts";
import type { QueryContext } from "../context.ts";

interface Siblings {
  /** The files on which an apply of the folder fails. */
  readonly failing: readonly FixScope[];
  /** Whether the apply of some other file is not known to succeed or to fail. */
  readonly hasUnchecked: boolean;
}

const noSiblings: Siblings = { failing: [], hasUnchecked: false };

const maxFiles = 100;
const maxObjects = 300;
/**
 * How long the live objects of the folder's other manifests are reused. They are cached because the review is
 * recomputed after each choice, and they expire because they are not watched.
 */
const maxLiveAgeMs = 30_000;
/** The extensions of the files that `kubectl apply -f FOLDER` reads. */
const appliedExtensions: readonly string[] = [".yaml", ".yml", ".json"];

export async function checkSiblings({ context, file, build }: FixScope): Promise<Siblings> {
  if (build !== undefined || !isAppliedDirectly(file)) return noSiblings;
  const { files, isComplete } = await openSiblings(context, file);
  await Promise.all(files.map((sibling) => readLiveObjects(context, sibling)));
  // The first analysis asks for the schemas of the files' kinds.
  for (const sibling of files) context.analysis.getFileAnalysis(sibling);
  await context.sources.kinds.whenRequestsFinish();
  const failing: FixScope[] = [];
  let hasUnchecked = !isComplete;
  for (const sibling of files) {
    const scope = { context, file: sibling, build };
    const { objects = [], gaps = [], leftOut = [] } = planScope(scope, { objectFindings: false });
    if (objects.some(({ action }) => action === "fail") || leftOut.some(({ broken }) => broken)) failing.push(scope);
    else hasUnchecked ||= gaps.length > 0 || objects.some(({ action }) => action === "notChecked");
  }
  return { failing, hasUnchecked };
}

function isAppliedDirectly({ role, deployers }: OpenFile): boolean {
  return role.kind === "manifest" && role.listedBy === undefined && deployers.length === 0;
}

async function openSiblings(
  context: QueryContext,
  file: OpenFile,
): Promise<{ readonly files: readonly OpenFile[]; readonly isComplete: boolean }> {
  const { files: disk, documentCache } = context.sources;
  const { path: filePath } = file;
  const root = disk.getWorkspaceScope().repositoryRoots.find((folder) => filePath && isWithin(filePath, folder));
  if (filePath === undefined || root === undefined) return { files: [], isComplete: true };
  const folder = path.dirname(filePath);
  const entries = await listFolder(folder).catch(() => undefined);
  if (entries === undefined) return { files: [], isComplete: false };
  const paths = entries
    .map(({ name }) => path.join(folder, name))
    .filter((other) => other !== filePath && appliedExtensions.includes(path.extname(other)))
    .filter((other) => disk.getRole(other).kind === "manifest")
    .sort();
  const listIds = ({ parts }: OpenFile): readonly string[] => documentCache.listSummaries(parts).map(({ id }) => id);
  const identifyCluster = ({ target }: OpenFile): string => getTargetId(withoutNamespace(target));
  const ownIds = listIds(file);
  const seenIds = new Set(ownIds);
  const files: OpenFile[] = [];
  let isComplete = paths.length <= maxFiles;
  for (const siblingPath of paths.slice(0, maxFiles)) {
    const sibling = await openSibling(context, siblingPath, root);
    if (sibling === undefined) {
      isComplete = false;
      continue;
    }
    if (!couldBeManifest(sibling.text) || !isAppliedDirectly(sibling)) continue;
    if (identifyCluster(sibling) !== identifyCluster(file)) continue;
    const ids = listIds(sibling);
    // Two files with the same object are alternatives, such as those of two environments.
    if (ids.some((id) => seenIds.has(id)) || seenIds.size + ids.length > ownIds.length + maxObjects) {
      isComplete = false;
      continue;
    }
    for (const id of ids) seenIds.add(id);
    files.push(sibling);
  }
  return { files, isComplete };
}

/** Undefined if the file cannot or may not be read. */
async function openSibling({ sources }: QueryContext, file: string, root: string): Promise<OpenFile | undefined> {
  const { openFiles, appliers } = sources;
  const openFile = openFiles.listAll().find((other) => other.path === file && other.rendered === undefined);
  if (openFile !== undefined) return openFile;
  const read = await readTextWithin(file, root, maxFileBytes.openUnit);
  if (read.kind !== "text") return undefined;
  const detached = openFiles.createDetached(file, read.text);
  // Open files count as evidence when the tool that applies other open files is inferred. This file is not open, so it
  // must not count.
  appliers.removeApplierVote(detached);
  return detached;
}

async function readLiveObjects({ sources: { documentCache, live } }: QueryContext, file: OpenFile): Promise<void> {
  const objects = documentCache.listSummaries(file.parts).filter((object) => isComparedWithLive(object, file.role));
  await Promise.all(
    objects.map(({ key }) =>
      live.needsRead(file.target, key, maxLiveAgeMs)
        ? live.fetch(file.target, key, true)
        : live.getPendingRead(file.target, key),
    ),
  );
}
