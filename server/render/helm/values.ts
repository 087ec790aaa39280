/** The values of a release as layers, and where the effective value of a key is written. */
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { memoize } from "../../../shared/ownership/memoize.ts";
import type { StoredRelease } from "../../cluster/ports.ts";
import { getFields, type LocatedValue } from "../locatedValues.ts";
import { Refused } from "../model.ts";
import type { Chart, ChartScope, LoadOptions } from "./chart.ts";
import { type ChartFile, getText } from "./chartFiles.ts";
import type { Release, UnknownValues } from "./release.ts";
import { parseFile } from "./yaml.ts";

export interface ValuesLayer {
  /** Its path in Helm's working folder. */
  readonly name: string;
  /** What Helm reads. */
  readonly content: string;
  /** The file that it is written in, and that file's text. Both are empty for unknown and stored values. */
  readonly file: string;
  readonly text: string;
  /** The chart that it comes with; undefined for the user's values. */
  readonly scope?: ChartScope | undefined;
  readonly unknown?: UnknownValues;
  /** For stored values, the release that they come from. */
  readonly storedIn?: StoredRelease;
  /** Parsed on demand: a check without findings does not need them. */
  documents(): readonly LocatedValue[];
}

/** A value with the maps and lists around it. */
export interface WrittenValue {
  readonly part: LocatedValue;
  /** Empty for a list item and for a document. */
  readonly name: string;
  readonly parent: WrittenValue | undefined;
  readonly layer: ValuesLayer;
}

/** Rules treat a value in angle brackets as a placeholder. */
export const unknownValue = "<made by Helm>";

/** Later layers win: the defaults of subcharts, those of the chart, then the release's values. Throws `Refused`. */
export async function readValues(release: Release, chart: Chart, { reader, top }: LoadOptions): Promise<readonly ValuesLayer[]> {
  const layers = chart.scopes.toReversed().flatMap((scope) => {
    const file = chart.files.get(`${scope.folder}values.yaml`);
    const isReplaced = release.replacesDefaults === true && scope.folder === "";
    return file ? createLayer(`chart/${scope.folder}values.yaml`, isReplaced ? { file: "", content: Buffer.from("{}") } : file, scope) : [];
  });
  for (const [index, source] of release.values.entries()) {
    const name = `values${String(index).padStart(3, "0")}.yaml`;
    if (typeof source === "string") {
      layers.push(createLayer(name, await reader.readFile(source, top)));
    } else if ("part" in source) {
      const { part, text } = source;
      layers.push({ name, content: printJson(part.value), file: part.text.file, text, documents: () => [part] });
    } else if ("unknown" in source) {
      const strings = (source.paths ?? []).filter((keys) => typeof (findValue(layers, keys)?.part.value ?? "") === "string");
      const content = printJson(strings.reduce<Value>(setPlaceholder, new Map()));
      layers.push({ name, content, file: "", text: "", unknown: source, documents: () => [] });
    } else {
      try {
        const file = chart.files.get(source.inChart) ?? (await reader.readFile(path.join(chart.location, source.inChart), chart.root));
        layers.push(createLayer(name, file, chart.scopes[0]?.isReadOnly ? chart.scopes[0] : undefined));
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        if (source.optional !== true || error.refusal.code !== "broken")
          throw new Refused(error.refusal.code, error.message, chart.declaredAt.file, chart.declaredAt.range);
      }
    }
  }
  return layers;
}

function createLayer(name: string, file: ChartFile, scope?: ChartScope): ValuesLayer {
  return { name, content: getText(file), file: file.file, text: getText(file), scope, documents: () => parseFile(file) };
}

function setPlaceholder(value: Value, [key, ...rest]: readonly string[]): Value {
  if (key === undefined) return unknownValue;
  const map = new Map(isMap(value) ? value : []);
  return map.set(key, setPlaceholder(map.get(key) ?? null, rest));
}

export const listRoots: (layer: ValuesLayer) => readonly WrittenValue[] = memoize((layer) =>
  layer.documents().map((part) => ({ part, name: "", parent: undefined, layer })),
);

export const listChildren: (parent: WrittenValue) => ReadonlyMap<string, WrittenValue> = memoize(
  (parent) => new Map([...getFields(parent.part)].map(([name, part]) => [name, { part, name, parent, layer: parent.layer }])),
);

/** The value at these keys of the release's values, in the last layer that sets it. */
export function findValue(layers: readonly ValuesLayer[], keys: readonly string[]): WrittenValue | undefined {
  for (const layer of layers.toReversed()) {
    const prefix = layer.scope?.valuesPath ?? [];
    if (!startsWith(keys, prefix)) continue;
    for (const root of listRoots(layer).toReversed()) {
      const found = keys.slice(prefix.length).reduce<WrittenValue | undefined>((at, key) => at && listChildren(at).get(key), root);
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/** The keys that lead to a value within its own layer; an empty one stands for a list item. */
export function listKeys({ parent, name }: WrittenValue): readonly string[] {
  return parent === undefined ? [] : [...listKeys(parent), name];
}

/** The keys in the release's values of what a template of this scope calls `.Values.KEYS`. */
export function qualifyKeys(scope: ChartScope | undefined, keys: readonly string[]): readonly string[] {
  return scope === undefined || keys[0] === "global" ? keys : [...scope.valuesPath, ...keys];
}

/** Flags such as `--set` are not parsed, but one that sets a value has to spell its keys. */
export function mayBeSetByFlag({ flags }: Release, keys: readonly string[]): boolean {
  return flags.some((flag) => keys.every((key) => flag.includes(key)));
}

export function startsWith(keys: readonly string[], prefix: readonly string[]): boolean {
  return prefix.every((key, index) => key === keys[index]);
}
