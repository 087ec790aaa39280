/**
 * The API server keeps at most ten Update entries in managedFields, merging the oldest into one bucket entry per API
 * version. Invariant: entries of different versions never merge, so the limit can be exceeded. As in Go, an existing
 * bucket absorbs all but the oldest entry, and is itself deleted when the loop reaches it.
 * Counterpart in Go: managedfields/internal capmanagers.go.
 */
import { compareUtf8Strings } from "../fieldpath/compare.ts";
import { emptySet, union } from "../fieldpath/set.ts";
import { compareEntriesOldestFirst, serializeManagerIdentity } from "./managedFields.ts";
import type { ManagedFieldsEntry, ManagerIdentity } from "./model.ts";

const maxUpdateEntries = 10;
const ancientChangesManager = "ancient-changes";

/** Merges the oldest Update entries to respect the limit. */
export function capManagers(entries: readonly ManagedFieldsEntry[]): readonly ManagedFieldsEntry[] {
  const entriesByIdentity = new Map(entries.map((entry) => [serializeManagerIdentity(entry), entry]));
  const updatesOldestFirst = entries
    .filter((entry) => entry.operation === "Update")
    .sort(
      (a, b) =>
        compareEntriesOldestFirst(a, b) || compareUtf8Strings(serializeManagerIdentity(a), serializeManagerIdentity(b)),
    );
  let updateCount = updatesOldestFirst.length;
  /**
   * The identity of the oldest entry of each API version. When a second entry of that version must be merged, the two
   * form the "ancient-changes" bucket entry. If that bucket already exists, the oldest entry is left as it is.
   */
  const firstKeyByVersion = new Map<string, string>();
  for (const { apiVersion, time, ...entry } of updatesOldestFirst) {
    if (updateCount <= maxUpdateEntries) break;
    const key = serializeManagerIdentity({ apiVersion, ...entry });
    const firstKey = firstKeyByVersion.get(apiVersion);
    if (firstKey === undefined) {
      firstKeyByVersion.set(apiVersion, key);
      continue;
    }
    const bucket: ManagerIdentity = {
      manager: ancientChangesManager,
      operation: "Update",
      apiVersion,
      subresource: "",
    };
    const bucketKey = serializeManagerIdentity(bucket);
    const mergeSourceKey = entriesByIdentity.has(bucketKey) ? bucketKey : firstKey;
    const fields = union(entry.fields, entriesByIdentity.get(mergeSourceKey)?.fields ?? emptySet);
    entriesByIdentity.delete(mergeSourceKey);
    entriesByIdentity.set(bucketKey, { ...bucket, time, fields });
    entriesByIdentity.delete(key);
    updateCount--;
  }
  return [...entriesByIdentity.values()];
}
