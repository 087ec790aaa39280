/**
 * Decides how to write a value that a YAML anchor shares among several fields. It is written at the anchor if all of
 * them have that live value. Otherwise the one use gets a value of its own.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, field } from "../../../shared/fieldpath/pathElement.ts";
import { dropFields } from "../../../shared/manifest/dropFields.ts";
import { findFieldOccurrences, findKeyEntries, nodeAt } from "../../../shared/manifest/locate.ts";
import type { FieldValueWrite } from "../../../shared/manifest/writeValues.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { findExistingPathPrefix, getChildType, valueAtPath } from "../../../shared/typed/atPath.ts";
import { listItemPathElements } from "../../../shared/typed/listItem.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { resolveAlias, type YamlNode } from "../../../shared/yaml/node.ts";
import type { FieldChange } from "./writeLiveValue.ts";
import { buildLiveValueEdits } from "./writeLiveValue.ts";

/** Lists the further writes that follow from writing these values at their anchors. */
export function listAnchorPartners(snapshot: Snapshot, writes: readonly FieldValueWrite[]): readonly FieldValueWrite[] {
  const partners: FieldValueWrite[] = [];
  for (const { path, value } of writes) {
    const paths = findOtherUses(snapshot, path) ?? [];
    if (!paths.every((other) => hasLiveValueAt(snapshot, { path: other, value }))) continue;
    partners.push(...selectUnwritten(paths, [...writes, ...partners]).map((other) => ({ path: other, value })));
  }
  return partners;
}

/** Whether the writes split a field from the other uses of its anchor. It needs no edit, so a keystroke can afford it. */
export function splitsAlias(snapshot: Snapshot, writes: readonly FieldValueWrite[]): boolean {
  return writes.some(
    ({ path }) =>
      selectUnwritten(findOtherUses(snapshot, path) ?? [], writes).length > 0 && !canBeOverridden(snapshot, path),
  );
}

/** Why the text cannot lose a field, such as one that a merge key would bring back. Phrased to end a sentence. */
export function explainSharedRemoval(snapshot: Snapshot, path: FieldPath): string | undefined {
  const { object, kind, rendered } = snapshot;
  if (rendered !== undefined || nodeAt(object, path, kind.type) === undefined) return undefined;
  const reason = dropFields(object, [path], kind.type).refused[0]?.reason;
  return reason && buildLiveValueEdits(snapshot, { path, live: undefined }) === undefined ? reason : undefined;
}

/** Why the manifest's text cannot take these changes, phrased to end a sentence. */
export function explainUneditableText(snapshot: Snapshot, changes: readonly FieldChange[]): string {
  const { object, kind } = snapshot;
  const [refusal] = changes.flatMap(({ path, live }) =>
    live === undefined ? (explainSharedRemoval(snapshot, path) ?? []) : [],
  );
  if (refusal !== undefined) return refusal;
  const isShared = changes.some(({ path }) => {
    const target = nodeAt(object, findExistingPathPrefix(object.value, path, kind.type), kind.type);
    return target !== undefined && (target.isSharedByAnchor || containsSharedNode(target.node));
  });
  return isShared
    ? "a YAML anchor shares a part of it with other fields"
    : "the edit would have to rewrite other lines";
}

function containsSharedNode(node: YamlNode): boolean {
  if (node.kind === "alias" || node.uses.length > 0) return true;
  return "entries" in node && node.entries.some(({ value }) => containsSharedNode(value));
}

function hasLiveValueAt({ live, kind }: Snapshot, { path, value }: FieldValueWrite): boolean {
  const liveValue = valueAtPath(getUpToDateLiveObject(live), path, kind.type);
  return liveValue !== undefined && equalValues(liveValue, value);
}

function selectUnwritten(paths: readonly FieldPath[], writes: readonly FieldValueWrite[]): readonly FieldPath[] {
  return paths.filter((path) => !writes.some((write) => equalPaths(write.path, path)));
}

/** Whether a merge key brings the scalar into a map that nothing else shares. */
function canBeOverridden({ object, kind }: Snapshot, path: FieldPath): boolean {
  const occurrence = findFieldOccurrences(object.source.root, path, kind.type).find(({ effective }) => effective);
  return (
    occurrence?.indirection?.kind === "merge" &&
    resolveAlias(occurrence.entry.value).kind === "scalar" &&
    nodeAt(object, path.slice(0, -1), kind.type)?.isSharedByAnchor === false
  );
}

/** The other fields that an edit of the field's text changes. A new field is written into the text of its parent. */
function findOtherUses(snapshot: Snapshot, path: FieldPath): readonly FieldPath[] | undefined {
  const { object, kind, rendered } = snapshot;
  // A rendering is edited in its sources.
  if (rendered !== undefined) return undefined;
  const existingPath = findExistingPathPrefix(object.value, path, kind.type);
  const target = nodeAt(object, existingPath, kind.type);
  const uses = target?.isSharedByAnchor ? indexSharedNodes(snapshot).get(target.node) : undefined;
  return uses
    ?.filter((use) => !equalPaths(use, existingPath))
    .map((use) => [...use, ...path.slice(existingPath.length)]);
}

/** The fields whose value each node at or below an anchor is. The parser has bounded what aliases expand to. */
const indexSharedNodes: (snapshot: Snapshot) => ReadonlyMap<YamlNode, readonly FieldPath[]> = memoize(
  ({ object, kind }) => {
    const usesByNode = new Map<YamlNode, FieldPath[]>();
    const visit = (written: YamlNode, path: FieldPath, type: SchemaType | undefined, isInShared = false): void => {
      const node = resolveAlias(written);
      // A merged key is visited without its anchor, which the text has named before.
      const uses = isInShared || node.uses.length > 0 ? getOrCompute(usesByNode, node, () => []) : usesByNode.get(node);
      uses?.push(path);
      if (node.kind === "scalar") return;
      const elements =
        node.kind === "map" ? [...(node.value?.keys() ?? [])].map(field) : listItemPathElements(node.value ?? [], type);
      for (const [index, element] of elements.entries()) {
        const entry =
          node.kind === "map" && element.kind === "field"
            ? findKeyEntries(node, element.name).find(({ effective }) => effective)?.entry
            : node.entries[index];
        if (entry !== undefined)
          visit(entry.value, [...path, element], type && getChildType(type, element), uses !== undefined);
      }
    };
    visit(object.source.root, [], kind.type);
    return usesByNode;
  },
);
