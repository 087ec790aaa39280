/**
 * Represents a release's values as layers, one per values file, and finds where the effective value of a key is
 * written.
 */

import path from "node:path";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import type { StoredRelease } from "../../../io/cluster/ports.ts";
import { pathExists } from "../../../io/files/public.ts";
import { getFields, type LocatedValue, listItems, refuseLockedFile } from "../locatedValues.ts";
import { RenderError } from "../model.ts";
import type { Chart, ChartLoadOptions, ChartScope } from "./chart.ts";
import { type ChartFile, getChartFileText } from "./chartFiles.ts";
import type { Release, UnknownValues } from "./release.ts";
import { parseChartYamlFile } from "./yaml.ts";

export interface ValuesLayer {
  /** The layer's file path in Helm's temporary working folder. */
  readonly name: string;
  /** The text that is passed to Helm for this layer. */
  readonly content: string;
  /** The file's own bytes, which Helm gets in place of `content`. It does not read every encoding that we do. */
  readonly bytes?: Buffer | undefined;
  /** The source file that defines these values, and that file's text. Both are empty for unknown and stored values. */
  readonly file: string;
  readonly text: string;
  /** The chart or subchart that these values ship with; undefined for the user's values. */
  readonly scope?: ChartScope | undefined;
  readonly unknown?: UnknownValues;
  /** For stored values, the release that they come from. */
  readonly storedRelease?: StoredRelease;
  /** Set if the user has let the chart get the credentials among these stored values. */
  readonly hasCredentials?: boolean;
  /** The layer's YAML documents. Parsed on demand, since a check without findings does not need them. */
  documents(): readonly LocatedValue[];
}

/** A value in a values layer, linked to the map or list that contains it. */
export interface ChartValueNode {
  readonly locatedValue: LocatedValue;
  /** The value's key in its parent map; empty for a list item and for a document's root. */
  readonly name: string;
  readonly parent: ChartValueNode | undefined;
  readonly layer: ValuesLayer;
}

/** The layer for `Chart.unknownDefaults`. Unlike other unknown values, the upgrade does not pass these. */
export const unknownDefaultsLayerName = "defaults.yaml";

/** The placeholder for a value that is unknown offline. Rules treat any value in angle brackets as a placeholder. */
export const unknownValuePlaceholder = "<made by Helm>";

/**
 * Reads a release's values layers in increasing precedence: the subcharts' defaults, the chart's defaults, then the
 * release's values. Throws `RenderError`.
 */
export async function readValuesLayers(
  release: Release,
  chart: Chart,
  { reader, top }: ChartLoadOptions,
): Promise<readonly ValuesLayer[]> {
  const layers = chart.scopes.toReversed().flatMap((scope) => {
    const file = chart.files.get(`${scope.folder}values.yaml`);
    const isReplaced = release.replacesDefaults === true && scope.folder === "";
    return file
      ? createLayer(
          `chart/${scope.folder}values.yaml`,
          isReplaced ? { file: "", content: Buffer.from("{}") } : file,
          scope,
        )
      : [];
  });
  for (const [index, source] of release.values.entries()) {
    const name = `values${String(index).padStart(3, "0")}.yaml`;
    if (typeof source === "string") {
      const file = await reader.readFile(source, top).catch(async (error: unknown) => {
        if (await pathExists(source)) throw error;
        const declaration = release.remote?.declaredAt.file ?? release.rules?.file ?? chart.declaredAt.file;
        const message = `${path.basename(source)} is not there`;
        const failure = { missingPath: source };
        throw new RenderError("broken", message, declaration, { nextStep: "Restore it, or correct the path", failure });
      });
      layers.push(createLayer(name, file));
    } else if ("part" in source) {
      const { part, text } = source;
      layers.push({ name, content: printJson(part.value), file: part.text.file, text, documents: () => [part] });
    } else if ("unknown" in source) {
      layers.push(createUnknownLayer(name, source, layers));
    } else {
      try {
        const file =
          chart.files.get(source.inChart) ??
          (await reader.readFile(path.join(chart.location, source.inChart), chart.root));
        const layer = createLayer(name, file, chart.scopes[0]?.isReadOnly ? chart.scopes[0] : undefined);
        // Flux reads the files that replace the defaults itself.
        layers.push(release.replacesDefaults ? { ...layer, bytes: undefined } : layer);
      } catch (error) {
        if (!(error instanceof RenderError)) throw error;
        if (source.optional === true && error.refusal.code === "broken") continue;
        const missingPath = path.join(chart.location, source.inChart);
        const failure =
          error.refusal.code === "broken" && !(await pathExists(missingPath)) ? { missingPath } : undefined;
        throw new RenderError(error.refusal.code, error.message, chart.declaredAt, { failure });
      }
    }
  }
  const userLayers = layers.filter(({ scope }) => scope === undefined);
  const paths = chart.unknownDefaults?.filter((keys) => findEffectiveChartValue(userLayers, keys) === undefined) ?? [];
  const defaults = { unknown: "a default of the installed chart", nextStep: "Name the chart's repository", paths };
  return paths.length === 0 ? layers : [...layers, createUnknownLayer(unknownDefaultsLayerName, defaults, layers)];
}

