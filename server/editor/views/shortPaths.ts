/** Shortens the paths of overlays for the places that have one line: a lens, the status item and a row of the view. */

import { groupByEachKey } from "../../../shared/util/collections.ts";

const maxPathLength = 26;

/** Returns a function that shortens the long paths in any of these texts. Paths that differ stay different. */
export function createPathShortener(texts: readonly string[]): (text: string) => string {
  const paths = [...new Set(texts.flatMap(splitWords).filter(isPath))];
  if (paths.every(({ length }) => length <= maxPathLength)) return (text) => text;
  const pathsBySegment = groupByEachKey(paths, (path) => [...new Set(path.split("/"))]);
  const isShared = (segment: string): boolean => pathsBySegment.get(segment)?.length === paths.length;
  const shortPaths = paths.map((path) => shortenPath(path, isShared));
  if (new Set(shortPaths).size < paths.length) return (text) => text;
  const shortByPath = new Map(paths.map((path, index) => [path, shortPaths[index]]));
  return (text) =>
    splitWords(text)
      .map((word) => shortByPath.get(word) ?? word)
      .join("");
}

export function shortenPaths(text: string): string {
  return createPathShortener([text])(text);
}

/** Splits a text into words and separators, so that joining the parts restores the text. */
function splitWords(text: string): readonly string[] {
  return text.split(/([ :,()])/);
}

/**
 * Whether a word looks like a relative path. It must have at least two slashes, which excludes `namespace/name`. It
 * must not start with a slash, which excludes the `//host/path` part of a URL that was split at its colon.
 */
function isPath(word: string): boolean {
  return !word.startsWith("/") && word.indexOf("/") < word.lastIndexOf("/");
}

/**
 * Replaces folders that all paths share with "…" until the path fits: first generic ones such as "overlays", then from
 * the left.
 */
function shortenPath(path: string, isShared: (segment: string) => boolean): string {
  const segments = path.split("/");
  const folders = [...segments.keys()].slice(0, -1);
  const isDispensable = (index: number): boolean => isShared(segments[index] ?? "");
  const isGeneric = (index: number): boolean => ["overlays", "envs", "environments"].includes(segments[index] ?? "");
  const omitted = new Set<number>();
  let length = path.length;
  const genericFirst = [...folders.filter(isGeneric), ...folders.filter((other) => !isGeneric(other))];
  for (const index of genericFirst.filter(isDispensable)) {
    if (length <= maxPathLength) break;
    omitted.add(index);
    length -= (segments[index] ?? "").length + (omitted.has(index - 1) ? 1 : -1);
  }
  const shownSegments: string[] = [];
  for (const [index, segment] of segments.entries()) {
    if (!omitted.has(index)) shownSegments.push(segment);
    else if (!omitted.has(index - 1)) shownSegments.push("…");
  }
  return shownSegments.join("/");
}
