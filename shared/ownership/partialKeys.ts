/** List items that leave out a merge key which another item with the same other keys has: for the API server they are two items. */
import { equalValues } from "../fieldpath/compare.ts";
import type { FieldPath, PathElement } from "../fieldpath/pathElement.ts";
import { isList, type Value } from "../fieldpath/value.ts";
import type { ListType, SchemaType } from "../schema/model.ts";
import { resolve } from "../schema/resolve.ts";
import { listParts, type Part, valueAtPath } from "../typed/atPath.ts";
import { getCurrentObject, type Snapshot } from "./snapshot.ts";

type KeyElement = Extract<PathElement, { kind: "key" }>;

/** An item of the manifest, and the other item that it was probably meant to be. */
export interface PartialKey {
  readonly path: FieldPath;
  readonly missing: readonly string[];
  readonly other: KeyElement;
  /** True if the other item is in the live object, false if it is in the manifest. */
  readonly live: boolean;
}

/** Finds the manifest's list items that have an incomplete merge key. */
export function findPartialKeys({ object, kind, live }: Pick<Snapshot, "object" | "kind" | "live">): readonly PartialKey[] {
  const found: PartialKey[] = [];
  const current = getCurrentObject(live);
  const visit = (value: Value, type: SchemaType | undefined, path: FieldPath): void => {
    if (type === undefined) return;
    const parts = listParts(value, type);
    const list = isList(value) ? resolve(type)?.list : undefined;
    const own = listKeyElements(parts);
    if (list !== undefined && own.some((element) => element.keys.length < list.keys.length)) {
      found.push(...findPartialInList(path, list, own, listKeyElements(listParts(valueAtPath(current, path, kind.type), type))));
    }
    for (const part of parts) if (part.element.kind !== "index") visit(part.value, part.type, [...path, part.element]);
  };
  visit(object.value, kind.type, []);
  return found;
}

/** Limits the quadratic comparison of items. */
const maxComparedItems = 50;

function findPartialInList(path: FieldPath, list: ListType, own: readonly KeyElement[], live: readonly KeyElement[]): PartialKey[] {
  const partial = own.filter((element) => element.keys.length < list.keys.length);
  return partial.slice(0, maxComparedItems).flatMap((element) => {
    if (live.some((other) => isSame(element, other))) return [];
    const inLive = live.find((other) => extendsKeys(other, element));
    const other = inLive ?? own.find((candidate) => extendsKeys(candidate, element));
    if (other === undefined) return [];
    const missing = other.keys.filter(({ name }) => !element.keys.some((key) => key.name === name)).map(({ name }) => name);
    return [{ path: [...path, element], missing, other, live: inLive !== undefined }];
  });
}

function isSame(a: KeyElement, b: KeyElement): boolean {
  return a.keys.length === b.keys.length && containsKeys(b, a);
}

function extendsKeys(longer: KeyElement, shorter: KeyElement): boolean {
  return longer.keys.length > shorter.keys.length && containsKeys(longer, shorter);
}

function containsKeys(longer: KeyElement, shorter: KeyElement): boolean {
  return shorter.keys.every(({ name, value }) => longer.keys.some((key) => key.name === name && equalValues(key.value, value)));
}

function listKeyElements(parts: readonly Part[]): readonly KeyElement[] {
  return parts.flatMap(({ element }) => (element.kind === "key" ? [element] : []));
}
