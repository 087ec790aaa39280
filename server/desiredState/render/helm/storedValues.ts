/**
 * Adds the stored values that `helm upgrade` reuses from the last release. Counterpart in Go: `Upgrade.reuseValues`.
 * Invariant: stored values reach Helm through stdin, and their credentials only if the user says so. Even then, no
 * rendered field repeats one that was only in a Secret.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isMap, mergeValues, type Value } from "../../../../shared/fieldpath/value.ts";
import { parseDocumentTrees } from "../../../../shared/manifest/documents.ts";
import { createStoredValueMask } from "../../../../shared/masking/storedValues.ts";
import type { NextStep } from "../../../../shared/ownership/model/nextStep.ts";
import { storedCredentialInputName, storedValuesInputName } from "../../../../shared/ownership/model/renderFacts.ts";
import { RenderError, type Rendering } from "../model.ts";
import type { LastReleaseRead, RenderContext } from "../renderer.ts";
import { isInChartFile } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import type { ObjectWithUnknownInputs } from "./probe.ts";
import type { Release } from "./release.ts";
import { combineWithStoredValues } from "./reusedNulls.ts";
import { listFlagAssignments, mayHoldTemplate } from "./valueFlags.ts";
import {
  createValuesLayer,
  findEffectiveChartValue,
  startsWithKeys,
  unknownDefaultsLayerName,
  unknownValuePlaceholder,
  type ValuesLayer,
} from "./values.ts";
import { withholdCredentials } from "./withheldValues.ts";
import { parseHelmOutput } from "./yaml.ts";

/** The name of the values layer that is passed on stdin, as in `--values=-`. */
export const stdinLayerName = "-";

interface LayersWithStoredValues
  extends Pick<Rendering, "storedValues" | "droppedValues" | "hasSameValues">,
    Pick<HelmInputs, "withheld"> {
  readonly layers: readonly ValuesLayer[];
  /** Replaces the release's flags. */
  readonly flags?: readonly string[];
  /** Set if the stored values were kept for a trial whose own values make Helm drop them, unless a flag says otherwise. */
  readonly needsReuseFlag?: boolean;
}

type ChartInputs = Pick<HelmInputs, "release" | "chart" | "templates" | "layers">;

export interface StoredValuesContext extends Pick<RenderContext, "readLastRelease" | "keepsStoredValues"> {
  /** Finds out whether the release exists. It is rendered as an upgrade unless the answer is false. */
  readonly hasRelease?: () => Promise<boolean | undefined>;
}

/** Adds the stored values if the upgrade reuses them, with stand-ins for the credentials that the chart may not get. */
export async function addStoredValues(
  inputs: ChartInputs,
  context: StoredValuesContext,
): Promise<LayersWithStoredValues> {
  const added = await insertStoredLayer(inputs, context);
  if (added.storedValues !== "read" && inputs.release.remote?.source.kind !== "installed") return added;
  const { answer, credentials } = (await context.readLastRelease?.(inputs.release)) ?? {};
  if (answer === undefined || "problem" in answer || credentials === "real") return added;
  if (credentials === "onRequest") refuseTemplatesForInstalledChart(inputs);
  const release = { ...inputs.release, flags: added.flags ?? inputs.release.flags };
  const defaults = inputs.layers.filter(({ name }) => name.startsWith("chart/"));
  const nextStep = credentials === "onRequest" ? readReleaseStep : undefined;
  return {
    ...added,
    ...withholdCredentials({ release, layers: added.layers }, defaults, { lastRelease: answer, nextStep }),
  };
}

/** A private chart's templates and files may hold credentials too, and a value that it passes to `tpl` can print them. */
function refuseTemplatesForInstalledChart({ release, chart, layers }: ChartInputs): void {
  const givenValues = layers.flatMap((layer) =>
    layer.scope ? [] : layer.documents().map(({ value }) => printJson(value)),
  );
  if (release.remote?.source.kind !== "installed" || ![...givenValues, ...release.flags].some(mayHoldTemplate)) return;
  const message = `the values hold a template, which could print the chart that release ${release.name} stores`;
  throw new RenderError("remote", message, chart.declaredAt, { nextStep: readReleaseStep });
}

