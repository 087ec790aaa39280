/**
 * The API server keeps at most ten Update entries, merging the oldest into one bucket per API version.
 * Invariant: entries of different versions never merge, so the limit can be exceeded. As in Go, an existing bucket absorbs all but the
 * oldest entry, and is itself lost when its turn comes.
 * Counterpart in Go: managedfields/internal capmanagers.go.
 */
import { compareNames } from "../fieldpath/compare.ts";
import { emptySet, union } from "../fieldpath/set.ts";
import { serializeIdentity } from "./identity.ts";
import { compareAge } from "./managedFields.ts";
import type { ManagedFieldsEntry, ManagerIdentity } from "./model.ts";

const maxUpdates = 10;
const bucketManager = "ancient-changes";

/** Merges the oldest Update entries to respect the limit. */
export function capManagers(entries: readonly ManagedFieldsEntry[]): readonly ManagedFieldsEntry[] {
  const byIdentity = new Map(entries.map((entry) => [serializeIdentity(entry), entry]));
  const oldest = entries
    .filter((entry) => entry.operation === "Update")
    .sort((a, b) => compareAge(a, b) || compareNames(serializeIdentity(a), serializeIdentity(b)));
  let left = oldest.length;
  /** The first entry of each version. It becomes the bucket when a second one must be merged, unless a bucket exists. */
  const firsts = new Map<string, string>();
  for (const { apiVersion, time, ...entry } of oldest) {
    if (left <= maxUpdates) break;
    const key = serializeIdentity({ apiVersion, ...entry });
    const first = firsts.get(apiVersion);
    if (first === undefined) {
      firsts.set(apiVersion, key);
      continue;
    }
    const bucket: ManagerIdentity = { manager: bucketManager, operation: "Update", apiVersion, subresource: "" };
    const bucketKey = serializeIdentity(bucket);
    const source = byIdentity.has(bucketKey) ? bucketKey : first;
    const fields = union(entry.fields, byIdentity.get(source)?.fields ?? emptySet);
    byIdentity.delete(source);
    byIdentity.set(bucketKey, { ...bucket, time, fields });
    byIdentity.delete(key);
    left--;
  }
  return [...byIdentity.values()];
}
