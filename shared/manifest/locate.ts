/**
 * Maps between field paths and text locations. A path has several locations if a key or list item is duplicated, or a
 * merge key (`<<`) also sets it. Later map entries win, and merged entries count at the position of the `<<`.
 * Invariant: results depend only on the text and the schema.
 */

import { printJson } from "../fieldpath/json.ts";
import { comparePathElements, equalPaths, type FieldPath, field, type PathElement } from "../fieldpath/pathElement.ts";
import type { ValueList } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { getChildType } from "../typed/atPath.ts";
import { listItemPathElements } from "../typed/listItem.ts";
import { groupBy, memoize } from "../util/collections.ts";
import {
  type AliasNode,
  type CollectionEntry,
  type CollectionNode,
  type ListNode,
  type MapNode,
  resolveAlias,
  type ScalarNode,
  type YamlNode,
} from "../yaml/node.ts";
import type { FieldLocation, ManifestObject, Range } from "./model.ts";

type ObjectSource = Pick<ManifestObject, "source">;

/** The locations of a path in text order; empty if it is absent. `[]` is the object itself. */
export function findFieldLocations(
  { source: { root } }: ObjectSource,
  path: FieldPath,
  type: SchemaType,
): readonly FieldLocation[] {
  if (path.length === 0) {
    const range = getRange(root);
    return [
      {
        path,
        ordinal: 0,
        key: undefined,
        value: range,
        entry: range,
        indirection: undefined,
        anchor: undefined,
        effective: true,
      },
    ];
  }
  const cachedLookup = lastLookupByRoot.get(root);
  if (cachedLookup !== undefined && cachedLookup.type === type && equalPaths(cachedLookup.path, path))
    return cachedLookup.locations;
  const locations = findFieldOccurrences(root, path, type).map((occurrence) => toLocation(path, occurrence));
  const orderedLocations = locations
    .sort((a, b) => a.value.start - b.value.start)
    .map((location, ordinal) => ({ ...location, ordinal }));
  lastLookupByRoot.set(root, { path, type, locations: orderedLocations });
  return orderedLocations;
}

/** Caches the last lookup, because the same path is looked up once per duplicate item. */
const lastLookupByRoot: WeakMap<
  YamlNode,
  { readonly path: FieldPath; readonly type: SchemaType; readonly locations: readonly FieldLocation[] }
> = new WeakMap();

export interface PathAtOffset {
  readonly path: FieldPath;
  /** The index of this occurrence among the locations that `findFieldLocations` returns for the path. */
  readonly ordinal: number;
  readonly partAtOffset: "key" | "value" | "item";
}

/**
 * The path at an offset on a key, value, anchor, dash or bracket, but not in whitespace or comments between entries. An
 * alias resolves to the field that uses it; `<<` and its value resolve to the enclosing map.
 */
export function fieldPathAtOffset(object: ObjectSource, offset: number, type: SchemaType): PathAtOffset | undefined {
  const pathAndPart = findPathInNode(object.source.root, offset, [], type);
  if (pathAndPart === undefined) return undefined;
  const ordinal = findFieldLocations(object, pathAndPart.path, type).findIndex(
    ({ entry }) => entry.start <= offset && offset <= entry.end,
  );
  return { ...pathAndPart, ordinal: Math.max(ordinal, 0) };
}

/**
 * The other fields that reuse the anchored text at an offset through aliases or merge keys. `path`: the field at the
 * offset itself. Merged keys that are overridden are excluded.
 */
export function findAliasUsesAt(
  object: ObjectSource,
  offset: number,
  path: FieldPath,
  type: SchemaType,
): readonly FieldPath[] {
  const anchoredNode = findAnchoredNode(object.source.root, offset);
  const anchorPath = anchoredNode && fieldPathAtOffset(object, anchoredNode.start, type)?.path;
  if (anchoredNode === undefined || anchorPath === undefined || anchorPath.length > path.length) return [];
  const relativePath = path.slice(anchorPath.length);
  return anchoredNode.uses.flatMap((alias) => {
    const aliasPath = fieldPathAtOffset(object, alias.start, type)?.path;
    if (aliasPath === undefined || relativePath.length === 0) return aliasPath === undefined ? [] : [aliasPath];
    const aliasedPath = [...aliasPath, ...relativePath];
    return findFieldLocations(object, aliasedPath, type).some(
      ({ effective, indirection }) => effective && indirection !== undefined,
    )
      ? [aliasedPath]
      : [];
  });
}

