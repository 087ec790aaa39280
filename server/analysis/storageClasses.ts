/** Finds out whether the StorageClass of a growing claim allows expansion. No class is read for a claim that keeps its size. */
import { stringAt, valueAt } from "../../shared/fieldpath/value.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../shared/ownership/snapshot.ts";
import { findClassOfGrowingClaim } from "../../shared/ownership/validation/claimExpansion.ts";
import type { ObjectKey } from "../cluster/ports.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import type { LocatedObject, OpenFile } from "../documents/openFile.ts";
import type { CrdLookup } from "../live/crds.ts";
import type { LiveObjectStore } from "../live/liveStore.ts";

type ObjectInFile = Omit<LocatedObject, "range">;

interface ClassSources {
  readonly live: LiveObjectStore;
  readonly documentCache: DocumentCache;
  readonly crds: CrdLookup;
}

function findClassKey(
  { live, documentCache }: ClassSources,
  { file, yamlDocument, objectIndex, summary }: ObjectInFile,
): ObjectKey | undefined {
  if (summary.key.kind !== "PersistentVolumeClaim") return undefined;
  const manifest = documentCache.document(yamlDocument).objects[objectIndex]?.value;
  const name = findClassOfGrowingClaim(manifest, getUpToDateLiveObject(live.answer(file.target, summary.key)));
  return name ? { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", namespace: undefined, name } : undefined;
}

export function listClassesOfGrowingClaims(sources: ClassSources, file: OpenFile): readonly { readonly key: ObjectKey }[] {
  return listObjectsOfKind(sources, file, "PersistentVolumeClaim").flatMap((claim) => {
    const key = findClassKey(sources, claim);
    return key === undefined ? [] : { key };
  });
}

export function judgeStorageClass(sources: ClassSources, claim: ObjectInFile): Snapshot["storageClass"] {
  const key = findClassKey(sources, claim);
  if (key === undefined) return undefined;
  const answer = sources.live.answer(claim.file.target, key);
  const liveClass = getUpToDateLiveObject(answer);
  if (valueAt(liveClass, "allowVolumeExpansion") === true) return "expands";
  if (liveClass === undefined && answer.state !== "absent") return "unread";
  const isInSameApply = listObjectsOfKind(sources, claim.file, key.kind).some(({ yamlDocument, objectIndex }) => {
    const manifest = sources.documentCache.document(yamlDocument).objects[objectIndex]?.value;
    return stringAt(manifest, "metadata", "name") === key.name && valueAt(manifest, "allowVolumeExpansion") === true;
  });
  if (isInSameApply || sources.crds.hasExpandableClass(key.name)) return "pending";
  return liveClass === undefined ? "missing" : "fixed";
}

function listObjectsOfKind({ documentCache }: ClassSources, file: OpenFile, kind: string): readonly ObjectInFile[] {
  if (!file.text.includes(kind)) return [];
  return file.parts.flatMap((yamlDocument) =>
    documentCache
      .summary(yamlDocument)
      .objects.flatMap((summary, objectIndex) => (summary.key.kind === kind ? { file, yamlDocument, objectIndex, summary } : [])),
  );
}
