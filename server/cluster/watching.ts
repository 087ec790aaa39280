/**
 * Keeps objects current with one watch per object, or one per collection that was listed.
 * Invariants: watches never exceed the available slots; Secrets are only watched by name; a forbidden watch is not retried for a
 * while.
 */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Semaphore } from "../common/semaphore.ts";
import type { Connection } from "./connection.ts";
import { type LiveObjects, listFrom } from "./liveObjects.ts";
import type { WatchListener } from "./ports.ts";
import { groupByCollection, type RestLocation, toLiveAnswer } from "./restLocation.ts";
import { keepWatching, type WatchStream } from "./watchStream.ts";

export interface Watcher {
  /** Watches an object until `signal` aborts. */
  watch(place: RestLocation, listener: WatchListener, signal: AbortSignal): void;
}

interface Watch {
  readonly place: RestLocation;
  readonly listener: WatchListener;
  readonly signal: AbortSignal;
}

const deniedMs = 300_000;
/** A watch starts with an event if the object exists. After this long without one, check with a read. */
const firstMs = 2_000;
/** The head start of a collection's first watch over the others. */
const probeMs = 1_000;

export function createWatching(connection: Connection, objects: LiveObjects, slots: Semaphore): Watcher {
  const denied = new Map<string, number>();
  let gathered: Watch[] = [];

  async function readAgain(watches: Iterable<Watch>): Promise<void> {
    await Promise.all(
      [...watches].map(async ({ place, listener, signal }) => {
        const answer = await objects.get(place, signal);
        if (!signal.aborted) listener.answer(answer);
      }),
    );
  }

  function flush(): void {
    const all = gathered.filter(({ signal }) => !signal.aborted);
    gathered = [];
    for (const watch of all) if (!mayWatch(watch)) watch.listener.ended();
    const collections = groupByCollection(all.filter(mayWatch));
    for (const watches of collections) {
      const [first] = watches;
      if (first === undefined) continue;
      const together =
        watches.length >= listFrom && first.place.key.kind !== "Secret" && objects.listedVersion(first.place.collection) !== undefined;
      if (together) void run(watches, first.place.collection, true);
      else void runEach(watches, first.place.collection);
    }
  }

  /** Starts one watch first, to find out whether watching is permitted. */
  async function runEach([first, ...others]: readonly Watch[], collection: string): Promise<void> {
    if (first === undefined) return;
    await new Promise<void>((resolve) => {
      setTimeout(resolve, probeMs).unref();
      first.signal.addEventListener("abort", () => resolve());
      void run([first], collection, false, resolve);
    });
    for (const watch of others) {
      if (mayWatch(watch)) void run([watch], collection, false);
      else watch.listener.ended();
    }
  }

  function mayWatch({ place }: Watch): boolean {
    return (denied.get(place.collection) ?? 0) <= performance.now();
  }

  async function run(asked: readonly Watch[], collection: string, together: boolean, onNews: () => void = () => undefined): Promise<void> {
    // An already aborted signal would never call its listeners.
    const all = asked.filter(({ signal }) => !signal.aborted);
    if (all.length === 0) return onNews();
    const watches = new Set(all);
    const stop = new AbortController();
    for (const watch of all) {
      watch.signal.addEventListener("abort", () => {
        watches.delete(watch);
        if (watches.size === 0) stop.abort();
      });
    }
    const release = await slots.acquire(stop.signal);
    if (release === undefined) return onNews();
    /** Counts the stream's events. */
    let heard = 0;
    let begun: string | undefined;

    /** The server first sends the object's current state, but nothing if it was deleted, so silence triggers a read. */
    async function beginOne(): Promise<string> {
      const before = heard;
      setTimeout(() => {
        if (heard === before && !stop.signal.aborted) void readAgain(watches);
      }, firstMs).unref();
      return "now";
    }

    /** Starts from the last LIST's resourceVersion, listing again if that has expired. */
    async function beginAll(): Promise<string | undefined> {
      if (begun !== undefined) await readAgain(watches);
      const listed = objects.listedVersion(collection);
      if (listed === begun) return undefined;
      begun = listed;
      return listed;
    }

    const [first] = all;
    const selector = `fieldSelector=${encodeURIComponent(`metadata.name=${first?.place.key.name}`)}&`;
    const stream: WatchStream = {
      path: `${collection}?${together ? "" : selector}watch=true`,
      beginsAnew: !together,
      begin: together ? beginAll : beginOne,
      wants: together ? (line) => mayConcernWatched(line, watches) : () => true,
      onObject: (name, object, deleted) => notifyListeners(watches, name, object, deleted),
      onAlive() {
        heard++;
        onNews();
        for (const { listener } of watches) listener.fresh(true);
      },
      onLost(forGood) {
        if (forGood) denied.set(collection, performance.now() + deniedMs);
        heard++;
        onNews();
        for (const { listener } of watches) {
          listener.fresh(false);
          if (forGood) listener.ended();
        }
      },
    };
    await keepWatching(connection, stream, stop.signal);
    release();
  }

  return {
    watch(place, listener, signal) {
      if (gathered.push({ place, listener, signal }) === 1) setImmediate(flush);
    },
  };
}

function notifyListeners(watches: Iterable<Watch>, name: string, object: Value, deleted: boolean): void {
  for (const { place, listener } of watches) {
    if (place.key.name !== name) continue;
    listener.answer(deleted ? { state: "absent", source: place.source } : toLiveAnswer(object, place));
  }
}

/** A cheap check whether an event may concern a watched object. Most events in a busy namespace don't and need no parsing. */
function mayConcernWatched(line: string, watches: Iterable<Watch>): boolean {
  const named = new Set(Array.from(line.matchAll(/"name":"([^"]*)"/g), ([, name]) => name));
  for (const { place } of watches) if (named.has(place.key.name)) return true;
  return false;
}
