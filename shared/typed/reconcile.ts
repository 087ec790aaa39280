/**
 * Reconciles a field set from managedFields with the current schema.
 * Invariant: if a map or list has become atomic, its owner now owns all of it; if it has become granular, its owner
 * owns only the container itself. Fields that the schema does not know, and content of deduced type, stay as recorded.
 * Counterpart in Go: typed `ReconcileFieldSetWithSchema`.
 */
import type { PathElement } from "../fieldpath/pathElement.ts";
import { childAt, type FieldSet, isEmpty } from "../fieldpath/set.ts";
import { FieldSetBuilder } from "../fieldpath/setBuilder.ts";
import { deducedType, deducedTypeRef } from "../schema/deduced.ts";
import type { Atom, MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef } from "../schema/resolve.ts";

/**
 * Returns the reconciled set (the same object if unchanged), or a problem if the schema refers to an undefined type.
 */
export function reconcileFieldSetWithSchema(
  set: FieldSet,
  { schema, type }: SchemaType,
): { readonly set: FieldSet; readonly problem?: string } {
  if (schema === deducedType.schema) return { set };
  const walk: ReconcileContext = { schema, problem: undefined };
  const reconciledSet = reconcileSet(walk, set, type);
  if (walk.problem !== undefined) return { set, problem: walk.problem };
  // If the root type has become atomic, the set cannot be collapsed, because the root cannot be a member of a set. Go
  // returns a copy of the unchanged set in this case.
  return { set: reconciledSet === "whole" ? { ...set } : reconciledSet };
}

interface ReconcileContext {
  readonly schema: Schema;
  problem: string | undefined;
}

/** The reconciled subset below a node, or "whole" if the node is now atomic. */
function reconcileSet(walk: ReconcileContext, set: FieldSet, ref: TypeRef): FieldSet | "whole" {
  const atom = resolveOrReport(walk, ref);
  if (atom?.map !== undefined) {
    const { map } = atom;
    if (isSchemalessMap(map)) return set;
    if (map.relationship === "atomic") return isEmpty(set) ? set : "whole";
    return reconcileChildren(walk, set, (element) =>
      element.kind === "field" ? findValueTypeForKey(map, element.name) : map.element,
    );
  }
  if (atom?.scalar !== undefined || atom?.list === undefined) return set;
  const { list } = atom;
  return list.relationship === "atomic" ? "whole" : reconcileChildren(walk, set, () => list.element);
}

function reconcileChildren(
  walk: ReconcileContext,
  set: FieldSet,
  getChildType: (element: PathElement) => TypeRef | undefined,
): FieldSet {
  for (const member of set.members) {
    const ref = childAt(set, member) === undefined ? getChildType(member) : undefined;
    if (ref !== undefined) resolveOrReport(walk, ref);
  }
  const builder = new FieldSetBuilder();
  let hasChanged = false;
  for (const { element, set: below } of set.children) {
    const ref = getChildType(element);
    const reconciledChild = ref === undefined ? below : reconcileSet(walk, below, ref);
    hasChanged ||= reconciledChild !== below;
    if (reconciledChild === "whole") builder.addMember(element);
    else builder.addChild(element, reconciledChild);
  }
  if (!hasChanged) return set;
  for (const member of set.members) builder.addMember(member);
  return builder.build();
}

function resolveOrReport(walk: ReconcileContext, ref: TypeRef): Atom | undefined {
  const atom = resolveTypeRef(walk.schema, ref);
  if (atom === undefined) walk.problem ??= `could not resolve ${ref.named ?? "inlined"}`;
  return atom;
}

/** Whether the map is schemaless. Such maps are not reconciled, even if atomic. */
function isSchemalessMap(map: MapType): boolean {
  const { element } = map;
  return (
    map.fields.size === 0 &&
    map.emptyStruct !== true &&
    (element?.named === deducedTypeRef.named || element?.inlined?.scalar === "untyped")
  );
}
