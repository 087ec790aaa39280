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
export interface Address {
  /** The object's cache key. */
  readonly id: string;
  readonly target: ClusterTarget;
  readonly key: ObjectKey;
}

export interface LiveReads {
  /** Returns the cached answer; undefined until the object is requested. */
  answer(id: string): LiveAnswer | undefined;
  /** When the answer was last known to be current. A watched object always is. */
  readAt(id: string): number | undefined;
  /** Whether the object needs a new read, given a maximum age in ms. With 0 it always does, unless a read is in flight. */
  isDue(id: string, olderThan: number): boolean;
  /** Reads the object. `urgent`: the user is waiting for it. */
  request(address: Address, urgent: boolean): Promise<void>;
  /** The read in flight, if any. */
  inFlight(id: string): Promise<void> | undefined;
  /** Watches those of the given objects that have been read, and stops all other watches. */
  watchOnly(addresses: readonly Address[]): void;
  /** Evicts all other objects and cancels their reads. */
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

interface Read {
  readonly address: Address;
  readonly abort: AbortController;
  answer: LiveAnswer;
  /** `now()` of the last answer. */
  answeredAt: number;
  /** The number of consecutive failed reads, and the resulting backoff in ms. */
  failures: number;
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
/** The maximum backoff per failure. Permissions seldom change, but a starting server briefly refuses everything. */
const maxBackoffMs: ReadonlyMap<LiveAnswer["state"], number> = new Map([
  ["unreachable", 120_000],
  ["slow", 120_000],
  ["signedOut", 600_000],
  ["denied", 600_000],
]);

export function createLiveReads(graph: Graph, { cluster, kinds, now, clock, log }: LiveReadsOptions): LiveReads {
  const reads = new Map<string, Read>();
  const answers = graph.table<LiveAnswer>(isSameAnswer);
  /** When each object was last known to be current. */
  const times = graph.table<number | "watched">();
  let loadedCluster: Cluster | undefined;

  async function loadCluster(): Promise<Cluster | undefined> {
    loadedCluster ??= await cluster();
    return loadedCluster;
  }

  function recordAnswer(read: Read, answer: LiveAnswer): void {
    const maxMs = maxBackoffMs.get(answer.state);
    read.failures = maxMs === undefined ? 0 : read.failures + 1;
    read.backoffMs = maxMs === undefined ? 0 : computeBackoffMs(read.failures - 1, firstBackoffMs, maxMs);
    markCurrentUntilNow(read);
    read.answeredAt = now();
    const next = mergeAnswer(read.answer, answer);
    // A half-open connection keeps a watch open without delivering events.
    if (read.watch !== undefined && isUnreachable(next)) read.watch.isFresh = false;
    set(read, next);
  }

  function set(read: Read, answer: LiveAnswer): void {
    read.answer = answer;
    if (!isCached(read)) return;
    answers.set(read.address.id, answer);
    if (answer.state === "live") times.set(read.address.id, read.watch?.isFresh === true ? "watched" : answer.readAt);
  }

  /** Call before a watch ends or fails, to record that its last event was current until now. */
  function markCurrentUntilNow(read: Read): void {
    if (read.watch?.isFresh !== true) return;
    read.answeredAt = now();
    read.answer = markCurrent(read.answer, read.answeredAt);
  }

  const isCached = (read: Read): boolean => reads.get(read.address.id) === read;

  async function readFromCluster({ address, abort: { signal } }: Read): Promise<LiveAnswer> {
    const client = await loadCluster();
    if (client === undefined) return { state: "off", message: "No cluster" };
    const { target, key } = address;
    const [found] = await Promise.all([client.get(target, key, signal), kinds.request(client, target, key.apiVersion, key.kind, signal)]);
    return withOtherVersions({ cluster: client, kinds }, address, found, signal);
  }

  async function onWatchEvent(read: Read, client: Cluster, found: ClusterAnswer): Promise<void> {
    const eventNumber = ++read.eventCount;
    const answer = await withOtherVersions({ cluster: client, kinds }, read.address, found, read.abort.signal);
    if (isCached(read) && read.eventCount === eventNumber && !isOlder(answer, read.answer)) recordAnswer(read, answer);
  }

  function watch(read: Read, client: Cluster): void {
    const onEnded = (): void => (read.watch === thisWatch ? unwatch(read) : stop());
    const stop = client.watch(read.address.target, read.address.key, {
      answer: (found) =>
        void onWatchEvent(read, client, found).catch((error: unknown) => {
          log("error", `${formatAddress(read.address)} is not watched any more. ${formatStackWithoutMessage(error)}`);
          onEnded();
        }),
      fresh(isFresh) {
        markCurrentUntilNow(read);
        thisWatch.isFresh = isFresh;
        if (isFresh) read.answeredAt = now();
        set(read, isFresh ? markCurrent(read.answer, read.answeredAt) : read.answer);
      },
      ended: onEnded,
    });
    const thisWatch: Watch = { stop, isFresh: false };
    read.watch = thisWatch;
  }

  function unwatch(read: Read): void {
    markCurrentUntilNow(read);
    const { watch: own } = read;
    read.watch = undefined;
    set(read, read.answer);
    own?.stop();
  }

  return {
    answer: answers.get,
    readAt(id) {
      const time = times.get(id);
      return time === "watched" ? clock() : time;
    },
    isDue(id, olderThan) {
      const read = reads.get(id);
      if (read === undefined) return true;
      if (read.inFlight !== undefined) return false;
      // Retry an unreachable object as soon as its backoff ends, regardless of `olderThan`.
      const age = isUnreachable(read.answer) ? read.backoffMs : Math.max(olderThan, read.backoffMs);
      return olderThan === 0 || (read.watch?.isFresh !== true && now() - read.answeredAt >= age);
    },
    request(address, urgent) {
      const before = reads.get(address.id);
      if (before?.inFlight !== undefined) {
        if (urgent)
          void cluster()
            ?.then((client) => client.prioritize(address.target, address.key))
            .catch(() => undefined);
        return before.inFlight;
      }
      const read: Read = before ?? { ...unread, address, abort: new AbortController() };
      reads.set(address.id, read);
      set(read, read.answer);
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
    inFlight: (id) => reads.get(id)?.inFlight,
    watchOnly(addresses) {
      const wanted = new Set(addresses.map(({ id }) => id));
      for (const [id, read] of reads) {
        if (!wanted.has(id) && read.watch !== undefined) unwatch(read);
        if (wanted.has(id) && loadedCluster !== undefined && read.watch === undefined && isWatchable(read.answer))
          watch(read, loadedCluster);
      }
    },
    keepOnly(ids) {
      for (const [id, read] of reads) {
        if (ids.has(id)) continue;
        read.watch?.stop();
        read.abort.abort();
        reads.delete(id);
        answers.delete(id);
        times.delete(id);
      }
    },
  };
}

function formatAddress({ key: { kind, namespace, name } }: Address): string {
  return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

const unread = {
  answer: { state: "pending" },
  answeredAt: 0,
  failures: 0,
  backoffMs: 0,
  inFlight: undefined,
  watch: undefined,
  eventCount: 0,
} as const satisfies Partial<Read>;

/** Only objects whose last read succeeded can be watched. */
function isWatchable(answer: LiveAnswer): boolean {
  return answer.state === "absent" || (answer.state === "live" && !isStale(answer));
}

/** Reads the object and its schema at the other API versions that its managedFields name. */
async function withOtherVersions(
  { cluster, kinds }: { readonly cluster: Cluster; readonly kinds: Pick<Kinds, "request" | "getClusterKind"> },
  { target, key }: Address,
  found: ClusterAnswer,
  signal: AbortSignal,
): Promise<LiveAnswer> {
  const answer = flagUntrackedOwners(decodeClusterAnswer(found), key, kinds.getClusterKind(target, key.apiVersion, key.kind));
  const asServed = listOtherVersions(answer, key).map(async (apiVersion) => {
    await kinds.request(cluster, target, apiVersion, key.kind, signal);
    return [apiVersion, decodeClusterAnswer(await cluster.get(target, { ...key, apiVersion }, signal))] as const;
  });
  return attachOtherVersions(answer, await Promise.all(asServed));
}
