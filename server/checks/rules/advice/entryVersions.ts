/**
 * Builds the command that records managedFields entries at the manifest's API version. It changes no value, and every
 * owner stays.
 */

import { encodeManagedFields, serializeManagerIdentity } from "../../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { union } from "../../../../shared/fieldpath/set.ts";
import { listAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import {
  buildPatchCommand,
  createPatchOperation,
  toKubectlObjectTarget,
} from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { groupBy } from "../../../../shared/util/collections.ts";

/**
 * Builds the JSON patch command that sets the `apiVersion` of `oldEntries` to the manifest's. The patch has a `test`
 * for each entry that it changes, because a test of `resourceVersion` would fail after any status write.
 */
export function buildEntryVersionRepair(
  snapshot: Snapshot,
  oldEntries: readonly ManagedFieldsEntry[],
): AdvisedCommand | undefined {
  const target = toKubectlObjectTarget(snapshot);
  const storedEntries = listAt(target?.live.object, "metadata", "managedFields");
  if (target === undefined || storedEntries.length !== target.live.managedFields.length) return undefined;
  const { apiVersion } = snapshot.object;
  const entries = target.live.managedFields.map((entry, index) => ({
    entry,
    index,
    isOld: oldEntries.includes(entry),
  }));
  // Group the entries by the identity that they will have after the patch. An Update entry's identity includes its
  // apiVersion, so the patch can give two entries the same identity, and the server would keep only the last.
  const groups = [
    ...groupBy(entries, ({ entry, isOld }) =>
      serializeManagerIdentity(isOld ? { ...entry, apiVersion } : entry),
    ).values(),
  ].filter((group) => group.some(({ isOld }) => isOld));
  const getPath = (index: number, ...keys: readonly string[]) => ["metadata", "managedFields", index, ...keys];
  const tests = groups.flat().map(({ index }) => createPatchOperation("test", getPath(index), storedEntries[index]));
  const replacements = groups.flatMap(([{ entry, index }, ...others]): readonly Value[] => {
    const versionReplacement = createPatchOperation("replace", getPath(index, "apiVersion"), apiVersion);
    if (others.length === 0) return [versionReplacement];
    const fields = others.reduce((set, other) => union(set, other.entry.fields), entry.fields);
    const [mergedEntry] = listAt(encodeManagedFields([{ ...entry, fields }]));
    return [
      versionReplacement,
      createPatchOperation("replace", getPath(index, "fieldsV1"), valueAt(mergedEntry, "fieldsV1")),
    ];
  });
  const mergedIndexes = groups.flatMap(([, ...others]) => others.map(({ index }) => index)).sort((a, b) => b - a);
  const removals = mergedIndexes.map((index) => createPatchOperation("remove", getPath(index)));
  return buildPatchCommand(target, "update the entry's version", [...tests, ...replacements, ...removals]);
}