/**
 * The YAML node that provides a path's value. `isSharedByAnchor` is true if an alias or merge key reuses it, so that
 * editing it would change other fields too.
 */
export interface YamlNodeAtPath<N = ScalarNode | CollectionNode> {
  readonly node: N;
  readonly isSharedByAnchor: boolean;
}

/**
 * The scalar node at a path, whose quoting determines how kubectl parses it. A tag or anchor also sets
 * `isSharedByAnchor`.
 */
export function scalarAt(
  object: ObjectSource,
  path: FieldPath,
  type: SchemaType,
): YamlNodeAtPath<ScalarNode> | undefined {
  const { node, isSharedByAnchor } = nodeAt(object, path, type) ?? {};
  if (node?.kind !== "scalar") return undefined;
  return { node, isSharedByAnchor: isSharedByAnchor === true || node.anchor !== undefined || node.tag !== undefined };
}

/** The YAML node at a path, with aliases resolved; undefined if the manifest does not have the field. */
export function nodeAt(
  { source: { root } }: ObjectSource,
  path: FieldPath,
  type: SchemaType,
): YamlNodeAtPath | undefined {
  const occurrence = findFieldOccurrences(root, path, type).find(({ effective }) => effective);
  if (occurrence === undefined && path.length > 0) return undefined;
  const unresolvedNode = occurrence?.entry.value ?? root;
  const node = resolveAlias(unresolvedNode);
  let shared = unresolvedNode.kind === "alias" || occurrence?.indirection !== undefined || node.uses.length > 0;
  for (let ancestor = occurrence; ancestor !== undefined; ancestor = ancestor.parent)
    shared ||= ancestor.container.uses.length > 0;
  return { node, isSharedByAnchor: shared };
}

/** One occurrence of a field in the YAML tree, linked to its ancestors. */
export interface FieldOccurrence {
  /** The occurrence of the parent. */
  readonly parent: FieldOccurrence | undefined;
  /** The YAML map or list that contains the field, or into which `<<` merges it. */
  readonly container: CollectionNode;
  readonly entry: CollectionEntry;
  /** The first alias or `<<` between the root and this field. */
  readonly indirection:
    | { readonly kind: "alias"; readonly referenceNode: AliasNode }
    | { readonly kind: "merge"; readonly referenceNode: CollectionEntry }
    | undefined;
  /** False if a later entry overrides the field or an ancestor. */
  readonly effective: boolean;
}

/** Finds all occurrences of a path; none for `[]`. All other path lookups build on this. */
export function findFieldOccurrences(root: YamlNode, path: FieldPath, type: SchemaType): readonly FieldOccurrence[] {
  const occurrences: FieldOccurrence[] = [];
  const descend = (
    node: YamlNode,
    depth: number,
    nodeType: SchemaType | undefined,
    parentOccurrence: FieldOccurrence | undefined,
  ): void => {
    const element = path[depth] as PathElement;
    const container = resolveAlias(node);
    if (container.kind === "scalar") return;
    const outerIndirection =
      parentOccurrence?.indirection ?? (node.kind === "alias" ? { kind: "alias", referenceNode: node } : undefined);
    const childType = depth === path.length - 1 ? undefined : nodeType && getChildType(nodeType, element);
    for (const { entry, merge, effective } of findMatchingEntries(container, element, nodeType)) {
      const through = outerIndirection ?? (merge && { kind: "merge", referenceNode: merge });
      const occurrence: FieldOccurrence = {
        parent: parentOccurrence,
        container,
        entry,
        indirection: through,
        effective: effective && parentOccurrence?.effective !== false,
      };
      if (depth === path.length - 1) occurrences.push(occurrence);
      else descend(entry.value, depth + 1, childType, occurrence);
    }
  };
  if (path.length > 0) descend(root, 0, type, undefined);
  return occurrences;
}

