/**
 * Lists the values of a release that may end up in a Secret: those that a Secret's template refers to, and those whose
 * key suggests a secret.
 */
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { isList, isMap, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { getChartFileText } from "../render/helm/chartFiles.ts";
import type { HelmInputs } from "../render/helm/model.ts";

const secretNamePattern = /pass|secret|token|key|credential|auth|cert|dsn/i;

export function listSecretValues({ templates, layers, release }: HelmInputs): readonly string[] {
  const secretTemplates = [...templates.values()]
    .map(getChartFileText)
    .filter((text) => /\bkind: *["']?Secret\b/.test(text));
  // Only the last key of a reference counts, so that `.Values.db.password` does not make `db.host` secret.
  const keysInSecretTemplates = new Set(secretTemplates.flatMap((text) => text.match(/(?<=\.)\w+(?![\w.])/g) ?? []));
  const isSecretName = (name: string): boolean => secretNamePattern.test(name) || keysInSecretTemplates.has(name);

  function collectSecretScalars(value: Value, isSecret: boolean): readonly string[] {
    if (isMap(value))
      return [...value].flatMap(([name, child]) => collectSecretScalars(child, isSecret || isSecretName(name)));
    if (isList(value)) return value.flatMap((item) => collectSecretScalars(item, isSecret));
    return isSecret && value !== null && typeof value !== "boolean" ? [String(value)] : [];
  }

  // Skip the defaults of fetched or packed charts: they are public, and masking their words would garble Helm's error
  // message.
  const editableLayers = layers.filter(({ scope }) => scope?.isReadOnly !== true);
  return [
    ...editableLayers.flatMap((layer) => layer.documents().flatMap(({ value }) => collectSecretScalars(value, false))),
    ...release.flags.flatMap((flag) => listSecretsInFlag(flag, (path) => path.split(/\W/).some(isSecretName))),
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
    // Text without a name is a further list item, or the rest of a value with an unescaped comma.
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

/** Lists the non-secret texts that Helm's errors may quote: Chart.yaml, and the names and texts of the templates. */
export function listNonSecretChartTexts({ chart, templates }: HelmInputs): readonly string[] {
  const metadata = [...chart.files].filter(([name]) => name.endsWith("Chart.yaml"));
  return [...metadata, ...templates].flatMap(([name, file]) => [name, getChartFileText(file)]);
}
