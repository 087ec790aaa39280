/** The values that validation walks over, and the errors that it reports. */

import { type FieldPath, field, fieldPath } from "../../../fieldpath/pathElement.ts";
import { quoteAsGo } from "../../../fieldpath/printPath.ts";
import { isList, listAt, type Value, type ValueList, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import type { ConstraintViolation } from "../../../schema/bounds.ts";
import type { SchemaType, TypeRef } from "../../../schema/model.ts";
import { getFieldType } from "../../../schema/resolve.ts";
import { getChildValue, listValueChildren } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";

export interface InvalidField {
  readonly path: FieldPath;
  readonly problem: FieldProblem;
  /** The server's error text after the field path, such as "Required value"; "" if unknown. */
  readonly serverError: string;
  /** The server's name for the field: `spec.ports[0].port`. */
  readonly name: string;
}

export type FieldProblem =
  | { readonly kind: "missing" }
  | ({ readonly kind: "notAllowed" } & ConstraintViolation)
  /** The item at `other` has the same name. */
  | { readonly kind: "sameName"; readonly value: Value; readonly other: FieldPath }
  /** A port lacks a name although the Service has several ports. `other`: the name field of another of its ports. */
  | { readonly kind: "unnamedPort"; readonly other: FieldPath }
  | { readonly kind: "noSuchVolume"; readonly value: Value }
  /** None of these fields is set. */
  | { readonly kind: "noneOf"; readonly fields: readonly string[] }
  /**
   * This field cannot be set together with the field at `by`. `label` describes that field in messages, such as "type:
   * Recreate".
   */
  | { readonly kind: "excluded"; readonly by: FieldPath; readonly label: string }
  /**
   * A string has an invalid format. `format` describes valid values. `noun` says what the value is, if it is not a
   * name.
   */
  | { readonly kind: "invalidName"; readonly value: string; readonly format: string; readonly noun?: string }
  /** A byte field holds text that is not valid base64. */
  | { readonly kind: "noBase64" }
  /** The values of a ConfigMap or Secret exceed 1 MiB together. */
  | { readonly kind: "tooLarge"; readonly bytes: number }
  | { readonly kind: "selectsOthers"; readonly label: string; readonly value: Value };

/** A value visited during validation, with its path, type and live counterpart. */
export interface FieldUnderValidation {
  readonly path: FieldPath;
  readonly name: string;
  readonly type: SchemaType;
  readonly value: Value;
  readonly live: Value | undefined;
}

/** Locates a field at or below a node. */
function locateBelow(
  { path, name }: FieldUnderValidation,
  keys: readonly string[],
): Pick<InvalidField, "path" | "name"> {
  return { path: [...path, ...fieldPath(...keys)], name: name === "" ? keys.join(".") : `${name}.${keys.join(".")}` };
}

export function createChildField(
  parent: FieldUnderValidation,
  key: string,
  value: Value,
  type: SchemaType,
): FieldUnderValidation {
  const name = parent.name === "" ? key : `${parent.name}.${key}`;
  return { path: [...parent.path, field(key)], name, type, value, live: valueAt(parent.live, key) };
}

/** A field below a node: its key, or the keys that lead to it. */
type FieldKeys = string | readonly string[];

export function createFieldError(
  parent: FieldUnderValidation,
  keys: FieldKeys,
  serverError: string,
  problem: FieldProblem,
): InvalidField {
  return { ...locateBelow(parent, [keys].flat()), problem, serverError };
}

export function createMissingFieldError(
  parent: FieldUnderValidation,
  keys: FieldKeys,
  serverError: string,
): InvalidField {
  return createFieldError(parent, keys, serverError, { kind: "missing" });
}

export function createNotAllowedError(
  parent: FieldUnderValidation,
  keys: FieldKeys,
  violation: ConstraintViolation,
): InvalidField {
  return createFieldError(parent, keys, violation.serverError, { kind: "notAllowed", ...violation });
}

/** The nodes of a list's items, each paired with its live item. */
export function listItemsToValidate(
  { path, name, type, live }: FieldUnderValidation,
  items: ValueList,
): readonly FieldUnderValidation[] {
  return listValueChildren(items, type).flatMap(({ element, value, type: below }, index) => {
    const liveItem = live === undefined ? undefined : getChildValue(live, element, type);
    return below === undefined
      ? []
      : [{ path: [...path, element], name: `${name}[${index}]`, type: below, value, live: liveItem }];
  });
}

export function isUnset(value: Value | undefined): boolean {
  return value === undefined || value === null || value === "";
}

export type StructValidator = (node: FieldUnderValidation, value: ValueMap) => Iterable<InvalidField>;

/** Validators by unversioned type name. */
export type ValidatorsByStruct = Readonly<Record<string, readonly StructValidator[]>>;

export function findChildField(node: FieldUnderValidation | undefined, key: string): FieldUnderValidation | undefined {
  const value = node && valueAt(node.value, key);
  const type = node && getFieldType(node.type, key);
  return node === undefined || value === undefined || type === undefined
    ? undefined
    : createChildField(node, key, value, type);
}

export function listItemsOfListField(
  node: FieldUnderValidation | undefined,
  key: string,
): readonly FieldUnderValidation[] {
  const list = findChildField(node, key);
  return list !== undefined && isList(list.value) ? listItemsToValidate(list, list.value) : [];
}

/** Rejects duplicate names in a list whose merge key is not the name. */
export function requireUniqueNames(key: string): StructValidator {
  return function* (node, value) {
    if (listAt(value, key).length < 2) return;
    const itemsByName = new Map<Value, FieldUnderValidation>();
    for (const item of listItemsOfListField(node, key)) {
      const name = valueAt(item.value, "name");
      if (name === undefined || isUnset(name)) continue;
      const earlierItem = itemsByName.get(name);
      const problem = { kind: "sameName", value: name, other: [...(earlierItem?.path ?? []), field("name")] } as const;
      if (earlierItem === undefined) itemsByName.set(name, item);
      else yield createFieldError(item, "name", `Duplicate value: ${quoteAsGo(String(name))}`, problem);
    }
  };
}

/** Requires at least one of these fields. */
export function requireAnyOf(fields: readonly string[], serverError: string): StructValidator {
  return function* ({ path, name }, value) {
    if (fields.every((key) => isUnset(value.get(key))))
      yield { path, name, problem: { kind: "noneOf", fields }, serverError };
  };
}

export function requireFields(...keys: readonly string[]): StructValidator {
  return function* (node, value) {
    for (const key of keys) if (isUnset(value.get(key))) yield createMissingFieldError(node, key, "Required value");
  };
}

/** The name of a Go struct without its version: "api.core.Container". */
export function getUnversionedGoStructName({ type }: SchemaType): string {
  return getUnversionedName(type);
}

/** Memoized, because each validator of each visited struct looks itself up by this name. */
const getUnversionedName = memoize(
  ({ named }: TypeRef): string => named?.replace(/^io\.k8s\./, "").replace(/\.v\d\w*\./, ".") ?? "",
);
