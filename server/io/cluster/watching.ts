/**
 * Keeps objects current with one watch per object, or one per collection that was listed.
 * Invariants: watches never exceed the available slots; Secrets are only watched by name; a forbidden watch is not
 * retried for a while.
 */
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Semaphore } from "../async/semaphore.ts";
import type { ApiServerConnection } from "./connection.ts";
import { type LiveObjectReader, minObjectsForList } from "./liveObjects.ts";
import type { Log, WatchListener } from "./ports.ts";
import { groupByCollection, type RestLocation, toLiveAnswer } from "./restLocation.ts";
import { cachedStateVersion, keepWatching, type WatchStream } from "./transport/watchStream.ts";

/** Watches an object until `signal` aborts. */
export type Watcher = (location: RestLocation, listener: WatchListener, signal: AbortSignal) => void;

interface WatchRequest {
  readonly location: RestLocation;
  readonly listener: WatchListener;
  readonly signal: AbortSignal;
}

const watchDeniedTtlMs = 300_000;
/**
 * A watch begins with an event if the object exists. If none arrives within this time, the object is reread to see
 * whether it was deleted.
 */
const firstEventTimeoutMs = 2_000;
/** How long a collection's other watches wait for the first one to show whether watching is permitted. */
const permissionProbeMs = 1_000;
/** How long a watch may wait for a free slot before we log that its objects are being polled instead of watched. */
const slotPatienceMs = 2_000;

