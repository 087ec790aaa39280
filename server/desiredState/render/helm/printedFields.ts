/**
 * Reads which values a template prints into one field, whatever they are today. A rendering cannot show that: an empty
 * loop or a false condition leaves no trace in it.
 */

import type { FieldSource, PrintedField, PrintingLoop } from "../model.ts";
import { getChartFileText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import {
  findValueReferences,
  listOpenBlocks,
  listTemplateActions,
  type ParsedTemplateLine,
  parseTemplate,
  readControlKeyword,
  type TemplateAction,
} from "./templateSyntax.ts";

/** Implements `Rendering.readPrintedField`. */
export function readPrintedField(
  { templates }: Pick<HelmInputs, "templates">,
  key: string,
  source: FieldSource,
): PrintedField | undefined {
  const { file: path, key: range } = source.packedLine ?? source.writtenBy ?? source;
  const file = [...templates.values()].find((template) => template.file === path);
  if (file === undefined || range === undefined) return undefined;
  const [keyLine, ...laterLines] = parseTemplate(file).filter(({ end }) => end >= range.start);
  const earlierActions = listTemplateActions(file).filter(({ end }) => end <= range.start);
  if (keyLine === undefined) return undefined;
  if (![key, `"${key}"`, `'${key}'`].includes(getChartFileText(file).slice(range.start, range.end)))
    return isConstantItem(keyLine, laterLines) ? constantField : undefined;
  const mayBeList = /^\s*:\s*(?:#.*)?$/.test(keyLine.textWithActionsBlanked.slice(range.end - keyLine.start).trimEnd());
  const body = selectBody(laterLines, range.start - keyLine.start, mayBeList);
  const lines = [keyLine, ...body];
  const references = lines.flatMap(({ actions }) => actions.flatMap(({ code }) => findValueReferences(code)));
  return {
    isConstant: !lines.some(readsValues),
    valueNames: [...new Set(references.map((keys) => keys.join(".")).filter((name) => name !== ""))],
    fixedItems: readsValues(keyLine) ? [] : listFixedItems(body),
    loops: listLoops(laterLines, body.length),
    block: {
      column: findColumn(keyLine, body),
      end: findEnd([keyLine, ...laterLines], lines.length),
      isDotAnEntry:
        listOpenBlocks(earlierActions)
          .map(([action]) => action && readControlKeyword(action))
          .findLast((keyword) => keyword !== "if") === "range",
    },
  };
}

/** The column in which the lines below a key print. */
function findColumn(keyLine: ParsedTemplateLine, body: readonly ParsedTemplateLine[]): number | undefined {
  const bodyColumns = body.map((line) =>
    hasOnlyActions(line) ? readIndentation(line) : line.textWithActionsBlanked.search(/\S/),
  );
  return [readIndentation(keyLine), ...bodyColumns].find((column) => Number.isFinite(column));
}

/** The end of the first `length` lines, and of the conditions and loops that start in them. */
function findEnd(lines: readonly ParsedTemplateLine[], length: number): number {
  const actions: TemplateAction[] = [];
  const last = lines.find((line, index) => {
    actions.push(...line.actions);
    return index >= length - 1 && listOpenBlocks(actions).length === 0;
  });
  return (last ?? lines[length - 1])?.end ?? 0;
}

const constantField: PrintedField = { isConstant: true, valueNames: [], fixedItems: [], loops: [] };

/** Whether a line starts a list item that no value feeds. A plain item, or a field in braces, has no key line of its own. */
function isConstantItem(line: ParsedTemplateLine, laterLines: readonly ParsedTemplateLine[]): boolean {
  const column = line.textWithActionsBlanked.search(/\S/);
  return startsItem(line, column) && ![line, ...selectBody(laterLines, column, false)].some(readsValues);
}

/** Whether a line has nothing but actions, so that its own indentation says nothing of where it prints. */
function hasOnlyActions({ start, textWithActionsBlanked, actions }: ParsedTemplateLine): boolean {
  const isInAction = (offset: number): boolean =>
    actions.some((action) => action.start <= offset && offset < action.end);
  return [...textWithActionsBlanked.matchAll(/\S/g)].every(({ index }) => isInAction(start + index));
}

function startsItem({ textWithActionsBlanked }: ParsedTemplateLine, column: number): boolean {
  return textWithActionsBlanked.search(/\S/) === column && /^-(?: |$)/.test(textWithActionsBlanked.slice(column));
}

/** The lines that print the value of a key in this column. The conditions after the last of them guard the next key. */
function selectBody(
  lines: readonly ParsedTemplateLine[],
  keyColumn: number,
  mayBeList: boolean,
): readonly ParsedTemplateLine[] {
  let length = 0;
  for (const [index, line] of lines.entries()) {
    const text = line.textWithActionsBlanked;
    const column = text.search(/\S/);
    if (column < 0 || (column <= keyColumn && text.startsWith("#", column))) continue;
    // An action that is indented like the key prints either items of its list or the keys beside it.
    const isInside = hasOnlyActions(line)
      ? readIndentation(line) >= keyColumn + (mayBeList ? 0 : 1)
      : column > keyColumn || (mayBeList && startsItem(line, keyColumn));
    if (!isInside) break;
    length = index + 1;
  }
  return lines.slice(0, length);
}

/** Infinite if the action does not say. */
function readIndentation({ actions }: ParsedTemplateLine): number {
  return Number(/\bn?indent (\d{1,3})\b/.exec(actions.at(-1)?.code ?? "")?.[1] ?? Number.POSITIVE_INFINITY);
}

/** Goes up to the first loop, condition or printed block, after which a value may add or drop an item. */
function listFixedItems(body: readonly ParsedTemplateLine[]): PrintedField["fixedItems"] {
  const column = body.map(({ textWithActionsBlanked }) => textWithActionsBlanked.search(/\S/)).find((at) => at >= 0);
  const items: { isConstant: boolean }[] = [];
  for (const line of body) {
    const isStructural = readsValues(line) && hasOnlyActions(line);
    if (startsItem(line, column ?? 0)) items.push({ isConstant: true });
    const item = items.at(-1);
    if (item !== undefined && readsValues(line)) item.isConstant = false;
    if (isStructural) break;
  }
  return items;
}

/** The loops that start in the first `bodyLength` lines. One over the dot runs over the value of the `with` before it. */
function listLoops(lines: readonly ParsedTemplateLine[], bodyLength: number): readonly PrintingLoop[] {
  const actions = lines.flatMap((line) => line.actions);
  const bodyEnd = lines[bodyLength - 1]?.end ?? 0;
  return actions.flatMap((action, index) => {
    if (action.start >= bodyEnd || readControlKeyword(action) !== "range") return [];
    const source = /\s\.\s*-?\}\}$/.test(action.code)
      ? actions.slice(0, index).findLast((earlier) => readControlKeyword(earlier) === "with")
      : action;
    const valueKeys = findValueReferences(source?.code ?? "").at(-1);
    if (valueKeys === undefined) return [];
    const inner: TemplateAction[] = [];
    for (const later of actions.slice(index)) {
      inner.push(later);
      if (listOpenBlocks(inner).length === 0) break;
    }
    const listMatches = (texts: readonly string[], pattern: RegExp): readonly string[] => [
      ...new Set(texts.flatMap((text) => [...text.matchAll(pattern)].map(([, name = ""]) => name))),
    ];
    const innerLines = lines.filter(({ start }) => start > action.start && start < (inner.at(-1)?.end ?? 0));
    return {
      valueKeys,
      entryKeys: listMatches(
        inner.slice(1).map(({ code }) => code),
        /(?:\$\w{1,99}|(?<![\w)$]))\.([a-z]\w*)/g,
      ),
      printedKeys: listMatches(
        innerLines.map((line) => line.textWithActionsBlanked),
        /^[ -]*(\w+):/g,
      ),
    };
  });
}

/** A variable, the dot and a named template may all stand for values. Helm's other built-in objects do not. */
function readsValues({ actions }: ParsedTemplateLine): boolean {
  return actions.some(({ code }) =>
    /(?<![\w)])[.$]|\b(?:include|template|tpl)\b/.test(
      code.replace(/\$?\.(?:Release|Chart|Capabilities|Template|Files)\b[\w.]*/g, "x"),
    ),
  );
}
