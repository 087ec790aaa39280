/**
 * Maps between field paths and text locations. A path has several locations if a key or list item is duplicated, or a merge key (`<<`) also
 * sets it. Later map entries win, and merged entries count at the position of the `<<`.
 * Invariant: results depend only on the text and the schema.
 */
import { printJson } from "../fieldpath/json.ts";
import { comparePathElements, equalPaths, type FieldPath, field, type PathElement } from "../fieldpath/pathElement.ts";
import type { ValueList } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { typeBelow } from "../typed/atPath.ts";
import { listItemElements } from "../typed/listItem.ts";
import {
  type AliasNode,
  type CollectionNode,
  type Entry,
  type ListNode,
  type MapNode,
  resolveAlias,
  type ScalarNode,
  type YamlNode,
} from "../yaml/node.ts";
import type { FieldLocation, ManifestObject, Range } from "./model.ts";

type Source = Pick<ManifestObject, "source">;

/** The locations of a path in text order; empty if it is absent. `[]` is the object itself. */
export function locate({ source: { root } }: Source, path: FieldPath, type: SchemaType): readonly FieldLocation[] {
  if (path.length === 0) {
    const range = getRange(root);
    return [{ path, ordinal: 0, key: undefined, value: range, entry: range, through: undefined, anchor: undefined, effective: true }];
  }
  const last = lastLookup.get(root);
  if (last !== undefined && last.type === type && equalPaths(last.path, path)) return last.found;
  const locations = findOccurrences(root, path, type).map((occurrence) => toLocation(path, occurrence));
  const found = locations.sort((a, b) => a.value.start - b.value.start).map((location, ordinal) => ({ ...location, ordinal }));
  lastLookup.set(root, { path, type, found });
  return found;
}

/** Caches the last lookup, because the same path is looked up once per duplicate item. */
const lastLookup: WeakMap<YamlNode, { readonly path: FieldPath; readonly type: SchemaType; readonly found: readonly FieldLocation[] }> =
  new WeakMap();

export interface PathAtOffset {
  readonly path: FieldPath;
  /** Which occurrence of the path, in the numbering of `locate`. */
  readonly ordinal: number;
  readonly part: "key" | "value" | "item";
}

/**
 * The path at an offset on a key, value, anchor, dash or bracket, but not in whitespace or comments between entries. An alias resolves to
 * the field that uses it; `<<` and its value resolve to the enclosing map.
 */
export function pathAt(object: Source, offset: number, type: SchemaType): PathAtOffset | undefined {
  const found = pathBelow(object.source.root, offset, [], type);
  if (found === undefined) return undefined;
  const ordinal = locate(object, found.path, type).findIndex(({ entry }) => entry.start <= offset && offset <= entry.end);
  return { ...found, ordinal: Math.max(ordinal, 0) };
}

/**
 * The other fields that reuse the anchored text at an offset through aliases or merge keys. `path`: the field at the offset itself. Merged
 * keys that are overridden are excluded.
 */
export function usesAt(object: Source, offset: number, path: FieldPath, type: SchemaType): readonly FieldPath[] {
  const anchored = findAnchoredNode(object.source.root, offset);
  const own = anchored && pathAt(object, anchored.start, type)?.path;
  if (anchored === undefined || own === undefined || own.length > path.length) return [];
  const below = path.slice(own.length);
  return anchored.uses.flatMap((alias) => {
    const use = pathAt(object, alias.start, type)?.path;
    if (use === undefined || below.length === 0) return use === undefined ? [] : [use];
    const field = [...use, ...below];
    return locate(object, field, type).some(({ effective, through }) => effective && through !== undefined) ? [field] : [];
  });
}

/** The effective node at a path. `shared`: editing it would change other fields too. */
export interface WrittenNode<N = ScalarNode | CollectionNode> {
  readonly node: N;
  readonly shared: boolean;
}

/** The scalar node at a path, whose quoting determines how kubectl parses it. A tag or anchor also makes it `shared`. */
export function scalarAt(object: Source, path: FieldPath, type: SchemaType): WrittenNode<ScalarNode> | undefined {
  const { node, shared } = nodeAt(object, path, type) ?? {};
  if (node?.kind !== "scalar") return undefined;
  return { node, shared: shared === true || node.anchor !== undefined || node.tag !== undefined };
}

/** The node at a path, undefined where the text does not hold it. */
export function nodeAt({ source: { root } }: Source, path: FieldPath, type: SchemaType): WrittenNode | undefined {
  const occurrence = findOccurrences(root, path, type).find(({ effective }) => effective);
  if (occurrence === undefined && path.length > 0) return undefined;
  const written = occurrence?.entry.value ?? root;
  const node = resolveAlias(written);
  let shared = written.kind === "alias" || occurrence?.through !== undefined || node.uses.length > 0;
  for (let at = occurrence; at !== undefined; at = at.parent) shared ||= at.container.uses.length > 0;
  return { node, shared };
}

