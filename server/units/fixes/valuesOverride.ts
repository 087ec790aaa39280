/** Makes a fix of a chart's object in the user's values. Invariant: no file of a fetched or packed chart is edited. */
import path from "node:path";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { getValue, type Keys, setValue } from "../../../shared/manifest/setValue.ts";
import { formatCount, shortenValue } from "../../../shared/ownership/words.ts";
import { fitTextIntoTitle } from "../../fixes/titles.ts";
import type { RenderedObject, Source } from "../../render/model.ts";
import { type Override, type RenderedFix, stripAround, suitsAllUses, toPointer, type ValueChange } from "./renderedFix.ts";
import { findChartEntryValues, findReleaseValues } from "./valuesLocation.ts";

interface Setting {
  readonly keys: Keys;
  readonly value: Value;
  readonly source: Source;
}

/** `texts`: the unit's files, with the overrides that were made before this one. */
export function overrideValues(fix: RenderedFix, texts: ReadonlyMap<string, string>): Override | undefined {
  const { build, object } = fix;
  const target = build.release === undefined ? findChartEntryValues(build, object) : findReleaseValues(build, build.release);
  const settings = fix.changes.map((change) => toSetting(fix, change));
  if (target === undefined || !settings.every((setting) => setting !== undefined)) return undefined;
  // A parameter or another file may take precedence over the target.
  if (settings.some(({ source }) => source.isText || (!source.chartValue?.isDefault && source.file !== target.file))) return undefined;
  let text = texts.get(target.file);
  for (const { keys, value } of settings)
    text = text === undefined ? undefined : setValue(text, target.offset, [...target.keys, ...keys], value);
  const names = [...new Set(settings.map(describeSetting))];
  const what = names.length === 1 ? names.join() : formatCount(names.length, "value");
  const title = fitTextIntoTitle(`${what} in ${path.basename(target.file)}`, (shown) => `Set ${shown}`);
  // A chart of a base is a part of every overlay of that base.
  const alsoFor = object.chartEntry === undefined ? [] : build.findOtherUnits(target.file);
  return text === undefined ? undefined : { title, file: target.file, text, alsoFor };
}

function describeSetting({ keys, value }: Setting): string {
  return isMap(value) || isList(value) ? `the live ${keys.join(".")}` : `${keys.join(".")}: ${shortenValue(value, 24)}`;
}

/** The chart value behind a change: the field's own, or that of a list or map around it that the template copies whole. */
function toSetting(fix: RenderedFix, change: ValueChange): Setting | undefined {
  const sourceAt = (depth: number): Source | undefined => fix.object.sources.get(toPointer(change.keys.slice(0, depth)));
  const depth = change.keys.findLastIndex((_, index) => sourceAt(index + 1)?.chartValue !== undefined) + 1;
  const source = sourceAt(depth);
  // How a template renders a missing value is unknown.
  if (source?.chartValue === undefined || change.value === undefined) return undefined;
  if (source.chartValue.isTransformed) return undefined;
  const { path: keys, around } = source.chartValue;
  const fixed = getValue(fix.fixed, change.keys.slice(0, depth)) ?? null;
  const newValue = isMap(fixed) || isList(fixed) ? fixed : stripAround(fixed, around);
  const isFed = (other: Source, { chartEntry }: RenderedObject): boolean =>
    chartEntry === fix.object.chartEntry && toPointer(other.chartValue?.path ?? []) === toPointer(keys);
  // Helm's `default` and `with` treat 0, false and "" as not set.
  if (!newValue || !suitsAllUses(fix, newValue, isFed)) return undefined;
  // Helm merges maps and replaces lists.
  const rest = change.keys.slice(depth);
  const firstIndex = rest.findIndex((key) => typeof key === "number");
  const inner = firstIndex < 0 ? rest : rest.slice(0, firstIndex);
  return { keys: [...keys, ...inner], value: getValue(newValue, inner) ?? null, source };
}
