/** Reads the last Helm release of an open build. A batch run gets it from its planner instead. */

import { getToolProfile } from "../../desiredState/deployers/public.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import { findHelmReleaseOfObject } from "../liveState/releases.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

export async function followRelease({ sources, builds, analysis }: AnalyzedFiles, file: OpenFile): Promise<void> {
  const { openReleases } = sources;
  const build = builds.findBuild(file);
  if (!openReleases || build?.release === undefined || !getToolProfile(build.unit).charts.storesRelease) return;
  const { name, namespace, deployer } = build.release;
  if (deployer === undefined)
    return openReleases.follow(build.unit, file.target, {
      name,
      namespace,
      storageNamespace: namespace,
      isKnown: false,
    });
  // A controller may keep the release in another namespace, which the snapshot of any live object names.
  for (const object of listObjectsOfFile(analysis, file)) {
    const snapshot =
      sources.live.answer(file.target, object.summary.key).state === "live" && analysis.getSnapshot(object);
    const release = snapshot && findHelmReleaseOfObject(snapshot);
    if (release) return openReleases.follow(build.unit, file.target, release);
  }
}
