/**
 * Gives a chart stand-ins for the credentials among its stored values, and finds the fields that stay as they are.
 * Invariant: no real credential reaches Helm, and a field gets one only if the last release has the same text there.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { splitJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isList, isMap, mapValues, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { storedCredentialInputName } from "../../../../shared/ownership/model/renderFacts.ts";
import { isBareFlag } from "../../../../shared/util/arguments.ts";
import { getOrCompute, memoize } from "../../../../shared/util/collections.ts";
import type { StoredRelease } from "../../../io/cluster/ports.ts";
import { wildcardKey } from "./inspectedStandIns.ts";
import type { HelmInputs, WithheldValues } from "./model.ts";
import type { ObjectWithUnknownInputs } from "./probe.ts";
import { containsStandIn, createStandIn, replaceStandIns } from "./standIns.ts";
import { createCredentialReplacer } from "./storedCredentials.ts";
import { listFlagAssignments } from "./valueFlags.ts";
import { createValuesLayer, findEffectiveChartValue, startsWithKeys, type ValuesLayer } from "./values.ts";
import { parseHelmOutput } from "./yaml.ts";

interface LayersWithStandIns {
  readonly layers: readonly ValuesLayer[];
  /** Undefined if the chart gets no stand-in. */
  readonly withheld?: WithheldValues;
}

const parseLastObjects = memoize(({ manifest, values }: StoredRelease): readonly Value[] =>
  [manifest, ...(values?.hookManifests ?? [])].flatMap((text) =>
    parseHelmOutput(text).objects.map(({ locatedValue }) => locatedValue.value),
  ),
);

const getCredentialReplacer = memoize((lastRelease: StoredRelease) =>
  createCredentialReplacer(
    lastRelease.values?.supplied ?? null,
    parseLastObjects(lastRelease),
    lastRelease.values?.templates ?? [],
  ),
);

/** Replaces the credentials in the layers that come from the last release: its values, and its own chart's defaults. */
export function withholdCredentials(
  { release, layers }: Pick<HelmInputs, "release" | "layers">,
  chartDefaults: readonly ValuesLayer[],
  source: Pick<WithheldValues, "lastRelease" | "nextStep">,
): LayersWithStandIns {
  const isFromRelease = ({ storedRelease, name }: ValuesLayer): boolean =>
    storedRelease !== undefined || (release.remote?.source.kind === "installed" && name.startsWith("chart/"));
  const ownDefaults = chartDefaults.filter((layer) => !isFromRelease(layer));
  const flagPaths = listFlagAssignments(release.flags).flatMap(({ keys, value }) => (value == null ? [] : [keys]));
  const standInsByText = new Map<string, string>();
  const toStandIn = (text: string): string =>
    getOrCompute(standInsByText, text, () => createStandIn({ secretName: "", key: String(standInsByText.size) }));
  const keyPaths: (readonly string[])[] = [];

  const layersWithStandIns = layers.map((layer, index) => {
    if (!isFromRelease(layer)) return layer;
    const laterLayers = layers.slice(index + 1);
    function chooseValue(real: Value, replaced: Value, keys: readonly string[]): Value {
      if (real === replaced) return real;
      if (isMap(real) && isMap(replaced))
        return mapValues(replaced, (child, key) => chooseValue(real.get(key) ?? null, child, [...keys, key]));
      // The chart knows its own default.
      if (equalValues(findEffectiveChartValue(ownDefaults, keys)?.locatedValue.value ?? null, real)) return real;
      const isOverridden =
        flagPaths.some((flagKeys) => startsWithKeys(keys, flagKeys)) ||
        (findEffectiveChartValue(laterLayers, keys)?.locatedValue.value ?? null) !== null;
      if (!isOverridden) keyPaths.push(...listStandInPaths(replaced, keys));
      return replaced;
    }
    const real = layer.documents()[0]?.value ?? new Map();
    const values = chooseValue(real, getCredentialReplacer(source.lastRelease)(real, toStandIn), []);
    return values === real ? layer : { ...layer, ...createValuesLayer(layer.name, values), bytes: undefined };
  });
  const realTexts = new Map([...standInsByText].map(([text, standIn]) => [standIn, text]));
  return { layers: layersWithStandIns, ...(keyPaths.length > 0 && { withheld: { ...source, realTexts, keyPaths } }) };
}