function createUnknownLayer(name: string, source: UnknownValues, layers: readonly ValuesLayer[]): ValuesLayer {
  const stringKeyPaths = (source.paths ?? []).filter(
    (keys) => typeof (findEffectiveChartValue(layers, keys)?.locatedValue.value ?? "") === "string",
  );
  const content = printJson(
    stringKeyPaths.reduce<Value>(
      (values, keys) => withValueAtKeyPath(values, keys, unknownValuePlaceholder),
      new Map(),
    ),
  );
  return { name, content, file: "", text: "", unknown: source, documents: () => [] };
}

function createLayer(name: string, file: ChartFile, scope?: ChartScope): ValuesLayer {
  const text = getChartFileText(file);
  refuseLockedFile(file.file, text);
  return {
    name,
    content: text,
    bytes: file.content,
    file: file.file,
    text,
    scope,
    documents: () => parseChartYamlFile(file),
  };
}

/** Creates a layer of values that no file has. */
export function createValuesLayer(name: string, values: Value): ValuesLayer {
  const content = printJson(values);
  const file = { file: "", content: Buffer.from(content) };
  return { name, content, file: "", text: "", documents: () => parseChartYamlFile(file) };
}

export const listRootValues: (layer: ValuesLayer) => readonly ChartValueNode[] = memoize((layer) =>
  layer.documents().map((part) => ({ locatedValue: part, name: "", parent: undefined, layer })),
);

export const getChildValuesByKey: (parent: ChartValueNode) => ReadonlyMap<string, ChartValueNode> = memoize(
  (parent) =>
    new Map(
      [...getFields(parent.locatedValue)].map(([name, part]) => [
        name,
        { locatedValue: part, name, parent, layer: parent.layer },
      ]),
    ),
);

export function listItemValues(parent: ChartValueNode): readonly ChartValueNode[] {
  return listItems(parent.locatedValue).map((locatedValue) => ({
    locatedValue,
    name: "",
    parent,
    layer: parent.layer,
  }));
}

/** The value at these keys of the release's values, in the last layer that sets it. */
export function findEffectiveChartValue(
  layers: readonly ValuesLayer[],
  keys: readonly string[],
): ChartValueNode | undefined {
  for (const layer of layers.toReversed()) {
    const prefix = layer.scope?.valuesPath ?? [];
    if (!startsWithKeys(keys, prefix)) continue;
    for (const root of listRootValues(layer).toReversed()) {
      const writtenValue = keys
        .slice(prefix.length)
        .reduce<ChartValueNode | undefined>(
          (parentValue, key) => parentValue && getChildValuesByKey(parentValue).get(key),
          root,
        );
      if (writtenValue !== undefined) return writtenValue;
    }
  }
  return undefined;
}

const maxSearchedValues = 100_000;
const maxNullKeyPaths = 1_000;

/** Lists the key paths that are set to null, outside of lists. Each starts with `prefix`. */
export function listNullKeyPaths(values: Value, prefix: readonly string[]): readonly (readonly string[])[] {
  const paths: (readonly string[])[] = [];
  let remainingValues = maxSearchedValues;
  function visit(map: Value, keys: readonly string[]): void {
    if (!isMap(map)) return;
    for (const [key, child] of map) {
      if (remainingValues-- < 0 || paths.length === maxNullKeyPaths) return;
      if (child === null) paths.push([...keys, key]);
      else visit(child, [...keys, key]);
    }
  }
  visit(values, prefix);
  return paths;
}

/** Returns the key path of a value within its own layer. An empty key stands for a list item. */
export function getValueKeyPath({ parent, name }: ChartValueNode): readonly string[] {
  return parent === undefined ? [] : [...getValueKeyPath(parent), name];
}

/** Converts a key path under `.Values` in a subchart's template to the key path in the release's values. */
export function toReleaseKeyPath(scope: ChartScope | undefined, keys: readonly string[]): readonly string[] {
  return scope === undefined || keys[0] === "global" ? keys : [...scope.valuesPath, ...keys];
}

/**
 * Whether a flag such as `--set` may set the value at `keys`. Flags are not parsed, so any flag that contains all the
 * keys counts.
 */
export function mayBeSetByFlag({ flags }: Release, keys: readonly string[]): boolean {
  return flags.some((flag) => keys.every((key) => flag.includes(key)));
}

export function startsWithKeys(keys: readonly string[], prefix: readonly string[]): boolean {
  return prefix.every((key, index) => key === keys[index]);
}
