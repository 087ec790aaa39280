/**
 * Prints a live object as YAML with field owners in trailing comments.
 * Invariant: a comment covers its line and all nested lines without their own, so every value's owners are shown.
 */

import { lastAppliedAnnotation } from "../../../shared/apply/lastApplied.ts";
import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { stripMeta } from "../../../shared/apply/stripMeta.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { createFieldSet, isEmpty } from "../../../shared/fieldpath/set.ts";
import { isList, isMap, mapChildren, type Value, type ValueMap } from "../../../shared/fieldpath/value.ts";
import { createLineIndex } from "../../../shared/manifest/lineIndex.ts";
import { printYaml, type YamlLayout } from "../../../shared/manifest/printYaml.ts";
import { replaceMaskedSecretValues } from "../../../shared/masking/tokens.ts";
import type { AdmissionChange } from "../../../shared/ownership/model/admissionChange.ts";
import { type FieldDefault, findServerDefault } from "../../../shared/ownership/model/defaults.ts";
import type { KindInfo, LiveLookupResult, LiveObject, Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getManagerDisplayName } from "../../../shared/ownership/owners/managers.ts";
import type { OriginContext } from "../../../shared/ownership/owners/origin/findOrigin.ts";
import { findFieldOwners, isAtomicCollection } from "../../../shared/ownership/owners/owners.ts";
import { toRecordedField } from "../../../shared/ownership/owners/recordedType.ts";
import type { RoleContext } from "../../../shared/ownership/owners/roles.ts";
import { describeRole } from "../../../shared/ownership/owners/roles.ts";
import { findLastChange } from "../../../shared/ownership/owners/rollouts/lastChange.ts";
import type { Rollout } from "../../../shared/ownership/owners/rollouts/rollouts.ts";
import { isScaleToZero } from "../../../shared/ownership/prediction/fields/rowFields.ts";
import { describeAdmissionChange } from "../../../shared/ownership/wording/admissionText.ts";
import { scaleToZeroExplanation } from "../../../shared/ownership/wording/originText.ts";
import { describeLiveSource, describeWriteMethod } from "../../../shared/ownership/wording/words.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { listValueChildren } from "../../../shared/typed/atPath.ts";
import { formatList, toSanitizedLine } from "../../../shared/util/text.ts";
import type { YamlNode } from "../../../shared/yaml/node.ts";
import { parseYaml } from "../../../shared/yaml/parseYaml.ts";
import { describeEntryOrigin } from "./entryOrigin.ts";
import { toStoredEntries } from "./fieldOwners.ts";
import { describeLastChange } from "./lastChange.ts";

export interface PrintedLiveObject {
  readonly text: string;
  /** The 0-based line of the requested field or its nearest existing ancestor. */
  readonly line: number;
  /** Lines to fold initially, because their content is long and rarely needed. */
  readonly folded: readonly number[];
}

/** A live object with its kind's schema and the display names of its field managers. */
export interface LiveObjectWithSchema
  extends Pick<Snapshot, "kind" | "names" | "evidentControllers">,
    Pick<OriginContext, "units"> {
  readonly object: Pick<Snapshot["object"], "apiVersion" | "kind" | "name" | "namespace">;
  readonly live: Extract<LiveLookupResult, { readonly live: LiveObject }>;
  readonly findAdmissionChange?: (path: FieldPath) => AdmissionChange | undefined;
  /** Only `blame` reads them. */
  readonly rollouts?: readonly Rollout[] | undefined;
}

/**
 * Prints the object; undefined if it is so large that printing would block the server. `requestedPath` is the field to
 * reveal. With `isBlame`, every field gets its own comment with the raw manager names.
 */
