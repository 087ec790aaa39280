/**
 * Builds the sanitized copy of a kustomization tree that kustomize runs on. Kustomizations are regenerated from their
 * parsed form and files are renamed, so that nothing can reference a path outside the copy.
 */
import path from "node:path";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isList, isMap, listAt, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { getOwnProperty } from "../../../../shared/schema/bundled.ts";
import { getFields, type LocatedValue, listItems, parseInlineDocuments } from "../locatedValues.ts";
import { RenderError } from "../model.ts";
import { isInlinePatch, parseGeneratorFileEntry } from "./kustomizationFields.ts";
import {
  isLayer,
  type KustomizeLayer,
  listDocuments,
  listKustomizeLayers,
  listTreePaths,
  type ReferencedFile,
} from "./layerModel.ts";
import type { SentinelOptions, Sentinels } from "./sentinels.ts";

const maxJsonPatchCopyOperations = 12;

/** What kustomize runs on: file contents by path, and the folder to build. */
export interface KustomizeFiles {
  readonly folder: string;
  readonly files: ReadonlyMap<string, string | Buffer>;
}

/** A sanitized copy of a kustomization tree. */
interface SanitizedKustomizeTree extends KustomizeFiles {
  /** Returns the original of a copied path, given relative to `folder`. */
  findOriginal(path: string): KustomizeLayer | ReferencedFile | undefined;
}

/**
 * Creates the sanitized copy. Files for which `isOmittedFromCopy` holds are omitted. If `tracing` is given, values are
 * replaced with sentinels that identify their source; with "origins", objects get origin annotations instead.
 */
