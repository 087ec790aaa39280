/** Makes a fix of a chart's object in the user's values. Invariant: no file of a fetched or packed chart is edited. */
import path from "node:path";
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { getValue, type Keys, readSection, setValue } from "../../../shared/manifest/setValue.ts";
import { formatCount, shortenValue } from "../../../shared/ownership/words.ts";
import type { YamlNode } from "../../../shared/yaml/node.ts";
import { fitTextIntoTitle } from "../../fixes/titles.ts";
import type { Release, ValuesSource } from "../../render/helm/release.ts";
import { locateValue } from "../../render/locatedValues.ts";
import type { Source } from "../../render/model.ts";
import type { Build } from "../builds.ts";
import { type Override, type RenderedFix, stripAround, suitsAllUses, toPointer, type ValueChange } from "./renderedFix.ts";

/** Where a release's values are written: a file, a document in it, and the keys within that. */
interface ValuesLocation {
  readonly file: string;
  readonly offset: number;
  readonly keys: Keys;
}

interface Setting {
  readonly keys: Keys;
  readonly value: Value;
  readonly source: Source;
}

/** `texts`: the unit's files, with the overrides that were made before this one. */
export function overrideValues(fix: RenderedFix, release: Release, texts: ReadonlyMap<string, string>): Override | undefined {
  const target = findValues(fix.build, release);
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
  return text === undefined ? undefined : { title, file: target.file, text };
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
  const { path: keys, around } = source.chartValue;
  const fixed = getValue(fix.fixed, change.keys.slice(0, depth)) ?? null;
  const newValue = isMap(fixed) || isList(fixed) ? fixed : stripAround(fixed, around);
  // Helm's `default` and `with` treat 0, false and "" as not set.
  if (!newValue || !suitsAllUses(fix, newValue, (other) => toPointer(other.chartValue?.path ?? []) === toPointer(keys))) return undefined;
  // Helm merges maps and replaces lists.
  const rest = change.keys.slice(depth);
  const firstIndex = rest.findIndex((key) => typeof key === "number");
  const inner = firstIndex < 0 ? rest : rest.slice(0, firstIndex);
  return { keys: [...keys, ...inner], value: getValue(newValue, inner) ?? null, source };
}

/** The user's values with the highest precedence, or the place for them if the release has none yet. */
function findValues(build: Build, release: Release): ValuesLocation | undefined {
  const { files } = build.rendering;
  const locate = (values: ValuesSource): ValuesLocation | undefined => locateValues(values, files);
  const own = release.values.map(locate).findLast((location) => location !== undefined);
  if (own !== undefined || release.deployer !== undefined) return own ?? locateInDeployer(build);
  return release.remote === undefined ? locate(path.join(release.chart, "values.yaml")) : undefined;
}

function locateValues(values: ValuesSource, files: ReadonlyMap<string, string>): ValuesLocation | undefined {
  if (typeof values === "string") return files.has(values) ? { file: values, offset: files.get(values)?.length ?? 0, keys: [] } : undefined;
  if (!("part" in values)) return undefined;
  const { file, value: range } = locateValue(values.part);
  const section = readSection(files.get(file) ?? "", range.start);
  if (section?.root === undefined) return undefined;
  const keys = findKeys(section.root, range.start - section.start);
  const written = getValue(section.value, keys);
  const map = typeof written === "string" ? readSection(written, written.length)?.value : written;
  // Parameters and patches become inline values too, but are written in another shape.
  const isValues = isMap(map) && [...map.keys()].every((key) => valueAt(values.part.value, key) !== undefined);
  return isValues ? { file, offset: section.start, keys } : undefined;
}

/** The keys of the map that starts at an offset, or of the scalar around it. */
function findKeys(node: YamlNode, offset: number): Keys {
  if (!("entries" in node) || node.start >= offset) return [];
  const index = node.entries.findLastIndex(({ value }) => value.start <= offset && offset <= value.end);
  const entry = node.entries[index];
  return entry === undefined ? [] : [node.kind === "map" ? (entry.name ?? "") : index, ...findKeys(entry.value, offset)];
}

function locateInDeployer({ unit: { declaredAt }, rendering }: Build): ValuesLocation | undefined {
  const section = readSection(rendering.files.get(declaredAt.file) ?? "", declaredAt.range.start);
  const keys = section && findValuesKeys(section.value);
  return section && keys && { file: declaredAt.file, offset: section.start, keys };
}

/** Not for an ApplicationSet, whose template serves other Applications too. */
function findValuesKeys(deployer: Value): Keys | undefined {
  const kind = stringAt(deployer, "kind");
  if (kind !== "Application") return kind === "HelmRelease" ? ["spec", "values"] : undefined;
  const sources = valueAt(deployer, "spec", "sources");
  const rendered = isList(sources)
    ? sources.flatMap((source, index) => (valueAt(source, "chart") || valueAt(source, "path") ? [["spec", "sources", index]] : []))
    : [["spec", "source"]];
  const [source] = rendered;
  if (source === undefined || rendered.length > 1) return undefined;
  // Argo CD ignores `values` once there is a `valuesObject`.
  const isSet = (key: string): boolean => Boolean(getValue(deployer, [...source, "helm", key]));
  return [...source, "helm", isSet("values") && !isSet("valuesObject") ? "values" : "valuesObject"];
}
