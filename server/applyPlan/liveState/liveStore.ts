/**
 * Looks up live objects in saved files first, then in the cluster cache. Lookups are synchronous; only `fetch` sends
 * requests.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { type Derived, isSameJson } from "../../io/caching/graph.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { Cluster, ClusterTarget, ObjectKey } from "../../io/cluster/ports.ts";
import type { SavedLiveObject } from "../../io/files/public.ts";
import { type ClusterObjectId, getClusterObjectId } from "../openFiles/targets.ts";
import { connectOffMessage, untrustedMessage } from "./consent.ts";
import type { SessionEnvironment } from "./environment.ts";
import type { KindSchemaResolver } from "./kinds.ts";
import { addNoSavedObjectNote, decodeSavedObject } from "./liveAnswers.ts";
import { createLiveObjectCache, type LiveObjectCache } from "./liveReads.ts";

/** An object that is saved in a file is never fetched or watched. */
export interface LiveObjectStore extends LiveObjectCache {
  answer(target: ClusterTarget, key: ObjectKey): LiveLookupResult;
  /**
   * The namespace in which the object was not found; undefined if it exists, its state is unknown, or it is
   * cluster-scoped.
   */
  findNamespaceOfAbsentObject(target: ClusterTarget, key: ObjectKey): string | undefined;
  /**
   * Returns the saved object (not decoded) or the cluster's answer. The result keeps its identity while the answer is
   * unchanged, so it is cheap to compare.
   */
  stored(target: ClusterTarget, key: ObjectKey): SavedObjectOrLiveAnswer;
  /**
   * Finds the saved objects that contain `text` and satisfy `predicate`. Only keys are returned, because Secret values
   * are not masked yet.
   */
  findSavedObjectKeys(target: ClusterTarget, text: string, predicate: (object: Value) => boolean): readonly ObjectKey[];
  /** Lists the saved objects of a kind that holds no Secret values. */
  listSavedObjects(
    target: ClusterTarget,
    kind: "ResourceQuota" | "LimitRange" | "PersistentVolumeClaim",
  ): readonly Value[];
  /** The schema that the cluster serves for the object's kind; undefined until it has arrived. */
  findServedType(target: ClusterTarget, key: ObjectKey): SchemaType | undefined;
  /** Call after saved objects were reread from disk. */
  onSavedObjectsChanged(): void;
  dispose(): void;
}

export type SavedObjectOrLiveAnswer = SavedLiveObject | LiveLookupResult;

/** The number of decoded saved objects to cache. */
const maxDecodedObjects = 64;

export function createLiveObjectStore(environment: SessionEnvironment, kinds: KindSchemaResolver): LiveObjectStore {
  const { graph, files, config, clusters } = environment;
  let clusterPromise: Promise<Cluster> | undefined;
  const liveReads = createLiveObjectCache(environment, () => (clusterPromise ??= clusters.loadClient?.()), kinds);
  const diskDependency = graph.createExternalInput();
  const entriesById = new Map<
    ClusterObjectId,
    { saved: Derived<SavedLiveObject | undefined>; stored: Derived<SavedObjectOrLiveAnswer> }
  >();
  const savedObjectsByKind = new Map<string, Derived<readonly Value[]>>();
  const decodedAnswers = new LRUCache<SavedLiveObject, LiveLookupResult>({ max: maxDecodedObjects });

  const getEntry = (target: ClusterTarget, key: ObjectKey) =>
    getOrCompute(entriesById, getClusterObjectId(target, key), () => createEntry(target, key));

  function createEntry(target: ClusterTarget, key: ObjectKey) {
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
      () => saved.get() ?? noteMissingSavedObject(target, liveReads.answer(target, key)),
      isSameStoredAnswer,
    );
    return { saved, stored };
  }

  const findSavedObject = (target: ClusterTarget, key: ObjectKey): SavedLiveObject | undefined =>
    getEntry(target, key).saved.get();

  function noteMissingSavedObject(
    { insteadOf }: ClusterTarget,
    answer: LiveLookupResult = findClusterAccessRefusal() ?? { state: "pending" },
  ): LiveLookupResult {
    return insteadOf === undefined ? addNoSavedObjectNote(answer, config.get().settings) : answer;
  }

  /** Returns why cluster access is not allowed, if it isn't. */
  function findClusterAccessRefusal(): Extract<LiveLookupResult, { readonly state: "untrusted" | "off" }> | undefined {
    const { settings, trusted } = config.get();
    if (settings["cluster.connect"] === "off") return { state: "off", message: connectOffMessage };
    if (clusters.loadClient === undefined) return { state: "off", message: "no cluster is asked here" };
    if (!trusted) return { state: "untrusted", message: untrustedMessage };
    return undefined;
  }

  /**
   * Whether the object may be read from the cluster: access is allowed, and there is no saved copy, which would take
   * precedence.
   */
  function mayFetch(target: ClusterTarget, key: ObjectKey): boolean {
    return findSavedObject(target, key) === undefined && findClusterAccessRefusal() === undefined;
  }

  return {
    answer(target, key) {
      const storedAnswer = getEntry(target, key).stored.get();
      return "state" in storedAnswer
        ? storedAnswer
        : getOrCompute(decodedAnswers, storedAnswer, () => decodeSavedObject(storedAnswer));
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
      return target.insteadOf === undefined
        ? getOrCompute(savedObjectsByKind, kind, () => graph.derived(list)).get()
        : [];
    },
    readAt: (target, key) => findSavedObject(target, key)?.readAt ?? liveReads.readAt(target, key),
    findNamespaceOfAbsentObject(target, key) {
      if (findSavedObject(target, key) !== undefined) return undefined;
      const answer = liveReads.answer(target, key);
      return answer?.state === "absent" && answer.source.from === "cluster" ? answer.source.namespace : undefined;
    },
    needsRead: (target, key, maxAgeMs) => mayFetch(target, key) && liveReads.needsRead(target, key, maxAgeMs),
    async fetch(target, key, isUrgent) {
      if (mayFetch(target, key)) await liveReads.fetch(target, key, isUrgent);
    },
    getPendingRead: liveReads.getPendingRead,
    watchOnly: (objects) => liveReads.watchOnly(objects.filter(({ target, key }) => mayFetch(target, key))),
    findServedType(target, { apiVersion, kind }) {
      const { type, schemaSource } = kinds.getKindInfo(target, apiVersion, kind);
      return schemaSource === "server" ? type : undefined;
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

function isSameStoredAnswer(before: SavedObjectOrLiveAnswer, after: SavedObjectOrLiveAnswer): boolean {
  if (before === after) return true;
  if (!("state" in before) || !("state" in after))
    return !("state" in before || "state" in after) && before.version === after.version;
  return !("live" in before) && !("live" in after) && isSameJson(before, after);
}