export function createSanitizedTree(
  root: KustomizeLayer,
  isOmittedFromCopy: (documents: readonly LocatedValue[]) => boolean,
  tracing?: Sentinels | "origins",
): SanitizedKustomizeTree {
  const sentinels = tracing === "origins" ? undefined : tracing;
  const files = new Map<string, string | Buffer>();
  const originalsByPath = new Map<string, KustomizeLayer | ReferencedFile>();
  const numbers = new Map(listTreePaths(listKustomizeLayers(root)).map((original, index) => [original, index]));
  const getFolderName = ({ file }: KustomizeLayer): string => `layer${numbers.get(path.dirname(file))}`;
  let copyOperationCount = 0;

  /** Counts JSON patch `copy` operations, each of which can double an object's size. */
  function countCopyOperations(patches: readonly LocatedValue[]): void {
    copyOperationCount += patches.flatMap(listItems).filter(({ value }) => stringAt(value, "op") === "copy").length;
    if (copyOperationCount > maxJsonPatchCopyOperations)
      throw new RenderError("tooLarge", `its patches copy more than ${maxJsonPatchCopyOperations} times`, root.file);
  }

  function writeLayer(layer: KustomizeLayer): void {
    const copyPath = `${getFolderName(layer)}/kustomization.yaml`;
    if (files.has(copyPath)) return;
    // Write outer layers last, so that their sentinels get the higher numbers.
    for (const child of [...layer.resources, ...layer.components]) if (isLayer(child)) writeLayer(child);
    originalsByPath.set(copyPath, layer);
    files.set(copyPath, `${printJson(regenerateKustomization(layer))}\n`);
  }

  function regenerateKustomization(layer: KustomizeLayer): Value {
    const addFile = (file: ReferencedFile, kind: string, printTraced?: PrintTraced): string => {
      const name = `${kind}${numbers.get(file.file)}.yaml`;
      const copyPath = `${getFolderName(layer)}/${name}`;
      originalsByPath.set(copyPath, file);
      if (!files.has(copyPath)) files.set(copyPath, printTraced?.(file) ?? file.content);
      return `./${name}`;
    };
    const copyInput = (name: Value, kind: string, printTraced?: PrintTraced): Value => {
      const file = typeof name === "string" ? layer.inputs.get(name) : undefined;
      return file === undefined ? name : addFile(file, kind, printTraced);
    };
    const copyOtherFile: Copier = ({ value }) => copyInput(value, "other");
    const copyPatchFile: Copier = ({ value }) => {
      countCopyOperations((typeof value === "string" && layer.inputs.get(value)?.documents) || []);
      return copyInput(value, "patch", ({ documents }) => sentinels?.printWithSentinels(documents, "patches"));
    };
    const copyInlinePatch: Copier = (patch) => {
      const documents = parseInlineDocuments(patch);
      countCopyOperations(documents);
      return sentinels?.printWithSentinels(documents, "patches") ?? patch.value;
    };
    const traceValue: Copier = (field) => sentinels?.createValueSentinel(field) ?? field.value;
    const traceFields = copyMap({}, traceValue);
    const metadataCopiers = { labels: traceFields, annotations: traceFields };
    const copyPatchEntry = copyMap({ path: copyPatchFile, patch: copyInlinePatch });
    const copyImageEntry = copyMap({ newTag: traceValue, digest: traceValue, tagSuffix: traceValue });
    const copyReplicasEntry = copyMap({ count: traceValue });

    const copyLiteral: Copier = (entry) => {
      const [key = ""] = String(entry.value).split("=", 1);
      return sentinels === undefined ? entry.value : `${key}=${sentinels.createLiteralSentinel(entry)}`;
    };
    const copyFileSource: Copier = (entry) => {
      const { key, path } = parseGeneratorFileEntry(String(entry.value));
      return `${key}=${String(copyInput(path, "content", sentinels?.createFileContentSentinel))}`;
    };
    const copyEnvFile: Copier = ({ value }) => copyInput(value, "variables", sentinels?.printEnvFileWithSentinels);
    const copyGeneratorFields = copyMap({
      literals: copyList(copyLiteral),
      files: copyList(copyFileSource),
      envs: copyList(copyEnvFile),
      env: copyEnvFile,
      options: copyMap(metadataCopiers),
    });
    const copyGenerator: Copier = (entry) => {
      const generator = copyGeneratorFields(entry);
      if (sentinels === undefined || !isMap(generator)) return generator;
      return new Map(generator).set("literals", [
        ...listAt(generator, "literals"),
        `${sentinels.createSentinelKey(entry)}=`,
      ]);
    };
    const copyTransformer = copyMap({ ...metadataCopiers, imageTag: copyImageEntry, replica: copyReplicasEntry });
    /** Regenerate transformers too, so that kustomize sees only what we parsed. */
    const copyTransformerFile: Copier = ({ value }) => {
      const { file = "", documents = [] } = layer.inputs.get(String(value)) ?? {};
      const name = `transformer${numbers.get(file)}.yaml`;
      files.set(
        `${getFolderName(layer)}/${name}`,
        documents.map((document) => `${printJson(copyTransformer(document))}\n`).join("---\n"),
      );
      return `./${name}`;
    };
    const copiersByField: Readonly<Record<string, Copier>> = {
      crds: copyList(copyOtherFile),
      configurations: copyList(copyOtherFile),
      openapi: copyMap({ path: copyOtherFile }),
      patches: copyList(copyPatchEntry),
      patchesJson6902: copyList(copyPatchEntry),
      patchesStrategicMerge: copyList((entry) =>
        isInlinePatch(entry.value) ? copyInlinePatch(entry) : copyPatchFile(entry),
      ),
      replacements: copyList(copyMap({ path: copyOtherFile })),
      configMapGenerator: copyList(copyGenerator),
      secretGenerator: copyList(copyGenerator),
      generatorOptions: copyMap(metadataCopiers),
      images: copyList(copyImageEntry),
      imageTags: copyList(copyImageEntry),
      replicas: copyList(copyReplicasEntry),
      transformers: copyList(copyTransformerFile),
      labels: copyList(copyMap({ pairs: traceFields })),
      commonLabels: traceFields,
      commonAnnotations: traceFields,
    };

    const copyResource = (resource: KustomizeLayer | ReferencedFile): string =>
      isLayer(resource)
        ? `../${getFolderName(resource)}`
        : addFile(resource, "object", ({ documents }) => sentinels?.printWithSentinels(documents, "objects"));
    const resources = layer.resources.filter((resource) => isLayer(resource) || !isOmittedFromCopy(resource.documents));
    const kustomization = new Map<string, Value>([
      ["resources", (tracing === "origins" ? resources : joinConsecutiveFiles(resources)).map(copyResource)],
      ["components", layer.components.map(copyResource)],
    ]);
    for (const [name, field] of layer.fields)
      if (field.value !== null && !["resources", "bases", "components"].includes(name))
        kustomization.set(name, (getOwnProperty(copiersByField, name) ?? keepValue)(field));
    if (tracing === "origins" && layer === root) kustomization.set("buildMetadata", ["originAnnotations"]);
    return kustomization;
  }

  writeLayer(root);
  return {
    folder: getFolderName(root),
    files,
    findOriginal: (name) => originalsByPath.get(path.posix.join(getFolderName(root), name)),
  };
}

