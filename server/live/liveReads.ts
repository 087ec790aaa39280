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
  isOutOfReach,
  isSame,
  isStale,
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
  ask(address: Address, urgent: boolean): Promise<void>;
  /** The read in flight, if any. */
  flight(id: string): Promise<void> | undefined;
  /** Watches those of the given objects that have been read, and stops all other watches. */
  keepFresh(addresses: readonly Address[]): void;
  /** Evicts all other objects and cancels their reads. */
  keepOnly(ids: ReadonlySet<string>): void;
}

export interface LiveReadsOptions {
  readonly cluster: () => Promise<Cluster> | undefined;
  readonly kinds: Pick<Kinds, "learn" | "described">;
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
  at: number;
  /** The number of consecutive failed reads, and the resulting backoff in ms. */
  failures: number;
  restMs: number;
  flight: Promise<void> | undefined;
  watch: Watch | undefined;
  /** Counts watch events, to detect reads that started before the latest event. */
  told: number;
}

interface Watch {
  readonly stop: () => void;
  /** True while the watch is healthy, so that silence means that the object is unchanged. */
  isFresh: boolean;
}

const firstRestMs = 5_000;
/** The maximum backoff per failure. Permissions seldom change, but a starting server briefly refuses everything. */
const maxRestMs: ReadonlyMap<LiveAnswer["state"], number> = new Map([
  ["unreachable", 120_000],
  ["slow", 120_000],
  ["signedOut", 600_000],
  ["denied", 600_000],
]);

export function createLiveReads(graph: Graph, { cluster, kinds, now, clock, log }: LiveReadsOptions): LiveReads {
  const reads = new Map<string, Read>();
  const answers = graph.table<LiveAnswer>(isSame);
  /** When each object was last known to be current. */
  const times = graph.table<number | "watched">();
  let loadedCluster: Cluster | undefined;

  async function loaded(): Promise<Cluster | undefined> {
    loadedCluster ??= await cluster();
    return loadedCluster;
  }

  function take(read: Read, answer: LiveAnswer): void {
    const longest = maxRestMs.get(answer.state);
    read.failures = longest === undefined ? 0 : read.failures + 1;
    read.restMs = longest === undefined ? 0 : computeBackoffMs(read.failures - 1, firstRestMs, longest);
    markCurrentUntilNow(read);
    read.at = now();
    const next = mergeAnswer(read.answer, answer);
    // A half-open connection keeps a watch open without delivering events.
    if (read.watch !== undefined && isOutOfReach(next)) read.watch.isFresh = false;
    set(read, next);
  }

  function set(read: Read, answer: LiveAnswer): void {
    read.answer = answer;
    if (!isKept(read)) return;
    answers.set(read.address.id, answer);
    if (answer.state === "live") times.set(read.address.id, read.watch?.isFresh === true ? "watched" : answer.readAt);
  }

  /** Call before a watch ends or fails, to record that its last event was current until now. */
  function markCurrentUntilNow(read: Read): void {
    if (read.watch?.isFresh !== true) return;
    read.at = now();
    read.answer = markCurrent(read.answer, read.at);
  }

  const isKept = (read: Read): boolean => reads.get(read.address.id) === read;

  async function fetch({ address, abort: { signal } }: Read): Promise<LiveAnswer> {
    const here = await loaded();
    if (here === undefined) return { state: "off", message: "No cluster" };
    const { target, key } = address;
    const [found] = await Promise.all([here.get(target, key, signal), kinds.learn(here, target, key.apiVersion, key.kind, signal)]);
    return withOtherVersions({ cluster: here, kinds }, address, found, signal);
  }

  async function hear(read: Read, here: Cluster, found: ClusterAnswer): Promise<void> {
    const turn = ++read.told;
    const answer = await withOtherVersions({ cluster: here, kinds }, read.address, found, read.abort.signal);
    if (isKept(read) && read.told === turn && !isOlder(answer, read.answer)) take(read, answer);
  }

  function watch(read: Read, here: Cluster): void {
    const onEnded = (): void => (read.watch === thisWatch ? unwatch(read) : stop());
    const stop = here.watch(read.address.target, read.address.key, {
      answer: (found) =>
        void hear(read, here, found).catch((error: unknown) => {
          log("error", `${nameOf(read.address)} is not watched any more. ${formatStackWithoutMessage(error)}`);
          onEnded();
        }),
      fresh(isFresh) {
        markCurrentUntilNow(read);
        thisWatch.isFresh = isFresh;
        if (isFresh) read.at = now();
        set(read, isFresh ? markCurrent(read.answer, read.at) : read.answer);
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
      if (read.flight !== undefined) return false;
      // Retry an unreachable object as soon as its backoff ends, regardless of `olderThan`.
      const age = isOutOfReach(read.answer) ? read.restMs : Math.max(olderThan, read.restMs);
      return olderThan === 0 || (read.watch?.isFresh !== true && now() - read.at >= age);
    },
    ask(address, urgent) {
      const before = reads.get(address.id);
      if (before?.flight !== undefined) {
        if (urgent)
          void cluster()
            ?.then((room) => room.prioritize(address.target, address.key))
            .catch(() => undefined);
        return before.flight;
      }
      const read: Read = before ?? { ...unread, address, abort: new AbortController() };
      reads.set(address.id, read);
      set(read, read.answer);
      const { told } = read;
      read.flight = fetch(read)
        .catch((error: unknown): LiveAnswer => {
          log("error", `${nameOf(address)} could not be read. ${formatStackWithoutMessage(error)}`);
          return { state: "off", message: "The cluster could not be asked: the log says why" };
        })
        .then((answer) => {
          if (!isKept(read)) return;
          read.flight = undefined;
          if (read.told === told) take(read, answer);
        });
      return read.flight;
    },
    flight: (id) => reads.get(id)?.flight,
    keepFresh(addresses) {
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

function nameOf({ key: { kind, namespace, name } }: Address): string {
  return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

const unread = {
  answer: { state: "pending" },
  at: 0,
  failures: 0,
  restMs: 0,
  flight: undefined,
  watch: undefined,
  told: 0,
} as const satisfies Partial<Read>;

/** Only objects whose last read succeeded can be watched. */
function isWatchable(answer: LiveAnswer): boolean {
  return answer.state === "absent" || (answer.state === "live" && !isStale(answer));
}

/** Reads the object and its schema at the other API versions that its managedFields name. */
async function withOtherVersions(
  { cluster, kinds }: { readonly cluster: Cluster; readonly kinds: Pick<Kinds, "learn" | "described"> },
  { target, key }: Address,
  found: ClusterAnswer,
  signal: AbortSignal,
): Promise<LiveAnswer> {
  const answer = flagUntrackedOwners(decodeClusterAnswer(found), key, kinds.described(target, key.apiVersion, key.kind));
  const asServed = listOtherVersions(answer, key).map(async (apiVersion) => {
    await kinds.learn(cluster, target, apiVersion, key.kind, signal);
    return [apiVersion, decodeClusterAnswer(await cluster.get(target, { ...key, apiVersion }, signal))] as const;
  });
  return attachOtherVersions(answer, await Promise.all(asServed));
}
