import { equalValues } from "../../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../../shared/fieldpath/jsonPointer.ts";
import type { FieldPath } from "../../../../../shared/fieldpath/pathElement.ts";
import {
  asMap,
  isCollection,
  isList,
  isMap,
  stringAt,
  type Value,
  type ValueList,
  valueAt,
} from "../../../../../shared/fieldpath/value.ts";
import { removeValueFromYamlText, toKeyPath } from "../../../../../shared/manifest/keyPaths.ts";
import { orderKeysLike } from "../../../../../shared/manifest/neighbourStyle.ts";
import { type KeyPath, setValueInYamlText, valueAtKeyPath } from "../../../../../shared/manifest/setValue.ts";
import type { SchemaType } from "../../../../../shared/schema/model.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../../../shared/typed/atPath.ts";
import { capitalize } from "../../../../../shared/util/text.ts";
import type { FieldChange } from "../../../../checks/fixes/public.ts";
import type { RenderedUnit } from "../../../../repository/catalog/public.ts";
import type { FieldSource, RenderedObject, ValuesProbe } from "../../../../repository/render/public.ts";
import { type EditedText, stripPrefixAndSuffix } from "../renderedFix.ts";
import { locateReleaseValues } from "../valuesLocation.ts";

interface ValueWrite {
  readonly keys: KeyPath;
  /** Undefined deletes the value from the user's file. */
  readonly value: Value | undefined;
}

/** One candidate edit: a set of writes to chart values that are tried together. */
type Guess = readonly ValueWrite[];

interface ChartField {
  readonly unit: RenderedUnit;
  readonly object: RenderedObject;
  /** The object as the chart is to render it. */
  readonly fixedObject: Value;
  readonly change: FieldChange;
  readonly type: SchemaType;
}

interface ProbedField extends ChartField {
  readonly probe: ValuesProbe;
  /** The release's values, by their keys joined with line breaks. */
  readonly valuesByKey: ReadonlyMap<string, Value>;
}

/** Limits the candidate edits of chart values, since verifying each one runs Helm. */
const maxGuesses = 12;

export function guessChartValueEdits(chartField: ChartField): readonly EditedText[] {
  const { unit } = chartField;
  const location = unit.release && locateReleaseValues(unit, unit.release);
  const probe = unit.rendering.probeValues?.();
  if (location === undefined || probe === undefined) return [];
  const valuesByKey = new Map(
    [...probe.defaults.values(), ...probe.given].map(({ keys, value }) => [keys.join("\n"), value]),
  );
  const field = { ...chartField, probe, valuesByKey };
  // kubectl and kustomize may drop a null from a HelmRelease or an Application before Helm sees it.
  const losesNull = unit.deployer !== undefined && location.keys.length > 0;
  const guesses = [...listTracedWrites(field), ...listWritesIntoLists(field), ...listWritesByName(field)].filter(
    (writes) => writes.length > 0 && !(losesNull && writes.some(({ value }) => value === null)),
  );
  const editsByText = new Map<string, EditedText>();
  for (const writes of guesses) {
    if (editsByText.size === maxGuesses) break;
    let text = unit.rendering.files.get(location.file);
    for (const { keys, value } of writes) {
      if (text === undefined) break;
      const keysInFile = [...location.keys, ...keys];
      // Keep the key order that the existing chart value has. The rendered value has lost that order, because Helm's
      // `toYaml` sorts keys.
      text =
        value === undefined
          ? removeValueFromYamlText(text, location.offset, keysInFile)
          : setValueInYamlText(
              text,
              location.offset,
              keysInFile,
              orderKeysLike(value, [valuesByKey.get(keys.join("\n")) ?? null]),
            );
    }
    if (text !== undefined && !editsByText.has(text)) editsByText.set(text, { file: location.file, text });
  }
  return [...editsByText.values()];
}

/**
 * Guesses writes to the chart value that is traced to the field, or to a list or map around it. Only rendering shows
 * whether a template treats 0, false or "" as unset, and whether deleting a key is enough or a null must override the
 * chart's default.
 */
function listTracedWrites({ object, fixedObject, change, type }: ProbedField): readonly Guess[] {
  const fieldKeys = toKeyPath(object.value, findExistingPathPrefix(object.value, change.path, type), type) ?? [];
  return fieldKeys.flatMap((_, height): readonly Guess[] => {
    const keys = fieldKeys.slice(0, fieldKeys.length - height);
    const chartValue = object.sources.get(toJsonPointer(keys))?.chartValue ?? inferMapValue(object, keys);
    if (chartValue === undefined) return [];
    const wanted = valueAtKeyPath(fixedObject, keys);
    if (wanted !== undefined && !isCollection(wanted)) {
      const value = stripPrefixAndSuffix(wanted, chartValue.around);
      return value === undefined ? [] : [[{ keys: chartValue.path, value }]];
    }
    const writes = listDifferingValues(valueAtKeyPath(object.value, keys), wanted, chartValue.path);
    return [writes, writes.map((write) => ({ ...write, value: write.value ?? null }))];
  });
}

/** Infers the chart value of a map from its entries, since a map that Helm merges from several files has no source. */
function inferMapValue(
  { value, sources }: RenderedObject,
  keys: KeyPath,
): Pick<NonNullable<FieldSource["chartValue"]>, "path" | "around"> | undefined {
  for (const name of asMap(valueAtKeyPath(value, keys)).keys()) {
    const valueKeys = sources.get(toJsonPointer([...keys, name]))?.chartValue?.path;
    if (valueKeys?.at(-1) === name && valueKeys.length > 1) return { path: valueKeys.slice(0, -1), around: undefined };
  }
  return undefined;
}

