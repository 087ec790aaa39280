/** The values of a release that may end up in a Secret: those that a template of a Secret names, and those with a telling name. */
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { getText } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";

const tellingName = /pass|secret|token|key|credential|auth|cert|dsn/i;

export function listSecretValues({ templates, layers, release }: HelmInputs): readonly string[] {
  const secretTemplates = [...templates.values()].map(getText).filter((text) => /\bkind: *["']?Secret\b/.test(text));
  // Only the last name of a reference counts: `.Values.db.password` says nothing about `db.host`.
  const referenced = new Set(secretTemplates.flatMap((text) => text.match(/(?<=\.)\w+(?![\w.])/g) ?? []));
  const isSecretName = (name: string): boolean => tellingName.test(name) || referenced.has(name);

  function collect(value: Value, isSecret: boolean): readonly string[] {
    if (isMap(value)) return [...value].flatMap(([name, child]) => collect(child, isSecret || isSecretName(name)));
    if (isList(value)) return value.flatMap((item) => collect(item, isSecret));
    return isSecret && value !== null && typeof value !== "boolean" ? [String(value)] : [];
  }

  // The defaults of a fetched or packed chart are no secret, and their words would garble the message.
  const given = layers.filter(({ scope }) => scope?.isReadOnly !== true);
  const assignments = release.flags.flatMap((flag) => flag.replace(/^--[\w-]+=/, "").split(","));
  return [
    ...given.flatMap((layer) => layer.documents().flatMap(({ value }) => collect(value, false))),
    ...assignments.flatMap((assignment) => {
      const [path = "", ...value] = assignment.split("=");
      return value.length === 0 ? path : path.split(/\W/).some(isSecretName) ? value : [];
    }),
  ];
}

/** What Helm's errors quote besides values: the chart's name, and the names and texts of its templates. */
export function listPublicTexts({ chart, templates }: HelmInputs): readonly string[] {
  const metadata = [...chart.files].filter(([name]) => name.endsWith("Chart.yaml"));
  return [...metadata, ...templates].flatMap(([name, file]) => [name, getText(file)]);
}
