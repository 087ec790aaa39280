/**
 * Reads the cluster's releases, to find those that a file belongs to.
 *
 * Invariant: of a release's values, only keys and digests leave this file.
 */

import path from "node:path";
import { parseChartLabel } from "../../../shared/manifest/helmMetadata.ts";
import type { InstalledRelease } from "../../../shared/ownership/owners/installedReleases.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { getReleaseId } from "../../applyPlan/liveState/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import { createSemaphore } from "../../io/async/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { ClusterTarget } from "../../io/cluster/ports.ts";
import type { ReleaseRecord, ReleaseRecords } from "./model.ts";
import { digestValues } from "./valueDigests.ts";

type StoredFacts = Pick<ReleaseRecord, "charts" | "values" | "holdsWholeChart">;

/** Each is a Secret of up to 1 MB. */
const maxReadReleases = 100;
/** A lens waits for the reads. */
const timeoutMs = 10_000;

export function createReleaseRecords({ sources: { clusters, releases } }: QueryContext): ReleaseRecords {
  const factsByRelease = new LRUCache<string, Promise<StoredFacts | undefined>>({ max: 256, ttl: 60_000 });
  const factsByRevision = new LRUCache<string, StoredFacts>({ max: 256 });
  /** Each refused request is a line in the audit log, so a namespace is not tried for every release. */
  const closedNamespaces = new LRUCache<string, true>({ max: 256, ttl: 600_000 });
  const readSlots = createSemaphore(3);

  /** The labels of its Secrets tell whether a release has to be read again. */
  async function readFacts(
    target: ClusterTarget,
    { name, namespace }: InstalledRelease,
    signal: AbortSignal,
  ): Promise<StoredFacts | undefined> {
    const namespaceId = getReleaseId(target, { name: "", namespace });
    if (closedNamespaces.has(namespaceId)) return undefined;
    const cluster = await clusters.loadAllowed();
    const listing = await cluster?.listReleaseRevisions(target, { name, namespace }, signal);
    const revisions = listing && "problem" in listing ? undefined : listing;
    if (cluster === undefined || signal.aborted || revisions?.length === 0) return undefined;
    const revisionId = JSON.stringify([getReleaseId(target, { name, namespace }), revisions]);
    if (revisions !== undefined && factsByRevision.has(revisionId)) return factsByRevision.get(revisionId);
    const stored = await cluster.readStoredRelease(target, { name, namespace, withValues: true }, signal);
    if ("problem" in stored && stored.cause === "denied") closedNamespaces.set(namespaceId, true);
    if ("problem" in stored || stored.chart === undefined) return undefined;
    const { unpack, ...chart } = stored.chart;
    const facts = {
      charts: [chart],
      values: digestValues(stored.values?.supplied),
      holdsWholeChart: unpack !== undefined,
    };
    factsByRevision.set(revisionId, facts);
    return facts;
  }

  return {
    async list({ file: { target }, path: filePath, root }, isWanted = () => true) {
      const fileName = path.relative(root, filePath);
      const rank = ({ name, namespace }: InstalledRelease): number =>
        2 * Number(fileName.includes(name)) + Number(fileName.includes(namespace));
      const installed = (await releases.listClusterReleases(target)).filter(isWanted).sort((a, b) => rank(b) - rank(a));
      const signal = AbortSignal.timeout(timeoutMs);
      const getFacts = (release: InstalledRelease): Promise<StoredFacts | undefined> =>
        getOrCompute(factsByRelease, getReleaseId(target, release), () =>
          readSlots.run(() => readFacts(target, release, signal)),
        );
      return Promise.all(
        installed.map(async (release, index) => ({
          name: release.name,
          namespace: release.namespace,
          charts: release.chartLabels.map(parseChartLabel),
          ...(index < maxReadReleases && (await getFacts(release))),
        })),
      );
    },
    clear() {
      closedNamespaces.clear();
      factsByRelease.clear();
      factsByRevision.clear();
    },
  };
}
