/** Finds the place in the user's files where an override of a chart's value belongs. */
import path from "node:path";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { isMap, listAt, stringAt, stringsAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../shared/manifest/documents.ts";
import { findKeyPathAtOffset } from "../../../../shared/manifest/keyPaths.ts";
import { type KeyPath, parseYamlDocumentAt, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { findDeployer, getToolProfile, toControllerObject } from "../../../desiredState/deployers/public.ts";
import {
  findFlagAssignment,
  flagValuesName,
  locateValue,
  type Release,
  type RenderedObject,
  type ValuesSource,
} from "../../../desiredState/render/public.ts";

/** Where a YAML value is written: a file, a document in it, and the keys within that. */
export interface YamlLocation {
  readonly file: string;
  readonly offset: number;
  readonly keys: KeyPath;
}

/**
 * Locates the values to edit for an object that kustomize renders from a `helmCharts` entry. This is the kustomize
 * counterpart of `locateReleaseValues`.
 */
export function locateHelmChartsEntryValues(
  { rendering: { files } }: RenderedUnit,
  { chartEntry }: RenderedObject,
): YamlLocation | undefined {
  if (chartEntry === undefined || chartEntry.isFetched) return undefined;
  const { file, value: entry } = chartEntry;
  const locateFile = (name: string): YamlLocation | undefined =>
    locateValuesSource(path.resolve(path.dirname(file), name), files);
  const lastAdditionalFile = stringsAt(entry, "additionalValuesFiles").at(-1);
  if (lastAdditionalFile !== undefined) return locateFile(lastAdditionalFile);
  const valuesFileLocation = locateFile(stringAt(entry, "valuesFile") ?? "");
  // Don't edit a values file next to a Chart.yaml: it came with the chart, and the next pull replaces it.
  const editableValuesFile =
    valuesFileLocation && files.has(path.join(path.dirname(valuesFileLocation.file), "Chart.yaml"))
      ? undefined
      : valuesFileLocation;
  const inlineValues = valueAt(entry, "valuesInline");
  const mergeMode = stringAt(entry, "valuesMerge");
  const hasInlineValues = isMap(inlineValues) && inlineValues.size > 0;
  // With `valuesMerge: merge`, the values file and the chart's defaults take precedence over inline values.
  if (mergeMode === "merge" || (editableValuesFile !== undefined && !hasInlineValues)) return editableValuesFile;
  // With `valuesMerge: replace`, adding the first inline value would disable the values file.
  if (mergeMode === "replace" && !hasInlineValues && stringAt(entry, "valuesFile")) return undefined;
  for (const { start, text } of splitDocuments(files.get(file) ?? "")) {
    const index = listAt(parseYamlDocumentAt(text, 0)?.value, "helmCharts").findIndex((otherEntry) =>
      equalValues(otherEntry, entry),
    );
    if (index >= 0) return { file, offset: start, keys: ["helmCharts", index, "valuesInline"] };
  }
  return undefined;
}

/** Locates the user's values with the highest precedence, or where to add values if the release has none yet. */
export function locateReleaseValues(build: RenderedUnit, release: Release): YamlLocation | undefined {
  const { files } = build.rendering;
  const locate = (values: ValuesSource): YamlLocation | undefined => locateValuesSource(values, files);
  const userValuesLocation = release.values.map(locate).findLast((location) => location !== undefined);
  if (userValuesLocation !== undefined || release.deployer !== undefined)
    return userValuesLocation ?? locateValuesInDeployer(build);
  return release.remote === undefined ? locate(path.join(release.chart, "values.yaml")) : undefined;
}

const flagsLocation: YamlLocation = { file: flagValuesName, offset: 0, keys: [] };

/**
 * Lists the places where these values may be set, best first. Flags override every file, and stored values override the
 * chart's own. So those, and a release without a values file, need a flag.
 */
export function listValuesLocations(
  unit: RenderedUnit,
  keyPaths: readonly (readonly string[])[],
): readonly YamlLocation[] {
  const { release, rendering } = unit;
  const file = release && locateReleaseValues(unit, release);
  const fileLocations = file === undefined ? [] : [file];
  if (release === undefined || !getToolProfile(unit.unit).charts.isStandaloneRelease || unit.deployer !== undefined)
    return fileLocations;
  if (file === undefined || keyPaths.some((keys) => findFlagAssignment(release.flags, keys) !== undefined))
    return [flagsLocation];
  return rendering.storedValues === "read" && !release.values.includes(file.file) ? [file, flagsLocation] : [file];
}

/** The text at a location. No flag has been added until a trial adds one. */
export function readValuesText({ rendering }: RenderedUnit, { file }: YamlLocation): string | undefined {
  return rendering.files.get(file) ?? (file === flagValuesName ? "" : undefined);
}

function locateValuesSource(values: ValuesSource, files: ReadonlyMap<string, string>): YamlLocation | undefined {
  if (typeof values === "string")
    return files.has(values) ? { file: values, offset: files.get(values)?.length ?? 0, keys: [] } : undefined;
  if (!("part" in values)) return undefined;
  const { file, value: range } = locateValue(values.part);
  const section = parseYamlDocumentAt(files.get(file) ?? "", range.start);
  if (section?.root === undefined) return undefined;
  const keys = findKeyPathAtOffset(section.root, range.start - section.start);
  const sourceValue = valueAtKeyPath(section.value, keys);
  const valuesMap =
    typeof sourceValue === "string" ? parseYamlDocumentAt(sourceValue, sourceValue.length)?.value : sourceValue;
  // Parameters and patches also become inline values, but their source text is not a values map and can't be edited as
  // one.
  const hasValuesShape =
    isMap(valuesMap) && [...valuesMap.keys()].every((key) => valueAt(values.part.value, key) !== undefined);
  return hasValuesShape ? { file, offset: section.start, keys } : undefined;
}

function locateValuesInDeployer({ unit: { declaredAt }, rendering }: RenderedUnit): YamlLocation | undefined {
  const section = parseYamlDocumentAt(rendering.files.get(declaredAt.file) ?? "", declaredAt.range.start);
  // `findDeployer` finds nothing for an ApplicationSet, so no location is returned. Values must not be added to its
  // template, because other Applications share that template.
  const keys =
    section && findDeployer({ controller: toControllerObject(section.value) })?.findHelmValuesKeyPath?.(section.value);
  return section && keys && { file: declaredAt.file, offset: section.start, keys };
}
