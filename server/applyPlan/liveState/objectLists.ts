/**
 * Caches lists of live objects for the editor. The editor never waits: it gets the cached list, and is notified when a
 * newer one arrives.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { computeBackoffMs, createDeadline } from "../../io/async/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { ClusterTarget, ListableCustomResource, ListFailure, ObjectList } from "../../io/cluster/ports.ts";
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
   * Lists a resource in all namespaces or, if the user may not do that, in its `usualNamespace`, such as "argocd". This
   * is meant for a single run: each list is requested once and never refreshed.
   */
  listAccessibleObjects(target: ClusterTarget, resource: ListableCustomResource): Promise<ObjectList>;
  /**
   * Returns the cached list of the accessible objects, and refreshes it in the background if it is too old. A list
   * outlasts a refresh that the cluster does not answer.
   */
  getCachedAndRefresh(target: ClusterTarget, resource: ListableCustomResource): Promise<ObjectList>;
  /** Makes the next use of each cached list refresh it. */
  expire(): void;
}

interface CachedList {
  list: ObjectList;
  refreshAt: number;
  /** How many refreshes in a row the cluster has not answered. */
  failureCount: number;
  /** How many refreshes have started, which numbers them. After `expire`, two can be in flight at once. */
  refreshCount: number;
  /** The number of the newest refresh that has ended. The answer to an older one is out of date. */
  newestEndedRefresh: number;
}

const firstRetryMs = 5_000;
const maxAgeMs = 5 * 60_000;
const timeoutMs = 30_000;
const maxCachedLists = 8;
const notConnectedFailure: ListFailure = { problem: "no cluster is connected" };
const notReadFailure: ListFailure = { problem: "the list has not been read yet" };

export function createLiveObjectListCache(
  { clusters, now }: SessionEnvironment,
  onChange: () => void,
): LiveObjectListCache {
  const listCache = new LRUCache<string, CachedList>({ max: maxCachedLists });
  const listsOfRun = new Map<string, Promise<ObjectList>>();

  async function read(
    target: ClusterTarget,
    resource: ListableCustomResource,
    namespace: string | undefined,
  ): Promise<ObjectList> {
    const cluster = await clusters.loadAllowed();
    if (cluster === undefined) return notConnectedFailure;
    return cluster
      .listObjects(target, resource, namespace, createDeadline(timeoutMs))
      .catch(() => ({ problem: "the request failed", isUnanswered: true }));
  }

  async function search(target: ClusterTarget, resource: ListableCustomResource): Promise<ObjectList> {
    const clusterList = await read(target, resource, undefined);
    return "problem" in clusterList && clusterList.isDenied
      ? read(target, resource, resource.usualNamespace)
      : clusterList;
  }

  async function refresh(cached: CachedList, target: ClusterTarget, resource: ListableCustomResource): Promise<void> {
    cached.refreshAt = now() + maxAgeMs;
    const refreshNumber = ++cached.refreshCount;
    const list = await search(target, resource);
    if (refreshNumber < cached.newestEndedRefresh) return;
    cached.newestEndedRefresh = refreshNumber;
    const isUnanswered = "problem" in list && list.isUnanswered === true;
    cached.failureCount = isUnanswered ? cached.failureCount + 1 : 0;
    if (isUnanswered) cached.refreshAt = now() + computeBackoffMs(cached.failureCount - 1, firstRetryMs, maxAgeMs);
    if (isUnanswered && "objects" in cached.list) return;
    const hasChanged = !equalValues(listKnownObjects(list), listKnownObjects(cached.list));
    cached.list = list;
    if (hasChanged) onChange();
  }

  return {
    listObjects: read,
    listAccessibleObjects: (target, resource) =>
      getOrCompute(listsOfRun, `${getTargetId(target)} ${JSON.stringify(resource)}`, () => search(target, resource)),
    async getCachedAndRefresh(target, resource) {
      const resolvedTarget = await clusters.resolveTarget(target);
      if ("problem" in resolvedTarget) return { problem: resolvedTarget.problem };
      if (!resolvedTarget.connected) return notConnectedFailure;
      const cacheKey = `${resolvedTarget.identity} ${resource.apiVersion} ${resource.plural}`;
      const cached = listCache.get(cacheKey) ?? createUnreadList();
      listCache.set(cacheKey, cached);
      if (now() >= cached.refreshAt) void refresh(cached, target, resource);
      return cached.list;
    },
    expire() {
      for (const cached of listCache.values()) cached.refreshAt = 0;
    },
  };
}

function createUnreadList(): CachedList {
  return { list: notReadFailure, refreshAt: 0, failureCount: 0, refreshCount: 0, newestEndedRefresh: 0 };
}

function listKnownObjects(list: ObjectList): readonly Value[] {
  return "objects" in list ? list.objects : [];
}
