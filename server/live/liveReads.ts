/**
 * Live objects as the cluster told them last, read or watched.
 * Invariants: one read per object at a time; what comes late, or for nobody any more, changes nothing; an object that could not be read
 * again stays, marked as stale.
 */
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { Cluster, ClusterAnswer, ClusterTarget, Log, ObjectKey } from "../cluster/ports.ts";
import { backoffMs } from "../common/backoff.ts";
import type { Graph } from "../common/graph.ts";
import { safeStack } from "../common/safeStack.ts";
import type { Kinds } from "./kinds.ts";
import {
  afterAnswer,
  asOfNow,
  fromCluster,
  isOlder,
  isOutOfReach,
  isSame,
  isStale,
  unlessUntracked,
  versionsToRead,
  withVersions,
} from "./liveAnswers.ts";

/** An object of a cluster. */
export interface Address {
  /** Equal for the same object. */
  readonly id: string;
  readonly target: ClusterTarget;
  readonly key: ObjectKey;
}

export interface LiveReads {
  /** Undefined until it was asked for. */
  answer(id: string): LiveAnswer | undefined;
  /** When that was last known to be the newest: what is watched always is. */
  readAt(id: string): number | undefined;
  /** Whether to read it again, where an answer older than `olderThan` ms won't do. 0: always, unless a read is under way. */
  isDue(id: string, olderThan: number): boolean;
  /** Resolves when it was answered. `urgent`: somebody waits for it. */
  ask(address: Address, urgent: boolean): Promise<void>;
  /** The read under way, if any. */
  flight(id: string): Promise<void> | undefined;
  /** Watches these, as far as they were read, and no others. */
  keepFresh(addresses: readonly Address[]): void;
  /** Forgets all others, and stops reading them. */
  keepOnly(ids: ReadonlySet<string>): void;
}

export interface LiveReadsOptions {
  readonly cluster: () => Promise<Cluster> | undefined;
  readonly kinds: Pick<Kinds, "learn" | "described">;
  readonly now: () => number;
  /** The same, roughly, as an input. */
  readonly clock: () => number;
  readonly log: Log;
}

interface Read {
  readonly address: Address;
  readonly abort: AbortController;
  answer: LiveAnswer;
  /** `now()` of the last answer. */
  at: number;
  /** How many reads failed in a row, and how long it is left alone for that, in ms. */
  failures: number;
  restMs: number;
  flight: Promise<void> | undefined;
  watch: Watch | undefined;
  /** How often its watch told something: a read that began before is outdated. */
  told: number;
}

interface Watch {
  readonly stop: () => void;
  /** What it told last is as of now: as long as it says nothing, nothing changed. */
  isFresh: boolean;
}

const firstRestMs = 5_000;
/** Rights change seldom. But a server that starts up refuses everything for a moment. */
const maxRestMs: ReadonlyMap<LiveAnswer["state"], number> = new Map([
  ["unreachable", 120_000],
  ["slow", 120_000],
  ["signedOut", 600_000],
  ["denied", 600_000],
]);

export function createLiveReads(graph: Graph, { cluster, kinds, now, clock, log }: LiveReadsOptions): LiveReads {
  const reads = new Map<string, Read>();
  const answers = graph.table<LiveAnswer>(isSame);
  /** When each was last known to be the newest. */
  const times = graph.table<number | "watched">();
  let loadedCluster: Cluster | undefined;

  async function loaded(): Promise<Cluster | undefined> {
    loadedCluster ??= await cluster();
    return loadedCluster;
  }

  function take(read: Read, answer: LiveAnswer): void {
    const longest = maxRestMs.get(answer.state);
    read.failures = longest === undefined ? 0 : read.failures + 1;
    read.restMs = longest === undefined ? 0 : backoffMs(read.failures - 1, firstRestMs, longest);
    markCurrentUntilNow(read);
    read.at = now();
    const next = afterAnswer(read.answer, answer);
    // A connection that lost its other end keeps a watch open and says nothing.
    if (read.watch !== undefined && isOutOfReach(next)) read.watch.isFresh = false;
    set(read, next);
  }

  function set(read: Read, answer: LiveAnswer): void {
    read.answer = answer;
    if (!isKept(read)) return;
    answers.set(read.address.id, answer);
    if (answer.state === "live") times.set(read.address.id, read.watch?.isFresh === true ? "watched" : answer.readAt);
  }

  /** Before a watch ends or fails: what it told last was the newest until now. */
  function markCurrentUntilNow(read: Read): void {
    if (read.watch?.isFresh !== true) return;
    read.at = now();
    read.answer = asOfNow(read.answer, read.at);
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
          log("error", `${nameOf(read.address)} is not watched any more. ${safeStack(error)}`);
          onEnded();
        }),
      fresh(isFresh) {
        markCurrentUntilNow(read);
        thisWatch.isFresh = isFresh;
        if (isFresh) read.at = now();
        set(read, isFresh ? asOfNow(read.answer, read.at) : read.answer);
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
      // What could not be reached is worth trying again once it rested, however young the attempt.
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
          log("error", `${nameOf(address)} could not be read. ${safeStack(error)}`);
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

/** Where nothing could be read there is nothing to watch. */
function isWatchable(answer: LiveAnswer): boolean {
  return answer.state === "absent" || (answer.state === "live" && !isStale(answer));
}

/** Asks for the object as other versions show it, and for their schemas, where its records name them. */
async function withOtherVersions(
  { cluster, kinds }: { readonly cluster: Cluster; readonly kinds: Pick<Kinds, "learn" | "described"> },
  { target, key }: Address,
  found: ClusterAnswer,
  signal: AbortSignal,
): Promise<LiveAnswer> {
  const answer = unlessUntracked(fromCluster(found), key, kinds.described(target, key.apiVersion, key.kind));
  const asServed = versionsToRead(answer, key).map(async (apiVersion) => {
    await kinds.learn(cluster, target, apiVersion, key.kind, signal);
    return [apiVersion, fromCluster(await cluster.get(target, { ...key, apiVersion }, signal))] as const;
  });
  return withVersions(answer, await Promise.all(asServed));
}
