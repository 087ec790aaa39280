/**
 * Builds the sanitized copy of a kustomization tree that kustomize runs on. Kustomizations are regenerated from their parsed form
 * and files are renamed, so that nothing can reference a path outside the copy.
 */
import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { extractEmbeddedText, getFields, type LocatedValue, listItems, parseLocatedDocuments } from "../locatedValues.ts";
import { RenderError } from "../model.ts";
import { isInlinePatch, parseGeneratorFileEntry } from "./kustomizationFields.ts";
import { isLayer, type KustomizeLayer, listKustomizeLayers, listTreePaths, type ReferencedFile } from "./layerModel.ts";
import type { Sentinels } from "./sentinels.ts";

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
 * Creates the sanitized copy. Files for which `isOmittedFromCopy` holds are omitted. If `sentinels` is given, values are replaced with sentinels
 * that identify their source; with "origins", objects get origin annotations instead.
 */
export function createSanitizedTree(
  root: KustomizeLayer,
  isOmittedFromCopy: (documents: readonly LocatedValue[]) => boolean,
  sentinels?: Sentinels | "origins",
): SanitizedKustomizeTree {
  return buildSanitizedTree(root, isOmittedFromCopy, sentinels === "origins" ? undefined : sentinels, sentinels === "origins");
}

