/** The values that validation walks over, and the errors that it reports. */

import { type FieldPath, field } from "../../fieldpath/pathElement.ts";
import { quote } from "../../fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap, valueAt } from "../../fieldpath/value.ts";
import type { BrokenBound } from "../../schema/bounds.ts";
import type { SchemaType } from "../../schema/model.ts";
import { fieldType } from "../../schema/resolve.ts";
import { listParts, valueBelow } from "../../typed/atPath.ts";

export interface InvalidField {
  readonly path: FieldPath;
  readonly problem: Problem;
  /** The server's error text after the field path, such as "Required value"; "" if unknown. */
  readonly serverError: string;
  /** The server's name for the field: `spec.ports[0].port`. */
  readonly name: string;
}

export type Problem =
  | { readonly kind: "missing" }
  | ({ readonly kind: "notAllowed" } & BrokenBound)
  /** The item at `other` has the same name. */
  | { readonly kind: "sameName"; readonly value: Value; readonly other: FieldPath }
  /** A Service with several ports needs a name for each; `other`: a second port that remains. */
  | { readonly kind: "unnamedPort"; readonly other: FieldPath }
  | { readonly kind: "noSuchVolume"; readonly value: Value }
  /** None of these fields is set. */
  | { readonly kind: "noneOf"; readonly fields: readonly string[] }
  /** The field at `by` excludes this one; `label` names it: "type: Recreate". */
  | { readonly kind: "excluded"; readonly by: FieldPath; readonly label: string }
  /** `format`: what a valid one consists of. `noun`: what the value is, if not a name. */
  | { readonly kind: "invalidName"; readonly value: string; readonly format: string; readonly noun?: string }
  /** Plain text where bytes belong. */
  | { readonly kind: "noBase64" }
  | { readonly kind: "selectsOthers"; readonly label: string; readonly value: Value };

/** A value visited during validation, with its path, type and live counterpart. */
export interface Node {
  readonly path: FieldPath;
  readonly name: string;
  readonly type: SchemaType;
  readonly value: Value;
  readonly live: Value | undefined;
}

export function getChild({ path, name, live }: Node, key: string, value: Value, type: SchemaType): Node {
  return {
    path: [...path, field(key)],
    name: name === "" ? key : `${name}.${key}`,
    type,
    value,
    live: isMap(live) ? live.get(key) : undefined,
  };
}

export function reportMissing({ path, name }: Node, key: string, serverError: string): InvalidField {
  return { path: [...path, field(key)], name: name === "" ? key : `${name}.${key}`, problem: { kind: "missing" }, serverError };
}

/** The nodes of a list's items, each paired with its live item. */
export function listItemNodes({ path, name, type, live }: Node, items: ValueList): readonly Node[] {
  return listParts(items, type).flatMap(({ element, value, type: below }, index) => {
    const other = live === undefined ? undefined : valueBelow(live, element, type);
    return below === undefined ? [] : [{ path: [...path, element], name: `${name}[${index}]`, type: below, value, live: other }];
  });
}

export function isUnset(value: Value | undefined): boolean {
  return value === undefined || value === null || value === "";
}

export type Validator = (node: Node, value: ValueMap) => Iterable<InvalidField>;

export function getDescendant(node: Node | undefined, key: string): Node | undefined {
  const value = node && valueAt(node.value, key);
  const type = node && fieldType(node.type, key);
  return node === undefined || value === undefined || type === undefined ? undefined : getChild(node, key, value, type);
}

export function listItemsAt(node: Node, value: ValueMap, key: string): readonly Node[] {
  const [items, type] = [value.get(key), fieldType(node.type, key)];
  return isList(items) && type !== undefined ? listItemNodes(getChild(node, key, items, type), items) : [];
}

/** Rejects duplicate names in a list whose merge key is not the name. */
export function requireUniqueNames(key: string): Validator {
  return function* (node, value) {
    const seen = new Map<Value, Node>();
    for (const item of listItemsAt(node, value, key)) {
      const name = valueAt(item.value, "name");
      if (name === undefined || isUnset(name)) continue;
      const first = seen.get(name);
      const problem = { kind: "sameName", value: name, other: [...(first?.path ?? []), field("name")] } as const;
      if (first === undefined) seen.set(name, item);
      else yield { ...reportMissing(item, "name", `Duplicate value: ${quote(String(name))}`), problem };
    }
  };
}

/** Requires at least one of these fields. */
export function requireAnyOf(fields: readonly string[], serverError: string): Validator {
  return function* ({ path, name }, value) {
    if (fields.every((key) => isUnset(value.get(key)))) yield { path, name, problem: { kind: "noneOf", fields }, serverError };
  };
}

export function requireFields(...keys: readonly string[]): Validator {
  return function* (node, value) {
    for (const key of keys) if (isUnset(value.get(key))) yield reportMissing(node, key, "Required value");
  };
}

/** The name of a Go struct without its version: "api.core.Container". */
export function getStructName({ type }: SchemaType): string {
  return type.named?.replace(/^io\.k8s\./, "").replace(/\.v\d\w*\./, ".") ?? "";
}
