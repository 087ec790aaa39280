/**
 * Lists the values of a release that may end up in a Secret: those that a Secret's template refers to, and those whose key suggests a
 * secret.
 */
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { getText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";

const secretNamePattern = /pass|secret|token|key|credential|auth|cert|dsn/i;

export function listSecretValues({ templates, layers, release }: HelmInputs): readonly string[] {
  const secretTemplates = [...templates.values()].map(getText).filter((text) => /\bkind: *["']?Secret\b/.test(text));
  // Only the last key of a reference counts, so that `.Values.db.password` does not make `db.host` secret.
  const keysInSecretTemplates = new Set(secretTemplates.flatMap((text) => text.match(/(?<=\.)\w+(?![\w.])/g) ?? []));
  const isSecretName = (name: string): boolean => secretNamePattern.test(name) || keysInSecretTemplates.has(name);

  function collectSecretScalars(value: Value, isSecret: boolean): readonly string[] {
    if (isMap(value)) return [...value].flatMap(([name, child]) => collectSecretScalars(child, isSecret || isSecretName(name)));
    if (isList(value)) return value.flatMap((item) => collectSecretScalars(item, isSecret));
    return isSecret && value !== null && typeof value !== "boolean" ? [String(value)] : [];
  }

  // Skip the defaults of fetched or packed charts: they are public, and masking their words would garble Helm's error message.
  const editableLayers = layers.filter(({ scope }) => scope?.isReadOnly !== true);
  const assignments = release.flags.flatMap((flag) => flag.replace(/^--[\w-]+=/, "").split(","));
  return [
    ...editableLayers.flatMap((layer) => layer.documents().flatMap(({ value }) => collectSecretScalars(value, false))),
    ...assignments.flatMap((assignment) => {
      const [path = "", ...value] = assignment.split("=");
      return value.length === 0 ? path : path.split(/\W/).some(isSecretName) ? value : [];
    }),
  ];
}

/** Lists the non-secret texts that Helm's errors may quote: Chart.yaml, and the names and texts of the templates. */
export function listPublicTexts({ chart, templates }: HelmInputs): readonly string[] {
  const metadata = [...chart.files].filter(([name]) => name.endsWith("Chart.yaml"));
  return [...metadata, ...templates].flatMap(([name, file]) => [name, getText(file)]);
}
