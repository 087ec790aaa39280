/**
 * Reads the last Helm release of one unit, once for both its values and its manifest. A release Secret among the saved
 * live objects is always used, and the cluster is asked as `PlanOptions.readReleases` allows.
 */

import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import type { LastReleaseReader, ReleaseReadResult } from "../../applyPlan/liveState/public.ts";
import { listSentObjects } from "../../applyPlan/plan/public.ts";
import type { PlanningSession, PlanOptions } from "../../applyPlan/types/public.ts";
import { type ApplyUnit, getToolProfile } from "../../desiredState/deployers/public.ts";
import type { Release, RenderContext } from "../../desiredState/render/public.ts";

export interface HelmReleaseReader {
  /** Render options that let Helm reuse the values stored in the last release. */
  readonly renderContext: Pick<RenderContext, "readLastRelease">;
  /** Gives the session the last manifest of the rendered release, or of those that the files' objects belong to. */
  loadLastReleases(session: PlanningSession, uris: readonly string[], renderedRelease?: Release): Promise<void>;
}

export function findReleaseAccess(
  reader: LastReleaseReader,
  { readReleases }: PlanOptions,
): PlanOptions["readReleases"] {
  return readReleases ?? (reader.readsReleases ? { scope: "rendered", passesCredentials: false } : undefined);
}

export function createHelmReleaseReader(
  reader: LastReleaseReader,
  unit: ApplyUnit,
  options: PlanOptions,
): HelmReleaseReader {
  const readReleases = findReleaseAccess(reader, options);
  const { storesRelease, reusesStoredValues } = getToolProfile(unit).charts;
  let pendingRead: Promise<ReleaseReadResult | undefined> | undefined;
  let isLoaded = false;

  // Only its rendering shows the context of a helmfile's release.
  const readOnce = (release: HelmRelease | Release): Promise<ReleaseReadResult | undefined> =>
    (pendingRead ??= reader.readLastRelease(
      "contexts" in release ? { ...unit, source: { kind: "chart", release } } : unit,
      release,
      readReleases !== undefined,
    ));

  const readLastRelease: NonNullable<RenderContext["readLastRelease"]> = async (release) => {
    const result = await readOnce(release);
    if (result === undefined) return undefined;
    const { answer, isSaved } = result;
    if (readReleases?.passesCredentials) return { answer, credentials: "real" };
    // Only the command line has the flag, and only for a cluster.
    return { answer, credentials: options.readReleases === undefined || isSaved ? "withheld" : "onRequest" };
  };

  async function load(session: PlanningSession, ...request: Parameters<PlanningSession["readRelease"]>): Promise<void> {
    const problem = await session.readRelease(...request);
    if (problem !== undefined) readReleases?.onProblem?.(problem);
  }

  /** The helm command keeps a release in its own namespace, so no live object has to be analyzed to find it. */
  async function loadReleaseOfCommand(session: PlanningSession, uri: string, release: HelmRelease): Promise<void> {
    const result = await readOnce(release);
    if (result?.answer === undefined) return;
    const records = [{ release, answer: result.answer }, ...(result.neighbours ?? [])];
    for (const record of records) {
      const { name, namespace } = record.release;
      await load(session, uri, { name, namespace, storageNamespace: namespace, isKnown: false }, record.answer);
    }
  }

  async function loadReleasesOfObjects(session: PlanningSession, uris: readonly string[]): Promise<void> {
    const resumeSearches = session.pauseReleaseSearches();
    await session.waitForAllLiveReads(uris);
    const readIds = new Set<string>();
    for (const uri of uris) {
      const plan = await session.planUnit(unit, [uri], { objectFindings: false });
      for (const { readableRelease: release, live } of listSentObjects([plan])) {
        if (release?.isKnown !== false || live.state !== "live" || live.source.from !== "cluster") continue;
        const id = [live.source.context, release.storageNamespace, release.name].join("\n");
        if (readIds.has(id)) continue;
        readIds.add(id);
        await load(session, uri, release);
      }
    }
    resumeSearches();
  }

  return {
    renderContext: reusesStoredValues ? { readLastRelease } : {},
    async loadLastReleases(session, uris, renderedRelease) {
      if (isLoaded) return;
      isLoaded = true;
      const release = storesRelease ? renderedRelease : undefined;
      const renderingUri = uris.at(-1);
      if (release !== undefined && release.deployer === undefined && renderingUri !== undefined)
        await loadReleaseOfCommand(session, renderingUri, release);
      else if (readReleases?.scope === "all" || (readReleases !== undefined && release !== undefined))
        await loadReleasesOfObjects(session, uris);
    },
  };
}
