/** Keeps a session's cluster data to what its open files need. */
import type { OpenFile } from "../documents/openFile.ts";
import { getClusterObjectId, getTargetId } from "../documents/targets.ts";
import type { SessionState } from "./sessionState.ts";

/** Evicts cached objects that no open file refers to. */
export function evictUnusedObjects({ openFiles, snapshotSources }: SessionState): void {
  const { live: liveStore, namespaces, releases, pruning } = snapshotSources;
  const objects = openFiles.listObjectKeys();
  const usedObjectIds = new Set(
    [...objects, ...openFiles.listAll().flatMap(pruning.listPruneCandidates)].map(({ target, key }) => getClusterObjectId(target, key)),
  );
  namespaces.evictAllExcept(objects);
  releases.evictAllExcept(usedObjectIds);
  liveStore.evictAllExcept(usedObjectIds);
}

/** Revalidates the schemas of visible files, since a CRD can change without any object changing. */
export function revalidateSchemas({ snapshotSources: { kinds } }: SessionState, visibleFiles: readonly OpenFile[]): void {
  const hasKind = ({ parts }: OpenFile, kind: string): boolean =>
    parts.some(({ summary }) => summary?.objects.some(({ key }) => key.kind === kind));
  kinds.refetchSchemasInUse((target, kind) =>
    visibleFiles.some((file) => getTargetId(file.target) === getTargetId(target) && hasKind(file, kind)),
  );
}

export function discardClusterData({ inventories, snapshotSources }: SessionState): void {
  const { kinds, appliers, namespaces, resourcePolicies, releases, live } = snapshotSources;
  kinds.clear();
  appliers.reset();
  namespaces.evictAllExcept([]);
  resourcePolicies.clear();
  releases.evictAllExcept(new Set());
  inventories.clear();
  live.evictAllExcept(new Set());
}
