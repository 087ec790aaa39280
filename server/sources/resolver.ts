/** Answers for remote sources from the cache, and fetches those whose host the user has allowed. */
import { setMaxListeners } from "node:events";
import path from "node:path";
import { createLruCache } from "../common/lruCache.ts";
import { raceAbort } from "../common/orAborted.ts";
import { createSemaphore } from "../common/semaphore.ts";
import { findCacheFolder } from "../files/cacheFolder.ts";
import { getErrorCode } from "../files/regularFile.ts";
import { withTemporaryFolder } from "../files/temporaryFolder.ts";
import { type Address, describeAddress, isPinned, parseAddress } from "./address.ts";
import { type CachedSource, createSourceCache, leaseMs } from "./cache.ts";
import { fetchChart, type HelmRepositories, listHelmRepositories, normalizeRepository } from "./fetchChart.ts";
import { ConsentError, FetchError } from "./fetchError.ts";
import { defaultFetchLimits, type FetchLimits } from "./fetcher.ts";
import { fetchFile } from "./fetchFile.ts";
import { fetchGit } from "./fetchGit.ts";
import type { RemoteSource, SourceLookup, SourceResolver } from "./model.ts";
import { authorize, type FetchPolicy } from "./policy.ts";

export interface ResolverOptions {
  readonly policy: FetchPolicy;
  /** The workspace's folders, whose programs never run. */
  readonly roots: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Called when an uncached source needs a host that is not allowed. Returns how the user can allow it. */
  readonly onConsentNeeded: (host: string) => string;
  /** How long a fetched range, branch or file counts as current. By default each resolver refreshes it once. */
  readonly maxAgeMs?: number;
  /** Stops all fetches. */
  readonly signal?: AbortSignal;
  readonly limits?: Partial<FetchLimits>;
}

export interface FetchingResolver extends SourceResolver {
  /** Does not wait for a download. If one is running, the answer is provisional and `onFetched` is called when it ends. */
  resolveInBackground(source: RemoteSource, onFetched: () => void): Promise<SourceLookup>;
}

interface Lookup {
  /** The answer without waiting for the network. */
  current: SourceLookup;
  /** The running download's answer. */
  pending?: Promise<SourceLookup> | undefined;
}

const maxParallelFetches = 4;
const cancelled: SourceLookup = { state: "missing", reason: "the check was cancelled", nextStep: "Try again" };

export function findSourceCache(env: NodeJS.ProcessEnv): string {
  const configured = env.KUBECTL_OWNERSHIP_CACHE;
  return path.join(configured && path.isAbsolute(configured) ? configured : findCacheFolder(env), "sources");
}

