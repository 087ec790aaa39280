/**
 * Finds out who applies the manifests nearest to a file, open or not. It searches the file's folder, and then each
 * folder above it, until some live objects show their applier. The files and objects that it reads are limited, and no
 * Secret is among them.
 */

import path from "node:path";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { couldBeManifest } from "../../../shared/manifest/couldBeManifest.ts";
import type { Applier } from "../../../shared/ownership/model/snapshot.ts";
import { inferApplier } from "../../../shared/ownership/owners/appliers/inferApplier.ts";
import { mayVote } from "../../../shared/ownership/owners/appliers/neighbourVotes.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { helmCliDeployer } from "../../desiredState/deployers/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import {
  findMatchingFiles,
  findReadRefusal,
  isWithin,
  listFolderAndAncestors,
  readTextFile,
} from "../../io/files/public.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { ObjectSummary, OpenFile } from "../openFiles/openFile.ts";
import { getTargetId, withoutNamespace } from "../openFiles/targets.ts";

export interface NeighbourReader {
  /**
   * Returns the applier of each of the objects nearest to the file, leaving out objects whose live state does not
   * reveal one.
   */
  readAppliers(file: OpenFile): Promise<readonly Applier[]>;
  clear(): void;
}

interface Neighbour {
  readonly file: OpenFile;
  readonly summary: ObjectSummary;
}

const maxFilesPerFolder = 40;
const maxObjectsPerFolder = 10;
const maxObjects = 30;
const maxCachedFiles = 256;
/** How long a search is cached. That can be long, since a repository seldom changes its deployment tool. */
const maxAgeMs = 5 * 60_000;

export function createNeighbourReader(sources: SessionSources): NeighbourReader {
  const { files, openFiles, documentCache, live, kinds, now } = sources;
  const searches = new LRUCache<string, { readonly startedAt: number; readonly appliers: Promise<readonly Applier[]> }>(
    {
      max: maxCachedFiles,
    },
  );

  /** Whether a neighbour is evidence for the file. It is not if it has its own deployer or targets another cluster. */
  function isAppliedAlike(neighbour: OpenFile, { target }: OpenFile): boolean {
    const isSameCluster = getTargetId(withoutNamespace(neighbour.target)) === getTargetId(withoutNamespace(target));
    return isSameCluster && neighbour.deployers.length === 0 && ["manifest", "unread"].includes(neighbour.role.kind);
  }

  async function readObjects(neighbourPath: string, file: OpenFile, root: string): Promise<readonly Neighbour[]> {
    if ((await findReadRefusal(neighbourPath, { root, isOptional: true })) !== undefined) return [];
    const text = await readTextFile(neighbourPath, maxFileBytes.neighbour).catch(() => undefined);
    if (text === undefined || !couldBeManifest(text)) return [];
    const neighbour = openFiles.createDetached(neighbourPath, text);
    if (!isAppliedAlike(neighbour, file)) return [];
    return documentCache
      .listSummaries(neighbour.parts.slice(0, maxObjectsPerFolder))
      .filter(
        ({ key, namelessReason, hook }) => namelessReason === undefined && hook === undefined && key.kind !== "Secret",
      )
      .map((summary) => ({ file: neighbour, summary }));
  }

  async function findObjectsIn(folder: string, searchedFolder: string | undefined, file: OpenFile, root: string) {
    const skippedFolders = new Set(searchedFolder === undefined ? [] : [searchedFolder]);
    const scope = { globs: ["**/*.{yaml,yml,json}"], roots: [folder], allowedRoots: undefined, skippedFolders };
    const paths = (await findMatchingFiles(scope, () => undefined))
      .filter((other) => other !== file.path && files.getRole(other).kind !== "savedLive")
      .sort((a, b) => countSegments(a) - countSegments(b));
    const neighbours: Neighbour[] = [];
    for (const neighbourPath of paths.slice(0, maxFilesPerFolder)) {
      if (neighbours.length >= maxObjectsPerFolder) break;
      neighbours.push(...(await readObjects(neighbourPath, file, root)));
    }
    return neighbours.slice(0, maxObjectsPerFolder);
  }

  async function readApplier({ file, summary: { id, key } }: Neighbour): Promise<Applier> {
    const { target, names } = file;
    if (live.needsRead(target, key, maxAgeMs)) await live.fetch(target, key);
    await live.getPendingRead(target, key);
    const answer = live.answer(target, key);
    const kind = kinds.getKindInfo(target, key.apiVersion, key.kind);
    return inferApplier({
      manifestObjects: documentCache.findObjectValues(file.parts, id),
      live: answer.state === "live" ? answer.live : undefined,
      kind,
      isNamespaceAssumed: kind.namespaced && (key.namespace ?? target.namespace) === undefined,
      names,
      vote: undefined,
    });
  }

  async function search(file: OpenFile, filePath: string, root: string): Promise<readonly Applier[]> {
    const folders = listFolderAndAncestors(path.dirname(filePath)).filter((folder) => isWithin(folder, root));
    let objectCount = 0;
    for (const [index, folder] of folders.entries()) {
      const neighbours = await findObjectsIn(folder, folders[index - 1], file, root);
      const appliers = await Promise.all(neighbours.map(readApplier));
      // Ignore Helm: it applies only charts, whose objects it labels, so it cannot be the applier of a plain manifest.
      const voters = appliers.filter((applier) => mayVote(applier) && !helmCliDeployer.matchesApplier(applier));
      objectCount += neighbours.length;
      if (voters.length > 0 || objectCount >= maxObjects) return voters;
    }
    return [];
  }

  return {
    async readAppliers(file) {
      const { path: filePath = "", target } = file;
      const { repositoryRoots, trusted } = files.getWorkspaceScope();
      const root = repositoryRoots.find((folder) => path.isAbsolute(filePath) && isWithin(filePath, folder));
      if (root === undefined || !trusted) return [];
      const searchKey = `${getTargetId(target)}\n${filePath}`;
      if (now() - (searches.get(searchKey)?.startedAt ?? now()) > maxAgeMs) searches.delete(searchKey);
      return getOrCompute(searches, searchKey, () => ({ startedAt: now(), appliers: search(file, filePath, root) }))
        .appliers;
    },
    clear: () => searches.clear(),
  };
}

function countSegments(file: string): number {
  return file.split(path.sep).length;
}
