/**
 * Compares types structurally, ignoring names, so that an equivalent republished schema does not count as a change.
 * Invariant: each pair of named types is compared once, so recursive types terminate.
 * Counterpart in Go: schema `Schema.Equals`, which compares names too.
 */
import { equalValues } from "../fieldpath/compare.ts";
import type { Atom, ImmutableRule, ListType, MapType, PatchMeta, SchemaType, StructField, TypeRef } from "./model.ts";

/** Whether the types are equal, with all that they refer to. */
export function equalTypes(a: SchemaType, b: SchemaType): boolean {
  if (a === b) return true;
  const compared = new Set<string>();

  function sameRef(x: TypeRef, y: TypeRef): boolean {
    if (x.relationship !== y.relationship || (x.nullable ?? false) !== (y.nullable ?? false) || x.ruled !== y.ruled) return false;
    if (!both(x.frozen, y.frozen, sameRules) || !both(x.bounds, y.bounds, equalValues)) return false;
    if (x.named !== undefined && y.named !== undefined) {
      const pair = `${x.named} ${y.named}`;
      if (compared.has(pair)) return true;
      compared.add(pair);
    }
    const [left, right] = [findAtom(a, x), findAtom(b, y)];
    if (left === undefined || right === undefined) return left === right;
    return left === right || sameAtom(left, right);
  }

  function sameAtom(x: Atom, y: Atom): boolean {
    return x.scalar === y.scalar && both(x.list, y.list, sameList) && both(x.map, y.map, sameMap);
  }

  function sameList(x: ListType, y: ListType): boolean {
    return x.relationship === y.relationship && x.keys.join("\n") === y.keys.join("\n") && sameRef(x.element, y.element);
  }

  function sameMap(x: MapType, y: MapType): boolean {
    if (x.relationship !== y.relationship || x.emptyStruct !== y.emptyStruct || x.fields.size !== y.fields.size) return false;
    if (!both(x.element, y.element, sameRef)) return false;
    return [...x.fields].every(([name, field]) => both(field, y.fields.get(name), sameField));
  }

  function sameField(x: StructField, y: StructField): boolean {
    if ((x.required ?? false) !== (y.required ?? false) || !both(x.patch, y.patch, samePatch)) return false;
    return both(x.default, y.default, equalValues) && sameRef(x.type, y.type);
  }

  return sameRef(a.type, b.type);
}

function samePatch(x: PatchMeta, y: PatchMeta): boolean {
  return x.strategy === y.strategy && x.mergeKey === y.mergeKey;
}

function sameRules(x: readonly ImmutableRule[], y: readonly ImmutableRule[]): boolean {
  return JSON.stringify(x) === JSON.stringify(y);
}

function findAtom({ schema }: SchemaType, { named, inlined }: TypeRef): Atom | undefined {
  return named === undefined ? inlined : schema.types.get(named);
}

function both<T>(a: T | undefined, b: T | undefined, same: (a: T, b: T) => boolean): boolean {
  return a === undefined || b === undefined ? a === b : same(a, b);
}
