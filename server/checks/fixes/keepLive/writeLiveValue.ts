/** Writes one live value into a manifest, as text or as a value, also where the manifest lacks the field's parents. */
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { isList, type Value } from "../../../../shared/fieldpath/value.ts";
import { computeSpanningEdit } from "../../../../shared/manifest/applyEdits.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import type { TextEdit } from "../../../../shared/manifest/model.ts";
import { type KeyPath, setValueInYamlText, valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { buildValueWriteEdits, editsYieldIntendedValues } from "../../../../shared/manifest/writeValues.ts";
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import type { SchemaType } from "../../../../shared/schema/model.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { rewriteValue } from "../rewriteValue.ts";
import type { LiveField } from "./liveFields.ts";

type FieldValue = Pick<LiveField, "path" | "live">;

/** The edits of the manifest's document; undefined if its text cannot be edited that way. */
export function buildLiveValueEdits(snapshot: Snapshot, field: FieldValue): readonly TextEdit[] | undefined {
  const { document, object, kind } = snapshot;
  const { path, live } = field;
  const writes = [{ path, value: live }];
  const sent = valueAtPath(object.value, path, kind.type);
  const edits = sent === undefined ? buildValueWriteEdits(object, writes, kind.type) : rewriteValue(snapshot, path, sent, live);
  if (edits !== undefined) return edits;
  // What remains are missing or empty parents, and block scalars. The items of a List do not start at the document's root.
  const keys =
    document.objects[0]?.source.root === object.source.root && document.objects.length === 1
      ? findKeys(object.value, field, kind.type)
      : undefined;
  const text = keys && setValueInYamlText(document.text, document.text.length, keys, live);
  const spanningEdits = text === undefined ? undefined : [computeSpanningEdit(document.text, text)];
  return spanningEdits && editsYieldIntendedValues(object, writes, spanningEdits, kind.type) ? spanningEdits : undefined;
}

export function withLiveValue(object: Value, field: FieldValue, type: SchemaType): Value {
  return withValueAtKeyPath(object, findKeys(object, field, type), field.live);
}

export function hasLiveValue(object: Value | undefined, { path, live }: FieldValue, type: SchemaType): boolean {
  const value = valueAtPath(object, path, type);
  return value !== undefined && equalValues(value, live);
}

/** The path at which the manifest has a live field. The server stores a Secret's `stringData` as `data`, where it wins. */
export function toWrittenPath({ object, kind }: Pick<Snapshot, "object" | "kind">, path: FieldPath): FieldPath {
  if (object.kind !== "Secret" || !isAtOrBelow(path, fieldPath("data"))) return path;
  const stringDataPath = [...fieldPath("stringData"), ...path.slice(1)];
  return valueAtPath(object.value, stringDataPath, kind.type) === undefined ? path : stringDataPath;
}

/** The keys at which the field is, or would be added. A new item goes to the end of its list. */
function findKeys(object: Value, { path }: FieldValue, type: SchemaType): KeyPath {
  const existingPath = findExistingPathPrefix(object, path, type);
  const keys = [...(toKeyPath(object, existingPath, type) ?? [])];
  for (const element of path.slice(existingPath.length)) {
    const parent = valueAtKeyPath(object, keys);
    keys.push(element.kind === "field" ? element.name : isList(parent) ? parent.length : 0);
  }
  return keys;
}
