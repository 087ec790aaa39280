/** Reads and writes plain JSON by path. The suite has its own paths, so that it shares no code with what it judges. */
import { isDeepStrictEqual } from "node:util";
import { isJson, type Json } from "../controllers/manifest.ts";

/** A key of a map, or the list item that has these keys or is this scalar. */
export type Segment = string | { readonly item: Json | string };
export type Path = readonly Segment[];

/** Whether `actual` has all that `expected` has. The server adds defaults to what it is sent. */
export function includesValue(actual: unknown, expected: unknown): boolean {
  if (Array.isArray(expected) && Array.isArray(actual))
    return actual.length === expected.length && expected.every((item, index) => includesValue(actual[index], item));
  if (isJson(expected) && isJson(actual))
    return Object.entries(expected).every(([key, value]) => includesValue(actual[key], value));
  return isDeepStrictEqual(actual, expected);
}

function readChild(parent: unknown, segment: Segment): unknown {
  if (typeof segment === "string") return isJson(parent) ? parent[segment] : undefined;
  return Array.isArray(parent) ? parent.find((item) => includesValue(item, segment.item)) : undefined;
}

export function readAt(root: unknown, path: Path): unknown {
  return path.reduce(readChild, root);
}

function writeChild(parent: unknown, segment: Segment, value: unknown): void {
  if (typeof segment === "string") {
    if (value === undefined) delete (parent as Json)[segment];
    else (parent as Json)[segment] = value;
    return;
  }
  const list = parent as unknown[];
  const index = list.findIndex((item) => includesValue(item, segment.item));
  const replacement = value === undefined ? [] : [value];
  if (index < 0) list.push(...replacement);
  else list.splice(index, 1, ...replacement);
}

/** Sets a value in place and creates its missing parents. `undefined` removes it. */
export function writeAt(root: unknown, [segment, ...rest]: Path, value: unknown): void {
  if (segment === undefined) throw new Error("the root cannot be written");
  if (rest.length === 0) {
    writeChild(root, segment, structuredClone(value));
    return;
  }
  if (readChild(root, segment) === undefined) {
    if (value === undefined) return;
    const emptyCollection = typeof rest[0] === "string" ? {} : [];
    writeChild(root, segment, typeof segment === "string" ? emptyCollection : structuredClone(segment.item));
  }
  writeAt(readChild(root, segment), rest, value);
}

/** Whether an object has the list items that a path passes through. */
export function hasParentItems(root: unknown, path: Path): boolean {
  return (
    readAt(root, path.slice(0, path.slice(0, -1).findLastIndex((segment) => typeof segment !== "string") + 1)) !==
    undefined
  );
}

/** Prints a path as kubectl does, such as `.spec.ports[port=80,protocol="TCP"].name`. */
export function printPath(path: Path): string {
  return path.map(printSegment).join("");
}

function printSegment(segment: Segment): string {
  if (typeof segment === "string") return `.${segment}`;
  if (!isJson(segment.item)) return `[=${JSON.stringify(segment.item)}]`;
  const keys = Object.entries(segment.item).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  return `[${keys.join(",")}]`;
}

/** Whether one printed path is at or below the other. A Secret's `stringData` is stored as `data`. */
export function overlaps(one: string, other: string): boolean {
  const toPrefix = (path: string): string => `${path.replace(/^\.stringData/, ".data").replaceAll("[", ".[")}.`;
  return toPrefix(one).startsWith(toPrefix(other)) || toPrefix(other).startsWith(toPrefix(one));
}
