/** Reads the scalars of a syntax tree, for the searches in a file's text. */

import type { Range } from "../manifest/model.ts";
import type { ScalarNode, YamlNode } from "../yaml/node.ts";

/** A scalar without its quotes or the header of its block. */
export function findContent(text: string, { start, end, style }: ScalarNode): Range {
  if (style === "literal" || style === "folded") return { start: text.indexOf("\n", start) + 1 || end, end };
  return style === "single" || style === "double" ? { start: start + 1, end: end - 1 } : { start, end };
}

export function findText(node: YamlNode, name: string): string | undefined {
  return node.kind === "map" ? getText(node.entries.find(({ key }) => getText(key) === name)?.value) : undefined;
}

export function getText(node: YamlNode | undefined): string | undefined {
  return node?.kind === "scalar" ? node.text : undefined;
}
