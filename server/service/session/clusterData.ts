/** Keeps a session's cluster data to what its open files need. */
import type { SnapshotDependencies } from "../../analysis/snapshots.ts";
import type { OpenFile } from "../../documents/openFile.ts";
import { getClusterObjectId, getTargetId } from "../../documents/targets.ts";

/** Evicts cached objects that no open file refers to. */
export function evictUnusedObjects({ openFiles, live, namespaces, releases, pruning }: SnapshotDependencies): void {
  const objects = openFiles.listObjectKeys();
  const usedObjectIds = new Set(
    [...objects, ...openFiles.listAll().flatMap(pruning.listPruneCandidates)].map(({ target, key }) => getClusterObjectId(target, key)),
  );
  namespaces.evictAllExcept(objects);
  releases.evictAllExcept(usedObjectIds);
  live.evictAllExcept(usedObjectIds);
}

/** Revalidates the schemas of visible files, since a CRD can change without any object changing. */
export function revalidateSchemas({ kinds }: SnapshotDependencies, visibleFiles: readonly OpenFile[]): void {
  const hasKind = ({ parts }: OpenFile, kind: string): boolean =>
    parts.some(({ summary }) => summary?.objects.some(({ key }) => key.kind === kind));
  kinds.refetchSchemasInUse((target, kind) =>
    visibleFiles.some((file) => getTargetId(file.target) === getTargetId(target) && hasKind(file, kind)),
  );
}

export function discardClusterData(sources: SnapshotDependencies): void {
  const { kinds, appliers, namespaces, resourcePolicies, releases, inventories, live } = sources;
  kinds.clear();
  appliers.reset();
  namespaces.evictAllExcept([]);
  resourcePolicies.clear();
  releases.evictAllExcept(new Set());
  inventories.clear();
  live.evictAllExcept(new Set());
}
