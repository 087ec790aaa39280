/**
 * Reads live objects. Requests made within one tick are batched: many from one collection use LIST, the rest use GET.
 * Invariants: at most four concurrent requests, newest first; Secrets are never listed, since that would read unrelated
 * ones.
 */
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { createSemaphore } from "../async/semaphore.ts";
import type { ApiServerConnection } from "./connection.ts";
import type { ApiAnswer } from "./model.ts";
import type { ObjectReadResult } from "./ports.ts";
import {
  abortedAnswer,
  getObjectPath,
  groupByCollection,
  type RestLocation,
  toClusterAnswer,
  toLiveAnswer,
} from "./restLocation.ts";

export interface LiveObjectReader {
  get(location: RestLocation, signal: AbortSignal): Promise<ObjectReadResult>;
  /** Moves the object to the front of the queue. */
  prioritize(location: RestLocation): void;
  /** The resourceVersion of the collection's last LIST, if any. */
  getListResourceVersion(collection: string): string | undefined;
}

/** A pending request for one object. */
interface PendingRead {
  readonly location: RestLocation;
  readonly signal: AbortSignal;
  readonly resolve: (answer: ObjectReadResult) => void;
  /** True once its GET has started. */
  isStarted: boolean;
  isDone: boolean;
}

/** The failure state shared by GET requests that were scheduled together. */
interface GetRequestBatch {
  /** The number of GETs in the batch that got no response from the server. */
  failureCount: number;
  hasResponse: boolean;
  /** The failure to return for the remaining objects once the batch gives up. */
  finalFailure: ApiAnswer | undefined;
  /** How many GETs are sent first, as probes, if the collection is likely to be forbidden or failing. Otherwise 0. */
  readonly probeCount: number;
  readonly probes: Promise<ApiAnswer>[];
}

/** Give up on a batch after this many failures without a success, to spare a struggling server. */
const maxBatchFailures = 3;
/** Give up on a batch if this many of its first GETs are refused, since each refusal is an entry in the audit log. */
const maxBatchRefusals = 2;
/** The minimum number of objects for which LIST replaces individual GETs. */
export const minObjectsForList = 8;
/**
 * The minimum for a LIST within one namespace. It is lower because a namespace seldom holds many other objects of the
 * kind.
 */
const minObjectsForNamespacedList = 4;
/** How long to avoid LIST after it was forbidden. */
const listDeniedTtlMs = 300_000;
const maxConcurrentRequests = 4;

/** A queued GET or LIST request. Its promise never rejects. */
type RequestJob = () => Promise<void>;

