/**
 * The compact encoding of the bundled schemas of built-in kinds.
 * Invariant: `decodeAtom(encodeAtom(atom))` is the same atom. Types are numbers, and only a kind that is asked for is decoded.
 * No counterpart in Go: a format of our own.
 */
import { parseJson, printJson } from "../fieldpath/json.ts";
import type { Value, ValueMap } from "../fieldpath/value.ts";
import { deducedRef, untypedRef } from "./deduced.ts";
import type { Atom, MapType, PatchMeta, StructField, TypeRef } from "./model.ts";

export interface Bundle {
  /** Kubernetes' minor version that the schemas were taken from. */
  readonly version: string;
  /** By apiVersion and kind: index of its type, name of its resource, 1 where namespaced, subresources. */
  readonly kinds: Readonly<Record<string, Readonly<Record<string, readonly [number, string, 0 | 1, readonly string[]]>>>>;
  readonly names: readonly string[];
  readonly types: readonly EncodedAtom[];
}

/**
 * A number: the type of that index. A letter: a scalar, or one of the common types. Else an inline type, a type with its relationship changed,
 * or one whose values are bounded, as JSON text.
 */
export type EncodedRef =
  | number
  | string
  | EncodedAtom
  | { readonly of: EncodedRef; readonly as: NonNullable<TypeRef["relationship"]> }
  | { readonly of: EncodedRef; readonly in: string };

/**
 * A field's type, optionally with its default as JSON ("" for none), 1 if required, and its patch metadata if the type does not imply it:
 * strategy and merge key separated by a space, or "" for none.
 */
export type EncodedField = EncodedRef | readonly [EncodedRef, string, (0 | 1)?, string?];

export interface EncodedAtom {
  readonly s?: string;
  /** A list's element type, plus its keys for a keyed list or set. */
  readonly l?: readonly [EncodedRef] | readonly [EncodedRef, readonly string[]];
  readonly m?: Readonly<Record<string, EncodedField>>;
  readonly e?: EncodedRef;
  /** Set where the map is atomic. */
  readonly a?: 1;
}

/** Decodes one type; `names` are those of the bundle. */
export function decodeAtom(encoded: EncodedAtom, names: readonly string[]): Atom {
  const { s, l, m } = encoded;
  return {
    ...(s !== undefined && { scalar: scalars[s] as NonNullable<Atom["scalar"]> }),
    ...(l !== undefined && {
      list: { element: decodeRef(l[0], names), relationship: l[1] === undefined ? "atomic" : "associative", keys: l[1] ?? [] },
    }),
    ...(m !== undefined && { map: decodeMap(encoded, m, names) }),
  };
}

/** Encodes one type; `indexOf` gives the number of a named type. */
export function encodeAtom(atom: Atom, indexOf: (name: string) => number): EncodedAtom {
  const { scalar, list, map } = atom;
  const element = list && encodeRef(list.element, indexOf);
  return {
    ...(scalar !== undefined && { s: scalar.charAt(0) }),
    ...(list !== undefined && element !== undefined && { l: list.relationship === "atomic" ? [element] : [element, list.keys] }),
    ...(map !== undefined && {
      m: Object.fromEntries([...map.fields].map(([name, field]) => [name, encodeField(field, indexOf)])),
      ...(map.element !== undefined && { e: encodeRef(map.element, indexOf) }),
      ...(map.relationship === "atomic" && { a: 1 as const }),
    }),
  };
}

const scalars: Readonly<Record<string, NonNullable<Atom["scalar"]>>> = { n: "numeric", s: "string", b: "boolean", u: "untyped" };
const letters: ReadonlyMap<string, TypeRef> = new Map<string, TypeRef>([
  ...Object.entries(scalars).map(([letter, scalar]) => [letter, { inlined: { scalar } }] as [string, TypeRef]),
  ["d", deducedRef],
  ["a", untypedRef],
]);

function decodeMap(encoded: EncodedAtom, m: NonNullable<EncodedAtom["m"]>, names: readonly string[]): MapType {
  const fields = new Map<string, StructField>();
  for (const [name, entry] of Object.entries(m)) {
    const [ref, text, required, patchText] = Array.isArray(entry) ? entry : [entry, ""];
    const type = decodeRef(ref, names);
    const patch = patchText === undefined ? usualPatch(type) : patchFromText(patchText);
    fields.set(name, {
      name,
      type,
      ...(text !== "" && { default: parseDefault(text) }),
      ...(required === 1 && { required: true }),
      ...(patch !== undefined && { patch }),
    });
  }
  return {
    fields,
    ...(encoded.e !== undefined && { element: decodeRef(encoded.e, names) }),
    relationship: encoded.a === 1 ? "atomic" : "separable",
  };
}

function decodeRef(ref: EncodedRef, names: readonly string[]): TypeRef {
  if (typeof ref === "number") return { named: names[ref] as string };
  if (typeof ref === "string") return letters.get(ref) as TypeRef;
  if (!("of" in ref)) return { inlined: decodeAtom(ref, names) };
  const of = decodeRef(ref.of, names);
  return "as" in ref ? { ...of, relationship: ref.as } : { ...of, bounds: parseJson(ref.in).value as ValueMap };
}

function encodeRef(ref: TypeRef, indexOf: (name: string) => number): EncodedRef {
  if (ref.bounds !== undefined) {
    const { bounds, ...free } = ref;
    return { of: encodeRef(free, indexOf), in: printJson(bounds) };
  }
  if (ref.relationship !== undefined) {
    const { relationship, ...plain } = ref;
    return { of: encodeRef(plain, indexOf), as: relationship };
  }
  if (ref.named === deducedRef.named) return "d";
  if (ref.named === untypedRef.named) return "a";
  if (ref.named !== undefined) return indexOf(ref.named);
  const encoded = encodeAtom(ref.inlined ?? {}, indexOf);
  return encoded.s !== undefined && encoded.l === undefined && encoded.m === undefined ? encoded.s : encoded;
}

function encodeField(field: StructField, indexOf: (name: string) => number): EncodedField {
  const type = encodeRef(field.type, indexOf);
  const text = field.default === undefined ? "" : printJson(field.default);
  const patch = patchToText(field.patch);
  if (patch !== patchToText(usualPatch(field.type))) return [type, text, field.required === true ? 1 : 0, patch];
  if (field.required === true) return [type, text, 1];
  return text === "" ? type : [type, text];
}

/** Most lists that server-side apply merges are merged by strategic patches too, and by the first of their keys. */
function usualPatch({ inlined }: TypeRef): PatchMeta | undefined {
  const list = inlined?.list;
  return list?.relationship === "associative" ? { strategy: "merge", mergeKey: list.keys[0] ?? "" } : undefined;
}

function patchToText(patch: PatchMeta | undefined): string {
  return patch === undefined ? "" : `${patch.strategy} ${patch.mergeKey}`;
}

function patchFromText(text: string): PatchMeta | undefined {
  const [strategy = "", mergeKey = ""] = text.split(" ");
  return text === "" ? undefined : { strategy, mergeKey };
}

function parseDefault(text: string): Value {
  return parseJson(text).value;
}
