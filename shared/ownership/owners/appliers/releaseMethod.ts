/**
 * Infers how the helm command last applied a release, without reading the release. One method holds for all its objects.
 *
 * Helm 4 leaves Apply entries and Helm 3 leaves Update entries, both under the name `helm`. An Update entry that is
 * newer than every Apply entry has two explanations: Helm 3 has upgraded the release, or somebody has patched the object
 * under Helm's name. Only an upgrade leaves a revision, so the times of the revisions tell the two apart.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { type FieldPath, fieldPath } from "../../../fieldpath/pathElement.ts";
import { has } from "../../../fieldpath/set.ts";
import type { ReleaseRevision } from "../../../manifest/helmMetadata.ts";
import type { LiveObject } from "../../model/snapshot.ts";
import { helmManager } from "../managerTable.ts";

/** `unknown`: the release was applied server-side, and Helm 3 may or may not have upgraded it since. */
export type ReleaseMethod = "server-side" | "helm3" | "unknown";

/** A managedFields entry under Helm's name. */
export interface HelmWrite {
  readonly operation: ManagedFieldsEntry["operation"];
  /** Milliseconds since the epoch; undefined for an apply that changed no value. */
  readonly time: number | undefined;
  /** Whether it owns metadata that Helm or a chart sets, and that a patch has no reason to touch. */
  readonly ownsChartMetadata: boolean;
}

const chartMetadataPaths: readonly FieldPath[] = [
  fieldPath("metadata", "annotations", "meta.helm.sh/release-name"),
  fieldPath("metadata", "labels", "helm.sh/chart"),
  fieldPath("metadata", "labels", "app.kubernetes.io/version"),
];

export function listHelmWrites({ managedFields }: LiveObject): readonly HelmWrite[] {
  return managedFields
    .filter(({ manager, subresource }) => manager === helmManager && subresource === "")
    .map(({ operation, time, fields }) => ({
      operation,
      time: time === undefined ? undefined : Date.parse(time),
      ownsChartMetadata: chartMetadataPaths.some((path) => has(fields, path)),
    }));
}

/**
 * `writes` are those of all the release's objects. `revisions` are in ascending order, or undefined if they were not
 * listed. Returns undefined if nothing was written under Helm's name.
 */
export function inferReleaseMethod(
  writes: readonly HelmWrite[],
  revisions: readonly ReleaseRevision[] | undefined,
): ReleaseMethod | undefined {
  if (writes.length === 0) return undefined;
  const periods = toPeriods(revisions ?? []);
  const updates = writes.filter(({ operation }) => operation === "Update");
  const hasHelm3Entry = updates.some(({ ownsChartMetadata }) => ownsChartMetadata);
  const isAfterLastRevision = ({ time }: HelmWrite): boolean =>
    time !== undefined && time > (periods.at(-1)?.end ?? Number.POSITIVE_INFINITY);
  // The reverse happens too: somebody applies an object of a Helm 3 release server-side under Helm's name.
  const applies = writes.filter(
    (write) => write.operation === "Apply" && !(hasHelm3Entry && isAfterLastRevision(write)),
  );
  // A write that replaces every field also erases the Apply entry, so an Update entry alone does not prove Helm 3.
  if (applies.length === 0) return hasHelm3Entry || !updates.every(isAfterLastRevision) ? "helm3" : "unknown";
  const lastApplyTime = applies.reduce((newest, { time = newest }) => Math.max(newest, time), Number.NEGATIVE_INFINITY);
  if (!Number.isFinite(lastApplyTime)) return "server-side";
  const methods = updates.map((update) => explainUpdate(update, lastApplyTime, periods));
  if (methods.includes("helm3")) return "helm3";
  return methods.includes("unknown") ? "unknown" : "server-side";
}

/** The time in which a revision wrote its objects, in milliseconds since the epoch. NaN if it is unknown. */
interface RevisionPeriod {
  readonly start: number;
  /** Shows the end only if the revision is deployed: Helm writes its Secret again when it is superseded. */
  readonly end: number;
  readonly isDeployed: boolean;
}

function toPeriods(revisions: readonly ReleaseRevision[]): readonly RevisionPeriod[] {
  return revisions.map(({ status, startedAt = "", lastWrittenAt = "" }) => ({
    start: Date.parse(startedAt),
    end: Date.parse(lastWrittenAt),
    isDeployed: status === "deployed",
  }));
}

/** Timestamps have whole seconds, so writes that follow each other at once can be this far apart. */
const timeResolutionMs = 1_000;
/** How long after its start a revision is expected to be still writing objects. */
const usualRevisionMs = 60_000;

/** Returns the method that one Update entry shows for a release that also has Apply entries. */
function explainUpdate(
  { time, ownsChartMetadata }: HelmWrite,
  lastApplyTime: number,
  periods: readonly RevisionPeriod[],
): ReleaseMethod {
  if (time === undefined || time < lastApplyTime) return "server-side";
  const earlierPeriods = periods.filter(({ start }) => start <= time);
  if (earlierPeriods.length === 0) return ownsChartMetadata && time > lastApplyTime ? "helm3" : "unknown";
  // A revision that left no Apply entry is Helm 3's, or an upgrade by Helm 4 that changed nothing. A patch may have
  // followed the latter within its last second.
  const laterUpgrades = earlierPeriods.filter(({ start }) => start > lastApplyTime);
  if (laterUpgrades.length > 0)
    return ownsChartMetadata || laterUpgrades.some(({ end, isDeployed }) => isDeployed && time < end)
      ? "helm3"
      : "unknown";
  // An upgrade that started in the second of the last apply has made that apply, unless the revision before it did.
  const mayHaveFollowedApply = earlierPeriods.some(
    ({ start }, index) =>
      start === lastApplyTime && start - (earlierPeriods[index - 1]?.start ?? Number.NaN) <= usualRevisionMs,
  );
  return mayHaveFollowedApply && time - lastApplyTime <= timeResolutionMs ? "unknown" : "server-side";
}
