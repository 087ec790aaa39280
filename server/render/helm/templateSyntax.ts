/** Splits a Go template into lines and actions. It does not validate: Helm does. */
import type { Range } from "../../../shared/manifest/model.ts";
import { memoize } from "../../../shared/ownership/memoize.ts";
import { type ChartFile, getText } from "./chartFiles.ts";

/** A template line. An action that spans several lines belongs to a single `Line`. */
export interface Line extends Range {
  /**
   * The line's text with actions blanked to the same length: `x` for actions that print, spaces for those that do
   * not.
   */
  readonly written: string;
  /** The line's actions, without comments. */
  readonly actions: readonly Action[];
}

export interface Action extends Range {
  /** The action's text, including its braces. */
  readonly text: string;
  /** Like `text`, with the contents of string literals blanked. */
  readonly code: string;
  readonly prints: boolean;
}

export interface Replacement extends Range {
  readonly text: string;
}

export const parseTemplate: (file: ChartFile) => readonly Line[] = memoize((file) => splitLines(getText(file)));

export const listActions: (file: ChartFile) => readonly Action[] = memoize((file) => parseTemplate(file).flatMap(({ actions }) => actions));

const boundary = /\{\{|\r?\n/g;
const literalOrEnd = /"(?:[^"\\\n]|\\.)*"?|`[^`]*`?|'(?:[^'\\\n]|\\.)*'?|\}\}/g;
const silent = /^\{\{-?\s*(?:(?:if|else|end|range|with|define|block|break|continue)\b|\$\w*\s*(?:,\s*\$\w+\s*)?:?=)/;

function splitLines(text: string): readonly Line[] {
  const lines: Line[] = [];
  let start = 0;
  let written = "";
  let actions: Action[] = [];
  for (let at = 0; at < text.length; ) {
    boundary.lastIndex = at;
    const found = boundary.exec(text);
    const stop = found?.index ?? text.length;
    written += text.slice(at, stop);
    if (found?.[0] === "{{") {
      const action = /^\{\{(?:- )?\/\*/.test(text.slice(stop, stop + 6)) ? undefined : readAction(text, stop);
      at = action?.end ?? findCommentEnd(text, stop);
      if (action !== undefined) actions.push(action);
      written += (action?.prints ? "x" : " ").repeat(at - stop);
      continue;
    }
    lines.push({ start, end: stop, written, actions });
    start = at = stop + (found?.[0].length ?? 0);
    [written, actions] = ["", []];
  }
  if (written !== "") lines.push({ start, end: text.length, written, actions });
  return lines;
}

function findCommentEnd(text: string, start: number): number {
  const comment = text.indexOf("*/", start);
  const braces = comment < 0 ? -1 : text.indexOf("}}", comment);
  return braces < 0 ? text.length : braces + 2;
}

function readAction(text: string, start: number): Action {
  let code = "";
  literalOrEnd.lastIndex = start + 2;
  let found = literalOrEnd.exec(text);
  for (; found !== null && found[0] !== "}}"; found = literalOrEnd.exec(text))
    code += text.slice(start + code.length, found.index) + '"'.padEnd(found[0].length - 1).padEnd(found[0].length, '"');
  const end = found === null ? text.length : literalOrEnd.lastIndex;
  code += text.slice(start + code.length, end);
  return { start, end, text: text.slice(start, end), code, prints: !silent.test(code.slice(0, 120)) };
}

export function readKeyword({ code }: Action): string | undefined {
  return /^\{\{-?\s*(if|with|range|block|define|else|end)\b/.exec(code)?.[1];
}

/** The keys after each `.Values` in a text. */
export function findValueReferences(code: string): readonly (readonly string[])[] {
  return [...code.matchAll(/\.Values\b([.\w]*)/g)].map(([, keys = ""]) => keys.split(".").slice(1));
}

/** Edits that replace the matches of a global pattern in an action's code. */
export function replaceInAction({ start, code }: Action, pattern: RegExp, text: string): readonly Replacement[] {
  return [...code.matchAll(pattern)].map(({ index, 0: match }) => ({ start: start + index, end: start + index + match.length, text }));
}

/** Of overlapping edits, the first is applied. */
export function editTemplate(text: string, edits: readonly Replacement[]): string {
  let [result, done] = ["", 0];
  for (const edit of edits.toSorted((a, b) => a.start - b.start)) {
    if (edit.start < done) continue;
    result += text.slice(done, edit.start) + edit.text;
    done = edit.end;
  }
  return result + text.slice(done);
}
