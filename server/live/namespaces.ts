/**
 * Detects a missing or terminating namespace that would block creating an object. Only checked for absent objects, since a live
 * object proves that its namespace exists. The same reads give the labels of a namespace in which pods start.
 * Invariants: one read per namespace and context, refreshed like live objects; a forbidden or failed read produces no finding.
 */
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, type LiveLookupResult, type Snapshot } from "../../shared/ownership/snapshot.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import type { IncrementalGraph } from "../common/graph.ts";
import { type ClusterObjectKey, getClusterObjectId } from "../documents/targets.ts";
import { createLiveObjectCache, type LiveObjectAddress, type LiveObjectCacheOptions } from "./liveReads.ts";
import type { LiveObjectStore } from "./liveStore.ts";

export interface NamespaceChecker {
  /** Returns the namespace problem of an absent object. `isCreatedByApply` tells whether the same apply set creates the namespace. */
  findProblem(object: ClusterObjectKey, isCreatedByApply: (namespace: string) => boolean): Snapshot["namespaceProblem"];
  /** Reads the objects' namespaces whose cached state is older than `maxAgeMs`. */
  fetch(objects: readonly ClusterObjectKey[], maxAgeMs: number): Promise<void>;
  findByName(target: ClusterTarget, name: string): Value | undefined;
  fetchByName(target: ClusterTarget, name: string, maxAgeMs: number): Promise<void>;
  /** Watches exactly these objects' namespaces, where the cluster permits it. */
  watchOnly(objects: readonly ClusterObjectKey[]): void;
  /** Evicts all cached namespaces except those of these objects. */
  evictAllExcept(objects: readonly ClusterObjectKey[]): void;
}

export interface NamespaceCheckerOptions extends Omit<LiveObjectCacheOptions, "kinds"> {
  readonly live: LiveObjectStore;
  /** Searches the workspace for Namespaces, once. */
  readonly scanWorkspace: () => Promise<void>;
}

/** Namespaces that the API server refuses to delete. */
const undeletableNamespaces: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public"]);
/** A stub for schema lookups, since reading a Namespace needs no schema. */
const noopSchemaResolver = { request: async () => undefined, getClusterKind: () => undefined };

export function createNamespaceChecker(
  graph: IncrementalGraph,
  { live, scanWorkspace, ...options }: NamespaceCheckerOptions,
): NamespaceChecker {
  const namespaceReads = createLiveObjectCache(graph, { ...options, kinds: noopSchemaResolver });
  const idsReadByName = new Set<string>();

  /** The namespace in which the object would be created; undefined if it needs no check. */
  function findNamespaceAddress({ target, key }: ClusterObjectKey): LiveObjectAddress | undefined {
    const name = live.findNamespaceOfAbsentObject(target, key);
    return name === undefined || undeletableNamespaces.has(name) ? undefined : toAddress(target, name);
  }

  const read = async (address: LiveObjectAddress, maxAgeMs: number): Promise<void> =>
    namespaceReads.needsRead(address.id, maxAgeMs) ? namespaceReads.request(address, false) : namespaceReads.getPendingRead(address.id);

  function toAddress(target: ClusterTarget, name: string): LiveObjectAddress {
    const clusterTarget: ClusterTarget = { kubeconfig: target.kubeconfig, context: target.context, namespace: undefined };
    const namespaceKey: ObjectKey = { apiVersion: "v1", kind: "Namespace", namespace: undefined, name };
    return { id: getClusterObjectId(clusterTarget, namespaceKey), target: clusterTarget, key: namespaceKey };
  }

  const listNamespaceAddresses = (objects: readonly ClusterObjectKey[]): readonly LiveObjectAddress[] => [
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
      await Promise.all(addresses.map((address) => read(address, maxAgeMs)));
      if (addresses.some(({ id }) => findNamespaceProblem(namespaceReads.answer(id)) === "missing")) await scanWorkspace();
    },
    findByName: (target, name) => getUpToDateLiveObject(namespaceReads.answer(toAddress(target, name).id) ?? { state: "pending" }),
    fetchByName(target, name, maxAgeMs) {
      const address = toAddress(target, name);
      idsReadByName.add(address.id);
      return read(address, maxAgeMs);
    },
    watchOnly: (objects) => namespaceReads.watchOnly(listNamespaceAddresses(objects)),
    evictAllExcept(objects) {
      if (objects.length === 0) idsReadByName.clear();
      namespaceReads.evictAllExcept(new Set([...idsReadByName, ...listNamespaceAddresses(objects).map(({ id }) => id)]));
    },
  };
}

function findNamespaceProblem(answer: LiveLookupResult | undefined): Snapshot["namespaceProblem"] {
  if (answer?.state === "absent") return "missing";
  if (answer?.state !== "live" || answer.stale !== undefined) return undefined;
  return stringAt(answer.live.object, "status", "phase") === "Terminating" ? "terminating" : undefined;
}
