/** Prints a draft's objects as manifests or as a chart. */
import { stringify } from "yaml";
import type { Json, Manifest } from "../manifest.ts";
import type { Files } from "../model.ts";
import type { Draft } from "./draft.ts";

export function printYaml(...documents: readonly (Json | readonly Json[])[]): string {
  return documents
    .map((document) => stringify(document, { version: "1.1", aliasDuplicateObjects: false, lineWidth: 0 }))
    .join("---\n");
}

/** Prints one file per object. `printValue` gives the text for a reference to a value. */
export function printObjects(
  folder: string,
  objects: readonly Manifest[],
  printValue: (name: string) => string,
): Files {
  return Object.fromEntries(
    objects.map((object) => [
      `${folder}/${object.kind.toLowerCase()}-${String(object.metadata.name ?? "unnamed").replace(/\..*|.*:/, "")}.yaml`,
      printYaml(object).replace(/__([a-z]+)__/g, (_, name: string) => printValue(name)),
    ]),
  );
}

export function printChart(folder: string, { chart, defaults, objects, definitions }: Draft): Files {
  return {
    [`${folder}/Chart.yaml`]: printYaml({ apiVersion: "v2", name: chart.name, version: chart.version }),
    [`${folder}/values.yaml`]: printYaml(defaults),
    ...printObjects(`${folder}/templates`, objects, (name) => `{{ .Values.${name} }}`),
    ...printObjects(`${folder}/crds`, definitions, String),
    ...Object.fromEntries(Object.entries(chart.templates).map(([name, text]) => [`${folder}/templates/${name}`, text])),
  };
}
