/**
 * Finds out whether the StorageClass of a growing claim allows expansion. No class is read for a claim that keeps its
 * size.
 */

import { type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { findClassOfGrowingClaim } from "../../../shared/ownership/refusals/validation/claimExpansion.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { LocatedObject, OpenFile } from "../openFiles/openFile.ts";

const isClaim = ({ kind }: ObjectKey): boolean => kind === "PersistentVolumeClaim";

function findClassKey(
  { live }: SessionSources,
  { target }: OpenFile,
  key: ObjectKey,
  manifest: Value | undefined,
): ObjectKey | undefined {
  const name = findClassOfGrowingClaim(manifest, getUpToDateLiveObject(live.answer(target, key)));
  return name ? { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", namespace: undefined, name } : undefined;
}

export function listClassesOfGrowingClaims(sources: SessionSources, file: OpenFile): readonly ObjectKey[] {
  if (!file.text.includes("PersistentVolumeClaim")) return [];
  return sources.documentCache
    .findManifests(file, isClaim)
    .flatMap(({ key, value }) => findClassKey(sources, file, key, value) ?? []);
}

export function judgeStorageClass(sources: SessionSources, claim: LocatedObject): Snapshot["storageClass"] {
  const { live, documentCache, crds } = sources;
  const { file, yamlDocument, objectIndex, summary } = claim;
  if (!isClaim(summary.key)) return undefined;
  const key = findClassKey(
    sources,
    file,
    summary.key,
    documentCache.document(yamlDocument).objects[objectIndex]?.value,
  );
  if (key === undefined) return undefined;
  const answer = live.answer(file.target, key);
  const liveClass = getUpToDateLiveObject(answer);
  if (valueAt(liveClass, "allowVolumeExpansion") === true) return "expands";
  if (liveClass === undefined && answer.state !== "absent") return "unread";
  const classes = documentCache.findManifests(file, ({ kind, name }) => kind === key.kind && name === key.name);
  if (classes.some(({ value }) => valueAt(value, "allowVolumeExpansion") === true) || crds.hasExpandableClass(key.name))
    return "pending";
  return liveClass === undefined ? "missing" : "fixed";
}
