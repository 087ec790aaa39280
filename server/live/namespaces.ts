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
import { createLiveReads, type ObjectAddress } from "./liveReads.ts";
import type { LiveStore } from "./liveStore.ts";

export interface Namespaces {
  /** Returns the namespace problem of an absent object. `isCreatedByApply` tells whether the same apply set creates the namespace. */
  findProblem(object: TargetedKey, isCreatedByApply: (namespace: string) => boolean): Snapshot["namespaceProblem"];
  /** Reads the objects' namespaces whose cached state is older than `maxAgeMs`. */
  fetch(objects: readonly TargetedKey[], maxAgeMs: number): Promise<void>;
  /** Watches exactly these objects' namespaces, where the cluster permits it. */
  watchOnly(objects: readonly TargetedKey[]): void;
  /** Evicts all cached namespaces except those of these objects. */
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
/** A stub for schema lookups, since reading a Namespace needs no schema. */
const noopKinds = { request: async () => undefined, getClusterKind: () => undefined };

export function createNamespaces(graph: Graph, { live, scanWorkspace, ...options }: NamespacesOptions): Namespaces {
  const namespaceReads = createLiveReads(graph, { ...options, kinds: noopKinds });

  /** The namespace in which the object would be created; undefined if it needs no check. */
  function findNamespaceAddress({ target, key }: TargetedKey): ObjectAddress | undefined {
    const name = live.findAbsentNamespace(target, key);
    if (name === undefined || undeletableNamespaces.has(name)) return undefined;
    const clusterTarget: ClusterTarget = { kubeconfig: target.kubeconfig, context: target.context, namespace: undefined };
    const namespaceKey: ObjectKey = { apiVersion: "v1", kind: "Namespace", namespace: undefined, name };
    return { id: getTargetedObjectId(clusterTarget, namespaceKey), target: clusterTarget, key: namespaceKey };
  }

  const listNamespaceAddresses = (objects: readonly TargetedKey[]): readonly ObjectAddress[] => [
    ...new Map(objects.flatMap((object) => findNamespaceAddress(object) ?? []).map((address) => [address.id, address])).values(),
  ];

  return {
    findProblem(object, isCreatedByApply) {
      const address = findNamespaceAddress(object);
      const problem = address && findNamespaceProblem(namespaceReads.answer(address.id));
      return address !== undefined && problem === "missing" && isCreatedByApply(address.key.name) ? undefined : problem;
    },
    async fetch(objects, maxAgeMs) {
      const addresses = listNamespaceAddresses(objects);
      await Promise.all(
        addresses.map((address) =>
          namespaceReads.isDue(address.id, maxAgeMs) ? namespaceReads.request(address, false) : namespaceReads.inFlight(address.id),
        ),
      );
      if (addresses.some(({ id }) => findNamespaceProblem(namespaceReads.answer(id)) === "missing")) await scanWorkspace();
    },
    watchOnly: (objects) => namespaceReads.watchOnly(listNamespaceAddresses(objects)),
    keepOnly: (objects) => namespaceReads.keepOnly(new Set(listNamespaceAddresses(objects).map(({ id }) => id))),
  };
}

function findNamespaceProblem(answer: LiveAnswer | undefined): Snapshot["namespaceProblem"] {
  if (answer?.state === "absent") return "missing";
  if (answer?.state !== "live" || answer.stale !== undefined) return undefined;
  return stringAt(answer.live.object, "status", "phase") === "Terminating" ? "terminating" : undefined;
}
