/**
 * Guesses the chart values that could take a field which no value is traced to: `extraEnv` for an env item, `podAnnotations` for an
 * annotation. The caller confirms a guess by rendering.
 */
import path from "node:path";
import { toJsonPointer } from "../../../../../shared/fieldpath/jsonPointer.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../../shared/manifest/keyPaths.ts";
import { type KeyPath, setValueInYamlText } from "../../../../../shared/manifest/setValue.ts";
import { capitalize } from "../../../../../shared/ownership/words.ts";
import type { SchemaType } from "../../../../../shared/schema/model.ts";
import type { LiveField } from "../../../../checks/fixes/public.ts";
import type { RenderedUnit } from "../../../../repository/catalog/public.ts";
import type { RenderedObject, ValuesProbe } from "../../../../repository/render/public.ts";
import { type OverlayOrValuesEdit, stripPrefixAndSuffix } from "../renderedFix.ts";
import { locateReleaseValues } from "../valuesLocation.ts";

interface ValueWrite {
  readonly keys: KeyPath;
  readonly value: Value;
}

/** Each guess costs one run of Helm. */
const maxGuesses = 12;

export function guessChartValueEdits(
  unit: RenderedUnit,
  object: RenderedObject,
  field: LiveField,
  type: SchemaType,
): readonly OverlayOrValuesEdit[] {
  const location = unit.release && locateReleaseValues(unit, unit.release);
  const probe = unit.rendering.probeValues?.();
  if (location === undefined || probe === undefined) return [];
  const guesses = [...listTracedWrites(object, field, type), ...listWritesByName(unit, probe, object, field)];
  return guesses.slice(0, maxGuesses).flatMap((writes) => {
    let text = unit.rendering.files.get(location.file);
    for (const { keys, value } of writes)
      text = text === undefined ? undefined : setValueInYamlText(text, location.offset, [...location.keys, ...keys], value);
    const title = `Set ${writes[0]?.keys.join(".")} in ${path.basename(location.file)}`;
    return text === undefined ? [] : [{ title, file: location.file, text }];
  });
}

/** The field's own value. Only rendering shows whether a template takes 0, false or "" for "not set". */
function listTracedWrites(object: RenderedObject, field: LiveField, type: SchemaType): readonly (readonly ValueWrite[])[] {
  const keys = toKeyPath(object.value, field.path, type);
  const chartValue = keys && object.sources.get(toJsonPointer(keys))?.chartValue;
  const value = chartValue && stripPrefixAndSuffix(field.live, chartValue.around);
  return chartValue === undefined || value === undefined ? [] : [[{ keys: chartValue.path, value }]];
}

/** Tries the values that are named like the field, its parent or its grandparent. */
function listWritesByName(
  unit: RenderedUnit,
  probe: ValuesProbe,
  object: RenderedObject,
  field: LiveField,
): readonly (readonly ValueWrite[])[] {
  const valuesByKey = new Map([...probe.defaults.values(), ...probe.given].map(({ keys, value }) => [keys.join("\n"), value]));
  const objectName = stringAt(object.value, "metadata", "name") ?? "";
  // A chart with several workloads has a section for each, which is usually named like the object.
  const countForeignSections = (keys: readonly string[]): number =>
    keys.slice(0, -1).filter((key) => !objectName.includes(key.toLowerCase())).length;
  return [1, 2, 3].flatMap((height) => {
    const [element, ...below] = field.path.slice(-height);
    if (element?.kind !== "field" || field.path.length <= height || (height === 1 && field.sent !== undefined)) return [];
    const { name } = element;
    const undeclaredKeys = [name, `extra${capitalize(name)}`, `extra${capitalize(name)}s`, `extra${capitalize(name)}Vars`]
      .map((key) => [key])
      .filter((keys) => !valuesByKey.has(keys.join("\n")) && probe.isMentioned(keys));
    const conditionKeys = (unit.rendering.listFieldSwitches?.(name) ?? []).map(({ keys }) => keys.join("\n"));
    const keyTexts = new Set([...valuesByKey.keys(), ...undeclaredKeys.map(String), ...conditionKeys]);
    return [...keyTexts]
      .map((keyText) => keyText.split("\n"))
      .filter((keys) => keys.at(-1)?.toLowerCase().includes(name.toLowerCase()))
      .toSorted((a, b) => countForeignSections(a) - countForeignSections(b) || String(a.at(-1)).length - String(b.at(-1)).length)
      .flatMap((keys) => listWritesInto(keys, valuesByKey.get(keys.join("\n")) ?? null, below, field.live));
  });
}

/** The ways to put a value that lies at the path `below` into a chart value, which is now `current`. */
function listWritesInto(keys: KeyPath, current: Value, below: LiveField["path"], live: Value): readonly (readonly ValueWrite[])[] {
  const names = below.flatMap((element) => (element.kind === "field" ? [element.name] : []));
  const items = below.length === 0 && isList(live) ? live : below.length === 1 && names.length === 0 ? [live] : undefined;
  if (items === undefined) {
    const fits = current === null || (names.length > 0 || isMap(live) ? isMap(current) : typeof current === typeof live);
    return fits && names.length === below.length ? [[{ keys: [...keys, ...names], value: live }]] : [];
  }
  // Helm replaces a list, so the items that the chart or another values file gives are repeated.
  const asList = [{ keys, value: [...(isList(current) ? current : []), ...items] }];
  const asMap = items.flatMap((item) => {
    const [name, value] = [stringAt(item, "name"), valueAt(item, "value")];
    return name === undefined || value === undefined ? [] : [{ keys: [...keys, name], value }];
  });
  return [
    ...(current === null || isList(current) ? [asList] : []),
    ...((current === null || isMap(current)) && asMap.length === items.length ? [asMap] : []),
  ];
}