function buildSanitizedTree(
  root: KustomizeLayer,
  isOmittedFromCopy: (documents: readonly LocatedValue[]) => boolean,
  sentinels: Sentinels | undefined,
  addsOriginAnnotations: boolean,
): SanitizedKustomizeTree {
  const files = new Map<string, string | Buffer>();
  const originalsByPath = new Map<string, KustomizeLayer | ReferencedFile>();
  const writtenLayers = new Set<KustomizeLayer>();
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
    if (writtenLayers.has(layer)) return;
    writtenLayers.add(layer);
    // Write outer layers last, so that their sentinels get the higher numbers.
    for (const child of [...layer.resources, ...layer.components]) if (isLayer(child)) writeLayer(child);
    const copyPath = `${getFolderName(layer)}/kustomization.yaml`;
    originalsByPath.set(copyPath, layer);
    files.set(copyPath, `${printJson(regenerateKustomization(layer))}\n`);
  }

  function regenerateKustomization(layer: KustomizeLayer): Value {
    const addFile = (file: ReferencedFile, kind: string, addSentinels: ((sentinels: Sentinels) => string) | undefined): string => {
      const name = `${kind}${numbers.get(file.file)}.yaml`;
      const copyPath = `${getFolderName(layer)}/${name}`;
      originalsByPath.set(copyPath, file);
      if (!files.has(copyPath))
        files.set(copyPath, sentinels === undefined || addSentinels === undefined ? file.content : addSentinels(sentinels));
      return `./${name}`;
    };
    const copyInput = (name: Value, kind: string, addSentinels?: (sentinels: Sentinels, file: ReferencedFile) => string): Value => {
      const file = typeof name === "string" ? layer.inputs.get(name) : undefined;
      return file === undefined ? name : addFile(file, kind, addSentinels && ((activeSentinels) => addSentinels(activeSentinels, file)));
    };
    const copyPatchFile = (name: Value): Value => {
      countCopyOperations((typeof name === "string" && layer.inputs.get(name)?.documents) || []);
      return copyInput(name, "patch", (activeSentinels, { documents }) => activeSentinels.printWithSentinels(documents, "patches"));
    };
    const copyInlinePatch = (inlinePatch: LocatedValue): Value => {
      const { text, location } = extractEmbeddedText(inlinePatch);
      const documents = parseLocatedDocuments(text, location);
      countCopyOperations(documents);
      return sentinels === undefined ? inlinePatch.value : sentinels.printWithSentinels(documents, "patches");
    };
    const addSentinelToValue = (field: LocatedValue): Value => sentinels?.createValueSentinel(field) ?? field.value;
    const addSentinelsToFields = (locatedMap: LocatedValue): Value => mapFieldValues(locatedMap, addSentinelToValue);
    const copyPatchEntry = (entry: LocatedValue): Value =>
      mapFieldValues(entry, (field, name) =>
        name === "path" ? copyPatchFile(field.value) : name === "patch" ? copyInlinePatch(field) : field.value,
      );
    const copyGeneratorOptions = (generatorOptions: LocatedValue): Value =>
      mapFieldValues(generatorOptions, (field, name) =>
        name === "labels" || name === "annotations" ? addSentinelsToFields(field) : field.value,
      );

    const copyLiteral = (entry: LocatedValue): Value => {
      const [key = ""] = String(entry.value).split("=", 1);
      return sentinels === undefined ? entry.value : `${key}=${sentinels.createLiteralSentinel(entry)}`;
    };
    const copyFileSource = (entry: LocatedValue): Value => {
      const { key, path } = parseGeneratorFileEntry(String(entry.value));
      return `${key}=${String(copyInput(path, "content", (activeSentinels, file) => activeSentinels.createFileContentSentinel(file)))}`;
    };
    const copyEnvFile = (entry: LocatedValue): Value =>
      copyInput(entry.value, "variables", (activeSentinels, file) => activeSentinels.printEnvFileWithSentinels(file));
    const copyGenerator = (entry: LocatedValue): Value => {
      const copiedGenerator = mapFieldValues(entry, (field, name) => {
        if (name === "literals") return listItems(field).map(copyLiteral);
        if (name === "files") return listItems(field).map(copyFileSource);
        if (name === "envs") return listItems(field).map(copyEnvFile);
        if (name === "env") return copyEnvFile(field);
        return name === "options" ? copyGeneratorOptions(field) : field.value;
      });
      if (sentinels === undefined || !isMap(copiedGenerator)) return copiedGenerator;
      const literals = copiedGenerator.get("literals");
      return new Map([
        ...copiedGenerator,
        ["literals", [...(Array.isArray(literals) ? (literals as Value[]) : []), `${sentinels.createSentinelKey(entry)}=`]],
      ]);
    };
    const copyImageEntry = (entry: LocatedValue): Value =>
      mapFieldValues(entry, (field, name) =>
        name === "newTag" || name === "digest" || name === "tagSuffix" ? addSentinelToValue(field) : field.value,
      );
    const copyReplicasEntry = (entry: LocatedValue): Value =>
      mapFieldValues(entry, (field, name) => (name === "count" ? addSentinelToValue(field) : field.value));
    const copyTransformerField = (field: LocatedValue, name: string): Value => {
      if (name === "labels" || name === "annotations") return addSentinelsToFields(field);
      return name === "imageTag" ? copyImageEntry(field) : name === "replica" ? copyReplicasEntry(field) : field.value;
    };
    /** Regenerate transformers too, so that kustomize sees only what we parsed. */
    const copyTransformer = ({ value }: LocatedValue): Value => {
      const { file = "", documents = [] } = layer.inputs.get(String(value)) ?? {};
      const name = `transformer${numbers.get(file)}.yaml`;
      files.set(
        `${getFolderName(layer)}/${name}`,
        documents.map((document) => `${printJson(mapFieldValues(document, copyTransformerField))}\n`).join("---\n"),
      );
      return `./${name}`;
    };

    const copyResource = (resource: KustomizeLayer | ReferencedFile): string =>
      isLayer(resource)
        ? `../${getFolderName(resource)}`
        : addFile(resource, "object", (activeSentinels) => activeSentinels.printWithSentinels(resource.documents, "objects"));
    const resources = layer.resources.filter((resource) => isLayer(resource) || !isOmittedFromCopy(resource.documents));
    const kustomization = new Map<string, Value>([
      ["resources", (addsOriginAnnotations ? resources : joinConsecutiveFiles(resources)).map(copyResource)],
      ["components", layer.components.map((component) => `../${getFolderName(component)}`)],
    ]);
    for (const [name, field] of layer.fields) {
      const mapEntries = (copyEntry: (entry: LocatedValue) => Value): Value => listItems(field).map(copyEntry);
      if (field.value === null) continue;
      switch (name) {
        case "resources":
        case "bases":
        case "components":
          break;
        case "crds":
        case "configurations":
          kustomization.set(
            name,
            mapEntries(({ value }) => copyInput(value, "other")),
          );
          break;
        case "openapi":
          kustomization.set(
            name,
            mapFieldValues(field, ({ value }, key) => (key === "path" ? copyInput(value, "other") : value)),
          );
          break;
        case "patches":
        case "patchesJson6902":
          kustomization.set(name, mapEntries(copyPatchEntry));
          break;
        case "patchesStrategicMerge":
          kustomization.set(
            name,
            mapEntries((entry) => (isInlinePatch(entry.value) ? copyInlinePatch(entry) : copyPatchFile(entry.value))),
          );
          break;
        case "replacements":
          kustomization.set(
            name,
            mapEntries((entry) => mapFieldValues(entry, ({ value }, key) => (key === "path" ? copyInput(value, "other") : value))),
          );
          break;
        case "configMapGenerator":
        case "secretGenerator":
          kustomization.set(name, mapEntries(copyGenerator));
          break;
        case "generatorOptions":
          kustomization.set(name, copyGeneratorOptions(field));
          break;
        case "images":
        case "imageTags":
          kustomization.set(name, mapEntries(copyImageEntry));
          break;
        case "replicas":
          kustomization.set(name, mapEntries(copyReplicasEntry));
          break;
        case "transformers":
          kustomization.set(name, mapEntries(copyTransformer));
          break;
        case "labels":
          kustomization.set(
            name,
            mapEntries((entry) =>
              mapFieldValues(entry, (entryField, key) => (key === "pairs" ? addSentinelsToFields(entryField) : entryField.value)),
            ),
          );
          break;
        case "commonLabels":
        case "commonAnnotations":
          kustomization.set(name, addSentinelsToFields(field));
          break;
        default:
          kustomization.set(name, field.value);
      }
    }
    if (addsOriginAnnotations && layer === root) kustomization.set("buildMetadata", ["originAnnotations"]);
    return kustomization;
  }

  writeLayer(root);
  return { folder: getFolderName(root), files, findOriginal: (name) => originalsByPath.get(path.posix.join(getFolderName(root), name)) };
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
 * Whether concatenation preserves a file's meaning. It doesn't if a trailing newline would join a value or the bytes differ from
 * the decoded text. kustomize also treats a lone List, and content after `---` on the first line, differently.
 */
