/** `--read-release` for one unit. Each release's Secret is announced and read once, for its values and its manifest alike. */

import type { ApplyUnit } from "../deployers/applyUnit.ts";
import type { LastReleaseReader, ReleaseRead } from "../live/chartTargets.ts";
import { describeRelease } from "../live/releases.ts";
import type { PlanOptions } from "../model/plan.ts";
import type { Session } from "../model/session.ts";
import { listSentObjects } from "../plan/summary.ts";
import type { RenderContext } from "../render/renderer.ts";

export interface ReleaseReads {
  /** Lets a render use the stored values. */
  readonly renderContext: Pick<RenderContext, "readLastRelease">;
  /** Gives the session the last manifest of each release that the objects of these files belong to. */
  readManifests(session: Session, uris: readonly string[]): Promise<void>;
}

export function createReleaseReads(reader: LastReleaseReader, unit: ApplyUnit, { readReleases: report }: PlanOptions): ReleaseReads {
  if (report === undefined) return { renderContext: {}, readManifests: async () => undefined };
  const handled = new Set<string>();
  let withValues: Promise<ReleaseRead | undefined> | undefined;

  const readLastRelease: NonNullable<RenderContext["readLastRelease"]> = async (release) => {
    withValues ??= reader.readLastRelease(unit, release, (name) => report.onRead(name, "manifest and values"));
    const answer = (await withValues)?.answer;
    // A problem is reported with the manifest, which is needed only if the release has objects.
    return answer === undefined || "problem" in answer ? undefined : answer;
  };

  return {
    // Only the helm command reuses stored values: Flux, Argo CD and helmfile send all of theirs.
    renderContext: unit.tool === "helm" ? { readLastRelease } : {},
    async readManifests(session, uris) {
      const earlier = await withValues;
      for (const uri of uris) {
        for (const { readableRelease: release, live } of listSentObjects([await session.planUnit(unit, [uri], {})])) {
          if (release === undefined || release.isKnown || live.state !== "live" || live.source.from !== "cluster") continue;
          const name = describeRelease(release.name, live.source.context, release.storageNamespace);
          if (handled.has(name)) continue;
          handled.add(name);
          const knownAnswer = earlier?.name === name ? earlier.answer : undefined;
          if (knownAnswer === undefined) report.onRead(name, "manifest");
          const problem = await session.readRelease(uri, release, knownAnswer);
          if (problem !== undefined) report.onProblem(problem);
        }
      }
    },
  };
}
