/**
 * Detects a missing or terminating namespace that would block creating an object. Only checked for absent objects, since a live
 * object proves that its namespace exists.
 * Invariants: one read per namespace and context, refreshed like live objects; a forbidden or failed read produces no finding.
 */
import { stringAt } from "../../shared/fieldpath/value.ts";
import type { LiveAnswer, Snapshot } from "../../shared/ownership/snapshot.ts";
import type { Cluster, ClusterTarget, Log, ObjectKey } from "../cluster/ports.ts";
import type { Graph } from "../common/graph.ts";
import { getTargetedObjectId, type TargetedKey } from "../documents/targets.ts";
import { type Address, createLiveReads } from "./liveReads.ts";
import type { LiveStore } from "./liveStore.ts";

export interface Namespaces {
  /** Returns the namespace problem of an absent object. `isBrought`: whether its apply set creates the namespace. */
  trouble(object: TargetedKey, isBrought: (namespace: string) => boolean): Snapshot["namespaceTrouble"];
  /** Reads the objects' namespaces whose cached state is older than `ageMs`. */
  ask(objects: readonly TargetedKey[], ageMs: number): Promise<void>;
  /** Watches exactly these objects' namespaces, where the cluster permits it. */
  keepFresh(objects: readonly TargetedKey[]): void;
  /** Evicts the namespaces of all other objects. */
  keepOnly(objects: readonly TargetedKey[]): void;
}

export interface NamespacesOptions {
  readonly live: LiveStore;
  readonly cluster: () => Promise<Cluster> | undefined;
  readonly now: () => number;
  readonly clock: () => number;
  readonly log: Log;
  /** Searches the workspace for Namespaces, once. */
  readonly searched: () => Promise<void>;
}

/** Namespaces that the API server refuses to delete. */
const immortal: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public"]);
/** Reading a Namespace needs no schema. */
const noKinds = { learn: async () => undefined, described: () => undefined };

export function createNamespaces(graph: Graph, { live, searched, ...options }: NamespacesOptions): Namespaces {
  const reads = createLiveReads(graph, { ...options, kinds: noKinds });

  /** The namespace in which the object would be created; undefined if it needs no check. */
  function addressOf({ target, key }: TargetedKey): Address | undefined {
    const name = live.absentFrom(target, key);
    if (name === undefined || immortal.has(name)) return undefined;
    const context: ClusterTarget = { kubeconfig: target.kubeconfig, context: target.context, namespace: undefined };
    const own: ObjectKey = { apiVersion: "v1", kind: "Namespace", namespace: undefined, name };
    return { id: getTargetedObjectId(context, own), target: context, key: own };
  }

  const addressesOf = (objects: readonly TargetedKey[]): readonly Address[] => [
    ...new Map(objects.flatMap((object) => addressOf(object) ?? []).map((address) => [address.id, address])).values(),
  ];

  return {
    trouble(object, isBrought) {
      const address = addressOf(object);
      const trouble = address && findNamespaceProblem(reads.answer(address.id));
      return address !== undefined && trouble === "missing" && isBrought(address.key.name) ? undefined : trouble;
    },
    async ask(objects, ageMs) {
      const addresses = addressesOf(objects);
      await Promise.all(
        addresses.map((address) => (reads.isDue(address.id, ageMs) ? reads.ask(address, false) : reads.flight(address.id))),
      );
      if (addresses.some(({ id }) => findNamespaceProblem(reads.answer(id)) === "missing")) await searched();
    },
    keepFresh: (objects) => reads.keepFresh(addressesOf(objects)),
    keepOnly: (objects) => reads.keepOnly(new Set(addressesOf(objects).map(({ id }) => id))),
  };
}

function findNamespaceProblem(answer: LiveAnswer | undefined): Snapshot["namespaceTrouble"] {
  if (answer?.state === "absent") return "missing";
  if (answer?.state !== "live" || answer.stale !== undefined) return undefined;
  return stringAt(answer.live.object, "status", "phase") === "Terminating" ? "terminating" : undefined;
}
