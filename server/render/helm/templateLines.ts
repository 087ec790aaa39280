/**
 * Line sentinels: a comment after each template line that writes a YAML key or a list item. Helm prints them with those lines, which
 * shows the line that wrote each field.
 * Invariant: a line whose end may become a part of another value gets no sentinel. Its field counts as written by its parent's line.
 */
import type { Range } from "../../../shared/manifest/model.ts";
import { memoize } from "../../../shared/ownership/memoize.ts";
import { type ChartFile, getText } from "./chartFiles.ts";
import { type Line, parseTemplate, type Replacement } from "./templateSyntax.ts";

export interface TemplateLine {
  readonly file: string;
  /** What is written before the colon; for an item without a key, the whole line. */
  readonly key: Range;
  /** The rest of the line. */
  readonly value: Range;
  /** Its value is an action that prints the lines below it. */
  readonly isBlock?: boolean;
}

export interface KeyLine extends TemplateLine {
  /** The offset at which a comment can be inserted. */
  readonly commentAt: number;
}

export interface LineSentinels {
  insert(file: ChartFile): readonly Replacement[];
  /** The line of the first sentinel in a text. */
  find(text: string): TemplateLine | undefined;
}

const maxLines = 500_000;

export function createLineSentinels(): LineSentinels {
  const lines: TemplateLine[] = [];
  return {
    insert: (file) =>
      [...findKeyLines(file).values()]
        .slice(0, maxLines - lines.length)
        .map(({ commentAt, ...line }) => ({ start: commentAt, end: commentAt, text: ` #ownline${lines.push(line) - 1};` })),
    find(text) {
      const id = /#ownline(\d+);/.exec(text)?.[1];
      return id === undefined ? undefined : lines[Number(id)];
    },
  };
}

/** The lines that can carry a comment. */
export const findKeyLines: (file: ChartFile) => ReadonlyMap<Line, KeyLine> = memoize((file) => {
  const found = new Map<Line, KeyLine>();
  let followsJson = false;
  for (const line of parseTemplate(file)) {
    const isJson = /[,{[]$/.test(line.written.trimEnd());
    // JSON has no comments, and its last line looks like YAML.
    const keyLine = isJson || followsJson ? undefined : parseKeyLine(file, line);
    if (keyLine !== undefined) found.set(line, keyLine);
    followsJson = isJson;
  }
  return found;
});

const keyOrItem = /^(\s*(?:- +)*)(?:([\w./$-]+|"[^"\n]+"|'[^'\n]+')\s*:(?=\s|$)|- |-$)/;

function parseKeyLine(file: ChartFile, { start, end, written, actions }: Line): KeyLine | undefined {
  const found = keyOrItem.exec(written);
  if (found === null || absorbsComment(getText(file), start, end)) return undefined;
  const [whole, before = "", key] = found;
  const rest = written.slice(whole.length);
  const to = start + written.trimEnd().length;
  const value = { start: Math.min(start + whole.length + (rest.length - rest.trimStart().length), to), end: to };
  const from = start + before.length;
  // A value that is printed on lines of its own gets the comment before it.
  const isBelow = actions.some((one) => one.start === value.start && one.end === value.end && /\bnindent\b/.test(one.code));
  return {
    file: file.file,
    key: { start: from, end: key === undefined ? to : from + key.length },
    value,
    isBlock: isBelow,
    commentAt: isBelow ? value.start : end,
  };
}

/** A trimming action joins the comment to the value, and a comment ends a scalar that continues on the next line. */
function absorbsComment(text: string, start: number, end: number): boolean {
  if (/-\}\}\s*$/.test(text.slice(Math.max(start, end - 20), end))) return true;
  const line = text.slice(start, end);
  const next = /^\r?\n( *)(\S\S?)/.exec(text.slice(end, end + 200));
  if (next === null || next[2] === "{{" || !/:\s+[^\s|>&#{]/.test(line)) return false;
  const [, indent = ""] = /^( *(?:- +)*)/.exec(line) ?? [];
  return (next[1] ?? "").length > indent.length;
}
