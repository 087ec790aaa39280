/**
 * Decides when an object exported from a cluster is displayed with its own managedFields. Otherwise an export is
 * treated as an ordinary manifest.
 */
import type { ObjectSummary, OpenFile } from "../openFiles/openFile.ts";
import type { LiveObjectStore } from "./liveStore.ts";

/**
 * Whether hovers use the managedFields that are written in the file instead of those in the cluster. They do for a
 * saved live object, and for an exported object for which no live object was found.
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
 * Whether an exported object gets no findings. That is so if it is displayed with the managedFields in its file and no
 * cluster was queried for it, unless the user has pointed at its file. If the cluster was queried and the read failed,
 * the failure is reported as for any manifest.
 */
export function isLiveDumpWithoutFindings(liveStore: LiveObjectStore, file: OpenFile, object: ObjectSummary): boolean {
  if (isNamedManifest(file) || !usesEmbeddedManagedFields(liveStore, file, object)) return false;
  return (
    file.role.kind !== "manifest" ||
    ["off", "untrusted", "pending"].includes(liveStore.answer(file.target, object.key).state)
  );
}

/** Whether an export in this file is meant to be applied. One that merely lies in a folder may be somebody's dump. */
export function isNamedManifest({ isNamed, role, rendered }: OpenFile): boolean {
  return isNamed && role.kind === "manifest" && rendered === undefined;
}
