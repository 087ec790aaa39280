/**
 * A TTL cache in which concurrent callers share one request per key. The request is aborted when its last caller
 * leaves. Failures get a shorter TTL so that they are retried.
 */
import { setMaxListeners } from "node:events";
import { LRUCache } from "../caching/lruCache.ts";

export interface SingleFlightCache<T> {
  /** Returns the cached value, or joins or starts a request. Resolves to undefined if `signal` aborts first. */
  get(key: string, signal: AbortSignal, request: (signal: AbortSignal) => Promise<T>): Promise<T | undefined>;
  /** Evicts this value. A request in flight is newer and is kept. */
  evict(value: T): void;
  /** Evicts all values. Requests in flight still resolve for their current callers, but for no new ones. */
  evictAll(): void;
  clearAndAbort(): void;
}

interface InFlightRequest<T> {
  readonly result: Promise<T>;
  readonly controller: AbortController;
  waiterCount: number;
}

/** Creates a cache of at most `maxEntries` values. `getTtlMs` returns how long a given value is kept. */
export function createSingleFlightCache<T>(getTtlMs: (value: T) => number, maxEntries: number): SingleFlightCache<T> {
  const cache = new LRUCache<string, { readonly value: T }>({
    max: maxEntries,
    // The library would keep the clock that it saw when it was loaded, and cache its readings with timers.
    perf: performance,
    ttlResolution: 0,
  });
  const inFlightByKey = new Map<string, InFlightRequest<T>>();

  function startRequest(key: string, request: (signal: AbortSignal) => Promise<T>): InFlightRequest<T> {
    const controller = new AbortController();
    const result = request(controller.signal).then((value) => {
      if (inFlightByKey.get(key) === inFlightRequest) cacheValue(key, value);
      return value;
    });
    const inFlightRequest: InFlightRequest<T> = { result, controller, waiterCount: 0 };
    inFlightByKey.set(key, inFlightRequest);
    const onSettled = (): void => detachRequest(key, inFlightRequest);
    result.then(onSettled, onSettled);
    return inFlightRequest;
  }

  /** Detaches a request so that no further caller joins it. */
  function detachRequest(key: string, inFlightRequest: InFlightRequest<T>): void {
    if (inFlightByKey.get(key) === inFlightRequest) inFlightByKey.delete(key);
  }

  function cacheValue(key: string, value: T): void {
    const ttlMs = getTtlMs(value);
    if (ttlMs <= 0) return;
    cache.purgeStale();
    cache.set(key, { value }, { ttl: ttlMs });
  }

  return {
    async get(key, signal, request) {
      const entry = cache.get(key);
      if (entry !== undefined) return entry.value;
      if (signal.aborted) return undefined;
      const inFlightRequest = inFlightByKey.get(key) ?? startRequest(key, request);
      inFlightRequest.waiterCount++;
      // Lift the listener limit: one signal may wait on a request for every kind in a cluster, and Node warns of a
      // leak above ten listeners.
      setMaxListeners(0, signal);
      return new Promise((resolve, reject) => {
        const onAbort = (): void => {
          inFlightRequest.waiterCount--;
          if (inFlightRequest.waiterCount === 0) {
            detachRequest(key, inFlightRequest);
            inFlightRequest.controller.abort();
          }
          resolve(undefined);
        };
        signal.addEventListener("abort", onAbort, { once: true });
        inFlightRequest.result.then(resolve, reject).finally(() => signal.removeEventListener("abort", onAbort));
      });
    },
    evict(value) {
      for (const [key, entry] of [...cache]) if (entry.value === value) cache.delete(key);
    },
    evictAll() {
      cache.clear();
      inFlightByKey.clear();
    },
    clearAndAbort() {
      cache.clear();
      for (const inFlightRequest of inFlightByKey.values()) inFlightRequest.controller.abort();
      inFlightByKey.clear();
    },
  };
}
