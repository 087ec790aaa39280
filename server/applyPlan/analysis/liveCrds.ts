/**
 * Decides which CRDs to read from the cluster. A custom resource's CRD is read only if the resource's managedFields
 * have entries at other API versions.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { getApiGroup } from "../../../shared/schema/kindNames.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { listOtherApiVersions } from "../liveState/liveAnswers.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

function findCrdKey(
  { live, kinds, crds }: SessionSources,
  { target }: OpenFile,
  key: ObjectKey,
): ObjectKey | undefined {
  const { apiVersion, kind } = key;
  if (
    findBundledKind(apiVersion, kind) !== undefined ||
    listOtherApiVersions(live.answer(target, key), key).length === 0
  )
    return undefined;
  // The live CRD is irrelevant if an earlier unit of the same commit replaces it.
  if (crds.findKindAppliedEarlier(apiVersion, kind) !== undefined) return undefined;
  const plural =
    (kinds.getClusterKind(target, apiVersion, kind) ?? crds.findCustomKind(apiVersion, kind))?.resource ??
    `${kind.toLowerCase()}s`;
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    namespace: undefined,
    name: `${plural}.${getApiGroup(apiVersion)}`,
  };
}

/** Lists the CRDs to read. `keys` are those of the file's objects whose live objects have been read. */
export function listCrdsOfVersionedObjects(
  sources: SessionSources,
  file: OpenFile,
  keys: readonly ObjectKey[],
): readonly ObjectKey[] {
  const crdKeys = keys.flatMap((key) => findCrdKey(sources, file, key) ?? []);
  return [...new Map(crdKeys.map((key) => [key.name, key])).values()];
}

export function findLiveCrd(sources: SessionSources, file: OpenFile, key: ObjectKey): Value | undefined {
  const crdKey = findCrdKey(sources, file, key);
  return crdKey && getUpToDateLiveObject(sources.live.answer(file.target, crdKey));
}
