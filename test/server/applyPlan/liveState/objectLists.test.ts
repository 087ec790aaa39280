import { expect, test, vi } from "vitest";
import type { SessionEnvironment } from "../../../../server/applyPlan/liveState/environment.ts";
import { createLiveObjectListCache } from "../../../../server/applyPlan/liveState/objectLists.ts";
import type { ClusterTarget, ObjectList } from "../../../../server/io/cluster/ports.ts";
import { createFakeCluster } from "../../../support/cluster.ts";

const target: ClusterTarget = { kubeconfig: undefined, context: "test", namespace: undefined };
const resource = {
  apiVersion: "argoproj.io/v1alpha1",
  kind: "Application",
  plural: "applications",
  usualNamespace: "argocd",
};
const oneObject: ObjectList = { objects: [new Map([["kind", "Application"]])] };
const outage: ObjectList = { problem: "connection refused", isUnanswered: true };

function start(firstAnswer: ObjectList) {
  let time = 0;
  const listObjects = vi.fn(async () => firstAnswer);
  const clusters = {
    loadAllowed: async () => ({ ...createFakeCluster().cluster, listObjects }),
    resolveTarget: async () => ({ connected: true, identity: "test" }),
  };
  const cache = createLiveObjectListCache({ clusters, now: () => time } as unknown as SessionEnvironment, vi.fn());
  /** Returns the list as it is once a refresh that is due has ended. */
  async function readAfter(waitMs: number): Promise<ObjectList> {
    time += waitMs;
    await cache.getCachedAndRefresh(target, resource);
    await new Promise(setImmediate);
    return cache.getCachedAndRefresh(target, resource);
  }
  return { cache, listObjects, readAfter };
}

function createPendingAnswer() {
  let resolve: (list: ObjectList) => void;
  const promise = new Promise<ObjectList>((resolvePromise) => {
    resolve = resolvePromise;
  });
  return { promise, resolve: (list: ObjectList) => resolve(list) };
}

test("a failed list keeps its reason, and is read again within seconds", async () => {
  const { listObjects, readAfter } = start(outage);
  expect(await readAfter(0)).toEqual(outage);
  listObjects.mockResolvedValue(oneObject);
  expect(await readAfter(1_000)).toEqual(outage);
  expect(await readAfter(4_000)).toEqual(oneObject);
});

test("a list outlasts a refresh that fails", async () => {
  const { listObjects, readAfter } = start(oneObject);
  await readAfter(0);
  listObjects.mockResolvedValue(outage);
  expect(await readAfter(300_000)).toEqual(oneObject);
  expect(listObjects).toHaveBeenCalledTimes(2);
});

test("a refused list is asked for again only after minutes, or on request", async () => {
  const { cache, listObjects, readAfter } = start({ problem: "forbidden", isDenied: true });
  await readAfter(0);
  listObjects.mockResolvedValue(oneObject);
  expect(await readAfter(60_000)).toHaveProperty("isDenied");
  cache.expire();
  expect(await readAfter(0)).toEqual(oneObject);
});

test.each([
  ["list", { objects: [] }],
  ["refusal", { problem: "not found" }],
])("a late %s does not replace the answer to a newer request", async (_, olderAnswer: ObjectList) => {
  const { cache, listObjects, readAfter } = start(oneObject);
  const older = createPendingAnswer();
  listObjects.mockReturnValueOnce(older.promise);
  await readAfter(0);
  cache.expire();
  expect(await readAfter(0)).toEqual(oneObject);
  older.resolve(olderAnswer);
  expect(await readAfter(0)).toEqual(oneObject);
});

test("an answer is shown while a newer request still waits", async () => {
  const { cache, listObjects, readAfter } = start(oneObject);
  const older = createPendingAnswer();
  const newer = createPendingAnswer();
  listObjects.mockReturnValueOnce(older.promise).mockReturnValueOnce(newer.promise);
  await readAfter(0);
  cache.expire();
  await readAfter(0);
  older.resolve(oneObject);
  expect(await readAfter(0)).toEqual(oneObject);
  newer.resolve({ objects: [] });
  expect(await readAfter(0)).toEqual({ objects: [] });
});
