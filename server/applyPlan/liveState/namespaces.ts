/**
 * Detects a missing or terminating namespace that would block creating an object. Only checked for absent objects,
 * since a live object proves that its namespace exists. The same reads give the labels of a namespace in which pods
 * start.
 * Invariants: one read per namespace and context, refreshed like live objects; a forbidden or failed read produces no
 * finding.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import {
  getUpToDateLiveObject,
  type LiveLookupResult,
  type Snapshot,
} from "../../../shared/ownership/model/snapshot.ts";
import type { ClusterTarget } from "../../io/cluster/ports.ts";
import {
  type ClusterObjectId,
  type ClusterObjectKey,
  getClusterObjectId,
  getNamespaceKey,
  withoutNamespace,
} from "../openFiles/targets.ts";
import type { SessionEnvironment } from "./environment.ts";
import { createLiveObjectCache } from "./liveReads.ts";
import type { LiveObjectStore } from "./liveStore.ts";

export interface NamespaceChecker {
  /**
   * Returns the namespace problem of an absent object. `isCreatedByApply` tells whether the same apply set creates the
   * namespace.
   */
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

/** Namespaces that the API server refuses to delete. */
const undeletableNamespaces: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public"]);
/** A stub for schema lookups, since reading a Namespace needs no schema. */
const noopSchemaResolver = { request: async () => undefined, getClusterKind: () => undefined };

/** `scanWorkspace` searches the workspace for Namespaces, once. */
export function createNamespaceChecker(
  environment: SessionEnvironment,
  live: LiveObjectStore,
  scanWorkspace: () => Promise<void>,
): NamespaceChecker {
  const reads = createLiveObjectCache(environment, environment.clusters.loadAllowed, noopSchemaResolver);
  const idsReadByName = new Set<ClusterObjectId>();
  const getId = ({ target, key }: ClusterObjectKey): ClusterObjectId => getClusterObjectId(target, key);
  const getAnswer = ({ target, key }: ClusterObjectKey): LiveLookupResult =>
    reads.answer(target, key) ?? { state: "pending" };
  const read = async ({ target, key }: ClusterObjectKey, maxAgeMs: number): Promise<void> =>
    reads.needsRead(target, key, maxAgeMs) ? reads.fetch(target, key) : reads.getPendingRead(target, key);

  /**
   * Lists the namespaces to check: those in which the absent objects would be created, except the namespaces that
   * always exist.
   */
  function listNamespaces(objects: readonly ClusterObjectKey[]): readonly ClusterObjectKey[] {
    return objects.flatMap(({ target, key }) => {
      const name = live.findNamespaceOfAbsentObject(target, key);
      return name === undefined || undeletableNamespaces.has(name) ? [] : toNamespaceKey(target, name);
    });
  }

  return {
    findProblem(object, isCreatedByApply) {
      const [namespace] = listNamespaces([object]);
      const problem = namespace && findNamespaceProblem(getAnswer(namespace));
      return namespace !== undefined && problem === "missing" && isCreatedByApply(namespace.key.name)
        ? undefined
        : problem;
    },
    async fetch(objects, maxAgeMs) {
      const namespaces = listNamespaces(objects);
      await Promise.all(namespaces.map((namespace) => read(namespace, maxAgeMs)));
      if (namespaces.some((namespace) => getAnswer(namespace).state === "absent")) await scanWorkspace();
    },
    findByName: (target, name) => getUpToDateLiveObject(getAnswer(toNamespaceKey(target, name))),
    fetchByName(target, name, maxAgeMs) {
      const namespace = toNamespaceKey(target, name);
      idsReadByName.add(getId(namespace));
      return read(namespace, maxAgeMs);
    },
    watchOnly: (objects) => reads.watchOnly(listNamespaces(objects)),
    evictAllExcept(objects) {
      if (objects.length === 0) idsReadByName.clear();
      reads.evictAllExcept(new Set([...idsReadByName, ...listNamespaces(objects).map(getId)]));
    },
  };
}

function toNamespaceKey(target: ClusterTarget, name: string): ClusterObjectKey {
  return { target: withoutNamespace(target), key: getNamespaceKey(name) };
}

function findNamespaceProblem(answer: LiveLookupResult): Snapshot["namespaceProblem"] {
  if (answer.state === "absent") return "missing";
  if (answer.state !== "live" || answer.stale !== undefined) return undefined;
  return stringAt(answer.live.object, "status", "phase") === "Terminating" ? "terminating" : undefined;
}
