/**
 * Infers which program last applied a Helm release and by which method, from all its live objects together. The method
 * counts only while the release's own record is unread.
 *
 * Helm 4 leaves Apply entries and Helm 3 leaves Update entries, both under one name. An Update entry that is newer than
 * every Apply entry has two explanations: Helm 3 has upgraded the release, or somebody has patched the object under
 * Helm's name.
 */

import { lastAppliedPath } from "../../../apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { type FieldPath, fieldPath } from "../../../fieldpath/pathElement.ts";
import { has } from "../../../fieldpath/set.ts";
import { releaseNameAnnotation } from "../../../manifest/helmMetadata.ts";
import type { LiveObject } from "../../model/snapshot.ts";
import { isHelmManager, mayApplyManifests } from "../managers.ts";

/** `unknown`: the release was applied server-side, and Helm 3 may or may not have upgraded it since. */
export type ReleaseMethod = "server-side" | "helm3" | "unknown";

export interface ReleaseApplier {
  readonly manager: string;
  readonly method: ReleaseMethod;
}

/** A managedFields entry of Helm, or of a program that may embed it. */
export interface HelmWrite extends Pick<ManagedFieldsEntry, "manager" | "operation"> {
  /** Milliseconds since the epoch; undefined for an apply that changed no value. */
  readonly time: number | undefined;
  /** Whether it owns metadata that Helm or a chart sets, and that a patch has no reason to touch. */
  readonly ownsChartMetadata: boolean;
}

const releaseNamePath = fieldPath("metadata", "annotations", releaseNameAnnotation);

const chartMetadataPaths: readonly FieldPath[] = [
  releaseNamePath,
  fieldPath("metadata", "labels", "helm.sh/chart"),
  fieldPath("metadata", "labels", "app.kubernetes.io/version"),
];

export function listHelmWrites({ managedFields }: LiveObject): readonly HelmWrite[] {
  // Helm 3's library writes under the name of the program that embeds it.
  const mayEmbedHelm = ({ manager, operation, fields }: ManagedFieldsEntry): boolean =>
    operation === "Update" &&
    has(fields, releaseNamePath) &&
    !has(fields, lastAppliedPath) &&
    mayApplyManifests(manager);
  return managedFields
    .filter((entry) => entry.subresource === "" && (isHelmManager(entry.manager) || mayEmbedHelm(entry)))
    .map(({ manager, operation, time, fields }) => ({
      manager,
      operation,
      time: time === undefined ? undefined : Date.parse(time),
      ownsChartMetadata: chartMetadataPaths.some((path) => has(fields, path)),
    }));
}

/**
 * `writes` are those of all the release's objects. Another program counts only if the deployer has written nothing under
 * its `usualManager`. Undefined if there are no writes.
 */
export function inferReleaseApplier(writes: readonly HelmWrite[], usualManager: string): ReleaseApplier | undefined {
  const managers = writes.toSorted((a, b) => (b.time ?? 0) - (a.time ?? 0)).map(({ manager }) => manager);
  const manager = managers.includes(usualManager) ? usualManager : (managers.find(isHelmManager) ?? managers[0]);
  if (manager === undefined) return undefined;
  return { manager, method: inferMethod(writes.filter((write) => write.manager === manager)) };
}

function inferMethod(writes: readonly HelmWrite[]): ReleaseMethod {
  const applies = writes.filter(({ operation }) => operation === "Apply");
  if (applies.length === 0) return "helm3";
  const lastApplyTime = applies.reduce((newest, { time = newest }) => Math.max(newest, time), Number.NEGATIVE_INFINITY);
  if (!Number.isFinite(lastApplyTime)) return "server-side";
  const laterUpdates = writes.filter(
    ({ operation, time }) => operation === "Update" && time !== undefined && time >= lastApplyTime,
  );
  if (laterUpdates.length === 0) return "server-side";
  return laterUpdates.some(({ ownsChartMetadata, time }) => ownsChartMetadata && time !== lastApplyTime)
    ? "helm3"
    : "unknown";
}
