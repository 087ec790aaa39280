/** Predicts the hooks of a rendered release through `Deployer.hooks`. */

import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import {
  findDeployer,
  type HookRun,
  readDeployerConfig,
  startsNothing,
  type UnitFindingDraft,
} from "../../desiredState/deployers/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { isHook } from "../analysis/hooks.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { UnitBuild } from "./builds.ts";
import { locateObjectSource } from "./sourceLocations.ts";

export interface PredictedHook extends HookRun {
  readonly key: ObjectKey;
  /** The index among the rendered objects. */
  readonly index: number;
}

export function predictReleaseHooks(build: UnitBuild, sources: SessionSources): readonly PredictedHook[] {
  const { live, documentCache, releases } = sources;
  const { file, rendering } = build;
  const unitConfig = readDeployerConfig(live, file, build.deployer);
  const deployer = findDeployer(unitConfig);
  const predictHook = deployer?.hooks?.predict;
  if (deployer === undefined || predictHook === undefined) return [];
  const summaries = file.parts.map((document) => documentCache.summary(document).objects[0]);
  if (summaries.every((summary) => summary?.hook === undefined)) return [];
  return summaries.flatMap((summary, index) => {
    const { value: manifest, unknownInputs = [] } = rendering.objects[index] ?? {};
    if (summary === undefined || manifest === undefined || !isHook(sources, file, summary)) return [];
    const { key } = summary;
    const config = releases.complete(unitConfig, file, key);
    const { method } = deployer.chooseApply({ ...config, manifest, live: undefined }, undefined);
    const isNameKnown =
      summary.namelessReason === undefined && !unknownInputs.some(({ fields }) => fields.includes(""));
    const liveObject = isNameKnown ? getUpToDateLiveObject(live.answer(file.target, key)) : undefined;
    const { action, finding } = predictHook({
      key,
      manifest,
      liveObject,
      method,
      release: build.release,
      dataKinds: file.dataKinds,
    });
    return { key, index, action, ...(finding && !startsNothing(unitConfig.decision) && { finding }) };
  });
}

export function listHookFindings(build: UnitBuild, sources: SessionSources): readonly UnitFindingDraft[] {
  return predictReleaseHooks(build, sources).flatMap(({ finding, index }) =>
    finding === undefined ? [] : { ...locateObjectSource(build, index), unitName: build.name, ...finding },
  );
}