/** Lists the writes that turn `before` into `after`: key by key for maps, which Helm merges, and whole for lists. */
function listDifferingValues(before: Value | undefined, after: Value | undefined, keys: KeyPath): Guess {
  if (before !== undefined && after !== undefined && equalValues(before, after)) return [];
  if (!isMap(before) || !isMap(after)) return [{ keys, value: after ?? (isList(before) ? [] : undefined) }];
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) =>
    listDifferingValues(before.get(key), after.get(key), [...keys, key]),
  );
}

/**
 * Guesses writes to chart values that supply part of a list around the field, such as `extraArgs`, which a template
 * appends to its own arguments.
 */
function listWritesIntoLists(field: ProbedField): readonly Guess[] {
  const { object, fixedObject, change, type, valuesByKey } = field;
  return change.path.flatMap((_, height) => {
    const listPath = change.path.slice(0, change.path.length - height);
    const element = listPath.at(-1);
    const items = valueAtPath(object.value, listPath, type);
    const wantedItems = valueAtPath(fixedObject, listPath, type) ?? [];
    if (element?.kind !== "field" || !isList(items) || !isList(wantedItems)) return [];
    const filledKeys = [...valuesByKey].flatMap(([keyText, value]) =>
      isList(value) && value.length > 0 ? [keyText.split("\n")] : [],
    );
    return [...listKeysNamedLike(field, element.name), ...filledKeys].flatMap((keys) => {
      const part = valuesByKey.get(keys.join("\n")) ?? [];
      const value = isList(part) ? replacePart(items, part, wantedItems) : undefined;
      return value === undefined ? [] : [[{ keys, value }]];
    });
  });
}

/**
 * Returns the items that must replace `part`, a contiguous slice of `items`, to turn `items` into `wantedItems`.
 * Undefined if the two lists also differ outside that slice.
 */
function replacePart(items: ValueList, part: ValueList, wantedItems: ValueList): ValueList | undefined {
  const hasRunAt = (list: ValueList, start: number, run: ValueList): boolean =>
    equalValues(list.slice(start, start + run.length), run);
  for (let start = items.length - part.length; start >= 0; start--) {
    const suffix = items.slice(start + part.length);
    const end = wantedItems.length - suffix.length;
    if (end < start || !hasRunAt(wantedItems, end, suffix)) break;
    if (hasRunAt(items, start, part) && hasRunAt(wantedItems, 0, items.slice(0, start)))
      return wantedItems.slice(start, end);
  }
  return undefined;
}

/** Tries the values that are named like the field, its parent or its grandparent. */
function listWritesByName(field: ProbedField): readonly Guess[] {
  const { object, change, type, valuesByKey } = field;
  const { path: fieldPath, live } = change;
  const isNew = valueAtPath(object.value, fieldPath, type) === undefined;
  return [1, 2, 3].flatMap((height) => {
    const [element, ...below] = fieldPath.slice(-height);
    if (live === undefined || element?.kind !== "field" || fieldPath.length <= height || (height === 1 && !isNew))
      return [];
    return listKeysNamedLike(field, element.name).flatMap((keys) =>
      listWritesInto(keys, valuesByKey.get(keys.join("\n")) ?? null, below, live),
    );
  });
}

/** Lists the chart values whose key contains `name`, the likeliest first. */
function listKeysNamedLike(
  { unit, object, probe, valuesByKey }: ProbedField,
  name: string,
): readonly (readonly string[])[] {
  const objectName = stringAt(object.value, "metadata", "name") ?? "";
  // A chart with several workloads has a section for each, which is usually named like the object.
  const countForeignSections = (keys: readonly string[]): number =>
    keys.slice(0, -1).filter((key) => !objectName.includes(key.toLowerCase())).length;
  const undeclaredKeys = [
    name,
    `extra${capitalize(name)}`,
    `extra${capitalize(name)}s`,
    `extra${capitalize(name)}Vars`,
  ].filter((key) => !valuesByKey.has(key) && probe.isMentioned([key]));
  const conditionKeys = (unit.rendering.listFieldSwitches?.(name) ?? []).map(({ keys }) => keys.join("\n"));
  return [...new Set([...valuesByKey.keys(), ...undeclaredKeys, ...conditionKeys])]
    .map((keyText) => keyText.split("\n"))
    .filter((keys) => keys.at(-1)?.toLowerCase().includes(name.toLowerCase()))
    .toSorted(
      (a, b) => countForeignSections(a) - countForeignSections(b) || String(a.at(-1)).length - String(b.at(-1)).length,
    );
}

/**
 * Lists the possible ways to write the `live` value into the chart value at `keys`. `current` is that chart value's
 * present content, and `below` is the path of the field relative to it.
 */
function listWritesInto(keys: KeyPath, current: Value, below: FieldPath, live: Value): readonly Guess[] {
  const names = below.flatMap((element) => (element.kind === "field" ? [element.name] : []));
  const items =
    below.length === 0 && isList(live) ? live : below.length === 1 && names.length === 0 ? [live] : undefined;
  if (items === undefined) {
    const fits =
      current === null || (names.length > 0 || isMap(live) ? isMap(current) : typeof current === typeof live);
    return fits && names.length === below.length ? [[{ keys: [...keys, ...names], value: live }]] : [];
  }
  // Helm replaces a list, so the items that the chart or another values file gives are repeated.
  const asList = [{ keys, value: [...(isList(current) ? current : []), ...items] }];
  const asMap = items.flatMap((item) => {
    const name = stringAt(item, "name");
    const value = valueAt(item, "value");
    return name === undefined || value === undefined ? [] : [{ keys: [...keys, name], value }];
  });
  const guesses: Guess[] = [];
  if (current === null || isList(current)) guesses.push(asList);
  if ((current === null || isMap(current)) && asMap.length === items.length) guesses.push(asMap);
  return guesses;
}
