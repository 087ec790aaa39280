/** Reads and writes plain JSON by path. The suite has its own paths, so that it shares no code with what it judges. */
import { isDeepStrictEqual } from "node:util";
import { isJson, type Json } from "../controllers/manifest.ts";

/** The line of a text that starts with `line`. If the text lacks it, it belongs below the one that starts with `after`. */
interface LineSegment {
  readonly line: string;
  readonly after?: string;
}

/** A key of a map, or the list item that has these keys or is this scalar. */
type ChildSegment = string | { readonly item: Json | string };

export type Segment = ChildSegment | LineSegment;
export type Path = readonly Segment[];

/** Whether `actual` has all that `expected` has. The server adds defaults to what it is sent. */
export function includesValue(actual: unknown, expected: unknown): boolean {
  if (Array.isArray(expected) && Array.isArray(actual))
    return actual.length === expected.length && expected.every((item, index) => includesValue(actual[index], item));
  if (isJson(expected) && isJson(actual))
    return Object.entries(expected).every(([key, value]) => includesValue(actual[key], value));
  return isDeepStrictEqual(actual, expected);
}

function isLine(segment: Segment | undefined): segment is LineSegment {
  return typeof segment === "object" && "line" in segment;
}

/** Returns all lines that fit, so that a setting which a merge has doubled equals neither side's. */
function readLine(text: string, { line }: LineSegment): string | undefined {
  const found = text.split("\n").filter((other) => other.startsWith(line));
  return found.length === 0 ? undefined : found.join("\n");
}

function replaceLine(text: string, { line, after = line }: LineSegment, value: unknown): string {
  const lines = text.split("\n");
  const findLine = (start: string): number => lines.findIndex((other) => other.startsWith(start));
  const replacement = value === undefined ? [] : [String(value)];
  if (findLine(line) < 0) lines.splice(findLine(after) + 1, 0, ...replacement);
  else lines.splice(findLine(line), 1, ...replacement);
  return lines.join("\n");
}

function readChild(parent: unknown, segment: Segment): unknown {
  if (isLine(segment)) return typeof parent === "string" ? readLine(parent, segment) : undefined;
  if (typeof segment === "string") return isJson(parent) ? parent[segment] : undefined;
  return Array.isArray(parent) ? parent.find((item) => includesValue(item, segment.item)) : undefined;
}

export function readAt(root: unknown, path: Path): unknown {
  return path.reduce(readChild, root);
}

function writeChild(parent: unknown, segment: ChildSegment, value: unknown): void {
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
  if (isLine(segment)) throw new Error("a line is written through the parent of its text");
  if (isLine(rest[0])) {
    writeChild(root, segment, replaceLine(String(readChild(root, segment)), rest[0], value));
    return;
  }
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
  if (isLine(segment)) return `[line=${JSON.stringify(segment.line)}]`;
  if (!isJson(segment.item)) return `[=${JSON.stringify(segment.item)}]`;
  const keys = Object.entries(segment.item).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  return `[${keys.join(",")}]`;
}

/** Whether one printed path is at or below the other. A Secret's `stringData` is stored as `data`. */
export function overlaps(one: string, other: string): boolean {
  const toPrefix = (path: string): string => `${path.replace(/^\.stringData/, ".data").replaceAll("[", ".[")}.`;
  return toPrefix(one).startsWith(toPrefix(other)) || toPrefix(other).startsWith(toPrefix(one));
}
