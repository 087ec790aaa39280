/**
 * Compares an object from the plain run with the same object from the traced runs, to find the source of each field.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { appendToPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isList, isMap, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { toValueSource } from "../kustomize/sources.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import type { FieldSource } from "../model.ts";
import type { TemplateSourceLocator } from "./locator.ts";
import type { LineSentinels, TemplateLine } from "./templateLines.ts";
import type { ChartValueSearch } from "./valueSearch.ts";
import {
  type ChartValueMatch,
  canReplaceWithSentinel,
  isEmptyStringOrNull,
  type ValueSentinels,
} from "./valueSentinels.ts";
import { type ChartValueNode, getChildValuesByKey } from "./values.ts";
import { type HelmObject, readRestOfFieldLine } from "./yaml.ts";

export interface FieldSourceFinders {
  readonly lineSentinels: LineSentinels;
  readonly values: ValueSentinels;
  readonly valueSearch: ChartValueSearch;
  readonly locator: TemplateSourceLocator;
}

/** A field as it appears in the plain run and in each traced run. */
interface TracedField {
  /** The field's JSON pointer. */
  readonly pointer: string;
  /** The field's key in its parent map; empty for a list item. */
  readonly name: string;
  readonly value: Value;
  readonly lineTracedValue: LocatedValue | undefined;
  readonly valueTracedValues: readonly Value[];
}

export function locateFieldSources(
  { locatedValue }: HelmObject,
  lineTracedObject: HelmObject | undefined,
  valueTracedObjects: readonly HelmObject[],
  { lineSentinels, values, valueSearch, locator }: FieldSourceFinders,
): ReadonlyMap<string, FieldSource> {
  const sources = new Map<string, FieldSource>();
  const isSecret = stringAt(locatedValue.value, "kind") === "Secret";

  function findValueBySentinel({ value, valueTracedValues, pointer }: TracedField): ChartValueMatch | undefined {
    const isEncoded = isSecret && pointer.startsWith("/data/");
    const decode = (text: Value): Value =>
      isEncoded && typeof text === "string" ? Buffer.from(text, "base64").toString("utf8") : text;
    const matches = valueTracedValues.flatMap(
      (tracedValue) => values.findValueOfField(decode(tracedValue), decode(value)) ?? [],
    );
    const [firstMatch] = matches;
    // A field may join several chart values, as in "repository:tag". If the first match is followed by more text,
    // prefer a later chart value that is still empty, such as the tag, since that is what the user would set.
    const bestMatch =
      (firstMatch?.around?.after
        ? matches.find(({ written, around }) => isEmptyStringOrNull(written.locatedValue.value) && around?.before)
        : firstMatch) ?? firstMatch;
    if (bestMatch === undefined) return undefined;
    const isSameType =
      isEmptyStringOrNull(bestMatch.written.locatedValue.value) ||
      typeof bestMatch.written.locatedValue.value === typeof value;
    return isEncoded || !isSameType ? { ...bestMatch, around: undefined } : bestMatch;
  }

  /**
   * Finds the chart value that a scalar field came from. If the field's parent was traced to a map in the chart values,
   * `sibling` is the entry of that map with the same key as the field.
   */
  function findScalarSource(
    field: TracedField,
    line?: TemplateLine,
    sibling?: ChartValueNode,
  ): ChartValueMatch | undefined {
    const { value, name } = field;
    const sentinelMatch = findValueBySentinel(field);
    if (sentinelMatch !== undefined) return sentinelMatch;
    if (line !== undefined)
      return toChartValueMatch(valueSearch.findValueReferencedOnLine(line, name, value, locator.scope), value);
    const writtenValue =
      sibling ??
      (canReplaceWithSentinel(value) && typeof value === "string"
        ? undefined
        : valueSearch.findValueByLastKey(name, locator.scope));
    return writtenValue !== undefined && equalValues(writtenValue.locatedValue.value, value)
      ? toChartValueMatch(writtenValue, value)
      : undefined;
  }

  /**
   * Finds the map or list in the chart values that a rendered map or list was copied from. It looks for a child field
   * that came from a chart value with the same key, and returns the parent of that chart value.
   */
  function findSourceCollection(field: TracedField): ChartValueNode | undefined {
    if (field.valueTracedValues.length === 0) return undefined;
    for (const child of listChildFields({ ...field, lineTracedValue: undefined })) {
      const childOrigin = isCollection(child.value) ? findSourceCollection(child) : findValueBySentinel(child)?.written;
      if (childOrigin?.name === child.name) return childOrigin.parent;
    }
    return undefined;
  }

  /** A sentinel counts only if the plain run printed its value on the same line. */
  function locateValuesInText({ value, valueTracedValues }: TracedField): NonNullable<FieldSource["valuesInText"]> {
    if (typeof value !== "string" || valueTracedValues.length === 0) return [];
    const lines = value.split("\n");
    const locateInLine = (tracedLine: string, line: number) =>
      values
        .findValuesInText(tracedLine)
        .filter(({ locatedValue }) => locatedValue.value && lines[line]?.includes(String(locatedValue.value)))
        .map((written) => ({
          ...locator.locateValue({ written, around: undefined }, value, undefined),
          printed: String(written.locatedValue.value),
          line,
        }));
    return valueTracedValues
      .flatMap((tracedValue) => String(tracedValue).split("\n").flatMap(locateInLine))
      .filter(({ isDeclaration }) => !isDeclaration);
  }

  function locateFieldTree(field: TracedField, parentLine?: TemplateLine, sibling?: ChartValueNode): void {
    const { value, lineTracedValue, pointer } = field;
    const ownLine =
      lineTracedValue &&
      lineTracedObject &&
      lineSentinels.findLineBySentinel(readRestOfFieldLine(lineTracedObject.text, lineTracedValue));
    const line = ownLine ?? parentLine;
    const origin = isCollection(value) ? findSourceCollection(field) : undefined;
    const isCopy = origin?.parent !== undefined && equalValues(origin.locatedValue.value, value);
    const foundValue = isCollection(value)
      ? toChartValueMatch(isCopy ? origin : undefined, value)
      : findScalarSource(field, ownLine, sibling);
    const enablingValue =
      foundValue === undefined && isCollection(value) && ownLine
        ? valueSearch.findEnablingValue(ownLine, locator.scope)
        : undefined;
    if (foundValue !== undefined) {
      sources.set(pointer, locator.locateValue(foundValue, value, line));
    } else if (enablingValue !== undefined) {
      // A value such as `persistence.enabled` only turns the field on. Drop `chartValue`, so that no fix writes the
      // field's contents to that value.
      const { chartValue: _, ...source } = locator.locateValue(
        { written: enablingValue, around: undefined },
        value,
        line,
      );
      sources.set(pointer, { ...source, isDeclaration: true });
    } else {
      const path =
        ownLine && !isCollection(value) ? valueSearch.findKeyPathWithDefault(ownLine, locator.scope) : undefined;
      const argumentValue =
        line && !isCollection(value) && (ownLine !== undefined || line.isValueOnNextLines)
          ? valueSearch.findOnlyValueUsedOnLine(line, locator.scope)
          : undefined;
      sources.set(pointer, {
        ...(argumentValue === undefined || isCollection(argumentValue.locatedValue.value)
          ? locator.locateLine(line)
          : locator.locateValue({ written: argumentValue, around: undefined }, value, line)),
        ...(path && { chartValue: { path, around: { before: "", after: "" }, isChartDefault: true } }),
      });
    }
    const source = sources.get(pointer);
    const valuesInText = locateValuesInText(field).filter(
      (part) => part.file !== source?.file || part.value.start !== source.value.start,
    );
    if (source !== undefined && valuesInText.length > 0) sources.set(pointer, { ...source, valuesInText });
    const parent =
      origin ?? (ownLine?.isValueOnNextLines ? valueSearch.findOnlyValueUsedOnLine(ownLine, locator.scope) : sibling);
    for (const child of listChildFields(field))
      locateFieldTree(child, line, parent && getChildValuesByKey(parent).get(child.name));
  }

  const valueTracedValues = valueTracedObjects.map((tracedObject) => tracedObject.locatedValue.value);
  locateFieldTree({
    pointer: "",
    name: "",
    value: locatedValue.value,
    lineTracedValue: lineTracedObject?.locatedValue,
    valueTracedValues,
  });
  return sources;
}

