/** Splits a Go template into lines and actions. It does not validate: Helm does. */

import type { Range } from "../../../../shared/manifest/model.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";

/** A template line. An action that spans several lines belongs to a single `ParsedTemplateLine`. */
export interface ParsedTemplateLine extends Range {
  /**
   * The line's text with actions blanked to the same length: `x` for actions that print, spaces for those that do
   * not.
   */
  readonly textWithActionsBlanked: string;
  /** The line's actions, without comments. */
  readonly actions: readonly TemplateAction[];
}

export interface TemplateAction extends Range {
  /** The action's text, including its braces. */
  readonly text: string;
  /** Like `text`, with the contents of string literals blanked. */
  readonly code: string;
  readonly hasOutput: boolean;
}

export interface TextReplacement extends Range {
  readonly text: string;
}

export const parseTemplate: (file: ChartFile) => readonly ParsedTemplateLine[] = memoize((file) =>
  splitTemplateLines(getChartFileText(file)),
);

export const listTemplateActions: (file: ChartFile) => readonly TemplateAction[] = memoize((file) =>
  parseTemplate(file).flatMap(({ actions }) => actions),
);

const actionOrNewlinePattern = /\{\{|\r?\n/g;
const literalOrEndPattern = /"(?:[^"\\\n]|\\.)*"?|`[^`]*`?|'(?:[^'\\\n]|\\.)*'?|\}\}/g;
const nonPrintingActionPattern =
  /^\{\{-?\s*(?:(?:if|else|end|range|with|define|block|break|continue)\b|\$\w*\s*(?:,\s*\$\w+\s*)?:?=)/;

export function splitTemplateLines(text: string): readonly ParsedTemplateLine[] {
  const lines: ParsedTemplateLine[] = [];
  let start = 0;
  let blankedText = "";
  let actions: TemplateAction[] = [];
  for (let offset = 0; offset < text.length;) {
    actionOrNewlinePattern.lastIndex = offset;
    const match = actionOrNewlinePattern.exec(text);
    const literalEnd = match?.index ?? text.length;
    blankedText += text.slice(offset, literalEnd);
    if (match?.[0] === "{{") {
      const action = /^\{\{(?:- )?\/\*/.test(text.slice(literalEnd, literalEnd + 6))
        ? undefined
        : readAction(text, literalEnd);
      offset = action?.end ?? findCommentEnd(text, literalEnd);
      if (action !== undefined) actions.push(action);
      blankedText += (action?.hasOutput ? "x" : " ").repeat(offset - literalEnd);
      continue;
    }
    lines.push({ start, end: literalEnd, textWithActionsBlanked: blankedText, actions });
    start = offset = literalEnd + (match?.[0].length ?? 0);
    blankedText = "";
    actions = [];
  }
  if (blankedText !== "") lines.push({ start, end: text.length, textWithActionsBlanked: blankedText, actions });
  return lines;
}

function findCommentEnd(text: string, start: number): number {
  const commentCloseOffset = text.indexOf("*/", start);
  const bracesOffset = commentCloseOffset < 0 ? -1 : text.indexOf("}}", commentCloseOffset);
  return bracesOffset < 0 ? text.length : bracesOffset + 2;
}

function readAction(text: string, start: number): TemplateAction {
  let code = "";
  literalOrEndPattern.lastIndex = start + 2;
  let match = literalOrEndPattern.exec(text);
  for (; match !== null && match[0] !== "}}"; match = literalOrEndPattern.exec(text))
    code += text.slice(start + code.length, match.index) + '"'.padEnd(match[0].length - 1).padEnd(match[0].length, '"');
  const end = match === null ? text.length : literalOrEndPattern.lastIndex;
  code += text.slice(start + code.length, end);
  return {
    start,
    end,
    text: text.slice(start, end),
    code,
    hasOutput: !nonPrintingActionPattern.test(code.slice(0, 120)),
  };
}

export function readControlKeyword({ code }: TemplateAction): string | undefined {
  return /^\{\{-?\s*(if|with|range|block|define|else|end)\b/.exec(code)?.[1];
}

/**
 * Lists the template blocks, such as `if` or `range`, that are still open after these actions, outermost first. Each
 * block is a list of its opening action followed by its `else` actions.
 */
export function listOpenBlocks(actions: readonly TemplateAction[]): readonly (readonly TemplateAction[])[] {
  const openBlocks: TemplateAction[][] = [];
  for (const action of actions) {
    const keyword = readControlKeyword(action);
    if (keyword === "end") openBlocks.pop();
    else if (keyword === "else" && openBlocks.length > 0) openBlocks.at(-1)?.push(action);
    else if (keyword !== undefined) openBlocks.push([action]);
  }
  return openBlocks;
}

/** Returns the key path of each `.Values` reference in template code. */
export function findValueReferences(code: string): readonly (readonly string[])[] {
  return [...code.matchAll(/\.Values\b([.\w]*)/g)].map(([, keys = ""]) => keys.split(".").slice(1));
}

/** Applies edits to a template's text. If edits overlap, only the first is applied. */
export function editTemplate(text: string, edits: readonly TextReplacement[]): string {
  let editedText = "";
  let copiedUpTo = 0;
  for (const edit of edits.toSorted((a, b) => a.start - b.start)) {
    if (edit.start < copiedUpTo) continue;
    editedText += text.slice(copiedUpTo, edit.start) + edit.text;
    copiedUpTo = edit.end;
  }
  return editedText + text.slice(copiedUpTo);
}