export function printLiveObjectWithOwners(
  subject: LiveObjectWithSchema,
  requestedPath: FieldPath,
  { isBlame = false }: { readonly isBlame?: boolean } = {},
): PrintedLiveObject | undefined {
  const object = orderKeysForDisplay(subject.live.live.object);
  const maxSize = Math.floor(maxOwnerLookups / (subject.live.live.managedFields.length + 10));
  if (estimateSize(object, maxSize) > maxSize) return undefined;
  const yaml = printYaml(replaceMaskedSecretValues(object), liveObjectLayout);
  const { positionAt } = createLineIndex(yaml);
  const { type: recordedType, path: focusPath } = toRecordedField(
    subject.live.live,
    object,
    requestedPath,
    subject.kind.type,
  );
  const describeOwners = createOwnerDescriber(subject, recordedType, isBlame);
  const commentsByLine = new Map<number, string>();
  const foldedLines: number[] = [];
  let focusLine = 0;

  /**
   * Returns the owners shared by a node's whole subtree; undefined if they differ, in which case its children are
   * annotated.
   */
  function annotate(
    node: YamlNode | undefined,
    { value, type, path, siblings }: PrintedValueContext,
  ): string | undefined {
    const childValues = isAtomicCollection(type, value) ? [] : listValueChildren(value, type);
    if (childValues.length === 0 || node === undefined || !("entries" in node))
      return withLastChange(describeOwners(path, value, siblings), subject, path, recordedType);
    const children = childValues.map((part, index) => {
      const entry = node.entries[index];
      const lineIndex = positionAt(entry?.start ?? 0).line;
      const child = { ...part, path: [...path, part.element], siblings: isMap(value) ? value : emptyMap };
      if (isAtOrBelow(focusPath, child.path)) focusLine = lineIndex;
      if (initiallyFoldedPaths.some((foldedPath) => equalPaths(foldedPath, child.path))) foldedLines.push(lineIndex);
      return { at: lineIndex, note: annotate(entry?.value, child) };
    });
    const [firstChild] = children;
    if (!isBlame && children.every(({ note }) => note === firstChild?.note)) return firstChild?.note;
    for (const { at: lineIndex, note = "" } of children) if (note !== "") commentsByLine.set(lineIndex, note);
    return undefined;
  }

  annotate(parseYaml(yaml, 0).root, { value: object, type: recordedType, path: [], siblings: emptyMap });
  const comments = new Set(commentsByLine.values());
  const unownedLines = [
    ...(comments.has(scaledToZeroComment) ? [scaleToZeroExplanation] : []),
    ...(comments.has(unownedComment) ? unownedLegend : []),
  ];
  const headerLines = [...buildHeader(subject), ...unownedLines].map((text) => `# ${toSanitizedLine(text)}`);
  const bodyLines = appendComments(yaml.split("\n"), commentsByLine);
  return {
    text: [...headerLines, ...bodyLines].join("\n"),
    line: focusLine + headerLines.length,
    folded: foldedLines.map((lineIndex) => lineIndex + headerLines.length),
  };
}

/**
 * Lists are indented so that nesting and folding work for them. Long strings, such as certificates, are not printed
 * beside their key, where they would push the owner comment off screen.
 */
const liveObjectLayout: YamlLayout = { indent: 2, indentSeq: true, longestBesideKey: 72 };

/**
 * The limit on the number of values times the number of field managers. Printing 30,000 values with ten managers takes
 * a second or two.
 */
const maxOwnerLookups = 600_000;

/**
 * Estimates the print size by counting values, weighting long strings by length. Stops counting once `maxSize` is
 * exceeded.
 */
function estimateSize(value: Value, maxSize: number): number {
  let size = typeof value === "string" ? 1 + value.length / 64 : 1;
  if (isMap(value) || isList(value)) {
    for (const item of value.values()) {
      size += estimateSize(item, maxSize - size);
      if (size > maxSize) break;
    }
  }
  return size;
}

export function isTooLargeToPrint(object: Value): boolean {
  const maxSize = maxOwnerLookups / 10;
  return estimateSize(object, maxSize) > maxSize;
}

interface PrintedValueContext {
  readonly value: Value;
  readonly type: SchemaType | undefined;
  readonly path: FieldPath;
  /** The map that contains the value. */
  readonly siblings: ValueMap;
}

const emptyMap: ValueMap = new Map();

const initiallyFoldedPaths: readonly FieldPath[] = [
  fieldPath("status"),
  fieldPath("metadata", "annotations", lastAppliedAnnotation),
];

/** Builds the header: the object's name, its source, and a readable summary of managedFields. */
function buildHeader({ object, live, kind, names, evidentControllers, units }: LiveObjectWithSchema): string[] {
  const { managedFields, problems } = live.live;
  const name = [object.namespace, object.name].filter((part) => part !== undefined).join("/");
  const stale = live.state === "live" ? live.stale : undefined;
  const staleNote =
    stale === undefined ? "" : `. It may have changed since ${formatTime(live.readAt)}: ${stale.message}`;
  const origin =
    live.source.from === "file" ? `saved in ${live.source.file}` : `live in ${describeLiveSource(live.source)}`;
  const headerLines = [`${object.kind} ${name}, ${origin}${staleNote}`];
  if (live.state === "ownersUnknown")
    return [...headerLines, "It was saved without managedFields: save it again with --show-managed-fields"];
  if (problems.length > 0) headerLines.push(`Some managedFields entries can't be read: ${formatList(problems)}`);
  if (managedFields.length === 0) return [...headerLines, "It has no managedFields"];
  const entryLines = managedFields.flatMap((entry) => [
    formatManagedFieldsEntry(entry, { names, live, evidentControllers }),
    ...describeEntryOrigin({ names, kind, live: live.live, evidentControllers, units }, entry).map(
      (line) => `  ${line}`,
    ),
  ]);
  return [...headerLines, ownerCommentLegend, ...entryLines];
}

const ownerCommentLegend = "Each comment names the manager of its line and of everything indented below it";

const unownedComment = "not recorded";
const scaledToZeroComment = "scaled to 0";

/**
 * The legend that explains the comment on values without a manager. Such a value may be a leftover. `check` still does
 * not report it, because it looks the same as a value that an admission webhook adds to every object.
 */
const unownedLegend: readonly string[] = [
  `"${unownedComment}" is a value without a manager: admission or the server added it, or its manager's entry was lost`,
  "No server-side apply removes such a value, but kubectl edit does",
];

/**
 * Formats an entry: "- the HPA: kube-controller-manager (by scaling), a controller, last write 2026-11-28 17:40
 * UTC".
 */
