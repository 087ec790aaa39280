/**
 * The fields of a kustomization: which are understood, and which files they name. Invariant: an unknown key refuses
 * the whole build, because kustomize may read a path or a command from it.
 */
import path from "node:path";
import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { getFields, type LocatedValue, listItems } from "../locatedValues.ts";
import type { Refusal } from "../model.ts";
import { refuse } from "./inputFiles.ts";

/** A path that a kustomization references. */
export interface PathReference {
  /** The path as written in the kustomization. */
  readonly path: string;
  /** `yaml`: a patch or the like. `raw`: what a generator reads. */
  readonly role: "resource" | "component" | "yaml" | "raw";
  readonly part: LocatedValue;
}

/** Whether kustomize would fetch this path. It also recognizes repositories by host name. */
export function isRemote(name: string): boolean {
  return /^(?:[a-z][a-z0-9+.-]*:|[\w.-]+@|(?:www\.)?github\.com[/:])/i.test(name) || /[?]ref=/.test(name);
}

/** Keys that would run programs or fetch content, with the refusal for each. */
const refusedKeys: ReadonlyMap<string, readonly [Refusal["code"], string]> = new Map([
  ["generators", ["plugin", "generators are plugins, which are never run"]],
  ["validators", ["plugin", "validators are plugins, which are never run"]],
  ["helmChartInflationGenerator", ["helm", "its Helm charts are not rendered. Check what kustomize build --enable-helm prints"]],
]);

/** Whether a transformer is built in and references no file. An annotation could turn it into a plugin. */
export function isHarmlessTransformer(value: Value): boolean {
  const metadata = valueAt(value, "metadata");
  return (
    stringAt(value, "apiVersion") === "builtin" &&
    /^(?:Label|Annotations|Namespace|Prefix|Suffix|PrefixSuffix|ImageTag|ReplicaCount)Transformer$/.test(stringAt(value, "kind") ?? "") &&
    hasOnly(value, transformerKeys) &&
    hasOnly(metadata, ["name", "namespace"])
  );
}

function hasOnly(value: Value | undefined, keys: readonly string[]): boolean {
  return isMap(value) && [...value.keys()].every((key) => keys.includes(key));
}

const transformerKeys: readonly string[] = [
  ...["apiVersion", "kind", "metadata", "fieldSpecs", "labels", "annotations", "prefix", "suffix", "imageTag", "replica"],
  ...["unsetOnly", "setRoleBindingSubjects"],
];
const generatorKeys: readonly string[] = ["name", "namespace", "behavior", "type", "literals", "files", "envs", "env", "options"];
const chartKeys: readonly string[] = [
  ...["name", "version", "repo", "releaseName", "nameTemplate", "namespace", "includeCRDs", "skipHooks", "skipTests", "debug", "devel"],
  ...["valuesFile", "additionalValuesFiles", "valuesInline", "valuesMerge", "apiVersions", "kubeVersion"],
];
const patchKeys: readonly string[] = ["path", "patch", "target", "options"];

/**
 * The allowlist of kustomization keys, with the sub-keys of entries that reference files. kustomize matches keys
 * case-insensitively (`Path` is a path too), so any key not spelled exactly as here refuses the build.
 */
const knownKeys: ReadonlyMap<string, readonly string[] | undefined> = new Map([
  ...["apiVersion", "kind", "metadata", "namespace", "namePrefix", "nameSuffix", "sortOptions", "buildMetadata"].map(plain),
  ...["resources", "bases", "components", "crds", "configurations", "patchesStrategicMerge", "transformers"].map(plain),
  ...["commonLabels", "commonAnnotations", "labels", "images", "imageTags", "replicas", "vars", "generatorOptions"].map(plain),
  ["helmGlobals", ["chartHome", "configHome"]],
  ["helmCharts", chartKeys],
  ["openapi", ["path", "version"]],
  ["patches", patchKeys],
  ["patchesJson6902", patchKeys],
  ["replacements", ["path", "source", "targets", "sourceValue"]],
  ["configMapGenerator", generatorKeys],
  ["secretGenerator", generatorKeys],
]);

function plain(name: string): [string, undefined] {
  return [name, undefined];
}

export function refuseUnknown(fields: ReadonlyMap<string, LocatedValue>): void {
  for (const [name, part] of fields) {
    const refused = refusedKeys.get(name);
    if (refused !== undefined && !isEmpty(part.value)) refuse(...refused, part);
    if (!knownKeys.has(name) && refused === undefined) refuse("broken", `"${name}" is not a key of a kustomization`, part);
    // The other buildMetadata options would record paths of our temporary copy.
    if (name === "buildMetadata" && isList(part.value) && part.value.some((one) => one !== "managedByLabel"))
      refuse("broken", "its buildMetadata would write into each object where it comes from", part);
    const keys = knownKeys.get(name);
    if (keys === undefined) continue;
    for (const entry of isMap(part.value) ? [part] : listItems(part)) {
      for (const [key, at] of getFields(entry)) if (!keys.includes(key)) refuse("broken", `"${key}" is not a key of ${name}`, at);
    }
  }
}

function isEmpty(value: Value): boolean {
  return value === null || (isList(value) && value.length === 0);
}

export function listReferences(fields: ReadonlyMap<string, LocatedValue>): readonly PathReference[] {
  const entries = (...names: readonly string[]): readonly LocatedValue[] =>
    names.flatMap((name) => {
      const part = fields.get(name);
      return part === undefined ? [] : listItems(part);
    });
  const named = (
    role: PathReference["role"],
    parts: readonly (LocatedValue | undefined)[],
    pathIn = (text: string): string => text,
  ): readonly PathReference[] =>
    parts.flatMap((part) => (typeof part?.value === "string" && part.value !== "" ? { path: pathIn(part.value), role, part } : []));
  const below = (name: string, parts: readonly LocatedValue[]): readonly (LocatedValue | undefined)[] =>
    parts.map((part) => getFields(part).get(name));
  const generators = entries("configMapGenerator", "secretGenerator");
  const lists = (name: string): readonly LocatedValue[] =>
    below(name, generators).flatMap((part) => (part === undefined ? [] : listItems(part)));
  const openapi = fields.get("openapi");
  return [
    ...named("resource", entries("resources", "bases")),
    ...named("component", entries("components")),
    // Raw inputs come first, so that a file that is also a patch is read as a patch.
    ...named("raw", openapi === undefined ? [] : [getFields(openapi).get("path")]),
    ...named("raw", [...lists("envs"), ...below("env", generators)]),
    ...named("raw", lists("files"), (text) => parseFileSource(text).path),
    ...named("yaml", entries("crds", "configurations", "transformers")),
    ...named(
      "yaml",
      entries("patchesStrategicMerge").filter(({ value }) => !isInline(value)),
    ),
    ...named("yaml", below("path", entries("patches", "patchesJson6902", "replacements"))),
  ];
}

/** Whether an entry is an inline patch rather than a path. */
export function isInline(value: Value): boolean {
  return typeof value === "string" && /[\n{]/.test(value);
}

/** An entry of a generator's `files`: the path, and the key that its content gets. */
export function parseFileSource(text: string): { readonly key: string; readonly path: string } {
  const at = text.indexOf("=");
  return at < 0 ? { key: path.posix.basename(text), path: text } : { key: text.slice(0, at), path: text.slice(at + 1) };
}
