/** Turns the values that a deployer's object holds into the inputs of a release. */
import { isMap, type Value } from "../../shared/fieldpath/value.ts";
import type { Release, RemoteChart, ValuesSource } from "../render/helm/release.ts";
import { assembleMap, type LocatedValue, locateGeneratedText, locateValue, sliceLocatedText } from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import type { RemoteSource } from "../sources/model.ts";
import type { UnitWorkspace } from "./discovery.ts";
import { findStrings, markUnknownStrings } from "./uncertainty.ts";

const [encryptedOrigin, variableOrigin] = ["values encrypted with SOPS", "values that are substituted in the cluster"];
const hasVariable = (text: string): boolean => text.includes("${");

/** Returns the inline values, followed by "unknown" overrides for those that are encrypted or hold an unknown variable. */
export function readInlineValues(part: LocatedValue | undefined, workspace: UnitWorkspace): readonly ValuesSource[] {
  if (part === undefined || !isMap(part.value)) return [];
  return [
    { part, text: workspace.getFileText(part) },
    ...findUnknownStrings(part.value, encryptedOrigin, isEncrypted),
    ...(workspace.hasUnknownVariables ? findUnknownStrings(part.value, variableOrigin, hasVariable) : []),
  ];
}

/** Marks the fields that hold an encrypted or unsubstituted value. Such values reach the output from lists, which get no override. */
export function markUnresolvedValues(rendering: Rendering, hasUnknownVariables: boolean): Rendering {
  const marked = markUnknownStrings(rendering, encryptedOrigin, (text) => text.includes("ENC[AES"));
  return hasUnknownVariables ? markUnknownStrings(marked, variableOrigin, hasVariable) : marked;
}

/** Declares the matching strings as unknown values. Skips strings in lists, which an override would replace as a whole. */
export function findUnknownStrings(values: Value, origin: string, test: (text: string) => boolean): readonly ValuesSource[] {
  const paths = findStrings(values, test).filter((keys) => keys.every((key) => typeof key === "string"));
  return paths.length === 0 ? [] : [{ unknown: origin, paths }];
}

export function isEncrypted(text: string): boolean {
  return text.startsWith("ENC[");
}

/** The keys of a `--set` name, up to its first list index. */
export function parseSetName(name: string): readonly string[] {
  const [keys = ""] = name.split("[", 1);
  return keys.split(/(?<!\\)\./).map((key) => key.replaceAll("\\.", "."));
}

/** Helm's limit on the nesting depth of a `--set` name. */
const maxNesting = 30;

/** `--set NAME=TEXT` as values that are located at `written`; undefined where it needs Helm's parser, for lists and escapes. */
export function setAsValues(name: string, text: string, written: LocatedValue, isString: boolean): LocatedValue | undefined {
  const keys = parseSetName(name);
  if (/[[,=]|\\[^.]/.test(name) || /^\{|\\|^[-+]?\d{16}/.test(text) || keys.length > maxNesting) return undefined;
  const value = isString ? text : parseSetValue(text);
  return keys.reduceRight(
    (child, key) => assembleMap(new Map([[key, child]]), { ...written, text: locateGeneratedText(written) }),
    locateSetValue(value, text, written),
  );
}

/** A number in a quoted string is located inside the quotes, so that a fix keeps them. */
function locateSetValue(value: Value, text: string, written: LocatedValue): LocatedValue {
  if (written.value === value) return written;
  if (written.value !== text) return { ...written, value, text: locateGeneratedText(written) };
  const inside = sliceLocatedText(written, 0, text.length);
  return { ...inside, value, text: { ...inside.text, isText: false } };
}

/** Counterpart in Go: `typedVal` of Helm's strvals. */
function parseSetValue(text: string): Value {
  if (/^(?:true|false)$/i.test(text)) return text.toLowerCase() === "true";
  if (text.toLowerCase() === "null") return null;
  return /^(?:0|[-+]\d+|[1-9]\d*)$/.test(text) ? Number(text) : text;
}

/** Converts one `--set` or `--set-string` to values or a flag. Commas are literal unless the text is a list in braces. */
export function setParameter(
  name: string,
  text: string,
  written: LocatedValue,
  isString: boolean,
  workspace: UnitWorkspace,
): Pick<Release, "values" | "flags"> {
  // The flag gives an int64 and a values file a float64, which templates print differently from a million on.
  const part = !isString && /^[-+]?[1-9]\d{6}/.test(text) ? undefined : setAsValues(name, text, written, isString);
  if (part !== undefined) return { values: readInlineValues(part, workspace), flags: [] };
  const escaped = text.startsWith("{") && text.endsWith("}") ? text : text.replace(/(?<!\\),/g, "\\,");
  return { values: [], flags: [`${isString ? "--set-string" : "--set"}=${name}=${escaped}`] };
}

export function toRemoteChart(source: RemoteSource, at: LocatedValue, workspace: UnitWorkspace): RemoteChart {
  const { file, value } = locateValue(at);
  return { source, declaredAt: { file, range: value, text: workspace.getFileText(at) } };
}

export function toChartSource(repository: string, chart: string, version: string | undefined): RemoteSource {
  return { kind: "chart", repository, chart, ...(version && { version }) };
}

/** `url` ends in the chart's name. */
export function toOciChartSource(url: string, version: string | undefined): RemoteSource {
  const names = url.replace(/\/$/, "").split("/");
  return toChartSource(names.slice(0, -1).join("/"), names.at(-1) ?? "", version);
}
