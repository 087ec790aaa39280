/**
 * Reads the ResourceQuotas, LimitRanges and PVCs of a namespace, the objects of a CRD, and the server's version. The
 * caller decides whether a failed read is a gap. A forbidden list is not repeated.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { listCrdVersions } from "../../../shared/ownership/refusals/crdMerging.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { createDeadline } from "../../io/async/public.ts";
import { isSameJson } from "../../io/caching/graph.ts";
import type { ClusterTarget, ListableCustomResource, ListFailure, ObjectList } from "../../io/cluster/ports.ts";
import { getTargetId } from "../openFiles/targets.ts";
import type { SessionEnvironment } from "./environment.ts";

export interface ResourcePolicyStore {
  /** Undefined unless the list was read. */
  get(target: ClusterTarget, namespace: string, kind: ListedKind): readonly Value[] | undefined;
  /** Says why the last attempt to read the list failed. */
  findFailure(target: ClusterTarget, namespace: string, kind: ListedKind): ListFailure | undefined;
  /** Lists the PersistentVolumeClaims of `namespace`, or of all namespaces if it is empty. */
  fetchClaims(target: ClusterTarget, namespace: string, maxAgeMs: number): Promise<void>;
  fetch(target: ClusterTarget, namespace: string, maxAgeMs: number): Promise<void>;
  /** Finds out whether a live CRD has an object in any namespace. */
  fetchCustomObjects(target: ClusterTarget, crd: Value, maxAgeMs: number): Promise<void>;
  /** False also if the list was not read. */
  isCrdUnused(target: ClusterTarget, crdName: string): boolean;
  /**
   * Returns the API server's minor version, or undefined if it was not read. It limits the version of the Pod Security
   * Standards that the server can enforce.
   */
  getServerMinor(target: ClusterTarget): number | undefined;
  /** Reads the API server's version. Repeated calls are cheap, because the cluster client caches it. */
  fetchServerMinor(target: ClusterTarget): Promise<void>;
  clear(): void;
}

export const resourcePolicyKinds = ["ResourceQuota", "LimitRange"] as const;
type ListedKind = (typeof resourcePolicyKinds)[number] | "PersistentVolumeClaim";

const timeoutMs = 10_000;

const getClusterId = memoize((target: ClusterTarget) => getTargetId({ ...target, namespace: undefined }));

export function createResourcePolicyStore({ graph, clusters, now }: SessionEnvironment): ResourcePolicyStore {
  const listsById = graph.createInputTable<readonly Value[]>(equalValues);
  const failuresById = graph.createInputTable<ListFailure>(isSameJson);
  const readsById = new Map<string, { readonly done: Promise<void>; startedAt: number }>();
  const getId = (target: ClusterTarget, namespace: string, kind: string): string =>
    `${getClusterId(target)} ${namespace} ${kind}`;

  const serverMinorsById = graph.createInputTable<number>((a, b) => a === b);
  let clearCount = 0;

  async function fetchServerMinor(target: ClusterTarget): Promise<void> {
    const clearCountAtStart = clearCount;
    const capabilities = await Promise.resolve(clusters.loadAllowed())
      .then((cluster) => cluster?.getCapabilities(target, createDeadline(timeoutMs)))
      .catch(() => undefined);
    const [, minor] = /^v?1\.(\d+)/.exec(capabilities?.kubeVersion ?? "") ?? [];
    if (minor !== undefined && clearCount === clearCountAtStart)
      serverMinorsById.set(getId(target, "", ""), Number(minor));
  }

  function fetchList(
    target: ClusterTarget,
    namespace: string,
    kind: string,
    maxAgeMs: number,
    resource: ListableCustomResource = {
      apiVersion: "v1",
      kind,
      plural: `${kind.toLowerCase()}s`,
      usualNamespace: namespace,
    },
  ): Promise<void> {
    const id = getId(target, namespace, kind);
    const lastRead = readsById.get(id);
    if (lastRead !== undefined && now() - lastRead.startedAt <= maxAgeMs) return lastRead.done;
    const done = Promise.resolve(clusters.loadAllowed())
      .then((cluster) => cluster?.listObjects(target, resource, namespace || undefined, createDeadline(timeoutMs)))
      .catch(() => undefined)
      .then((list: ObjectList | undefined) => {
        if (readsById.get(id) !== read) return;
        if (list === undefined || "objects" in list) failuresById.delete(id);
        else failuresById.set(id, list);
        if (list !== undefined && "objects" in list) return listsById.set(id, list.objects);
        listsById.delete(id);
        if (list?.isDenied) read.startedAt = Number.POSITIVE_INFINITY;
      });
    const read = { done, startedAt: now() };
    readsById.set(id, read);
    return done;
  }

  return {
    get: (target, namespace, kind) => listsById.get(getId(target, namespace, kind)),
    findFailure: (target, namespace, kind) => failuresById.get(getId(target, namespace, kind)),
    fetchClaims: (target, namespace, maxAgeMs) => fetchList(target, namespace, "PersistentVolumeClaim", maxAgeMs),
    fetch: async (target, namespace, maxAgeMs) =>
      void (await Promise.all(resourcePolicyKinds.map((kind) => fetchList(target, namespace, kind, maxAgeMs)))),
    async fetchCustomObjects(target, crd, maxAgeMs) {
      const version = listCrdVersions(crd).find(({ served }) => served)?.name;
      const group = stringAt(crd, "spec", "group") ?? "";
      const plural = stringAt(crd, "spec", "names", "plural") ?? "";
      if (version === undefined || ![group, version, plural].every((segment) => /^[a-z\d][a-z\d.-]*$/.test(segment)))
        return;
      const kind = stringAt(crd, "spec", "names", "kind") ?? "";
      await fetchList(target, "", `${plural}.${group}`, maxAgeMs, {
        apiVersion: `${group}/${version}`,
        kind,
        plural,
        usualNamespace: "",
        isProbe: true,
      });
    },
    isCrdUnused: (target, crdName) => listsById.get(getId(target, "", crdName))?.length === 0,
    getServerMinor: (target) => serverMinorsById.get(getId(target, "", "")),
    fetchServerMinor,
    clear() {
      clearCount++;
      serverMinorsById.clear();
      readsById.clear();
      listsById.clear();
      failuresById.clear();
    },
  };
}