function formatManagedFieldsEntry(entry: ManagedFieldsEntry, context: RoleContext): string {
  const { manager, time } = entry;
  const name = getManagerDisplayName(entry, context.names);
  const operationText = describeWriteMethod(entry);
  const role = describeRole(context, entry);
  const lastWriteText = time === undefined ? "" : `, last write ${formatTime(Date.parse(time))}`;
  return `- ${name === `"${manager}"` ? name : `${name}: ${manager}`} (${operationText})${role === undefined ? "" : `, ${role}`}${lastWriteText}`;
}

export function describeOperation({ operation, subresource }: ManagedFieldsEntry): string {
  return subresource === "" ? operation : `${operation}, ${subresource}`;
}

/** Formats an absolute time, since a relative one would go stale while the document is open. */
function formatTime(time: number): string {
  return Number.isNaN(time) ? "an unknown time" : `${new Date(time).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** Creates the function that describes a value's owners. Untracked fields get no comment. */
function createOwnerDescriber(
  { live: { live }, object, kind, names, findAdmissionChange }: LiveObjectWithSchema,
  type: SchemaType,
  isBlame: boolean,
) {
  const managedFields = toStoredEntries(object.kind, live.managedFields);
  const liveWithDataOwners = { ...live, managedFields };
  return (path: FieldPath, value: Value, siblings: ValueMap): string => {
    if (managedFields.length === 0 || isEmpty(stripMeta(createFieldSet(path)))) return "";
    const { owners } = findFieldOwners(liveWithDataOwners, path, type);
    if (isBlame && owners.length > 0) {
      const ownerText = owners.map((entry) => `${entry.manager} (${describeOperation(entry)})`).join(", ");
      const admission = findAdmissionChange?.(path);
      return admission === undefined ? ownerText : `${ownerText}. ${describeAdmissionChange(admission)}`;
    }
    if (owners.length > 0)
      return formatList([...new Set(owners.map((entry) => getManagerDisplayName(entry, names)))], owners.length);
    if (isScaleToZero({ path, live: value })) return scaledToZeroComment;
    return isServerDefaulted(findServerDefault({ object, kind }, path, siblings), value, kind)
      ? "default"
      : unownedComment;
  };
}

function withLastChange(
  comment: string,
  { live: { live }, rollouts = [] }: LiveObjectWithSchema,
  path: FieldPath,
  type: SchemaType,
): string {
  const change = findLastChange(live, rollouts, path, type);
  if (change === undefined || comment === "") return comment;
  return `${comment} · ${describeLastChange(change, (time) => formatTime(Date.parse(time)))}`;
}

/** Whether an unowned value was defaulted or allocated by Kubernetes, such as a cluster IP. */
function isServerDefaulted(fieldDefault: FieldDefault, value: Value, { schemaSource }: KindInfo): boolean {
  if (value === null || (isMap(value) && value.size === 0) || (isList(value) && value.length === 0)) return true;
  return typeof fieldDefault === "object"
    ? equalValues(fieldDefault.value, value)
    : fieldDefault === "unknown" && schemaSource !== "deduced";
}

/** Orders identifying fields first and status last. Drops managedFields, which the comments replace. */
export function orderKeysForDisplay(object: Value): Value {
  if (!isMap(object)) return object;
  const metadata = object.get("metadata");
  const orderedMetadata = isMap(metadata)
    ? orderKeys(metadata, ["name", "namespace", "labels", "annotations"])
    : new Map<string, Value>();
  orderedMetadata.delete("managedFields");
  const orderedObject = orderKeys(object, ["apiVersion", "kind", "metadata"], ["status"]);
  for (const [key, value] of orderedObject)
    orderedObject.set(key, key === "metadata" ? orderedMetadata : moveNameKeysFirst(value));
  return orderedObject;
}

function moveNameKeysFirst(value: Value): Value {
  return mapChildren(isMap(value) ? orderKeys(value, ["name"]) : value, moveNameKeysFirst);
}

function orderKeys(map: ValueMap, firstKeys: readonly string[], lastKeys: readonly string[] = []): Map<string, Value> {
  const middleKeys = [...map.keys()].filter((key) => !firstKeys.includes(key) && !lastKeys.includes(key));
  const orderedKeys = [...firstKeys, ...middleKeys, ...lastKeys].filter((key) => map.has(key));
  return new Map(orderedKeys.map((key) => [key, map.get(key) ?? null]));
}

/** Appends the comments, aligned in one column except on longer lines. */
function appendComments(lines: readonly string[], commentsByLine: ReadonlyMap<number, string>): string[] {
  const lengths = [...commentsByLine.keys()]
    .map((lineIndex) => lines[lineIndex]?.length ?? 0)
    .filter((length) => length <= maxCommentColumn);
  const column = Math.max(0, ...lengths);
  return lines.map((line, lineIndex) => {
    const note = commentsByLine.get(lineIndex);
    return note === undefined ? line : `${line.padEnd(column)}  # ${toSanitizedLine(note)}`;
  });
}

const maxCommentColumn = 48;
