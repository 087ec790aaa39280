/**
 * Types for values that no schema describes.
 * Invariant: a deduced map is granular, declares no fields and has deduced values; a deduced list is atomic.
 * Counterpart in Go: typed `DeducedParseableType`, schemaconv's common types.
 */
import type { Atom, SchemaType, TypeRef } from "./model.ts";

const untypedAtomicTypeName = "__untyped_atomic_";
const deducedTypeName = "__untyped_deduced_";

/** A reference to the type of untyped, atomic content. */
export const untypedAtomicTypeRef: TypeRef = { named: untypedAtomicTypeName };

/** A reference to the type deduced from the value. */
export const deducedTypeRef: TypeRef = { named: deducedTypeName };

const untypedAtom: Atom = {
  scalar: "untyped",
  list: { element: untypedAtomicTypeRef, relationship: "atomic", keys: [] },
  map: { fields: new Map(), element: untypedAtomicTypeRef, relationship: "atomic" },
};

const deducedAtom: Atom = {
  ...untypedAtom,
  map: { fields: new Map(), element: deducedTypeRef, relationship: "separable" },
};

/**
 * The definitions that `untypedAtomicTypeRef` and `deducedTypeRef` refer to; every schema made from OpenAPI holds them.
 */
export const schemalessTypesByName: ReadonlyMap<string, Atom> = new Map([
  [untypedAtomicTypeName, untypedAtom],
  [deducedTypeName, deducedAtom],
]);

/** The type of an object whose kind has no schema. */
export const deducedType: SchemaType = { schema: { types: schemalessTypesByName }, type: deducedTypeRef };
