/**
 * Sets or removes one field of a manifest, either as text edits or in the parsed value. This also works if the manifest
 * lacks the field's parents. Whether a value may be written is decided before, by `editGate.ts`.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow, serializePathElement } from "../../../shared/fieldpath/pathElement.ts";
import { asMap, isList, type Value } from "../../../shared/fieldpath/value.ts";
import { findKeyPathAtOffset, toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import { nestValues } from "../../../shared/manifest/missingParents.ts";
import { shiftEdits, type TextEdit } from "../../../shared/manifest/model.ts";
import {
  parseYamlDocumentAt,
  rewriteDocument,
  valueAtKeyPath,
  withoutKeyPath,
  withValueAtKeyPath,
} from "../../../shared/manifest/setValue.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { findExistingPathPrefix, listValueChildren, typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { computeTextEdits } from "./textEdits.ts";

/**
 * A change to one field of the manifest. `live` is the new value, which need not come from the live object. If it is
 * undefined, the field is removed, along with any parents that become empty.
 */
export interface FieldChange {
  readonly path: FieldPath;
  readonly live: Value | undefined;
}

/** Builds the text edits that make these changes in the manifest; undefined if its text cannot be edited that way. */
export function buildLiveValueEdits(
  { object, kind, live }: Pick<Snapshot, "object" | "kind" | "live">,
  ...changes: readonly FieldChange[]
): readonly TextEdit[] | undefined {
  const { text, root } = object.source;
  const document = parseYamlDocumentAt(text, root.start);
  if (document?.root === undefined || document.start + document.root.end < root.end) return undefined;
  // Find the object's place in the document, since an item of a `kind: List` is not at the root. Edit the value parsed
  // from the text, because the snapshot's value may have masked Secret data.
  const keys = findKeyPathAtOffset(document.root, root.start - document.start);
  const editedObject = changes
    .flatMap((change) => listWrittenChanges({ object, kind }, change))
    .reduce(
      (value, writtenChange) => withLiveValue(value, writtenChange, kind.type, getUpToDateLiveObject(live)),
      valueAtKeyPath(document.value, keys) ?? null,
    );
  const editedText = rewriteDocument(document, withValueAtKeyPath(document.value, keys, editedObject));
  return editedText === undefined ? undefined : shiftEdits(computeTextEdits(document.text, editedText), document.start);
}

/**
 * Returns `object` with one field set or removed. A new list item is inserted at the position that it has in
 * `liveObject`, or else at the end.
 */
export function withLiveValue(object: Value, { path, live }: FieldChange, type: SchemaType, liveObject?: Value): Value {
  const existingPath = findExistingPathPrefix(object, path, type);
  const keys = toKeyPath(object, existingPath, type) ?? [];
  const newElement = path[existingPath.length];
  if (live === undefined) return newElement === undefined ? withoutKeyPath(object, keys) : object;
  if (newElement === undefined) return withValueAtKeyPath(object, keys, live);
  const parent = valueAtKeyPath(object, keys);
  const addition = nestValues([{ path, value: live }], existingPath.length);
  if (!isList(addition)) return withValueAtKeyPath(object, keys, new Map([...asMap(parent), ...asMap(addition)]));
  const position = findLivePosition(object, [...existingPath, newElement], type, liveObject);
  return withValueAtKeyPath(object, keys, (isList(parent) ? parent : []).toSpliced(position, 0, ...addition));
}

/**
 * The index for a new item: after all items that precede it in the live list, and then before the first one that
 * follows it.
 */
function findLivePosition(object: Value, itemPath: FieldPath, type: SchemaType, liveObject: Value | undefined): number {
  const itemKeys = listItemKeys(object, itemPath.slice(0, -1), type);
  const liveKeys = listItemKeys(liveObject, itemPath.slice(0, -1), type);
  const element = itemPath.at(-1);
  const liveIndex =
    element === undefined || element.kind === "index" ? -1 : liveKeys.indexOf(serializePathElement(element));
  if (liveIndex < 0) return itemKeys.length;
  const earlierKeys = new Set(liveKeys.slice(0, liveIndex));
  const laterKeys = new Set(liveKeys.slice(liveIndex));
  const lastEarlierIndex = itemKeys.findLastIndex((key) => earlierKeys.has(key));
  const position = itemKeys.findIndex((key, index) => index > lastEarlierIndex && laterKeys.has(key));
  return position < 0 ? itemKeys.length : position;
}

/** The identities of a list's items, in their order. */
export function listItemKeys(object: Value | undefined, listPath: FieldPath, type: SchemaType): readonly string[] {
  const list = valueAtPath(object, listPath, type);
  return isList(list)
    ? listValueChildren(list, typeAtPath(type, listPath)).map(({ element }) => serializePathElement(element))
    : [];
}

export function hasLiveValue(object: Value | undefined, { path, live }: FieldChange, type: SchemaType): boolean {
  const value = valueAtPath(object, path, type);
  return value === undefined || live === undefined ? object !== undefined && value === live : equalValues(value, live);
}

/**
 * The path at which the manifest sets a live field. For a Secret's `data.KEY` that is `stringData.KEY` if the manifest
 * has it, because `stringData` overrides `data`.
 */
export function toWrittenPath({ object, kind }: Pick<Snapshot, "object" | "kind">, path: FieldPath): FieldPath {
  if (object.kind !== "Secret" || !isAtOrBelow(path, fieldPath("data"))) return path;
  const stringDataPath = [...fieldPath("stringData"), ...path.slice(1)];
  return valueAtPath(object.value, stringDataPath, kind.type) === undefined ? path : stringDataPath;
}

/**
 * Expands the removal of a Secret's key to both `stringData` and `data`, since the key stays in the Secret while either
 * has it.
 */
export function listWrittenChanges(
  snapshot: Pick<Snapshot, "object" | "kind">,
  change: FieldChange,
): readonly FieldChange[] {
  const writtenPath = change.live === undefined ? toWrittenPath(snapshot, change.path) : change.path;
  return writtenPath === change.path ? [change] : [{ path: writtenPath, live: undefined }, change];
}
