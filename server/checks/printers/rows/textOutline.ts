/**
 * Finds the lines that say where a line of a text is. It knows no format, only indentation, `[sections]`, list items
 * and flags whose value is the next argument.
 */

import { isBareFlag } from "../../../../shared/util/arguments.ts";

const sectionPattern = /^\[\[?[\w"' .:/@-]+\]\]?$/;
const namePattern = /^["']?(?:(?:job_)?name|alert|record|title)["']?[\s:=]/i;

interface OutlineNode {
  readonly index: number;
  /** The line without its indentation. */
  readonly text: string;
  readonly indentation: number;
  readonly depth: number;
  readonly parent: OutlineNode | undefined;
  /** The index of the line that names this block, if its first line does not. */
  nameIndex?: number;
}

/** Returns a function from a line's index to the indexes of its sections, parent keys and their names. */
export function outlineText(lines: readonly string[]): (index: number) => readonly number[] {
  const nodes: OutlineNode[] = [];
  let previous: OutlineNode | undefined;
  for (const [index, line] of lines.entries()) {
    const text = line.trim();
    const indentation = line.length - line.trimStart().length;
    const depth = indentation + measureDepthOffset(text, previous);
    let parent = text === "" ? undefined : previous;
    while (parent !== undefined && parent.depth >= depth) parent = parent.parent;
    const node = { index, text, indentation, depth, parent };
    nodes.push(node);
    if (!isCommentOrEmpty(text)) previous = node;
    if (parent !== undefined && namePattern.test(text) && needsName(parent, node)) parent.nameIndex ??= index;
  }
  return (index) => {
    const indexes: number[] = [];
    for (let parent = nodes[index]?.parent; parent !== undefined; parent = parent.parent) {
      if (!isBracket(parent)) indexes.push(parent.index);
      if (parent.nameIndex !== undefined) indexes.push(parent.nameIndex);
    }
    return indexes;
  };
}

export function isCommentOrEmpty(line: string): boolean {
  return /^(?:#|;|\/\/|$)/.test(line.trimStart());
}

/** A section, a key above a list and a flag have lines below them that are not indented. */
function measureDepthOffset(text: string, previous: OutlineNode | undefined): number {
  if (sectionPattern.test(text)) return -0.5;
  const isFlagValue = isBareFlag(previous?.text) && !text.startsWith("-");
  return isFlagValue || text.startsWith("- ") ? 0.5 : 0;
}

function isBracket({ text }: OutlineNode): boolean {
  return /^[[\]{},\s]+$/.test(text);
}

/** Whether a block may be one of many that start alike. The sections of an INI file, which is not indented, differ. */
function needsName(block: OutlineNode, child: OutlineNode): boolean {
  const { text } = block;
  if (text.startsWith("- ")) return !namePattern.test(text.slice(2));
  if (sectionPattern.test(text)) return text.startsWith("[[") || child.indentation > block.indentation;
  return isBracket(block);
}
