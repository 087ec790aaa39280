/**
 * Caches lists of live objects for the editor. The editor never waits: it gets the cached list, and is notified when a newer one arrives.
 */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import type { ClusterTarget, ListedResource } from "../cluster/ports.ts";
import { createLruCache } from "../common/lruCache.ts";
import type { Clusters } from "./clusters.ts";

export interface ObjectLists {
  /** Lists the objects from the cluster, waiting for the response. */
  read(target: ClusterTarget, resource: ListedResource): Promise<readonly Value[]>;
  /** Returns the cached list, and refreshes it in the background if it is too old. */
  peek(target: ClusterTarget, resource: ListedResource): Promise<readonly Value[]>;
}

const [maxAgeMs, timeoutMs, maxLists] = [5 * 60_000, 30_000, 8];

export function createObjectLists(clusters: Clusters, now: () => number, onChange: () => void): ObjectLists {
  const listCache = createLruCache<string, { readonly objects: readonly Value[]; readonly readAt: number }>(maxLists);
  const read: ObjectLists["read"] = async (target, resource) =>
    (await (await clusters.loadAllowed())?.listObjects(target, resource, AbortSignal.timeout(timeoutMs)).catch(() => [])) ?? [];
  return {
    read,
    async peek(target, resource) {
      const resolvedTarget = await clusters.resolveTarget(target);
      if ("problem" in resolvedTarget || !resolvedTarget.connected) return [];
      const cacheKey = `${resolvedTarget.identity} ${resource.apiVersion} ${resource.plural}`;
      const { objects = [], readAt = Number.NEGATIVE_INFINITY } = listCache.get(cacheKey) ?? {};
      if (now() - readAt < maxAgeMs) return objects;
      listCache.set(cacheKey, { objects, readAt: now() });
      void read(target, resource).then((freshObjects) => {
        listCache.set(cacheKey, { objects: freshObjects, readAt: now() });
        if (!equalValues(freshObjects, objects)) onChange();
      });
      return objects;
    },
  };
}
