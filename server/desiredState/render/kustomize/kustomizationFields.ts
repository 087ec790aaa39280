/**
 * The fields of a kustomization: which are understood, and which files they name. Invariant: an unknown key refuses
 * the whole build, because kustomize may read a path or a command from it.
 */
import path from "node:path";
import { isBlank, isList, isMap, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { getFields, type LocatedValue, listItems, locateValueOnly } from "../locatedValues.ts";
import { RenderError, type RenderProblem } from "../model.ts";
import { throwRenderError, withDoubt } from "../refusals.ts";
import { throwInputError } from "./inputFiles.ts";
import { listEntries } from "./layerModel.ts";

/** A path that a kustomization references. */
export interface PathReference {
  /** The path as written in the kustomization. */
  readonly path: string;
  /**
   * What the path is used as. `yaml`: a patch or other YAML input. `raw`: a file that is not parsed, such as a
   * generator's input.
   */
  readonly role: "resource" | "component" | "yaml" | "raw";
  readonly entry: LocatedValue;
}

/** Whether kustomize would fetch this path. It also recognizes repositories by host name. */
export function isRemoteReference(name: string): boolean {
  return /^(?:[a-z][a-z0-9+.-]*:|[\w.-]+@|(?:www\.)?github\.com[/:])/i.test(name) || /[?]ref=/.test(name);
}

/** Keys that would run programs or fetch content, with the refusal for each. */
const unsupportedKeyErrors: ReadonlyMap<string, readonly [RenderProblem["code"], string]> = new Map([
  ["validators", ["plugin", "validators are plugins, which are never run"]],
  [
    "helmChartInflationGenerator",
    ["helm", "its Helm charts are not rendered. Check what kustomize build --enable-helm prints"],
  ],
]);

/** Whether a transformer is built in and references no file. An annotation could turn it into a plugin. */
export function isSafeBuiltinTransformer(value: Value): boolean {
  const metadata = valueAt(value, "metadata");
  return (
    stringAt(value, "apiVersion") === "builtin" &&
    /^(?:Label|Annotations|Namespace|Prefix|Suffix|PrefixSuffix|ImageTag|ReplicaCount)Transformer$/.test(
      stringAt(value, "kind") ?? "",
    ) &&
    hasOnlyKeys(value, transformerKeys) &&
    hasOnlyKeys(metadata, ["name", "namespace"])
  );
}

function hasOnlyKeys(value: Value | undefined, keys: readonly string[]): boolean {
  return isMap(value) && [...value.keys()].every((key) => keys.includes(key));
}

const transformerKeys: readonly string[] = [
  ...[
    "apiVersion",
    "kind",
    "metadata",
    "fieldSpecs",
    "labels",
    "annotations",
    "prefix",
    "suffix",
    "imageTag",
    "replica",
  ],
  ...["unsetOnly", "setRoleBindingSubjects"],
];
const generatorKeys: readonly string[] = [
  "name",
  "namespace",
  "behavior",
  "type",
  "literals",
  "files",
  "envs",
  "env",
  "options",
];
const chartKeys: readonly string[] = [
  ...[
    "name",
    "version",
    "repo",
    "releaseName",
    "nameTemplate",
    "namespace",
    "includeCRDs",
    "skipHooks",
    "skipTests",
    "debug",
    "devel",
  ],
  ...["valuesFile", "additionalValuesFiles", "valuesInline", "valuesMerge", "apiVersions", "kubeVersion"],
];
const patchKeys: readonly string[] = ["path", "patch", "target", "options"];

/** The fields that hold lists. */
export const listFieldNames: readonly string[] = [
  ...[
    "resources",
    "bases",
    "components",
    "crds",
    "configurations",
    "transformers",
    "generators",
    "validators",
    "buildMetadata",
  ],
  ...["patches", "patchesStrategicMerge", "patchesJson6902", "replacements", "configMapGenerator", "secretGenerator"],
  ...["labels", "images", "imageTags", "replicas", "vars", "helmCharts"],
];

/**
 * The top-level keys that a kustomization may have. kustomize matches keys case-insensitively (it reads `Path` as
 * `path`), so the build is refused if a key is not spelled exactly as here.
 */
const allowedKeys: ReadonlySet<string> = new Set([
  ...listFieldNames,
  ...["apiVersion", "kind", "metadata", "namespace", "namePrefix", "nameSuffix", "sortOptions"],
  ...["commonLabels", "commonAnnotations", "generatorOptions", "helmGlobals", "openapi"],
]);

/**
 * The allowed keys within the entries that reference files. As with `allowedKeys`, any other spelling refuses the
 * build.
 */
const allowedSubKeysByKey: ReadonlyMap<string, readonly string[]> = new Map([
  ["helmGlobals", ["chartHome", "configHome"]],
  ["helmCharts", chartKeys],
  ["openapi", ["path", "version"]],
  ["patches", patchKeys],
  ["patchesJson6902", patchKeys],
  ["replacements", ["path", "source", "targets", "sourceValue"]],
  ["configMapGenerator", generatorKeys],
  ["secretGenerator", generatorKeys],
]);

export const rewrittenFileDoubt = "a mistake that Flux overlooks in this file";

/** `isRewritten` says that the deployer drops unknown keys before kustomize sees them. */
export function assertOnlySupportedKeys(
  fields: ReadonlyMap<string, LocatedValue>,
  isRoot: boolean,
  isRewritten: boolean,
): void {
  function refuseKey(key: string, owner: string, allowed: Iterable<string>, field: LocatedValue): never {
    const spelling = [...allowed].find((name) => name.toLowerCase() === key.toLowerCase());
    if (spelling !== undefined)
      throwInputError("broken", `"${key}" is checked only if it is spelled "${spelling}"`, field);
    const { refusal } = new RenderError("broken", `"${key}" is not a key of ${owner}`, locateValueOnly(field), {
      failure: {},
    });
    return throwRenderError(withDoubt(refusal, isRewritten ? rewrittenFileDoubt : undefined));
  }
  for (const [name, field] of fields) {
    const refusal = unsupportedKeyErrors.get(name);
    if (refusal !== undefined && !isBlank(field.value)) throwInputError(...refusal, field);
    if (!allowedKeys.has(name) && refusal === undefined)
      refuseKey(name, "a kustomization", [...allowedKeys, ...unsupportedKeyErrors.keys()], field);
    // The other buildMetadata options would record paths of our temporary copy. kustomize reads them only at the root
    // of a build.
    if (
      isRoot &&
      name === "buildMetadata" &&
      isList(field.value) &&
      field.value.some((option) => option !== "managedByLabel")
    )
      throwInputError("broken", "its buildMetadata would write into each object where it comes from", field);
    const allowedSubKeys = allowedSubKeysByKey.get(name);
    if (allowedSubKeys === undefined) continue;
    for (const entry of isMap(field.value) ? [field] : listItems(field)) {
      for (const [key, subField] of getFields(entry))
        if (!allowedSubKeys.includes(key)) refuseKey(key, name, allowedSubKeys, subField);
    }
  }
}

/**
 * Throws if a list field is not a list, or if an entry that must be a path is not one. kustomize would reject these
 * mistakes too, but it runs on a copy in which the lists are regenerated, and so never sees them.
 */
export function refuseMalformedLists(fields: ReadonlyMap<string, LocatedValue>): void {
  const refuseNonLists = (mapFields: ReadonlyMap<string, LocatedValue>, names: readonly string[]): void => {
    for (const [name, field] of mapFields)
      if (names.includes(name) && field.value !== null && !isList(field.value))
        throwInputError("broken", `${name} must be a list`, field, {});
  };
  refuseNonLists(fields, listFieldNames);
  for (const [name, field] of fields) {
    for (const entry of listItems(field)) {
      if (name === "configMapGenerator" || name === "secretGenerator")
        refuseNonLists(getFields(entry), ["literals", "files", "envs"]);
      const isPathList = name === "resources" || name === "bases" || name === "components";
      if (isPathList && (typeof entry.value !== "string" || entry.value === ""))
        throwInputError("broken", `each entry of ${name} must be a path`, entry, {});
    }
  }
}

/**
 * Whether kustomize rejects a kustomization as empty. One that has an empty list, such as `resources: []`, is accepted.
 */
export function hasNoContent(fields: ReadonlyMap<string, LocatedValue>): boolean {
  return [...fields].every(
    ([name, { value }]) =>
      name === "apiVersion" ||
      name === "kind" ||
      value === null ||
      value === "" ||
      (name === "bases" && isBlank(value)),
  );
}

export function listPathReferences(fields: ReadonlyMap<string, LocatedValue>): readonly PathReference[] {
  const toReferences = (
    role: PathReference["role"],
    entries: readonly (LocatedValue | undefined)[],
    extractPath = (text: string): string => text,
  ): readonly PathReference[] =>
    entries.flatMap((entry) =>
      typeof entry?.value === "string" && entry.value !== "" ? { path: extractPath(entry.value), role, entry } : [],
    );
  const pickField = (
    name: string,
    entries: readonly (LocatedValue | undefined)[],
  ): readonly (LocatedValue | undefined)[] => entries.map((entry) => getFields(entry).get(name));
  const generators = listEntries(fields, "configMapGenerator", "secretGenerator");
  const mergePatchPaths = listEntries(fields, "patchesStrategicMerge").filter(({ value }) => !isInlinePatch(value));
  return [
    ...toReferences("resource", listEntries(fields, "resources", "bases")),
    ...toReferences("component", listEntries(fields, "components")),
    // List raw inputs before patches, so that a file that is used in both roles ends up being read as a patch.
    ...toReferences("raw", pickField("path", [fields.get("openapi")])),
    ...toReferences("raw", [...pickField("envs", generators).flatMap(listItems), ...pickField("env", generators)]),
    ...toReferences(
      "raw",
      pickField("files", generators).flatMap(listItems),
      (text) => parseGeneratorFileEntry(text).path,
    ),
    ...toReferences("yaml", [...listEntries(fields, "crds", "configurations", "transformers"), ...mergePatchPaths]),
    ...toReferences("yaml", pickField("path", listEntries(fields, "patches", "patchesJson6902", "replacements"))),
  ];
}

/** Whether an entry is an inline patch rather than a path. */
export function isInlinePatch(value: Value): boolean {
  return typeof value === "string" && /[\n{]/.test(value);
}

/** Parses an entry of a generator's `files` into the path and the data key under which its content is stored. */
export function parseGeneratorFileEntry(text: string): { readonly key: string; readonly path: string } {
  const equalsIndex = text.indexOf("=");
  return equalsIndex < 0
    ? { key: path.posix.basename(text), path: text }
    : { key: text.slice(0, equalsIndex), path: text.slice(equalsIndex + 1) };
}
