/**
 * Caches live objects from reads and watches.
 * Invariants: one read per object at a time; late or abandoned responses are ignored; an object that can't be refreshed is kept
 * and flagged as stale.
 */
import type { LiveLookupResult } from "../../shared/ownership/snapshot.ts";
import { formatObjectKey } from "../../shared/ownership/words.ts";
import type { Cluster, ClusterTarget, Log, ObjectKey, ObjectReadResult } from "../cluster/ports.ts";
import { computeBackoffMs } from "../common/backoff.ts";
import type { IncrementalGraph } from "../common/graph.ts";
import { formatStackWithoutMessage } from "../common/safeStack.ts";
import type { KindSchemaResolver } from "./kinds.ts";
import {
  attachOtherApiVersions,
  decodeClusterAnswer,
  hasOlderResourceVersion,
  isSameAnswer,
  isStale,
  isUnreachable,
  listOtherApiVersions,
  markAnswerUpToDate,
  markIfOwnersNotTracked,
  mergeIntoCachedAnswer,
} from "./liveAnswers.ts";

/** Identifies an object in a cluster. */
export interface LiveObjectAddress {
  /** The object's cache key. */
  readonly id: string;
  readonly target: ClusterTarget;
  readonly key: ObjectKey;
}

export interface LiveObjectCache {
  /** Returns the cached answer; undefined until the object is requested. */
  answer(id: string): LiveLookupResult | undefined;
  /** Returns when the answer was last known to be current. For a watched object this is the present time. */
  readAt(id: string): number | undefined;
  /** Whether the object needs a new read, given a maximum age. With `maxAgeMs` 0 it always does, unless a read is in flight. */
  needsRead(id: string, maxAgeMs: number): boolean;
  /** Reads the object from the cluster. `isUrgent` means that the user is waiting for it. */
  request(address: LiveObjectAddress, isUrgent: boolean): Promise<void>;
  /** The read in flight, if any. */
  getPendingRead(id: string): Promise<void> | undefined;
  /** Watches those of the given objects that have been read, and stops all other watches. */
  watchOnly(addresses: readonly LiveObjectAddress[]): void;
  /** Evicts all objects except those in `ids`, and cancels their reads. */
  evictAllExcept(ids: ReadonlySet<string>): void;
}

export interface LiveObjectCacheOptions {
  readonly cluster: () => Promise<Cluster> | undefined;
  readonly kinds: Pick<KindSchemaResolver, "request" | "getClusterKind">;
  readonly now: () => number;
  /** The approximate time, tracked as a graph input. */
  readonly clock: () => number;
  readonly log: Log;
}

interface CachedObjectState {
  readonly address: LiveObjectAddress;
  readonly abortController: AbortController;
  answer: LiveLookupResult;
  /** The time of the last answer, from `now()`. */
  answeredAt: number;
  /** The number of consecutive failed reads, and the resulting backoff in ms. */
  failureCount: number;
  backoffMs: number;
  pendingRead: Promise<void> | undefined;
  watch: Watch | undefined;
  /** Counts watch events, to detect reads that started before the latest event. */
  watchEventCount: number;
}

interface Watch {
  readonly stop: () => void;
  /** True while the watch is healthy, so that silence means that the object is unchanged. */
  isHealthy: boolean;
}

const firstBackoffMs = 5_000;
/**
 * The maximum backoff for each failure state. "denied" is retried too: permissions seldom change, but a starting API server briefly refuses
 * everything.
 */
const maxBackoffMsByState: ReadonlyMap<LiveLookupResult["state"], number> = new Map([
  ["unreachable", 120_000],
  ["slow", 120_000],
  ["signedOut", 600_000],
  ["denied", 600_000],
]);

