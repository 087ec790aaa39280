/** Changes the text of a block scalar in place, so that its header, comment and indentation stay. */

import type { Value } from "../fieldpath/value.ts";
import { isBlockScalar, type YamlNode } from "../yaml/node.ts";
import { endOfLine } from "./lineIndex.ts";
import type { TextEdit } from "./model.ts";
import { detectNewline } from "./writeValues.ts";

/**
 * Builds the edit that gives a block scalar (`|` or `>`) another text. Undefined if the node is no such scalar, or if
 * its header cannot stand for the new text: the header decides the final line breaks, and the first line the
 * indentation.
 */
export function buildBlockScalarEdit(source: string, node: YamlNode, value: Value): TextEdit | undefined {
  if (node.kind !== "scalar" || !isBlockScalar(node) || typeof value !== "string") return undefined;
  const oldContent = trimLineBreaks(node.text);
  const content = trimLineBreaks(value);
  const hasSameEnding = node.text.length - oldContent.length === value.length - content.length;
  if (!hasSameEnding || ![oldContent, content].every((text) => /^\S/.test(text)) || unprintable.test(content))
    return undefined;
  const start = source.indexOf("\n", node.start) + 1;
  const body = source.slice(start, node.end);
  const indent = " ".repeat(body.search(/[^ ]/));
  const lines = node.style === "literal" ? content.split("\n") : unfoldLines(content);
  const newText = lines.map((line) => (line === "" ? "" : indent + line)).join(detectNewline(source));
  return { range: { start, end: endOfLine(source, start + body.trimEnd().length) }, newText };
}

/** The characters that a block scalar cannot hold, or that YAML reads as a line break. */
const unprintable = /[^\t\n\x20-\x7e\u00a0-\u2027\u202a-\ufefe\uff00-\ufffd]/;

function trimLineBreaks(text: string): string {
  let end = text.length;
  while (text[end - 1] === "\n") end--;
  return text.slice(0, end);
}

/** In a folded scalar, a line break between two lines that are not indented is written as an empty line. */
function unfoldLines(content: string): readonly string[] {
  let wasFoldable = false;
  return content.split("\n").flatMap((line) => {
    if (line === "") return [line];
    const isFoldable = !/^[ \t]/.test(line);
    const lines = isFoldable && wasFoldable ? ["", line] : [line];
    wasFoldable = isFoldable;
    return lines;
  });
}
