/**
 * Looks up live objects in saved files first, then in the cluster cache. Lookups are synchronous; only `fetch` sends
 * requests.
 */

import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { LiveLookupResult } from "../../shared/ownership/snapshot.ts";
import type { Cluster, ClusterTarget, Log, ObjectKey } from "../cluster/ports.ts";
import { type Derived, type IncrementalGraph, isSameJson } from "../common/graph.ts";
import { createLruCache } from "../common/lruCache.ts";
import { getOrCompute } from "../common/maps.ts";
import { type ClusterObjectKey, getClusterObjectId, type SessionConfig } from "../documents/targets.ts";
import type { WorkspaceFiles } from "../files/files.ts";
import type { SavedLiveObject } from "../files/savedObjects.ts";
import { connectOffMessage, untrustedMessage } from "./consent.ts";
import type { KindSchemaResolver } from "./kinds.ts";
import { addNoSavedObjectNote, decodeSavedObject } from "./liveAnswers.ts";
import { createLiveObjectCache } from "./liveReads.ts";

export interface LiveObjectStore {
  answer(target: ClusterTarget, key: ObjectKey): LiveLookupResult;
  /** The namespace in which the object was not found; undefined if it exists, its state is unknown, or it is cluster-scoped. */
  findNamespaceOfAbsentObject(target: ClusterTarget, key: ObjectKey): string | undefined;
  /**
   * Returns the saved object (not decoded) or the cluster's answer. The result keeps its identity while the answer is unchanged, so it is
   * cheap to compare.
   */
  stored(target: ClusterTarget, key: ObjectKey): SavedObjectOrLiveAnswer;
  /**
   * Finds the saved objects that contain `text` and satisfy `predicate`. Only keys are returned, because Secret values are not masked yet.
   */
  findSavedObjectKeys(target: ClusterTarget, text: string, predicate: (object: Value) => boolean): readonly ObjectKey[];
  /** Lists the saved objects of a kind that holds no Secret values. */
  listSavedObjects(target: ClusterTarget, kind: "ResourceQuota" | "LimitRange"): readonly Value[];
  /** When the live object was last known to be current. */
  readAt(target: ClusterTarget, key: ObjectKey): number | undefined;
  /** Whether a cluster read could return newer information. */
  needsRead(target: ClusterTarget, key: ObjectKey, maxAgeMs: number): boolean;
  /** Reads the object from the cluster, unless it is saved in a file. `isUrgent` means that the user is waiting for it. */
  fetch(target: ClusterTarget, key: ObjectKey, isUrgent?: boolean): Promise<void>;
  /** The read in flight, if any. */
  getPendingRead(target: ClusterTarget, key: ObjectKey): Promise<void> | undefined;
  /** Watches exactly these objects, where the cluster permits it. */
  watchOnly(objects: readonly ClusterObjectKey[]): void;
  /** Call after saved objects were reread from disk. */
  onSavedObjectsChanged(): void;
  /** Evicts all objects except those in `ids` (see `getClusterObjectId`), and cancels their reads. */
  evictAllExcept(ids: ReadonlySet<string>): void;
  dispose(): void;
}

export interface LiveObjectStoreOptions {
  readonly files: WorkspaceFiles;
  readonly kinds: KindSchemaResolver;
  readonly loadCluster: (() => Promise<Cluster>) | undefined;
  readonly getSessionConfig: () => SessionConfig;
  readonly now: () => number;
  readonly clock: () => number;
  readonly log: Log;
}

export type SavedObjectOrLiveAnswer = SavedLiveObject | LiveLookupResult;

/** The number of decoded saved objects to cache. */
const maxDecodedObjects = 64;