/** A map or list entry that matches one path element. */
interface MatchedEntry {
  readonly entry: CollectionEntry;
  /** The `<<` entry that merges it in, if any. */
  readonly merge: CollectionEntry | undefined;
  /** False if a later entry overrides it. */
  readonly effective: boolean;
}

function findMatchingEntries(
  container: CollectionNode,
  element: PathElement,
  type: SchemaType | undefined,
): readonly MatchedEntry[] {
  if (container.kind === "map") return element.kind === "field" ? findKeyEntries(container, element.name) : [];
  if (element.kind === "field") return [];
  return findListItems(container, element, type).map((entry) => ({ entry, merge: undefined, effective: true }));
}

/** The entries that set a map key, in evaluation order. */
export function findKeyEntries(map: MapNode, name: string): readonly MatchedEntry[] {
  const matches: MatchedEntry[] = [];
  for (const entry of listEntriesThatMaySetKey(map, name)) {
    if (entry.merge !== true) {
      if (entry.name === name) matches.push({ entry, merge: undefined, effective: true });
      continue;
    }
    for (const source of listMergeKeySourceMaps(entry)) {
      const target = resolveAlias(source);
      if (target.kind === "map")
        for (const mergedMatch of findKeyEntries(target, name)) matches.push({ ...mergedMatch, merge: entry });
    }
  }
  if (matches.length < 2) return matches;
  const effectiveIndex = matches.findLastIndex((match) => match.effective);
  return matches.map((match, index) =>
    index === effectiveIndex || !match.effective ? match : { ...match, effective: false },
  );
}

/** The entries that may set the key. Large maps are indexed once. */
function listEntriesThatMaySetKey(map: MapNode, name: string): readonly CollectionEntry[] {
  if (map.entries.length < 16 || map.value === undefined) return map.entries;
  const entriesByKey = indexMapEntries(map);
  return entriesByKey === undefined ? map.entries : (entriesByKey.get(name) ?? []);
}

/**
 * The maps that a `<<` entry merges, in evaluation order. A list of maps is reversed, because its first map takes
 * precedence.
 */
function listMergeKeySourceMaps(entry: CollectionEntry): readonly YamlNode[] {
  return entry.value.kind === "list" ? entry.value.entries.map((item) => item.value).reverse() : [entry.value];
}

/** Finds the entries of a YAML list that match a path element. */
function findListItems(list: ListNode, element: PathElement, type: SchemaType | undefined): readonly CollectionEntry[] {
  const itemElements = listItemPathElements(list.value ?? noItems, type);
  const isMatch = (itemElement: PathElement): boolean => comparePathElements(itemElement, element) === 0;
  if (itemElements.length < 16) return list.entries.filter((_, index) => isMatch(itemElements[index] as PathElement));
  const candidates = indexListItems(itemElements).get(toLookupKey(element)) ?? [];
  return candidates
    .filter(([, itemElement]) => isMatch(itemElement))
    .map(([itemIndex]) => list.entries[itemIndex] as CollectionEntry);
}

/**
 * A lookup key that is equal for equal path elements, including those from FieldsV1, whose numbers print differently.
 */
function toLookupKey(element: PathElement): string {
  if (element.kind === "key") return element.keys.map(({ name, value }) => `${name}=${printJson(value)}`).join();
  return element.kind === "value"
    ? printJson(element.value)
    : String(element.kind === "field" ? element.name : element.index);
}

/** Map entries by key. Undefined if the map has a merge key (`<<`), because its own entries are then incomplete. */
const indexMapEntries = memoize(({ entries }: MapNode) =>
  entries.some(({ merge }) => merge === true) ? undefined : groupBy(entries, (entry) => entry.name ?? ""),
);
const indexListItems = memoize((elements: readonly PathElement[]) =>
  groupBy(elements.entries(), ([, element]) => toLookupKey(element)),
);
const noItems: ValueList = [];

