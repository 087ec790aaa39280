/**
 * Reads the objects in a unit's own files, without a build. This is the fallback for a build that is incomplete or
 * yields nothing. It applies only what decides an object's name, namespace or existence: namespaces, name prefixes and
 * suffixes, variables written in the files, and patches that delete an object. Other patches and replacements are not
 * applied.
 */
import path from "node:path";
import {
  asMap,
  listAt,
  mergeValues,
  stringAt,
  stringsAt,
  type Value,
  valueAt,
} from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import { isDocumentTooLarge } from "../../../shared/manifest/parseDocument.ts";
import type { ApplyUnit } from "../../desiredState/deployers/public.ts";
import {
  isWithin,
  listFolder,
  listFolderAndAncestors,
  manifestExtensions,
  readTextWithin,
} from "../../io/files/public.ts";
import type { UnitTree } from "../selection/unitTree.ts";
import { mayHaveWrittenObjects } from "./buildRecords.ts";
import { type ObjectVersion, readWrittenObjects, toVersion } from "./objectVersions.ts";

export interface WrittenObject extends ObjectVersion {
  /** The path in the object's own tree. */
  readonly file: string;
  /**
   * The object's name before a kustomization adds a prefix or suffix. A patch can target the object by this name too.
   */
  readonly writtenName: string;
  /** Set if it comes from a chart's template, so that its name may be an expression. */
  readonly isTemplate?: true;
}

/** Limits the work, since kustomizations can include the same folders many times over. */
const maxReads = 5_000;
const maxFolders = 5_000;
const maxObjects = 20_000;

/**
 * Lists the objects written in a unit's files. A chart's templates, and the manifests in a folder without a
 * kustomization, are read only if `isUnbuilt` is set. Otherwise the build either has their objects already or has left
 * them out on purpose.
 */
export async function listWrittenObjects(
  tree: UnitTree,
  unit: ApplyUnit,
  isUnbuilt: boolean,
): Promise<readonly WrittenObject[]> {
  const [root] = tree.files.getWorkspaceScope().repositoryRoots;
  let remainingReads = maxReads;
  let remainingObjects = maxObjects;

  async function readText(file: string): Promise<string | undefined> {
    if (root === undefined || !isWithin(file, root) || remainingReads-- <= 0) return undefined;
    if (tree.inputTexts.has(file)) return tree.inputTexts.get(file);
    const read = await readTextWithin(file, root);
    return read.kind === "text" ? read.text : undefined;
  }

  /** Lists a folder's YAML and JSON files, unsaved ones included, whether or not the command names them. */
  async function listFiles(folder: string, isRecursive: boolean): Promise<readonly string[]> {
    const isListed = (file: string): boolean => (isRecursive ? isWithin(file, folder) : path.dirname(file) === folder);
    const files = new Set([...tree.inputTexts.keys()].filter(isListed));
    const folders = root !== undefined && isWithin(folder, root) ? [folder] : [];
    for (const parent of folders)
      for (const entry of await listFolder(parent).catch(() => [])) {
        const file = path.join(parent, entry.name);
        if (!entry.isDirectory() && manifestExtensions.includes(path.extname(file))) files.add(file);
        if (entry.isDirectory() && isRecursive && entry.name !== ".git" && folders.length < maxFolders)
          folders.push(file);
      }
    return [...files].sort();
  }

  function readObjects(text: string, file: string): readonly WrittenObject[] {
    const objects = remainingObjects > 0 ? readWrittenObjects(text, file) : [];
    remainingObjects -= objects.length;
    return objects.map((object) => ({ ...object, file, writtenName: object.key.name }));
  }

  async function readKustomization(folder: string): Promise<Value | undefined> {
    for (const name of kustomizationNames) {
      const text = await readText(path.join(folder, name));
      if (text !== undefined) return parseDocuments(text)[0] ?? null;
    }
    return undefined;
  }

  /**
   * Reads the objects of one kustomization. If it is a component, `inherited` holds the objects of the kustomization
   * that uses it. `ancestors` lists the including folders, to stop at a cycle.
   */
  async function readLayer(
    folder: string,
    layer: Value,
    inherited: readonly WrittenObject[],
    ancestors: readonly string[],
  ): Promise<readonly WrittenObject[]> {
    const resolve = (field: string): readonly string[] =>
      stringsAt(layer, field).flatMap((entry) => (entry.includes(":") ? [] : path.join(folder, entry)));
    async function readFolder(target: string, given: readonly WrittenObject[]): Promise<readonly WrittenObject[]> {
      const kustomization = ancestors.includes(target) ? undefined : await readKustomization(target);
      return kustomization === undefined ? given : readLayer(target, kustomization, given, [...ancestors, target]);
    }
    let objects = inherited;
    for (const target of [...resolve("resources"), ...resolve("bases")]) {
      const text = await readText(target);
      objects = objects.concat(text === undefined ? await readFolder(target, []) : readObjects(text, target));
    }
    for (const target of resolve("components")) objects = await readFolder(target, objects);
    const deletions = await listDeletions(folder, layer);
    return objects
      .filter((object) => !deletions.some((target) => isTarget(object, target)))
      .map((object) => rename(object, layer));
  }

  /** Lists the targets of a layer's `$patch: delete`. */
  async function listDeletions(folder: string, layer: Value): Promise<readonly Value[]> {
    const targets: Value[] = [];
    for (const entry of [...listAt(layer, "patches"), ...listAt(layer, "patchesStrategicMerge")]) {
      const source = typeof entry === "string" ? entry : (stringAt(entry, "patch") ?? stringAt(entry, "path") ?? "");
      const text = source.includes("$patch") ? source : await readText(path.join(folder, source));
      for (const patch of text?.includes("$patch") ? parseDocuments(text) : [])
        if (stringAt(patch, "$patch") === "delete")
          targets.push(
            valueAt(entry, "target") ??
              new Map(asMap(valueAt(patch, "metadata"))).set("kind", valueAt(patch, "kind") ?? null),
          );
    }
    return targets;
  }

  /**
   * Reads a folder without a kustomization. In the `nested` mode, as in Flux, a subfolder's kustomization is followed.
   */
  async function scanFolder(folder: string, readMode: string): Promise<readonly WrittenObject[]> {
    const files = await listFiles(folder, readMode === "tree" || readMode === "nested");
    const builtFolders = new Set(
      readMode === "nested"
        ? files.flatMap((file) => (kustomizationNames.includes(path.basename(file)) ? path.dirname(file) : []))
        : [],
    );
    const entries = new Set(
      files.flatMap((file) => {
        const builtFolder = listFolderAndAncestors(path.dirname(file)).findLast((ancestor) =>
          builtFolders.has(ancestor),
        );
        return builtFolder ?? (isUnbuilt && mayHaveWrittenObjects(tree, file) ? file : []);
      }),
    );
    return readLayer(
      folder,
      new Map([["resources", [...entries].map((entry) => path.relative(folder, entry))]]),
      [],
      [folder],
    );
  }

  async function readTemplates(chart: string): Promise<readonly WrittenObject[]> {
    const objects: WrittenObject[] = [];
    for (const file of await listFiles(path.join(chart, "templates"), true)) {
      const text = await readText(file);
      if (text !== undefined) objects.push(...readObjects(withoutActions(text), file));
    }
    return objects.map((object) => ({ ...object, isTemplate: true }));
  }

  const { source, declaration, deployer } = unit;
  const ownSources = source.kind === "chart" ? [{ folder: source.release.chart, readMode: "chart" }] : [];
  const spec = valueAt(deployer?.value, "spec");
  const objects: (readonly WrittenObject[])[] = [];
  for (const { folder, readMode } of declaration?.sources ?? ownSources) {
    if (folder === undefined) continue;
    if (readMode === "chart") {
      if (isUnbuilt) objects.push(await readTemplates(folder));
      continue;
    }
    const kustomization = await readKustomization(folder);
    const own = await (kustomization === undefined
      ? scanFolder(folder, readMode)
      : readLayer(folder, kustomization, [], [folder]));
    const edited = await readLayer(folder, readDeployerLayer(spec), own, [folder]);
    objects.push(edited.map((object) => substituteVariables(object, valueAt(spec, "postBuild", "substitute"))));
  }
  return objects.flat();
}

