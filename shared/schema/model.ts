/**
 * The schema model: a type is an atom, which may allow any of scalar, list and map. A reference names a type of the
 * same schema or holds an atom inline, and may override the relationship of the list or map that it refers to.
 * Invariant: atoms and references are never changed, so that results can be cached by identity; names need not resolve.
 * Counterpart in Go: structured-merge-diff `schema`.
 */
import type { Value, ValueMap } from "../fieldpath/value.ts";

export interface Schema {
  readonly types: ReadonlyMap<string, Atom>;
}

export interface Atom {
  readonly scalar?: "numeric" | "string" | "boolean" | "untyped";
  readonly list?: ListType;
  readonly map?: MapType;
}

export interface ListType {
  readonly element: TypeRef;
  /**
   * `associative`: a keyed list, or a set if it has no keys. `atomic`: a single leaf. `separable` (hand-written schemas
   * only): items have no identity, so a non-empty list can be neither compared nor merged.
   */
  readonly relationship: "associative" | "atomic" | "separable";
  readonly keys: readonly string[];
}

export interface MapType {
  readonly fields: ReadonlyMap<string, StructField>;
  /** Set for an explicitly empty field list. Such a map never counts as deduced, whatever its element type. */
  readonly emptyStruct?: true;
  /** The type of the values under undeclared keys; absent if the map allows only its declared fields. */
  readonly element?: TypeRef;
  readonly relationship: "separable" | "atomic";
}

export interface StructField {
  readonly name: string;
  readonly type: TypeRef;
  readonly default?: Value;
  /** Whether the field is required, so that the Go type serializes it even when empty. */
  readonly required?: boolean;
  /** The field's strategic merge patch metadata, if declared. Server-side apply ignores it. */
  readonly patch?: PatchMeta;
}

/** Strategic merge patch metadata. Its merge key may differ from the keys of server-side apply. */
export interface PatchMeta {
  /** The patch strategy: `merge`, `replace`, `retainKeys`, or two of them separated by a comma. */
  readonly strategy: string;
  /** The field that identifies list items; "" if items are compared by value. */
  readonly mergeKey: string;
}

export interface TypeRef {
  readonly named?: string;
  readonly inlined?: Atom;
  readonly relationship?: "associative" | "separable" | "atomic";
  /** Whether validation accepts null. Not used for merging. */
  readonly nullable?: boolean;
  /** Validation constraints: `enum`, `minimum`, … Not used for merging. */
  readonly bounds?: ValueMap;
  /** Set on a root type whose CRD has CEL validation rules. Not used for merging. */
  readonly ruled?: true;
  /** The CRD's immutability rules at this type. Not used for merging. */
  readonly frozen?: readonly CelImmutabilityRule[];
}

/** A validation rule that makes a value immutable while it is set. */
export interface CelImmutabilityRule {
  /** The path from the rule's schema to the immutable field; empty for the value itself. */
  readonly at: readonly string[];
  /** The server's error message; undefined if it cannot be predicted. */
  readonly message: string | undefined;
}

/**
 * A type reference together with the schema that resolves its names. The functions in `shared/typed` take types in this
 * form.
 */
export interface SchemaType {
  readonly schema: Schema;
  readonly type: TypeRef;
}
