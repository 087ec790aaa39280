/**
 * Value sentinels: strings and numbers that replace a chart's values and identify where those are written. Templates compare some values
 * and compute with others, so a sentinel counts only where the plain run printed the written value in its place.
 */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { listItems } from "../locatedValues.ts";
import type { Source } from "../model.ts";
import { listChildren, listRoots, type ValuesLayer, type WrittenValue } from "./values.ts";

export interface FoundValue {
  readonly written: WrittenValue;
  /** What surrounds it in the rendered value; undefined where the template transformed it. */
  readonly around: Source["around"];
}

export interface ValueSentinels {
  /** The layer's content with sentinels for the selected scalars; undefined where none is selected. */
  insert(layer: ValuesLayer, select: (value: WrittenValue) => boolean): string | undefined;
  /** The values whose sentinels are in a text. */
  findAll(text: string): readonly WrittenValue[];
  /** The value that set a field, from the field in a traced and in the plain run. */
  find(traced: Value, rendered: Value): FoundValue | undefined;
}

/** Helm prints longer numbers with an exponent. */
const [firstNumber, lastNumber] = [710_000, 999_999];
const sentinel = /(?:ownval|999\.710\.)(\d+)z?|(?<!\d)(\d{6})(?!\d)/g;

export function createValueSentinels(): ValueSentinels {
  const strings: WrittenValue[] = [];
  const numbers: WrittenValue[] = [];

  function createSentinel(written: WrittenValue): Value {
    // Templates pass versions to semverCompare, which fails on anything else.
    if (typeof written.part.value !== "number" && isVersion(written)) return `999.710.${strings.push(written) - 1}`;
    if (typeof written.part.value !== "number") return `ownval${strings.push(written) - 1}z`;
    return firstNumber + numbers.length > lastNumber ? written.part.value : firstNumber + numbers.push(written) - 1;
  }

  function locate(text: string): readonly ({ readonly written: WrittenValue } & Range)[] {
    return [...text.matchAll(sentinel)].flatMap((match) => {
      const written = match[1] === undefined ? numbers[Number(match[2]) - firstNumber] : strings[Number(match[1])];
      return written === undefined ? [] : [{ written, start: match.index, end: match.index + match[0].length }];
    });
  }

  return {
    insert(layer, select) {
      const before = strings.length + numbers.length;
      const visit = (written: WrittenValue): Value => {
        const { value } = written.part;
        if (isList(value)) return listItems(written.part).map((part) => visit({ part, name: "", parent: written, layer }));
        if (isMap(value)) return new Map([...listChildren(written)].map(([key, child]) => [key, visit(child)]));
        return select(written) ? createSentinel(written) : value;
      };
      const documents = listRoots(layer).map(visit);
      return strings.length + numbers.length === before ? undefined : documents.map((one) => `${printJson(one)}\n`).join("---\n");
    },
    findAll: (text) => locate(text).map(({ written }) => written),
    find(traced, rendered) {
      const [text, plain] = [String(traced), String(rendered)];
      const found = text === plain ? [] : locate(text);
      // In an image, the tag is what people change.
      const last = found.at(-1);
      if (last === undefined) return undefined;
      let [before, at] = ["", 0];
      for (const one of found) {
        before += text.slice(at, one.start) + (one === last ? "" : String(one.written.part.value));
        at = one.end;
      }
      const { written } = last;
      // An empty value before it, such as an image's repository, stands for its default, which ends at the separator between them.
      const previous = found.at(-2);
      if (previous !== undefined && previous.end < last.start && found.slice(0, -1).some((one) => isEmpty(one.written.part.value))) {
        const separator = text.slice(previous.end, last.start);
        if (plain.includes(separator)) before = plain.slice(0, plain.lastIndexOf(separator) + separator.length);
      }
      const after = text.slice(at);
      // Multi-line text is attributed to the template rather than to the value.
      if (`${before}${after}`.includes("\n")) return undefined;
      const isMatch = isEmpty(written.part.value)
        ? plain.length > before.length + after.length && plain.startsWith(before) && plain.endsWith(after)
        : plain === before + String(written.part.value) + after;
      if (isMatch) return { written, around: { before, after } };
      return found.length === 1 && last.end - last.start === text.length ? { written, around: undefined } : undefined;
    },
  };
}

export function isVersion({ name }: WrittenValue): boolean {
  return /(?:tag|version)$/i.test(name);
}

export function isEmpty(value: Value): boolean {
  return value === "" || value === null;
}

/** Templates test whether a value is empty, zero or true, so those keep their value. */
export function isTraceable(value: Value): boolean {
  if (typeof value === "string") return value !== "" && value !== "true" && value !== "false";
  return typeof value === "number" && Number.isInteger(value) && value > 0;
}