function listChildFields({ pointer, value, lineTracedValue, valueTracedValues }: TracedField): readonly TracedField[] {
  if (!isCollection(value)) return [];
  const tracedFields = lineTracedValue && getFields(lineTracedValue);
  const tracedItems = lineTracedValue && listItems(lineTracedValue);
  const counterparts = valueTracedValues.filter((traced) =>
    isMap(value) ? isMap(traced) : isList(traced) && traced.length === value.length,
  );
  return [...value.entries()].map(([key, child]) => ({
    pointer: appendToPointer(pointer, String(key)),
    name: typeof key === "string" ? key : "",
    value: child,
    lineTracedValue: typeof key === "string" ? tracedFields?.get(key) : tracedItems?.[key],
    // Drop each traced value that equals the value from the plain run, because it cannot contain a sentinel. Otherwise
    // the whole schema of a CRD would be searched for sentinels again at every depth.
    valueTracedValues: counterparts
      .map((counterpart) => valueAtKeyPath(counterpart, [key]))
      .filter((traced): traced is Value => traced !== undefined && !equalValues(traced, child)),
  }));
}

function toChartValueMatch(
  writtenValue: ChartValueNode | undefined,
  renderedValue: Value,
): ChartValueMatch | undefined {
  return (
    writtenValue && { written: writtenValue, around: toValueSource(writtenValue.locatedValue, renderedValue).around }
  );
}
