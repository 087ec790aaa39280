/**
 * Caches live objects from reads and watches.
 * Invariants: one read per object at a time; late or abandoned responses are ignored; an object that can't be refreshed,
 * or whose cluster has left any read unanswered, is kept and flagged as stale.
 */

import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { computeBackoffMs } from "../../io/async/public.ts";
import type { Cluster, ClusterTarget, ObjectKey, ObjectReadResult, Outage } from "../../io/cluster/ports.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import { type ClusterObjectId, type ClusterObjectKey, getClusterObjectId } from "../openFiles/targets.ts";
import type { SessionEnvironment } from "./environment.ts";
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

/** One shared abort reason. Without it, each of thousands of evictions would create an exception with a stack trace. */
const evictionReason = new DOMException("The live object is no longer needed", "AbortError");

export interface LiveObjectCache {
  /** Returns the cached answer; undefined until the object is requested. */
  answer(target: ClusterTarget, key: ObjectKey): LiveLookupResult | undefined;
  /** Returns when the cluster last confirmed the answer, by a response or an event of its watch. */
  readAt(target: ClusterTarget, key: ObjectKey): number | undefined;
  /**
   * Whether the object needs a new read, given a maximum age. With `maxAgeMs` 0 it always does, unless a read is in
   * flight.
   */
  needsRead(target: ClusterTarget, key: ObjectKey, maxAgeMs: number): boolean;
  /** Reads the object from the cluster. `isUrgent` means that the user is waiting for it. */
  fetch(target: ClusterTarget, key: ObjectKey, isUrgent?: boolean): Promise<void>;
  /** The read in flight, if any. */
  getPendingRead(target: ClusterTarget, key: ObjectKey): Promise<void> | undefined;
  /** Watches those of the given objects that have been read, and stops all other watches. */
  watchOnly(objects: readonly ClusterObjectKey[]): void;
  /** Evicts all objects except those in `ids`, and cancels their reads. */
  evictAllExcept(ids: ReadonlySet<ClusterObjectId>): void;
}

interface CachedObjectState extends ClusterObjectKey {
  readonly id: ClusterObjectId;
  readonly abortController: AbortController;
  answer: LiveLookupResult;
  /** The time of the last answer, from `now()`. */
  answeredAt: number;
  /** The number of consecutive failed reads, and the resulting backoff in ms. */
  failureCount: number;
  backoffMs: number;
  pendingRead: Promise<void> | undefined;
  watch: Watch | undefined;
  /** Counts watch events and outages, to detect reads that started before the latest one. */
  eventCount: number;
}

interface Watch {
  readonly stop: () => void;
  /** True while the watch is healthy, so that silence means that the object is unchanged. */
  isHealthy: boolean;
}

const firstBackoffMs = 5_000;
/**
 * The maximum backoff for each failure state. "denied" is retried too: permissions seldom change, but a starting API
 * server briefly refuses everything.
 */
const maxBackoffMsByState: ReadonlyMap<LiveLookupResult["state"], number> = new Map([
  ["unreachable", 120_000],
  ["slow", 120_000],
  ["signedOut", 600_000],
  ["denied", 600_000],
]);

