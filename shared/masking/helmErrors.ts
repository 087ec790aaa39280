/**
 * Hides in Helm's errors the values of a release that may end up in a Secret: those that a Secret's template refers to,
 * and those whose key suggests a secret.
 */

import { parseJson } from "../fieldpath/json.ts";
import { isList, isMap, stringAt, type Value } from "../fieldpath/value.ts";
import { judgeName, suggestsSecret } from "./secretNames.ts";
import { isSettingValue } from "./settingValues.ts";
import { maskSecretsInError } from "./toolErrors.ts";

interface ChartInputs {
  /** The texts of the templates, by name. */
  readonly templates: ReadonlyMap<string, string>;
  /** The texts of the Chart.yaml files, by name. */
  readonly metadata: ReadonlyMap<string, string>;
  /** The charts' defaults and the values files. */
  readonly layers: readonly {
    readonly scope?: { readonly isReadOnly?: boolean | undefined } | undefined;
    documents(): readonly { readonly value: Value }[];
  }[];
  /** `--set` and its variants. */
  readonly flags: readonly string[];
}

export function maskHelmError(message: string, inputs: ChartInputs): string {
  const publicTexts = [...inputs.metadata, ...inputs.templates].flat();
  return maskSecretsInError(message, listSecretValues(inputs), publicTexts);
}

function listSecretValues({ templates, layers, flags }: ChartInputs): readonly string[] {
  const secretTemplates = [...templates.values()].filter((text) => /\bkind: *["']?Secret\b/.test(text));
  // Only the last key of a reference counts, so that `.Values.db.password` does not make `db.host` secret.
  const keysInSecretTemplates = new Set(secretTemplates.flatMap((text) => text.match(/(?<=\.)\w+(?![\w.])/g) ?? []));
  // An error is no place to read settings, so only a user's value is judged: it may have a password after it.
  function isSecretName(name: string, value?: Value): boolean {
    const secrecy = judgeName("plain", name);
    if (keysInSecretTemplates.has(name)) return true;
    return secrecy === "user" ? typeof value === "string" && !isSettingValue(secrecy, value) : suggestsSecret(secrecy);
  }

  function collectSecretScalars(value: Value, isSecret: boolean): readonly string[] {
    if (isMap(value))
      return [...value].flatMap(([name, child]) => collectSecretScalars(child, isSecret || isSecretName(name, child)));
    if (isList(value)) return value.flatMap((item) => collectSecretScalars(item, isSecret));
    return isSecret && value !== null && typeof value !== "boolean" ? [String(value)] : [];
  }

  // Skip the defaults of fetched or packed charts: they are public, and masking their words would garble Helm's error
  // message.
  const editableLayers = layers.filter(({ scope }) => scope?.isReadOnly !== true);
  return [
    ...editableLayers.flatMap((layer) => layer.documents().flatMap(({ value }) => collectSecretScalars(value, false))),
    ...flags.flatMap((flag) => listSecretsInFlag(flag, (path) => path.split(/\W/).some((name) => isSecretName(name)))),
  ];
}

/**
 * Lists the secret texts of a `--set` flag or one of its variants. The flag may be malformed, and Helm's error then
 * quotes it.
 */
function listSecretsInFlag(flag: string, hasSecretName: (path: string) => boolean): readonly string[] {
  const [flagName, argument = ""] = splitAssignment(flag);
  // A JSON value has names at any depth, so one secret name makes all of it secret.
  if (flagName === "--set-json") return hasSecretName(argument) ? [argument, ...listJsonStrings(argument)] : [];
  const isLiteral = flagName === "--set-literal";
  return (isLiteral ? [argument] : argument.split(/(?<!\\),/)).flatMap((assignment) => {
    const [path, value] = splitAssignment(assignment);
    if (value !== undefined && !hasSecretName(path)) return [];
    // A part without `name=` is a further list item, or the rest of a value that contains an unescaped comma. Its key
    // is not known here, so treat it as secret.
    const text = value ?? path;
    return isLiteral ? text : [text, text.replace(/^\{|\}$/g, "").replace(/\\(.)/g, "$1")];
  });
}

function splitAssignment(text: string): readonly [name: string, value?: string] {
  const equalsIndex = text.indexOf("=");
  return equalsIndex < 0 ? [text] : [text.slice(0, equalsIndex), text.slice(equalsIndex + 1)];
}

/** Decodes the string literals of a text that need not be valid JSON as a whole. */
function listJsonStrings(text: string): readonly string[] {
  return (text.match(/"(?:[^"\\]|\\.)*"?/g) ?? []).flatMap((literal) => stringAt(parseJson(literal).value) ?? []);
}
