/**
 * Value sentinels are unique strings and numbers that replace a chart's values, to show which value each field comes
 * from. Templates may compare or compute with values, so a sentinel counts only if the plain run printed the original
 * value in its place.
 */
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import type { Range } from "../../../../shared/manifest/model.ts";
import type { FieldSource } from "../model.ts";
import {
  type ChartValueNode,
  getChildValuesByKey,
  listItemValues,
  listRootValues,
  type ValuesLayer,
} from "./values.ts";

export interface ChartValueMatch {
  readonly written: ChartValueNode;
  /**
   * The text before and after the chart value in the rendered field; undefined if the template transformed the value.
   */
  readonly around: FieldSource["around"];
}

export interface ValueSentinels {
  /** The layer's content with sentinels for the selected scalars; undefined where none is selected. */
  insertIntoLayer(layer: ValuesLayer, select: (value: ChartValueNode) => boolean): string | undefined;
  /** The values whose sentinels are in a text. */
  findValuesInText(text: string): readonly ChartValueNode[];
  /** Finds the chart value that set a field, given the field's value in a traced run and in the plain run. */
  findValueOfField(tracedValue: Value, renderedValue: Value): ChartValueMatch | undefined;
}

/** The range of numeric sentinels. They have six digits, since Helm prints longer numbers with an exponent. */
const firstSentinelNumber = 710_000;
const lastSentinelNumber = 999_999;
const sentinelPattern = /(?:ownval|999\.710\.)(\d+)z?|(?<!\d)(\d{6})(?!\d)/g;

export function createValueSentinels(): ValueSentinels {
  const replacedStrings: ChartValueNode[] = [];
  const replacedNumbers: ChartValueNode[] = [];

  function createSentinel(writtenValue: ChartValueNode): Value {
    const { value } = writtenValue.locatedValue;
    if (typeof value === "number")
      return firstSentinelNumber + replacedNumbers.length > lastSentinelNumber
        ? value
        : firstSentinelNumber + replacedNumbers.push(writtenValue) - 1;
    const id = replacedStrings.push(writtenValue) - 1;
    // Give a version or a tag a sentinel that is a valid version, since templates pass such values to `semverCompare`,
    // which fails on other text.
    return hasVersionOrTagKey(writtenValue) ? `999.710.${id}` : `ownval${id}z`;
  }

  function locateSentinels(text: string): readonly ({ readonly written: ChartValueNode } & Range)[] {
    return [...text.matchAll(sentinelPattern)].flatMap((match) => {
      const written =
        match[1] === undefined
          ? replacedNumbers[Number(match[2]) - firstSentinelNumber]
          : replacedStrings[Number(match[1])];
      return written === undefined ? [] : [{ written, start: match.index, end: match.index + match[0].length }];
    });
  }

  return {
    insertIntoLayer(layer, select) {
      const previousCount = replacedStrings.length + replacedNumbers.length;
      const replaceWithSentinels = (writtenValue: ChartValueNode): Value => {
        const { value } = writtenValue.locatedValue;
        if (isList(value)) return listItemValues(writtenValue).map(replaceWithSentinels);
        if (isMap(value))
          return new Map(
            [...getChildValuesByKey(writtenValue)].map(([key, child]) => [key, replaceWithSentinels(child)]),
          );
        return select(writtenValue) ? createSentinel(writtenValue) : value;
      };
      const documents = listRootValues(layer).map(replaceWithSentinels);
      return replacedStrings.length + replacedNumbers.length === previousCount
        ? undefined
        : documents.map((document) => `${printJson(document)}\n`).join("---\n");
    },
    findValuesInText: (text) => locateSentinels(text).map(({ written }) => written),
    findValueOfField(tracedValue, renderedValue) {
      const tracedText = String(tracedValue);
      const plainText = String(renderedValue);
      const sentinels = tracedText === plainText ? [] : locateSentinels(tracedText);
      // If a field combines several values, choose the last: in an image reference that is the tag, which is what users
      // change.
      const lastSentinel = sentinels.at(-1);
      if (lastSentinel === undefined) return undefined;
      let before = "";
      let offset = 0;
      for (const sentinel of sentinels) {
        before +=
          tracedText.slice(offset, sentinel.start) +
          (sentinel === lastSentinel ? "" : String(sentinel.written.locatedValue.value));
        offset = sentinel.end;
      }
      const { written } = lastSentinel;
      // If an earlier value is empty, such as an image's repository, the plain run printed its default. Take the prefix
      // from the plain run, up to the separator before the last value.
      const previousSentinel = sentinels.at(-2);
      if (
        previousSentinel !== undefined &&
        previousSentinel.end < lastSentinel.start &&
        sentinels.slice(0, -1).some((sentinel) => isEmptyStringOrNull(sentinel.written.locatedValue.value))
      ) {
        const separator = tracedText.slice(previousSentinel.end, lastSentinel.start);
        if (plainText.includes(separator))
          before = plainText.slice(0, plainText.lastIndexOf(separator) + separator.length);
      }
      const after = tracedText.slice(offset);
      // Multi-line text is attributed to the template rather than to the value.
      if (`${before}${after}`.includes("\n")) return undefined;
      const isMatch = isEmptyStringOrNull(written.locatedValue.value)
        ? plainText.length > before.length + after.length && plainText.startsWith(before) && plainText.endsWith(after)
        : plainText === before + String(written.locatedValue.value) + after;
      if (isMatch) return { written, around: { before, after } };
      return sentinels.length === 1 && lastSentinel.end - lastSentinel.start === tracedText.length
        ? { written, around: undefined }
        : undefined;
    },
  };
}

export function hasVersionOrTagKey({ name }: Pick<ChartValueNode, "name">): boolean {
  return /(?:tag|version)$/i.test(name);
}

export function isEmptyStringOrNull(value: Value): boolean {
  return value === "" || value === null;
}

/**
 * Whether a value can be replaced by a sentinel. Empty, zero and boolean values cannot, since templates branch on them.
 */
export function canReplaceWithSentinel(value: Value): boolean {
  if (typeof value === "string") return value !== "" && value !== "true" && value !== "false";
  return typeof value === "number" && Number.isInteger(value) && value > 0;
}
