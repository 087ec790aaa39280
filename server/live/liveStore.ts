/**
 * Looks up live objects in saved files first, then in the cluster cache. Lookups are synchronous; only `fetch` sends
 * requests.
 */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { Cluster, ClusterTarget, Log, ObjectKey } from "../cluster/ports.ts";
import { type Derived, type Graph, isSameJson } from "../common/graph.ts";
import { createLruCache } from "../common/lruCache.ts";
import { getTargetedObjectId, type SessionConfig, type TargetedKey } from "../documents/targets.ts";
import type { Files } from "../files/files.ts";
import type { SavedObject } from "../files/savedObjects.ts";
import { connectOffMessage, untrustedMessage } from "./consent.ts";
import type { Kinds } from "./kinds.ts";
import { addNotSavedNote, decodeSavedObject } from "./liveAnswers.ts";
import { createLiveReads } from "./liveReads.ts";

export interface LiveStore {
  answer(target: ClusterTarget, key: ObjectKey): LiveAnswer;
  /** The namespace in which the object was not found; undefined if it exists, its state is unknown, or it is cluster-scoped. */
  findAbsentNamespace(target: ClusterTarget, key: ObjectKey): string | undefined;
  /**
   * Returns the saved object (not decoded) or the cluster's answer. The result keeps its identity while the answer is unchanged, so it is
   * cheap to compare.
   */
  stored(target: ClusterTarget, key: ObjectKey): StoredAnswer;
  /**
   * Finds the saved objects that contain `text` and satisfy `predicate`. Only keys are returned, because Secret values are not masked yet.
   */
  findSaved(target: ClusterTarget, text: string, predicate: (object: Value) => boolean): readonly ObjectKey[];
  /** When the live object was last known to be current. */
  readAt(target: ClusterTarget, key: ObjectKey): number | undefined;
  /** Whether a cluster read could return newer information. */
  needsRead(target: ClusterTarget, key: ObjectKey, maxAgeMs: number): boolean;
  /** Reads the object from the cluster, unless it is saved in a file. `isUrgent` means that the user is waiting for it. */
  fetch(target: ClusterTarget, key: ObjectKey, isUrgent?: boolean): Promise<void>;
  /** The read in flight, if any. */
  inFlight(target: ClusterTarget, key: ObjectKey): Promise<void> | undefined;
  /** Watches exactly these objects, where the cluster permits it. */
  watchOnly(objects: readonly TargetedKey[]): void;
  /** Call after saved objects were reread from disk. */
  filesChanged(): void;
  /** Evicts all objects except those in `ids` (see `getTargetedObjectId`), and cancels their reads. */
  keepOnly(ids: ReadonlySet<string>): void;
  dispose(): void;
}

export interface LiveStoreOptions {
  readonly files: Files;
  readonly kinds: Kinds;
  readonly loadCluster: (() => Promise<Cluster>) | undefined;
  readonly configured: () => SessionConfig;
  readonly now: () => number;
  readonly clock: () => number;
  readonly log: Log;
}

export type StoredAnswer = SavedObject | LiveAnswer;

/** The number of decoded saved objects to cache. */
const maxDecodedObjects = 64;

