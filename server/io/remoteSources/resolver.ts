/** Resolves remote sources from the cache, and fetches those whose host the user has allowed. */

import { setMaxListeners } from "node:events";
import path from "node:path";
import type { NextStep } from "../../../shared/ownership/model/nextStep.ts";
import { raceAbort } from "../async/orAborted.ts";
import { createSemaphore } from "../async/semaphore.ts";
import { LRUCache } from "../caching/lruCache.ts";
import { findCacheFolder } from "../files/cacheFolder.ts";
import { getErrorCode } from "../files/readErrors.ts";
import { withTemporaryFolder } from "../files/temporaryFolder.ts";
import {
  describeAddress,
  isImmutableAddress,
  namesChartVersion,
  namesRelease,
  parseSourceAddress,
  type SourceAddress,
} from "./address.ts";
import { type CachedSource, createSourceCache, evictionGraceMs } from "./cache.ts";
import { createChartIndexSharing } from "./chartIndexes.ts";
import {
  fetchChart,
  type HelmRepositoryUrlsByName,
  isStillPublished,
  listHelmRepositories,
  normalizeRepositoryUrl,
} from "./fetchChart.ts";
import { FetchError, HostNotAllowedError, VersionGoneError } from "./fetchError.ts";
import { defaultFetchLimits, type FetchContext, type FetchLimits } from "./fetcher.ts";
import { fetchFile } from "./fetchFile.ts";
import { fetchGit } from "./fetchGit.ts";
import { findLocalIndex, listsDigest, readLocalIndex } from "./localIndexes.ts";
import type { RemoteSource, RemoteSourceResolver, SourceLookupResult, StaleSource } from "./model.ts";
import { authorizeAddress } from "./policy.ts";

export interface SourceResolverOptions extends Pick<FetchContext, "policy" | "roots" | "env" | "pullFlags"> {
  /** Called when an uncached source needs a host that is not allowed. Returns how the user can allow it. */
  readonly onConsentNeeded: (host: string) => NextStep;
  /** Called when a download starts, with the words for its source. */
  readonly onDownload?: (source: string) => void;
  /** How long a fetched range, branch or file counts as current. By default each resolver refreshes it once. */
  readonly maxAgeMs?: number;
  /** Stops all fetches. */
  readonly signal?: AbortSignal;
  readonly limits?: Partial<FetchLimits>;
}

export interface FetchingSourceResolver extends RemoteSourceResolver {
  /**
   * Does not wait for a download. If one is running, the answer is provisional and `onFetched` is called when it ends.
   */
  resolveInBackground(source: RemoteSource, onFetched: () => void): Promise<SourceLookupResult>;
}

interface SourceLookupState {
  /** The result that is available now, without waiting for the network. */
  current: SourceLookupResult;
  /** The result of the running download, if there is one. */
  pending?: Promise<SourceLookupResult> | undefined;
}

const maxParallelFetches = 4;
const cancelledLookup: SourceLookupResult = {
  state: "missing",
  reason: "the check was cancelled",
  nextStep: "Try again",
};

export function getSourceCacheFolder(env: NodeJS.ProcessEnv): string {
  const configuredFolder = env.KUBECTL_OWNERSHIP_CACHE;
  return path.join(
    configuredFolder && path.isAbsolute(configuredFolder) ? configuredFolder : findCacheFolder(env),
    "sources",
  );
}