/** One occurrence of a field in the YAML tree, linked to its ancestors. */
export interface Occurrence {
  /** The occurrence of the parent. */
  readonly parent: Occurrence | undefined;
  /** The map or list that writes the field, or into which `<<` merges it. */
  readonly container: CollectionNode;
  readonly entry: Entry;
  /** The first alias or `<<` between the root and this field. */
  readonly through: { readonly kind: "alias"; readonly use: AliasNode } | { readonly kind: "merge"; readonly use: Entry } | undefined;
  /** False if a later entry overrides the field or an ancestor. */
  readonly effective: boolean;
}

/** Finds all occurrences of a path; none for `[]`. All other path lookups build on this. */
export function findOccurrences(root: YamlNode, path: FieldPath, type: SchemaType): readonly Occurrence[] {
  const found: Occurrence[] = [];
  const descend = (node: YamlNode, depth: number, at: SchemaType | undefined, before: Occurrence | undefined): void => {
    const element = path[depth] as PathElement;
    const container = resolveAlias(node);
    if (container.kind === "scalar") return;
    const reached = before?.through ?? (node.kind === "alias" ? { kind: "alias", use: node } : undefined);
    const below = depth === path.length - 1 ? undefined : at && typeBelow(at, element);
    for (const { entry, merge, effective } of findMatchingEntries(container, element, at)) {
      const through = reached ?? (merge && { kind: "merge", use: merge });
      const occurrence: Occurrence = { parent: before, container, entry, through, effective: effective && before?.effective !== false };
      if (depth === path.length - 1) found.push(occurrence);
      else descend(entry.value, depth + 1, below, occurrence);
    }
  };
  if (path.length > 0) descend(root, 0, type, undefined);
  return found;
}

/** A map or list entry that matches one path element. */
interface MatchedEntry {
  readonly entry: Entry;
  /** The `<<` entry that merges it in, if any. */
  readonly merge: Entry | undefined;
  /** False if a later entry overrides it. */
  readonly effective: boolean;
}

function findMatchingEntries(container: CollectionNode, element: PathElement, type: SchemaType | undefined): readonly MatchedEntry[] {
  if (container.kind === "map") return element.kind === "field" ? findKeyEntries(container, element.name) : [];
  if (element.kind === "field") return [];
  return itemsAt(container, element, type).map((entry) => ({ entry, merge: undefined, effective: true }));
}

/** The entries that set a map key, in evaluation order. */
export function findKeyEntries(map: MapNode, name: string): readonly MatchedEntry[] {
  const found: MatchedEntry[] = [];
  for (const entry of listCandidateEntries(map, name)) {
    if (entry.merge !== true) {
      if (entry.name === name) found.push({ entry, merge: undefined, effective: true });
      continue;
    }
    for (const source of mergeSources(entry)) {
      const target = resolveAlias(source);
      if (target.kind === "map") for (const inner of findKeyEntries(target, name)) found.push({ ...inner, merge: entry });
    }
  }
  if (found.length < 2) return found;
  const winner = found.findLastIndex((write) => write.effective);
  return found.map((write, index) => (index === winner || !write.effective ? write : { ...write, effective: false }));
}

/** The entries that may set the key. Large maps are indexed once. */
function listCandidateEntries(map: MapNode, name: string): readonly Entry[] {
  if (map.entries.length < 16 || map.value === undefined) return map.entries;
  let index = byName.get(map);
  if (index === undefined) {
    index = map.entries.some(({ merge }) => merge === true) ? undefined : groupByKey(map.entries, (entry) => entry.name ?? "");
    byName.set(map, index ?? null);
  }
  return index == null ? map.entries : (index.get(name) ?? []);
}

/** The maps that a `<<` entry merges, in the order in which they are written: the first of a list comes last and wins. */
function mergeSources(entry: Entry): readonly YamlNode[] {
  return entry.value.kind === "list" ? entry.value.entries.map((item) => item.value).reverse() : [entry.value];
}

/** The items that a path element names. */
function itemsAt(list: ListNode, element: PathElement, type: SchemaType | undefined): readonly Entry[] {
  const all = listItemElements(list.value ?? noItems, type);
  const isMatch = (at: PathElement): boolean => comparePathElements(at, element) === 0;
  if (all.length < 16) return list.entries.filter((_, index) => isMatch(all[index] as PathElement));
  let index = byElement.get(all);
  if (index === undefined) {
    index = groupByKey([...all.entries()], ([, at]) => toLookupKey(at));
    byElement.set(all, index);
  }
  const found = index.get(toLookupKey(element)) ?? [];
  return found.filter(([, at]) => isMatch(at)).map(([at]) => list.entries[at] as Entry);
}

