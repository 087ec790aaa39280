/**
 * Line sentinels are comments added after each template line that writes a YAML key or list item. Helm prints them,
 * which shows the line that wrote each field.
 * Invariant: a line gets no sentinel if the comment could become part of a value. Its field is attributed to the
 * parent's line.
 */

import type { Range } from "../../../../shared/manifest/model.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";
import { type ParsedTemplateLine, parseTemplate, type TextReplacement } from "./templateSyntax.ts";

export interface TemplateLine {
  readonly file: string;
  /** The range of the key before the colon; for a list item without a key, the whole line. */
  readonly key: Range;
  /** The range of the rest of the line after the key. */
  readonly value: Range;
  /** True if the line's value is an action, such as one with `nindent`, whose output goes on the following lines. */
  readonly isValueOnNextLines?: boolean;
}

export interface YamlKeyLine extends TemplateLine {
  /** The offset at which a comment can be inserted. */
  readonly commentOffset: number;
}

export interface LineSentinels {
  createSentinelEdits(file: ChartFile): readonly TextReplacement[];
  /** Returns the template line that the first sentinel in `text` stands for. */
  findLineBySentinel(text: string): TemplateLine | undefined;
}

const maxSentinelLines = 500_000;

export function createLineSentinels(): LineSentinels {
  const lines: TemplateLine[] = [];
  return {
    createSentinelEdits: (file) =>
      [...findYamlKeyLines(file).values()]
        .slice(0, maxSentinelLines - lines.length)
        .map(({ commentOffset, ...line }) => ({
          start: commentOffset,
          end: commentOffset,
          text: ` #ownline${lines.push(line) - 1};`,
        })),
    findLineBySentinel(text) {
      const id = /#ownline(\d+);/.exec(text)?.[1];
      return id === undefined ? undefined : lines[Number(id)];
    },
  };
}

/** Finds the template lines that write a YAML key or list item and can safely take a trailing comment. */
export const findYamlKeyLines: (file: ChartFile) => ReadonlyMap<ParsedTemplateLine, YamlKeyLine> = memoize((file) => {
  const keyLines = new Map<ParsedTemplateLine, YamlKeyLine>();
  let followsJson = false;
  for (const line of parseTemplate(file)) {
    const isJson = /[,{[]$/.test(line.textWithActionsBlanked.trimEnd());
    // JSON has no comments, and its last line looks like YAML.
    const keyLine = isJson || followsJson ? undefined : parseKeyLine(file, line);
    if (keyLine !== undefined) keyLines.set(line, keyLine);
    followsJson = isJson;
  }
  return keyLines;
});

const keyOrItemPattern = /^(\s*(?:- +)*)(?:([\w./$-]+|"[^"\n]+"|'[^'\n]+')\s*:(?=\s|$)|- |-$)/;

function parseKeyLine(
  file: ChartFile,
  { start, end, textWithActionsBlanked, actions }: ParsedTemplateLine,
): YamlKeyLine | undefined {
  const match = keyOrItemPattern.exec(textWithActionsBlanked);
  if (match === null || wouldCommentCorruptValue(getChartFileText(file), start, end)) return undefined;
  const [matchedText, indentAndDashes = "", key] = match;
  const valueText = textWithActionsBlanked.slice(matchedText.length);
  const contentEnd = start + textWithActionsBlanked.trimEnd().length;
  const value = {
    start: Math.min(start + matchedText.length + (valueText.length - valueText.trimStart().length), contentEnd),
    end: contentEnd,
  };
  const keyStart = start + indentAndDashes.length;
  // If the value is printed on the following lines, insert the comment before the value's action.
  const isValueBelow = actions.some(
    (action) => action.start === value.start && action.end === value.end && /\bnindent\b/.test(action.code),
  );
  return {
    file: file.file,
    key: { start: keyStart, end: key === undefined ? contentEnd : keyStart + key.length },
    value,
    isValueOnNextLines: isValueBelow,
    commentOffset: isValueBelow ? value.start : end,
  };
}

/**
 * Whether a trailing comment would corrupt the line's value: `-}}` joins the comment to the value, and a comment cuts
 * off a scalar that continues on the next line.
 */
function wouldCommentCorruptValue(text: string, start: number, end: number): boolean {
  if (/-\}\}\s*$/.test(text.slice(Math.max(start, end - 20), end))) return true;
  const line = text.slice(start, end);
  const next = /^\r?\n( *)(\S\S?)/.exec(text.slice(end, end + 200));
  if (next === null || next[2] === "{{" || !/:\s+[^\s|>&#{]/.test(line)) return false;
  const [, indent = ""] = /^( *(?:- +)*)/.exec(line) ?? [];
  return (next[1] ?? "").length > indent.length;
}
