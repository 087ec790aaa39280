/**
 * Caches live objects from reads and watches.
 * Invariants: one read per object at a time; late or abandoned responses are ignored; an object that can't be refreshed is kept
 * and flagged as stale.
 */
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { Cluster, ClusterAnswer, ClusterTarget, Log, ObjectKey } from "../cluster/ports.ts";
import { computeBackoffMs } from "../common/backoff.ts";
import type { Graph } from "../common/graph.ts";
import { formatStackWithoutMessage } from "../common/safeStack.ts";
import type { Kinds } from "./kinds.ts";
import {
  attachOtherVersions,
  decodeClusterAnswer,
  flagUntrackedOwners,
  isOlder,
  isSameAnswer,
  isStale,
  isUnreachable,
  listOtherVersions,
  markCurrent,
  mergeAnswer,
} from "./liveAnswers.ts";

/** Identifies an object in a cluster. */
export interface ObjectAddress {
  /** The object's cache key. */
  readonly id: string;
  readonly target: ClusterTarget;
  readonly key: ObjectKey;
}

export interface LiveReads {
  /** Returns the cached answer; undefined until the object is requested. */
  answer(id: string): LiveAnswer | undefined;
  /** Returns when the answer was last known to be current. For a watched object this is the present time. */
  readAt(id: string): number | undefined;
  /** Whether the object needs a new read, given a maximum age. With `maxAgeMs` 0 it always does, unless a read is in flight. */
  isDue(id: string, maxAgeMs: number): boolean;
  /** Reads the object from the cluster. `isUrgent` means that the user is waiting for it. */
  request(address: ObjectAddress, isUrgent: boolean): Promise<void>;
  /** The read in flight, if any. */
  inFlight(id: string): Promise<void> | undefined;
  /** Watches those of the given objects that have been read, and stops all other watches. */
  watchOnly(addresses: readonly ObjectAddress[]): void;
  /** Evicts all objects except those in `ids`, and cancels their reads. */
  keepOnly(ids: ReadonlySet<string>): void;
}

export interface LiveReadsOptions {
  readonly cluster: () => Promise<Cluster> | undefined;
  readonly kinds: Pick<Kinds, "request" | "getClusterKind">;
  readonly now: () => number;
  /** The approximate time, tracked as a graph input. */
  readonly clock: () => number;
  readonly log: Log;
}

interface ReadState {
  readonly address: ObjectAddress;
  readonly abort: AbortController;
  answer: LiveAnswer;
  /** The time of the last answer, from `now()`. */
  answeredAt: number;
  /** The number of consecutive failed reads, and the resulting backoff in ms. */
  failureCount: number;
  backoffMs: number;
  inFlight: Promise<void> | undefined;
  watch: Watch | undefined;
  /** Counts watch events, to detect reads that started before the latest event. */
  eventCount: number;
}

interface Watch {
  readonly stop: () => void;
  /** True while the watch is healthy, so that silence means that the object is unchanged. */
  isFresh: boolean;
}

const firstBackoffMs = 5_000;
/**
 * The maximum backoff for each failure state. "denied" is retried too: permissions seldom change, but a starting API server briefly refuses
 * everything.
 */
const maxBackoffMsByState: ReadonlyMap<LiveAnswer["state"], number> = new Map([
  ["unreachable", 120_000],
  ["slow", 120_000],
  ["signedOut", 600_000],
  ["denied", 600_000],
]);

