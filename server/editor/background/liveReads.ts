/**
 * Caches the live objects that the plan of the user's changes has read, and notices when one changes in the cluster.
 */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, listAt, stringAt, valueAt } from "../../../shared/fieldpath/value.ts";
import { getClusterObjectId } from "../../applyPlan/openFiles/public.ts";
import type { SharedDryRuns } from "../../applyPlan/types/public.ts";
import type { Cluster, ClusterTarget, ObjectKey, ObjectReadResult } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import { createRepeatedReads } from "./repeatedReads.ts";

export interface LiveReads {
  /** A new answer to a dry run counts as a change in the cluster. */
  readonly dryRuns: SharedDryRuns;
  /** Wraps the editor's client, so that each object that it reads for an open file is compared with the cached one. */
  observe(cluster: Cluster): Cluster;
  /**
   * Wraps the plan's client with the cache, which lasts until `expire` or `clear`, so that typing sends no requests.
   */
  record(cluster: Cluster): Cluster;
  /** Watches the first few of these objects, in place of those watched before. */
  watch(keys: readonly ObjectKey[]): void;
  /** If the answers are too old for another plan, repeats their reads, and renews them if none has changed. */
  renew(): Promise<void>;
  /** Clears the answers if they are too old for another plan, and returns whether it did. */
  expire(): boolean;
  clear(): void;
  onChange(listener: () => void): void;
  /** Calls the listener when a cluster that the editor has read stops answering. */
  onOutage(listener: () => void): void;
}

interface Read {
  readonly cluster: Cluster;
  readonly target: ClusterTarget;
  readonly key: ObjectKey;
  readonly answer: ObjectReadResult;
}

const maxAgeMs = 30_000;
/** A plan also depends on the time at which it was made, as in "3 hours ago". */
export const maxRenewedAgeMs = 300_000;
/** The limit is low because the open files need most of the connection's watches. */
const maxWatches = 8;

export function createLiveReads(now: () => number): LiveReads {
  const readsByRequest = new Map<string, Read>();
  const digestsByObject = new Map<string, string>();
  const stopsByRequest = new Map<string, () => void>();
  let repeatedReads = createRepeatedReads();
  let startedAt = now();
  let renewedAt = startedAt;
  let listener = (): void => undefined;
  const outageListeners: (() => void)[] = [];

  function compare(key: ObjectKey, answer: ObjectReadResult): ObjectReadResult {
    const digest = digestsByObject.get(identify(key, answer));
    if (digest !== undefined && digest !== digestAnswer(answer)) listener();
    return answer;
  }

  function clear(): void {
    readsByRequest.clear();
    digestsByObject.clear();
    repeatedReads = createRepeatedReads();
    startedAt = now();
    renewedAt = startedAt;
  }

  return {
    clear,
    dryRuns: { factsByObject: new Map(), onChange: () => listener() },
    onOutage: (outageListener) => void outageListeners.push(outageListener),
    observe(cluster) {
      cluster.onOutage?.(() => {
        for (const outageListener of outageListeners) outageListener();
      });
      return {
        ...cluster,
        async get(target, key, signal) {
          const answer = await cluster.get(target, key, signal);
          return signal.aborted ? answer : compare(key, answer);
        },
        watch: (target, key, watcher) =>
          cluster.watch(target, key, { ...watcher, onAnswer: (answer) => watcher.onAnswer(compare(key, answer)) }),
      };
    },
    record(cluster) {
      const notingCluster = repeatedReads.note(cluster);
      return {
        ...notingCluster,
        async get(target, key, signal) {
          const request = getClusterObjectId(target, key);
          const earlierRead = readsByRequest.get(request);
          if (earlierRead !== undefined) return earlierRead.answer;
          const answer = await notingCluster.get(target, key, signal);
          if (signal.aborted || answer.state === "off") return answer;
          readsByRequest.set(request, { cluster, target, key, answer });
          digestsByObject.set(identify(key, answer), digestAnswer(answer));
          return answer;
        },
      };
    },
    watch(keys) {
      const names = keys.slice(0, maxWatches).map(({ kind, name }) => `${kind} ${name}`);
      const reads = new Map(
        [...readsByRequest].filter(([, { key }]) => names.includes(`${key.kind} ${key.name}`)).slice(0, maxWatches),
      );
      for (const [request, stop] of stopsByRequest) if (!reads.has(request) && stopsByRequest.delete(request)) stop();
      for (const [request, read] of reads)
        if (!stopsByRequest.has(request)) stopsByRequest.set(request, watchRead(read));
    },
    async renew() {
      const askedAt = now();
      const isDue = askedAt - renewedAt > maxAgeMs && askedAt - startedAt < maxRenewedAgeMs;
      if (isDue && (await repeatedReads.haveSameAnswers())) renewedAt = askedAt;
    },
    expire() {
      const isExpired = now() - renewedAt > maxAgeMs;
      if (isExpired) clear();
      return isExpired;
    },
    onChange(nextListener) {
      listener = nextListener;
    },
  };
}

/**
 * Watches an object that the plan has read. The events need no handler here, because `cluster` is wrapped by `observe`,
 * which compares them. When the watch breaks, one more read detects an outage.
 */
function watchRead({ cluster, target, key }: Read): () => void {
  const controller = new AbortController();
  let wasFresh = false;
  const stop = cluster.watch(target, key, {
    onAnswer: () => undefined,
    onEnded: () => undefined,
    onFreshnessChange(isFresh) {
      if (wasFresh && !isFresh) void cluster.get(target, key, controller.signal);
      wasFresh = isFresh;
    },
  });
  return () => {
    controller.abort();
    stop();
  };
}

function identify({ apiVersion, kind, name }: ObjectKey, answer: ObjectReadResult): string {
  const source = "source" in answer && answer.source.from === "cluster" ? answer.source : undefined;
  return JSON.stringify([source?.context, source?.namespace, apiVersion, kind, name]);
}

/**
 * Hashes a live object without its status and managedFields timestamps, which change often and do not affect an apply.
 */
function digestAnswer(answer: ObjectReadResult): string {
  if (answer.state !== "live" || !isMap(answer.object)) return answer.state;
  const { object } = answer;
  const owners = listAt(object, "metadata", "managedFields")
    .filter((entry) => stringAt(entry, "subresource") !== "status")
    .map((entry) => ["manager", "operation", "fieldsV1"].map((field) => valueAt(entry, field) ?? null));
  const metadata = ["labels", "annotations", "deletionTimestamp"].map(
    (field) => valueAt(object, "metadata", field) ?? null,
  );
  const content = new Map(
    [...object].filter(([field]) => !["apiVersion", "kind", "metadata", "status"].includes(field)),
  );
  return hashWithProcessKey(Buffer.from(printJson([content, metadata, owners])));
}
