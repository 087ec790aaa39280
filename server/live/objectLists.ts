/** Lists of live objects for the editor, which never waits for them: it gets the last answer, and is told of a new one. */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import type { ClusterTarget, ListedResource } from "../cluster/ports.ts";
import { createLruCache } from "../common/lruCache.ts";
import type { Clusters } from "./clusters.ts";

export interface ObjectLists {
  /** Waits for the cluster. */
  read(target: ClusterTarget, resource: ListedResource): Promise<readonly Value[]>;
  /** Starts a read where the last answer is old. */
  peek(target: ClusterTarget, resource: ListedResource): Promise<readonly Value[]>;
}

const [maxAgeMs, timeoutMs, maxLists] = [5 * 60_000, 30_000, 8];

export function createObjectLists(clusters: Clusters, now: () => number, onChange: () => void): ObjectLists {
  const lists = createLruCache<string, { readonly objects: readonly Value[]; readonly readAt: number }>(maxLists);
  const read: ObjectLists["read"] = async (target, resource) =>
    (await (await clusters.loadAllowed())?.listObjects(target, resource, AbortSignal.timeout(timeoutMs)).catch(() => [])) ?? [];
  return {
    read,
    async peek(target, resource) {
      const cluster = await clusters.resolveTarget(target);
      if ("problem" in cluster || !cluster.connected) return [];
      const key = `${cluster.identity} ${resource.apiVersion} ${resource.plural}`;
      const { objects = [], readAt = Number.NEGATIVE_INFINITY } = lists.get(key) ?? {};
      if (now() - readAt < maxAgeMs) return objects;
      lists.set(key, { objects, readAt: now() });
      void read(target, resource).then((current) => {
        lists.set(key, { objects: current, readAt: now() });
        if (!equalValues(current, objects)) onChange();
      });
      return objects;
    },
  };
}
