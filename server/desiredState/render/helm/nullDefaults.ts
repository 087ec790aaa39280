/**
 * Finds the fields that a deployer with another major version of Helm may render differently. Helm 3 and 4 disagree on
 * whether templates see a default value that is null. So the chart is rendered once without those nulls, and once with
 * them passed as user values, which both versions keep.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { appendToPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { removeSelectedFields } from "../../../../shared/ownership/consequences/comparison/normalize.ts";
import type { IsolationOptions } from "../runIsolated.ts";
import { selectHooks } from "./hooks.ts";
import type { ReleaseManifest } from "./manifest.ts";
import type { HelmInputs } from "./model.ts";
import { runHelm } from "./runHelm.ts";
import { findEffectiveChartValue, listNullKeyPaths, startsWithKeys, type ValuesLayer } from "./values.ts";
import { matchObjectsAcrossRuns, parseHelmOutput } from "./yaml.ts";

type KeyPath = readonly string[];

const maxNullDefaults = 1_000;

export async function markNullDependentFields(
  manifest: ReleaseManifest,
  inputs: HelmInputs,
  options: IsolationOptions,
): Promise<ReleaseManifest> {
  const { release, layers, chart } = inputs;
  if (release.helm?.kind !== "mismatch") return manifest;
  const { input } = release.helm;
  const nullPaths = listNullDefaults(layers);
  if (nullPaths.length === 0) return manifest;
  const withoutNulls = layers.map((layer) => removeNulls(layer, nullPaths));
  const content = printJson(
    nullPaths.reduce((values: Value, keys) => withValueAtKeyPath(values, keys, null), new Map()),
  );
  const { objects } = parseHelmOutput(manifest.output);
  const variants = await Promise.all(
    [withoutNulls, [...withoutNulls, { name: "nulls.yaml", content, file: "", text: "", documents: () => [] }]].map(
      async (variant) => {
        const result = await runHelm({ ...inputs, layers: variant }, { edits: manifest.edits }, options);
        return "output" in result ? parseHelmOutput(selectHooks(result.output, release).output, objects).objects : [];
      },
    ),
  );
  const counterparts = variants.map((variant) => matchObjectsAcrossRuns(objects, variant));
  const gap = { code: "helm", message: `what the chart renders depends on ${input.name}`, kinds: [] } as const;
  const { file, range } = chart.declaredAt;
  return {
    ...manifest,
    leftOut: variants.every(({ length }) => length === objects.length)
      ? manifest.leftOut
      : [...manifest.leftOut, { ...gap, ...(input.nextStep && { nextStep: input.nextStep }), file, range }],
    objects: manifest.objects.map((object, index) => {
      const differences = { fields: [], incomplete: [] };
      for (const matches of counterparts) {
        const own = objects[index];
        const other = matches[index];
        if (own && other) collectDifferences(own.locatedValue.value, other.locatedValue.value, "", differences);
      }
      if (differences.fields.length + differences.incomplete.length === 0) return object;
      // Random fields also differ between the two runs, but are not caused by the Helm version. A field is attributed
      // to the first unknown input that lists it, so append the Helm version last.
      return { ...object, unknownInputs: [...(object.unknownInputs ?? []), { ...input, ...differences }] };
    }),
  };
}

/**
 * The key paths that a chart's own values set to null, and that nothing overrides. Lists keep their nulls in every
 * version.
 */
function listNullDefaults(layers: readonly ValuesLayer[]): readonly KeyPath[] {
  const paths = layers.flatMap(({ scope, documents }) =>
    scope ? listNullKeyPaths(documents()[0]?.value ?? null, scope.valuesPath) : [],
  );
  const isReplaced = (keys: KeyPath): boolean =>
    keys.some(
      (_, length) =>
        length > 0 && !isMap(findEffectiveChartValue(layers, keys.slice(0, length))?.locatedValue.value ?? null),
    );
  return paths
    .slice(0, maxNullDefaults)
    .filter((keys) => findEffectiveChartValue(layers, keys)?.locatedValue.value === null && !isReplaced(keys));
}

function removeNulls(layer: ValuesLayer, nullPaths: readonly KeyPath[]): ValuesLayer {
  const prefix = layer.scope?.valuesPath ?? [];
  const [document, nextDocument] = layer.documents();
  const ownPaths = nullPaths.filter(
    (keys) => startsWithKeys(keys, prefix) && findEffectiveChartValue([layer], keys)?.locatedValue.value === null,
  );
  if (document === undefined || nextDocument !== undefined || ownPaths.length === 0) return layer;
  return {
    ...layer,
    content: printJson(ownPaths.map((keys) => keys.slice(prefix.length)).reduce(removeSelectedFields, document.value)),
  };
}

function collectDifferences(
  own: Value,
  other: Value | undefined,
  pointer: string,
  found: Record<"fields" | "incomplete", string[]>,
): void {
  if (isMap(own) && isMap(other)) {
    if ([...other].some(([key, child]) => child !== null && !own.has(key))) found.incomplete.push(pointer);
    for (const [key, child] of own) collectDifferences(child, other.get(key), appendToPointer(pointer, key), found);
  } else if (isList(own) && isList(other) && own.length === other.length)
    for (const [index, item] of own.entries()) collectDifferences(item, other[index], `${pointer}/${index}`, found);
  else if (!equalValues(own, other ?? null)) found.fields.push(pointer);
}
