/**
 * Reads live objects. Requests made within one tick are batched: many from one collection use LIST, the rest use GET.
 * Invariants: at most four concurrent requests, newest first; Secrets are never listed, since that would read unrelated ones.
 */
import { isList, isMap, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { createSemaphore } from "../common/semaphore.ts";
import type { Connection } from "./connection.ts";
import type { ApiAnswer, NotOk } from "./model.ts";
import type { ClusterAnswer } from "./ports.ts";
import { abandoned, getObjectPath, groupByCollection, type RestLocation, toClusterAnswer, toLiveAnswer } from "./restLocation.ts";

export interface LiveObjects {
  get(place: RestLocation, signal: AbortSignal): Promise<ClusterAnswer>;
  /** Moves the object to the front of the queue. */
  prioritize(place: RestLocation): void;
  /** The resourceVersion of the collection's last LIST, if any. */
  listedVersion(collection: string): string | undefined;
}

/** A pending request for one object. */
interface PendingRead {
  readonly place: RestLocation;
  readonly signal: AbortSignal;
  readonly answer: (answer: ClusterAnswer) => void;
  /** True once its GET has started. */
  started: boolean;
  done: boolean;
}

/** Objects that were asked for together. */
interface Batch {
  /** The number of GETs without a response, and whether any got one. */
  failures: number;
  answered: boolean;
  /** The failure to return for the remaining objects once the batch gives up. */
  given: ApiAnswer | undefined;
}

/** Give up on a batch after this many failures without a success, to spare a struggling server. */
const maxFailures = 3;
/** The minimum number of objects for which LIST replaces individual GETs. */
export const listFrom = 8;
/** How long to avoid LIST after it was forbidden. */
const deniedMs = 300_000;
const maxRequests = 4;

/** Never rejects. */
type Job = () => Promise<void>;

export function createLiveObjects(connection: Connection): LiveObjects {
  const turns = createSemaphore(maxRequests);
  let jobs: Job[] = [];
  const waiting = new Map<string, PendingRead>();
  const versions = new Map<string, string>();
  const denied = new Map<string, number>();
  let gathered: PendingRead[] = [];

  /** New jobs go first, since they are for what the user is viewing now. */
  function add(added: readonly Job[]): void {
    jobs = [...added, ...jobs];
    // Each slot runs whichever job is first in the queue at that time.
    for (let turn = 0; turn < added.length; turn++) void turns.run(async () => jobs.shift()?.());
  }

  function finish(ask: PendingRead, answer: ClusterAnswer): void {
    if (ask.done) return;
    ask.done = true;
    const path = getObjectPath(ask.place);
    if (waiting.get(path) === ask) waiting.delete(path);
    ask.answer(answer);
  }

  function getJob(ask: PendingRead, batch: Batch): Job {
    return async () => {
      if (ask.done || ask.started) return;
      ask.started = true;
      if (ask.signal.aborted) return finish(ask, abandoned);
      const got = batch.given ?? (await connection.get(getObjectPath(ask.place), ask.signal, "object"));
      if (!ask.signal.aborted) recordResponse(batch, got);
      finish(ask, toClusterAnswer(got, ask.place));
    };
  }

  function getJobs(asks: readonly PendingRead[]): readonly Job[] {
    const batch: Batch = { failures: 0, answered: false, given: undefined };
    return asks.map((ask) => getJob(ask, batch));
  }

  function listJob(collection: string, asks: readonly PendingRead[]): Job {
    return async () => {
      const byName = new Map(asks.filter(({ done, signal }) => !done && !signal.aborted).map((ask) => [ask.place.key.name, ask]));
      if (byName.size > 0) await list(collection, byName);
      // Fall back to GET for the remaining objects: RBAC may allow get but not list.
      add(getJobs(asks.filter(({ done }) => !done)));
    };
  }

  async function list(collection: string, byName: ReadonlyMap<string, PendingRead>): Promise<void> {
    const found = (name: string, item: Value): void => {
      const ask = byName.get(name);
      if (ask === undefined) return;
      const { apiVersion, kind } = ask.place.key;
      finish(ask, toLiveAnswer(restoreTypeMeta(item, apiVersion, kind), ask.place));
    };
    const signal = abortWhenAllAbort([...byName.values()].map((ask) => ask.signal));
    const listed = await listObjects(connection, collection, new Set(byName.keys()), found, signal);
    if (listed.version !== undefined) versions.set(collection, listed.version);
    else if (listed.failure?.state === "denied") denied.set(collection, performance.now() + deniedMs);
    if (listed.complete) for (const ask of byName.values()) finish(ask, { state: "absent", source: ask.place.source });
  }

  function flush(): void {
    const collections = groupByCollection(gathered);
    gathered = [];
    add(
      collections.flatMap((asks) => {
        const [first] = asks;
        return first !== undefined && asks.length >= listFrom && mayList(first.place)
          ? [listJob(first.place.collection, asks)]
          : getJobs(asks);
      }),
    );
  }

  function mayList({ collection, key }: RestLocation): boolean {
    return key.kind !== "Secret" && (denied.get(collection) ?? 0) <= performance.now();
  }

  return {
    get: (place, signal) =>
      new Promise((resolve) => {
        const ask: PendingRead = { place, signal, answer: resolve, started: false, done: false };
        waiting.set(getObjectPath(place), ask);
        if (gathered.push(ask) === 1) setImmediate(flush);
      }),
    prioritize(place) {
      const ask = waiting.get(getObjectPath(place));
      if (ask !== undefined && !gathered.includes(ask)) add(getJobs([ask]));
    },
    listedVersion: (collection) => versions.get(collection),
  };
}

/** Records a response. One object can fail on its own, so the batch gives up only if no request was answered. */
function recordResponse(batch: Batch, got: ApiAnswer): void {
  if (got.state !== "unreachable" && got.state !== "slow") [batch.answered, batch.given] = [true, undefined];
  else if (++batch.failures >= maxFailures && !batch.answered) batch.given = got;
}

/** Returns a signal that aborts once all of the given signals have. */
function abortWhenAllAbort(signals: readonly AbortSignal[]): AbortSignal {
  const all = new AbortController();
  let left = signals.length;
  const one = (): void => {
    left--;
    if (left === 0) all.abort();
  };
  for (const signal of signals) {
    if (signal.aborted) one();
    else signal.addEventListener("abort", one, { once: true });
  }
  return all.signal;
}

interface ListResult {
  /** True if all pages were read, so that objects not found are absent. */
  readonly complete: boolean;
  /** The list's resourceVersion, from which a watch can start; undefined if nothing was listed. */
  readonly version: string | undefined;
  /** Why the last page request failed. */
  readonly failure: NotOk | undefined;
}

const maxPerPage = 100;
/** A LIST reads an object for about a quarter of what a GET costs. */
const worth = 4;
/** Extra pages allowed, so that a server that returns short pages can't cause endless paging. */
const sparePages = 2;

/**
 * Pages through a collection, removing each found name from `missing`. Stops when all are found or when individual GETs would be
 * cheaper than the remaining pages.
 * Counterpart in Go: client-go pager.
 */
async function listObjects(
  connection: Connection,
  collection: string,
  missing: Set<string>,
  onFound: (name: string, object: Value) => void,
  signal: AbortSignal,
): Promise<ListResult> {
  const asked = missing.size;
  let limit = Math.min(maxPerPage, 2 * asked);
  let version: string | undefined;
  let next = "";
  let seen = 0;
  let restarted = false;
  const maxPages = sparePages + (2 * worth * asked) / maxPerPage;
  for (let pages = 1; ; pages++) {
    const got = await connection.get(`${collection}?limit=${limit}${next === "" ? "" : `&continue=${encodeURIComponent(next)}`}`, signal);
    if (got.state !== "ok") {
      // HTTP 410 means that the continue token expired, so restart once.
      const again = next !== "" && "status" in got && got.status === 410 && !restarted;
      if (!again) return { complete: false, version, failure: got };
      [restarted, next, seen, version] = [true, "", 0, undefined];
      continue;
    }
    const items = valueAt(got.body, "items");
    if (!isList(items)) return { complete: false, version, failure: { state: "unreachable", message: "The server sent no list" } };
    version ??= stringAt(got.body, "metadata", "resourceVersion");
    for (const item of items) {
      const name = stringAt(item, "metadata", "name");
      if (name !== undefined && missing.delete(name)) onFound(name, item);
    }
    seen += items.length;
    next = stringAt(got.body, "metadata", "continue") ?? "";
    if (next === "") return { complete: true, version, failure: undefined };
    const left = valueAt(got.body, "metadata", "remainingItemCount");
    const tooMany = typeof left === "number" ? left > worth * missing.size : seen > worth * asked;
    if (missing.size === 0 || tooMany || pages > maxPages) return { complete: false, version, failure: undefined };
    limit = maxPerPage;
  }
}

/** Restores `apiVersion` and `kind`, which lists of built-in kinds omit from their items. */
function restoreTypeMeta(item: Value, apiVersion: string, kind: string): Value {
  return isMap(item) ? new Map<string, Value>([["apiVersion", apiVersion], ["kind", kind], ...item]) : item;
}
