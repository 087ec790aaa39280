/**
 * Finds the CRDs in a chart's `crds/` folders that an apply creates if the cluster lacks them. These CRDs are not part
 * of the Helm release.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import { readCrdKindNames } from "../../../shared/schema/fromCrd.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { readDeployerConfig, type SkippedCrd } from "../../desiredState/deployers/public.ts";
import { installsCrds } from "../../desiredState/render/public.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { parseCrds } from "../../io/files/public.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import { isComparedWithLive } from "../openFiles/documentCache.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { UnitBuild } from "./builds.ts";

export interface ChartCrd {
  readonly key: ObjectKey;
  readonly value: Value;
  /** The release's objects that cannot be applied until the cluster has this CRD. */
  readonly dependents: readonly ObjectKey[];
}

/**
 * Lists the chart's CRDs that the apply may create or change. For an installed release that Flux is not about to
 * upgrade, it lists only the CRDs that the release needs and the cluster lacks. Checking an installed release therefore
 * normally reads and parses no CRDs.
 */
export function listChartCrds(sources: SnapshotDependencies, build: UnitBuild): readonly ChartCrd[] {
  const { file, release, rendering, omittedObjectCount } = build;
  if (release === undefined || rendering.crds === undefined || omittedObjectCount) return [];
  const liveAnswers = listLiveAnswers(sources, file);
  const keysOfUnservedKinds = liveAnswers.filter(({ answer }) => answer.state === "noSuchKind").map(({ key }) => key);
  const isInstalled = hasReleaseObjectsInCluster(sources, file);
  const { action = release.identity?.isLocal ? "upgrade" : "nothing" } =
    readDeployerConfig(sources.live, file, build.deployer).decision ?? {};
  const listsAll = !isInstalled || action === "upgrade" || action === "reinstall";
  const upgradesCrds = release.upgradesCrds !== undefined && (listsAll || keysOfUnservedKinds.length > 0);
  if (isInstalled ? !upgradesCrds : !isFirstInstallWithCrds(sources, build)) return [];
  return parseChartCrds(rendering.crds)
    .map(({ key, value }) => {
      const kinds = readCrdKindNames(value);
      const dependents = keysOfUnservedKinds.filter((objectKey) =>
        kinds.some(({ apiVersion, kind }) => objectKey.apiVersion === apiVersion && objectKey.kind === kind),
      );
      return { key, value, dependents };
    })
    .filter(({ dependents }) => listsAll || dependents.length > 0);
}

/** Whether the cluster is known to lack the release, and its install applies the chart's CRDs. */
export function isFirstInstallWithCrds(sources: SnapshotDependencies, build: UnitBuild): boolean {
  const { file, release, rendering, omittedObjectCount } = build;
  if (release === undefined || rendering.crds === undefined || omittedObjectCount || !installsCrds(release))
    return false;
  const states = listLiveAnswers(sources, file).map(({ answer }) => answer.state);
  return (
    (states.length === 0 || states.includes("noSuchKind") || states.includes("absent")) &&
    !hasReleaseObjectsInCluster(sources, file)
  );
}

/**
 * Lists the CRDs that the helm command leaves out: in an upgrade, or in an install with `--skip-crds`. An upgrade with
 * that flag shows that the user installs them in another way.
 */
export function listSkippedChartCrds(sources: SnapshotDependencies, build: UnitBuild): readonly ParsedChartCrd[] {
  const { file, release, rendering, omittedObjectCount } = build;
  if (release === undefined || rendering.crds === undefined || omittedObjectCount) return [];
  if (release.deployer !== undefined || release.operation === "template") return [];
  return installsCrds(release) === hasReleaseObjectsInCluster(sources, file) ? parseChartCrds(rendering.crds) : [];
}

/** Hooks are left out, since they outlive their release. */
function listLiveAnswers({ live, documentCache }: SnapshotDependencies, file: OpenFile) {
  return documentCache
    .listSummaries(file.parts)
    .filter((object) => isComparedWithLive(object, file.role) && object.hook?.isForHelm !== true)
    .map(({ key }) => ({ key, answer: live.answer(file.target, key) }));
}

function hasReleaseObjectsInCluster(sources: SnapshotDependencies, file: OpenFile): boolean {
  return (
    listLiveAnswers(sources, file).some(({ answer }) => "live" in answer) ||
    (sources.pruning.getRemovals(file)?.objects.length ?? 0) > 0
  );
}

export type ParsedChartCrd = Omit<SkippedCrd, "live">;

/** Cached by text, since each edit of a value renders the chart again, and large CRDs take seconds to parse. */
const crdsByText = new LRUCache<string, readonly ParsedChartCrd[]>({ max: 128 });

export const parseChartCrds: (texts: readonly string[]) => readonly ParsedChartCrd[] = memoize((texts) => {
  const crds = texts.flatMap((text) =>
    getOrCompute(crdsByText, text, () =>
      parseCrds(text, undefined).definitions.map(({ crd }) => ({
        key: { ...readObjectKey(crd), namespace: undefined },
        value: crd,
        text,
      })),
    ),
  );
  // Several subcharts may bring the same CRD.
  return [...new Map(crds.map((crd) => [crd.key.name, crd])).values()];
});