export function createLiveObjectCache(
  graph: IncrementalGraph,
  { cluster, kinds, now, clock, log }: LiveObjectCacheOptions,
): LiveObjectCache {
  const readsById = new Map<string, CachedObjectState>();
  const answersById = graph.createInputTable<LiveLookupResult>(isSameAnswer);
  /** When each object was last known to be current. */
  const readTimesById = graph.createInputTable<number | "watched">();
  let loadedCluster: Cluster | undefined;

  async function loadCluster(): Promise<Cluster | undefined> {
    loadedCluster ??= await cluster();
    return loadedCluster;
  }

  function recordAnswer(read: CachedObjectState, answer: LiveLookupResult): void {
    const backoffLimitMs = maxBackoffMsByState.get(answer.state);
    read.failureCount = backoffLimitMs === undefined ? 0 : read.failureCount + 1;
    read.backoffMs = backoffLimitMs === undefined ? 0 : computeBackoffMs(read.failureCount - 1, firstBackoffMs, backoffLimitMs);
    recordWatchUpToDate(read);
    read.answeredAt = now();
    const mergedAnswer = mergeIntoCachedAnswer(read.answer, answer);
    // A half-open connection keeps a watch open without delivering events.
    if (read.watch !== undefined && isUnreachable(mergedAnswer)) read.watch.isHealthy = false;
    storeAnswer(read, mergedAnswer);
  }

  function storeAnswer(read: CachedObjectState, answer: LiveLookupResult): void {
    read.answer = answer;
    if (!isCached(read)) return;
    answersById.set(read.address.id, answer);
    if (answer.state === "live") readTimesById.set(read.address.id, read.watch?.isHealthy === true ? "watched" : answer.readAt);
  }

  /** Call before a watch ends or fails, to record that its last event was current until now. */
  function recordWatchUpToDate(read: CachedObjectState): void {
    if (read.watch?.isHealthy !== true) return;
    read.answeredAt = now();
    read.answer = markAnswerUpToDate(read.answer, read.answeredAt);
  }

  const isCached = (read: CachedObjectState): boolean => readsById.get(read.address.id) === read;

  async function readFromCluster({ address, abortController: { signal } }: CachedObjectState): Promise<LiveLookupResult> {
    const client = await loadCluster();
    if (client === undefined) return { state: "off", message: "No cluster" };
    const { target, key } = address;
    const [clusterAnswer] = await Promise.all([
      client.get(target, key, signal),
      kinds.request(client, target, key.apiVersion, key.kind, signal),
    ]);
    return readAtOtherApiVersions({ cluster: client, kinds }, address, clusterAnswer, signal);
  }

  async function onWatchEvent(read: CachedObjectState, client: Cluster, clusterAnswer: ObjectReadResult): Promise<void> {
    const eventNumber = ++read.watchEventCount;
    const answer = await readAtOtherApiVersions({ cluster: client, kinds }, read.address, clusterAnswer, read.abortController.signal);
    if (isCached(read) && read.watchEventCount === eventNumber && !hasOlderResourceVersion(answer, read.answer)) recordAnswer(read, answer);
  }

  function startWatch(read: CachedObjectState, client: Cluster): void {
    const onEnded = (): void => (read.watch === thisWatch ? stopWatch(read) : stop());
    const stop = client.watch(read.address.target, read.address.key, {
      onAnswer: (clusterAnswer) =>
        void onWatchEvent(read, client, clusterAnswer).catch((error: unknown) => {
          log("error", `${formatObjectKey(read.address.key)} is not watched any more. ${formatStackWithoutMessage(error)}`);
          onEnded();
        }),
      onFreshnessChange(isFresh) {
        recordWatchUpToDate(read);
        thisWatch.isHealthy = isFresh;
        if (isFresh) read.answeredAt = now();
        storeAnswer(read, isFresh ? markAnswerUpToDate(read.answer, read.answeredAt) : read.answer);
      },
      onEnded,
    });
    const thisWatch: Watch = { stop, isHealthy: false };
    read.watch = thisWatch;
  }

  function stopWatch(read: CachedObjectState): void {
    recordWatchUpToDate(read);
    const { watch: activeWatch } = read;
    read.watch = undefined;
    storeAnswer(read, read.answer);
    activeWatch?.stop();
  }

  return {
    answer: answersById.get,
    readAt(id) {
      const time = readTimesById.get(id);
      return time === "watched" ? clock() : time;
    },
    needsRead(id, maxAgeMs) {
      const read = readsById.get(id);
      if (read === undefined) return true;
      if (read.pendingRead !== undefined) return false;
      // Retry an unreachable object as soon as its backoff ends, regardless of `maxAgeMs`.
      const dueAfterMs = isUnreachable(read.answer) ? read.backoffMs : Math.max(maxAgeMs, read.backoffMs);
      return maxAgeMs === 0 || (read.watch?.isHealthy !== true && now() - read.answeredAt >= dueAfterMs);
    },
    request(address, isUrgent) {
      const existingRead = readsById.get(address.id);
      if (existingRead?.pendingRead !== undefined) {
        if (isUrgent)
          void cluster()
            ?.then((client) => client.prioritize(address.target, address.key))
            .catch(() => undefined);
        return existingRead.pendingRead;
      }
      const read: CachedObjectState = existingRead ?? { ...initialObjectState, address, abortController: new AbortController() };
      readsById.set(address.id, read);
      storeAnswer(read, read.answer);
      const { watchEventCount } = read;
      read.pendingRead = readFromCluster(read)
        .catch((error: unknown): LiveLookupResult => {
          log("error", `${formatObjectKey(address.key)} could not be read. ${formatStackWithoutMessage(error)}`);
          return { state: "off", message: "The cluster could not be asked: the log says why" };
        })
        .then((answer) => {
          if (!isCached(read)) return;
          read.pendingRead = undefined;
          if (read.watchEventCount === watchEventCount) recordAnswer(read, answer);
        });
      return read.pendingRead;
    },
    getPendingRead: (id) => readsById.get(id)?.pendingRead,
    watchOnly(addresses) {
      const wantedIds = new Set(addresses.map(({ id }) => id));
      for (const [id, read] of readsById) {
        if (!wantedIds.has(id) && read.watch !== undefined) stopWatch(read);
        if (wantedIds.has(id) && loadedCluster !== undefined && read.watch === undefined && isWatchable(read.answer))
          startWatch(read, loadedCluster);
      }
    },
    evictAllExcept(ids) {
      for (const [id, read] of readsById) {
        if (ids.has(id)) continue;
        read.watch?.stop();
        read.abortController.abort();
        readsById.delete(id);
        answersById.delete(id);
        readTimesById.delete(id);
      }
    },
  };
}