function canConcatenate({ text, documents }: ReferencedFile): boolean {
  const areObjects = documents.every(({ value }) => stringAt(value, "kind")?.endsWith("List") === false);
  return documents.length > 0 && areObjects && text.endsWith("\n") && !/^--- |[\uFEFF\uFFFD]/.test(text);
}

/** Transforms each field value of a map. */
function mapFieldValues(locatedMap: LocatedValue, transform: (field: LocatedValue, name: string) => Value): Value {
  if (!isMap(locatedMap.value)) return locatedMap.value;
  return new Map([...getFields(locatedMap)].map(([name, field]) => [name, transform(field, name)]));
}

/** Collects the fields and delimiters that sentinels must preserve because the tree matches on them. */
export function collectFieldsUsedInSelectors(layers: Iterable<KustomizeLayer>): {
  readonly preservedFields: ReadonlySet<string>;
  readonly delimiters: readonly string[];
} {
  const keptFields = new Set<string>();
  const delimiters = new Set<string>();
  const scanValue = (value: Value): void => {
    const scanField = (name: string, fieldValue: Value): void => {
      if (name === "labelSelector" && fieldValue !== "") keptFields.add("labels");
      if (name === "annotationSelector" && fieldValue !== "") keptFields.add("annotations");
      if (name === "delimiter" && typeof fieldValue === "string" && fieldValue !== "") delimiters.add(fieldValue);
      if (typeof fieldValue === "string") for (const [, key = ""] of fieldValue.matchAll(/\[([\w./-]+)=/g)) keptFields.add(key);
      scanValue(fieldValue);
    };
    if (isMap(value)) for (const [name, child] of value) scanField(name, child);
    else if (Array.isArray(value)) for (const item of value as readonly Value[]) scanField("", item);
  };
  for (const { fields, inputs } of layers) {
    for (const name of ["patches", "patchesJson6902", "replacements"]) scanValue(fields.get(name)?.value ?? null);
    for (const { documents } of inputs.values())
      for (const { value } of documents) if (stringAt(value, "kind") === undefined) scanValue(value);
  }
  return { preservedFields: keptFields, delimiters: [...delimiters] };
}