export function createLiveObjectStore(
  graph: IncrementalGraph,
  { files, kinds, loadCluster, now, clock, log, getSessionConfig }: LiveObjectStoreOptions,
): LiveObjectStore {
  let clusterPromise: Promise<Cluster> | undefined;
  const liveReads = createLiveObjectCache(graph, { cluster: () => (clusterPromise ??= loadCluster?.()), kinds, now, clock, log });
  const diskDependency = graph.createExternalInput();
  const entriesById = new Map<
    string,
    { readonly saved: Derived<SavedLiveObject | undefined>; readonly stored: Derived<SavedObjectOrLiveAnswer> }
  >();
  const savedObjectsByKind = new Map<string, Derived<readonly Value[]>>();
  const decodedAnswers = createLruCache<SavedLiveObject, LiveLookupResult>(maxDecodedObjects);

  function getEntry(target: ClusterTarget, key: ObjectKey) {
    const id = getClusterObjectId(target, key);
    const existingEntry = entriesById.get(id);
    if (existingEntry !== undefined) return existingEntry;
    const saved = graph.derived<SavedLiveObject | undefined>(
      () => {
        diskDependency.trackRead();
        // A cluster chosen explicitly in the editor overrides saved objects.
        if (target.insteadOf !== undefined) return undefined;
        return files.findSavedLiveObject({ ...key, namespace: key.namespace ?? target.namespace });
      },
      (before, after) => before?.version === after?.version,
    );
    const stored = graph.derived<SavedObjectOrLiveAnswer>(
      () => saved.get() ?? noteMissingSavedObject(target, liveReads.answer(id)),
      isSameStoredAnswer,
    );
    entriesById.set(id, { saved, stored });
    return { saved, stored };
  }

  const findSavedObject = (target: ClusterTarget, key: ObjectKey): SavedLiveObject | undefined => getEntry(target, key).saved.get();

  function noteMissingSavedObject(
    { insteadOf }: ClusterTarget,
    answer: LiveLookupResult = findClusterAccessRefusal() ?? { state: "pending" },
  ): LiveLookupResult {
    return insteadOf === undefined ? addNoSavedObjectNote(answer, getSessionConfig().settings) : answer;
  }

  /** Returns why cluster access is not allowed, if it isn't. */
  function findClusterAccessRefusal(): Extract<LiveLookupResult, { readonly state: "untrusted" | "off" }> | undefined {
    const { settings, trusted } = getSessionConfig();
    if (settings["cluster.connect"] === "off") return { state: "off", message: connectOffMessage };
    if (loadCluster === undefined) return { state: "off", message: "no cluster is asked here" };
    if (!trusted) return { state: "untrusted", message: untrustedMessage };
    return undefined;
  }

  /** Whether the object may be read from the cluster: access is allowed, and there is no saved copy, which would take precedence. */
  function mayFetch(target: ClusterTarget, key: ObjectKey): boolean {
    return findSavedObject(target, key) === undefined && findClusterAccessRefusal() === undefined;
  }

  return {
    answer(target, key) {
      const storedAnswer = getEntry(target, key).stored.get();
      return "state" in storedAnswer ? storedAnswer : getOrCompute(decodedAnswers, storedAnswer, () => decodeSavedObject(storedAnswer));
    },
    stored: (target, key) => getEntry(target, key).stored.get(),
    findSavedObjectKeys(target, text, predicate) {
      diskDependency.trackRead();
      return target.insteadOf === undefined ? files.findSavedMentioning(text).filter(predicate).map(readObjectKey) : [];
    },
    listSavedObjects(target, kind) {
      const list = (): readonly Value[] => {
        diskDependency.trackRead();
        return files.findSavedMentioning(kind).filter((object) => stringAt(object, "kind") === kind);
      };
      return target.insteadOf === undefined ? getOrCompute(savedObjectsByKind, kind, () => graph.derived(list)).get() : [];
    },
    readAt: (target, key) => findSavedObject(target, key)?.readAt ?? liveReads.readAt(getClusterObjectId(target, key)),
    findNamespaceOfAbsentObject(target, key) {
      if (findSavedObject(target, key) !== undefined) return undefined;
      const answer = liveReads.answer(getClusterObjectId(target, key));
      return answer?.state === "absent" && answer.source.from === "cluster" ? answer.source.namespace : undefined;
    },
    needsRead: (target, key, maxAgeMs) => mayFetch(target, key) && liveReads.needsRead(getClusterObjectId(target, key), maxAgeMs),
    async fetch(target, key, isUrgent = false) {
      if (mayFetch(target, key)) await liveReads.request({ id: getClusterObjectId(target, key), target, key }, isUrgent);
    },
    getPendingRead: (target, key) => liveReads.getPendingRead(getClusterObjectId(target, key)),
    watchOnly(objects) {
      const fetchableObjects = objects.filter(({ target, key }) => mayFetch(target, key));
      liveReads.watchOnly(fetchableObjects.map(({ target, key }) => ({ id: getClusterObjectId(target, key), target, key })));
    },
    onSavedObjectsChanged: diskDependency.markChanged,
    evictAllExcept(ids) {
      liveReads.evictAllExcept(ids);
      for (const id of entriesById.keys()) if (!ids.has(id)) entriesById.delete(id);
    },
    dispose() {
      liveReads.evictAllExcept(new Set());
      void clusterPromise?.then((client) => client.dispose()).catch(() => undefined);
    },
  };
}

export function readObjectKey(object: Value): ObjectKey {
  const [namespace, name = ""] = ["namespace", "name"].map((key) => stringAt(object, "metadata", key));
  return { apiVersion: stringAt(object, "apiVersion") ?? "", kind: stringAt(object, "kind") ?? "", namespace, name };
}

function isSameStoredAnswer(before: SavedObjectOrLiveAnswer, after: SavedObjectOrLiveAnswer): boolean {
  if (before === after) return true;
  if (!("state" in before) || !("state" in after)) return !("state" in before || "state" in after) && before.version === after.version;
  return !("live" in before) && !("live" in after) && isSameJson(before, after);
}
