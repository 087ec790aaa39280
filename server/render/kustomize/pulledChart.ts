/** kustomize keeps the charts that it pulls in `chartHome`. They are downloads, so no finding or fix may point into them. */
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { isWithin } from "../../files/findFiles.ts";
import type { Release } from "../helm/release.ts";
import { getFields, type LocatedValue, locateValueOnly } from "../locatedValues.ts";
import type { FieldSource, RenderedObject } from "../model.ts";
import { locateDeclaration } from "./sources.ts";

/**
 * Relocates the fields that come only from a pulled chart to the `version` line of its `helmCharts` entry, as is done for a fetched chart.
 */
export function relocatePulledChartSources(object: RenderedObject, { chart, remote }: Release, entry: LocatedValue): RenderedObject {
  if (remote !== undefined || !stringAt(entry.value, "repo")) return object;
  const fields = getFields(entry);
  const declaration = locateDeclaration(locateValueOnly(fields.get("version") ?? fields.get("name") ?? entry));
  const relocateSource = (source: FieldSource): FieldSource => {
    const { chartValue, writtenBy = source } = source;
    // Keep a source that counts as the user's values: the entry may name a file inside the chart as its values file.
    if (!isWithin(source.file, chart) || chartValue?.isChartDefault === false) return source;
    return { ...declaration, writtenBy, ...(chartValue && { chartValue }) };
  };
  return { ...object, sources: new Map([...object.sources].map(([field, source]) => [field, relocateSource(source)])) };
}
