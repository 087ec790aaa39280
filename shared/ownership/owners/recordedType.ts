/**
 * Adapts a kind's type to the structure that an object's managedFields record. They were written under the schema of
 * their time, which may be older than ours or unknown to us, and only that schema tells which item an entry means.
 * Invariant: the result serves to show owners. A prediction keeps the kind's own type, as the server does.
 */

import { toJsonPointer } from "../../fieldpath/jsonPointer.ts";
import type { FieldPath, PathElement } from "../../fieldpath/pathElement.ts";
import { emptySet, type FieldSet, union } from "../../fieldpath/set.ts";
import { stringAt, type Value } from "../../fieldpath/value.ts";
import { toKeyPath } from "../../manifest/keyPaths.ts";
import { deducedTypeRef, untypedAtomicTypeRef } from "../../schema/deduced.ts";
import type { ListType, MapType, Schema, SchemaType, TypeRef } from "../../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef } from "../../schema/resolve.ts";
import { jsonPointerToFieldPath } from "../../typed/atPath.ts";
import { getOrCompute, memoize } from "../../util/collections.ts";
import type { LiveObject } from "../model/snapshot.ts";

const getTypeCache = memoize((_entries: LiveObject["managedFields"]) => new Map<SchemaType, SchemaType>());

/** Returns `type` itself if the entries agree with it. */
export function getRecordedType(
  { object, managedFields }: Pick<LiveObject, "object" | "managedFields">,
  type: SchemaType,
): SchemaType {
  return getOrCompute(getTypeCache(managedFields), type, () => {
    const recordedFields = managedFields
      .filter(({ apiVersion }) => apiVersion === stringAt(object, "apiVersion"))
      .reduce((all, { fields }) => union(all, fields), emptySet);
    const ref = adaptType(type.schema, type.type, recordedFields);
    return ref === type.type ? type : { schema: type.schema, type: ref };
  });
}

/** Converts the path of a field of `object`, which is the live object or its manifest, to the recorded type. */
export function toRecordedField(
  live: LiveObject,
  object: Value,
  path: FieldPath,
  type: SchemaType,
): { readonly type: SchemaType; readonly path: FieldPath } {
  const recordedType = getRecordedType(live, type);
  return { type: recordedType, path: convertFieldPath(object, path, type, recordedType) ?? path };
}

/** Names the same field of `object` under another type. Undefined if the types differ and `object` lacks the field. */
export function convertFieldPath(
  object: Value,
  path: FieldPath,
  from: SchemaType,
  to: SchemaType,
): FieldPath | undefined {
  if (from === to) return path;
  const keys = toKeyPath(object, path, from);
  return keys && jsonPointerToFieldPath(object, toJsonPointer(keys), to);
}

function adaptType(schema: Schema, ref: TypeRef, fields: FieldSet): TypeRef {
  const atom = resolveTypeRef(schema, ref);
  const elements = [...fields.members, ...fields.children.map(({ element }) => element)];
  const items = elements.filter(({ kind }) => kind === "key" || kind === "value");
  if (atom?.list !== undefined && items.length > 0) {
    const list = adaptList(schema, atom.list, items, fields);
    return list === atom.list ? ref : { inlined: { ...atom, list } };
  }
  if (atom?.map === undefined || !elements.some(({ kind }) => kind === "field")) return ref;
  const map = adaptMap(schema, atom.map, fields);
  return map === atom.map ? ref : { inlined: { ...atom, map } };
}

function adaptList(schema: Schema, list: ListType, items: readonly PathElement[], { children }: FieldSet): ListType {
  const keys = [...new Set(items.flatMap((item) => (item.kind === "key" ? item.keys.map(({ name }) => name) : [])))];
  // An entry omits a key that its item lacks.
  const agrees = list.relationship === "associative" && keys.every((key) => list.keys.includes(key));
  const itemType = list.element.named === untypedAtomicTypeRef.named ? deducedTypeRef : list.element;
  const itemFields = children.reduce((all, { set }) => union(all, set), emptySet);
  const element = adaptType(schema, agrees ? list.element : itemType, itemFields);
  if (!agrees) return { element, relationship: "associative", keys };
  return element === list.element ? list : { ...list, element };
}

function adaptMap(schema: Schema, map: MapType, { children }: FieldSet): MapType {
  const adaptedFields = children.flatMap(({ element, set }) => {
    const ref = element.kind === "field" ? findValueTypeForKey(map, element.name) : undefined;
    const type = ref && adaptType(schema, ref, set);
    if (element.kind !== "field" || type === undefined || type === ref) return [];
    return [[element.name, { ...map.fields.get(element.name), name: element.name, type }] as const];
  });
  return adaptedFields.length === 0 && map.relationship === "separable"
    ? map
    : { ...map, fields: new Map([...map.fields, ...adaptedFields]), relationship: "separable" };
}
