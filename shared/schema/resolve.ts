/**
 * Resolves a type reference to its definition, called an atom, and selects the atom's alternative (scalar, list or map)
 * for a value.
 *
 * Invariant: an unknown type name, or a relationship override on a type that is neither a list nor a map, resolves to
 * undefined and never throws. Results are memoized per reference.
 *
 * Counterpart in Go: schema `Resolve`, typed `deduceAtom`.
 */
import type { Value } from "../fieldpath/value.ts";
import type { Atom, ListType, MapType, Schema, SchemaType, TypeRef } from "./model.ts";

/** Resolves a type reference to its definition (atom); undefined if the schema does not define it. */
export function resolveSchemaType(schemaType: SchemaType): Atom | undefined {
  return resolveTypeRef(schemaType.schema, schemaType.type);
}

/** Like `resolveSchemaType`, but takes the schema and the reference as separate arguments. */
export function resolveTypeRef(schema: Schema, ref: TypeRef): Atom | undefined {
  if (ref.relationship === undefined)
    return ref.named === undefined ? (ref.inlined ?? emptyAtom) : schema.types.get(ref.named);
  const atomsByRef = overriddenAtomsBySchema.get(schema) ?? new WeakMap<TypeRef, { readonly atom: Atom | undefined }>();
  const cached = atomsByRef.get(ref);
  if (cached !== undefined) return cached.atom;
  const atom = applyRelationshipOverride(
    ref.named === undefined ? ref.inlined : schema.types.get(ref.named),
    ref.relationship,
  );
  overriddenAtomsBySchema.set(schema, atomsByRef.set(ref, { atom }));
  return atom;
}

/** The type of the value under a map key: the declared field's type, or else the map's element type. */
export function findValueTypeForKey(map: MapType, key: string): TypeRef | undefined {
  return map.fields.get(key)?.type ?? map.element;
}

/** The type of the value under a map key. Like `findValueTypeForKey`, but takes and returns a `SchemaType`. */
export function getFieldType(mapType: SchemaType, key: string): SchemaType | undefined {
  const map = resolveSchemaType(mapType)?.map;
  const type = map === undefined ? undefined : findValueTypeForKey(map, key);
  return type === undefined ? undefined : { schema: mapType.schema, type };
}

/** The type of a list's items; undefined if the type is not a list. */
export function getListItemType(listType: SchemaType): SchemaType | undefined {
  const list = resolveSchemaType(listType)?.list;
  return list === undefined ? undefined : { schema: listType.schema, type: list.element };
}

/** The form in which a value uses its type: as a map, a scalar or a list. An atom may allow several forms. */
export type ScalarListOrMapType =
  | { readonly kind: "map"; readonly map: MapType }
  | { readonly kind: "scalar"; readonly scalar: NonNullable<Atom["scalar"]> }
  | { readonly kind: "list"; readonly list: ListType };

/**
 * Selects the alternative that matches the value. For null or a mismatch, prefers map, then scalar, then list.
 * Undefined if the atom allows nothing.
 */
export function selectTypeMatchingValue(atom: Atom, value: Value | undefined): ScalarListOrMapType | undefined {
  const { map, scalar, list } = atom;
  if (value !== null && value !== undefined) {
    if (value instanceof Map) {
      if (map !== undefined) return { kind: "map", map };
    } else if (Array.isArray(value)) {
      if (list !== undefined) return { kind: "list", list };
    } else if (scalar !== undefined) return { kind: "scalar", scalar };
  }
  if (map !== undefined) return { kind: "map", map };
  if (scalar !== undefined) return { kind: "scalar", scalar };
  return list === undefined ? undefined : { kind: "list", list };
}

const emptyAtom: Atom = {};
const overriddenAtomsBySchema = new WeakMap<Schema, WeakMap<TypeRef, { readonly atom: Atom | undefined }>>();

/** Applies a reference's relationship override to the referenced map, or else list. It is invalid for scalars. */
function applyRelationshipOverride(atom: Atom | undefined, relationship: ListType["relationship"]): Atom | undefined {
  if (atom?.map !== undefined)
    return { ...atom, map: { ...atom.map, relationship: relationship === "atomic" ? "atomic" : "separable" } };
  if (atom?.list !== undefined) return { ...atom, list: { ...atom.list, relationship } };
  return undefined;
}