export function createLiveStore(graph: Graph, { files, kinds, loadCluster, now, clock, log, configured }: LiveStoreOptions): LiveStore {
  let clusterPromise: Promise<Cluster> | undefined;
  const liveReads = createLiveReads(graph, { cluster: () => (clusterPromise ??= loadCluster?.()), kinds, now, clock, log });
  const diskDependency = graph.external();
  const entriesById = new Map<string, { readonly saved: Derived<SavedObject | undefined>; readonly stored: Derived<StoredAnswer> }>();
  const decodedAnswers = createLruCache<SavedObject, LiveAnswer>(maxDecodedObjects);

  function getEntry(target: ClusterTarget, key: ObjectKey) {
    const id = getTargetedObjectId(target, key);
    const existingEntry = entriesById.get(id);
    if (existingEntry !== undefined) return existingEntry;
    const saved = graph.derived<SavedObject | undefined>(
      () => {
        diskDependency.trackRead();
        // A cluster chosen explicitly in the editor overrides saved objects.
        if (target.insteadOf !== undefined) return undefined;
        return files.findSaved({ ...key, namespace: key.namespace ?? target.namespace });
      },
      (before, after) => before?.version === after?.version,
    );
    const stored = graph.derived<StoredAnswer>(
      () => saved.get() ?? annotateUnsavedAnswer(target, liveReads.answer(id)),
      isSameStoredAnswer,
    );
    entriesById.set(id, { saved, stored });
    return { saved, stored };
  }

  const findSavedObject = (target: ClusterTarget, key: ObjectKey): SavedObject | undefined => getEntry(target, key).saved.get();

  function annotateUnsavedAnswer({ insteadOf }: ClusterTarget, answer: LiveAnswer = findRefusal() ?? { state: "pending" }): LiveAnswer {
    return insteadOf === undefined ? addNotSavedNote(answer, configured().settings) : answer;
  }

  /** Returns why cluster access is not allowed, if it isn't. */
  function findRefusal(): Extract<LiveAnswer, { readonly state: "untrusted" | "off" }> | undefined {
    const { settings, trusted } = configured();
    if (settings["cluster.connect"] === "off") return { state: "off", message: connectOffMessage };
    if (loadCluster === undefined) return { state: "off", message: "no cluster is asked here" };
    if (!trusted) return { state: "untrusted", message: untrustedMessage };
    return undefined;
  }

  /** Whether the object may be read from the cluster: access is allowed, and there is no saved copy, which would take precedence. */
  function mayFetch(target: ClusterTarget, key: ObjectKey): boolean {
    return findSavedObject(target, key) === undefined && findRefusal() === undefined;
  }

  return {
    answer(target, key) {
      const storedAnswer = getEntry(target, key).stored.get();
      if ("state" in storedAnswer) return storedAnswer;
      const answer = decodedAnswers.get(storedAnswer) ?? decodeSavedObject(storedAnswer);
      decodedAnswers.set(storedAnswer, answer);
      return answer;
    },
    stored: (target, key) => getEntry(target, key).stored.get(),
    findSaved(target, text, predicate) {
      diskDependency.trackRead();
      return target.insteadOf === undefined ? files.findSavedMentioning(text).filter(predicate).map(readObjectKey) : [];
    },
    readAt: (target, key) => findSavedObject(target, key)?.readAt ?? liveReads.readAt(getTargetedObjectId(target, key)),
    findAbsentNamespace(target, key) {
      if (findSavedObject(target, key) !== undefined) return undefined;
      const answer = liveReads.answer(getTargetedObjectId(target, key));
      return answer?.state === "absent" && answer.source.from === "cluster" ? answer.source.namespace : undefined;
    },
    needsRead: (target, key, maxAgeMs) => mayFetch(target, key) && liveReads.isDue(getTargetedObjectId(target, key), maxAgeMs),
    async fetch(target, key, isUrgent = false) {
      if (mayFetch(target, key)) await liveReads.request({ id: getTargetedObjectId(target, key), target, key }, isUrgent);
    },
    inFlight: (target, key) => liveReads.inFlight(getTargetedObjectId(target, key)),
    watchOnly(objects) {
      const fetchableObjects = objects.filter(({ target, key }) => mayFetch(target, key));
      liveReads.watchOnly(fetchableObjects.map(({ target, key }) => ({ id: getTargetedObjectId(target, key), target, key })));
    },
    filesChanged: diskDependency.markChanged,
    keepOnly(ids) {
      liveReads.keepOnly(ids);
      for (const id of entriesById.keys()) if (!ids.has(id)) entriesById.delete(id);
    },
    dispose() {
      liveReads.keepOnly(new Set());
      void clusterPromise?.then((client) => client.dispose()).catch(() => undefined);
    },
  };
}

export function readObjectKey(object: Value): ObjectKey {
  const [namespace, name = ""] = ["namespace", "name"].map((key) => stringAt(object, "metadata", key));
  return { apiVersion: stringAt(object, "apiVersion") ?? "", kind: stringAt(object, "kind") ?? "", namespace, name };
}

function isSameStoredAnswer(before: StoredAnswer, after: StoredAnswer): boolean {
  if (before === after) return true;
  if (!("state" in before) || !("state" in after)) return !("state" in before || "state" in after) && before.version === after.version;
  return !("live" in before) && !("live" in after) && isSameJson(before, after);
}
