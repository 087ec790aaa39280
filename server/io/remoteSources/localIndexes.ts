/** The indexes that `helm repo add` and `helm repo update` have left on this machine, in which Helm resolves `REPO/NAME`. */
import os from "node:os";
import path from "node:path";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { findStats, readRegularFile } from "../files/regularFile.ts";

export interface LocalIndex {
  /** The repository's name in Helm's configuration. */
  readonly repository: string;
  readonly file: string;
  readonly updatedAt: number;
}

/** Counterpart in Go: `helmpath.CachePath`. */
function findHelmCache(env: NodeJS.ProcessEnv): string {
  const homeCache = path.join(env.HOME || os.homedir(), process.platform === "darwin" ? "Library/Caches" : ".cache");
  const cache = env.XDG_CACHE_HOME || (process.platform === "win32" ? os.tmpdir() : homeCache);
  return env.HELM_CACHE_HOME || path.join(cache, "helm");
}

export function findRepositoryCache(env: NodeJS.ProcessEnv): string {
  return env.HELM_REPOSITORY_CACHE || path.join(findHelmCache(env), "repository");
}

/** The folder in which Helm 4 keeps archives by their digests. Helm 3 downloads them each time. */
export function findContentCache(env: NodeJS.ProcessEnv): string {
  return env.HELM_CONTENT_CACHE || path.join(findHelmCache(env), "content");
}

export async function findLocalIndex(repository: string, env: NodeJS.ProcessEnv): Promise<LocalIndex | undefined> {
  const file = path.resolve(findRepositoryCache(env), `${repository}-index.yaml`);
  const stats = await findStats(file);
  return stats?.isFile() ? { repository, file, updatedAt: stats.mtimeMs } : undefined;
}

export function readLocalIndex({ file }: LocalIndex): Promise<Buffer> {
  return readRegularFile(file, maxFileBytes.repositoryIndex);
}

/**
 * Whether an index lists the archive with this digest; undefined if it has no digests. Parsing a large index takes
 * seconds, so its text is searched. An archive holds its version, so no other version has the same digest.
 */
export function listsDigest(index: Buffer, digest: string): boolean | undefined {
  return index.includes(digest) || (index.includes("digest") ? false : undefined);
}
