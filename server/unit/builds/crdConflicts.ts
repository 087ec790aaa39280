/**
 * Predicts the conflicts of a chart's `crds/`, which a first install by Helm 4 applies server-side over the cluster's
 * CRDs.
 */

import type { Conflict } from "../../../shared/apply/model.ts";
import { predictApply } from "../../../shared/apply/predictApply.ts";
import { isMap, type ValueMap } from "../../../shared/fieldpath/value.ts";
import type { LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isHelmManager } from "../../../shared/ownership/owners/managers.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { InstalledCrd } from "../../repository/deployers/public.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import { locateObjects } from "../openFiles/documentCache.ts";
import type { UnitBuild } from "./builds.ts";
import { isFirstInstallWithCrds, parseChartCrds } from "./chartCrds.ts";

/**
 * Lists the CRDs in the chart's `crds/` folder that a first install applies, each with its predicted conflicts. The
 * list is empty unless the helm command installs the release server-side and without forcing conflicts.
 */
export function listInstalledCrds(sources: SnapshotDependencies, build: UnitBuild): readonly InstalledCrd[] {
  const { file, unit, rendering } = build;
  if (unit.deployer !== undefined || rendering.helmMajor === 3 || !isFirstInstallWithCrds(sources, build)) return [];
  if (!isAppliedWithoutForce(sources, build)) return [];
  return parseChartCrds(rendering.crds ?? []).map((crd) => {
    const { key, value } = crd;
    const live = sources.live.answer(file.target, key);
    const kind = sources.kinds.getKindInfo(file.target, key.apiVersion, key.kind);
    const isComparable =
      live.state === "live" && live.stale === undefined && isMap(value) && kind.schemaSource !== "deduced";
    return { ...crd, live, conflicts: isComparable ? predictConflicts(value)(live.live)(kind) : [] };
  });
}

/**
 * Whether Helm applies the release's objects server-side and without force. Its output may also be piped into kubectl.
 */
function isAppliedWithoutForce({ documentCache, appliers }: SnapshotDependencies, { file }: UnitBuild): boolean {
  const objects = file.parts.flatMap((document) => locateObjects(documentCache, file, document));
  const object = objects.find(({ summary }) => summary.hook === undefined && summary.namelessReason === undefined);
  const applier = object && appliers.resolve(object);
  return (
    applier?.decided === true &&
    isHelmManager(applier.manager) &&
    applier.with === "server-side" &&
    applier.force !== true
  );
}

/** Memoized, because schemas are large and the merge is repeated on each keystroke. */
const predictConflicts = memoize((config: ValueMap) =>
  memoize((live: LiveObject) =>
    memoize(({ type, typeAt, resetFields }: Snapshot["kind"]): readonly Conflict[] => {
      const outcome = predictApply({
        live,
        config,
        type,
        typeAt,
        resetFields,
        manager: "helm",
        force: false,
        subresource: "",
      });
      return outcome.verdict === "conflict" ? outcome.conflicts : [];
    }),
  ),
);