export function createLiveReads(graph: Graph, { cluster, kinds, now, clock, log }: LiveReadsOptions): LiveReads {
  const readsById = new Map<string, ReadState>();
  const answersById = graph.table<LiveAnswer>(isSameAnswer);
  /** When each object was last known to be current. */
  const readTimesById = graph.table<number | "watched">();
  let loadedCluster: Cluster | undefined;

  async function loadCluster(): Promise<Cluster | undefined> {
    loadedCluster ??= await cluster();
    return loadedCluster;
  }

  function recordAnswer(read: ReadState, answer: LiveAnswer): void {
    const backoffLimitMs = maxBackoffMsByState.get(answer.state);
    read.failureCount = backoffLimitMs === undefined ? 0 : read.failureCount + 1;
    read.backoffMs = backoffLimitMs === undefined ? 0 : computeBackoffMs(read.failureCount - 1, firstBackoffMs, backoffLimitMs);
    markCurrentUntilNow(read);
    read.answeredAt = now();
    const mergedAnswer = mergeAnswer(read.answer, answer);
    // A half-open connection keeps a watch open without delivering events.
    if (read.watch !== undefined && isUnreachable(mergedAnswer)) read.watch.isFresh = false;
    storeAnswer(read, mergedAnswer);
  }

  function storeAnswer(read: ReadState, answer: LiveAnswer): void {
    read.answer = answer;
    if (!isCached(read)) return;
    answersById.set(read.address.id, answer);
    if (answer.state === "live") readTimesById.set(read.address.id, read.watch?.isFresh === true ? "watched" : answer.readAt);
  }

  /** Call before a watch ends or fails, to record that its last event was current until now. */
  function markCurrentUntilNow(read: ReadState): void {
    if (read.watch?.isFresh !== true) return;
    read.answeredAt = now();
    read.answer = markCurrent(read.answer, read.answeredAt);
  }

  const isCached = (read: ReadState): boolean => readsById.get(read.address.id) === read;

  async function readFromCluster({ address, abort: { signal } }: ReadState): Promise<LiveAnswer> {
    const client = await loadCluster();
    if (client === undefined) return { state: "off", message: "No cluster" };
    const { target, key } = address;
    const [clusterAnswer] = await Promise.all([
      client.get(target, key, signal),
      kinds.request(client, target, key.apiVersion, key.kind, signal),
    ]);
    return readOtherVersions({ cluster: client, kinds }, address, clusterAnswer, signal);
  }

  async function onWatchEvent(read: ReadState, client: Cluster, clusterAnswer: ClusterAnswer): Promise<void> {
    const eventNumber = ++read.eventCount;
    const answer = await readOtherVersions({ cluster: client, kinds }, read.address, clusterAnswer, read.abort.signal);
    if (isCached(read) && read.eventCount === eventNumber && !isOlder(answer, read.answer)) recordAnswer(read, answer);
  }

  function startWatch(read: ReadState, client: Cluster): void {
    const onEnded = (): void => (read.watch === thisWatch ? stopWatch(read) : stop());
    const stop = client.watch(read.address.target, read.address.key, {
      onAnswer: (clusterAnswer) =>
        void onWatchEvent(read, client, clusterAnswer).catch((error: unknown) => {
          log("error", `${formatAddress(read.address)} is not watched any more. ${formatStackWithoutMessage(error)}`);
          onEnded();
        }),
      onFreshnessChange(isFresh) {
        markCurrentUntilNow(read);
        thisWatch.isFresh = isFresh;
        if (isFresh) read.answeredAt = now();
        storeAnswer(read, isFresh ? markCurrent(read.answer, read.answeredAt) : read.answer);
      },
      onEnded,
    });
    const thisWatch: Watch = { stop, isFresh: false };
    read.watch = thisWatch;
  }

  function stopWatch(read: ReadState): void {
    markCurrentUntilNow(read);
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
    isDue(id, maxAgeMs) {
      const read = readsById.get(id);
      if (read === undefined) return true;
      if (read.inFlight !== undefined) return false;
      // Retry an unreachable object as soon as its backoff ends, regardless of `maxAgeMs`.
      const dueAfterMs = isUnreachable(read.answer) ? read.backoffMs : Math.max(maxAgeMs, read.backoffMs);
      return maxAgeMs === 0 || (read.watch?.isFresh !== true && now() - read.answeredAt >= dueAfterMs);
    },
    request(address, isUrgent) {
      const existingRead = readsById.get(address.id);
      if (existingRead?.inFlight !== undefined) {
        if (isUrgent)
          void cluster()
            ?.then((client) => client.prioritize(address.target, address.key))
            .catch(() => undefined);
        return existingRead.inFlight;
      }
      const read: ReadState = existingRead ?? { ...initialReadState, address, abort: new AbortController() };
      readsById.set(address.id, read);
      storeAnswer(read, read.answer);
      const { eventCount } = read;
      read.inFlight = readFromCluster(read)
        .catch((error: unknown): LiveAnswer => {
          log("error", `${formatAddress(address)} could not be read. ${formatStackWithoutMessage(error)}`);
          return { state: "off", message: "The cluster could not be asked: the log says why" };
        })
        .then((answer) => {
          if (!isCached(read)) return;
          read.inFlight = undefined;
          if (read.eventCount === eventCount) recordAnswer(read, answer);
        });
      return read.inFlight;
    },
    inFlight: (id) => readsById.get(id)?.inFlight,
    watchOnly(addresses) {
      const wantedIds = new Set(addresses.map(({ id }) => id));
      for (const [id, read] of readsById) {
        if (!wantedIds.has(id) && read.watch !== undefined) stopWatch(read);
        if (wantedIds.has(id) && loadedCluster !== undefined && read.watch === undefined && isWatchable(read.answer))
          startWatch(read, loadedCluster);
      }
    },
    keepOnly(ids) {
      for (const [id, read] of readsById) {
        if (ids.has(id)) continue;
        read.watch?.stop();
        read.abort.abort();
        readsById.delete(id);
        answersById.delete(id);
        readTimesById.delete(id);
      }
    },
  };
}

function formatAddress({ key: { kind, namespace, name } }: ObjectAddress): string {
  return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

const initialReadState = {
  answer: { state: "pending" },
  answeredAt: 0,
  failureCount: 0,
  backoffMs: 0,
  inFlight: undefined,
  watch: undefined,
  eventCount: 0,
} as const satisfies Partial<ReadState>;

/** Only objects whose last read succeeded can be watched. */
function isWatchable(answer: LiveAnswer): boolean {
  return answer.state === "absent" || (answer.state === "live" && !isStale(answer));
}

/** Reads the object and its schema at the other API versions that its managedFields name. */
async function readOtherVersions(
  { cluster, kinds }: { readonly cluster: Cluster; readonly kinds: Pick<Kinds, "request" | "getClusterKind"> },
  { target, key }: ObjectAddress,
  clusterAnswer: ClusterAnswer,
  signal: AbortSignal,
): Promise<LiveAnswer> {
  const answer = flagUntrackedOwners(decodeClusterAnswer(clusterAnswer), key, kinds.getClusterKind(target, key.apiVersion, key.kind));
  const otherVersionReads = listOtherVersions(answer, key).map(async (apiVersion) => {
    await kinds.request(cluster, target, apiVersion, key.kind, signal);
    return [apiVersion, decodeClusterAnswer(await cluster.get(target, { ...key, apiVersion }, signal))] as const;
  });
  return attachOtherVersions(answer, await Promise.all(otherVersionReads));
}
