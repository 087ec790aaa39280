/** Reads the tree of kustomizations below a folder, with all files that they name. Remote entries and charts become ordinary resources. */

import path from "node:path";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { isMap, stringAt } from "../../../shared/fieldpath/value.ts";
import { isWithin } from "../../files/findFiles.ts";
import { kustomizationNames } from "../../files/kustomization.ts";
import { isLackedByDeployer } from "../../files/readPolicy.ts";
import { statPath } from "../../files/regularFile.ts";
import { getFields, type LocatedValue, listItems, locateGeneratedText, parseLocatedDocuments } from "../locatedValues.ts";
import { RenderError, type RenderProblem } from "../model.ts";
import { replaceGenerator } from "./generators.ts";
import type { ChartInflater } from "./helmCharts.ts";
import { createKustomizeInputReader, isFile, maxInputBytes, throwInputFileError, throwReadError } from "./inputFiles.ts";
import {
  assertOnlySupportedKeys,
  hasNoContent,
  isInlinePatch,
  isRemoteReference,
  isSafeBuiltinTransformer,
  listPathReferences,
  type PathReference,
  refuseMalformedLists,
} from "./kustomizationFields.ts";
import { type DeployerBuildOptions, isLayer, type KustomizeLayer, type KustomizeReadOptions, type ReferencedFile } from "./layerModel.ts";
import { createRemoteResourceResolver, type RemoteResourceResolver } from "./remoteEntries.ts";

const maxLayers = 1_000;
/** The bytes that each layer counts against the size limit, in addition to its files. */
const layerOverheadBytes = 1_000;

/** A kustomization whose nested kustomizations are still folder paths rather than layers. */
interface UnresolvedLayer extends Omit<KustomizeLayer, "resources" | "components"> {
  /** The listed resources. A string is the path of a nested kustomization's folder. */
  readonly resources: readonly (string | ReferencedFile)[];
  readonly components: readonly string[];
}

/** Supplies the inputs that are not plain files of the repository: remote entries and rendered Helm charts. */
export interface ExternalInputs {
  readonly remoteResolver: RemoteResourceResolver;
  readonly charts?: ChartInflater;
}

/** Reads the kustomization in a folder and everything that it references. Throws `RenderError` if the tree cannot be built. */
export async function readKustomizationTree(
  folder: string,
  options: KustomizeReadOptions,
  external: ExternalInputs = { remoteResolver: createRemoteResourceResolver({}) },
): Promise<{
  readonly root: KustomizeLayer;
  readonly files: ReadonlyMap<string, string>;
  readonly leftOut: RenderError | undefined;
  /** What is missing because generator plugins are not run. */
  readonly generatorGaps: readonly RenderProblem[];
}> {
  const reader = await createLayerReader(options, external);
  const unresolvedByFolder = new Map<string, UnresolvedLayer>();
  let firstLeftOut: RenderError | undefined;
  for (let pendingFolders = new Map<string, LocatedValue | undefined>([[folder, undefined]]); pendingFolders.size > 0; ) {
    const readResults = await awaitInOrder(
      [...pendingFolders].map(
        async ([layerFolder, referrer]) =>
          [layerFolder, await reader.readLayer(layerFolder, referrer, layerFolder === folder ? options.overrides : undefined)] as const,
      ),
    );
    pendingFolders = new Map();
    for (const [layerFolder, { layer, folders, leftOut }] of readResults) {
      firstLeftOut ??= leftOut;
      unresolvedByFolder.set(layerFolder, layer);
      for (const [childFolder, referrer] of folders) pendingFolders.set(childFolder, referrer);
    }
    for (const layerFolder of unresolvedByFolder.keys()) pendingFolders.delete(layerFolder);
    const [referrer] = pendingFolders.values();
    if (referrer !== undefined && unresolvedByFolder.size + pendingFolders.size > maxLayers)
      throwInputFileError("tooLarge", `more than ${maxLayers} kustomizations belong to this one`, referrer);
  }
  const layersByFolder = new Map<string, KustomizeLayer>();
  /** The expanded size of each layer, counting shared layers once per use. Diamond-shaped includes grow exponentially. */
  const expandedSizes = new Map<KustomizeLayer, number>();
  const assembleLayer = (layerFolder: string, includingFolders: readonly string[]): KustomizeLayer => {
    const cachedLayer = layersByFolder.get(layerFolder);
    if (cachedLayer !== undefined) return cachedLayer;
    const layer = unresolvedByFolder.get(layerFolder) as UnresolvedLayer;
    // Including an ancestor folder also counts as a cycle.
    if (includingFolders.some((includingFolder) => isWithin(includingFolder, layerFolder)))
      throwInputFileError("broken", "kustomize refuses a kustomization that uses itself or a folder around it", undefined, layer.file, {});
    const includeChain = [...includingFolders, layerFolder];
    const resources = layer.resources.map((resource) => (typeof resource === "string" ? assembleLayer(resource, includeChain) : resource));
    const components = layer.components.map((componentFolder) => assembleLayer(componentFolder, includeChain));
    const assembledLayer = { ...layer, resources, components };
    const childSizes = [...resources, ...components].map((child) =>
      isLayer(child) ? (expandedSizes.get(child) ?? 0) : child.content.length,
    );
    const size = childSizes.reduce((sum, childSize) => sum + childSize, layerOverheadBytes);
    if (size > maxInputBytes) throw new RenderError("tooLarge", "this kustomization uses others too many times over", layer.file);
    expandedSizes.set(assembledLayer, size);
    layersByFolder.set(layerFolder, assembledLayer);
    return assembledLayer;
  };
  const generatorGaps = reader.generatorGaps.toSorted((a, b) => (a.file + a.message < b.file + b.message ? -1 : 1));
  return { root: assembleLayer(folder, []), files: reader.texts, leftOut: firstLeftOut, generatorGaps };
}

