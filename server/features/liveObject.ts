/**
 * Prints a live object as YAML with field owners in trailing comments.
 * Invariant: a comment covers its line and all nested lines without their own, so every value's owners are shown.
 */
import { lastAppliedAnnotation } from "../../shared/apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../shared/apply/model.ts";
import { stripMeta } from "../../shared/apply/stripMeta.ts";
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../shared/fieldpath/pathElement.ts";
import { isEmpty, setOf } from "../../shared/fieldpath/set.ts";
import { isList, isMap, type Value, type ValueMap } from "../../shared/fieldpath/value.ts";
import { createLineIndex } from "../../shared/manifest/lineIndex.ts";
import { printYaml, type YamlLayout } from "../../shared/manifest/printYaml.ts";
import { type Default, findDefault } from "../../shared/ownership/defaults.ts";
import { nameManager } from "../../shared/ownership/managers.ts";
import { describeMergeStrategy, findOwners } from "../../shared/ownership/owners.ts";
import { describeTokens, renameStringData } from "../../shared/ownership/secrets.ts";
import type { KindInfo, LiveAnswer, LiveObject, Names, Snapshot } from "../../shared/ownership/snapshot.ts";
import { formatCount, formatList, nameLiveSource, toOneLine } from "../../shared/ownership/words.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { listParts } from "../../shared/typed/atPath.ts";
import type { YamlNode } from "../../shared/yaml/node.ts";
import { parseYaml } from "../../shared/yaml/parseYaml.ts";

export interface LiveDocument {
  readonly text: string;
  /** The 0-based line of the requested field or its nearest existing ancestor. */
  readonly line: number;
  /** Lines to fold initially, because their content is long and rarely needed. */
  readonly folded: readonly number[];
}

/** A live object, and what is known of its kind and its managers. */
export interface DescribedLiveObject extends Pick<Snapshot, "kind" | "names"> {
  readonly object: Pick<Snapshot["object"], "apiVersion" | "kind" | "name" | "namespace">;
  readonly live: Extract<LiveAnswer, { readonly live: LiveObject }>;
}

/**
 * Prints the object; undefined if it is so large that printing would block the server. `focus` is the field to reveal. With `isBlame`,
 * every field gets its own comment with the raw manager names.
 */
export function printLiveDocument(
  subject: DescribedLiveObject,
  focus: FieldPath,
  { isBlame = false }: { readonly isBlame?: boolean } = {},
): LiveDocument | undefined {
  const object = orderForReading(subject.live.live.object);
  const max = Math.floor(maxLookups / (subject.live.live.managedFields.length + 10));
  if (estimateSize(object, max) > max) return undefined;
  const yaml = printYaml(replaceMaskTokens(object), layout);
  const { positionAt } = createLineIndex(yaml);
  const describeOwners = createOwnerDescriber(subject, isBlame);
  const notes = new Map<number, string>();
  const folded: number[] = [];
  let line = 0;

  /** Returns the owners shared by a node's whole subtree; undefined if they differ, in which case its children are annotated. */
  function annotate(node: YamlNode | undefined, { value, type, path, siblings }: PrintPosition): string | undefined {
    const parts = describeMergeStrategy(type, value)?.startsWith("atomic") ? [] : listParts(value, type);
    if (parts.length === 0 || node === undefined || !("entries" in node)) return describeOwners(path, value, siblings);
    const children = parts.map((part, index) => {
      const entry = node.entries[index];
      const lineIndex = positionAt(entry?.start ?? 0).line;
      const child = { ...part, path: [...path, part.element], siblings: isMap(value) ? value : emptyMap };
      if (isAtOrBelow(focus, child.path)) line = lineIndex;
      if (rarelyRead.some((rare) => equalPaths(rare, child.path))) folded.push(lineIndex);
      return { at: lineIndex, note: annotate(entry?.value, child) };
    });
    const [first] = children;
    if (!isBlame && children.every(({ note }) => note === first?.note)) return first?.note;
    for (const { at: lineIndex, note = "" } of children) if (note !== "") notes.set(lineIndex, note);
    return undefined;
  }

  annotate(parseYaml(yaml, 0).root, { value: object, type: subject.kind.type, path: [], siblings: emptyMap });
  const head = buildHeader(subject).map((text) => `# ${toOneLine(text)}`);
  const body = appendComments(yaml.split("\n"), notes);
  return { text: [...head, ...body].join("\n"), line: line + head.length, folded: folded.map((lineIndex) => lineIndex + head.length) };
}

