/**
 * Splits an object's diff into blocks of changed lines, each shown below the keys that lead to it. Without line numbers
 * and neighbouring lines, the same change to two objects gives equal blocks.
 */
import { createHash } from "node:crypto";

export interface DiffBlock {
  /** Equal for blocks that read the same. */
  readonly key: string;
  readonly lines: readonly DiffLine[];
  readonly omittedLineCount: number;
}

interface DiffLine {
  /** The line's position in the object's whole diff. */
  readonly index: number;
  /** The text, after a sign: "+", "-" or a space. */
  readonly text: string;
  readonly isNeighbour: boolean;
}

const maxPrintedLines = 200;
const neighbourCount = 2;
/**
 * Matches a diff line that starts a list item without a `name`, or a block scalar. The parent keys alone do not tell a
 * reader where a line inside such a value is.
 */
const anonymousParentPattern = /^. *- (?!name: )|[ -][|>][-+\d]{0,2}$/;

/** `lines` is a diff of two YAML texts that leaves no line out. */
export function splitIntoBlocks(lines: readonly string[]): readonly DiffBlock[] {
  const parents = findParentLines(lines);
  const isChanged = (index: number): boolean => /^[+-]/.test(lines[index] ?? "");
  const toLine = (index: number, isNeighbour = false): DiffLine => ({ index, text: lines[index] ?? "", isNeighbour });
  const listNeighbours = (start: number, step: number): readonly DiffLine[] => {
    const neighbours: DiffLine[] = [];
    for (
      let index = start;
      neighbours.length < neighbourCount && lines[index] !== undefined && !isChanged(index);
      index += step
    )
      neighbours.push(toLine(index, true));
    return neighbours;
  };
  const blocks: DiffBlock[] = [];
  for (let start = 0; start < lines.length; start++) {
    if (!isChanged(start)) continue;
    let end = start;
    while (isChanged(end)) end++;
    const ancestors: DiffLine[] = [];
    for (let index = parents[start]; index !== undefined; index = parents[index]) ancestors.push(toLine(index));
    const needsNeighbours = ancestors.some(({ text }) => anonymousParentPattern.test(text));
    const context = [
      ...ancestors,
      ...(needsNeighbours ? [...listNeighbours(start - 1, -1), ...listNeighbours(end, 1)] : []),
    ];
    const key = createHash("sha256")
      .update([...context.map(({ text }) => text), ...lines.slice(start, end)].join("\n"))
      .digest("base64");
    const keptLines = Array.from({ length: Math.min(end - start, maxPrintedLines) }, (_, offset) =>
      toLine(start + offset),
    );
    blocks.push({ key, lines: [...context, ...keptLines], omittedLineCount: end - start - keptLines.length });
    start = end;
  }
  return blocks;
}

/**
 * Makes a diff's blocks match those of another diff only if the two diffs are equal as a whole. To do so, it prefixes
 * each block's key with a hash of all the keys.
 */
export function keepTogether(blocks: readonly DiffBlock[]): readonly DiffBlock[] {
  const wholeKey = createHash("sha256")
    .update(blocks.map(({ key }) => key).join())
    .digest("base64");
  return blocks.map((block) => ({ ...block, key: `${wholeKey} ${block.key}` }));
}

/** For each line, the index of the nearest earlier line that is indented less. */
export function findParentLines(lines: readonly string[]): readonly (number | undefined)[] {
  const openLines: { readonly index: number; readonly indent: number }[] = [];
  return lines.map((line, index) => {
    const indent = line.slice(1).search(/\S/);
    if (indent < 0) return openLines.at(-1)?.index;
    while ((openLines.at(-1)?.indent ?? -1) >= indent) openLines.pop();
    const parent = openLines.at(-1)?.index;
    openLines.push({ index, indent });
    return parent;
  });
}

/** Prints blocks of one object as the lines of one diff. */
export function printBlocks(blocks: readonly DiffBlock[]): readonly string[] {
  const linesByIndex = new Map(blocks.flatMap(({ lines }) => lines.map((line) => [line.index, line] as const)));
  const lines = [...linesByIndex.values()].sort((a, b) => a.index - b.index);
  const texts = lines.slice(0, maxPrintedLines).flatMap(({ index, text, isNeighbour }, position) => {
    const previous = lines[position - 1];
    return isNeighbour && previous?.isNeighbour && previous.index < index - 1
      ? [`${" ".repeat(Math.max(1, text.search(/\S/)))}…`, text]
      : text;
  });
  const omittedCount = blocks.reduce(
    (sum, block) => sum + block.omittedLineCount,
    Math.max(0, lines.length - maxPrintedLines),
  );
  return omittedCount === 0
    ? texts
    : [...texts, `# and ${omittedCount} more lines, which "kubectl ownership diff" shows`];
}