function toLocation(path: FieldPath, { entry, indirection, effective }: FieldOccurrence): FieldLocation {
  const location: FieldLocation = {
    path,
    ordinal: 0,
    key: entry.key && getRange(entry.key),
    value: getRange(entry.value),
    entry: getEntryRange(entry),
    indirection: indirection?.kind,
    anchor: entry.value.kind === "alias" ? getRange(entry.value.target) : undefined,
    effective,
  };
  if (indirection === undefined) return location;
  const referenceRange =
    indirection.kind === "alias" ? getRange(indirection.referenceNode) : getEntryRange(indirection.referenceNode);
  return { ...location, key: undefined, value: referenceRange, entry: referenceRange, anchor: location.entry };
}

function getRange({ start, end }: YamlNode): Range {
  return { start, end };
}

export function getEntryRange({ start, key, value }: CollectionEntry): Range {
  return { start, end: Math.max(value.end, key?.end ?? 0) };
}

type PathAndEntryPart = Omit<PathAtOffset, "ordinal">;

function findPathInNode(
  node: YamlNode,
  offset: number,
  path: FieldPath,
  type: SchemaType | undefined,
): PathAndEntryPart | undefined {
  if (node.kind === "alias" || node.kind === "scalar") return { path, partAtOffset: "value" };
  const index = node.entries.findIndex((entry) => entry.start <= offset && offset <= getEntryEndWithColon(entry));
  const entry = node.entries[index];
  if (entry === undefined) return node.flow || isOnAnchor(node, offset) ? { path, partAtOffset: "value" } : undefined;
  if (entry.merge === true) return findPathInMergeKeyEntry(entry, offset, path, type);
  const element =
    node.kind === "map"
      ? field(entry.name ?? "")
      : (listItemPathElements(node.value ?? noItems, type)[index] as PathElement);
  const childPath = [...path, element];
  const { key, value } = entry;
  if (value.start <= offset && offset <= value.end && value.end > value.start) {
    return findPathInNode(value, offset, childPath, type && getChildType(type, element));
  }
  if (key !== undefined) return offset <= key.end + 1 ? { path: childPath, partAtOffset: "key" } : undefined;
  return offset <= entry.start + 1 ? { path: childPath, partAtOffset: "item" } : undefined;
}

function isOnAnchor({ anchor, start }: CollectionNode, offset: number): boolean {
  return anchor !== undefined && start <= offset && offset <= start + 1 + anchor.length;
}

/** The end offset of a YAML entry, including the colon after a key that has no value. */
function getEntryEndWithColon({ key, value }: CollectionEntry): number {
  return Math.max(value.end, (key?.end ?? -1) + 1);
}

/** Finds the path at an offset inside a `<<` entry. The merged fields count as fields of the enclosing map. */
function findPathInMergeKeyEntry(
  { value }: CollectionEntry,
  offset: number,
  path: FieldPath,
  type: SchemaType | undefined,
): PathAndEntryPart {
  const sources = value.kind === "list" ? value.entries.map((item) => item.value) : [value];
  const source = sources.find(({ start, end }) => start <= offset && offset <= end);
  return (
    (source === undefined ? undefined : findPathInNode(source, offset, path, type)) ?? { path, partAtOffset: "value" }
  );
}

/** The innermost node around an offset that an alias refers to. */
function findAnchoredNode(root: YamlNode, offset: number): YamlNode | undefined {
  let anchoredNode: YamlNode | undefined;
  for (let node: YamlNode | undefined = root; node !== undefined;) {
    if (node.uses.length > 0) anchoredNode = node;
    const entries: readonly CollectionEntry[] = node.kind === "map" || node.kind === "list" ? node.entries : [];
    node = entries.find(({ value }) => value.start <= offset && offset <= value.end)?.value;
  }
  return anchoredNode;
}
