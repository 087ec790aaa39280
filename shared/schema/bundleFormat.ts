/**
 * The compact encoding of the bundled schemas of built-in kinds.
 * `scripts/encodeSchema.ts` writes it. Types are numbers, and only a kind that is asked for is decoded.
 * No counterpart in Go: a format of our own.
 */
import { parseJson } from "../fieldpath/json.ts";
import type { ValueMap } from "../fieldpath/value.ts";
import { deducedTypeRef, untypedAtomicTypeRef } from "./deduced.ts";
import type { Atom, MapType, PatchMeta, StructField, TypeRef } from "./model.ts";

export interface SchemaBundle {
  /** Kubernetes' minor version that the schemas were taken from. */
  readonly version: string;
  /**
   * The built-in kinds by apiVersion and kind. Each tuple holds the type's index, the resource name, 1 if the kind is
   * namespaced, and the subresources.
   */
  readonly kinds: Readonly<
    Record<string, Readonly<Record<string, readonly [number, string, 0 | 1, readonly string[]]>>>
  >;
  readonly names: readonly string[];
  readonly types: readonly EncodedTypeDefinition[];
}

/**
 * An encoded type reference. A number is an index into the bundle's types, and a letter is a scalar or one of the
 * common types. An object is an inline type, a reference with an overridden relationship (`as`), or a reference with
 * value constraints as JSON text (`in`).
 */
export type EncodedTypeRef =
  | number
  | string
  | EncodedTypeDefinition
  | { readonly of: EncodedTypeRef; readonly as: NonNullable<TypeRef["relationship"]> }
  | { readonly of: EncodedTypeRef; readonly in: string };

/**
 * A field's type, optionally with its default as JSON ("" for none), 1 if required, and its patch metadata if the type
 * does not imply it: strategy and merge key separated by a space, or "" for none.
 */
export type EncodedField = EncodedTypeRef | readonly [EncodedTypeRef, string, (0 | 1)?, string?];

export interface EncodedTypeDefinition {
  readonly s?: string;
  /** A list's element type, plus its keys for a keyed list or set. */
  readonly l?: readonly [EncodedTypeRef] | readonly [EncodedTypeRef, readonly string[]];
  readonly m?: Readonly<Record<string, EncodedField>>;
  readonly e?: EncodedTypeRef;
  /** 1 if the map is atomic. */
  readonly a?: 1;
}

/** Gives the name of the type at an index of the bundle. */
type GetTypeName = (index: number) => string;

export function decodeAtom(encoded: EncodedTypeDefinition, getName: GetTypeName): Atom {
  const { s, l, m } = encoded;
  return {
    ...(s !== undefined && { scalar: scalarTypesByLetter[s] as NonNullable<Atom["scalar"]> }),
    ...(l !== undefined && {
      list: {
        element: decodeRef(l[0], getName),
        relationship: l[1] === undefined ? "atomic" : "associative",
        keys: l[1] ?? [],
      },
    }),
    ...(m !== undefined && { map: decodeMap(encoded, getName) }),
  };
}

const scalarTypesByLetter: Readonly<Record<string, NonNullable<Atom["scalar"]>>> = {
  n: "numeric",
  s: "string",
  b: "boolean",
  u: "untyped",
};
const typeRefsByLetter: ReadonlyMap<string, TypeRef> = new Map<string, TypeRef>([
  ...Object.entries(scalarTypesByLetter).map(
    ([letter, scalar]) => [letter, { inlined: { scalar } }] as [string, TypeRef],
  ),
  ["d", deducedTypeRef],
  ["a", untypedAtomicTypeRef],
]);

function decodeMap({ m = {}, e, a }: EncodedTypeDefinition, getName: GetTypeName): MapType {
  const fields = new Map<string, StructField>();
  for (const [name, entry] of Object.entries(m)) {
    const [ref, defaultJson, required, patchText] = Array.isArray(entry) ? entry : [entry, ""];
    const type = decodeRef(ref, getName);
    const patch = patchText === undefined ? getImpliedPatchMeta(type) : decodePatchMeta(patchText);
    fields.set(name, {
      name,
      type,
      ...(defaultJson !== "" && { default: parseJson(defaultJson).value }),
      ...(required === 1 && { required: true }),
      ...(patch !== undefined && { patch }),
    });
  }
  return {
    fields,
    ...(e !== undefined && { element: decodeRef(e, getName) }),
    relationship: a === 1 ? "atomic" : "separable",
  };
}

function decodeRef(ref: EncodedTypeRef, getName: GetTypeName): TypeRef {
  if (typeof ref === "number") return { named: getName(ref) };
  if (typeof ref === "string") return typeRefsByLetter.get(ref) as TypeRef;
  if (!("of" in ref)) return { inlined: decodeAtom(ref, getName) };
  const baseRef = decodeRef(ref.of, getName);
  return "as" in ref
    ? { ...baseRef, relationship: ref.as }
    : { ...baseRef, bounds: parseJson(ref.in).value as ValueMap };
}

/**
 * The strategic merge patch metadata that a type implies: most associative lists are also merged by strategic merge
 * patches, with their first key as the merge key.
 */
export function getImpliedPatchMeta({ inlined }: TypeRef): PatchMeta | undefined {
  const list = inlined?.list;
  return list?.relationship === "associative" ? { strategy: "merge", mergeKey: list.keys[0] ?? "" } : undefined;
}

function decodePatchMeta(text: string): PatchMeta | undefined {
  const [strategy = "", mergeKey = ""] = text.split(" ");
  return text === "" ? undefined : { strategy, mergeKey };
}
