/** Runs `Deployer.preflight` for a rendered release, on what has been read of its cluster. */

import { describeScopeFlag } from "../../../shared/ownership/model/nextStep.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { findCommandHarm } from "../../checks/rules/public.ts";
import {
  type DeployerConfig,
  findDeployer,
  type LiveReleaseObject,
  readDeployerConfig,
  startsNothing,
  type UnitFindingDraft,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { Gap } from "../types/plan.ts";
import type { UnitBuild, UnitBuilds } from "./builds.ts";
import { listChartCrds, listSkippedChartCrds } from "./chartCrds.ts";
import { listInstalledCrds } from "./installedCrds.ts";

export function runPreflight(build: UnitBuild, sources: SnapshotDependencies): readonly UnitFindingDraft[] {
  const { file, release, rendering, unit } = build;
  const config = readConfig(build, sources);
  const preflight = findDeployer(config)?.preflight;
  if (preflight === undefined || release === undefined || startsNothing(config.decision) || config.decision?.uninstall)
    return [];
  const answers = listRenderedKeys(build, sources).map((key) => sources.live.answer(file.target, key));
  const source = answers.flatMap((answer) => ("source" in answer ? answer.source : []))[0];
  // When comparing with saved files instead of a cluster, an API version counts as not served only if a CRD that the
  // user supplied says so.
  const isUnserved = (key: ObjectKey): boolean =>
    source?.from === "file"
      ? findBundledKind(key.apiVersion, key.kind) === undefined &&
        sources.crds.findCustomKind(key.apiVersion, key.kind)?.isUnserved === true
      : sources.live.answer(file.target, key).state === "noSuchKind";
  const [key] = listRenderedKeys(build, sources);
  const { upgradeFlags, releaseMethod } = key === undefined ? config : sources.releases.complete(config, file, key);
  return preflight({
    managerNames: file.names,
    dataKinds: file.dataKinds,
    upgradeFlags: upgradeFlags ?? {},
    lastMethod: releaseMethod === "unknown" ? undefined : releaseMethod,
    release,
    rendering,
    source,
    revisions: sources.releases.getRevisions(file.target, release),
    unservedObjects: listFormerKinds(build, sources).filter(isUnserved),
    listCommittedRenderings: (since) => sources.commits.listVersionsSince(file, since),
    listLiveObjects: () => listLiveReleaseObjects(build, sources),
    installedCrds: listInstalledCrds(sources, build),
    skippedCrds: listSkippedChartCrds(sources, build).map((crd) => ({
      ...crd,
      live: sources.live.answer(file.target, crd.key),
      isUnused: sources.resourcePolicies.isCrdUnused(file.target, crd.key.name),
    })),
  }).map((finding) => ({ ...unit.declaredAt, unitName: build.name, ...finding }));
}

function listLiveReleaseObjects(
  { file, release }: UnitBuild,
  sources: SnapshotDependencies,
): readonly LiveReleaseObject[] {
  const lastRelease = sources.releases.findLast(file.target, release);
  // Treat a manifest that the user supplied (it has no `method`) as unread. Without `--revision`, `helm get manifest`
  // prints the latest revision, which may not be the deployed revision.
  const findReleased = (key: ObjectKey): LiveReleaseObject["released"] =>
    lastRelease?.method === undefined ? "unread" : (lastRelease.findManifest(key) ?? "absent");
  const renderedObjects = sources.documentCache
    .findManifests(file, () => true)
    .flatMap(({ key, value }) => {
      const live = getUpToDateLiveObject(sources.live.answer(file.target, key));
      return live === undefined ? [] : { live, rendered: value, released: findReleased(key) };
    });
  const removedObjects = sources.pruning.getRemovals(file)?.objects ?? [];
  return [
    ...renderedObjects,
    ...removedObjects.map(({ key, live }) => ({ live, rendered: undefined, released: findReleased(key) })),
  ];
}

/**
 * Returns a gap if the release's Secrets could not be listed: only they show a pending release, which fails every
 * upgrade. There is no gap with saved objects, which are not expected to include the Secrets.
 */
export function listPreflightGaps(build: UnitBuild, sources: SnapshotDependencies): readonly Gap[] {
  const { file, release, unit } = build;
  const failure = release && sources.releases.findListingFailure(file.target, release);
  if (release === undefined || failure === undefined) return [];
  const isReadFromCluster = (key: ObjectKey): boolean => {
    const answer = sources.live.answer(file.target, key);
    return (answer.state === "live" || answer.state === "absent") && answer.source.from === "cluster";
  };
  if (
    !findDeployer(readConfig(build, sources))?.failsOnPendingRelease ||
    !listRenderedKeys(build, sources).some(isReadFromCluster)
  )
    return [];
  const reason = `release ${release.name} may be pending, which fails the upgrade: its Secrets could not be listed`;
  const gap = { kinds: ["Secret"], ...unit.declaredAt };
  if (failure.isUnanswered)
    return [
      {
        ...gap,
        cause: "unreachable",
        reason: `release ${release.name} could not be read: ${failure.problem}`,
        nextStep: "Check it again",
      },
    ];
  const nextStep = `Have somebody run helm status, or accept this with ${describeScopeFlag("Secret")}`;
  return [{ ...gap, cause: "unlisted-kinds", reason, nextStep }];
}

/** Lists the live objects that the plan of a rendered unit needs, apart from the rendered ones. */
export function listReleaseReads(
  sources: SnapshotDependencies,
  builds: UnitBuilds,
  file: OpenFile,
): readonly ObjectKey[] {
  const build = builds.findBuild(file);
  if (build === undefined) return [];
  const hasPreflight = findDeployer(readConfig(build, sources))?.preflight !== undefined;
  const crds = [...listChartCrds(sources, build), ...(hasPreflight ? listSkippedChartCrds(sources, build) : [])];
  const objects = [...crds, ...(build.rendering.requiredObjects ?? [])];
  return [...objects.map(({ key }) => key), ...(hasPreflight ? listFormerKinds(build, sources) : [])];
}

/**
 * Fetches the list of a release's revisions if the helm command upgrades the release. If a `lookup` in the chart failed
 * on an unknown kind, also starts searching the workspace for that kind's CRD.
 */
export async function fetchReleaseRevisions(
  sources: SnapshotDependencies,
  builds: UnitBuilds,
  file: OpenFile,
): Promise<void> {
  const build = builds.findBuild(file);
  for (const { failure } of build?.rendering.leftOut ?? [])
    if (failure?.missingKind) sources.crds.hasCrdForKind(failure.missingKind.apiVersion, failure.missingKind.kind);
  if (build?.release !== undefined && findDeployer(readConfig(build, sources))?.failsOnPendingRelease)
    await sources.releases.fetchRevisions(file.target, build.release);
}

/** Lists the objects of each skipped CRD whose apply would do harm only if there are any. The CRDs must have been read. */
export async function fetchObjectsOfSkippedCrds(
  sources: SnapshotDependencies,
  builds: UnitBuilds,
  file: OpenFile,
  maxAgeMs: number,
): Promise<void> {
  const build = builds.findBuild(file);
  for (const { key, value: manifest } of build === undefined ? [] : listSkippedChartCrds(sources, build)) {
    const answer = sources.live.answer(file.target, key);
    if (answer.state !== "live" || answer.source.from !== "cluster" || answer.source.isSimulated) continue;
    const live = answer.live.object;
    const doesHarm = (isUnused: boolean): boolean =>
      findCommandHarm({ kind: "applyCrds", crds: [{ manifest, live, isUnused }] }, undefined) !== undefined;
    if (doesHarm(false) && !doesHarm(true))
      await sources.resourcePolicies.fetchCustomObjects(file.target, live, maxAgeMs);
  }
}

function readConfig({ file, deployer }: UnitBuild, { live }: SnapshotDependencies): DeployerConfig {
  return readDeployerConfig(live, file, deployer);
}

function listRenderedKeys({ file }: UnitBuild, { documentCache }: SnapshotDependencies): readonly ObjectKey[] {
  return documentCache.listSummaries(file.parts).map(({ key }) => key);
}

/** Lists one object of the last release for each API version and kind that the chart no longer renders. */
function listFormerKinds(build: UnitBuild, sources: SnapshotDependencies): readonly ObjectKey[] {
  const lastRelease = sources.releases.findLast(build.file.target, build.release);
  if (lastRelease === undefined) return [];
  const getKindId = ({ apiVersion, kind }: ObjectKey): string => `${apiVersion} ${kind}`;
  const keysByKindId = new Map(lastRelease.objectKeys.map((key) => [getKindId(key), key]));
  for (const key of listRenderedKeys(build, sources)) keysByKindId.delete(getKindId(key));
  return [...keysByKindId.values()];
}