/** A lookup key that is equal for equal path elements, including those from FieldsV1, whose numbers print differently. */
function toLookupKey(element: PathElement): string {
  if (element.kind === "key") return element.keys.map(({ name, value }) => `${name}=${printJson(value)}`).join();
  return element.kind === "value" ? printJson(element.value) : String(element.kind === "field" ? element.name : element.index);
}

function groupByKey<T>(all: readonly T[], keyOf: (one: T) => string): ReadonlyMap<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const one of all) {
    const group = groups.get(keyOf(one));
    if (group === undefined) groups.set(keyOf(one), [one]);
    else group.push(one);
  }
  return groups;
}

/** Map entries by key. Null if the map has a merge key (`<<`), because its own entries are then incomplete. */
const byName: WeakMap<MapNode, ReadonlyMap<string, readonly Entry[]> | null> = new WeakMap();
const byElement: WeakMap<readonly PathElement[], ReadonlyMap<string, readonly (readonly [number, PathElement])[]>> = new WeakMap();
const noItems: ValueList = [];

function toLocation(path: FieldPath, { entry, through, effective }: Occurrence): FieldLocation {
  const own = getEntryRange(entry);
  if (through !== undefined) {
    const use = through.kind === "alias" ? getRange(through.use) : getEntryRange(through.use);
    return { path, ordinal: 0, key: undefined, value: use, entry: use, through: through.kind, anchor: own, effective };
  }
  return {
    path,
    ordinal: 0,
    key: entry.key && getRange(entry.key),
    value: getRange(entry.value),
    entry: own,
    through: undefined,
    anchor: entry.value.kind === "alias" ? getRange(entry.value.target) : undefined,
    effective,
  };
}

function getRange({ start, end }: YamlNode): Range {
  return { start, end };
}

function getEntryRange({ start, key, value }: Entry): Range {
  return { start, end: Math.max(value.end, key?.end ?? 0) };
}

type PathPart = Omit<PathAtOffset, "ordinal">;

function pathBelow(node: YamlNode, offset: number, path: FieldPath, type: SchemaType | undefined): PathPart | undefined {
  if (node.kind === "alias" || node.kind === "scalar") return { path, part: "value" };
  const index = node.entries.findIndex((entry) => entry.start <= offset && offset <= endWithColon(entry));
  const entry = node.entries[index];
  if (entry === undefined) return node.flow || isOnAnchor(node, offset) ? { path, part: "value" } : undefined;
  if (entry.merge === true) return pathInMerge(entry, offset, path, type);
  const element = node.kind === "map" ? field(entry.name ?? "") : (listItemElements(node.value ?? noItems, type)[index] as PathElement);
  const below = [...path, element];
  const { key, value } = entry;
  if (value.start <= offset && offset <= value.end && value.end > value.start) {
    return pathBelow(value, offset, below, type && typeBelow(type, element));
  }
  if (key !== undefined) return offset <= key.end + 1 ? { path: below, part: "key" } : undefined;
  return offset <= entry.start + 1 ? { path: below, part: "item" } : undefined;
}

function isOnAnchor({ anchor, start }: CollectionNode, offset: number): boolean {
  return anchor !== undefined && start <= offset && offset <= start + 1 + anchor.length;
}

/** The colon belongs to the key. */
function endWithColon({ key, value }: Entry): number {
  return Math.max(value.end, (key?.end ?? -1) + 1);
}

/** A field of a merged map belongs to the map that it is merged into. */
function pathInMerge({ value }: Entry, offset: number, path: FieldPath, type: SchemaType | undefined): PathPart {
  const sources = value.kind === "list" ? value.entries.map((item) => item.value) : [value];
  const source = sources.find(({ start, end }) => start <= offset && offset <= end);
  return (source === undefined ? undefined : pathBelow(source, offset, path, type)) ?? { path, part: "value" };
}

/** The innermost node around an offset that an alias refers to. */
function findAnchoredNode(root: YamlNode, offset: number): YamlNode | undefined {
  let found: YamlNode | undefined;
  for (let node: YamlNode | undefined = root; node !== undefined; ) {
    if (node.uses.length > 0) found = node;
    const entries: readonly Entry[] = node.kind === "map" || node.kind === "list" ? node.entries : [];
    node = entries.find(({ value }) => value.start <= offset && offset <= value.end)?.value;
  }
  return found;
}