const readReleaseStep: NextStep = {
  text: "Add --read-release, if you trust the chart and its values files",
  flag: "read-release",
};

/** Puts the stored values between the charts' defaults and the user's values. */
async function insertStoredLayer(
  inputs: ChartInputs,
  { readLastRelease, keepsStoredValues, hasRelease }: StoredValuesContext,
): Promise<LayersWithStoredValues> {
  const { release, layers } = inputs;
  const { valuesPolicy: policy, flags } = release;
  const defaultLayers = layers.filter(({ name }) => name.startsWith("chart/"));
  const userLayers = layers.slice(defaultLayers.length);
  const isEmpty = (layer: ValuesLayer): boolean =>
    !layer.unknown &&
    layer.documents().every(({ value }) => isMap(value) && !value.size) &&
    parseDocumentTrees(layer.content).error === undefined;
  // Argo CD and kustomize have no release, and Flux resets its values.
  if ((release.operation ?? "upgrade") !== "upgrade" || release.deployer !== undefined || policy === "reset")
    return { layers };

  const read = await readLastRelease?.(release);
  const lastRelease = read?.answer === undefined || "problem" in read.answer ? undefined : read.answer;
  const needsReuseFlag = policy === undefined && (flags.length > 0 || !userLayers.every(isEmpty));
  if (needsReuseFlag && !keepsStoredValues) {
    if (lastRelease?.values === undefined)
      return userLayers.every(isEmpty) ? { layers, storedValues: "discarded" } : { layers };
    const changes = listChangedValues(lastRelease.values.supplied, release, layers);
    const keyPaths = changes.filter(({ isDropped }) => isDropped).map(({ keys }) => keys);
    const changedKeyPaths = changes.map(({ keys }) => keys);
    const droppedValues = { keyPaths, changedKeyPaths, storedAt: lastRelease.deployedAt };
    return { layers, droppedValues, hasSameValues: areSameValues(lastRelease.values.supplied, flags, userLayers) };
  }
  const hasSameValues = flags.length === 0 && userLayers.every(isEmpty);
  if (policy !== "reuse" && lastRelease?.values?.supplied.size === 0) return { layers, hasSameValues };
  if (lastRelease?.values === undefined) {
    // `null` is what "helm get values" prints for a release that has no values.
    const isDeclaredEmpty =
      policy === undefined && lastRelease === undefined && userLayers.some(({ text }) => text.trim() === "null");
    if (isDeclaredEmpty || !mayReadValues(inputs)) return { layers };
    const exists = readLastRelease && (lastRelease !== undefined || (await hasRelease?.().catch(() => undefined)));
    if (exists === false) return { layers };
    const hasLiveState = read !== undefined || exists === true;
    if (policy === undefined && !hasLiveState) return { layers, storedValues: "unread", needsReuseFlag };
    const isSecretDenied = read?.answer !== undefined && "problem" in read.answer && read.answer.cause === "denied";
    const unknown = { unknown: storedValuesInputName, nextStep: adviseOnStoredValues(release, read), isSecretDenied };
    const unknownLayer = { ...createValuesLayer("stored.yaml", new Map()), unknown };
    return { layers: [...defaultLayers, unknownLayer, ...userLayers], storedValues: "unknown", needsReuseFlag };
  }
  const reused = combineWithStoredValues(inputs, userLayers, lastRelease.values);
  const storedLayer = {
    ...createValuesLayer(stdinLayerName, reused.stored),
    storedRelease: lastRelease,
    hasCredentials: read?.credentials === "real",
  };
  // With --reuse-values, the last chart's values.yaml replaces that of the new one.
  const keptDefaultLayers = defaultLayers.map((layer) =>
    policy === "reuse" && layer.scope?.folder === "" ? createValuesLayer(layer.name, new Map()) : layer,
  );
  return {
    layers: [...keptDefaultLayers, storedLayer, ...reused.userLayers],
    flags: reused.flags,
    storedValues: "read",
    hasSameValues,
    needsReuseFlag,
  };
}