const initialObjectState = {
  answer: { state: "pending" },
  answeredAt: 0,
  failureCount: 0,
  backoffMs: 0,
  pendingRead: undefined,
  watch: undefined,
  watchEventCount: 0,
} as const satisfies Partial<CachedObjectState>;

/** Only objects whose last read succeeded can be watched. */
function isWatchable(answer: LiveLookupResult): boolean {
  return answer.state === "absent" || (answer.state === "live" && !isStale(answer));
}

/** Reads the object and its schema at the other API versions that its managedFields name. */
async function readAtOtherApiVersions(
  { cluster, kinds }: { readonly cluster: Cluster; readonly kinds: Pick<KindSchemaResolver, "request" | "getClusterKind"> },
  { target, key }: LiveObjectAddress,
  clusterAnswer: ObjectReadResult,
  signal: AbortSignal,
): Promise<LiveLookupResult> {
  const answer = markIfOwnersNotTracked(decodeClusterAnswer(clusterAnswer), key, kinds.getClusterKind(target, key.apiVersion, key.kind));
  const otherVersionReads = listOtherApiVersions(answer, key).map(async (apiVersion) => {
    await kinds.request(cluster, target, apiVersion, key.kind, signal);
    return [apiVersion, decodeClusterAnswer(await cluster.get(target, { ...key, apiVersion }, signal))] as const;
  });
  return attachOtherApiVersions(answer, await Promise.all(otherVersionReads));
}
