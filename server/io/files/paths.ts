/**
 * Shortcuts for Node's path functions, for paths that are already normal. A run passes each of thousands of paths
 * through them dozens of times. A path that comes back as the same string also keeps its hash for the next lookup in a
 * map.
 */
import path from "node:path";

const unusualSegmentPattern = /\/(?:[/.]|$)/;

/**
 * Whether the path is absolute and `path.resolve` would return it unchanged. Also false if a segment starts with a dot,
 * so callers fall back to Node's path functions for such a path.
 */
export function isNormalAbsolutePath(file: string): boolean {
  return path.sep === "/" && file[0] === "/" && !unusualSegmentPattern.test(file);
}

/** `path.resolve` of one path. */
export function toAbsolutePath(file: string): string {
  return isNormalAbsolutePath(file) ? file : path.resolve(file);
}

/** `path.join` of a folder and the name of one of its entries. */
export function joinName(folder: string, name: string): string {
  return isNormalAbsolutePath(folder) && name !== "" && name !== "." && name !== ".."
    ? `${folder}/${name}`
    : path.join(folder, name);
}

/** `path.relative`. */
export function toRelativePath(folder: string, file: string): string {
  const isBelow = file[folder.length] === "/" && folder !== "" && file.startsWith(folder) && isNormalAbsolutePath(file);
  return isBelow ? file.slice(folder.length + 1) : path.relative(folder, file);
}
