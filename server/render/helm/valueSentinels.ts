/**
 * Marks in the values of a chart: texts and numbers that name the place where they are written. Templates compare some values and compute with others, so
 * a mark counts only where nothing was rendered but the written value, with something around it.
 */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { fieldsOf, itemsOf, type LocatedValue } from "../locatedValues.ts";

/** A value, and the map or list that holds it. */
export interface WrittenValue {
  readonly part: LocatedValue;
  readonly name: string;
  readonly holder: WrittenValue | undefined;
}

export interface FoundValue extends WrittenValue {
  /** What stands around it in the rendered value; undefined where it was changed on the way. */
  readonly around: { readonly before: string; readonly after: string } | undefined;
}

export interface ValueSentinels {
  /** The text of a file with values, with marks for all but these. */
  marked(documents: readonly LocatedValue[], isKept: (one: WrittenValue) => boolean): string;
  /** The values whose marks are in a text. */
  named(text: string): readonly WrittenValue[];
  /** What was written for a rendered value, by what was rendered from marks. */
  in(marked: Value, rendered: Value): FoundValue | undefined;
}

/** Helm prints longer numbers as powers of ten. */
const [firstNumber, lastNumber] = [710_000, 999_999];
const inText = /ownval(\d+)z|(?<!\d)(\d{6})(?!\d)/g;

export function createValueSentinels(): ValueSentinels {
  const texts: WrittenValue[] = [];
  const numbers: WrittenValue[] = [];

  function markOf(one: WrittenValue): Value {
    if (typeof one.part.value === "string") return `ownval${texts.push(one) - 1}z`;
    return firstNumber + numbers.length > lastNumber ? one.part.value : firstNumber + numbers.push(one) - 1;
  }

  function marksIn(text: string): readonly ({ readonly one: WrittenValue } & Range)[] {
    return [...text.matchAll(inText)].flatMap((match) => {
      const one = match[1] === undefined ? numbers[Number(match[2]) - firstNumber] : texts[Number(match[1])];
      return one === undefined ? [] : [{ one, start: match.index, end: match.index + match[0].length }];
    });
  }

  return {
    marked(documents, isKept) {
      const walk = (part: LocatedValue, name: string, holder: WrittenValue | undefined): Value => {
        const { value } = part;
        const own = { part, name, holder };
        if (isList(value)) return itemsOf(part).map((item) => walk(item, "", own));
        if (isMap(value)) return new Map([...fieldsOf(part)].map(([key, field]) => [key, walk(field, key, own)]));
        return !isMarkable(value) || isKept(own) ? value : markOf(own);
      };
      return documents.map((part) => `${printJson(walk(part, "", undefined))}\n`).join("---\n");
    },
    named: (text) => marksIn(text).map(({ one }) => one),
    in(marked, rendered) {
      const text = String(marked);
      const found = marksIn(text);
      // Of an image it is the tag that people change.
      const last = found.at(-1);
      if (last === undefined) return undefined;
      let [before, at] = ["", 0];
      for (const { one, start, end } of found) {
        before += text.slice(at, start) + (one === last.one && end === last.end ? "" : String(one.part.value));
        at = end;
      }
      const after = text.slice(at);
      // A text of several lines is the template's own.
      if (`${before}${after}`.includes("\n")) return undefined;
      if (before + String(last.one.part.value) + after === String(rendered)) return { ...last.one, around: { before, after } };
      return found.length === 1 && last.end - last.start === text.length ? { ...last.one, around: undefined } : undefined;
    },
  };
}

/** Templates ask whether something is there, empty, zero or true. */
export function isMarkable(value: Value): boolean {
  if (typeof value === "string") return value !== "" && value !== "true" && value !== "false";
  return typeof value === "number" && Number.isInteger(value) && value > 0;
}