export function createSourceResolver(options: ResolverOptions): FetchingResolver {
  const { policy, roots, env, maxAgeMs, signal = new AbortController().signal } = options;
  setMaxListeners(0, signal);
  const context = { policy, roots, env, signal, limits: { ...defaultFetchLimits, ...options.limits } };
  const folder = findSourceCache(env);
  const cache = createSourceCache(folder, context.limits.cacheBytes);
  const slots = createSemaphore(maxParallelFetches);
  const lookups = createLruCache<string, { readonly lookup: Promise<Lookup>; readonly expiresAt: number }>(4096);
  const createdAt = Date.now();
  let repositories: Promise<HelmRepositories> | undefined;

  function listRepositories(): Promise<HelmRepositories> {
    repositories ??= withTemporaryFolder((scratch) => listHelmRepositories({ ...context, scratch }));
    return repositories;
  }

  /** Replaces the name of one of the user's Helm repositories by its address, so that consent and mirrors apply to it. */
  async function expandAlias(source: RemoteSource): Promise<RemoteSource> {
    if (source.kind !== "chart") return source;
    const [, name] = /^(?:@|alias:)?(\w[\w.-]{0,99})$/.exec(source.repository) ?? [];
    if (name === undefined) return source;
    const repository = (await listRepositories()).get(name);
    if (repository === undefined) throw new FetchError(`Helm has no repository named ${name}`, `Run "helm repo add ${name} URL"`);
    return { ...source, repository: normalizeRepository(repository) };
  }

  /** Starts a download. Throws a `ConsentError` synchronously if the host is not allowed. */
  function fetchIntoCache(address: Address): Promise<CachedSource> {
    const target = authorize(policy, address);
    return slots.run(() =>
      cache.store(address, async (folders) => {
        if (target.kind === "git") return fetchGit(target, { ...context, ...folders });
        if (target.kind === "file") return fetchFile(target, { ...context, ...folders });
        return fetchChart(target, await listRepositories(), { ...context, ...folders });
      }),
    );
  }

  async function lookUp(address: Address): Promise<Lookup> {
    const cached = await cache.read(address);
    const currentSince = maxAgeMs === undefined ? createdAt : Date.now() - maxAgeMs;
    if (cached !== undefined && (isPinned(address) || cached.fetchedAt > currentSince)) return { current: describeCached(address, cached) };
    const fallBack = (error: unknown): SourceLookup => {
      if (cached === undefined) return describeMissing(describeAddress(address), error);
      return describeCached(address, cached, error instanceof ConsentError ? "" : `; refreshing it failed: ${toFetchError(error).message}`);
    };
    try {
      const pending = fetchIntoCache(address).then((fetched) => describeCached(address, fetched), fallBack);
      const fetching: SourceLookup = {
        state: "missing",
        reason: `${describeAddress(address)} is being fetched`,
        nextStep: "Wait a moment",
      };
      const lookup = { current: cached === undefined ? fetching : describeCached(address, cached), pending };
      void pending.then((current) => Object.assign(lookup, { current, pending: undefined }));
      return lookup;
    } catch (error) {
      return { current: fallBack(error) };
    }
  }

  function describeMissing(subject: string, error: unknown): SourceLookup {
    if (error instanceof ConsentError)
      return { state: "missing", reason: `${subject} has not been fetched`, nextStep: options.onConsentNeeded(error.host) };
    const { message, nextStep } = toFetchError(error);
    return { state: "missing", reason: `${subject} cannot be fetched: ${message}`, nextStep };
  }

  function toFetchError(error: unknown): FetchError {
    if (error instanceof FetchError) return error;
    return new FetchError(`it could not be stored (${getErrorCode(error)})`, `Check the free space and permissions of ${folder}`);
  }

  /** Callers share one lookup, a failed one too. It expires in time to renew the cache entry's lease. */
  function shareLookup(address: Address): Promise<Lookup> {
    const key = JSON.stringify(address);
    const existing = lookups.get(key);
    if (existing !== undefined && existing.expiresAt > Date.now()) return existing.lookup;
    const lookup = lookUp(address);
    lookups.set(key, { lookup, expiresAt: Date.now() + leaseMs / 2 });
    return lookup;
  }

  async function startLookup(source: RemoteSource): Promise<Lookup> {
    try {
      return await shareLookup(parseAddress(await expandAlias(source)));
    } catch (error) {
      return { current: describeMissing(`the remote ${source.kind === "git" ? "repository" : source.kind}`, error) };
    }
  }

  return {
    async resolve(source, callerSignal = signal) {
      const { current, pending } = await startLookup(source);
      // The download outlives a cancelled caller, since other renders may need it.
      return pending === undefined ? current : ((await raceAbort(pending, callerSignal)) ?? cancelled);
    },
    async resolveInBackground(source, onFetched) {
      const { current, pending } = await startLookup(source);
      void pending?.then(onFetched);
      return current;
    },
  };
}

function describeCached(address: Address, cached: CachedSource, caveat = ""): SourceLookup {
  if (isPinned(address)) return { state: "cached", ...cached };
  const time = `${new Date(cached.fetchedAt).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  return { state: "cached", ...cached, note: `${describeAddress(address)} resolved to ${cached.resolved} on ${time}${caveat}` };
}
