import { expect, onTestFinished, test, vi } from "vitest";
import { createReleaseUnit } from "../../../../server/desiredState/deployers/public.ts";
import { createSession } from "../../../../server/editor/session/openSession.ts";
import type { Cluster } from "../../../../server/io/cluster/ports.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { startSession } from "../../../support/session.ts";

test("a failed read of a release is repeated after a pause, and a good one is not", async () => {
  let time = 0;
  const readStoredRelease = vi
    .fn<Cluster["readStoredRelease"]>(async () => ({ manifest: "" }))
    .mockResolvedValueOnce({ problem: "it timed out", cause: "unreadable" });
  const cluster = { ...createFakeCluster().cluster, readStoredRelease };
  const { session: parent } = startSession({}, { cluster, settings: { cluster: { connect: "auto" } } });
  const session = createSession({ ...parent.getServiceOptions(), readsReleases: true, now: () => time });
  onTestFinished(parent.dispose);
  onTestFinished(session.dispose);
  await session.whenFilesAreRead();
  const { openReleases, releases, targets } = session.queryContext.sources;
  const release = { name: "web", namespace: "shop", storageNamespace: "shop", isKnown: false };
  const unit = createReleaseUnit({ ...release, chart: "/chart", values: [], flags: [] }, []);
  const target = targets.resolve(undefined, undefined);
  async function isKnownAt(seconds: number): Promise<boolean> {
    time = seconds * 1_000;
    await openReleases?.follow(unit, target, release);
    return releases.findLast(target, release) !== undefined;
  }
  expect([await isKnownAt(0), await isKnownAt(10), await isKnownAt(40)]).toEqual([false, false, true]);
  readStoredRelease.mockClear();
  expect(await isKnownAt(100)).toBe(true);
  expect(readStoredRelease).not.toHaveBeenCalled();
});