function listStandInPaths(value: Value, keys: readonly string[]): readonly (readonly string[])[] {
  if (isMap(value)) return [...value].flatMap(([key, child]) => listStandInPaths(child, [...keys, key]));
  if (isList(value)) return value.flatMap((item) => listStandInPaths(item, [...keys, wildcardKey]));
  return typeof value === "string" && containsStandIn(value) ? [keys] : [];
}

/** Whether the value at these keys has a stand-in, which a schema may reject although it accepts the real text. */
export function hasStandInAt(keys: readonly string[], { withheld }: HelmInputs): boolean {
  const isSamePath = (standInKeys: readonly string[]): boolean =>
    standInKeys.length === keys.length && standInKeys.every((key, index) => key === wildcardKey || key === keys[index]);
  return withheld?.keyPaths.some(isSamePath) === true;
}

/** Returns a field's value in the last release, if that is what the field becomes with the real texts. */
export function findKeptValue(object: Value, keys: KeyPath, inputs: HelmInputs): Value | undefined {
  const rendered = valueAtKeyPath(object, keys);
  const lastValue = findLastValue(object, keys, inputs);
  if (inputs.withheld === undefined || typeof rendered !== "string" || isCollection(lastValue)) return undefined;
  return String(lastValue) === replaceStandIns(rendered, inputs.withheld.realTexts) ? lastValue : undefined;
}

/**
 * Takes a field for known although a template inspects a stand-in for it, if the last release had the same inspection
 * and the same result.
 */
export function confirmUnchangedFields(object: ObjectWithUnknownInputs, inputs: HelmInputs): ObjectWithUnknownInputs {
  const { unknownInputs = [], ...knownObject } = object;
  const mayChange = (pointer: string): boolean => {
    const keys = splitJsonPointer(pointer);
    return !equalValues(valueAtKeyPath(object.value, keys) ?? null, findLastValue(object.value, keys, inputs) ?? null);
  };
  const remainingInputs = unknownInputs
    .map((input) =>
      input.name === storedCredentialInputName && !input.isVolatile
        ? { ...input, fields: input.fields.filter(mayChange), incomplete: input.incomplete.filter(mayChange) }
        : input,
    )
    .filter(({ fields, incomplete }) => fields.length + incomplete.length > 0);
  return remainingInputs.length === 0 ? knownObject : { ...knownObject, unknownInputs: remainingInputs };
}

/** Finds the same field of the same object in the last release. Lists are matched by name where their items have one. */
function findLastValue(object: Value, keys: KeyPath, { withheld, release }: HelmInputs): Value | undefined {
  const identify = (one: Value): string => {
    const { kind, namespace, name } = readObjectKey(one);
    return [kind, namespace || release.namespace, name].join("/");
  };
  const id = identify(object);
  let lastValue = withheld && parseLastObjects(withheld.lastRelease).find((one) => identify(one) === id);
  let value: Value | undefined = object;
  for (const key of keys) {
    const child = valueAtKeyPath(value, [key]);
    const name = stringAt(child, "name");
    // The flag before an argument decides whether reports hide it, so the argument is the same only after that flag.
    const lastFlag = isList(lastValue) ? String(lastValue[Number(key) - 1]) : "";
    if (isBareFlag(lastFlag) && valueAtKeyPath(value, [Number(key) - 1]) !== lastFlag) return undefined;
    lastValue =
      isList(lastValue) && name !== undefined
        ? lastValue.find((item) => stringAt(item, "name") === name)
        : valueAtKeyPath(lastValue, [key]);
    value = child;
  }
  return lastValue;
}
