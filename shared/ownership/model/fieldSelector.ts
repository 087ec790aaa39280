/** The fields that an ignore rule selects: a parsed JSON pointer or jq path. */
export type FieldSelector = readonly SelectorStep[];

/**
 * One step of a field selector: a map key or list index, a wildcard, or a filter that matches if the field at
 * `where` has one of `values`.
 */
export type SelectorStep =
  | string
  | { readonly kind: "wildcard" }
  | {
      readonly kind: "filter";
      readonly where: readonly string[];
      readonly values: readonly string[];
      readonly isNegated: boolean;
    };
