/**
 * A TTL cache in which concurrent callers share one request per key. The request is aborted when its last caller leaves. Failures
 * get a shorter TTL so that they are retried.
 */
import { setMaxListeners } from "node:events";
import { createLruCache } from "../common/lruCache.ts";

export interface SingleFlightCache<T> {
  /** Returns the cached value, or joins or starts a request. Resolves to undefined if `signal` aborts first. */
  get(key: string, signal: AbortSignal, request: (signal: AbortSignal) => Promise<T>): Promise<T | undefined>;
  /** Evicts this value. A request in flight is newer and is kept. */
  evict(answer: T): void;
  /** Evicts all values. Requests in flight still resolve for their current callers, but for no new ones. */
  evictAll(): void;
  clear(): void;
}

interface Flight<T> {
  readonly answer: Promise<T>;
  readonly abort: AbortController;
  waiting: number;
}

/** `getTtlMs` returns a value's TTL. `max` limits the number of entries. */
export function createSingleFlightCache<T>(getTtlMs: (answer: T) => number, max: number): SingleFlightCache<T> {
  const cache = createLruCache<string, { readonly key: string; readonly answer: T; readonly until: number }>(max);
  const flights = new Map<string, Flight<T>>();

  function start(key: string, request: (signal: AbortSignal) => Promise<T>): Flight<T> {
    const abort = new AbortController();
    const answer = request(abort.signal).then((value) => {
      if (flights.get(key) === flight) remember(key, value);
      return value;
    });
    const flight: Flight<T> = { answer, abort, waiting: 0 };
    flights.set(key, flight);
    const onSettled = (): void => detach(key, flight);
    answer.then(onSettled, onSettled);
    return flight;
  }

  /** Detaches a request so that no further caller joins it. */
  function detach(key: string, flight: Flight<T>): void {
    if (flights.get(key) === flight) flights.delete(key);
  }

  function remember(key: string, answer: T): void {
    const ms = getTtlMs(answer);
    if (ms <= 0) return;
    const now = performance.now();
    for (const old of cache.values()) if (old.until <= now) cache.delete(old.key);
    cache.set(key, { key, answer, until: now + ms });
  }

  return {
    async get(key, signal, request) {
      const entry = cache.get(key);
      if (entry !== undefined && entry.until > performance.now()) return entry.answer;
      if (signal.aborted) return undefined;
      const flight = flights.get(key) ?? start(key, request);
      flight.waiting++;
      // One signal may wait for every kind of a cluster, and Node 20 warns of a leak from the eleventh listener on.
      setMaxListeners(0, signal);
      return new Promise((resolve, reject) => {
        const onAbort = (): void => {
          flight.waiting--;
          if (flight.waiting === 0) {
            detach(key, flight);
            flight.abort.abort();
          }
          resolve(undefined);
        };
        signal.addEventListener("abort", onAbort, { once: true });
        flight.answer.then(resolve, reject).finally(() => signal.removeEventListener("abort", onAbort));
      });
    },
    evict(answer) {
      for (const entry of cache.values()) if (entry.answer === answer) cache.delete(entry.key);
    },
    evictAll() {
      cache.clear();
      flights.clear();
    },
    clear() {
      cache.clear();
      for (const flight of flights.values()) flight.abort.abort();
      flights.clear();
    },
  };
}
