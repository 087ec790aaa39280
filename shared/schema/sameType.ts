/**
 * Compares types structurally, ignoring names, so that an equivalent republished schema does not count as a change.
 * Invariant: each pair of named types is compared once, so recursive types terminate.
 * Counterpart in Go: schema `Schema.Equals`, which compares names too.
 */
import { equalValues } from "../fieldpath/compare.ts";
import type { Atom, ListType, MapType, SchemaType, StructField, TypeRef } from "./model.ts";

/** Whether the types are equal, with all that they refer to. */
export function equalTypes(a: SchemaType, b: SchemaType): boolean {
  if (a === b) return true;
  const comparedNamePairs = new Set<string>();

  function equalRefs(x: TypeRef, y: TypeRef): boolean {
    if (x.relationship !== y.relationship || (x.nullable ?? false) !== (y.nullable ?? false) || x.ruled !== y.ruled)
      return false;
    if (JSON.stringify(x.frozen) !== JSON.stringify(y.frozen) || !equalOptionals(x.bounds, y.bounds, equalValues))
      return false;
    if (x.named !== undefined && y.named !== undefined) {
      const pair = `${x.named} ${y.named}`;
      if (comparedNamePairs.has(pair)) return true;
      comparedNamePairs.add(pair);
    }
    const left = findAtom(a, x);
    const right = findAtom(b, y);
    if (left === undefined || right === undefined) return left === right;
    return left === right || equalAtoms(left, right);
  }

  function equalAtoms(x: Atom, y: Atom): boolean {
    return (
      x.scalar === y.scalar &&
      equalOptionals(x.list, y.list, equalListTypes) &&
      equalOptionals(x.map, y.map, equalMapTypes)
    );
  }

  function equalListTypes(x: ListType, y: ListType): boolean {
    return (
      x.relationship === y.relationship && x.keys.join("\n") === y.keys.join("\n") && equalRefs(x.element, y.element)
    );
  }

  function equalMapTypes(x: MapType, y: MapType): boolean {
    if (x.relationship !== y.relationship || x.emptyStruct !== y.emptyStruct || x.fields.size !== y.fields.size)
      return false;
    if (!equalOptionals(x.element, y.element, equalRefs)) return false;
    return [...x.fields].every(([name, field]) => equalOptionals(field, y.fields.get(name), equalStructFields));
  }

  function equalStructFields(x: StructField, y: StructField): boolean {
    if (
      (x.required ?? false) !== (y.required ?? false) ||
      x.patch?.strategy !== y.patch?.strategy ||
      x.patch?.mergeKey !== y.patch?.mergeKey
    )
      return false;
    return equalOptionals(x.default, y.default, equalValues) && equalRefs(x.type, y.type);
  }

  return equalRefs(a.type, b.type);
}

function findAtom({ schema }: SchemaType, { named, inlined }: TypeRef): Atom | undefined {
  return named === undefined ? inlined : schema.types.get(named);
}

function equalOptionals<T>(a: T | undefined, b: T | undefined, isEqual: (a: T, b: T) => boolean): boolean {
  return a === undefined || b === undefined ? a === b : isEqual(a, b);
}