interface LayerReader {
  readonly texts: ReadonlyMap<string, string>;
  readonly generatorGaps: readonly RenderProblem[];
  /** Reads the kustomization in a folder, and lists the folders that it references. */
  readLayer(
    folder: string,
    referrer: LocatedValue | undefined,
    overrides: DeployerBuildOptions | undefined,
  ): Promise<{
    readonly layer: UnresolvedLayer;
    readonly folders: readonly (readonly [folder: string, by: LocatedValue])[];
    /** Why the first chart, or else the first resource, was omitted. */
    readonly leftOut: RenderError | undefined;
  }>;
}

/** Like `Promise.all`, but of several errors it gives the first in the list, not the fastest. */
async function awaitInOrder<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}

/** A remote or encrypted resource is a gap, so that the other resources are still checked. Rethrows any other error. */
function toGap(error: unknown): RenderError {
  if (error instanceof RenderError && ["remote", "encrypted"].includes(error.refusal.code)) return error;
  throw error;
}

async function createLayerReader(options: KustomizeReadOptions, { remoteResolver, charts }: ExternalInputs): Promise<LayerReader> {
  const { open = new Map<string, string>() } = options;
  const {
    texts,
    read: readOnce,
    addInMemoryFile,
    resolveSymlinks,
  } = await createKustomizeInputReader(options, remoteResolver.findFetchedRoot);
  /** The namespace that each folder's `helmCharts` inherit from the including kustomization. */
  const namespaceByFolder = new Map<string, string | undefined>();
  const namespaceConflictFolders = new Set<string>();
  const generatorGaps: RenderProblem[] = [];

  async function resolveReference({ path: name, entry }: PathReference, folder: string): Promise<string> {
    if (isRemoteReference(name)) return remoteResolver.resolve(name, entry);
    if (path.isAbsolute(name)) throwInputFileError("outside", `${name} is an absolute path`, entry);
    const target = path.resolve(name.includes("..") ? await resolveSymlinks(folder) : folder, name);
    if (remoteResolver.findFetchedRoot(target) !== remoteResolver.findFetchedRoot(folder))
      throwInputFileError("outside", `${name} lies outside of the repository`, entry);
    return target;
  }

  async function inflateCharts(
    fields: KustomizeLayer["fields"],
    folder: string,
    namespace: string | undefined,
  ): Promise<readonly (ReferencedFile | RenderError)[]> {
    const helmChartsField = fields.get("helmCharts");
    const chartHomePath = stringAt(fields.get("helmGlobals")?.value, "chartHome") || "charts";
    const resolveValuesFile = async (valuesFileEntry: LocatedValue): Promise<string> =>
      (await readInput({ path: String(valuesFileEntry.value), role: "raw", entry: valuesFileEntry }, folder))[1].file;
    const files: (ReferencedFile | RenderError)[] = [];
    for (const entry of helmChartsField === undefined ? [] : listItems(helmChartsField)) {
      if (charts === undefined) throwInputFileError("helm", "its Helm charts are not rendered", entry);
      if (namespaceConflictFolders.has(folder) && !stringAt(entry.value, "namespace"))
        throwInputFileError("helm", "the chart inherits several namespaces in one build", entry);
      const chartHome = await resolveReference({ path: chartHomePath, role: "raw", entry }, folder);
      const [text = "", top = options.top] = [texts.get(entry.text.file), remoteResolver.findFetchedRoot(folder)];
      const generatedFile = await charts.inflate({ entry, text, chartHome, top, namespace, resolveValuesFile }).catch(toGap);
      files.push(generatedFile instanceof RenderError ? generatedFile : addInMemoryFile(generatedFile.file, generatedFile.text));
    }
    return files;
  }

  function inheritNamespace(parentFolder: string, childFolder: string, namespace: string | undefined): void {
    if (
      namespaceConflictFolders.has(parentFolder) ||
      (namespaceByFolder.has(childFolder) && namespaceByFolder.get(childFolder) !== namespace)
    )
      namespaceConflictFolders.add(childFolder);
    namespaceByFolder.set(childFolder, namespace);
  }

  async function readInput(reference: PathReference, folder: string): Promise<readonly [string, ReferencedFile]> {
    const file = await resolveReference(reference, folder);
    if (!options.loadsOutsideRoot && !isRemoteReference(reference.path) && !isWithin(file, folder))
      throwInputFileError(
        "outside",
        `kubectl refuses ${reference.path}, which lies outside of the kustomization's folder`,
        reference.entry,
      );
    return [reference.path, await readOnce(file, reference.role !== "raw", reference.entry)];
  }

  /** Returns a file, or the path of a nested kustomization's folder. */
  async function readResource(reference: PathReference, folder: string): Promise<ReferencedFile | string> {
    const resourcePath = await resolveReference(reference, folder);
    return open.has(resourcePath) || (await isFile(resourcePath)) ? (await readInput(reference, folder))[1] : resourcePath;
  }

  async function assertNotPluginTransformer(transformerEntry: LocatedValue, folder: string): Promise<void> {
    const reference: PathReference = { path: String(transformerEntry.value), role: "yaml", entry: transformerEntry };
    const isOneFile =
      typeof transformerEntry.value === "string" &&
      !isInlinePatch(transformerEntry.value) &&
      (await isFile(await resolveReference(reference, folder)));
    const [, file] = isOneFile ? await readInput(reference, folder) : [];
    if (file?.documents.every(({ value }) => isSafeBuiltinTransformer(value)) !== true)
      throwInputFileError(
        "plugin",
        "of transformers only kustomize's own for labels, annotations, names, images and replicas are run",
        transformerEntry,
      );
  }

  /** Reads the kustomization file in a folder, or generates a kustomization if there is none and the deployer would do so. */
  async function readKustomization(
    folder: string,
    referrer: LocatedValue | undefined,
    overrides: DeployerBuildOptions | undefined,
  ): Promise<Pick<KustomizeLayer, "file" | "fields">> {
    // Flux generates a kustomization in place of one that it does not get.
    const scope = { root: options.top, gitSource: overrides?.listResources && options.gitSource };
    const isPresent = async (file: string): Promise<boolean> => (await isFile(file)) && !(await isLackedByDeployer(file, scope));
    const existenceFlags = await Promise.all(kustomizationNames.map((name) => isPresent(path.join(folder, name))));
    const [name, secondName] = kustomizationNames.filter((_, index) => existenceFlags[index]);
    if (name === undefined) {
      if (overrides?.listResources === undefined) {
        const entry = referrer ?? overrides?.declaration;
        await statPath(folder).catch((error: unknown) => throwReadError(error, entry, folder));
        const failure = { missingPath: path.join(folder, "kustomization.yaml") };
        throwInputFileError("broken", `${path.basename(folder)} has no kustomization.yaml`, entry, folder, failure);
      }
      const [generatedDocument] = parseLocatedDocuments(
        printJson(new Map([["resources", await overrides.listResources()]])),
        locateGeneratedText(overrides.declaration),
      );
      return {
        file: path.join(folder, "kustomization.yaml"),
        fields: generatedDocument === undefined ? new Map() : getFields(generatedDocument),
      };
    }
    if (secondName !== undefined)
      throwInputFileError("broken", `${path.basename(folder)} has both ${name} and ${secondName}`, referrer, folder, {});
    const file = path.join(folder, name);
    const { documents } = await readOnce(file, true, referrer);
    const [document] = documents;
    if (document === undefined || documents.length > 1 || !isMap(document.value))
      throw new RenderError("broken", "a kustomization is one YAML document", file);
    return { file, fields: getFields(document) };
  }

  return {
    texts,
    generatorGaps,
    async readLayer(folder, referrer, overrides) {
      const { fields: originalFields, ...kustomization } = await readKustomization(folder, referrer, overrides);
      const fields = overrides?.editKustomization(originalFields) ?? originalFields;
      assertOnlySupportedKeys(fields);
      refuseMalformedLists(fields);
      if (referrer !== undefined && hasNoContent(fields))
        throw new RenderError("broken", "kustomize refuses an empty kustomization", kustomization.file);
      const transformers = fields.get("transformers");
      for (const entry of transformers === undefined ? [] : listItems(transformers)) await assertNotPluginTransformer(entry, folder);
      const references = listPathReferences(fields);
      const folders: (readonly [string, LocatedValue])[] = [];
      const components: string[] = [];
      for (const reference of references.filter(({ role }) => role === "component")) {
        const componentFolder = await resolveReference(reference, folder);
        folders.push([componentFolder, reference.entry]);
        components.push(componentFolder);
      }
      const namespace = stringAt(fields.get("namespace")?.value) || namespaceByFolder.get(folder);
      const generatedFiles = [...(await inflateCharts(fields, folder, namespace))];
      for (const entry of [fields.get("generators") ?? []].flat().flatMap(listItems))
        for (const result of await replaceGenerator(entry, async (name, role) => (await readInput({ path: name, role, entry }, folder))[1]))
          if ("code" in result) generatorGaps.push(result);
          else generatedFiles.push(result);
      const resourceReferences = references.filter(({ role }) => role === "resource");
      const resources = resourceReferences.map((reference) => readResource(reference, folder).catch(toGap));
      const inputs = references.filter(({ role }) => role === "yaml" || role === "raw").map((reference) => readInput(reference, folder));
      const isComponent = fields.get("kind")?.value === "Component";
      await awaitInOrder<unknown>([...resources, ...inputs]);
      const parts = [...(await Promise.all(resources)), ...generatedFiles];
      for (const [index, { entry }] of resourceReferences.entries())
        if (typeof parts[index] === "string") folders.push([parts[index], entry]);
      for (const [childFolder] of folders) inheritNamespace(folder, childFolder, namespace);
      // kustomize would run programs for these.
      const safeFields = new Map([...fields].filter(([name]) => !["helmCharts", "helmGlobals", "generators"].includes(name)));
      return {
        layer: {
          ...kustomization,
          fields: safeFields,
          isEditedByDeployer: [...fields].some(([name, field]) => originalFields.get(name) !== field),
          isComponent,
          resources: parts.flatMap((part) => (part instanceof RenderError ? [] : part)),
          components,
          inputs: new Map(await Promise.all(inputs)),
        },
        folders,
        leftOut: [...generatedFiles, ...parts].find((part) => part instanceof RenderError),
      };
    },
  };
}