export function createLiveObjectReader(connection: ApiServerConnection): LiveObjectReader {
  const requestSlots = createSemaphore(maxConcurrentRequests);
  let jobQueue: RequestJob[] = [];
  const pendingReadsByPath = new Map<string, PendingRead>();
  const listVersionByCollection = new Map<string, string>();
  const deniedUntilByCollection = new Map<string, number>();
  let unscheduledReads: PendingRead[] = [];

  /** New jobs go first, since they are for what the user is viewing now. */
  function enqueueJobs(newJobs: readonly RequestJob[]): void {
    jobQueue = [...newJobs, ...jobQueue];
    // Each slot runs whichever job is first in the queue at that time.
    for (let index = 0; index < newJobs.length; index++) void requestSlots.run(async () => jobQueue.shift()?.());
  }

  function finishRead(pendingRead: PendingRead, answer: ObjectReadResult): void {
    if (pendingRead.isDone) return;
    pendingRead.isDone = true;
    const path = getObjectPath(pendingRead.location);
    if (pendingReadsByPath.get(path) === pendingRead) pendingReadsByPath.delete(path);
    pendingRead.resolve(answer);
  }

  function createGetJob(pendingRead: PendingRead, batch: GetRequestBatch): RequestJob {
    return async () => {
      if (pendingRead.isDone || pendingRead.isStarted) return;
      pendingRead.isStarted = true;
      if (pendingRead.signal.aborted) return finishRead(pendingRead, abortedAnswer);
      const { probes, probeCount } = batch;
      if (
        probeCount > 0 &&
        probes.length === probeCount &&
        (await Promise.all(probes)).every(({ state }) => state === "denied")
      )
        return finishRead(pendingRead, toUnrequestedAnswer(pendingRead.location));
      const request = batch.finalFailure
        ? Promise.resolve(batch.finalFailure)
        : connection.get(getObjectPath(pendingRead.location), pendingRead.signal, "object");
      if (probes.length < probeCount) probes.push(request);
      const response = await request;
      if (!pendingRead.signal.aborted) recordResponse(batch, response);
      finishRead(pendingRead, toClusterAnswer(response, pendingRead.location));
    };
  }

  function createGetJobs(reads: readonly PendingRead[], hasListFailed = false): readonly RequestJob[] {
    const mayBeForbidden = reads[0] !== undefined && !mayUseListRequest(reads[0].location);
    const batch: GetRequestBatch = {
      failureCount: 0,
      hasResponse: false,
      finalFailure: undefined,
      probeCount: mayBeForbidden ? maxBatchRefusals : hasListFailed ? maxBatchFailures : 0,
      probes: [],
    };
    return reads.map((read) => createGetJob(read, batch));
  }

  function createListJob(collection: string, reads: readonly PendingRead[]): RequestJob {
    return async () => {
      const readsByName = new Map(
        reads.filter(({ isDone, signal }) => !isDone && !signal.aborted).map((read) => [read.location.key.name, read]),
      );
      const listResult = readsByName.size > 0 ? await resolveReadsByListing(collection, readsByName) : undefined;
      // Fall back to GET for the remaining objects: RBAC may allow get but not list.
      enqueueJobs(
        createGetJobs(
          reads.filter(({ isDone }) => !isDone),
          listResult?.failure === "unreachable",
        ),
      );
    };
  }

  async function resolveReadsByListing(
    collection: string,
    readsByName: ReadonlyMap<string, PendingRead>,
  ): Promise<ListResult> {
    const onFound = (name: string, item: Value): void => {
      const pendingRead = readsByName.get(name);
      if (pendingRead === undefined) return;
      const { apiVersion, kind } = pendingRead.location.key;
      finishRead(pendingRead, toLiveAnswer(restoreTypeMeta(item, apiVersion, kind), pendingRead.location));
    };
    const signal = abortWhenAllAbort([...readsByName.values()].map((read) => read.signal));
    const listResult = await findObjectsByListing(connection, collection, new Set(readsByName.keys()), onFound, signal);
    if (listResult.resourceVersion !== undefined) listVersionByCollection.set(collection, listResult.resourceVersion);
    else if (listResult.failure === "denied")
      deniedUntilByCollection.set(collection, performance.now() + listDeniedTtlMs);
    if (listResult.isComplete)
      for (const read of readsByName.values()) finishRead(read, { state: "absent", source: read.location.source });
    return listResult;
  }

  function scheduleReads(): void {
    const readGroups = groupByCollection(unscheduledReads);
    unscheduledReads = [];
    const jobs = readGroups.flatMap((reads) => {
      const [{ location }] = reads;
      const minObjects = location.source.namespace === undefined ? minObjectsForList : minObjectsForNamespacedList;
      return reads.length >= minObjects && mayUseListRequest(location)
        ? createListJob(location.collectionPath, reads)
        : createGetJobs(reads);
    });
    enqueueJobs(jobs);
  }

  function mayUseListRequest({ collectionPath, key }: RestLocation): boolean {
    return key.kind !== "Secret" && (deniedUntilByCollection.get(collectionPath) ?? 0) <= performance.now();
  }

  return {
    get: (location, signal) =>
      new Promise((resolve) => {
        const pendingRead: PendingRead = { location, signal, resolve, isStarted: false, isDone: false };
        pendingReadsByPath.set(getObjectPath(location), pendingRead);
        if (unscheduledReads.push(pendingRead) === 1) setImmediate(scheduleReads);
      }),
    prioritize(location) {
      const pendingRead = pendingReadsByPath.get(getObjectPath(location));
      if (pendingRead !== undefined && !unscheduledReads.includes(pendingRead))
        enqueueJobs(createGetJobs([pendingRead]));
    },
    getListResourceVersion: (collection) => listVersionByCollection.get(collection),
  };
}

function toUnrequestedAnswer({ resource, source }: RestLocation): ObjectReadResult {
  const place = source.namespace === undefined ? "" : ` in namespace ${source.namespace}`;
  return { state: "denied", source, message: `it was not requested, since you may not get other ${resource}${place}` };
}

