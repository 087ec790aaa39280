/**
 * Looks up live objects in saved files first, then in the cluster cache. Lookups are synchronous; only `fetch` sends
 * requests.
 */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { Cluster, ClusterTarget, Log, ObjectKey } from "../cluster/ports.ts";
import { type Derived, type Graph, isSameText } from "../common/graph.ts";
import { createLruCache } from "../common/lruCache.ts";
import { getTargetedObjectId, type SessionConfig, type TargetedKey } from "../documents/targets.ts";
import type { Files } from "../files/files.ts";
import type { SavedObject } from "../files/savedObjects.ts";
import { switchedOff, untrusted } from "./consent.ts";
import type { Kinds } from "./kinds.ts";
import { decodeSavedObject, noteNotSaved } from "./liveAnswers.ts";
import { createLiveReads } from "./liveReads.ts";

export interface LiveStore {
  answer(target: ClusterTarget, key: ObjectKey): LiveAnswer;
  /** The namespace in which the object was not found; undefined if it exists, its state is unknown, or it is cluster-scoped. */
  findAbsentNamespace(target: ClusterTarget, key: ObjectKey): string | undefined;
  /** A small token for the answer's source, stable while the answer is unchanged. */
  stored(target: ClusterTarget, key: ObjectKey): StoredAnswer;
  /** The saved objects that contain a text and pass a test. Only keys are returned: the values are not redacted yet. */
  findSaved(target: ClusterTarget, text: string, accepts: (object: Value) => boolean): readonly ObjectKey[];
  /** When the live object was last known to be current. */
  readAt(target: ClusterTarget, key: ObjectKey): number | undefined;
  /** Whether a cluster read could return newer information. */
  needsRead(target: ClusterTarget, key: ObjectKey, olderThan: number): boolean;
  /** Reads the object from the cluster, unless it is saved in a file. `urgent`: the user is waiting for it. */
  fetch(target: ClusterTarget, key: ObjectKey, urgent?: boolean): Promise<void>;
  /** The read in flight, if any. */
  inFlight(target: ClusterTarget, key: ObjectKey): Promise<void> | undefined;
  /** Watches exactly these objects, where the cluster permits it. */
  watchOnly(objects: readonly TargetedKey[]): void;
  /** Call after saved objects were reread from disk. */
  filesChanged(): void;
  /** Forgets all objects but these (see `getTargetedObjectId`), and stops reading them. */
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
const maxDecoded = 64;

export function createLiveStore(graph: Graph, { files, kinds, loadCluster, now, clock, log, configured }: LiveStoreOptions): LiveStore {
  let cluster: Promise<Cluster> | undefined;
  const reads = createLiveReads(graph, { cluster: () => (cluster ??= loadCluster?.()), kinds, now, clock, log });
  const disk = graph.external();
  const objects = new Map<string, { readonly saved: Derived<SavedObject | undefined>; readonly stored: Derived<StoredAnswer> }>();
  const decoded = createLruCache<SavedObject, LiveAnswer>(maxDecoded);

  function getEntry(target: ClusterTarget, key: ObjectKey) {
    const id = getTargetedObjectId(target, key);
    const existing = objects.get(id);
    if (existing !== undefined) return existing;
    const saved = graph.derived<SavedObject | undefined>(
      () => {
        disk.read();
        // A cluster chosen explicitly in the editor overrides saved objects.
        if (target.insteadOf !== undefined) return undefined;
        return files.findSaved({ ...key, namespace: key.namespace ?? target.namespace });
      },
      (before, after) => before?.version === after?.version,
    );
    const stored = graph.derived<StoredAnswer>(() => saved.get() ?? explainUnsaved(target, reads.answer(id)), isSameStored);
    objects.set(id, { saved, stored });
    return { saved, stored };
  }

  const findSavedObject = (target: ClusterTarget, key: ObjectKey): SavedObject | undefined => getEntry(target, key).saved.get();

  function explainUnsaved({ insteadOf }: ClusterTarget, answer: LiveAnswer = findRefusal() ?? { state: "pending" }): LiveAnswer {
    return insteadOf === undefined ? noteNotSaved(answer, configured().settings) : answer;
  }

  /** Returns why cluster access is not allowed, if it isn't. */
  function findRefusal(): Extract<LiveAnswer, { readonly state: "untrusted" | "off" }> | undefined {
    const { settings, trusted } = configured();
    if (settings["cluster.connect"] === "off") return { state: "off", message: switchedOff };
    if (loadCluster === undefined) return { state: "off", message: "no cluster is asked here" };
    if (!trusted) return { state: "untrusted", message: untrusted };
    return undefined;
  }

  /** Saved objects win over the cluster's. */
  function mayFetch(target: ClusterTarget, key: ObjectKey): boolean {
    return findSavedObject(target, key) === undefined && findRefusal() === undefined;
  }

  return {
    answer(target, key) {
      const stored = getEntry(target, key).stored.get();
      if ("state" in stored) return stored;
      const answer = decoded.get(stored) ?? decodeSavedObject(stored);
      decoded.set(stored, answer);
      return answer;
    },
    stored: (target, key) => getEntry(target, key).stored.get(),
    findSaved(target, text, accepts) {
      disk.read();
      return target.insteadOf === undefined ? files.findSavedMentioning(text).filter(accepts).map(readObjectKey) : [];
    },
    readAt: (target, key) => findSavedObject(target, key)?.readAt ?? reads.readAt(getTargetedObjectId(target, key)),
    findAbsentNamespace(target, key) {
      if (findSavedObject(target, key) !== undefined) return undefined;
      const answer = reads.answer(getTargetedObjectId(target, key));
      return answer?.state === "absent" && answer.source.from === "cluster" ? answer.source.namespace : undefined;
    },
    needsRead: (target, key, olderThan) => mayFetch(target, key) && reads.isDue(getTargetedObjectId(target, key), olderThan),
    async fetch(target, key, urgent = false) {
      if (mayFetch(target, key)) await reads.request({ id: getTargetedObjectId(target, key), target, key }, urgent);
    },
    inFlight: (target, key) => reads.inFlight(getTargetedObjectId(target, key)),
    watchOnly(objects) {
      const fetchable = objects.filter(({ target, key }) => mayFetch(target, key));
      reads.watchOnly(fetchable.map(({ target, key }) => ({ id: getTargetedObjectId(target, key), target, key })));
    },
    filesChanged: disk.changed,
    keepOnly(ids) {
      reads.keepOnly(ids);
      for (const id of objects.keys()) if (!ids.has(id)) objects.delete(id);
    },
    dispose() {
      reads.keepOnly(new Set());
      void cluster?.then((client) => client.dispose()).catch(() => undefined);
    },
  };
}

export function readObjectKey(object: Value): ObjectKey {
  const [namespace, name = ""] = ["namespace", "name"].map((key) => stringAt(object, "metadata", key));
  return { apiVersion: stringAt(object, "apiVersion") ?? "", kind: stringAt(object, "kind") ?? "", namespace, name };
}

function isSameStored(before: StoredAnswer, after: StoredAnswer): boolean {
  if (before === after) return true;
  if (!("state" in before) || !("state" in after)) return !("state" in before || "state" in after) && before.version === after.version;
  return !("live" in before) && !("live" in after) && isSameText(before, after);
}
