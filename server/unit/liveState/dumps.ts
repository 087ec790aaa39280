/**
 * Decides when an object exported from a cluster is displayed with its own managedFields. Otherwise an export is
 * treated as an ordinary manifest.
 */
import type { ObjectSummary, OpenFile } from "../openFiles/openFile.ts";
import type { LiveObjectStore } from "./liveStore.ts";

/**
 * Whether hovers read the object's own managedFields: it is a saved live object, or a dump without a live counterpart.
 */
export function usesEmbeddedManagedFields(
  liveStore: LiveObjectStore,
  { role, target }: OpenFile,
  { hasUid, isLiveDump, key }: ObjectSummary,
): boolean {
  if (!hasUid) return false;
  return (
    role.kind === "savedLive" ||
    (isLiveDump && (role.kind !== "manifest" || !("live" in liveStore.answer(target, key))))
  );
}

/**
 * Whether an object that shows its own managedFields also gets no findings, because no cluster was queried for it. A
 * failed read is still reported, as for any manifest.
 */
export function isLiveDumpWithoutFindings(liveStore: LiveObjectStore, file: OpenFile, object: ObjectSummary): boolean {
  if (!usesEmbeddedManagedFields(liveStore, file, object)) return false;
  return (
    file.role.kind !== "manifest" ||
    ["off", "untrusted", "pending"].includes(liveStore.answer(file.target, object.key).state)
  );
}
