/** Finds out whether a Helm release exists. Only metadata is requested, so that no server sends the data of a release Secret. */
import { isList, valueAt } from "../../shared/fieldpath/value.ts";
import type { ApiServerConnection } from "./connection.ts";
import { isValidRelease } from "./helmReleases.ts";
import type { HelmRelease } from "./ports.ts";
import { metadataOnlyAccept, type ReleaseObjectFinder } from "./releaseObjects.ts";
import { createSingleFlightCache } from "./singleFlightCache.ts";

export interface ReleaseExistenceReader {
  /** Undefined if it is unknown whether the release exists. */
  exists(release: HelmRelease, signal: AbortSignal): Promise<boolean | undefined>;
  clear(): void;
}

/** A release is more likely to be installed soon than to be uninstalled, so only its existence is cached for long. */
const [existingTtlMs, otherTtlMs, maxCachedReleases] = [60_000, 5_000, 256];

export function createReleaseExistenceReader(
  connection: Pick<ApiServerConnection, "send">,
  releaseObjects: Pick<ReleaseObjectFinder, "find">,
): ReleaseExistenceReader {
  const cache = createSingleFlightCache<boolean | undefined>((exists) => (exists ? existingTtlMs : otherTtlMs), maxCachedReleases);

  async function readExistence(release: HelmRelease, signal: AbortSignal): Promise<boolean | undefined> {
    // After `helm uninstall --keep-history`, the older revisions are superseded, and `helm upgrade --install` installs.
    const labelSelector = encodeURIComponent(`owner=helm,name=${release.name},status notin (uninstalled,superseded)`);
    const path = `/api/v1/namespaces/${release.namespace}/secrets?labelSelector=${labelSelector}`;
    const response = await connection.send({ path, accept: metadataOnlyAccept }, signal);
    if (response.state !== "ok" && response.state !== "denied") return undefined;
    const secrets = response.state === "ok" ? valueAt(response.body, "items") : undefined;
    if (isList(secrets) && secrets.length > 0) return true;
    // Helm may keep the release elsewhere (HELM_DRIVER, or Flux's storageNamespace), so its objects count too.
    const search = await releaseObjects.find(release, [], signal);
    if ("problem" in search || signal.aborted) return undefined;
    if (search.objects.length > 0) return true;
    return response.state === "ok" ? false : undefined;
  }

  return {
    clear: cache.evictAll,
    exists: async (release, signal) =>
      isValidRelease(release)
        ? cache.get(`${release.namespace}/${release.name}`, signal, (flightSignal) => readExistence(release, flightSignal))
        : undefined,
  };
}