/** Concatenates consecutive files, since many small files are slow to write, read and delete. */
function joinConsecutiveFiles(resources: KustomizeLayer["resources"]): KustomizeLayer["resources"] {
  const groups: (KustomizeLayer | ReferencedFile | [ReferencedFile, ...ReferencedFile[]])[] = [];
  for (const resource of resources) {
    const lastGroup = groups.at(-1);
    if (isLayer(resource) || !canConcatenate(resource)) groups.push(resource);
    else if (Array.isArray(lastGroup)) lastGroup.push(resource);
    else groups.push([resource]);
  }
  return groups.map((group) => {
    if (!Array.isArray(group)) return group;
    const text = group.map((file) => file.text).join("---\n");
    return { ...group[0], text, content: Buffer.from(text), documents: group.flatMap((file) => file.documents) };
  });
}

/**
 * Whether concatenation preserves a file's meaning. It doesn't if a trailing newline would join a value or the bytes
 * differ from the decoded text. kustomize also treats a lone List, and content after `---` on the first line,
 * differently.
 */
function canConcatenate({ text, documents }: ReferencedFile): boolean {
  const areObjects = documents.every(({ value }) => stringAt(value, "kind")?.endsWith("List") === false);
  return documents.length > 0 && areObjects && text.endsWith("\n") && !/^--- |[\uFEFF\uFFFD]/.test(text);
}

/** Converts a part of a kustomization to its value in the sanitized copy. */
type Copier = (part: LocatedValue) => Value;
/** Prints a file with sentinels; undefined if the copy has none. */
type PrintTraced = (file: ReferencedFile) => string | undefined;

const keepValue: Copier = ({ value }) => value;

function copyList(copyItem: Copier): Copier {
  return (list) => listItems(list).map(copyItem);
}

function copyMap(copiers: Readonly<Record<string, Copier>>, copyOtherField = keepValue): Copier {
  return (map) =>
    isMap(map.value)
      ? new Map(
          [...getFields(map)].map(([name, field]) => [name, (getOwnProperty(copiers, name) ?? copyOtherField)(field)]),
        )
      : map.value;
}

/** Collects the fields and delimiters that sentinels must preserve because the tree matches on them. */
export function collectFieldsUsedInSelectors(
  layers: Iterable<KustomizeLayer>,
): Omit<SentinelOptions, "addsSentinelKeys"> {
  const preservedFields = new Set<string>();
  const delimiters = new Set<string>();
  const scanField = (value: Value | undefined, name = ""): void => {
    if (name === "labelSelector" && value !== "") preservedFields.add("labels");
    if (name === "annotationSelector" && value !== "") preservedFields.add("annotations");
    if (name === "delimiter" && typeof value === "string" && value !== "") delimiters.add(value);
    if (typeof value === "string")
      for (const [, key = ""] of value.matchAll(/\[([\w./-]+)=/g)) preservedFields.add(key);
    if (isMap(value) || isList(value)) for (const [key, child] of value.entries()) scanField(child, String(key));
  };
  for (const { fields, inputs } of layers) {
    for (const name of ["patches", "patchesJson6902", "replacements"]) scanField(fields.get(name)?.value);
    for (const { value } of listDocuments(inputs.values())) if (stringAt(value, "kind") === undefined) scanField(value);
  }
  return { preservedFields, delimiters: [...delimiters] };
}