export function createWatcher(
  connection: ApiServerConnection,
  liveObjects: LiveObjectReader,
  watchSlots: Semaphore,
  log?: Log,
): Watcher {
  const deniedUntilByCollection = new Map<string, number>();
  const loggedReasonByCollection = new Map<string, string>();
  let queuedWatches: WatchRequest[] = [];

  function logPolling(collection: string, reason: string): void {
    if (loggedReasonByCollection.get(collection) === reason) return;
    loggedReasonByCollection.set(collection, reason);
    log?.("info", `Objects of ${collection} are polled, so changes show late: ${reason}`);
  }

  async function rereadObjects(watches: Iterable<WatchRequest>): Promise<void> {
    await Promise.all(
      [...watches].map(async ({ location, listener, signal }) => {
        const answer = await liveObjects.get(location, signal);
        if (!signal.aborted) listener.onAnswer(answer);
      }),
    );
  }

  function startQueuedWatches(): void {
    const activeWatches = queuedWatches.filter(({ signal }) => !signal.aborted);
    queuedWatches = [];
    for (const watch of activeWatches) if (!mayWatch(watch)) watch.listener.onEnded();
    for (const watches of groupByCollection(activeWatches.filter(mayWatch))) {
      const { key, collectionPath } = watches[0].location;
      const isListed = liveObjects.getListResourceVersion(collectionPath) !== undefined;
      if (isListed && watches.length >= minObjectsForList && key.kind !== "Secret")
        void runWatchStream(watches, collectionPath, true);
      else void watchIndividually(watches, collectionPath);
    }
  }

  /** Starts one watch first, to find out whether watching is permitted. */
  async function watchIndividually(
    [firstWatch, ...otherWatches]: readonly [WatchRequest, ...WatchRequest[]],
    collection: string,
  ): Promise<void> {
    await new Promise<void>((resolve) => {
      setTimeout(resolve, permissionProbeMs).unref();
      firstWatch.signal.addEventListener("abort", () => resolve());
      void runWatchStream([firstWatch], collection, false, resolve);
    });
    for (const watch of otherWatches) {
      if (mayWatch(watch)) void runWatchStream([watch], collection, false);
      else watch.listener.onEnded();
    }
  }

  function mayWatch({ location }: WatchRequest): boolean {
    return (deniedUntilByCollection.get(location.collectionPath) ?? 0) <= performance.now();
  }

  async function runWatchStream(
    requestedWatches: readonly WatchRequest[],
    collection: string,
    isCollectionWatch: boolean,
    onResponse: () => void = () => undefined,
  ): Promise<void> {
    // Drop watches that are already aborted, since their signals will never fire an abort event.
    const initialWatches = requestedWatches.filter(({ signal }) => !signal.aborted);
    if (initialWatches.length === 0) return onResponse();
    const activeWatches = new Set(initialWatches);
    const stopController = new AbortController();
    for (const watch of initialWatches) {
      watch.signal.addEventListener("abort", () => {
        activeWatches.delete(watch);
        if (activeWatches.size === 0) stopController.abort();
      });
    }
    const slotTimer = setTimeout(
      () => logPolling(collection, "too many objects are watched already"),
      slotPatienceMs,
    ).unref();
    const releaseSlot = await watchSlots.acquire(stopController.signal);
    clearTimeout(slotTimer);
    if (releaseSlot === undefined) return onResponse();
    /** The number of events and interruptions so far, used to detect a silent watch. */
    let eventCount = 0;
    let interruptionsSinceEvent = 0;
    let startVersion: string | undefined;
    const needsEveryVersion = initialWatches.some(({ listener }) => listener.history !== undefined);

    /** The server first sends the object's current state, but nothing if it was deleted, so silence triggers a read. */
    async function beginObjectWatch(): Promise<string> {
      const previousEventCount = eventCount;
      setTimeout(() => {
        if (eventCount === previousEventCount && !stopController.signal.aborted) void rereadObjects(activeWatches);
      }, firstEventTimeoutMs).unref();
      return cachedStateVersion;
    }

    /** Starts from the last LIST's resourceVersion, listing again if that has expired. */
    async function beginCollectionWatch(): Promise<string | undefined> {
      if (startVersion !== undefined) await rereadObjects(activeWatches);
      const listVersion = liveObjects.getListResourceVersion(collection);
      if (listVersion === startVersion) return undefined;
      startVersion = listVersion;
      return listVersion;
    }

    const [firstWatch] = initialWatches;
    const fieldSelector = `fieldSelector=${encodeURIComponent(`metadata.name=${firstWatch?.location.key.name}`)}&`;
    const stream: WatchStream = {
      path: `${collection}?${isCollectionWatch ? "" : fieldSelector}watch=true`,
      restartsOnDisconnect: !isCollectionWatch && !needsEveryVersion,
      getStartResourceVersion() {
        for (const { listener } of activeWatches) listener.history?.onRestart();
        return isCollectionWatch ? beginCollectionWatch() : beginObjectWatch();
      },
      shouldParse: isCollectionWatch ? (line) => mayMentionWatchedObject(line, activeWatches) : () => true,
      onObject: (name, object, isDeleted) => notifyListeners(activeWatches, name, object, isDeleted),
      onAnyEvent() {
        eventCount++;
        if (interruptionsSinceEvent > 1 && loggedReasonByCollection.delete(collection))
          log?.("info", `Objects of ${collection} are watched again`);
        interruptionsSinceEvent = 0;
        onResponse();
        for (const { listener } of activeWatches) listener.onFreshnessChange(true);
      },
      onInterrupted({ isPermanent, reason }) {
        // One interruption is routine. If the retry fails too, a read shows at once whether the cluster is down.
        const hasRetryFailed = ++interruptionsSinceEvent === 2 && !isPermanent;
        // Skip the read if a listener needs every version: its result would arrive before the older events of the
        // resumed watch.
        if (hasRetryFailed && !needsEveryVersion) void rereadObjects(activeWatches);
        if (hasRetryFailed || isPermanent) logPolling(collection, reason);
        if (isPermanent) deniedUntilByCollection.set(collection, performance.now() + watchDeniedTtlMs);
        eventCount++;
        onResponse();
        for (const { listener } of activeWatches) {
          listener.history?.onInterrupted({ isPermanent, reason });
          listener.onFreshnessChange(false);
          if (isPermanent) listener.onEnded();
        }
      },
    };
    await keepWatching(connection, stream, stopController.signal);
    releaseSlot();
  }

  return (location, listener, signal) => {
    if (queuedWatches.push({ location, listener, signal }) === 1) setImmediate(startQueuedWatches);
  };
}

function notifyListeners(watches: Iterable<WatchRequest>, name: string, object: Value, isDeleted: boolean): void {
  for (const { location, listener } of watches) {
    if (location.key.name !== name) continue;
    listener.onAnswer(isDeleted ? { state: "absent", source: location.source } : toLiveAnswer(object, location));
  }
}

/**
 * A cheap check whether an event may concern a watched object. Most events in a busy namespace don't and need no
 * parsing.
 */
function mayMentionWatchedObject(line: string, watches: Iterable<WatchRequest>): boolean {
  const namesInEvent = new Set(Array.from(line.matchAll(/"name":"([^"]*)"/g), ([, name]) => name));
  for (const { location } of watches) if (namesInEvent.has(location.key.name)) return true;
  return false;
}
