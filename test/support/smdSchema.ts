/**
 * Reads and writes structured-merge-diff's own schema notation (`{"types":[{"name":"t","map":{"fields":[…]}}]}`).
 * Invariant: what is printed and read again is the same schema; unknown or malformed parts are read as absent.
 * Counterpart in Go: schema `Schema` with its YAML tags.
 */
import { compareUtf8Strings } from "../../shared/fieldpath/compare.ts";
import { isList, isMap, listAt, stringAt, stringsAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import type { Atom, ListType, MapType, Schema, StructField, TypeRef } from "../../shared/schema/model.ts";

/** Parses a schema in structured-merge-diff's notation. */
export function schemaFromSmd(document: Value): Schema {
  const types = new Map<string, Atom>();
  for (const type of listAt(document, "types")) {
    const name = stringAt(type, "name");
    // If two types have the same name, the later one wins, as in Go.
    if (name !== undefined) types.set(name, readAtom(type));
  }
  return { types };
}

/** Serializes a schema in structured-merge-diff's notation, with types and fields sorted by name. */
export function schemaToSmd(schema: Schema): Value {
  const names = [...schema.types.keys()].sort(compareUtf8Strings);
  return toMapOfDefinedValues([
    [
      "types",
      names.map((name) => toMapOfDefinedValues([["name", name], ...encodeAtomEntries(schema.types.get(name) as Atom)])),
    ],
  ]);
}

function readAtom(value: Value): Atom {
  const scalar = stringAt(value, "scalar");
  const list = valueAt(value, "list");
  const map = valueAt(value, "map");
  return {
    ...(isScalarTypeName(scalar) && { scalar }),
    ...(isMap(list) && { list: readListType(list) }),
    ...(isMap(map) && { map: readMapType(map) }),
  };
}

function readListType(value: Value): ListType {
  return {
    element: readTypeRef(valueAt(value, "elementType") ?? null),
    relationship: readElementRelationship(value) ?? "separable",
    keys: stringsAt(value, "keys"),
  };
}

function readMapType(value: Value): MapType {
  const fields = new Map<string, StructField>();
  for (const entry of listAt(value, "fields")) {
    const name = stringAt(entry, "name") ?? "";
    const defaultValue = valueAt(entry, "default");
    fields.set(name, {
      name,
      type: readTypeRef(valueAt(entry, "type") ?? null),
      ...(defaultValue !== undefined && defaultValue !== null && { default: defaultValue }),
    });
  }
  const element = valueAt(value, "elementType");
  return {
    fields,
    ...(fields.size === 0 && isList(valueAt(value, "fields")) && { emptyStruct: true }),
    ...(isMap(element) && element.size > 0 && { element: readTypeRef(element) }),
    relationship: readElementRelationship(value) === "atomic" ? "atomic" : "separable",
  };
}

function readTypeRef(value: Value): TypeRef {
  const named = stringAt(value, "namedType");
  const relationship = readElementRelationship(value);
  return {
    ...(named === undefined ? { inlined: readAtom(value) } : { named }),
    ...(relationship !== undefined && { relationship }),
  };
}

/** Like Go, treats an unknown relationship as neither atomic nor associative. */
function readElementRelationship(value: Value): TypeRef["relationship"] {
  const relationship = stringAt(value, "elementRelationship");
  return relationship === undefined || relationship === "associative" || relationship === "atomic"
    ? relationship
    : "separable";
}

function encodeAtomEntries({ scalar, list, map }: Atom): readonly OptionalMapEntry[] {
  return [
    ["scalar", scalar],
    [
      "list",
      list &&
        toMapOfDefinedValues([
          ["elementType", encodeRef(list.element)],
          ["elementRelationship", list.relationship],
          ["keys", list.keys.length > 0 ? list.keys : undefined],
        ]),
    ],
    [
      "map",
      map &&
        toMapOfDefinedValues([
          ["fields", map.fields.size > 0 || map.emptyStruct === true ? encodeFields(map) : undefined],
          ["elementType", map.element && encodeRef(map.element)],
          ["elementRelationship", map.relationship === "atomic" ? "atomic" : undefined],
        ]),
    ],
  ];
}

function encodeFields(map: MapType): Value {
  const fields = [...map.fields.values()].sort((a, b) => compareUtf8Strings(a.name, b.name));
  return fields.map((field) =>
    toMapOfDefinedValues([
      ["name", field.name],
      ["type", encodeRef(field.type)],
      ["default", field.default],
    ]),
  );
}

function encodeRef(ref: TypeRef): Value {
  return toMapOfDefinedValues([
    ["namedType", ref.named],
    ...encodeAtomEntries(ref.inlined ?? {}),
    ["elementRelationship", ref.relationship],
  ]);
}

type OptionalMapEntry = readonly [string, Value | undefined];

/** A map of the entries that have a value. */
function toMapOfDefinedValues(list: readonly OptionalMapEntry[]): Value {
  const map = new Map<string, Value>();
  for (const [key, value] of list) if (value !== undefined) map.set(key, value);
  return map;
}

function isScalarTypeName(text: string | undefined): text is NonNullable<Atom["scalar"]> {
  return text === "numeric" || text === "string" || text === "boolean" || text === "untyped";
}
