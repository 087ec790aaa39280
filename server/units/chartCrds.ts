/** Finds the CRDs of a chart's `crds/` folders that its apply creates where they are missing. They are not objects of the release. */
import type { Value } from "../../shared/fieldpath/value.ts";
import { memoize } from "../../shared/ownership/memoize.ts";
import { readCrdKindNames } from "../../shared/schema/fromCrd.ts";
import type { SnapshotSources } from "../analysis/snapshots.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import { isCompared } from "../documents/documentCache.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { parseCrds } from "../files/customKinds.ts";
import { readObjectKey } from "../live/liveStore.ts";
import { installsCrds } from "../render/helm/release.ts";
import type { Build, Builds } from "./builds.ts";

export interface ChartCrd {
  readonly key: ObjectKey;
  readonly value: Value;
  /** The release's objects that cannot be applied until the cluster has this CRD. */
  readonly dependents: readonly ObjectKey[];
}

type Sources = Pick<SnapshotSources, "live" | "documentCache" | "pruning">;

/** An upgrade by Flux lists only the CRDs that its objects wait for, so that checking an installed release reads and parses none. */
export function listChartCrds({ live, documentCache, pruning }: Sources, build: Build): readonly ChartCrd[] {
  const { file, release, rendering, omittedObjects } = build;
  if (release === undefined || rendering.crds === undefined || omittedObjects) return [];
  const objects = file.parts.flatMap((part) => documentCache.summary(part).objects.filter((one) => isCompared(one, file.role)));
  const answers = objects.map(({ key }) => ({ key, answer: live.answer(file.target, key) }));
  const unserved = answers.filter(({ answer }) => answer.state === "noSuchKind").map(({ key }) => key);
  const isInstalled = answers.some(({ answer }) => "live" in answer) || (pruning.getRemovals(file)?.objects.length ?? 0) > 0;
  const isAbsent = objects.length === 0 || unserved.length > 0 || answers.some(({ answer }) => answer.state === "absent");
  if (isInstalled ? release.upgradesCrds === undefined || unserved.length === 0 : !isAbsent || !installsCrds(release)) return [];
  return parseDefinitions(rendering.crds)
    .map(({ key, value }) => {
      const kinds = readCrdKindNames(value);
      const dependents = unserved.filter((one) => kinds.some(({ apiVersion, kind }) => one.apiVersion === apiVersion && one.kind === kind));
      return { key, value, dependents };
    })
    .filter(({ dependents }) => !isInstalled || dependents.length > 0);
}

/** The CRDs whose live state the plan of a rendered file needs. */
export function listChartCrdsOfFile(sources: Sources, builds: Builds, file: OpenFile): readonly ChartCrd[] {
  const ofSources = builds.listSourceFiles(file).flatMap((one) => [builds.getBuild(one), ...builds.listConfiguredBy(one)]);
  const build = [builds.getPinned(file), ...ofSources].find((one) => one?.file === file);
  return build === undefined ? [] : listChartCrds(sources, build);
}

const parseDefinitions = memoize((texts: readonly string[]): readonly Omit<ChartCrd, "dependents">[] => {
  const definitions = texts.flatMap((text) => parseCrds(text, undefined).definitions);
  const keyed = definitions.map(({ crd }) => ({ key: { ...readObjectKey(crd), namespace: undefined }, value: crd }));
  // Several subcharts may bring the same CRD.
  return [...new Map(keyed.map((one) => [one.key.name, one])).values()];
});
