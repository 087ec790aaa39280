/**
 * Implements `--read-release` for one unit. Each Helm release Secret is reported to the user and read only once, for
 * both its values and its manifest. A Secret among the saved live objects is used without that flag.
 */

import { type ApplyUnit, getToolProfile } from "../../repository/deployers/public.ts";
import type { RenderContext } from "../../repository/render/public.ts";
import { describeRelease, type LastReleaseReader, type ReleaseReadResult } from "../../unit/liveState/public.ts";
import { listSentObjects } from "../../unit/plan/public.ts";
import type { PlanningSession, PlanOptions } from "../../unit/types/public.ts";

export interface HelmReleaseReader {
  /** Render options that let Helm reuse the values stored in the last release. */
  readonly renderContext: Pick<RenderContext, "readLastRelease">;
  /** Gives the session the last manifest of each release that the objects of these files belong to. */
  loadLastReleaseManifests(session: PlanningSession, uris: readonly string[]): Promise<void>;
}

export function createHelmReleaseReader(
  reader: LastReleaseReader,
  unit: ApplyUnit,
  { readReleases: readCallbacks }: PlanOptions,
): HelmReleaseReader {
  const handledReleaseNames = new Set<string>();
  let valuesReadPromise: Promise<ReleaseReadResult | undefined> | undefined;

  const readLastRelease: NonNullable<RenderContext["readLastRelease"]> = async (release) => {
    valuesReadPromise ??= reader.readLastRelease(
      unit,
      release,
      readCallbacks && ((name) => readCallbacks.onRead(name, "manifest and values")),
    );
    const answer = (await valuesReadPromise)?.answer;
    // Ignore a read error here: `loadLastReleaseManifests` reports it, and only if the release has objects.
    return answer === undefined || "problem" in answer ? undefined : answer;
  };

  return {
    renderContext: getToolProfile(unit).charts.reusesStoredValues ? { readLastRelease } : {},
    async loadLastReleaseManifests(session, uris) {
      const valuesReadResult = await valuesReadPromise;
      if (readCallbacks === undefined && valuesReadResult === undefined) return;
      for (const uri of uris) {
        for (const { readableRelease: release, live } of listSentObjects([await session.planUnit(unit, [uri], {})])) {
          if (release === undefined || release.isKnown || live.state !== "live") continue;
          if (valuesReadResult !== undefined && valuesReadResult.name === undefined) {
            await session.readRelease(uri, release, valuesReadResult.answer);
            for (const { release: neighbour, answer } of valuesReadResult.neighbours ?? [])
              await session.readRelease(uri, { ...release, ...neighbour }, answer);
            break;
          }
          if (readCallbacks === undefined || live.source.from !== "cluster") continue;
          const name = describeRelease(release.name, live.source.context, release.storageNamespace);
          if (handledReleaseNames.has(name)) continue;
          handledReleaseNames.add(name);
          const knownAnswer = valuesReadResult?.name === name ? valuesReadResult.answer : undefined;
          if (knownAnswer === undefined) readCallbacks.onRead(name, "manifest");
          const problem = await session.readRelease(uri, release, knownAnswer);
          if (problem !== undefined) readCallbacks.onProblem(problem);
        }
      }
    },
  };
}
