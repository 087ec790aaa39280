/**
 * Value sentinels are unique strings and numbers that replace a chart's values, to show which value each field comes from. Templates may
 * compare or compute with values, so a sentinel counts only if the plain run printed the original value in its place.
 */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { listItems } from "../locatedValues.ts";
import type { Source } from "../model.ts";
import { listChildren, listRootValues, type ValuesLayer, type WrittenValue } from "./values.ts";

export interface FoundValue {
  readonly written: WrittenValue;
  /** The text before and after the chart value in the rendered field; undefined if the template transformed the value. */
  readonly around: Source["around"];
}

export interface ValueSentinels {
  /** The layer's content with sentinels for the selected scalars; undefined where none is selected. */
  insert(layer: ValuesLayer, select: (value: WrittenValue) => boolean): string | undefined;
  /** The values whose sentinels are in a text. */
  findAll(text: string): readonly WrittenValue[];
  /** Finds the chart value that set a field, given the field's value in a traced run and in the plain run. */
  find(tracedValue: Value, renderedValue: Value): FoundValue | undefined;
}

/** The range of numeric sentinels. They have six digits, since Helm prints longer numbers with an exponent. */
const [firstSentinelNumber, lastSentinelNumber] = [710_000, 999_999];
const sentinelPattern = /(?:ownval|999\.710\.)(\d+)z?|(?<!\d)(\d{6})(?!\d)/g;

export function createValueSentinels(): ValueSentinels {
  const replacedStrings: WrittenValue[] = [];
  const replacedNumbers: WrittenValue[] = [];

  function createSentinel(writtenValue: WrittenValue): Value {
    // Templates pass versions to semverCompare, which fails on anything else.
    if (typeof writtenValue.locatedValue.value !== "number" && isVersion(writtenValue))
      return `999.710.${replacedStrings.push(writtenValue) - 1}`;
    if (typeof writtenValue.locatedValue.value !== "number") return `ownval${replacedStrings.push(writtenValue) - 1}z`;
    return firstSentinelNumber + replacedNumbers.length > lastSentinelNumber
      ? writtenValue.locatedValue.value
      : firstSentinelNumber + replacedNumbers.push(writtenValue) - 1;
  }

  function locateSentinels(text: string): readonly ({ readonly written: WrittenValue } & Range)[] {
    return [...text.matchAll(sentinelPattern)].flatMap((match) => {
      const written = match[1] === undefined ? replacedNumbers[Number(match[2]) - firstSentinelNumber] : replacedStrings[Number(match[1])];
      return written === undefined ? [] : [{ written, start: match.index, end: match.index + match[0].length }];
    });
  }

  return {
    insert(layer, select) {
      const previousCount = replacedStrings.length + replacedNumbers.length;
      const replaceWithSentinels = (writtenValue: WrittenValue): Value => {
        const { value } = writtenValue.locatedValue;
        if (isList(value))
          return listItems(writtenValue.locatedValue).map((part) =>
            replaceWithSentinels({ locatedValue: part, name: "", parent: writtenValue, layer }),
          );
        if (isMap(value)) return new Map([...listChildren(writtenValue)].map(([key, child]) => [key, replaceWithSentinels(child)]));
        return select(writtenValue) ? createSentinel(writtenValue) : value;
      };
      const documents = listRootValues(layer).map(replaceWithSentinels);
      return replacedStrings.length + replacedNumbers.length === previousCount
        ? undefined
        : documents.map((document) => `${printJson(document)}\n`).join("---\n");
    },
    findAll: (text) => locateSentinels(text).map(({ written }) => written),
    find(tracedValue, renderedValue) {
      const [tracedText, plainText] = [String(tracedValue), String(renderedValue)];
      const sentinels = tracedText === plainText ? [] : locateSentinels(tracedText);
      // If a field combines several values, choose the last: in an image reference that is the tag, which is what users change.
      const lastSentinel = sentinels.at(-1);
      if (lastSentinel === undefined) return undefined;
      let [before, offset] = ["", 0];
      for (const sentinel of sentinels) {
        before += tracedText.slice(offset, sentinel.start) + (sentinel === lastSentinel ? "" : String(sentinel.written.locatedValue.value));
        offset = sentinel.end;
      }
      const { written } = lastSentinel;
      // If an earlier value is empty, such as an image's repository, the plain run printed its default. Take the prefix from the plain run,
      // up to the separator before the last value.
      const previousSentinel = sentinels.at(-2);
      if (
        previousSentinel !== undefined &&
        previousSentinel.end < lastSentinel.start &&
        sentinels.slice(0, -1).some((sentinel) => isEmpty(sentinel.written.locatedValue.value))
      ) {
        const separator = tracedText.slice(previousSentinel.end, lastSentinel.start);
        if (plainText.includes(separator)) before = plainText.slice(0, plainText.lastIndexOf(separator) + separator.length);
      }
      const after = tracedText.slice(offset);
      // Multi-line text is attributed to the template rather than to the value.
      if (`${before}${after}`.includes("\n")) return undefined;
      const isMatch = isEmpty(written.locatedValue.value)
        ? plainText.length > before.length + after.length && plainText.startsWith(before) && plainText.endsWith(after)
        : plainText === before + String(written.locatedValue.value) + after;
      if (isMatch) return { written, around: { before, after } };
      return sentinels.length === 1 && lastSentinel.end - lastSentinel.start === tracedText.length
        ? { written, around: undefined }
        : undefined;
    },
  };
}

export function isVersion({ name }: WrittenValue): boolean {
  return /(?:tag|version)$/i.test(name);
}

export function isEmpty(value: Value): boolean {
  return value === "" || value === null;
}

/** Whether a value can be replaced by a sentinel. Empty, zero and boolean values cannot, since templates branch on them. */
export function isTraceable(value: Value): boolean {
  if (typeof value === "string") return value !== "" && value !== "true" && value !== "false";
  return typeof value === "number" && Number.isInteger(value) && value > 0;
}
