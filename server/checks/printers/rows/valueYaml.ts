/** Prints a value as the lines of YAML that a plan shows. They are for reading, and keep the tokens of hidden values. */

import { hasChildren, isCollection, isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { isMultiLineText } from "../../../../shared/hunks/lines.ts";
import { describeMaskedSecrets } from "../../../../shared/masking/tokens.ts";
import { splitLines } from "./textDiff.ts";

const maxFlowLength = 60;
/** A list of words, such as a rule's resources, stays on one line for longer. */
const maxWordListLength = 400;

/** A string has quotes only if it would otherwise be misread. */
function printScalar(value: Value, isInFlow: boolean): string {
  if (typeof value !== "string") return String(value);
  const isAmbiguous = /^(?:true|false|null|-?\d+(?:\.\d+)?)?$|^[\s*]|\s$/.test(value) || (isInFlow && /,/.test(value));
  return isAmbiguous ? JSON.stringify(value) : value;
}

/** Prints a value in flow style. Undefined if that takes more than `maxLength` characters, or several lines. */
export function printFlow(value: Value, maxLength: number, isInFlow = false): string | undefined {
  if (maxLength < 0 || isMultiLineText(value)) return undefined;
  const text = isCollection(value) ? printFlowChildren(value, maxLength) : printScalar(value, isInFlow);
  return text !== undefined && describeMaskedSecrets(text).length <= maxLength ? text : undefined;
}

function printFlowChildren(collection: Extract<Value, object>, maxLength: number): string | undefined {
  const texts: string[] = [];
  let length = 0;
  for (const [key, child] of collection.entries()) {
    const childText = printFlow(child, maxLength - length, true);
    if (childText === undefined) return undefined;
    const text = isList(collection) ? childText : `${key}: ${childText}`;
    texts.push(text);
    length += describeMaskedSecrets(text).length + ", ".length;
  }
  return isList(collection) ? `[${texts.join(", ")}]` : `{${texts.join(", ")}}`;
}

/** Prints a value for the line of its key. Undefined if it gets lines of its own. */
export function printBesideKey(value: Value): string | undefined {
  if (!isCollection(value)) return printFlow(value, Number.POSITIVE_INFINITY);
  const areWords = isList(value) && value.every((item) => !isCollection(item) && !/^-|\s/.test(String(item)));
  return printFlow(value, areWords ? maxWordListLength : maxFlowLength);
}

/** A text is its own lines, and a list of scalars has one on each line, without dashes. */
export function printLines(value: Value): readonly string[] {
  if (isMultiLineText(value)) return splitLines(value);
  if (!isCollection(value) || !hasChildren(value)) return [printBesideKey(value) ?? ""];
  if (isMap(value))
    return sortKeys([...value.keys()], [value]).flatMap((key) => printEntry(key, value.get(key) ?? null));
  return value.some(isCollection) ? value.flatMap(printItem) : value.flatMap(printScalarItem);
}

function printScalarItem(item: Value): readonly string[] {
  return isMultiLineText(item) ? ["|", ...indent(splitLines(item))] : printLines(item);
}

export function printEntry(key: string, value: Value): readonly string[] {
  const text = printBesideKey(value);
  return text === undefined ? [printHeader(key, value), ...indent(printLines(value))] : [`${key}: ${text}`];
}

export function printHeader(key: string, value: Value): string {
  return typeof value === "string" ? `${key}: |` : `${key}:`;
}

export function printItem(item: Value): readonly string[] {
  return printLines(item).map((line, index) => (index === 0 ? "- " : "  ") + line);
}

function indent(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}

/** The keys that name an item, such as a container, a host or an alert. */
export const itemNameKeys: readonly string[] = ["name", "host", "alert", "record"];

/** The name comes first and blocks last, so that a folded item keeps what tells most. */
export function sortKeys(keys: readonly string[], maps: readonly Value[]): readonly string[] {
  const isBlock = (key: string): boolean =>
    maps.some((map) => isMap(map) && printBesideKey(map.get(key) ?? null) === undefined);
  const ranked = keys.map((key) => ({ key, rank: isBlock(key) ? 2 : itemNameKeys.includes(key) ? 0 : 1 }));
  return ranked.sort((a, b) => a.rank - b.rank || (a.key < b.key ? -1 : 1)).map(({ key }) => key);
}
