/**
 * Finds out whether a Helm release exists, and which revisions it has. Only metadata is requested, so that no server
 * sends the data of a release Secret.
 */
import { listAt } from "../../../../shared/fieldpath/value.ts";
import { toReleaseRevisions } from "../../../../shared/manifest/helmMetadata.ts";
import type { ApiServerConnection } from "../connection.ts";
import { describeSecretFailure } from "../model.ts";
import type { ListFailure, ReleaseQuery, ReleaseRevision } from "../ports.ts";
import { createSingleFlightCache } from "../singleFlightCache.ts";
import { isValidRelease } from "./helmReleases.ts";
import { metadataOnlyAccept, type ReleaseObjectFinder } from "./releaseObjects.ts";
import { findReleaseStorage } from "./releaseStorage.ts";

export interface ReleaseExistenceReader {
  /** Undefined if it is unknown whether the release exists. */
  exists(release: ReleaseQuery, signal: AbortSignal): Promise<boolean | undefined>;
  /** Undefined if the user may not list the release's Secrets, or if the cluster does not hold them. */
  listRevisions(
    release: ReleaseQuery,
    signal: AbortSignal,
  ): Promise<readonly ReleaseRevision[] | ListFailure | undefined>;
  clear(): void;
}

type RevisionListing = readonly ReleaseRevision[] | "denied" | ListFailure | undefined;

/**
 * How long the answer "the release exists" is cached. Other answers expire sooner, because a missing release is more
 * likely to be installed soon than an existing release is to be uninstalled.
 */
const existingTtlMs = 60_000;
const otherTtlMs = 5_000;
const maxCachedReleases = 256;

export function createReleaseExistenceReader(
  connection: Pick<ApiServerConnection, "send">,
  releaseObjects: Pick<ReleaseObjectFinder, "find">,
  env: NodeJS.ProcessEnv = {},
): ReleaseExistenceReader {
  const cache = createSingleFlightCache<boolean | undefined>(
    (exists) => (exists ? existingTtlMs : otherTtlMs),
    maxCachedReleases,
  );
  const revisionCache = createSingleFlightCache<RevisionListing>(() => otherTtlMs, maxCachedReleases);

  async function readRevisions(release: ReleaseQuery, signal: AbortSignal): Promise<RevisionListing> {
    const path = findReleaseStorage(release, env)?.toPath();
    if (path === undefined) return "denied";
    const response = await connection.send({ path, accept: metadataOnlyAccept }, signal);
    if (response.state === "denied") return "denied";
    if (response.state !== "ok") return { problem: describeSecretFailure(response), isUnanswered: true };
    return toReleaseRevisions(listAt(response.body, "items"));
  }

  const getRevisions = (release: ReleaseQuery, signal: AbortSignal): Promise<RevisionListing> =>
    revisionCache.get(getCacheKey(release), signal, (flightSignal) => readRevisions(release, flightSignal));

  async function readExistence(release: ReleaseQuery, signal: AbortSignal): Promise<boolean | undefined> {
    const revisions = await getRevisions(release, signal);
    if (revisions === undefined || (revisions !== "denied" && "problem" in revisions)) return undefined;
    // After `helm uninstall --keep-history`, `helm upgrade --install` installs the release anew.
    const newest = revisions === "denied" ? undefined : revisions.at(-1);
    if (newest !== undefined) return newest.status !== "uninstalled";
    // Helm may keep the release elsewhere (HELM_DRIVER, or Flux's storageNamespace), so its objects count too.
    const search = await releaseObjects.find(release, { purpose: "existence" }, signal);
    if ("problem" in search || signal.aborted) return undefined;
    if (search.objects.length > 0) return true;
    return revisions === "denied" || search.failure !== undefined ? undefined : false;
  }

  return {
    clear() {
      cache.evictAll();
      revisionCache.evictAll();
    },
    async listRevisions(release, signal) {
      const revisions = isValidRelease(release) ? await getRevisions(release, signal) : undefined;
      return revisions === "denied" ? undefined : revisions;
    },
    exists: async (release, signal) =>
      isValidRelease(release)
        ? cache.get(getCacheKey(release), signal, (flightSignal) => readExistence(release, flightSignal))
        : undefined,
  };
}

function getCacheKey({ namespace, name, isOfController }: ReleaseQuery): string {
  return [namespace, name, isOfController].join("/");
}
