/**
 * Marks in the text of a template: a comment behind each line that writes a YAML key or a list item. What Helm renders has them behind the same lines,
 * so they tell which line of which template wrote a field.
 * Invariant: a line whose end may become a part of something else has no mark. A field without one was written by the line of what is around it.
 */
import type { Range } from "../../../shared/manifest/model.ts";

export interface TemplateLine {
  readonly file: string;
  /** What is written before the colon; of an item without a key the whole line. */
  readonly key: Range;
  /** The rest of the line. */
  readonly value: Range;
}

export interface TemplateLines {
  /** The text with marks. */
  marked(text: string, file: string): string;
  /** The line whose mark is the first in this text. */
  in(text: string): TemplateLine | undefined;
}

const maxLines = 500_000;

export function createTemplateLines(): TemplateLines {
  const lines: TemplateLine[] = [];
  return {
    marked(text, file) {
      const marked: string[] = [];
      let isJson = false;
      let done = 0;
      for (const line of linesOf(text)) {
        const found = isJson || lines.length >= maxLines ? undefined : keyIn(text, line);
        if (found !== undefined) {
          const at = behindKey(text, found) ?? line.end;
          marked.push(text.slice(done, at), ` #ownline${lines.push({ file, ...found }) - 1};`);
          done = at;
        }
        // It has no comments, and its last line looks like YAML.
        isJson = /[,{[]\s*$/.test(line.written);
      }
      marked.push(text.slice(done));
      return marked.join("");
    },
    in(text) {
      const id = /#ownline(\d+);/.exec(text)?.[1];
      return id === undefined ? undefined : lines[Number(id)];
    },
  };
}

/** Of the same length as in the template. */
interface Line extends Range {
  /** What it writes; `x` stands for what actions print, and blanks for those that print nothing. */
  readonly written: string;
}

/** The lines of a template; an action that goes over several is a part of one. */
function* linesOf(text: string): Iterable<Line> {
  let start = 0;
  let written = "";
  for (let at = 0; at < text.length; ) {
    end.lastIndex = at;
    const found = end.exec(text);
    const stop = found?.index ?? text.length;
    written += text.slice(at, stop);
    if (found?.[0] === "{{") {
      at = endOfAction(text, stop);
      written += (control.test(text.slice(stop, stop + 60)) ? " " : "x").repeat(at - stop);
      continue;
    }
    yield { start, end: stop, written };
    start = at = stop + (found?.[0].length ?? 0);
    written = "";
  }
  if (written !== "") yield { start, end: text.length, written };
}

const end = /\{\{|\r?\n/g;
const inAction = /"(?:[^"\\\n]|\\.)*"|`[^`]*`|'(?:[^'\\\n]|\\.)*'|\}\}/g;

/** Behind its braces; the end of the text where it has none. */
function endOfAction(text: string, start: number): number {
  if (/^\{\{(?:- )?\/\*/.test(text.slice(start, start + 6))) {
    const comment = text.indexOf("*/", start);
    const braces = comment < 0 ? -1 : text.indexOf("}}", comment);
    return braces < 0 ? text.length : braces + 2;
  }
  inAction.lastIndex = start + 2;
  for (let found = inAction.exec(text); found !== null; found = inAction.exec(text)) if (found[0] === "}}") return inAction.lastIndex;
  return text.length;
}

/** What prints nothing by itself. */
const control = /^\{\{-?\s*(?:if|else|end|range|with|define|block|break|continue|\/\*|\$\w*\s*(?:,\s*\$\w+\s*)?:?=)/;
const keyOrItem = /^(\s*(?:- +)*)(?:([\w./$-]+|"[^"\n]+"|'[^'\n]+')\s*:(?=\s|$)|- |-$)/;

/** The key that a line writes, and what stands behind it. */
function keyIn(text: string, { start, end, written }: Line): Pick<TemplateLine, "key" | "value"> | undefined {
  const found = keyOrItem.exec(written);
  if (found === null || /[,{[]\s*$/.test(written) || takesIn(text, start, end)) return undefined;
  const [whole, before = "", key] = found;
  const value = written.slice(whole.length);
  const to = start + written.trimEnd().length;
  const place = { start: Math.min(start + whole.length + (value.length - value.trimStart().length), to), end: to };
  const from = start + before.length;
  return { key: { start: from, end: key === undefined ? to : from + key.length }, value: place };
}

/** Where the value is lines of their own, the mark stands before them. */
function behindKey(text: string, { value }: Pick<TemplateLine, "value">): number | undefined {
  const isBelow =
    text.startsWith("{{", value.start) &&
    endOfAction(text, value.start) === value.end &&
    /\bnindent\b/.test(text.slice(value.start, value.end));
  return isBelow ? value.start : undefined;
}

/** What is trimmed takes a comment in, and a text that goes on in the next line ends with one. */
function takesIn(text: string, start: number, end: number): boolean {
  if (/-\}\}\s*$/.test(text.slice(Math.max(start, end - 20), end))) return true;
  const line = text.slice(start, end);
  const next = /^\r?\n( *)(\S\S?)/.exec(text.slice(end, end + 200));
  if (next === null || next[2] === "{{" || !/:\s+[^\s|>&#{]/.test(line)) return false;
  const [, indent = ""] = /^( *(?:- +)*)/.exec(line) ?? [];
  return (next[1] ?? "").length > indent.length;
}
