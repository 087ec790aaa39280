/**
 * A TTL cache in which concurrent callers share one request per key. The request is aborted when its last caller leaves. Failures
 * get a shorter TTL so that they are retried.
 */
import { createLruCache } from "../common/lruCache.ts";

export interface SingleFlightCache<T> {
  /** Returns the cached value, or joins or starts a request. Resolves to undefined if `signal` aborts first. */
  get(key: string, signal: AbortSignal, fly: (signal: AbortSignal) => Promise<T>): Promise<T | undefined>;
  /** Evicts this value. A request in flight is newer and is kept. */
  forget(answer: T): void;
  /** Evicts all values. Requests in flight still resolve for their current callers, but for no new ones. */
  forgetAll(): void;
  clear(): void;
}

interface Flight<T> {
  readonly answer: Promise<T>;
  readonly abort: AbortController;
  waiting: number;
}

/** `keepMs` returns a value's TTL. `max` limits the number of entries. */
export function createSingleFlightCache<T>(keepMs: (answer: T) => number, max: number): SingleFlightCache<T> {
  const kept = createLruCache<string, { readonly key: string; readonly answer: T; readonly until: number }>(max);
  const flights = new Map<string, Flight<T>>();

  function start(key: string, fly: (signal: AbortSignal) => Promise<T>): Flight<T> {
    const abort = new AbortController();
    const answer = fly(abort.signal).then((value) => {
      if (flights.get(key) === flight) remember(key, value);
      return value;
    });
    const flight: Flight<T> = { answer, abort, waiting: 0 };
    flights.set(key, flight);
    const land = (): void => leave(key, flight);
    answer.then(land, land);
    return flight;
  }

  /** Detaches a request so that no further caller joins it. */
  function leave(key: string, flight: Flight<T>): void {
    if (flights.get(key) === flight) flights.delete(key);
  }

  function remember(key: string, answer: T): void {
    const ms = keepMs(answer);
    if (ms <= 0) return;
    const now = performance.now();
    for (const old of kept.values()) if (old.until <= now) kept.delete(old.key);
    kept.set(key, { key, answer, until: now + ms });
  }

  return {
    async get(key, signal, fly) {
      const known = kept.get(key);
      if (known !== undefined && known.until > performance.now()) return known.answer;
      if (signal.aborted) return undefined;
      const flight = flights.get(key) ?? start(key, fly);
      flight.waiting++;
      return new Promise((resolve, reject) => {
        const giveUp = (): void => {
          flight.waiting--;
          if (flight.waiting === 0) {
            leave(key, flight);
            flight.abort.abort();
          }
          resolve(undefined);
        };
        signal.addEventListener("abort", giveUp, { once: true });
        flight.answer.then(resolve, reject).finally(() => signal.removeEventListener("abort", giveUp));
      });
    },
    forget(answer) {
      for (const known of kept.values()) if (known.answer === answer) kept.delete(known.key);
    },
    forgetAll() {
      kept.clear();
      flights.clear();
    },
    clear() {
      kept.clear();
      for (const flight of flights.values()) flight.abort.abort();
      flights.clear();
    },
  };
}
