/**
 * Converts the Helm values in a deployer's object, such as a HelmRelease or Application, into values and flags for
 * rendering.
 */

import { isMap, type Value } from "../../../shared/fieldpath/value.ts";
import type { RemoteSource } from "../../io/remoteSources/public.ts";
import type { Release, RemoteChart, ValuesSource } from "../render/helm/release.ts";
import { splitDottedKeys } from "../render/helm/valueFlags.ts";
import {
  assembleLocatedMap,
  type LocatedValue,
  locateGeneratedText,
  locateValue,
  sliceLocatedText,
} from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import type { UnitWorkspace } from "./discovery.ts";
import { findMatchingStringPaths, markUnknownStrings } from "./uncertainty.ts";

const encryptedValuesLabel = "values encrypted with SOPS";
const substitutedValuesLabel = "values that are substituted in the cluster";
const hasVariable = (text: string): boolean => text.includes("${");

/**
 * Returns a deployer object's inline Helm values. They are followed by overrides that mark a value as unknown if it is
 * encrypted or holds an unknown variable.
 */
export function readInlineValues(
  valuesField: LocatedValue | undefined,
  workspace: UnitWorkspace,
): readonly ValuesSource[] {
  if (valuesField === undefined || !isMap(valuesField.value)) return [];
  return [
    { part: valuesField, text: workspace.getFileText(valuesField) },
    ...findUnknownHelmValues(valuesField.value, encryptedValuesLabel, isSopsEncrypted),
    ...(workspace.hasUnknownVariables
      ? findUnknownHelmValues(valuesField.value, substitutedValuesLabel, hasVariable)
      : []),
  ];
}

/**
 * Marks rendered fields that hold an encrypted or unsubstituted value as unknown. Such values come from lists, which
 * `findUnknownHelmValues` skips.
 */
export function markUnresolvedValues(rendering: Rendering, hasUnknownVariables: boolean): Rendering {
  const markedRendering = markUnknownStrings(rendering, encryptedValuesLabel, (text) => text.includes("ENC[AES"));
  return hasUnknownVariables
    ? markUnknownStrings(markedRendering, substitutedValuesLabel, hasVariable)
    : markedRendering;
}

/**
 * Declares the matching strings as unknown values. Skips strings in lists, which an override would replace as a whole.
 */
export function findUnknownHelmValues(
  values: Value,
  origin: string,
  isUnknown: (text: string) => boolean,
): readonly ValuesSource[] {
  const paths = findMatchingStringPaths(values, isUnknown).filter((keys) =>
    keys.every((key) => typeof key === "string"),
  );
  return paths.length === 0 ? [] : [{ unknown: origin, paths }];
}

export function isSopsEncrypted(text: string): boolean {
  return text.startsWith("ENC[");
}

/** The keys of a `--set` name, up to its first list index. */
export function parseSetFlagKeys(name: string): readonly string[] {
  const [dottedKeys = ""] = name.split("[", 1);
  return splitDottedKeys(dottedKeys);
}

/** Helm's limit on the nesting depth of a `--set` name. */
const maxSetNameDepth = 30;

/**
 * Converts `--set NAME=TEXT` to Helm values located at `sourceField`. Undefined if it has lists or escapes, which need
 * Helm's own parser.
 */
export function convertSetFlagToValues(
  name: string,
  text: string,
  sourceField: LocatedValue,
  isString: boolean,
): LocatedValue | undefined {
  const keys = parseSetFlagKeys(name);
  if (/[[,=]|\\[^.]/.test(name) || /^\{|\\|^[-+]?\d{16}/.test(text) || keys.length > maxSetNameDepth) return undefined;
  const value = isString ? text : parseSetFlagValue(text);
  return keys.reduceRight(
    (child, key) =>
      assembleLocatedMap(new Map([[key, child]]), { ...sourceField, text: locateGeneratedText(sourceField) }),
    locateSetFlagValue(value, text, sourceField),
  );
}

/**
 * Locates a `--set` value in its source field. A number in a quoted string is located inside the quotes, so that a
 * quick fix keeps them.
 */
function locateSetFlagValue(value: Value, text: string, sourceField: LocatedValue): LocatedValue {
  if (sourceField.value === value) return sourceField;
  if (sourceField.value !== text) return { ...sourceField, value, text: locateGeneratedText(sourceField) };
  const unquotedField = sliceLocatedText(sourceField, 0, text.length);
  return { ...unquotedField, value, text: { ...unquotedField.text, isText: false } };
}

/**
 * Parses a `--set` value as a boolean, null, integer or string.
 * Counterpart in Go: `typedVal` of Helm's strvals.
 */
function parseSetFlagValue(text: string): Value {
  if (/^(?:true|false)$/i.test(text)) return text.toLowerCase() === "true";
  if (text.toLowerCase() === "null") return null;
  return /^(?:0|[-+]\d+|[1-9]\d*)$/.test(text) ? Number(text) : text;
}

/**
 * Converts one `--set` or `--set-string` to values or a flag. Commas are literal unless the text is a list in braces.
 */
export function convertSetParameter(
  name: string,
  text: string,
  sourceField: LocatedValue,
  isString: boolean,
  workspace: UnitWorkspace,
): Pick<Release, "values" | "flags"> {
  // Keep integers of a million or more as a flag: `--set` yields an int64 but a values file a float64, which templates
  // print differently.
  const locatedValues =
    !isString && /^[-+]?[1-9]\d{6}/.test(text) ? undefined : convertSetFlagToValues(name, text, sourceField, isString);
  if (locatedValues !== undefined) return { values: readInlineValues(locatedValues, workspace), flags: [] };
  const escapedText = text.startsWith("{") && text.endsWith("}") ? text : text.replace(/(?<!\\),/g, "\\,");
  return { values: [], flags: [`${isString ? "--set-string" : "--set"}=${name}=${escapedText}`] };
}

export function toRemoteChart(
  source: RemoteSource,
  declaringField: LocatedValue,
  workspace: UnitWorkspace,
): RemoteChart {
  const { file, value } = locateValue(declaringField);
  return { source, declaredAt: { file, range: value, text: workspace.getFileText(declaringField) } };
}

export function toRemoteChartSource(repository: string, chart: string, version: string | undefined): RemoteSource {
  return { kind: "chart", repository, chart, ...(version && { version }) };
}

/** Creates a chart source from an OCI URL whose last segment is the chart's name. */
export function toOciChartSource(url: string, version: string | undefined): RemoteSource {
  const urlSegments = url.replace(/\/$/, "").split("/");
  return toRemoteChartSource(urlSegments.slice(0, -1).join("/"), urlSegments.at(-1) ?? "", version);
}