/** Records a response. One object can fail on its own, so the batch gives up only if no request was answered. */
function recordResponse(batch: GetRequestBatch, response: ApiAnswer): void {
  if (response.state !== "unreachable" && response.state !== "slow") {
    batch.hasResponse = true;
    batch.finalFailure = undefined;
  } else if (++batch.failureCount >= maxBatchFailures && !batch.hasResponse) batch.finalFailure = response;
}

/** Returns a signal that aborts once all of the given signals have. */
function abortWhenAllAbort(signals: readonly AbortSignal[]): AbortSignal {
  const controller = new AbortController();
  let activeSignalCount = signals.length;
  const onAbort = (): void => {
    activeSignalCount--;
    if (activeSignalCount === 0) controller.abort();
  };
  for (const signal of signals) {
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort, { once: true });
  }
  return controller.signal;
}

interface ListResult {
  /** True if all pages were read, so that objects not found are absent. */
  readonly isComplete: boolean;
  /** The list's resourceVersion, from which a watch can start; undefined if nothing was listed. */
  readonly resourceVersion: string | undefined;
  /** The state of the request that failed, if one did. */
  readonly failure?: ApiAnswer["state"];
}

const maxPageSize = 100;
/** Listing this many objects costs about as much as one GET. */
const listedObjectsPerGet = 4;
/** Extra pages allowed, so that a server that returns short pages can't cause endless paging. */
const extraPagesAllowed = 2;

/**
 * Pages through a collection, removing each found name from `missingNames`. Stops when all are found or when individual
 * GETs would be cheaper than the remaining pages.
 * Counterpart in Go: client-go pager.
 */
async function findObjectsByListing(
  connection: ApiServerConnection,
  collection: string,
  missingNames: Set<string>,
  onFound: (name: string, object: Value) => void,
  signal: AbortSignal,
): Promise<ListResult> {
  const wantedCount = missingNames.size;
  let pageSize = Math.min(maxPageSize, 2 * wantedCount);
  let resourceVersion: string | undefined;
  let continueToken = "";
  let listedCount = 0;
  let hasRestarted = false;
  const maxPages = extraPagesAllowed + (2 * listedObjectsPerGet * wantedCount) / maxPageSize;
  for (let pageCount = 1; ; pageCount++) {
    const response = await connection.get(
      `${collection}?limit=${pageSize}${continueToken === "" ? "" : `&continue=${encodeURIComponent(continueToken)}`}`,
      signal,
    );
    if (response.state !== "ok") {
      // HTTP 410 means that the continue token expired, so restart once.
      const canRestart = continueToken !== "" && "status" in response && response.status === 410 && !hasRestarted;
      if (!canRestart) return { isComplete: false, resourceVersion, failure: response.state };
      hasRestarted = true;
      continueToken = "";
      listedCount = 0;
      resourceVersion = undefined;
      continue;
    }
    const items = valueAt(response.body, "items");
    if (!isList(items)) return { isComplete: false, resourceVersion };
    resourceVersion ??= stringAt(response.body, "metadata", "resourceVersion");
    for (const item of items) {
      const name = stringAt(item, "metadata", "name");
      if (name !== undefined && missingNames.delete(name)) onFound(name, item);
    }
    listedCount += items.length;
    continueToken = stringAt(response.body, "metadata", "continue") ?? "";
    if (continueToken === "") return { isComplete: true, resourceVersion };
    const remainingItemCount = valueAt(response.body, "metadata", "remainingItemCount");
    const areGetsCheaper =
      typeof remainingItemCount === "number"
        ? remainingItemCount > listedObjectsPerGet * missingNames.size
        : listedCount > listedObjectsPerGet * wantedCount;
    if (missingNames.size === 0 || areGetsCheaper || pageCount > maxPages)
      return { isComplete: false, resourceVersion };
    pageSize = maxPageSize;
  }
}

/** Restores `apiVersion` and `kind`, which lists of built-in kinds omit from their items. */
function restoreTypeMeta(item: Value, apiVersion: string, kind: string): Value {
  return isMap(item) ? new Map<string, Value>([["apiVersion", apiVersion], ["kind", kind], ...item]) : item;
}
