/**
 * Caches lists of live objects for the editor. The editor never waits: it gets the cached list, and is notified when a
 * newer one arrives.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { ClusterTarget, ListableCustomResource, ObjectList } from "../../io/cluster/ports.ts";
import { getTargetId } from "../openFiles/targets.ts";
import type { SessionEnvironment } from "./environment.ts";

export interface LiveObjectListCache {
  /** Lists the objects in `namespace`, or else in all namespaces, waiting for the response. */
  listObjects(
    target: ClusterTarget,
    resource: ListableCustomResource,
    namespace: string | undefined,
  ): Promise<ObjectList>;
  /**
   * Lists a resource in all namespaces or, if the user may not do that, in its `usualNamespace`, such as "argocd".
   * Returns no objects if listing fails. This is meant for a single run: each list is requested once and never
   * refreshed.
   */
  listAccessibleObjects(target: ClusterTarget, resource: ListableCustomResource): Promise<readonly Value[]>;
  /** Returns the cached result of `search`, and refreshes it in the background if it is too old. */
  getCachedAndRefresh(target: ClusterTarget, resource: ListableCustomResource): Promise<readonly Value[]>;
}

const maxAgeMs = 5 * 60_000;
const timeoutMs = 30_000;
const maxCachedLists = 8;

export function createLiveObjectListCache(
  { clusters, now }: SessionEnvironment,
  onChange: () => void,
): LiveObjectListCache {
  const listCache = new LRUCache<string, { readonly objects: readonly Value[]; readonly readAt: number }>({
    max: maxCachedLists,
  });
  const listsOfRun = new Map<string, Promise<readonly Value[]>>();

  async function read(
    target: ClusterTarget,
    resource: ListableCustomResource,
    namespace: string | undefined,
  ): Promise<ObjectList> {
    const cluster = await clusters.loadAllowed();
    if (cluster === undefined) return { problem: "no cluster is connected" };
    return cluster
      .listObjects(target, resource, namespace, AbortSignal.timeout(timeoutMs))
      .catch(() => ({ problem: "the request failed" }));
  }

  async function search(target: ClusterTarget, resource: ListableCustomResource): Promise<readonly Value[]> {
    const clusterList = await read(target, resource, undefined);
    const list =
      "problem" in clusterList && clusterList.isDenied
        ? await read(target, resource, resource.usualNamespace)
        : clusterList;
    return "problem" in list ? [] : list.objects;
  }

  return {
    listObjects: read,
    listAccessibleObjects: (target, resource) =>
      getOrCompute(listsOfRun, `${getTargetId(target)} ${JSON.stringify(resource)}`, () => search(target, resource)),
    async getCachedAndRefresh(target, resource) {
      const resolvedTarget = await clusters.resolveTarget(target);
      if ("problem" in resolvedTarget || !resolvedTarget.connected) return [];
      const cacheKey = `${resolvedTarget.identity} ${resource.apiVersion} ${resource.plural}`;
      const { objects = [], readAt = Number.NEGATIVE_INFINITY } = listCache.get(cacheKey) ?? {};
      if (now() - readAt < maxAgeMs) return objects;
      listCache.set(cacheKey, { objects, readAt: now() });
      void search(target, resource).then((freshObjects) => {
        listCache.set(cacheKey, { objects: freshObjects, readAt: now() });
        if (!equalValues(freshObjects, objects)) onChange();
      });
      return objects;
    },
  };
}
