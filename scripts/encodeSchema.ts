/**
 * Writes the compact encoding that `shared/schema/bundleFormat.ts` reads. Invariant: `decodeAtom(encodeAtom(atom))` is
 * the same atom.
 */
import { printJson } from "../shared/fieldpath/json.ts";
import {
  type EncodedField,
  type EncodedTypeDefinition,
  type EncodedTypeRef,
  getImpliedPatchMeta,
} from "../shared/schema/bundleFormat.ts";
import { deducedTypeRef, untypedAtomicTypeRef } from "../shared/schema/deduced.ts";
import type { Atom, PatchMeta, StructField, TypeRef } from "../shared/schema/model.ts";

/** Encodes one type. `getTypeIndex` returns a named type's index in the bundle. */
export function encodeAtom(atom: Atom, getTypeIndex: (name: string) => number): EncodedTypeDefinition {
  const { scalar, list, map } = atom;
  const element = list && encodeRef(list.element, getTypeIndex);
  return {
    ...(scalar !== undefined && { s: scalar.charAt(0) }),
    ...(list !== undefined &&
      element !== undefined && { l: list.relationship === "atomic" ? [element] : [element, list.keys] }),
    ...(map !== undefined && {
      m: Object.fromEntries([...map.fields].map(([name, field]) => [name, encodeField(field, getTypeIndex)])),
      ...(map.element !== undefined && { e: encodeRef(map.element, getTypeIndex) }),
      ...(map.relationship === "atomic" && { a: 1 as const }),
    }),
  };
}

function encodeRef(ref: TypeRef, getTypeIndex: (name: string) => number): EncodedTypeRef {
  if (ref.bounds !== undefined) {
    const { bounds, ...refWithoutBounds } = ref;
    return { of: encodeRef(refWithoutBounds, getTypeIndex), in: printJson(bounds) };
  }
  if (ref.relationship !== undefined) {
    const { relationship, ...refWithoutRelationship } = ref;
    return { of: encodeRef(refWithoutRelationship, getTypeIndex), as: relationship };
  }
  if (ref.named === deducedTypeRef.named) return "d";
  if (ref.named === untypedAtomicTypeRef.named) return "a";
  if (ref.named !== undefined) return getTypeIndex(ref.named);
  const encodedAtom = encodeAtom(ref.inlined ?? {}, getTypeIndex);
  return encodedAtom.s !== undefined && encodedAtom.l === undefined && encodedAtom.m === undefined
    ? encodedAtom.s
    : encodedAtom;
}

function encodeField(field: StructField, getTypeIndex: (name: string) => number): EncodedField {
  const type = encodeRef(field.type, getTypeIndex);
  const defaultJson = field.default === undefined ? "" : printJson(field.default);
  const patchText = encodePatchMeta(field.patch);
  if (patchText !== encodePatchMeta(getImpliedPatchMeta(field.type)))
    return [type, defaultJson, field.required === true ? 1 : 0, patchText];
  if (field.required === true) return [type, defaultJson, 1];
  return defaultJson === "" ? type : [type, defaultJson];
}

function encodePatchMeta(patch: PatchMeta | undefined): string {
  return patch === undefined ? "" : `${patch.strategy} ${patch.mergeKey}`;
}