export function createSourceResolver(options: SourceResolverOptions): FetchingSourceResolver {
  const { policy, roots, env, maxAgeMs, signal = new AbortController().signal } = options;
  setMaxListeners(0, signal);
  const context = { policy, roots, env, signal, limits: { ...defaultFetchLimits, ...options.limits } };
  const cacheFolder = getSourceCacheFolder(env);
  const cache = createSourceCache(cacheFolder, context.limits.maxCacheBytes);
  const fetchSemaphore = createSemaphore(maxParallelFetches);
  const lookupsByAddress = new LRUCache<
    string,
    { readonly lookup: Promise<SourceLookupState>; readonly expiresAt: number }
  >({ max: 4096 });
  const shareIndex = createChartIndexSharing();
  const createdAt = Date.now();
  let helmRepositoriesPromise: Promise<HelmRepositoryUrlsByName> | undefined;

  function getHelmRepositories(): Promise<HelmRepositoryUrlsByName> {
    helmRepositoriesPromise ??= withTemporaryFolder((scratch) => listHelmRepositories({ ...context, scratch }));
    return helmRepositoriesPromise;
  }

  /**
   * Replaces the name of one of the user's Helm repositories by its address, so that consent and mirrors apply to it.
   */
  async function toAddress(source: RemoteSource): Promise<SourceAddress> {
    const [, prefix, name] = (source.kind === "chart" && /^(@|alias:)?(\w[\w.-]{0,99})$/.exec(source.repository)) || [];
    if (source.kind !== "chart" || name === undefined) return parseSourceAddress(source);
    const repository = (await getHelmRepositories()).get(name);
    if (repository === undefined)
      throw new FetchError(`Helm has no repository named ${name}`, `Run "helm repo add ${name} URL"`);
    // The prefix marks a chart's dependency, for which Helm refreshes the index first.
    const localIndex = prefix === undefined ? await findLocalIndex(name, env) : undefined;
    return { ...parseSourceAddress({ ...source, repository: normalizeRepositoryUrl(repository) }), localIndex };
  }

  /** Starts a download. Throws a `HostNotAllowedError` synchronously if the host is not allowed. */
  function fetchIntoCache(
    address: SourceAddress,
    cachedSource: CachedSource | undefined,
    onRedirect: (host: string) => void,
  ): Promise<CachedSource> {
    const authorizedAddress = authorizeAddress(policy, address);
    options.onDownload?.(describeAddress(address));
    return fetchSemaphore.run(async () => {
      const { kind } = authorizedAddress;
      if (kind === "git" || kind === "file") {
        const fetch = kind === "git" ? fetchGit : fetchFile;
        return cache.store(address, (folders) => fetch(authorizedAddress, { ...context, ...folders, onRedirect }));
      }
      const repositories = { urlsByName: await getHelmRepositories(), shareIndex };
      const isCurrent = ({ digest }: CachedSource): Promise<boolean> =>
        withTemporaryFolder((scratch) =>
          isStillPublished(authorizedAddress, digest, repositories, { ...context, scratch }),
        );
      // The helm command takes whatever the address has now, even if an index still lists the old digest.
      const isPulledByHelm = address.localIndex !== undefined || options.pullFlags !== undefined;
      const mayBeKept = cachedSource && kind === "repository" && namesChartVersion(address) && !isPulledByHelm;
      if (mayBeKept && (await isCurrent(cachedSource))) return cachedSource;
      // A login is for the host that the command names, and not for its mirror.
      const pullFlags = authorizedAddress === address ? options.pullFlags : undefined;
      return cache.store(address, (folders) =>
        fetchChart(authorizedAddress, repositories, { ...context, ...folders, pullFlags }),
      );
    });
  }

  /** Reads the cache. For an exact version, Helm's local index can show without a request that the copy is outdated. */
  async function readCache(address: SourceAddress): Promise<{ cachedSource?: CachedSource; isCurrent?: boolean }> {
    const cachedSource = await cache.read(address);
    if (cachedSource === undefined) return {};
    const { localIndex } = address;
    const index = localIndex && namesChartVersion(address) && (await readLocalIndex(localIndex).catch(() => undefined));
    if (index && listsDigest(index, cachedSource.digest) === false) return {};
    const cutoff = Math.max(maxAgeMs === undefined ? createdAt : Date.now() - maxAgeMs, localIndex?.updatedAt ?? 0);
    return { cachedSource, isCurrent: isImmutableAddress(address) || cachedSource.fetchedAt > cutoff };
  }

  async function lookUpOrFetch(address: SourceAddress): Promise<SourceLookupState> {
    const { cachedSource, isCurrent } = await readCache(address);
    if (cachedSource !== undefined && isCurrent) return { current: toCachedLookup(address, cachedSource) };
    const redirectHosts = new Set<string>();
    const describeDownload = (): string =>
      describeAddress(address) +
      (redirectHosts.size === 0 ? "" : ` (redirected to ${[...redirectHosts].join(", then ")})`);
    const toFetchedLookup = (fetchedSource: CachedSource): SourceLookupResult => ({
      ...toCachedLookup(address, fetchedSource),
      ...(redirectHosts.size > 0 && { note: describeResolution(describeDownload(), fetchedSource) }),
    });
    const fallBackToCache = (error: unknown): SourceLookupResult => {
      if (cachedSource === undefined || error instanceof VersionGoneError)
        return toMissingLookup(describeDownload(), error);
      if (error instanceof HostNotAllowedError && namesRelease(address)) return toCachedLookup(address, cachedSource);
      const { message, nextStep } = toFetchError(error);
      const stale = { reason: `the cached copy of ${describeDownload()} may be out of date: ${message}`, nextStep };
      return toCachedLookup(address, cachedSource, stale);
    };
    try {
      const pending = fetchIntoCache(address, cachedSource, (host) => redirectHosts.add(host)).then(
        toFetchedLookup,
        fallBackToCache,
      );
      const inProgressLookup: SourceLookupResult = {
        state: "missing",
        reason: `${describeAddress(address)} is being fetched`,
        nextStep: "Wait a moment",
      };
      const lookup = {
        current: cachedSource === undefined ? inProgressLookup : toCachedLookup(address, cachedSource),
        pending,
      };
      void pending.then((finalLookup) => Object.assign(lookup, { current: finalLookup, pending: undefined }));
      return lookup;
    } catch (error) {
      return { current: fallBackToCache(error) };
    }
  }

  function toMissingLookup(sourceLabel: string, error: unknown): SourceLookupResult {
    const { message, nextStep } = toFetchError(error);
    const reason = error instanceof HostNotAllowedError ? "has not been fetched" : `cannot be fetched: ${message}`;
    return { state: "missing", reason: `${sourceLabel} ${reason}`, nextStep };
  }

  function toFetchError(error: unknown): FetchError {
    if (error instanceof FetchError) return error;
    if (error instanceof HostNotAllowedError) return new FetchError(error.message, options.onConsentNeeded(error.host));
    return new FetchError(
      `it could not be stored (${getErrorCode(error)})`,
      `Check the free space and permissions of ${cacheFolder}`,
    );
  }

  /**
   * Returns the lookup result that all callers share for an address, even if the lookup failed. The shared result
   * expires early enough that the next lookup marks the on-disk cache entry as used before that entry can be evicted.
   */
  function getSharedLookup(address: SourceAddress): Promise<SourceLookupState> {
    const key = JSON.stringify(address);
    const cachedLookup = lookupsByAddress.get(key);
    if (cachedLookup !== undefined && cachedLookup.expiresAt > Date.now()) return cachedLookup.lookup;
    const lookup = lookUpOrFetch(address);
    lookupsByAddress.set(key, { lookup, expiresAt: Date.now() + evictionGraceMs / 2 });
    return lookup;
  }

  async function startLookup(source: RemoteSource): Promise<SourceLookupState> {
    try {
      return await getSharedLookup(await toAddress(source));
    } catch (error) {
      return { current: toMissingLookup(`the remote ${source.kind === "git" ? "repository" : source.kind}`, error) };
    }
  }

  return {
    async resolve(source, callerSignal = signal) {
      const { current, pending } = await startLookup(source);
      // The download outlives a cancelled caller, since other renders may need it.
      return pending === undefined ? current : ((await raceAbort(pending, callerSignal)) ?? cancelledLookup);
    },
    async resolveInBackground(source, onFetched) {
      const { current, pending } = await startLookup(source);
      void pending?.then(onFetched);
      return current;
    },
  };
}

function toCachedLookup(address: SourceAddress, cachedSource: CachedSource, stale?: StaleSource): SourceLookupResult {
  const { digest: _digest, ...location } = cachedSource;
  const isExact = isImmutableAddress(address) || namesChartVersion(address);
  return {
    state: "cached",
    ...location,
    ...(!isExact && { note: describeResolution(describeAddress(address), cachedSource) }),
    ...(stale && { stale }),
  };
}

function describeResolution(sourceLabel: string, { resolved, fetchedAt }: CachedSource): string {
  return `${sourceLabel} resolved to ${resolved} on ${new Date(fetchedAt).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
