/** Reads the Kustomizations, HelmReleases, Applications and Helm releases that a live object names. */

import type { HelmRelease, ReleaseRevision } from "../../../shared/manifest/helmMetadata.ts";
import type { DeployingUnit } from "../../../shared/ownership/model/origin.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { type LastHelmRelease, listDeployingUnits } from "../../desiredState/deployers/public.ts";
import { raceAbort } from "../../io/async/public.ts";
import type { ClusterTarget } from "../../io/cluster/ports.ts";
import type { LiveAnswerWithObject } from "../liveState/liveAnswers.ts";
import { getReleaseId, type HelmReleaseStore } from "../liveState/releases.ts";
import type { QueryContext } from "./context.ts";

/** A live object, and where it was read. */
export interface ReadObject extends Pick<Snapshot, "names"> {
  readonly live: Pick<LiveAnswerWithObject, "live" | "source">;
}

/** These objects and releases are not watched, so one that is older is read again. */
const maxAgeMs = 30_000;
/** A deployer's object names those that hold its settings. */
const maxReadRounds = 2;

/**
 * Waits until the records are read or the deadline aborts. The units are still true without them, but less exact.
 * `onRead` is called whenever reads end, also after the deadline.
 */
export async function readDeployingUnits(
  { sources }: Pick<QueryContext, "sources">,
  target: ClusterTarget,
  { live: { live, source }, names }: ReadObject,
  getDeadline: () => AbortSignal,
  onRead?: () => void,
): Promise<readonly DeployingUnit[]> {
  // The connected cluster may not be the one from which a saved object was taken.
  const isFromCluster = source.from === "cluster";
  for (let round = 0; ; round++) {
    const reads: Promise<unknown>[] = [];
    const mayRead = isFromCluster && round < maxReadRounds;
    const units = listDeployingUnits(live, {
      names,
      now: sources.clock(),
      findObject(key) {
        const isDue =
          sources.live.needsRead(target, key, maxAgeMs) || sources.live.getPendingRead(target, key) !== undefined;
        if (mayRead && isDue) reads.push(sources.live.fetch(target, key, true));
        const answer = sources.live.answer(target, key);
        return "live" in answer && answer.source.from === source.from ? getUpToDateLiveObject(answer) : undefined;
      },
      findRelease(release) {
        const lastRelease = sources.releases.findLast(target, release);
        const isDue =
          lastRelease === undefined
            ? sources.releases.findProblem(target, release) === undefined
            : round === 0 && sources.clock() - (lastRelease.readAt ?? Number.POSITIVE_INFINITY) > maxAgeMs;
        if (mayRead && isDue && sources.options.readsReleasesOfObjects)
          reads.push(readRelease(sources.releases, target, release));
        return isFromCluster && lastRelease
          ? withLatestRun(lastRelease, sources.releases.getRevisions(target, release))
          : undefined;
      },
      lacksObject: (key) => isFromCluster && sources.live.answer(target, key).state === "absent",
      lacksRelease: (release) => isFromCluster && sources.releases.findProblem(target, release)?.cause === "absent",
    });
    if (reads.length === 0) return units;
    await raceAbort(Promise.all(reads).then(onRead), getDeadline());
  }
}

/** The Secret that is read is that of the deployed revision. A later one that is pending or has failed is the last run. */
function withLatestRun(release: LastHelmRelease, revisions: readonly ReleaseRevision[] = []): LastHelmRelease {
  const latest = revisions.at(-1);
  if (latest === undefined || release.run === undefined || latest.number <= release.run.revision) return release;
  const run = { action: "upgrade", revision: latest.number, isFailed: true } as const;
  return { ...release, run: latest.status === "failed" ? run : undefined };
}

const getPendingReads = memoize((_: HelmReleaseStore) => new Map<string, Promise<unknown>>());

/** The objects of one release share a read. */
function readRelease(
  releases: HelmReleaseStore,
  target: ClusterTarget,
  release: HelmRelease & { readonly storageNamespace: string },
): Promise<unknown> {
  const pendingReads = getPendingReads(releases);
  const id = getReleaseId(target, release);
  return getOrCompute(pendingReads, id, () =>
    releases.readReleaseSecret(target, { ...release, isKnown: false }).finally(() => pendingReads.delete(id)),
  );
}