/**
 * Indent lists so that nesting and folding work for them, and keep long strings such as certificates from pushing their comment
 * off screen.
 */
const layout: YamlLayout = { indent: 2, indentSeq: true, longestBesideKey: 72 };

/** Limits values times managers: 30,000 values with ten managers take a second or two. */
const maxLookups = 600_000;

/** Counts values, weighting long strings by length. Stops just above `max`. */
function estimateSize(value: Value, max: number): number {
  let size = typeof value === "string" ? 1 + value.length / 64 : 1;
  if (isMap(value) || isList(value)) {
    for (const item of value.values()) {
      size += estimateSize(item, max - size);
      if (size > max) break;
    }
  }
  return size;
}

export function isTooLargeToPrint(object: Value): boolean {
  const max = maxLookups / 10;
  return estimateSize(object, max) > max;
}

interface PrintPosition {
  readonly value: Value;
  readonly type: SchemaType | undefined;
  readonly path: FieldPath;
  /** The map that contains the value. */
  readonly siblings: ValueMap;
}

const emptyMap: ValueMap = new Map();

const rarelyRead: readonly FieldPath[] = [fieldPath("status"), fieldPath("metadata", "annotations", lastAppliedAnnotation)];

/** Builds the header: the object's name, its source, and a readable summary of managedFields. */
function buildHeader({ object, live, names }: DescribedLiveObject): string[] {
  const { managedFields, problems } = live.live;
  const name = [object.namespace, object.name].filter((part) => part !== undefined).join("/");
  const stale = live.state === "live" ? live.stale : undefined;
  const age = stale === undefined ? "" : `. It may have changed since ${formatTime(live.readAt)}: ${stale.message}`;
  const origin = live.source.from === "file" ? `saved in ${live.source.file}` : `live in ${nameLiveSource(live.source)}`;
  const head = [`${object.kind} ${name}, ${origin}${age}`];
  if (live.state === "ownersUnknown") return [...head, "It was saved without managedFields: save it again with --show-managed-fields"];
  if (problems.length > 0) head.push(`Some managedFields entries can't be read: ${formatList(problems)}`);
  if (managedFields.length === 0) return [...head, "It has no managedFields"];
  const entryLines = managedFields.map((entry) => formatEntry(entry, names));
  return [...head, legend, ...entryLines];
}

const legend = "Each comment names the manager of its line and of everything indented below it";

/** Formats an entry: "- the autoscaler: kube-controller-manager (Update, scale), last write 2026-11-28 17:40 UTC". */
function formatEntry(entry: ManagedFieldsEntry, names: Names): string {
  const { manager, time } = entry;
  const name = nameManager(entry, names);
  const details = describeOperation(entry);
  const written = time === undefined ? "" : `, last write ${formatTime(Date.parse(time))}`;
  return `- ${name === `"${manager}"` ? name : `${name}: ${manager}`} (${details})${written}`;
}

function describeOperation({ operation, subresource }: ManagedFieldsEntry): string {
  return subresource === "" ? operation : `${operation}, ${subresource}`;
}

