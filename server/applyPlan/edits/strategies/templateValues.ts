/**
 * Adds what the user's own template lacks for a field. Where other releases or other items of a loop share the lines, the
 * template reads a new value, which only this release or item has. Invariant: without that value it prints as before.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import type { Value, ValueList } from "../../../../shared/fieldpath/value.ts";
import { asMap, isCollection, isList, listAt, stringAt } from "../../../../shared/fieldpath/value.ts";
import { isMultiLineText } from "../../../../shared/hunks/lines.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { findNextLineStart, startOfLine } from "../../../../shared/manifest/lineIndex.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import { printYaml } from "../../../../shared/manifest/printYaml.ts";
import type { KeyPath } from "../../../../shared/manifest/setValue.ts";
import { valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { listNodes } from "../../../../shared/manifest/valueNodes.ts";
import { detectNewline } from "../../../../shared/manifest/writeValues.ts";
import { capitalize, lowerFirst } from "../../../../shared/util/text.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { PrintedField, RenderedObject } from "../../../desiredState/render/public.ts";
import { findEditedRepeatedBlock } from "../../../desiredState/render/public.ts";
import type { Candidate } from "../candidate.ts";
import { toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { listValueChanges } from "../renderedFix.ts";
import { listEnclosingEntries } from "./loopEntries.ts";
import type { MergedValues } from "./mergedValues.ts";
import { readMergedValues } from "./mergedValues.ts";
import type { OwnTemplateLine } from "./templateLine.ts";
import { findItemDash, findLineAt, hasOwnTemplate, readTemplateValue } from "./templateLine.ts";

/** An edit of a template. */
interface Extension {
  readonly line: OwnTemplateLine;
  readonly range: Range;
  /** A name for the new value. */
  readonly name: string;
  readonly value: Value;
  /** The text that prints the value for everybody. Absent for a change, which `templateLiterals.ts` makes. */
  readonly literal?: string;
  /** The text that prints the value of this name, which the map `holder` has. */
  print(holder: string, name: string): string;
}

export function listTemplateValueEdits({ unit, object, snapshot, fixedObject }: PendingChange): readonly Candidate[] {
  const [change, otherChange] = listValueChanges(object.value, fixedObject, []);
  if (change?.value === undefined || otherChange !== undefined) return [];
  const merged = hasOwnTemplate(unit, object) && !snapshot.object.hasMaskedValues ? readMergedValues(unit) : undefined;
  if (merged === undefined) return [];
  const { keys, value } = change;
  const before = valueAtKeyPath(object.value, keys);
  const extension =
    before === undefined
      ? addKey(unit, object, keys, value)
      : isList(before)
        ? addItems(unit, object, keys, listAt(value))
        : replaceLiteral(unit, object, keys, value);
  return extension === undefined ? [] : extendTemplate(unit, object, merged, keys, extension);
}

function extendTemplate(
  unit: RenderedUnit,
  object: RenderedObject,
  { values, write }: MergedValues,
  keys: KeyPath,
  { line, range, name, value, literal, print }: Extension,
): readonly Candidate[] {
  const { file, text } = line;
  const edit = (newText: string): string => applyEdits(text, [{ range, newText }]);
  const isInLoop = findEditedRepeatedBlock(unit.rendering.files, file, edit("\0")) !== undefined;
  // A live value must never become template code.
  if (!isInLoop && literal !== undefined && !literal.includes("{{") && unit.release?.values.length === 0)
    return [toGuess({ file, text: edit(literal) })];
  if (isInLoop ? !readBlock(unit, line)?.isDotAnEntry : literal === undefined) return [];
  const items = keys.flatMap((key, depth) =>
    typeof key === "number" ? [valueAtKeyPath(object.value, keys.slice(0, depth + 1)) ?? null] : [],
  );
  const holders = isInLoop ? listEnclosingEntries(values, [object.value, ...items]) : [[]];
  const ownName = `${stringAt(object.value, "metadata", "name")?.split("-").at(-1)} ${name}`;
  return holders.flatMap((holder) => {
    const siblings = listNodes(valueAtKeyPath(values, holder.slice(0, -1)) ?? null).filter(
      (node) => node.keys.length === Number(isInLoop),
    );
    const isFree = (key: string): boolean =>
      siblings.every((node) => !asMap(node.value).has(key)) && !text.includes(`${isInLoop ? " " : "Values"}.${key}`);
    const key = [name, ownName].map(toIdentifier).find(isFree);
    if (key === undefined) return [];
    return write(withValueAtKeyPath(values, [...holder, key], value)).map((edited) => ({
      texts: new Map([[edited.file, edited.text]]).set(file, edit(print(isInLoop ? "" : "$.Values", key))),
      isGuess: true,
      neutralFile: file,
      readsEntry: isInLoop,
    }));
  });
}

/** Turns words such as `LOG_LEVEL` or `extra env` into a key that a template can name after a dot. */
function toIdentifier(words: string): string {
  const parts = words.split(/[^a-z\d]+/i).map((word) => (word === word.toUpperCase() ? word.toLowerCase() : word));
  return lowerFirst(parts.map(capitalize).join("").replace(/^\d/, "n$&"));
}

