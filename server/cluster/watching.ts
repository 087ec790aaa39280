/**
 * Keeps objects current with one watch per object, or one per collection that was listed.
 * Invariants: watches never exceed the available slots; Secrets are only watched by name; a forbidden watch is not retried for a
 * while.
 */
import type { Value } from "../../shared/fieldpath/value.ts";
import type { Semaphore } from "../common/semaphore.ts";
import type { Connection } from "./connection.ts";
import { type LiveObjects, minObjectsForList } from "./liveObjects.ts";
import type { WatchListener } from "./ports.ts";
import { groupByCollection, type RestLocation, toLiveAnswer } from "./restLocation.ts";
import { keepWatching, type WatchStream } from "./watchStream.ts";

export interface Watcher {
  /** Watches an object until `signal` aborts. */
  watch(location: RestLocation, listener: WatchListener, signal: AbortSignal): void;
}

interface Watch {
  readonly location: RestLocation;
  readonly listener: WatchListener;
  readonly signal: AbortSignal;
}

const deniedMs = 300_000;
/** A watch starts with an event if the object exists. After this long without one, check with a read. */
const firstEventMs = 2_000;
/** The head start of a collection's first watch over the others. */
const probeMs = 1_000;

export function createWatcher(connection: Connection, objects: LiveObjects, slots: Semaphore): Watcher {
  const denied = new Map<string, number>();
  let queued: Watch[] = [];

  async function readAgain(watches: Iterable<Watch>): Promise<void> {
    await Promise.all(
      [...watches].map(async ({ location, listener, signal }) => {
        const answer = await objects.get(location, signal);
        if (!signal.aborted) listener.answer(answer);
      }),
    );
  }

  function flush(): void {
    const all = queued.filter(({ signal }) => !signal.aborted);
    queued = [];
    for (const watch of all) if (!mayWatch(watch)) watch.listener.ended();
    const collections = groupByCollection(all.filter(mayWatch));
    for (const watches of collections) {
      const [first] = watches;
      if (first === undefined) continue;
      const isCollectionWatch =
        watches.length >= minObjectsForList &&
        first.location.key.kind !== "Secret" &&
        objects.listedVersion(first.location.collection) !== undefined;
      if (isCollectionWatch) void run(watches, first.location.collection, true);
      else void runEach(watches, first.location.collection);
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

  function mayWatch({ location }: Watch): boolean {
    return (denied.get(location.collection) ?? 0) <= performance.now();
  }

  async function run(
    requested: readonly Watch[],
    collection: string,
    isCollectionWatch: boolean,
    onResponse: () => void = () => undefined,
  ): Promise<void> {
    // An already aborted signal would never call its listeners.
    const all = requested.filter(({ signal }) => !signal.aborted);
    if (all.length === 0) return onResponse();
    const watches = new Set(all);
    const stop = new AbortController();
    for (const watch of all) {
      watch.signal.addEventListener("abort", () => {
        watches.delete(watch);
        if (watches.size === 0) stop.abort();
      });
    }
    const release = await slots.acquire(stop.signal);
    if (release === undefined) return onResponse();
    /** Counts the stream's events. */
    let eventCount = 0;
    let startVersion: string | undefined;

    /** The server first sends the object's current state, but nothing if it was deleted, so silence triggers a read. */
    async function beginOne(): Promise<string> {
      const before = eventCount;
      setTimeout(() => {
        if (eventCount === before && !stop.signal.aborted) void readAgain(watches);
      }, firstEventMs).unref();
      return "now";
    }

    /** Starts from the last LIST's resourceVersion, listing again if that has expired. */
    async function beginAll(): Promise<string | undefined> {
      if (startVersion !== undefined) await readAgain(watches);
      const listed = objects.listedVersion(collection);
      if (listed === startVersion) return undefined;
      startVersion = listed;
      return listed;
    }

    const [first] = all;
    const selector = `fieldSelector=${encodeURIComponent(`metadata.name=${first?.location.key.name}`)}&`;
    const stream: WatchStream = {
      path: `${collection}?${isCollectionWatch ? "" : selector}watch=true`,
      restartsOnDisconnect: !isCollectionWatch,
      getStartVersion: isCollectionWatch ? beginAll : beginOne,
      shouldParse: isCollectionWatch ? (line) => mayConcernWatched(line, watches) : () => true,
      onObject: (name, object, deleted) => notifyListeners(watches, name, object, deleted),
      onAlive() {
        eventCount++;
        onResponse();
        for (const { listener } of watches) listener.fresh(true);
      },
      onLost(isPermanent) {
        if (isPermanent) denied.set(collection, performance.now() + deniedMs);
        eventCount++;
        onResponse();
        for (const { listener } of watches) {
          listener.fresh(false);
          if (isPermanent) listener.ended();
        }
      },
    };
    await keepWatching(connection, stream, stop.signal);
    release();
  }

  return {
    watch(location, listener, signal) {
      if (queued.push({ location, listener, signal }) === 1) setImmediate(flush);
    },
  };
}

function notifyListeners(watches: Iterable<Watch>, name: string, object: Value, deleted: boolean): void {
  for (const { location, listener } of watches) {
    if (location.key.name !== name) continue;
    listener.answer(deleted ? { state: "absent", source: location.source } : toLiveAnswer(object, location));
  }
}

/** A cheap check whether an event may concern a watched object. Most events in a busy namespace don't and need no parsing. */
function mayConcernWatched(line: string, watches: Iterable<Watch>): boolean {
  const named = new Set(Array.from(line.matchAll(/"name":"([^"]*)"/g), ([, name]) => name));
  for (const { location } of watches) if (named.has(location.key.name)) return true;
  return false;
}
