/** Looks up live objects in saved files first, then in the cluster cache. Lookups are synchronous; only `ask` sends requests. */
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
  absentFrom(target: ClusterTarget, key: ObjectKey): string | undefined;
  /** A small token for the answer's source, stable while the answer is unchanged. */
  known(target: ClusterTarget, key: ObjectKey): StoredAnswer;
  /** The saved objects that contain a text and pass a test. Only keys are returned: the values are not redacted yet. */
  findSaved(target: ClusterTarget, text: string, accepts: (object: Value) => boolean): readonly ObjectKey[];
  /** When the live object was last known to be current. */
  readAt(target: ClusterTarget, key: ObjectKey): number | undefined;
  /** Whether a cluster read could return newer information. */
  wants(target: ClusterTarget, key: ObjectKey, olderThan: number): boolean;
  /** Reads the object from the cluster, unless it is saved in a file. `urgent`: the user is waiting for it. */
  ask(target: ClusterTarget, key: ObjectKey, urgent?: boolean): Promise<void>;
  /** The read in flight, if any. */
  flight(target: ClusterTarget, key: ObjectKey): Promise<void> | undefined;
  /** Watches exactly these objects, where the cluster permits it. */
  keepFresh(objects: readonly TargetedKey[]): void;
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
  const disk = graph.elsewhere();
  const objects = new Map<string, { readonly saved: Derived<SavedObject | undefined>; readonly known: Derived<StoredAnswer> }>();
  const decoded = createLruCache<SavedObject, LiveAnswer>(maxDecoded);

  function objectOf(target: ClusterTarget, key: ObjectKey) {
    const id = getTargetedObjectId(target, key);
    const made = objects.get(id);
    if (made !== undefined) return made;
    const saved = graph.derived<SavedObject | undefined>(
      () => {
        disk.read();
        // A cluster chosen explicitly in the editor overrides saved objects.
        if (target.insteadOf !== undefined) return undefined;
        return files.saved({ ...key, namespace: key.namespace ?? target.namespace });
      },
      (before, after) => before?.version === after?.version,
    );
    const known = graph.derived<StoredAnswer>(() => saved.get() ?? unsaved(target, reads.answer(id)), isSameKnown);
    objects.set(id, { saved, known });
    return { saved, known };
  }

  const savedOf = (target: ClusterTarget, key: ObjectKey): SavedObject | undefined => objectOf(target, key).saved.get();

  function unsaved({ insteadOf }: ClusterTarget, answer: LiveAnswer = refusal() ?? { state: "pending" }): LiveAnswer {
    return insteadOf === undefined ? noteNotSaved(answer, configured().settings) : answer;
  }

  /** Returns why cluster access is not allowed, if it isn't. */
  function refusal(): Extract<LiveAnswer, { readonly state: "untrusted" | "off" }> | undefined {
    const { settings, trusted } = configured();
    if (settings["cluster.connect"] === "off") return { state: "off", message: switchedOff };
    if (loadCluster === undefined) return { state: "off", message: "no cluster is asked here" };
    if (!trusted) return { state: "untrusted", message: untrusted };
    return undefined;
  }

  /** Saved objects win over the cluster's. */
  function mayAsk(target: ClusterTarget, key: ObjectKey): boolean {
    return savedOf(target, key) === undefined && refusal() === undefined;
  }

  return {
    answer(target, key) {
      const known = objectOf(target, key).known.get();
      if ("state" in known) return known;
      const answer = decoded.get(known) ?? decodeSavedObject(known);
      decoded.set(known, answer);
      return answer;
    },
    known: (target, key) => objectOf(target, key).known.get(),
    findSaved(target, text, accepts) {
      disk.read();
      return target.insteadOf === undefined ? files.savedMentioning(text).filter(accepts).map(readObjectKey) : [];
    },
    readAt: (target, key) => savedOf(target, key)?.readAt ?? reads.readAt(getTargetedObjectId(target, key)),
    absentFrom(target, key) {
      if (savedOf(target, key) !== undefined) return undefined;
      const answer = reads.answer(getTargetedObjectId(target, key));
      return answer?.state === "absent" && answer.source.from === "cluster" ? answer.source.namespace : undefined;
    },
    wants: (target, key, olderThan) => mayAsk(target, key) && reads.isDue(getTargetedObjectId(target, key), olderThan),
    async ask(target, key, urgent = false) {
      if (mayAsk(target, key)) await reads.ask({ id: getTargetedObjectId(target, key), target, key }, urgent);
    },
    flight: (target, key) => reads.flight(getTargetedObjectId(target, key)),
    keepFresh(objects) {
      const asked = objects.filter(({ target, key }) => mayAsk(target, key));
      reads.keepFresh(asked.map(({ target, key }) => ({ id: getTargetedObjectId(target, key), target, key })));
    },
    filesChanged: disk.changed,
    keepOnly(ids) {
      reads.keepOnly(ids);
      for (const id of objects.keys()) if (!ids.has(id)) objects.delete(id);
    },
    dispose() {
      reads.keepOnly(new Set());
      void cluster?.then((room) => room.dispose()).catch(() => undefined);
    },
  };
}

export function readObjectKey(object: Value): ObjectKey {
  const [namespace, name = ""] = ["namespace", "name"].map((key) => stringAt(object, "metadata", key));
  return { apiVersion: stringAt(object, "apiVersion") ?? "", kind: stringAt(object, "kind") ?? "", namespace, name };
}

function isSameKnown(before: StoredAnswer, after: StoredAnswer): boolean {
  if (before === after) return true;
  if (!("state" in before) || !("state" in after)) return !("state" in before || "state" in after) && before.version === after.version;
  return !("live" in before) && !("live" in after) && isSameText(before, after);
}