/** False also if that is not known, as for the value of a flag. */
function areSameValues(stored: Value, flags: readonly string[], userLayers: readonly ValuesLayer[]): boolean {
  if (listFlagAssignments(flags).length > 0 || userLayers.some(({ unknown }) => unknown)) return false;
  const given = userLayers.flatMap((layer) => layer.documents().flatMap(({ value }) => (isMap(value) ? [value] : [])));
  return equalValues(
    given.reduce<Value>((merged, value) => mergeValues(merged, value), new Map()),
    stored,
  );
}

/** Values can also switch a subchart on or off. */
function mayReadValues({ chart, templates }: ChartInputs): boolean {
  return chart.scopes.length > 1 || [...templates.values()].some((file) => isInChartFile(file, /\b(?:Values|tpl)\b/));
}

/** Says how to make the stored values known. `--read-release` helps only with a cluster that lets them be read. */
export function adviseOnStoredValues({ name, namespace, valuesPolicy }: Release, read?: LastReleaseRead): NextStep {
  const replacedFlag = valuesPolicy === undefined ? "" : `, in place of --${valuesPolicy}-values`;
  const output = `the output of "helm get values ${name} -n ${namespace} -o yaml" as values${replacedFlag}`;
  if (read === undefined || read.answer !== undefined) return `Give ${output}`;
  return { text: `Add --read-release, or give ${output}`, flag: "read-release" };
}

/** For a chart that got the real credentials: hides the fields that would reveal one, and marks them as unknown. */
export function maskSecretStoredValues(
  objects: readonly ObjectWithUnknownInputs[],
  layers: readonly ValuesLayer[],
): readonly ObjectWithUnknownInputs[] {
  const lastRelease = layers.find(({ hasCredentials }) => hasCredentials)?.storedRelease;
  if (lastRelease === undefined) return objects;
  const lastObjects = parseHelmOutput(lastRelease.manifest).objects.map(({ locatedValue }) => locatedValue.value);
  const maskObject = createStoredValueMask(lastRelease.values?.supplied ?? null, lastObjects, unknownValuePlaceholder);
  return objects.map((object) => {
    const { value, hiddenPointers, incompletePointers } = maskObject(object.value);
    const input = { name: storedCredentialInputName, fields: hiddenPointers, incomplete: incompletePointers };
    return hiddenPointers.length === 0
      ? object
      : { ...object, value, unknownInputs: [...(object.unknownInputs ?? []), input] };
  });
}

interface ChangedValue {
  readonly keys: readonly string[];
  /** False if a values file has another value in its place. */
  readonly isDropped: boolean;
}

/**
 * Lists the stored values that an upgrade with other values discards, as key paths and never with their values.
 * A value that equals the chart's default is no loss.
 */
function listChangedValues(
  storedValues: Value,
  { flags }: Release,
  layers: readonly ValuesLayer[],
): readonly ChangedValue[] {
  const userLayers = layers.filter(({ name }) => !name.startsWith("chart/"));
  const unknownPaths = userLayers.flatMap(({ name, unknown }) =>
    unknown === undefined || name === unknownDefaultsLayerName ? [] : (unknown.paths ?? [[]]),
  );
  const flagPaths = [...listFlagAssignments(flags).map(({ keys }) => keys), ...unknownPaths];

  function visit(storedValue: Value, keys: readonly string[]): readonly ChangedValue[] {
    const givenValue = findEffectiveChartValue(userLayers, keys)?.locatedValue.value;
    const isMerged = isMap(storedValue) && (givenValue === undefined || isMap(givenValue) || keys.length === 0);
    if (flagPaths.some((flagPath) => startsWithKeys(keys, flagPath))) return [];
    const newValue = findEffectiveChartValue(layers, keys)?.locatedValue.value;
    const isPartlySet = flagPaths.some((flagPath) => startsWithKeys(flagPath, keys));
    if (!isMerged)
      return isPartlySet || equalValues(newValue ?? null, storedValue)
        ? []
        : [{ keys, isDropped: givenValue === undefined }];
    const changes = [...storedValue].flatMap(([key, child]) => visit(child, [...keys, key]));
    // If neither the chart nor the user's values have this map, report only its key. The keys inside it come from the
    // stored values, which must not be shown.
    return changes.length > 0 && keys.length > 0 && newValue === undefined && !isPartlySet
      ? [{ keys, isDropped: true }]
      : changes;
  }
  return visit(storedValues, []);
}
