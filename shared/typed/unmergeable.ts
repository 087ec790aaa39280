/**
 * Detects lists that are neither atomic nor associative. Their items have no identity, so Go cannot compare or merge them unless they are
 * empty. Only hand-written schemas have such lists; for all others these checks are skipped.
 * Invariant: each schema is scanned for such lists only once.
 * Counterpart in Go: the relationship that typed `merge.go` and `compare.go` do not know.
 */
import type { Value } from "../fieldpath/value.ts";
import type { Atom, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { keyType, resolveRef, selectShape } from "../schema/resolve.ts";
import { indexItems } from "./listItem.ts";

/** Whether values of the type may hold unmergeable lists. */
export function mayHoldUnmergeable({ schema, type }: SchemaType): boolean {
  let cached = bySchema.get(schema);
  if (cached === undefined) {
    cached = [...schema.types.values()].some(mentions);
    bySchema.set(schema, cached);
  }
  return cached || refMentions(type);
}

/** Whether comparing the value would reach a non-empty, unmergeable list. */
export function holdsUnmergeable(value: Value, { schema, type }: SchemaType): boolean {
  return holds(value, type, schema);
}

const bySchema = new WeakMap<Schema, boolean>();

function mentions({ list, map }: Atom): boolean {
  if (list?.relationship === "separable" || (list !== undefined && refMentions(list.element))) return true;
  if (map === undefined) return false;
  return (map.element !== undefined && refMentions(map.element)) || [...map.fields.values()].some((field) => refMentions(field.type));
}

/** A separable reference may also be a map; such a false positive only costs time. */
function refMentions({ relationship, inlined }: TypeRef): boolean {
  return relationship === "separable" || (inlined !== undefined && mentions(inlined));
}

function holds(value: Value, ref: TypeRef, schema: Schema): boolean {
  const atom = resolveRef(schema, ref);
  const shape = atom && selectShape(atom, value);
  if (shape?.kind === "map" && value instanceof Map) {
    const { map } = shape;
    return map.relationship !== "atomic" && [...value].some(([key, child]) => holds(child, keyType(map, key) ?? {}, schema));
  }
  if (shape?.kind !== "list" || !Array.isArray(value)) return false;
  const { list } = shape;
  if (list.relationship !== "associative") return list.relationship === "separable" && value.length > 0;
  // Items with duplicate keys are compared as a whole.
  return [...indexItems(value, list, schema).values()].some(
    ({ items }) => items.length === 1 && holds(items[0] ?? null, list.element, schema),
  );
}
