/**
 * Lists the user's values and the chart's defaults, and tests by rendering whether a given value has any effect on the
 * output.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isCollection, isList, isMap, mapChildren, type Value, withEntry } from "../../../../shared/fieldpath/value.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { locateKey } from "../locatedValues.ts";
import type { GivenValue, ValuesProbe } from "../model.ts";
import { getChartFileText } from "./chartFiles.ts";
import type { HelmInputs, HelmRunner } from "./model.ts";
import { listCommentedKeys, listReferencedKeys } from "./undeclaredKeys.ts";
import { listFlagAssignments } from "./valueFlags.ts";
import {
  type ChartValueNode,
  getChildValuesByKey,
  listRootValues,
  mayBeSetByFlag,
  startsWithKeys,
  type ValuesLayer,
} from "./values.ts";

const maxRuns = 20;
const maxDepth = 10;
const maxValues = 20_000;

export function createValuesProbe({ release, chart, templates, layers }: HelmInputs, run: HelmRunner): ValuesProbe {
  const userLayers = layers.filter(
    ({ name, file, scope }) => !name.startsWith("chart/") && file !== "" && scope === undefined,
  );
  const defaults = listValues(layers.filter(({ name, scope }) => name.startsWith("chart/") || scope !== undefined));
  const mentions = new Set(
    [...templates.values()].flatMap((file) =>
      Array.from(
        getChartFileText(file).matchAll(/\.(\w{1,99})\)?(?=\.(\w{1,99}))/g),
        ([, parent, key]) => `${parent}.${key}`,
      ),
    ),
  );
  let runCount = 0;

  /**
   * Renders the chart with one value changed, and returns the lines of the output. Returns undefined if Helm reports an
   * error, and null if Helm did not start or did not finish.
   */
  async function renderLines(keys: readonly string[], change: (value: Value) => Value | undefined) {
    if (++runCount > maxRuns) return null;
    const print = (layer: ValuesLayer): string =>
      layer
        .documents()
        .map(({ value }) => printJson(changeAt(value, keys, change) ?? null))
        .join("\n---\n");
    const result = await run({
      values: new Map(userLayers.map((layer) => [layer.name, print(layer)])),
      listsExtras: true,
    });
    return "output" in result ? result.output.split("\n") : result.notRunReason === undefined ? undefined : null;
  }
  let baselines: Promise<(readonly string[] | null | undefined)[]> | undefined;
  const effectsByKey = new Map<string, Promise<boolean | undefined>>();

  async function proveEffect(keys: readonly string[]): Promise<boolean | undefined> {
    // Render the unchanged values twice. A line that differs between these runs is random, and is not compared.
    baselines ??= Promise.all([1, 2].map(() => renderLines([], (value) => value)));
    const [first, second] = await baselines;
    if (!first || first.length !== second?.length) return undefined;
    for (const change of [alterValue, () => undefined]) {
      const lines = await renderLines(keys, change);
      if (lines === null) return undefined;
      if (
        lines?.length !== first.length ||
        first.some((line, index) => line === second[index] && line !== lines[index])
      )
        return true;
    }
    return false;
  }

  return {
    given: listValues(userLayers).filter(({ keys }) => !mayBeSetByFlag(release, keys)),
    passed: [
      ...listValues(layers.filter(({ storedRelease }) => storedRelease !== undefined)),
      ...listFlagAssignments(release.flags),
    ].flatMap(({ keys, value }) => (value === undefined || isCollection(value) ? [] : { keys, value })),
    defaults: new Map(defaults.map((value) => [value.keys.join("\n"), value])),
    listCommentedKeys: () => listCommentedKeys({ layers }),
    listReferencedKeys: () => listReferencedKeys({ chart, templates }),
    isMentioned(keys) {
      const isAtRoot = chart.scopes.some(
        ({ valuesPath }) => valuesPath.length === keys.length - 1 && startsWithKeys(keys, valuesPath),
      );
      return mentions.has(`${isAtRoot ? "Values" : keys.at(-2)}.${keys.at(-1)}`);
    },
    hasEffect: (keys) => getOrCompute(effectsByKey, keys.join("\n"), () => proveEffect(keys)),
  };
}

/**
 * Lists the values at all depths, each map before its children. A user's value that has a YAML anchor is left out,
 * since it may exist only so that aliases can refer to it.
 */
function listValues(layers: readonly ValuesLayer[]): readonly GivenValue[] {
  const values: GivenValue[] = [];
  function visit(parent: ChartValueNode, parentKeys: readonly string[]): void {
    if (parentKeys.length >= maxDepth) return;
    for (const [name, child] of getChildValuesByKey(parent)) {
      const { locatedValue, layer } = child;
      if (values.length >= maxValues || (locatedValue.node.anchor !== undefined && layer.scope === undefined)) continue;
      const keys = [...parentKeys, name];
      values.push({ keys, value: locatedValue.value, ...locateKey(locatedValue) });
      visit(child, keys);
    }
  }
  for (const root of layers.flatMap(listRootValues)) visit(root, root.layer.scope?.valuesPath ?? []);
  return values;
}

function changeAt(
  value: Value,
  [key, ...innerKeys]: readonly string[],
  change: (value: Value) => Value | undefined,
): Value | undefined {
  if (key === undefined) return change(value);
  if (!isMap(value) || !value.has(key)) return value;
  return withEntry(value, key, changeAt(value.get(key) ?? null, innerKeys, change));
}

/**
 * Returns a different value of the same shape. Testing only a value's removal is not enough, since it may equal the
 * chart's default.
 */
function alterValue(value: Value): Value {
  if (isCollection(value)) return isList(value) && value.length === 0 ? ["x"] : mapChildren(value, alterValue);
  if (typeof value === "boolean") return !value;
  if (typeof value === "bigint") return value + 1n;
  return typeof value === "number" ? value + 1 : `${String(value ?? "")}x`;
}
