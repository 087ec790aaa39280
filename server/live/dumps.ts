/** Decides when an object that came from a cluster is shown as it is. In all other cases an export is an ordinary manifest. */
import type { ObjectSummary, OpenFile } from "../documents/openFile.ts";
import type { LiveStore } from "./liveStore.ts";

/** Whether hovers read the object's own managedFields: it is a saved live object, or a dump without a live counterpart. */
export function showsOwnManagedFields(live: LiveStore, { role, target }: OpenFile, { hasUid, isDump, key }: ObjectSummary): boolean {
  if (!hasUid) return false;
  return role.kind === "savedLive" || (isDump && (role.kind !== "manifest" || !("live" in live.answer(target, key))));
}

/** Whether the object also gets no findings, because no cluster has been asked. A failed read is reported as for any manifest. */
export function isReadOnlyView(live: LiveStore, file: OpenFile, object: ObjectSummary): boolean {
  if (!showsOwnManagedFields(live, file, object)) return false;
  return file.role.kind !== "manifest" || ["off", "untrusted", "pending"].includes(live.answer(file.target, object.key).state);
}
