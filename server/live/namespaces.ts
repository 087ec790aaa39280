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
  /**
   * Returns the namespace problem of an absent object. `isProvided`: whether its apply set creates the namespace.
   */
  findProblem(object: TargetedKey, isProvided: (namespace: string) => boolean): Snapshot["namespaceProblem"];
  /** Reads the objects' namespaces whose cached state is older than `ageMs`. */
  fetch(objects: readonly TargetedKey[], ageMs: number): Promise<void>;
  /** Watches exactly these objects' namespaces, where the cluster permits it. */
  watchOnly(objects: readonly TargetedKey[]): void;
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
  readonly scanWorkspace: () => Promise<void>;
}

/** Namespaces that the API server refuses to delete. */
const undeletableNamespaces: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public"]);
/** Reading a Namespace needs no schema. */
const noKinds = { request: async () => undefined, getClusterKind: () => undefined };

export function createNamespaces(graph: Graph, { live, scanWorkspace, ...options }: NamespacesOptions): Namespaces {
  const reads = createLiveReads(graph, { ...options, kinds: noKinds });

  /** The namespace in which the object would be created; undefined if it needs no check. */
  function findAddress({ target, key }: TargetedKey): Address | undefined {
    const name = live.findAbsentNamespace(target, key);
    if (name === undefined || undeletableNamespaces.has(name)) return undefined;
    const context: ClusterTarget = { kubeconfig: target.kubeconfig, context: target.context, namespace: undefined };
    const namespaceKey: ObjectKey = { apiVersion: "v1", kind: "Namespace", namespace: undefined, name };
    return { id: getTargetedObjectId(context, namespaceKey), target: context, key: namespaceKey };
  }

  const listAddresses = (objects: readonly TargetedKey[]): readonly Address[] => [
    ...new Map(objects.flatMap((object) => findAddress(object) ?? []).map((address) => [address.id, address])).values(),
  ];

  return {
    findProblem(object, isProvided) {
      const address = findAddress(object);
      const problem = address && findNamespaceProblem(reads.answer(address.id));
      return address !== undefined && problem === "missing" && isProvided(address.key.name) ? undefined : problem;
    },
    async fetch(objects, ageMs) {
      const addresses = listAddresses(objects);
      await Promise.all(
        addresses.map((address) => (reads.isDue(address.id, ageMs) ? reads.request(address, false) : reads.inFlight(address.id))),
      );
      if (addresses.some(({ id }) => findNamespaceProblem(reads.answer(id)) === "missing")) await scanWorkspace();
    },
    watchOnly: (objects) => reads.watchOnly(listAddresses(objects)),
    keepOnly: (objects) => reads.keepOnly(new Set(listAddresses(objects).map(({ id }) => id))),
  };
}

function findNamespaceProblem(answer: LiveAnswer | undefined): Snapshot["namespaceProblem"] {
  if (answer?.state === "absent") return "missing";
  if (answer?.state !== "live" || answer.stale !== undefined) return undefined;
  return stringAt(answer.live.object, "status", "phase") === "Terminating" ? "terminating" : undefined;
}