/** Formats an absolute time, since a relative one would go stale while the document is open. */
function formatTime(time: number): string {
  return Number.isNaN(time) ? "an unknown time" : `${new Date(time).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** Creates the function that describes a value's owners. Untracked fields get no comment. */
function createOwnerDescriber({ live: { live }, object, kind, names }: DescribedLiveObject, isBlame: boolean) {
  // The owner of a `stringData` key also owns the resulting `data` key.
  const isSecret = object.kind === "Secret";
  const managedFields = live.managedFields.map((entry) => (isSecret ? { ...entry, fields: renameStringData(entry.fields) } : entry));
  const recorded = { ...live, managedFields };
  return (path: FieldPath, value: Value, siblings: ValueMap): string => {
    if (managedFields.length === 0 || isEmpty(stripMeta(setOf(path)))) return "";
    const { owners } = findOwners(recorded, path, kind.type);
    if (isBlame && owners.length > 0) return owners.map(({ entry }) => `${entry.manager} (${describeOperation(entry)})`).join(", ");
    if (owners.length > 0) return formatList([...new Set(owners.map(({ entry }) => nameManager(entry, names)))], owners.length);
    return isFilledIn(findDefault({ object, kind }, path, siblings), value, kind) ? "default" : "not recorded";
  };
}

/** Whether an unowned value was defaulted or allocated by Kubernetes, such as a cluster IP. */
function isFilledIn(fieldDefault: Default, value: Value, { schemaSource }: KindInfo): boolean {
  if ((isMap(value) && value.size === 0) || (isList(value) && value.length === 0)) return true;
  return typeof fieldDefault === "object"
    ? equalValues(fieldDefault.value, value)
    : fieldDefault === "unknown" && schemaSource !== "deduced";
}

/** Orders identifying fields first and status last. Drops managedFields, which the comments replace. */
export function orderForReading(object: Value): Value {
  if (!isMap(object)) return object;
  const metadata = object.get("metadata");
  const orderedMetadata = isMap(metadata) ? orderKeys(metadata, ["name", "namespace", "labels", "annotations"]) : new Map<string, Value>();
  orderedMetadata.delete("managedFields");
  const ordered = orderKeys(object, ["apiVersion", "kind", "metadata"], ["status"]);
  for (const [key, value] of ordered) ordered.set(key, key === "metadata" ? orderedMetadata : orderNamesFirst(value));
  return ordered;
}

function orderNamesFirst(value: Value): Value {
  if (isList(value)) return value.map(orderNamesFirst);
  return isMap(value) ? new Map([...orderKeys(value, ["name"])].map(([key, item]) => [key, orderNamesFirst(item)])) : value;
}

function orderKeys(map: ValueMap, first: readonly string[], last: readonly string[] = []): Map<string, Value> {
  const others = [...map.keys()].filter((key) => !first.includes(key) && !last.includes(key));
  return new Map([...first, ...others, ...last].flatMap((key) => (map.has(key) ? [[key, map.get(key) ?? null]] : [])));
}

/** Replaces masked Secret values with readable placeholders, recursively. */
export function replaceMaskTokens(value: Value): Value {
  if (typeof value === "string") return describeMaskTokens(value);
  if (isList(value)) return value.map(replaceMaskTokens);
  return isMap(value) ? new Map([...value].map(([key, item]) => [key, replaceMaskTokens(item)])) : value;
}

/** Replaces each masked value in a string with a readable placeholder. */
export function describeMaskTokens(text: string): string {
  return describeTokens(text, (bytes) => `(hidden, ${formatCount(bytes, "byte")})`);
}

/** Appends the comments, aligned in one column except on longer lines. */
function appendComments(lines: readonly string[], notes: ReadonlyMap<number, string>): string[] {
  const lengths = [...notes.keys()].map((lineIndex) => lines[lineIndex]?.length ?? 0).filter((length) => length <= maxColumn);
  const column = Math.max(0, ...lengths);
  return lines.map((line, lineIndex) => {
    const note = notes.get(lineIndex);
    return note === undefined ? line : `${line.padEnd(column)}  # ${toOneLine(note)}`;
  });
}

const maxColumn = 48;