function readBlock({ rendering }: RenderedUnit, { file, text, key, value }: OwnTemplateLine): PrintedField["block"] {
  const name = text.slice(key.start, key.end).replace(/^["']|["']$/g, "");
  return rendering.readPrintedField?.(name, { file, key, value, isText: false, around: undefined })?.block;
}

/** The literal becomes the default. Unlike `default`, `dig` lets 0, false and "" through. */
function replaceLiteral(
  unit: RenderedUnit,
  object: RenderedObject,
  keys: KeyPath,
  value: Value,
): Extension | undefined {
  const line = findLineAt(unit, object, keys);
  const before = valueAtKeyPath(object.value, keys) ?? null;
  if (line === undefined || isCollection(before) || before === null || isMultiLineText(before)) return undefined;
  const { start, code } = readTemplateValue(line);
  if (code.includes("{{")) return undefined;
  const itemName = keys.at(-1) === "value" && stringAt(valueAtKeyPath(object.value, keys.slice(0, -1)), "name");
  const quoteLength = start - line.value.start;
  return {
    line,
    range: { start: line.value.start, end: start + code.length + quoteLength },
    name: itemName || String(keys.at(-1)),
    value,
    print: (_, name) =>
      `{{ dig "${name}" ${printJson(before)} . | ${typeof before === "string" ? "quote" : "toJson"} }}`,
  };
}

/** A place between two lines of a template, with the column of what is printed there. */
interface Gap {
  readonly line: OwnTemplateLine;
  readonly offset: number;
  readonly column: number;
}

/** The new key comes first, so that a later line of the same name wins. A list item or an object starts with its name. */
function addKey(unit: RenderedUnit, object: RenderedObject, keys: KeyPath, value: Value): Extension | undefined {
  const parentKeys = keys.slice(0, -1);
  const key = String(keys.at(-1));
  const hasKeyLine = typeof parentKeys.at(-1) === "string";
  const line = findLineAt(
    unit,
    object,
    hasKeyLine ? parentKeys : [...parentKeys, keys.length > 1 ? "name" : "metadata"],
  );
  const block = line && readBlock(unit, line);
  if (line === undefined || block === undefined) return undefined;
  const { text } = line;
  const column = hasKeyLine ? block.column : line.key.start - startOfLine(text, line.key.start);
  if (column === undefined) return undefined;
  const offset = findNextLineStart(text, hasKeyLine ? line.key.start : block.end);
  if (hasKeyInMap(text.slice(offset), key, column)) return undefined;
  const gap = { line, offset, column };
  const entry = new Map([[key, value]]);
  if (!/^[a-z]\w*$/.test(key) || /^(?:labels|annotations|data)$/.test(String(parentKeys.at(-1))))
    return addEntries(gap, String(parentKeys.at(-1)), entry);
  return {
    ...addEntries(gap, key, entry),
    name: key,
    value,
    print: (holder, name) =>
      indent(gap, [
        `{{- if hasKey ${holder || "."} "${name}" }}`,
        `${key}: {{ toJson ${holder}.${name} }}`,
        "{{- end }}",
      ]),
  };
}

/** Whether the rest of a map has the key under a condition that is false now. It would then be printed twice later. */
function hasKeyInMap(rest: string, key: string, column: number): boolean {
  const lines = rest.split("\n").filter((line) => /^ *[\w-]/.test(line));
  const end = lines.findIndex((line) => line.startsWith("---") || line.search(/\S/) < column);
  return lines.slice(0, end < 0 ? undefined : end).some((line) => line.startsWith(`${" ".repeat(column)}${key}:`));
}

/** The new items must follow each other. They go before the line of the next item, or else at the end of the list. */
function addItems(unit: RenderedUnit, object: RenderedObject, keys: KeyPath, wanted: ValueList): Extension | undefined {
  const items = listAt(valueAtKeyPath(object.value, keys));
  const index = [...items, null].findIndex((item, at) => !equalValues(item, wanted[at] ?? null));
  const added = wanted.slice(index, index + wanted.length - items.length);
  const line = findLineAt(unit, object, keys);
  const { column, end = 0 } = (line && readBlock(unit, line)) ?? {};
  if (line === undefined || column === undefined || !equalValues(items.toSpliced(index, 0, ...added), wanted))
    return undefined;
  const nextDash = index > 0 ? findItemDash(object, [...keys, index], line) : undefined;
  const offset =
    nextDash === undefined
      ? findNextLineStart(line.text, index === 0 ? line.key.start : end)
      : startOfLine(line.text, nextDash);
  return addEntries({ line, offset, column }, String(keys.at(-1)), added);
}

function addEntries(gap: Gap, parentName: string, entries: Value): Extension {
  const { line, offset, column } = gap;
  return {
    line,
    range: { start: offset, end: offset },
    name: `extra ${parentName}`,
    value: entries,
    literal: indent(gap, printYaml(entries, { indent: 2, indentSeq: true }).trimEnd().split("\n")),
    print: (holder, name) =>
      indent(gap, [`{{- with ${holder}.${name} }}`, `{{- toYaml . | nindent ${column} }}`, "{{- end }}"]),
  };
}

function indent({ line: { text }, offset, column }: Gap, lines: readonly string[]): string {
  const newline = detectNewline(text);
  const lead = text[offset - 1] === "\n" ? "" : newline;
  return lead + lines.map((content) => " ".repeat(column) + content + newline).join("");
}
