/**
 * Extends a field set with the ancestors of its paths that are struct fields. For example, `.spec.replicas` adds
 * `.spec`.
 *
 * Invariant: only fields that a struct declares are added. List items and the keys of free-form maps are not.
 *
 * Counterpart in Go: fieldpath `Set.EnsureNamedFieldsAreMembers`.
 */
import type { PathElement } from "../fieldpath/pathElement.ts";
import { childAt, type FieldSet, hasMember } from "../fieldpath/set.ts";
import { FieldSetBuilder } from "../fieldpath/setBuilder.ts";
import type { Atom, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef } from "../schema/resolve.ts";

export function ensureNamedFieldsAreMembers(set: FieldSet, { schema, type }: SchemaType): FieldSet {
  return addNamedAncestors(set, type, schema);
}

/** `difference(a, ensureNamed(b))`, in time proportional to the sets' overlap. */
export function differenceWithNamedFields(a: FieldSet, b: FieldSet, { schema, type }: SchemaType): FieldSet {
  return subtractWithNamedFields(a, b, type, schema);
}

function subtractWithNamedFields(a: FieldSet, b: FieldSet, ref: TypeRef, schema: Schema): FieldSet {
  const atom = resolveTypeRef(schema, ref);
  const isStructField = (element: PathElement): boolean =>
    element.kind === "field" && atom?.map?.fields.has(element.name) === true;
  const builder = new FieldSetBuilder();
  for (const member of a.members) {
    const isSubtracted = hasMember(b, member) || (isStructField(member) && childAt(b, member) !== undefined);
    if (!isSubtracted) builder.addMember(member);
  }
  for (const { element, set } of a.children) {
    const subtractedChildSet = childAt(b, element);
    builder.addChild(
      element,
      subtractedChildSet === undefined
        ? set
        : subtractWithNamedFields(set, subtractedChildSet, getChildTypeRef(atom, element), schema),
    );
  }
  return builder.build();
}

function addNamedAncestors(set: FieldSet, ref: TypeRef, schema: Schema): FieldSet {
  if (set.children.length === 0) return set;
  const atom = resolveTypeRef(schema, ref);
  const builder = new FieldSetBuilder();
  for (const member of set.members) builder.addMember(member);
  for (const { element, set: below } of set.children) {
    if (element.kind === "field" && atom?.map?.fields.has(element.name)) builder.addMember(element);
    builder.addChild(element, addNamedAncestors(below, getChildTypeRef(atom, element), schema));
  }
  return builder.build();
}

function getChildTypeRef(atom: Atom | undefined, element: PathElement): TypeRef {
  const type =
    element.kind === "field"
      ? atom?.map && findValueTypeForKey(atom.map, element.name)
      : element.kind === "key"
        ? atom?.list?.element
        : undefined;
  return type ?? {};
}
