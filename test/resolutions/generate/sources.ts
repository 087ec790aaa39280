/** Prints objects as plain files, as a base with an overlay, or as a chart with its values. */
import { packTgzArchive } from "../../../server/io/remoteSources/archive.ts";
import { printYaml } from "../../controllers/generate/print.ts";
import type { Json, Manifest } from "../../controllers/manifest.ts";
import type { History, Layout } from "../model.ts";
import { type Path, readAt, writeAt } from "../paths.ts";
import { createStub, findObject, listTouchedCells, toObjectName } from "./manifests.ts";
import type { Place } from "./subjects.ts";

export type Contents = Readonly<Record<string, string | Buffer>>;

/** What a tool is pointed at. */
export const sourcePaths: Readonly<Record<Layout, string>> = {
  plain: "app",
  overlay: "overlays/prod",
  chart: "chart",
  "packed-chart": "shop-1.0.0.tgz",
};

export const valuesFile = "prod.yaml";

/** A value of every chart that has nothing to do with the history. It turns on a label of this name. */
export const switchKey = "audited";
const switchedLabel = `    {{- if .Values.${switchKey} }}\n    ${switchKey}: "true"\n    {{- end }}\n`;

/** Where the values or the base have a place, if they have it. */
export function locateInSources({ layout }: History, id: string, place: Place): { file: string; path: Path } {
  return layout === "overlay"
    ? { file: `base/${toFileName(place.subject.create(id))}`, path: place.path }
    : { file: valuesFile, path: [toValueKey(place)] };
}

/** A place that the values or the overlay set. */
interface Parameter {
  readonly place: Place;
  readonly object: Manifest;
  readonly value: unknown;
  /** What the chart's defaults or the base have. A collection would be merged with the parameter, so they have none. */
  readonly fallback: unknown;
}

export function printSources(history: History, id: string, manifests: readonly Manifest[]): Contents {
  const objects = structuredClone(manifests);
  const places = new Set(listTouchedCells(history).map(({ place }) => place));
  const parameters = [...places].flatMap((place): Parameter[] => {
    const original = place.subject.create(id);
    const object = findObject(objects, toObjectName(original));
    const first = readAt(original, place.path);
    if (object === undefined || first === undefined || !history.parameters.includes(place.name)) return [];
    // Neither a value nor a patch can stand for one item of a list.
    if (typeof place.path.at(-1) !== "string") return [];
    return [
      { place, object, value: readAt(object, place.path), fallback: typeof first === "object" ? undefined : first },
    ];
  });
  if (history.layout === "plain") return printObjects(sourcePaths.plain, objects);
  if (history.layout === "overlay") return printOverlay(objects, parameters);
  const values = {
    [valuesFile]: printYaml(Object.fromEntries(parameters.map(({ place, value }) => [toValueKey(place), value]))),
  };
  if (history.layout === "chart") return { ...printChart(sourcePaths.chart, objects, parameters), ...values };
  return {
    [sourcePaths["packed-chart"]]: packTgzArchive(new Map(Object.entries(printChart("shop", objects, parameters)))),
    ...values,
  };
}

function toFileName({ kind, metadata }: Manifest): string {
  return kind === "Secret" ? `secret-${metadata.name}.yaml` : `${kind.toLowerCase()}.yaml`;
}

function printObjects(folder: string, objects: readonly Manifest[]): Record<string, string> {
  return Object.fromEntries(objects.map((object) => [`${folder}/${toFileName(object)}`, printYaml(object)]));
}

function printKustomization(content: Json): string {
  return printYaml({ apiVersion: "kustomize.config.k8s.io/v1beta1", kind: "Kustomization", ...content });
}

function printOverlay(objects: readonly Manifest[], parameters: readonly Parameter[]): Contents {
  const patches = new Map<Manifest, Manifest>();
  const transformers: Record<string, Json[]> = {};
  const addTransformer = (key: string, entry: Json): void => {
    transformers[key] = [...(transformers[key] ?? []), entry];
  };
  for (const { place, object, value, fallback } of parameters) {
    writeAt(object, place.path, fallback);
    if (place.path.at(-1) === "image") {
      const [name, newTag] = String(value).split(":");
      addTransformer("images", { name, newTag });
    } else if (place.path.at(-1) === "replicas")
      addTransformer("replicas", { name: object.metadata.name, count: value });
    else {
      const patch = patches.get(object) ?? createStub(object);
      writeAt(patch, place.path, value);
      patches.set(object, patch);
    }
  }
  for (const patch of patches.values()) addTransformer("patches", { path: toFileName(patch) });
  return {
    ...printObjects("base", objects),
    "base/kustomization.yaml": printKustomization({ resources: objects.map(toFileName) }),
    ...printObjects(sourcePaths.overlay, [...patches.values()]),
    [`${sourcePaths.overlay}/kustomization.yaml`]: printKustomization({ resources: ["../../base"], ...transformers }),
  };
}

function toValueKey({ name }: Place): string {
  return name.replace(/\.(.)/, (_, letter: string) => letter.toUpperCase());
}

function printChart(
  folder: string,
  objects: readonly Manifest[],
  parameters: readonly Parameter[],
): Record<string, string> {
  const defaults: Json = { autoscaling: { enabled: false }, [switchKey]: false };
  for (const { place, object, value, fallback } of parameters) {
    defaults[toValueKey(place)] = fallback ?? (Array.isArray(value) ? [] : {});
    writeAt(object, place.path, `__${toValueKey(place)}__`);
  }
  const toTemplate = (text: string): string =>
    text.replace(/^( *)([\w.]+): __(\w+)__$/gm, (_, indent: string, key: string, name: string) =>
      listTemplateLines(key, name, defaults[name], indent.length)
        .map((line) => indent + line)
        .join("\n"),
    );
  const templates = Object.entries(printObjects(`${folder}/templates`, objects)).map(([file, text]) => [
    file,
    toTemplate(text.replace(/^ {2}labels:\n/m, `$&${switchedLabel}`)),
  ]);
  return {
    [`${folder}/Chart.yaml`]: printYaml({ apiVersion: "v2", name: "shop", version: "1.0.0" }),
    [`${folder}/values.yaml`]: printYaml(defaults),
    ...Object.fromEntries(templates),
  };
}

/** The usual ways in which a chart prints a value. */
function listTemplateLines(key: string, name: string, defaultValue: unknown, depth: number): readonly string[] {
  if (typeof defaultValue === "object")
    return [`{{- with .Values.${name} }}`, `${key}:`, `  {{- toYaml . | nindent ${depth + 2} }}`, "{{- end }}"];
  if (String(defaultValue).endsWith("\n")) return [`${key}: |`, `  {{- .Values.${name} | nindent ${depth + 2} }}`];
  const line = `${key}: {{ .Values.${name}${typeof defaultValue === "string" ? " | quote" : ""} }}`;
  return key === "replicas" ? ["{{- if not .Values.autoscaling.enabled }}", line, "{{- end }}"] : [line];
}