function parseDocuments(text: string): readonly Value[] {
  return isDocumentTooLarge(text) ? [] : readDocumentsAsKubectl(text).documents;
}

/**
 * Reads a Flux or Argo CD spec as a kustomization. The field names are the same, except for Flux's `targetNamespace`.
 */
function readDeployerLayer(spec: Value | undefined): Value {
  const layer = new Map(asMap(valueAt(spec, "source", "kustomize") ?? spec));
  return layer.set("namespace", stringAt(layer, "targetNamespace") ?? stringAt(layer, "namespace") ?? null);
}

/**
 * A target that selects by labels or by a pattern is taken to select nothing, so its objects still count as deployed.
 */
function isTarget({ key, writtenName }: WrittenObject, target: Value): boolean {
  if (["labelSelector", "annotationSelector"].some((field) => valueAt(target, field) !== undefined)) return false;
  const name = stringAt(target, "name") ?? key.name;
  return (stringAt(target, "kind") ?? key.kind) === key.kind && (name === key.name || name === writtenName);
}

function rename(object: WrittenObject, layer: Value): WrittenObject {
  const { kind, name } = object.key;
  const namespace = stringAt(layer, "namespace") || undefined;
  if (kind === "CustomResourceDefinition") return object;
  if (kind === "Namespace") return withIdentity(object, namespace ?? name, undefined);
  return withIdentity(
    object,
    `${stringAt(layer, "namePrefix") ?? ""}${name}${stringAt(layer, "nameSuffix") ?? ""}`,
    namespace,
  );
}

function substituteVariables(object: WrittenObject, variables: Value | undefined): WrittenObject {
  const substitute = (text: string): string =>
    text.replace(
      /\$\{(\w{1,100})(?::[-=][^${}]{0,100})?\}/g,
      (written, name: string) => stringAt(variables, name) ?? written,
    );
  const { name, namespace } = object.key;
  return withIdentity(object, substitute(name), namespace && substitute(namespace));
}

/** An undefined `namespace` leaves the object's own. */
function withIdentity(object: WrittenObject, name: string, namespace: string | undefined): WrittenObject {
  if (name === object.key.name && (namespace === undefined || namespace === object.key.namespace)) return object;
  const metadata = new Map<string, Value>([["name", name]]);
  if (namespace !== undefined) metadata.set("namespace", namespace);
  const { key, value } = toVersion(mergeValues(object.value, new Map([["metadata", metadata]])), object.file);
  return { ...object, key, value };
}

/**
 * Turns a template into parsable YAML. A line that starts with an action is dropped, and any other action becomes a
 * placeholder: `{{ .Release.Name }}` becomes `(Release.Name)`.
 */
function withoutActions(template: string): string {
  const toWord = (action: string): string => `(${action.match(/[A-Za-z]\w*/g)?.join(".") ?? ""})`;
  const lines = template.split("\n").filter((line) => !line.trimStart().startsWith("{{"));
  return lines.map((line) => line.replace(/\{\{[^{}]{0,300}\}\}/g, toWord)).join("\n");
}