export function createLiveObjectCache(
  { graph, now, log, isBatch }: SessionEnvironment,
  cluster: () => Promise<Cluster> | undefined,
  kinds: Pick<KindSchemaResolver, "request" | "getClusterKind">,
): LiveObjectCache {
  const readsById = new Map<ClusterObjectId, CachedObjectState>();
  const answersById = graph.createInputTable<LiveLookupResult>(isSameAnswer);
  const readTimesById = graph.createInputTable<number>();
  let loadedCluster: Cluster | undefined;

  function recordAnswer(read: CachedObjectState, answer: LiveLookupResult): void {
    const backoffLimitMs = maxBackoffMsByState.get(answer.state);
    read.failureCount = backoffLimitMs === undefined ? 0 : read.failureCount + 1;
    read.backoffMs =
      backoffLimitMs === undefined ? 0 : computeBackoffMs(read.failureCount - 1, firstBackoffMs, backoffLimitMs);
    read.answeredAt = now();
    const mergedAnswer = mergeIntoCachedAnswer(read.answer, answer);
    // If a read finds the cluster unreachable, stop trusting the watch: a half-open connection delivers no events.
    if (read.watch !== undefined && isUnreachable(mergedAnswer)) read.watch.isHealthy = false;
    storeAnswer(read, mergedAnswer);
  }

  function storeAnswer(read: CachedObjectState, answer: LiveLookupResult): void {
    read.answer = answer;
    if (!isCached(read)) return;
    answersById.set(read.id, answer);
    if (answer.state === "live") readTimesById.set(read.id, answer.readAt);
  }

  /**
   * Marks what was read from a silent cluster as stale. Watches and reads that were open may still deliver what they
   * had buffered, so only a new read makes an object current again.
   */
  function markStale({ failure, affects }: Outage): void {
    for (const read of readsById.values()) {
      const { answer, target } = read;
      if (!("source" in answer) || !affects(target)) continue;
      stopWatch(read);
      if (isUnreachable(answer)) continue;
      read.eventCount++;
      recordAnswer(read, { ...failure, source: answer.source });
    }
  }

  async function loadCluster(): Promise<Cluster | undefined> {
    const client = await cluster();
    if (loadedCluster === undefined && !isBatch) client?.onOutage?.(markStale);
    loadedCluster = client;
    return client;
  }

  const isCached = (read: CachedObjectState): boolean => readsById.get(read.id) === read;

  async function readFromCluster(read: CachedObjectState): Promise<LiveLookupResult> {
    const client = loadedCluster ?? (await loadCluster());
    if (client === undefined) return { state: "off", message: "No cluster" };
    const { target, key, abortController } = read;
    const { signal } = abortController;
    const [clusterAnswer] = await Promise.all([
      client.get(target, key, signal),
      kinds.request(client, target, key.apiVersion, key.kind, signal),
    ]);
    return readAtOtherApiVersions(read, client, clusterAnswer);
  }

  /** Reads the object and its schema at the other API versions that its managedFields name. */
  async function readAtOtherApiVersions(
    read: CachedObjectState,
    client: Cluster,
    result: ObjectReadResult,
  ): Promise<LiveLookupResult> {
    const { target, key, abortController } = read;
    const answer = markIfOwnersNotTracked(
      decodeClusterAnswer(result),
      key,
      kinds.getClusterKind(target, key.apiVersion, key.kind),
    );
    const otherVersionReads = listOtherApiVersions(answer, key).map(async (apiVersion) => {
      await kinds.request(client, target, apiVersion, key.kind, abortController.signal);
      return [
        apiVersion,
        decodeClusterAnswer(await client.get(target, { ...key, apiVersion }, abortController.signal)),
      ] as const;
    });
    return attachOtherApiVersions(answer, await Promise.all(otherVersionReads));
  }

  async function onWatchEvent(
    read: CachedObjectState,
    client: Cluster,
    clusterAnswer: ObjectReadResult,
  ): Promise<void> {
    const eventNumber = ++read.eventCount;
    const answer = await readAtOtherApiVersions(read, client, clusterAnswer);
    if (isCached(read) && read.eventCount === eventNumber && !hasOlderResourceVersion(answer, read.answer))
      recordAnswer(read, answer);
  }

  function startWatch(read: CachedObjectState, client: Cluster): void {
    const onEnded = (): void => (read.watch === thisWatch ? stopWatch(read) : stop());
    const stop = client.watch(read.target, read.key, {
      onAnswer: (clusterAnswer) =>
        void onWatchEvent(read, client, clusterAnswer).catch((error: unknown) => {
          log("error", `${formatObjectKey(read.key)} is not watched any more. ${formatStackWithoutMessage(error)}`);
          onEnded();
        }),
      onFreshnessChange(isFresh) {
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
    const { watch: activeWatch } = read;
    read.watch = undefined;
    activeWatch?.stop();
  }

  return {
    answer: (target, key) => answersById.get(getClusterObjectId(target, key)),
    readAt: (target, key) => readTimesById.get(getClusterObjectId(target, key)),
    needsRead(target, key, maxAgeMs) {
      const read = readsById.get(getClusterObjectId(target, key));
      if (read === undefined) return true;
      if (read.pendingRead !== undefined) return false;
      // Retry an unreachable object as soon as its backoff ends, regardless of `maxAgeMs`.
      const dueAfterMs = isUnreachable(read.answer) ? read.backoffMs : Math.max(maxAgeMs, read.backoffMs);
      return maxAgeMs === 0 || (read.watch?.isHealthy !== true && now() - read.answeredAt >= dueAfterMs);
    },
    fetch(target, key, isUrgent) {
      const id = getClusterObjectId(target, key);
      const read = getOrCompute(readsById, id, () => ({
        ...initialObjectState,
        id,
        target,
        key,
        abortController: new AbortController(),
      }));
      if (read.pendingRead !== undefined) {
        if (isUrgent)
          void cluster()
            ?.then((client) => client.prioritize(target, key))
            .catch(() => undefined);
        return read.pendingRead;
      }
      storeAnswer(read, read.answer);
      const { eventCount } = read;
      read.pendingRead = readFromCluster(read)
        .catch((error: unknown): LiveLookupResult => {
          log("error", `${formatObjectKey(key)} could not be read. ${formatStackWithoutMessage(error)}`);
          return { state: "off", message: "The cluster could not be asked: the log says why" };
        })
        .then((answer) => {
          if (!isCached(read)) return;
          read.pendingRead = undefined;
          if (read.eventCount === eventCount) recordAnswer(read, answer);
        });
      return read.pendingRead;
    },
    getPendingRead: (target, key) => readsById.get(getClusterObjectId(target, key))?.pendingRead,
    watchOnly(objects) {
      const wantedIds = new Set(objects.map(({ target, key }) => getClusterObjectId(target, key)));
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
        read.abortController.abort(evictionReason);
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
  eventCount: 0,
} as const satisfies Partial<CachedObjectState>;

/** Only objects whose last read succeeded can be watched. */
function isWatchable(answer: LiveLookupResult): boolean {
  return answer.state === "absent" || (answer.state === "live" && !isStale(answer));
}
