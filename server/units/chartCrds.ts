/**
 * Finds the CRDs in a chart's `crds/` folders that an apply creates if the cluster lacks them. These CRDs are not part of the Helm release.
 */
import type { Value } from "../../shared/fieldpath/value.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { readCrdKindNames } from "../../shared/schema/fromCrd.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import { isComparedWithLive } from "../documents/documentCache.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { parseCrds } from "../files/customKinds.ts";
import { readObjectKey } from "../live/liveStore.ts";
import { installsCrds } from "../render/helm/release.ts";
import type { UnitBuild, UnitBuilds } from "./builds.ts";

export interface ChartCrd {
  readonly key: ObjectKey;
  readonly value: Value;
  /** The release's objects that cannot be applied until the cluster has this CRD. */
  readonly dependents: readonly ObjectKey[];
}

type ChartCrdDependencies = Pick<SnapshotDependencies, "live" | "documentCache" | "pruning">;

/**
 * Lists the chart's CRDs that the apply may create. For an upgrade by Flux, lists only those whose kinds the release needs and the cluster
 * lacks, so that checking an installed release normally reads and parses no CRDs.
 */
export function listChartCrds({ live, documentCache, pruning }: ChartCrdDependencies, build: UnitBuild): readonly ChartCrd[] {
  const { file, release, rendering, omittedObjectCount } = build;
  if (release === undefined || rendering.crds === undefined || omittedObjectCount) return [];
  const objects = file.parts.flatMap((document) =>
    documentCache.summary(document).objects.filter((object) => isComparedWithLive(object, file.role)),
  );
  const liveAnswers = objects.map(({ key }) => ({ key, answer: live.answer(file.target, key) }));
  const keysOfUnservedKinds = liveAnswers.filter(({ answer }) => answer.state === "noSuchKind").map(({ key }) => key);
  const isInstalled = liveAnswers.some(({ answer }) => "live" in answer) || (pruning.getRemovals(file)?.objects.length ?? 0) > 0;
  const isAbsent = objects.length === 0 || keysOfUnservedKinds.length > 0 || liveAnswers.some(({ answer }) => answer.state === "absent");
  if (isInstalled ? release.upgradesCrds === undefined || keysOfUnservedKinds.length === 0 : !isAbsent || !installsCrds(release)) return [];
  return parseChartCrds(rendering.crds)
    .map(({ key, value }) => {
      const kinds = readCrdKindNames(value);
      const dependents = keysOfUnservedKinds.filter((objectKey) =>
        kinds.some(({ apiVersion, kind }) => objectKey.apiVersion === apiVersion && objectKey.kind === kind),
      );
      return { key, value, dependents };
    })
    .filter(({ dependents }) => !isInstalled || dependents.length > 0);
}

/** Lists the chart CRDs whose live state is needed to plan a build's rendered file. */
export function listChartCrdsOfFile(sources: ChartCrdDependencies, builds: UnitBuilds, file: OpenFile): readonly ChartCrd[] {
  const sourceFileBuilds = builds.listSourceFiles(file).flatMap(builds.listAllBuilds);
  const build = [builds.getPrerenderedBuild(file), ...sourceFileBuilds].find((candidate) => candidate?.file === file);
  return build === undefined ? [] : listChartCrds(sources, build);
}

const parseChartCrds = memoize((texts: readonly string[]): readonly Omit<ChartCrd, "dependents">[] => {
  const definitions = texts.flatMap((text) => parseCrds(text, undefined).definitions);
  const keyedCrds = definitions.map(({ crd }) => ({ key: { ...readObjectKey(crd), namespace: undefined }, value: crd }));
  // Several subcharts may bring the same CRD.
  return [...new Map(keyedCrds.map((keyedCrd) => [keyedCrd.key.name, keyedCrd])).values()];
});
