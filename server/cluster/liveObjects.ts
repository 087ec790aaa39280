/**
 * Reads live objects. Requests made within one tick are batched: many from one collection use LIST, the rest use GET.
 * Invariants: at most four concurrent requests, newest first; Secrets are never listed, since that would read unrelated ones.
 */
import { isList, isMap, stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { createSemaphore } from "../common/semaphore.ts";
import type { Connection } from "./connection.ts";
import type { ApiAnswer, NotOk } from "./model.ts";
import type { ClusterAnswer } from "./ports.ts";
import { abortedAnswer, getObjectPath, groupByCollection, type RestLocation, toClusterAnswer, toLiveAnswer } from "./restLocation.ts";

export interface LiveObjects {
  get(location: RestLocation, signal: AbortSignal): Promise<ClusterAnswer>;
  /** Moves the object to the front of the queue. */
  prioritize(location: RestLocation): void;
  /** The resourceVersion of the collection's last LIST, if any. */
  listedVersion(collection: string): string | undefined;
}

/** A pending request for one object. */
interface PendingRead {
  readonly location: RestLocation;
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
  finalFailure: ApiAnswer | undefined;
}

/** Give up on a batch after this many failures without a success, to spare a struggling server. */
const maxFailures = 3;
/** The minimum number of objects for which LIST replaces individual GETs. */
export const minObjectsForList = 8;
/** How long to avoid LIST after it was forbidden. */
const deniedMs = 300_000;
const maxRequests = 4;

/** Never rejects. */
type Job = () => Promise<void>;

export function createLiveObjects(connection: Connection): LiveObjects {
  const requestSlots = createSemaphore(maxRequests);
  let jobs: Job[] = [];
  const waiting = new Map<string, PendingRead>();
  const versions = new Map<string, string>();
  const denied = new Map<string, number>();
  let queued: PendingRead[] = [];

  /** New jobs go first, since they are for what the user is viewing now. */
  function add(added: readonly Job[]): void {
    jobs = [...added, ...jobs];
    // Each slot runs whichever job is first in the queue at that time.
    for (let turn = 0; turn < added.length; turn++) void requestSlots.run(async () => jobs.shift()?.());
  }

  function finish(read: PendingRead, answer: ClusterAnswer): void {
    if (read.done) return;
    read.done = true;
    const path = getObjectPath(read.location);
    if (waiting.get(path) === read) waiting.delete(path);
    read.answer(answer);
  }

  function createGetJob(read: PendingRead, batch: Batch): Job {
    return async () => {
      if (read.done || read.started) return;
      read.started = true;
      if (read.signal.aborted) return finish(read, abortedAnswer);
      const response = batch.finalFailure ?? (await connection.get(getObjectPath(read.location), read.signal, "object"));
      if (!read.signal.aborted) recordResponse(batch, response);
      finish(read, toClusterAnswer(response, read.location));
    };
  }

  function createGetJobs(reads: readonly PendingRead[]): readonly Job[] {
    const batch: Batch = { failures: 0, answered: false, finalFailure: undefined };
    return reads.map((read) => createGetJob(read, batch));
  }

  function createListJob(collection: string, reads: readonly PendingRead[]): Job {
    return async () => {
      const byName = new Map(reads.filter(({ done, signal }) => !done && !signal.aborted).map((read) => [read.location.key.name, read]));
      if (byName.size > 0) await list(collection, byName);
      // Fall back to GET for the remaining objects: RBAC may allow get but not list.
      add(createGetJobs(reads.filter(({ done }) => !done)));
    };
  }

  async function list(collection: string, byName: ReadonlyMap<string, PendingRead>): Promise<void> {
    const found = (name: string, item: Value): void => {
      const read = byName.get(name);
      if (read === undefined) return;
      const { apiVersion, kind } = read.location.key;
      finish(read, toLiveAnswer(restoreTypeMeta(item, apiVersion, kind), read.location));
    };
    const signal = abortWhenAllAbort([...byName.values()].map((read) => read.signal));
    const listed = await listObjects(connection, collection, new Set(byName.keys()), found, signal);
    if (listed.version !== undefined) versions.set(collection, listed.version);
    else if (listed.failure?.state === "denied") denied.set(collection, performance.now() + deniedMs);
    if (listed.complete) for (const read of byName.values()) finish(read, { state: "absent", source: read.location.source });
  }

  function flush(): void {
    const collections = groupByCollection(queued);
    queued = [];
    add(
      collections.flatMap((reads) => {
        const [first] = reads;
        return first !== undefined && reads.length >= minObjectsForList && mayList(first.location)
          ? [createListJob(first.location.collection, reads)]
          : createGetJobs(reads);
      }),
    );
  }

  function mayList({ collection, key }: RestLocation): boolean {
    return key.kind !== "Secret" && (denied.get(collection) ?? 0) <= performance.now();
  }

  return {
    get: (location, signal) =>
      new Promise((resolve) => {
        const read: PendingRead = { location, signal, answer: resolve, started: false, done: false };
        waiting.set(getObjectPath(location), read);
        if (queued.push(read) === 1) setImmediate(flush);
      }),
    prioritize(location) {
      const read = waiting.get(getObjectPath(location));
      if (read !== undefined && !queued.includes(read)) add(createGetJobs([read]));
    },
    listedVersion: (collection) => versions.get(collection),
  };
}

/** Records a response. One object can fail on its own, so the batch gives up only if no request was answered. */
function recordResponse(batch: Batch, response: ApiAnswer): void {
  if (response.state !== "unreachable" && response.state !== "slow") [batch.answered, batch.finalFailure] = [true, undefined];
  else if (++batch.failures >= maxFailures && !batch.answered) batch.finalFailure = response;
}

/** Returns a signal that aborts once all of the given signals have. */
function abortWhenAllAbort(signals: readonly AbortSignal[]): AbortSignal {
  const all = new AbortController();
  let left = signals.length;
  const onAbort = (): void => {
    left--;
    if (left === 0) all.abort();
  };
  for (const signal of signals) {
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort, { once: true });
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
const listedObjectsPerGet = 4;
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
  const wantedCount = missing.size;
  let limit = Math.min(maxPerPage, 2 * wantedCount);
  let version: string | undefined;
  let next = "";
  let seen = 0;
  let restarted = false;
  const maxPages = sparePages + (2 * listedObjectsPerGet * wantedCount) / maxPerPage;
  for (let pages = 1; ; pages++) {
    const response = await connection.get(
      `${collection}?limit=${limit}${next === "" ? "" : `&continue=${encodeURIComponent(next)}`}`,
      signal,
    );
    if (response.state !== "ok") {
      // HTTP 410 means that the continue token expired, so restart once.
      const canRestart = next !== "" && "status" in response && response.status === 410 && !restarted;
      if (!canRestart) return { complete: false, version, failure: response };
      [restarted, next, seen, version] = [true, "", 0, undefined];
      continue;
    }
    const items = valueAt(response.body, "items");
    if (!isList(items)) return { complete: false, version, failure: { state: "unreachable", message: "The server sent no list" } };
    version ??= stringAt(response.body, "metadata", "resourceVersion");
    for (const item of items) {
      const name = stringAt(item, "metadata", "name");
      if (name !== undefined && missing.delete(name)) onFound(name, item);
    }
    seen += items.length;
    next = stringAt(response.body, "metadata", "continue") ?? "";
    if (next === "") return { complete: true, version, failure: undefined };
    const left = valueAt(response.body, "metadata", "remainingItemCount");
    const tooMany = typeof left === "number" ? left > listedObjectsPerGet * missing.size : seen > listedObjectsPerGet * wantedCount;
    if (missing.size === 0 || tooMany || pages > maxPages) return { complete: false, version, failure: undefined };
    limit = maxPerPage;
  }
}

/** Restores `apiVersion` and `kind`, which lists of built-in kinds omit from their items. */
function restoreTypeMeta(item: Value, apiVersion: string, kind: string): Value {
  return isMap(item) ? new Map<string, Value>([["apiVersion", apiVersion], ["kind", kind], ...item]) : item;
}
